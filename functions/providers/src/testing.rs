//! Tests of delete functions: a resource with its run, clock and fence, and a scripted AWS.

mod existing;
mod inventory;
mod operation;
mod script;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use ebb_engine::delete;
use ebb_model::provider::blockers::Checked;
use ebb_model::provider::progress::Protection;
use ebb_model::{
    Bucket, BucketError, CallbackContext, Clock, Code, Context, DeleteError, ErrorKind, Fence, Instant, Preflight, Progress,
    ProvisionedBy, Resource, Run,
};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket};
use serde_json::Value;

pub(crate) use self::existing::existing;
use self::inventory::TestInventory;
pub(crate) use self::operation::NameOperation;
pub(crate) use self::script::Script;
use crate::{Cx, Providers, with_fence};

/// CloudFront's API requires these fields in a `DistributionSummary`, and the SDK reads none without them.
pub(crate) const REQUIRED_OF_DISTRIBUTION: &str = "<PriceClass>PriceClass_All</PriceClass><HttpVersion>HTTP2</HttpVersion>";

/// The seconds until the next call, and the message.
#[track_caller]
pub(crate) fn in_progress(answer: Result<Progress, DeleteError>) -> (u64, String) {
    match answer {
        Ok(Progress::InProgress { callback_delay, message: note, .. }) => (callback_delay.as_secs(), note.into_owned()),
        other => panic!("not in progress: {other:?}"),
    }
}

/// A fence that a test opens and closes.
pub(crate) struct TestFence {
    open: AtomicBool,
    /// It closes after this number of checks.
    checks: AtomicU64,
}

#[async_trait]
impl Fence for TestFence {
    async fn check(&self) -> Result<(), DeleteError> {
        if self.checks.fetch_sub(1, Ordering::SeqCst) == 0 {
            self.open.store(false, Ordering::SeqCst);
        }
        if self.is_open() { Ok(()) } else { Err(DeleteError::fence_closed("closed by the test")) }
    }

    fn is_open(&self) -> bool {
        self.open.load(Ordering::SeqCst)
    }
}

/// A clock that a test sets.
pub(crate) struct TestClock(AtomicU64);

impl TestClock {
    /// Lets `duration` pass.
    pub(crate) fn advance(&self, duration: Duration) {
        self.0.fetch_add(u64::try_from(duration.as_millis()).unwrap(), Ordering::SeqCst);
    }
}

#[async_trait]
impl Clock for TestClock {
    fn now(&self) -> Instant {
        Instant::from_millis(self.0.load(Ordering::SeqCst))
    }

    async fn sleep(&self, duration: Duration) {
        self.advance(duration);
    }
}

/// Tests that need the state bucket bring their own.
struct NoBucket;

impl FaultRules for NoBucket {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        _: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        panic!("no call to the bucket was expected, got: {call}")
    }
}

/// The beginning of the ARNs of the delete roles.
pub(crate) const DELETE_ROLES: &str = "arn:aws:iam::123456789012:role/ebb-us-east-1-delete-";

/// A resource under test, with its run. `callback_context` is stored from call to call, as the planner does.
pub(crate) struct Bench {
    pub(crate) resource: Resource,
    pub(crate) run: Run,
    pub(crate) callback_context: CallbackContext,
    pub(crate) clock: Arc<TestClock>,
    /// The state bucket. Calls to it fail unless the test brings its own.
    pub(crate) bucket: Arc<dyn Bucket>,
    /// Milliseconds until a delete function should return instead of making more calls.
    pub(crate) soft_budget: u64,
    /// The worker has a delete policy beyond the installation's.
    pub(crate) extra_delete_policy: bool,
    fence: Arc<TestFence>,
    started_at: Instant,
    /// When the state was written.
    pub(crate) deployed_at: Instant,
    /// The resource is a setting of something that stays.
    pub(crate) parent_stays: bool,
    pub(crate) protection_stays: bool,
    /// How many of the things in the container are the run's own.
    pub(crate) own_contents: Option<usize>,
    /// The run also deletes what the resource is a part of.
    pub(crate) whole_goes: bool,
    pub(crate) own_entries_only: bool,
    /// The fingerprints of the run's task definitions and services.
    pub(crate) own_workloads: Option<Vec<String>>,
    pub(crate) inventory: TestInventory,
    /// The final snapshots of the run that count against the same quota.
    pub(crate) snapshots: usize,
}

