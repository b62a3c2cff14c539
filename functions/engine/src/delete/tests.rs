use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use async_trait::async_trait;
use ebb_model::provider::blockers::{Identity, Inventory, Recorded};
use ebb_model::provider::progress::Protection;
use ebb_model::{Clock, Current, Fence, Instant, ProvisionedBy, Reason, Run};
use serde_json::json;

use super::*;

const T: Instant = Instant::from_millis(1_765_000_000_000);
const PROTECTED: &str = "deletion protection is on";

/// A provider that answers each call as the test says, and records the calls.
#[derive(Default)]
struct Scripted {
    deletes: Mutex<VecDeque<Result<Progress, DeleteError>>>,
    protection: Mutex<Option<String>>,
    /// Errors for the next preflight checks and changes of the protection.
    refuses: Mutex<VecDeque<DeleteError>>,
    /// What AWS says about the resource.
    current: Mutex<Option<Result<Current, DeleteError>>>,
    calls: Mutex<Vec<String>>,
}

impl Scripted {
    fn record(&self, what: impl Into<String>) {
        self.calls.lock().unwrap().push(what.into());
    }

    fn calls(&self) -> Vec<String> {
        std::mem::take(&mut *self.calls.lock().unwrap())
    }
}

#[async_trait]
impl Provider for Scripted {
    async fn delete(&self, _: &Resource, _: &Context<'_>) -> Result<Progress, DeleteError> {
        self.record("delete");
        self.deletes.lock().unwrap().pop_front().unwrap()
    }
    async fn current(&self, _: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        self.record("compare");
        self.current.lock().unwrap().take().unwrap_or(Ok(Current::default()))
    }
    async fn preflight(&self, _: &Resource, _: &Context<'_>) -> Result<Preflight, DeleteError> {
        self.refuses.lock().unwrap().pop_front().map_or(Ok(Preflight::Clear), Err)
    }
    async fn protection(&self, _: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        self.record("read");
        Ok(self.protection.lock().unwrap().clone())
    }
    async fn set_protection(&self, _: &Resource, _: &Context<'_>, to: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        self.record(format!("set {}", to.unwrap_or("off")));
        if let Some(error) = self.refuses.lock().unwrap().pop_front() {
            return Err(error);
        }
        *self.protection.lock().unwrap() = to.map(str::to_owned);
        Ok(None)
    }
}

struct At(AtomicU64);

#[async_trait]
impl Clock for At {
    fn now(&self) -> Instant {
        Instant::from_millis(self.0.load(Ordering::SeqCst))
    }
    async fn sleep(&self, _: Duration) {}
}

struct Open;

#[async_trait]
impl Fence for Open {
    async fn check(&self) -> Result<(), DeleteError> {
        Ok(())
    }
    fn is_open(&self) -> bool {
        true
    }
}

/// A resource whose calls a test makes one by one, as the planner and the worker do.
struct Bench {
    provider: Scripted,
    resource: Resource,
    run: Run,
    clock: At,
    context: CallbackContext,
    /// When the state was written.
    deployed_at: Instant,
    parent_stays: bool,
    protection_stays: bool,
}

impl Bench {
    fn new(resource_type: &str, options: serde_json::Value) -> Self {
        let run = json!({
            "runId": "r", "execution": "e", "owner": "o", "timestamp": T, "account": "123456789012", "bucket": "b",
            "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false, "options": options
        });
        let resource = Resource {
            stack: "S".into(),
            region: "us-east-1".into(),
            logical_id: "R".into(),
            resource_type: resource_type.into(),
            physical_id: "r".into(),
            properties: Default::default(),
            attributes: Default::default(),
            provisioned_by: ProvisionedBy::Sdk,
            snapshot: false,
            typed_leaves: None,
            handler_stack_id: None,
            observed_secrets: Vec::new(),
            locations: Vec::new(),
            remnant: None,
        };
        let run = serde_json::from_value(run).unwrap();
        Bench {
            provider: Scripted::default(),
            resource,
            run,
            clock: At(AtomicU64::new(T.as_millis())),
            context: CallbackContext::default(),
            deployed_at: Instant::EPOCH,
            parent_stays: false,
            protection_stays: false,
        }
    }

    fn protected(resource_type: &str) -> Self {
        let bench = Bench::new(resource_type, json!({"removeProtection": true}));
        *bench.provider.protection.lock().unwrap() = Some("on".into());
        bench
    }

