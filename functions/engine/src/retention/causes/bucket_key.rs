//! The default key of the state bucket stays. Without it, cdkd and Ebb could write nothing into that bucket, and read nothing that
//! was written with the key.

use std::collections::BTreeMap;

use ebb_model::text;

use crate::neighbours::{Need, Needable};
use crate::retention::indexed_run::IndexedRun;

/// Says what Ebb knows about the default key of the state bucket.
pub enum BucketKey {
    /// The bucket has no key of its own, or the run deletes no key.
    None,
    /// The key has this ARN, ID or alias.
    Is(String),
    /// Ebb's role may not ask for the key.
    Denied,
}

impl BucketKey {
    /// Returns the key, or every unconfirmed key if Ebb may not ask which one it is.
    pub(super) fn needs(&self, state: &IndexedRun<'_>) -> BTreeMap<String, Need> {
        let (run, nodes) = (&state.record.run, state.graph.nodes());
        let what = format!("the default key of the state bucket {}", text::display(&run.bucket));
        let (keys, why) = match self {
            BucketKey::None => return BTreeMap::new(),
            BucketKey::Is(key) => {
                (Vec::from_iter(Needable::from_nodes(nodes, &run.region).keys(key, &run.bucket_region)), format!("it is {what}"))
            }
            BucketKey::Denied => {
                let kms_nodes = nodes.iter().filter(|node| node.row.resource_type.starts_with("AWS::KMS::"));
                let keys = kms_nodes.filter(|node| state.record.confirmation(node).is_none()).map(|node| node.id.clone());
                (keys.collect(), format!("it may be {what}. Allow s3:GetEncryptionConfiguration on the bucket"))
            }
        };
        keys.into_iter().map(|id| (id, Need::Retain(why.clone()))).collect()
    }
}
