//! Writes into a run record what is retained with the survivors.

use ebb_model::Code;
use ebb_model::log_groups::LOG_GROUP;

use super::blocking_survivors;
use crate::Status;
use crate::needs::{Cause, HowItStays, Link, Stay, Survivor, walk, why_copy_stays};
use crate::retention::indexed_run::IndexedRun;

/// Says what is retained with a resource that a cause has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::retention) enum Along {
    /// A key needs nothing, and among leftovers each plan works out what stays with which.
    Nothing,
    /// What the resource needs is retained for data.
    ForData,
    /// The same, and the handlers that could empty it, but nothing that another stack records.
    AfterCheck,
    /// All that would stay with a `DeletionPolicy`, and the handlers that could empty it. These count as retained by that policy, so
    /// as leftovers they need `deleteRetained`.
    OtherStacksPolicy,
    /// The same, and the state gets `Retain` for all of it, because the run may delete the evidence.
    Doubt,
}

impl Along {
    /// Says whether a resource that another stack records, too, is left to that stack.
    pub(super) fn leaves_shared(self) -> bool {
        matches!(self, Along::OtherStacksPolicy | Along::Doubt)
    }

    /// Retains what stays with `node`, which has just been retained with this `code`.
    pub(super) fn after_one(self, state: &mut IndexedRun<'_>, node: usize, code: Code) {
        match self {
            Along::ForData => {
                for stay in staying(state, &[Survivor { node, cause: Cause::Policy }], HowItStays::Retained) {
                    let why = format!("stays with {}, which is retained", state.id(stay.with));
                    Ending::FOR_DATA.give(state, stay.node, &why);
                }
            }
            Along::AfterCheck => retain_after_check(state, node, code),
            Along::Nothing | Along::OtherStacksPolicy | Along::Doubt => {}
        }
    }

    /// Retains the custom resources whose handlers could empty `node`, whichever cause has retained that first.
    pub(super) fn spare_contents(self, state: &mut IndexedRun<'_>, node: usize) {
        let clause = match self {
            Along::OtherStacksPolicy => "another stack has retained",
            Along::Doubt => "is retained",
            Along::Nothing | Along::ForData | Along::AfterCheck => return,
        };
        let Some(row) = state.row(node).filter(|row| row.is_retained()) else { return };
        let is_log_group = row.resource_type == LOG_GROUP;
        let why = format!("its handler could empty {}, which {clause}", state.id(node));
        for handler in state.links.from(node, Link::MayEmpty) {
            // Each handler depends on the log group of its function, but only CDK's own helper deletes one.
            if !is_log_group || ebb_catalog::is_cdk_helper(&state.graph.nodes()[handler].row.resource_type) {
                Ending::BY_POLICY.give(state, handler, &why);
            }
        }
    }

    /// Retains what stays with all that a cause has found.
    pub(super) fn after_all(self, state: &mut IndexedRun<'_>) {
        if matches!(self, Along::OtherStacksPolicy | Along::Doubt) {
            retain_with_survivors(state);
            blocking_survivors::mark(state);
        }
    }
}

/// Holds the status and the code that a resource gets without a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ending {
    status: Status,
    code: Code,
}

impl Ending {
    /// Retains a resource that data needs. The state gets `Retain` for it, because a later run may not see that data.
    pub(crate) const FOR_DATA: Ending = Ending { status: Status::Retained, code: Code::HoldsRetained };
    /// Retains a resource as if it had the policy `Retain`. Nothing is written into the state for this ending and the next two:
    /// the next run asks the neighbours again.
    pub(crate) const BY_POLICY: Ending = Ending { status: Status::Retained, code: Code::Retained };
    /// Retains a resource that another stack needs.
    pub(crate) const NEEDED: Ending = Ending { status: Status::Retained, code: Code::StillNeeded };
    /// Leaves a resource in the state, because another stack has something in it or may record it.
    pub(crate) const OCCUPIED: Ending = Ending { status: Status::Blocked, code: Code::Shared };

    /// Settles the resource with this status and code. It does nothing to a resource whose delete has begun. Only
    /// [`Ending::FOR_DATA`] applies to a resource that another stack records.
    pub(crate) fn give(self, state: &mut IndexedRun<'_>, node: usize, why: &str) {
        if state.is_open(node) && (!state.is_shared(node) || self == Ending::FOR_DATA) {
            state.settle_open(node, self.status, self.code, why);
        }
    }
}

