//! Calls the planner, the lock-keeper, the worker and the finalizer as the state machines do.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ebb_api::payload::{
    DeleteRequest, FinalizerRequest, FinishAnswer, KeeperRequest, OpenAnswer, OpenRequest, PlanNext, PlanRequest, PlannerRequest,
};
use ebb_engine::{Guardrails, RunOutput, RunRecord, Task, TaskOutcome, TaskResult, migrate};
use ebb_model::aws::Services;
use ebb_model::{Code, Execution, Instant, Run};
use ebb_testing::{MemoryBucket, SingleAccount, VirtualClock};
use futures::future::LocalBoxFuture;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::aws::{Aws, Providers, Trouble};

pub(crate) const QUEUE: &str = "AWS::SQS::Queue";
pub(crate) const TABLE: &str = "AWS::DynamoDB::Table";
pub(crate) const STACK: &str = "AWS::CloudFormation::Stack";
pub(crate) const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const REGION: &str = "us-east-1";

/// A resource of a state. [`App::deploy`] makes its logical ID its physical id, unless `more` has one.
pub(crate) fn row(resource_type: &str, more: Value) -> Value {
    let mut row = json!({"resourceType": resource_type, "properties": {}});
    more.as_object().unwrap().iter().for_each(|(name, value)| row[name] = value.clone());
    row
}

/// The request for a teardown of the stack `S`.
pub(crate) fn request(mut fields: Value) -> Value {
    (fields["stack"], fields["region"], fields["confirm"]) = ("S".into(), REGION.into(), "S".into());
    fields
}

pub(crate) struct App {
    pub(crate) aws: Arc<Aws>,
    pub(crate) bucket: MemoryBucket,
    account: Arc<SingleAccount>,
    services: Services,
    guardrails: Guardrails,
    executions: AtomicU32,
}

impl App {
    /// An app with the stack `S`.
    pub(crate) fn with(resources: Value) -> App {
        let clock = Arc::new(VirtualClock::starting_at(Instant::from_millis(1_765_000_000_000)));
        let bucket = MemoryBucket::plain("state", clock.clone());
        let account = SingleAccount::new(Arc::new(bucket.clone()));
        let (services, executions) = (account.services(clock), AtomicU32::default());
        let app = App { aws: Arc::default(), bucket, account, services, guardrails: guardrails(&[]), executions };
        app.deploy("S", resources);
        app
    }

    /// Sets the environment variables of the functions.
    pub(crate) fn configured(self, vars: &[(&str, &str)]) -> App {
        App { guardrails: guardrails(vars), ..self }
    }

    /// Creates the resources and writes the state.
    pub(crate) fn deploy(&self, stack: &str, mut resources: Value) {
        for (id, row) in resources.as_object_mut().unwrap() {
            let physical_id = row.get("physicalId").map_or(id.as_str(), |own| own.as_str().unwrap()).to_owned();
            if row["resourceType"] != STACK {
                self.aws.existing.lock().unwrap().insert(physical_id.clone());
            }
            row["physicalId"] = physical_id.into();
        }
        let state = json!({"version": 9, "stackName": stack, "region": REGION, "resources": resources});
        self.bucket.raw_put(&state_key(stack), state.to_string());
        self.bucket.written_at(self.services.clock.now());
    }

    pub(crate) fn trouble(&self, physical_id: &str, trouble: Trouble) {
        self.aws.troubles.lock().unwrap().insert(physical_id.to_owned(), trouble);
    }

    pub(crate) fn repair(&self) {
        self.aws.troubles.lock().unwrap().clear();
    }

    /// The physical ids of the resources that exist, sorted.
    pub(crate) fn existing(&self) -> Vec<String> {
        self.aws.existing.lock().unwrap().iter().cloned().collect()
    }

    pub(crate) fn state(&self, stack: &str) -> Option<Value> {
        self.bucket.snapshot().get(&state_key(stack)).map(|body| serde_json::from_slice(body).unwrap())
    }

    pub(crate) fn keys(&self, folder: &str) -> Vec<String> {
        self.bucket.snapshot().into_keys().filter(|key| key.starts_with(folder)).collect()
    }

    pub(crate) fn record(&self, output: &RunOutput) -> RunRecord {
        let key = format!("ebb/runs/cdkd/S/{REGION}/{}.json", output.run_id.as_deref().unwrap());
        migrate::run_record(&self.bucket.snapshot()[&key]).unwrap()
    }

    /// Tears the stack `S` down with these fields in the request.
    pub(crate) async fn tear_down(&self, fields: Value) -> RunOutput {
        self.start(&request(fields), |_| false).await
    }

