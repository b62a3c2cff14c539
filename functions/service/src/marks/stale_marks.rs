//! Removes from marks the resources that do not exist any more. Only the worker can ask AWS, so the first wave of a run does
//! that.
//!
//! For example, a key stays because its mark lists a retained table, and someone has since deleted the table by hand. The first
//! wave finds the table gone. The planner removes it from the mark, and the run begins again, which is safe because nothing is
//! deleted yet. This time it deletes the key. A choice ends in the same way, if AWS dates the resource after it.

use std::collections::BTreeSet;

use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::marks::{key_marks, some_to_ask};
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::stored::record::Existence;
use ebb_engine::{Fate, Graph, Node, ResourceRecord, Retention, RunRecord, Status, Task, TaskMode};
use ebb_model::{Bucket, Clock, Code, Result, Scope};
use ebb_store::{marks, try_at_once};

/// A run checks at most this many marked resources, and this many marks of each, because the paths of the marks have to fit into
/// the payload of a wave.
const MOST_RESOURCES: usize = 10;
const MOST_MARKS: usize = 6;

/// Says whether Ebb checks the marks of this resource when they protect it from `deleteRetained`. It does so only for keys,
/// aliases and secrets. A secret's policy and rotation stay for the same database as the secret, so its answer counts for them,
/// too.
fn is_asked_for(node: &Node) -> bool {
    node.row.resource_type.starts_with("AWS::KMS::") || node.row.resource_type == "AWS::SecretsManager::Secret"
}

/// Says whether the resource is retained, or stays in the state because a leftover is in it.
fn stays(row: &ResourceRecord) -> bool {
    row.is_retained() || row.status == Status::Blocked
}

/// Returns the paths of the marks that can say that something needs the resource. For a leftover key, they come from its entry in
/// the list, which also remembers its deleted aliases.
fn paths(record: &RunRecord, graph: &Graph, node: &Node) -> Vec<String> {
    let key_paths = record.traces.listed.entries.get(&node.id).map_or_else(|| key_marks(graph, node), ChosenLeftovers::key_marks);
    MarkPaths::in_run(&record.run).all_for(node).into_iter().chain(key_paths).collect()
}

/// Chooses the resources for which the first wave asks AWS whether the holders in their marks still exist. It chooses among those
/// in `marked`, and those that a mark protects from `deleteRetained`.
pub(crate) async fn ask(bucket: &dyn Bucket, record: &mut RunRecord, graph: &Graph, marked: &[String]) -> Result<()> {
    let (run, mut due) = (&record.run, Vec::new());
    for node in graph.nodes().iter().filter(|node| is_asked_for(node) || marked.contains(&node.id)) {
        let mut is_due = marked.contains(&node.id);
        if matches!(node.fate, Fate::Retain(Retention::Spared(_))) {
            let holders = marks::holders(bucket, &MarkPaths::in_run(run).resource(node)).await?;
            is_due = holders.iter().any(|holder| holder.may_end_in(run));
        }
        if is_due && record.resources.get(&node.id).is_some_and(stays) {
            due.push(node);
        }
    }
    // The limit does not apply to resources that stay for a choice, because a teardown must retain the same ones as its plan.
    let chosen = graph.nodes().iter().filter(|node| node.may_be_newer_than_choice());
    for node in some_to_ask(due, MOST_RESOURCES, run, |node| &node.id).into_iter().chain(chosen) {
        record.resources.entry(node.id.clone()).and_modify(|row| row.stay.existence = Some(Existence::NotAsked));
    }
    Ok(())
}

/// Tells the tasks of the first wave which marks to read.
pub(crate) fn add_marks(tasks: &mut [Task], record: &RunRecord, graph: &Graph) {
    match record.run.scope() {
        Scope::Stack => add_marks_of_states(tasks, record, graph),
        Scope::Leftovers => add_marks_of_leftovers(tasks, record, graph),
    }
}

fn add_marks_of_states(tasks: &mut [Task], record: &RunRecord, graph: &Graph) {
    // Ask only in the first wave. A dry run removes no holder that is gone, so it would find that again after each restart.
    for task in tasks.iter_mut().filter(|task| record.wave == 1 && task.retained_check().is_some()) {
        let is_chosen = |node: &Node| node.fate.is_retained_by_request() && record.traces.marked.contains(&node.id);
        let may_be_marked = |node: &Node| is_asked_for(node) || node.fate.is_deleted() || is_chosen(node);
        if let Some(node) = graph.nodes().iter().find(|node| node.id == task.id && may_be_marked(node)) {
            set_marks(task, paths(record, graph, node).into_iter().take(MOST_MARKS).collect());
        }
    }
}

/// Adds marks only to the tasks of leftovers that a mark may retain. It skips a leftover that a state needs, because that one
/// stays whatever its marks say.
fn add_marks_of_leftovers(tasks: &mut [Task], record: &RunRecord, graph: &Graph) {
    let is_retained =
        |id: &str| record.resources.get(id).is_some_and(|row| row.has_reason(Code::StillNeeded) && !row.stay.needs_outside);
    let asking = tasks.iter_mut().filter(|task| record.step == 1 && task.retained_check().is_some() && is_retained(&task.id));
    let marked = asking.filter_map(|task| {
        let paths = paths(record, graph, graph.nodes().iter().find(|node| node.id == task.id)?).into_iter();
        let paths: Vec<String> = paths.filter(|path| record.traces.listed.marks.contains(path)).take(MOST_MARKS).collect();
        (!paths.is_empty()).then_some((task, paths))
    });
    for (task, paths) in some_to_ask(marked.collect(), MOST_RESOURCES, &record.run, |(task, _)| &task.id) {
        set_marks(task, paths);
    }
}

fn set_marks(task: &mut Task, paths: Vec<String>) {
    if let TaskMode::CheckRetained(check) = &mut task.mode {
        check.marks = paths;
    }
}

/// Removes what is `gone` from the marks of the run's retained resources. A dry run writes nothing.
pub(crate) async fn remove(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph, gone: &Gone) -> Result<()> {
    let is_marked = |node: &&Node| !record.run.dry_run && record.resources.get(&node.id).is_some_and(stays);
    let all: BTreeSet<String> = graph.nodes().iter().filter(is_marked).flat_map(|node| paths(record, graph, node)).collect();
    let changes: Vec<_> = all.iter().map(|path| remove_from(bucket, clock, path, gone)).collect();
    try_at_once(changes).await.map(drop)
}

async fn remove_from(bucket: &dyn Bucket, clock: &dyn Clock, path: &str, gone: &Gone) -> Result<()> {
    marks::change(bucket, clock, path, |mark| mark.holders.retain(|holder| !gone.contains(holder))).await
}
