//! The run record in the bucket. A write succeeds only if the record is still the one that was read. So if the planner is
//! called twice for the same step, one call writes the record, and the other reads it and returns the same answer.

pub mod earlier_plans;
pub mod next_state;
pub mod reconcile;
pub mod results;

use std::collections::BTreeSet;

use ebb_engine::stored::record::RecordError;
use ebb_engine::{RunRecord, migrate};
use ebb_model::id::execution::is_run_id;
use ebb_model::{Bucket, Clock, Result, Run, RunResult};

use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::ChangeError;
use crate::leftovers::saved_rows::unless_final;
use crate::{keys_under, try_at_once};

#[derive(Clone, Debug, PartialEq)]
pub struct StoredRecord {
    pub record: RunRecord,
    /// Its ETag: the condition of the next write.
    pub etag: String,
}

/// Reads the run's record, or returns `None` if there is none. Fails with `RunRecordLost` if it belongs to another execution or
/// cannot be parsed.
pub async fn read(bucket: &dyn Bucket, run: &Run) -> Result<Option<StoredRecord>> {
    let key = run.key().run_record(&run.run_id);
    let object = bucket.get(&key).await?;
    let Some(object) = object else { return Ok(None) };
    let lost = |why: String| RunResult::RunRecordLost.because(format!("{key}: {why}"));
    let record = migrate::run_record(&object.body).map_err(|error: RecordError| lost(error.to_string()))?;
    if record.run.execution != run.execution {
        return Err(lost("it belongs to another execution".into()));
    }
    Ok(Some(StoredRecord { record, etag: object.etag }))
}

/// The teardowns of the same stack that have no result, the oldest first. While `run` holds the lock, none of them can continue.
pub async fn unended(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StoredRecord>> {
    let (key, folder) = (run.key(), run.key().run_records());
    let paths = BTreeSet::from_iter(keys_under(bucket, &folder).await?);
    let mut unreported = Vec::new();
    for path in &paths {
        let Some(id) = path.strip_prefix(&folder).and_then(|name| name.strip_suffix(".json")) else { continue };
        // The end of a run writes its report.
        if is_run_id(id) && id != run.run_id && !paths.contains(&key.report_json(id)) {
            // A record that Ebb can never read, for example because its KMS key is gone, must not refuse every later teardown.
            unreported.push(async { unless_final(bucket.get(path).await) });
        }
    }
    let mut unended = Vec::new();
    for object in try_at_once(unreported).await?.into_iter().flatten().flatten() {
        if let Ok(record) = migrate::run_record(&object.body)
            && record.ended.is_none()
            && !record.run.dry_run
        {
            unended.push(StoredRecord { record, etag: object.etag });
        }
    }
    Ok(unended)
}

/// Writes the record: replaces the one that was read (`etag`), or creates it. Returns the new ETag.
pub async fn write(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    etag: Option<&str>,
) -> Result<String, ChangeError> {
    if_unchanged::write_json(bucket, clock, &record.run.key().run_record(&record.run.run_id), record, etag).await
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_engine::{Graph, waves};
    use ebb_model::Instant;
    use ebb_testing::{MemoryBucket, VirtualClock};

    use super::*;

    fn run(execution: &str) -> Run {
        serde_json::from_value(serde_json::json!({
            "runId": "20261130T154512123Z-1a2b3c4d", "execution": execution, "owner": "ebb@1:r/m/n", "timestamp": 1, "account": "1",
            "bucket": "b", "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false,
        }))
        .unwrap()
    }

    fn record(execution: &str) -> RunRecord {
        let graph = Graph::build(Vec::new()).unwrap();
        waves::begin(run(execution), &graph, Default::default(), Vec::new(), Instant::from_millis(7))
    }

    #[tokio::test(start_paused = true)]
    async fn only_one_of_two_calls_writes_the_record() {
        let clock = VirtualClock::starting_at(Instant::EPOCH);
        let bucket = MemoryBucket::plain("b", Arc::new(clock));
        let first = record("a");
        let etag = write(&bucket, &clock, &first, None).await.unwrap();
        assert_eq!(read(&bucket, &first.run).await.unwrap().unwrap(), StoredRecord { record: first.clone(), etag: etag.clone() });
        // The same body again, as after a lost reply.
        assert_eq!(write(&bucket, &clock, &first, None).await, Ok(etag.clone()));
        let second = RunRecord { step: 1, ..first.clone() };
        write(&bucket, &clock, &second, Some(&etag)).await.unwrap();
        let third = RunRecord { step: 2, ..first };
        assert_eq!(write(&bucket, &clock, &third, Some(&etag)).await, Err(ChangeError::Changed));
    }

    #[tokio::test(start_paused = true)]
    async fn a_record_of_another_execution_or_a_malformed_one_is_an_error() {
        let clock = VirtualClock::starting_at(Instant::EPOCH);
        let bucket = MemoryBucket::plain("b", Arc::new(clock));
        write(&bucket, &clock, &record("a"), None).await.unwrap();
        assert_eq!(read(&bucket, &run("b")).await.unwrap_err().run_result, RunResult::RunRecordLost);
        let key = run("a").key().run_record(&run("a").run_id);
        for body in ["{", "{\"recordVersion\": 2}"] {
            bucket.raw_put(&key, body);
            assert_eq!(read(&bucket, &run("a")).await.unwrap_err().run_result, RunResult::RunRecordLost, "{body}");
        }
    }
}
