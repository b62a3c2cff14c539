//! Counts the requests to S3 with the leftovers of 30, 300 and 3,000 dead previews, with a bucket in memory and cold functions.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_console::{Found, ListedExecution, Machine, Machines, Scheduler, Settings, Stored};
use ebb_core::sweep::payload::{AuthorizeAnswer, Selected, SweepAnswer, SweepNext};
use ebb_core::tell::client::{Dates, DismissRequest, Installation, Leftover, Leftovers, Next, Place};
use ebb_core::tell::payload::KeeperRequest;
use ebb_core::tell::schedule::Definition;
use ebb_core::{RunError, RunResult};
use ebb_runtime::Failure;
use serde::Serialize;
use serde_json::{Value, json};

use super::latency::S3_REQUEST;
use super::lock::{RequestCounter, failure};
use super::scale::{App, ask};

/// What the real cdkd wrote for a stack with CDK's default table.
const DEFAULTS: &str = include_str!("../../states/real/own-defaults/OwnDefaults.json");
const MODEL: &str = "Preview-0";
const MAX_STACKS: &str = "20";
/// For a command about the leftovers of one stack.
const MOST_REQUESTS: usize = 30;

#[derive(Clone, Debug, Serialize)]
pub struct History {
    pub requests: Vec<Requests>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Requests {
    pub dead_previews: usize,
    /// A teardown that retains CDK's default table, without its workers.
    pub teardown: usize,
    /// The same if it deletes the table. It reads all lists, to learn whether another stack has retained that.
    pub teardown_of_data: usize,
    /// `ebb leftovers STACK` with the guide's schedule, while no list is due and when all are.
    pub leftovers_of_one: usize,
    pub leftovers_of_one_due: usize,
    /// `ebb leftovers dismiss STACK` with that schedule: its question and its change.
    pub dismiss: usize,
    /// The choice of a sweep of leftovers while all lists are too young.
    pub tidy_with_nothing_due: usize,
    /// The same when all are due: of a dry run with `limit` 1, and of a sweep that `MaxStacks` refuses.
    pub tidy_with_limit_1: usize,
    pub tidy_refused: usize,
    /// How long that last choice waits for S3.
    pub tidy_refused_seconds: u64,
}

/// Fails if a teardown that deletes no data or a command about one stack costs more with more previews, or if such a command costs too much.
pub fn measure(sizes: &[usize]) -> Result<History, Box<dyn Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    let mut requests = Vec::new();
    for &previews in sizes {
        requests.push(runtime.block_on(count(previews)).map_err(|failure| format!("{failure:?}"))?);
    }
    let of_commands = |found: &Requests| [found.leftovers_of_one, found.leftovers_of_one_due, found.dismiss];
    if requests.iter().flat_map(of_commands).any(|count| count > MOST_REQUESTS) {
        return Err(format!("a command about one stack makes more than {MOST_REQUESTS} requests: {requests:?}").into());
    }
    let of_one_stack = |found: &Requests| (found.teardown, of_commands(found));
    if requests.windows(2).any(|pair| of_one_stack(&pair[0]) != of_one_stack(&pair[1])) {
        return Err(format!("the requests for one stack grow with the others: {requests:?}").into());
    }
    Ok(History { requests })
}

async fn count(dead_previews: usize) -> Result<Requests, Failure> {
    let app = App::empty(
        &[("EBB_ALLOW_DELETE_RETAINED", "Preview-*"), ("EBB_MAX_STACKS", MAX_STACKS)],
        RequestCounter::taking(S3_REQUEST),
    )?;
    deploy_and_tear_down(&app, MODEL, "Retain").await?;
    let of_model = |key: &str| ["ebb/leftovers/", "ebb/rows/"].iter().any(|folder| key.starts_with(folder));
    for (key, body) in app.bucket.memory.snapshot().into_iter().filter(|(key, _)| of_model(key)) {
        for name in (1..dead_previews).map(|n| format!("Preview-{n}")) {
            app.bucket.memory.raw_put(&key.replace(MODEL, &name), String::from_utf8_lossy(&body).replace(MODEL, &name));
        }
    }
    let requests = || app.bucket.rules.taken().len();
    requests();
    deploy_and_tear_down(&app, "Shop", "Retain").await?;
    let teardown = requests();
    list_leftovers(&app, MODEL, Dates::Earliest).await?;
    let leftovers_of_one = requests();
    tidy(&app, None, SweepNext::Sweep).await?;
    let tidy_with_nothing_due = requests();

    app.services.clock.sleep(Duration::from_secs(15 * 86_400)).await;
    tidy(&app, Some(1), SweepNext::Sweep).await?;
    let (tidy_with_limit_1, began) = (requests(), app.services.clock.now());
    tidy(&app, None, SweepNext::Refuse).await?;
    let (tidy_refused, tidy_refused_seconds) = (requests(), (app.services.clock.now() - began).div_ceil(1000));
    list_leftovers(&app, MODEL, Dates::Earliest).await?;
    let leftovers_of_one_due = requests();
    dismiss_leftovers(&app, MODEL).await?;
    let dismiss = requests();
    deploy_and_tear_down(&app, "Trial", "Delete").await?;
    let teardown_of_data = requests();
    Ok(Requests {
        dead_previews,
        teardown,
        teardown_of_data,
        leftovers_of_one,
        leftovers_of_one_due,
        dismiss,
        tidy_with_nothing_due,
        tidy_with_limit_1,
        tidy_refused,
        tidy_refused_seconds,
    })
}

