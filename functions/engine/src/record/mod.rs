//! The run record: what a run stores between two calls. The planner writes it before the plan takes effect, so that each plan
//! counts once. The report and the event log are made from it. It has names, types, ids and errors, but no property values.

pub mod confirmed;
pub(crate) mod critical_path;
pub mod journal;
pub mod key_use;
mod remains;
pub mod same;
mod settle;
pub mod status;
mod unsettled;
pub mod wave;

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cause::warning::{Warning, WarningKind, WarningKinds, Warnings};
use ebb_model::cdkd::identity::Hash;
use ebb_model::json::is_default;
use ebb_model::provider::blockers::Findings;
use ebb_model::{
    CallbackContext, Caution, Code, FinalSnapshot, Millis, Preflight, Reason, Remedy, Run, RunError, RunResult, text,
};
pub use remains::Remains;
use serde::{Deserialize, Serialize};
use status::{IllegalTransition, transition};

use crate::leftovers::Traces;
use crate::plan::foreseen::{Foreseen, Foresight};
use crate::{Status, TaskResult};

/// The record's format. A newer one is refused, and an older one is converted when it is read.
pub const RECORD_VERSION: u64 = 11;

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RunRecord {
    pub record_version: u64,
    /// The run. Its `execution` tells which execution the record belongs to.
    pub run: Run,
    /// The number of the last plan; the finish counts, too. It shows whether a request comes a second time.
    pub step: u64,
    /// When this plan was made. The state has the same time as `lastModified`.
    pub at: Millis,
    /// When the first plan was made.
    pub started_at: Millis,
    /// The current segment, from 1.
    pub segment: u32,
    /// Estimated events in that segment's history.
    pub events: u64,
    pub wave: u64,
    /// The answer of this plan, without the tasks.
    pub answer: Answer,
    /// The run does not end before this time, because a call that crashed or was retried may still be running.
    #[serde(default, skip_serializing_if = "is_default")]
    pub drain_until: Millis,
    /// Preflight checks before this time do not count, because the run was paused or interrupted after them.
    #[serde(default, skip_serializing_if = "is_default")]
    pub checks_from: Millis,
    /// When the state was written that the run found: nothing in it was created later. 0 if unknown.
    #[serde(default, skip_serializing_if = "is_default")]
    pub deployed_at: Millis,
    /// In a dry run: the `lastModified` of the state that it read, or 0 if the state has none.
    pub planned_state: Option<Millis>,
    /// Only in a dry run, and in a run that is bound to one.
    pub foresight: Option<Foresight>,
    /// The age and the due dates that the stack still has if a part of it stays.
    pub deployment: Option<ebb_model::cdkd::deployment::Deployment>,
    pub stacks: BTreeMap<String, StateDigests>,
    /// Every resource, by `stack/LogicalId`.
    pub resources: BTreeMap<String, ResourceRecord>,
    /// Orphans that the state lists (`stack/LogicalId`): left in AWS by earlier rollbacks, not deleted by this run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub orphans: Vec<String>,
    /// What the run may leave in AWS, and the deletes of log groups.
    #[serde(default, skip_serializing_if = "is_default")]
    pub traces: Traces,
    /// What the run has to do in the bucket in addition to the states of its resources.
    #[serde(default, skip_serializing_if = "is_default")]
    pub remains: Remains,
    /// What other stacks may use of these stacks.
    #[serde(default)]
    pub exports: Exports,
    /// When the neighbours were last read; see [`crate::neighbours`].
    #[serde(default, skip_serializing_if = "is_default")]
    pub neighbours_at: Millis,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Those of the warnings by which a program decides something.
    #[serde(default, skip_serializing_if = "is_default")]
    pub warning_kinds: WarningKinds,
    /// The kinds of the warnings that are not general, by their texts.
    #[serde(default, skip_serializing_if = "is_default")]
    pub kinds_of_warnings: BTreeMap<String, WarningKind>,
    /// The fields of the states that Ebb does not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_fields: Vec<String>,
    /// Whether the state did not exist any more when the run had the lock.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
    pub run_error: Option<RunError>,
    /// How it ended. This is the last write of a run.
    pub ended: Option<Ended>,
}

