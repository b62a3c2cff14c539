//! In a run with `onlyLeftovers`, a check such as that for deletion protection does not refuse the run. Only that one leftover
//! stays, together with what it needs according to `crate::needs`.
//!
//! For example, a list has a table with deletion protection, its key, and a log group. The table and the key stay in the list,
//! and the log group is deleted.

use std::collections::{BTreeSet, HashMap};

use ebb_model::{Code, Preflight, Reason, RequestOption, Scope};

use super::causes::key_uses::needed_aliases;
use crate::needs::{Cause, Link, Survivor, follows, steps, why_copy_stays};
use crate::retention::indexed_run::IndexedRun;
use crate::stored::list::Entry;
use crate::stored::record::Existence;
use crate::{ResourceRecord, RunRecord, Status};

/// Decides which leftovers stay: those that a check refuses, those that these or others need, and those for which the run has no
/// room. In a teardown, a guard refuses the stack, and each cause has retained what stays with its survivors.
pub(crate) fn settle(state: &mut IndexedRun<'_>) {
    if state.scope == Scope::Leftovers {
        settle_guarded(state);
        retain_needed_leftovers(state);
        defer_the_rest(state);
    }
}

/// Retains each leftover that its check has refused, and fails each one whose check has failed.
pub(crate) fn settle_guarded(state: &mut IndexedRun<'_>) {
    for node in 0..state.graph.nodes().len() {
        let Some((code, why)) = state.row(node).and_then(ResourceRecord::guard) else { continue };
        // The leftover stays whether its check has refused or failed. A failed check counts as a failure, so that the run does
        // not look complete.
        let (status, why) = (if code == Code::NotChecked { Status::Failed } else { Status::Retained }, why.to_owned());
        state.settle(node, status, code, why);
        if code == Code::RecordGone
            && let Some(row) = state.row_mut(node)
        {
            (row.stay.existence, row.delete.already, row.check.result) = (Some(Existence::Gone), true, Some(Preflight::Clear));
        }
    }
}

/// Returns the entry that the list of leftovers has for `node`.
fn entry<'a>(state: &'a IndexedRun<'_>, node: usize) -> Option<&'a Entry> {
    state.record.traces.listed.entries.get(state.id(node))
}

/// Returns the causes for which a leftover or its copy survives the run. They decide what stays with it. There are none if
/// nothing is left of it, or if it must retain nothing else, like a validation record.
fn causes(state: &IndexedRun<'_>, node: usize) -> Vec<Cause> {
    let listed = &state.record.traces.listed;
    let Some(row) = state.row(node) else { return Vec::new() };
    if listed.deferred.contains(state.id(node)) {
        return Vec::new();
    }
    let stays = row.is_retained() || matches!(row.status, Status::Failed | Status::Skipped | Status::Blocked);
    if entry(state, node).is_some_and(Entry::is_copy) {
        return Vec::from_iter(stays.then_some(Cause::Copy));
    }
    if entry(state, node).is_some_and(Entry::is_validation_record) {
        return Vec::new();
    }
    if !stays {
        let leaves_copy =
            row.status != Status::Retained && why_copy_stays(&state.record.run, &state.graph.nodes()[node]).is_some();
        return Vec::from_iter(leaves_copy.then_some(Cause::Copy));
    }
    let own: &[Cause] = match row.reason.as_ref().and_then(Reason::code) {
        // It stays only with another leftover, which gives it a cause.
        _ if row.waited_for.is_some() && !row.delete.started_at.is_set() => &[],
        // It stays only because another entry for the same resource decides. That does not mean that a stack uses it.
        _ if listed.left_again.contains(state.id(node)) => &[Cause::Spared],
        Some(code) => causes_of(code),
        None => &[],
    };
    // For the period of `olderThan` after a stack has last used it, a leftover still retains all that it needs to work.
    let is_used = row.stay.needs_outside || entry(state, node).is_some_and(|entry| entry.was_used_lately(&state.record.run));
    // Everything in the account uses such a setting, for as long as it is in force.
    let is_used = is_used || ebb_catalog::is_account_setting(&row.resource_type);
    own.iter().copied().chain(is_used.then_some(Cause::Neighbour)).chain([Cause::Policy]).collect()
}

