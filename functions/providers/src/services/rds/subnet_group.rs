//! Subnet groups of all three families. For a group in use, AWS returns an error about the group's state.

use futures::future::join;

use crate::blockers;
use crate::blockers::holders::{departs, holder, or_unlisted};
use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

/// Deletes a subnet group. If it is in use, the error names its databases.
pub(crate) async fn subnet_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.rds().delete_db_subnet_group().db_subnet_group_name(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The clusters and instances in the group. AWS has no filter for them, so the checks of a stack share the lists of the account.
pub(crate) async fn databases<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let (clusters, instances) = join(clusters_in(&r.physical_id, cx), instances_in(&r.physical_id, cx)).await;
    let mut found = or_unlisted(clusters, cx)?;
    found.extend(or_unlisted(instances, cx)?);
    Ok(found)
}

/// Returns a blocker for each cluster in the subnet group.
async fn clusters_in<'a>(group: &str, cx: &Cx<'_>) -> Blockers<'a> {
    let read = async { Ok(cx.aws.rds().describe_db_clusters().into_paginator().items().send().try_collect().await?) };
    let mut found = Vec::new();
    for cluster in SharedReads::from_context(cx).once("the database clusters".into(), read).await?.iter() {
        if !is_same(cluster.db_subnet_group(), group) {
            continue;
        }
        let Some(id) = cluster.db_cluster_identifier() else { continue };
        found.push(holder(format!("{id} (cluster)"), class(Some(id), None, cluster.status(), cx), cx).await?);
    }
    Ok(found)
}

/// Returns a blocker for each instance in the subnet group.
async fn instances_in<'a>(group: &str, cx: &Cx<'_>) -> Blockers<'a> {
    let read = async { Ok(cx.aws.rds().describe_db_instances().into_paginator().items().send().try_collect().await?) };
    let mut found = Vec::new();
    for instance in SharedReads::from_context(cx).once("the database instances".into(), read).await?.iter() {
        let is_in_group = instance.db_subnet_group().is_some_and(|its| is_same(its.db_subnet_group_name(), group));
        if !is_in_group {
            continue;
        }
        let Some(id) = instance.db_instance_identifier() else { continue };
        let class = class(instance.db_cluster_identifier(), Some(id), instance.db_instance_status(), cx);
        found.push(holder(format!("{id} (instance)"), class, cx).await?);
    }
    Ok(found)
}

/// Returns the class of a database in the group: `Own` if it or its cluster is deleted too, `Uncertain` if AWS is deleting it,
/// and else `Lasting`. The check of a cluster that the run deletes answers for all its instances.
async fn class(cluster: Option<&str>, instance: Option<&str>, status: Option<&str>, cx: &Cx<'_>) -> Result<Class> {
    for family in ["DocDB", "Neptune", "RDS"] {
        for (kind, id) in [("DBCluster", cluster), ("DBInstance", instance)] {
            if let Some(id) = id
                && departs(&format!("AWS::{family}::{kind}"), id, cx).await?
            {
                return Ok(Class::Own);
            }
        }
    }
    Ok(if status.is_some_and(|status| status.starts_with("delet")) { Class::Uncertain } else { Class::Lasting })
}
