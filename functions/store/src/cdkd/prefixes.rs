//! The states under all prefixes of a bucket. A stack under another prefix can record or use the same resources.
//!
//! The run's own prefix and the top of the bucket are listed at the same time, so a bucket with one prefix costs one more request
//! and no more time.

use std::collections::BTreeMap;

use ebb_engine::StateSummary;
use ebb_engine::guardrails::IgnoredPrefixes;
use ebb_engine::neighbours::prefixes::{can_have_states, prefix_of};
use ebb_engine::neighbours::shown_prefix;
use ebb_model::cdkd::keys::{StateKey, is_in_stack_folder, parse_state_key};
use ebb_model::cdkd::state::detached::may_be_detached;
use ebb_model::cdkd::state::marked_prefix;
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketError, BucketErrorKind, ListedObject, RunResult, StackKey, StackRef, text};
use futures::future::{join, try_join};

use crate::cdkd::stacks::PAGE;
use crate::cdkd::state_file::from_journal;
use crate::{Content, IndexedState, StateIndex, at_once, listed_under, objects_under};

/// After so many objects of others and no state, a folder counts as one that cdkd does not use.
const MOST_FOREIGN: usize = 5 * PAGE;

#[derive(Clone, Debug, Default)]
pub struct AllStates {
    /// Each state with its prefix. Those under the stack's own prefix are first.
    pub states: Vec<(String, IndexedState)>,
    /// The keys of the rollback journals.
    pub journals: Vec<String>,
    /// What Ebb could not read under other prefixes, for people.
    pub unread: Vec<String>,
    /// The states under other prefixes that Ebb may not read. They are not among `states`, because they refuse no teardown.
    pub denied: Vec<(String, IndexedState)>,
    /// Whether Ebb has not listed every folder, so that it does not even know all names.
    pub has_unlisted: bool,
    /// The files of events under the stack's own prefix.
    pub events: Vec<ListedObject>,
    /// The stacks under that prefix that have a lock.
    pub locked: Vec<StackRef>,
}

impl AllStates {
    /// The states whose summaries pass the `test`, and all unreadable ones, because unknown is never no.
    pub fn that_may(&self, test: impl Fn(&StateSummary) -> bool) -> Vec<&(String, IndexedState)> {
        self.states.iter().chain(&self.denied).filter(|(_, state)| state.summary().is_none_or(&test)).collect()
    }

    /// Says whether the stack, or one inside it, has a state or a rollback journal. One that Ebb cannot read counts, too, and so does
    /// a nested stack that has moved to a name of its own.
    pub fn has_stack(&self, key: &StackKey) -> bool {
        let inside = nesting::start_of_nested(&key.stack);
        let folders = [format!("{}/{}/{}/", key.prefix, key.stack, key.region), format!("{}/{inside}", key.prefix)];
        if self.journals.iter().any(|journal| folders.iter().any(|folder| journal.starts_with(folder.as_str()))) {
            return true;
        }
        self.states.iter().any(|(prefix, IndexedState { listed, .. })| {
            let is_there = *prefix == key.prefix && listed.region.as_ref().is_none_or(|region| *region == key.region);
            is_there && (nesting::is_within(&listed.stack, &key.stack) || may_be_detached(&listed.stack, &key.stack))
        })
    }

    /// Whether `states` has every state of the bucket.
    pub fn is_whole(&self) -> bool {
        self.denied.is_empty() && !self.has_unlisted
    }
}

/// Reads the states around the stack `key`.
#[derive(Clone, Copy)]
pub struct Prefixes<'a> {
    pub bucket: &'a dyn Bucket,
    pub index: &'a StateIndex,
    pub key: &'a StackKey,
    pub ignored: &'a IgnoredPrefixes,
}

pub(crate) struct LockedStacks {
    /// A stack comes before those that are nested in it.
    pub(crate) stacks: Vec<StackKey>,
    /// Why there may be more.
    pub(crate) unlisted: Vec<String>,
}

/// Keys of states, journals and locks, each with its ETag.
type Objects = BTreeMap<String, String>;

enum TopFolder {
    Listed(Objects),
    Denied,
    WithoutStates,
}

