//! Stopped clusters. AWS deletes neither such a cluster nor its instances, and does not change its protection. Ebb starts it after
//! AWS has refused one of these calls, and only if this run deletes the cluster. If the delete fails, Ebb stops it again.

use ebb_model::provider::progress::StartedCluster;

use super::kind::{Database, DatabaseKind};
use crate::classify::matches;
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const WRONG_STATE: &[&str] = &["InvalidDBClusterStateFault", "InvalidDBInstanceState"];

/// Starts a stopped cluster after AWS has `refused` a change of the database, and returns the progress until it runs.
/// `None` if the reason is not a stopped cluster. Fails if this run does not delete the cluster.
pub(super) async fn start(refused: &CallError, database: &Database, r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let kind = DatabaseKind::for_resource(r);
    if !refused.is(WRONG_STATE) || !(database.stopped || matches(refused, "~stopped state")) {
        return Ok(None);
    }
    let (id, is_deleted) = match &database.cluster {
        _ if kind.cluster => (kind.id(r, cx)?, true),
        // The planner judged the recorded cluster.
        Some(cluster) => (cluster.as_str(), cx.whole_goes && is_same(r.address("DBClusterIdentifier").ok().flatten(), cluster)),
        None => return Ok(None),
    };
    let found = cx.aws.rds().describe_db_clusters().db_cluster_identifier(id).send().await.about_another_resource()?;
    let status = found.db_clusters().iter().find(|c| is_same(c.db_cluster_identifier(), id)).and_then(|c| c.status());
    match status {
        // Stored before the start, so that a later call can stop the cluster again if this one crashes.
        Some("stopped") if is_deleted && cx.callback_context.started_cluster.is_none() => {
            let started_cluster = Some(StartedCluster { name: id.to_owned(), stopped_again: false });
            let context = CallbackContext { started_cluster, ..CallbackContext::default() };
            return Ok(Some(Progress::in_progress_with(
                Duration::ZERO,
                format!("the cluster {id} is stopped: starting it"),
                context,
            )));
        }
        Some("stopped") if is_deleted && cx.callback_context.started_cluster.as_ref().is_some_and(|c| !c.stopped_again) => {
            cx.fence.check().await?;
            // Another instance of the cluster may have started it just now.
            let start = cx.aws.rds().start_db_cluster().db_cluster_identifier(id);
            start.send().await.ignore(WRONG_STATE).map_err(ProviderError::about_another_resource)?;
        }
        Some("stopped") => {
            let message =
                format!("its cluster {id} is stopped, and this run does not delete it: start the cluster, then tear down again");
            return Err(ProviderError::fatal(&refused.code, message));
        }
        Some("starting") => {}
        // It has started since AWS refused the call.
        Some("available") if !database.stopped => {}
        _ => return Ok(None),
    }
    let progress =
        Progress::in_progress(CALLBACK_DELAY, format!("the stopped cluster {id} is starting, so that AWS accepts the delete"));
    Ok(Some(progress.after_error(Reason::aws(&refused.code), cx.clock.now())))
}

/// Stops the cluster `id` after a failed delete. `None` when AWS has accepted that, or when nothing runs.
pub(crate) async fn stop_again(id: &str, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let found = cx.aws.rds().describe_db_clusters().db_cluster_identifier(id).send().await;
    let found = found.ignore(&["DBClusterNotFoundFault"])?.and_then(|found| found.db_clusters).unwrap_or_default();
    let Some(cluster) = found.iter().find(|c| is_same(c.db_cluster_identifier(), id)) else { return Ok(None) };
    match cluster.status() {
        Some("deleting" | "stopped" | "stopping") => Ok(None),
        Some("starting") => Ok(Some(Progress::in_progress(
            CALLBACK_DELAY,
            format!("the delete failed: Ebb stops the cluster {id} when it has started"),
        ))),
        _ => {
            cx.fence.check().await?;
            match cx.aws.rds().stop_db_cluster().db_cluster_identifier(id).send().await.map_err(CallError::from) {
                Ok(_) => Ok(None),
                // Only a busy instance is worth waiting for. A cluster without instances costs as much as a stopped one.
                Err(call) if call.is(WRONG_STATE) && cluster.db_cluster_members().is_empty() => Ok(None),
                Err(call) => Err(call.about_another_resource().into()),
            }
        }
    }
}
