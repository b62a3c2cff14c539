//! Redshift. Ebb takes the final snapshot and waits until the cluster is available again. Then Cloud Control deletes it.

use aws_sdk_redshift::types::Snapshot;

use crate::blockers::holders::holder;
use crate::final_snapshot;
use crate::final_snapshot::{LONGEST, Saved, SnapshotInProgress, State, by_cloud_control, then_delete};
use crate::prelude::*;

/// How long Ebb waits until the cluster is available again after its snapshot. Then it deletes the cluster anyway.
const MAX_WAIT: Duration = Duration::from_secs(1200);
const TAKEN: &str = "taken";
const AVAILABLE: &str = "available";

/// Deletes a cluster through Cloud Control, after its final snapshot if it needs one.
pub(crate) async fn cluster(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    then_delete(saved(r, cx), by_cloud_control(r, cx), r, cx).await
}

/// Reads the cluster's creation time and namespace, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.redshift().describe_clusters().cluster_identifier(&r.physical_id).send().await?;
    let Some(cluster) = found.clusters().first() else { return Ok(Current::default()) };
    Ok(Current::identified(r, cluster.cluster_create_time().and_then(instant), cluster.cluster_namespace_arn()))
}

/// Returns a blocker if the cluster needs a final snapshot and is paused.
/// AWS takes no snapshot of a paused cluster, and Ebb does not resume one.
pub(crate) async fn pause<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if !r.snapshot || status(&r.physical_id, cx).await?.as_deref() != Some("paused") {
        return Ok(Vec::new());
    }
    let found = holder("its pause".to_owned(), async { Ok(Class::Lasting) }, cx).await?;
    Ok(vec![found.explained("it is paused, so AWS takes no final snapshot: resume the cluster")])
}

/// Starts the final snapshot or polls it, and then waits until the cluster is available again.
/// A cluster that is missing or being deleted has nothing to save.
async fn saved(r: &Resource, cx: &Cx<'_>) -> Result<Saved> {
    let id = r.physical_id.as_str();
    if let Some(under_way) = SnapshotInProgress::from_context(cx) {
        let state = match callback_context::get(cx, TAKEN) {
            Some(_) => State::Complete,
            None => state(&under_way.snapshot, cx).await?,
        };
        return match under_way.seen(state, cx)? {
            Saved::In(name) => wait_until_available(id, name, cx).await,
            other => Ok(other),
        };
    }
    if status(id, cx).await?.is_none() {
        return Ok(Saved::Nothing);
    }
    final_snapshot::begin(under_way(id, cx).await, create(id, cx), cx).await
}

/// Waits until the cluster is available again, and then five more seconds. After 20 minutes, it waits no longer.
async fn wait_until_available(id: &str, name: String, cx: &Cx<'_>) -> Result<Saved> {
    if is_true(callback_context::get(cx, AVAILABLE)) {
        return Ok(Saved::In(name));
    }
    let taken = callback_context::time(cx, TAKEN).unwrap_or_else(|| cx.clock.now());
    let wait = |seconds, note: &str, is_available: bool| {
        let context = callback_context::with(cx, [(TAKEN, json!(taken)), (AVAILABLE, json!(is_available))]);
        let message = format!("the final snapshot {name} is complete; {note}");
        Saved::NotYet(Progress::in_progress_with(Duration::from_secs(seconds), message, context))
    };
    match status(id, cx).await?.as_deref() {
        None => Ok(Saved::In(name)),
        Some("available") => Ok(wait(5, "the cluster is available again", true)),
        Some(_) if cx.since(taken) >= MAX_WAIT => {
            tracing::warn!("the cluster is not available 20 minutes after its snapshot: Ebb deletes it anyway");
            Ok(Saved::In(name))
        }
        Some(_) => Ok(wait(15, "the cluster is not available yet", false)),
    }
}

/// The cluster's status, unless it is being deleted or does not exist.
async fn status(id: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let answer = cx.aws.redshift().describe_clusters().cluster_identifier(id).send().await.ignore(cx.known.gone)?;
    let found = answer.and_then(|a| a.clusters).unwrap_or_default();
    let ours = found.iter().find(|c| is_same(c.cluster_identifier(), id));
    let status = ours.map(|c| c.cluster_status().unwrap_or_default().to_owned());
    Ok(status.filter(|status| !matches!(status.as_str(), "deleting" | "final-snapshot")))
}

/// Starts a final snapshot that never expires, and returns its name. `None` if the cluster does not exist any more.
async fn create(id: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let name = final_snapshot::name(id, LONGEST, cx.clock.now());
    cx.fence.check().await?;
    let call = cx.aws.redshift().create_cluster_snapshot().snapshot_identifier(&name).cluster_identifier(id);
    // -1 means that AWS stores the snapshot forever. The cluster's default may let it expire.
    match call.manual_snapshot_retention_period(-1).send().await.map_err(CallError::from) {
        Ok(_) => Ok(Some(name)),
        Err(call) if call.is(cx.known.gone) => Ok(None),
        // AWS uses this code also for a cluster that is paused or being resized. Then it is neither saved nor deleted yet.
        Err(call) if call.is(&["InvalidClusterState"]) && status(id, cx).await?.is_none() => Ok(None),
        Err(call) => Err(call.about_another_resource().into()),
    }
}

/// A final snapshot of this cluster that is still being taken. Ebb does not use a complete one, because it may be from an
/// earlier cluster with the same name. If the snapshots cannot be listed, Ebb takes a new one.
async fn under_way(id: &str, cx: &Cx<'_>) -> Option<String> {
    let ours = |snapshot: &&Snapshot| {
        is_same(snapshot.cluster_identifier(), id)
            && snapshot.status() == Some("creating")
            && snapshot.snapshot_identifier().is_some_and(|name| final_snapshot::is_name_of(name, id, LONGEST))
    };
    let call = cx.aws.redshift().describe_cluster_snapshots().cluster_identifier(id).snapshot_type("manual");
    final_snapshot::search(call.into_paginator().send(), |page| page.snapshots().iter().find(ours)?.snapshot_identifier.clone())
        .await
}

/// Reads how far the snapshot with this name is.
async fn state(name: &str, cx: &Cx<'_>) -> Result<State> {
    let call = cx.aws.redshift().describe_cluster_snapshots().snapshot_identifier(name);
    let answer = call.send().await.ignore(&["ClusterSnapshotNotFound"]).map_err(ProviderError::about_another_resource)?;
    let ours = answer.iter().flat_map(|answer| answer.snapshots()).find(|s| s.snapshot_identifier() == Some(name));
    Ok(ours.map_or(State::Missing, |s| State::from_status(s.status())))
}

#[cfg(test)]
mod tests;
