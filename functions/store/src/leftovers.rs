//! Reads and changes the lists of what teardowns have left: one object for each stack under `ebb/leftovers/`. The rules are in
//! `ebb_core::record::leftovers`.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

use ebb_core::base::text;
use ebb_core::cdkd::keys::leftovers_folder;
use ebb_core::record::leftovers::{Entry, List, ListError, Update};
use ebb_core::{
    Bucket, BucketError, BucketErrorKind, Clock, Guardrails, Layout, Result, Run, RunError, RunRecord, RunResult, StackKey,
    StackRef, StateDoc, is_region, root_of,
};
use futures::future::join3;

use crate::if_unchanged::{self, ChangeError};
use crate::kept_file::check_kept;
pub use crate::old_paths::of_leftovers::*;
use crate::patient::Patient;
use crate::state_file::tree;
use crate::{at_once, keys_under, objects_under, retained, saved_rows, try_at_once};

/// How often a change starts again if someone else has changed the list.
const ROUNDS: usize = 5;
const FOLDER: &str = "ebb/leftovers/";

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeftoversError {
    #[error("{key} cannot be used: {error}")]
    List { key: String, error: ListError },
    #[error("others keep changing {key}")]
    Contended { key: String },
    #[error("the dismissal was not stored, because its mark could not be written: {0}")]
    NotMarked(String),
    #[error(transparent)]
    Bucket(#[from] BucketError),
}

impl LeftoversError {
    /// Whether another try can help.
    #[doc(hidden)]
    pub fn can_pass(&self) -> bool {
        match self {
            LeftoversError::List { .. } | LeftoversError::NotMarked(_) => false,
            LeftoversError::Contended { .. } => true,
            LeftoversError::Bucket(error) => {
                error.kind.is_race() || matches!(error.kind, BucketErrorKind::Unavailable | BucketErrorKind::Unknown)
            }
        }
    }
}

impl From<LeftoversError> for RunError {
    fn from(error: LeftoversError) -> RunError {
        match error {
            LeftoversError::Bucket(error) => error.into(),
            other => RunResult::Error.because(other.to_string()),
        }
    }
}

/// The list of one stack. It is empty if there is no object.
pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<List, LeftoversError> {
    Ok(read_with_etag(bucket, &key.leftovers()).await?.0)
}

/// Adds what the run has left so far. Returns warnings. It is an error only if another try can help: a list that Ebb may not or
/// cannot write must not block the teardown of a stack.
pub async fn write(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<Vec<String>> {
    apply(bucket, clock, &record.run.key(), &Update::of(record)).await
}

/// Writes what a later run must know before this one deletes anything. Returns whether the list has it now.
pub async fn try_write_ahead(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<bool> {
    Ok(apply(bucket, clock, &record.run.key(), &Update::ahead_of(record)).await?.is_empty())
}

/// The error of a teardown with `onlyLeftovers` that cannot read its list.
pub fn unusable(error: LeftoversError) -> RunError {
    match error {
        LeftoversError::List { error: ListError::Newer(_), .. } => RunResult::UnsupportedVersion.because(error.to_string()),
        LeftoversError::List { .. } => RunResult::MalformedState.because(error.to_string()),
        other => other.into(),
    }
}

/// The error of such a teardown that finds no entry.
pub fn no_list(run: &Run) -> RunError {
    let region = if run.region.is_empty() { String::new() } else { format!(" in {}", run.region) };
    let place = format!("under {}/ in bucket {}", run.prefix, run.bucket);
    RunResult::StackNotFound
        .because(format!("no leftovers of {}{region} {place}. `ebb leftovers` lists those of all stacks", run.stack))
}

/// A keep or a guardrail that protects a stack protects its leftovers, too. Returns the key that encrypts its state.
pub async fn check_stack(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run, guardrails: &Guardrails) -> Result<Option<String>> {
    let key = run.key().sibling(root_of(&run.stack));
    let (kept, state, keys) = join3(check_kept(bucket, clock, &key), bucket.get(&key.state()), tree::keys(bucket, run)).await;
    kept?;
    let state = state?;
    let mut states = tree::read(bucket, &Vec::from_iter(keys?.into_iter().filter(|nested| *nested != key))).await?;
    if let Some(root) = &state {
        states.insert(key.stack, StateDoc::parse_to_read(&root.body, Layout::Regional)?);
    }
    let states = Vec::from_iter(states.iter().map(|(stack, state)| (stack.as_str(), state)));
    guardrails.check_next_life(&run.stack, &states, run.options.remove_protection)?;
    Ok(state.and_then(|state| state.kms_key))
}

/// The regions in which a stack has a list.
pub async fn regions(bucket: &dyn Bucket, prefix: &str, stack: &str) -> Result<Vec<String>, BucketError> {
    let folder = format!("{}{stack}/", leftovers_folder(prefix));
    let region = |key: &String| Some(key.strip_prefix(&folder)?.strip_suffix(".json").filter(|name| is_region(name))?.to_owned());
    Ok(keys_under(bucket, &folder).await?.iter().filter_map(region).collect())
}

/// Dismisses the entries of a stack that `is_meant` chooses.
pub async fn dismiss(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &StackKey,
    is_meant: impl Fn(&Entry) -> bool,
) -> Result<(), LeftoversError> {
    // The marks come first: they count in every list and for every later deployment, and the entry is only hidden.
    let mut marked = read(bucket, key).await?.entries;
    marked.retain(|entry| is_meant(entry) && retained::needs_mark(entry));
    let writes: Vec<_> = marked.iter().map(|entry| retained::mark_dismissal(bucket, key, entry)).collect();
    try_at_once(writes).await.map_err(|error| LeftoversError::NotMarked(error.message))?;
    let marked: BTreeSet<String> = marked.iter().map(Entry::key).collect();
    let edit = |list: &mut List| {
        list.entries.iter_mut().filter(|entry| marked.contains(&entry.key())).for_each(|entry| entry.has_dismissal_mark = true);
        list.dismiss(&is_meant, clock.now());
    };
    change(bucket, clock, &key.leftovers(), edit).await
}

/// Writes what a sweep has seen of the list `seen`, without a lock, and removes the rows of the entries that end. Returns warnings.
#[doc(hidden)]
pub async fn note(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, seen: &List, update: &Update) -> Result<Vec<String>> {
    if !update.is_needed() && !seen.has_closed(clock.now()) {
        return Ok(Vec::new());
    }
    match change(bucket, clock, &key.leftovers(), |list| list.apply(update, clock.now())).await {
        Ok(()) if update.may_end_entries() => {}
        Ok(()) => return Ok(Vec::new()),
        Err(error) if error.can_pass() => return Err(error.into()),
        Err(error) => {
            return Ok(vec![text::display(&format!("the list of leftovers does not show what the sweep has seen: {error}"))]);
        }
    }
    let patient = Patient::with(bucket, clock);
    // A run that is not over may have saved rows that it has not listed yet.
    saved_rows::prune(&patient, key, |run_id| seen.entries.iter().any(|entry| entry.run_id == run_id && update.removes(entry)))
        .await
}

/// Drops the entries of keys whose waiting period is over from the lists under `prefix`, and deletes a list that is then empty.
/// No other write may ever come to such a list.
pub(crate) async fn drop_expired(bucket: &dyn Bucket, clock: &dyn Clock, prefix: &str) -> Result<(), LeftoversError> {
    let folder = leftovers_folder(prefix);
    let mut keys = keys_under(bucket, &folder).await?;
    // A deeper key belongs to a longer prefix.
    keys.retain(|key| key.strip_prefix(&folder).is_some_and(|name| name.matches('/').count() == 1));
    let changes: Vec<_> = keys.iter().map(|key| change(bucket, clock, key, |list| list.drop_closed(clock.now()))).collect();
    try_at_once(changes).await.map(drop)
}

async fn apply(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, update: &Update) -> Result<Vec<String>> {
    if !update.is_needed() {
        return Ok(Vec::new());
    }
    match change(bucket, clock, &key.leftovers(), |list| list.apply(update, clock.now())).await {
        Ok(()) => Ok(Vec::new()),
        Err(error) if error.can_pass() => Err(RunResult::Error.because(not_written(&error))),
        Err(error) => Ok(vec![text::display(&not_written(&error))]),
    }
}

fn not_written(error: &LeftoversError) -> String {
    format!("the list of leftovers was not written, so only the report names them: {error}")
}

pub(crate) async fn change(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &str,
    edit: impl Fn(&mut List),
) -> Result<(), LeftoversError> {
    for _ in 0..ROUNDS {
        let (before, etag) = read_with_etag(bucket, key).await?;
        let mut list = before.clone();
        edit(&mut list);
        let changed = match etag.as_deref() {
            _ if list == before => Ok(()),
            Some(etag) if list.is_empty() => if_unchanged::delete(bucket, clock, key, etag).await,
            etag => if_unchanged::write_json(bucket, clock, key, &list.in_todays_version(), etag).await.map(drop),
        };
        match changed {
            Ok(()) => return Ok(()),
            Err(ChangeError::Changed) => {}
            Err(ChangeError::Failed(error)) => return Err(error.into()),
        }
    }
    Err(LeftoversError::Contended { key: key.to_owned() })
}

async fn read_with_etag(bucket: &dyn Bucket, key: &str) -> Result<(List, Option<String>), LeftoversError> {
    let Some(object) = bucket.get(key).await? else { return Ok((List::default(), None)) };
    let list = List::parse(&object.body).map_err(|error| LeftoversError::List { key: key.to_owned(), error })?;
    Ok((list, Some(object.etag)))
}

/// The list of a stack, or why it cannot be read.
#[derive(Clone, Debug)]
pub struct StackList {
    pub stack: StackRef,
    pub list: Result<Arc<List>, LeftoversError>,
}

impl StackList {
    #[doc(hidden)]
    pub fn if_read(&self) -> Option<(&StackRef, &List)> {
        Some((&self.stack, self.list.as_deref().ok()?))
    }
}

/// Reads the lists of all stacks. It remembers them, and reads a list again only if the listing shows another ETag.
#[derive(Default)]
pub struct Lists {
    /// The ETag and the list, by bucket and key.
    known: Mutex<HashMap<String, (String, Arc<List>)>>,
}

impl Lists {
    pub(crate) fn fork(&self) -> Lists {
        Lists { known: Mutex::new(self.known.lock().unwrap_or_else(PoisonError::into_inner).clone()) }
    }

    /// The lists of the stacks under `prefix`, sorted by their keys.
    pub async fn all(&self, bucket: &dyn Bucket, prefix: &str) -> Result<Vec<StackList>, BucketError> {
        self.among(bucket, prefix, "", |_| true).await
    }

    /// The same for the stacks that `is_meant` takes, whose names all begin with `start`. It reads no other list.
    #[doc(hidden)]
    pub async fn among(
        &self,
        bucket: &dyn Bucket,
        prefix: &str,
        start: &str,
        is_meant: impl Fn(&StackRef) -> bool,
    ) -> Result<Vec<StackList>, BucketError> {
        let folder = leftovers_folder(prefix);
        let objects = objects_under(bucket, &format!("{folder}{start}")).await?;
        let listed = objects.iter().filter_map(|(key, etag)| {
            let (stack, region) = key.strip_prefix(&folder)?.strip_suffix(".json")?.split_once('/')?;
            // A deeper key belongs to a longer prefix.
            (!region.contains('/')).then(|| (StackRef { stack: stack.into(), region: region.into() }, key, etag))
        });
        let reads: Vec<_> = listed
            .filter(|(stack, ..)| is_meant(stack))
            .map(|(stack, key, etag)| async move { StackList { stack, list: self.one(bucket, key, etag).await } })
            .collect();
        Ok(at_once(reads).await)
    }

    /// The lists under all prefixes that can be read. A leftover can need a resource, or be needed, under any prefix.
    #[doc(hidden)]
    pub async fn everywhere(&self, bucket: &dyn Bucket) -> Result<Vec<(StackKey, Arc<List>)>> {
        Ok(self.with_unreadable(bucket).await?.into_iter().filter_map(|(key, list)| Some((key, list?))).collect())
    }

    /// The same, with `None` for each list that cannot be read.
    #[doc(hidden)]
    pub async fn with_unreadable(&self, bucket: &dyn Bucket) -> Result<Vec<(StackKey, Option<Arc<List>>)>> {
        let objects = objects_under(bucket, FOLDER).await?;
        let read = |key: &str, list: Result<Arc<List>, LeftoversError>| {
            let (place, region) = key.strip_prefix(FOLDER)?.strip_suffix(".json")?.rsplit_once('/')?;
            let (prefix, stack) = place.rsplit_once('/')?;
            match list {
                Err(error) if error.can_pass() => Some(Err(error.into())),
                list => Some(Ok((StackKey::new(prefix, stack, region), list.ok()))),
            }
        };
        let lists = at_once(Vec::from_iter(objects.iter().map(|(key, etag)| self.one(bucket, key, etag)))).await;
        objects.iter().zip(lists).filter_map(|((key, _), list)| read(key, list)).collect()
    }

    async fn one(&self, bucket: &dyn Bucket, key: &str, etag: &str) -> Result<Arc<List>, LeftoversError> {
        let (known, name) = (|| self.known.lock().unwrap_or_else(PoisonError::into_inner), format!("{}/{key}", bucket.name()));
        let remembered = known().get(&name).filter(|(then, _)| then == etag).map(|(_, list)| list.clone());
        if let Some(list) = remembered {
            return Ok(list);
        }
        let (list, etag) = read_with_etag(bucket, key).await?;
        let list = Arc::new(list);
        if let Some(etag) = etag {
            known().insert(name, (etag, list.clone()));
        }
        Ok(list)
    }
}
