//! Checks a schedule before it is added, and says what its first start would delete, in every account that it names.

use ebb_core::base::page::count;
use ebb_core::base::text;
use ebb_core::tell::schedule::{ChosenStack, Definition, Preview, Starts};
use ebb_core::{Millis, Result, RunResult};
use ebb_planner::Choice;

use super::start::Start;
use super::when::When;
use crate::Deps;

/// How many stacks the lines name. The data has all.
const MAX_LINES: usize = 50;

struct Checked {
    when: When,
    at: Millis,
    start: Start,
}

/// The machine that the schedule starts, or what is wrong with it.
pub(crate) fn check(definition: &Definition, deps: &Deps) -> Result<Starts> {
    checked(definition, deps).map(|checked| checked.start.starts)
}

fn checked(definition: &Definition, deps: &Deps) -> Result<Checked> {
    let invalid = |message: String| RunResult::InvalidRequest.because(message);
    let (when, now) = (When::parse(&definition.expression, &definition.timezone)?, deps.services.clock.now());
    let first = now + when.period().filter(|_| definition.waits_first).unwrap_or(0);
    let never =
        || invalid(format!("the schedule {} never starts: choose a time in the future", text::escaped(&definition.expression)));
    let at = when.next(now, first).ok_or_else(never)?;
    let start = Start::at(at, definition, deps);
    let start = start.map_err(|error| invalid(format!("the schedule's input is not valid: {}", error.message)))?;
    Ok(Checked { when, at, start })
}

pub(crate) async fn preview(definition: &Definition, deps: &Deps) -> Result<Preview> {
    let Checked { when, at, start } = checked(definition, deps)?;
    let mut preview =
        Preview { starts: start.starts, next_start: at, deletes: Vec::new(), warnings: Vec::new(), lines: Vec::new() };
    match start.choices(|_| !start.is_of_nested_stack(), deps).await {
        Ok(choices) => choices.into_iter().for_each(|choice| add(&mut preview, choice)),
        Err(refusal) => preview.warnings.push(format!("the {} would be refused: {}", start.starts, refusal.message)),
    }
    let mut lines = vec![format!("Next start: {}", when.show(at))];
    if start.notice > 0 {
        lines.push(format!("It announces its choice then, and deletes from {}.", when.show(at + start.notice)));
    }
    if start.sweep.dry_run {
        lines.push("It starts a dry run, which deletes nothing.".to_owned());
        preview.deletes.clear();
    } else if start.is_of_nested_stack() {
        lines.push("It tears down a nested stack. A dry run of its input shows what that deletes.".to_owned());
    } else if preview.deletes.is_empty() {
        lines.push("If nothing changes until then, it deletes no stack.".to_owned());
    } else {
        lines.push(format!("If nothing changes until then, it deletes {}:", count(preview.deletes.len(), "stack")));
        let named = preview.deletes.iter().take(MAX_LINES);
        lines.extend(named.map(|one| format!("  {}  {}  {}", text::display(&one.stack), one.region, one.account)));
        lines.extend((preview.deletes.len() > MAX_LINES).then(|| format!("  and {} more", preview.deletes.len() - MAX_LINES)));
    }
    lines.extend(preview.warnings.iter().take(MAX_LINES).map(|warning| format!("Warning: {warning}")));
    Ok(Preview { lines, ..preview })
}

fn add(preview: &mut Preview, Choice { account, selection }: Choice) {
    let selection = match selection {
        Ok(selection) => selection,
        Err(error) => return preview.warnings.push(format!("the stacks of account {account} cannot be read: {}", error.message)),
    };
    let chosen = selection.chosen.into_iter();
    preview.deletes.extend(chosen.map(|chosen| ChosenStack {
        account: account.clone(),
        stack: chosen.stack,
        region: chosen.region,
    }));
    // A teardown means one stack, so every reason why that one stays is news.
    let is_meant = |code: &str| preview.starts == Starts::Teardown && !["NotNamed", "OtherRegion"].contains(&code);
    let notable = selection.excluded.iter().filter(|excluded| excluded.problem.is_some() || is_meant(&excluded.code));
    let warnings: Vec<String> = notable.map(|one| format!("{} of account {account} stays: {}", one.stack, one.reason)).collect();
    preview.warnings.extend(warnings);
}
