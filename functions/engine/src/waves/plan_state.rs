//! Holds the data of a plan.

use std::collections::BTreeMap;
use std::time::Duration;

use derive_more::{Deref, DerefMut};
use ebb_model::Instant;
use ebb_model::provider::blockers::LONGEST_WAIT;

use crate::critical_path::CriticalPath;
use crate::retention::indexed_run::IndexedRun;
use crate::{Graph, ResourceRecord, RunRecord, Status};

#[derive(Deref, DerefMut)]
pub(super) struct PlanState<'a> {
    #[deref]
    #[deref_mut]
    indexed: IndexedRun<'a>,
    pub(super) critical_path: &'a CriticalPath,
    /// Says whether an earlier plan recorded a deleted resource. The state does not have it any more, so the graph does not,
    /// either.
    pub(super) has_deleted: bool,
    /// Says when the last deleted resource ended, or is `EPOCH` if there is none.
    pub(super) last_deleted_at: Instant,
}

impl<'a> PlanState<'a> {
    /// Indexes the `resources` by node. The caller has taken them out of `record`.
    pub(super) fn new(
        record: &'a mut RunRecord,
        resources: &'a mut BTreeMap<String, ResourceRecord>,
        graph: &'a Graph,
        critical_path: &'a CriticalPath,
    ) -> Self {
        let has_deleted = resources.values().any(|row| row.status == Status::Deleted && row.delete.started_at.is_set());
        let deleted = resources.values().filter(|row| row.status == Status::Deleted);
        let last_deleted_at = deleted.map(|row| row.delete.ended_at).max().unwrap_or(Instant::EPOCH);
        PlanState { indexed: IndexedRun::new(record, resources, graph), critical_path, has_deleted, last_deleted_at }
    }

    /// Returns how long the delete of `node` may take before it counts as failed.
    pub(super) fn timeout(&self, node: usize) -> Duration {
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

    /// Returns the last resource whose end the delete of `node` had to wait for.
    pub(super) fn last_before(&self, node: usize) -> Option<usize> {
        // A nested stack has no delete, but it waited for its resources.
        let was_worked_on = |row: &ResourceRecord| row.delete.started_at.is_set() || row.waited_for.is_some();
        let ended = |by: usize| Some((self.row(by).filter(|row| was_worked_on(row))?.delete.ended_at, by));
        self.graph.earlier(node).filter_map(ended).max().map(|(_, by)| by)
    }
}
