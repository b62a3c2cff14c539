//! Stops a teardown or a sweep.

use crate::prelude::*;

/// The button, for operators only. `what` is the stack, or the sweep with its name.
pub(crate) fn button(execution: &str, what: &str, widget: &Widget<'_>) -> Markup {
    let question = format!("Stop {what}? What is deleted stays deleted. You can start again later.");
    widget.after_question("Stop", "bad", &Action::Stop { execution: execution.to_owned() }, &question)
}

pub(crate) async fn stop(execution: &str, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    deps.machines.stop(execution).await?;
    tracing::info!(execution, "stopped");
    let is_sweep = execution.starts_with(&deps.settings.sweep_machine.replacen(":stateMachine:", ":execution:", 1));
    let message = match is_sweep {
        true => "the sweep is stopped. It starts no more teardowns. AWS tries to stop those that are running, too",
        false => {
            "the teardown is stopped. AWS finishes the deletes that it has accepted. In about two minutes, the lock is released and the report is written"
        }
    };
    Ok(widget.message(Tone::Good, message))
}
