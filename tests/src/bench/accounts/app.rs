//! The app for the benchmark: it runs the state machines of `infra/`, starts a new container for each call of a function, and
//! notes the largest history, payload, message and time.

use std::collections::HashMap;
use std::error::Error;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::{Clock, End, Execution, Executions, Instant, RunError};
use ebb_runtime::Failure;
use ebb_runtime::lambda::read;
use ebb_runtime::machines::ListedExecution;
use ebb_worker::ProviderFactory;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::Swept;
use super::organization::{Organization, Sessions};
use crate::bench::latency::TIMES;
use crate::bench::row::InstantProvider;
use crate::sim::asl::{self, Machine, machines};
use crate::sim::machine::{Fault, Host, Runner, START, START_AND_WAIT};

const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:ebb-results";

pub(crate) struct App {
    pub(super) organization: Arc<Organization>,
    pub(crate) guardrails: Guardrails,
    providers: Arc<dyn ProviderFactory>,
    /// These two send mails, which the simulation's machines do not.
    sweep: Machine,
    notify: Machine,
    executions: Mutex<HashMap<String, Counted>>,
    most: Mutex<Swept>,
    mails: Mutex<Vec<String>>,
}

struct Counted {
    execution: Execution,
    events: u64,
    ended_at: Option<Instant>,
}

impl App {
    pub(crate) fn new(organization: Arc<Organization>) -> Result<Arc<App>, Box<dyn Error>> {
        App::with_providers(organization, Arc::new(InstantProvider))
    }

    pub(crate) fn with_providers(
        organization: Arc<Organization>,
        providers: Arc<dyn ProviderFactory>,
    ) -> Result<Arc<App>, Box<dyn Error>> {
        let machine = |definition: &str| {
            let values = [("${ResultTopicArn}", TOPIC), ("${EventBusName}", "ebb"), ("${SweepMails}", "one")];
            asl::read(&values.into_iter().fold(definition.to_owned(), |text, (name, value)| text.replace(name, value)))
        };
        let vars = [
            ("EBB_APP", "ebb"),
            ("EBB_MAX_STACKS", "500"),
            ("EBB_ALLOW_DELETE_RETAINED", "Preview-2*"),
            ("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target"),
        ];
        let var = |name: &str| vars.into_iter().find_map(|(known, value)| (known == name).then(|| value.to_owned()));
        Ok(Arc::new(App {
            organization,
            guardrails: Guardrails::from_vars(var)?,
            providers,
            sweep: machine(include_str!("../../../../infra/sweep.asl.json"))?,
            notify: machine(include_str!("../../../../infra/notify.asl.json"))?,
            executions: Mutex::default(),
            most: Mutex::default(),
            mails: Mutex::default(),
        }))
    }

    /// Runs a sweep, and waits for the keepers and notifications that outlast it.
    pub(crate) async fn sweep(self: &Arc<Self>, input: Value) -> Swept {
        let (_, ended) = self.start("sweep", Some("nightly"), input);
        let result = match ended.await {
            Ok(Ok(output)) => output["result"].as_str().unwrap_or_default().to_owned(),
            Ok(Err(Fault::Error { error, .. })) => error,
            broken => format!("{broken:?}"),
        };
        while held(&self.executions).values().any(|counted| counted.execution.running) {
            self.organization.clock.sleep(Duration::from_secs(60)).await;
        }
        let executions = held(&self.executions);
        let history_events = executions.values().map(|counted| counted.events).max().unwrap_or_default();
        // If a notification is not sent, the figures lack its sizes.
        let has_failed = |counted: &Counted| counted.execution.end.as_ref().is_some_and(|end| end.error.is_some());
        let failed = executions.iter().find(|(arn, counted)| !arn.contains("-sweep:") && has_failed(counted));
        let result = failed.map_or(result, |(arn, _)| format!("{arn} failed"));
        Swept { result, history_events, requests: self.organization.requests(), ..held(&self.most).clone() }
    }