    fn ctx(&self) -> Context<'_> {
        let &Bench { ref run, ref clock, context: ref callback_context, deployed_at, parent_stays, .. } = self;
        Context {
            run,
            started_at: T,
            deployed_at,
            parent_stays,
            own_contents: None,
            whole_goes: false,
            own_entries_only: false,
            protection_stays: self.protection_stays,
            own_workloads: None,
            inventory: &NoInventory,
            snapshots: 0,
            callback_context,
            fence: &Open,
            clock,
            soft_deadline: Instant::MAX,
        }
    }

    fn delete(&mut self, answer: Result<Progress, DeleteError>) -> Result<Progress, DeleteError> {
        *self.provider.deletes.lock().unwrap() = [answer].into();
        let (answer, context) = now(delete(&self.provider, &self.resource, &self.ctx()));
        self.context = context;
        answer
    }

    fn pass(&self, seconds: u64) {
        self.clock.0.fetch_add(seconds * 1000, Ordering::SeqCst);
    }
}

/// Runs a future that is ready at once.
fn now<T>(future: impl Future<Output = T>) -> T {
    let mut context = std::task::Context::from_waker(std::task::Waker::noop());
    match std::pin::pin!(future).poll(&mut context) {
        std::task::Poll::Ready(value) => value,
        std::task::Poll::Pending => panic!("the future is not ready"),
    }
}

fn error(code: &str, kind: ErrorKind) -> DeleteError {
    DeleteError { kind, ..DeleteError::fatal(Reason::aws(code), "no") }
}

fn busy(code: &str) -> DeleteError {
    error(code, ErrorKind::Retry { after: Duration::from_secs(5), give_up: Some(Duration::from_secs(100)) })
}

fn delay(answer: &Result<Progress, DeleteError>) -> Option<u64> {
    match answer {
        Ok(Progress::InProgress { callback_delay, .. }) => Some(callback_delay.as_secs()),
        _ => None,
    }
}

#[test]
fn a_retried_error_becomes_final_after_its_time_limit() {
    let mut bench = Bench::new("AWS::SQS::Queue", json!({}));
    assert_eq!(delay(&bench.delete(Err(busy("Busy")))), Some(5));
    bench.pass(80);
    assert_eq!(delay(&bench.delete(Err(busy("Busy")))), Some(8), "a tenth of the 80 seconds");
    // Another error, or an answer without an error, starts the time again.
    assert_eq!(delay(&bench.delete(Err(busy("Other")))), Some(5));
    bench.pass(99);
    assert_eq!(delay(&bench.delete(Err(busy("Other")))), Some(9));
    bench.delete(Ok(Progress::in_progress(Duration::ZERO, "under way"))).unwrap();
    assert_eq!(bench.context.error, None);
    bench.delete(Err(busy("Other"))).unwrap();
    bench.pass(100);
    let failed = bench.delete(Err(busy("Other"))).unwrap_err();
    assert_eq!((failed.reason, failed.kind, &*failed.message), (Reason::aws("Other"), ErrorKind::Fatal, "no (for 100 s)"));
}

#[test]
fn an_error_names_the_resources_that_use_this_one() {
    let mut bench = Bench::new("AWS::EC2::VPC", json!({}));
    let by = (1..=7).map(|n| format!("eni-{n}")).collect();
    let in_use = error("DependencyViolation", ErrorKind::InUse { after: Duration::from_secs(5), give_up: None, by });
    let Ok(Progress::InProgress { message, .. }) = bench.delete(Err(in_use)) else { panic!("final") };
    assert_eq!(message, "in use by eni-1, eni-2, eni-3, eni-4, eni-5 and 2 more");
    assert!(bench.context.error.is_some_and(|error| error.in_use));
}

#[test]
fn a_protection_is_removed_for_the_delete_and_restored_after_a_failure() {
    for resource_type in ["AWS::EC2::Instance", "AWS::DynamoDB::Table", "AWS::RDS::DBInstance", "AWS::EKS::Cluster"] {
        let mut bench = Bench::protected(resource_type);
        let failed = || Err(error("Invalid", ErrorKind::Fatal));
        assert_eq!(delay(&bench.delete(failed())), Some(0), "{resource_type}");
        assert_eq!(bench.provider.calls(), ["read"], "the context holds the protection before Ebb switches it off");
        assert!(bench.context.is_unprotected());
        assert_eq!(bench.delete(failed()), failed());
        assert_eq!(bench.provider.calls(), ["read", "set off", "delete", "set on"], "{resource_type}");
        assert_eq!(bench.context.protection, Some(Protection::Restored));
    }
}

