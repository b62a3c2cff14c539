//! Stopped clusters. AWS deletes neither such a cluster nor its instances, and does not change its protection. Ebb starts it after
//! AWS has refused one of these calls, and only if this run deletes the cluster.

use super::kind::{Database, Kind};
use crate::classify::matches;
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const WRONG_STATE: &[&str] = &["InvalidDBClusterStateFault", "InvalidDBInstanceState"];

/// What to do after AWS has `refused` a change of the database. `None` if the reason is not a stopped cluster.
pub(super) async fn start(refused: &CallError, database: &Database, r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let kind = Kind::of(r);
    if !refused.is(WRONG_STATE) || !(database.stopped || matches(refused, "~stopped state")) {
        return Ok(None);
    }
    let (id, is_deleted) = match &database.cluster {
        _ if kind.cluster => (kind.id(r, cx)?, true),
        // The planner judged the recorded cluster.
        Some(cluster) => (cluster.as_str(), cx.whole_goes && is_same(r.address("DBClusterIdentifier").ok().flatten(), cluster)),
        None => return Ok(None),
    };
    let found = cx.aws.rds().describe_db_clusters().db_cluster_identifier(id).send().await.of_another_resource()?;
    let status = found.db_clusters().iter().find(|c| is_same(c.db_cluster_identifier(), id)).and_then(|c| c.status());
    match status {
        Some("stopped") if is_deleted => {
            cx.fence.check().await?;
            // Another instance of the cluster may have started it just now.
            let start = cx.aws.rds().start_db_cluster().db_cluster_identifier(id);
            start.send().await.ignore(WRONG_STATE).map_err(ProviderError::of_another_resource)?;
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
