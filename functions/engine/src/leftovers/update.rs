//! Works out what a run changes in the list of its stack. That depends only on the run record, so every call makes the same
//! update.
//!
//! Retained resources are listed right before the state is deleted, orphans then or at the end of the run, and all else at the
//! end. A key's `pendingDeletion` entry replaces its `retained` one. The daily cleaning or a sweep drops it after 30 days, and
//! deletes an empty list.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::TriedCreate;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::provider::progress::FinalSnapshot;
use ebb_model::time::days;
use ebb_model::{Code, Preflight, Scope, text};

use super::link::{resource_link, snapshot_link};
use super::notes::UseChange;
use super::outcome::Outcome;
use super::{Treatment, blockers, orphan_key};
use crate::log_groups::left;
use crate::log_groups::left::LeftLog;
use crate::stored::list::{Entry, Facts, Kind, LeftBy, Notes, RefusedByAws, SavedRow, Stuck, Undeployed};
use crate::stored::record::{Behind, Candidate, Existence, KeyUse, ResourceAddress, WhyLogsStay};
use crate::{ResourceRecord, RunRecord, Status};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Update {
    pub(super) run_id: String,
    pub left: Vec<Entry>,
    /// Lists what the run has deleted.
    deleted: Vec<ResourceAddress>,
    /// Has the keys of the entries that leave the list in a run with `onlyLeftovers`.
    ended: BTreeSet<String>,
    /// Has the keys of the entries that `retainResources` names in such a run.
    pub(super) requested: BTreeSet<String>,
    /// Has the paths of the marks that such a run has written, by the keys of its entries.
    pub(super) marks: BTreeMap<String, BTreeSet<String>>,
    /// Holds what such a run has learnt about its entries, by their keys.
    pub(super) uses: BTreeMap<String, UseChange>,
    pub(super) outcomes: BTreeMap<String, Outcome>,
    pub(super) retained_logs: BTreeSet<String>,
    pub(super) tried_creates: Vec<TriedCreate>,
    /// Says whether the stack's state is deleted.
    pub(super) ends_stack: bool,
    /// Says whether the request deletes things of the kinds that teardowns leave, or the run has written the list ahead.
    cleans_up: bool,
}

impl Update {
    pub fn from_record(record: &RunRecord) -> Update {
        let (run, traces) = (&record.run, &record.traces);
        if run.dry_run {
            return Update::default();
        }
        if run.scope() == Scope::Leftovers {
            return Update::after_run_for_leftovers(record);
        }
        let resource_entries = record.resources.iter().flat_map(|(id, row)| [itself(record, id, row), copy(record, id, row)]);
        let orphans = traces.other_orphans().filter(|orphan| record.is_state_removed(&orphan.id));
        let orphans = orphans.map(|orphan| not_deleted(record, orphan, "an earlier deployment or its rollback left it in AWS"));
        let is_listed = |candidate: &&Candidate| candidate.has_entry() && !candidate.is_found_among(&traces.candidates);
        let candidates = traces.candidates.iter().filter(|_| record.takes_effect()).filter(is_listed);
        let behind = blockers::left_by(record).into_iter().map(|it| left_behind(record, &it));
        let orphans = orphans.chain(candidates.map(|candidate| entry_for_candidate(record, candidate))).chain(behind);
        let deleted = record.resources.iter().chain(&traces.log_deletes).filter(|(_, row)| row.status == Status::Deleted);
        let address = |(id, row): (&String, &ResourceRecord)| ResourceAddress {
            id: text::display(id),
            resource_type: row.resource_type.clone(),
            physical_id: row.physical_id.clone(),
        };
        let ends_stack = record.stacks.get(&run.stack).is_some_and(|state| state.removed);
        let retained_logs = traces.log_groups.iter().filter(|(_, group)| !ends_stack && group.loses_what_retains_it(record));
        Update {
            run_id: run.run_id.clone(),
            left: resource_entries.flatten().chain(orphans).chain(log_groups(record)).collect(),
            deleted: deleted.map(address).collect(),
            retained_logs: retained_logs.map(|(name, _)| name.clone()).collect(),
            tried_creates: if ends_stack { traces.tried_creates.clone() } else { Vec::new() },
            ends_stack,
            cleans_up: run.options.delete_logs
                || run.options.delete_retained
                || !traces.marked.is_empty()
                || !Update::ahead_of(record).retained_logs.is_empty(),
            ..Update::default()
        }
    }

