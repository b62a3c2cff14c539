//! AWS still lists a terminated instance for about an hour. Volumes without DeleteOnTermination outlive their instance.

use aws_sdk_ec2::types::{AttributeBooleanValue, InstanceAttributeName, InstanceStateName};
use ebb_model::provider::blockers::Identity;
use ebb_model::provider::progress::Protection;

use super::filter;
use crate::prelude::*;

const VOLUME: &str = "AWS::EC2::Volume";
/// The most values that EC2 accepts in a filter.
const FILTER_VALUES: usize = 200;

/// Terminates an instance, and polls until it is terminated.
pub(crate) async fn instance(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let terminate = cx.remove(cx.aws.ec2().terminate_instances().instance_ids(&r.physical_id).send());
    Ok(delete_and_poll(terminate, delete_state(r, cx), cx).await?.unwrap_or(cx.deleting("the instance is shutting down")))
}

/// Returns the volumes that outlive the instance, except those that another stack records.
pub(crate) async fn left_behind<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    lasting_volumes(&[&r.physical_id], cx).await
}

/// The volumes that outlive these instances, except those that another stack records.
pub(crate) async fn lasting_volumes<'a>(instances: &[&str], cx: &Cx<'_>) -> Blockers<'a> {
    let mut found = Vec::new();
    for ids in instances.chunks(FILTER_VALUES) {
        let call = cx.aws.ec2().describe_instances().filters(filter("instance-id", ids.iter().copied()));
        let reservations = call.into_paginator().items().send().try_collect().await.about_another_resource()?;
        let mut volumes = Vec::new();
        for instance in reservations.iter().flat_map(|reservation| reservation.instances()) {
            if instance.instance_id().is_some_and(|id| ids.contains(&id)) {
                let attached = instance.block_device_mappings().iter().filter_map(|mapping| mapping.ebs());
                volumes
                    .extend(attached.filter(|ebs| ebs.delete_on_termination() == Some(false)).filter_map(|ebs| ebs.volume_id()));
            }
        }
        for volume in volumes {
            if cx.inventory.other_stack(&Identity { resource_type: VOLUME.into(), physical_id: volume.into() }).await?.is_none() {
                found.push(FoundBlocker::left_behind("the volume", VOLUME, volume));
            }
        }
    }
    Ok(found)
}

/// AWS refuses to terminate an instance with either of its two protections.
#[derive(Clone, Copy)]
enum Against {
    Termination,
    Stop,
}

/// The values of the protection: which of the two are on.
const TERMINATION: &str = "on";
const STOP: &str = "stop";
const BOTH: &str = "termination and stop";

/// Returns which protections the instance has: `on` for termination, `stop`, or `termination and stop`. `None` if it has neither.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let id = &r.physical_id;
    let value = match (has_termination_protection(id, cx).await?, is_on(Against::Stop, id, cx).await?) {
        (true, true) => BOTH,
        (true, false) => TERMINATION,
        (false, true) => STOP,
        (false, false) => return Ok(None),
    };
    Ok(Some(value.to_owned()))
}

pub(crate) async fn has_termination_protection(id: &str, cx: &Cx<'_>) -> Result<bool> {
    is_on(Against::Termination, id, cx).await
}

/// Says whether the instance has this protection.
/// An instance that is being terminated has no protection to read, and some kinds of instances cannot have one.
async fn is_on(against: Against, id: &str, cx: &Cx<'_>) -> Result<bool> {
    let describe = cx.aws.ec2().describe_instance_attribute().instance_id(id).attribute(match against {
        Against::Termination => InstanceAttributeName::DisableApiTermination,
        Against::Stop => InstanceAttributeName::DisableApiStop,
    });
    let answer = describe.send().await.ignore(&["IncorrectInstanceState", "UnsupportedOperation"])?;
    let value = answer.and_then(|answer| match against {
        Against::Termination => answer.disable_api_termination,
        Against::Stop => answer.disable_api_stop,
    });
    Ok(value.is_some_and(|value| value.value == Some(true)))
}

/// Switches on the protections that `to` names. For `None`, it switches off only what the callback context has, or else the
/// termination protection, so that Ebb can switch it on again. The change may need half a minute to take effect.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let stored = match &cx.callback_context.protection {
        Some(Protection::Removed { was, .. }) => Some(was.as_str()),
        _ => None,
    };
    let on = to.is_some();
    match to.or(stored) {
        Some(STOP) => switch(Against::Stop, on, r, cx).await,
        Some(BOTH) => {
            switch(Against::Termination, on, r, cx).await?;
            let second = switch(Against::Stop, on, r, cx).await;
            // After an error, the caller takes the whole protection to be on. If a part stays off, the delete continues: AWS
            // refuses it, and the caller switches both on again.
            if second.is_err() && !on && switch(Against::Termination, true, r, cx).await.is_err() {
                return Ok(());
            }
            second
        }
        _ => switch(Against::Termination, on, r, cx).await,
    }
}

/// Switches one protection of the instance on or off.
async fn switch(against: Against, on: bool, r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let value = AttributeBooleanValue::builder().value(on).build();
    let modify = cx.aws.ec2().modify_instance_attribute().instance_id(&r.physical_id);
    let modify = match against {
        Against::Termination => modify.disable_api_termination(value),
        Against::Stop => modify.disable_api_stop(value),
    };
    cx.fence.check().await?;
    modify.send().await?;
    Ok(())
}

/// Reads whether the instance is terminated or missing, is shutting down, or still exists.
async fn delete_state(r: &Resource, cx: &Cx<'_>) -> Result<DeleteState> {
    let answer = cx.aws.ec2().describe_instances().instance_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let reservations = answer.and_then(|a| a.reservations).unwrap_or_default();
    let ours = reservations.iter().flat_map(|r| r.instances()).find(|i| i.instance_id() == Some(&r.physical_id));
    Ok(match ours.map(|i| i.state().and_then(|s| s.name())) {
        None | Some(Some(InstanceStateName::Terminated)) => DeleteState::Deleted,
        Some(Some(InstanceStateName::ShuttingDown)) => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    })
}
