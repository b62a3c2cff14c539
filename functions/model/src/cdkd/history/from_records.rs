//! What old versions of a state and rollback journals add to a history: the whole records.

use std::collections::BTreeSet;

use super::{CLOCKS_DIFFER, History, LastSeen, RecordAt, Unrecorded};
use crate::cdkd::kms::{alias_and_key, key_id, key_texts};
use crate::cdkd::state::Journal;
use crate::{Instant, Policy, Row, StateDoc};

#[derive(Clone, Debug)]
pub struct OldVersion {
    pub id: String,
    pub at: Instant,
    /// The time of the next version that Ebb reads, of the next delete marker, or of today's state.
    pub next_at: Instant,
    /// Whether no unread version lies before `next_at`. Then this one has the last record of what is missing there.
    pub is_last: bool,
}

impl History {
    /// Adds the records of an old version of a stack's state: candidates, keys, aliases and log groups. Add the oldest first.
    pub fn add_version(&mut self, stack: &str, version: &OldVersion, state: &StateDoc) {
        self.has_versions = true;
        self.evidence.add_instance(stack, state);
        self.add_rolled_back(stack, state, &RecordAt::Version(version.id.clone()));
        // The rows of a large state would not fit into memory together with those of today, so only one is parsed at a time.
        let (mut kms_rows, mut all_named, mut without_key) = (Vec::new(), BTreeSet::new(), Vec::new());
        for row in in_use(state) {
            let (row, named) = (&row, keys_of(&row));
            all_named.extend(named.iter().cloned());
            kms_rows.extend(row.resource_type.starts_with("AWS::KMS::").then(|| row.clone()));
            self.aliases.add(row);
            self.named_keys.add_written_by(row);
            self.log_rows.add(stack, row, version.at);
            self.end_begun(stack, row, version.at);
            let Some(name) = self.unrecorded_name(row) else {
                if row.has_data() {
                    self.named_keys.add(row, named);
                }
                continue;
            };
            let mut seen = self.seen.remove(&name).unwrap_or_else(|| Unrecorded::new(stack, row.clone()));
            seen.is_retained = row.policy() == Policy::Retain || state.retains_old_copies(&row.logical_id);
            if named.is_empty() && row.has_data() {
                without_key.push((name.clone(), row.logical_id.clone()));
            }
            seen.keys.extend(named);
            // After a later event, it may have another key, or be a new resource with the same name.
            let valid_until = if version.is_last { version.next_at } else { version.at };
            if seen.seen_at <= valid_until + CLOCKS_DIFFER {
                seen.take_record(stack, row, RecordAt::Version(version.id.clone()), version.at);
                seen.left_at = version.next_at;
                seen.version = Some(version.clone());
            }
            if seen.is_candidate() {
                self.seen.insert(name, seen);
            }
        }
        for (name, logical_id) in without_key {
            if let Some(seen) = self.seen.get_mut(&name) {
                seen.keys.extend(keys_depended_on(&logical_id, state, &kms_rows));
            }
        }
        if stack == crate::root_of(stack) {
            self.aliases.add_foreign(all_named, &kms_rows);
        }
    }

    /// Adds what cdkd's rollbacks have retained and listed in `orphans`. `state` is that of today.
    pub fn add_orphans(&mut self, stack: &str, state: &StateDoc) {
        self.add_rolled_back(stack, state, &RecordAt::Orphans);
    }

    /// Adds the `orphans` of a state as retained candidates, unless a state records them today.
    /// cdkd copies an orphan into each later version. That is no sign of life, so only the time of its rollback counts.
    fn add_rolled_back(&mut self, stack: &str, state: &StateDoc, record_at: &RecordAt) {
        for (at, row) in state.rolled_back() {
            let row = as_record(row);
            self.aliases.add(&row);
            self.named_keys.add_written_by(&row);
            self.end_begun(stack, &row, at);
            let Some(name) = self.unrecorded_name(&row) else {
                if row.has_data() {
                    self.named_keys.add(&row, keys_of(&row));
                }
                continue;
            };
            let seen = self.seen.entry(name).or_insert_with(|| Unrecorded::new(stack, row.clone()));
            seen.is_retained = true;
            seen.keys.extend(keys_of(&row));
            if seen.seen_at <= at + CLOCKS_DIFFER {
                seen.take_record(stack, &row, record_at.clone(), at);
                seen.last_seen = LastSeen::RolledBack;
                seen.left_at = at;
            }
        }
    }

