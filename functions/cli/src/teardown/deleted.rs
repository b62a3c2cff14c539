//! The end of stacks or leftovers that are deleted: a line for each of several, and what is still in AWS.

use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_engine::RunOutput;
use ebb_engine::leftovers::Tally;
use ebb_model::text::count;
use ebb_model::time::words::duration;
use ebb_model::{Request, Scope};
use ebb_render::command::{Ebb, Verb};
use ebb_render::view::ResultView;

use super::show;
use crate::args::Global;
use crate::ended::Ended;
use crate::plan::StackPlan;
use crate::screen::{Screen, Tone};

pub(crate) struct Deleted {
    request: Request,
    output: RunOutput,
    /// Without the warnings that the plan has shown.
    view: ResultView,
    ebb: Ebb,
}

impl Deleted {
    /// Returns the end of a teardown that has deleted its stack or has finished with its leftovers, or `None` for any other end.
    pub(crate) fn from_end(ended: &Ended, request: &Request, plan: Option<&StackPlan>, global: &Global) -> Option<Deleted> {
        let mut view = show::view(ended, request, global);
        if view.is_plan || ![Outcome::Deleted, Outcome::LeftoversDeleted, Outcome::NoLeftoverDeleted].contains(&view.outcome) {
            return None;
        }
        if let Some(plan) = plan {
            view.warnings.retain(|one| !plan.view.warnings.contains(one));
        }
        let (output, ebb) = (ended.output.clone(), show::in_terminal(ended, request, global));
        Some(Deleted { request: request.clone(), output, view, ebb })
    }

    /// Whether [`Deleted::print_row`] and [`print_what_stays`] say all that matters.
    pub(crate) fn is_row_enough(&self, screen: &Screen) -> bool {
        let is_plain = self.view.outcome == Outcome::Deleted && self.view.commands.is_empty() && self.view.problems.is_empty();
        is_plain && self.view.saving.is_empty() && !screen.is_verbose
    }

    /// Prints one line for the deleted stack, and then its warnings and snapshots. `width` is that of the longest name.
    pub(crate) fn print_row(&self, width: usize, took: Duration, screen: &Screen) {
        let name = &self.view.name;
        let resources = self.output.counts.map_or_else(String::new, |counts| count(counts.deleted, "resource") + "  ");
        let lead = format!("{} {name:width$}  ", screen.paint(Tone::Good, "Deleted"));
        let facts = format!("{resources}{}", screen.paint(Tone::Soft, duration(took)));
        screen.words(&lead, [facts.as_str()]);
        for warning in &self.view.warnings {
            screen.warn(warning);
        }
        screen.forget_warnings();
        if !self.output.effects.is_empty() {
            show::copies(&self.output, &self.view, screen);
            screen.gap();
        }
    }
}

/// Prints what the teardowns have left in AWS, and the command that lists it. `named` is the number of all stacks of the command.
pub(crate) fn print_what_stays(all: &[Deleted], named: usize, global: &Global, screen: &Screen) {
    let leaving: Vec<&Deleted> =
        all.iter().filter(|one| !one.output.still_in_aws.is_empty() || one.output.has_earlier_leftovers).collect();
    let Some(first) = leaving.first() else { return };
    let mut tally = Tally::default();
    for one in &leaving {
        tally.include(&one.output.still_in_aws);
    }
    let names: Vec<&str> = leaving.iter().map(|one| one.view.name.as_str()).collect();
    let command = first.ebb.write_at(Verb::Leftovers.with_name(&pattern(&names)), &first.request);
    print_tally(&tally, all.len() == named || first.request.scope() == Scope::Leftovers, screen);
    if tally.is_empty() {
        screen.gap();
        screen.text("", "An earlier teardown has listed leftovers.");
    }
    // From another account, there is no list of leftovers.
    if global.app_account.is_none() {
        screen.line(format!("  {}", screen.paint(Tone::Strong, command)));
    }
}

/// Prints the line that counts what is still in AWS, unless nothing is.
pub(crate) fn print_tally(tally: &Tally, are_all_deleted: bool, screen: &Screen) {
    if !tally.is_empty() {
        screen.gap();
        let source = if are_all_deleted { "" } else { " from the deleted stacks" };
        screen.text("", format!("Still in AWS{source}: {}.", tally.in_aws()));
    }
}

/// Returns the only name, or the common start of several with a `*`. `ebb leftovers` takes one name or pattern. It only lists, so
/// the pattern may match other stacks, too.
fn pattern(names: &[&str]) -> String {
    let mut start = names.first().copied().unwrap_or_default().to_owned();
    while !names.iter().all(|name| name.starts_with(start.as_str())) {
        start.pop();
    }
    if names.len() > 1 { start + "*" } else { start }
}

#[cfg(test)]
mod tests {
    use super::pattern;

    #[test]
    fn the_pattern_matches_every_stack() {
        assert_eq!(pattern(&["Pr-1-Web", "Pr-1-Api"]), "Pr-1-*");
        assert_eq!(pattern(&["Shop", "Shop-Db"]), "Shop*");
        assert_eq!(pattern(&["Shop", "Docs"]), "*");
        assert_eq!(pattern(&["Shop"]), "Shop");
    }
}