#[test]
fn a_protection_is_removed_only_if_it_is_on_and_the_request_allows_it() {
    let mut unprotected = Bench::new("AWS::DynamoDB::Table", json!({"removeProtection": true}));
    unprotected.delete(Ok(Progress::DELETED)).unwrap();
    assert_eq!((unprotected.provider.calls(), unprotected.context), (vec!["read".into(), "delete".into()], Default::default()));
    let mut not_requested = Bench::new("AWS::DynamoDB::Table", json!({}));
    let refused = not_requested.delete(Err(error("ValidationException", ErrorKind::Protected))).unwrap_err();
    assert_eq!((refused.reason, refused.message), (Code::Protected.into(), format!("{PROTECTED} (no)")));
    assert_eq!(not_requested.provider.calls(), ["delete"]);
}

// AWS may need half a minute to see that an instance is not protected any more.
#[test]
fn a_removed_protection_may_refuse_the_delete_for_a_minute() {
    let mut bench = Bench::protected("AWS::EC2::Instance");
    let refused = || Err(error("OperationNotPermitted", ErrorKind::Protected));
    bench.delete(refused()).unwrap();
    assert_eq!(delay(&bench.delete(refused())), Some(3));
    bench.pass(60);
    assert_eq!(bench.delete(refused()).unwrap_err().reason, Reason::aws("OperationNotPermitted"));
    assert_eq!(bench.context.protection, Some(Protection::Restored));
}

#[test]
fn the_failure_is_reported_after_the_protection_is_restored() {
    let mut bench = Bench::protected("AWS::Logs::LogGroup");
    let failed = || Err(error("Invalid", ErrorKind::Fatal));
    bench.delete(failed()).unwrap();
    bench.delete(Err(busy("Busy"))).unwrap();
    *bench.provider.refuses.lock().unwrap() = [busy("Throttling")].into();
    assert_eq!(delay(&bench.delete(failed())), Some(5));
    assert!(bench.context.is_unprotected() && bench.context.failure.is_some());
    bench.provider.calls();
    assert_eq!(bench.delete(Ok(Progress::DELETED)), failed(), "the delete is not tried again");
    assert_eq!(bench.provider.calls(), ["set on"]);
    assert_eq!((bench.context.protection, bench.context.failure), (Some(Protection::Restored), None));

    let mut bench = Bench::protected("AWS::Logs::LogGroup");
    bench.delete(failed()).unwrap();
    bench.delete(Err(busy("Busy"))).unwrap();
    *bench.provider.refuses.lock().unwrap() = [error("AccessDenied", ErrorKind::Denied)].into();
    let error = bench.delete(failed()).unwrap_err();
    assert_eq!(error.message, "no (its deletion protection could not be switched on again: AccessDenied: no)");
    assert!(bench.context.is_unprotected(), "the report says so");
}

// For example, a database that is being modified refuses both.
#[test]
fn the_time_limit_of_the_delete_does_not_count_for_its_protection() {
    let mut bench = Bench::protected("AWS::RDS::DBInstance");
    bench.delete(Err(busy("Busy"))).unwrap();
    bench.delete(Err(busy("Busy"))).unwrap();
    bench.pass(100);
    *bench.provider.refuses.lock().unwrap() = [busy("Busy")].into();
    assert_eq!(delay(&bench.delete(Err(busy("Busy")))), Some(5), "Ebb tries again to switch it on");
    let failed = bench.delete(Ok(Progress::DELETED)).unwrap_err();
    assert_eq!((&*failed.message, bench.context.protection), ("no (for 100 s)", Some(Protection::Restored)));
}

#[test]
fn a_protection_that_cannot_be_removed_is_still_on() {
    let mut bench = Bench::protected("AWS::Logs::LogGroup");
    bench.delete(Ok(Progress::DELETED)).unwrap();
    *bench.provider.refuses.lock().unwrap() = [error("AccessDenied", ErrorKind::Denied)].into();
    let refused = bench.delete(Err(error("ValidationException", ErrorKind::Protected))).unwrap_err();
    assert_eq!((refused.reason, &*refused.message), (Code::Denied.into(), "AccessDenied: no"), "the missing right is named");
    assert_eq!(bench.context.protection, None);
}

