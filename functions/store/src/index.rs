//! The index of all states under a prefix. With it, a check of other stacks reads only the states that changed. An entry is
//! valid while the bucket's listing shows the same ETag. States that cannot be read or parsed are never in the index. After an
//! upgrade, Ebb makes a new index.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use ebb_engine::StateSummary;
use ebb_engine::neighbours::reads_by_use;
use ebb_engine::neighbours::state_summary::RULES;
use ebb_engine::sweep::tree::{ListedState, Tree, trees};
use ebb_model::cdkd::deployment::Deployment;
use ebb_model::cdkd::encoding::Encoding;
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::keys::{StateKey, parse_state_key, states_index};
use ebb_model::cdkd::state::{Schemas, peek_region};
use ebb_model::{
    Bucket, BucketError, BucketErrorKind, Layout, ListedObject, Object, RunError, RunResult, StackKey, StackRef, StateDoc,
};
use serde::{Deserialize, Serialize};

use self::fetched::FetchedStates;
use self::file::{FEW, IndexFile};
use crate::cdkd::pieces;
use crate::cdkd::pieces::Outline;
use crate::cdkd::stack_history::{KnownHistories, KnownRuns};
use crate::cdkd::state_file::from_journal;
use crate::{ListedStack, at_once, objects_under};

mod fetched;
mod file;
pub(crate) mod lists;

/// The version of the format. Ebb neither reads nor replaces an index with a newer one.
const INDEX_VERSION: u64 = 6;
/// A hash of the source, from `build.rs`.
const SOURCE: &str = env!("EBB_SOURCE_HASH");

#[derive(Clone, Debug)]
pub struct IndexedState {
    pub listed: ListedStack,
    pub content: Content,
}

impl IndexedState {
    /// Returns the summary, or `None` if the state is *unreadable*: it is malformed, too large, in another encoding, or the
    /// bucket does not give it out. Its text may be only a part, so a name that is missing there proves nothing.
    pub fn summary(&self) -> Option<&StateSummary> {
        match &self.content {
            Content::Summary(entry) => Some(&entry.summary),
            Content::Unparsed(_) | Content::Streamed(_) | Content::Withheld(_) => None,
        }
    }

    /// `None` if the state is unreadable.
    pub(crate) fn etag(&self) -> Option<&str> {
        let Content::Summary(entry) = &self.content else { return None };
        Some(&entry.etag)
    }

    /// What can still be recognised in a malformed state.
    pub fn recognised(&self) -> Option<StateDoc> {
        let Content::Unparsed(body) = &self.content else { return None };
        StateDoc::recognised_in(body)
    }
}