    /// Runs an execution. It is stopped before the first wave with a task for which `stops` is true.
    pub(crate) fn start<'a>(&'a self, input: &'a Value, stops: fn(&Task) -> bool) -> LocalBoxFuture<'a, RunOutput> {
        // The future is too large for the stack of a test that starts many.
        Box::pin(self.execute(input, stops))
    }

    async fn execute(&self, input: &Value, stops: fn(&Task) -> bool) -> RunOutput {
        self.services.clock.sleep(Duration::from_secs(1)).await;
        let number = self.executions.fetch_add(1, Ordering::Relaxed);
        let execution = format!("arn:aws:states:{REGION}:{}:execution:ebb-teardown:run-{number}", ebb_testing::ACCOUNT);
        let (input, started_at) = (input.to_string(), self.services.clock.now());
        self.account.executes(Ok(Some(Execution { input, started_at, running: true, redriven: false, end: None })));
        let open = OpenRequest { execution: execution.clone(), ..OpenRequest::default() };
        let OpenAnswer { run, mut plan, .. } = self.planner(PlannerRequest::Open(open)).await;
        let Some(run) = run else {
            return plan.fail.cause.map_or_else(|| parsed(plan.output.unwrap()), |cause| serde_json::from_str(&cause).unwrap());
        };
        let mut request = PlanRequest::first(run.clone());
        loop {
            (request.step, request.results) = (plan.step, Vec::new());
            match plan.next {
                PlanNext::Wave if plan.tasks.iter().any(stops) => return self.stop(run).await,
                PlanNext::Wave => {
                    for task in plan.tasks {
                        request.results.push(self.worker(&run, task).await);
                    }
                }
                PlanNext::Wait => self.services.clock.sleep(Duration::from_secs(plan.seconds.unwrap())).await,
                PlanNext::Again => request.segment += 1,
                PlanNext::Finish => return parsed(plan.output.unwrap()),
                PlanNext::Stop => panic!("{:?}", plan.fail),
            }
            self.keeper(&run, KeeperRequest::Renew { execution: execution.clone(), run: Some(Box::new(run.clone())) }).await;
            plan = self.planner(PlannerRequest::Plan(Box::new(request.clone()))).await;
        }
    }

    /// Each call has a cold container, so that nothing depends on what a planner remembers.
    async fn planner<T: DeserializeOwned>(&self, request: PlannerRequest) -> T {
        let deps = ebb_service::deps::PlannerDeps::new(self.services.clone(), self.guardrails.clone());
        parsed(ebb_service::handlers::planner::handle(request, &deps).await.unwrap())
    }

    async fn keeper(&self, run: &Run, request: KeeperRequest) {
        if !run.dry_run {
            let (services, guardrails) = (self.services.clone(), self.guardrails.clone());
            let answer = ebb_service::handlers::lock_keeper::handle(
                request,
                &ebb_service::deps::KeeperDeps { services, guardrails, home_region: None },
            )
            .await;
            answer.unwrap();
        }
    }

    async fn worker(&self, run: &Run, task: Task) -> TaskResult {
        let logical_id = task.id.split_once('/').unwrap().1;
        if matches!(self.aws.troubles.lock().unwrap().get(logical_id), Some(Trouble::Crashes)) {
            return TaskResult::new(&task.id, task.step, TaskOutcome::InProgress).because(Code::WorkerCrashed, "Lambda.Unknown");
        }
        let providers = Arc::new(Providers(self.aws.clone()));
        let deps = ebb_worker::Deps { services: self.services.clone(), providers, guardrails: self.guardrails.clone() };
        ebb_worker::handle(DeleteRequest { run: run.clone(), task, retry: 0 }, &deps).await.unwrap()
    }

    async fn stop(&self, run: Run) -> RunOutput {
        let deps = ebb_service::deps::FinalizerDeps {
            services: self.services.clone(),
            app: "ebb".into(),
            history_days: 90,
            guardrails: None,
        };
        ebb_service::handlers::finalizer::handle(FinalizerRequest::Close { run: run.clone() }, &deps).await.unwrap();
        let finish = FinalizerRequest::Finish { run, error: None, cause: None, last: true };
        parsed(parsed::<FinishAnswer>(ebb_service::handlers::finalizer::handle(finish, &deps).await.unwrap()).output)
    }
}

pub(crate) fn state_key(stack: &str) -> String {
    format!("cdkd/{stack}/{REGION}/state.json")
}

fn guardrails(vars: &[(&str, &str)]) -> Guardrails {
    let value =
        |name: &str| vars.iter().chain(&[("EBB_APP", "ebb")]).find(|(known, _)| *known == name).map(|(_, v)| (*v).to_owned());
    Guardrails::from_vars(value).unwrap()
}

fn parsed<T: DeserializeOwned>(answer: Value) -> T {
    serde_json::from_value(answer).unwrap()
}
