//! The two ways of a request to the installation: an execution in the caller's own account, or an event from another one.

use ebb_api::progress::{ResourceProgress, RunProgress};
use ebb_api::query::{Place, Question};
use ebb_engine::RunOutput;
use ebb_engine::plan::EffectGroup;
use ebb_model::request::json::set;
use ebb_model::text::sentence;
use ebb_model::{Request, RunResult, Scope, StackRef};
use serde_json::{Value, json};

use super::progress::{TeardownDisplay, Voice};
use super::sender::Sender;
use crate::app::{App, Machine};
use crate::args::{Global, Home, PlaceFlags};
use crate::aws;
use crate::ended::Ended;
use crate::error::{Error, Result};
use crate::executions::Execution;
use crate::screen::Screen;

/// In seconds, for the commands without `--answer-timeout`.
pub(crate) const ANSWER_TIMEOUT: u64 = 120;

pub(crate) enum Route {
    Direct(Box<App>),
    ByEvent(Box<Sender>),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wait {
    UntilStarted,
    UntilEnded,
}

/// How far the command has followed a teardown.
pub(super) enum Followed {
    /// With the line of JSON that says so.
    Running(Value),
    Ended(Box<Ended>),
}

/// A dry run that has ended.
pub(crate) struct Plan {
    pub(crate) ended: Ended,
    pub(crate) resources: Vec<ResourceProgress>,
    pub(crate) effects: Vec<EffectGroup>,
}

impl Route {
    /// Returns the route by event if `--app-account` is not the caller's account, or else finds the installation.
    /// `answer_timeout` is in seconds.
    pub(crate) async fn find(global: &Global, answer_timeout: u64) -> Result<Route> {
        let config = aws::config(global).await?;
        if let Some(app_account) = &global.app_account {
            let caller = aws::caller(&config).await?;
            if caller.account != *app_account {
                return Ok(Route::ByEvent(Sender::new(config, caller, &global.app_name, app_account, answer_timeout).into()));
            }
        }
        Ok(Route::Direct(App::with(config, global).await?.into()))
    }

    /// Returns the route like `find`, but asks the installation nothing, for a caller who may have only the operator's policy,
    /// which allows no query.
    pub(crate) async fn without_query(global: &Global) -> Result<Route> {
        let config = aws::config(global).await?;
        let caller = aws::caller(&config).await?;
        Ok(match global.app_account.as_ref().filter(|account| **account != caller.account) {
            Some(account) => Route::ByEvent(Sender::new(config, caller, &global.app_name, account, ANSWER_TIMEOUT).into()),
            None => Route::Direct(App::new(config, global).in_account_of(caller).into()),
        })
    }

    /// The account of the installation.
    pub(crate) fn app_account(&self) -> &str {
        match self {
            Route::Direct(app) => &app.installation.account,
            Route::ByEvent(sender) => &sender.app_account,
        }
    }

    pub(crate) fn is_by_event(&self) -> bool {
        matches!(self, Route::ByEvent(_))
    }

    pub(crate) fn home(&self) -> Home<'_> {
        match self {
            Route::Direct(app) => app.home(),
            Route::ByEvent(sender) => Home { partition: &sender.caller.partition, account: None, target_roles: &[] },
        }
    }

    /// Returns the place that the flags name. A sender means a stack of its own account, never one of the same name in Ebb's.
    pub(crate) fn place(&self, flags: &PlaceFlags) -> Result<Place> {
        match (flags.place(self.home())?, self) {
            (Place { target: None, .. }, Route::ByEvent(sender)) => flags.place_in(&sender.caller.account, self.home()),
            (place, _) => Ok(place),
        }
    }

    /// Sets the request's role to that of the flags or of the sender's account, if there is one.
    pub(crate) fn complete(&self, request: &mut Request, flags: &PlaceFlags) -> Result<()> {
        request.target = self.place(flags)?.target.or(request.target.take());
        Ok(())
    }

