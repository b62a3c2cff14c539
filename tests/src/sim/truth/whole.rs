//! What the simulation checks of survivors: Ebb changes nothing that is promised to stay with one, and leaves nothing else.

use std::collections::BTreeSet;

use super::Truth;
use crate::sim::aws::{Behaviour, Call, Shown};
use crate::sim::invariants::Invariant;
use crate::sim::promises::{Cause, How, Survivor, Tie};
use crate::sim::request::Asked;
use crate::sim::shapes::Row;
use crate::sim::world::Sim;

impl Truth {
    /// A mutating call starts, of a run with the input `asked`.
    pub(super) fn check_whole(&self, sim: &Sim, asked: &Asked, id: &str, call: Call) {
        let (shape, now) = (&sim.scenario.shape, sim.now());
        check_waits(sim, id);
        if shape.promises.links.is_empty() {
            return;
        }
        let exists = |id: &str| sim.aws.show(id, now).0 == Shown::Exists;
        let own = shape.rows().iter().flat_map(|row| self.causes(sim, row, asked).map(|cause| Survivor { id: &row.id, cause }));
        let for_others = shape.promises.survivors().filter(|survivor| !is_overridden(sim, survivor));
        for survivor in own.chain(for_others).filter(|survivor| survivor.cause == Cause::Snapshot || exists(survivor.id)) {
            sim.count(survivor.cause.counted_as());
            let is_itself = survivor.id == id && survivor.cause != Cause::Snapshot;
            let link = shape.promises.kept_with(survivor, exists).into_iter().find(|noted| noted.to == id);
            sim.check(Invariant::Whole, !is_itself && link.is_none(), || {
                format!("{call:?} {id}, which stays with {survivor:?} by {link:?}: {}", asked.0)
            });
        }
        let refusing = shape.promises.ties.iter().find(|tie| tie.refuses() && !may_be_lifted(sim, tie));
        sim.check(Invariant::Whole, refusing.is_none(), || format!("{call:?} {id} in a stack that is needed: {refusing:?}"));
    }

    /// Why a resource survives a run, apart from other stacks.
    fn causes(&self, sim: &Sim, row: &Row, asked: &Asked) -> impl Iterator<Item = Cause> {
        let (shown, behaviour) = sim.aws.show(&row.id, sim.now());
        let (has_snapshot, may_stay) =
            sim.aws.resources().get(&row.id).map_or((false, false), |resource| (resource.has_snapshot, resource.row.retained));
        let is_guarded = match behaviour {
            Behaviour::Protected => !asked.has("removeProtection"),
            Behaviour::HoldsData => !asked.has("deleteData"),
            _ => false,
        };
        // AWS deletes it with its parent, whatever the policy says.
        let by_policy = row.parent.is_none() && self.is_retained(row, asked);
        let gets_snapshot = row.snapshot && shown == Shown::Exists && !asked.has("skipFinalSnapshot");
        let causes = [
            (Cause::Policy, by_policy),
            (Cause::Request, asked.retains(&row.id) || self.facts().retained_in_state.contains(&row.id)),
            (Cause::Snapshot, has_snapshot || gets_snapshot),
            // No guard is asked about what is retained.
            (Cause::Guard, is_guarded && !may_stay),
        ];
        causes.into_iter().filter_map(|(cause, applies)| applies.then_some(cause))
    }

    /// After the repair and a last run: only what may stay is left, and in a state that another stack holds, what that depends on.
    pub fn nothing_else_stays(&self, sim: &Sim) {
        let (shape, now) = (&sim.scenario.shape, sim.now());
        let resources = sim.aws.resources();
        let mut kept: BTreeSet<&str> =
            resources.values().filter(|resource| resource.row.retained).map(|resource| resource.row.id.as_str()).collect();
        let mut next: Vec<&str> = if shape.promises.holds_the_state() { kept.iter().copied().collect() } else { Vec::new() };
        while let Some(id) = next.pop() {
            next.extend(resources[id].row.needs.iter().map(String::as_str).filter(|need| kept.insert(*need)));
        }
        let left: Vec<&String> = resources
            .values()
            .filter(|resource| resource.exists(now) && !kept.contains(&*resource.row.id))
            .map(|resource| &resource.row.id)
            .collect();
        sim.check(Invariant::Whole, left.is_empty(), || format!("{left:?} stay, although no survivor needs them"));
    }
}

/// A sweep changes the resource or the state `changed_id`, which begins with the name of its stack. No stack that needs that one
/// is left.
pub(super) fn check_waits(sim: &Sim, changed_id: &str) {
    let (shape, stack) = (&sim.scenario.shape, changed_id.split(['/', '~']).next().unwrap_or_default());
    for tie in shape.promises.ties.iter().filter(|tie| !shape.fleet.is_empty() && tie.how == How::Needs && tie.stack() == stack) {
        let stays = sim.bucket.snapshot().contains_key(&format!("cdkd/{}/{}/state.json", tie.by, shape.region));
        sim.check(Invariant::Whole, !stays, || format!("{changed_id} is changed, although a stack that needs it stays: {tie:?}"));
    }
}

/// Whether a request has confirmed the delete of what another stack needs.
fn is_overridden(sim: &Sim, survivor: &Survivor<'_>) -> bool {
    survivor.cause == Cause::Neighbour && Asked(sim.scenario.request.clone()).confirms(survivor.id)
}

/// Whether a policy or a request has given a way past the refusal. Only `retainResources` does that for an exported resource.
pub(crate) fn may_be_lifted(sim: &Sim, tie: &Tie) -> bool {
    let (shape, asked) = (&sim.scenario.shape, Asked(sim.scenario.request.clone()));
    let named = shape.rows().iter().filter(|row| asked.retains(&row.id));
    let mut with = named.flat_map(|row| shape.promises.kept_with(Survivor { id: &row.id, cause: Cause::Request }, |_| true));
    let by_policy = shape.rows().iter().any(|row| row.id == tie.id && row.by_policy);
    asked.retains(&tie.id) || with.any(|noted| noted.to == tie.id) || !tie.is_exported && (by_policy || asked.confirms(&tie.id))
}

impl Cause {
    fn counted_as(self) -> &'static str {
        match self {
            Cause::Policy => "calls beside a survivor: policy",
            Cause::Request => "calls beside a survivor: request",
            Cause::Snapshot => "calls beside a survivor: snapshot",
            Cause::Guard => "calls beside a survivor: guard",
            Cause::Neighbour => "calls beside a survivor: neighbour",
            Cause::Shared => "calls beside a survivor: shared record",
        }
    }
}
