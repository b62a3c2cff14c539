//! Finds out whether and when a stack was deleted.

use std::fmt;

use ebb_engine::migrate;
use ebb_model::cdkd::keys::own_folder;
use ebb_model::time::words;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Instant, Run, RunResult, Scope, StackKey, Version, text};

use crate::{keys_under, try_at_once};

/// How many records are read at most, the newest first. Dry runs have records, too.
const MAX_RECORDS: usize = 10;

/// A teardown that deleted a stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deletion {
    pub at: Instant,
    pub region: String,
    pub run_id: String,
}

impl fmt::Display for Deletion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (region, run_id) = (text::ascii(&self.region), text::ascii(&self.run_id));
        write!(f, "Ebb deleted the stack in {region} on {}, in the run {run_id}", words::in_utc(self.at))
    }
}

/// The last teardown of the run's stack, if it deleted the stack. A run without a region means every region. This only adds to a
/// message, so what cannot be read gives `None`.
pub async fn last_deletion(bucket: &dyn Bucket, run: &Run) -> Option<Deletion> {
    let folder = format!("{}{}/", own_folder("runs", &run.prefix), run.stack);
    let keys = keys_under(bucket, &folder).await.ok()?;
    let mut records: Vec<(&str, &String)> =
        keys.iter().filter_map(|key| Some((run_of(key.strip_prefix(&folder)?, run)?, key))).collect();
    // The IDs of runs sort by time.
    records.sort_unstable();
    for (_, key) in records.into_iter().rev().take(MAX_RECORDS) {
        let record = migrate::run_record(&bucket.get(key).await.ok()??.body).ok()?;
        match record.ended? {
            ended if matches!(ended.result, RunResult::Deleted | RunResult::Empty) => {
                return Some(Deletion { at: ended.at, region: record.run.region, run_id: record.run.run_id });
            }
            _ if record.run.scope() == Scope::Leftovers => {}
            ended if record.run.dry_run || ended.result == RunResult::NothingToDo => {}
            // The stack outlived this run, so somebody else has deleted it.
            _ => return None,
        }
    }
    None
}

/// The ID of the run, if `{region}/{file}` is a record in the region that `run` means.
fn run_of<'a>(name: &'a str, run: &Run) -> Option<&'a str> {
    let (region, file) = name.split_once('/')?;
    let is_meant = run.region.is_empty() || run.region == region;
    file.strip_suffix(".json").filter(|id| is_meant && !id.contains(['.', '/']))
}

/// Where the deletes of a stack's state show. The bucket's versions also show those by cdkd, and Ebb's run records show its own even
/// if the bucket has or lists no versions.
pub struct DeletionTraces {
    versions: Vec<Version>,
    /// The keys of the run records.
    records: Vec<String>,
}

impl DeletionTraces {
    /// Lists the versions of the stack's state and its run records. If Ebb may not list versions, there are none.
    pub async fn list(bucket: &dyn Bucket, key: &StackKey) -> Result<Self, BucketError> {
        let (state, folder) = (key.state(), key.run_records());
        let (versions, records) = tokio::join!(bucket.versions(&state), keys_under(bucket, &folder));
        let versions = match versions {
            Err(error) if error.kind == BucketErrorKind::Denied => Vec::new(),
            versions => versions?,
        };
        Ok(DeletionTraces { versions, records: records? })
    }

    /// Whether the state was deleted after this dry run of the stack began.
    pub async fn is_deleted_since(&self, bucket: &dyn Bucket, plan: &Run) -> Result<bool, BucketError> {
        let DeletionTraces { versions, records } = self;
        let folder = plan.key().run_records();
        if versions.iter().any(|version| version.deleted_at.is_some_and(|at| at > plan.timestamp)) {
            return Ok(true);
        }
        // The IDs of runs sort by time.
        let is_later = |key: &&String| {
            let id = key.strip_prefix(&folder).and_then(|file| file.strip_suffix(".json"));
            id.is_some_and(|id| !id.contains(['.', '/']) && id > plan.run_id.as_str())
        };
        let records = try_at_once(Vec::from_iter(records.iter().filter(is_later).map(|key| bucket.get(key)))).await?;
        let mut ends = records.iter().flatten().filter_map(|object| migrate::run_record(&object.body).ok()?.ended);
        Ok(ends.any(|ended| matches!(ended.result, RunResult::Deleted | RunResult::Empty)))
    }
}