impl Bench {
    /// A resource of `resource_type` with `physical_id`, in us-east-1.
    pub(crate) fn new(resource_type: &str, physical_id: &str, properties: Value) -> Self {
        let started_at = Instant::from_millis(1_765_000_000_000);
        let clock = Arc::new(TestClock(AtomicU64::new(started_at.as_millis())));
        Bench {
            resource: Resource {
                stack: "Stack".into(),
                region: "us-east-1".into(),
                logical_id: "Logical".into(),
                resource_type: resource_type.into(),
                physical_id: physical_id.into(),
                properties: properties.as_object().cloned().unwrap_or_default(),
                attributes: Default::default(),
                provisioned_by: ProvisionedBy::Sdk,
                snapshot: false,
                typed_leaves: None,
                handler_stack_id: None,
                observed_secrets: Vec::new(),
                locations: Vec::new(),
                remnant: None,
            },
            run: Run {
                run_id: "20261130T154512123Z-1a2b3c4d".into(),
                execution: "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:test".into(),
                owner: "ebb@123456789012:us-east-1/ebb-teardown/test".into(),
                timestamp: started_at,
                stack: "Stack".into(),
                region: "us-east-1".into(),
                ..ebb_testing::run()
            },
            callback_context: CallbackContext::default(),
            bucket: Arc::new(FaultyBucket { memory: MemoryBucket::plain("state", clock.clone()), rules: NoBucket }),
            clock,
            soft_budget: 10_000,
            extra_delete_policy: false,
            fence: Arc::new(TestFence { open: AtomicBool::new(true), checks: AtomicU64::new(u64::MAX) }),
            started_at,
            deployed_at: Instant::EPOCH,
            parent_stays: false,
            protection_stays: false,
            own_contents: None,
            whole_goes: false,
            own_entries_only: false,
            own_workloads: None,
            inventory: TestInventory::default(),
            snapshots: 0,
        }
    }

    /// Lets `seconds` pass.
    pub(crate) fn pass(&self, seconds: u64) {
        self.clock.advance(Duration::from_secs(seconds));
    }

    /// Opens or closes the fence.
    pub(crate) fn fence(&self, open: bool) {
        self.fence.open.store(open, Ordering::SeqCst);
    }

    /// Closes the fence after `checks` more checks.
    pub(crate) fn close_after(&self, checks: u64) {
        self.fence.checks.store(checks, Ordering::SeqCst);
    }

