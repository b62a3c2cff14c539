//! With `deleteLogs`: deletes the log groups that AWS made for deleted resources, after all resources are settled. The groups
//! have a graph of their own, because no state records them. The rules of a wave are the same.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Instant, ResourceId};

use super::{PlanContext, PlanState, blocked, bound, frontier, results, tasks};
use crate::critical_path::CriticalPath;
use crate::log_groups::made_by_aws::LogFate;
use crate::stored::record::{Answer, LogGroup, PlanNext, WhyLogsStay};
use crate::{Graph, Node, ResourceRecord, RunRecord, Status, Task, TaskResult};

/// Chooses the log groups to delete and plans their next wave, when no resource is left to delete. Answers `Finish` if there is
/// none, and in a dry run. `results` are those of the step `asked`.
pub(super) fn advance(record: &mut RunRecord, asked: u64, results: &[TaskResult], context: PlanContext) -> Answer {
    let finish = Answer { next: PlanNext::Finish, seconds: 0 };
    if record.run_error.is_none() {
        keep_unplanned(record);
        choose_groups(record);
    }
    if record.run.dry_run {
        return finish;
    }
    let Some(graph) = graph(record) else { return finish };
    let critical_path = CriticalPath::from_graph(&graph);
    let mut deletes = std::mem::take(&mut record.traces.log_deletes);
    let mut state = PlanState::new(record, &mut deletes, &graph, &critical_path);
    // The run has deleted resources, so a protected group is skipped and does not refuse the run.
    state.has_deleted = true;
    let in_progress = results::apply(&mut state, asked, results);
    blocked::deadlines(&mut state, in_progress);
    let answer = match state.record.run_error {
        Some(_) => frontier::end(&mut state, context),
        None => frontier::choose(&mut state, context),
    };
    record.traces.log_deletes = deletes;
    answer
}

/// Retains the log groups that a bound run would delete, but its plan does not.
/// A group that has become free since the plan stays, and is listed. No state records it, so the stack can still go.
fn keep_unplanned(record: &mut RunRecord) {
    let mut unplanned: BTreeSet<String> = BTreeSet::new();
    for (name, group) in &record.traces.log_groups {
        if group.fate(record) == LogFate::Delete && !bound::allows_log_delete(record, &LogGroup::task_id(&record.run, name)) {
            unplanned.insert(name.clone());
        }
    }
    record.traces.retain_logs(&WhyLogsStay::NotPlanned, |name| unplanned.contains(name));
}

/// Adds the groups that are to be deleted, and withdraws those that another stack has begun to use while they waited.
fn choose_groups(record: &mut RunRecord) {
    let groups = record.traces.log_groups.iter().filter(|(_, group)| group.fate(record) == LogFate::Delete);
    let waiting =
        |name: &String| ResourceRecord { resource_type: LOG_GROUP.into(), physical_id: name.clone(), ..Default::default() };
    let mut chosen: BTreeMap<_, _> = groups.map(|(name, _)| (LogGroup::task_id(&record.run, name), waiting(name))).collect();
    for (id, delete) in std::mem::take(&mut record.traces.log_deletes) {
        if chosen.contains_key(&id) || delete.status != Status::Waiting {
            chosen.insert(id, delete);
        }
    }
    // The worker would take a resource of the state with such an ID for the group.
    chosen.retain(|id, _| !record.resources.contains_key(id));
    record.traces.log_deletes = chosen;
}

/// Builds the graph of the log groups that the run deletes, or returns `None` if there is no group to delete.
fn graph(record: &RunRecord) -> Option<Graph> {
    let node = |id: &String| Some(Node::new(&record.run.stack, LogGroup::row(&record.run, ResourceId::parse(id)?.logical_id)?));
    let nodes: Vec<Node> = record.traces.log_deletes.keys().filter_map(node).collect();
    if nodes.is_empty() { None } else { Graph::build(nodes).ok() }
}

/// The tasks of the groups that are in flight.
pub(super) fn in_flight(record: &RunRecord) -> Vec<Task> {
    let Some(graph) = graph(record) else { return Vec::new() };
    let tasks = tasks::in_flight(record, &record.traces.log_deletes, &graph, &CriticalPath::from_graph(&graph));
    // AWS makes a group after the deployment, so its age does not show that it is another one.
    tasks.into_iter().map(|task| Task { deployed_at: Instant::EPOCH, ..task }).collect()
}

/// Whether the step `next` begins the delete of a group.
pub fn begins_log_delete(record: &RunRecord, next: &RunRecord) -> bool {
    let was_waiting = |id| record.traces.log_deletes.get(id).is_none_or(|delete| delete.status == Status::Waiting);
    next.traces.log_deletes.iter().any(|(id, delete)| delete.status == Status::InFlight && was_waiting(id))
}
