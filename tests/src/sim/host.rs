//! The simulation as the host of an execution: it checks the limits of Step Functions, and starts functions and executions.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::Instant;
use serde_json::{Value, json};

use super::executions::Kind;
use super::invariants::{Invariant, MOST_EVENTS, MOST_PAYLOAD};
use super::log::weigh;
use super::machine::{Fault, Host, START, START_AND_WAIT};
use super::paths::RuntimeError;
use super::world::{SECRET, Sim};

pub(super) struct SimHost {
    pub(super) sim: Arc<Sim>,
    pub(super) arn: String,
    pub(super) name: String,
}

#[async_trait]
impl Host for SimHost {
    fn execution(&self) -> Value {
        let redrives = self.sim.executions.with(&self.arn, |execution| execution.redrives);
        json!({"Id": self.arn, "Name": self.name, "RedriveCount": redrives.unwrap_or_default()})
    }

    fn events(&self, more: u64) {
        let events = self.sim.executions.add_events(&self.arn, more);
        if events > MOST_EVENTS && events - more <= MOST_EVENTS {
            self.sim.check(Invariant::Payload, false, || {
                format!("the history of {} holds more than {MOST_EVENTS} events", self.name)
            });
        }
    }

    fn measure(&self, what: &str, value: &Value) {
        let (size, _) = weigh(value, SECRET);
        self.sim.check(Invariant::Payload, size <= MOST_PAYLOAD, || format!("{}: {what} has {size} bytes", self.name));
    }

    fn entered(&self, state: &str, input: &Value) {
        self.sim.executions.entered(&self.arn, state, input);
    }

    fn caught(&self, state: &str, next: &str, fault: &Fault) {
        self.sim.event(|| format!("{}: {state} failed, next is {next}: {fault:?}", self.name));
    }

    fn jitter(&self, most: Duration) -> Duration {
        self.sim.rng.machines.millis(0, ebb_model::time::millis(most))
    }

    fn now(&self) -> Instant {
        self.sim.now()
    }

    async fn sleep(&self, duration: Duration) {
        self.sim.sleep(duration).await;
    }

    async fn invoke(&self, resource: &str, parameters: Value) -> Result<Value, Fault> {
        let region = self.arn.split(':').nth(3).unwrap_or_default();
        match resource {
            START => {
                let (kind, name, input) = child(&parameters)?;
                let arn = self.sim.executions.start(&self.sim, region, kind, &name, input, None)?;
                Ok(json!({"ExecutionArn": arn}))
            }
            START_AND_WAIT => {
                let (kind, name, input) = child(&parameters)?;
                let arn = self.sim.executions.start(&self.sim, region, kind, &name, input, Some(&self.arn))?;
                match self.sim.executions.outcome(&arn).await {
                    Ok(output) => Ok(json!({"ExecutionArn": arn, "Status": "SUCCEEDED", "Output": output})),
                    Err(cause) => Err(Fault::error("States.TaskFailed", cause)),
                }
            }
            function => {
                let answer = self.sim.functions().invoke(&self.sim, function, parameters)?;
                answer.await.unwrap_or_else(|_| Err(Fault::error("Lambda.Unknown", "the simulation ended")))
            }
        }
    }
}

/// The state machine, name and input of a child execution.
fn child(parameters: &Value) -> Result<(Kind, String, Value), RuntimeError> {
    let text = |name: &str| parameters[name].as_str().ok_or_else(|| format!("the child's {name} is no text"));
    Ok((Kind::from_name(text("StateMachineArn")?)?, text("Name")?.to_owned(), parameters["Input"].clone()))
}
