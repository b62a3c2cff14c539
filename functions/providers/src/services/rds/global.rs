//! Ebb removes a cluster from its global cluster first, because AWS refuses to delete a member.

use super::kind::Database;
use crate::prelude::*;

/// In a call about the global cluster, these errors do not mean that the cluster is deleted.
const GONE: &[&str] = &["DBClusterNotFoundFault", "GlobalClusterNotFoundFault"];

/// The cluster's global cluster, as AWS shows it or as the state records it.
pub(super) fn recorded(database: &Database, r: &Resource) -> Result<Option<String>> {
    match &database.global {
        Some(global) => Ok(Some(global.clone())),
        None => Ok(r.address("GlobalClusterIdentifier")?.map(str::to_owned)),
    }
}

/// `None` if the cluster is not a member of the global cluster (any more).
pub(super) async fn leave(global: &str, id: &str, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Some(member) = member(global, id, cx).await? else { return Ok(None) };
    let call = cx.aws.rds().remove_from_global_cluster().global_cluster_identifier(global).db_cluster_identifier(member);
    let removed = call.send().await.ignore(GONE)?;
    Ok(removed.map(|_| Progress::in_progress(Duration::from_secs(30), "the cluster is being removed from its global cluster")))
}

/// The ARN of the cluster in the global cluster's list of members.
async fn member(global: &str, id: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let call = cx.aws.rds().describe_global_clusters().global_cluster_identifier(global);
    let found = call.send().await.ignore(GONE)?.and_then(|answer| answer.global_clusters).unwrap_or_default();
    let ours = found.iter().find(|g| is_same(g.global_cluster_identifier(), global));
    let arns = ours.into_iter().flat_map(|g| g.global_cluster_members()).filter_map(|m| m.db_cluster_arn());
    let is_ours = |arn: &&str| {
        Arn::parse(arn).is_some_and(|a| a.region == cx.aws.region() && is_same(a.resource.strip_prefix("cluster:"), id))
    };
    Ok(arns.map(str::to_owned).find(|arn| is_ours(&arn.as_str())))
}
