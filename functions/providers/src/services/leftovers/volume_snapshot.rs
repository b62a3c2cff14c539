//! The final snapshot of a volume, as a leftover.

use aws_sdk_ec2::types::{Snapshot, SnapshotAttributeName};
use ebb_model::provider::standing::Standing;

use super::{missing, shared_with, tag};
use crate::prelude::*;

/// Deletes the snapshot of a volume.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    // The read lets a closed fence ask whether it exists.
    find(r, cx).await?;
    cx.fence.check().await?;
    cx.aws.ec2().delete_snapshot().snapshot_id(&r.physical_id).send().await.deleted()
}

/// Reads when the snapshot was started, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    Ok(Current::created(find(r, cx).await?.start_time().and_then(instant)))
}

/// Reads the snapshot's tags, and the accounts with which it is shared.
pub(super) async fn standing(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
    let tags = find(r, cx).await?.tags().iter().map(|found| tag(found.key(), found.value())).collect();
    let read = cx.aws.ec2().describe_snapshot_attribute().snapshot_id(&r.physical_id);
    let found = read.attribute(SnapshotAttributeName::CreateVolumePermission).send().await?;
    let accounts: Vec<String> =
        found.create_volume_permissions().iter().map(|to| to.user_id().unwrap_or("all").to_owned()).collect();
    Ok(Standing { claim: shared_with(&accounts), tags, ..Standing::default() })
}

/// Reads the snapshot. If AWS does not list it, it fails with the type's error for a missing resource.
async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Snapshot> {
    let found = cx.aws.ec2().describe_snapshots().snapshot_ids(unmasked_id(r)?).send().await?;
    found.snapshots.into_iter().flatten().find(|found| found.snapshot_id() == Some(&r.physical_id)).ok_or_else(|| missing(cx))
}