    fn context(&self) -> Context<'_> {
        Context {
            run: &self.run,
            started_at: self.started_at,
            deployed_at: self.deployed_at,
            parent_stays: self.parent_stays,
            own_contents: self.own_contents,
            whole_goes: self.whole_goes,
            own_entries_only: self.own_entries_only,
            protection_stays: self.protection_stays,
            own_workloads: self.own_workloads.as_deref(),
            inventory: &self.inventory,
            snapshots: self.snapshots,
            callback_context: &self.callback_context,
            fence: &*self.fence,
            clock: &*self.clock,
            soft_deadline: self.clock.now() + Duration::from_millis(self.soft_budget),
        }
    }

    /// The context of a call, for what is tested without one.
    pub(crate) fn cx<T>(&self, test: impl FnOnce(&Cx<'_>) -> T) -> T {
        let (ctx, aws) = (self.context(), Script::new().clients());
        let known = ebb_catalog::find(&self.resource.resource_type);
        test(&Cx {
            ctx: &ctx,
            aws: &aws,
            bucket: &*self.bucket,
            known,
            delete_roles: None,
            asker: crate::blockers::Asker::Delete,
        })
    }

    pub(crate) fn providers(&self, script: &Script) -> Providers {
        Providers {
            clients: Arc::new(script.clients()),
            bucket: self.bucket.clone(),
            extra_delete_policy: self.extra_delete_policy,
            delete_roles: Some(DELETE_ROLES.into()),
        }
    }

    /// One call of the worker against `script`; stores the callback context for the next.
    pub(crate) async fn delete(&mut self, script: &Script) -> Result<Progress, DeleteError> {
        let providers = self.providers(script);
        let context = self.context();
        let called = delete::delete(&providers, &self.resource, &context);
        let (answer, next) = with_fence(self.fence.clone(), called).await;
        self.callback_context = next;
        answer
    }

    /// One call of the worker. All calls of `script` must come.
    pub(crate) async fn next(&mut self, script: Script) -> Result<Progress, DeleteError> {
        let answer = self.delete(&script).await;
        script.assert_done();
        answer
    }

    /// Reads against `script` whether it exists, with a closed fence.
    pub(crate) async fn exists(&self, script: &Script) -> Result<bool, DeleteError> {
        self.fence(false);
        with_fence(self.fence.clone(), ebb_model::Provider::exists(&self.providers(script), &self.resource, &self.context()))
            .await
    }

    /// Asks `script` for its snapshots and backups.
    pub(crate) async fn has_copies(&self, script: &Script) -> Result<bool, DeleteError> {
        ebb_model::Provider::has_copies(&self.providers(script), &self.resource, &self.context()).await
    }

    pub(crate) async fn has_object_before(&self, time: ebb_model::Instant, script: &Script) -> bool {
        ebb_model::Provider::has_object_before(&self.providers(script), &self.resource, &self.context(), time).await.unwrap()
    }

    /// Whether a plan says that the delete switches a protection off.
    pub(crate) async fn plans_to_unprotect(&self, script: &Script) -> bool {
        let clear = ebb_engine::TaskResult::new("Stack/Logical", 1, ebb_engine::TaskOutcome::Checked(Preflight::Clear));
        let result = ebb_engine::plan::complete(clear, &self.providers(script), &self.resource, &self.context()).await;
        result.reason == Some(Code::Protected.into())
    }

    pub(crate) async fn has_lasting_copies(&self, script: &Script) -> Result<bool, DeleteError> {
        ebb_model::Provider::has_lasting_copies(&self.providers(script), &self.resource, &self.context()).await
    }

    /// Asks `script` what this key encrypts, with a closed fence.
    pub(crate) async fn encrypted(&self, script: &Script) -> ebb_model::provider::encrypted::EncryptedData {
        self.fence(false);
        let providers = self.providers(script);
        with_fence(self.fence.clone(), ebb_model::Provider::encrypted_by(&providers, &self.resource, &self.context()))
            .await
            .unwrap()
    }

    /// Asks `script` who else has it.
    pub(crate) async fn standing(&self, script: &Script) -> Result<ebb_model::provider::standing::Standing, DeleteError> {
        ebb_model::Provider::standing(&self.providers(script), &self.resource, &self.context()).await
    }

    /// Asks `script` what the tree of this CloudFormation stack owns.
    pub(crate) async fn tree(&self, stack_id: &str, script: &Script) -> ebb_model::provider::standing::Standing {
        ebb_model::Provider::cloudformation_tree(&self.providers(script), stack_id, &self.resource, &self.context())
            .await
            .unwrap()
    }

    /// Asks `script` for its tags, with a closed fence.
    pub(crate) async fn tags(&self, script: &Script) -> Result<ebb_model::provider::standing::Tags, DeleteError> {
        self.fence(false);
        with_fence(self.fence.clone(), ebb_model::Provider::tags(&self.providers(script), &self.resource, &self.context())).await
    }

    /// The preflight check against `script`.
    pub(crate) async fn preflight(&self, script: &Script) -> Preflight {
        self.check(script).await.preflight
    }

    /// The same with the blockers that it finds.
    pub(crate) async fn check(&self, script: &Script) -> Checked {
        let providers = self.providers(script);
        let context = self.context();
        with_fence(self.fence.clone(), delete::check(&providers, &self.resource, &context)).await
    }
}