    fn after_run_for_leftovers(record: &RunRecord) -> Update {
        let listed = &record.traces.listed;
        let has_ended = |(id, _): &(&String, &Entry)| record.is_leftover_gone(id) || listed.adopted.contains(*id);
        let deleted = record.resources.iter().filter(|(_, row)| row.status == Status::Deleted);
        let waiting = deleted.filter_map(|(id, row)| itself(record, id, row));
        let copies = record.resources.iter().filter_map(|(id, row)| copy(record, id, row));
        let behind = blockers::left_by(record).into_iter().map(|it| left_behind(record, &it));
        let outcomes =
            listed.entries.iter().filter_map(|(id, entry)| Some((entry.key(), Outcome::from_record(record, id, entry)?)));
        Update {
            left: waiting.chain(copies).chain(behind).chain(log_groups(record)).collect(),
            ended: listed.entries.iter().filter(has_ended).map(|(_, entry)| entry.key()).collect(),
            requested: listed.entries.values().filter(|entry| entry.is_named_by(&record.run)).map(Entry::key).collect(),
            outcomes: outcomes.collect(),
            ..Update::from_bucket_alone(record)
        }
    }

    /// Returns the update with what the bucket alone tells of a list: its adoptions, its uses and its new marks. A sweep writes
    /// that without a run, and without a lock. It adds no entry.
    pub fn from_bucket_alone(record: &RunRecord) -> Update {
        let listed = &record.traces.listed;
        let new_marks = |(id, paths): (&String, &BTreeSet<String>)| {
            let entry = listed.entries.get(id).filter(|entry| !entry.facts.marks.is_superset(paths))?;
            Some((entry.key(), paths.clone()))
        };
        let change = |(id, users): (&String, &BTreeSet<String>)| {
            let entry = listed.entries.get(id)?;
            Some((entry.key(), UseChange::detect(&entry.notes, users)?))
        };
        Update {
            run_id: record.run.run_id.clone(),
            ended: listed.adopted.iter().filter_map(|id| listed.entries.get(id)).map(Entry::key).collect(),
            marks: record.traces.marks.iter().filter_map(new_marks).collect(),
            uses: listed.users.iter().filter_map(change).collect(),
            tried_creates: record.traces.tried_creates.clone(),
            ..Update::default()
        }
    }

    /// Returns the update that a run writes before it deletes anything. It has the log groups that a resource retains which the
    /// run is about to delete. Afterwards only the list would say so.
    pub fn ahead_of(record: &RunRecord) -> Update {
        let groups =
            record.traces.log_groups.iter().filter(|(_, group)| matches!(group.kept, Some(WhyLogsStay::LogRetention(_))));
        Update {
            run_id: record.run.run_id.clone(),
            retained_logs: groups.map(|(name, _)| name.clone()).collect(),
            ..Update::default()
        }
    }

    /// Says whether the list has to be read. Most runs leave nothing, and do not pay a request to look for what they have
    /// deleted.
    pub fn is_needed(&self) -> bool {
        let sets = [&self.retained_logs, &self.ended, &self.requested];
        !self.left.is_empty()
            || !self.marks.is_empty()
            || !self.uses.is_empty()
            || !self.tried_creates.is_empty()
            || !self.outcomes.is_empty()
            || sets.iter().any(|set| !set.is_empty())
            || self.cleans_up && !self.deleted.is_empty()
    }

    /// Says whether the run looks for the entries of what it has deleted or found gone.
    pub fn may_end_entries(&self) -> bool {
        !self.ended.is_empty() || self.cleans_up && !self.deleted.is_empty()
    }

    /// Says whether the run has deleted what an entry names. A deleted key has an entry for its waiting period.
    pub fn removes(&self, entry: &Entry) -> bool {
        let is_deleted = self.deleted.iter().any(|gone| entry.is_of(&gone.id, &gone.resource_type, &gone.physical_id));
        // A log group that comes back is another one, so what has retained the deleted one does not count for it.
        let is_earlier_group = entry.resource_type == LOG_GROUP && entry.run_id < self.run_id;
        is_deleted && (is_earlier_group || !self.left.iter().any(|left| left.is_same(entry)))
            || !self.ended.is_empty() && self.ended.contains(&entry.key())
            || entry.run_id < self.run_id && self.ends_part(entry)
    }