/// What the stacks of a run exported when it began.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct Exports {
    /// The stacks from which others may import.
    pub stacks: Vec<String>,
    /// The ids among the exported values.
    pub ids: BTreeSet<Hash>,
    /// The stacks (`region/Stack`) from which these import. The first delete removes the imports from the states.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub producers: BTreeSet<String>,
    /// For each output (`stack/Name`) with a known value: the resources (`stack/LogicalId`) that this names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub outputs: BTreeMap<String, BTreeSet<String>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Answer {
    pub next: PlanNext,
    #[serde(default, skip_serializing_if = "is_default")]
    pub seconds: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum PlanNext {
    Wave,
    #[default]
    Wait,
    /// Continue in a new segment: the history of this execution is nearly full.
    Again,
    /// Nothing was left to do: the run has ended, and its lock is released.
    Finish,
    /// The run has lost its lock, state or record: close the lock, and let the keeper settle the run.
    Stop,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Ended {
    pub result: RunResult,
    pub at: Millis,
    /// For people; display-safe.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
}

/// The digests of a state file, by which a run recognises its own writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StateDigests {
    /// sha256 of the file before the write of this plan.
    pub before: String,
    /// sha256 of the file after the write of this plan.
    pub after: String,
    /// Whether the state file was deleted, with everything that belongs to it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub removed: bool,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct ResourceRecord {
    #[serde(rename = "type")]
    #[serde_with(skip_apply)]
    pub resource_type: String,
    /// Its physical id, as recorded in the state; display-safe.
    pub physical_id: String,
    /// Its place in the CDK app, if the state has it; display-safe.
    pub construct_path: Option<String>,
    #[serde_with(skip_apply)]
    pub status: Status,
    pub crashes: u32,
    /// Whether it is in flight for its preflight check.
    pub preflight: bool,
    pub preflight_result: Option<Preflight>,
    /// CloudFormation has not answered the last question whether it owns the data.
    pub is_owner_unknown: bool,
    /// It is retained for a doubt, or with such data. The state gets `Retain` for it, because the run may delete the evidence.
    pub is_in_doubt: bool,
    /// For a bucket that cdkd may have taken over: an object that is older than this is not the stack's. Otherwise 0.
    pub own_since: Millis,
    /// cdkd's events show that it has created this resource, and not all others. Those may come from an import.
    pub is_added_later: bool,
    /// What blocked it when a worker last asked.
    pub blockers: Findings,
    pub checked_at: Millis,
    /// Since when the check has had no result, or the worker could not read the state or use its role.
    pub unknown_since: Millis,
    /// When its first call was planned.
    pub started_at: Millis,
    /// When AWS accepted the first call and did not throttle it. The timeout counts from this time.
    pub accepted_at: Millis,
    /// When its worker saw the end. Without a worker: when the planner settled it.
    pub ended_at: Millis,
    /// The last resource (`stack/LogicalId`) that had to be deleted before this one. For a blocked resource: the cause.
    pub waited_for: Option<String>,
    /// How long its worker in the current wave may wait for the delete.
    pub max_wait_ms: Millis,
    pub next_poll_at: Millis,
    /// For a delete in progress, or a check that is repeated: when Ebb stops waiting, as of its last answer. It only tells people.
    pub waits_until: Millis,
    pub callback_context: CallbackContext,
    /// Why it has its status. For a delete in progress: the last error.
    pub reason: Option<Reason>,
    /// For people; sanitized.
    pub message: Option<String>,
    /// What helps after its last error of AWS; see [`Self::remedy`].
    pub remedy: Option<Remedy>,
    /// For a delete in progress: the last error of AWS, which later polls do not repeat.
    pub last_error: Option<String>,
    /// For a delete that has failed because the resource is in use.
    pub last_call: Option<LastCall>,
    /// If the run leaves it: the resources (`stack/LogicalId`) that it would block if a request retained it.
    pub held_if_retained: Vec<String>,
    /// The final snapshot of a deleted resource.
    pub final_snapshot: Option<FinalSnapshot>,
    /// Whether it did not exist any more.
    pub already: bool,
    /// The wave of its first call.
    pub wave: u64,
    /// Another stack that records it, too.
    pub shared: Option<Shared>,
    /// It is retained for a cause of its own, and another stack records it, too. So the lists of both can get an entry for it.
    pub is_recorded_twice: bool,
    /// For the notifications of a bucket: another stack has entries there, which the handler would remove, too.
    pub own_entries_only: bool,
    /// A state needs it, so it must continue to work, also with what it needs outside the run.
    pub needs_outside: bool,
    /// It is retained for a choice from before its deployment. The mark has that choice, so the state keeps the template's policy.
    pub is_chosen_earlier: bool,
    /// For a retained resource that blocks the deletes of others: whether it still exists.
    pub existence: Option<Existence>,
    /// It gets no call, blocks nothing, and ends with the delete of another resource: a helper of CDK whose handler has failed, or
    /// a retained part that AWS deletes with its whole.
    pub goes_with_target: bool,
    /// For a retained part in a nested stack: the resource (`stack/LogicalId`) of another state with which AWS deletes it.
    pub left_to: Option<String>,
    /// Whether it is not among the `resources` of its state, but cdkd records it elsewhere.
    pub is_remnant: bool,
    pub foreseen: Foreseen,
    /// How long all its calls took, in milliseconds.
    pub ms: u64,
}

