//! Retains the default KMS key of the state bucket. Without it, cdkd and Ebb could write nothing there, and read nothing that was
//! written with it.

use ebb_core::base::text;
use ebb_core::stays::neighbours::{Need, Needable};
use ebb_core::teardown::plan;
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

    pub(crate) fn keep(self, record: &mut RunRecord, graph: &Graph) {
        let run = &record.run;
        let bucket = text::display(&run.bucket);
        match self {
            BucketKey::None => {}
            BucketKey::Is(key) => {
                let need = Need::Retain(format!("it is the default key of the state bucket {bucket}"));
                let keys = Needable::of(graph.nodes(), &run.region).keys(&key, &run.bucket_region);
                plan::keep_for_others(record, graph, &keys.into_iter().map(|id| (id, need.clone())).collect());
            }
            BucketKey::Denied => record.warn(
                WarningKind::LostData,
                &format!(
                    "Ebb does not know whether a key of this stack is the default key of the state bucket {bucket}: allow \
                     s3:GetEncryptionConfiguration on the bucket, or deploy the current template of the target role"
                ),
            ),
        }
    }
}