#[test]
fn a_resource_that_disappears_after_the_delete_request_counts_as_deleted() {
    let requested = CallbackContext { requested_at: Some(T), ..CallbackContext::default() };
    let saved = CallbackContext { final_snapshot: Some("orders-final".into()), ..CallbackContext::default() };
    for (context, progress) in [
        (CallbackContext::default(), Progress::AlreadyGone),
        (requested.clone(), Progress::DELETED),
        (saved.clone(), Progress::deleted_after(ebb_model::FinalSnapshot::unsure("orders-final"))),
        (requested.updated(saved), Progress::deleted_after(ebb_model::FinalSnapshot::taken("orders-final"))),
    ] {
        for answer in [Ok(Progress::AlreadyGone), Err(error("NotFound", ErrorKind::AlreadyGone))] {
            let mut bench = Bench::new("AWS::RDS::DBInstance", json!({}));
            bench.context = context.clone();
            assert_eq!(bench.delete(answer), Ok(progress.clone()));
        }
    }
}

#[test]
fn a_preflight_check_refuses_a_protection_that_ebb_may_not_remove() {
    let bench = Bench::protected("AWS::DynamoDB::Table");
    assert_eq!(now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight, Preflight::Clear, "it will be removed");
    let mut bench = Bench::new("AWS::DynamoDB::Table", json!({}));
    *bench.provider.protection.lock().unwrap() = Some("on".into());
    let refuses = Preflight::Refuses { reason: Code::Protected, message: PROTECTED.into() };
    assert_eq!(now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight, refuses);
    bench.resource.resource_type = "AWS::SQS::Queue".into();
    assert_eq!(now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight, Preflight::Clear);
}

// The delete itself reports errors that happen before it calls AWS.
#[test]
fn a_preflight_check_that_fails_is_repeated_only_if_the_error_can_pass() {
    let passing = error("Throttling", ErrorKind::Retry { after: Duration::from_secs(4), give_up: None });
    let unknown = Preflight::Unknown { reason: passing.reason.clone(), message: passing.message.clone() };
    let lasting = |code: &str, kind| {
        (
            error(code, kind),
            Preflight::Refuses { reason: Code::NotChecked, message: format!("it could not be checked: {code}: no") },
        )
    };
    for (fails, says) in [
        (passing, unknown),
        lasting("AccessDeniedException", ErrorKind::Denied),
        lasting("BadRequestException", ErrorKind::Fatal),
        (error("ResourceNotFoundException", ErrorKind::AlreadyGone), Preflight::Clear),
        (DeleteError::fatal(Code::MalformedPhysicalId, "no ARN"), Preflight::Clear),
        (DeleteError::fatal(Code::WrongRegion, "elsewhere"), Preflight::Clear),
    ] {
        let bench = Bench::new("AWS::S3::Bucket", json!({}));
        bench.provider.refuses.lock().unwrap().push_back(fails);
        assert_eq!(now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight, says);
    }
}

/// Another resource with the recorded name, found in a comparison.
fn created_again() -> Option<Result<Current, DeleteError>> {
    Some(Ok(Current::created(Some(T + Duration::from_hours(2)))))
}

#[test]
fn another_resource_with_the_recorded_name_is_not_touched() {
    let mut bench = Bench { deployed_at: T, ..Bench::protected("AWS::RDS::DBInstance") };
    *bench.provider.current.lock().unwrap() = created_again();
    assert_eq!(bench.delete(Ok(Progress::DELETED)).unwrap_err().reason, Code::CreatedAgain);
    assert_eq!(bench.provider.calls(), ["compare"], "its protection stays on");
    *bench.provider.current.lock().unwrap() = created_again();
    let checked = now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight;
    assert!(matches!(checked, Preflight::Refuses { reason: Code::CreatedAgain, .. }), "{checked:?}");
}

// For example, a person restored the database from a backup while the run was paused.
#[test]
fn a_resource_is_compared_again_until_its_delete_has_begun() {
    let mut bench = Bench { deployed_at: T, ..Bench::protected("AWS::RDS::DBInstance") };
    bench.delete(Ok(Progress::DELETED)).unwrap();
    assert!(bench.context.is_unprotected());
    let planned = CallbackContext { final_snapshot: Some("orders-final".into()), ..CallbackContext::default() };
    for context in [bench.context.clone(), planned] {
        bench.context = context;
        bench.provider.calls();
        *bench.provider.current.lock().unwrap() = created_again();
        assert_eq!(bench.delete(Ok(Progress::DELETED)).unwrap_err().reason, Code::CreatedAgain);
        assert_eq!(bench.provider.calls(), ["compare"], "its protection stays as it is");
        assert_eq!(bench.context.protection, None);
    }
}