/// The one more call that a delete gets after it has failed because the resource is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LastCall {
    /// It waits until the run has nothing else to do.
    Waits {
        since: Millis,
    },
    Made {
        at: Millis,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Existence {
    NotAsked,
    /// The question is in the current wave.
    Asked,
    Exists,
    Gone,
    /// AWS did not say, so it counts as existing.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Shared {
    /// The logical id there and the stack, display-safe.
    pub with: String,
    pub stage: SharedStage,
    /// If the other stack records only the resource that this one is a part of, as a policy is of its role: that resource
    /// (`stack/LogicalId`).
    #[serde(default, skip_serializing_if = "is_default")]
    pub part_of: Option<String>,
}

/// How far a stack has given up a resource that another one records, too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum SharedStage {
    #[default]
    Recorded,
    /// This stack's state says that it gives the resource up.
    GivenUp,
    /// This stack's state no longer records it.
    Left,
}

/// The number of resources by result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct Counts {
    pub deleted: usize,
    pub retained: usize,
    pub skipped: usize,
    pub failed: usize,
    pub blocked: usize,
}

impl Counts {
    /// How many resources still exist, without the retained ones.
    pub fn left(&self) -> usize {
        self.skipped + self.failed + self.blocked
    }

    /// Says whether no resource was skipped, has failed or is blocked. Retained ones do not count.
    pub fn is_clean(&self) -> bool {
        self.left() == 0
    }

    /// Says whether a run for leftovers that has succeeded counts no resource, or has deleted none and leaves nothing in AWS.
    /// Such a run also retains entries that stand for nothing, such as a dismissed create.
    pub fn had_nothing_to_delete(&self, still_in_aws: &crate::leftovers::Tally) -> bool {
        *self == Counts::default() || (self.deleted == 0 && still_in_aws.is_empty())
    }
}

impl ResourceRecord {
    /// Whether its preflight check has no result yet and is repeated.
    pub(crate) fn is_unchecked(&self) -> bool {
        matches!(self.preflight_result, Some(Preflight::Unknown { .. }))
    }

    fn shared_stage(&self) -> Option<SharedStage> {
        self.shared.as_ref().map(|shared| shared.stage)
    }

    /// Whether no delete of it has begun, and nothing has settled it.
    pub fn is_open(&self) -> bool {
        self.status == Status::Waiting || self.preflight
    }

