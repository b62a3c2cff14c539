//! Deletes history that is older than the installation's parameter allows: run records, reports, answers, the objects of sweeps,
//! and the deployment events of stacks that do not exist any more. It also drops the leftovers that have expired, the records of
//! deleted previews, and the old versions of the indexes. Once a day for each bucket and prefix.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_api::answer;
use ebb_model::cdkd::keys::{history_cleaned, leftovers_index, own_folder, states_index};
use ebb_model::id::execution::is_run_id;
use ebb_model::time::days;
use ebb_model::{Bucket, BucketError, Clock, Instant, ListedObject, Put, StackKey, Version, When, run_id, time};
use futures::future::{join, join3};
use serde_json::json;

use crate::cdkd::state_file::from_journal;
use crate::{at_once, leftovers, listed_under, previews, purge, try_at_once};

/// A function ends after a minute. What is left is deleted on the next day.
const LONGEST: Duration = Duration::from_secs(30);
const PAGE: usize = 1000;
/// The length of the time in a run's ID, such as `20260815T093012123Z`.
const INSTANT: usize = 19;

/// Deletes what is older than `days`, unless another call has done so today. With 0 days, it only drops expired leftovers. A failure
/// is only logged.
pub async fn delete_old(bucket: &dyn Bucket, clock: &dyn Clock, prefix: &str, days: u32) {
    let work = async {
        if !claim_day(bucket, clock, prefix).await? {
            return Ok(());
        }
        // Each version of an index can have megabytes, and the dashboard writes them without the right to purge.
        join(purge(bucket, &states_index(prefix)), purge(bucket, &leftovers_index(prefix))).await;
        // At the same time, so that none uses up the time of the others.
        let (history, lists, records) = join3(
            delete_history(bucket, clock, prefix, days),
            leftovers::drop_expired(bucket, clock, prefix),
            previews::drop_stale(bucket, clock, prefix),
        )
        .await;
        if let Err(error) = records {
            tracing::warn!(cause = %error.message, "the records of deleted previews stay");
        }
        if let Err(error) = lists {
            tracing::warn!(%error, "expired leftovers stay listed");
        }
        history
    };
    match tokio::time::timeout(LONGEST, work).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "old history was not deleted"),
        Err(_) => tracing::info!("some old history is left for the next day"),
    }
}

/// Deletes the records, results, sweeps, answers and events that are older than `days`. With 0 days, it deletes nothing.
async fn delete_history(bucket: &dyn Bucket, clock: &dyn Clock, prefix: &str, days: u32) -> Result<(), BucketError> {
    if days == 0 {
        return Ok(());
    }
    let oldest = run_id("", clock.now() - time::days(days.into()));
    let old = Old { bucket, oldest: &oldest[..INSTANT] };
    // `runs/{prefix}/{stack}/{region}/{run}.json` and `sweeps/{prefix}/{sweep}.0/report.json`, for example.
    for (folder, depth) in [("runs", 2), ("results", 2), ("sweeps", 0)] {
        old.delete_runs(&own_folder(folder, prefix), depth).await?;
    }
    old.delete_runs(answer::FOLDER, 0).await?;
    old.delete_events(prefix).await
}

/// Records that this call cleans up, and returns `true`, unless another call has done so in the last 24 hours.
async fn claim_day(bucket: &dyn Bucket, clock: &dyn Clock, prefix: &str) -> Result<bool, BucketError> {
    let (key, now) = (history_cleaned(prefix), clock.now());
    let (last, when) = match bucket.get(&key).await? {
        None => (None, When::Absent),
        Some(object) => {
            (ebb_model::json::member(&object.body, "cleanedAt").map(Instant::from_millis), When::Unchanged(object.etag))
        }
    };
    if last.is_some_and(|at| now - at < days(1)) {
        return Ok(false);
    }
    match bucket.put(&key, Put::json(json!({"cleanedAt": now}).to_string()), when).await {
        Ok(_) => {
            purge(bucket, &key).await;
            Ok(true)
        }
        // Another call does it.
        Err(error) if error.kind.is_race() => Ok(false),
        Err(error) => Err(error),
    }
}

struct Old<'a> {
    bucket: &'a dyn Bucket,
    /// Runs with a smaller ID are old, because the IDs sort by time.
    oldest: &'a str,
}

