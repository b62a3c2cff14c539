//! The ways back of deleted stacks, as commands. The one that loses nothing comes first.

#[cfg(test)]
mod tests;

use ebb_api::tone::Tone;
use ebb_engine::restore::ways_back::{Comeback, LastPush, WaysBack, WithoutData};
use ebb_model::{Request, text};

use super::Restore;
use crate::command::{Ebb, Flag, NextCommand, Verb};
use crate::view::{Entry, ProblemGroup, Way, said};

const NO_UNDO: &str = "Saved data stays saved, because the parameter DenyOptions forbids an undo.";
const MORE_NAMES: &str = "A failed deployment may have left more names";

/// Returns the ways back of one deleted stack, with their commands. `request` says where the stack is.
pub fn ways_back_in_words(ways: &WaysBack, ebb: &Ebb, request: &Request) -> Vec<ProblemGroup> {
    all_ways_back_in_words(std::slice::from_ref(ways), &ways.stack, ebb, request)
}

/// Returns the ways back of the stacks of one account that `pattern` matches. Only a stack that it names exactly gets the way
/// without its data. `place` has their bucket, prefix and role.
pub fn all_ways_back_in_words(all: &[WaysBack], pattern: &str, ebb: &Ebb, place: &Request) -> Vec<ProblemGroup> {
    let restore = Restore { stacks: all.iter().collect(), names: &[pattern.to_owned()], ebb, place };
    let mut groups = Vec::from_iter(restore.in_words());
    for ways in all {
        let request = request_for_stack(ways, place);
        // The way without data deletes, so a person has to name its stack.
        if ways.stack == pattern {
            groups.extend(empty_stack(ways, ebb, &request));
            groups.extend(ways.without_data.iter().map(|way| way_without_data(ways, way, ebb, &request)));
        }
        groups.extend(saved_data(ways, ebb, &request));
    }
    groups
}

pub(super) fn request_for_stack(ways: &WaysBack, place: &Request) -> Request {
    Request { region: Some(ways.region.clone()), ..place.for_stack(&ways.stack) }
}

/// Returns the advice to tear down the empty stack of a rolled-back deployment, or `None` without one or if data can come back.
/// After the way with data, the stack would not be empty any more.
fn empty_stack(ways: &WaysBack, ebb: &Ebb, request: &Request) -> Option<ProblemGroup> {
    if ways.last_push != LastPush::RolledBack || ways.with_data.is_some() {
        return None;
    }
    let mut group = ProblemGroup::list(MORE_NAMES, Tone::Note, Vec::new());
    let effect = "To tear its empty stack down, which lists them, and then look again";
    group.ways.extend(ebb.advise(effect, Verb::Destroy.alone(), request).map(Way::from));
    Some(group)
}

/// Returns the stack's saved data, or `None` if it has none or is only imported so far. Each piece has an undo command of its
/// own, because only a person knows why it was saved. No undo works before a deployment.
fn saved_data(ways: &WaysBack, ebb: &Ebb, request: &Request) -> Option<ProblemGroup> {
    if ways.saved.is_empty() || ways.comeback == Comeback::Imported {
        return None;
    }
    let title = format!(
        "{} has saved data, which will outlast the stack unless that data was restored or replaced since",
        text::display(&ways.stack)
    );
    let mut group = ProblemGroup::list(&title, Tone::Note, Vec::new());
    if ways.is_undo_denied {
        group.entries.extend(ways.saved.values().map(|what| Entry::plain(text::display(what))));
        group.entries.push(Entry::plain(NO_UNDO.to_owned()));
        return Some(group);
    }
    for (name, what) in &ways.saved {
        let effect = format!("To let the template decide about {} again", text::display(what));
        let next = ebb.advise("", Verb::Save.with_name(name).flags([Flag::Undo]), request);
        group.ways.extend(next.map(|next| Way::from(NextCommand { effect, ..next })));
    }
    Some(group)
}

/// Returns the way to deploy the stack without its data: the teardown that frees the names, or else what prevents that.
fn way_without_data(ways: &WaysBack, way: &WithoutData, ebb: &Ebb, request: &Request) -> ProblemGroup {
    let title = format!("To deploy it without its data, free the name of {}", listed(&way.in_the_way));
    let obstacles = way.obstacles.iter().map(|why| Entry::plain(said(why))).collect();
    let mut group = ProblemGroup::list(&title, Tone::Note, obstacles);
    if ways.last_push == LastPush::RolledBack && ways.with_data.is_some() {
        group.entries.push(Entry::plain(format!("{MORE_NAMES}. A teardown of its empty stack lists them.")));
    }
    let Some(freeing) = &way.request else {
        let remedy = match ways.with_data.as_ref().is_some_and(|way| way.has_saved) {
            true => "See the plan of `ebb leftovers delete`",
            false => "Remove that cause and look again",
        };
        group.entries.push(Entry::plain(format!("{remedy}, or choose another name in the CDK app.")));
        if let Some(import) = ebb.cdkd_import(&way.import, ways) {
            let effect = "Or import what is no data, and look again".to_owned();
            group.ways.push(Way { effect, commands: vec![import] });
        }
        return group;
    };
    group.entries.extend(freeing.overrides.iter().map(|what| Entry::plain(said(&format!("the command deletes {what}")))));
    let fields =
        Request { options: freeing.options.clone(), confirm_resources: freeing.confirm_resources.clone(), ..Request::default() };
    let limit = if freeing.may_leave_some { ", as far as nothing needs or protects them" } else { "" };
    let effect = format!("To delete {} for good{limit}", listed(&freeing.deletes));
    let next = ebb.advise("", Verb::Destroy.with_options(&fields), request);
    group.ways.extend(next.map(|next| Way::from(NextCommand { effect, ..next })));
    group
}

/// Joins the names with commas, display-safe and each once.
pub(super) fn listed(names: &[String]) -> String {
    let once: indexmap::IndexSet<String> = names.iter().map(|name| text::display(name)).collect();
    Vec::from_iter(once).join(", ")
}

impl From<NextCommand> for Way {
    fn from(NextCommand { effect, command }: NextCommand) -> Way {
        Way { effect, commands: vec![command] }
    }
}