#[test]
fn a_comparison_without_an_answer_is_no_permission() {
    let mut bench = Bench { deployed_at: T, ..Bench::new("AWS::SQS::Queue", json!({})) };
    *bench.provider.current.lock().unwrap() = Some(Err(error("AccessDenied", ErrorKind::Denied)));
    assert_eq!(bench.delete(Ok(Progress::DELETED)).unwrap_err().reason, Code::Denied);
    *bench.provider.current.lock().unwrap() = Some(Err(busy("Throttling")));
    assert_eq!(delay(&bench.delete(Ok(Progress::DELETED))), Some(5));
    assert_eq!(bench.provider.calls(), ["compare", "compare"]);
    // The error is no sign that the delete has begun, so the next call compares again.
    assert_eq!(bench.delete(Ok(Progress::DELETED)), Ok(Progress::DELETED));
    assert_eq!(bench.provider.calls(), ["compare", "delete"]);
}

#[test]
fn a_changed_setting_is_skipped_only_if_its_parent_stays() {
    let mut bench = Bench { deployed_at: T, ..Bench::new("AWS::S3::BucketPolicy", json!({})) };
    bench.resource.properties.insert("PolicyDocument".into(), json!({"Statement": []}));
    let changed = Current::setting([json!({"PolicyDocument": {"Statement": [{"Effect": "Allow"}]}})]);
    *bench.provider.current.lock().unwrap() = Some(Ok(changed));
    assert_eq!(bench.delete(Ok(Progress::DELETED)), Ok(Progress::DELETED));
    assert_eq!(bench.provider.calls(), ["delete"], "the bucket is deleted with it");
    bench.parent_stays = true;
    let answer = bench.delete(Ok(Progress::DELETED));
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{answer:?}");
    assert_eq!(bench.provider.calls(), ["compare"]);
}

#[test]
fn a_delete_that_has_begun_is_not_compared_again() {
    let mut bench = Bench { deployed_at: T, ..Bench::new("AWS::Kinesis::Stream", json!({})) };
    let context = CallbackContext { requested_at: Some(T), ..CallbackContext::default() };
    bench.delete(Ok(Progress::in_progress_with(Duration::from_secs(2), "", context))).unwrap();
    bench.delete(Ok(Progress::DELETED)).unwrap();
    assert_eq!(bench.provider.calls(), ["compare", "delete", "delete"]);
}

#[test]
fn a_protection_that_the_plan_does_not_show_stays_on_however_late_it_is_set() {
    for earlier_tries in [0, 2] {
        let mut bench = Bench { protection_stays: true, ..Bench::new("AWS::DynamoDB::Table", json!({"removeProtection": true})) };
        for _ in 0..earlier_tries {
            assert_eq!(delay(&bench.delete(Err(busy("Busy")))), Some(5));
        }
        bench.provider.calls();
        *bench.provider.protection.lock().unwrap() = Some("on".into());
        assert_eq!(bench.delete(Ok(Progress::DELETED)).unwrap_err().reason, Code::NotInPlan);
        assert_eq!(bench.provider.calls(), ["read"]);
        *bench.provider.protection.lock().unwrap() = None;
        assert_eq!(bench.delete(Ok(Progress::DELETED)), Ok(Progress::DELETED));
    }
}

/// For a call that asks for no blockers.
struct NoInventory;

#[async_trait]
impl Inventory for NoInventory {
    async fn recorded(&self) -> Result<&[Recorded], DeleteError> {
        Ok(&[])
    }

    async fn other_stack(&self, _: &Identity) -> Result<Option<String>, DeleteError> {
        Ok(None)
    }

    fn is_guarded(&self, _: &str, _: &[(String, String)]) -> bool {
        true
    }
}

#[test]
fn a_confirmation_does_not_hide_from_the_check_that_a_database_was_renamed() {
    for (found, is_refused) in [(Code::Renamed, true), (Code::Denied, false)] {
        let mut bench = Bench::new("AWS::RDS::DBInstance", json!({}));
        bench.run.confirm_resources = vec!["R".into()];
        bench.resource.attributes.insert("DbiResourceId".into(), json!("db-1"));
        *bench.provider.current.lock().unwrap() = Some(Err(DeleteError::fatal(found, "no")));
        let expected = if is_refused { Preflight::Refuses { reason: found, message: "no".into() } } else { Preflight::Clear };
        assert_eq!(now(check(&bench.provider, &bench.resource, &bench.ctx())).preflight, expected);
    }
}
