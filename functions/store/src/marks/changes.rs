//! Writes the [changes](ebb_engine::marks::changes) that the engine lists for the marks.

use std::collections::BTreeSet;

use ebb_engine::marks::changes::{self, MarkStep, Retained, StoredMarks};
use ebb_engine::{Graph, RunRecord};
use ebb_model::{Bucket, Clock, Result};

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

/// Removes from the marks the entries whose data a run for leftovers has deleted, or has found gone.
pub async fn end_for_leftovers(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
    let stored = read(bucket, changes::paths_of_gone_leftovers(record)).await?;
    write(bucket, clock, changes::after_leftovers(record, &stored)).await
}

async fn read(bucket: &dyn Bucket, paths: BTreeSet<String>) -> Result<StoredMarks> {
    let holders = try_at_once(Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)))).await?;
    Ok(paths.into_iter().zip(holders).collect())
}
