//! A bucket whose changes stay in memory. It reads the real bucket, and never passes a write or a delete on.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_core::base::text;
use ebb_core::{Bucket, BucketError, BucketErrorKind, Listing, Object, Put, Version, When};
use ebb_store::StateIndex;

use crate::sweep::read_once::ReadOnce;

pub(super) struct Sandbox<'a> {
    real: ReadOnce<'a>,
    index: &'a StateIndex,
    /// The folder of the states. Its one listing answers all others, and tells which objects are not worth a request.
    folder: String,
    etags: BTreeMap<String, String>,
    /// `None` for a deleted object.
    changes: Mutex<BTreeMap<String, Option<Object>>>,
}

impl<'a> Sandbox<'a> {
    /// `objects` are the keys and ETags of all objects under `prefix`.
    pub(super) fn of(bucket: &'a dyn Bucket, index: &'a StateIndex, prefix: &str, objects: &[(String, String)]) -> Self {
        let etags = objects.iter().cloned().collect();
        Sandbox { real: ReadOnce::of(bucket), index, folder: format!("{prefix}/"), etags, changes: Mutex::default() }
    }

    fn changes(&self) -> MutexGuard<'_, BTreeMap<String, Option<Object>>> {
        self.changes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn under<'m, V>(objects: &'m BTreeMap<String, V>, prefix: &'m str) -> impl Iterator<Item = (&'m String, &'m V)> {
    objects.range(prefix.to_owned()..).take_while(move |(key, _)| key.starts_with(prefix))
}

#[async_trait]
impl Bucket for Sandbox<'_> {
    fn name(&self) -> &str {
        self.real.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        let changed = self.changes().get(key).cloned();
        match (changed, self.etags.get(key)) {
            (Some(object), _) => Ok(object),
            (None, Some(etag)) => self.index.listed_object(&self.real, key, etag).await,
            (None, None) if key.starts_with(&self.folder) => Ok(None),
            (None, None) => self.real.get(key).await,
        }
    }

    /// Only a state that no sweep can delete is read in pieces.
    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.real.get_piece(key, first, length).await
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        let (mut page, next): (BTreeMap<String, String>, _) = if prefix.starts_with(&self.folder) {
            (under(&self.etags, prefix).map(|(key, etag)| (key.clone(), etag.clone())).collect(), None)
        } else {
            let Listing { keys, etags, next } = self.real.list(prefix, next, limit).await?;
            (keys.into_iter().zip(etags).collect(), next)
        };
        // What was written here is on the last page.
        for (key, object) in under(&self.changes(), prefix) {
            match object.as_ref().filter(|_| next.is_none()) {
                Some(object) => page.insert(key.clone(), object.etag.clone()),
                None => page.remove(key),
            };
        }
        let (keys, etags) = page.into_iter().unzip();
        Ok(Listing { keys, etags, next })
    }

    async fn put(&self, key: &str, Put { body, metadata, .. }: Put, _: When) -> Result<String, BucketError> {
        let etag = format!("\"sandbox-{}\"", text::digest(&body));
        let object = Object { body, etag: etag.clone(), date: None, metadata, last_modified: None, kms_key: None };
        self.changes().insert(key.to_owned(), Some(object));
        Ok(etag)
    }

    async fn delete(&self, key: &str, _: When) -> Result<(), BucketError> {
        self.changes().insert(key.to_owned(), None);
        Ok(())
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.real.top_folders().await
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        self.real.default_key().await
    }

    async fn versions_under(&self, _: &str) -> Result<Vec<Version>, BucketError> {
        Ok(Vec::new())
    }

    async fn delete_versions(&self, _: &[Version]) -> Result<Vec<Version>, BucketError> {
        Ok(Vec::new())
    }

    async fn presign_put(&self, key: &str, _: Duration) -> Result<String, BucketError> {
        Err(BucketErrorKind::Denied.of("PutObject", key, "Forecast", "a forecast changes nothing"))
    }
}
