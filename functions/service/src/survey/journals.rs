//! Adds what the rollback journals record to the states of a survey, and names what the run will not delete of it.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::graph::Reasons;
use ebb_engine::stored::list::{Entry, Kind};
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::state::{Doubtful, Journal, is_journal_id};
use ebb_model::{Result, RunResult, text};
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::cdkd::unfinished::Unfinished;
use ebb_store::leftovers;
use ebb_store::leftovers::adoptable;

use crate::neighbours::Neighbourhood;

#[derive(Debug, Default)]
pub(crate) struct Journals {
    pub(super) by_stack: BTreeMap<String, Journal>,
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
        self.by_stack.extend(unfinished.journal().map(|journal| (file.key.stack.clone(), journal.clone())));
        self.unread.extend(unfinished.warning(&file.key).map(|warning| (file.key.stack.clone(), warning)));
        Ok(unfinished.add_journal(file))
    }

    /// Those of the stacks in `files` whose journals the run has to update.
    pub(crate) fn with_creates(&self, files: &BTreeMap<String, StateFile>) -> BTreeSet<String> {
        files.keys().filter(|stack| self.with_creates.contains(*stack)).cloned().collect()
    }

    /// Returns warnings about the journals of these stacks that cannot be read, and the doubtful resources that Ebb does not
    /// delete.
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

/// The resources of a journal that a list of leftovers or `retained.json` names, each with the reason. A journal without a state
/// can also be the rest of a teardown that has left these on purpose. The same is true after a teardown has written the empty
/// state.
pub(crate) async fn left_on_purpose(at: Neighbourhood<'_>, root: &StateFile) -> Result<Reasons> {
    let mut spared = Reasons::new();
    if root.doc.ids().len() > 0 || root.doc.resource_count() == 0 {
        return Ok(spared);
    }
    let (lists, file) = tokio::join!(at.index.leftovers.all(at.bucket, &at.run.prefix), adoptable::read(at.bucket, &root.key));
    let (mut lists, file) = (lists?, file?);
    lists.retain(|stack_list| stack_list.stack.region == root.key.region);
    if root.is_of_journal() {
        let own = lists.iter().filter(|stack_list| stack_list.stack.stack == root.key.stack);
        own.map(|stack_list| stack_list.list.clone().map_err(leftovers::unusable)).try_for_each(|list| list.map(drop))?;
        if file.is_none() {
            let message = "cannot be read, and may name resources of the journal: let Ebb read it, repair it or delete it";
            return Err(RunResult::MalformedState.because(text::display(&format!("{} {message}", root.key.retained()))));
        }
    }
    for row in root.doc.rows().filter(|row| is_journal_id(&row.logical_id)) {
        let (resource_type, id) = (&row.resource_type, row.physical_id.as_deref().unwrap_or_default());
        let is_it = |entry: &Entry| {
            matches!(entry.kind, Kind::Retained | Kind::Orphan)
                && entry.resource_type == *resource_type
                && is_same_id(resource_type, &entry.physical_id, id)
        };
        let listed = lists.iter().find(|stack_list| stack_list.list.as_ref().is_ok_and(|list| list.entries.iter().any(is_it)));
        let by_list = listed.map(|stack_list| text::display(&format!("it is a leftover of {}", stack_list.stack.stack)));
        let is_retained = file.as_ref().is_some_and(|file| !file.entries_of(resource_type, id).is_empty());
        let why = by_list.or_else(|| is_retained.then(|| "retained.json names it".to_owned()));
        spared.extend(why.map(|why| (format!("{}/{}", root.key.stack, row.logical_id), why)));
    }
    Ok(spared)
}
