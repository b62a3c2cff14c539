//! Works out what a run with `onlyLeftovers` has found about a due entry that stays: whether AWS has refused its delete, and
//! whether it needs attention.
//!
//! For example, a list has a topic of which AWS does not say when it was created, and a bucket that someone has dismissed. Both
//! stay. The topic needs attention, because no one has chosen to save it.

use std::collections::BTreeSet;

use ebb_model::cause::reason::WayOut;
use ebb_model::{Code, Preflight, RequestOption, text};

use crate::stored::list::{Entry, LeftBy, Notes, RefusedByAws, Stuck};
use crate::stored::record::Existence;
use crate::{ResourceRecord, RunRecord};

const CONFIRM: &str = RequestOption::ConfirmResources.field();

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Outcome {
    refused_by_aws: Option<RefusedByAws>,
    stuck: Option<Stuck>,
    data_in: BTreeSet<String>,
    needs_aliases: bool,
    is_needed: bool,
    is_left_by_workflow: bool,
    needs_confirmation: bool,
}

impl Outcome {
    /// Returns what the run has learnt about the entry `id`, or `None` if that is nothing new.
    pub(super) fn from_record(record: &RunRecord, id: &str, entry: &Entry) -> Option<Outcome> {
        let found = Outcome::from_checks(record, id, entry);
        let Some(within) = record.run.options.made_within else { return found };
        // Another pull request has made it, whose own workflow or schedule decides.
        if entry.facts.made.is_some_and(|made| !made.fits(within)) {
            return found;
        }
        let doubt = doubt_of_workflow(record, id, entry);
        if found.is_none() && entry.notes.is_left_by_workflow && (doubt.is_none() || entry.notes.needs_confirmation) {
            return None;
        }
        let Notes { refused_by_aws, stuck, is_needed, .. } = entry.notes.clone();
        let found = found.unwrap_or(Outcome { refused_by_aws, stuck, is_needed, ..Outcome::default() });
        Some(Outcome { is_left_by_workflow: true, needs_confirmation: doubt.is_some(), stuck: doubt.or(found.stuck), ..found })
    }

    /// Returns what is new in the run's answers about a due entry.
    fn from_checks(record: &RunRecord, id: &str, entry: &Entry) -> Option<Outcome> {
        let (run, row) = (&record.run, record.resources.get(id)?);
        // The leftover may be someone else's, or is not due yet, so this request says nothing about it.
        if entry.lack_of_proof(run).is_some() || entry.waits_for_notice(run).is_some() {
            return None;
        }
        // What no option deletes is due only for a request that wants everything gone.
        let has_options = entry.missing_option(run).is_none() && (entry.never().is_none() || run.options.delete_retained);
        let is_due = has_options && entry.too_young(run).is_none() || entry.facts.is_of_cancelled_deployment();
        if !is_due || record.traces.listed.deferred.contains(id) || !row.status.is_settled() || record.is_leftover_gone(id) {
            return None;
        }
        let data_in =
            record.traces.key_uses.get(id).map(|key_use| &key_use.services() - &entry.notes.data_in).unwrap_or_default();
        let needs_aliases =
            !entry.notes.needs_aliases && record.traces.key_uses.get(id).is_some_and(|key_use| key_use.needs_aliases);
        let outcome = match row.is_retained() {
            true => Outcome {
                refused_by_aws: refused_by_aws(record, row, entry),
                stuck: stuck(record, id, row, entry),
                data_in,
                needs_aliases,
                is_needed: match run.options.made_within {
                    Some(_) => refusal(row).is_none() && !record.traces.listed.unasked.contains(id),
                    None => entry.notes.is_needed,
                },
                ..Outcome::default()
            },
            false => Outcome::default(),
        };
        // Only a run that confirms an orphan checks its delete. Any other run would replace what that has found.
        let is_barred = !entry.is_confirmed_by(run) && !entry.is_proven_for(run);
        if is_barred && entry.notes.needs_confirmation {
            return None;
        }
        let is_unchecked = entry.is_confirmable_orphan() && is_barred;
        if is_unchecked && entry.notes.refused_by_aws.is_some() && entry.notes.stuck.is_some() && outcome.stuck.is_some() {
            return None;
        }
        let is_known = (&outcome.refused_by_aws, &outcome.stuck) == (&entry.notes.refused_by_aws, &entry.notes.stuck)
            && outcome.is_needed == entry.notes.is_needed;
        (!is_known || !outcome.data_in.is_empty() || outcome.needs_aliases).then_some(outcome)
    }

