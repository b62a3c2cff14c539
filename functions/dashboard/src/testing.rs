//! The tests' fixture: a bucket in memory, an account, and state machines whose executions the test sets.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::schedule::Definition;
use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::time::days;
use ebb_model::{Bucket, BucketError, End, Execution, ExecutionArn, Executions, Instant, Run, RunError, run_id};
use ebb_runtime::machines::{ListedExecution, Machine, Machines};
use ebb_runtime::settings::Settings;
use ebb_service::overview::OverviewDeps;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::{Value, json};

use crate::{Found, Scheduler, StoredSchedule, handle};

/// Thu, 17 Dec 2026 at 13:31 UTC.
pub(crate) const T: Instant = Instant::from_millis(1_797_514_260_000);
/// Is in properties, attributes and outputs of every state, and must not be in an answer.
pub(crate) const SECRET: &str = "hunter2";
const MACHINE: &str = "arn:aws:states:us-east-1:123456789012:stateMachine:ebb-";

/// State machines in memory. A test sets how each execution ends.
#[derive(Default)]
pub(crate) struct FakeMachines {
    pub(crate) executions: Mutex<BTreeMap<String, Execution>>,
    /// The answer of each dry run that starts.
    pub(crate) plan: Mutex<Value>,
    pub(crate) calls: Mutex<Vec<Value>>,
}

impl FakeMachines {
    /// Adds a running teardown of a stack in us-east-1, and its keeper. Returns its ARN.
    pub(crate) fn run(&self, name: &str, stack: &str) -> String {
        let arn = self.add("teardown", name, &json!({"stack": stack, "region": "us-east-1", "confirm": stack}), None);
        self.add("keeper", name, &json!({ "execution": arn, "run": run(&arn, stack) }), None);
        arn
    }

    /// Adds an execution of `ebb-{machine}`. Returns its ARN.
    pub(crate) fn add(&self, machine: &str, name: &str, input: &Value, end: Option<End>) -> String {
        let arn = format!("{}:{name}", MACHINE.replace("stateMachine", "execution") + machine);
        let execution = Execution { input: input.to_string(), started_at: T, running: end.is_none(), redriven: false, end };
        self.executions.lock().unwrap().insert(arn.clone(), execution);
        arn
    }
}

/// The run of an execution that began at [`T`].
pub(crate) fn run(arn: &str, stack: &str) -> Run {
    Run {
        run_id: run_id(arn, T),
        owner: ExecutionArn::parse(arn).unwrap().owner(),
        execution: arn.to_owned(),
        timestamp: T,
        stack: stack.to_owned(),
        region: "us-east-1".to_owned(),
        ..ebb_testing::run()
    }
}

#[async_trait]
impl Executions for FakeMachines {
    async fn describe(&self, execution: &str) -> Result<Option<Execution>, RunError> {
        Ok(self.executions.lock().unwrap().get(execution).cloned())
    }
}

#[async_trait]
impl Machines for FakeMachines {
    async fn list(&self, machine: Machine, running: bool, _: i32) -> Result<Vec<ListedExecution>, RunError> {
        let machine = if machine == Machine::Teardown { ":ebb-teardown:" } else { ":ebb-sweep:" };
        let executions = self.executions.lock().unwrap();
        let wanted = executions.iter().filter(|(arn, execution)| arn.contains(machine) && (execution.running || !running));
        let listed = wanted.map(|(arn, execution)| ListedExecution {
            execution: arn.clone(),
            name: arn.rsplit(':').next().unwrap().to_owned(),
            started_at: execution.started_at,
            ended_at: execution.end.as_ref().map(|_| T + Duration::from_secs(1)),
            failed: execution.end.as_ref().is_some_and(|end| end.status != "SUCCEEDED"),
        });
        Ok(listed.collect())
    }

    async fn start_teardown(&self, name: &str, request: &ebb_model::Request) -> Result<String, RunError> {
        let input = &request.to_json();
        self.calls.lock().unwrap().push(input.clone());
        let output = Some(self.plan.lock().unwrap().to_string());
        let end = End { status: "SUCCEEDED".into(), output, error: None, cause: None };
        Ok(self.add("teardown", name, input, request.dry_run.then_some(end)))
    }

    async fn start_notification(&self, name: &str, input: &Value) -> Result<(), RunError> {
        self.calls.lock().unwrap().push(json!({ "notify": name, "input": input }));
        Ok(())
    }

    async fn stop(&self, execution: &str) -> Result<(), RunError> {
        self.calls.lock().unwrap().push(json!({ "stop": execution }));
        Ok(())
    }

    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value, RunError> {
        self.calls.lock().unwrap().push(payload.clone());
        Ok(json!({"exitCode": 0, "removed": [], "absent": [], "failed": []}))
    }
}

/// The schedules, or why they cannot be read.
pub(crate) struct FakeScheduler(pub(crate) Mutex<Result<Found, RunError>>);

#[async_trait]
impl Scheduler for FakeScheduler {
    async fn find(&self) -> Result<Found, RunError> {
        self.0.lock().unwrap().clone()
    }
}

