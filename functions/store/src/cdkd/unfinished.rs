//! Reads what a deployment or `cdkd refactor` has not finished. `ebb_model::cdkd::unfinished` has the refusals.

use ebb_model::cdkd::state::Journal;
use ebb_model::cdkd::unfinished;
use ebb_model::{Bucket, Object, Result, RunError, StackKey, StateDoc, text};
use futures::future::try_join;

use crate::cdkd::state_file::StateFile;

/// The moves of `cdkd refactor` and the rollback journal of a stack.
#[derive(Debug)]
pub struct Unfinished {
    moves: Option<Object>,
    journal: Option<Journal>,
    has_journal: bool,
}

impl Unfinished {
    /// Reads the stack's pending moves and its rollback journal. Either can be missing.
    pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Self> {
        let (moves, journal) = (key.pending_moves(), key.rollback_journal());
        let (moves, journal) = try_join(bucket.get(&moves), bucket.get(&journal)).await.map_err(RunError::from)?;
        Ok(Unfinished { moves, has_journal: journal.is_some(), journal: journal.and_then(|object| Journal::parse(&object.body)) })
    }

    /// Refuses the stack if there is something that only cdkd can finish.
    pub fn refuse(&self, key: &StackKey, state: &StateDoc) -> Result<()> {
        unfinished::refuse(key, state, self.moves.as_ref().map(|object| &object.body[..]), None)
    }

    /// The state with the resources that only the journal records.
    pub fn add_journal(&self, file: StateFile) -> StateFile {
        match &self.journal {
            Some(journal) => StateFile { doc: file.doc.with_journal(journal), ..file },
            None => file,
        }
    }

    pub fn journal(&self) -> Option<&Journal> {
        self.journal.as_ref()
    }

    /// Whether a teardown has to update the journal.
    pub fn has_creates(&self) -> bool {
        self.journal.as_ref().is_some_and(Journal::has_creates)
    }

    /// Returns a warning if there is a journal that Ebb cannot read, because it may record more than Ebb knows.
    pub fn warning(&self, key: &StackKey) -> Option<String> {
        let is_unread = self.has_journal && self.journal.as_ref().is_none_or(Journal::is_newer);
        is_unread
            .then(|| text::display(&format!("Ebb cannot read {}, so it deletes nothing that it records", key.rollback_journal())))
    }
}