    /// Sets the status, or fails if that change is illegal, and notes when the resource was settled.
    /// Every change of a status but a reopening goes through here. `status.rs` has the legal changes of both.
    pub(crate) fn change(&mut self, to: Status, now: Millis) -> Result<(), IllegalTransition> {
        self.status = transition(self.status, to)?;
        if to.is_settled() {
            (self.ended_at, self.waits_until) = (now, 0);
        }
        if to == Status::Deleted {
            // The cluster that the delete of an instance has started runs on.
            let started_cluster = self.callback_context.started_cluster.take();
            self.callback_context = CallbackContext { started_cluster, ..CallbackContext::default() };
        }
        Ok(())
    }

    /// Says whether a task of the current wave checks or deletes it, or asks whether it exists.
    pub(crate) fn is_in_wave(&self) -> bool {
        self.status == Status::InFlight || self.existence == Some(Existence::Asked)
    }

    /// Whether it is retained and may still exist.
    pub fn is_retained(&self) -> bool {
        self.status == Status::Retained && self.existence != Some(Existence::Gone)
    }

    /// Says whether its delete has begun and has not ended. A preflight check does not count.
    pub fn is_being_deleted(&self) -> bool {
        matches!(self.status, Status::InFlight | Status::InProgress) && !self.preflight
    }

    /// What helps, if its delete has failed with an error of AWS that a rule knows. Ebb's other codes say that themselves.
    pub fn remedy(&self) -> Option<Remedy> {
        let is_of_aws = matches!(self.reason, Some(Reason::Aws(_) | Reason::Ebb(Code::Denied | Code::ResourceTimeout)));
        if self.status == Status::Failed && is_of_aws { self.remedy } else { None }
    }

    pub fn has_reason(&self, code: Code) -> bool {
        self.reason.as_ref().is_some_and(|reason| *reason == code)
    }
}

impl RunRecord {
    /// Adds a warning, unless the record has it. Its kind decides whether an output has room for it.
    pub fn warn(&mut self, caution: Caution, message: &str) {
        self.add_warning(caution.into(), message);
    }

    /// Warns of a loss of data that the request has ordered.
    pub(crate) fn warn_of_loss(&mut self, _: confirmed::Confirmed, message: &str) {
        self.add_warning(WarningKind::LostData, message);
    }

    /// Adds a warning, display-safe and only once, and remembers its kind and the first warning of that kind.
    fn add_warning(&mut self, kind: WarningKind, message: &str) {
        let message = text::display(message);
        if !self.warnings.contains(&message) {
            self.warnings.push(message.clone());
        }
        if kind != WarningKind::General {
            self.kinds_of_warnings.insert(message.clone(), kind);
        }
        self.warning_kinds.entry(kind).or_insert(message);
    }

    /// Adds the warnings that the record lacks, and returns whether one of them is new.
    pub fn warn_all(&mut self, caution: Caution, messages: impl IntoIterator<Item = String>) -> bool {
        let before = self.warnings.len();
        for message in messages {
            self.warn(caution, &message);
        }
        self.warnings.len() > before
    }

    /// All warnings, each cut to `max` bytes.
    pub fn sorted_warnings(&self, max: usize) -> Warnings {
        let kind = |warning: &String| self.kinds_of_warnings.get(warning).copied().unwrap_or(WarningKind::General);
        self.warnings.iter().map(|warning| Warning { kind: kind(warning), text: text::brief(warning, max) }).collect()
    }

    /// Whether a resource is deleted, or is being deleted.
    pub fn has_begun(&self) -> bool {
        self.resources.values().any(|row| row.status == Status::Deleted || row.is_being_deleted())
    }

    /// Whether this plan begins a delete or can remove the state, or an earlier one did. Until then, a run changes nothing.
    pub fn takes_effect(&self) -> bool {
        let is_complete = self.answer.next == PlanNext::Finish && self.run_error.is_none();
        !self.run.dry_run && (self.has_begun() || is_complete)
    }

