//! The sweeps that run when their schedule is disabled or removed. One without a notice continues.

use ebb_api::schedule::{ListedSchedule, RunningSweep, Schedules};
use ebb_model::text::sentence;
use ebb_render::schedule::command_to_stop;
use serde_json::{Value, json};

use super::with_problems_for;
use crate::advice::{self, NextCommand};
use crate::app::App;
use crate::clock;
use crate::screen::Screen;

/// The name of the sweeps that a schedule starts.
pub(super) fn sweep_name(schedule: &ListedSchedule) -> &str {
    let input = &schedule.settings.input;
    input.get("request").unwrap_or(input)["name"].as_str().unwrap_or(&schedule.name)
}

/// Prints the running sweeps of this `name`, and adds them to `json`. It asks after the change, so that a sweep counts that has
/// started just before it.
pub(super) async fn show_after_change(name: &str, json: &mut Value, app: &App, screen: &Screen) {
    let Ok(Schedules { sweeps: Some(mut sweeps), .. }) = with_problems_for(Vec::new(), app).await else {
        screen.warn("Ebb cannot tell whether a sweep of it still runs: `ebb history` shows that, and `ebb stop` stops one");
        return;
    };
    sweeps.retain(|sweep| sweep.name == name);
    let commands = Vec::from_iter(sweeps.iter().map(|sweep| show(sweep, app, screen)));
    (json["sweeps"], json["nextCommands"]) = (json!(sweeps), json!(commands));
}

/// Prints a running sweep with the command that stops it, and returns that command.
pub(super) fn show(sweep: &RunningSweep, app: &App, screen: &Screen) -> NextCommand {
    let next = NextCommand { effect: "To stop it".to_owned(), command: command_to_stop(sweep, &advice::ebb(&app.global)) };
    screen.text("", sentence(&sweep.in_words(&clock::when)));
    screen.command(&next.effect, &next.command);
    next
}