impl Prefixes<'_> {
    /// Every state of the bucket, except those under the stack's prefix for which `is_own` is true.
    pub async fn states(self, is_own: impl Fn(&StackRef) -> bool) -> Result<AllStates, BucketError> {
        let (mut all, others) = try_join(self.under_own_folder(is_own), self.elsewhere()).await?;
        all.states.extend(others.states);
        all.journals.extend(others.journals);
        all.unread.extend(others.unread);
        all.denied.extend(others.denied);
        all.has_unlisted = others.has_unlisted;
        Ok(all)
    }

    /// Reads the states under the stack's prefix and under deeper ones, except its own. Also returns the prefix's events and
    /// locks.
    async fn under_own_folder(self, is_own: impl Fn(&StackRef) -> bool) -> Result<AllStates, BucketError> {
        let prefix = &self.key.prefix;
        let mut listed = listed_under(self.bucket, &format!("{prefix}/")).await?;
        let locked = locked_among(&listed, prefix);
        let events = listed.extract_if(.., |object| object.key.ends_with(".jsonl")).collect();
        let objects: Vec<(String, String)> = listed.into_iter().map(|object| (object.key, object.etag)).collect();
        let is_deeper = |key: &str| prefix_of(key).is_some() && parse_state_key(prefix, key).is_none();
        let deeper = objects.iter().filter(|(key, _)| is_deeper(key) || is_journal(key)).cloned().collect();
        let (own, mut all) = join(self.index.states_among(objects, self.bucket, prefix, is_own), self.read(deeper)).await;
        all.states.splice(0..0, own.into_iter().map(|state| (prefix.clone(), state)));
        Ok(AllStates { events, locked, ..all })
    }

    /// The stacks of the bucket that have a lock. It reads no object.
    pub(crate) async fn locks(self) -> Result<LockedStacks, BucketError> {
        let own_folder = format!("{}/", self.key.prefix);
        let (own, (others, unlisted)) = try_join(objects_under(self.bucket, &own_folder), self.list_elsewhere()).await?;
        let stacks = own.into_iter().chain(others).filter_map(|(key, _)| stack_of_lock(&key)).collect();
        Ok(LockedStacks { stacks, unlisted })
    }

    /// Reads the states under the other prefixes, and notes the folders that Ebb has not listed.
    async fn elsewhere(self) -> Result<AllStates, BucketError> {
        let (objects, unlisted) = self.list_elsewhere().await?;
        let mut all = self.read(objects).await;
        all.has_unlisted = !unlisted.is_empty();
        all.unread.extend(unlisted);
        Ok(all)
    }

    /// The objects under the other prefixes, and why Ebb has not listed a folder.
    async fn list_elsewhere(self) -> Result<(Objects, Vec<String>), BucketError> {
        let mut objects = Objects::new();
        let mut unlisted = Vec::new();
        let mut folders = unless_denied(self.bucket.top_folders().await)?.unwrap_or_else(|| {
            unlisted.push("Ebb may not list the top of the bucket".to_owned());
            Vec::new()
        });
        folders.retain(|folder| can_have_states(folder) && self.is_elsewhere(folder));
        let listings = at_once(folders.iter().map(|folder| self.list(folder, MOST_FOREIGN))).await;
        for (folder, listing) in folders.iter().zip(listings) {
            self.add(folder, listing?, &mut objects, &mut unlisted);
        }
        // The marker can name a prefix that these listings did not reach.
        if !unlisted.is_empty()
            && let Some(folder) = self.marked_folder().await?
        {
            self.add(&folder, self.list(&folder, usize::MAX).await?, &mut objects, &mut unlisted);
        }
        Ok((objects, unlisted))
    }

    /// Whether the listing of the own prefix does not have the folder, and Ebb's administrator does not ignore it.
    fn is_elsewhere(self, folder: &str) -> bool {
        !folder.starts_with(&format!("{}/", self.key.prefix)) && !self.ignored.covers(folder)
    }

    /// Returns the folder of the prefix that the stack's registry marker names, unless that is its own or an ignored one.
    async fn marked_folder(self) -> Result<Option<String>, BucketError> {
        let marker = unless_denied(self.bucket.get(&self.key.registry_marker()).await)?.flatten();
        let folder = marker.and_then(|marker| marked_prefix(&marker.body)).map(|prefix| format!("{prefix}/"));
        Ok(folder.filter(|folder| self.is_elsewhere(folder)))
    }

    /// Lists the states, journals and locks in a folder. Gives up after `most_foreign` other objects without any of these.
    async fn list(self, folder: &str, most_foreign: usize) -> Result<TopFolder, BucketError> {
        let (mut objects, mut next, mut foreign) = (Objects::new(), None, 0);
        loop {
            let Some(page) = unless_denied(self.bucket.list(folder, next.as_deref(), PAGE).await)? else {
                return Ok(TopFolder::Denied);
            };
            foreign += page.keys.iter().filter(|key| !is_in_stack_folder(key)).count();
            objects.extend(page.keys.into_iter().zip(page.etags).filter(is_of_a_stack));
            next = page.next;
            if next.is_none() {
                return Ok(TopFolder::Listed(objects));
            }
            // A whole page of cdkd's files: the folder is a prefix with many stacks.
            if foreign == 0 {
                let Some(all) = unless_denied(objects_under(self.bucket, folder).await)? else { return Ok(TopFolder::Denied) };
                return Ok(TopFolder::Listed(all.into_iter().filter(is_of_a_stack).collect()));
            }
            if objects.is_empty() && foreign >= most_foreign {
                return Ok(TopFolder::WithoutStates);
            }
        }
    }

    /// Adds a folder's objects outside the own prefix to `objects`, or to `unlisted` why it has no listing.
    fn add(self, folder: &str, listing: TopFolder, objects: &mut Objects, unlisted: &mut Vec<String>) {
        let (shown, own) = (text::display(folder), format!("{}/", self.key.prefix));
        let why = match listing {
            TopFolder::Listed(listed) => return objects.extend(listed.into_iter().filter(|(key, _)| !key.starts_with(&own))),
            TopFolder::Denied => format!("Ebb may not list {shown}"),
            TopFolder::WithoutStates => format!("Ebb stopped listing {shown}, because its first objects are no states"),
        };
        if !unlisted.contains(&why) {
            unlisted.push(why);
        }
    }

    /// Reads states of other prefixes, each prefix with its own index.
    async fn read(self, objects: Objects) -> AllStates {
        let is_ignored = |key: &str| {
            from_journal::stack_at(key).map_or(self.ignored.covers(key), |stack| self.ignored.contains(&stack.prefix))
        };
        let journals = objects.keys().filter(|key| is_journal(key) && !is_ignored(key)).cloned().collect();
        let mut by_prefix: BTreeMap<String, Vec<(String, String)>> = BTreeMap::new();
        for (key, etag) in objects {
            if let Some(prefix) = prefix_of(&key).filter(|prefix| !self.ignored.contains(prefix)) {
                by_prefix.entry(prefix.to_owned()).or_default().push((key, etag));
            }
        }
        let reads = by_prefix.into_iter().map(|(prefix, objects)| async move {
            let states = self.index.states_among(objects, self.bucket, &prefix, |_| false).await;
            (prefix, states)
        });
        let mut all = AllStates { journals, ..AllStates::default() };
        for (prefix, states) in at_once(reads).await {
            let (denied, states): (Vec<_>, Vec<_>) = states.into_iter().partition(is_denied);
            if !denied.is_empty() {
                let names = text::first(&Vec::from_iter(denied.iter().map(|state| text::display(&state.listed.stack))), 3, ", ");
                all.unread.push(format!("Ebb may not read {names} under {}", shown_prefix(&prefix)));
            }
            all.denied.extend(denied.into_iter().map(|state| (prefix.clone(), state)));
            all.states.extend(states.into_iter().map(|state| (prefix.clone(), state)));
        }
        all
    }
}