    /// Makes a dry run of the request, and reads its resources and effects. If it cannot read these, it only warns.
    pub(crate) async fn plan(&self, request: &Request, screen: &Screen) -> Result<Plan> {
        let _busy = screen.busy(format!("Making the plan for {}", request.stack));
        let request = Request { dry_run: true, ..request.clone() };
        let ended = match self {
            Route::Direct(app) => {
                let execution = Execution::new(app, Machine::Teardown, &request.to_json());
                execution.start(app).await?;
                execution.wait(app, async || {}).await?
            }
            Route::ByEvent(sender) => sender.plan(&request).await?,
        };
        let ended = ended.into_plan()?;
        let output = &ended.output;
        let planned = match self {
            _ if output.result != RunResult::DryRun => Ok(None),
            Route::Direct(app) => planned(app, &request, output.clone()).await,
            Route::ByEvent(sender) => sender.planned(&request, output).await,
        };
        let planned = planned.inspect_err(|error| screen.warn(format!("the plan lacks the list of resources: {error}")));
        let RunProgress { resources, effects, .. } = planned.ok().flatten().unwrap_or_default();
        Ok(Plan { ended, resources, effects })
    }

    /// Starts a teardown and returns its end, or `None` if it has started and the caller does not wait.
    pub(crate) async fn tear_down(&self, request: &Request, wait: Wait, screen: &Screen) -> Result<Option<Ended>> {
        match self.run(request, wait, Voice::Alone, screen).await? {
            Followed::Ended(ended) => Ok(Some(*ended)),
            Followed::Running(json) => {
                screen.json(&json);
                Ok(None)
            }
        }
    }

    /// Starts a teardown, and follows it as long as `wait` says.
    pub(super) async fn run(&self, request: &Request, wait: Wait, voice: Voice, screen: &Screen) -> Result<Followed> {
        let app = match self {
            Route::Direct(app) => app,
            Route::ByEvent(sender) => return sender.run(request, wait, voice, screen).await,
        };
        let execution = Execution::new(app, Machine::Teardown, &request.to_json());
        begin(&execution, app, screen).await?;
        // The live lines show which of several teardowns run.
        let is_seen = voice == Voice::AmongOthers && wait == Wait::UntilEnded && screen.is_live() && !screen.is_verbose;
        if voice != Voice::Silent && !is_seen {
            say_started(&execution, wait, app, screen);
        }
        Ok(match wait {
            Wait::UntilStarted => Followed::Running(started_json(&execution.arn, &execution.request)),
            Wait::UntilEnded => Followed::Ended(follow_with(voice, &execution, app, screen).await?.into()),
        })
    }
}

impl Plan {
    /// Makes the teardown refuse if the stack is deployed after this plan, or if it would delete more.
    pub(super) fn bind(&self, request: &Request) -> Result<Request> {
        let RunOutput { region, plan, .. } = self.ended.output.clone();
        let id = plan.as_ref().and_then(|plan| plan.id.as_deref());
        let last_modified = plan.as_ref().and_then(|plan| plan.last_modified);
        if region.is_none() || id.is_none() || last_modified.is_none() && request.scope() == Scope::Stack {
            return Err(Error::new("nothing was changed, because the plan does not say which state it is for: try again"));
        }
        let expected_last_modified = if request.scope() == Scope::Leftovers { None } else { last_modified };
        Ok(Request { region, plan: id.map(str::to_owned), expected_last_modified, ..request.clone() })
    }
}

/// Asks for the record of a dry run. `None` if it has none, or the output does not name the run.
async fn planned(app: &App, request: &Request, output: RunOutput) -> Result<Option<RunProgress>> {
    let RunOutput { stack: Some(stack), region: Some(region), run_id: Some(run_id), .. } = output else { return Ok(None) };
    app.ask(&Question::Plan { place: Place::from_request(request), stack: StackRef { stack, region }, run_id }).await
}