#[derive(Clone, derive_more::Debug)]
pub enum Content {
    Summary(#[debug(skip)] Arc<IndexEntry>),
    /// The body of a state that fails a check of structure.
    Unparsed(#[debug(skip)] Bytes),
    /// The state is too large, or in another encoding. Its text is searched in [`pieces`].
    Streamed(Arc<Outline>),
    /// The state could not be read.
    Withheld(RunError),
}

#[derive(Serialize, Deserialize)]
pub struct IndexEntry {
    etag: String,
    pub summary: StateSummary,
}

/// Entries by the key of their state.
type Entries = HashMap<String, Arc<IndexEntry>>;

/// The states that a warm Lambda container has read.
#[derive(Default)]
pub struct StateIndex {
    /// By bucket and prefix.
    known: Mutex<HashMap<String, Entries>>,
    fetched: FetchedStates,
    pub leftovers: crate::leftovers::Lists,
    pub runs: KnownRuns,
    pub(crate) histories: KnownHistories,
    is_read_only: bool,
}

impl StateIndex {
    /// Returns an empty index that never writes to the bucket, for a function whose role may not write the index.
    pub fn read_only() -> Self {
        StateIndex { is_read_only: true, leftovers: lists::Lists::read_only(), ..StateIndex::default() }
    }

    /// A copy of what it knows, for a caller whose listings leave out states that exist.
    pub fn fork(&self) -> Self {
        StateIndex {
            known: Mutex::new(self.known().clone()),
            leftovers: self.leftovers.fork(),
            runs: self.runs.clone(),
            histories: self.histories.clone(),
            ..StateIndex::read_only()
        }
    }

    /// The object that a listing has just shown with this ETag, from memory if it is there.
    pub async fn listed_object(&self, bucket: &dyn Bucket, key: &str, etag: &str) -> Result<Option<Object>, BucketError> {
        self.fetched.get(bucket, key, etag).await
    }

    /// Every state under `prefix`, sorted by name and region, except those for which `is_own` is true. A legacy state is left out
    /// if the stack has a regional one in the same region.
    pub async fn states(
        &self,
        bucket: &dyn Bucket,
        prefix: &str,
        is_own: impl Fn(&StackRef) -> bool,
    ) -> Result<Vec<IndexedState>, BucketError> {
        let objects = objects_under(bucket, &format!("{prefix}/")).await?;
        Ok(self.states_among(objects, bucket, prefix, is_own).await)
    }

    /// Returns the states like `states`, from a listing of all objects under `prefix`, each with its ETag. It writes the stored
    /// index if that lacks many of them.
    pub(crate) async fn states_among(
        &self,
        objects: Vec<(String, String)>,
        bucket: &dyn Bucket,
        prefix: &str,
        is_own: impl Fn(&StackRef) -> bool,
    ) -> Vec<IndexedState> {
        let states = objects.into_iter().filter_map(|(key, etag)| Some((parse_state_key(prefix, &key)?, key, etag)));
        let listed: Vec<_> = states.filter(|(state, ..)| !matches!(state, StateKey::Regional(stack) if is_own(stack))).collect();

        let location = format!("{}/{prefix}", bucket.name());
        let mut known = self.known().remove(&location).unwrap_or_default();
        let is_known = |known: &Entries, key: &str, etag: &str| known.get(key).is_some_and(|entry| entry.etag == etag);
        let unknown = |known: &Entries| listed.iter().filter(|(_, key, etag)| !is_known(known, key, etag)).count();
        let mut stored = None;
        if unknown(&known) > FEW {
            let (entries, file) = read(bucket, prefix).await;
            let etags: HashMap<&str, &str> = listed.iter().map(|(_, key, etag)| (key.as_str(), etag.as_str())).collect();
            known.extend(entries.into_iter().filter(|(key, entry)| etags.get(key.as_str()) == Some(&entry.etag.as_str())));
            stored = Some(file);
        }

        let reads = listed.iter().map(|(state, key, etag)| {
            let entry = known.get(key).filter(|entry| entry.etag == *etag).cloned();
            async move {
                match entry {
                    Some(entry) => Some(Content::Summary(entry)),
                    None => read_state(&self.fetched, bucket, state, key, etag).await,
                }
            }
        });
        let read = at_once(reads).await;
        let (mut fresh, mut entries, mut found) = (0, Entries::new(), Vec::with_capacity(listed.len()));
        for ((state, key, etag), content) in listed.into_iter().zip(read) {
            // The state was deleted after it was listed.
            let Some(content) = content else { continue };
            if let Content::Summary(entry) = &content {
                fresh += usize::from(!is_known(&known, &key, &etag));
                entries.insert(key.clone(), entry.clone());
            }
            found.push(IndexedState { listed: stack_of(state, key, &content), content });
        }
        if fresh > FEW
            && !self.is_read_only
            && let Some(file) = stored
        {
            write(bucket, file, &entries).await;
        }
        self.known().insert(location, entries);

        found.sort_by_cached_key(|IndexedState { listed, .. }| (listed.stack.clone(), listed.region.clone(), listed.legacy));
        found.dedup_by(|legacy, first| {
            (&legacy.listed.stack, &legacy.listed.region) == (&first.listed.stack, &first.listed.region)
        });
        found
    }

    /// All stacks under `prefix`: the [`Self::states`], and those that have only a journal or events.
    pub async fn stacks(&self, bucket: &dyn Bucket, prefix: &str) -> Result<Vec<IndexedState>, BucketError> {
        Ok(self.stacks_among(crate::listed_under(bucket, &format!("{prefix}/")).await?, bucket, prefix).await)
    }

    /// Returns the stacks like `stacks`, from a listing of all objects under `prefix`.
    pub async fn stacks_among(&self, objects: Vec<ListedObject>, bucket: &dyn Bucket, prefix: &str) -> Vec<IndexedState> {
        let mut unfinished = from_journal::unfinished(prefix, &objects);
        let objects = objects.into_iter().map(|object| (object.key, object.etag)).collect();
        let mut states = self.states_among(objects, bucket, prefix, |_| false).await;
        let is_of = |listed: &ListedStack, key: &StackKey| {
            listed.stack == key.stack && listed.region.as_ref().is_none_or(|region| *region == key.region)
        };
        unfinished.retain(|key| !states.iter().any(|state| is_of(&state.listed, key)));
        let reads: Vec<_> = unfinished.iter().map(|key| read_without_state(bucket, key)).collect();
        states.extend(at_once(reads).await.into_iter().flatten());
        states
    }

    /// The whole of a state that the caller has just listed. It is as new as that listing, and is fetched only if this container does
    /// not have it with the same ETag. `None` if it does not exist any more.
    pub async fn object(&self, bucket: &dyn Bucket, state: &IndexedState) -> Result<Option<Object>, BucketError> {
        match &state.content {
            Content::Summary(entry) => self.fetched.get(bucket, &state.listed.key, &entry.etag).await,
            _ => bucket.get(&state.listed.key).await,
        }
    }

    /// As much of the state as Ebb can make out. The check of the neighbours warns of the rest.
    pub async fn readable_part(&self, bucket: &dyn Bucket, state: &IndexedState) -> Result<Option<StateDoc>, BucketError> {
        if state.summary().is_some()
            && let Some(object) = self.object(bucket, state).await?
        {
            let layout = if state.listed.legacy { Layout::Legacy } else { Layout::Regional };
            return Ok(StateDoc::parse_to_read(&object.body, layout).ok());
        }
        Ok(state.recognised())
    }

    fn known(&self) -> std::sync::MutexGuard<'_, HashMap<String, Entries>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Reads a state. `None` if it does not exist any more.
async fn read_state(fetched: &FetchedStates, bucket: &dyn Bucket, state: &StateKey, key: &str, etag: &str) -> Option<Content> {
    let object = match fetched.get(bucket, key, etag).await {
        Ok(object) => object?,
        Err(error) if error.kind == BucketErrorKind::TooLarge => return streamed(bucket, key, &error.message).await,
        Err(error) => return Some(Content::Withheld(error.into())),
    };
    if Encoding::detect(&object.body) != Encoding::Utf8 {
        drop(object);
        return streamed(bucket, key, "it is saved as UTF-16, and cdkd reads UTF-8").await;
    }
    let layout = if matches!(state, StateKey::Legacy(_)) { Layout::Legacy } else { Layout::Regional };
    let Ok(doc) = StateDoc::parse_to_read(&object.body, layout) else { return Some(Content::Unparsed(object.body)) };
    let region = if let StateKey::Regional(stack) = state { &stack.region } else { doc.region.text().unwrap_or_default() };
    let summary =
        StateSummary { before_teardown: Deployment::from_metadata(&object.metadata), ..StateSummary::from_state(&doc, region) };
    Some(Content::Summary(Arc::new(IndexEntry { summary: summary.encrypted_with(object.kms_key.as_deref()), etag: object.etag })))
}

/// A stack that has only a journal or events. `None` if they name no resource, or Ebb may not read them.
async fn read_without_state(bucket: &dyn Bucket, key: &StackKey) -> Option<IndexedState> {
    let content = match from_journal::read(bucket, key).await.map_err(RunError::from) {
        Ok(made) => {
            let summary = StateSummary::from_state(&made?.into_doc(), &key.region);
            Content::Summary(Arc::new(IndexEntry { etag: String::new(), summary }))
        }
        Err(busy) if busy.run_result == RunResult::Error => Content::Withheld(busy),
        Err(_) => return None,
    };
    let listed =
        ListedStack { stack: key.stack.clone(), region: Some(key.region.clone()), key: key.rollback_journal(), legacy: false };
    Some(IndexedState { listed, content })
}

/// Reads the outline of a state that cannot be parsed because of `why`, in pieces. `None` if it does not exist any more.
async fn streamed(bucket: &dyn Bucket, key: &str, why: &str) -> Option<Content> {
    match pieces::outline(bucket, key, RunResult::MalformedState.because(why)).await {
        Ok(outline) => outline.map(|outline| Content::Streamed(Arc::new(outline))),
        Err(why) => Some(Content::Withheld(why)),
    }
}

/// Returns the stack of a state's key. For a legacy state, it takes the region from the `content`.
fn stack_of(state: StateKey, key: String, content: &Content) -> ListedStack {
    match state {
        StateKey::Regional(StackRef { stack, region }) => ListedStack { stack, region: Some(region), key, legacy: false },
        StateKey::Legacy(stack) => {
            let region = match content {
                Content::Summary(entry) => entry.summary.region.clone(),
                Content::Unparsed(body) => peek_region(body).ok().and_then(|region| region.text().map(str::to_owned)),
                Content::Streamed(_) | Content::Withheld(_) => None,
            };
            ListedStack { stack, region, key, legacy: true }
        }
    }
}

/// The states as a sweep sees them, in an installation that accepts these schemas. `due_tag` is the key of the tag with the due date.
pub fn listed_states(states: Vec<IndexedState>, due_tag: Option<&str>, schemas: Schemas) -> Vec<ListedState> {
    let summaries = states.iter().map(|state| match &state.content {
        Content::Summary(entry) => Some((state.listed.stack.as_str(), state.listed.region.as_deref()?, &entry.summary)),
        _ => None,
    });
    let uses = reads_by_use(&summaries.collect::<Vec<_>>());
    let listed = states.into_iter().zip(uses).map(|(state, uses)| {
        let mut state = listed_state(state, due_tag, schemas);
        state.reads.known.extend(uses);
        state
    });
    listed.collect()
}

/// The stacks of these states. Their reads are only those that the states record.
pub fn trees_of(states: impl IntoIterator<Item = IndexedState>, due_tag: Option<&str>, schemas: Schemas) -> Vec<Tree> {
    trees(states.into_iter().map(|state| listed_state(state, due_tag, schemas)).collect())
}

/// One state as a sweep sees it, without the weak reads that the hashes of the others suggest.
pub(crate) fn listed_state(
    IndexedState { listed, content }: IndexedState,
    due_tag: Option<&str>,
    schemas: Schemas,
) -> ListedState {
    let layout = if listed.legacy { Layout::Legacy } else { Layout::Regional };
    match content {
        Content::Summary(entry) => ListedState::accepting(schemas, listed.stack, listed.region, &entry.summary, due_tag),
        Content::Unparsed(body) => ListedState::parse(listed.stack, listed.region, &body, layout, due_tag),
        Content::Streamed(state) => ListedState::searched(listed.stack, listed.region, &state.imports, &state.why),
        Content::Withheld(why) => ListedState::unreadable(listed.stack, listed.region, why),
    }
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredIndex<T> {
    index_version: u64,
    /// The [`RULES`] of the release that wrote it.
    #[serde(default)]
    rules: Hash,
    /// Its [`SOURCE`].
    #[serde(default)]
    source: String,
    states: T,
}

/// Reads the stored index, which counts as empty if it is missing, damaged or of another release. Without an index, Ebb reads all
/// states.
async fn read(bucket: &dyn Bucket, prefix: &str) -> (Entries, IndexFile) {
    let (file, body) = IndexFile::read(bucket, states_index(prefix), INDEX_VERSION).await;
    let stored = serde_json::from_slice::<StoredIndex<HashMap<String, IndexEntry>>>(&body).ok();
    // With the hashes of another release, Ebb would not see that two stacks share a resource.
    let states =
        stored.filter(|stored| stored.rules == *RULES && stored.source == SOURCE).into_iter().flat_map(|stored| stored.states);
    (states.map(|(key, entry)| (key, Arc::new(entry))).collect(), file)
}

/// Stores the entries as the index of this release. A failure is only logged.
async fn write(bucket: &dyn Bucket, file: IndexFile, entries: &Entries) {
    let states: BTreeMap<&str, &IndexEntry> = entries.iter().map(|(key, entry)| (key.as_str(), &**entry)).collect();
    file.write(bucket, &StoredIndex { index_version: INDEX_VERSION, rules: *RULES, source: SOURCE.into(), states }).await;
}

#[cfg(test)]
mod tests;
