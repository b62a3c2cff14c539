//! `ebb stop`. It calls no function of the installation: a sweep that runs away can use all the functions that the account may run at once.

use ebb_model::RunResult;
use ebb_model::text::sentence;
use ebb_render::actions::RunToStop;
use ebb_render::command::Verb;
use serde_json::json;

use crate::advice;
use crate::app::App;
use crate::args::Global;
use crate::error::{Error, ExitCode, Result};
use crate::find::find;
use crate::screen::Screen;

#[derive(clap::Args)]
pub(crate) struct StopArgs {
    /// A stack, a sweep, the ID of a run, or the name or ARN of an execution
    name: String,
}

/// Runs `ebb stop`: stops the running teardown or sweep that the name means, or fails if there is none.
pub(crate) async fn stop(StopArgs { name }: &StopArgs, global: &Global, screen: &Screen) -> Result<ExitCode> {
    let app = &App::without_functions(global).await?;
    let found = find(Some(name), Verb::Stop, app, screen).await;
    // Not before the search: while Step Functions throttles, each call delays the stop.
    if !matches!(found, Ok(Some(_))) {
        app.check_installed().await?;
    }
    let found = found.map_err(|error| with_other_way(error, global))?.filter(|execution| execution.end.is_none());
    let not_running = || {
        Error::from_result(
            RunResult::StackNotFound,
            format!("nothing was stopped: no teardown or sweep with the name {name} is running"),
        )
    };
    let execution = found.ok_or_else(not_running)?;
    execution.stop(app).await.map_err(|error| with_other_way(error, global))?;
    let run = RunToStop { title: execution.title(), ..RunToStop::from_input(&execution.arn, &execution.input.to_string()) };
    let message = run.stopped();
    screen.text("", sentence(&message));
    screen.json(
        &json!({"result": "Stopped", "exitCode": 0, "message": message, "execution": execution.arn, "accounts": run.accounts}),
    );
    Ok(0)
}

/// Adds the command that pauses Ebb to an error of AWS, and returns any other error unchanged. A person who stops a run may be in
/// a hurry, and that way needs no call to Step Functions.
fn with_other_way(error: Error, global: &Global) -> Error {
    if error.code.is_none() {
        return error;
    }
    error.with_command(
        "To pause all teardowns instead, deploy the CDK construct with `paused: true` if you use it, or else run",
        advice::ebb(global).configure(&["Paused=true".to_owned()]),
    )
}
