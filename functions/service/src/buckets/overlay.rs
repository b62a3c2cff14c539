//! A bucket whose changes stay in memory. It never passes a write or a delete on.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::text::digest;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Instant, ListedObject, Listing, Object, Put, Version, When};
use serde::{Deserialize, Serialize};

/// By key. A deleted object is `None`.
type Changes = BTreeMap<String, Option<Object>>;

pub(crate) struct Overlay<B: ?Sized = dyn Bucket> {
    bucket: Arc<B>,
    changes: Mutex<Changes>,
}

/// Where a listing continues.
#[derive(Default, Serialize, Deserialize)]
struct Position {
    token: Option<String>,
    last_key: String,
}

impl<B: ?Sized> Overlay<B> {
    pub(crate) fn new(bucket: Arc<B>) -> Self {
        Overlay { bucket, changes: Mutex::default() }
    }

    /// A copy whose later changes are its own.
    pub(crate) fn fork(&self) -> Self {
        Overlay { bucket: self.bucket.clone(), changes: Mutex::new(self.changes().clone()) }
    }

    pub(crate) fn write(&self, key: &str, body: Vec<u8>, kms_key: Option<String>) {
        self.changes().insert(key.to_owned(), Some(Object { kms_key, ..object(Put::json(body)) }));
    }

    pub(crate) fn remove(&self, key: &str) {
        self.changes().insert(key.to_owned(), None);
    }

    fn changes(&self) -> MutexGuard<'_, Changes> {
        self.changes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies to a listing the changes under `prefix` whose keys pass `is_meant`, and returns it in the order of the keys.
    fn with_changes(&self, listed: Vec<ListedObject>, prefix: &str, is_meant: impl Fn(&String) -> bool) -> Vec<ListedObject> {
        let changes = self.changes();
        let under = changes.range(prefix.to_owned()..).take_while(|(key, _)| key.starts_with(prefix));
        let mut all: BTreeMap<String, ListedObject> = listed.into_iter().map(|object| (object.key.clone(), object)).collect();
        for (key, object) in under.filter(|(key, _)| is_meant(key)) {
            match object {
                Some(object) => all.insert(
                    key.clone(),
                    ListedObject { key: key.clone(), etag: object.etag.clone(), written_at: Instant::EPOCH },
                ),
                None => all.remove(key),
            };
        }
        all.into_values().collect()
    }

    /// Stores `new` under `key`, or deletes the key for `None`, and fails if `when` does not hold. Only an earlier change can
    /// break a condition, because the caller has just read what the bucket has.
    fn change(&self, operation: &'static str, key: &str, new: Option<Object>, when: &When) -> Result<(), BucketError> {
        let mut changes = self.changes();
        let holds = changes.get(key).is_none_or(|old| match when {
            When::Absent => old.is_none(),
            When::Unchanged(etag) => old.as_ref().is_some_and(|old| old.etag == *etag),
            When::Always => true,
        });
        if !holds {
            return Err(BucketErrorKind::Precondition.error(operation, key, "PreconditionFailed", "another plan has changed it"));
        }
        changes.insert(key.to_owned(), new);
        Ok(())
    }
}

/// Returns the object that this write would store, with an ETag made from its body. S3 has no such ETag, so a warm container
/// never takes what it remembers of this object for a real one.
fn object(Put { body, metadata, .. }: Put) -> Object {
    Object { etag: format!("\"assumed-{}\"", digest(&body)), body, metadata, date: None, last_modified: None, kms_key: None }
}

#[async_trait]
impl<B: Bucket + ?Sized> Bucket for Overlay<B> {
    fn name(&self) -> &str {
        self.bucket.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        let changed = self.changes().get(key).cloned();
        match changed {
            Some(object) => Ok(object),
            None => self.bucket.get(key).await,
        }
    }

    /// Reads a piece from the real bucket, without the changes. Only a state that Ebb cannot parse is read in pieces, and such a
    /// state has no plan.
    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.bucket.get_piece(key, first, length).await
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        let new = object(put);
        let etag = new.etag.clone();
        self.change("PutObject", key, Some(new), &when).map(|()| etag)
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        self.change("DeleteObject", key, None, &when)
    }

    /// Returns a page of the real listing with the changes applied. Each change is on the page to which its key belongs, because
    /// readers rely on the order of the keys.
    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        let from: Position = next.and_then(|next| serde_json::from_str(next).ok()).unwrap_or_default();
        let mut listed = self.bucket.list(prefix, from.token.as_deref(), limit).await?;
        let next = listed.next.take();
        let last_key = listed.keys.last().unwrap_or(&from.last_key).clone();
        let is_on_page = |key: &String| *key > from.last_key && (next.is_none() || *key <= last_key);
        let page = self.with_changes(listed.into_objects().collect(), prefix, is_on_page);
        let next = next.map(|token| serde_json::json!(Position { token: Some(token), last_key }).to_string());
        Ok(Listing::new(page, next))
    }

    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        Ok(self.with_changes(self.bucket.list_all(prefix).await?, prefix, |_| true))
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.bucket.top_folders().await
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
        Ok(versions.to_vec())
    }

    async fn presign_put(&self, key: &str, _: Duration) -> Result<String, BucketError> {
        Err(BucketErrorKind::Denied.error("PutObject", key, "AccessDenied", "a dry run lets no one write"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Fixture;

    #[tokio::test(start_paused = true)]
    async fn a_listing_has_each_change_once_and_in_order() {
        let fixture = Fixture::new();
        for key in ["m/b", "m/d", "m/f", "m/h"] {
            fixture.put(key, "{}");
        }
        let overlay = Overlay::new(fixture.bucket.clone());
        for key in ["m/a", "m/e", "m/f", "m/z", "other"] {
            overlay.write(key, Vec::new(), None);
        }
        overlay.remove("m/d");
        let first = overlay.list("m/", None, 2).await.unwrap();
        let second = overlay.list("m/", first.next.as_deref(), 5).await.unwrap();
        assert_eq!([first.keys, second.keys], [vec!["m/a", "m/b"], vec!["m/e", "m/f", "m/h", "m/z"]]);
    }
}