/// Retains what stays with retained resources, with final snapshots and with automated backups. Repeating it is harmless.
pub(crate) fn retain_with_survivors(state: &mut IndexedRun<'_>) {
    let nodes = state.graph.nodes();
    let retained = |&node: &usize| Some(Survivor { node, cause: Cause::from_retained_row(state.row(node)?)? });
    let copied = |node: usize| why_copy_stays(&state.record.run, &nodes[node]).map(|_| Survivor { node, cause: Cause::Copy });
    let survivors: Vec<Survivor> =
        state.graph.by_id().iter().filter_map(retained).filter(|survivor| survivor.cause != Cause::Neighbour).collect();
    let copies: Vec<Survivor> = (0..nodes.len()).filter_map(copied).collect();
    for survivors in [survivors, copies] {
        for Stay { node, survivor, with, link } in staying(state, &survivors, HowItStays::Retained) {
            if link.yields_to_confirmation() && state.record.run.confirms_id(nodes[node].resource_id()) {
                continue;
            }
            let why = match (survivor.cause, link) {
                (Cause::Copy, Link::Key) => why_copy_stays(&state.record.run, &nodes[with]).unwrap_or_default(),
                (Cause::Copy, _) => format!("the final snapshot or the backups of {} need it", nodes[with].id),
                (_, Link::Key | Link::Alias | Link::Password) => format!("is used by {}, which is retained", nodes[with].id),
                (_, Link::Empties) => format!("its handler could empty {}, which is retained", nodes[with].id),
                (_, Link::Restriction) => format!("restricts access to {}, which is retained", nodes[with].id),
                _ => format!("stays with {}, which is retained", nodes[with].id),
            };
            Ending::FOR_DATA.give(state, node, &why);
        }
    }
}

/// Gives the `ending` to what stays with a survivor for another stack, and returns these nodes. `why` says who needs the survivor.
pub(super) fn retain_with(state: &mut IndexedRun<'_>, survivor: Survivor, why: &str, ending: Ending) -> Vec<usize> {
    let effect = if ending == Ending::OCCUPIED { HowItStays::Held } else { HowItStays::Retained };
    let whole = state.id(survivor.node);
    let stays = staying(state, &[survivor], effect);
    for stay in &stays {
        let why = match stay.link.is_part() && stay.with == survivor.node {
            true => format!("it belongs to {whole}, which stays: {why}"),
            false => format!("{whole} needs it and stays: {why}"),
        };
        ending.give(state, stay.node, &why);
    }
    stays.iter().map(|stay| stay.node).collect()
}

/// Retains what stays with a resource that its check has found in doubt, or still needed.
fn retain_after_check(state: &mut IndexedRun<'_>, node: usize, code: Code) {
    let (cause, code_of_others) =
        if code == Code::Retained { (Cause::Policy, Code::HoldsRetained) } else { (Cause::Neighbour, code) };
    let is_waiting =
        |state: &IndexedRun<'_>, other: usize| state.status(other) == Some(Status::Waiting) && !state.is_shared(other);
    let mut whole = vec![node];
    if let Some(row) = state.row_mut(node).filter(|row| row.spared_as().is_some()) {
        // If the run ends in part, no sweep may delete it by the template's policy.
        row.stay.is_in_doubt = true;
        // Someone else uses it as it is.
        whole.extend([Link::Setting, Link::Member].into_iter().flat_map(|link| state.links.from(node, link)));
    }
    let survivors = Vec::from_iter(whole.iter().map(|&node| Survivor { node, cause }));
    let stays = walk(&state.links, &survivors, HowItStays::Retained, |other| is_waiting(state, other));
    let handlers = state.links.from(node, Link::MayEmpty);
    let why = format!("stays with {}, which is retained", state.id(node));
    for other in stays.into_iter().map(|stay| stay.node).chain(handlers).chain(whole) {
        if is_waiting(state, other) {
            state.settle(other, Status::Retained, code_of_others, &why);
        }
    }
}

/// Retains what retained resources would otherwise hold in the state, such as the subnets of a database. `delete-everything` does
/// that, so that the stack ends. Its nights delete these leftovers once nothing needs them.
pub(in crate::retention) fn retain_held(state: &mut IndexedRun<'_>) -> bool {
    let mut has_retained = false;
    loop {
        let mut survivors = Vec::new();
        for (node, row) in state.rows().filter(|(_, row)| row.stay.shared.is_none()) {
            survivors.extend(Cause::from_retained_row(row).map(|cause| Survivor { node, cause }));
        }
        let is_free = |node: usize| state.is_open(node) && !state.is_shared(node);
        let held = walk(&state.links, &survivors, HowItStays::Held, is_free);
        if held.is_empty() {
            return has_retained;
        }
        has_retained = true;
        for Stay { node, survivor, .. } in held {
            let why = format!("stays with {}, which is retained", state.id(survivor.node));
            Ending::FOR_DATA.give(state, node, &why);
        }
    }
}

/// Returns what stays with the `survivors`, among the resources that are retained or whose delete has not begun.
fn staying(state: &IndexedRun<'_>, survivors: &[Survivor], effect: HowItStays) -> Vec<Stay> {
    walk(&state.links, survivors, effect, |node| state.is_open(node) || state.is_retained(node))
}
