//! The tests' fixture: sample states in a memory bucket that records its calls, in a single simulated account.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_api::payload::{PlanAnswer, PlanRequest, PlannerRequest};
use ebb_engine::lock::{Identity, LockBody};
use ebb_engine::{Guardrails, RunRecord, TaskOutcome, TaskResult, migrate};
use ebb_model::{Bucket, BucketError, BucketErrorKind, Execution, Instant, Object, Run, RunError, StackKey, run_id};
use ebb_runtime::runs::{parse_arn, started};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::{Value, json};

use crate::check::{CheckAnswer, check};
use crate::deps::PlannerDeps;
use crate::handlers::planner::handle;

pub(crate) const T: Instant = Instant::from_millis(1_765_000_000_000);
pub(crate) const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:nightly-7";
pub(crate) const BUCKET: &str = "cdkd-state-123456789012";

pub(crate) const LEGACY: &str = include_str!("../../../tests/states/01-v1-legacy.json");
pub(crate) const REST_API: &str = include_str!("../../../tests/states/02-v2-rest-api.json");
pub(crate) const NETWORK: &str = include_str!("../../../tests/states/04-v8-vpc-lambda-nat.json");
pub(crate) const LATEST: &str = include_str!("../../../tests/states/05-v11-latest.json");
pub(crate) const PARENT: &str = include_str!("../../../tests/states/06-v10-nested-parent.json");
pub(crate) const CHILD: &str = include_str!("../../../tests/states/07-v10-nested-child.json");
pub(crate) const EXPORTER: &str = include_str!("../../../tests/states/08-v9-exporter.json");
pub(crate) const IMPORTER: &str = include_str!("../../../tests/states/09-v9-importer.json");

/// A sample after a change.
pub(crate) fn edit(sample: &str, change: impl FnOnce(&mut Value)) -> String {
    let mut state: Value = serde_json::from_str(sample).unwrap();
    change(&mut state);
    state.to_string()
}

/// Records the calls, and lets chosen ones fail.
#[derive(Default)]
pub(crate) struct CallLog {
    calls: Mutex<Vec<String>>,
    /// The old object that the next GET of a key returns.
    stale: Mutex<HashMap<String, Option<Object>>>,
    /// The number and kind of the next errors by call (`PUT key`).
    failing: Mutex<HashMap<String, (u32, BucketErrorKind)>>,
    /// A call that never ends.
    pub(crate) hanging: Mutex<Option<String>>,
    /// What someone else does right before the call with this number.
    pub(crate) meanwhile: Mutex<Option<(usize, Change)>>,
}

type Change = Box<dyn FnOnce(&MemoryBucket) + Send>;

impl FaultRules for CallLog {
    async fn meet<T: Send>(
        &self,
        memory: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        let number = self.calls.lock().unwrap().len();
        if let Some((_, change)) = self.meanwhile.lock().unwrap().take_if(|(before, _)| *before == number) {
            change(memory);
        }
        self.calls.lock().unwrap().push(call.to_string());
        if let Some((left, kind)) = self.failing.lock().unwrap().get_mut(&call.to_string())
            && *left > 0
        {
            *left -= 1;
            return Err(call.fails(*kind));
        }
        if *self.hanging.lock().unwrap() == Some(call.to_string()) {
            std::future::pending::<()>().await;
        }
        request.await
    }

    fn seen(&self, key: &str, object: Option<Object>) -> Option<Object> {
        self.stale.lock().unwrap().remove(key).unwrap_or(object)
    }
}

/// A planner with its bucket and account.
pub(crate) struct Fixture {
    pub(crate) deps: PlannerDeps,
    pub(crate) bucket: Arc<FaultyBucket<CallLog>>,
    pub(crate) account: Arc<SingleAccount>,
    vars: Vec<(&'static str, &'static str)>,
}

impl Fixture {
    pub(crate) fn new() -> Self {
        Self::with(&[])
    }

