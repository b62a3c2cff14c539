//! Asks AWS whether a retained resource still exists, if it would block the deletes of others. That is the first wave of a run.
//!
//! For example, a retained database blocks its subnets, so the stack stays. A person deletes the database by hand. The next run
//! finds it gone, and deletes the subnets.

use ebb_model::Preflight;

use super::plan_state::PlanState;
use super::{PlanContext, frontier};
use crate::retention::write::blocking_survivors::may_be_held;
use crate::stored::record::{Answer, Existence, PlanNext};
use crate::{Status, TaskOutcome, TaskResult};

/// Records the answers of the wave `asked`. Only an answer of AWS makes a resource gone.
pub(super) fn apply(state: &mut PlanState<'_>, asked: u64, results: &[TaskResult]) {
    for node in with(state, Existence::Asked) {
        let id = state.id(node);
        let result = results.iter().find(|result| result.step == asked && result.id == id);
        let mut existence = answer_of(result);
        // Such an entry stands for the snapshots and backups of a candidate that is gone.
        let is_of_copies =
            state.record.traces.listed.entries.get(id).is_some_and(|entry| entry.is_copy() && entry.facts.was_candidate);
        if is_of_copies && result.is_some_and(|result| result.other_copies.is_some()) {
            existence = Existence::Exists;
        }
        if let Some(row) = state.row_mut(node) {
            row.stay.existence = Some(existence);
            if may_be_held(row) {
                row.check.blockers = result.and_then(|result| result.blockers.clone()).unwrap_or_default();
            }
            if existence == Existence::Gone && row.status == Status::Retained {
                (row.delete.already, row.message) = (true, Some("it does not exist any more".into()));
            }
        }
    }
}

/// Reads from a result whether the resource exists. Anything but a clear check, also a missing result, gives `Unknown`.
pub(super) fn answer_of(result: Option<&TaskResult>) -> Existence {
    match result.filter(|result| result.outcome == TaskOutcome::Checked(Preflight::Clear)) {
        Some(result) if result.already => Existence::Gone,
        Some(_) => Existence::Exists,
        None => Existence::Unknown,
    }
}

/// Starts a wave for the resources that are not asked yet. `None` if there is none.
pub(super) fn ask(state: &mut PlanState<'_>, context: PlanContext) -> Option<Answer> {
    let mut due = with(state, Existence::NotAsked);
    due.truncate(frontier::max_tasks(&state.record.run));
    if due.is_empty() || state.record.run_error.is_some() {
        return None;
    }
    if let Some(later) = frontier::not_now(state.record, context, due.len()) {
        return Some(later);
    }
    state.record.wave += 1;
    for node in due {
        if let Some(row) = state.row_mut(node) {
            row.stay.existence = Some(Existence::Asked);
        }
    }
    Some(Answer { next: PlanNext::Wave, seconds: 0 })
}

/// Returns the nodes whose question to AWS has this stage or answer.
fn with(state: &PlanState<'_>, existence: Existence) -> Vec<usize> {
    state.rows().filter(|(_, row)| row.stay.existence == Some(existence)).map(|(node, _)| node).collect()
}
