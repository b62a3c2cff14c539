//! A serverless cache that gets a final snapshot. Cloud Control deletes the others.

use crate::final_snapshot::{self, LONGEST};
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const DELETING: &str = "the cache is being deleted";

/// Deletes a serverless cache that needs a final snapshot. Returns `None` for any other, which leaves it to Cloud Control.
pub(crate) async fn with_snapshot(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if r.snapshot { delete(r, cx).await.map(Some) } else { Ok(None) }
}

/// Stores a name for the final snapshot, then deletes the cache with that snapshot, and polls until it is gone.
async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (client, id) = (cx.aws.elasticache(), name_of(r, "serverlesscache:", cx)?);
    let found = client.describe_serverless_caches().serverless_cache_name(id).send().await.ignore(cx.known.gone)?;
    let caches = found.and_then(|found| found.serverless_caches).unwrap_or_default();
    let Some(live) = caches.iter().find(|cache| is_same(cache.serverless_cache_name(), id)) else {
        return Ok(Progress::AlreadyGone);
    };
    if is_same(live.status(), "deleting") {
        return Ok(cx.seen_deleting(CALLBACK_DELAY, DELETING));
    }
    let Some(name) = final_snapshot::planned(cx) else { return Ok(plan(r, id, cx)) };
    cx.fence.check().await?;
    match client
        .delete_serverless_cache()
        .serverless_cache_name(id)
        .final_snapshot_name(name)
        .send()
        .await
        .map_err(CallError::from)
    {
        Ok(_) => Ok(cx.requested(CALLBACK_DELAY, DELETING)),
        // An earlier life of the stack has left a snapshot of the recorded name. It lacks today's data.
        Err(call) if call.is(&["ServerlessCacheSnapshotAlreadyExistsFault"]) => Ok(final_snapshot::plan(id, LONGEST, cx)),
        Err(call) => Err(call.into()),
    }
}

/// Stores the recorded name of the snapshot. Makes one if none is recorded, or if it is masked.
fn plan(r: &Resource, id: &str, cx: &Cx<'_>) -> Progress {
    match r.address("FinalSnapshotName").ok().flatten().filter(|name| name.len() <= LONGEST) {
        Some(name) => final_snapshot::plan_named(name.to_owned()),
        None => final_snapshot::plan(id, LONGEST, cx),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    fn cache(properties: Value) -> Bench {
        let mut bench = Bench::new("AWS::ElastiCache::ServerlessCache", "sessions", properties);
        bench.resource.snapshot = true;
        bench
    }

    fn live(status: &str) -> Script {
        let found = format!(
            "<ServerlessCaches><member><ServerlessCacheName>sessions</ServerlessCacheName><Status>{status}</Status></member></ServerlessCaches>"
        );
        Script::new().query(&["DescribeServerlessCaches"], "DescribeServerlessCaches", &found)
    }

    fn deletes(name: &str) -> Script {
        live("available").query(&["DeleteServerlessCache", &format!("FinalSnapshotName={name}")], "DeleteServerlessCache", "")
    }

    #[tokio::test]
    async fn the_delete_takes_the_snapshot_with_the_recorded_name() {
        let mut bench = cache(json!({"FinalSnapshotName": "keep"}));
        // If the cache is available again, Cloud Control must not delete it without the snapshot.
        for script in [live("available"), deletes("keep"), live("deleting"), deletes("keep")] {
            assert!(matches!(bench.next(script).await, Ok(Progress::InProgress { .. })));
        }
        let gone = Script::fails("ServerlessCacheNotFoundFault", "no");
        assert!(matches!(bench.delete(&gone).await, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("keep")));
    }

    #[tokio::test]
    async fn a_name_that_is_masked_or_taken_is_replaced() {
        let mut masked = cache(json!({"FinalSnapshotName": "***"}));
        for script in [live("available"), deletes("sessions-final-")] {
            assert!(matches!(masked.next(script).await, Ok(Progress::InProgress { .. })));
        }
        let mut taken = cache(json!({"FinalSnapshotName": "keep"}));
        let exists = live("available").query_error(&["DeleteServerlessCache"], "ServerlessCacheSnapshotAlreadyExistsFault", "no");
        for script in [live("available"), exists, deletes("sessions-final-")] {
            assert!(matches!(taken.next(script).await, Ok(Progress::InProgress { .. })));
        }
    }

    #[tokio::test]
    async fn only_a_cache_without_a_snapshot_goes_through_cloud_control() {
        let mut bench = cache(json!({"FinalSnapshotName": "keep"}));
        assert_eq!(bench.delete(&Script::fails("AccessDenied", "no")).await.unwrap_err().reason, Code::Denied);
        bench.resource.snapshot = false;
        assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
    }
}
