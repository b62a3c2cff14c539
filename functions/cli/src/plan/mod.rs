//! The one layout of plans: of a stack, of several stacks and of a sweep. What matters most comes last, above the question.

mod constructs;
pub(crate) mod effects;
pub(crate) mod leftovers;
mod stack;
#[cfg(test)]
mod tests;
mod types;

use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_model::cause::warning::WarningKind;
use ebb_model::text;
use ebb_model::text::count;
use ebb_model::time::words::roughly;
use ebb_render::view::ResultView;
use effects::Detail;
use stack::together;
pub(crate) use stack::{StackPlan, known_as, short_names};

use crate::screen::{Screen, Tone};
use crate::{problems, table};

/// Prints the whole plan of one stack.
pub(crate) fn print_one(plan: &StackPlan, screen: &Screen) {
    let part = plan.scope.before_stack();
    let plans = std::slice::from_ref(plan);
    let detail = if screen.is_verbose { Detail::All } else { Detail::OneStack };
    screen.title(&format!("Plan for {part}{}", plan.label), &place(plans));
    types::print(plan, screen);
    effects::print_others(plans, detail, screen);
    problems::print_groups(&plan.view.problems, screen);
    screen.gap();
    if plan.resources.is_empty() {
        screen.text("", &plan.view.message);
    }
    for warning in plan.view.warnings.iter().filter(|warning| !plan.is_about_confirmation(warning)) {
        screen.warn(warning);
    }
    print_way_back(&plan.view, screen);
    print_ending(plans, detail, plan.seconds, screen);
}

/// Prints what a teardown that has begun deletes, and what stays or is lost. Its end has the warnings.
pub(crate) fn print_of_teardown(plan: &StackPlan, screen: &Screen) {
    let plans = std::slice::from_ref(plan);
    let detail = if screen.is_verbose { Detail::All } else { Detail::OneStack };
    screen.gap();
    screen.title(&format!("Teardown of {}", plan.stack), &place(plans));
    types::print(plan, screen);
    effects::print_others(plans, detail, screen);
    effects::print_what_stays(plans, detail, screen);
    effects::print_what_is_lost(plans, detail, screen);
    effects::print_overridden(plans, detail, screen);
    screen.gap();
}

/// Prints one plan for several stacks. `seconds` is the usual time of all teardowns. The command has named the stacks `left_out`,
/// too.
pub(crate) fn print_several(plans: &[StackPlan], left_out: &[String], seconds: Option<u64>, screen: &Screen) {
    let plans = together(plans);
    screen.gap();
    screen.title(&format!("Plan for {}", count(plans.len(), "stack")), &place(&plans));
    screen.gap();
    print_rows(&plans, screen);
    if !left_out.is_empty() {
        screen.text("", format!("Not in this plan: {}.", text::display(&left_out.join(", "))));
    }
    effects::print_others(&plans, Detail::Overview, screen);
    screen.gap();
    print_warnings(&plans, screen);
    for plan in plans.iter().filter(|plan| plan.view.outcome == Outcome::Partial) {
        screen.warn(format!("{} would be deleted only in part. Its own plan above says what stays in the stack.", plan.label));
    }
    print_ending(&plans, Detail::Overview, seconds, screen);
}

/// Prints the effects and totals that follow the table and the warnings of a sweep. Its table has the times.
pub(crate) fn print_of_sweep(plans: &[StackPlan], screen: &Screen) {
    if plans.is_empty() {
        return;
    }
    let plans = together(plans);
    let detail = if screen.is_verbose { Detail::WholeOverview } else { Detail::Overview };
    effects::print_others(&plans, detail, screen);
    print_ending(&plans, detail, None, screen);
}

