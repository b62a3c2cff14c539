//! The bucket as a forecast first saw it, so that many starts cost the requests of one. It refuses every change.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::{Bucket, BucketError, BucketErrorKind, ListedObject, Listing, Object, Put, Version, When};
use ebb_store::StateIndex;

use super::some_lists::{self, SomeLists};
use crate::buckets::read_once::ReadOnce;

pub(super) struct Snapshot<'a> {
    real: ReadOnce<'a>,
    index: &'a StateIndex,
    /// The folder of the states. Its one listing answers all others, and tells which objects are not worth a request.
    folder: String,
    objects: BTreeMap<String, ListedObject>,
    /// `None` shows all lists of leftovers.
    lists: Option<Arc<SomeLists>>,
}

impl<'a> Snapshot<'a> {
    /// `objects` are all objects under `prefix`.
    pub(super) fn new(
        bucket: &'a dyn Bucket,
        index: &'a StateIndex,
        prefix: &str,
        objects: &[ListedObject],
        lists: Option<Arc<SomeLists>>,
    ) -> Self {
        let objects = objects.iter().map(|object| (object.key.clone(), object.clone())).collect();
        Snapshot { real: ReadOnce::new(bucket), index, folder: format!("{prefix}/"), objects, lists }
    }
}

/// Returns the error with which a snapshot refuses every change.
fn refused<T>(operation: &'static str, key: &str) -> Result<T, BucketError> {
    Err(BucketErrorKind::Denied.error(operation, key, "Forecast", "a forecast changes nothing"))
}

#[async_trait]
impl Bucket for Snapshot<'_> {
    fn name(&self) -> &str {
        self.real.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        match self.objects.get(key).map(|object| &object.etag) {
            Some(etag) => self.index.listed_object(&self.real, key, etag).await,
            None if key.starts_with(&self.folder) => Ok(None),
            None => {
                let object = self.real.get(key).await?;
                if let (Some(lists), Some(object)) = (&self.lists, &object) {
                    lists.notice(key, object);
                }
                Ok(object)
            }
        }
    }

    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.real.get_piece(key, first, length).await
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        if let Some(lists) = &self.lists
            && prefix.starts_with(some_lists::FOLDER)
        {
            return lists.list(&self.real, prefix, next, limit).await;
        }
        if !prefix.starts_with(&self.folder) {
            return self.real.list(prefix, next, limit).await;
        }
        let under = self.objects.range(prefix.to_owned()..).take_while(|(key, _)| key.starts_with(prefix));
        Ok(Listing::new(under.map(|(_, object)| object.clone()), None))
    }

    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        let is_filtered = self.lists.is_some() && prefix.starts_with(some_lists::FOLDER);
        if is_filtered || prefix.starts_with(&self.folder) {
            return self.list_page_by_page(prefix).await;
        }
        self.real.list_all(prefix).await
    }

    async fn put(&self, key: &str, _: Put, _: When) -> Result<String, BucketError> {
        refused("PutObject", key)
    }

    async fn delete(&self, key: &str, _: When) -> Result<(), BucketError> {
        refused("DeleteObject", key)
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.real.top_folders().await
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        self.real.default_key().await
    }

    /// Returns no versions. No choice depends on an old version.
    async fn versions_under(&self, _: &str) -> Result<Vec<Version>, BucketError> {
        Ok(Vec::new())
    }

    async fn delete_versions(&self, _: &[Version]) -> Result<Vec<Version>, BucketError> {
        refused("DeleteObjects", self.name())
    }

    async fn presign_put(&self, key: &str, _: Duration) -> Result<String, BucketError> {
        refused("PutObject", key)
    }
}
