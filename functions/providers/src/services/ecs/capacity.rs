//! What gives a cluster its capacity: container instances and capacity providers. Ebb removes neither.

use super::last_part;
use crate::blockers::Asker;
use crate::blockers::holders::{Fit, awaited, deletes_one_naming, departs, holder};
use crate::prelude::*;
use crate::services::ec2::holders::class_of_instance;

/// Returns the first page of the cluster's container instances as blockers.
/// ECS deregisters a container instance when its EC2 instance is terminated.
pub(super) async fn instances<'a>(r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let (ecs, cluster) = (cx.aws.ecs(), r.physical_id.as_str());
    let name = |arn: &str| format!("{} (container instance)", last_part(arn));
    // One page is enough to name some, and one call describes it.
    let listed = ecs.list_container_instances().cluster(cluster).send().await;
    let arns = listed.ignore(cx.known.gone)?.and_then(|answer| answer.container_instance_arns).unwrap_or_default();
    if arns.is_empty() || cx.asker == Asker::Delete {
        return Ok(arns.iter().map(|arn| awaited(name(arn))).collect());
    }
    let described = ecs.describe_container_instances().cluster(cluster).set_container_instances(Some(arns)).send().await?;
    let mut found = Vec::new();
    for one in described.container_instances() {
        let class = async {
            // ECS itself ends the instances of a capacity provider, also those that it runs in an account of its own.
            if let Some(provider) = one.capacity_provider_name()
                && departs("AWS::ECS::CapacityProvider", provider, cx).await?
            {
                return Ok(Class::Own);
            }
            match (one.status(), one.ec2_instance_id()) {
                (Some("ACTIVE" | "DRAINING"), Some(id)) if id.starts_with("i-") && cx.has_time() => {
                    class_of_instance(id, cx).await
                }
                _ => Ok(Class::Uncertain),
            }
        };
        found.push(holder(name(one.container_instance_arn().unwrap_or("unknown")), class, cx).await?);
    }
    Ok(found)
}

/// Returns the cluster's capacity providers as blockers.
/// AWS deletes a cluster although some kinds of capacity provider are associated with it, so none is certain to block it.
pub(super) async fn providers<'a>(r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let answer = cx.aws.ecs().describe_clusters().clusters(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let clusters = answer.and_then(|answer| answer.clusters).unwrap_or_default();
    let names = clusters.into_iter().find_map(|cluster| cluster.capacity_providers).unwrap_or_default();
    let mut found = Vec::new();
    for name in &names {
        let class = async {
            let is_own = ["FARGATE", "FARGATE_SPOT"].contains(&name.as_str())
                || Fit::naming(&r.properties, name) == Fit::Yes
                || departs("AWS::ECS::CapacityProvider", name, cx).await?
                || deletes_one_naming(&["AWS::ECS::ClusterCapacityProviderAssociations"], name, cx).await? == Fit::Yes;
            Ok(if is_own { Class::Own } else { Class::Uncertain })
        };
        found.push(holder(format!("{} (capacity provider)", last_part(name)), class, cx).await?);
    }
    Ok(found)
}
