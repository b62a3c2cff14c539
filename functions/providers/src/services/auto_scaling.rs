//! Auto Scaling groups. AWS terminates the instances of a group with it.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use aws_sdk_autoscaling::types::{AutoScalingGroup, DeletionProtection};
use aws_sdk_ec2::types::AttributeBooleanValue;

use super::ec2::instance::{has_termination_protection, lasting_volumes};
use crate::blockers;
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(15);

fn name<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
    name_of(r, ":autoScalingGroupName/", cx)
}

/// Deletes the group with its instances. Later calls poll until AWS no longer lists the group.
pub(crate) async fn group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = name(r, cx)?;
    let Some(found) = describe(name, cx).await? else { return Ok(Progress::AlreadyGone) };
    if found.status().is_some() {
        return Ok(cx.requested(CALLBACK_DELAY, "the group is being deleted"));
    }
    // A forced delete of the group would leave a protected instance running.
    if !cx.run.options.remove_protection || cx.protection_stays {
        let protected = protected_instances(&found, cx).await?;
        if cx.protection_stays && protected.iter().any(FoundBlocker::is_protected) {
            return Err(ProviderError::refuse(Code::NotInPlan, "the plan does not show that an instance loses its protection"));
        }
        blockers::refuse(protected, r, cx).await?;
    } else if let Some(progress) = unprotect_instances(&found, cx).await? {
        return Ok(progress);
    }
    // AWS refuses an unforced delete of a group with instances or a warm pool. The protection `prevent-force-deletion`
    // refuses a forced one, even of an empty group.
    let forced = !found.instances().is_empty() || level(&found) != Some(&DeletionProtection::PreventForceDeletion);
    cx.fence.check().await?;
    cx.aws.autoscaling().delete_auto_scaling_group().auto_scaling_group_name(name).force_delete(forced).send().await?;
    Ok(cx.requested(CALLBACK_DELAY, "the group's instances are being terminated"))
}

/// Returns the group's first protected instance, unless the request sets `removeProtection`, or else the volumes that outlast its
/// instances. A group that is missing or being deleted has no blockers.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(group) = describe(name(r, cx)?, cx).await?.filter(|group| group.status().is_none()) else { return Ok(Vec::new()) };
    let mut found = if cx.run.options.remove_protection { Vec::new() } else { protected_instances(&group, cx).await? };
    if found.is_empty() {
        found =
            lasting_volumes(&Vec::from_iter(group.instances().iter().filter_map(|instance| instance.instance_id())), cx).await?;
    }
    Ok(found)
}

/// The first instance with termination protection. EC2 has no call that asks for several.
async fn protected_instances<'a>(group: &AutoScalingGroup, cx: &Cx<'_>) -> Blockers<'a> {
    for id in group.instances().iter().filter_map(|instance| instance.instance_id()) {
        if !cx.has_time() {
            return Ok(vec![FoundBlocker::new(Class::Uncertain, "the protection of an instance that Ebb had no time to read")]);
        }
        match has_termination_protection(id, cx).await {
            Ok(true) => {
                let message = format!("its instance {id} has termination protection");
                return Ok(vec![FoundBlocker::new(Class::Protected, format!("the protected instance {id}")).explained(message)]);
            }
            Ok(false) => {}
            Err(error) if error.aws_code() == Some("InvalidInstanceID.NotFound") => {}
            Err(error) => return blockers::warn_if_denied(Err(error.about_another_resource()), cx),
        }
    }
    Ok(Vec::new())
}

/// Reads the group's creation time and its ARN, which has an ID that AWS never uses again, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let Some(group) = describe(name(r, cx)?, cx).await? else { return Ok(Current::default()) };
    // Cloud Control has another name for the attribute than cdkd's own provider.
    let attribute = if r.has_unique_id() { "Arn" } else { "AutoScalingGroupARN" };
    Ok(Current::unique(group.created_time().and_then(instant), attribute, group.auto_scaling_group_arn().unwrap_or_default()))
}

/// Returns the group's level of deletion protection, or `None` if none prevents the delete.
/// `prevent-force-deletion` counts only while the group has instances.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let found = describe(name(r, cx)?, cx).await?.filter(|group| group.status().is_none());
    let effective = found.as_ref().and_then(|group| {
        level(group).filter(|level| **level != DeletionProtection::PreventForceDeletion || !group.instances().is_empty())
    });
    Ok(effective.map(|level| level.as_str().to_owned()))
}

/// Sets the group's deletion protection to the level `to`, or switches it off for `None`.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let level = to.map_or(DeletionProtection::None, DeletionProtection::from);
    let update = cx.aws.autoscaling().update_auto_scaling_group().auto_scaling_group_name(name(r, cx)?);
    update.deletion_protection(level).send().await?;
    Ok(())
}

/// Reads the group with this name, or returns `None` if it does not exist.
async fn describe(name: &str, cx: &Cx<'_>) -> Result<Option<AutoScalingGroup>, CallError> {
    let answer = cx.aws.autoscaling().describe_auto_scaling_groups().auto_scaling_group_names(name).send().await?;
    let groups = answer.auto_scaling_groups.unwrap_or_default();
    Ok(groups.into_iter().find(|g| g.auto_scaling_group_name() == Some(name)))
}

/// Returns the group's level of deletion protection, or `None` if that is off.
fn level(found: &AutoScalingGroup) -> Option<&DeletionProtection> {
    found.deletion_protection().filter(|level| **level != DeletionProtection::None)
}

/// The last instance whose termination protection an earlier call switched off. Ebb goes through their ids in order.
const RELEASED: &str = "released";
/// A hash of the instance ids at that time. If the group has other instances now, Ebb starts again with the first one.
const AMONG: &str = "among";

/// Switches off the termination protection of each instance, and ignores failures.
/// Returns `None` when it has tried all, or the progress from which the next call continues.
async fn unprotect_instances(found: &AutoScalingGroup, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let mut ids: Vec<&str> = found.instances().iter().filter_map(|i| i.instance_id()).collect();
    ids.sort_unstable();
    // This hasher gives the same value in every call.
    let among = format!("{:016x}", BuildHasherDefault::<DefaultHasher>::new().hash_one(&ids));
    let has_same_instances = callback_context::text(cx, AMONG) == Some(&among);
    let released = if has_same_instances { callback_context::text(cx, RELEASED) } else { None };
    let done = released.map_or(0, |last| ids.partition_point(|id| *id <= last));
    for (n, id) in ids.iter().enumerate().skip(done) {
        cx.fence.check().await?;
        let off = AttributeBooleanValue::builder().value(false).build();
        let modify = cx.aws.ec2().modify_instance_attribute().instance_id(*id).disable_api_termination(off);
        modify.send().await.best_effort("switch off an instance's protection")?;
        if n + 1 < ids.len() && !cx.has_time() {
            let note = "switching off the termination protection of the group's instances";
            let callback_context = callback_context::with(cx, [(RELEASED, json!(id)), (AMONG, json!(among))]);
            return Ok(Some(Progress::in_progress_with(Duration::ZERO, note, callback_context)));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests;
