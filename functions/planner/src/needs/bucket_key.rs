//! Reads the default KMS key of the state bucket, which no run deletes.

use ebb_core::base::text;
use ebb_core::{Bucket, BucketErrorKind, Graph, Result, RunRecord, WarningKind};

pub(crate) enum BucketKey {
    /// The bucket has no key of its own, or the run deletes no key.
    None,
    /// An ARN, an ID or an alias.
    Is(String),
    /// The role of an earlier release may not ask.
    Denied,
}

impl BucketKey {
    /// Only a run that would delete a key or an alias sends a request.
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

    pub(crate) fn known(&self) -> Option<&str> {
        if let BucketKey::Is(key) = self { Some(key) } else { None }
    }

    pub(crate) fn warn_if_denied(&self, record: &mut RunRecord) {
        if matches!(self, BucketKey::Denied) {
            let warning = format!(
                "Ebb does not know whether a key of this stack is the default key of the state bucket {}: allow \
                 s3:GetEncryptionConfiguration on the bucket, or deploy the current template of the target role",
                text::display(&record.run.bucket)
            );
            record.warn(WarningKind::LostData, &warning);
        }
    }
}
