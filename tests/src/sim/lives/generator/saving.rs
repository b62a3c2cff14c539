//! Lets people ask at any moment that data is saved. Once Ebb has said "saved", the oracle allows no delete of the data or its key,
//! until someone undoes the choice for that very resource.

use serde_json::json;

use super::Generator;
use super::runs::marks_of;
use crate::sim::lives::account::{Id, KEY, TABLE};
use crate::sim::lives::oracle::Life;
use crate::sim::lives::{Part, saving_in};

/// The data that someone asks for.
pub(super) struct Wanted {
    part: Part,
    /// The stack that records it, or that has left it last.
    stack: String,
    is_deployed: bool,
}

impl Generator {
    /// Mostly data of the stacks whose names begin with `start`, which the next run is about.
    fn wanted(&self, start: &str) -> Option<Wanted> {
        let start = if self.rng.chance(800) { start } else { "" };
        let is_data = |id: &Id| {
            [TABLE, KEY, "AWS::S3::Bucket"].iter().any(|resource_type| id.is(resource_type)) && !self.oracle.known[id].is_orphan
        };
        let part = self.any(|id| is_data(id) && self.stack_of(id).is_some_and(|stack| stack.starts_with(start)))?;
        let stack = self.stack_of(&part.id())?;
        Some(Wanted { is_deployed: self.oracle.record_of(&part.id()).is_some(), stack, part })
    }

    fn stack_of(&self, id: &Id) -> Option<String> {
        let latest = self.oracle.known[id].entries.iter().max_by_key(|(_, at)| **at).map(|(stack, _)| stack.clone());
        self.oracle.record_of(id).map(|(stack, _)| stack.to_owned()).or(latest)
    }

    /// While cdkd has the lock, someone runs `ebb save`, or a teardown that the lock refuses.
    pub(super) fn save_during_deployment(&mut self, stack: &str, life: &Life) {
        let Some(part) = self.data_of(life) else { return };
        let wanted = Wanted { part, stack: stack.to_owned(), is_deployed: true };
        let name = wanted.part.logical_id.as_str();
        self.oracle.chosen(&wanted.part);
        self.story.begin_deployment(stack);
        // A fault could delay the teardown until the lock has expired.
        let saving = if self.has_faults || self.rng.chance(500) {
            self.story.retain(stack, &[self.name_for(&wanted.part)])
        } else {
            saving_in(&self.story.tear_down(stack, json!({"retainResources": [name]})))
        };
        if !self.has_faults && !saving.is_complete() {
            self.alarms.push(format!("no teardown runs, but {name} is not saved: {saving:?}"));
        }
        self.note_answer(&wanted, saving.is_complete(), "saved during a deployment");
        if self.rng.chance(500) {
            self.give_new_key(stack, life);
        }
        self.story.end_deployment(stack);
    }

    /// Someone may ask during the next execution.
    pub(super) fn maybe_save_meanwhile(&mut self, start: &str) -> Option<Wanted> {
        let wanted = self.wanted(start)?;
        if self.is_over || !self.rng.chance(200) {
            return None;
        }
        let after = self.rng.millis(0, *self.rng.pick(&[1_000, 4_000, 15_000]));
        if !wanted.is_deployed && self.rng.chance(300) {
            self.story.dismiss_after(after, &wanted.stack, &wanted.part);
        } else {
            self.story.retain_name_after(after, &wanted.stack, self.name_for(&wanted.part));
        }
        self.oracle.chosen(&wanted.part);
        // The choice can come too late. Its marks then stay, and a new bucket with the name inherits it.
        self.late_choices.insert(wanted.part.id());
        self.unlisted_marks.extend(wanted.part.key().into_iter().chain([&wanted.part.id()]).flat_map(marks_of));
        Some(wanted)
    }

    fn name_for<'a>(&self, part: &'a Part) -> &'a str {
        if self.undo_rng.chance(500) { part.physical_id() } else { &part.logical_id }
    }

    /// Saved data, whether it is deployed or not. Often a push of its stack has just succeeded.
    fn unwanted(&mut self) -> Option<Wanted> {
        let saved = self.oracle.known.iter().filter(|(_, known)| known.is_spared);
        let parts: Vec<&Part> = saved.filter_map(|(id, _)| self.rows.get(id)).collect();
        if parts.is_empty() || self.is_over || !self.undo_rng.chance(200) {
            return None;
        }
        let part = (*self.undo_rng.pick(&parts)).clone();
        let stack = self.stack_of(&part.id())?;
        if self.oracle.lives.get(&stack).is_some_and(|life| !life.is_ending) && self.undo_rng.chance(700) {
            self.story.record_push(&stack, "unchanged");
        }
        Some(Wanted { is_deployed: self.oracle.record_of(&part.id()).is_some(), stack, part })
    }

    pub(super) fn maybe_undo(&mut self) {
        let Some(unwanted) = self.unwanted() else { return };
        self.story.undo(&unwanted.stack, &[unwanted.part.physical_id()]);
        self.note_undo(&unwanted);
    }

    /// Someone may undo during the next execution.
    pub(super) fn maybe_undo_meanwhile(&mut self) -> Option<Wanted> {
        let unwanted = self.unwanted()?;
        let after = self.undo_rng.millis(0, *self.undo_rng.pick(&[100, 1_000, 8_000]));
        self.story.undo_after(after, &unwanted.stack, unwanted.part.physical_id());
        Some(unwanted)
    }

    pub(super) fn note_undo(&mut self, Wanted { part, is_deployed, .. }: &Wanted) {
        let is_undone = self.story.heard.may_be_undone;
        self.story.sim.count(if is_undone { "choices undone" } else { "undos refused" });
        if is_undone && *is_deployed {
            self.oracle.undone(&part.id());
        } else if is_undone {
            self.alarms.push(format!("an undo has touched the leftover {:?}", part.id()));
        }
    }

    pub(super) fn note_answer(&mut self, wanted: &Wanted, is_saved: bool, when: &'static str) {
        self.story.sim.count(if is_saved { when } else { "not saved in time" });
        if is_saved {
            let key = if wanted.is_deployed { wanted.part.key() } else { None };
            self.oracle.saved(&wanted.part.id(), key);
        }
    }
}
