//! The tasks of a wave and their results. The state machine passes them between the planner and the worker.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::aws::Span;
use ebb_model::cdkd::history::Made;
use ebb_model::cdkd::state::{Proof, Remnant, bare_row};
use ebb_model::json::is_default;
use ebb_model::provider::blockers::Findings;
use ebb_model::text::fit::fit;
use ebb_model::{CallbackContext, Code, FinalSnapshot, Instant, Preflight, ProvisionedBy, Reason, Remedy, Resource, Row, text};
use serde::{Deserialize, Serialize};

use crate::stored::list::{Facts, UniqueId};
use crate::stored::record::{KeyUse, OtherCopies};
use crate::{RunRecord, Status};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[serde(tag = "mode", rename_all = "camelCase")]
pub enum TaskMode {
    /// Make the preflight check, which changes nothing.
    #[default]
    Check,
    /// Make the preflight check again, because the last one is old. The delete begins only if nothing refuses it.
    CheckAndDelete,
    /// Make the next call that the delete needs.
    Delete,
    /// The run was stopped during the delete: read whether the resource still exists, and change nothing.
    CheckExists,
    /// It is retained and blocks other resources: read whether it still exists, and change nothing.
    CheckRetained(RetainedCheck),
}

/// What only the check of something that stays asks. A task that can delete has none of it.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[serde(default)]
pub struct RetainedCheck {
    /// For a resource that stays because of marks: their keys in the bucket. The worker then also asks whether what they list
    /// still exists.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<String>,
    /// For a resource that no state records: what to ask AWS about.
    pub probe: Option<crate::task::Probe>,
}

/// How a task asks whether a CloudFormation stack owns the data that its delete would remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum OwnerQuestion {
    /// Together with its other checks, or before its delete.
    Also,
    /// The resource needs no other check.
    Only,
}

/// A retained bucket or repository that the handler of a custom resource could empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EmptiedStore {
    pub resource_type: String,
    pub physical_id: String,
}

/// The question of a run that deletes no data: does the CloudFormation stack of this resource own something that it deletes?
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StackQuestion {
    pub resource_type: String,
    pub logical_id: String,
    /// As CloudFormation would have it.
    pub physical_id: String,
    /// The [fingerprints](ebb_model::cdkd::cloudformation_id::fingerprint) of what the run deletes.
    pub going: Vec<String>,
    /// Those of what it deletes, but can only compare by its logical ID. A second deployment of the same template has these IDs,
    /// too. So they count only if CloudFormation also has one of `going` or of `spared`.
    pub parts: Vec<String>,
    /// Those of the resources without data that the request retains.
    pub spared: Vec<String>,
    /// Whether the run deletes more than these lists have room for.
    pub has_more: bool,
}

/// A yes to that question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owned {
    /// It names the stack, for people.
    pub claim: String,
    /// The first of [`StackQuestion::going`] and [`StackQuestion::parts`] that the stack owns.
    pub resources: Vec<String>,
}

/// Why that question has neither a yes nor a no.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum OwnerDoubt {
    /// A stack has something with the same ID, but the request confirms the resource. The text says which, for people.
    Claim(String),
    /// The call has failed, or the question about a [`StackQuestion`] has no clear answer.
    NoAnswer,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[serde(rename_all = "camelCase")]
