//! Reads and writes what the repositories have reported about their pull requests.

use std::collections::BTreeSet;

use ebb_engine::previews::records::{self, Record, Records};
use ebb_engine::sweep::previews::PreviewPatterns;
use ebb_model::cdkd::keys::{StateKey, leftovers_folder, parse_state_key};
use ebb_model::pull_request::{OwnedPatterns, Repository};
use ebb_model::time::days;
use ebb_model::{Bucket, Clock, Result, Run, RunError, RunResult, StackKey, root_of};

use crate::bucket::if_unchanged::{Edit, Update};
use crate::bucket::retry::retry_transient;
use crate::cdkd::state_file::from_journal;
use crate::{keys_under, listed_under, purge, try_at_once};

/// Reads the records of all repositories under a prefix. Fails if one cannot be read, because it may say that a preview is in use.
pub async fn read_all(bucket: &dyn Bucket, prefix: &str) -> Result<Vec<Records>> {
    let reads: Vec<_> = keys(bucket, prefix).await?.into_iter().map(|key| read(bucket, key)).collect();
    Ok(try_at_once(reads).await?.into_iter().flatten().collect())
}

/// Returns the patterns of Ebb's `parameters` and of the workflows that have reported under the prefix. Fails if a record
/// cannot be read, because it may put any stacks together.
pub async fn read_patterns(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    prefix: &str,
    parameters: &[OwnedPatterns],
) -> Result<PreviewPatterns> {
    let all = retry_transient(clock, || read_all(bucket, prefix)).await?;
    Ok(PreviewPatterns::new(parameters, &all))
}

pub async fn read(bucket: &dyn Bucket, key: String) -> Result<Option<Records>> {
    let Some(object) = bucket.get(&key).await? else { return Ok(None) };
    Records::parse(&key, &object.body).map(Some)
}

/// Reads the latest record of the pull request whose preview the run deletes. `None` for any other run.
pub async fn record_for(bucket: &dyn Bucket, run: &Run) -> Result<Option<Record>> {
    let Some(pull) = run.options.pull_request else { return Ok(None) };
    let Some(records) = read(bucket, records::key(&run.prefix, pull.repository)).await? else { return Ok(None) };
    let stack = run.key().stack_ref();
    let own = records.previews.into_iter().filter(|record| record.number == pull.number && record.covers(&stack));
    Ok(own.max_by_key(|record| record.seen_at))
}

/// Returns the keys of the repositories' objects. Those of a longer prefix are in a folder below.
async fn keys(bucket: &dyn Bucket, prefix: &str) -> Result<Vec<String>> {
    let folder = records::folder(prefix);
    let mut keys = keys_under(bucket, &folder).await?;
    keys.retain(|key| key.strip_prefix(&folder).is_some_and(|name| name.ends_with(".json") && !name.contains('/')));
    Ok(keys)
}

/// Edits the records of a repository with a conditional write, because a close and a night can report at the same time.
pub async fn change(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    prefix: &str,
    repository: &Repository,
    edit: impl Fn(&mut Records),
) -> Result<()> {
    let key = records::key(prefix, repository.id);
    let edited = |body: Option<&[u8]>| -> Result<Edit> {
        let before = match body {
            Some(body) => Records::parse(&key, body)?,
            None => Records::new(repository.clone()),
        };
        let mut after = before.clone();
        edit(&mut after);
        if after.previews.is_empty() && after.nights.is_empty() {
            return Ok(Edit::Delete);
        }
        if after == before {
            return Ok(Edit::Leave);
        }
        let body = serde_json::to_vec(&after).map_err(|error| RunResult::Error.because(error.to_string()))?;
        Ok(Edit::Write(body.into()))
    };
    let update = Update::new(bucket, clock, &key).run(|body| match edited(body) {
        Ok(edit) => (edit, Ok::<_, RunError>(())),
        Err(error) => (Edit::Leave, Err(error)),
    });
    update.await.map_err(|error| error.run_error(&key))?
}

/// Drops the records of previews that something else than their workflow has deleted, and the old versions of the objects.
pub(crate) async fn drop_stale(bucket: &dyn Bucket, clock: &dyn Clock, prefix: &str) -> Result<()> {
    let all = read_all(bucket, prefix).await?;
    if all.is_empty() {
        return Ok(());
    }
    let (objects, lists) =
        (listed_under(bucket, &format!("{prefix}/")).await?, keys_under(bucket, &leftovers_folder(prefix)).await?);
    let lists = BTreeSet::from_iter(lists);
    let mut deployed = BTreeSet::from_iter(from_journal::unfinished(prefix, &objects).into_iter().map(|key| key.stack));
    for object in &objects {
        match parse_state_key(prefix, &object.key) {
            Some(StateKey::Regional(stack)) => deployed.insert(root_of(&stack.stack).to_owned()),
            Some(StateKey::Legacy(stack)) => deployed.insert(root_of(&stack).to_owned()),
            None => false,
        };
    }
    // A run that reports now may know of a stack that is newer than the listing.
    let yesterday = clock.now() - days(1);
    for Records { repository, .. } in &all {
        let drop_gone = |records: &mut Records| {
            records.previews.retain(|record| {
                let has_list =
                    record.stacks.iter().any(|one| lists.contains(&StackKey::new(prefix, &one.stack, &one.region).leftovers()));
                let has_state = record.stacks.iter().any(|one| deployed.contains(root_of(&one.stack)));
                record.seen_at > yesterday || has_state || has_list
            });
        };
        change(bucket, clock, prefix, repository, drop_gone).await?;
        purge(bucket, &records::key(prefix, repository.id)).await;
    }
    Ok(())
}
