//! What people are shown of a simulation: the answers that `ebb` gets, and the mails.

use std::sync::Arc;

use async_trait::async_trait;
use ebb_api::finished::Finished;
use ebb_api::query::{Installation, Question};
use ebb_model::{End, Execution, Executions, Result, Services};
use ebb_render::mail::notification;
use ebb_runtime::machines::{ListedExecution, Machine, Machines};
use ebb_runtime::settings::Settings;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::executions::{ACCOUNT, ExecutionStatus, Kind};
use super::neighbours::HOME;
use super::world::{ACTOR, Actor, Sim};

/// Step Functions without faults.
struct PastRuns(Arc<Sim>);

pub(super) async fn ask<T: DeserializeOwned>(sim: &Arc<Sim>, question: &Question) -> T {
    let machine = |name: &str| format!("arn:aws:states:{HOME}:{ACCOUNT}:stateMachine:ebb-{name}");
    let settings = Settings {
        operates: false,
        endpoint: format!("arn:aws:lambda:{HOME}:{ACCOUNT}:function:ebb-query"),
        account: ACCOUNT.to_owned(),
        teardown_machine: machine("teardown"),
        sweep_machine: machine("sweep"),
        lock_keeper: "ebb-lock-keeper".to_owned(),
    };
    let runs = Arc::new(PastRuns(sim.clone()));
    let services = Services { executions: runs.clone(), ..sim.functions().services(sim, 0) };
    let deps = ebb_service::overview::OverviewDeps::new(services, sim.functions().guardrails.clone(), runs, settings);
    let installation = Installation::default();
    let work = Box::pin(ebb_dashboard::query::handle(ebb_api::protocol::signed(json!(question)), &installation, &deps));
    let reply = ACTOR.scope(Actor { name: "operator", invocation: 0, run: None }, work).await;
    serde_json::from_value(reply["answer"].clone()).unwrap_or_else(|error| panic!("{error}: {reply}"))
}

/// Empty if the execution sends none.
pub(super) fn mail(sim: &Sim, arn: &str) -> String {
    let finished = described(sim, arn).and_then(|execution| Finished::from_execution(arn, execution));
    finished.and_then(|finished| notification(&finished, "ebb")).map(|mail| mail.text).unwrap_or_default()
}

fn described(sim: &Sim, arn: &str) -> Option<Execution> {
    let all = sim.executions.all();
    let found = all.iter().find(|execution| execution.arn == arn)?;
    let ended = |status: &str| End { status: status.to_owned(), output: None, error: None, cause: None };
    let end = match found.status.clone() {
        ExecutionStatus::Running => None,
        ExecutionStatus::Succeeded(output) => Some(End { output: Some(output.to_string()), ..ended("SUCCEEDED") }),
        ExecutionStatus::Failed { error, cause } => Some(End { error: Some(error), cause: Some(cause), ..ended("FAILED") }),
        ExecutionStatus::TimedOut => Some(ended("TIMED_OUT")),
        ExecutionStatus::Aborted => Some(ended("ABORTED")),
    };
    Some(Execution { input: found.input.to_string(), started_at: found.started_at, running: end.is_none(), redriven: false, end })
}

#[async_trait]
impl Executions for PastRuns {
    async fn describe(&self, arn: &str) -> Result<Option<Execution>> {
        Ok(described(&self.0, arn))
    }
}

#[async_trait]
impl Machines for PastRuns {
    async fn list(&self, machine: Machine, running: bool, most: i32) -> Result<Vec<ListedExecution>> {
        let kind = if machine == Machine::Sweep { Kind::Sweep } else { Kind::Teardown };
        let mut listed = Vec::new();
        for one in self.0.executions.all().iter().rev().filter(|one| one.kind == kind && (!running || one.ended_at.is_none())) {
            listed.push(ListedExecution {
                execution: one.arn.clone(),
                name: one.name.clone(),
                started_at: one.started_at,
                ended_at: one.ended_at,
                failed: !matches!(one.status, ExecutionStatus::Running | ExecutionStatus::Succeeded(_)),
            });
        }
        listed.truncate(usize::try_from(most).unwrap_or(0));
        Ok(listed)
    }

    async fn start_teardown(&self, name: &str, _: &ebb_model::Request) -> Result<String> {
        panic!("a question has started {name}")
    }

    async fn start_notification(&self, name: &str, _: &Value) -> Result<()> {
        panic!("a question has sent the mail {name}")
    }

    async fn stop(&self, execution: &str) -> Result<()> {
        panic!("a question has stopped {execution}")
    }

    async fn call_lock_keeper(&self, payload: &Value) -> Result<Value> {
        panic!("a question has sent {payload} to the lock-keeper")
    }
}