/// The answer of RDS for a cluster without members.
pub(crate) const NO_INSTANCES: &str = "<DescribeDBInstancesResponse><DescribeDBInstancesResult/></DescribeDBInstancesResponse>";

/// Adds the call that reads the protection, or the call that sets it, with the protection on or off.
type Scripted<'a> = &'a dyn Fn(Script, bool) -> Script;

/// Tests that [`ebb_engine::delete`] can read and set the protection of a type: it is off before the delete, on again after a
/// delete that `fails`, and the preflight check names it.
pub(crate) async fn assert_protection(
    bench: impl Fn() -> Bench,
    reads: Scripted<'_>,
    sets: Scripted<'_>,
    fails: &dyn Fn(Script) -> Script,
) {
    for (on, preflight) in [(true, "refuses"), (false, "clear")] {
        let script = reads(Script::new(), on);
        // Without the protection, the check continues with the blockers.
        let script = script.answering("DescribeUserPool", "{}").answering("DescribeDBInstances", NO_INSTANCES);
        let script = script
            .answering("DescribeAutoScalingGroups", "")
            .answering("DescribeInstances", "")
            .answering("DescribeCluster", "{}");
        let found = match bench().preflight(&script).await {
            Preflight::Refuses { reason: Code::Protected, .. } => "refuses",
            Preflight::Clear => "clear",
            other => panic!("{other:?}"),
        };
        assert_eq!(found, preflight, "{}", bench().resource.resource_type);
        script.assert_done();
    }
    let mut bench = bench();
    bench.run.options.remove_protection = true;
    assert_eq!(in_progress(bench.next(reads(Script::new(), true)).await).0, 0);
    assert!(bench.callback_context.is_unprotected(), "it is remembered before it is switched off");
    let script = sets(fails(sets(reads(Script::new(), true), false)), true);
    let answer = bench.next(script).await;
    assert!(answer.as_ref().is_err_and(|error| error.is_final()), "{answer:?}");
    assert_eq!(bench.callback_context.protection, Some(Protection::Restored));
}

/// Tests an error that passes: Ebb retries after `wait` seconds, and the error is final after `give_up` seconds.
pub(crate) async fn assert_passes(mut bench: Bench, script: impl Fn() -> Script, wait: u64, give_up: u64) {
    let answer = bench.delete(&script()).await;
    assert!(
        matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == wait),
        "{wait} s: {answer:?}"
    );
    bench.pass(give_up - 1);
    let answer = bench.delete(&script()).await;
    assert!(matches!(answer, Ok(Progress::InProgress { .. })), "before {give_up} s: {answer:?}");
    bench.pass(1);
    let answer = bench.delete(&script()).await;
    assert!(matches!(&answer, Err(e) if e.kind == ErrorKind::Fatal), "after {give_up} s: {answer:?}");
}

/// Tests that a delete function changes nothing behind a closed fence: it makes the reads of `script` and no other call.
pub(crate) async fn assert_fenced(mut bench: Bench, script: Script) {
    bench.fence(false);
    let answer = bench.delete(&script).await;
    assert!(matches!(&answer, Err(e) if e.kind == ErrorKind::FenceClosed), "{answer:?}");
    script.assert_done();
}

/// Tests that a resource without a usable address is skipped or refused, without a call.
pub(crate) async fn assert_not_addressed(mut bench: Bench, code: Code) {
    let script = Script::new();
    match bench.delete(&script).await {
        Ok(Progress::Skipped { reason: answered, .. }) => assert_eq!(answered, code),
        Err(error) => assert_eq!(error.reason, code),
        other => panic!("{}: {other:?}", bench.resource.physical_id),
    }
    assert_eq!(script.seen(), Vec::<String>::new());
}