/// Says whether the object is a state, a rollback journal or a lock.
fn is_of_a_stack((key, _): &(String, String)) -> bool {
    prefix_of(key).is_some() || is_journal(key) || stack_of_lock(key).is_some()
}

/// The stacks under `prefix` of which the listing has a lock.
pub fn locked_among(listed: &[ListedObject], prefix: &str) -> Vec<StackRef> {
    let locked = listed.iter().filter_map(|object| stack_of_lock(&object.key));
    locked.filter(|key| key.prefix == prefix).map(|key| key.stack_ref()).collect()
}

/// Returns the stack whose lock is at `key`, or `None` for any other object. Ebb's locks are never in the legacy layout.
fn stack_of_lock(key: &str) -> Option<StackKey> {
    let state = format!("{}/state.json", key.strip_suffix("/lock.json")?);
    let prefix = prefix_of(&state)?;
    let StateKey::Regional(StackRef { stack, region }) = parse_state_key(prefix, &state)? else { return None };
    Some(StackKey::new(prefix, &stack, &region))
}

fn is_journal(key: &str) -> bool {
    key.ends_with("/rollback-journal.json")
}

/// Says whether Ebb may not read the state.
fn is_denied(state: &IndexedState) -> bool {
    matches!(&state.content, Content::Withheld(why) if why.run_result == RunResult::AccessDenied)
}

/// Turns a denial into `None`, and passes every other answer on.
fn unless_denied<T>(answer: Result<T, BucketError>) -> Result<Option<T>, BucketError> {
    match answer {
        Err(error) if error.kind == BucketErrorKind::Denied => Ok(None),
        answer => answer.map(Some),
    }
}