    /// With these environment variables of the functions.
    pub(crate) fn with(vars: &[(&'static str, &'static str)]) -> Self {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let memory = MemoryBucket::versioned(BUCKET, clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules: CallLog::default() });
        let account = SingleAccount::new(bucket.clone());
        Fixture { deps: PlannerDeps::new(account.services(clock), guardrails(vars)), bucket, account, vars: vars.to_vec() }
    }

    /// Replaces the container with a new one, which has nothing in memory.
    pub(crate) fn cold(&mut self) {
        self.restart(&[]);
    }

    /// Changes environment variables, which also replaces the container.
    pub(crate) fn restart(&mut self, vars: &[(&'static str, &'static str)]) {
        let vars: Vec<_> = self.vars.iter().copied().chain(vars.iter().copied()).collect();
        self.deps = PlannerDeps::new(self.deps.services.clone(), guardrails(&vars));
    }

    pub(crate) fn executes(&self, execution: Result<Option<Execution>, RunError>) {
        self.account.executes(execution);
    }

    pub(crate) fn refuses(&self, run_error: Option<RunError>) {
        self.account.refuses(run_error);
    }

    /// Checks an execution with this input.
    pub(crate) async fn check(&self, input: Value) -> CheckAnswer {
        self.executes(Ok(Some(Execution { input: input.to_string(), started_at: T, running: true, redriven: false, end: None })));
        self.check_again().await
    }

    pub(crate) async fn check_again(&self) -> CheckAnswer {
        self.check_as(ARN).await
    }

    /// Checks the execution as if it had this ARN.
    pub(crate) async fn check_as(&self, arn: &str) -> CheckAnswer {
        let execution = started(&self.deps.services, arn).await.unwrap();
        Box::pin(check(&parse_arn(arn).unwrap(), arn, execution, &self.deps)).await
    }

    pub(crate) fn put(&self, key: &str, body: &str) -> String {
        self.bucket.memory.raw_put(key, body.to_owned())
    }

    pub(crate) fn object(&self, key: &str) -> Option<String> {
        self.bucket.memory.snapshot().get(key).map(|body| String::from_utf8(body.to_vec()).unwrap())
    }

    pub(crate) fn everything(&self) -> Vec<(String, String)> {
        let snapshot = self.bucket.memory.snapshot();
        snapshot.iter().map(|(key, body)| (key.clone(), String::from_utf8(body.to_vec()).unwrap())).collect()
    }

    /// Writes an open lock of the run, or the lock in `body`.
    pub(crate) fn put_lock(&self, key: &StackKey, run: &Run, body: Option<LockBody>) {
        let body = body.unwrap_or_else(|| LockBody::open(&Identity::from_run(run), self.deps.services.clock.now()));
        self.put(&key.lock(), &body.to_json());
    }

    /// Lets the next `times` calls of this kind (`PUT key`) fail.
    pub(crate) fn fail(&self, call: String, times: u32, kind: BucketErrorKind) {
        self.bucket.rules.failing.lock().unwrap().insert(call, (times, kind));
    }

    /// An object as it is now.
    pub(crate) async fn read(&self, key: &str) -> Option<Object> {
        self.bucket.memory.get(key).await.unwrap()
    }

    /// Lets the next read of `key` return an old object, as if the read had started earlier.
    pub(crate) fn answer_once(&self, key: &str, object: Option<Object>) {
        self.bucket.rules.stale.lock().unwrap().insert(key.to_owned(), object);
    }

    /// The calls since this function was last called.
    pub(crate) fn calls(&self) -> Vec<String> {
        std::mem::take(&mut *self.bucket.rules.calls.lock().unwrap())
    }

    pub(crate) async fn plan(&self, request: &PlanRequest) -> PlanAnswer {
        serde_json::from_value(self.plan_value(request).await).unwrap()
    }

    pub(crate) async fn plan_value(&self, request: &PlanRequest) -> Value {
        handle(PlannerRequest::Plan(Box::new(request.clone())), &self.deps).await.unwrap()
    }

    pub(crate) fn record(&self, run: &Run) -> RunRecord {
        migrate::run_record(self.object(&run.key().run_record(&run.run_id)).expect("a record").as_bytes()).unwrap()
    }

    pub(crate) async fn wait(&self, millis: Duration) {
        self.deps.services.clock.sleep(millis).await;
    }
}

fn guardrails(vars: &[(&str, &str)]) -> Guardrails {
    let value = |name: &str| vars.iter().rev().find(|(n, _)| *n == name).map(|(_, value)| (*value).to_owned());
    Guardrails::from_vars(|name| value(name).or_else(|| (name == "EBB_APP").then(|| "ebb".into()))).unwrap()
}

/// The run of a request, as `check` returns it.
pub(crate) fn run(stack: &str, region: &str, options: Value) -> Run {
    serde_json::from_value(json!({
        "runId": run_id(ARN, T), "execution": ARN, "owner": "ebb@123456789012:us-east-1/ebb-teardown/nightly-7", "timestamp": T,
        "account": "123456789012", "bucket": BUCKET, "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": stack,
        "region": region, "dryRun": options["dryRun"] == json!(true), "options": options,
    }))
    .unwrap()
}

/// Calls the planner as the state machine does, one plan at a time.
pub(crate) struct Segment<'a> {
    fixture: &'a Fixture,
    pub(crate) request: PlanRequest,
    pub(crate) answer: Option<PlanAnswer>,
}

impl<'a> Segment<'a> {
    pub(crate) fn new(fixture: &'a Fixture, run: Run) -> Self {
        Segment { fixture, request: PlanRequest::first(run), answer: None }
    }

    /// Gets the next plan for the current request.
    pub(crate) async fn plan(&mut self) -> PlanAnswer {
        let answer = self.fixture.plan(&self.request).await;
        self.request.step = answer.step;
        self.answer = Some(answer.clone());
        answer
    }

    /// Gets the next plan that is no wave of checks. The checks find nothing.
    pub(crate) async fn plan_after_checks(&mut self) -> PlanAnswer {
        loop {
            let answer = self.plan().await;
            if !answer.tasks.first().is_some_and(ebb_engine::Task::is_preflight) {
                return answer;
            }
            self.all(TaskOutcome::Checked(ebb_model::Preflight::Clear), &[]);
        }
    }

    /// Gives all tasks of the wave this outcome, except for the resources in `but`.
    pub(crate) fn all(&mut self, outcome: TaskOutcome, but: &[(&str, TaskOutcome)]) {
        let tasks = self.answer.iter().flat_map(|answer| &answer.tasks);
        let outcome_of =
            |id: &str| but.iter().find(|(row, _)| id.ends_with(&format!("/{row}"))).map_or(&outcome, |(_, odd)| odd).clone();
        self.request.results = tasks.map(|task| TaskResult::new(&task.id, task.step, outcome_of(&task.id))).collect();
    }
}
