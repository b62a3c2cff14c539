//! How Ebb deletes a database: it removes the database from its global cluster, deletes it with a final snapshot, and polls
//! until it does not exist. Every call reads the database first, so that Ebb sends no second delete.

use super::kind::{Database, DatabaseKind, SNAPSHOT_EXISTS};
use super::{global, stopped};
use crate::final_snapshot::{self, LONGEST};
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const DELETING: &str = "the database is being deleted";
/// In the callback context: no final snapshot was taken, although the deletion policy asks for one.
const REPLICA: &str = "replica";
const NO_SNAPSHOT: &str =
    "the database was a read replica: AWS takes no final snapshot of a replica, and its source has the data";

/// Takes the next step in the delete of a cluster or an instance: leaves its global cluster, names the final snapshot, sends the
/// delete, or polls. Refuses a database that is protected or was renamed.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let kind = DatabaseKind::for_resource(r);
    let id = kind.id(r, cx)?;
    let found = kind.find(id, cx).await?;
    if !cx.is_requested() {
        refuse_renamed(found.as_ref(), r, cx).await?;
    }
    let Some(database) = found else {
        return Ok(match callback_context::get(cx, REPLICA) {
            Some(_) => Progress::deleted_with(NO_SNAPSHOT),
            None => Progress::AlreadyGone,
        });
    };
    if database.deleting {
        return Ok(cx.seen_deleting(CALLBACK_DELAY, DELETING));
    }
    // AWS would refuse the delete of a protected database, but not its removal from the global cluster.
    if database.protected {
        let error = DeleteError::fatal(Code::Protected, "the database is protected");
        return Err(DeleteError { kind: ErrorKind::Protected, ..error }.into());
    }
    if let Some(global) = if kind.cluster { global::global_cluster(&database, r, id, cx).await? } else { None } {
        // AWS would also refuse the delete of a cluster that still has instances.
        if !database.dependents.is_empty() {
            let call = CallError::inside("InvalidDBClusterStateFault", "the cluster still contains DB instances");
            return crate::blockers::after_refusal(call, r, cx).await;
        }
        if let Some(progress) = global::leave(&global, id, cx).await? {
            return Ok(progress);
        }
    }
    // The data of a member belongs to its cluster, and AWS rejects a snapshot of a member or a read replica. AWS decides
    // whether an instance is a member, because the state may be out of date.
    if !r.snapshot || database.cluster.is_some() || database.replica {
        let mut progress = send_delete(kind, r, None, &database, cx).await?;
        if let Progress::InProgress { context, .. } = &mut progress
            && r.snapshot
            && database.replica
        {
            context.provider = Some(json!({ REPLICA: true }));
        }
        return Ok(progress);
    }
    match final_snapshot::planned(cx) {
        None => Ok(final_snapshot::plan(id, LONGEST, cx)),
        Some(name) => send_delete(kind, r, Some(name), &database, cx).await,
    }
}

/// Sends the delete, with the final snapshot `snapshot` if there is one.
/// After a refusal, Ebb chooses a new name for the snapshot, deals with the cluster's instances, or starts a stopped cluster.
async fn send_delete(
    kind: &DatabaseKind,
    r: &Resource,
    snapshot: Option<&str>,
    database: &Database,
    cx: &Cx<'_>,
) -> DeleteResult {
    let id = kind.id(r, cx)?;
    cx.fence.check().await?;
    match kind.delete(id, snapshot, r, cx).await {
        Ok(()) => Ok(cx.requested(CALLBACK_DELAY, DELETING)),
        // An earlier delete may have taken the snapshot with this name and then failed. It lacks the latest data, so Ebb
        // takes another one.
        Err(call) if call.is(&SNAPSHOT_EXISTS) && (kind.cluster || cx.is_requested()) => {
            Ok(final_snapshot::plan(id, LONGEST, cx))
        }
        Err(call) if kind.cluster && !database.stopped && !database.dependents.is_empty() && is_in_use(&call, cx.known) => {
            crate::blockers::after_refusal(call, r, cx).await
        }
        Err(call) => {
            let dependents: Vec<FoundBlocker<'_>> = database.dependents.iter().map(crate::blockers::holders::awaited).collect();
            stopped::start(&call, database, r, cx).await?.ok_or_else(|| crate::blockers::in_use(call, &dependents).into())
        }
    }
}

/// Reads the database's creation time, unique ID and key, for the comparison with its record. Refuses one that was renamed.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let kind = DatabaseKind::for_resource(r);
    let found = kind.find(kind.id(r, cx)?, cx).await?;
    refuse_renamed(found.as_ref(), r, cx).await?;
    let Some(found) = found else { return Ok(Current::default()) };
    Ok(Current { key: found.key, ..Current::identified(r, found.created_at, found.unique_id.as_deref()) })
}

/// Says whether a database has the recorded name, or the recorded unique ID under another name.
pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let kind = DatabaseKind::for_resource(r);
    Ok(kind.find(kind.id(r, cx)?, cx).await?.is_some() || kind.name_by_unique_id(r, cx).await?.is_some())
}

/// Fails with `Renamed` if the recorded database now has another name.
/// People rename a database to save it, or to restore another one under its name. `by_name` is the one that has that name now.
async fn refuse_renamed(by_name: Option<&Database>, r: &Resource, cx: &Cx<'_>) -> Result<()> {
    if by_name.is_some_and(|found| found.unique_id.is_none() || found.unique_id.as_deref() == r.unique_id()) {
        return Ok(());
    }
    match DatabaseKind::for_resource(r).name_by_unique_id(r, cx).await? {
        Some(name) => Err(ProviderError::refuse(Code::Renamed, format!("someone has renamed the database to {name}"))),
        None => Ok(()),
    }
}

/// Returns `"on"` if the database has deletion protection, or `None` if it has none, is missing or is being deleted.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let kind = DatabaseKind::for_resource(r);
    let database = kind.find(kind.id(r, cx)?, cx).await?;
    Ok(on(database.is_some_and(|database| database.protected && !database.deleting)))
}

/// Switches the deletion protection on, or off for `None`. Returns a progress only while a stopped cluster has to start first.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<Option<Progress>> {
    let kind = DatabaseKind::for_resource(r);
    let id = kind.id(r, cx)?;
    let Err(refused) = kind.protect(id, to.is_some(), cx).await else { return Ok(None) };
    if kind.cluster
        && to.is_none()
        && refused.is(&["InvalidDBClusterStateFault"])
        && let Some(database) = kind.find(id, cx).await?
        && let Some(starting) = stopped::start(&refused, &database, r, cx).await?
    {
        return Ok(Some(starting));
    }
    Err(refused.into())
}