    /// Marks a resource as deleted whose delete had not ended when the run was stopped.
    pub fn was_deleted(&mut self, result: &TaskResult) {
        if let Some(resource) = self.resources.get_mut(&result.id).filter(|resource| resource.is_being_deleted()) {
            // The question whether it still exists was a task like any other, so a delete in progress was in flight for it.
            let ended_at = result.ended_at.max(resource.started_at);
            let asked = if resource.status == Status::InProgress { resource.change(Status::InFlight, ended_at) } else { Ok(()) };
            let changed = asked.and_then(|()| resource.change(Status::Deleted, ended_at));
            (resource.reason, resource.already) = (result.reason.clone(), result.already);
            resource.message = result.message.as_deref().map(text::display);
            resource.final_snapshot.clone_from(&result.final_snapshot);
            self.stop_if_illegal(&result.id, changed);
        }
    }

    /// Whether `row` is a leftover that was gone before this run. The run neither deletes nor retains it, and removes its entry.
    pub fn has_found_gone(&self, row: &ResourceRecord) -> bool {
        self.run.is_of_leftovers() && row.status == Status::Retained && !row.is_retained()
    }

    /// Counts the resources by result, without the leftovers that were gone before the run.
    /// Resources that are not settled count as blocked, but not in a dry run: a real run would delete them.
    pub fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for resource in self.resources.values().filter(|r| r.status.is_settled() || !self.run.dry_run) {
            match resource.status {
                Status::Deleted => counts.deleted += 1,
                Status::Retained if self.has_found_gone(resource) => {}
                Status::Retained => counts.retained += 1,
                Status::Skipped => counts.skipped += 1,
                Status::Failed => counts.failed += 1,
                Status::Blocked | Status::Waiting | Status::InFlight | Status::InProgress => counts.blocked += 1,
            }
        }
        counts
    }

    /// Logical ids of a stack's resources that its state no longer records: deleted ones, and those that another stack takes
    /// over.
    pub fn deleted_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        let left = |row: &ResourceRecord| row.shared_stage() == Some(SharedStage::Left);
        self.in_stack(stack).filter(move |(_, row)| row.status == Status::Deleted || left(row)).map(|(id, _)| id)
    }

    /// Returns the logical IDs of a stack's waiting resources that its state gives up to another stack, but still records.
    pub fn given_up_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        let given_up = |row: &ResourceRecord| row.status == Status::Waiting && row.shared_stage() == Some(SharedStage::GivenUp);
        self.in_stack(stack).filter(move |(_, row)| given_up(row)).map(|(id, _)| id)
    }

    /// Logical ids of a stack's keys that this run retains because of what they encrypt, and of its data in doubt. After this run, the state may not show
    /// the reason any more.
    pub fn retained_keys_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        let is_for_data =
            |row: &ResourceRecord| row.status == Status::Retained && (row.has_reason(Code::HoldsRetained) || row.is_in_doubt);
        let keys = self.in_stack(stack).filter(move |(_, row)| is_for_data(row)).map(|(id, _)| id);
        keys.filter(move |id| !self.traces.is_key_judged_again(&format!("{stack}/{id}")))
    }

    /// Logical ids of a stack's resources that a request retains, and that get the policy `Retain` for it.
    pub fn retained_by_request_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        let is_named = |row: &ResourceRecord| row.status == Status::Retained && row.has_reason(Code::RetainedByRequest);
        self.in_stack(stack).filter(move |(_, row)| is_named(row) && !row.is_chosen_earlier).map(|(id, _)| id)
    }

    /// Returns the resources of one stack, without those of its nested stacks, each with its logical ID.
    pub fn in_stack<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = (&'a str, &'a ResourceRecord)> {
        let from = format!("{stack}/");
        self.resources.range(from..).map_while(move |(id, r)| Some((id.strip_prefix(stack)?.strip_prefix('/')?, r)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    #[error("the run record cannot be read")]
    Unreadable,
    #[error("the run record has version {0}, this version of Ebb knows up to {RECORD_VERSION}")]
    Newer(u64),
}

#[cfg(test)]
mod tests;