    pub(crate) fn start(
        self: &Arc<Self>,
        machine: &str,
        name: Option<&str>,
        input: Value,
    ) -> (String, JoinHandle<Result<Value, Fault>>) {
        let mut executions = held(&self.executions);
        let name = name.map_or_else(|| executions.len().to_string(), str::to_owned);
        let arn = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-{machine}:{name}");
        let started_at = self.organization.clock.now();
        let execution = Execution { input: input.to_string(), started_at, running: true, redriven: false, end: None };
        executions.insert(arn.clone(), Counted { execution, events: 0, ended_at: None });
        let runner = Runner { host: Running { app: self.clone(), arn: arn.clone(), name } };
        let machine = machine.to_owned();
        let task = tokio::spawn(async move {
            let app = &runner.host.app;
            let definition = match machine.as_str() {
                "teardown" => &machines().teardown,
                "segment" => &machines().segment,
                "keeper" => &machines().keeper,
                "sweep" => &app.sweep,
                _ => &app.notify,
            };
            let result = runner.run(definition, &definition.start_at, input).await;
            app.ended(&runner.host.arn, &result);
            if matches!(machine.as_str(), "teardown" | "sweep") {
                drop(app.start("notify", None, json!({"execution": runner.host.arn, "topic": TOPIC})));
            }
            result
        });
        (arn, task)
    }

    fn ended(&self, arn: &str, result: &Result<Value, Fault>) {
        let (status, output, error, cause) = match result.clone() {
            Ok(output) => ("SUCCEEDED", Some(output.to_string()), None, None),
            Err(Fault::Error { error, cause }) => ("FAILED", None, Some(error), Some(cause)),
            Err(Fault::Runtime(cause)) => ("FAILED", None, Some("States.Runtime".to_owned()), Some(cause)),
        };
        self.note(|most| &mut most.cause_bytes, cause.as_ref().map_or(0, String::len));
        if let Some(Counted { execution, ended_at, .. }) = held(&self.executions).get_mut(arn) {
            *ended_at = Some(self.organization.clock.now());
            (execution.running, execution.end) = (false, Some(End { status: status.to_owned(), output, error, cause }));
        }
    }

    fn note<T: Ord + Copy>(&self, figure: fn(&mut Swept) -> &mut T, value: T) {
        let mut most = held(&self.most);
        let figure = figure(&mut most);
        *figure = value.max(*figure);
    }

    /// The texts of the mails since the last call of this function.
    pub(crate) fn mails(&self) -> Vec<String> {
        std::mem::take(&mut *held(&self.mails))
    }

    /// The executions of a machine, the newest first.
    pub(crate) fn listed(&self, machine: &str) -> Vec<ListedExecution> {
        let mut listed = Vec::new();
        for (arn, Counted { execution, ended_at, .. }) in held(&self.executions).iter() {
            let Some((_, name)) = arn.split_once(&format!(":ebb-{machine}:")) else { continue };
            listed.push(ListedExecution {
                execution: arn.clone(),
                name: name.to_owned(),
                started_at: execution.started_at,
                ended_at: *ended_at,
                failed: execution.end.as_ref().is_some_and(|end| end.error.is_some()),
            });
        }
        listed.sort_by(|one, other| (other.started_at, &other.name).cmp(&(one.started_at, &one.name)));
        listed
    }

    /// What a new container has.
    pub(crate) fn services(self: &Arc<Self>) -> Services {
        let clock = self.organization.clock.clone();
        let accounts = Arc::new(Sessions::new(self.organization.clone()));
        Services {
            clock,
            executions: Arc::new(StepFunctions(self.clone())),
            accounts,
            defaults: self.organization.defaults.clone(),
        }
    }