/// A schedule that starts every day at 22:00 UTC.
pub(crate) fn nightly(input: &Value) -> StoredSchedule {
    let definition = Definition { expression: "cron(0 22 * * ? *)".into(), input: input.to_string(), ..Definition::default() };
    StoredSchedule { name: "nightly".into(), group: "ebb".into(), definition, enabled: true, ..StoredSchedule::default() }
}

/// Records the requests to the bucket.
#[derive(Default)]
pub(crate) struct Requests {
    calls: Mutex<Vec<String>>,
    /// A request for this key never gets an answer.
    pub(crate) hanging: Mutex<Option<String>>,
    /// A request for a key with this end is denied.
    pub(crate) denied: Mutex<Option<&'static str>>,
}

impl FaultRules for Requests {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        self.calls.lock().unwrap().push(format!("{} {}", call.operation, call.key));
        if self.hanging.lock().unwrap().as_deref() == Some(call.key) {
            std::future::pending::<()>().await;
        }
        if self.denied.lock().unwrap().is_some_and(|end| call.key.ends_with(end)) {
            return Err(ebb_model::BucketErrorKind::Denied.error(call.operation, call.key, "AccessDenied", "Access Denied"));
        }
        request.await
    }
}

pub(crate) struct Fixture {
    pub(crate) deps: OverviewDeps,
    pub(crate) bucket: Arc<FaultyBucket<Requests>>,
    pub(crate) machines: Arc<FakeMachines>,
    pub(crate) scheduler: Arc<FakeScheduler>,
}

impl Fixture {
    /// The function for operators.
    pub(crate) fn new() -> Self {
        Self::with(true)
    }

    pub(crate) fn with(operates: bool) -> Self {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let memory = MemoryBucket::plain("state", clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules: Requests::default() });
        let account = SingleAccount::new(bucket.clone());
        let machines = Arc::new(FakeMachines::default());
        let services = Services { executions: machines.clone(), ..account.services(clock) };
        let guardrails = Guardrails::from_vars(|name| (name == "EBB_APP").then(|| "ebb".to_owned())).unwrap();
        let settings = Settings {
            operates,
            endpoint: "arn:aws:lambda:us-east-1:123456789012:function:ebb-operator".into(),
            account: ebb_testing::ACCOUNT.into(),
            teardown_machine: format!("{MACHINE}teardown"),
            sweep_machine: format!("{MACHINE}sweep"),
            lock_keeper: "ebb-lock-keeper".into(),
        };
        let scheduler = Arc::new(FakeScheduler(Mutex::new(Ok(Found::default()))));
        let deps = OverviewDeps::new(services, guardrails, machines.clone(), settings).with_scheduler(scheduler.clone());
        Fixture { deps, bucket, machines, scheduler }
    }

    pub(crate) fn schedule(&self, schedules: impl IntoIterator<Item = StoredSchedule>) {
        *self.scheduler.0.lock().unwrap() = Ok(Found { schedules: schedules.into_iter().collect(), is_incomplete: false });
    }

    /// Replaces the container with a new one, which has nothing in memory.
    pub(crate) fn restart(&mut self) {
        let OverviewDeps { services, guardrails, machines, settings, .. } = &self.deps;
        self.deps = OverviewDeps::new(services.clone(), guardrails.clone(), machines.clone(), settings.clone())
            .with_scheduler(self.scheduler.clone());
    }

    pub(crate) fn put(&self, key: &str, body: &Value) {
        self.bucket.memory.raw_put(key, body.to_string());
    }

    /// The requests to the bucket since the last call of this function, sorted.
    pub(crate) fn requests(&self) -> Vec<String> {
        let mut requests = std::mem::take(&mut *self.bucket.rules.calls.lock().unwrap());
        requests.sort();
        requests
    }

    /// Writes the state of a stack with one queue.
    pub(crate) fn stack(&self, name: &str, tags: &Value) {
        let queue = json!({
            "physicalId": name, "resourceType": "AWS::SQS::Queue", "dependencies": [],
            "properties": {"Tags": tags, "Password": SECRET}, "attributes": {"Token": SECRET},
        });
        let state = json!({
            "version": 9, "stackName": name, "region": "us-east-1", "lastModified": T - days(3), "resources": {"Queue": queue},
            "outputs": {"Token": SECRET},
        });
        self.put(&format!("cdkd/{name}/us-east-1/state.json"), &state);
    }

    pub(crate) async fn object(&self, key: &str) -> Option<Value> {
        self.bucket.get(key).await.unwrap().map(|object| serde_json::from_slice(&object.body).unwrap())
    }

    /// Calls the function as CloudWatch does, with the fields that a person filled in. Returns the HTML.
    pub(crate) async fn call(&self, mut action: Value, fields: Value) -> String {
        action["widgetContext"] = json!({"theme": "light", "forms": {"all": fields}});
        handle(action, &self.deps).await.as_str().unwrap().to_owned()
    }
}
