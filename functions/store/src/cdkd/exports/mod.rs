//! cdkd's exports index, which lists the exports of all stacks in a region. When a stack is deleted, Ebb removes its entries and
//! changes nothing else. A failure is only a warning, because cdkd rebuilds the index when it needs it.

use ebb_model::cdkd::state::exports_index::without_stack;
use ebb_model::{Bucket, Clock, Instant, StackKey, text};

use crate::bucket::if_unchanged::{ChangeError, Edit, TRIES, Update};
use crate::{at_once, keys_under};

/// The indexes that may list exports of a stack. cdkd writes them into the index of the region in which its command runs, which can
/// differ from the stack's region.
pub(crate) struct Indexes {
    keys: Vec<String>,
    warning: Option<String>,
}

impl Indexes {
    /// Reads all indexes, and keeps those that list the stack or cannot be read. Changes nothing.
    pub(crate) async fn read(bucket: &dyn Bucket, key: &StackKey) -> Self {
        let (mut keys, warning) = match keys_under(bucket, &key.exports_folder()).await {
            Ok(keys) => (keys, None),
            Err(error) => {
                (vec![key.exports_index()], Some(text::display(&format!("the exports indexes were not listed: {error}"))))
            }
        };
        keys.retain(|index| index.ends_with("/exports.json"));
        let reads: Vec<_> = keys.iter().map(|index| bucket.get(index)).collect();
        let mut read = at_once(reads).await.into_iter();
        keys.retain(
            |_| !matches!(read.next(), Some(Ok(Some(index))) if without_stack(&index.body, key, Instant::EPOCH) == Ok(None)),
        );
        Indexes { keys, warning }
    }

    /// Removes the stack's exports from them. Returns warnings.
    pub(crate) async fn remove_exports(self, bucket: &dyn Bucket, key: &StackKey, clock: &dyn Clock) -> Vec<String> {
        let removals: Vec<_> = self.keys.iter().map(|index| remove_from(bucket, index, key, clock)).collect();
        let warn = |index, why| text::display(&format!("the stack's entries stay in the exports index {index}: {why}"));
        let results = self.keys.iter().zip(at_once(removals).await);
        results.filter_map(|(index, removed)| Some(warn(index, removed.err()?))).chain(self.warning).collect()
    }
}

/// Removes the stack's entries from one index. The error is the text of a warning.
async fn remove_from(bucket: &dyn Bucket, index: &str, key: &StackKey, clock: &dyn Clock) -> Result<(), String> {
    let edit = |body: Option<&[u8]>| match body.map(|body| without_stack(body, key, clock.now())) {
        // cdkd rebuilds a missing index from the states when it needs it.
        None | Some(Ok(None)) => (Edit::Leave, Ok(())),
        Some(Ok(Some(body))) => (Edit::Write(body.into()), Ok(())),
        Some(Err(why)) => (Edit::Leave, Err(why.to_owned())),
    };
    match Update::new(bucket, clock, index).run(edit).await {
        Ok(removed) => removed,
        Err(ChangeError::Changed) => Err(format!("other writers changed it {TRIES} times in the meantime")),
        Err(ChangeError::Failed(error)) => Err(error.to_string()),
    }
}

#[cfg(test)]
mod tests;
