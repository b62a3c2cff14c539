//! EKS. Controllers in a cluster make load balancers, target groups, security groups and volumes, and nothing deletes these with
//! the cluster (API reference, DeleteCluster). They cost money and block the VPC. Only the cluster's name proves whose they are,
//! so Ebb removes them while the state still has the cluster. Its nodes are gone by then, so no controller makes them again.

mod balancers;
mod groups;

use std::collections::BTreeSet;

use aws_sdk_ec2::types::{Filter, InstanceStateName};
use ebb_catalog::CDK_EKS_CLUSTER;
use ebb_model::provider::blockers::Identity;

use crate::prelude::*;
use crate::unrecorded;

const NODE_GROUP: &str = "AWS::EKS::Nodegroup";

type Tags = Vec<(String, String)>;

#[derive(Clone, Copy)]
struct Cluster<'c> {
    name: &'c str,
    /// Clusters that run without EKS can have the same name, so only what is in this VPC counts.
    vpc: &'c str,
}

/// Returns the load balancers, groups and volumes that the cluster's controllers have made, and its unrecorded node groups.
/// If Ebb cannot tell the cluster's VPC, it returns only one uncertain blocker.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let name = name_of(r, "cluster/", cx)?;
    let Some(vpc) = vpc(r, cx).await? else {
        return Ok(vec![FoundBlocker::new(Class::Uncertain, "load balancers of its controllers: Ebb does not know its VPC")]);
    };
    let cluster = Cluster { name, vpc: &vpc };
    let found = async {
        let mut found = balancers::find(cluster, cx).await?;
        // AWS does not delete the groups of a load balancer that exists, and Ebb cannot tell which are whose.
        found.blockers.extend(groups::blockers(cluster, found.left, cx).await?);
        found.blockers.extend(node_groups(name, cx).await?);
        found.blockers.extend(volumes(name, cx).await?);
        Ok(found.blockers)
    };
    found.await.map_err(ProviderError::about_another_resource)
}

/// Returns the VPC of the cluster's recorded subnets, or `None` if none is recorded or AWS lists none of them.
async fn vpc(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let recorded = match r.resource_type.as_str() {
        CDK_EKS_CLUSTER => r.properties.get("Config").map(|config| &config["resourcesVpcConfig"]["subnetIds"]),
        _ => r.properties.get("ResourcesVpcConfig").map(|config| &config["SubnetIds"]),
    };
    let subnets = recorded.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let subnets: Vec<String> = subnets.filter(|id| id.starts_with("subnet-")).map(str::to_owned).collect();
    if subnets.is_empty() {
        return Ok(None);
    }
    let filter = Filter::builder().name("subnet-id").set_values(Some(subnets.clone())).build();
    let found =
        cx.aws.ec2().describe_subnets().filters(filter).send().await.about_another_resource()?.subnets.unwrap_or_default();
    Ok(found
        .into_iter()
        .find(|subnet| subnet.subnet_id.as_ref().is_some_and(|id| subnets.contains(id)))
        .and_then(|subnet| subnet.vpc_id))
}

/// Returns the managed node groups with running nodes that the run does not record.
/// AWS does not delete a cluster that has one, and a cluster that stays still needs its load balancers.
async fn node_groups<'a>(cluster: &str, cx: &Cx<'_>) -> Blockers<'a> {
    let filter = Filter::builder().name("tag:eks:cluster-name").values(cluster).build();
    let reservations = cx.aws.ec2().describe_instances().filters(filter).into_paginator().items().send().try_collect().await?;
    let mut groups = BTreeSet::new();
    for node in reservations.iter().flat_map(|reservation| reservation.instances()) {
        let tags = ec2_tags(node.tags());
        let runs = node.state().and_then(|state| state.name()) == Some(&InstanceStateName::Running);
        if runs && tag(&tags, "eks:cluster-name") == Some(cluster) {
            groups.extend(tag(&tags, "eks:nodegroup-name").map(str::to_owned));
        }
    }
    let mut found = Vec::new();
    let recorded = if groups.is_empty() { &[][..] } else { cx.inventory.recorded().await? };
    // In an ARN, an ID follows the name.
    let has = |recorded: &Recorded, group: &str| recorded.physical_id.split(['/', '|']).any(|part| part == group);
    groups.retain(|group| !recorded.iter().any(|recorded| recorded.resource_type == NODE_GROUP && has(recorded, group)));
    for group in groups {
        let class = if unrecorded::has_handler(cx).await? { Class::Uncertain } else { Class::Foreign };
        let blocker = FoundBlocker::new(class, format!("the node group {group}")).at_delete(Class::Foreign);
        found.push(blocker.resource(NODE_GROUP, format!("{cluster}/{group}")));
    }
    Ok(found)
}

