//! Adds what the rollback journals record to the states of a survey, and names what the run will not delete of it.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::Result;
use ebb_core::base::text;
use ebb_core::cdkd::state::Doubtful;
use ebb_store::state_file::StateFile;
use ebb_store::unfinished::Unfinished;

#[derive(Debug, Default)]
pub(crate) struct Journals {
    with_creates: BTreeSet<String>,
    /// The warning for each stack whose journal Ebb cannot read.
    unread: BTreeMap<String, String>,
}

impl Journals {
    /// The state with the resources of its journal. Refuses a stack with something that only cdkd can finish.
    pub(crate) fn add(&mut self, unfinished: &Unfinished, file: StateFile) -> Result<StateFile> {
        unfinished.refuse(&file.key, &file.doc)?;
        if unfinished.has_creates() {
            self.with_creates.insert(file.key.stack.clone());
        }
        self.unread.extend(unfinished.warning(&file.key).map(|warning| (file.key.stack.clone(), warning)));
        Ok(unfinished.add_journal(file))
    }

    /// Those of the stacks in `files` whose journals the run has to keep up to date.
    pub(crate) fn with_creates(&self, files: &BTreeMap<String, StateFile>) -> BTreeSet<String> {
        files.keys().filter(|stack| self.with_creates.contains(*stack)).cloned().collect()
    }

    pub(crate) fn warnings(&self, files: &BTreeMap<String, StateFile>) -> Vec<String> {
        let mut warnings = Vec::new();
        for (stack, file) in files {
            warnings.extend(self.unread.get(stack).cloned());
            warnings.extend(file.doc.doubtful().map(|Doubtful { row, why }| {
                let (name, id) = (row.template_id(), text::brief(row.physical_id.as_deref().unwrap_or_default(), 150));
                text::display(&format!("Ebb does not delete {} {id} ({stack}/{name}): {why}", row.shown_type()))
            }));
        }
        warnings
    }
}