    pub(super) fn apply(&self, notes: &mut Notes) {
        (notes.refused_by_aws, notes.stuck) = (self.refused_by_aws.clone(), self.stuck.clone());
        notes.data_in.extend(self.data_in.iter().cloned());
        notes.needs_aliases |= self.needs_aliases;
        notes.is_needed = self.is_needed;
        notes.is_left_by_workflow |= self.is_left_by_workflow;
        notes.needs_confirmation |= self.needs_confirmation;
    }
}

/// Returns why `delete-everything` has left the leftover to a person, or `None` if it has the proof and no one has protected it.
fn doubt_of_workflow(record: &RunRecord, id: &str, entry: &Entry) -> Option<Stuck> {
    let row = record.resources.get(id)?;
    match row.spared_as() {
        Some(code) => Some(entry.stuck_as_spared(code, row.message.as_deref().unwrap_or_default(), &record.run)),
        None if entry.is_only_used() => None,
        None => Some(entry.stuck_as_spared(Code::UnprovenOrigin, &entry.lack_of_proof(&record.run)?.why, &record.run)),
    }
}

/// Returns the code with which the check of `row` has refused the delete. The worker also refuses what has changed in the list
/// during the run.
fn refusal(row: &ResourceRecord) -> Option<Code> {
    let Some(Preflight::Refuses { reason, .. }) = row.check.result else { return None };
    (row.has_reason(reason) && !matches!(reason, Code::Retained | Code::RetainedByRequest)).then_some(reason)
}

/// Returns the note that a check has refused the delete. If the entry has the same refusal already, that keeps its date.
fn refused_by_aws(record: &RunRecord, row: &ResourceRecord, entry: &Entry) -> Option<RefusedByAws> {
    let reason = refusal(row)?;
    let known = entry.refused_by_aws(&record.run).filter(|known| known.reason == reason).cloned();
    Some(known.unwrap_or_else(|| RefusedByAws::new(reason, record)))
}

/// Returns why a retained leftover needs attention, and which field of a request deletes it. Returns `None` if it needs none.
fn stuck(record: &RunRecord, id: &str, row: &ResourceRecord, entry: &Entry) -> Option<Stuck> {
    let listed = &record.traces.listed;
    // A part stays with its whole, which needs attention in its place.
    let has_whole = listed.wholes.get(id).is_some_and(|whole| !record.is_leftover_gone(&whole.id));
    if row.stay.needs_outside || has_whole || listed.left_again.contains(id) || entry.dismissed || entry.is_routine() {
        return None;
    }
    let way_out = match (refusal(row), row.reason.as_ref()?.code()?) {
        // Someone uses it, has chosen that it stays, or has tagged it.
        (_, Code::RetainedByRequest | Code::Shared | Code::Guardrail | Code::Guarded | Code::OwnResource) => return None,
        // A key stays for data that someone has saved.
        (Some(Code::HoldsRetained), _) => return None,
        // What AWS has under its name is not the leftover, so Ebb does not offer to delete that.
        (Some(Code::CreatedAgain | Code::Changed), _) => None,
        (Some(Code::MissingAddress), _) => Some(CONFIRM),
        (Some(code), _) if code.way_out() == Some(WayOut::Confirm) => Some(CONFIRM),
        (Some(code), _) => code.option().or(entry.is_confirmable_orphan().then_some(CONFIRM)),
        (None, Code::StillNeeded) if listed.unasked.contains(id) => entry.can_override_needs().then_some(CONFIRM),
        (None, Code::NotChecked) => None,
        // No sweep deletes such a log group, so it would stay for ever. Many that Ebb lists have never existed.
        (None, _) if entry.cause == Some(LeftBy::SparedLogs) && !entry.facts.is_only_retained => {
            Some((entry.facts.confirmable && row.stay.existence == Some(Existence::Exists)).then_some(CONFIRM)?)
        }
        // Its template has retained it, and no teardown of Ebb was asked to delete it.
        (None, _) if entry.is_retained_by_cdkd() => return None,
        // No command would delete it before the data that needs it is gone.
        (None, _) if entry.facts.was_candidate && is_held(record, id) => return None,
        (None, _) if entry.facts.was_candidate && entry.cause == Some(LeftBy::Orphan) => {
            entry.facts.confirmable.then_some(CONFIRM)
        }
        // Ebb only expects it to exist, and the next run asks AWS again.
        (None, _) if entry.unverified && row.stay.existence == Some(Existence::Unknown) => return None,
        (None, _) if entry.never().is_some() => None,
        (None, _) => return None,
    };
    let why = text::brief(row.message.as_deref().unwrap_or_default(), 400);
    Some(Stuck { why, way_out: way_out.filter(|field| record.run.may_offer(field)).map(str::to_owned) })
}