pub struct Task {
    /// `stack/LogicalId`.
    pub id: String,
    /// The resource type, for readers of the execution's history.
    #[serde(rename = "type")]
    pub resource_type: String,
    /// The step of the plan that made this task. The result has the same step.
    pub step: u64,
    /// When the first call of the delete was planned.
    pub started_at: Instant,
    /// When cdkd wrote the state. 0 if that is unknown.
    #[serde(default)]
    pub deployed_at: Instant,
    /// For a bucket that cdkd may have taken over: an object that is older than this is not the stack's. Otherwise 0.
    #[serde(default, skip_serializing_if = "is_default")]
    pub own_since: Instant,
    /// The check must prove that a deployment of the preview has made the resource. A leftover has that order in its entry.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_proof: bool,
    /// What cdkd's files contribute to that proof.
    pub made: Option<Made>,
    /// For data in a run with `madeWithin`: the other accounts with which its template shares it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub admitted: Vec<String>,
    /// For a group of DNS records in a retained zone: the positions of the records that stay with it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub staying_records: Vec<usize>,
    /// It is a setting of something that this run does not delete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub parent_stays: bool,
    /// What to do. A payload must have it, so that no worker deletes what another version of the planner wants to check.
    #[serde(flatten)]
    pub mode: TaskMode,
    /// For a container, such as a hosted zone: how many of the things in it can be the run's own. `None` if that is unknown.
    pub own_contents: Option<usize>,
    /// The run also deletes what it is a part of: the VPC of a subnet, or the cluster of a database instance.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub whole_goes: bool,
    /// For the notifications of a bucket: another stack has entries there, which the handler would remove, too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub own_entries_only: bool,
    /// The run is bound to a plan that does not switch its deletion protection off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub protection_stays: bool,
    /// For an ECS cluster: the fingerprints of the run's task definitions and services. `None` if they are unknown.
    pub own_workloads: Option<Vec<String>>,
    /// For the check of a database with a final snapshot: how many the run takes that count against the same quota.
    #[serde(default, skip_serializing_if = "is_default")]
    pub snapshots: usize,

    /// For the check of data with a key: the worker also asks whether snapshots or backups outlive it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub asks_for_copies: bool,
    /// For the check of a key: the worker also asks what it encrypts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub asks_for_key_use: bool,
    pub owner: Option<OwnerQuestion>,
    /// For a custom resource that is none of CDK's: the data that this question is about.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub may_empty: Vec<EmptiedStore>,
    /// One task of a run asks this in place of the question about its own resource.
    pub stack_question: Option<Box<StackQuestion>>,

    #[serde(default, skip_serializing_if = "CallbackContext::is_empty")]
    pub callback_context: CallbackContext,
    /// How long the worker may wait for the delete before it returns that the delete is in progress.
    #[serde(default, rename = "maxWaitMs", with = "ebb_model::time::in_millis")]
    pub max_wait: Duration,
    /// The position of the resource, if its state is large.
    pub span: Option<Span>,
}

impl Task {
    /// Says whether the task is a preflight check or the check of something that stays. `CheckAndDelete` and `CheckExists` are
    /// neither.
    pub fn is_preflight(&self) -> bool {
        matches!(self.mode, TaskMode::Check | TaskMode::CheckRetained(_))
    }

