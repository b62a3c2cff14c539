//! The ways back of deleted stacks, as commands. The one that loses nothing comes first.

#[cfg(test)]
mod tests;

use serde_json::{Value, json};

use super::restore::{NO_UNDO, Restore};
use super::{Entry, ProblemGroup, Way, said};
use crate::RequestOption;
use crate::base::page::Tone;
use crate::base::text;
use crate::request::command::{Ebb, Flag, NextCommand, Verb};
use crate::tell::client::{Comeback, LastPush, WaysBack, WithoutData};

const MORE_NAMES: &str = "A failed deployment may have left more names";

impl WaysBack {
    /// `request` says where the stack is.
    pub fn in_words(&self, ebb: &Ebb, request: &Value) -> Vec<ProblemGroup> {
        WaysBack::all_in_words(std::slice::from_ref(self), &self.stack, ebb, request)
    }

    /// For the stacks of one account that `pattern` matches. `place` has their bucket, prefix and role.
    pub fn all_in_words(all: &[WaysBack], pattern: &str, ebb: &Ebb, place: &Value) -> Vec<ProblemGroup> {
        let restore = Restore { stacks: all.iter().collect(), names: &[pattern.to_owned()], ebb, place };
        let mut groups = Vec::from_iter(restore.in_words());
        for ways in all {
            let request = ways.request(place);
            // The way without data deletes, so a person has to name its stack.
            if ways.stack == pattern {
                groups.extend(ways.empty_stack(ebb, &request));
                groups.extend(ways.without_data.iter().map(|way| ways.without(way, ebb, &request)));
            }
            groups.extend(ways.saved_data(ebb, &request));
        }
        groups
    }

    pub(super) fn request(&self, place: &Value) -> Value {
        let mut request = place.clone();
        request["stack"] = json!(self.stack);
        request["region"] = json!(self.region);
        request
    }

    /// After the way with data, the stack would not be empty any more.
    fn empty_stack(&self, ebb: &Ebb, request: &Value) -> Option<ProblemGroup> {
        if self.last_push != LastPush::RolledBack || self.with_data.is_some() {
            return None;
        }
        let mut group = ProblemGroup::list(MORE_NAMES, Tone::Note, Vec::new());
        let effect = "To tear its empty stack down, which lists them, and then look again";
        group.ways.extend(ebb.advise(effect, Verb::Destroy.alone(), request).map(Way::from));
        Some(group)
    }

    /// Each has a command of its own, because only a person knows why it was saved. No undo works before a deployment.
    fn saved_data(&self, ebb: &Ebb, request: &Value) -> Option<ProblemGroup> {
        if self.saved.is_empty() || self.comeback == Comeback::Imported {
            return None;
        }
        let title = format!(
            "{} has saved data, which will outlast the stack unless that data was restored or replaced since",
            text::display(&self.stack)
        );
        let mut group = ProblemGroup::list(&title, Tone::Note, Vec::new());
        if self.is_undo_denied {
            group.entries.extend(self.saved.values().map(|what| Entry::plain(text::display(what))));
            group.entries.push(Entry::plain(NO_UNDO.to_owned()));
            return Some(group);
        }
        for (name, what) in &self.saved {
            let effect = format!("To let the template decide about {} again", text::display(what));
            let next = ebb.advise("", Verb::Save.of(name).flags([Flag::Undo]), request);
            group.ways.extend(next.map(|next| Way::from(NextCommand { effect, ..next })));
        }
        Some(group)
    }

    fn without(&self, way: &WithoutData, ebb: &Ebb, request: &Value) -> ProblemGroup {
        let title = format!("To deploy it without its data, free the name of {}", listed(&way.in_the_way));
        let obstacles = way.obstacles.iter().map(|why| Entry::plain(said(why))).collect();
        let mut group = ProblemGroup::list(&title, Tone::Note, obstacles);
        if self.last_push == LastPush::RolledBack && self.with_data.is_some() {
            group.entries.push(Entry::plain(format!("{MORE_NAMES}. A teardown of its empty stack lists them.")));
        }
        let Some(freeing) = &way.request else {
            let remedy = match self.with_data.as_ref().is_some_and(|way| way.has_saved) {
                true => "See the plan of `ebb leftovers delete`",
                false => "Remove that cause and look again",
            };
            group.entries.push(Entry::plain(format!("{remedy}, or choose another name in the CDK app.")));
            if let Some(import) = ebb.cdkd_import(&way.import, self) {
                let effect = "Or import what is no data, and look again".to_owned();
                group.ways.push(Way { effect, commands: vec![import] });
            }
            return group;
        };
        group.entries.extend(freeing.overrides.iter().map(|what| Entry::plain(said(&format!("the command deletes {what}")))));
        let mut fields = json!(freeing.options);
        fields[RequestOption::ConfirmResources] = json!(freeing.confirm_resources);
        let limit = if freeing.may_leave_some { ", as far as nothing needs or protects them" } else { "" };
        let effect = format!("To delete {} for good{limit}", listed(&freeing.deletes));
        let next = ebb.advise("", Verb::Destroy.with_options(&fields), request);
        group.ways.extend(next.map(|next| Way::from(NextCommand { effect, ..next })));
        group
    }
}

pub(super) fn listed(names: &[String]) -> String {
    let once: indexmap::IndexSet<String> = names.iter().map(|name| text::display(name)).collect();
    Vec::from_iter(once).join(", ")
}

impl From<NextCommand> for Way {
    fn from(NextCommand { effect, command }: NextCommand) -> Way {
        Way { effect, commands: vec![command] }
    }
}
