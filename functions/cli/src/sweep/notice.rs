//! A sweep that has announced its stacks, and waits.

use ebb_api::progress::waits::ChosenBySweep;
use ebb_engine::sweep::by_age::how_to_stay;
use ebb_model::text::count;
use ebb_model::{Instant, text};
use ebb_render::advice::sweep::{Commands, Which};
use ebb_render::command::Verb;

use super::show;
use crate::app::App;
use crate::executions::Execution;
use crate::screen::{Screen, Tone};
use crate::table::{ColumnKind, Status, Table};
use crate::{advice, clock};

const MAX_NAMES: usize = 5;

/// The wait in one line. `stacks` is empty until the sweep has chosen.
pub(super) fn waiting(stacks: &[ChosenBySweep], until: Instant) -> String {
    let names = Vec::from_iter(stacks.iter().filter(|one| one.spared.is_none()).map(|one| text::display(&one.stack)));
    let for_stacks = if names.is_empty() { String::new() } else { format!(", for {}", text::first(&names, MAX_NAMES, ", ")) };
    format!("Waiting until the notice ends {}{for_stacks}", clock::when(until))
}

/// Prints the announced stacks, the end of the notice, and how to keep a stack or stop the sweep.
pub(super) fn show(stacks: &[ChosenBySweep], until: Instant, execution: &Execution, app: &App, screen: &Screen) {
    let part = show::options(&execution.request).scope().before_stack();
    let heading = format!("It announces {part}{}, and waits until {}", count(stacks.len(), "stack"), clock::when(until));
    let status = |one: &ChosenBySweep| match (&one.spared, one.earlier) {
        (Some(words), _) => Status::new(text::display(words)),
        (None, Some(at)) => Status::new(screen.paint(Tone::Note, format!("another sweep deletes it {}", clock::when(at)))),
        (None, None) => Status::new("will be deleted then"),
    };
    Table::new(stacks)
        .column(ColumnKind::Name, "STACK", |one| Some(one.stack.clone()))
        .column(ColumnKind::Fact, "REGION", |one| Some(one.region.clone()))
        .column(ColumnKind::Fact, "ACCOUNT", |one| Some(one.account.clone()))
        .column(ColumnKind::Owner, "OWNER", |one| one.owner.clone())
        .print(&heading, "WHAT HAPPENS NEXT", status, screen);
    let ebb = advice::brief(&app.global, &app.installation.account, []);
    let commands = Commands::from_input(ebb, &execution.request.to_string(), &execution.arn, execution.started_at);
    screen.text("", how_to_stay(commands.as_ref().is_some_and(|commands| commands.sweep().counts_pushes())));
    if let Some(commands) = commands
        && let Some(ChosenBySweep { stack, region, account, location, .. }) = stacks.iter().find(|one| one.spared.is_none())
        && let Some(keep) = commands.keep(Which { stack, region, account, location: Some(*location) }, until)
    {
        screen.command(&text::display(&format!("To keep a stack, such as {stack}")), &keep);
    }
    screen.command("To stop the sweep", &advice::command(&app.global, Verb::Stop.with_name(execution.name())));
}