/// Starts a teardown or a sweep, and says so.
pub(crate) async fn start(execution: &Execution, wait: Wait, app: &App, screen: &Screen) -> Result<()> {
    begin(execution, app, screen).await?;
    say_started(execution, wait, app, screen);
    if wait == Wait::UntilStarted {
        screen.json(&started_json(&execution.arn, &execution.request));
    }
    Ok(())
}

/// Starts the execution, and lets an early end of the command say that it continues.
async fn begin(execution: &Execution, app: &App, screen: &Screen) -> Result<()> {
    let request = execution.teardown_request();
    let stack = request.stack.as_str();
    screen.goes_on_for(stack, Some(execution.goes_on(app)));
    let started = execution.start(app).await;
    // Without an answer of AWS, it may have started.
    if started.as_ref().is_err_and(|error| error.code.is_some()) {
        screen.goes_on_for(stack, None);
    }
    started
}

/// Prints that the execution has started, and how to follow and stop it if the command does not wait.
fn say_started(execution: &Execution, wait: Wait, app: &App, screen: &Screen) {
    let what = match execution.machine {
        Machine::Teardown if execution.teardown_request().scope() == Scope::Leftovers => {
            format!("to delete the leftovers of {}", execution.subject())
        }
        _ => execution.title(),
    };
    let name = if screen.is_verbose { format!(" as {}", execution.name()) } else { String::new() };
    screen.text("", sentence(&format!("started {what}{name}")));
    if wait == Wait::UntilStarted {
        execution.goes_on(app).commands.iter().for_each(|(effect, command)| screen.command(effect, command));
    }
}

/// Returns the line of JSON for an execution that the command does not wait for.
pub(super) fn started_json(execution: &str, request: &Value) -> Value {
    let mut json = json!({"result": "Started", "exitCode": 0, "message": "it runs in AWS", "execution": execution});
    ["stack", "region", "name"].into_iter().for_each(|field| set(&mut json, field, &request[field]));
    json
}

/// Shows the progress of a teardown until it ends.
pub(crate) async fn follow(execution: &Execution, app: &App, screen: &Screen) -> Result<Ended> {
    follow_with(Voice::Alone, execution, app, screen).await
}

/// Shows the progress of a teardown in this voice until it ends, and warns of risks to the data that it saves.
async fn follow_with(voice: Voice, execution: &Execution, app: &App, screen: &Screen) -> Result<Ended> {
    let request = execution.teardown_request();
    let stack = request.stack.as_str();
    screen.goes_on_for(stack, Some(execution.goes_on(app)));
    let mut progress = TeardownDisplay::new(&request, execution.started_at, screen).with_voice(voice);
    let mut knows_risks = false;
    let look = async || {
        knows_risks = knows_risks || super::saving::warn_of_risks(execution, app, screen).await;
        progress.look(&execution.arn, app).await;
    };
    let ended: Ended = execution.wait(app, look).await?;
    screen.goes_on_for(stack, None);
    if progress.lacks_lines(&ended.output) {
        progress.look(&execution.arn, app).await;
    }
    Ok(ended)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bound(plan: Value) -> Result<Value> {
        let ended = Ended::from_json(json!({"result": "DryRun", "region": "us-east-1", "plan": plan}), "");
        let plan = Plan { ended, resources: Vec::new(), effects: Vec::new() };
        plan.bind(&Request::new("S")).map(|request| request.to_json())
    }

    #[test]
    fn a_teardown_is_bound_to_the_plan_and_its_state_or_does_not_start() {
        let id = "20260815T093012123Z-1a2b3c4d";
        let expected = json!({"stack": "S", "region": "us-east-1", "expectedLastModified": 7, "plan": id});
        assert_eq!(bound(json!({"lastModified": 7, "id": id})), Ok(expected));
        assert!(bound(json!({"lastModified": 7})).is_err() && bound(json!({"id": id})).is_err());
    }
}
