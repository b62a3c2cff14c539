//! Elastic Load Balancing: application, network and gateway load balancers, their listeners and target groups. AWS deletes a
//! load balancer in seconds. Its network interfaces need some more minutes, for which Ebb waits when it deletes the subnets
//! and security groups.

use std::sync::Arc;

use aws_sdk_elasticloadbalancingv2::types::{Certificate, LoadBalancerAttribute, TargetGroup};

use crate::blockers::holders::{Fit, deletes_one, deletes_one_naming, departs, holder};
use crate::blockers::shared_reads::Batch;
use crate::blockers::{self, can_pass};
use crate::prelude::*;

/// The most target groups that one call describes.
const MOST_GROUPS: usize = 20;

/// Returns the recorded id if it is an ARN with `kind`, and else skips the resource.
/// This API accepts only ARNs. The delete of an unknown target group succeeds, so the ARN must be of this region.
fn arn<'r>(r: &'r Resource, kind: &str, cx: &Cx<'_>) -> Result<&'r str> {
    name_of(r, kind, cx)?;
    let id = r.physical_id.as_str();
    Arn::parse(id).map(|_| id).ok_or_else(|| ProviderError::malformed_id(&format!("an ARN with {kind}")))
}

/// Deletes a listener.
pub(crate) async fn listener(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.elb().delete_listener().listener_arn(arn(r, "listener/", cx)?).send().await.deleted()
}

/// Removes the recorded certificates from the recorded listener. The physical ID is made up, and names nothing in AWS.
pub(crate) async fn listener_certificate(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let listener = required(r, "ListenerArn")?;
    same_region(listener, cx)?;
    for certificate in crate::ids::members(r, "Certificates")? {
        cx.fence.check().await?;
        let remove = cx.aws.elb().remove_listener_certificates().listener_arn(listener);
        remove.certificates(Certificate::builder().certificate_arn(certificate).build()).send().await?;
    }
    Ok(Progress::DELETED)
}

/// Deletes a load balancer, without waiting for its network interfaces.
pub(crate) async fn load_balancer(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.elb().delete_load_balancer().load_balancer_arn(arn(r, "loadbalancer/", cx)?).send().await.deleted()
}

const PROTECTION: &str = "deletion_protection.enabled";

/// Returns `"on"` if the load balancer has deletion protection, or `None` if not.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    protection_of(arn(r, "loadbalancer/", cx)?, cx).await
}

/// Returns `"on"` if the load balancer with this ARN has deletion protection, or `None` if not.
pub(super) async fn protection_of(arn: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let answer = cx.aws.elb().describe_load_balancer_attributes().load_balancer_arn(arn).send().await?;
    Ok(on(answer.attributes().iter().any(|a| a.key() == Some(PROTECTION) && a.value() == Some("true"))))
}

/// Switches the load balancer's deletion protection on, or off for `None`.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let arn = arn(r, "loadbalancer/", cx)?;
    let attribute = LoadBalancerAttribute::builder().key(PROTECTION).value(to.is_some().to_string()).build();
    cx.aws.elb().modify_load_balancer_attributes().load_balancer_arn(arn).attributes(attribute).send().await?;
    Ok(())
}

/// Deletes a target group. Listeners and rules block that; registered targets do not.
pub(crate) async fn target_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let arn = arn(r, "targetgroup/", cx)?;
    let answer = cx.aws.elb().delete_target_group().target_group_arn(arn).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The load balancers with a listener or a rule that forwards to a target group.
pub(crate) async fn load_balancers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let group = arn(r, "targetgroup/", cx)?;
    let batch = Batch::with(group, "arn:", MOST_GROUPS, cx).await?;
    let all = match batch.read("target groups", target_groups(batch.ids.clone(), cx)).await {
        // One missing group fails the call for all.
        Err(error) if batch.ids.len() > 1 && !can_pass(&error, cx) => Arc::new(target_groups(vec![group.to_owned()], cx).await?),
        answer => answer?,
    };
    let mut found = Vec::new();
    let Some(ours) = all.iter().find(|one| one.target_group_arn() == Some(group)) else { return Ok(found) };
    for balancer in ours.load_balancer_arns() {
        let name = balancer.split_once(":loadbalancer/").map_or(balancer.as_str(), |(_, name)| name);
        let class = async {
            let fit = stops_using(balancer, group, cx).await?;
            if fit == Fit::No {
                // This fails for a load balancer that was deleted a moment ago.
                protection_of(balancer, cx).await?;
            }
            Ok(fit.class())
        };
        found.push(holder(format!("{name} (load balancer)"), class, cx).await?);
    }
    Ok(found)
}

async fn target_groups(arns: Vec<String>, cx: &Cx<'_>) -> Result<Vec<TargetGroup>> {
    Ok(cx.aws.elb().describe_target_groups().set_target_group_arns(Some(arns)).send().await?.target_groups.unwrap_or_default())
}

/// Whether the run deletes the load balancer, or the part of it that names `used`.
async fn stops_using(balancer: &str, used: &str, cx: &Cx<'_>) -> Result<Fit> {
    if departs("AWS::ElasticLoadBalancingV2::LoadBalancer", balancer, cx).await? {
        return Ok(Fit::Yes);
    }
    let parts = ["Listener", "ListenerCertificate", "ListenerRule"].map(|part| format!("AWS::ElasticLoadBalancingV2::{part}"));
    let by_part = deletes_one_naming(&parts.each_ref().map(String::as_str), used, cx).await?;
    // A deployment of ECS or CodeDeploy moves a rule between two target groups, and the rule's record still names the first.
    let has_part = deletes_one(|recorded| is_part_of(balancer, recorded), |_| Fit::Unknown, cx).await?;
    Ok(by_part.max(has_part))
}

/// Says whether the recorded resource is a listener of the load balancer, or a part of one.
/// The ARNs of listeners and rules have the name and the ID of their load balancer.
fn is_part_of(balancer: &str, recorded: &Recorded) -> bool {
    let name = balancer.split_once(":loadbalancer").map(|(_, name)| format!("{name}/"));
    recorded.resource_type.contains("::Listener") && name.is_some_and(|name| recorded.physical_id.contains(&name))
}

/// The class of a load balancer of this account that ACM lists as a user of the certificate.
pub(super) async fn with_certificate(balancer: &str, certificate: &str, region: &str, cx: &Cx<'_>) -> Result<Class> {
    let fit = stops_using(balancer, certificate, cx).await?;
    if fit != Fit::No {
        return Ok(fit.class());
    }
    let clients = cx.aws.in_region(region);
    let is_it = |found: &Certificate| found.certificate_arn() == Some(certificate);
    let listeners = clients.elb().describe_listeners().load_balancer_arn(balancer).send().await?.listeners.unwrap_or_default();
    for listener in &listeners {
        if listener.certificates().iter().any(is_it) {
            return Ok(Class::Lasting);
        }
        // That list has only the listener's default certificate.
        if !listener.certificates().is_empty() {
            let list = clients.elb().describe_listener_certificates().set_listener_arn(listener.listener_arn.clone());
            if list.send().await?.certificates().iter().any(is_it) {
                return Ok(Class::Lasting);
            }
        }
    }
    Ok(Class::Uncertain)
}

#[cfg(test)]
mod tests;
