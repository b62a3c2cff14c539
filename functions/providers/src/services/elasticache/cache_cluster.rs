//! A cache cluster that belongs to no replication group. Its delete also takes the final snapshot.

use aws_sdk_elasticache::types::CacheCluster;

use crate::final_snapshot::{self, LONGEST_OF_CACHE};
use crate::prelude::*;

const SNAPSHOT_EXISTS: &str = "SnapshotAlreadyExistsFault";

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const DELETING: &str = "the cache cluster is being deleted";

/// Deletes a cache cluster, with a final snapshot if it needs one, and polls until it is gone.
/// Refuses a member of a replication group.
pub(crate) async fn cache_cluster(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = name_of(r, "cluster:", cx)?;
    let Some(live) = find(id, cx).await? else { return Ok(Progress::AlreadyGone) };
    if live.cache_cluster_status() == Some("deleting") {
        return Ok(cx.seen_deleting(CALLBACK_DELAY, DELETING));
    }
    if let Some(group) = live.replication_group_id().filter(|group| !group.is_empty()) {
        let message =
            format!("the cache cluster is a member of the replication group {group}: AWS deletes it only with the group");
        return Err(ProviderError::fatal("InvalidParameterCombination", message));
    }
    let name = match (r.snapshot, final_snapshot::planned(cx)) {
        (false, _) => None,
        (true, None) => return Ok(final_snapshot::plan(id, LONGEST_OF_CACHE, cx)),
        (true, Some(name)) => Some(name),
    };
    cx.fence.check().await?;
    let call = cx.aws.elasticache().delete_cache_cluster().cache_cluster_id(id);
    match call.set_final_snapshot_identifier(name.map(str::to_owned)).send().await.map_err(CallError::from) {
        Ok(_) => Ok(cx.requested(CALLBACK_DELAY, DELETING)),
        Err(call) if call.is(cx.known.gone) => Ok(Progress::AlreadyGone),
        // The snapshot may be from an earlier delete that failed later, or someone else may have taken it. It lacks the
        // latest data, so Ebb takes another one.
        Err(call) if call.is(&[SNAPSHOT_EXISTS]) && (cx.is_requested() || live.cache_cluster_status() == Some("available")) => {
            Ok(final_snapshot::plan(id, LONGEST_OF_CACHE, cx))
        }
        Err(call) => Err(call.into()),
    }
}

/// Reads when the cache cluster was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = find(name_of(r, "cluster:", cx)?, cx).await?;
    Ok(Current::created(found.and_then(|cluster| instant(cluster.cache_cluster_create_time()?))))
}

/// Reads the cache cluster, or returns `None` if it does not exist.
async fn find(id: &str, cx: &Cx<'_>) -> Result<Option<CacheCluster>> {
    let answer = cx.aws.elasticache().describe_cache_clusters().cache_cluster_id(id).send().await.ignore(cx.known.gone)?;
    let found = answer.and_then(|a| a.cache_clusters).unwrap_or_default();
    Ok(found.into_iter().find(|c| is_same(c.cache_cluster_id(), id)))
}
