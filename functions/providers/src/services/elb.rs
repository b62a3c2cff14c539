//! Elastic Load Balancing: application, network and gateway load balancers, their listeners and target groups. AWS deletes a
//! load balancer in seconds. Its network interfaces need some more minutes, for which Ebb waits when it deletes the subnets
//! and security groups.

use aws_sdk_elasticloadbalancingv2::types::LoadBalancerAttribute;

use crate::prelude::*;

/// This API accepts only ARNs. The delete of an unknown target group succeeds, so the ARN must be of this region.
fn arn<'r>(r: &'r Resource, kind: &str, cx: &Cx<'_>) -> Result<&'r str> {
    name_of(r, kind, cx)?;
    let id = r.physical_id.as_str();
    Arn::parse(id).map(|_| id).ok_or_else(|| ProviderError::malformed_id(&format!("an ARN with {kind}")))
}

pub(crate) async fn listener(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.elb().delete_listener().listener_arn(arn(r, "listener/", cx)?).send().await.deleted()
}

pub(crate) async fn load_balancer(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.elb().delete_load_balancer().load_balancer_arn(arn(r, "loadbalancer/", cx)?).send().await.deleted()
}

const PROTECTION: &str = "deletion_protection.enabled";

pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    protection_of(arn(r, "loadbalancer/", cx)?, cx).await
}

pub(super) async fn protection_of(arn: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let answer = cx.aws.elb().describe_load_balancer_attributes().load_balancer_arn(arn).send().await?;
    Ok(on(answer.attributes().iter().any(|a| a.key() == Some(PROTECTION) && a.value() == Some("true"))))
}

pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let arn = arn(r, "loadbalancer/", cx)?;
    let attribute = LoadBalancerAttribute::builder().key(PROTECTION).value(to.is_some().to_string()).build();
    cx.aws.elb().modify_load_balancer_attributes().load_balancer_arn(arn).attributes(attribute).send().await?;
    Ok(())
}

/// Listeners and rules block the delete of the target group; registered targets do not.
pub(crate) async fn target_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let arn = arn(r, "targetgroup/", cx)?;
    let answer = cx.aws.elb().delete_target_group().target_group_arn(arn).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("load balancers", load_balancers_of(arn, cx).await)).into())
}

async fn load_balancers_of(group: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let answer = cx.aws.elb().describe_target_groups().target_group_arns(group).send().await?;
    let ours = answer.target_groups().iter().filter(|g| g.target_group_arn() == Some(group));
    let name = |arn: &String| arn.split_once(":loadbalancer/").map_or(arn.clone(), |(_, name)| name.to_owned());
    Ok(ours.flat_map(|g| g.load_balancer_arns()).map(|arn| format!("{} (load balancer)", name(arn))).collect())
}

#[cfg(test)]
mod tests;
