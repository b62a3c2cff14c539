//! The final snapshot of a volume. Ebb finds it by its tag or creates it, and waits until it is complete. If the snapshot
//! fails, Ebb does not delete the volume.

use aws_sdk_ec2::types::{ResourceType, Snapshot, SnapshotState, Tag, TagSpecification};

use super::filter;
use crate::final_snapshot::{Saved, SnapshotInProgress, State, failed};
use crate::prelude::*;

/// cdkd's tag with the volume's id. AWS never uses an id twice, so a snapshot with this tag is of this volume.
const TAG: &str = "cdkd:final-snapshot-of";

/// Finds or starts the volume's final snapshot, and says whether it is complete.
/// One call creates and tags the snapshot, so that a repeated call finds it again.
pub(super) async fn final_snapshot(r: &Resource, cx: &Cx<'_>) -> Result<Saved> {
    if let Some(under_way) = SnapshotInProgress::from_context(cx) {
        let found = by_id(cx, &under_way.snapshot).await?;
        return under_way.seen(found.as_ref().map_or(State::Missing, state), cx);
    }
    let found = match by_tag(cx, &r.physical_id).await? {
        None => create(r, cx).await?,
        found => found,
    };
    let Some(found) = found else { return Ok(Saved::Nothing) };
    let id = found.snapshot_id().ok_or_else(|| failed("EC2 returned a final snapshot without an id"))?;
    SnapshotInProgress::begun(id, cx).seen(state(&found), cx)
}

/// Says whether the snapshot is complete, under way or has ended. One without a state counts as under way.
fn state(snapshot: &Snapshot) -> State {
    match snapshot.state() {
        Some(SnapshotState::Completed) => State::Complete,
        None | Some(SnapshotState::Pending | SnapshotState::Recovering) => State::UnderWay,
        Some(ended) => State::Ended(ended.as_str().to_owned()),
    }
}

/// Reads the snapshot with this id, or returns `None` if AWS does not find it.
async fn by_id(cx: &Cx<'_>, id: &str) -> Result<Option<Snapshot>> {
    let answer = cx.aws.ec2().describe_snapshots().snapshot_ids(id).send().await.ignore(&["InvalidSnapshot.NotFound"])?;
    let snapshots = answer.and_then(|a| a.snapshots).unwrap_or_default();
    Ok(snapshots.into_iter().find(|s| s.snapshot_id() == Some(id)))
}

/// The snapshot that an earlier call of this delete created. A complete one comes first. One of an earlier run does not count: it
/// lacks what was written to the volume since then.
async fn by_tag(cx: &Cx<'_>, volume: &str) -> Result<Option<Snapshot>> {
    let call = cx.aws.ec2().describe_snapshots().owner_ids("self").filters(filter(&format!("tag:{TAG}"), [volume]));
    let call = call.filters(filter("status", ["pending", "completed"]));
    let found: Vec<Snapshot> = call.into_paginator().items().send().try_collect().await.about_another_resource()?;
    let usable = |s: &Snapshot| {
        s.start_time().and_then(instant).is_some_and(|at| at >= cx.started_at)
            && s.volume_id() == Some(volume)
            && s.tags().iter().any(|t| t.key() == Some(TAG) && t.value() == Some(volume))
            && matches!(s.state(), Some(SnapshotState::Completed | SnapshotState::Pending))
    };
    Ok(found.into_iter().filter(usable).max_by_key(|s| s.state() == Some(&SnapshotState::Completed)))
}

/// Starts a final snapshot with cdkd's tag. Returns `None` if the volume does not exist any more.
async fn create(r: &Resource, cx: &Cx<'_>) -> Result<Option<Snapshot>> {
    cx.fence.check().await?;
    let tag = Tag::builder().key(TAG).value(&r.physical_id).build();
    let tags = TagSpecification::builder().resource_type(ResourceType::Snapshot).tags(tag).build();
    let create = cx.aws.ec2().create_snapshot().volume_id(&r.physical_id).tag_specifications(tags);
    let created = create.description(format!("final snapshot of {}", r.physical_id)).send().await;
    let created = created.ignore(&["InvalidVolume.NotFound"])?;
    Ok(created.map(|m| Snapshot::builder().set_snapshot_id(m.snapshot_id).set_state(m.state).build()))
}
