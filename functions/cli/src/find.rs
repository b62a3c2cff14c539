//! Finds the execution that a person means. It asks Step Functions alone, because `ebb stop` must work while no function can start.

use std::cell::Cell;

use aws_sdk_sfn::types::ExecutionStatus;
use ebb_engine::RunOutput;
use ebb_model::id::execution::is_run_id;
use ebb_model::request::{NameInSweep, is_dry_run_name};
use ebb_model::text::sentence;
use ebb_model::{ExecutionArn, Refusal, account_of_role, run_id, text};
use ebb_render::command::Verb;
use futures::future::try_join_all;

use crate::app::{App, Machine};
use crate::ended::Ended;
use crate::error::{Error, Result};
use crate::executions::{self, Execution, ListedExecution};
use crate::pace::Pace;
use crate::screen::Screen;
use crate::{advice, clock};

pub(crate) const MACHINES: [Machine; 2] = [Machine::Teardown, Machine::Sweep];
/// So many executions are read at the same time.
const BATCH: usize = 8;

/// What a person can do if the list of executions is not available.
const WITHOUT_LIST: &str = "The name or the ARN of the execution works without that list";

/// Returns the one running execution that `name` means, or else the execution with this ID, or `None`. Without a name, every
/// running one counts. If it can mean several, prints the command `verb` for each, and fails.
pub(crate) async fn find(name: Option<&str>, verb: Verb, app: &App, screen: &Screen) -> Result<Option<Execution>> {
    let has_said_so = Cell::new(false);
    let on_throttle = || {
        if !has_said_so.replace(true) {
            screen.warn(format!("Step Functions throttles ListExecutions, so ebb tries again for a minute. {WITHOUT_LIST}"));
        }
    };
    // The name of an execution comes first, because it needs no list.
    let named = match name {
        Some(arn) if arn.starts_with("arn:") => return by_arn(arn, app).await,
        Some(name) => by_name(name, app).await?,
        None => None,
    };
    if named.as_ref().is_some_and(|execution| execution.end.is_none()) {
        return Ok(named);
    }
    if let Some(id) = name.filter(|name| is_run_id(name)) {
        return Ok(by_run_id(id, app, &on_throttle).await?.or(named));
    }
    let mut search = Search::new(name, Pages::new(&MACHINES, Some(ExecutionStatus::Running), app, &on_throttle));
    let mut running = Vec::new();
    while let Some(found) = search.next().await? {
        running.extend(found.into_iter().filter(|execution| execution.end.is_none()));
    }
    if running.len() > 1 {
        for execution in &running {
            screen.command(
                sentence(&described(execution)).trim_end_matches('.'),
                &advice::command(&app.global, verb.with_name(execution.name())),
            );
        }
        return Err(Error::invalid(format!("{} executions fit: choose one of them", running.len())));
    }
    Ok(running.pop().or(named))
}

/// The execution with this ARN or name, or that of the run with this ID. Dry runs count.
pub(crate) async fn by_id(id: &str, app: &App) -> Result<Option<Execution>> {
    if id.starts_with("arn:") {
        return by_arn(id, app).await;
    }
    if is_run_id(id)
        && let Some(execution) = by_run_id(id, app, &wait_silently).await?
    {
        return Ok(Some(execution));
    }
    by_name(id, app).await
}

/// Reads the execution with this ARN, or returns `None` if it is unknown. Fails if the ARN is not of this installation.
async fn by_arn(arn: &str, app: &App) -> Result<Option<Execution>> {
    let name = ExecutionArn::parse(arn).map_or("", |arn| arn.name);
    if !MACHINES.iter().any(|machine| executions::arn(app, *machine, name) == arn) {
        return Err(Error::invalid(format!("{arn} is no teardown or sweep of this Ebb: check --region and --app-name")));
    }
    executions::describe(app, arn).await
}

/// Finds the execution of the run with this ID. The ID of a run has only a hash of its execution's ARN, so this needs the list.
async fn by_run_id(id: &str, app: &App, on_throttle: &dyn Fn()) -> Result<Option<Execution>> {
    let mut pages = Pages::new(&MACHINES, None, app, on_throttle);
    while let Some(listed) = pages.next().await? {
        if let Some(found) = listed.iter().find(|listed| run_id(&listed.arn, listed.started_at) == id) {
            return executions::describe(app, &found.arn).await;
        }
    }
    Ok(None)
}

/// Finds the teardown or sweep whose execution has this name. An execution that is named like its stack or sweep does not count:
/// the name then means their latest run.
async fn by_name(name: &str, app: &App) -> Result<Option<Execution>> {
    if !is_execution_name(name) {
        return Ok(None);
    }
    for machine in MACHINES {
        let found = executions::describe(app, &executions::arn(app, machine, name)).await?;
        if let Some(execution) = found.filter(|execution| execution.subject() != name) {
            return Ok(Some(execution));
        }
    }
    Ok(None)
}

/// Does nothing, for a caller that does not tell of a throttled list.
fn wait_silently() {}