    pub(crate) async fn function(self: &Arc<Self>, name: &str, payload: Value) -> Result<Value, Failure> {
        let services = self.services();
        let clock = self.organization.clock.clone();
        let (guardrails, began) = (self.guardrails.clone(), clock.now());
        let answer = match name {
            "planner" => {
                ebb_service::handlers::planner::handle(read(payload)?, &ebb_service::deps::PlannerDeps::new(services, guardrails))
                    .await
            }
            "worker" => {
                let deps = ebb_worker::Deps { services, providers: self.providers.clone(), guardrails };
                ebb_worker::answer(read(payload)?, &deps).await
            }
            "lock-keeper" => {
                let deps = ebb_service::deps::KeeperDeps { services, guardrails, home_region: Some("us-east-1".to_owned()) };
                ebb_service::handlers::lock_keeper::handle(read(payload)?, &deps).await
            }
            _ => {
                let deps = ebb_service::deps::FinalizerDeps {
                    services,
                    app: "ebb".to_owned(),
                    history_days: 365,
                    guardrails: Some(guardrails),
                };
                ebb_service::handlers::finalizer::handle(read(payload)?, &deps).await
            }
        };
        self.note(|most| &mut most.function_time, clock.now() - began);
        answer
    }
}

/// Step Functions, as the functions see it.
struct StepFunctions(Arc<App>);

#[async_trait]
impl Executions for StepFunctions {
    async fn describe(&self, arn: &str) -> Result<Option<Execution>, RunError> {
        self.0.organization.call(TIMES.call.takes).await;
        Ok(held(&self.0.executions).get(arn).map(|counted| counted.execution.clone()))
    }

    async fn start_keeper(&self, teardown_arn: &str, input: &Value) -> Result<(), RunError> {
        self.0.organization.call(TIMES.call.takes).await;
        drop(self.0.start("keeper", Some(ebb_runtime::runs::parse_arn(teardown_arn)?.name), input.clone()));
        Ok(())
    }
}

/// One execution.
struct Running {
    app: Arc<App>,
    arn: String,
    name: String,
}

#[async_trait]
impl Host for Running {
    fn execution(&self) -> Value {
        json!({"Id": self.arn, "Name": self.name, "RedriveCount": 0})
    }

    fn events(&self, more: u64) {
        held(&self.app.executions).entry(self.arn.clone()).and_modify(|counted| counted.events += more);
    }

    fn measure(&self, _: &str, value: &Value) {
        self.app.note(|most| &mut most.payload_bytes, value.to_string().len());
    }

    fn jitter(&self, most: Duration) -> Duration {
        most / 2
    }

    fn now(&self) -> Instant {
        self.app.organization.clock.now()
    }

    async fn sleep(&self, duration: Duration) {
        self.app.organization.clock.sleep(duration).await;
    }

    async fn invoke(&self, resource: &str, parameters: Value) -> Result<Value, Fault> {
        let app = &self.app;
        let start = if resource.starts_with("arn:") { Duration::ZERO } else { TIMES.cold_start.takes };
        app.organization.call(TIMES.task.takes + start).await;
        match resource {
            START | START_AND_WAIT => {
                let (machine, input) = (parameters["StateMachineArn"].as_str().unwrap_or_default(), &parameters["Input"]);
                let (arn, ended) = app.start(machine, parameters["Name"].as_str(), input.clone());
                if resource == START {
                    return Ok(json!({"ExecutionArn": arn}));
                }
                // Step Functions answers with the input, too.
                let output = ended.await.map_err(|error| error.to_string())??;
                Ok(json!({"ExecutionArn": arn, "Status": "SUCCEEDED", "Input": input, "Output": output}))
            }
            "arn:aws:states:::events:putEvents" => {
                app.note(|most| &mut most.event_bytes, parameters.to_string().len());
                let event = &parameters["Entries"][0];
                if event["DetailType"] == "Ebb Sweep Announced" {
                    app.note(|most| &mut most.announced, event["Detail"]["stacks"].as_array().map_or(0, Vec::len));
                }
                Ok(json!({}))
            }
            "arn:aws:states:::sns:publish" => {
                app.note(|most| &mut most.mail_bytes, parameters.to_string().len());
                held(&app.mails).extend(parameters["Message"].as_str().map(str::to_owned));
                Ok(json!({}))
            }
            function => app.function(function, parameters).await.map_err(|failure| Fault::error(&failure.name, failure.message)),
        }
    }
}

fn held<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
