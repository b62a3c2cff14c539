//! Makes sure that a *bound* run, whose request names a dry run in `plan`, deletes no more than that plan showed. Before the
//! first delete, a run that would delete more is refused. After it, such a resource stays in the state.
//!
//! For example, the plan retains a table because another stack uses it. If that stack is deleted before the run, the run is
//! refused. If it is deleted during the run, the table stays in the state.

use ebb_model::request::short_id;
use ebb_model::{Code, Reason, Run, text};

use super::blocking::BlockingState;
use super::plan_state::PlanState;
use super::{blocked, foresight, frontier};
use crate::delete::can_be_protected;
use crate::plan::binding::refuse_for;
use crate::stored::record::foreseen::{Beyond, Effect};
use crate::{ResourceRecord, RunRecord, Status, TaskOutcome, TaskResult};

/// Whether a resource of a bound run gets the check of a dry run, because only AWS can tell whether the plan allows its delete.
pub(super) fn is_checked(record: &RunRecord, row: &ResourceRecord) -> bool {
    let may_unprotect = || record.run.options.remove_protection && ebb_catalog::has_preflight(&row.resource_type);
    let may_be_in_force = ebb_catalog::is_account_setting(&row.resource_type);
    record
        .binding()
        .is_some_and(|binding| may_be_in_force || binding.is_redeployed || row.foreseen.beyond.is_some() || may_unprotect())
}

/// Whether the delete must leave a protection on in spite of `removeProtection`. Someone may set one after the last check.
pub(super) fn protection_stays(record: &RunRecord, row: &ResourceRecord) -> bool {
    let may_unprotect = record.run.options.remove_protection && can_be_protected(&row.resource_type);
    may_unprotect && record.binding().is_some() && !row.foreseen.effects.contains(&Effect::Unprotected)
}

/// Notes that a check has found a protection which `removeProtection` would switch off, or a setting of the account that is in force.
pub(super) fn note_protection(state: &mut PlanState<'_>, node: usize, result: &TaskResult) {
    if !matches!(result.outcome, TaskOutcome::Checked(_)) {
        return;
    }
    let is_bound = state.record.binding().is_some();
    let effect = match result.reason.as_ref().and_then(Reason::code) {
        Some(Code::Protected) => Effect::Unprotected,
        Some(Code::Shared) => Effect::SettingRemoved,
        _ => return,
    };
    let Some(row) = state.row_mut(node) else { return };
    if row.foreseen.effects.insert(effect.clone()) && is_bound {
        row.foreseen.beyond.get_or_insert(Beyond::Effect(effect));
    }
}

/// Refuses a bound run if its checks have found a resource that was created again after the plan.
/// After the checks, and before their refusal: a resource that a later deployment has made again needs a new plan, and no
/// `confirmResources`. What the checks of a dry run have found ends as in a dry run.
pub(super) fn judge_checks(state: &mut PlanState<'_>) {
    let Some(is_redeployed) = state.record.binding().map(|binding| binding.is_redeployed) else { return };
    let is_replaced = |row: &ResourceRecord| {
        let is_newer = row.guard().is_some_and(|(code, _)| code == Code::CreatedAgain);
        is_redeployed && is_newer && row.foreseen.beyond != Some(Beyond::Stays)
    };
    let named = |(node, row): (usize, &ResourceRecord)| {
        words(&state.record.run, state.id(node), row, row.foreseen.beyond.as_ref().unwrap_or(&Beyond::Replaced))
    };
    let replaced: Vec<String> = state.rows().filter(|(_, row)| is_replaced(row)).map(named).collect();
    refuse_for(state.record, &replaced);
    foresight::settle_compared(state);
}

/// Refuses a run that would delete what its plan does not allow.
pub(super) fn refuse_more(state: &mut PlanState<'_>) {
    if state.record.binding().is_none() || state.record.run_error.is_some() {
        return;
    }
    let (run, left) = (&state.record.run, foresight::left_at_the_end(state));
    let goes = |node: usize, row: &ResourceRecord| row.would_be_deleted() && !left.contains_key(state.id(node));
    let beyond = state.rows().filter(|&(node, row)| goes(node, row));
    let more: Vec<String> =
        beyond.filter_map(|(node, row)| Some(words(run, state.id(node), row, row.foreseen.beyond.as_ref()?))).collect();
    refuse_for(state.record, &more);
}

/// Says whether the run may delete this log group: it is bound to no plan, or its plan deletes the group, too.
pub(super) fn allows_log_delete(record: &RunRecord, task_id: &str) -> bool {
    record.binding().is_none_or(|binding| binding.log_groups.contains(task_id))
}

/// Settles what needs no call, and returns the resources whose deletes can begin.
pub(super) fn ready_within_plan(state: &mut PlanState<'_>) -> (Vec<BlockingState>, Vec<usize>) {
    loop {
        let blocking_states = blocked::settle(state, true);
        let ready = frontier::ready(state, &blocking_states);
        if ready.iter().filter(|&&node| holds(state, node)).count() == 0 {
            return (blocking_states, ready);
        }
    }
}

/// Leaves a resource in the state if the plan does not allow its delete, which is about to begin. Returns whether it does.
pub(super) fn holds(state: &mut PlanState<'_>, node: usize) -> bool {
    let Some(why) = state.row(node).and_then(|row| row.foreseen.beyond.as_ref()).map(Beyond::refusal) else { return false };
    state.settle(node, Status::Blocked, Code::NotInPlan, why);
    true
}

/// Names a resource with its construct path, and says why its delete is beyond the plan.
fn words(run: &Run, id: &str, row: &ResourceRecord, beyond: &Beyond) -> String {
    let path = row.construct_path.as_deref().map_or_else(String::new, |path| format!(" ({})", text::brief(path, 100)));
    format!("{}{path} {}", text::brief(short_id(&run.stack, id), 100), beyond.words())
}
