//! The object of an index. An index only saves reads, so nothing that goes wrong with it is an error.

use bytes::Bytes;
use ebb_model::{Bucket, Put, When, json};
use serde::Serialize;

/// Up to this number of objects, reading them one by one is faster than reading or writing their index.
pub(super) const FEW: usize = 8;

pub(super) struct IndexFile {
    key: String,
    /// The condition for replacing it. `None` if Ebb must not, because it has a newer version or could not be read.
    when: Option<When>,
}

impl IndexFile {
    /// Reads the object of an index. Also returns its body, which is empty if there is none that this `version` may use.
    pub(super) async fn read(bucket: &dyn Bucket, key: String, version: u64) -> (IndexFile, Bytes) {
        let (when, body) = match bucket.get(&key).await {
            Ok(Some(object)) if json::member(&object.body, "indexVersion") > Some(version) => (None, Bytes::new()),
            Ok(Some(object)) => (Some(When::Unchanged(object.etag)), object.body),
            Ok(None) => (Some(When::Absent), Bytes::new()),
            Err(error) => {
                tracing::warn!(key, %error, "index not read");
                (None, Bytes::new())
            }
        };
        (IndexFile { key, when }, body)
    }

    /// Writes it, unless another call has done that meanwhile.
    pub(super) async fn write(self, bucket: &dyn Bucket, index: &impl Serialize) {
        let Some(when) = self.when else { return };
        let Ok(body) = serde_json::to_vec(index) else { return };
        if let Err(error) = bucket.put(&self.key, Put::json(body), when).await {
            tracing::info!(key = self.key, %error, "index not written");
        }
    }
}
