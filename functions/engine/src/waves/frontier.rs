//! Chooses what to do next: all deletes that can begin, and all deletes in progress that are due for a poll.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::cdkd::kms::can_encrypt;
use ebb_model::time::rounded_up;
use ebb_model::{Code, DeleteError, Instant, Preflight, Run, Scope};

use super::blocking::BlockingState;
use super::plan_state::PlanState;
use super::waiting::Waits;
use super::{EVENT_BUDGET, PlanContext, bound, cloudformation, foresight, helpers, last_call, stale_uses, waiting};
use crate::needs::{Links, asks_for_copies};
use crate::stored::record::{Answer, PlanNext};
use crate::{Graph, ResourceRecord, RunRecord, Status};

/// The largest wave: a hundred items and their results fit a state's payload.
pub const MAX_TASKS: usize = 100;
/// How many of them take as much room as the longest `retainResources` and `confirmResources`, which are in the same payload.
const ROOM_FOR_IDS: usize = 3;
/// The same for the longest `afterPlans`.
const ROOM_FOR_PLANS: usize = 8;
/// Polls that fall this close together share a wave.
const TOGETHER: Duration = Duration::from_millis(500);
/// The longest single wait. After it, the planner reads the lock.
const MAX_WAIT: Duration = Duration::from_mins(2);
/// How old a preflight check may be when the delete begins.
pub(super) const FRESH: Duration = Duration::from_mins(5);
const PAUSED_WAIT: u64 = 60;

/// How many events the history gets for a plan, for a wave, for each task of the wave, and for a wait.
const PLAN_EVENTS: u64 = 8;
const WAVE_EVENTS: u64 = 5;
const TASK_EVENTS: u64 = 9;
const WAIT_EVENTS: u64 = 2;

/// Chooses what to do now and records it.
pub(super) fn choose(state: &mut PlanState<'_>, context: PlanContext) -> Answer {
    let answer = |next, seconds| Answer { next, seconds };
    let dry_run = state.record.run.dry_run;
    let has_begun =
        state.has_deleted || state.rows().any(|(_, row)| row.delete.started_at.is_set() || row.status == Status::Deleted);
    // After the first delete, each task makes its own check.
    let mut tasks = if has_begun { Vec::new() } else { without_preflight(state) };
    let is_preflight = !tasks.is_empty();
    let (mut next_start, mut waits) = (None, Waits::new());
    if !is_preflight {
        if !has_begun && unchecked(state).next().is_some() {
            return idle(state, None);
        }
        if !has_begun && let Some(refusal) = cloudformation::refusal(state) {
            state.record.run_error = Some(refusal);
            return answer(PlanNext::Finish, 0);
        }
        if !has_begun && let Some(answer) = confirm_uses(state, context) {
            return answer;
        }
        if !has_begun {
            foresight::settle_elsewhere(state);
            bound::judge_checks(state);
            if state.record.run.is_own_plan {
                foresight::settle_compared(state);
            }
            foresight::settle_compared_for_holders(state);
        }
        if dry_run {
            foresight::forecast(state);
            bound::refuse_more(state);
            return answer(PlanNext::Finish, 0);
        }
        if state.record.run_error.is_none() {
            guard(state, has_begun);
        }
        if !has_begun {
            bound::refuse_more(state);
        }
        if state.record.run_error.is_some() {
            return answer(PlanNext::Finish, 0);
        }
        let (blocking_states, mut ready) = bound::ready_within_plan(state);
        state.critical_path.sort(&mut ready);
        next_start = super::rate_limit::hold_back(state, &mut ready);
        waits = waiting::waits(state, &ready, &blocking_states, next_start);
        tasks = Vec::from_iter(BTreeSet::from_iter(due(state).into_iter().chain(ready).chain(waits.keys().copied())));
        let is_last = tasks.is_empty() && next_start.is_none() && !state.rows().any(|(_, row)| row.is_polled());
        if is_last && last_call::decide(state) {
            return choose(state, context);
        }
        if is_last && super::giving_up::give_up(state, &blocking_states) {
            return wait_until(state.record, state.record.at + Duration::from_millis(1));
        }
    }
    if tasks.is_empty() {
        return idle(state, next_start);
    }
    start(state, context, tasks, is_preflight, &waits)
}

