//! Says whether a teardown that holds a lock can still harm data that someone has just saved.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::kms::key_id;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Row, StackKey, text};

use super::PastData;
use crate::marks::key_name;
use crate::needs::{Cause, HowItStays, Links, Survivor, emptied_elsewhere, walk};
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind};
use crate::{Node, ResourceRecord, RunRecord, Status};

/// The data of one stack whose choices are written.
pub struct SavedData {
    pub stack: StackKey,
    pub nodes: Vec<Node>,
    pub(super) past: Vec<PastData>,
    pub(super) entries: Vec<Entry>,
    /// The IDs and aliases of its keys.
    pub(super) keys: BTreeSet<String>,
}

/// What the bucket shows of a teardown that holds a lock.
pub struct RunningTeardown {
    pub stack: StackKey,
    /// A teardown whose lock is closed starts no more deletes.
    pub is_open: bool,
    /// `None` until it has written its first plan. It may have read the marks before that.
    pub record: Option<RunRecord>,
    pub nodes: Vec<Node>,
    /// By their IDs in the run.
    pub entries: BTreeMap<String, Entry>,
}

impl SavedData {
    /// Collects saved leftovers together with the keys that they need.
    pub fn from_entries(stack: StackKey, entries: Vec<Entry>) -> SavedData {
        let needed = entries.iter().flat_map(|entry| &entry.facts.needs);
        let keys = needed.filter_map(|id| key_id(id)).map(str::to_owned).collect();
        SavedData { stack, nodes: Vec::new(), past: Vec::new(), entries, keys }
    }

    /// What the teardown can do to the data, for people. `None` if it leaves the data alone, and all that has to stay with it.
    pub fn threat(&self, teardown: &RunningTeardown) -> Option<String> {
        let ids = self.needed_in(teardown);
        let name = text::brief(&teardown.stack.stack, 150);
        let mut rows: Vec<&ResourceRecord> = Vec::new();
        let mut may_delete = !ids.is_empty() || self.log_groups().next().is_some();
        if let Some(record) = &teardown.record {
            rows.extend(ids.iter().filter_map(|id| record.resources.get(id)));
            rows.extend(record.traces.log_deletes.values().filter(|row| self.log_groups().any(|name| row.physical_id == name)));
            let mut groups = self.log_groups().filter_map(|name| record.traces.log_groups.get(name));
            let deletes_logs = record.run.options.delete_logs && groups.any(|group| group.kept.is_none());
            // Until its first delete, a run can begin again and decide otherwise.
            let is_undecided = !record.takes_effect() && !ids.is_empty();
            may_delete = deletes_logs || is_undecided || rows.iter().any(|row| row.status != Status::Retained);
        }
        if rows.iter().any(|row| row.status == Status::Deleted || row.is_being_deleted()) {
            return Some(format!("a teardown of {name} has already begun to delete or empty the data, or what it needs"));
        }
        (may_delete && teardown.is_open)
            .then(|| format!("a teardown of {name} may still delete or empty the data, or what it needs"))
    }

    /// The IDs of the teardown's resources that it would retain if it knew of the choice.
    fn needed_in(&self, RunningTeardown { stack, nodes, entries, .. }: &RunningTeardown) -> BTreeSet<String> {
        let is_in_same_place = stack.sibling(&self.stack.stack) == self.stack;
        let mut ids = BTreeSet::new();
        let mut survivors = Vec::new();
        for (n, node) in nodes.iter().enumerate() {
            // A nested stack has no identity in AWS.
            let is_own = is_in_same_place && self.nodes.iter().any(|saved| saved.id == node.id);
            if is_own || self.has(&Known::from_row(&node.row, &stack.region)) || self.has_key(&node.row) {
                ids.insert(node.id.clone());
                survivors.push(Survivor { node: n, cause: Cause::Request });
            }
        }
        let links = Links::among(nodes, &stack.region);
        for effect in [HowItStays::Fate, HowItStays::Retained] {
            ids.extend(walk(&links, &survivors, effect, |_| true).into_iter().map(|stay| nodes[stay.node].id.clone()));
        }
        for emptied in emptied_elsewhere(nodes, &stack.region) {
            if self.has(&Known::from_row(&emptied.store.row, &stack.region)) {
                ids.extend(emptied.handlers.iter().map(|handler| handler.id.clone()));
            }
        }
        for (id, entry) in entries.iter().filter(|(_, entry)| entry.kind != Kind::PendingDeletion) {
            if self.has(&Known::from_entry(entry, &stack.region)) || self.has_key(&entry.row()) {
                ids.insert(id.clone());
            }
        }
        ids
    }

    /// Says whether `other` may be one of the saved resources, by its name.
    /// Ebb deletes by name, so a record of an earlier resource with that name counts.
    fn has(&self, other: &Known<'_>) -> bool {
        let region = &self.stack.region;
        let recorded = self.rows().map(|row| Known::from_row(row, region));
        let listed = self.entries.iter().map(|entry| Known::from_entry(entry, region));
        recorded.chain(listed).any(|own| own.compare_names(other) != Sameness::Different)
    }

    /// Returns the records that the states and the history have of the data.
    fn rows(&self) -> impl Iterator<Item = &Row> {
        self.nodes.iter().chain(self.past.iter().map(|past| &past.node)).map(|node| &node.row)
    }

    /// Says whether the row is a key or an alias of the saved data.
    fn has_key(&self, row: &Row) -> bool {
        key_name(row).is_some_and(|name| self.keys.contains(name))
    }

    /// Returns the names of the saved log groups. `deleteLogs` deletes a group without a record of it.
    fn log_groups(&self) -> impl Iterator<Item = &str> {
        let rows = self.rows().filter(|row| row.resource_type == LOG_GROUP);
        let entries = self.entries.iter().filter(|entry| entry.resource_type == LOG_GROUP);
        rows.filter_map(|row| row.physical_id.as_deref()).chain(entries.map(|entry| entry.physical_id.as_str()))
    }
}