    /// Adds what the finished operations of a rollback journal have made as candidates, and what its rollbacks have retained, unless
    /// a state records it today.
    pub fn add_journal(&mut self, stack: &str, journal: &Journal) {
        for (at, row) in journal.retained_copies() {
            let Some(name) = self.unrecorded_name(&row) else { continue };
            let copy = Unrecorded { last_seen: LastSeen::RolledBack, seen_at: at, ..Unrecorded::new(stack, row) };
            self.seen.entry(name).or_insert(copy).is_retained = true;
        }
        for (at, row) in journal.finished() {
            self.aliases.add(&row);
            self.named_keys.add_written_by(&row);
            self.end_begun(stack, &row, at);
            let Some(name) = self.unrecorded_name(&row) else { continue };
            let seen = self.seen.entry(name).or_insert_with(|| Unrecorded::new(stack, row.clone()));
            seen.is_of_unfinished_run = true;
            seen.keys.extend(keys_of(&row));
            if seen.version.is_none() && !row.properties.is_empty() && seen.seen_at <= at + CLOCKS_DIFFER {
                seen.take_record(stack, &row, RecordAt::Journal, at);
            }
        }
    }

    /// Forgets an earlier create of this logical ID that has no closing event, because the record names what it has made.
    fn end_begun(&mut self, stack: &str, row: &Row, recorded_at: Instant) {
        self.begun
            .retain(|_, begun| begun.stack != stack || begun.row.logical_id != row.logical_id || begun.seen_at > recorded_at);
    }
}

impl Unrecorded {
    /// Makes `row` the candidate's record, and notes where that is stored and that the resource was in a state at the time `at`.
    fn take_record(&mut self, stack: &str, row: &Row, record_at: RecordAt, at: Instant) {
        stack.clone_into(&mut self.stack);
        self.row = row.clone();
        self.record_at = Some(record_at);
        self.last_seen = LastSeen::InState;
        self.seen_at = self.seen_at.max(at);
    }
}

/// Returns the records of what the journal's finished creates and replacements have made, if they have properties.
pub fn records_in_journal(journal: &Journal) -> Vec<Row> {
    journal.finished().into_iter().map(|(_, row)| row).filter(|row| !row.properties.is_empty()).collect()
}

/// Returns all records of a state without their dependencies: its orphans, its doubtful resources and its rows.
pub fn records_in_version(state: &StateDoc) -> impl Iterator<Item = Row> {
    state.rolled_back().into_iter().map(|(_, row)| as_record(row)).chain(in_use(state))
}

/// The records of a state without its `orphans`.
fn in_use(state: &StateDoc) -> impl Iterator<Item = Row> {
    let doubtful = state.doubtful().map(|doubtful| doubtful.row.clone()).filter(|row| !row.properties.is_empty());
    doubtful.chain(state.rows()).map(as_record)
}

/// Returns the row as a plain record under its logical ID in the template.
/// It has no dependencies, because a logical ID can mean another resource today.
fn as_record(row: Row) -> Row {
    Row { logical_id: row.template_id().to_owned(), dependencies: Vec::new(), remnant: None, ..row }
}

/// Returns the IDs of the keys on which a resource depends, also through an alias.
/// It is for data whose key may be masked or unresolved in its record. `kms_rows` are the keys and aliases of `state`.
fn keys_depended_on(logical_id: &str, state: &StateDoc, kms_rows: &[Row]) -> BTreeSet<String> {
    let dependencies = state.row(logical_id).map(|row| row.dependencies).unwrap_or_default();
    let mut keys = BTreeSet::new();
    for row in kms_rows.iter().filter(|row| dependencies.contains(&row.logical_id)) {
        keys.extend(row.physical_id.as_deref().and_then(key_id).map(str::to_owned));
        keys.extend(alias_and_key(row).map(|(_, key)| key.to_owned()));
    }
    keys
}

/// The IDs and aliases of the keys that data names.
pub(super) fn keys_of(row: &Row) -> BTreeSet<String> {
    if !row.has_data() {
        return BTreeSet::new();
    }
    let named = row.properties.iter().flat_map(|(name, value)| key_texts(name, value));
    named.chain(row.observed_keys.iter().map(String::as_str)).filter_map(key_id).map(str::to_owned).collect()
}
