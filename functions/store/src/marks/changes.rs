//! Writes the [changes](ebb_engine::marks::changes) that the engine lists for the marks.

use std::collections::BTreeSet;

use ebb_engine::marks::changes::{self, MarkStep, Retained, StoredMarks};
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::{Graph, RunRecord};
use ebb_model::id::nesting;
use ebb_model::{Bucket, Clock, Result, StackKey};

use crate::cdkd::detach;
use crate::{marks, try_at_once};

/// Writes one step after the other, and each mark of a step once.
pub async fn write(bucket: &dyn Bucket, clock: &dyn Clock, steps: Vec<MarkStep<'_>>) -> Result<()> {
    for MarkStep(by_path) in &steps {
        let mut writes = Vec::new();
        for (path, changes) in by_path {
            writes.push(marks::change(bucket, clock, path, |mark| changes.iter().for_each(|change| change.apply(mark))));
        }
        try_at_once(writes).await?;
    }
    Ok(())
}

/// Marks what a teardown retains by request, and what it retains for the data of other resources.
pub async fn write_retained(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let retained = Retained::new(record, graph);
    let stored = read(bucket, retained.paths_to_read()).await?;
    write(bucket, clock, retained.steps(&stored)).await
}

/// Ends the choices and needs for what a teardown has deleted. A nested stack has one mark for all its lives, so that stays while an
/// earlier life exists as a stack of its own.
pub async fn end_after_deletes(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let (run, paths) = (&record.run, MarkPaths::in_run(&record.run));
    let mut by_name = Vec::new();
    by_name.extend(nesting::split_nested(&run.stack).map(|(parent, id)| (format!("{parent}/{id}"), run.stack.clone())));
    for node in graph.nodes().iter().filter(|node| node.row.is_nested_stack()) {
        by_name.push((node.id.clone(), nesting::nested_name(&node.stack, &node.row.logical_id)));
    }
    let mut steps = changes::after_deletes(record, graph);
    for MarkStep(by_path) in &mut steps {
        for (id, nested) in &by_name {
            let path = paths.by_id(id);
            if by_path.contains_key(&path) && has_moved(bucket, run.key().sibling(nested)).await? {
                by_path.remove(&path);
            }
        }
    }
    write(bucket, clock, steps).await
}

/// Says whether an earlier life of this nested stack, or of one around it, is a stack of its own now.
async fn has_moved(bucket: &dyn Bucket, mut key: StackKey) -> Result<bool> {
    while let Some((parent, _)) = nesting::split_nested(&key.stack) {
        if !detach::moved_from(bucket, &key).await?.is_empty() {
            return Ok(true);
        }
        key = key.sibling(parent);
    }
    Ok(false)
}

/// Removes from the marks the entries whose data a run for leftovers has deleted, or has found gone.
pub async fn end_for_leftovers(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
    let stored = read(bucket, changes::paths_of_gone_leftovers(record)).await?;
    write(bucket, clock, changes::after_leftovers(record, &stored)).await
}

async fn read(bucket: &dyn Bucket, paths: BTreeSet<String>) -> Result<StoredMarks> {
    let holders = try_at_once(Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)))).await?;
    Ok(paths.into_iter().zip(holders).collect())
}