/// Says whether something that stays needs the leftover `id`. An orphan counts only if someone has chosen it, because one command
/// confirms both.
pub(super) fn is_held(record: &RunRecord, id: &str) -> bool {
    let listed = &record.traces.listed;
    let holding = listed.holds.iter().filter(|(by, held)| held.contains(id) && !record.is_leftover_gone(by));
    listed.stay_anyway.contains(id)
        || holding.filter_map(|(by, _)| listed.entries.get(by)).any(|by| !is_undecided_orphan(record, by))
}

/// Says whether `entry` is an orphan that no one has dismissed, and that the request does not retain.
pub(super) fn is_undecided_orphan(record: &RunRecord, entry: &Entry) -> bool {
    entry.cause == Some(LeftBy::Orphan) && !entry.dismissed && !entry.is_named_by(&record.run)
}

#[cfg(test)]
mod tests {
    use ebb_model::request::OnlyLeftovers;
    use serde_json::json;

    use super::*;
    use crate::Status;
    use crate::stored::record::{CheckRecord, StayRecord};

    /// The notes of a table that was protected last time, after a run in which it has ended so.
    fn after(status: Status, code: Code, is_from_check: bool, is_unasked: bool) -> Notes {
        let entry = json!({
            "kind": "retained", "cause": "neededByData", "id": "S/T", "type": "AWS::DynamoDB::Table", "physicalId": "t", "identifier": {},
            "why": "", "leftAt": 1, "runId": "1", "keptByAws": {"reason": {"ebb": "Protected"}, "options": "", "since": 2},
        });
        let (mut entry, mut record): (Entry, _) = (serde_json::from_value(entry).unwrap(), RunRecord::default());
        (record.run.options.only_leftovers, record.run.options.delete_data) = (Some(OnlyLeftovers::All), true);
        let preflight_result = is_from_check.then(|| Preflight::Refuses { reason: code, message: String::new() });
        let row = ResourceRecord {
            status,
            reason: Some(code.into()),
            check: CheckRecord { result: preflight_result, ..CheckRecord::default() },
            ..ResourceRecord::default()
        };
        record.resources.insert("S/T".into(), row);
        record.traces.listed.unasked.extend(is_unasked.then(|| "S/T".to_owned()));
        Outcome::from_record(&record, "S/T", &entry).unwrap().apply(&mut entry.notes);
        entry.notes
    }

    #[test]
    fn a_log_group_that_only_a_confirmation_deletes_needs_attention_if_it_exists_and_nothing_uses_it() {
        let entry = json!({
            "kind": "logGroup", "cause": "sparedLogs", "confirmable": true, "id": "S/Db", "type": "AWS::Logs::LogGroup",
            "physicalId": "/aws/rds/cluster/orders/audit", "why": "", "leftAt": 1, "runId": "1",
        });
        let entry: Entry = serde_json::from_value(entry).unwrap();
        for (existence, needs_outside, way_out) in
            [(Existence::Exists, false, Some(CONFIRM)), (Existence::Unknown, false, None), (Existence::Exists, true, None)]
        {
            let (reason, existence) = (Some(Code::Retained.into()), Some(existence));
            let row = ResourceRecord {
                status: Status::Retained,
                reason,
                stay: StayRecord { existence, needs_outside, ..StayRecord::default() },
                ..ResourceRecord::default()
            };
            let found = stuck(&RunRecord::default(), "S/Db", &row, &entry);
            assert_eq!(found.map(|stuck| stuck.way_out.unwrap()).as_deref(), way_out);
        }
    }

    #[test]
    fn an_error_is_no_refusal_and_a_choice_needs_no_attention() {
        for (status, code, is_from_check, is_unasked, is_refused, way_out) in [
            (Status::Retained, Code::Protected, true, false, true, Some(Some("removeProtection"))),
            (Status::Retained, Code::Unproven, true, false, true, Some(Some(CONFIRM))),
            (Status::Retained, Code::CreatedAgain, true, false, true, Some(None)),
            (Status::Retained, Code::Guardrail, true, false, true, None),
            (Status::Retained, Code::Shared, true, false, true, None),
            (Status::Retained, Code::StillNeeded, false, true, false, Some(Some(CONFIRM))),
            (Status::Retained, Code::StillNeeded, false, false, false, None),
            (Status::Failed, Code::NotChecked, true, false, false, None),
        ] {
            let Notes { refused_by_aws, stuck, .. } = after(status, code, is_from_check, is_unasked);
            assert_eq!(
                (refused_by_aws.is_some(), stuck.as_ref().map(|stuck| stuck.way_out.as_deref())),
                (is_refused, way_out),
                "{code}"
            );
        }
    }
}
