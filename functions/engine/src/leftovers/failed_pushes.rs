//! Applies what a failed deployment of a stack changes in its leftovers.
//!
//! For example, someone pushes to a preview that was swept ten days ago. cdkd takes the retained bucket over, gives it a new key,
//! fails at the name of the retained table, and rolls back. Both stay retained leftovers, and their time to undo starts again.
//! The bucket now needs both keys.

use ebb_model::cdkd::history::TriedCreate;
use ebb_model::cdkd::id_case::is_same_id;

use crate::older_cdkd::adoption::ADOPTED;
use crate::same::main_type;
use crate::stored::list::{Entry, Kind, List, Undeployed};

impl List {
    /// Restarts the time to undo of each entry whose name this create has asked for, and of all that its teardown has retained with
    /// it: a stack is no use with only a part of its data. Returns whether that is news.
    pub fn note_tried(&mut self, create: &TriedCreate) -> bool {
        let met = self.entries.iter().filter(|entry| entry.is_met_by(create));
        let lives: Vec<String> = met.map(|entry| entry.run_id.clone()).collect();
        if lives.is_empty() {
            return false;
        }
        // A teardown can take several runs, and an earlier one of them may have taken the final snapshot.
        let has_newer = |copy: &Entry| {
            self.entries.iter().any(|other| other.id == copy.id && other.kind == copy.kind && other.run_id > copy.run_id)
        };
        let newest_copies = Vec::from_iter(self.entries.iter().map(|entry| entry.is_copy() && !has_newer(entry)));
        for (entry, is_newest_copy) in self.entries.iter_mut().zip(newest_copies) {
            let is_of_life = lives.contains(&entry.run_id) && (entry.kind == Kind::Retained || entry.is_copy());
            if is_of_life || is_newest_copy {
                entry.notes.wanted_at = entry.notes.wanted_at.max(Some(create.at));
            }
        }
        true
    }
}

impl Entry {
    /// Says whether `create` has asked for the name of this retained leftover, later than any create that the entry knows.
    fn is_met_by(&self, create: &TriedCreate) -> bool {
        let is_later = create.at > self.left_at && Some(create.at) > self.notes.wanted_at;
        let has_name = match &create.physical_id {
            Some(id) => is_same_id(&self.resource_type, &self.physical_id, id),
            None => self.id == create.id && self.takes_name(),
        };
        is_later && has_name && self.kind == Kind::Retained && main_type(&self.resource_type) == main_type(&create.resource_type)
    }

    /// Returns this entry brought up to date, if `new` only says that a deployment has taken its resource over, has failed, and
    /// has dropped it again. Otherwise it returns `None`.
    pub(super) fn after_rollback(&self, new: &Entry) -> Option<Entry> {
        let is_of_rollback = new.kind == Kind::Orphan && new.facts.undeployed == Some(Undeployed::CreatedInVain);
        if !is_of_rollback || self.kind != Kind::Retained || !ADOPTED.contains(&self.resource_type.as_str()) {
            return None;
        }
        let mut entry = Entry { left_at: self.left_at.max(new.left_at), ..self.clone() };
        entry.facts.made = new.facts.made;
        entry.facts.needs.extend(new.facts.needs.iter().cloned());
        entry.facts.marks.extend(new.facts.marks.iter().cloned());
        // The deployment may have moved the date that AWS gives for it, so an earlier check says nothing any more.
        entry.notes.refused_by_aws = None;
        entry.notes.stuck = None;
        Some(entry)
    }
}
