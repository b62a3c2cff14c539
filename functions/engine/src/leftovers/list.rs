//! Changes a list of leftovers: for what a run has left or deleted, and for a person's choices.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::days;

use super::Update;
use crate::stored::list::{Entry, Kind, LeftBy, List};

/// After this time no call of an entry's run can come any more, which would add it again.
const RUN_IS_OVER: Duration = days(7);

impl List {
    /// Says whether an entry needs attention, as far as the list tells.
    pub fn may_call(&self) -> bool {
        self.entries.iter().any(|entry| entry.stuck().is_some())
    }

    /// Returns the entries that people still need to see.
    pub fn open(&self, now: Instant) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| entry.is_open(now))
    }

    /// Adds what a run has left, and removes what it has deleted. Applying the same update again changes nothing.
    pub fn apply(&mut self, update: &Update, now: Instant) {
        // After a teardown in part, the resources with the tag may be gone.
        let last_owner = self.entries.iter().max_by_key(|entry| &entry.run_id).and_then(|entry| entry.owner.clone());
        // IDs of runs sort by time. A late call of an old run does not undo what a newer one wrote.
        self.entries.retain(|entry| entry.run_id > update.run_id || !update.removes(entry));
        for entry in &mut self.entries {
            let key = entry.key();
            if update.requested.contains(&key) {
                entry.note_request();
            }
            entry.facts.marks.extend(update.marks.get(&key).into_iter().flatten().cloned());
            if let Some(change) = update.uses.get(&key) {
                change.apply(&mut entry.notes, now);
            }
            if let Some(outcome) = update.outcomes.get(&key) {
                outcome.apply(&mut entry.notes);
            }
        }
        for create in &update.tried_creates {
            self.note_tried(create);
        }
        for new in &update.left {
            let mut new = Entry { owner: new.owner.clone().or_else(|| last_owner.clone()), ..new.clone() };
            // A run without `deleteLogs` does not read the list before its end.
            if new.kind == Kind::LogGroup && self.retained_logs.contains(&new.physical_id) {
                new.facts.is_only_retained |= new.cause == Some(LeftBy::MadeByAws);
                new.cause = Some(LeftBy::SparedLogs);
            }
            match self.entries.iter_mut().find(|old| old.is_same(&new)) {
                Some(old) if old.run_id > new.run_id => {}
                Some(old) if old.run_id == new.run_id => {
                    *old = Entry { dismissed: old.dismissed, left_at: old.left_at, ..old.renewed(new) }
                }
                Some(old) => *old = old.renewed(new),
                None => self.entries.push(new),
            }
        }
        match update.ends_stack {
            true => self.retained_logs.clear(),
            false => self.retained_logs.extend(update.retained_logs.iter().cloned()),
        }
        self.drop_closed(now);
    }

    /// Dismisses the entries that `is_meant` chooses.
    pub fn dismiss(&mut self, is_meant: impl Fn(&Entry) -> bool, now: Instant) {
        self.entries.iter_mut().filter(|entry| is_meant(entry)).for_each(|entry| entry.dismissed = true);
        self.end_calls_for_keys();
        self.drop_closed(now);
    }

    /// Notes that someone has saved the resources of these entries. A teardown may have listed one again since.
    pub fn save(&mut self, saved: &[Entry]) {
        for entry in &mut self.entries {
            let is_meant =
                saved.iter().any(|one| one.key() == entry.key() || one.is_same(entry) && !one.has_other_unique_id(entry));
            if is_meant && entry.is_data_for_choices() {
                // It still says why its teardown has left it.
                let why = entry.why.clone();
                entry.note_request();
                entry.why = why;
            }
        }
        self.end_calls_for_keys();
    }

    /// Ends the choices in the entries with these keys. Each gets its usual cause back, so that its stack's `Retain` still counts.
    pub fn undo_choices(&mut self, keys: &[String]) {
        for entry in self.entries.iter_mut().filter(|entry| keys.contains(&entry.key())) {
            if entry.is_saved() {
                entry.cause = entry.usual_cause();
                entry.facts.usual_cause = None;
                "it was saved, until a stack recorded it again and someone undid that".clone_into(&mut entry.why);
            }
            entry.dismissed = false;
            entry.has_dismissal_mark = false;
        }
    }

    /// Stops asking for attention for what saved or dismissed leftovers need. No one should be told to delete the key of data
    /// that they have just saved.
    fn end_calls_for_keys(&mut self) {
        let saved = self.entries.iter().filter(|entry| entry.is_saved() || entry.dismissed && !entry.is_begun_create());
        let needed: BTreeSet<String> = saved.flat_map(|entry| entry.facts.needs.clone()).collect();
        for entry in self.entries.iter_mut().filter(|entry| needed.contains(&entry.physical_id)) {
            entry.notes.stuck = None;
        }
    }

    /// Removes the entries of keys that AWS has deleted by now, and the dismissed ones that hold nothing and would never end.
    pub fn drop_closed(&mut self, now: Instant) {
        self.entries.retain(|entry| !is_closed(entry, now));
    }

    /// Says whether [`List::drop_closed`] would remove an entry.
    pub fn has_closed(&self, now: Instant) -> bool {
        self.entries.iter().any(|entry| is_closed(entry, now))
    }
}

fn is_closed(entry: &Entry, now: Instant) -> bool {
    let holds_nothing = entry.ends_only_by_dismissal() && !ebb_catalog::parts::is_store(&entry.resource_type);
    let can_close = entry.kind == Kind::PendingDeletion || entry.is_begun_create() || holds_nothing;
    can_close && !entry.is_open(now) && now >= entry.left_at + RUN_IS_OVER
}
