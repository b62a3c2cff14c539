//! Executions of the state machines: start, stop, redrive, describe, and the event after a failed teardown.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ebb_model::Instant;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::task::AbortHandle;

use super::asl::{Machine, machines};
use super::host::SimHost;
use super::invariants::Invariant;
use super::log::brief;
use super::machine::{Fault, Runner};
use super::request::Asked;
use super::scenario::{EventDelivery, Sabotage};
use super::world::{SECRET, Sim};

/// The state machines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Teardown,
    Segment,
    Keeper,
    Sweep,
}

impl Kind {
    /// The state machine of this name.
    pub fn from_name(name: &str) -> Result<Kind, String> {
        match name {
            "teardown" => Ok(Kind::Teardown),
            "segment" => Ok(Kind::Segment),
            "keeper" => Ok(Kind::Keeper),
            "sweep" => Ok(Kind::Sweep),
            other => Err(format!("there is no state machine {other}")),
        }
    }

    fn name(self) -> &'static str {
        match self {
            Kind::Teardown => "teardown",
            Kind::Segment => "segment",
            Kind::Keeper => "keeper",
            Kind::Sweep => "sweep",
        }
    }

    fn machine(self) -> &'static Machine {
        match self {
            Kind::Teardown => &machines().teardown,
            Kind::Segment => &machines().segment,
            Kind::Keeper => &machines().keeper,
            Kind::Sweep => &machines().sweep,
        }
    }
}

/// The status of an execution.
#[derive(Clone, Debug, PartialEq)]
pub enum ExecutionStatus {
    Running,
    Succeeded(Value),
    Failed { error: String, cause: String },
    TimedOut,
    Aborted,
}

/// One execution.
pub struct Execution {
    pub arn: String,
    pub kind: Kind,
    pub name: String,
    pub input: Value,
    pub started_at: Instant,
    pub ended_at: Option<Instant>,
    pub status: ExecutionStatus,
    pub redrives: u32,
    pub events: u64,
    parent: Option<String>,
    /// The current state and its input. A redrive continues there.
    at: (String, Value),
    task: Option<AbortHandle>,
    over: watch::Sender<bool>,
}

/// All executions, in the order of their start.
#[derive(Default)]
pub struct Executions(Mutex<Vec<Execution>>);