    /// Returns what the task asks about something that stays, or `None` if it has another mode.
    pub fn retained_check(&self) -> Option<&RetainedCheck> {
        if let TaskMode::CheckRetained(check) = &self.mode { Some(check) } else { None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Default)]
#[serde(rename_all = "camelCase")]
pub enum TaskOutcome {
    Deleted,
    /// The delete is in progress, or Ebb has to try it again.
    #[default]
    InProgress,
    /// No call could address it, or Ebb could not verify that it is deleted. It stays in the state.
    Skipped,
    /// The delete failed. It stays in the state.
    Failed,
    /// No delete has begun. This is the result of the preflight check.
    Checked(Preflight),
}

/// The result of a task. At most [`TaskResult::MAX_BYTES`] as JSON, so that the results of a wave of 100 fit into a payload.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[serde(rename_all = "camelCase")]
pub struct TaskResult {
    /// `stack/LogicalId`.
    pub id: String,
    pub step: u64,
    pub outcome: TaskOutcome,
    /// Whether it did not exist any more before this run deleted it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub already: bool,
    /// For a leftover: whether CloudFormation says that one of its stacks has it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_adopted: bool,
    /// When AWS has created a candidate, if its probe asks for that.
    pub created_at: Option<Instant>,
    /// The answer to [`Task::asks_for_copies`].
    pub other_copies: Option<OtherCopies>,
    /// The answer to [`Task::asks_for_key_use`].
    pub key_use: Option<Box<KeyUse>>,
    /// An error that can pass, and for which one of these two answers is unknown. The planner decides whether to ask again.
    pub list_error: Option<Reason>,
    pub owner_doubt: Option<OwnerDoubt>,
    pub owned: Option<Box<Owned>>,
    /// Why. For a delete in progress: the error after which Ebb has to try again.
    pub reason: Option<Reason>,
    /// For people; sanitized.
    pub message: Option<String>,
    /// What helps after the error of AWS in `reason`.
    pub remedy: Option<Remedy>,
    /// For a delete in progress without an error: an error of AWS that an earlier call of this task got.
    pub last_error: Option<String>,
    /// The final snapshot of a deleted resource.
    pub final_snapshot: Option<FinalSnapshot>,
    /// How long to wait before the next call, in milliseconds.
    #[serde(default, rename = "callbackDelayMs", with = "ebb_model::time::optional_millis")]
    pub callback_delay: Option<Duration>,
    /// The context for the next call. With `None`, the old one stays.
    pub callback_context: Option<CallbackContext>,
    /// What blocks the resource, if the worker has asked.
    pub blockers: Option<Findings>,
    /// How long the worker took, in milliseconds.
    #[serde(default)]
    #[serde(rename = "ms", with = "ebb_model::time::in_millis")]
    pub took: Duration,
    #[serde(default)]
    pub ended_at: Instant,
    /// How often the same task was sent before (`$$.State.RetryCount`). Above 0, an earlier call may still be running.
    #[serde(default, skip_serializing_if = "is_default")]
    pub retry: u32,
}

impl TaskResult {
    /// The largest result, in bytes of JSON.
    pub const MAX_BYTES: usize = 1024;
    /// The largest callback context, in bytes of JSON. The message is shortened to make room for it.
    pub const MAX_CONTEXT_BYTES: usize = 512;
    /// How many bytes of a message stay when blockers need the room.
    const SHORT_MESSAGE: usize = 400;

    pub fn new(id: &str, step: u64, outcome: TaskOutcome) -> Self {
        TaskResult { id: id.to_owned(), step, outcome, ..TaskResult::default() }
    }

    /// Adds the reason, and a message that is sanitized here.
    pub fn because(mut self, reason: impl Into<Reason>, message: &str) -> Self {
        self.reason = Some(reason.into());
        self.message = Some(text::display(message)).filter(|message| !message.is_empty());
        self
    }

    /// Shortens the result to [`Self::MAX_BYTES`]. A callback context over its limit makes it `failed`, because a request
    /// token could be lost with the context.
    pub fn fit(mut self) -> Self {
        if let Some(context) = &mut self.callback_context {
            // Without its context, the next call could not switch the deletion protection on again.
            fit(context, Self::MAX_CONTEXT_BYTES, |context, excess| {
                context.error.as_mut().is_some_and(|error| error.until.take().is_some())
                    || context.failure.as_mut().is_some_and(|failure| shorten(&mut failure.message, excess))
            });
        }
        let size = |context: &CallbackContext| serde_json::to_vec(context).map_or(usize::MAX, |bytes| bytes.len());
        if self.callback_context.as_ref().is_some_and(|context| size(context) > Self::MAX_CONTEXT_BYTES) {
            self.callback_context = None;
            self.outcome = TaskOutcome::Failed;
            self = self.because(Code::CallbackContextTooLarge, "the callback context is over 512 bytes");
        }
        fit(&mut self, Self::MAX_BYTES, |result, excess| result.last_error.as_mut().is_some_and(|text| shorten(text, excess)));
        // A long message gives way first: it names the same blockers.
        fit(&mut self, Self::MAX_BYTES, |result, excess| {
            let has_blockers = result.blockers.as_ref().is_some_and(|found| !found.is_empty());
            match result.text_mut() {
                Some(text) if has_blockers && text.len() > Self::SHORT_MESSAGE => {
                    *text = text::shorten(text, Self::SHORT_MESSAGE - 16);
                    true
                }
                Some(text) if !has_blockers => shorten(text, excess),
                _ => result.blockers.as_mut().is_some_and(Findings::shorten),
            }
        });
        self
    }

