//! Reads and changes the lists of what teardowns have left: one object for each stack under `ebb/leftovers/`. The rules are in
//! `ebb_engine::leftovers`.

pub mod adoptable;
pub mod retained_by_cdkd;
pub mod saved_rows;
pub mod still_left;

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::leftovers::Update;
use ebb_engine::marks::changes;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::stored::list::{Entry, List, ListError};
use ebb_engine::{Guardrails, RunRecord, migrate};
use ebb_model::cdkd::keys::leftovers_folder;
use ebb_model::{
    Bucket, BucketError, BucketErrorKind, Clock, Layout, Object, Result, Run, RunError, RunResult, StackKey, StackRef, StateDoc,
    is_region, root_of, text,
};
use futures::future::join3;

use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::{ChangeError, Edit};
use crate::bucket::patient::Patient;
use crate::cdkd::state_file::tree;
pub use crate::index::lists::Lists;
use crate::keeps::check_kept;
use crate::{at_once, keys_under, marks, try_at_once};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeftoversError {
    #[error("{key} cannot be used: {error}")]
    List { key: String, error: ListError },
    #[error("others keep changing {key}")]
    Contended { key: String },
    #[error("the dismissal was not stored, because its note could not be written: {0}")]
    NotMarked(String),
    #[error(transparent)]
    Bucket(#[from] BucketError),
}

impl LeftoversError {
    /// Says whether another try can help.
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

/// Reads the list of one stack. The list is empty if there is no object.
pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<List, LeftoversError> {
    let key = key.leftovers();
    parse(&key, bucket.get(&key).await?.as_ref().map(|object| &*object.body))
}

/// Adds what the run has left so far to the list of its stack. Returns warnings. It is an error only if another try can help: a
/// list that Ebb may not or cannot write must not block the teardown of a stack.
pub async fn write(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<Vec<String>> {
    write_after(None, bucket, clock, record).await
}

/// The object of a list as it was a moment before its write, or `None` if there was none.
#[derive(Debug)]
pub(crate) struct ReadAhead(Option<Object>);

/// Reads the list that [`write_after`] will change. Returns `None` if the run changes none, or if the read fails.
pub(crate) async fn read_ahead(bucket: &dyn Bucket, record: &RunRecord) -> Option<ReadAhead> {
    if !Update::from_record(record).is_needed() {
        return None;
    }
    bucket.get(&record.run.key().leftovers()).await.ok().map(ReadAhead)
}

/// Does what [`write`] does, and saves its read if the list is still as it was `read`.
pub(crate) async fn write_after(
    read: Option<&ReadAhead>,
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
) -> Result<Vec<String>> {
    apply(read, bucket, clock, &record.run.key(), &Update::from_record(record)).await
}

/// Writes the retained log groups into the list, because a later run must know them even if this one deletes what retains them.
/// Returns whether the list has them now.
pub async fn write_ahead(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<bool> {
    Ok(apply(None, bucket, clock, &record.run.key(), &Update::ahead_of(record)).await?.is_empty())
}

/// Returns the error of a teardown with `onlyLeftovers` that cannot read its list.
pub fn unusable(error: LeftoversError) -> RunError {
    match error {
        LeftoversError::List { error: ListError::Newer(_), .. } => RunResult::UnsupportedVersion.because(error.to_string()),
        LeftoversError::List { .. } => RunResult::MalformedState.because(error.to_string()),
        other => other.into(),
    }
}

/// Returns the error of a teardown with `onlyLeftovers` that finds no entry.
pub fn no_list(run: &Run) -> RunError {
    let region = if run.region.is_empty() { String::new() } else { format!(" in {}", run.region) };
    let place = format!("under {}/ in bucket {}", run.prefix, run.bucket);
    RunResult::StackNotFound
        .because(format!("no leftovers of {}{region} {place}. `ebb leftovers` lists those of all stacks", run.stack))
}

/// Refuses the run if a keep or a guardrail protects its stack, because that protects the leftovers, too. Returns the key that
/// encrypts the stack's state.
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
    // By itself, `delete-everything` removes the protection of a resource, but never that of a stack.
    let lifts_protection = run.options.remove_protection && !run.options.spares_protection_by_hand();
    guardrails.check_next_life(&run.stack, &states, lifts_protection)?;
    Ok(state.and_then(|state| state.kms_key))
}

/// Returns the regions in which a stack has a list.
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
    marked.retain(|entry| is_meant(entry) && entry.needs_mark());
    let writes: Vec<_> = marked.iter().map(|entry| marks::write(bucket, clock, changes::for_dismissals(key, &[entry]))).collect();
    try_at_once(writes).await.map_err(|error| LeftoversError::NotMarked(error.message))?;
    let marked: BTreeSet<String> = marked.iter().map(Entry::key).collect();
    let edit = |list: &mut List| {
        list.entries.iter_mut().filter(|entry| marked.contains(&entry.key())).for_each(|entry| entry.has_dismissal_mark = true);
        list.dismiss(&is_meant, clock.now());
    };
    change(bucket, clock, &key.leftovers(), edit).await
}

/// Notes in the list of a stack that a mail has announced the delete of these entries.
pub async fn note_announced(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, named: &[Entry]) -> Result<()> {
    Ok(change(bucket, clock, &key.leftovers(), |list| list.note_announced(named, clock.now())).await?)
}

/// Writes what a sweep has seen of the list `seen`, without a lock, and removes the rows of the entries that end. Returns warnings.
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

/// Applies `update` to the list of the stack `key`. Fails if another try can help, and otherwise returns any error as a warning.
async fn apply(
    read: Option<&ReadAhead>,
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &StackKey,
    update: &Update,
) -> Result<Vec<String>> {
    if !update.is_needed() {
        return Ok(Vec::new());
    }
    let saved = saved_candidates(bucket, key, &update.left).await?;
    let key = key.leftovers();
    let mut object = if_unchanged::Update::new(bucket, clock, &key);
    if let Some(ReadAhead(read)) = read {
        object = object.assuming(read.as_ref());
    }
    let edit = |list: &mut List| {
        list.apply(update, clock.now());
        if !saved.is_empty() {
            list.save(&saved);
        }
    };
    match edit_list(object, &key, edit).await {
        Ok(()) => Ok(Vec::new()),
        Err(error) if error.can_pass() => Err(RunResult::Error.because(not_written(&error))),
        Err(error) => Ok(vec![text::display(&not_written(&error))]),
    }
}

/// Returns the new entries for saved data that only the stack's history has named. A teardown never deletes such data, so it has
/// not read these marks. But the list has to show the saving, or a preview would count the data as still to be deleted.
async fn saved_candidates(bucket: &dyn Bucket, key: &StackKey, new: &[Entry]) -> Result<Vec<Entry>> {
    let is_savable = |entry: &&Entry| entry.facts.was_candidate && entry.is_data_for_choices() && entry.needs_mark();
    let entries = Vec::from_iter(new.iter().filter(is_savable));
    let paths = Vec::from_iter(entries.iter().map(|entry| MarkPaths::in_stack(key).leftover(entry)));
    let reads = Vec::from_iter(paths.iter().map(|path| marks::holders(bucket, path)));
    let mut saved = Vec::new();
    for (entry, holders) in entries.into_iter().zip(at_once(reads).await) {
        match holders {
            Ok(holders) if entry.is_saved_among(&holders, &key.region) => saved.push(entry.clone()),
            Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
            // Each run for the leftovers reads the mark, so that still counts.
            Ok(_) | Err(_) => {}
        }
    }
    Ok(saved)
}

fn not_written(error: &LeftoversError) -> String {
    format!("the list of leftovers was not written, so only the report names them: {error}")
}

/// Edits the list in the object `key` with a conditional write, and deletes the object if the list is then empty.
pub(crate) async fn change(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &str,
    edit: impl Fn(&mut List),
) -> Result<(), LeftoversError> {
    edit_list(if_unchanged::Update::new(bucket, clock, key), key, edit).await
}

async fn edit_list(object: if_unchanged::Update<'_>, key: &str, edit: impl Fn(&mut List)) -> Result<(), LeftoversError> {
    let edited = |body: Option<&[u8]>| {
        let before = match parse(key, body) {
            Ok(list) => list,
            Err(error) => return (Edit::Leave, Err(error)),
        };
        let mut list = before.clone();
        edit(&mut list);
        if list == before {
            (Edit::Leave, Ok(()))
        } else if list.is_empty() {
            (Edit::Delete, Ok(()))
        } else {
            (Edit::Write(serde_json::json!(list.in_todays_version()).to_string().into()), Ok(()))
        }
    };
    match object.run(edited).await {
        Ok(changed) => changed,
        Err(ChangeError::Changed) => Err(LeftoversError::Contended { key: key.to_owned() }),
        Err(ChangeError::Failed(error)) => Err(error.into()),
    }
}

/// Parses the list in the object `key`. Without an object, the list is empty.
pub(crate) fn parse(key: &str, body: Option<&[u8]>) -> Result<List, LeftoversError> {
    let Some(body) = body else { return Ok(List::default()) };
    migrate::leftovers(body).map_err(|error| LeftoversError::List { key: key.to_owned(), error })
}

/// Holds the list of a stack, or why Ebb cannot read it.
#[derive(Clone, Debug)]
pub struct StackList {
    pub stack: StackRef,
    pub list: Result<Arc<List>, LeftoversError>,
}

impl StackList {
    pub fn if_read(&self) -> Option<(&StackRef, &List)> {
        Some((&self.stack, self.list.as_deref().ok()?))
    }
}
