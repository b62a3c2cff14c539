//! The tests' fixture: a memory bucket in a single simulated account.

use std::collections::HashSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_engine::Guardrails;
use ebb_model::{BucketError, BucketErrorKind, Execution, Instant, Run, RunResult, StackKey, run_id};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::{Value, json};

use crate::deps::KeeperDeps;

pub(crate) const T: Instant = Instant::from_millis(1_765_000_000_000);

pub(crate) const EXECUTION: &str = "arn:aws:states:us-east-1:1:execution:ebb-teardown:a";

pub(crate) fn run() -> Run {
    Run {
        run_id: run_id(EXECUTION, T),
        execution: EXECUTION.into(),
        owner: "ebb@1:us-east-1/ebb-teardown/a".into(),
        timestamp: T,
        account: "1".into(),
        ..ebb_testing::run()
    }
}

/// The request of [`run`].
pub(crate) fn request() -> Value {
    json!({"stack": "S", "region": "us-west-2", "confirm": "S"})
}

pub(crate) fn foreign(end: Instant) -> String {
    format!(r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#, end.as_millis())
}

/// Denies the deletes of chosen keys.
#[derive(Default)]
pub(crate) struct DenyDeletes(Mutex<HashSet<String>>);

impl DenyDeletes {
    pub(crate) fn deny_delete(&self, key: &str) {
        self.0.lock().unwrap().insert(key.to_owned());
    }
}

impl FaultRules for DenyDeletes {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        if call.operation == "DeleteObject" && self.0.lock().unwrap().contains(call.key) {
            return Err(call.fails(BucketErrorKind::Denied));
        }
        request.await
    }
}

pub(crate) struct Fixture {
    pub(crate) deps: KeeperDeps,
    pub(crate) bucket: Arc<FaultyBucket<DenyDeletes>>,
    account: Arc<SingleAccount>,
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let memory = MemoryBucket::versioned("state", clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules: DenyDeletes::default() });
        let account = SingleAccount::new(bucket.clone());
        let guardrails = Guardrails::from_vars(|name| (name == "EBB_APP").then(|| "ebb".into())).unwrap();
        let deps = KeeperDeps { services: account.services(clock), guardrails, home_region: Some("eu-central-1".into()) };
        Fixture { deps, bucket, account }
    }

    /// The teardown has started at `T`, and has given this run to its keeper.
    pub(crate) fn executes(&self, running: bool, run: Option<Run>) {
        self.executes_with(&request(), running);
        self.account.keeps(run);
    }

    pub(crate) fn executes_with(&self, input: &Value, running: bool) {
        let execution = Execution { input: input.to_string(), started_at: T, running, redriven: false, end: None };
        self.account.executes(Ok(Some(execution)));
    }

    /// Sets this environment variable, and no other.
    pub(crate) fn configure(&mut self, variable: &str, value: &str) {
        let var = |name: &str| {
            [("EBB_APP", "ebb"), (variable, value)].iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned())
        };
        self.deps.guardrails = Guardrails::from_vars(var).unwrap();
    }

    pub(crate) fn lose_executions(&self) {
        self.account.executes(Err(RunResult::Error.because("throttled")));
    }

    pub(crate) fn lose_bucket(&self) {
        self.account.refuses(Some(RunResult::BucketNotFound.because("no such bucket")));
    }

    pub(crate) fn put(&self, key: &str, body: &str) {
        self.bucket.memory.raw_put(key, body.to_owned());
    }

    pub(crate) fn put_state(&self, stack: &str) {
        self.put(&at(stack).state(), "{}");
    }

    pub(crate) fn put_lock(&self, stack: &str, body: &str) {
        self.put(&at(stack).lock(), body);
    }

    pub(crate) fn lock(&self, stack: &str) -> Option<String> {
        let body = self.bucket.memory.snapshot().get(&at(stack).lock()).cloned();
        body.map(|body| String::from_utf8(body.to_vec()).unwrap())
    }

    pub(crate) async fn wait(&self, millis: Duration) {
        self.deps.services.clock.sleep(millis).await;
    }
}

fn at(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-west-2")
}
