//! ElastiCache: single cache clusters, replication groups and subnet groups.

pub(super) mod cache_cluster;
pub(super) mod replication_group;
pub(super) mod serverless;

use crate::blockers;
use crate::blockers::holders::{class_of_existing, departs, holder};
use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

/// Deletes a cache subnet group. If it is in use, the error names its cache clusters.
pub(crate) async fn subnet_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let group = r.physical_id.as_str();
    let call = cx.aws.elasticache().delete_cache_subnet_group().cache_subnet_group_name(group);
    let Some(call) = call.send().await.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// Returns the cache clusters that use the subnet group.
/// AWS has no filter for them, so the checks of a stack share the list of the account.
pub(crate) async fn clusters_in_group<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let read = async { Ok(cx.aws.elasticache().describe_cache_clusters().into_paginator().items().send().try_collect().await?) };
    let mut found = Vec::new();
    for cluster in SharedReads::from_context(cx).once("the cache clusters".into(), read).await?.iter() {
        if !is_same(cluster.cache_subnet_group_name(), &r.physical_id) {
            continue;
        }
        let Some(id) = cluster.cache_cluster_id() else { continue };
        // The delete of a cluster begins with its final snapshot.
        let is_ending = matches!(cluster.cache_cluster_status(), Some("deleting" | "deleted" | "snapshotting"));
        let class = async {
            match cluster.replication_group_id() {
                Some(group) if departs("AWS::ElastiCache::ReplicationGroup", group, cx).await? => Ok(Class::Own),
                _ => class_of_existing("AWS::ElastiCache::CacheCluster", id, is_ending, cx).await,
            }
        };
        found.push(holder(format!("{id} (cache cluster)"), class, cx).await?);
    }
    Ok(found)
}

#[cfg(test)]
mod tests;
