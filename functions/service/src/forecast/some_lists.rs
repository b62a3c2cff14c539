//! Hides the lists of other stacks from a forecast, so that it costs the same among any number of them.
//!
//! Other lists take the room that a limit leaves, and can need a leftover. Both only put a delete off, so a date without them is
//! the earliest. They can bring a delete about in one way: they show that a use has ended (`needs::ended_uses`).

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use ebb_engine::migrate;
use ebb_engine::stored::mark::Holder;
use ebb_model::{Bucket, BucketError, Listing, Object};

/// It has the lists of all prefixes.
pub(super) const FOLDER: &str = "ebb/leftovers/";

pub(super) struct SomeLists {
    keys: BTreeSet<String>,
    has_met_a_use: AtomicBool,
}

impl SomeLists {
    pub(super) fn with_keys(keys: BTreeSet<String>) -> Self {
        SomeLists { keys, has_met_a_use: AtomicBool::new(false) }
    }

    /// A page of these lists. `prefix` is in [`FOLDER`].
    pub(super) async fn list(
        &self,
        bucket: &dyn Bucket,
        prefix: &str,
        next: Option<&str>,
        limit: usize,
    ) -> Result<Listing, BucketError> {
        let mut page = bucket.list(&self.common_start(), next, limit).await?;
        let next = page.next.take();
        let shown = page.into_objects().filter(|object| object.key.starts_with(prefix) && self.keys.contains(&object.key));
        Ok(Listing::new(shown, next))
    }

    /// Notes whether the object is a mark with an entry that is only for a use. It takes every object that the forecast reads.
    pub(super) fn notice(&self, key: &str, object: &Object) {
        if migrate::mark(key, &object.body).is_ok_and(|mark| mark.holders.iter().any(Holder::is_only_for_use)) {
            self.has_met_a_use.store(true, Ordering::Relaxed);
        }
    }

    /// Says whether the forecast has read a mark of a use, which a hidden list may show to have ended.
    pub(super) fn has_met_a_use(&self) -> bool {
        self.has_met_a_use.load(Ordering::Relaxed)
    }

    /// Returns the longest prefix that the keys of the lists share, or `FOLDER` if there are none.
    fn common_start(&self) -> String {
        let (Some(first), Some(last)) = (self.keys.first(), self.keys.last()) else { return FOLDER.to_owned() };
        first.chars().zip(last.chars()).take_while(|(one, other)| one == other).map(|(one, _)| one).collect()
    }
}
