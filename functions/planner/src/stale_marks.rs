//! Removes from marks the resources that do not exist any more. Only the worker can ask AWS, so the first wave of a run does
//! that.
//!
//! For example, a key stays because its mark lists a retained table, and someone has since deleted the table by hand. The first
//! wave finds the table gone. The planner removes it from the mark, and the run begins again, which is safe because nothing is
//! deleted yet. This time it deletes the key.

use ebb_core::cdkd::keys::needed_key;
use ebb_core::record::Existence;
use ebb_core::record::mark::Gone;
use ebb_core::stays::rule::own_keys;
use ebb_core::{Bucket, Fate, Graph, Node, ResourceRecord, Result, Retention, Run, RunRecord, Status, Task, TaskMode};
use ebb_store::{marks, retained, try_at_once};

/// For how many resources a run asks, and in how many marks of each. Their keys have to fit into the payload of a wave.
const MOST_RESOURCES: usize = 10;
const MOST_MARKS: usize = 6;

/// Only keys and secrets are asked about. A secret's policy and rotation stay as long as the database that needs the secret, so
/// the answer for the secret counts for them, too.
fn is_asked_for(node: &Node) -> bool {
    ebb_types::is_kms_key(&node.row.resource_type) || node.row.resource_type == "AWS::SecretsManager::Secret"
}

/// It is retained, or stays in the state because a leftover is in it.
fn stays(row: &ResourceRecord) -> bool {
    row.is_retained() || row.status == Status::Blocked
}

fn paths(run: &Run, graph: &Graph, node: &Node) -> Vec<String> {
    let needed = own_keys(graph).into_iter().filter(|(key, _)| key.id == node.id).map(|(_, name)| needed_key(name));
    retained::keys_of(run, node).into_iter().chain(needed).collect()
}

/// Lets the first wave ask about what the marks of `marked` list, and about what a mark protects from `deleteRetained`.
pub(crate) async fn ask(bucket: &dyn Bucket, record: &mut RunRecord, graph: &Graph, marked: &[String]) -> Result<()> {
    let (run, mut asked) = (&record.run, 0);
    for node in graph.nodes().iter().filter(|node| is_asked_for(node) || marked.contains(&node.id)) {
        let mut is_due = marked.contains(&node.id);
        if matches!(node.fate, Fate::Retain(Retention::Spared(_))) {
            let holders = marks::holders(bucket, &retained::key_of(run, node)).await?;
            is_due = holders.iter().any(|holder| holder.can_be_asked(&run.region));
        }
        if let Some(row) = record.resources.get_mut(&node.id).filter(|row| is_due && stays(row) && asked < MOST_RESOURCES) {
            row.existence = Some(Existence::NotAsked);
            asked += 1;
        }
    }
    Ok(())
}

/// Tells the tasks of that wave which marks to read.
pub(crate) fn add_marks(tasks: &mut [Task], run: &Run, graph: &Graph) {
    for task in tasks.iter_mut().filter(|task| task.mode == TaskMode::CheckRetained) {
        let may_be_marked = |node: &Node| is_asked_for(node) || node.fate.is_deleted();
        if let Some(node) = graph.nodes().iter().find(|node| node.id == task.id && may_be_marked(node)) {
            task.marks = paths(run, graph, node).into_iter().take(MOST_MARKS).collect();
        }
    }
}

/// Removes what is `gone` from the marks of the run's retained resources. A dry run writes nothing.
pub(crate) async fn remove(bucket: &dyn Bucket, record: &RunRecord, graph: &Graph, gone: &Gone) -> Result<()> {
    let is_marked = |node: &&Node| !record.run.dry_run && record.resources.get(&node.id).is_some_and(stays);
    let all: Vec<String> = graph.nodes().iter().filter(is_marked).flat_map(|node| paths(&record.run, graph, node)).collect();
    let changes: Vec<_> = all.iter().map(|path| remove_from(bucket, path, gone)).collect();
    try_at_once(changes).await.map(drop)
}

async fn remove_from(bucket: &dyn Bucket, path: &str, gone: &Gone) -> Result<()> {
    marks::change(bucket, path, |mark| mark.holders.retain(|holder| !gone.contains(holder))).await
}