/// The region and the account, as far as all stacks have the same.
fn place(plans: &[StackPlan]) -> Vec<String> {
    let Some(first) = plans.first() else { return Vec::new() };
    let mut facts = Vec::new();
    if !first.region.is_empty() && plans.iter().all(|plan| plan.region == first.region) {
        facts.push(text::display(&first.region));
    }
    if plans.iter().all(|plan| plan.account == first.account) {
        facts.push(format!("account {}", text::display(&first.account)));
    }
    facts
}

/// Prints a row for each stack: how many resources it deletes and retains, and its constructs.
fn print_rows(plans: &[StackPlan], screen: &Screen) {
    let heads = ["STACK", "DELETE", "RETAIN", "CONSTRUCTS"];
    let names = plans.iter().map(|plan| plan.label.len()).fold(heads[0].len(), usize::max);
    let room = screen.width().saturating_sub(names + "  DELETE  RETAIN  ".len());
    let mut rows = vec![heads.map(|head| screen.paint(Tone::Soft, head)).to_vec()];
    for plan in plans {
        let deleted = plan.deletes().map_or("?".to_owned(), |deletes| deletes.to_string());
        let retained = plan.retains();
        rows.push(vec![plan.label.clone(), format!("{deleted:>6}"), format!("{retained:>6}"), constructs::within(room, plan)]);
    }
    table::aligned("", &rows, screen);
    if plans.iter().any(|plan| plan.has_repeats) {
        screen.text("", "A resource that several of them record counts only for the first.");
    }
}

/// Each warning once, with the stacks that have it.
fn print_warnings(plans: &[StackPlan], screen: &Screen) {
    let mut warnings: Vec<(String, Vec<&str>)> = Vec::new();
    for plan in plans {
        for whole in &plan.view.warnings {
            let warning = match plan.kinds_of_warnings.get(whole) {
                Some(WarningKind::RetainedNames) => {
                    format!("The next deployment will fail at a retained name. {}.", plan.view.restore_help.words())
                }
                _ => whole.clone(),
            };
            match warnings.iter_mut().find(|(other, _)| *other == warning) {
                Some((_, stacks)) => stacks.push(plan.label.as_str()),
                None => warnings.push((warning, vec![plan.label.as_str()])),
            }
        }
    }
    for (warning, stacks) in warnings {
        screen.warn(format!("For {}: {warning}", stacks.join(", ")));
    }
    if let Some(first) = plans.iter().find(|plan| plan.view.way_back.is_some()) {
        print_way_back(&first.view, screen);
    }
}

/// Prints the command of the view's way back, if it has one. The warning about retained names is the last one, and is the label
/// of this command.
pub(crate) fn print_way_back(view: &ResultView, screen: &Screen) {
    if let Some(next) = &view.way_back {
        screen.line(format!("  {}", screen.paint(Tone::Strong, &next.command)));
    }
}

/// What stays, what is lost, and the totals.
fn print_ending(plans: &[StackPlan], detail: Detail, seconds: Option<u64>, screen: &Screen) {
    effects::print_what_stays(plans, detail, screen);
    effects::print_what_is_lost(plans, detail, screen);
    effects::print_overridden(plans, detail, screen);
    let deletes: usize = plans.iter().map(|plan| plan.deletes().unwrap_or(plan.most_deletes)).sum();
    let retains: usize = plans.iter().map(StackPlan::retains).sum();
    let is_exact = plans.iter().all(|plan| plan.deletes().is_some());
    let mut totals =
        if is_exact { format!("{deletes} to delete, {retains} to retain") } else { format!("Up to {deletes} to delete") };
    if deletes > 0
        && let Some(seconds) = seconds
    {
        let about = if seconds < 10 { "" } else { "about " };
        totals += &format!(", {about}{}", roughly(Duration::from_secs(seconds)));
    }
    let hint = if screen.is_verbose { "Nothing was changed so far." } else { "--verbose lists all." };
    screen.gap();
    effects::print_how_to_save(plans, screen);
    screen.text("", format!("{}. {}", screen.paint(Tone::Strong, totals), screen.paint(Tone::Soft, hint)));
}
