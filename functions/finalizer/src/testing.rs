//! The tests' fixture: a memory bucket that can deny calls or stop answering, and sample run records.

use std::collections::{BTreeMap, HashSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_core::lock::{Identity, LockBody};
use ebb_core::record::{Answer, Ended, RECORD_VERSION, StateDigests};
use ebb_core::tell::payload::{FinalizerRequest, PlanNext};
use ebb_core::{
    BucketError, BucketErrorKind, Clock, Code, Execution, Millis, Preflight, Reason, ResourceRecord, Run, RunRecord, RunResult,
    Status, When, migrate,
};
use ebb_runtime::Failure;
pub(crate) use ebb_testing::run;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::{Value, json};

use crate::Deps;

pub(crate) const T: Millis = 1_765_000_000_000;
/// A secret that must not be in any output.
pub(crate) const SECRET: &str = "hunter2-correct-horse";

pub(crate) fn foreign_lock() -> String {
    format!(r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#, T * 2)
}

/// A record without resources.
pub(crate) fn record() -> RunRecord {
    let digests = StateDigests { before: "b".into(), after: "a".into(), removed: false };
    RunRecord {
        remains: Default::default(),
        record_version: RECORD_VERSION,
        run: run(),
        step: 7,
        at: T + 60_000,
        started_at: T + 5_000,
        segment: 1,
        events: 120,
        wave: 3,
        answer: Answer { next: PlanNext::Finish, seconds: 0 },
        drain_until: 0,
        checks_from: 0,
        deployed_at: 0,
        deployment: None,
        foresight: None,
        planned_state: None,
        stacks: BTreeMap::from([("S".into(), digests)]),
        resources: BTreeMap::new(),
        orphans: Vec::new(),
        traces: Default::default(),
        exports: Default::default(),
        neighbours_at: 0,
        warnings: Vec::new(),
        kinds_of_warnings: Default::default(),
        warning_kinds: Default::default(),
        run_error: None,
        ended: None,
        absent: false,
    }
}

/// A resource of the first wave. If its status says that the delete has ended, it took ten seconds.
pub(crate) fn resource(resource_type: &str, status: Status) -> ResourceRecord {
    let begun = !matches!(status, Status::Waiting | Status::Blocked | Status::Retained);
    ResourceRecord {
        resource_type: resource_type.into(),
        status,
        started_at: if begun { T + 10_000 } else { 0 },
        ended_at: if status.is_settled() { T + 20_000 } else { 0 },
        wave: u64::from(begun),
        ms: if begun { 1_250 } else { 0 },
        ..ResourceRecord::default()
    }
}

/// A partial run with resources of many results.
pub(crate) fn partial() -> RunRecord {
    let mut record = record();
    let at = |resource: ResourceRecord, from: Millis, to: Millis, wave: u64| ResourceRecord {
        started_at: T + from,
        ended_at: T + to,
        wave,
        ..resource
    };
    let because = |resource: ResourceRecord, reason: Reason, message: &str| ResourceRecord {
        reason: Some(reason),
        message: Some(message.into()),
        ..resource
    };
    let blocked = |resource_type: &str, by: &str| ResourceRecord {
        waited_for: Some(by.into()),
        ..because(resource(resource_type, Status::Blocked), Code::Blocked.into(), &format!("needed by {by}"))
    };
    let named = |resource: ResourceRecord, id: &str| ResourceRecord { physical_id: id.into(), ..resource };
    let hook = because(
        resource("Custom::Seed", Status::Skipped),
        Code::HandlerFailed.into(),
        "Delete handler reported FAILED — resource unproven",
    );
    let in_use = "a resource <dependency> & its \"lock\" are in use";
    let network = resource("AWS::EC2::NatGateway", Status::Deleted);
    let key = resource("AWS::KMS::Key", Status::Deleted);
    record.resources = BTreeMap::from([
        ("S/Queue".into(), named(at(resource("AWS::SQS::Queue", Status::Deleted), 10_000, 11_000, 1), "orders")),
        ("S/Nat".into(), at(network, 10_000, 130_000, 1)),
        ("S/Key".into(), ResourceRecord { already: true, ..named(at(key, 12_000, 13_000, 2), "1234abcd") }),
        ("S/Hook".into(), ResourceRecord { callback_context: json!({"token": SECRET}).into(), ..at(hook, 12_000, 40_000, 2) }),
        ("S/HookFn".into(), blocked("AWS::Lambda::Function", "S/Hook")),
        ("S/Table".into(), named(resource("AWS::DynamoDB::Table", Status::Retained), "orders-table")),
        (
            "S/Group".into(),
            because(
                at(resource("AWS::EC2::SecurityGroup", Status::Failed), 13_000, 90_000, 3),
                Reason::aws("DependencyViolation"),
                in_use,
            ),
        ),
        ("S/Vpc".into(), blocked("AWS::EC2::VPC", "S/Group")),
        (
            "S/Child".into(),
            because(
                at(resource("AWS::CloudFormation::Stack", Status::Failed), 0, 95_000, 0),
                Code::ChildFailed.into(),
                "1 of the nested stack's resources are left; see S~Child",
            ),
        ),
        (
            "S~Child/Role".into(),
            because(
                at(resource("AWS::IAM::Role", Status::Failed), 13_000, 14_000, 3),
                Code::MalformedPhysicalId.into(),
                "the state records none",
            ),
        ),
    ]);
    if let Some(child) = record.resources.get_mut("S/Child") {
        child.started_at = 0;
        child.waited_for = Some("S~Child/Role".into());
    }
    record.stacks.insert("S~Child".into(), StateDigests { before: "c".into(), after: "c".into(), removed: false });
    record.orphans = vec!["S/OldBucket".into()];
    record.warnings = vec!["S/Queue depends on Gone, which is not in the stack any more; ignored".into()];
    record.ended =
        Some(Ended { result: RunResult::Partial, at: T + 140_000, message: Some("3 of 10 resources deleted; 3 failed".into()) });
    record
}

/// A dry run with a protected table.
pub(crate) fn dry() -> RunRecord {
    let mut record = record();
    record.run.dry_run = true;
    let preflight_result = Preflight::Refuses { reason: Code::Protected, message: "deletion protection is on".into() };
    let table = ResourceRecord { preflight_result: Some(preflight_result), ..resource("AWS::DynamoDB::Table", Status::Waiting) };
    record.resources = BTreeMap::from([
        ("S/Queue".into(), resource("AWS::SQS::Queue", Status::Waiting)),
        ("S/Table".into(), table),
        (
            "S/Role".into(),
            ResourceRecord {
                message: Some("retained by its DeletionPolicy".into()),
                ..resource("AWS::IAM::Role", Status::Retained)
            },
        ),
    ]);
    record.ended = Some(Ended { result: RunResult::DryRun, at: T + 61_000, message: None });
    record
}

/// Denies calls, and stops answering after a number of them.
#[derive(Default)]
pub(crate) struct Faults {
    denied: Mutex<HashSet<(&'static str, String)>>,
    /// How many more times each call is answered with a fault of S3.
    unavailable: Mutex<BTreeMap<(&'static str, String), usize>>,
    log: Mutex<Vec<(&'static str, String)>>,
    types: Mutex<BTreeMap<String, &'static str>>,
    calls: Mutex<usize>,
    call_limit: Mutex<Option<usize>>,
}

impl Faults {
    pub(crate) fn deny(&self, operation: &'static str, key: &str) {
        self.denied.lock().unwrap().insert((operation, key.to_owned()));
    }

    pub(crate) fn fail(&self, operation: &'static str, key: &str, times: usize) {
        self.unavailable.lock().unwrap().insert((operation, key.to_owned()), times);
    }

    /// The operation and the key of each call so far.
    pub(crate) fn log(&self) -> Vec<(&'static str, String)> {
        self.log.lock().unwrap().clone()
    }

    /// Answers the next `calls` calls, and no others. With `None`, answers all.
    pub(crate) fn answer_only(&self, calls: Option<usize>) {
        *self.call_limit.lock().unwrap() = calls;
        *self.calls.lock().unwrap() = 0;
    }

    pub(crate) fn calls(&self) -> usize {
        *self.calls.lock().unwrap()
    }

    pub(crate) fn content_type(&self, key: &str) -> Option<String> {
        self.types.lock().unwrap().get(key).map(|kind| (*kind).to_owned())
    }
}

impl FaultRules for Faults {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        // These requests are slow, so that a test notices what does not wait for them.
        if call.key.contains("/deployments/") {
            VirtualClock::starting_at(T).sleep(Duration::from_millis(100)).await;
        }
        if self.call_limit.lock().unwrap().is_some_and(|call_limit| self.calls() >= call_limit) {
            std::future::pending::<()>().await;
        }
        *self.calls.lock().unwrap() += 1;
        if self.denied.lock().unwrap().contains(&(call.operation, call.key.to_owned())) {
            return Err(call.fails(BucketErrorKind::Denied));
        }
        self.log.lock().unwrap().push((call.operation, call.key.to_owned()));
        if let Some(left @ 1..) = self.unavailable.lock().unwrap().get_mut(&(call.operation, call.key.to_owned())) {
            *left -= 1;
            return Err(call.fails(BucketErrorKind::Unavailable));
        }
        // Only events and the answers of custom resources are written and deleted without a condition.
        let free = call.key.contains("/deployments/")
            || (call.operation == "DeleteObject" && call.key.starts_with("custom-resource-responses/"));
        assert!(free || call.when != Some(&When::Always), "unconditional: {call}");
        if let Some(kind) = call.content_type {
            self.types.lock().unwrap().insert(call.key.to_owned(), kind);
        }
        request.await
    }
}

/// The finalizer with its bucket and account.
pub(crate) struct Fixture {
    pub(crate) deps: Deps,
    pub(crate) bucket: Arc<FaultyBucket<Faults>>,
    pub(crate) run: Run,
    account: Arc<SingleAccount>,
}

impl Fixture {
    /// Sets the answer of DescribeExecution.
    pub(crate) fn executes(&self, execution: Option<Execution>) {
        self.account.executes(Ok(execution));
    }

    pub(crate) fn new() -> Self {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let memory = MemoryBucket::versioned("state", clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules: Faults::default() });
        let account = SingleAccount::new(bucket.clone());
        Fixture {
            deps: Deps { services: account.services(clock), app: "ebb".into(), history_days: 365, guardrails: None },
            bucket,
            run: run(),
            account,
        }
    }

    pub(crate) fn clock(&self) -> &dyn Clock {
        self.deps.services.clock.as_ref()
    }

    pub(crate) async fn wait(&self, millis: Millis) {
        self.clock().sleep(Duration::from_millis(millis)).await;
    }

    pub(crate) fn put(&self, key: &str, body: &str) {
        self.bucket.memory.raw_put(key, body.to_owned());
    }

    pub(crate) fn remove(&self, key: &str) {
        self.bucket.memory.raw_delete(key);
    }

    pub(crate) fn body(&self, key: &str) -> Option<String> {
        let body = self.bucket.memory.snapshot().get(key).cloned();
        body.map(|body| String::from_utf8(body.to_vec()).unwrap())
    }

    pub(crate) fn keys(&self) -> Vec<String> {
        self.bucket.memory.snapshot().into_keys().collect()
    }

    /// All objects by key.
    pub(crate) fn bodies(&self) -> BTreeMap<String, String> {
        let all = self.bucket.memory.snapshot();
        all.into_iter().map(|(key, body)| (key, String::from_utf8_lossy(&body).into_owned())).collect()
    }

    pub(crate) fn lock(&self, stack: &str) -> Option<String> {
        self.body(&self.run.key().sibling(stack).lock())
    }

    /// Writes open locks of the run.
    pub(crate) fn take_locks(&self, stacks: &[&str]) {
        let body = LockBody::open(&Identity::of(&self.run), self.clock().now()).to_json();
        for stack in stacks {
            self.put(&self.run.key().sibling(stack).lock(), &body);
        }
    }

    /// The record as it is stored.
    pub(crate) fn stored(&self) -> Option<RunRecord> {
        let body = self.body(&self.run.key().run_record(&self.run.run_id))?;
        Some(migrate::run_record(body.as_bytes()).unwrap())
    }

    pub(crate) fn store(&self, record: &RunRecord) {
        self.put(&self.run.key().run_record(&self.run.run_id), &serde_json::to_string(record).unwrap());
    }

    pub(crate) async fn finish(&self) -> Result<Value, Failure> {
        self.finish_with(None, None).await
    }

    pub(crate) async fn finish_with(&self, error: Option<&str>, cause: Option<&str>) -> Result<Value, Failure> {
        let (error, cause) = (error.map(str::to_owned), cause.map(str::to_owned));
        crate::handle(FinalizerRequest::Finish { run: self.run.clone(), error, cause, last: false }, &self.deps).await
    }

    /// The keeper's finish, which is the last one.
    pub(crate) async fn finish_last(&self) -> Result<Value, Failure> {
        let request = FinalizerRequest::Finish { run: self.run.clone(), error: None, cause: None, last: true };
        crate::handle(request, &self.deps).await
    }

    pub(crate) async fn close(&self) -> Result<Value, Failure> {
        crate::handle(FinalizerRequest::Close { run: self.run.clone() }, &self.deps).await
    }
}
