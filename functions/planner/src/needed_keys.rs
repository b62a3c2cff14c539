//! Keeps a KMS key for the data of another stack. When that stack's state is deleted, nothing shows any more that its final
//! snapshots and retained resources need the key. So its teardown writes an object, and the teardown of the key's stack reads it.

use ebb_core::base::text;
use ebb_core::cdkd::keys::needed_key;
use ebb_core::stays::rule;
use ebb_core::{Bucket, Graph, Put, Result, RunRecord, When};
use ebb_store::{at_once, try_at_once};

/// Writes which keys the run's data needs.
pub(crate) async fn write(bucket: &dyn Bucket, next: &RunRecord, graph: &Graph) -> Result<()> {
    let writes = rule::needed_keys(next, graph).into_iter().map(|(id, why)| async move {
        bucket.put(&needed_key(&id), Put { content_type: "text/plain", ..Put::json(why) }, When::Always).await
    });
    Ok(try_at_once(writes).await.map(drop)?)
}

/// Retains the run's keys that the data of earlier teardowns needs.
pub(crate) async fn keep(bucket: &dyn Bucket, record: &mut RunRecord, graph: &Graph) -> Result<()> {
    let keys: Vec<_> = rule::own_keys(graph).into_iter().map(|(node, id)| (node, needed_key(id))).collect();
    let reads: Vec<_> = keys.iter().map(|(_, path)| bucket.get(path)).collect();
    let objects = at_once(reads).await;
    for ((node, path), object) in keys.iter().zip(objects) {
        if let Some(object) = object? {
            let why = format!("{} (see {path})", text::cut(&String::from_utf8_lossy(&object.body), 400));
            rule::keep_key(&mut record.resources, &node.id, &why, record.at);
        }
    }
    Ok(())
}
