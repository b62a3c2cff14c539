//! Reads the lists of leftovers of many stacks. A fresh listing says which lists exist. Each comes from memory or from the stored index
//! if its ETag is the listed one, and from the bucket otherwise. So a list counts at once, whichever version of Ebb has written it.

mod stored;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use ebb_engine::stored::list::List;
use ebb_model::cdkd::keys::{leftovers_folder, leftovers_index};
use ebb_model::{Bucket, BucketError, Result, StackKey, StackRef};
use stored::StoredLists;

use super::file::{FEW, IndexFile};
use crate::leftovers::{LeftoversError, StackList, parse};
use crate::{at_once, objects_under};

const FOLDER: &str = "ebb/leftovers/";

/// The lists that a warm Lambda container has read.
#[derive(Default)]
pub struct Lists {
    /// By bucket and key.
    known: Mutex<HashMap<String, Arc<KnownList>>>,
    is_read_only: bool,
}

struct KnownList {
    etag: String,
    text: Bytes,
    list: Arc<List>,
}

/// A list that a listing has shown.
struct Listed {
    stack: StackKey,
    key: String,
    etag: String,
}

/// How many of the lists under a prefix a caller reads. Only one that reads all can write their index.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    All,
    Some,
}

impl Lists {
    /// Returns an empty cache that never writes the stored index.
    pub(crate) fn read_only() -> Lists {
        Lists { is_read_only: true, ..Lists::default() }
    }

    /// Returns a copy of what it knows, which never writes the stored index.
    pub(crate) fn fork(&self) -> Lists {
        Lists { known: Mutex::new(self.known().clone()), ..Lists::read_only() }
    }

    /// The lists of the stacks under `prefix`, sorted by their keys.
    pub async fn all(&self, bucket: &dyn Bucket, prefix: &str) -> Result<Vec<StackList>, BucketError> {
        self.among(bucket, prefix, "", |_| true).await
    }

    /// Reads the lists under `prefix` of the stacks that `is_meant` takes, whose names all begin with `start`. It reads no other
    /// list.
    pub async fn among(
        &self,
        bucket: &dyn Bucket,
        prefix: &str,
        start: &str,
        is_meant: impl Fn(&StackRef) -> bool,
    ) -> Result<Vec<StackList>, BucketError> {
        let mut by_prefix = list(bucket, &format!("{}{start}", leftovers_folder(prefix))).await?;
        let mut listed = by_prefix.remove(prefix).unwrap_or_default();
        let before = listed.len();
        listed.retain(|one| is_meant(&one.stack.stack_ref()));
        let extent = if start.is_empty() && listed.len() == before { Extent::All } else { Extent::Some };
        Ok(self.read(bucket, prefix, &listed, extent).await)
    }

    /// The lists under all prefixes that can be read. A leftover can need a resource, or be needed, under any prefix.
    pub(crate) async fn everywhere(&self, bucket: &dyn Bucket) -> Result<Vec<(StackKey, Arc<List>)>> {
        Ok(self.with_unreadable(bucket).await?.into_iter().filter_map(|(key, list)| Some((key, list?))).collect())
    }

    /// Reads the lists under all prefixes, with `None` for each that cannot be read. An error that can pass fails the call.
    pub async fn with_unreadable(&self, bucket: &dyn Bucket) -> Result<Vec<(StackKey, Option<Arc<List>>)>> {
        let by_prefix = list(bucket, FOLDER).await?;
        let reads: Vec<_> = by_prefix.iter().map(|(prefix, listed)| self.read(bucket, prefix, listed, Extent::All)).collect();
        let read = at_once(reads).await;
        let mut all = Vec::new();
        for (listed, read) in by_prefix.into_values().flatten().zip(read.into_iter().flatten()) {
            match read.list {
                Err(error) if error.can_pass() => return Err(error.into()),
                list => all.push((listed.stack, list.ok())),
            }
        }
        Ok(all)
    }

    /// Reads the `listed` ones, through the stored index if many are not in memory. Updates that index if it lacks many of all.
    async fn read(&self, bucket: &dyn Bucket, prefix: &str, listed: &[Listed], extent: Extent) -> Vec<StackList> {
        if listed.iter().filter(|one| self.remembered(bucket, one).is_none()).count() <= FEW {
            return self.each(bucket, listed).await;
        }
        let (file, body) = IndexFile::read(bucket, leftovers_index(prefix), stored::VERSION).await;
        let is_stored = self.take_over(bucket, listed, &StoredLists::parse(&body));
        drop(body);
        let all = self.each(bucket, listed).await;
        if extent == Extent::All && !self.is_read_only && is_stored.iter().filter(|is_stored| !**is_stored).count() > FEW {
            Box::pin(self.write(bucket, file, listed, &is_stored)).await;
        }
        all
    }

