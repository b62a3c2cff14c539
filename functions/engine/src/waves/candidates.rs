//! Asks AWS about the [candidates](ebb_model::cdkd::history). These waves come before the checks of the resources, so a plan shows
//! what stays for a candidate as retained, and nothing checks a delete that will not happen.

use super::existence::answer_of;
use super::{PlanContext, frontier};
use crate::leftovers::Treatment;
use crate::stored::record::{Answer, Candidate, Existence, PlanNext};
use crate::{Graph, RetainedCheck, RunRecord, Task, TaskMode, TaskResult, orphans};

/// Fewer than in other waves, because each task has an ID of up to 1 KiB.
const AT_ONCE: usize = 40;

/// Starts a wave for the candidates that are not asked yet. `None` if there is none.
pub(super) fn ask(record: &mut RunRecord, context: PlanContext) -> Option<Answer> {
    let due = with(record, Existence::NotAsked).count().min(AT_ONCE);
    if due == 0 || record.run_error.is_some() {
        return None;
    }
    if let Some(later) = frontier::not_now(record, context, due) {
        return Some(later);
    }
    record.wave += 1;
    for candidate in record.traces.candidates.iter_mut().filter(|it| it.existence == Some(Existence::NotAsked)).take(due) {
        candidate.existence = Some(Existence::Asked);
    }
    Some(Answer { next: PlanNext::Wave, seconds: 0 })
}

/// Returns a task for each candidate about which the current wave asks.
pub(super) fn in_flight(record: &RunRecord) -> Vec<Task> {
    let mut tasks = Vec::new();
    for candidate in with(record, Existence::Asked) {
        tasks.push(Task {
            id: candidate.name(),
            resource_type: candidate.resource_type.clone(),
            step: record.step,
            mode: TaskMode::CheckRetained(RetainedCheck { marks: Vec::new(), probe: Some(candidate.probe()) }),
            asks_for_copies: ebb_catalog::copies::share_key_with(&candidate.resource_type),
            ..Task::default()
        });
    }
    tasks
}

/// Records the answers of the wave `asked`. Returns whether anything may now stay for a candidate.
pub(super) fn apply(record: &mut RunRecord, graph: &Graph, asked: u64, results: &[TaskResult]) -> bool {
    let has_begun = record.has_begun();
    let mut has_answers = false;
    for mut candidate in std::mem::take(&mut record.traces.candidates) {
        if candidate.existence == Some(Existence::Asked) {
            let name = candidate.name();
            let result = results.iter().find(|result| result.step == asked && result.id == name);
            candidate.existence = Some(answer_of(result));
            candidate.copies = result.and_then(|result| result.other_copies);
            if let Some(period) = candidate.rolled_back_in {
                candidate.is_like_retained = result.and_then(|result| result.created_at).is_some_and(|at| period.has(at));
            }
        }
        let is_open = candidate.existence == Some(Existence::NotAsked);
        if !is_open && !has_begun {
            orphans::note(record, graph, &candidate);
            has_answers = true;
        }
        let is_in_state = record.traces.orphans.iter().any(|orphan| candidate.stands_for(orphan));
        if is_open || is_in_state || candidate.copies.is_some() || candidate.treatment() != Treatment::Forgotten {
            record.traces.candidates.push(candidate);
        }
    }
    has_answers
}

/// Returns the candidates whose question to AWS has this stage or answer.
fn with(record: &RunRecord, existence: Existence) -> impl Iterator<Item = &Candidate> {
    record.traces.candidates.iter().filter(move |candidate| candidate.existence == Some(existence))
}
