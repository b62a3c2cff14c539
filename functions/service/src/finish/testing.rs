//! The tests' fixture: a memory bucket that can deny calls or stop answering, and sample run records.

use std::collections::{BTreeMap, HashSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_api::payload::FinalizerRequest;
use ebb_engine::lock::{Identity, LockBody};
use ebb_engine::{RunRecord, migrate};
use ebb_model::{BucketError, BucketErrorKind, Clock, Execution, Run, When};
use ebb_runtime::Failure;
use ebb_testing::records::T;
pub(crate) use ebb_testing::run;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::Value;

use crate::deps::FinalizerDeps;

pub(crate) fn foreign_lock() -> String {
    format!(r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#, 2 * T.as_millis())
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
    pub(crate) deps: FinalizerDeps,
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
            deps: FinalizerDeps { services: account.services(clock), app: "ebb".into(), history_days: 365, guardrails: None },
            bucket,
            run: run(),
            account,
        }
    }

    pub(crate) fn clock(&self) -> &dyn Clock {
        self.deps.services.clock.as_ref()
    }

    pub(crate) async fn wait(&self, millis: Duration) {
        self.clock().sleep(millis).await;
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
        let body = LockBody::open(&Identity::from_run(&self.run), self.clock().now()).to_json();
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
        crate::handlers::finalizer::handle(
            FinalizerRequest::Finish { run: self.run.clone(), error, cause, last: false },
            &self.deps,
        )
        .await
    }

    /// The keeper's finish, which is the last one.
    pub(crate) async fn finish_last(&self) -> Result<Value, Failure> {
        let request = FinalizerRequest::Finish { run: self.run.clone(), error: None, cause: None, last: true };
        crate::handlers::finalizer::handle(request, &self.deps).await
    }

    pub(crate) async fn close(&self) -> Result<Value, Failure> {
        crate::handlers::finalizer::handle(FinalizerRequest::Close { run: self.run.clone() }, &self.deps).await
    }
}
