//! What the benchmark asks of Ebb. Each call gets cold functions, and fails unless its answer is the expected one.

use std::sync::Arc;

use async_trait::async_trait;
use ebb_api::leftovers::dismiss::DismissRequest;
use ebb_api::payload::KeeperRequest;
use ebb_api::query::{Dates, Installation, Leftovers, Place};
use ebb_api::schedule::Definition;
use ebb_dashboard::{Found, Scheduler, StoredSchedule};
use ebb_engine::sweep::payload::{AuthorizeAnswer, Selected, SweepAnswer};
use ebb_model::{RunError, RunResult};
use ebb_runtime::Failure;
use ebb_runtime::machines::{ListedExecution, Machine, Machines};
use ebb_runtime::settings::Settings;
use serde_json::{Value, json};

use super::super::lock::failure;
use super::super::scale::{App, ask};

fn console(app: &App, tidy: Tidy) -> Result<ebb_service::overview::OverviewDeps, Failure> {
    let settings = Settings::from_vars(|_| Some("arn:aws:lambda:us-east-1:123456789012:function:ebb-query".to_owned()))?;
    let deps =
        ebb_service::overview::OverviewDeps::new(app.services.clone(), app.guardrails.clone(), Arc::new(NoMachines), settings);
    Ok(deps.with_scheduler(Arc::new(tidy)))
}

/// A forecast that has stopped early would seem cheap.
fn check_whole(answer: &str) -> Result<(), Failure> {
    let has_stopped = ["no time", "cannot tell"].iter().any(|words| answer.contains(words));
    if has_stopped { Err(failure("the forecast has not come to its end")) } else { Ok(()) }
}

pub(super) async fn leftovers(app: &App, stack: Option<&str>, dates: Dates) -> Result<Leftovers, Failure> {
    leftovers_with(app, Tidy::default(), stack, dates).await
}

/// The schedule works the lists off night by night.
pub(super) async fn backlog(app: &App) -> Result<Leftovers, Failure> {
    leftovers_with(app, Tidy::limited(app), None, Dates::Exact).await
}

async fn leftovers_with(app: &App, tidy: Tidy, stack: Option<&str>, dates: Dates) -> Result<Leftovers, Failure> {
    let question = json!({"question": "leftovers", "place": {}, "stack": stack, "dates": dates});
    let reply = Box::pin(ebb_dashboard::query::handle(
        ebb_api::protocol::signed(question),
        &Installation::default(),
        &console(app, tidy)?,
    ))
    .await;
    let answer: Leftovers = serde_json::from_value(reply["answer"].clone()).map_err(|_| failure(&reply.to_string()))?;
    check_whole(&answer.notes.concat())?;
    if answer.leftovers.is_empty() { Err(failure(&format!("nothing is listed: {reply}"))) } else { Ok(answer) }
}

pub(super) async fn widget(app: &App) -> Result<(), Failure> {
    let page = Box::pin(ebb_dashboard::handle(json!({"action": "leftovers"}), &console(app, Tidy::default())?)).await.to_string();
    check_whole(&page)?;
    if page.contains("schedule tidy") { Ok(()) } else { Err(failure("the widget has no forecast")) }
}

pub(super) async fn dismiss(app: &App, stack: &str) -> Result<(), Failure> {
    let Leftovers { leftovers, .. } = leftovers(app, Some(stack), Dates::Omitted).await?;
    let entries = leftovers.iter().map(|left| left.entry.key()).collect();
    let request = DismissRequest { place: Place::default(), stack: leftovers[0].stack.clone(), entries };
    let keeper =
        ebb_service::deps::KeeperDeps { services: app.services.clone(), guardrails: app.guardrails.clone(), home_region: None };
    let answer = ebb_service::handlers::lock_keeper::handle(KeeperRequest::Dismiss(request), &keeper).await?;
    if answer["dismissed"] == leftovers.len() {
        Ok(())
    } else {
        Err(failure(&format!("the leftovers are not dismissed: {answer}")))
    }
}

/// Chooses the lists as the guide's schedule `tidy` does with `--total-limit`, which a team with so many due lists needs.
pub(super) async fn tidy(app: &App, expected: usize) -> Result<(), Failure> {
    app.executes(&Tidy::limited(app).input());
    let (planner, arn) = (app.planner(), "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:tidy");
    let SweepAnswer { sweep, .. } = ask(&planner, json!({"action": "sweep", "execution": arn})).await?;
    let selected: Selected = ask(&planner, json!({"action": "select", "sweep": sweep, "location": 0})).await?;
    let answer: AuthorizeAnswer = ask(&planner, json!({"action": "authorize", "sweep": sweep, "selected": [&selected]})).await?;
    let is_as_expected = selected.error.is_none() && answer.groups.len() == expected;
    if is_as_expected { Ok(()) } else { Err(failure(&format!("the sweep has chosen otherwise: {selected:?}"))) }
}

/// The guide's schedule `tidy`, but for every night.
#[derive(Clone, Copy, Default)]
struct Tidy {
    total_limit: Option<usize>,
}

impl Tidy {
    fn limited(app: &App) -> Tidy {
        Tidy { total_limit: Some(app.guardrails.max_stacks) }
    }

    fn input(self) -> Value {
        let mut input = json!({
            "name": "tidy", "confirm": "tidy", "select": {"names": ["Preview-*"], "olderThan": "14d"},
            "onlyLeftovers": true, "deleteRetained": true, "deleteData": true,
        });
        if let Some(limit) = self.total_limit {
            input["totalLimit"] = limit.into();
        }
        input
    }
}

#[async_trait]
impl Scheduler for Tidy {
    async fn find(&self) -> Result<Found, RunError> {
        let definition =
            Definition { expression: "cron(0 4 * * ? *)".into(), input: self.input().to_string(), ..Definition::default() };
        let tidy =
            StoredSchedule { name: "tidy".into(), group: "ebb".into(), definition, enabled: true, ..StoredSchedule::default() };
        Ok(Found { schedules: vec![tidy], is_incomplete: false })
    }
}

/// No sweep runs, and a question starts nothing.
struct NoMachines;

fn not_asked<T>() -> Result<T, RunError> {
    Err(RunResult::Error.because("the benchmark has no state machines"))
}

#[async_trait]
impl Machines for NoMachines {
    async fn list(&self, _: Machine, _: bool, _: i32) -> Result<Vec<ListedExecution>, RunError> {
        Ok(Vec::new())
    }

    async fn start_teardown(&self, _: &str, _: &ebb_model::Request) -> Result<String, RunError> {
        not_asked()
    }

    async fn start_notification(&self, _: &str, _: &Value) -> Result<(), RunError> {
        not_asked()
    }

    async fn stop(&self, _: &str) -> Result<(), RunError> {
        not_asked()
    }

    async fn call_lock_keeper(&self, _: &Value) -> Result<Value, RunError> {
        not_asked()
    }
}
