//! Reads the objects that say what only cdkd can finish. `ebb_core::unfinished` has the rules.

use ebb_core::{Bucket, Object, Result, RunError, StackKey, StateDoc, unfinished};
use futures::future::try_join;

/// The moves of `cdkd refactor` and the rollback journal of a stack.
#[derive(Debug)]
pub struct Unfinished {
    moves: Option<Object>,
    journal: Option<Object>,
}

impl Unfinished {
    pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Self> {
        let (moves, journal) = (key.pending_moves(), key.rollback_journal());
        let read = try_join(bucket.get(&moves), bucket.get(&journal)).await;
        read.map(|(moves, journal)| Unfinished { moves, journal }).map_err(RunError::from)
    }

    /// Refuses the stack if there is something that only cdkd can finish.
    pub fn refuse(&self, key: &StackKey, state: &StateDoc) -> Result<()> {
        let [moves, journal] = [&self.moves, &self.journal].map(|object| object.as_ref().map(|object| &object.body[..]));
        unfinished::refuse(key, state, moves, journal)
    }
}