    /// The text for people. Only this part can be cut.
    fn text_mut(&mut self) -> Option<&mut String> {
        match &mut self.outcome {
            TaskOutcome::Checked(Preflight::Refuses { message, .. } | Preflight::Unknown { message, .. }) => Some(message),
            _ => self.message.as_mut(),
        }
    }
}

/// Removes at least `excess` bytes. Returns `false` if the text is empty.
fn shorten(text: &mut String, excess: usize) -> bool {
    if text.is_empty() {
        return false;
    }
    *text = text::cut(text, text.len().saturating_sub(excess.max(16)));
    true
}

impl RunRecord {
    /// Marks a resource as deleted whose delete had not ended when the run was stopped.
    pub fn was_deleted(&mut self, result: &TaskResult) {
        if let Some(resource) = self.resources.get_mut(&result.id).filter(|resource| resource.is_being_deleted()) {
            // The question whether it still exists was a task like any other, so a delete in progress was in flight for it.
            let ended_at = result.ended_at.max(resource.delete.started_at);
            let asked = if resource.status == Status::InProgress { resource.change(Status::InFlight, ended_at) } else { Ok(()) };
            let changed = asked.and_then(|()| resource.change(Status::Deleted, ended_at));
            (resource.reason, resource.delete.already) = (result.reason.clone(), result.already);
            resource.message = result.message.as_deref().map(text::display);
            resource.delete.final_snapshot.clone_from(&result.final_snapshot);
            self.stop_if_illegal(&result.id, changed);
        }
    }
}

/// Holds what a worker needs to ask AWS about a resource that no state records.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Probe {
    physical_id: String,
    by_cloud_control: bool,
    unique_id: Option<UniqueId>,
    /// A resource with this name that AWS has created later is another one. 0 if that is unknown.
    pub created_before: Instant,
    /// The last characters of the IDs of its keys. Whole IDs of many keys would not fit into a wave.
    key_endings: BTreeSet<String>,
    asks_for_date: bool,
}

/// Returns the last six characters of a key's ID or ARN.
fn ending(key: &str) -> &str {
    key.get(key.len().saturating_sub(6)..).unwrap_or(key)
}

impl Probe {
    pub(crate) fn new(physical_id: &str, facts: &Facts) -> Probe {
        let known = facts.identifier.clone().unwrap_or_default();
        Probe {
            physical_id: physical_id.to_owned(),
            by_cloud_control: known.by_cloud_control,
            unique_id: known.unique_id,
            created_before: known.created_before,
            key_endings: facts.needs.iter().map(|key| ending(key).to_owned()).collect(),
            asks_for_date: false,
        }
    }

    pub(crate) fn with_date(self, asks_for_date: bool) -> Probe {
        Probe { asks_for_date, ..self }
    }

    /// Returns the resource with which to ask AWS for the date of its creation, if the planner needs that date. A provider dates
    /// a log group with one of AWS's names only as a leftover.
    pub fn to_date(&self, resource: &Resource) -> Option<Resource> {
        let remnant = Remnant::leftover(&resource.logical_id, self.created_before, Proof::NotNeeded);
        self.asks_for_date.then(|| Resource { remnant: Some(remnant), ..resource.clone() })
    }

    /// Says whether the key with this ARN may have encrypted the resource.
    pub fn may_have_had(&self, key: &str) -> bool {
        self.key_endings.contains(ending(key))
    }

    pub fn row(&self, logical_id: &str, resource_type: &str) -> Row {
        let mut row = bare_row(logical_id, resource_type, &self.physical_id);
        row.provisioned_by = if self.by_cloud_control { ProvisionedBy::CloudControl } else { ProvisionedBy::Sdk };
        row.attributes.extend(self.unique_id.clone().map(|id| (id.attribute, id.value.into())));
        row
    }
}
