//! A bucket that gives each object and each listing as it first read them. Many stacks of a selection have the same neighbours,
//! and several steps of a dry run need the same objects.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::{Bucket, BucketError, ListedObject, Listing, Object, Put, Version, When};
use tokio::sync::OnceCell;

/// After so many bytes of objects, further ones are read each time.
const MOST_BYTES: usize = 64 << 20;

/// An error is not remembered.
struct Remembered<K, V>(Mutex<HashMap<K, Arc<OnceCell<V>>>>);

impl<K: Eq + Hash, V> Remembered<K, V> {
    fn cells(&self) -> std::sync::MutexGuard<'_, HashMap<K, Arc<OnceCell<V>>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the cell that remembers the value for `key`, and adds an empty one if there is none.
    fn cell(&self, key: K) -> Arc<OnceCell<V>> {
        self.cells().entry(key).or_default().clone()
    }
}

/// Only for a caller that changes nothing that it reads.
pub(crate) struct ReadOnce<'a> {
    bucket: &'a dyn Bucket,
    objects: Remembered<String, Option<Object>>,
    /// By prefix, token and limit.
    listings: Remembered<(String, Option<String>, usize), Listing>,
    whole_listings: Remembered<String, Vec<ListedObject>>,
    top_folders: OnceCell<Vec<String>>,
    bytes: AtomicUsize,
}

impl<'a> ReadOnce<'a> {
    pub(crate) fn new(bucket: &'a dyn Bucket) -> Self {
        let (objects, listings) = (Remembered(Mutex::default()), Remembered(Mutex::default()));
        ReadOnce {
            bucket,
            objects,
            listings,
            whole_listings: Remembered(Mutex::default()),
            top_folders: OnceCell::new(),
            bytes: 0.into(),
        }
    }
}

#[async_trait]
impl Bucket for ReadOnce<'_> {
    fn name(&self) -> &str {
        self.bucket.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        let read = || async {
            let object = self.bucket.get(key).await?;
            let size = object.as_ref().map_or(0, |object| object.body.len());
            if self.bytes.fetch_add(size, Ordering::Relaxed) + size > MOST_BYTES {
                self.objects.cells().remove(key);
            }
            Ok(object)
        };
        self.objects.cell(key.to_owned()).get_or_try_init(read).await.cloned()
    }

    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.bucket.get_piece(key, first, length).await
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        let cell = self.listings.cell((prefix.to_owned(), next.map(str::to_owned), limit));
        cell.get_or_try_init(|| self.bucket.list(prefix, next, limit)).await.cloned()
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        self.bucket.put(key, put, when).await
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        self.bucket.delete(key, when).await
    }

    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        self.whole_listings.cell(prefix.to_owned()).get_or_try_init(|| self.bucket.list_all(prefix)).await.cloned()
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.top_folders.get_or_try_init(|| self.bucket.top_folders()).await.cloned()
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        self.bucket.default_key().await
    }

    async fn first_versions(&self, prefix: &str, enough: usize) -> Result<Vec<Version>, BucketError> {
        self.bucket.first_versions(prefix, enough).await
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        self.bucket.get_version(key, id).await
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        self.bucket.versions_under(prefix).await
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        self.bucket.delete_versions(versions).await
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        self.bucket.presign_put(key, expires).await
    }
}
