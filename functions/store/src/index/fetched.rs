//! The whole states that a warm container has fetched. The index has only hashes, so a run needs the state of each neighbour that
//! may concern it. Previews of one app often look alike in their hashes, and each would otherwise fetch all the others.

use std::sync::{Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use ebb_model::{Bucket, BucketError, Object};
use lru::LruCache;

/// The most bytes of all states together. The functions that read neighbours have at least 512 MB.
const MOST_BYTES: usize = 32 << 20;
/// A larger state is fetched each time, because it would displace hundreds of others.
const LARGEST_STATE: usize = MOST_BYTES / 8;

pub(super) struct FetchedStates(Mutex<Cache>);

struct Cache {
    /// By bucket and key.
    objects: LruCache<String, Object>,
    bytes: usize,
}

impl Default for FetchedStates {
    fn default() -> Self {
        FetchedStates(Mutex::new(Cache { objects: LruCache::unbounded(), bytes: 0 }))
    }
}

impl FetchedStates {
    /// The state that a listing has just shown with this ETag, or a later one. `None` if it does not exist any more.
    pub(super) async fn get(&self, bucket: &dyn Bucket, key: &str, etag: &str) -> Result<Option<Object>, BucketError> {
        let place = format!("{}/{key}", bucket.name());
        let unchanged = self.cache().objects.get(&place).filter(|object| object.etag == etag).cloned();
        if unchanged.is_some() {
            return Ok(unchanged);
        }
        let fetched = bucket.get(key).await?;
        if let Some(object) = fetched.as_ref().filter(|object| object.body.len() <= LARGEST_STATE) {
            self.cache().insert(place, object);
        }
        Ok(fetched)
    }

    fn cache(&self) -> MutexGuard<'_, Cache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Cache {
    /// Stores a copy of the object, and drops the least recently used ones beyond `MOST_BYTES`.
    fn insert(&mut self, place: String, object: &Object) {
        // The body can be a slice of a larger buffer of the HTTP client, which the limit would not count.
        let copy = Object { body: Bytes::copy_from_slice(&object.body), ..object.clone() };
        self.bytes += copy.body.len();
        if let Some(replaced) = self.objects.put(place, copy) {
            self.bytes -= replaced.body.len();
        }
        while self.bytes > MOST_BYTES
            && let Some((_, oldest)) = self.objects.pop_lru()
        {
            self.bytes -= oldest.body.len();
        }
    }
}