/// Translates the reason for which a leftover stays into causes. The caller adds `Cause::Policy`. The match has no wildcard, so
/// that the compiler asks about each new code.
fn causes_of(code: Code) -> &'static [Cause] {
    match code {
        Code::InCloudFormation | Code::SetByHand | Code::StillNeeded | Code::Shared => &[Cause::Neighbour],
        Code::DataGuard
        | Code::Guarded
        | Code::Guardrail
        | Code::HasGrants
        | Code::HasRecoveryPoints
        | Code::NotChecked
        | Code::NotEmpty
        | Code::OwnResource
        | Code::Protected
        | Code::Renamed
        | Code::SnapshotQuota => &[Cause::Guard],
        // These stay on purpose. As in a teardown, `deleteRetained` then spares what they need in order to work.
        Code::RetainedByRequest => &[Cause::Request, Cause::Spared],
        Code::Retained | Code::TakenOver | Code::UnprovenOrigin => &[Cause::Spared],
        // Its delete was wanted, and has failed or is not possible. Only what its data needs stays with it.
        Code::BadServiceToken
        | Code::Blocked
        | Code::CallbackContextTooLarge
        | Code::Changed
        | Code::ChildFailed
        | Code::ChildSkipped
        | Code::CreatedAgain
        | Code::DeleteOptionUnsupported
        | Code::Denied
        | Code::FenceClosed
        | Code::FinalSnapshotFailed
        | Code::FinalSnapshotTimeout
        | Code::FinalSnapshotUnsupported
        | Code::HandlerDidNotComplete
        | Code::HandlerFailed
        | Code::HandlerGone
        | Code::HoldsRetained
        | Code::InvalidResponse
        | Code::MalformedPhysicalId
        | Code::MaskedAddress
        | Code::MissingAddress
        | Code::NoAnswer
        | Code::NoProperties
        | Code::NoProvider
        | Code::NoServiceToken
        | Code::NotReleased
        | Code::NotInPlan
        | Code::Objected
        | Code::RecordGone
        | Code::RequestTooLarge
        | Code::ResourceTimeout
        | Code::StateNotFound
        | Code::Unavailable
        | Code::Unproven
        | Code::WorkerCrashed
        | Code::WorkerNotStarted
        | Code::WrongAccount
        | Code::WrongRegion => &[],
    }
}

/// Returns the leftovers that stay directly with a survivor, each with the cause that it gets from the survivor.
pub(crate) fn staying_with(
    state: &IndexedRun<'_>,
    survivor: Survivor,
    by_id: &HashMap<&str, usize>,
) -> Vec<(usize, Option<Cause>)> {
    let Survivor { node, cause } = survivor;
    let needs_delete_retained =
        |other: usize| entry(state, other).is_some_and(|entry| entry.option() == Some(RequestOption::DeleteRetained.field()));
    let is_confirmed = |item: usize| entry(state, item).is_some_and(|entry| entry.is_confirmed_by(&state.record.run));
    let steps = steps(&state.links, survivor, |_| true).into_iter();
    let mut staying: Vec<_> = steps
        .filter(|step| cause != Cause::Spared || needs_delete_retained(step.node))
        .filter(|step| !step.link.yields_to_confirmation() || !is_confirmed(step.node))
        .map(|step| (step.node, step.then))
        .collect();
    // In a state, an attachment links a secret to its database. Lists have no attachments, so the database's entry names its
    // secrets.
    if let Some((follow, secret)) = follows(cause, Link::Configures).zip(entry(state, node)) {
        let is_attached = |&other: &usize| {
            entry(state, other).is_some_and(|database| database.facts.attached_secrets.contains(&secret.physical_id))
        };
        staying.extend((0..state.graph.nodes().len()).filter(is_attached).map(|database| (database, follow.then)));
    }
    let Some(row) = state.row(node).filter(|row| row.status.is_settled() && row.status != Status::Deleted) else {
        return staying;
    };
    // A cluster without instances serves no one, whatever it stays for.
    staying.extend(state.links.from(node, Link::Member).into_iter().map(|member| (member, None)));
    staying.extend(needed_aliases(state, node).into_iter().map(|alias| (alias, None)));
    // A part that Ebb cannot delete by itself does not retain the resource that it belongs to, because AWS deletes it with that.
    let (id, listed) = (state.id(node), &state.record.traces.listed);
    let goes_with_whole = row.has_reason(Code::MissingAddress) || row.has_reason(Code::Unproven);
    let held = listed.holds.get(id).into_iter().flatten().filter(|held| !(goes_with_whole && listed.is_part(id, held)));
    staying.extend(held.filter_map(|held| Some((*by_id.get(held.as_str())?, None))));
    staying
}