/// The stack has the table and a function, which leaves its log group.
async fn deploy_and_tear_down(app: &App, stack: &str, policy: &str) -> Result<(), Failure> {
    let real: Value =
        serde_json::from_str(&DEFAULTS.replace("OwnDefaults", stack)).map_err(|error| failure(&error.to_string()))?;
    let function = json!({"resourceType": "AWS::Lambda::Function", "physicalId": format!("{stack}-Api"), "properties": {}});
    let mut resources = json!({"Table": real["resources"]["TD925BC7E"], "Api": function});
    resources["Table"]["deletionPolicy"] = policy.into();
    let state = json!({"version": 11, "stackName": stack, "region": "us-east-1", "resources": resources});
    app.bucket
        .memory
        .raw_put(&format!("cdkd/{stack}/us-east-1/state.json"), state.to_string().replace("000000000000", "123456789012"));
    app.tear_down(&json!({"stack": stack, "region": "us-east-1", "confirm": stack})).await
}

async fn list_leftovers(app: &App, stack: &str, dates: Dates) -> Result<Vec<Leftover>, Failure> {
    let mut settings = Settings::from_vars(|_| Some("arn:aws:lambda:us-east-1:123456789012:function:ebb-query".to_owned()))?;
    settings.sweep_machine = "arn:aws:states:us-east-1:123456789012:stateMachine:ebb-sweep".to_owned();
    let deps = ebb_console::Deps::new(app.services.clone(), app.guardrails.clone(), Arc::new(NoMachines), settings)
        .with_scheduler(Arc::new(Tidy));
    let question = json!({"question": "leftovers", "place": {}, "stack": stack, "dates": dates});
    let reply = Box::pin(ebb_console::query::handle(question, &Installation::default(), &deps)).await;
    let answer: Leftovers = serde_json::from_value(reply["answer"].clone()).map_err(|_| failure(&reply.to_string()))?;
    let dated = answer.leftovers.iter().filter(|left| matches!(left.next, Some(Next::Scheduled { .. }))).count();
    let expected = if dates == Dates::Omitted { 0 } else { 2 };
    if answer.leftovers.len() != 2 || dated != expected {
        return Err(failure(&format!("the table and the log group are not listed with {expected} dates: {reply}")));
    }
    Ok(answer.leftovers)
}

async fn dismiss_leftovers(app: &App, stack: &str) -> Result<(), Failure> {
    let leftovers = list_leftovers(app, stack, Dates::Omitted).await?;
    let entries = leftovers.iter().map(|left| left.entry.key()).collect();
    let request = DismissRequest { place: Place::default(), stack: leftovers[0].stack.clone(), entries };
    let keeper = ebb_lock_keeper::Deps { services: app.services.clone(), guardrails: app.guardrails.clone(), home_region: None };
    let answer = ebb_lock_keeper::handle(KeeperRequest::Dismiss(request), &keeper).await?;
    if answer["dismissed"] == 2 { Ok(()) } else { Err(failure(&format!("the leftovers are not dismissed: {answer}"))) }
}

/// The guide's schedule.
struct Tidy;

impl Tidy {
    fn input() -> Value {
        json!({
            "name": "tidy", "confirm": "tidy", "select": {"names": ["Preview-*"], "olderThan": "14d"},
            "onlyLeftovers": true, "deleteRetained": true, "deleteData": true,
        })
    }
}

#[async_trait]
impl Scheduler for Tidy {
    async fn find(&self) -> Result<Found, RunError> {
        let definition =
            Definition { expression: "cron(0 4 * * ? *)".into(), input: Tidy::input().to_string(), ..Definition::default() };
        let tidy = Stored { name: "tidy".into(), group: "ebb".into(), definition, enabled: true, ..Stored::default() };
        Ok(Found { schedules: vec![tidy], is_incomplete: false })
    }
}

/// Chooses the lists as the guide's schedule does. With a limit, it is a dry run.
async fn tidy(app: &App, limit: Option<usize>, expected: SweepNext) -> Result<(), Failure> {
    let mut input = Tidy::input();
    if let Some(limit) = limit {
        (input["dryRun"], input["select"]["limit"]) = (true.into(), limit.into());
    }
    app.executes(&input);
    let (planner, arn) = (app.planner(), "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:tidy");
    let SweepAnswer { sweep, .. } = ask(&planner, json!({"action": "sweep", "execution": arn})).await?;
    let selected: Selected = ask(&planner, json!({"action": "select", "sweep": sweep, "location": 0})).await?;
    let answer: AuthorizeAnswer = ask(&planner, json!({"action": "authorize", "sweep": sweep, "selected": [&selected]})).await?;
    let is_as_expected = selected.error.is_none() && answer.next == expected && answer.groups.len() == limit.unwrap_or(0);
    if is_as_expected { Ok(()) } else { Err(failure(&format!("the sweep has chosen otherwise: {selected:?}"))) }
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

    async fn start_teardown(&self, _: &str, _: &Value) -> Result<String, RunError> {
        not_asked()
    }

    async fn stop(&self, _: &str) -> Result<(), RunError> {
        not_asked()
    }

    async fn call_lock_keeper(&self, _: &Value) -> Result<Value, RunError> {
        not_asked()
    }
}

#[cfg(test)]
mod tests {
    /// A sweep reads the list and the saved rows of each.
    #[test]
    #[ignore = "make test-slow runs it"]
    fn another_dead_preview_costs_a_sweep_two_requests() {
        let found = super::measure(&[25, 35]).unwrap().requests;
        let of_sweeps = |n: usize| [found[n].tidy_with_nothing_due, found[n].tidy_with_limit_1, found[n].tidy_refused];
        assert_eq!(of_sweeps(1), of_sweeps(0).map(|requests| requests + 20));
    }
}
