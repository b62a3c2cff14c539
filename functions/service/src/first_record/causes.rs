//! Reads what [`Evidence`] needs in addition to the survey, and applies it to a first record.

use ebb_engine::marks::holder::Gone;
use ebb_engine::retention::causes::Evidence;
use ebb_engine::{Graph, RunRecord};
use ebb_model::{Bucket, Result};

use crate::marks::kms_keys::KeyHolders;
use crate::marks::{bucket_key, kms_keys};

/// Reads the marks of the keys and the state bucket's own key, and retains in the record all that has a cause to stay. Returns
/// the retained resources whose marks may end if AWS is asked.
pub(super) async fn apply(
    bucket: &dyn Bucket,
    record: &mut RunRecord,
    graph: &Graph,
    surveyed: Evidence<'_>,
    gone: &Gone,
    unwritten: KeyHolders,
) -> Result<Vec<String>> {
    let key_needs = kms_keys::needs(bucket, &record.run, graph, gone, unwritten);
    let (bucket_key, mut marked) = tokio::try_join!(bucket_key::read(bucket, graph), key_needs)?;
    marked.extend_from_slice(surveyed.marked);
    Ok(Evidence { marked: &marked, bucket_key, ..surveyed }.apply(record, graph))
}
