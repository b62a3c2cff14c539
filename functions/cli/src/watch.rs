//! `ebb watch`.

use ebb_model::RunResult;
use ebb_model::id::execution::is_run_id;
use ebb_model::text::sentence;
use ebb_render::command::Verb;

use crate::app::{App, Machine};
use crate::error::{Error, ExitCode, Result};
use crate::find::{MACHINES, described, find, latest};
use crate::screen::Screen;
use crate::{advice, sweep, teardown};

#[derive(clap::Args)]
pub(crate) struct WatchArgs {
    /// A stack, a sweep, the ID of a run, or the name or ARN of an execution [default: the only one that runs]
    name: Option<String>,
}

/// Runs `ebb watch`: follows the execution that the name means. Exits as the execution does. If it has ended, says how.
pub(crate) async fn watch(WatchArgs { name }: &WatchArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    app.check_installed().await?;
    let missing = |what: &str| {
        let history = advice::command(&app.global, Verb::History.alone());
        Error::from_result(RunResult::StackNotFound, what).with_command("To list those that have ended", history)
    };
    let execution = match (find(name.as_deref(), Verb::Watch, app, screen).await?, name) {
        (Some(execution), _) => execution,
        (None, Some(id)) if is_run_id(id) || id.starts_with("arn:") => {
            return Err(missing(&format!("no run of the last 90 days has the ID {id}")));
        }
        (None, Some(name)) => latest(name, &MACHINES, app, screen)
            .await?
            .ok_or_else(|| missing(&format!("no teardown or sweep of the last 90 days has the name or ID {name}")))?,
        (None, None) => return Err(missing("no teardown and no sweep is running")),
    };
    screen.text("", sentence(&described(&execution)));
    Ok(match execution.machine {
        Machine::Sweep => {
            sweep::show::end(sweep::follow(&execution, app, screen).await?, &execution.request, &app.global, screen)
        }
        Machine::Teardown => {
            let ended = teardown::route::follow(&execution, app, screen).await?;
            teardown::show::end(ended, &execution.teardown_request(), &app.global, screen)
        }
    })
}