/// Asks again about uses that would refuse the stack, or returns `None` if there are none to confirm.
/// One wait, and then the checks of [`stale_uses`]. The record still has the answer of the plan before.
fn confirm_uses(state: &mut PlanState<'_>, context: PlanContext) -> Option<Answer> {
    let nodes = stale_uses::to_confirm(state);
    let due_at = nodes.iter().filter_map(|&node| Some(state.row(node)?.delete.next_poll_at)).max()?;
    if state.record.at < due_at && state.record.answer.next != PlanNext::Wait {
        return Some(wait_until(state.record, due_at));
    }
    Some(start(state, context, nodes, true, &Waits::new()))
}

/// Ends a run that has an error. Before that, workers switch the deletion protections on again that this run has switched off,
/// unless AWS has accepted the delete.
pub(super) fn end(state: &mut PlanState<'_>, context: PlanContext) -> Answer {
    last_call::give_up(state);
    let at = state.record.at;
    let is_off =
        |row: &ResourceRecord| row.delete.callback_context.has_to_undo() && row.delete.callback_context.requested_at.is_none();
    let off: Vec<usize> = state.with_status(Status::InProgress).filter(|(_, row)| is_off(row)).map(|(n, _)| n).collect();
    for &node in &off {
        if let Some(row) = state.row_mut(node).filter(|row| row.delete.callback_context.failure.is_none()) {
            row.delete.callback_context.fail(DeleteError::fatal(Code::Blocked, "the run ended before AWS accepted the delete"));
            row.delete.next_poll_at = at;
        }
    }
    let next_poll = off.iter().filter_map(|&node| Some(state.row(node)?.delete.next_poll_at)).min();
    match next_poll {
        None => Answer { next: PlanNext::Finish, seconds: 0 },
        Some(until) if until > at + TOGETHER => wait_until(state.record, until),
        Some(_) => start(state, context, off, false, &Waits::new()),
    }
}

/// The largest wave of this run.
pub(super) fn max_tasks(run: &Run) -> usize {
    let most = if run.after_plans.is_empty() { MAX_TASKS } else { MAX_TASKS - ROOM_FOR_PLANS };
    if [&run.retain_resources, &run.confirm_resources, &run.goes_with].iter().all(|ids| ids.is_empty()) {
        most
    } else {
        most - ROOM_FOR_IDS
    }
}

/// Starts a wave, unless the installation is paused or the history is full. `waits` says how long workers may wait for their
/// deletes.
fn start(state: &mut PlanState<'_>, context: PlanContext, mut tasks: Vec<usize>, is_preflight: bool, waits: &Waits) -> Answer {
    let answer = |next, seconds| Answer { next, seconds };
    if let Some(later) = not_now(state.record, context, tasks.len().min(max_tasks(&state.record.run))) {
        return later;
    }
    state.critical_path.sort(&mut tasks);
    tasks.truncate(max_tasks(&state.record.run));
    state.record.wave += 1;
    let (at, wave) = (state.record.at, state.record.wave);
    for node in tasks {
        if !is_preflight && state.row(node).is_some_and(|row| !row.delete.started_at.is_set()) {
            let by = state.last_before(node);
            state.waited_for(node, by);
        }
        if let Some(resource) = state.row_mut(node) {
            resource.check.is_in_flight = is_preflight;
            resource.delete.max_wait = waits.get(&node).copied().unwrap_or_default();
            if !resource.delete.started_at.is_set() {
                resource.delete.started_at = at;
                resource.delete.wave = wave;
            }
        }
        state.set(node, Status::InFlight);
    }
    answer(PlanNext::Wave, 0)
}

/// Returns what comes instead of a wave while the installation is paused or the history is full, or `None` if the wave can start.
/// A pause does not stop a dry run.
pub(super) fn not_now(record: &RunRecord, context: PlanContext, tasks: usize) -> Option<Answer> {
    if context.paused && !record.run.dry_run {
        return Some(budget(record, 0).unwrap_or(Answer { next: PlanNext::Wait, seconds: PAUSED_WAIT }));
    }
    budget(record, tasks)
}

