//! The run record: what a run stores between two calls. The planner writes it before the plan takes effect, so that each plan
//! counts once. The report and the event log are made from it. It has names, types, ids and errors, but no property values.

mod candidate;
pub mod foreseen;
pub mod journal;
mod key_use;
mod listed;
mod log_group;
mod remains;
mod resource;
mod settle;
pub mod status;
mod traces;
mod unsettled;

use std::collections::{BTreeMap, BTreeSet};

pub use candidate::Candidate;
use ebb_model::cause::warning::{Warning, WarningKind, Warnings};
use ebb_model::cdkd::identity::Hash;
use ebb_model::json::is_default;
use ebb_model::{Caution, Code, Instant, Run, RunError, RunResult, Scope, text};
pub use key_use::KeyUse;
pub use listed::{LeftoversOfRun, Whole};
pub use log_group::{LogGroup, WhyLogsStay};
pub use remains::Remains;
pub use resource::{CheckRecord, DeleteRecord, Existence, LastCall, ResourceRecord, Shared, SharedStage, StayRecord};
use serde::{Deserialize, Serialize};
pub use traces::{Behind, OtherCopies, OutsideData, ResourceAddress, Traces};

use crate::Status;
use crate::stored::record::foreseen::Foresight;
use crate::stored::warnings::WarningsOfRun;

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
    pub at: Instant,
    /// When the first plan was made.
    pub started_at: Instant,
    /// The current segment, from 1.
    pub segment: u32,
    /// Estimated events in that segment's history.
    pub events: u64,
    pub wave: u64,
    /// The answer of this plan, without the tasks.
    pub answer: Answer,
    /// The run does not end before this time, because a call that crashed or was retried may still be running.
    #[serde(default, skip_serializing_if = "is_default")]
    pub drain_until: Instant,
    /// Preflight checks before this time do not count, because the run was paused or interrupted after them.
    #[serde(default, skip_serializing_if = "is_default")]
    pub checks_from: Instant,
    /// When the state was written that the run found: nothing in it was created later. 0 if unknown.
    #[serde(default, skip_serializing_if = "is_default")]
    pub deployed_at: Instant,
    /// In a dry run: the `lastModified` of the state that it read, or 0 if the state has none.
    pub planned_state: Option<Instant>,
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
    pub neighbours_at: Instant,
    #[serde(flatten, serialize_with = "WarningsOfRun::write", deserialize_with = "WarningsOfRun::read")]
    #[cfg_attr(feature = "testing", schemars(with = "WarningsOfRun"))]
    pub warnings: Warnings,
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
    pub at: Instant,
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
}

impl RunRecord {
    /// Adds a warning, unless the record has it. Its kind decides whether an output has room for it.
    pub fn warn(&mut self, caution: Caution, message: &str) {
        self.add_warning(caution.into(), message);
    }

    pub(crate) fn add_warning(&mut self, kind: WarningKind, message: &str) {
        self.warnings.add(Warning::new(kind, message));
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
        self.warnings.iter().map(|warning| Warning { kind: warning.kind, text: text::brief(&warning.text, max) }).collect()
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

    /// Whether `row` is a leftover that was gone before this run. The run neither deletes nor retains it, and removes its entry.
    pub fn has_found_gone(&self, row: &ResourceRecord) -> bool {
        self.run.scope() == Scope::Leftovers && row.status == Status::Retained && !row.is_retained()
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
        let is_for_data = |row: &ResourceRecord| {
            row.status == Status::Retained && (row.has_reason(Code::HoldsRetained) || row.stay.is_in_doubt)
        };
        let keys = self.in_stack(stack).filter(move |(_, row)| is_for_data(row)).map(|(id, _)| id);
        keys.filter(move |id| !self.traces.is_key_judged_again(&format!("{stack}/{id}")))
    }

    /// Logical ids of a stack's resources that a request retains, and that get the policy `Retain` for it.
    pub fn retained_by_request_in<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a str> {
        let is_named = |row: &ResourceRecord| row.status == Status::Retained && row.has_reason(Code::RetainedByRequest);
        self.in_stack(stack).filter(move |(_, row)| is_named(row) && !row.stay.is_chosen_earlier).map(|(id, _)| id)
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
