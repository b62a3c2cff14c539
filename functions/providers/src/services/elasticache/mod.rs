//! ElastiCache: single cache clusters, replication groups and subnet groups.

pub(super) mod cache_cluster;
pub(super) mod replication_group;
pub(super) mod serverless;

use crate::prelude::*;

pub(crate) async fn subnet_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let group = r.physical_id.as_str();
    let call = cx.aws.elasticache().delete_cache_subnet_group().cache_subnet_group_name(group);
    let Some(call) = call.send().await.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("cache clusters", clusters_in(group, cx).await)).into())
}

async fn clusters_in(group: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let found = cx.aws.elasticache().describe_cache_clusters().into_paginator().items().send().try_collect().await?;
    let ours = found.iter().filter(|c| is_same(c.cache_subnet_group_name(), group));
    Ok(ours.filter_map(|c| Some(format!("{} (cache cluster)", c.cache_cluster_id()?))).collect())
}

#[cfg(test)]
mod tests;
