//! Copies what cdkd has retained into the lists of leftovers. A listing shows which stacks have changed since Ebb has last done that,
//! so the files of a dead stack are read once.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_engine::stored::list::List;
use ebb_model::cdkd::history::{FileOfStack, RetainedByCdkd, StateNow, has_destroy_of_cdkd, retained_by_cdkd};
use ebb_model::cdkd::keys::destroyed_index;
use ebb_model::cdkd::state::RetainedFile;
use ebb_model::{
    Bucket, BucketError, Clock, Instant, Layout, ListedObject, Result, RunResult, StackKey, StackRef, StateDoc, root_of, text,
};
use serde::{Deserialize, Serialize};

use super::{change, read, saved_candidates, unusable};
use crate::bucket::if_unchanged::{Edit, Update};
use crate::cdkd::stack_history::Events;
use crate::cdkd::state_file::from_journal::split;
use crate::{at_once, try_at_once};

const VERSION: u64 = 1;
/// The rest of the function's minute is for the caller's question.
const LONGEST: Duration = Duration::from_secs(15);
/// Each stack reads its own files at the same time, too.
const STACKS_AT_ONCE: usize = 32;

/// The stored index. Without it, Ebb reads all again, and lists once more what has left a list.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Index {
    index_version: u64,
    /// By `stack/region`.
    stacks: BTreeMap<String, ReadSoFar>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct ReadSoFar {
    /// A digest of what the listing has said about the files.
    files: String,
    /// What cdkd had retained by this time has been listed.
    until: Instant,
}

impl Index {
    /// Returns `None` for the index of a newer version, which Ebb must not replace.
    fn parse(body: Option<&[u8]>) -> Option<Index> {
        let body = body.unwrap_or_default();
        let is_newer = ebb_model::json::member(body, "indexVersion") > Some(VERSION);
        (!is_newer).then(|| serde_json::from_slice(body).unwrap_or_default())
    }
}

/// What a listing shows of a stack and its nested stacks in one region.
#[derive(Default)]
struct Folder<'a> {
    has_state: bool,
    is_locked: bool,
    events_index: Option<&'a ListedObject>,
    /// The `retained.json` files, by stack.
    files: BTreeMap<String, &'a ListedObject>,
}

impl Folder<'_> {
    /// Returns what changes whenever cdkd can have retained something. A push of a deployed stack does not change it.
    fn digest(&self) -> String {
        let objects = self.files.values().chain(self.events_index.iter().filter(|_| !self.has_state));
        let parts =
            Vec::from_iter(objects.map(|object| format!("{} {} {}", object.key, object.etag, object.written_at.as_millis())));
        text::digest(parts.join("\n").as_bytes()).chars().take(16).collect()
    }
}

/// What one call has done.
#[derive(Debug, Default)]
pub struct Copied {
    pub has_changed_lists: bool,
    pub warnings: Vec<String>,
}

/// Brings the lists of the stacks that `is_meant` takes up to date. `objects` are a listing under `prefix` that has their folders. It
/// fails only if another try can help.
pub async fn copy(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    prefix: &str,
    objects: &[ListedObject],
    is_meant: impl Fn(&StackRef) -> bool,
) -> Result<Copied> {
    let mut copied = Copied::default();
    let mut folders = folders(prefix, objects);
    // A destroy that is still running has not written all of its files.
    folders
        .retain(|key, folder| !folder.is_locked && (!folder.files.is_empty() || !folder.has_state) && is_meant(&key.stack_ref()));
    if folders.is_empty() {
        return Ok(copied);
    }
    let (began, path) = (clock.now(), destroyed_index(prefix));
    let stored = super::saved_rows::unless_final(bucket.get(&path).await)?.flatten();
    let index = Index::parse(stored.as_ref().map(|object| &*object.body)).unwrap_or_default();
    let known = |key: &StackKey| index.stacks.get(&name(key));
    let mut changed =
        Vec::from_iter(folders.iter().filter(|(key, folder)| known(key).is_none_or(|known| known.files != folder.digest())));
    // A change can take the proof from what is listed already, so those stacks must not wait for the next call.
    changed.sort_by_key(|(key, _)| !known(key).is_some_and(|known| known.until.is_set()));
    let (mut done, mut unread) = (BTreeMap::new(), changed.len());
    for batch in changed.chunks(STACKS_AT_ONCE) {
        if clock.now() - began > LONGEST {
            copied.warnings.push(format!(
                "Ebb has not yet read what cdkd has retained of {}. The next run goes on",
                text::count(unread, "stack")
            ));
            break;
        }
        unread -= batch.len();
        let stacks = batch.iter().map(|(key, folder)| Stack {
            bucket,
            key,
            folder,
            until: known(key).map_or_default(|known| known.until),
        });
        for ((key, folder), answer) in batch.iter().zip(at_once(Vec::from_iter(stacks.map(|stack| stack.copy(clock)))).await) {
            match answer {
                Ok(Some(Listed { until, has_changed })) => {
                    copied.has_changed_lists |= has_changed;
                    done.insert(name(key), ReadSoFar { files: folder.digest(), until });
                }
                Ok(None) => {}
                Err(error) if error.run_result == RunResult::Error => return Err(error),
                Err(error) => copied
                    .warnings
                    .push(text::display(&format!("Ebb cannot list what cdkd has retained of {}: {}", key.stack, error.message))),
            }
        }
    }
    let edit = |body: Option<&[u8]>| match Index::parse(body) {
        Some(mut index) if !done.is_empty() => {
            index.stacks.extend(done.clone());
            (Edit::Write(serde_json::json!(Index { index_version: VERSION, ..index }).to_string().into()), ())
        }
        _ => (Edit::Leave, ()),
    };
    if let Err(error) = Update::new(bucket, clock, &path).assuming(stored.as_ref()).run(edit).await {
        tracing::info!(key = path, %error, "index not written");
    }
    Ok(copied)
}

