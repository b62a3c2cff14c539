//! Holds the run record with its resources by node, which is faster than by id.

use std::collections::BTreeMap;

use ebb_model::{Code, Reason, Scope};

use crate::needs::Links;
use crate::{Graph, ResourceRecord, RunRecord, Status};

/// Holds the run record and the graph while the planner changes the statuses of resources.
pub(crate) struct IndexedRun<'a> {
    /// This is the run record without its resources, which are in `rows`.
    pub(crate) record: &'a mut RunRecord,
    pub(crate) scope: Scope,
    pub(crate) graph: &'a Graph,
    pub(crate) links: Links<'a>,
    rows: Vec<Option<&'a mut ResourceRecord>>,
}

impl<'a> IndexedRun<'a> {
    /// Indexes the `resources` by node. The caller has taken them out of `record`.
    pub(crate) fn new(record: &'a mut RunRecord, resources: &'a mut BTreeMap<String, ResourceRecord>, graph: &'a Graph) -> Self {
        let links = Links::from_graph(graph, &record.run.region);
        IndexedRun { scope: record.run.scope(), record, graph, links, rows: graph.by_node(resources) }
    }

    /// Lets `work` read and change the record by node.
    pub(crate) fn with<T>(record: &mut RunRecord, graph: &Graph, work: impl FnOnce(&mut IndexedRun<'_>) -> T) -> T {
        let mut resources = std::mem::take(&mut record.resources);
        let done = work(&mut IndexedRun::new(record, &mut resources, graph));
        record.resources = resources;
        done
    }

    /// Returns the `stack/LogicalId` of a node.
    pub(crate) fn id(&self, node: usize) -> &'a str {
        &self.graph.nodes()[node].id
    }

    /// Returns the record of a node, or `None` if the resource does not belong to this run.
    pub(crate) fn row(&self, node: usize) -> Option<&ResourceRecord> {
        self.rows[node].as_deref()
    }

    pub(crate) fn row_mut(&mut self, node: usize) -> Option<&mut ResourceRecord> {
        self.rows[node].as_deref_mut()
    }

    pub(crate) fn status(&self, node: usize) -> Option<Status> {
        self.row(node).map(|row| row.status)
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = (usize, &ResourceRecord)> {
        self.rows.iter().enumerate().filter_map(|(node, row)| Some((node, row.as_deref()?)))
    }

    pub(crate) fn with_status(&self, status: Status) -> impl Iterator<Item = (usize, &ResourceRecord)> {
        self.rows().filter(move |(_, row)| row.status == status)
    }

    /// Gives a resource a new status. An illegal change is a bug in Ebb and stops the run.
    pub(crate) fn set(&mut self, node: usize, to: Status) {
        let (at, id) = (self.record.at, self.id(node));
        let Some(row) = self.row_mut(node) else { return };
        let changed = row.change(to, at);
        self.record.stop_if_illegal(id, changed);
    }

    /// Notes in the record of `node` which resource it has waited for, or stays for.
    pub(crate) fn waited_for(&mut self, node: usize, by: Option<usize>) {
        let by = by.map(|by| self.id(by).to_owned());
        if let Some(row) = self.row_mut(node) {
            row.waited_for = by;
        }
    }

    /// Gives a resource its final status, with the reason and the message. An illegal change stops the run.
    pub(crate) fn settle(&mut self, node: usize, to: Status, reason: impl Into<Reason>, message: impl AsRef<str>) {
        let Some(row) = self.rows[node].as_deref_mut() else { return };
        let changed = row.settle(to, reason.into(), message.as_ref(), self.record.at);
        self.record.stop_if_illegal(&self.graph.nodes()[node].id, changed);
    }

    /// Does what `settle` does for a resource whose preflight check may be in flight. The result of that check does not count.
    pub(crate) fn settle_open(&mut self, node: usize, to: Status, code: Code, why: &str) {
        let Some(row) = self.rows[node].as_deref_mut() else { return };
        let changed = row.settle_open(to, code, why, self.record.at);
        self.record.stop_if_illegal(&self.graph.nodes()[node].id, changed);
    }

    /// Forgets all that the run has decided about a resource.
    pub(crate) fn reopen(&mut self, node: usize) {
        let Some(row) = self.rows[node].as_deref_mut() else { return };
        let changed = row.reopen();
        self.record.stop_if_illegal(&self.graph.nodes()[node].id, changed);
    }

    /// Says whether no delete of the resource has begun, and nothing has settled it.
    pub(crate) fn is_open(&self, node: usize) -> bool {
        self.row(node).is_some_and(ResourceRecord::is_open)
    }

    pub(crate) fn is_retained(&self, node: usize) -> bool {
        self.row(node).is_some_and(ResourceRecord::is_retained)
    }

    /// Says whether a neighbour records the resource, as far as is known.
    pub(crate) fn is_shared(&self, node: usize) -> bool {
        self.row(node).is_some_and(|row| row.stay.shared.is_some())
    }
}
