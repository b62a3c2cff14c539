//! Says how a run would end if every delete succeeded. It plays the run on a copy of the record, with the rules of a real one, so
//! that a dry run cannot promise anything else. For example, a plan with `skipGuarded` shows that the subnets of a protected
//! database stay, too.

use std::collections::BTreeMap;

use ebb_model::provider::blockers::Action;
use ebb_model::{Caution, Code, Scope, text};

use super::plan_state::PlanState;
use super::{blocked, frontier};
use crate::retention::write::shared;
use crate::{Node, ResourceRecord, RunRecord, Status};

/// In a dry run, after its checks: settles everything that the teardown would leave. A guarded resource stays `Waiting`, with its
/// guard.
pub(super) fn forecast(state: &mut PlanState<'_>) {
    settle_compared(state);
    let (graph, mut left) = (state.graph, left_at_the_end(state));
    for (node, graph_node) in graph.nodes().iter().enumerate() {
        let open = state.row_mut(node).filter(|row| row.would_be_deleted());
        if let Some((row, end)) = open.zip(left.remove(&graph_node.id)) {
            *row = end;
        }
    }
    let uncertain = state.rows().filter(|(_, row)| row.would_be_deleted()).flat_map(|(node, row)| {
        let (id, found) = (state.id(node), row.check.blockers.listed.iter().filter(|found| found.action == Action::Warn));
        found.map(move |found| text::display(&format!("the delete of {id} can fail: {}", found.sentence())))
    });
    let uncertain: Vec<String> = uncertain.collect();
    state.record.warn_all(Caution::MayFail, uncertain);
}

/// Fails the resources whose own ARN or URL is in another account or region. Their workers would do the same, but a plan does not
/// check every type. A run for leftovers does.
pub(super) fn settle_elsewhere(state: &mut PlanState<'_>) {
    if state.scope == Scope::Leftovers {
        return;
    }
    let mut has_settled = false;
    for (node, Node { row, .. }) in state.graph.nodes().iter().enumerate() {
        let gets_call =
            |row: &ResourceRecord| row.would_be_deleted() && row.stay.shared.is_none() && !row.delete.goes_with_target;
        if row.is_nested_stack() || !state.row(node).is_some_and(gets_call) {
            continue;
        }
        let run = &state.record.run;
        let refusal = row.own_locations().find_map(|at| at.check(&row.resource_type, &run.account, &run.region).err());
        if let Some((code, why)) = refusal {
            state.settle(node, Status::Failed, code, why);
            has_settled = true;
        }
    }
    if has_settled {
        blocked::settle(state, false);
    }
}

/// Settles what its delete would leave, because it has no address or is not the recorded resource any more. A run without a plan
/// finds that out only then, unless the type has a guard.
pub(super) fn settle_compared(state: &mut PlanState<'_>) {
    settle_compared_of(state, |_| true);
}

/// Does what `settle_compared` does, in every run, for the types that are checked only for what uses them. A role that someone
/// has created again stays in the state, as the plan says, and does not refuse the stack.
pub(super) fn settle_compared_for_holders(state: &mut PlanState<'_>) {
    settle_compared_of(state, ebb_catalog::Type::has_only_holders);
}

/// Skips or fails the resources of the types that `is_meant` takes if a check has found them unaddressable, not the recorded
/// ones, or has had no result. Then it blocks what they need.
fn settle_compared_of(state: &mut PlanState<'_>, is_meant: impl Fn(&ebb_catalog::Type) -> bool) {
    for node in 0..state.graph.nodes().len() {
        let row = state.row(node).filter(|row| is_meant(ebb_catalog::find(&row.resource_type)));
        let Some((row, (reason, message))) = row.and_then(|row| Some((row, row.guard()?))) else { continue };
        let status = match reason {
            Code::MaskedAddress if row.foreseen.has_mask => Status::Skipped,
            _ if ebb_catalog::has_preflight(&row.resource_type) => continue,
            Code::NotChecked if row.check.is_owner_unknown => continue,
            Code::Changed => Status::Skipped,
            Code::CreatedAgain | Code::NotChecked | Code::Renamed | Code::Unproven => Status::Failed,
            _ => continue,
        };
        let message = message.to_owned();
        state.settle(node, status, reason, message);
    }
    blocked::settle(state, false);
}

/// The resources that the run does not delete, as they are at its end, by `stack/LogicalId`. It has no plan to stop it, and a guard
/// counts only with `skipGuarded`.
pub(super) fn left_at_the_end(state: &PlanState<'_>) -> BTreeMap<String, ResourceRecord> {
    if state.rows().all(|(_, row)| row.would_be_deleted() && row.stay.shared.is_none()) {
        return BTreeMap::new();
    }
    let unbound = |row: &ResourceRecord| {
        let mut row = row.clone();
        row.foreseen.beyond = None;
        row
    };
    let mut rows: BTreeMap<_, _> = state.rows().map(|(node, row)| (state.id(node).to_owned(), unbound(row))).collect();
    let mut record = RunRecord { run: state.record.run.clone(), at: state.record.at, ..RunRecord::default() };
    record.run.dry_run = true;
    let mut play = PlanState::new(&mut record, &mut rows, state.graph, state.critical_path);
    shared::foresee(&mut play);
    if play.record.run.options.skip_guarded {
        frontier::guard(&mut play, false);
    }
    loop {
        let blocking_states = blocked::settle(&mut play, true);
        let ready = frontier::ready(&play, &blocking_states);
        if ready.is_empty() {
            break;
        }
        ready.into_iter().for_each(|node| play.set(node, Status::Deleted));
    }
    rows.retain(|_, row| row.status.is_settled() && row.status != Status::Deleted);
    rows
}
