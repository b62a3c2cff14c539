//! EBS volumes. If the deletion policy asks for it, Ebb takes a final snapshot first.

use aws_sdk_ec2::types::{Volume, VolumeState};

use super::snapshot::final_snapshot;
use crate::final_snapshot::{Saved, then_delete};
use crate::prelude::*;

pub(crate) async fn volume(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let state = async { Ok(delete_state(find(r, cx).await?.as_ref())) };
    let poll =
        async { Ok(delete_and_poll(delete(r, cx), state, cx).await?.unwrap_or(cx.deleting("the volume is being deleted"))) };
    then_delete(saved(r, cx), poll, r, cx).await
}

/// Whether the volume is saved. Someone may still write to an attached volume, so the snapshot waits until it is detached.
async fn saved(r: &Resource, cx: &Cx<'_>) -> Result<Saved> {
    let Some(volume) = find(r, cx).await? else { return Ok(Saved::Nothing) };
    if delete_state(Some(&volume)) != DeleteState::Exists {
        return Ok(Saved::Nothing);
    }
    if volume.state() == Some(&VolumeState::InUse) || !volume.attachments().is_empty() {
        let call = CallError::inside("VolumeInUse", "the volume is attached: Ebb takes the final snapshot after it is detached");
        return Err(call.in_use_by(attachments(Some(&volume))).into());
    }
    final_snapshot(r, cx).await
}

/// Whether the volume existed.
async fn delete(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    cx.fence.check().await?;
    match cx.aws.ec2().delete_volume().volume_id(&r.physical_id).send().await.map_err(CallError::from) {
        Ok(_) => Ok(true),
        Err(call) if call.is(cx.known.gone) => Ok(false),
        Err(call) if is_in_use(&call, cx.known) => {
            let volume = find(r, cx).await.unwrap_or_default();
            Err(call.in_use_by(attachments(volume.as_ref())).into())
        }
        Err(call) if call.is(&["IncorrectState"]) => match delete_state(find(r, cx).await?.as_ref()) {
            // AWS is already deleting it.
            DeleteState::Deleted | DeleteState::Deleting => Ok(true),
            DeleteState::Exists => Err(call.into()),
        },
        Err(call) => Err(call.into()),
    }
}

async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Option<Volume>> {
    let answer = cx.aws.ec2().describe_volumes().volume_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let volumes = answer.and_then(|a| a.volumes).unwrap_or_default();
    Ok(volumes.into_iter().find(|v| v.volume_id() == Some(&r.physical_id)))
}

fn delete_state(volume: Option<&Volume>) -> DeleteState {
    match volume.map(|v| v.state()) {
        None | Some(Some(VolumeState::Deleted)) => DeleteState::Deleted,
        Some(Some(VolumeState::Deleting)) => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    }
}

fn attachments(volume: Option<&Volume>) -> Vec<String> {
    let attachments = volume.map(|v| v.attachments()).unwrap_or_default();
    attachments.iter().filter_map(|a| Some(format!("{} (attached)", a.instance_id().or(a.associated_resource())?))).collect()
}