    /// Remembers what the index has of the `listed` ones. Returns for each whether it has that one.
    fn take_over(&self, bucket: &dyn Bucket, listed: &[Listed], stored: &StoredLists<'_>) -> Vec<bool> {
        let mut is_stored = Vec::new();
        for one in listed {
            let text = stored.text(&one.key, &one.etag);
            let is_known = |text: &str| {
                self.remembered(bucket, one).is_some() || self.remember(bucket, &one.key, &one.etag, text.as_bytes()).is_ok()
            };
            is_stored.push(text.is_some_and(is_known));
        }
        is_stored
    }

    /// Writes the index of the remembered lists, if that adds more than `FEW`. Lists that cannot be read or that find no room are
    /// never stored, so they must not cause a write each time.
    async fn write(&self, bucket: &dyn Bucket, file: IndexFile, listed: &[Listed], is_stored: &[bool]) {
        let known = Vec::from_iter(listed.iter().map(|one| self.remembered(bucket, one)));
        let mut index = StoredLists::new();
        let mut added = 0;
        for ((one, known), was_stored) in listed.iter().zip(&known).zip(is_stored) {
            if known.as_ref().is_some_and(|known| index.add(&one.key, &known.etag, &known.text)) && !was_stored {
                added += 1;
            }
        }
        if added > FEW {
            file.write(bucket, &index).await;
        }
    }

    /// Returns each list from memory, or else from the bucket, in the order of `listed`.
    async fn each(&self, bucket: &dyn Bucket, listed: &[Listed]) -> Vec<StackList> {
        let known = Vec::from_iter(listed.iter().map(|one| self.remembered(bucket, one)));
        // Only the missing ones, because a list from memory would take the place of a request among those that run at once.
        let missing = listed.iter().zip(&known).filter(|(_, known)| known.is_none());
        let reads = Vec::from_iter(missing.map(|(one, _)| self.fetch(bucket, &one.key)));
        let mut fetched = at_once(reads).await.into_iter();
        let mut all = Vec::new();
        for (one, known) in listed.iter().zip(known) {
            let list = known.map(|known| Ok(known.list.clone())).or_else(|| fetched.next());
            all.extend(list.map(|list| StackList { stack: one.stack.stack_ref(), list }));
        }
        all
    }

    /// Reads a list from the bucket, and remembers it. A missing one is empty.
    async fn fetch(&self, bucket: &dyn Bucket, key: &str) -> Result<Arc<List>, LeftoversError> {
        match bucket.get(key).await? {
            Some(object) => self.remember(bucket, key, &object.etag, &object.body),
            None => Ok(Arc::default()),
        }
    }

    /// Parses a list, stores it in memory under its key and ETag, and returns it.
    fn remember(&self, bucket: &dyn Bucket, key: &str, etag: &str, text: &[u8]) -> Result<Arc<List>, LeftoversError> {
        let list = Arc::new(parse(key, Some(text))?);
        let known = KnownList { etag: etag.to_owned(), text: Bytes::copy_from_slice(text), list: list.clone() };
        self.known().insert(format!("{}/{key}", bucket.name()), Arc::new(known));
        Ok(list)
    }

    /// Returns the list from memory, or `None` if it is not there with the listed ETag.
    fn remembered(&self, bucket: &dyn Bucket, one: &Listed) -> Option<Arc<KnownList>> {
        self.known().get(&format!("{}/{}", bucket.name(), one.key)).filter(|known| known.etag == one.etag).cloned()
    }

    fn known(&self) -> MutexGuard<'_, HashMap<String, Arc<KnownList>>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The lists whose keys begin with `start`, by the prefix of their stacks.
async fn list(bucket: &dyn Bucket, start: &str) -> Result<BTreeMap<String, Vec<Listed>>, BucketError> {
    let mut by_prefix: BTreeMap<String, Vec<Listed>> = BTreeMap::new();
    for (key, etag) in objects_under(bucket, start).await? {
        if let Some(stack) = stack_of(&key) {
            by_prefix.entry(stack.prefix.clone()).or_default().push(Listed { stack, key, etag });
        }
    }
    Ok(by_prefix)
}

/// Returns the stack whose list of leftovers is at `key`, or `None` for any other object.
fn stack_of(key: &str) -> Option<StackKey> {
    let (place, region) = key.strip_prefix(FOLDER)?.strip_suffix(".json")?.rsplit_once('/')?;
    let (prefix, stack) = place.rsplit_once('/')?;
    Some(StackKey::new(prefix, stack, region))
}
