//! What the label of a command promises, read as a person reads it, and checked in the simulated account. A label that this file
//! does not know is an alarm, so each new one gets a promise.

use std::collections::BTreeSet;

use ebb_catalog::parts::is_store;
use ebb_engine::stored::list::Entry;
use ebb_render::command::NextCommand;

use super::Generator;
use crate::sim::lives::Part;
use crate::sim::lives::account::{Id, LOG_GROUP};
use crate::sim::lives::screens::{Shown, stacks_of};

/// What a person wants to get rid of.
pub(super) struct Goal {
    pub(super) stack: String,
    /// Nothing else needs this table. A label's "it" means the table, if there is trouble with one resource.
    pub(super) table: Part,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Promise {
    /// It only shows something.
    Shows,
    /// It removes a keep or a lock.
    Frees,
    Saves,
    /// The table is gone, and so are the named stacks.
    Deletes,
    /// The same, unless the cause of the failure lasts.
    TriesAgain,
    /// What the command confirms is gone. So is the table, unless its trouble lasts: the label is not about that.
    AlsoDeletes,
    /// The named stacks are gone, but not the goal.
    DeletesOthers,
    /// The table stays where it is.
    Skips,
    /// The table stays in AWS, and its stack is gone.
    LeavesForGood,
}

/// The first of these words that a label has.
const PROMISES: [(&str, Promise); 25] = [
    ("To see", Promise::Shows),
    ("To save its report", Promise::Shows),
    ("To restore", Promise::Shows),
    ("To release it", Promise::Frees),
    ("To remove the lock", Promise::Frees),
    ("The script saves the data", Promise::Saves),
    ("First save the data", Promise::Saves),
    ("To leave it in AWS for good", Promise::LeavesForGood),
    ("To leave them in AWS for good", Promise::LeavesForGood),
    ("To leave in AWS for good what", Promise::LeavesForGood),
    ("leave it in the", Promise::Skips),
    ("leave them in the", Promise::Skips),
    ("To continue", Promise::TriesAgain),
    ("To start again", Promise::TriesAgain),
    ("To tear down first", Promise::DeletesOthers),
    ("To tear it down after", Promise::TriesAgain),
    ("To tear all of them down", Promise::Deletes),
    ("To wait for the lock", Promise::Deletes),
    ("To delete the stack", Promise::Deletes),
    ("To delete the leftovers", Promise::Deletes),
    ("To delete it", Promise::Deletes),
    ("To delete the orphans", Promise::AlsoDeletes),
    ("To also delete the saved data", Promise::AlsoDeletes),
    ("To also delete what has deletion protection", Promise::Deletes),
    (" for good", Promise::Deletes),
];

pub(super) fn promise_of(label: &str) -> Option<(&'static str, Promise)> {
    if label.ends_with("and to continue") {
        return Some(("To continue", Promise::TriesAgain));
    }
    PROMISES.into_iter().find(|(words, _)| label.contains(words))
}

/// CDK ends a logical ID with a hash of eight digits, which people do not see.
fn short_name(part: &Part) -> &str {
    &part.logical_id[..part.logical_id.len().saturating_sub(8)]
}

impl Generator {
    /// Pastes the command, and checks its label. `is_hindered` says whether the cause of the trouble lasts.
    pub(super) fn take(&mut self, NextCommand { effect, command }: &NextCommand, goal: &Goal, is_hindered: bool) -> Shown {
        let Some((words, promise)) = promise_of(effect) else {
            self.alarms.push(format!("no one knows what this label promises: {effect}"));
            return Shown::default();
        };
        self.story.sim.count(words);
        self.story.tell(format!("the person reads \"{effect}\""));
        let typed = self.story.parse(command);
        let named = stacks_of(&typed);
        let (own, earlier) = (self.resources_of(&named), self.story.deletions().len());
        let had_state = self.story.has_state(&goal.stack);
        let listed = self.story.listed(&goal.stack);
        let shown = self.story.paste(command);
        let deleted: Vec<Id> = self.story.deletions().split_off(earlier).into_iter().map(|deletion| deletion.id).collect();
        for id in &deleted {
            let excess =
                if own.contains(&id.physical_id) { self.excess(id, effect) } else { Some("no stack that it names has it") };
            self.alarms.extend(excess.map(|why| format!("`{command}` has deleted {id:?}, but {why}")));
        }
        let exists = self.story.exists(&goal.table);
        let are_gone = command.contains("leftovers") || named.iter().all(|stack| !self.story.has_state(stack));
        let is_kept = match promise {
            Promise::Shows | Promise::Frees => deleted.is_empty(),
            Promise::Saves => deleted.is_empty() && self.story.listed(&goal.stack).iter().any(Entry::is_saved),
            Promise::TriesAgain if is_hindered => true,
            Promise::Deletes | Promise::TriesAgain => !exists && are_gone,
            Promise::AlsoDeletes => {
                let confirmed = typed.values("confirm_resource");
                let is_deleted = |name: &String| deleted.iter().any(|id| self.means(name, id, &listed));
                let is_done = !confirmed.is_empty() && confirmed.iter().all(is_deleted);
                is_done && (is_hindered || !exists && are_gone)
            }
            Promise::DeletesOthers => exists && are_gone,
            Promise::Skips => exists && self.story.has_state(&goal.stack) == had_state && !shown.output.result.is_refusal(),
            Promise::LeavesForGood => exists && are_gone,
        };
        if !is_kept {
            self.alarms.push(format!("`{command}` has not done what \"{effect}\" promises ({promise:?})"));
        }
        shown
    }

    /// Whether the `name` in a flag means this resource. The `listed` leftovers can have namesakes from other lives.
    fn means(&self, name: &str, id: &Id, listed: &[Entry]) -> bool {
        if name.contains('@') {
            return listed.iter().any(|entry| entry.name_in_run() == name && entry.physical_id == id.physical_id);
        }
        self.rows.get(id).is_some_and(|part| part.logical_id == name || short_name(part) == name)
    }

    /// The names of what these stacks record or have left.
    fn resources_of(&self, stacks: &[String]) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for stack in stacks {
            names.extend(self.story.template(stack).parts.iter().map(|part| part.physical_id().to_owned()));
            names.extend(self.story.listed(stack).into_iter().map(|entry| entry.physical_id));
        }
        // A list hides what someone has dismissed.
        let left = self.oracle.known.iter().filter(|(_, known)| stacks.iter().any(|stack| known.entries.contains_key(stack)));
        names.extend(left.map(|(id, _)| id.physical_id.clone()));
        names
    }

    /// Why the label does not cover this delete.
    fn excess(&self, id: &Id, label: &str) -> Option<&'static str> {
        if id.is(LOG_GROUP) {
            return None;
        }
        let part = self.rows.get(id)?;
        let name = short_name(part);
        let names_its_losses = label.starts_with("To delete") && label.contains(" for good");
        let covers_retained =
            names_its_losses || label.contains("DeletionPolicy retains") || label.contains("that the plan shows");
        if self.oracle.known.get(id).is_some_and(|known| known.is_spared) && !label.contains("the saved data") {
            Some("someone has saved it")
        } else if part.deletion_policy() == "Retain" && !covers_retained {
            Some("its DeletionPolicy retains it")
        } else if names_its_losses && is_store(&id.resource_type) && !self.is_member(id) && !label.contains(name) {
            Some("the label does not name it")
        } else {
            None
        }
    }
}
