//! Reads and writes the rows of leftovers under `ebb/rows/`: one object for each run that has left some. Like states, they can
//! hold secrets. So each row is deleted with its entry, and no old version of it stays.

use std::collections::BTreeSet;

use ebb_engine::leftovers::Lives;
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::saved_rows::Life;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Clock, Put, Result, RunError, RunResult, StackKey, When, text};

use crate::bucket::if_unchanged::{ChangeError, Edit, Update};
use crate::bucket::versions::purge_listed;
use crate::{keys_under, leftovers, purge, try_at_once};

/// Reads the saved rows of these entries of the list `key` into `lives`, unless it has them already. It is an error only if
/// another try can help.
pub async fn read<'a>(
    bucket: &dyn Bucket,
    key: &StackKey,
    entries: impl IntoIterator<Item = &'a Entry>,
    lives: &mut Lives,
) -> Result<()> {
    let with_rows = entries.into_iter().filter(|entry| entry.row_name().is_some() && !lives.contains(&entry.run_id));
    let run_ids: BTreeSet<String> = with_rows.map(|entry| entry.run_id.clone()).collect();
    let paths: Vec<String> = run_ids.iter().map(|run_id| key.saved_rows(run_id)).collect();
    let reads: Vec<_> = paths.iter().map(|path| async move { unless_final(bucket.get(path).await) }).collect();
    for (run_id, object) in run_ids.iter().zip(try_at_once(reads).await?) {
        lives.add(run_id, object.flatten().as_ref().map(|object| &*object.body));
    }
    Ok(())
}

/// Returns the bucket's answer, or `None` after an error that another try would get, too. Fails only if another try can help.
pub(crate) fn unless_final<T>(answer: std::result::Result<T, BucketError>) -> Result<Option<T>> {
    match answer.map_err(RunError::from) {
        Err(passing) if passing.run_result == RunResult::Error => Err(passing),
        answer => Ok(answer.ok()),
    }
}

/// Adds rows to the life of the run `run_id`. Returns whether the life has them now. Repeating it changes nothing.
pub async fn save(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run_id: &str, rows: &Life) -> Result<bool> {
    let path = key.saved_rows(run_id);
    let edit = |body: Option<&[u8]>| {
        let Some(mut life) = body.map_or(Some(Life::default()), Life::parse) else { return (Edit::Leave, false) };
        (if life.add_all(rows) { Edit::Write(life.to_json().into()) } else { Edit::Leave }, true)
    };
    match Update::new(bucket, clock, &path).probably_new().run(edit).await {
        Ok(has_rows) => Ok(has_rows),
        Err(ChangeError::Changed) => Err(RunResult::Error.because(text::display(&format!("others keep changing {path}")))),
        Err(ChangeError::Failed(error)) => Ok(unless_final::<()>(Err(error))?.is_some()),
    }
}

/// Removes the rows that no entry of the list has any more, from the lives whose run IDs `is_over` takes. A run that is not over may
/// have saved rows that it has not listed yet. Returns warnings.
pub async fn prune(bucket: &dyn Bucket, key: &StackKey, is_over: impl Fn(&str) -> bool) -> Result<Vec<String>> {
    let folder = key.saved_rows_folder();
    let paths = keys_under(bucket, &folder).await?;
    let run_ids = paths.iter().filter_map(|path| path.strip_prefix(&folder)?.strip_suffix(".json"));
    // A deeper key belongs to a longer prefix.
    let run_ids: Vec<&str> = run_ids.filter(|run_id| !run_id.contains('/') && is_over(run_id)).collect();
    if run_ids.is_empty() {
        return Ok(Vec::new());
    }
    let entries = leftovers::read(bucket, key).await?.entries;
    let prunes: Vec<_> = run_ids.iter().map(|run_id| prune_life(bucket, key.saved_rows(run_id), run_id, &entries)).collect();
    Ok(try_at_once(prunes).await?.into_iter().flatten().collect())
}

/// Removes the rows that none of the `entries` has from the object `path`, or the whole object, and deletes its old versions.
/// Returns a warning if one may stay.
async fn prune_life(bucket: &dyn Bucket, path: String, run_id: &str, entries: &[Entry]) -> Result<Option<String>> {
    let Some(object) = bucket.get(&path).await? else { return Ok(None) };
    let mut life = Life::parse(&object.body).unwrap_or_default();
    let is_listed = entries.iter().any(|entry| entry.run_id == run_id && entry.row_name().is_some());
    let changed = if !is_listed {
        bucket.delete(&path, When::Unchanged(object.etag)).await
    } else if life.drop_other_rows_of(run_id, entries) {
        bucket.put(&path, Put::json(life.to_json()), When::Unchanged(object.etag)).await.map(drop)
    } else {
        return Ok(None);
    };
    // Also after an error: the request may have had its effect, and no later run lists an object that is deleted.
    let warning = purge(bucket, &path).await;
    match changed {
        Err(error) if error.kind != BucketErrorKind::NotFound => Err(error.into()),
        _ => Ok(warning),
    }
}

/// Deletes the old versions that a [`prune`] has left because S3 did not answer. It changes no current object, so it needs no lock.
/// Returns warnings.
pub async fn purge_old_versions(bucket: &dyn Bucket, key: &StackKey) -> Vec<String> {
    let folder = key.saved_rows_folder();
    let versions = match bucket.versions_under(&folder).await {
        Ok(versions) => versions,
        Err(error) => return vec![text::display(&format!("old versions under {folder} may stay: {error}"))],
    };
    let paths: BTreeSet<&str> = versions.iter().filter(|version| !version.latest).map(|version| version.key.as_str()).collect();
    let mut warnings = Vec::new();
    for path in paths {
        warnings.extend(purge_listed(bucket, path, Ok(versions.clone())).await);
    }
    warnings
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::Instant;
    use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

    use super::*;

    /// S3 deletes the object, and the answer is this error.
    struct LostAnswer(BucketErrorKind);

    impl FaultRules for LostAnswer {
        async fn meet<T: Send>(
            &self,
            _: &MemoryBucket,
            call: Call<'_>,
            request: impl Future<Output = std::result::Result<T, BucketError>> + Send,
        ) -> std::result::Result<T, BucketError> {
            let answer = request.await;
            if call.operation == "DeleteObject" { Err(call.fails(self.0)) } else { answer }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn no_old_version_of_the_rows_stays_if_the_answer_to_their_delete_is_lost() {
        for (kind, is_known_to_be_gone) in [(BucketErrorKind::NotFound, true), (BucketErrorKind::Unknown, false)] {
            let memory = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
            let (bucket, key) = (FaultyBucket { memory, rules: LostAnswer(kind) }, StackKey::new("cdkd", "S", "us-east-1"));
            bucket.memory.raw_put(&key.saved_rows("r"), Life::default().to_json());
            assert_eq!(prune(&bucket, &key, |_| true).await.is_ok(), is_known_to_be_gone);
            let versions = bucket.versions(&key.saved_rows("r")).await.unwrap();
            assert!(versions.len() == 1 && versions[0].deleted_at.is_some(), "only the delete marker is left: {versions:?}");
        }
    }
}
