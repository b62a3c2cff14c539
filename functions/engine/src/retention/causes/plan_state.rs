//! Holds the data of a plan: the run record, with its resources by node, which is faster than by id.

use std::collections::BTreeMap;

use ebb_model::Reason;
use ebb_model::provider::blockers::LONGEST_WAIT;

use crate::critical_path::CriticalPath;
use crate::needs::Links;
use crate::{Graph, ResourceRecord, RunRecord, Status};

/// Holds the run record and the graph while the planner changes the statuses of resources.
pub(crate) struct PlanState<'a> {
    /// This is the run record without its resources, which are in `rows`.
    pub(crate) record: &'a mut RunRecord,
    pub(crate) graph: &'a Graph,
    pub(crate) links: Links<'a>,
    pub(crate) critical_path: &'a CriticalPath,
    /// Says whether an earlier plan recorded a deleted resource. The state does not have it any more, so the graph does not,
    /// either.
    pub(crate) has_deleted: bool,
    /// Says when the last deleted resource ended, or is 0 if there is none.
    pub(crate) last_deleted_at: ebb_model::Millis,
    rows: Vec<Option<&'a mut ResourceRecord>>,
}

impl<'a> PlanState<'a> {
    /// Indexes the `resources` by node. The caller has taken them out of `record`.
    pub(crate) fn new(
        record: &'a mut RunRecord,
        resources: &'a mut BTreeMap<String, ResourceRecord>,
        graph: &'a Graph,
        critical_path: &'a CriticalPath,
    ) -> Self {
        let has_deleted = resources.values().any(|row| row.status == Status::Deleted && row.delete.started_at > 0);
        let deleted = resources.values().filter(|row| row.status == Status::Deleted);
        let last_deleted_at = deleted.map(|row| row.delete.ended_at).max().unwrap_or(0);
        let links = Links::from_graph(graph, &record.run.region);
        PlanState { record, graph, links, critical_path, has_deleted, last_deleted_at, rows: graph.by_node(resources) }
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

    /// Returns how long the delete of `node` may take before it counts as failed.
    pub(crate) fn timeout(&self, node: usize) -> ebb_model::Millis {
        let resource_type = &self.graph.nodes()[node].row.resource_type;
        let given = &self.record.run.options.resource_timeout;
        let is_in_use =
            self.row(node).and_then(|row| row.delete.callback_context.error.as_ref()).is_some_and(|error| error.in_use);
        let timeout = |own| if is_in_use { given.while_in_use(resource_type, own) } else { given.for_type(resource_type, own) };
        let own = timeout(self.critical_path.timeout(node));
        // A delete that has waited for blockers gets the time of that wait on top of its own.
        let has_waited =
            self.row(node).and_then(|row| row.delete.callback_context.blockers.as_ref()).is_some_and(|done| done.waited);
        if has_waited { own + timeout(LONGEST_WAIT) } else { own }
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

    /// Returns the last resource whose end the delete of `node` had to wait for.
    pub(crate) fn last_before(&self, node: usize) -> Option<usize> {
        // A nested stack has no delete, but it waited for its resources.
        let was_worked_on = |row: &ResourceRecord| row.delete.started_at > 0 || row.waited_for.is_some();
        let ended = |by: usize| Some((self.row(by).filter(|row| was_worked_on(row))?.delete.ended_at, by));
        self.graph.earlier(node).filter_map(ended).max().map(|(_, by)| by)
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
}
