//! A first deployment that fails can leave a rollback journal and no state. If the journal names resources, that is a stack with an
//! empty state and the journal's age. Ebb makes this state up when it reads, and writes it only when a teardown has changed something.

use bytes::Bytes;
use ebb_core::cdkd::keys::{StateKey, parse_state_key};
use ebb_core::cdkd::state::Journal;
use ebb_core::stays::neighbours::prefixes::prefix_of;
use ebb_core::{Bucket, BucketError, Layout, StackKey, StateDoc, is_region};

use super::StateFile;

impl StateFile {
    /// Whether no object has this state: the stack has only a rollback journal.
    #[doc(hidden)]
    pub fn is_of_journal(&self) -> bool {
        self.etag.is_empty()
    }
}

/// For a stack without a state.
pub(crate) async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<(StateFile, Journal)>, BucketError> {
    let Some(object) = bucket.get(&key.rollback_journal()).await? else { return Ok(None) };
    let made = || {
        let journal = Journal::parse(&object.body)?;
        let body = Bytes::from(journal.empty_state(key)?);
        let file = StateFile {
            key: key.clone(),
            layout: Layout::Regional,
            etag: String::new(),
            legacy_etag: None,
            deployed_at: object.last_modified,
            before_teardown: None,
            kms_key: object.kms_key.clone(),
            doc: StateDoc::parse(&body, Layout::Regional).ok()?,
            body,
        };
        Some((file, journal))
    };
    Ok(made())
}

/// The stack of which `object` is the journal.
pub(crate) fn stack_of(prefix: &str, object: &str) -> Option<StackKey> {
    match parse_state_key(prefix, &format!("{}/state.json", object.strip_suffix("/rollback-journal.json")?))? {
        StateKey::Regional(stack) if is_region(&stack.region) => Some(StackKey::new(prefix, &stack.stack, &stack.region)),
        _ => None,
    }
}

/// The same under any prefix.
#[doc(hidden)]
pub fn stack_at(object: &str) -> Option<StackKey> {
    stack_of(prefix_of(&format!("{}/state.json", object.strip_suffix("/rollback-journal.json")?))?, object)
}

/// The regions in which the listing `keys` of a stack's folder has only such a journal.
pub async fn regions(bucket: &dyn Bucket, prefix: &str, keys: &[String]) -> Result<Vec<String>, BucketError> {
    Ok(stacks(bucket, prefix, keys).await?.into_iter().map(|key| key.region).collect())
}

/// The stacks of which the listing `keys` has only such a journal.
#[doc(hidden)]
pub async fn stacks(bucket: &dyn Bucket, prefix: &str, keys: &[String]) -> Result<Vec<StackKey>, BucketError> {
    let mut stacks = Vec::new();
    for key in keys.iter().filter_map(|key| stack_of(prefix, key)).filter(|key| !keys.contains(&key.state())) {
        stacks.extend(read(bucket, &key).await?.map(|_| key));
    }
    Ok(stacks)
}
