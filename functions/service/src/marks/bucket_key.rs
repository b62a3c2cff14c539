//! Reads the default KMS key of the state bucket, which no run deletes.

use ebb_engine::Graph;
use ebb_engine::retention::causes::BucketKey;
use ebb_model::{Bucket, BucketErrorKind, Result};

/// Returns the default key of the state bucket. Only a run that would delete a key or an alias sends a request.
pub(crate) async fn read(bucket: &dyn Bucket, graph: &Graph) -> Result<BucketKey> {
    if !graph.nodes().iter().any(|node| node.fate.is_deleted() && node.row.resource_type.starts_with("AWS::KMS::")) {
        return Ok(BucketKey::None);
    }
    match bucket.default_key().await {
        Ok(key) => Ok(key.map_or(BucketKey::None, BucketKey::Is)),
        Err(error) if error.kind == BucketErrorKind::Denied => Ok(BucketKey::Denied),
        Err(error) => Err(error.into()),
    }
}