fn name(key: &StackKey) -> String {
    format!("{}/{}", key.stack, key.region)
}

/// Sorts a listing by outermost stack. A nested stack with events of its own was destroyed alone, and has its own list.
fn folders<'a>(prefix: &str, objects: &'a [ListedObject]) -> BTreeMap<StackKey, Folder<'a>> {
    let files = Vec::from_iter(objects.iter().filter_map(|object| Some((split(prefix, &object.key)?, object))));
    let with_events =
        BTreeSet::from_iter(files.iter().filter(|((_, file), _)| *file == "deployments/index.json").map(|((key, _), _)| key));
    let mut folders: BTreeMap<StackKey, Folder<'a>> = BTreeMap::new();
    for ((key, file), object) in files.iter().filter(|((_, file), _)| !file.ends_with(".jsonl")) {
        let owner = if with_events.contains(key) { key.clone() } else { key.sibling(root_of(&key.stack)) };
        let is_own = owner == *key;
        let folder = folders.entry(owner).or_default();
        match *file {
            "state.json" => folder.has_state |= is_own,
            "lock.json" => folder.is_locked = true,
            "deployments/index.json" => folder.events_index = Some(object),
            "retained.json" => drop(folder.files.insert(key.stack.clone(), object)),
            _ => {}
        }
    }
    folders.retain(|_, folder| folder.events_index.is_some() || !folder.files.is_empty());
    folders
}

/// A stack whose files have changed.
#[derive(Clone, Copy)]
struct Stack<'a> {
    bucket: &'a dyn Bucket,
    key: &'a StackKey,
    folder: &'a Folder<'a>,
    until: Instant,
}

struct Listed {
    until: Instant,
    has_changed: bool,
}

impl Stack<'_> {
    /// Changes the stack's list. Returns `None` if its files have changed since the listing.
    async fn copy(self, clock: &dyn Clock) -> Result<Option<Listed>> {
        let Stack { bucket, key, .. } = self;
        let path = key.events_index();
        let (files, index, list) = tokio::join!(self.files(), bucket.get(&path), read(bucket, key));
        let (Some(files), index, list) = (files?, index?, list.map_err(unusable)?) else { return Ok(None) };
        let mut found = Vec::new();
        // After a teardown of Ebb, the list has all that the files have, and the events need no read.
        if index.is_some_and(|index| has_destroy_of_cdkd(&index.body)) || self.has_unlisted(&files, &list) {
            found = self.find(&files).await?;
        }
        let until = found.iter().map(|one| one.ended_at).fold(self.until, Instant::max);
        let mut new = List::default();
        new.add_retained_by_cdkd(&found, &key.region);
        let saved = saved_candidates(bucket, key, &new.entries).await?;
        let edit = |list: &mut List| {
            list.add_retained_by_cdkd(&found, &key.region);
            list.withdraw_proofs(&files);
            if !saved.is_empty() {
                list.save(&saved);
            }
        };
        let mut edited = list.clone();
        edit(&mut edited);
        let has_changed = edited != list;
        if has_changed {
            change(bucket, clock, &key.leftovers(), edit).await?;
        }
        Ok(Some(Listed { until, has_changed }))
    }

    /// Reads the `retained.json` files. One that cdkd could not read counts as missing.
    async fn files(self) -> Result<Option<Vec<FileOfStack>>, BucketError> {
        let objects = try_at_once(Vec::from_iter(self.folder.files.values().map(|listed| self.bucket.get(&listed.key)))).await?;
        let mut files = Vec::new();
        for ((stack, listed), object) in self.folder.files.iter().zip(objects) {
            let Some(object) = object.filter(|object| object.etag == listed.etag) else { return Ok(None) };
            if let Some(file) = RetainedFile::parse(&object.body) {
                files.push(FileOfStack { stack: stack.clone(), file, written_at: listed.written_at });
            }
        }
        Ok(Some(files))
    }

    fn has_unlisted(self, files: &[FileOfStack], list: &List) -> bool {
        let mut rows = files.iter().flat_map(|stored| stored.file.rows());
        rows.any(|(_, row)| list.entries.iter().all(|entry| Some(&entry.physical_id) != row.physical_id.as_ref()))
    }

    /// Returns what cdkd has retained since Ebb has last looked, and the stack's states do not record. cdkd also reports success for
    /// a destroy that someone has interrupted.
    async fn find(self, files: &[FileOfStack]) -> Result<Vec<RetainedByCdkd>, BucketError> {
        let state = if self.folder.has_state { StateNow::MayExist } else { StateNow::Gone };
        let mut found = retained_by_cdkd(&Events::of_all_lives(self.bucket, self.key).await?.runs, files, state);
        found.retain(|one| one.ended_at > self.until);
        if state == StateNow::Gone {
            return Ok(found);
        }
        for stack in BTreeSet::from_iter(found.iter().map(|one| one.stack.clone())) {
            let Some(object) = self.bucket.get(&self.key.sibling(&stack).state()).await? else { continue };
            for row in StateDoc::parse_to_read(&object.body, Layout::Regional).iter().flat_map(StateDoc::rows) {
                found.retain(|one| match &one.row.physical_id {
                    Some(_) => one.row.physical_id != row.physical_id,
                    None => one.stack != stack || one.row.logical_id != row.logical_id,
                });
            }
        }
        Ok(found)
    }
}
