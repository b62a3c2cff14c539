//! Puts the history of a stack's present life together from all its sources. A teardown and `ebb save` must see the same data.

use std::collections::BTreeMap;

use ebb_model::cdkd::history::{History, StateNow};
use ebb_model::cdkd::state::Journal;
use ebb_model::{Bucket, BucketError, StackKey, StateDoc, root_of};

use super::{Events, Versions, sent_creates};
use crate::try_at_once;

/// Reads the events of the stack's present life, and lists its old versions.
pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<(Events, Versions), BucketError> {
    let (mut events, mut versions) =
        tokio::try_join!(Events::read(bucket, key, StateNow::MayExist), Versions::list(bucket, key))?;
    // A nested stack has only the events of its own teardowns. Those of its deployments are with its outermost stack.
    if root_of(&key.stack) != key.stack {
        let outermost = Events::read(bucket, &key.sibling(root_of(&key.stack)), StateNow::MayExist).await?;
        events.runs.splice(0..0, outermost.runs);
        events.first_run_at = outermost.first_run_at;
        events.gaps.0.extend(outermost.gaps.0);
    }
    versions.forget_earlier_lives(&key.stack, &mut events.runs);
    Ok((events, versions))
}

/// All that a history has besides the events with which it begins.
pub struct Sources<'a> {
    pub key: &'a StackKey,
    pub states: &'a BTreeMap<&'a str, &'a StateDoc>,
    pub journals: &'a BTreeMap<String, Journal>,
    pub versions: &'a mut Versions,
}

impl Sources<'_> {
    /// Adds them to the `history`, in the order that it needs. Returns why old versions may be missing.
    pub async fn add_to(self, history: &mut History, bucket: &dyn Bucket) -> Result<Vec<String>, BucketError> {
        let keys = Vec::from_iter(self.states.keys().map(|stack| self.key.sibling(stack)));
        let ledgers = try_at_once(Vec::from_iter(keys.iter().map(|key| sent_creates(bucket, key))));
        let (gaps, ledgers) = tokio::try_join!(self.versions.add_to(history, bucket), ledgers)?;
        for (stack, journal) in self.journals {
            history.add_journal(stack, journal);
        }
        for (stack, state) in self.states {
            history.add_orphans(stack, state);
        }
        for ((stack, state), creates) in self.states.iter().zip(&ledgers) {
            history.add_ledger(stack, state, creates);
        }
        Ok(gaps.0)
    }
}