impl Executions {
    /// The executions.
    pub fn all(&self) -> MutexGuard<'_, Vec<Execution>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn with<T>(&self, arn: &str, what: impl FnOnce(&mut Execution) -> T) -> Option<T> {
        self.all().iter_mut().find(|execution| execution.arn == arn).map(what)
    }

    /// StartExecution. While an execution runs, the same name and input return the same execution.
    pub fn start(
        &self,
        sim: &Arc<Sim>,
        region: &str,
        kind: Kind,
        name: &str,
        input: Value,
        parent: Option<&str>,
    ) -> Result<String, Fault> {
        let arn = format!("arn:aws:states:{region}:{ACCOUNT}:execution:ebb-{}:{name}", kind.name());
        if let Some((same, running)) = self.with(&arn, |e| (e.input == input, e.status == ExecutionStatus::Running)) {
            if same && running && parent.is_none() {
                return Ok(arn);
            }
            return Err(Fault::error("StepFunctions.ExecutionAlreadyExistsException", "the name is taken"));
        }
        let secret = input.to_string().contains(SECRET);
        sim.check(Invariant::Secrets, !secret, || format!("in the input of {name}"));
        sim.count(match kind {
            Kind::Teardown => "teardowns",
            Kind::Segment => "segments",
            Kind::Keeper => "keepers",
            Kind::Sweep => "sweeps",
        });
        sim.event(|| format!("start {arn} {}", brief(&input)));
        if kind == Kind::Keeper && sim.scenario.sabotage == Some(Sabotage::NoKeeper) {
            return Ok(arn);
        }
        if kind == Kind::Teardown {
            sim.aws.may_stay(&Asked(input.clone()), &sim.scenario.shape.promises);
        }
        let start_at = kind.machine().start_at.clone();
        self.all().push(Execution {
            arn: arn.clone(),
            kind,
            name: name.to_owned(),
            input: input.clone(),
            started_at: sim.now(),
            ended_at: None,
            status: ExecutionStatus::Running,
            redrives: 0,
            events: 0,
            parent: parent.map(str::to_owned),
            at: (start_at.clone(), input.clone()),
            task: None,
            over: watch::channel(false).0,
        });
        self.spawn(sim, &arn, start_at, input);
        Ok(arn)
    }

    fn spawn(&self, sim: &Arc<Sim>, arn: &str, from: String, input: Value) {
        let Some((kind, name)) = self.with(arn, |e| (e.kind, e.name.clone())) else { return };
        let runner = Runner { host: SimHost { sim: sim.clone(), arn: arn.to_owned(), name: format!("{} {name}", kind.name()) } };
        let (sim, task_arn) = (sim.clone(), arn.to_owned());
        let task = tokio::spawn(async move {
            let result = runner.run(kind.machine(), &from, input).await;
            let status = match result {
                Ok(output) => ExecutionStatus::Succeeded(output),
                Err(Fault::Error { error, .. }) if error == "States.Timeout" => ExecutionStatus::TimedOut,
                Err(Fault::Error { error, cause }) => ExecutionStatus::Failed { error, cause },
                Err(Fault::Runtime(broken)) => {
                    sim.check(Invariant::Machine, false, || format!("{}: {broken}", runner.host.name));
                    ExecutionStatus::Failed { error: "States.Runtime".into(), cause: broken }
                }
            };
            sim.executions.ended(&sim, &task_arn, status);
        });
        self.with(arn, |e| e.task = Some(task.abort_handle()));
    }

    fn ended(&self, sim: &Arc<Sim>, arn: &str, status: ExecutionStatus) {
        let text = match &status {
            ExecutionStatus::Succeeded(output) => output.to_string(),
            ExecutionStatus::Failed { cause, .. } => cause.clone(),
            _ => String::new(),
        };
        sim.check(Invariant::Secrets, !text.contains(SECRET), || format!("in the output of {arn}"));
        sim.event(|| format!("end {arn} {status:?}"));
        let Some((kind, name)) = self.with(arn, |e| {
            e.status = status.clone();
            e.ended_at = Some(sim.now());
            e.over.send_replace(true);
            (e.kind, e.name.clone())
        }) else {
            return;
        };
        if kind == Kind::Teardown {
            sim.truth.teardown_ended(sim, arn, &status);
            if !matches!(status, ExecutionStatus::Succeeded(_)) {
                self.notify(sim, arn, &name);
            }
        }
    }

    /// Delivers the event to the EventBridge rule: on time, late, twice or never.
    fn notify(&self, sim: &Arc<Sim>, arn: &str, name: &str) {
        let delays: Vec<u64> = match sim.scenario.event_delivery {
            EventDelivery::Prompt => vec![sim.rng.machines.between(1, 20)],
            EventDelivery::Late => vec![sim.rng.machines.between(60, 1_200)],
            EventDelivery::Twice => vec![sim.rng.machines.between(1, 30), sim.rng.machines.between(1, 600)],
            EventDelivery::Never => Vec::new(),
        };
        if sim.scenario.event_delivery != EventDelivery::Prompt {
            sim.fault("event of an ended teardown late, twice or never");
        }
        let region = arn.split(':').nth(3).unwrap_or_default().to_owned();
        for (n, seconds) in delays.into_iter().enumerate() {
            let (sim, region, arn) = (sim.clone(), region.clone(), arn.to_owned());
            let redrives = self.with(&arn, |e| e.redrives).unwrap_or_default();
            let name = format!("event-{n}-{redrives}-{name}");
            sim.truth.pending(1);
            tokio::spawn(async move {
                sim.sleep(std::time::Duration::from_secs(seconds)).await;
                let started = sim.executions.start(
                    &sim,
                    &region,
                    Kind::Keeper,
                    &name,
                    json!({"execution": arn, "run": null, "workers": []}),
                    None,
                );
                sim.event(|| format!("event of the ended teardown {arn}: {started:?}"));
                sim.truth.pending(-1);
            });
        }
    }

    /// StopExecution. With `children_too`, the executions that it waits for stop, too. Functions continue.
    pub fn stop(&self, sim: &Arc<Sim>, arn: &str, children_too: bool) -> bool {
        let task = self.with(arn, |e| if e.status == ExecutionStatus::Running { e.task.take() } else { None }).flatten();
        let Some(task) = task else { return false };
        task.abort();
        sim.event(|| format!("stop {arn}"));
        self.ended(sim, arn, ExecutionStatus::Aborted);
        let children: Vec<String> =
            self.all().iter().filter(|e| e.parent.as_deref() == Some(arn)).map(|e| e.arn.clone()).collect();
        if children_too {
            for child in &children {
                self.stop(sim, child, true);
            }
        }
        true
    }

    /// RedriveExecution: continues in the state that failed.
    pub fn redrive(&self, sim: &Arc<Sim>, arn: &str) -> bool {
        let from = self.with(arn, |e| {
            if matches!(e.status, ExecutionStatus::Running | ExecutionStatus::Succeeded(_)) {
                return None;
            }
            e.status = ExecutionStatus::Running;
            e.ended_at = None;
            e.redrives += 1;
            e.over.send_replace(false);
            Some(e.at.clone())
        });
        let Some((state, input)) = from.flatten() else { return false };
        sim.event(|| format!("redrive {arn} at {state}"));
        self.spawn(sim, arn, state, input);
        true
    }

    /// Waits for the end of an execution. Returns its output, or the Cause of its failure.
    pub async fn outcome(&self, arn: &str) -> Result<Value, String> {
        let Some(mut over) = self.with(arn, |e| e.over.subscribe()) else { return Err(String::new()) };
        if over.wait_for(|over| *over).await.is_err() {
            return Err("the simulation ended".into());
        }
        match self.with(arn, |e| e.status.clone()) {
            Some(ExecutionStatus::Succeeded(output)) => Ok(output),
            other => Err(described(arn, other).to_string()),
        }
    }

    /// Records the current state of an execution.
    pub fn entered(&self, arn: &str, state: &str, input: &Value) {
        self.with(arn, |e| {
            // Only teardowns are redriven here.
            if e.kind == Kind::Teardown {
                e.at = (state.to_owned(), input.clone());
            }
        });
    }

    /// Adds events to an execution's history and returns their number.
    pub fn add_events(&self, arn: &str, more: u64) -> u64 {
        self.with(arn, |e| {
            e.events += more;
            e.events
        })
        .unwrap_or_default()
    }

    /// Whether any execution runs.
    pub fn any_running(&self) -> bool {
        self.all().iter().any(|e| e.status == ExecutionStatus::Running)
    }
}

/// The Cause of a task whose child execution failed, as Step Functions writes it.
fn described(arn: &str, status: Option<ExecutionStatus>) -> Value {
    let (status, error, cause) = match status {
        Some(ExecutionStatus::Failed { error, cause }) => ("FAILED", Some(error), Some(cause)),
        Some(ExecutionStatus::TimedOut) => ("TIMED_OUT", None, None),
        _ => ("ABORTED", None, None),
    };
    json!({"ExecutionArn": arn, "Status": status, "Error": error, "Cause": cause})
}

/// The simulated account.
pub const ACCOUNT: &str = "123456789012";