/// Retains each leftover that a staying leftover, snapshot or backup needs, directly or through others.
pub(crate) fn retain_needed_leftovers(state: &mut IndexedRun<'_>) {
    let all = 0..state.graph.nodes().len();
    let by_id: HashMap<&str, usize> = all.clone().map(|node| (state.id(node), node)).collect();
    let survivors = |state: &IndexedRun<'_>, node| causes(state, node).into_iter().map(move |cause| Survivor { node, cause });
    let (mut seen, mut next) = (BTreeSet::new(), Vec::from_iter(all.flat_map(|node| survivors(state, node))));
    while let Some(survivor) = next.pop() {
        if !seen.insert(survivor) {
            continue;
        }
        for (node, then) in staying_with(state, survivor, &by_id) {
            if node != survivor.node && state.status(node) == Some(Status::Waiting) {
                retain(state, node, survivor.node);
                next.extend(survivors(state, node));
            }
            let is_left = state.row(node).is_some_and(|row| row.is_retained() || row.status == Status::Blocked);
            if is_left && let Some(cause) = then {
                next.push(Survivor { node, cause });
            }
        }
    }
}

/// Retains `node` because the leftover `with` or its copy needs it. If Ebb has failed to delete `with`, then `node` is blocked
/// instead, so that the run does not look complete.
fn retain(state: &mut IndexedRun<'_>, node: usize, with: usize) {
    let name =
        entry(state, with).map_or(state.id(with), |entry| if entry.is_begun_create() { &entry.id } else { &entry.physical_id });
    let (status, code, why) = match state.status(with) {
        Some(Status::Retained) => (Status::Retained, Code::StillNeeded, format!("it is needed by {name}, which stays")),
        Some(Status::Failed | Status::Skipped | Status::Blocked) => {
            (Status::Blocked, Code::Blocked, format!("it is needed by {name}, which stays"))
        }
        _ => (Status::Retained, Code::StillNeeded, format!("the final snapshot or the backups of {name} need it")),
    };
    state.waited_for(node, Some(with));
    state.settle(node, status, code, why);
}

/// Leaves what `MaxResources` has no room for to the next run. That comes after all checks, because any leftover may turn out to
/// retain others. The graph's order makes sure that nothing goes before what needs it.
fn defer_the_rest(state: &mut IndexedRun<'_>) {
    let Some(most) = state.record.traces.listed.most else { return };
    if state.with_status(Status::Waiting).any(|(_, row)| row.check.result != Some(Preflight::Clear)) {
        return;
    }
    let waiting = state.graph.in_order().iter().copied().filter(|&node| state.status(node) == Some(Status::Waiting));
    for node in Vec::from_iter(waiting.skip(most)) {
        let id = state.id(node).to_owned();
        state.record.traces.listed.deferred.insert(id);
        state.settle(
            node,
            Status::Retained,
            Code::Retained,
            format!("the parameter MaxResources lets one run delete {most}: start again"),
        );
    }
    state.record.traces.listed.most = None;
}

/// Returns the leftovers that the run with this first record would delete, as far as the bucket tells. AWS can refuse more.
pub fn leftovers_that_may_go(mut record: RunRecord, graph: &crate::Graph) -> Vec<Entry> {
    let mut resources = std::mem::take(&mut record.resources);
    let mut state = IndexedRun::new(&mut record, &mut resources, graph);
    settle_guarded(&mut state);
    retain_needed_leftovers(&mut state);
    state.with_status(Status::Waiting).filter_map(|(node, _)| entry(&state, node).cloned()).collect()
}

/// Fills a first record with the refusals that AWS gave last time, so that a forecast can expect them again without asking AWS.
/// Returns whether there are any.
pub fn expect_last_answers(record: &mut RunRecord) -> bool {
    let mut has_any = false;
    for (id, entry) in &record.traces.listed.entries {
        let reason = entry.refused_by_aws(&record.run).and_then(|refused| refused.reason.code());
        if let Some((row, reason)) = record.resources.get_mut(id).zip(reason) {
            row.check.result = Some(Preflight::Refuses { reason, message: String::new() });
            has_any = true;
        }
    }
    has_any
}