    /// Says whether `part`, of an earlier life, ends because this run removes or replaces the entry of its whole. Nothing else
    /// can end an item of a user pool or a helper of CDK.
    fn ends_part(&self, part: &Entry) -> bool {
        let has_deleted = |resource_type: &str, id: &str| {
            self.deleted.iter().any(|it| it.resource_type == resource_type && it.physical_id == id)
        };
        if ebb_catalog::parts::is_item_of_pool(&part.resource_type) {
            return part.physical_id.split_once('|').is_some_and(|(pool, _)| has_deleted("AWS::Cognito::UserPool", pool));
        }
        // A helper of CDK, such as that of `autoDeleteObjects`, is nothing in AWS, and has a new ID in each life.
        let Some(target) = ebb_catalog::helpers::target(&part.resource_type) else { return false };
        let Some(whole) = &part.facts.part_of else { return false };
        let is_whole =
            |it: &Entry| it.kind == Kind::Retained && it.resource_type == target.resource_type && it.physical_id == *whole;
        has_deleted(target.resource_type, whole) || self.left.iter().any(is_whole)
    }
}

fn is_in_aws(resource_type: &str) -> bool {
    ebb_catalog::find(resource_type).method != ebb_catalog::Method::RecordOnly
}

/// Makes an entry of this `kind` for the resource `id`, with the cause, the facts and the link that the record has for it.
fn entry(record: &RunRecord, kind: Kind, id: &str, resource_type: &str, physical_id: &str, why: &str) -> Entry {
    let arn = if kind == Kind::Retained { record.traces.arns.get(id).map(String::as_str) } else { None };
    let noted = record.traces.facts.get(id).cloned().unwrap_or_default();
    let noted = Facts { marks: record.traces.marks.get(id).cloned().unwrap_or_default(), ..noted };
    let resource = record.resources.get(id);
    let is = |code| resource.is_some_and(|row| row.has_reason(code));
    let copy = Facts { needs: noted.needs.clone(), copy_of: resource.map(|row| row.physical_id.clone()), ..Facts::default() };
    let (cause, mut facts) = match kind {
        Kind::Retained if is(Code::Retained) => (LeftBy::DeletionPolicy, noted),
        Kind::Retained if is(Code::RetainedByRequest) => (LeftBy::RetainResources, noted),
        Kind::Retained if is(Code::HoldsRetained) => (LeftBy::NeededByData, noted),
        Kind::Retained if is(Code::StillNeeded) => (LeftBy::NeededByStack, noted),
        Kind::Retained | Kind::Orphan => (LeftBy::Orphan, Facts { marks: noted.marks, ..Facts::default() }),
        Kind::FinalSnapshot => (LeftBy::FinalSnapshot, copy),
        Kind::Backups => (LeftBy::Backups, Facts { identifier: noted.identifier, ..copy }),
        Kind::PendingDeletion => (LeftBy::WaitingPeriod, Facts::default()),
        Kind::LogGroup => (LeftBy::MadeByAws, Facts { confirmable: true, ..Facts::default() }),
    };
    if !matches!(kind, Kind::Orphan | Kind::PendingDeletion) {
        // What a leftover leaves follows that leftover.
        let of_leftover = record.traces.listed.entries.get(id).and_then(|leftover| leftover.facts.made);
        facts.made = record.traces.made.get(id).copied().or(of_leftover);
    }
    facts.takes_name = (kind == Kind::Retained).then(|| record.traces.fixed_names.contains(id));
    if matches!(kind, Kind::Retained | Kind::FinalSnapshot)
        && let Some(created) = &record.traces.created_in_vain
    {
        facts.undeployed = Some(if created.contains(id) { Undeployed::CreatedInVain } else { Undeployed::Recorded });
    }
    if kind == Kind::PendingDeletion
        && let Some(row) = resource
        && let Some(&waiting) = record.traces.waiting_days.get(id)
    {
        facts.aws_deletes_at = Some(row.delete.started_at.max(record.started_at) + days(waiting));
    }
    let construct_path = resource.and_then(|row| row.construct_path.as_deref()).map(text::display);
    Entry {
        kind,
        cause: Some(cause),
        facts: Facts { construct_path, ..facts },
        // What a leftover leaves belongs to the same resource of the template.
        id: text::display(record.traces.listed.entries.get(id).map_or(id, |leftover| &leftover.id)),
        resource_type: text::display(resource_type),
        physical_id: text::display(physical_id),
        why: text::brief(why, 400),
        unverified: false,
        link: match kind {
            Kind::FinalSnapshot => snapshot_link(&record.run, resource_type, physical_id),
            Kind::Backups => None,
            _ => resource_link(&record.run, resource_type, physical_id, arn),
        },
        owner: record.traces.owner.clone(),
        left_at: record.at,
        run_id: record.run.run_id.clone(),
        dismissed: false,
        has_dismissal_mark: false,
        notes: Notes {
            data_in: record.traces.key_uses.get(id).map(KeyUse::services).unwrap_or_default(),
            needs_aliases: record.traces.key_uses.get(id).is_some_and(|key_use| key_use.needs_aliases),
            ..Notes::default()
        },
        saved_row: matches!(kind, Kind::Retained | Kind::FinalSnapshot | Kind::Backups).then(|| saved_row(record, id)).flatten(),
    }
}