impl Old<'_> {
    /// Says whether this is the ID of a run that began before the oldest time to keep.
    fn is_old(&self, run: &str) -> bool {
        is_run_id(run) && run < self.oldest
    }

    /// Deletes the objects of old runs or sweeps. Their ID is `depth` folders below `folder`.
    async fn delete_runs(&self, folder: &str, depth: usize) -> Result<(), BucketError> {
        let mut next: Option<String> = None;
        loop {
            let page = self.bucket.list(folder, next.as_deref(), PAGE).await?;
            let runs: BTreeSet<&str> = page.keys.iter().filter_map(|key| self.old_run(folder, depth, key)).collect();
            let deletes: Vec<_> = runs
                .into_iter()
                .map(|run| async { self.delete_versions(&self.bucket.versions_under(run).await?).await })
                .collect();
            try_at_once(deletes).await?;
            next = page.next;
            if next.is_none() {
                return Ok(());
            }
        }
    }

    /// The part of a key up to the ID of its run, if that is old.
    fn old_run<'k>(&self, folder: &str, depth: usize, key: &'k str) -> Option<&'k str> {
        let rest = key.strip_prefix(folder)?;
        let above: usize = rest.split_inclusive('/').take(depth).map(str::len).sum();
        let id = rest.get(above..)?.split(['.', '/']).next().filter(|id| self.is_old(id))?;
        key.get(..folder.len() + above + id.len())
    }

    /// Deletes these versions, and only logs those that S3 refuses to delete.
    async fn delete_versions(&self, versions: &[Version]) -> Result<(), BucketError> {
        let left = self.bucket.delete_versions(versions).await?;
        if let Some(first) = left.first() {
            tracing::warn!(key = %first.key, left = left.len(), "old history was not deleted");
        }
        Ok(())
    }

    /// Deletes the deployment events of stacks of which nothing else is left, if all of them are old.
    async fn delete_events(&self, prefix: &str) -> Result<(), BucketError> {
        let folder = format!("{prefix}/");
        let objects = listed_under(self.bucket, &folder).await?;
        let unfinished = from_journal::unfinished(prefix, &objects);
        let mut stacks: BTreeMap<(&str, &str), Vec<(&str, &str)>> = BTreeMap::new();
        let mut exists = BTreeSet::new();
        for ListedObject { key, etag, .. } in &objects {
            match key.strip_prefix(&folder).unwrap_or_default().split('/').collect::<Vec<_>>()[..] {
                [stack, region, "deployments", file] => stacks.entry((stack, region)).or_default().push((file, etag)),
                // It outlives its stack.
                [_, _, "retained.json"] => {}
                [stack, region, ..] => drop(exists.insert((stack, region))),
                _ => {}
            }
        }
        // A legacy state or lock is not in the folder of a region.
        let is_gone = |&(stack, region): &(&str, &str)| {
            ![region, "state.json", "lock.json"].iter().any(|name| exists.contains(&(stack, *name)))
        };
        let is_old = |file: &str| file == "index.json" || file.strip_suffix(".jsonl").is_some_and(|run| self.is_old(run));
        stacks.retain(|stack, files| is_gone(stack) && files.iter().all(|(file, _)| is_old(file)));
        // The events of a cancelled first deployment are its only record.
        for key in &unfinished {
            let stack = (key.stack.as_str(), key.region.as_str());
            if stacks.contains_key(&stack) && from_journal::read(self.bucket, key).await?.is_some() {
                stacks.remove(&stack);
            }
        }
        let deletes = stacks.iter().map(|((stack, region), files)| self.delete_log(StackKey::new(prefix, stack, region), files));
        at_once(deletes.collect::<Vec<_>>()).await.into_iter().collect()
    }

    /// Deletes these files of a stack's events with all their versions, the index first. Deletes nothing if a deployment has
    /// changed the index in the meantime.
    async fn delete_log(&self, key: StackKey, files: &[(&str, &str)]) -> Result<(), BucketError> {
        let index = key.events_index();
        if let Some((_, etag)) = files.iter().find(|(file, _)| *file == "index.json") {
            match self.bucket.delete(&index, When::Unchanged((*etag).to_owned())).await {
                Ok(()) => {}
                Err(error) if error.kind.is_race() => return Ok(()),
                Err(error) => return Err(error),
            }
        }
        let folder = key.deployments();
        let is_listed = |version: &Version| match version.key.strip_prefix(&folder) {
            Some("index.json") => !version.latest,
            file => files.iter().any(|(listed, _)| Some(*listed) == file),
        };
        let mut versions = self.bucket.versions_under(&folder).await?;
        versions.retain(is_listed);
        self.delete_versions(&versions).await
    }
}

#[cfg(test)]
mod tests;
