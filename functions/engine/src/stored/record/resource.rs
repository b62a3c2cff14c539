//! Defines what the run record has about one resource.

use std::time::Duration;

use ebb_model::json::is_default;
use ebb_model::provider::blockers::Findings;
use ebb_model::{CallbackContext, Code, FinalSnapshot, Instant, Preflight, Reason, Remedy};
use serde::{Deserialize, Serialize};

use super::foreseen::Foreseen;
use super::status::{IllegalTransition, Status, transition};

/// Holds what a run knows about one resource. The stored form has the fields of its three phases side by side.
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
    /// The last resource (`stack/LogicalId`) that had to be deleted before this one. For a blocked resource: the cause.
    pub waited_for: Option<String>,
    /// Why it has its status. For a delete in progress: the last error.
    pub reason: Option<Reason>,
    /// For people; sanitized.
    pub message: Option<String>,
    /// Whether it is not among the `resources` of its state, but cdkd records it elsewhere.
    pub is_remnant: bool,
    pub foreseen: Foreseen,
    #[serde(flatten)]
    #[serde_with(skip_apply)]
    pub check: CheckRecord,
    #[serde(flatten)]
    #[serde_with(skip_apply)]
    pub delete: DeleteRecord,
    #[serde(flatten)]
    #[serde_with(skip_apply)]
    pub stay: StayRecord,
}

/// Holds what the preflight check of a resource asks, and what it has found.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct CheckRecord {
    /// Whether it is in flight for its preflight check.
    #[serde(rename = "preflight")]
    pub is_in_flight: bool,
    #[serde(rename = "preflightResult")]
    pub result: Option<Preflight>,
    /// CloudFormation has not answered the last question whether it owns the data.
    pub is_owner_unknown: bool,
    /// For a bucket that cdkd may have taken over: an object that is older than this is not the stack's. Otherwise 0.
    pub own_since: Instant,
    /// The run deletes it only with the proof that a deployment of the preview has made it.
    pub needs_proof: bool,
    /// cdkd's events show that it has created this resource, and not all others. Those may come from an import.
    pub is_added_later: bool,
    /// What blocked it when a worker last asked.
    pub blockers: Findings,
    pub checked_at: Instant,
    /// Since when the check has had no result, or the worker could not read the state or use its role.
    pub unknown_since: Instant,
}

/// Holds how far the delete of a resource is, and how it has ended.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct DeleteRecord {
    pub crashes: u32,
    /// The wave of its first call.
    pub wave: u64,
    /// When its first call was planned.
    pub started_at: Instant,
    /// When AWS accepted the first call and did not throttle it. The timeout counts from this time.
    pub accepted_at: Instant,
    /// When its worker saw the end. Without a worker: when the planner settled it.
    pub ended_at: Instant,
    /// How long its worker in the current wave may wait for the delete.
    #[serde(rename = "maxWaitMs", with = "ebb_model::time::in_millis")]
    #[cfg_attr(feature = "testing", schemars(with = "u64"))]
    pub max_wait: Duration,
    pub next_poll_at: Instant,
    /// For a delete in progress, or a check that is repeated: when Ebb stops waiting, as of its last answer. It only tells people.
    pub waits_until: Instant,
    pub callback_context: CallbackContext,
    /// What helps after its last error of AWS; see [`ResourceRecord::remedy`].
    pub remedy: Option<Remedy>,
    /// For a delete in progress: the last error of AWS, which later polls do not repeat.
    pub last_error: Option<String>,
    /// For a delete that has failed because the resource is in use.
    pub last_call: Option<LastCall>,
    /// The final snapshot of a deleted resource.
    pub final_snapshot: Option<FinalSnapshot>,
    /// Whether it did not exist any more.
    pub already: bool,
    /// How long all its calls took.
    #[serde(rename = "ms", with = "ebb_model::time::in_millis")]
    #[cfg_attr(feature = "testing", schemars(with = "u64"))]
    pub took: Duration,
    /// For the notifications of a bucket: another stack has entries there, which the handler would remove, too.
    pub own_entries_only: bool,
    /// It gets no call, blocks nothing, and ends with the delete of another resource: a helper of CDK whose handler has failed, or
    /// a retained part that AWS deletes with its whole.
    pub goes_with_target: bool,
}

