//! A sweep that has announced its stacks, and waits.

use ebb_core::Millis;
use ebb_core::base::page::count;
use ebb_core::base::text;
use ebb_core::sweep::commands::{Commands, Which};
use ebb_core::tell::client::ChosenBySweep;

use super::show;
use crate::app::App;
use crate::executions::Execution;
use crate::screen::Screen;
use crate::{advice, clock};

const MAX_NAMES: usize = 5;

/// The wait in one line. An older app does not say its `stacks`.
pub(super) fn waiting(stacks: &[ChosenBySweep], until: Millis) -> String {
    let names = Vec::from_iter(stacks.iter().map(|one| text::display(&one.stack)));
    let of = if names.is_empty() { String::new() } else { format!(", for {}", text::first(&names, MAX_NAMES, ", ")) };
    format!("Waiting until the notice ends {}{of}", clock::when(until))
}

pub(super) fn show(stacks: &[ChosenBySweep], until: Millis, execution: &Execution, app: &App, screen: &Screen) {
    let of = ebb_core::sweep::leftovers::of(&show::options(&execution.request));
    screen.text("", format!("It announces {of}{}, and waits until {}:", count(stacks.len(), "stack"), clock::when(until)));
    let row = |one: &ChosenBySweep| {
        let owner = one.owner.as_deref().unwrap_or("-");
        [one.stack.as_str(), one.region.as_str(), one.account.as_str(), owner].map(text::display).to_vec()
    };
    let head = screen.head(&["STACK", "REGION", "ACCOUNT", "OWNER"]);
    screen.table("  ", &Vec::from_iter([head].into_iter().chain(stacks.iter().map(row))));
    screen.text("", "A stack that is kept or deployed again before then is not deleted.");
    for (stack, at) in stacks.iter().filter_map(|one| Some((&one.stack, one.earlier?))) {
        screen.warn(format!("another sweep deletes {stack} already {}", clock::when(at)));
    }
    let input = execution.request.to_string();
    if let Some(commands) = Commands::of_input(advice::ebb(&app.global), &input, &execution.arn, execution.started_at)
        && let Some(ChosenBySweep { stack, region, account, location, .. }) = stacks.first()
        && let Some(keep) = commands.keep(Which { stack, region, account, location: Some(*location) }, until)
    {
        screen.command(&text::display(&format!("To keep a stack, such as {stack}")), &keep);
    }
    screen.command("To stop the sweep", &advice::command(&app.global, ["stop", execution.name()]));
}