/// Returns where the row `name` is saved, or `None` if the run has not tried to save it.
fn saved_row(record: &RunRecord, name: &str) -> Option<SavedRow> {
    let is_saved = *record.traces.saved_rows.get(name)?;
    Some(if is_saved { SavedRow::Under(name.to_owned()) } else { SavedRow::Missing })
}

/// Lets an orphan whose key is unknown need all keys that the run retains.
fn with_keys_of_life(record: &RunRecord, mut orphan: Entry) -> Entry {
    if orphan.may_need_any_key() {
        let keys = record.resources.values().filter(|row| row.is_retained() && ebb_catalog::is_kms_key(&row.resource_type));
        orphan.facts.needs.extend(keys.map(|key| key.physical_id.clone()));
    }
    orphan
}

/// Makes the entry for an orphan of a deleted state.
fn not_deleted(record: &RunRecord, orphan: &ResourceAddress, why: &str) -> Entry {
    let listed = entry(record, Kind::Orphan, &orphan.id, &orphan.resource_type, &orphan.physical_id, why);
    with_keys_of_life(record, Entry { saved_row: saved_row(record, &orphan_key(&orphan.id)), ..listed })
}

/// Makes the entry for a blocker that stays, or for something that a delete has left behind.
fn left_behind(record: &RunRecord, Behind { id, resource_type, physical_id, why }: &Behind) -> Entry {
    let is_handler = |name: &str| ebb_catalog::is_custom_resource(name) && ebb_catalog::helpers::find(name).is_none();
    let unverified = match resource_type.as_str() {
        // Only a container that has run creates it.
        LOG_GROUP => true,
        // The check has found it before the first delete, and a custom resource that has made it deletes it after that.
        "AWS::Lambda::EventSourceMapping" => {
            record.resources.values().any(|row| row.status == Status::Deleted && is_handler(&row.resource_type))
        }
        _ => false,
    };
    Entry { cause: Some(LeftBy::LeftBehind), unverified, ..entry(record, Kind::Orphan, id, resource_type, physical_id, why) }
}

fn entry_for_candidate(record: &RunRecord, candidate: &Candidate) -> Entry {
    let Candidate { id, resource_type, physical_id, .. } = candidate;
    let mut left = entry(record, Kind::Orphan, id, resource_type, physical_id, candidate.reason());
    left.facts = Facts { was_candidate: true, marks: left.facts.marks, ..candidate.facts.clone() };
    if candidate.treatment() == Treatment::CopiesListed {
        // The marks of its keys stand for it, as for the backups of any deleted resource.
        left.facts.needs.clear();
        return Entry { kind: Kind::Backups, link: None, ..left };
    }
    left.unverified = candidate.existence != Some(Existence::Exists);
    left.saved_row = saved_row(record, &candidate.name());
    let can_be_deleted = left.row_name().is_some() && left.facts.identifier.is_some();
    if can_be_deleted && candidate.is_like_retained {
        return Entry { kind: Kind::Retained, cause: Some(LeftBy::DeletionPolicy), ..left };
    }
    left.facts.confirmable = can_be_deleted;
    if record.traces.is_without_state || left.facts.is_of_cancelled_deployment() {
        left.notes.stuck = Some(Stuck { why: left.why.clone(), way_out: left.way_out_of_orphan(&record.run) });
    }
    left
}

