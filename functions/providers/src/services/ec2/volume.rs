//! EBS volumes. If the deletion policy asks for it, Ebb takes a final snapshot first.

use aws_sdk_ec2::types::{Volume, VolumeAttachmentState, VolumeState};

use super::filter;
use super::holders::class_of_instance;
use super::snapshot::final_snapshot;
use crate::blockers;
use crate::blockers::holders::{Fit, deletes_one, holder};
use crate::blockers::shared_reads::Batch;
use crate::final_snapshot::{Saved, then_delete};
use crate::prelude::*;

/// Deletes a volume, after its final snapshot if it needs one, and polls until it is gone.
pub(crate) async fn volume(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let state = async { Ok(delete_state(find(r, cx).await?.as_ref())) };
    let poll =
        async { Ok(delete_and_poll(delete(r, cx), state, cx).await?.unwrap_or(cx.deleting("the volume is being deleted"))) };
    then_delete(saved(r, cx), poll, r, cx).await
}

/// Takes the final snapshot or polls it, unless the volume is gone or being deleted.
/// Someone may still write to an attached volume, so that fails as in use, and the snapshot waits until it is detached.
async fn saved(r: &Resource, cx: &Cx<'_>) -> Result<Saved> {
    let Some(volume) = find(r, cx).await? else { return Ok(Saved::Nothing) };
    if delete_state(Some(&volume)) != DeleteState::Exists {
        return Ok(Saved::Nothing);
    }
    if volume.state() == Some(&VolumeState::InUse) || !volume.attachments().is_empty() {
        let call = CallError::inside("VolumeInUse", "the volume is attached: Ebb takes the final snapshot after it is detached");
        return Err(blockers::in_use(call, &attachments(Some(&volume), cx).await?).into());
    }
    final_snapshot(r, cx).await
}

/// Sends the delete, and says whether the volume existed. If it is attached, the error names its instances.
async fn delete(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    cx.fence.check().await?;
    match cx.aws.ec2().delete_volume().volume_id(&r.physical_id).send().await.map_err(CallError::from) {
        Ok(_) => Ok(true),
        Err(call) if call.is(cx.known.gone) => Ok(false),
        Err(call) if is_in_use(&call, cx.known) => {
            let volume = find(r, cx).await.unwrap_or_default();
            Err(blockers::in_use(call, &attachments(volume.as_ref(), cx).await?).into())
        }
        Err(call) if call.is(&["IncorrectState"]) => match delete_state(find(r, cx).await?.as_ref()) {
            // AWS is already deleting it.
            DeleteState::Deleted | DeleteState::Deleting => Ok(true),
            DeleteState::Exists => Err(call.into()),
        },
        Err(call) => Err(call.into()),
    }
}

/// Reads the volume, or returns `None` if it does not exist.
async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Option<Volume>> {
    let answer = cx.aws.ec2().describe_volumes().volume_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let volumes = answer.and_then(|a| a.volumes).unwrap_or_default();
    Ok(volumes.into_iter().find(|v| v.volume_id() == Some(&r.physical_id)))
}

/// Says how far the volume's delete is. A missing volume counts as deleted.
fn delete_state(volume: Option<&Volume>) -> DeleteState {
    match volume.map(|v| v.state()) {
        None | Some(Some(VolumeState::Deleted)) => DeleteState::Deleted,
        Some(Some(VolumeState::Deleting)) => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    }
}

/// Returns the instances and other resources to which the volume is attached.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let batch = Batch::with(&r.physical_id, "vol-", Batch::EC2, cx).await?;
    let call = cx.aws.ec2().describe_volumes().filters(filter("volume-id", &batch.ids));
    let all = batch.read("volumes", async { Ok(call.send().await?.volumes.unwrap_or_default()) }).await?;
    attachments(all.iter().find(|volume| volume.volume_id() == Some(&r.physical_id)), cx).await
}

/// Returns a blocker for each attachment of the volume, or none for a missing volume.
async fn attachments<'a>(volume: Option<&Volume>, cx: &Cx<'_>) -> Blockers<'a> {
    let mut found = Vec::new();
    let Some(volume) = volume else { return Ok(found) };
    for attachment in volume.attachments() {
        let Some(user) = attachment.instance_id().or(attachment.associated_resource()) else { continue };
        let is_ending = matches!(attachment.state(), Some(VolumeAttachmentState::Detaching | VolumeAttachmentState::Detached));
        let class = async {
            let id = volume.volume_id().unwrap_or_default();
            let fit = |properties: &Map<String, Value>| Fit::naming(properties, id).min(Fit::naming(properties, user));
            match deletes_one(|recorded| recorded.resource_type == "AWS::EC2::VolumeAttachment", fit, cx).await? {
                Fit::No if is_ending || attachment.instance_id().is_none() => Ok(Class::Uncertain),
                Fit::No => class_of_instance(user, cx).await,
                fit => Ok(fit.class()),
            }
        };
        found.push(holder(format!("{user} (attached)"), class, cx).await?);
    }
    Ok(found)
}
