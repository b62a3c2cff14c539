//! `ebb schedule show`.

use ebb_api::schedule::{HIDDEN_ID, ListedSchedule, Starts};
use ebb_engine::sweep::SweepRequest;
use ebb_engine::sweep::leftovers::choice_in_words;
use serde_json::json;

use super::settings::Schedule;
use super::{Maker, again, next_start, shown};
use crate::app::App;
use crate::error::Result;
use crate::screen::{Screen, Tone};
use crate::table;

const OF_PARAMETERS: &str =
    "This is the schedule of Ebb's parameters. If you use the CDK construct, change the schedule in your CDK app.";

/// Runs `ebb schedule show`: prints the settings, and the command that makes the schedule again.
pub(super) async fn show(listed: &ListedSchedule, app: &App, screen: &Screen) -> Result<()> {
    let schedule = Schedule::listed(listed);
    let (input, starts) = (schedule.settings.input.to_string(), schedule.starts);
    let name = screen.paint(Tone::Strong, shown(listed, app));
    screen.text("", format!("The schedule {name} starts a {starts}. Next start: {}.", next_start(listed)));
    // The words need no external ID, but the check of the request wants a valid one.
    let sweep = if starts == Starts::Sweep { SweepRequest::parse(&input.replace(HIDDEN_ID, "hidden")).ok() } else { None };
    if let Some(sweep) = &sweep
        && let Ok(locations) = sweep.locations("cdkd")
    {
        screen.text("", format!("It chooses {}.", choice_in_words(&sweep.options, &locations)));
    }
    screen.line("");
    table::aligned(
        "  ",
        &Vec::from_iter(schedule.all().iter().map(|setting| vec![setting.name(starts), setting.shown()])),
        screen,
    );
    screen.line("");
    let warnings = [
        listed.problem.as_ref().map(|problem| format!("it will be refused: {problem}")),
        schedule.settings.input.is_null().then(|| "its input is not JSON, so it is not shown".to_owned()),
    ];
    let warnings: Vec<String> = warnings.into_iter().flatten().collect();
    warnings.iter().for_each(|warning| screen.warn(warning));
    if Maker::from_schedule(listed, app) == Maker::Parameters {
        screen.gap();
        screen.text("", OF_PARAMETERS);
    }
    let command = again::command(listed, &schedule, app);
    if let Some(command) = &command {
        let with_id = if input.contains(HIDDEN_ID) { format!(", with the real one for {HIDDEN_ID}") } else { String::new() };
        screen.command(&format!("To make it again{with_id}"), command);
    }
    let mut json = json!(listed);
    (json["warnings"], json["command"]) = (json!(warnings), json!(command));
    screen.json(&json);
    Ok(())
}
