//! A first deployment that fails or is cancelled can leave a rollback journal or events, and no state. If these name resources, that
//! is a stack with an empty state and their age. Ebb makes this state up when it reads, and writes it only when a teardown has
//! changed something.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ebb_engine::neighbours::prefixes::prefix_of;
use ebb_model::cdkd::history::{StateNow, empty_state};
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::cdkd::state::Journal;
use ebb_model::{Bucket, BucketError, Instant, Layout, ListedObject, Put, StackKey, StateDoc, When, is_region, root_of};

use super::StateFile;
use crate::cdkd::stack_history::{Events, Versions};

impl StateFile {
    /// Whether no object has this state: the stack has only a rollback journal or events.
    pub fn is_of_journal(&self) -> bool {
        self.etag.is_empty()
    }
}

/// The state of a stack that has none.
pub(crate) struct MadeUp {
    pub(crate) file: StateFile,
    /// `None` if only events show the stack.
    pub(crate) journal: Option<Journal>,
}

impl MadeUp {
    /// Returns the empty state with the resources of its journal.
    pub(crate) fn into_doc(self) -> StateDoc {
        match &self.journal {
            Some(journal) => self.file.doc.with_journal(journal),
            None => self.file.doc,
        }
    }
}

/// Makes up the empty state of a stack whose journal or events name resources, or returns `None` if they name none.
pub(crate) async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<MadeUp>, BucketError> {
    if let Some(object) = bucket.get(&key.rollback_journal()).await?
        && let Some(journal) = Journal::parse(&object.body)
        && let Some(file) = journal.empty_state(key).and_then(|body| file_of(key, body))
    {
        let file = StateFile { deployed_at: object.last_modified, kms_key: object.kms_key, ..file };
        return Ok(Some(MadeUp { file, journal: Some(journal) }));
    }
    // The events of a nested stack are those of its outermost stack.
    if root_of(&key.stack) != key.stack {
        return Ok(None);
    }
    let mut runs = Events::read(bucket, key, StateNow::Gone).await?.runs;
    // Only a delete marker tells of `cdkd state destroy`.
    if empty_state(&runs, key).is_some() {
        Versions::list(bucket, key).await?.forget_earlier_lives(&key.stack, &mut runs);
    }
    let body = empty_state(&runs, key);
    Ok(body.and_then(|body| file_of(key, body)).map(|file| MadeUp { file, journal: None }))
}

/// Wraps a made-up body as a state without an ETag, or returns `None` if it cannot be parsed.
fn file_of(key: &StackKey, body: String) -> Option<StateFile> {
    let body = Bytes::from(body);
    Some(StateFile {
        key: key.clone(),
        layout: Layout::Regional,
        etag: String::new(),
        legacy_etag: None,
        deployed_at: None,
        before_teardown: None,
        kms_key: None,
        doc: StateDoc::parse(&body, Layout::Regional).ok()?,
        body,
    })
}

/// What a listing shows in the folder of a stack and region.
#[derive(Default)]
struct StackFolder {
    has_journal: bool,
    has_lock: bool,
    last_events_at: Option<Instant>,
    index_at: Option<Instant>,
}

/// The stacks in a listing whose last run may not have ended well. A run that ends writes the index after its events, so the
/// folder of a deleted stack is not among them, and costs no request.
pub(crate) fn unfinished(prefix: &str, objects: &[ListedObject]) -> Vec<StackKey> {
    let mut folders: BTreeMap<StackKey, StackFolder> = BTreeMap::new();
    for object in objects {
        let Some((key, name)) = split(prefix, &object.key) else { continue };
        let folder = folders.entry(key).or_default();
        match name {
            "rollback-journal.json" => folder.has_journal = true,
            "lock.json" => folder.has_lock = true,
            "deployments/index.json" => folder.index_at = Some(object.written_at),
            _ if name.ends_with(".jsonl") => folder.last_events_at = folder.last_events_at.max(Some(object.written_at)),
            _ => {}
        }
    }
    folders.retain(|_, folder| {
        folder.has_journal || folder.last_events_at > folder.index_at || folder.has_lock && folder.last_events_at.is_some()
    });
    folders.into_keys().collect()
}