/// Returns the answer to continue in a new segment if a wave of `tasks` would exceed the history's budget, or else `None`.
fn budget(record: &RunRecord, tasks: usize) -> Option<Answer> {
    let next = PLAN_EVENTS + WAIT_EVENTS + WAVE_EVENTS + TASK_EVENTS * tasks as u64;
    (record.events + next > EVENT_BUDGET).then_some(Answer { next: PlanNext::Again, seconds: 0 })
}

/// How many events the last answer adds to the segment's history.
pub(super) fn events_of(record: &RunRecord) -> u64 {
    let rows = record.resources.values().chain(record.traces.log_deletes.values());
    let in_flight = || (rows.filter(|r| r.is_in_wave()).count() + super::candidates::in_flight(record).len()) as u64;
    PLAN_EVENTS
        + match record.answer.next {
            PlanNext::Wave => WAVE_EVENTS + TASK_EVENTS * in_flight(),
            PlanNext::Wait => WAIT_EVENTS,
            PlanNext::Again | PlanNext::Finish | PlanNext::Stop => 0,
        }
}

/// Resources that may be protected or hold data and need a preflight check now. All checks come before the first delete.
fn without_preflight(state: &PlanState<'_>) -> Vec<usize> {
    let record = &*state.record;
    let is_due = |row: &ResourceRecord| match row.check.result {
        None => true,
        Some(Preflight::Unknown { .. }) => row.delete.next_poll_at <= record.at + TOGETHER,
        // Some results come from the state, not from AWS, and do not need a new check.
        Some(_) => row.check.checked_at.is_set() && row.check.checked_at < record.checks_from,
    };
    let asker = cloudformation::about_stack(record, state.graph, &state.links, |n| state.row(n)).map(|(node, _)| node);
    let is_needed = |n: usize, row| {
        // Ebb deletes a shared resource only if the other stack gives it up, and that delete makes its own check. But the marks for
        // its copies have to be written before, and only this check asks what a key encrypts.
        let is_own = !state.is_shared(n);
        is_own && (has_preflight(record, row) || helpers::empties_what_stays(state, n) || cloudformation::needs_check(state, n))
            || asks_for_keys(record, state.graph, &state.links, n)
            || asker == Some(n)
    };
    state.with_status(Status::Waiting).filter(|&(n, row)| is_due(row) && is_needed(n, row)).map(|(n, _)| n).collect()
}

/// Whether its check asks what still needs a key.
pub(super) fn asks_for_keys(record: &RunRecord, graph: &Graph, links: &Links<'_>, node: usize) -> bool {
    asks_for_copies(record, links, node) || can_encrypt(&graph.nodes()[node].row)
}

/// Whether the resource may have a guard that the request does not override. A dry run also checks what a delete would compare.
pub(super) fn has_preflight(record: &RunRecord, row: &ResourceRecord) -> bool {
    let run = &record.run;
    // Someone may have adopted any leftover.
    if run.scope() == Scope::Leftovers || row.check.needs_proof {
        return true;
    }
    let is_thorough = run.checks_as_plan() || bound::is_checked(record, row);
    if is_thorough
        && (row.is_remnant
            || ebb_catalog::is_account_setting(&row.resource_type)
            || row.foreseen.has_mask
            || record.deployed_at.is_set() && ebb_catalog::is_compared(&row.resource_type))
    {
        return true;
    }
    // No option overrides the protect tag that a container may have in AWS.
    let is_container =
        ebb_catalog::containers::for_resource(&row.resource_type, &row.physical_id, run.options.delete_data).is_some();
    let may_have_archive = ebb_catalog::containers::may_have_archive(&row.resource_type, &row.physical_id);
    if is_container || may_have_archive || ebb_catalog::has_blockers(&row.resource_type) {
        return true;
    }
    let all = is_thorough || !(run.options.remove_protection && run.options.delete_data);
    ebb_catalog::has_preflight(&row.resource_type) && (all || ebb_catalog::is_always_checked(&row.resource_type))
}

/// Whether a recent preflight check found nothing that refuses the delete.
pub(super) fn is_checked(record: &RunRecord, row: &ResourceRecord) -> bool {
    row.check.result == Some(Preflight::Clear)
        && row.check.checked_at >= record.checks_from
        && record.at <= row.check.checked_at + FRESH
}

