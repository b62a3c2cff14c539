//! Makes the plan of a run: takes the results of a wave and returns the next wave. The planner's function, the simulation and the
//! benchmarks use the same code, which does no I/O.
//!
//! Take a function that has a role and uses a table. The first wave only checks the table for deletion protection. The second
//! wave deletes the function. The third deletes the role and the table at the same time, because nothing needs them any more.
//!
//! A plan depends only on the record, the graph, the results and the time. It starts no delete before everything that needs the
//! resource is *settled*: deleted, retained, skipped, failed or blocked. It checks guards before the first delete, and blocks
//! only the resources that a failed one needs.

mod adoption;
mod begin;
mod blocked;
mod blocking;
mod bound;
mod candidates;
mod check_again;
mod cloudformation;
mod contents;
mod databases;
mod existence;
mod foresight;
mod frontier;
mod giving_up;
mod guarded;
mod held_if_retained;
mod helpers;
mod last_call;
mod leftover_fates;
mod log_deletes;
mod parents;
mod plan_state;
mod polling;
mod rate_limit;
mod remnants;
mod results;
mod stale_uses;
mod surroundings;
mod tasks;
mod waiting;
mod warm_up;

#[cfg(test)]
mod tests;

use std::time::Duration;

pub use adoption::{adopted_needs, with_all_survivors};
pub use begin::begin;
pub use cloudformation::note_added_resources;
pub use contents::count_within;
use ebb_model::Instant;
pub use frontier::MAX_TASKS;
pub use leftover_fates::{LeftoverFate, LeftoverFates, leftover_fates};
pub use log_deletes::begins_log_delete;
pub use tasks::{existence_checks, share_reads, tasks};
pub use warm_up::workers_to_warm_up;

use self::plan_state::PlanState;
use crate::leftovers::facts_in_states::note_facts;
pub use crate::retention::among_leftovers::{expect_last_answers, leftovers_that_may_go};
use crate::retention::causes::Answers;
pub use crate::retention::causes::disposition;
pub use crate::retention::causes::key_uses::order_keys;
use crate::retention::{among_leftovers, causes};
use crate::stored::record::PlanNext;
use crate::{CriticalPath, Graph, RunRecord, TaskResult};

/// A Lambda function's timeout plus a margin: how long a call that crashed or was retried may still be running.
pub(crate) const DRAIN: Duration = Duration::from_secs(75);
/// After this many events (estimated), a new segment continues. Step Functions allows 25,000 in the history of an execution.
pub const EVENT_BUDGET: u64 = 15_000;

#[derive(Clone, Copy, Debug)]
pub struct PlanContext {
    pub now: Instant,
    pub segment: u32,
    /// Whether the installation is paused: the run starts nothing and waits, and its lock is still renewed.
    pub paused: bool,
}

/// Makes the next plan of the run. `results` are those of the wave that is in flight.
pub fn advance(
    mut record: RunRecord,
    graph: &Graph,
    critical_path: &CriticalPath,
    results: &[TaskResult],
    context: PlanContext,
) -> RunRecord {
    let asked = record.step;
    record.step += 1;
    let stood_still = context.now - record.at > frontier::FRESH;
    record.at = context.now.max(record.at);
    if stood_still || (context.paused && !record.run.dry_run) {
        record.checks_from = record.at;
    }
    for digests in record.stacks.values_mut() {
        digests.before.clone_from(&digests.after);
    }
    if context.segment != record.segment {
        record.segment = context.segment;
        record.events = 0;
    }
    let results = &check_again::after_list_errors(&record, results);
    let has_answers = candidates::apply(&mut record, graph, asked, results);
    let mut resources = std::mem::take(&mut record.resources);
    let mut state = PlanState::new(&mut record, &mut resources, graph, critical_path);
    let in_progress = results::apply(&mut state, asked, results);
    blocked::deadlines(&mut state, in_progress);
    existence::apply(&mut state, asked, results);
    let answers = results.iter().filter(|result| result.step == asked).collect();
    let has_retained = causes::apply_answers(&mut state, Answers { results: answers, are_about_orphans: has_answers });
    let questions = existence::ask(&mut state, context).or_else(|| candidates::ask(state.record, context));
    let answer = questions.unwrap_or_else(|| {
        among_leftovers::settle(&mut state);
        blocked::settle(&mut state, false);
        match state.record.run_error {
            Some(_) => frontier::end(&mut state, context),
            None => frontier::choose(&mut state, context),
        }
    });
    if answer.next == PlanNext::Finish {
        held_if_retained::note(&mut state);
    }
    (record.answer, record.resources) = (answer, resources);
    helpers::end_parts_left_to_wholes(&mut record);
    // Without its facts, no later run could delete what this plan has retained.
    if has_retained || has_answers {
        note_facts(&mut record, graph);
    }
    if record.answer.next == PlanNext::Finish && record.run.options.delete_logs {
        record.answer = log_deletes::advance(&mut record, asked, results, context);
    }
    if record.answer.next == PlanNext::Finish && record.drain_until > record.at {
        record.answer = frontier::wait_until(&record, record.drain_until);
    }
    record.events += frontier::events_of(&record);
    record
}