/// Says whether Step Functions allows this name for an execution:
/// <https://docs.aws.amazon.com/step-functions/latest/apireference/API_StartExecution.html>
fn is_execution_name(name: &str) -> bool {
    let is_allowed = |c: char| !c.is_whitespace() && !c.is_control() && !r##"<>{}[]?*"#%\^|~`$&,;:/"##.contains(c);
    (1..=80).contains(&name.chars().count()) && name.chars().all(is_allowed)
}

/// Finds the latest real run of the stack or sweep of this name, however many dry runs have followed it. A run that another
/// teardown's lock has refused counts only if there is no other.
pub(crate) async fn latest(name: &str, machines: &[Machine], app: &App, screen: &Screen) -> Result<Option<Execution>> {
    let _busy = screen.busy(text::display(&format!("Looking for the latest run of {name}")));
    let (mut search, mut turned_away) = (Search::new(Some(name), Pages::new(machines, None, app, &wait_silently)), None);
    while let Some(found) = search.next().await? {
        for execution in found {
            if !has_met_teardown(&execution, app) {
                return Ok(Some(execution));
            }
            turned_away.get_or_insert(execution);
        }
    }
    Ok(turned_away)
}

/// Whether it was refused because an earlier teardown held the lock. That one says how the stack is.
fn has_met_teardown(execution: &Execution, app: &App) -> bool {
    let output = execution.end.as_ref().map(|end| Ended::<RunOutput>::from_finished(end, &app.name).output);
    matches!(output.and_then(|output| output.refusal), Some(Refusal::LockedByTeardown | Refusal::LockClosing))
}

/// Says what the execution is, where, and how long ago it started. Stacks of several regions and accounts can have one name.
pub(crate) fn described(execution: &Execution) -> String {
    let region = execution.request["region"].as_str().map_or_else(String::new, |region| format!(" in {region}"));
    let target = execution.teardown_request().target;
    let account = target.map_or_else(String::new, |target| format!(" in account {}", account_of_role(&target.role_arn)));
    text::display(&format!("{}{region}{account} started {}", execution.title(), clock::ago(execution.started_at)))
}

/// The pages of ListExecutions, those of several machines together.
struct Pages<'a> {
    app: &'a App,
    status: Option<ExecutionStatus>,
    /// The machines that have another page, with its token.
    open: Vec<(Machine, Option<String>)>,
    on_throttle: &'a dyn Fn(),
}

impl<'a> Pages<'a> {
    fn new(machines: &[Machine], status: Option<ExecutionStatus>, app: &'a App, on_throttle: &'a dyn Fn()) -> Self {
        Pages { app, status, open: machines.iter().map(|machine| (*machine, None)).collect(), on_throttle }
    }

    /// Returns the next page of each machine as one list, or `None` after the last one.
    async fn next(&mut self) -> Result<Option<Vec<ListedExecution>>> {
        let open = std::mem::take(&mut self.open);
        let calls = open
            .iter()
            .map(|(machine, token)| executions::page(self.app, *machine, self.status.clone(), token.clone(), self.on_throttle));
        let with_advice = |error: Error| Error { message: format!("{error}. {WITHOUT_LIST}"), ..error };
        let (pages, mut listed) = (try_join_all(calls).await.map_err(with_advice)?, Vec::new());
        for ((machine, _), page) in open.iter().zip(pages) {
            self.open.extend(page.next.map(|token| (*machine, Some(token))));
            listed.extend(page.executions);
        }
        Ok((!open.is_empty()).then_some(listed))
    }
}

/// The real runs of a stack or a sweep, or all of them, the latest first.
struct Search<'a> {
    name: Option<&'a str>,
    pages: Pages<'a>,
    /// The latest last.
    waiting: Vec<ListedExecution>,
    pace: Pace,
}

impl<'a> Search<'a> {
    fn new(name: Option<&'a str>, pages: Pages<'a>) -> Self {
        Search { name, pages, waiting: Vec::new(), pace: Pace::new() }
    }

    /// Reads the next few executions, and returns the real runs that are meant. `None` after the last one.
    async fn next(&mut self) -> Result<Option<Vec<Execution>>> {
        let (name, app) = (self.name, self.pages.app);
        if self.waiting.is_empty() {
            let Some(mut listed) = self.pages.next().await? else { return Ok(None) };
            let may_be_meant = |own: &str| name.zip(NameInSweep::parse(own)).is_none_or(|(name, own)| own.may_be_of(name));
            listed.retain(|listed| !is_dry_run_name(&listed.name) && may_be_meant(&listed.name));
            listed.sort_by_key(|listed| listed.started_at);
            self.waiting = listed;
        }
        let batch = self.waiting.split_off(self.waiting.len().saturating_sub(BATCH));
        self.pace.wait_after(batch.len()).await;
        let found = try_join_all(batch.iter().rev().map(|listed| executions::describe(app, &listed.arn))).await?;
        let is_meant =
            |execution: &Execution| execution.request["dryRun"] != true && name.is_none_or(|name| execution.subject() == name);
        Ok(Some(found.into_iter().flatten().filter(is_meant).collect()))
    }
}
