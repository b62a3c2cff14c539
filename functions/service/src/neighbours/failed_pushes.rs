//! Reads the failed deployments of a stack that has leftovers. Only the events of a deployment say why it has failed.
//!
//! For example, a push has failed because the leftover table `orders` has its name. The journal names the table, and would so
//! retain it. The event of that create shows that it has made nothing, so the table can still be deleted.

use ebb_engine::stored::list::List;
use ebb_model::cdkd::history::{PastRun, StateNow, TriedCreate};
use ebb_model::cdkd::state::Journal;
use ebb_model::id::execution::is_run_id;
use ebb_model::{Instant, Object, Result, RunError, RunResult, root_of};
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::cdkd::stack_history::Events;
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::try_at_once;

use super::Neighbourhood;

/// cdkd stores the events of no more runs.
const MOST_RUNS: usize = 20;

impl Neighbourhood<'_> {
    /// Restarts the time to undo of what the stack's failed deployments have asked for. Returns their creates that are news.
    pub(crate) async fn note_failed_pushes(self, list: &mut List, states: &AllStates) -> Result<Vec<TriedCreate>> {
        let mut creates = Vec::new();
        for path in states.journals.iter().filter(|path| self.own_stack_at(path).is_some()) {
            if let Some(journal) = self.if_given(path.clone()).await?.and_then(|object| Journal::parse(&object.body)) {
                creates.extend(self.runs_of(&journal).await?.iter().flat_map(PastRun::tried_creates));
            }
        }
        // Today's cdkd refuses a taken name before it calls AWS, and then leaves no journal.
        let root = self.run.key().sibling(root_of(&self.run.stack));
        let has_state = states.states.iter().any(|(prefix, state)| *prefix == root.prefix && state.listed.stack == root.stack);
        if has_state && list.entries.iter().any(|entry| entry.facts.takes_name == Some(true)) {
            let events = Events::read(self.bucket, &root, StateNow::MayExist).await?;
            creates.extend(events.runs.iter().flat_map(PastRun::tried_creates));
        }
        creates.retain(|create| list.note_tried(create));
        Ok(creates)
    }

    /// The journal at `path` without the creates that have failed at a taken name. `None` for that of another stack.
    pub(super) async fn without_collisions(self, path: &str, body: &[u8]) -> Result<Option<Journal>> {
        let Some(stack) = self.own_stack_at(path) else { return Ok(None) };
        let Some(journal) = Journal::parse(body).filter(|journal| !journal.is_newer()) else { return Ok(None) };
        let runs = self.runs_of(&journal).await?;
        Ok(Some(journal.without_refused(|run_id, logical_id| {
            // Once cdkd has deleted the events of an attempt, a later one has to show that the name was taken.
            let is_known = runs.iter().any(|run| run.id == run_id);
            runs.iter()
                .any(|run| (run.id == run_id || !is_known && *run.id > *run_id) && run.has_met_taken_name(&stack, logical_id))
        })))
    }

    /// The stack of the journal at `path`, if that is the run's or nested in it.
    fn own_stack_at(self, path: &str) -> Option<String> {
        let key = from_journal::stack_at(path)?;
        (key.sibling(root_of(&key.stack)) == self.run.key().sibling(root_of(&self.run.stack))).then_some(key.stack)
    }

    /// Reads the events of the deployments that the journal names, at most `MOST_RUNS`. Missing or denied ones are left out.
    async fn runs_of(self, journal: &Journal) -> Result<Vec<PastRun>> {
        let root = self.run.key().sibling(root_of(&self.run.stack));
        let ids: Vec<&str> = journal.run_ids().filter(|id| is_run_id(id)).take(MOST_RUNS).collect();
        let reads: Vec<_> = ids.iter().map(|id| self.if_given(root.events(id))).collect();
        let mut runs = Vec::new();
        for (id, object) in ids.iter().zip(try_at_once(reads).await?) {
            runs.extend(object.map(|object| PastRun::parse(id, Instant::EPOCH, &object.body)));
        }
        Ok(runs)
    }

    /// Reads an object, or returns `None` if it is missing or the bucket refuses it. It is an error only if another try can help.
    async fn if_given(self, path: String) -> Result<Option<Object>> {
        match self.bucket.get(&path).await.map_err(RunError::from) {
            Err(passing) if passing.run_result == RunResult::Error => Err(passing),
            read => Ok(read.ok().flatten()),
        }
    }
}