/// Makes the entry for the resource itself, if it is still in AWS although no state records it any more: it is retained, or a key
/// in its waiting period.
fn itself(record: &RunRecord, id: &str, row: &ResourceRecord) -> Option<Entry> {
    let new_entry = |kind, why: &str| Some(entry(record, kind, id, &row.resource_type, &row.physical_id, why));
    match row.status {
        // The state of its whole is its trace.
        Status::Retained if row.stay.left_to.is_some() => None,
        // The other stack's state is the trace of a shared resource.
        Status::Retained
            if row.is_retained() && row.stay.shared.is_none() && record.is_state_removed(id) && is_in_aws(&row.resource_type) =>
        {
            let mut left = new_entry(Kind::Retained, row.message.as_deref().unwrap_or("it is retained"))?;
            if matches!(row.check.result, Some(Preflight::Refuses { reason: Code::TakenOver, .. })) {
                (left.kind, left.cause, left.facts.confirmable) = (Kind::Orphan, Some(LeftBy::Orphan), true);
                left.facts.made = None;
            }
            if let Some(code) = row.spared_as() {
                (left.kind, left.cause) = (Kind::Orphan, Some(LeftBy::Orphan));
                (left.facts.confirmable, left.facts.was_spared) = (true, true);
                left.notes.refused_by_aws = Some(RefusedByAws::new(code, record));
                left.notes.stuck = Some(left.stuck_as_spared(code, &left.why, &record.run));
            }
            Some(left)
        }
        Status::Deleted if ebb_catalog::is_kms_key(&row.resource_type) && !row.delete.already => {
            new_entry(Kind::PendingDeletion, &super::why_key_waits(&record.run))
        }
        _ => None,
    }
}

/// Says whether the run lists a final snapshot or backups of the resource `id`.
pub(super) fn leaves_copy(record: &RunRecord, id: &str) -> bool {
    record.resources.get(id).is_some_and(|row| copy(record, id, row).is_some())
}

/// Makes the entry for the final snapshot or the backups of a resource, if it has left any.
fn copy(record: &RunRecord, id: &str, row: &ResourceRecord) -> Option<Entry> {
    let context = &row.delete.callback_context;
    // Such a snapshot exists also if AWS has refused the delete after it.
    let is_taken_before = ebb_catalog::find(&row.resource_type).snapshot == Some(ebb_catalog::Snapshot::BeforeDelete);
    let snapshot = match row.status {
        _ if ebb_catalog::find(&row.resource_type).snapshot.is_none() => None,
        Status::Deleted => row.delete.final_snapshot.clone(),
        // AWS continues the delete, and the next run does not know the name of the snapshot.
        _ if row.is_being_deleted() || context.requested_at.is_some() || is_taken_before => {
            context.final_snapshot.as_deref().map(FinalSnapshot::unsure)
        }
        _ => None,
    };
    let new_entry = |kind, name: &str, why: &str| entry(record, kind, id, &row.resource_type, name, why);
    let snapshot_entry = |name: &str| new_entry(Kind::FinalSnapshot, name, &format!("the final snapshot of {}", row.physical_id));
    match snapshot {
        Some(FinalSnapshot { name, unverified }) => Some(Entry { unverified, ..snapshot_entry(&name) }),
        None if row.status == Status::Deleted && record.traces.backups.contains(id) => Some(Entry {
            unverified: true,
            ..new_entry(Kind::Backups, &row.physical_id, "AWS retains backups of it after its delete")
        }),
        None => None,
    }
}

/// Makes the entries for the log groups that the run leaves.
fn log_groups(record: &RunRecord) -> impl Iterator<Item = Entry> {
    left::left_by_run(record).map(|LeftLog { name, writer, cause, is_only_retained, why }| {
        let mut left = entry(record, Kind::LogGroup, writer, LOG_GROUP, name, &why);
        left.facts.is_only_retained = is_only_retained;
        if cause == LeftBy::SparedLogs && !is_only_retained && !left::is_spared_only_for_audit(record, name) {
            // Others may write to it, so it does not belong to this writer alone.
            left.facts.made = None;
        }
        Entry { unverified: true, cause: Some(cause), ..left }
    })
}
