//! Ebb removes a cluster from its global cluster first, because AWS refuses to delete a member.

use aws_sdk_rds::types::GlobalCluster;

use super::kind::Database;
use crate::prelude::*;

/// In a call about the global cluster, these errors do not mean that the cluster is deleted.
const GONE: &[&str] = &["DBClusterNotFoundFault", "GlobalClusterNotFoundFault"];

/// The cluster's global cluster, as AWS shows it or as the state records it. If the recorded name is masked or no text, Ebb searches
/// all global clusters for the member.
pub(super) async fn global_cluster(database: &Database, r: &Resource, id: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    if database.global.is_some() {
        return Ok(database.global.clone());
    }
    match r.properties.get("GlobalClusterIdentifier") {
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(name)) if !is_masked(name) => Ok(Some(name.clone()).filter(|name| !name.is_empty())),
        Some(_) => {
            let all = cx.aws.rds().describe_global_clusters().into_paginator().items().send();
            let all = all.try_collect().await.about_another_resource()?;
            Ok(all.into_iter().find(|global| arn_in(global, id, cx).is_some()).and_then(|ours| ours.global_cluster_identifier))
        }
    }
}

/// Removes the cluster from its global cluster. Returns `None` if it is not a member of it (any more).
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
    Ok(ours.and_then(|ours| arn_in(ours, id, cx)).map(str::to_owned))
}

/// Returns the ARN of this region's cluster `id` among the members of `global`, or `None` if it is no member.
fn arn_in<'a>(global: &'a GlobalCluster, id: &str, cx: &Cx<'_>) -> Option<&'a str> {
    let is_ours = |arn: &&str| {
        Arn::parse(arn).is_some_and(|a| a.region == cx.aws.region() && is_same(a.resource.strip_prefix("cluster:"), id))
    };
    global.global_cluster_members().iter().filter_map(|member| member.db_cluster_arn()).find(is_ours)
}
