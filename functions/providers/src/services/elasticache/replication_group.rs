//! Ebb takes the final snapshot of a replication group first, because Cloud Control's delete has no parameter for it.

use aws_sdk_elasticache::types::{ReplicationGroup, Snapshot};

use crate::final_snapshot;
use crate::final_snapshot::{LONGEST_OF_CACHE, Saved, SnapshotInProgress, State, by_cloud_control, failed, then_delete};
use crate::prelude::*;

/// Deletes a replication group through Cloud Control, after its final snapshot if it needs one.
pub(crate) async fn replication_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    then_delete(saved(r, cx), by_cloud_control(r, cx), r, cx).await
}

/// Reads when the group was created, unless it is missing or being deleted.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = find_active(&r.physical_id, cx).await?;
    Ok(Current::created(found.and_then(|group| instant(group.replication_group_create_time()?))))
}

/// Starts the group's final snapshot or polls it. A group that is missing or being deleted has nothing to save.
async fn saved(r: &Resource, cx: &Cx<'_>) -> Result<Saved> {
    if let Some(under_way) = SnapshotInProgress::from_context(cx) {
        let state = state(&under_way.snapshot, cx).await?;
        return under_way.seen(state, cx);
    }
    let Some(group) = find_active(&r.physical_id, cx).await? else { return Ok(Saved::Nothing) };
    final_snapshot::begin(under_way(&r.physical_id, &group, cx).await, create(&r.physical_id, &group, cx), cx).await
}

/// The group, unless it is being deleted or does not exist.
async fn find_active(id: &str, cx: &Cx<'_>) -> Result<Option<ReplicationGroup>> {
    let call = cx.aws.elasticache().describe_replication_groups().replication_group_id(id);
    let found = call.send().await.ignore(cx.known.gone)?.and_then(|a| a.replication_groups).unwrap_or_default();
    let ours = found.into_iter().find(|g| is_same(g.replication_group_id(), id));
    Ok(ours.filter(|g| g.status() != Some("deleting")))
}

/// Starts a final snapshot and returns its name, or `None` if the group does not exist any more.
/// With cluster mode off, AWS only accepts the id of the primary member.
async fn create(id: &str, group: &ReplicationGroup, cx: &Cx<'_>) -> Result<Option<String>> {
    let name = final_snapshot::name(id, LONGEST_OF_CACHE, cx.clock.now());
    let call = cx.aws.elasticache().create_snapshot().snapshot_name(&name);
    let call = if group.cluster_enabled() == Some(true) {
        call.replication_group_id(id)
    } else {
        call.cache_cluster_id(primary(group).ok_or_else(|| failed("the replication group has no member to take a snapshot of"))?)
    };
    cx.fence.check().await?;
    match call.send().await.map_err(CallError::from) {
        Ok(_) => Ok(Some(name)),
        Err(call) if call.is(cx.known.gone) => Ok(None),
        // AWS uses this code also for a group that is being changed. Then the group is neither saved nor deleted yet.
        Err(call) if call.is(&["InvalidReplicationGroupState"]) && find_active(id, cx).await?.is_none() => Ok(None),
        Err(call) => Err(call.about_another_resource().into()),
    }
}

/// Returns the id of the group's primary member, or else of its first one. `None` if it has no members.
fn primary(group: &ReplicationGroup) -> Option<&str> {
    let members = || group.node_groups().iter().flat_map(|n| n.node_group_members());
    let primary = members().find(|m| m.current_role() == Some("primary")).or_else(|| members().next());
    primary.and_then(|m| m.cache_cluster_id()).or_else(|| group.member_clusters().first().map(String::as_str))
}

/// A final snapshot of this group that is still being taken. Ebb does not use a complete one, because it may be from an
/// earlier group with the same name. If the snapshots cannot be listed, Ebb takes a new one.
async fn under_way(id: &str, group: &ReplicationGroup, cx: &Cx<'_>) -> Option<String> {
    let is_sharded = group.cluster_enabled() == Some(true);
    let is_own = |snapshot: &Snapshot| match snapshot.cache_cluster_id() {
        _ if is_sharded => is_same(snapshot.replication_group_id(), id),
        Some(member) => group.member_clusters().iter().any(|m| m == member) || primary(group) == Some(member),
        None => false,
    };
    let ours = |snapshot: &&Snapshot| {
        let named = snapshot.snapshot_name().is_some_and(|n| final_snapshot::is_name_of(n, id, LONGEST_OF_CACHE));
        named && is_own(snapshot) && snapshot.snapshot_status() == Some("creating")
    };
    let call = cx.aws.elasticache().describe_snapshots().snapshot_source("user");
    let call =
        if is_sharded { call.replication_group_id(id) } else { call.set_cache_cluster_id(primary(group).map(str::to_owned)) };
    final_snapshot::search(call.into_paginator().send(), |page| page.snapshots().iter().find(ours)?.snapshot_name.clone()).await
}

/// Reads how far the snapshot with this name is.
async fn state(name: &str, cx: &Cx<'_>) -> Result<State> {
    let answer = cx.aws.elasticache().describe_snapshots().snapshot_name(name).send().await;
    let answer = answer.ignore(&["SnapshotNotFoundFault"]).map_err(ProviderError::about_another_resource)?;
    let ours = answer.iter().flat_map(|answer| answer.snapshots()).find(|s| s.snapshot_name() == Some(name));
    Ok(ours.map_or(State::Missing, |s| State::from_status(s.snapshot_status())))
}
