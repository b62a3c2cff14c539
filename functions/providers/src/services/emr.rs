//! EMR: clusters, which take minutes to terminate, and their task groups and fleets, which AWS only deletes with the cluster.

use aws_sdk_emr::types::{Cluster, ClusterState, InstanceFleetModifyConfig, InstanceGroupModifyConfig};

use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);

/// Returns the recorded id if it has the form `j-…`, and else skips the resource.
/// EMR returns the same message for a malformed id as for an unknown one, which would count as deleted.
fn id(r: &Resource) -> Result<&str> {
    let id = r.physical_id.as_str();
    let is_id = id.strip_prefix("j-").is_some_and(|rest| !rest.is_empty() && rest.bytes().all(|b| b.is_ascii_alphanumeric()));
    if is_id { Ok(id) } else { Err(ProviderError::malformed_id("a cluster id, j-…")) }
}

/// Terminates a cluster, and polls until it has ended.
pub(crate) async fn cluster(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = id(r)?;
    let Some(found) = describe(id, cx).await? else { return Ok(Progress::AlreadyGone) };
    match state(&found) {
        Some(ClusterState::Terminated | ClusterState::TerminatedWithErrors) => return Ok(Progress::AlreadyGone),
        Some(ClusterState::Terminating) => return Ok(cx.requested(CALLBACK_DELAY, "the cluster is TERMINATING")),
        _ => {}
    }
    cx.fence.check().await?;
    cx.aws.emr().terminate_job_flows().job_flow_ids(id).send().await?;
    Ok(cx.requested(CALLBACK_DELAY, "the cluster is being terminated"))
}

/// Returns the security groups that EMR has made for the cluster. EMR makes the security groups that the template does not name.
/// All such clusters of a VPC share them, and they stay: <https://github.com/hashicorp/terraform-provider-aws/issues/27747>
pub(crate) async fn left_behind<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(ec2) = describe(id(r)?, cx).await?.and_then(|cluster| cluster.ec2_instance_attributes) else {
        return Ok(Vec::new());
    };
    let groups = [
        ("EmrManagedMasterSecurityGroup", ec2.emr_managed_master_security_group),
        ("EmrManagedSlaveSecurityGroup", ec2.emr_managed_slave_security_group),
        ("ServiceAccessSecurityGroup", ec2.service_access_security_group),
    ];
    let is_named = |property: &str| r.properties.get("Instances").is_some_and(|instances| !instances[property].is_null());
    let made = groups.into_iter().filter_map(|(property, id)| id.filter(|id| !id.is_empty() && !is_named(property)));
    Ok(made.map(|id| FoundBlocker::left_behind("the security group", "AWS::EC2::SecurityGroup", &id)).collect())
}

/// The cluster. `None` if it does not exist.
async fn describe(id: &str, cx: &Cx<'_>) -> Result<Option<Cluster>> {
    let answer = cx.aws.emr().describe_cluster().cluster_id(id).send().await.ignore(cx.known.gone)?;
    Ok(answer.map(|answer| answer.cluster.unwrap_or_else(|| Cluster::builder().build())))
}

fn state(cluster: &Cluster) -> Option<&ClusterState> {
    cluster.status().and_then(|status| status.state())
}

/// Returns `"on"` if the cluster runs and has termination protection, or else `None`.
/// A terminated cluster still has its protection flag, but the flag has no effect any more.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let ends = [ClusterState::Terminating, ClusterState::Terminated, ClusterState::TerminatedWithErrors];
    let found = describe(id(r)?, cx).await?;
    let runs = found.filter(|c| state(c).is_none_or(|state| !ends.contains(state)));
    Ok(on(runs.is_some_and(|c| c.termination_protected() == Some(true))))
}

/// Switches the cluster's termination protection on, or off for `None`.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    cx.aws.emr().set_termination_protection().job_flow_ids(id(r)?).termination_protected(to.is_some()).send().await?;
    Ok(())
}

/// The cluster of a TASK group or fleet, whose instances Ebb can remove before the cluster. AWS deletes MASTER and CORE groups
/// with the cluster. There is no delete call for any of them, so the same is true for a group without a usable cluster id.
fn shrinkable<'r>(r: &'r Resource, role: &str, cluster: &str) -> Option<&'r str> {
    if r.properties.get(role).and_then(Value::as_str) != Some("TASK") {
        return None;
    }
    r.address(cluster).ok().flatten()
}

/// Tries to shrink a `TASK` group to zero. Any group then counts as deleted, because AWS deletes it only with its cluster.
pub(crate) async fn instance_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if let Some(cluster) = shrinkable(r, "InstanceRole", "JobFlowId") {
        let [group] = registry_fields(r, ["InstanceGroupId"])?.unwrap_or([r.physical_id.as_str()]);
        let none = InstanceGroupModifyConfig::builder().instance_group_id(group).instance_count(0).build();
        cx.aws.emr().modify_instance_groups().cluster_id(cluster).instance_groups(none).send().await.best_effort("shrink")?;
    }
    Ok(Progress::DELETED)
}

/// Tries to shrink a `TASK` fleet to zero. Any fleet then counts as deleted, because AWS deletes it only with its cluster.
pub(crate) async fn instance_fleet(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if let Some(cluster) = shrinkable(r, "InstanceFleetType", "ClusterId") {
        let [fleet] = registry_fields(r, ["InstanceFleetId"])?.unwrap_or([r.physical_id.as_str()]);
        let none = InstanceFleetModifyConfig::builder()
            .instance_fleet_id(fleet)
            .target_on_demand_capacity(0)
            .target_spot_capacity(0)
            .build();
        cx.aws.emr().modify_instance_fleet().cluster_id(cluster).instance_fleet(none).send().await.best_effort("shrink")?;
    }
    Ok(Progress::DELETED)
}

#[cfg(test)]
mod tests;
