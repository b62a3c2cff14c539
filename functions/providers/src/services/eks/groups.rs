//! The target groups and security groups of a cluster's load balancers. AWS accepts their deletes some time after that of the
//! load balancer.

use aws_sdk_ec2::types::{Filter, SecurityGroup};

use super::{Cluster, Owner, balancers, ec2_tags, owner};
use crate::prelude::*;

const TARGET_GROUP: &str = "AWS::ElasticLoadBalancingV2::TargetGroup";
const SECURITY_GROUP: &str = "AWS::EC2::SecurityGroup";
/// After this time something else uses a group. It costs nothing, so the cluster does not wait any longer.
const PATIENCE: Duration = Duration::from_secs(600);

/// Returns the target groups and security groups that the cluster's controllers have made, as blockers that Ebb removes.
/// With `stay`, or ten minutes after the delete began, Ebb leaves all of them.
pub(super) async fn blockers<'a>(cluster: Cluster<'_>, stay: bool, cx: &'a Cx<'a>) -> Blockers<'a> {
    let found = |owner: Owner, name: String| match owner {
        Owner::Other => None,
        Owner::Controller if !stay && cx.since(cx.started_at) < PATIENCE => {
            Some(FoundBlocker::new(Class::MadeForIt(Needs::Nothing), name).if_not_removed(Class::Released(PATIENCE)))
        }
        Owner::Controller | Owner::Guarded => Some(FoundBlocker::new(Class::LeftBehind, name)),
    };
    let mut all = Vec::new();
    let targets = cx.aws.elb().describe_target_groups().into_paginator().items().send().try_collect().await?;
    let in_vpc = targets.into_iter().filter(|one| one.vpc_id() == Some(cluster.vpc)).filter_map(|one| one.target_group_arn);
    for (arn, tags) in balancers::made_by(cluster, in_vpc.collect(), cx).await? {
        let name = format!("the target group {}", arn.rsplit('/').nth(1).unwrap_or(&arn));
        let Some(blocker) = found(owner(TARGET_GROUP, &arn, &tags, cx).await?, name) else { continue };
        all.push(blocker.resource(TARGET_GROUP, &arn).removed_by(async move {
            let delete = cx.aws.elb().delete_target_group().target_group_arn(arn);
            delete.send().await.ignore(&["TargetGroupNotFound"]).map(drop)
        }));
    }
    let list = cx.aws.ec2().describe_security_groups().filters(Filter::builder().name("vpc-id").values(cluster.vpc).build());
    let mut groups = list.into_paginator().items().send().try_collect().await?;
    groups.retain(|group| group.vpc_id() == Some(cluster.vpc));
    for group in &groups {
        let (tags, name) = (ec2_tags(group.tags()), group.group_name().unwrap_or_default());
        // The group of a Classic Load Balancer has only the cluster's tag, as the groups of nodes have.
        let is_made = cluster.has_made(&tags) || cluster.owns(&tags) && name.starts_with("k8s-elb-");
        if !is_made {
            continue;
        }
        let Some(id) = group.group_id() else { continue };
        let name = format!("the security group {name}");
        let Some(blocker) = found(owner(SECURITY_GROUP, id, &tags, cx).await?, name) else { continue };
        let admitting = groups.iter().filter(|other| admits(other, id)).filter_map(|other| other.group_id.clone());
        all.push(blocker.resource(SECURITY_GROUP, id).removed_by(remove(id.to_owned(), admitting.collect(), cx)));
    }
    Ok(all)
}

/// Says whether an inbound rule of `group` names the group `other`.
fn admits(group: &SecurityGroup, other: &str) -> bool {
    group.ip_permissions().iter().flat_map(|rule| rule.user_id_group_pairs()).any(|pair| pair.group_id() == Some(other))
}

/// Revokes the inbound rules of the `admitting` groups that name `group`, and then deletes it. The controller has given the
/// groups of the nodes a rule that admits this group, and AWS does not delete a group that a rule names.
async fn remove(group: String, admitting: Vec<String>, cx: &Cx<'_>) -> Result<()> {
    let ec2 = cx.aws.ec2();
    for admitting_group in admitting {
        let list =
            ec2.describe_security_group_rules().filters(Filter::builder().name("group-id").values(&admitting_group).build());
        for rule in list.into_paginator().items().send().try_collect().await? {
            let names_it = rule.referenced_group_info().and_then(|named| named.group_id()) == Some(group.as_str());
            let is_meant = names_it && rule.group_id() == Some(admitting_group.as_str()) && rule.is_egress() != Some(true);
            if !is_meant {
                continue;
            }
            let Some(id) = rule.security_group_rule_id() else { continue };
            cx.fence.check().await?;
            let revoke = ec2.revoke_security_group_ingress().group_id(&admitting_group).security_group_rule_ids(id);
            revoke.send().await.ignore(&["InvalidGroup.NotFound", "InvalidSecurityGroupRuleId.NotFound"])?;
        }
    }
    cx.fence.check().await?;
    ec2.delete_security_group().group_id(group).send().await.ignore(&["InvalidGroup.NotFound"]).map(drop)
}