/// Makes sure that a listing still shows a cancelled first deployment once its lock is gone. Call it before the `lock` is removed
/// by force. If a later command has failed at that lock, the index is newer than the events of the cancelled deployment, and only
/// the lock makes it [`unfinished`]. So this writes the newest events again, unchanged.
pub async fn stay_unfinished(bucket: &dyn Bucket, lock: &str) -> Result<(), BucketError> {
    let Some(folder) = lock.strip_suffix("lock.json") else { return Ok(()) };
    let Some(key) = stack_at(&format!("{folder}rollback-journal.json")) else { return Ok(()) };
    let mut objects = crate::listed_under(bucket, folder).await?;
    objects.retain(|object| object.key != lock);
    let is_shown = objects.iter().any(|object| object.key == key.state()) || !unfinished(&key.prefix, &objects).is_empty();
    if !is_shown
        && let Some(newest) = objects.iter().rfind(|object| object.key.ends_with(".jsonl"))
        && read(bucket, &key).await?.is_some()
        && let Some(events) = bucket.get(&newest.key).await?
    {
        let put = Put { content_type: "application/x-ndjson", ..Put::json(events.body) };
        bucket.put(&newest.key, put, When::Unchanged(events.etag)).await?;
    }
    Ok(())
}

/// Why Ebb may have missed a cancelled deployment of `stack`, for people.
pub async fn gaps(bucket: &dyn Bucket, prefix: &str, stack: &str) -> Result<Vec<String>, BucketError> {
    let mut gaps = Vec::new();
    for key in unfinished(prefix, &crate::listed_under(bucket, &format!("{prefix}/{stack}/")).await?) {
        let events = Events::read(bucket, &key, StateNow::Gone).await?;
        gaps.extend(events.gaps.0.iter().map(|gap| format!("{gap}, so it can miss what a cancelled deployment has left in AWS")));
    }
    Ok(gaps)
}

/// The stack in whose folder `object` is, and its name there.
pub(crate) fn split<'a>(prefix: &str, object: &'a str) -> Option<(StackKey, &'a str)> {
    let (stack, rest) = object.strip_prefix(prefix)?.strip_prefix('/')?.split_once('/')?;
    let (region, name) = rest.split_once('/')?;
    (!stack.is_empty() && is_region(region)).then(|| (StackKey::new(prefix, stack, region), name))
}

/// The stack of which `object` is the journal.
fn stack_of(prefix: &str, object: &str) -> Option<StackKey> {
    match parse_state_key(prefix, &format!("{}/state.json", object.strip_suffix("/rollback-journal.json")?))? {
        StateKey::Regional(stack) if is_region(&stack.region) => Some(StackKey::new(prefix, &stack.stack, &stack.region)),
        _ => None,
    }
}

/// Returns the stack of which `object` is the journal, under any prefix, or `None` for any other object.
pub fn stack_at(object: &str) -> Option<StackKey> {
    stack_of(prefix_of(&format!("{}/state.json", object.strip_suffix("/rollback-journal.json")?))?, object)
}

/// The regions in which the listing `keys` of a stack's folder has only such a journal or such events.
pub async fn regions(bucket: &dyn Bucket, prefix: &str, keys: &[String]) -> Result<Vec<String>, BucketError> {
    Ok(stacks(bucket, prefix, keys).await?.into_iter().map(|key| key.region).collect())
}

/// The stacks of which the listing `keys` has only such a journal or such events.
pub async fn stacks(bucket: &dyn Bucket, prefix: &str, keys: &[String]) -> Result<Vec<StackKey>, BucketError> {
    let mut stacks = Vec::new();
    let traces = keys.iter().filter_map(|key| split(prefix, key));
    let traces = traces.filter(|(_, name)| *name == "rollback-journal.json" || name.ends_with(".jsonl"));
    for key in BTreeSet::from_iter(traces.map(|(key, _)| key)).into_iter().filter(|key| !keys.contains(&key.state())) {
        stacks.extend(read(bucket, &key).await?.map(|_| key));
    }
    Ok(stacks)
}
