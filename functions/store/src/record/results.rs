//! What the workers of a run have deleted. A state machine that is stopped loses the results of its last wave, so each worker also
//! writes its result into the bucket. The last finish reads what the run record lacks, and deletes the folder.

use ebb_engine::{ResourceRecord, RunRecord, TaskResult};
use ebb_model::cdkd::keys::sweep_hints;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Put, Run, When, text};

use crate::{keys_under, try_at_once};

/// Writes the result of a resource that was deleted. The first one stays: only it can name the final snapshot.
pub async fn write(bucket: &dyn Bucket, run: &Run, result: &TaskResult) -> Result<(), BucketError> {
    let key = format!("{}{}/{}", run.key().results(&run.run_id), result.step, result.id);
    write_first(bucket, &key, result).await
}

/// Writes a result whose list of what the delete leaves behind is too long for a payload.
pub async fn write_uncut(bucket: &dyn Bucket, run: &Run, result: &TaskResult) -> Result<(), BucketError> {
    write_first(bucket, &uncut_key(run, result), result).await
}

/// Gives a result the blockers that its payload had no room for, if its worker has written them.
pub async fn complete(bucket: &dyn Bucket, run: &Run, result: TaskResult) -> Result<TaskResult, BucketError> {
    if run.dry_run || result.blockers.as_ref().is_none_or(|found| found.more == 0) {
        return Ok(result);
    }
    let object = bucket.get(&uncut_key(run, &result)).await?;
    let uncut = object.and_then(|object| serde_json::from_slice::<TaskResult>(&object.body).ok()?.blockers);
    Ok(TaskResult { blockers: uncut.or(result.blockers), ..result })
}

/// Returns the key of a result that was too long for its payload.
fn uncut_key(run: &Run, result: &TaskResult) -> String {
    format!("{}uncut/{}/{}", run.key().results(&run.run_id), result.step, result.id)
}

/// Writes the result unless the object exists, which is no error.
async fn write_first(bucket: &dyn Bucket, key: &str, result: &TaskResult) -> Result<(), BucketError> {
    let body = serde_json::to_vec(result).unwrap_or_default();
    match bucket.put(key, Put::json(body), When::Absent).await {
        Err(error) if error.kind != BucketErrorKind::Precondition => Err(error),
        _ => Ok(()),
    }
}

/// The results of the deletes that the record shows as running. They can be of an earlier step: a plan that was still running
/// when the run was stopped writes another step, perhaps after the keeper has read the record.
pub async fn deleted(bucket: &dyn Bucket, record: &RunRecord) -> Result<Vec<TaskResult>, BucketError> {
    let folder = record.run.key().results(&record.run.run_id);
    let mut keys = keys_under(bucket, &folder).await?;
    keys.retain(|key| {
        let step_and_id = key.strip_prefix(&folder).and_then(|rest| rest.split_once('/'));
        step_and_id.and_then(|(_, id)| record.resources.get(id)).is_some_and(ResourceRecord::is_being_deleted)
    });
    let objects = try_at_once(keys.iter().map(|key| bucket.get(key))).await?;
    let results = objects.into_iter().flatten().filter_map(|object| serde_json::from_slice(&object.body).ok());
    let completions: Vec<_> = results.map(|result| complete(bucket, &record.run, result)).collect();
    try_at_once(completions).await
}

/// Deletes the results of a run. Returns a warning if it cannot.
pub async fn remove(bucket: &dyn Bucket, run: &Run) -> Option<String> {
    remove_folder(bucket, &run.key().results(&run.run_id)).await
}

/// Deletes what the checks of a sweep have shared. Returns a warning if it cannot.
pub async fn remove_hints(bucket: &dyn Bucket, prefix: &str, sweep_id: &str) -> Option<String> {
    remove_folder(bucket, &sweep_hints(prefix, sweep_id)).await
}

/// Deletes every version of the objects in `folder`. Returns a warning if it cannot.
async fn remove_folder(bucket: &dyn Bucket, folder: &str) -> Option<String> {
    let removed = async { bucket.delete_versions(&bucket.versions_under(folder).await?).await };
    match removed.await {
        Ok(left) if left.is_empty() => None,
        Ok(left) => Some(text::display(&format!("{} objects in {folder} could not be deleted", left.len()))),
        Err(error) => Some(text::display(&format!("{folder} could not be deleted: {error}"))),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_engine::{Graph, Status, TaskOutcome, waves};
    use ebb_model::Instant;
    use ebb_testing::{MemoryBucket, VirtualClock};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_results_that_the_record_lacks_are_read_and_those_of_the_run_are_deleted() {
        let bucket = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
        let (run, other) = (ebb_testing::run(), Run { run_id: "other".into(), ..ebb_testing::run() });
        for (run, step, id) in [(&run, 3, "S/Old"), (&run, 3, "S/Queue"), (&run, 4, "S~Child/Topic"), (&other, 4, "S/Else")] {
            let result = TaskResult::new(id, step, TaskOutcome::Deleted);
            write(&bucket, run, &result).await.unwrap();
            write(&bucket, run, &TaskResult { already: true, ..result }).await.unwrap();
        }
        let mut record = waves::begin(
            run.clone(),
            &Graph::build(Vec::new()).unwrap(),
            Default::default(),
            Vec::new(),
            Instant::from_millis(7),
        );
        for (id, status) in [("S/Old", Status::Deleted), ("S/Queue", Status::InProgress), ("S~Child/Topic", Status::InFlight)] {
            record.resources.insert(id.into(), ResourceRecord { status, ..ResourceRecord::default() });
        }
        let read = deleted(&bucket, &record).await.unwrap();
        let expected = [("S/Queue", 3), ("S~Child/Topic", 4)];
        assert_eq!(read, expected.map(|(id, step)| TaskResult::new(id, step, TaskOutcome::Deleted)));
        assert_eq!(remove(&bucket, &run).await, None);
        assert_eq!(bucket.versions_under("").await.unwrap().len(), 1, "only that of the other run is left");
    }

    #[tokio::test(start_paused = true)]
    async fn the_hints_of_a_stopped_sweep_are_deleted_with_the_old_history() {
        // 15 August 2026.
        let clock = Arc::new(VirtualClock::starting_at(Instant::from_millis(1_786_786_212_123)));
        let bucket = MemoryBucket::versioned("b", clock.clone());
        let keys = ["20260701T000000000Z-1a2b3c4d", "20260814T000000000Z-1a2b3c4d"].map(|id| sweep_hints("cdkd", id) + "a.json");
        for key in &keys {
            bucket.raw_put(key, "{}");
        }
        crate::clean_up::delete_old(&bucket, &*clock, "cdkd", 30).await;
        assert_eq!(keys_under(&bucket, "ebb/results/").await.unwrap(), keys[1..]);
    }
}
