//! Starts, finds, waits for and stops the executions of the app.

use std::ops::Range;
use std::time::Duration;

use aws_sdk_sfn::types::ExecutionStatus;
use aws_smithy_types::DateTime;
use ebb_api::finished::Finished;
use ebb_model::request::context::RequestContext;
use ebb_model::request::{PLAN_PREFIX, name_of_command};
use ebb_model::{ExecutionArn, Instant, Request, RunResult, run_id, text};
use ebb_render::command::Verb;
use serde_json::Value;

use crate::app::{App, Machine};
use crate::clock;
use crate::ended::{Ended, Output};
use crate::error::{Error, Result};
use crate::screen::GoesOn;

/// The name of a sweep that no one has named.
pub(crate) const MANUAL: &str = "manual";
/// How long Step Functions may fail, throttle a list, or not know a new execution, before the command gives up.
const PATIENCE: Duration = Duration::from_mins(1);
/// The most executions that one call of ListExecutions returns.
const LONGEST_PAGE: i32 = 1000;
/// The pause after a throttled list is random, so that the command does not always ask just after a caller that polls.
const THROTTLE_PAUSE_MS: Range<u64> = 200..800;

#[derive(Clone, Debug)]
pub(crate) struct Execution {
    pub(crate) arn: String,
    pub(crate) machine: Machine,
    /// Its request, without what an event or a notice wraps around it.
    pub(crate) request: Value,
    pub(crate) input: Value,
    pub(crate) started_at: Instant,
    pub(crate) end: Option<Finished>,
}

pub(crate) struct ListedExecution {
    pub(crate) arn: String,
    pub(crate) name: String,
    pub(crate) started_at: Instant,
}

pub(crate) struct Page {
    /// The newest first.
    pub(crate) executions: Vec<ListedExecution>,
    /// The token of the next page.
    pub(crate) next: Option<String>,
}

impl Execution {
    /// An execution that is not started yet. Its name is known before, so that Ctrl-C during the start can name it.
    pub(crate) fn new(app: &App, machine: Machine, input: &Value) -> Execution {
        let request = request_in(input);
        let prefix = if request["dryRun"] == true { PLAN_PREFIX } else { "" };
        let name = format!("{prefix}{}", name_of_command(subject(machine, request), fastrand::u64(..)));
        Execution {
            arn: arn(app, machine, &name),
            machine,
            request: request.clone(),
            input: input.clone(),
            started_at: clock::now(),
            end: None,
        }
    }

    pub(crate) fn name(&self) -> &str {
        ExecutionArn::parse(&self.arn).map_or(&self.arn, |arn| arn.name)
    }

    /// The ID of its run or sweep. Only an execution that Step Functions has described has the exact start for it.
    pub(crate) fn run_id(&self) -> String {
        run_id(&self.arn, self.started_at)
    }

    pub(crate) fn teardown_request(&self) -> Request {
        Request::from_json(&self.request)
    }

    /// The name of its stack or sweep.
    pub(crate) fn subject(&self) -> String {
        text::display(subject(self.machine, &self.request))
    }

    /// `the teardown of Shop`, `the sweep nightly`.
    pub(crate) fn title(&self) -> String {
        match self.machine {
            Machine::Teardown => format!("the teardown of {}", self.subject()),
            Machine::Sweep if self.subject() == MANUAL => "the manual sweep".to_owned(),
            Machine::Sweep => format!("the sweep {}", self.subject()),
        }
    }

    /// Returns what to say if the command ends before this execution: that it continues, and how to follow or stop it.
    pub(crate) fn goes_on(&self, app: &App) -> GoesOn {
        let command = |verb: Verb| crate::advice::command(&app.global, verb.with_name(self.name()));
        let commands = vec![("To follow it", command(Verb::Watch)), ("To stop it", command(Verb::Stop))];
        GoesOn { what: format!("{} continues in AWS", self.title()), commands }
    }

    /// Starts the execution, with the caller's name unless it is a dry run. Succeeds if it exists already.
    pub(crate) async fn start(&self, app: &App) -> Result<()> {
        let mut input = self.input.clone();
        if self.request["dryRun"] != true
            && let Some(name) = app.caller().await
        {
            RequestContext::add_caller(&mut input, name);
        }
        let call = app.sfn.start_execution().state_machine_arn(app.machine(self.machine));
        let answer = call.name(self.name()).input(input.to_string()).send().await;
        match answer.map_err(|error| app.failed("states:StartExecution", &error)) {
            // The SDK has repeated a call whose answer was lost.
            Err(error) if !error.is("ExecutionAlreadyExists") => Err(error),
            _ => Ok(()),
        }
    }

    /// Waits for the end. Calls `meanwhile` again and again, and gives its last call up, so that it never delays the end.
    pub(crate) async fn wait<T: Output>(&self, app: &App, mut meanwhile: impl AsyncFnMut()) -> Result<Ended<T>> {
        let began = clock::now();
        let looks = async {
            loop {
                meanwhile().await;
                clock::pause(began).await;
            }
        };
        tokio::select! {
            biased;
            ended = self.poll_end(app, began) => ended,
            never = looks => never,
        }
    }