/// The volumes of persistent volume claims. They block nothing and have data, so they stay.
async fn volumes<'a>(cluster: &str, cx: &Cx<'_>) -> Blockers<'a> {
    let filter = Filter::builder().name(format!("tag:{}", owner_tag(cluster))).values("owned").build();
    // EC2 can hide the volumes of a cluster in Auto Mode.
    let call = cx.aws.ec2().describe_volumes().include_managed_resources(true).filters(filter);
    let volumes = call.into_paginator().items().send().try_collect().await?;
    let claimed = volumes.iter().filter_map(|volume| {
        let tags = ec2_tags(volume.tags());
        let is_claimed =
            tag(&tags, &owner_tag(cluster)) == Some("owned") && tag(&tags, "kubernetes.io/created-for/pvc/name").is_some();
        if is_claimed { volume.volume_id() } else { None }
    });
    Ok(claimed
        .map(|id| FoundBlocker::new(Class::LeftBehind, format!("the volume {id}")).resource("AWS::EC2::Volume", id))
        .collect())
}

/// Returns the key of the tag with which Kubernetes marks a resource of this cluster.
fn owner_tag(cluster: &str) -> String {
    format!("kubernetes.io/cluster/{cluster}")
}

fn tag<'t>(tags: &'t [(String, String)], key: &str) -> Option<&'t str> {
    tags.iter().find(|(tag_key, _)| tag_key == key).map(|(_, value)| value.as_str())
}

fn ec2_tags(tags: &[aws_sdk_ec2::types::Tag]) -> Tags {
    tags.iter().filter_map(|tag| Some((tag.key()?.to_owned(), tag.value()?.to_owned()))).collect()
}

/// What the tags and the states say about a resource in the cluster's VPC.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Owner {
    Controller,
    /// A controller made it, but Ebb may not delete it.
    Guarded,
    Other,
}

impl Cluster<'_> {
    /// Says whether the tags show that a controller of this cluster has made the resource. People give the cluster's tag to their
    /// own resources, too, so that a controller finds them. A second tag names the ingress or the service for which a controller
    /// has made one (<https://github.com/kubernetes-sigs/aws-load-balancer-controller/issues/3701>).
    fn has_made(self, tags: &[(String, String)]) -> bool {
        let has = |key: &str| tag(tags, key).is_some();
        let by_controller = tag(tags, "elbv2.k8s.aws/cluster") == Some(self.name)
            && ["elbv2.k8s.aws/resource", "ingress.k8s.aws/stack", "service.k8s.aws/stack"].into_iter().any(has);
        by_controller || self.owns(tags) && has("kubernetes.io/service-name")
    }

    /// Says whether the cluster's tag has the value `owned`.
    fn owns(self, tags: &[(String, String)]) -> bool {
        tag(tags, &owner_tag(self.name)) == Some("owned")
    }
}

/// Says whose a resource with the tags of a controller is: `Other` if a state or CloudFormation has it, `Guarded` if a guardrail
/// covers it, and else `Controller`. It does not block the cluster, so one that someone else has is no reason to refuse.
async fn owner(resource_type: &str, id: &str, tags: &[(String, String)], cx: &Cx<'_>) -> Result<Owner> {
    let identity = Identity { resource_type: resource_type.into(), physical_id: id.into() };
    let is_recorded = tag(tags, "aws:cloudformation:stack-name").is_some()
        || cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(&identity))
        || cx.inventory.other_stack(&identity).await?.is_some();
    Ok(match is_recorded {
        true => Owner::Other,
        false if cx.inventory.is_guarded(resource_type, tags) => Owner::Guarded,
        false => Owner::Controller,
    })
}

#[cfg(test)]
mod tests;