/// Whether a delete has to check the guards before it begins: they may have changed since the last check.
pub(super) fn needs_check(record: &RunRecord, row: &ResourceRecord) -> bool {
    // The delete itself asks for blockers.
    let has_guard = ebb_catalog::has_preflight(&row.resource_type) || row.check.needs_proof;
    has_guard && !is_checked(record, row) && row.delete.callback_context.is_empty() && has_preflight(record, row)
}

/// Resources whose preflight check has no result yet.
fn unchecked<'a>(state: &'a PlanState<'_>) -> impl Iterator<Item = &'a ResourceRecord> {
    state.with_status(Status::Waiting).map(|(_, row)| row).filter(|row| row.is_unchecked())
}

/// Handles all guards at once: before the first delete the run refuses and names them, or skips these resources and those that
/// they need. After the first delete, it can only skip them.
pub(super) fn guard(state: &mut PlanState<'_>, has_begun: bool) {
    let told =
        |reason: Code, message: &str| if reason == Code::Guarded { message.to_owned() } else { format!("{message} ({reason})") };
    let guard_of = |&n: &usize| state.row(n)?.guard().map(|(reason, message)| (n, told(reason, message)));
    let guarded: Vec<(usize, String)> = state.graph.by_id().iter().filter_map(guard_of).collect();
    if guarded.is_empty() {
        return;
    }
    if has_begun || state.record.run.options.skip_guarded {
        for (node, message) in guarded {
            state.settle(node, Status::Skipped, Code::Guarded, message);
        }
        return;
    }
    state.record.run_error = Some(super::guarded::refusal(state));
}

/// The resources whose delete can begin: everything that needs them is settled, and so is what they await.
pub(super) fn ready(state: &PlanState<'_>, blocking_states: &[BlockingState]) -> Vec<usize> {
    let graph = state.graph;
    let is_due = |row: &ResourceRecord| !row.is_unchecked() || row.delete.next_poll_at <= state.record.at + TOGETHER;
    let waiting = state.with_status(Status::Waiting).filter(|&(n, row)| !graph.nodes()[n].row.is_nested_stack() && is_due(row));
    let waiting = waiting.filter(|(_, row)| !row.delete.goes_with_target).map(|(n, _)| n).filter(|&n| !state.is_shared(n));
    // A resource that is blocked does not have the status `Waiting` any more.
    let is_settled = |&other: &usize| state.status(other).is_none_or(|status| status.is_settled());
    let in_use = helpers::used_by_waiting_parts(state);
    let waiting = waiting.filter(|&n| graph.awaits(n).iter().all(is_settled) && !in_use.contains(&n));
    waiting.filter(|n| graph.needed_by(*n).iter().all(|&by| blocking_states[by] != BlockingState::Open)).collect()
}

/// Returns the deletes in progress whose next poll is due, or less than `TOGETHER` away.
fn due(state: &PlanState<'_>) -> Vec<usize> {
    let is_due = |r: &ResourceRecord| r.delete.next_poll_at <= state.record.at + TOGETHER;
    state.rows().filter(|(_, r)| r.is_polled() && is_due(r)).map(|(n, _)| n).collect()
}

/// What to do without a task: wait for the next poll or for `next_start`, when a rate limit lets a delete begin, or finish.
fn idle(state: &PlanState<'_>, next_start: Option<Instant>) -> Answer {
    let in_progress = state.rows().map(|(_, row)| row).filter(|row| row.is_polled());
    let next_poll = in_progress.chain(unchecked(state)).map(|row| row.delete.next_poll_at).min();
    match next_poll.into_iter().chain(next_start).min() {
        Some(until) => wait_until(state.record, until),
        None => Answer { next: PlanNext::Finish, seconds: 0 },
    }
}

/// A wait of at most [`MAX_WAIT`], so that the planner reads the lock in between. If the history is full, a new segment.
pub(super) fn wait_until(record: &RunRecord, until: Instant) -> Answer {
    let wait = (until - record.at).clamp(Duration::from_millis(1), MAX_WAIT);
    budget(record, 0).unwrap_or(Answer { next: PlanNext::Wait, seconds: rounded_up(wait, Duration::from_secs(1)) })
}