    /// Asks Step Functions until the execution has ended. Fails at a denial, or after `PATIENCE` without an answer.
    async fn poll_end<T: Output>(&self, app: &App, began: Instant) -> Result<Ended<T>> {
        let mut answered = began;
        loop {
            let asked_at = clock::now();
            let unknown = || Error::new(format!("Step Functions does not know the execution {}: look again later", self.name()));
            match describe(app, &self.arn).await.and_then(|found| found.ok_or_else(unknown)) {
                Ok(Execution { end: Some(end), .. }) => return Ok(Ended::from_finished(&end, &app.name)),
                Ok(_) => answered = clock::now(),
                Err(error) if error.result == RunResult::AccessDenied || clock::since(answered) > PATIENCE => return Err(error),
                Err(_) => {}
            }
            clock::sleep(status_interval(clock::since(began)).saturating_sub(clock::since(asked_at))).await;
        }
    }

    pub(crate) async fn stop(&self, app: &App) -> Result<()> {
        let answer =
            app.sfn.stop_execution().execution_arn(&self.arn).error("Stopped").cause("stopped with ebb stop").send().await;
        answer.map(drop).map_err(|error| app.failed("states:StopExecution", &error))
    }
}

/// How often the command asks whether an execution has ended, after it has `waited` so long: four times a second at first, then
/// every second, and every five seconds after ten minutes. The whole account shares the quota of DescribeExecution.
fn status_interval(waited: Duration) -> Duration {
    (waited / 30).clamp(Duration::from_millis(250), Duration::from_secs(1)).max(waited / 120).min(Duration::from_secs(5))
}

/// Returns the ARN of the machine's execution with this name.
pub(crate) fn arn(app: &App, machine: Machine, name: &str) -> String {
    app.arn("states", &format!("execution:{}-{}:{name}", app.name, machine.name()))
}

/// Reads an execution, or returns `None` if Step Functions does not know it, or not yet.
pub(crate) async fn describe(app: &App, arn: &str) -> Result<Option<Execution>> {
    let answer = app.sfn.describe_execution().execution_arn(arn).send().await;
    let answer = match answer.map_err(|error| app.failed("states:DescribeExecution", &error)) {
        Err(error) if error.is("ExecutionDoesNotExist") => return Ok(None),
        answer => answer?,
    };
    let (input, started_at) = (answer.input().unwrap_or_default(), instant(answer.start_date()));
    let is_over = !matches!(answer.status(), ExecutionStatus::Running | ExecutionStatus::PendingRedrive);
    let end = is_over.then(|| Finished {
        execution: arn.to_owned(),
        status: answer.status().as_str().to_owned(),
        input: input.to_owned(),
        output: answer.output().map(str::to_owned),
        error: answer.error().map(str::to_owned),
        cause: answer.cause().map(str::to_owned),
        started_at,
    });
    let input: Value = serde_json::from_str(input).unwrap_or_default();
    let request = ebb_engine::migrate::request(request_in(&input));
    let machine = if answer.state_machine_arn() == app.machine(Machine::Sweep) { Machine::Sweep } else { Machine::Teardown };
    Ok(Some(Execution { arn: arn.to_owned(), machine, request, input, started_at, end }))
}

/// The first page of a machine's executions, or that of a token.
///
/// The whole account shares the small quota of ListExecutions, and it refills within seconds. So this function repeats a throttled
/// call, and calls `on_throttle` before it does.
pub(crate) async fn page(
    app: &App,
    machine: Machine,
    status: Option<ExecutionStatus>,
    token: Option<String>,
    on_throttle: &dyn Fn(),
) -> Result<Page> {
    let call = app.sfn.list_executions().state_machine_arn(app.machine(machine)).max_results(LONGEST_PAGE);
    let (call, began) = (call.set_status_filter(status).set_next_token(token), clock::now());
    let answer = loop {
        match call.clone().send().await.map_err(|error| app.failed("states:ListExecutions", &error)) {
            Err(error) if error.is("ThrottlingException") && clock::since(began) < PATIENCE => on_throttle(),
            answer => break answer?,
        }
        clock::sleep(Duration::from_millis(fastrand::u64(THROTTLE_PAUSE_MS))).await;
    };
    let executions = answer.executions().iter().map(|item| ListedExecution {
        arn: item.execution_arn().to_owned(),
        name: item.name().to_owned(),
        started_at: instant(item.start_date()),
    });
    Ok(Page { executions: executions.collect(), next: answer.next_token().map(str::to_owned) })
}

/// Returns the member `request` of an input, or else the whole input.
fn request_in(input: &Value) -> &Value {
    input.get("request").unwrap_or(input)
}

/// Returns the name of the request's sweep or stack, which is empty if it has none.
fn subject(machine: Machine, request: &Value) -> &str {
    request[if machine == Machine::Sweep { "name" } else { "stack" }].as_str().unwrap_or_default()
}

/// Converts a time of Step Functions.
fn instant(at: &DateTime) -> Instant {
    Instant::nearest_to_nanos(at.as_nanos()).unwrap_or_default()
}
