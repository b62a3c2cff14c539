//! The tasks for the workers: those of a wave, and after a stop those that look for resources without a result.

use std::collections::BTreeMap;

use ebb_model::CallbackContext;
use ebb_model::cdkd::kms::can_encrypt;

use super::{bound, cloudformation, contents, databases, frontier, log_deletes, parents, surroundings};
use crate::critical_path::CriticalPath;
use crate::needs::{Links, asks_for_copies, staying_records};
use crate::retention::origin::admitted_by_template;
use crate::stored::record::DeleteRecord;
use crate::{Graph, ResourceRecord, RetainedCheck, RunRecord, Task, TaskMode};

/// As many as can run at the same time, because the closed lock expires after five minutes. Other resources stay in the state.
const MAX_CHECKS: usize = 40;

/// The deletes that have begun and not ended, as tasks that read whether the resources still exist.
pub fn existence_checks(record: &RunRecord) -> Vec<Task> {
    let check = |(id, row): (&String, &ResourceRecord)| Task {
        // For some settings, Ebb then reads the value first, which shows whether they still exist.
        parent_stays: true,
        mode: TaskMode::CheckExists,
        ..task(record, id, row)
    };
    record.resources.iter().filter(|(_, row)| row.is_being_deleted()).map(check).take(MAX_CHECKS).collect()
}

/// The tasks of the wave that is in flight, the longest remaining path first. A repeated request gets the same ones.
pub fn tasks(record: &RunRecord, graph: &Graph, critical_path: &CriticalPath) -> Vec<Task> {
    [
        in_flight(record, &record.resources, graph, critical_path),
        log_deletes::in_flight(record),
        super::candidates::in_flight(record),
    ]
    .concat()
}

/// Whether the tasks are checks of which several read the same list, as those of an API and of its stage do.
pub fn share_reads(tasks: &[Task]) -> bool {
    let sharing = tasks
        .iter()
        .filter(|task| task.asks_for_key_use || task.asks_for_copies || ebb_catalog::find(&task.resource_type).shares_reads);
    tasks.iter().all(Task::is_preflight) && sharing.count() > 1
}

/// Builds the task of each node in the current wave, the longest remaining path first. `rows` are those of the graph's nodes.
pub(super) fn in_flight(
    record: &RunRecord,
    rows: &BTreeMap<String, ResourceRecord>,
    graph: &Graph,
    critical_path: &CriticalPath,
) -> Vec<Task> {
    let rows = graph.by_node(rows);
    let in_flight = |&n: &usize| rows[n].is_some_and(ResourceRecord::is_in_wave);
    let mut wave: Vec<usize> = (0..rows.len()).filter(in_flight).collect();
    critical_path.sort(&mut wave);
    let links = Links::from_graph(graph, &record.run.region);
    let has_checks = rows.iter().flatten().any(|row| row.check.is_in_flight);
    let about_stack = if has_checks { cloudformation::about_stack(record, graph, &links, |n| rows[n]) } else { None };
    let tasks = wave.iter().filter_map(|&n| {
        let row = rows[n]?;
        let entry = record.traces.listed.entries.get(&graph.nodes()[n].id);
        let probe = entry.and_then(|entry| entry.probe());
        let is_of_copies = probe.is_some() && entry.is_some_and(|entry| entry.is_copy());
        let stack_question = about_stack
            .as_ref()
            .filter(|(asker, _)| *asker == n && row.check.is_in_flight)
            .map(|(_, store)| Box::new(store.clone()));
        Some(Task {
            parent_stays: parents::parent_stays(graph, &rows, n),
            mode: match row.check.is_in_flight {
                _ if row.status.is_settled() => TaskMode::CheckRetained(RetainedCheck { marks: Vec::new(), probe }),
                true => TaskMode::Check,
                false if frontier::needs_check(record, row) => TaskMode::CheckAndDelete,
                false => TaskMode::Delete,
            },
            // Later, the graph lacks what is deleted, and the delete itself finds what others have put into the container.
            own_contents: if row.check.is_in_flight { contents::own_contents(graph, n) } else { None },
            protection_stays: bound::protection_stays(record, row),
            whole_goes: surroundings::whole_goes(graph, &rows, n),
            own_workloads: surroundings::own_workloads(record, graph, &wave, n),
            snapshots: if row.check.is_in_flight { databases::snapshots(graph, &rows, n) } else { 0 },
            callback_context: CallbackContext {
                started_cluster: databases::started_cluster(record, &graph.nodes()[n]),
                ..row.delete.callback_context.clone()
            },
            own_since: row.check.own_since,
            needs_proof: row.check.needs_proof,
            made: record.traces.made.get(&graph.nodes()[n].id).copied().filter(|_| row.check.needs_proof),
            admitted: admitted_by_template(&record.run, graph.nodes(), &links, n),
            staying_records: staying_records(record, &links, &rows, n),
            asks_for_copies: is_of_copies
                || (row.check.is_in_flight || row.status.is_settled()) && asks_for_copies(record, &links, n),
            asks_for_key_use: row.check.is_in_flight && can_encrypt(&graph.nodes()[n].row),
            owner: cloudformation::question(record, graph, &links, &rows, n, stack_question.is_some()),
            stack_question,
            may_empty: cloudformation::may_empty(&record.run, graph, &links, |n| rows[n], n),
            max_wait: row.delete.max_wait,
            ..task(record, &graph.nodes()[n].id, row)
        })
    });
    tasks.collect()
}

/// Returns a check task with what the record knows of the resource, but nothing that needs the graph.
fn task(record: &RunRecord, id: &str, row: &ResourceRecord) -> Task {
    let ResourceRecord { resource_type, delete: DeleteRecord { started_at, callback_context, own_entries_only, .. }, .. } =
        row.clone();
    let &RunRecord { step, deployed_at, .. } = record;
    Task {
        id: id.to_owned(),
        resource_type,
        step,
        started_at,
        deployed_at,
        own_entries_only,
        callback_context,
        ..Task::default()
    }
}