/// Holds what a run knows about a resource that it leaves in AWS, or may leave.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct StayRecord {
    /// It is retained for a doubt, or with such data. The state gets `Retain` for it, because the run may delete the evidence.
    pub is_in_doubt: bool,
    /// It is retained for a choice from before its deployment. The mark has that choice, so the state keeps the template's policy.
    pub is_chosen_earlier: bool,
    /// A state needs it, so it must continue to work, also with what it needs outside the run.
    pub needs_outside: bool,
    /// It is retained for a cause of its own, and another stack records it, too. So the lists of both can get an entry for it.
    pub is_recorded_twice: bool,
    /// Another stack that records it, too.
    pub shared: Option<Shared>,
    /// For a retained resource that blocks the deletes of others: whether it still exists.
    pub existence: Option<Existence>,
    /// For a retained part in a nested stack: the resource (`stack/LogicalId`) of another state with which AWS deletes it.
    pub left_to: Option<String>,
    /// If the run leaves it: the resources (`stack/LogicalId`) that it would block if a request retained it.
    pub held_if_retained: Vec<String>,
}

/// The one more call that a delete gets after it has failed because the resource is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LastCall {
    /// It waits until the run has nothing else to do.
    Waits {
        since: Instant,
    },
    Made {
        at: Instant,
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

impl ResourceRecord {
    /// Whether its preflight check has no result yet and is repeated.
    pub(crate) fn is_unchecked(&self) -> bool {
        matches!(self.check.result, Some(Preflight::Unknown { .. }))
    }

    pub(super) fn shared_stage(&self) -> Option<SharedStage> {
        self.stay.shared.as_ref().map(|shared| shared.stage)
    }

    /// Whether no delete of it has begun, and nothing has settled it.
    pub fn is_open(&self) -> bool {
        self.status == Status::Waiting || self.check.is_in_flight
    }

    /// Sets the status, or fails if that change is illegal, and notes when the resource was settled.
    /// Every change of a status but a reopening goes through here. `status.rs` has the legal changes of both.
    pub(crate) fn change(&mut self, to: Status, now: Instant) -> Result<(), IllegalTransition> {
        self.status = transition(self.status, to)?;
        if to.is_settled() {
            (self.delete.ended_at, self.delete.waits_until) = (now, Instant::EPOCH);
        }
        if to == Status::Deleted {
            // The cluster that the delete of an instance has started runs on.
            let started_cluster = self.delete.callback_context.started_cluster.take();
            self.delete.callback_context = CallbackContext { started_cluster, ..CallbackContext::default() };
        }
        Ok(())
    }

    /// Says whether a task of the current wave checks or deletes it, or asks whether it exists.
    pub(crate) fn is_in_wave(&self) -> bool {
        self.status == Status::InFlight || self.stay.existence == Some(Existence::Asked)
    }

    /// Whether it is retained and may still exist.
    pub fn is_retained(&self) -> bool {
        self.status == Status::Retained && self.stay.existence != Some(Existence::Gone)
    }

    /// Says whether its delete has begun and has not ended. A preflight check does not count.
    pub fn is_being_deleted(&self) -> bool {
        matches!(self.status, Status::InFlight | Status::InProgress) && !self.check.is_in_flight
    }

    /// What helps, if its delete has failed with an error of AWS that a rule knows. Ebb's other codes say that themselves.
    pub fn remedy(&self) -> Option<Remedy> {
        let is_of_aws = matches!(self.reason, Some(Reason::Aws(_) | Reason::Ebb(Code::Denied | Code::ResourceTimeout)));
        if self.status == Status::Failed && is_of_aws { self.delete.remedy } else { None }
    }

    /// Why this resource would make the run refuse before its first delete. A resource that is not deleted cannot.
    pub fn guard(&self) -> Option<(Code, &str)> {
        let Some(Preflight::Refuses { reason, message }) = &self.check.result else { return None };
        (self.status == Status::Waiting && self.stay.shared.is_none()).then_some((*reason, message))
    }

    /// In a dry run that has ended: whether the teardown would delete it.
    pub fn would_be_deleted(&self) -> bool {
        self.status == Status::Waiting && self.guard().is_none()
    }

    pub fn has_reason(&self, code: Code) -> bool {
        self.reason.as_ref().is_some_and(|reason| *reason == code)
    }
}
