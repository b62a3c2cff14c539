//! Subnet groups of all three families. For a group in use, AWS returns an error about the group's state.

use crate::prelude::*;

pub(crate) async fn subnet_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let group = r.physical_id.as_str();
    let answer = cx.aws.rds().delete_db_subnet_group().db_subnet_group_name(group).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    let mut by = named("clusters", clusters_in(group, cx).await);
    by.extend(named("instances", instances_in(group, cx).await));
    Err(call.in_use_by(by).into())
}

async fn clusters_in(group: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let found = cx.aws.rds().describe_db_clusters().into_paginator().items().send().try_collect().await?;
    let ours = found.iter().filter(|c| is_same(c.db_subnet_group(), group));
    Ok(ours.filter_map(|c| Some(format!("{} (cluster)", c.db_cluster_identifier()?))).collect())
}

async fn instances_in(group: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let found = cx.aws.rds().describe_db_instances().into_paginator().items().send().try_collect().await?;
    let ours = found.iter().filter(|i| i.db_subnet_group().is_some_and(|g| is_same(g.db_subnet_group_name(), group)));
    Ok(ours.filter_map(|i| Some(format!("{} (instance)", i.db_instance_identifier()?))).collect())
}
