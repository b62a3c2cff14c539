//! Stops a teardown or a sweep.

use ebb_render::actions::RunToStop;

use crate::prelude::*;

/// For an answer that tells of a running teardown.
pub(crate) const HOW: &str = "To save what is left, press Stop in the widget Running";

/// Renders the button that stops the run. Callers show it to operators only.
pub(crate) fn button(run: &RunToStop, widget: &Widget<'_>) -> Markup {
    widget.after_question("Stop", "bad", &Action::Stop { execution: run.execution.clone() }, &run.question())
}

/// Stops the execution unless it has ended, and renders the answer.
pub(crate) async fn stop(execution: &str, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    // The description only gives the answer its words, so its error must not prevent the stop.
    let described = deps.services.executions.describe(execution).await.ok().flatten();
    let run = RunToStop::from_input(execution, described.as_ref().map_or("", |one| &one.input));
    if described.is_some_and(|one| !one.running) {
        return Ok(widget.message(Tone::Note, &run.has_ended()));
    }
    deps.machines.stop(execution).await.map_err(|error| has_failed("the stop has failed, so the run may go on", &error))?;
    tracing::info!(execution, "stopped");
    Ok(widget.message(Tone::Good, &run.stopped()))
}
