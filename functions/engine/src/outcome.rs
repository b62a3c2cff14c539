//! The output of a teardown, which is also the Cause of a failed one. The finalizer writes it, and the notification reads it.

use ebb_model::cause::crash::Crash;
use ebb_model::cause::detail::{Allowing, DetailFields};
use ebb_model::cause::refusal::{Choice, Locked, UsedBy};
use ebb_model::cause::remedy::Policy;
use ebb_model::cause::warning::{WarningKinds, Warnings};
use ebb_model::request::label::ShortNames;
use ebb_model::request::saving::Saving;
use ebb_model::text::fit::More;
use ebb_model::{Code, Instant, Refusal, Remedy, Request, Run, RunError, RunResult};
use serde::{Deserialize, Serialize};

use crate::leftovers::Tally;
use crate::neighbours::{Tie, TieKind};
use crate::plan::EffectGroup;
use crate::stored::record::Counts;

/// The output of a teardown's execution.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RunOutput {
    /// How it ended.
    pub result: RunResult,
    /// cdkd's exit code.
    #[serde(default)]
    pub exit_code: u8,
    /// The run's id. `None` when Ebb refused the request before it made a run.
    #[serde(default)]
    #[serialize_always]
    pub run_id: Option<String>,
    /// The stack.
    pub stack: Option<String>,
    /// The stack's region.
    pub region: Option<String>,
    /// The stack's account.
    pub account: Option<String>,
    /// The value of its tag `owner`.
    pub owner: Option<String>,
    /// How many resources ended how.
    pub counts: Option<Counts>,
    /// Where the report is.
    pub report: Option<ReportFiles>,
    /// What happened.
    #[serde(default)]
    pub message: String,
    /// The cause alone, for a screen that has a title and commands. It names flags in place of fields.
    pub gist: Option<String>,
    /// The cause of a refusal whose result has several.
    pub refusal: Option<Refusal>,
    /// For `ActiveImports`: who uses the stack. For `Partial` and a dry run: who has something in one of its containers.
    pub used_by: Option<Box<UsedBy>>,
    /// For `LockHeld`: which lock.
    pub locked: Option<Box<Locked>>,
    /// For `Kept`: the keep is an object under another name, which `ebb release` does not remove. The message names it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_keep_misnamed: bool,
    /// For `AllowStacks`: the value of that parameter that would also allow this stack.
    pub allow_stacks: Option<Box<str>>,
    /// For a request that Ebb's parameters do not allow: the values that would.
    pub allowing: Option<Box<Allowing>>,
    /// For `InCloudFormation`: the states that cdkd has to forget if CloudFormation has the whole stack.
    pub states_to_orphan: Option<Box<StatesToOrphan>>,
    /// What to do next.
    pub next_step: Option<String>,
    /// What that step adds to the cause, the next inputs and the choices, unless that is all of it. It can be empty.
    pub rest_of_step: Option<String>,
    /// Inputs for a new start. If there are several, choose one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub next_inputs: Vec<NextInput>,
    /// Further ways out, which only a person may choose.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Choice>,
    /// The first resources that could not be deleted, without those that only wait for them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<LeftResource>,
    /// The most important warnings.
    #[serde(flatten)]
    pub warnings: Warnings,
    /// The first warning of each kind.
    #[serde(default, skip_serializing_if = "WarningKinds::is_empty")]
    pub warning_kinds: WarningKinds,
    /// The fields of cdkd's state that this version of Ebb does not know, and ignores.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_fields: Vec<String>,
    /// What a dry run found.
    pub plan: Option<Plan>,
    /// For a dry run: what the teardown would do to data and protections, and what would stay. For a teardown: the final snapshots
    /// and backups that it has left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<EffectGroup>,
    /// For a dry run with `goesWith`: the stacks of these names, in any region, that import from the stack, need something of it
    /// or grant access to it. Tear them down first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needed_by: Vec<NeededBy>,
    /// For a dry run with `goesWith`: those of these stacks, as `region/Stack`, that record a resource of the stack, too, or
    /// deploy into a folder that it would empty. Every installation that knows `afterPlans` has this list, even if it is empty.
    pub shares_with: Option<Vec<String>>,
    /// What people read in place of the logical IDs in this output. A request takes those of its own stack, too.
    #[serde(default, skip_serializing_if = "ShortNames::is_empty")]
    pub short_names: ShortNames,
    /// What the request has saved of the data in its `retainResources`.
    pub saving: Option<Box<Saving>>,
    /// The data that the teardown has deleted, in words for people.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted_data: Vec<String>,
    /// What the teardown has left in AWS.
    #[serde(default, skip_serializing_if = "Tally::is_empty")]
    pub still_in_aws: Tally,
    /// Whether the teardown has left nothing itself, but the list of leftovers has what an earlier one has left.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub has_earlier_leftovers: bool,
    /// Whether a run for leftovers had nothing to delete, and leaves nothing in AWS.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub has_only_ended_entries: bool,
    /// How many entries `left` and `warnings` lack. The report has them all.
    #[serde(default, skip_serializing_if = "More::is_empty")]
    pub more: More,
    /// The error of a function or a state machine that crashed.
    pub crash: Option<Crash>,
}

impl RunOutput {
    /// Returns an output that only says whose it is.
    pub fn for_run(run: &Run) -> Self {
        RunOutput {
            run_id: Some(run.run_id.clone()),
            stack: Some(run.stack.clone()),
            region: Some(run.region.clone()),
            account: Some(run.account.clone()),
            owner: run.stack_owner.clone(),
            saving: run.saving.clone(),
            ..RunOutput::default()
        }
    }

    /// Returns the output of a run that the check refuses. It has no choice that the installation would refuse.
    pub fn refusal(run: &Run, error: &RunError) -> Self {
        RunOutput::for_run(run).with_error(run.with_allowed_choices(error))
    }

    pub fn new(result: RunResult, message: impl Into<String>) -> Self {
        RunOutput { result, exit_code: result.exit_code(), message: message.into(), ..RunOutput::default() }
    }

    pub fn nothing_to_delete(why: &str) -> Self {
        RunOutput { gist: Some(why.to_owned()), ..RunOutput::new(RunResult::NothingToDo, format!("nothing to delete: {why}")) }
    }

    /// The output of a run that `error` has ended. This and [`RunOutput::into_error`] name every field of an error, so the
    /// compiler asks for a new one in both.
    #[must_use]
    pub fn with_error(self, error: RunError) -> Self {
        let next_step = Some(error.advice());
        let rest_of_step = error.rest_of_step().map(str::to_owned);
        let RunError { run_result: result, message, gist, refusal, detail, choices } = error;
        let DetailFields { used_by, locked, is_keep_misnamed, allow_stacks, allowing, was_deleted: _ } = detail.into();
        let exit_code = result.exit_code();
        RunOutput {
            result,
            exit_code,
            message,
            gist,
            refusal,
            used_by,
            locked,
            is_keep_misnamed,
            allow_stacks,
            allowing,
            choices,
            next_step,
            rest_of_step,
            ..self
        }
    }

    /// Returns the error that this output reports. An output has no field for `ErrorDetail::WasDeleted`.
    pub fn into_error(self) -> RunError {
        let RunOutput {
            result: run_result,
            message,
            gist,
            refusal,
            used_by,
            locked,
            is_keep_misnamed,
            allow_stacks,
            allowing,
            choices,
            ..
        } = self;
        let detail = DetailFields { used_by, locked, is_keep_misnamed, allow_stacks, allowing, was_deleted: false }.into();
        RunError { run_result, message, gist, refusal, detail, choices }
    }
}

/// The states of a stack in its region.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct StatesToOrphan {
    /// The state bucket.
    pub bucket: String,
    /// The prefix of the states.
    pub prefix: String,
    /// The stack and its nested stacks.
    pub stacks: Vec<String>,
}

/// Another stack that goes first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct NeededBy {
    /// The stack.
    pub stack: String,
    /// Its region; empty if it is not known.
    pub region: String,
    /// Whether it imports a value. `goesWith` has no effect on that.
    pub imports: bool,
    /// Whether it needs no resource of the stack, and only has access to one.
    #[serde(rename = "onlyAccess", default, skip_serializing_if = "std::ops::Not::not")]
    pub only_access: bool,
}

impl From<Tie> for NeededBy {
    fn from(Tie { stack, region, kind, .. }: Tie) -> Self {
        NeededBy { stack, region, imports: kind == TieKind::Imports, only_access: kind == TieKind::Grants }
    }
}

/// An input for the next teardown of the stack.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct NextInput {
    /// What it does.
    pub effect: String,
    /// The request, with a placeholder for an external id.
    pub input: serde_json::Value,
}

impl NextInput {
    pub fn new(effect: &str, request: &Request) -> NextInput {
        NextInput { effect: effect.to_owned(), input: request.to_json() }
    }

    /// Reads the input. It stays JSON in an output, so that the command passes on the fields that only a newer Ebb knows.
    pub fn request(&self) -> Request {
        Request::from_json(&self.input)
    }
}

/// Where a report is. `None` for a file that could not be written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct ReportFiles {
    /// For programs: `s3://bucket/key`.
    pub json: Option<String>,
    /// The page for people: `s3://bucket/key`.
    pub html: Option<String>,
    /// The page in the S3 console.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// A resource that still exists, or that a real run would not delete.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct LeftResource {
    /// `stack/LogicalId`.
    pub id: String,
    /// Its place in the CDK app, if the state has it.
    pub construct_path: Option<String>,
    /// Ebb's code or AWS's.
    pub code: Option<String>,
    /// Why.
    pub reason: Option<String>,
    /// What a person does about it.
    pub next_step: Option<String>,
}

/// Returns a hint at the protect tag if the advice for one of these resources is that for a denied delete, or else `None`.
/// For a screen that has no room for the next step of each resource. A protection that has worked looks like a missing permission.
pub fn hint_at_protect_tag(left: &[LeftResource]) -> Option<&'static str> {
    let denials = [Code::Denied.advice(), Some(Remedy::Allow(Policy::RoleDenies).advice())];
    let is_denied = |one: &LeftResource| denials.iter().flatten().any(|advice| one.next_step.as_deref() == Some(advice.text));
    left.iter().any(is_denied).then_some("The protect tag on a resource in AWS can be why its delete was denied")
}

/// What a dry run found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Plan {
    /// As the field `plan` of a teardown, it lets that delete no more than this plan shows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// How many resources the stack has.
    pub resources: usize,
    /// How many waves they need at least.
    pub waves: Option<usize>,
    /// Typical time of the longest chain of deletes, in seconds.
    pub longest_path_seconds: Option<u64>,
    /// As `expectedLastModified`, it lets a teardown refuse if the stack was deployed after this plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_modified: Option<Instant>,
    /// Resources because of which the teardown would refuse before its first delete.
    pub guarded: Vec<LeftResource>,
    /// Resources that Ebb could not delete.
    pub left: Vec<LeftResource>,
    /// Resources that their DeletionPolicy retains.
    pub retained: Vec<String>,
    /// Resources that an earlier rollback left in AWS.
    pub orphans: Vec<String>,
    /// Tables, databases, file systems and the like. They are deleted with their contents, also without `deleteData`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub deleted_with_contents: Vec<String>,
    /// How many entries the lists lack. The report has them all.
    #[serde(skip_serializing_if = "More::is_empty")]
    pub more: More,
}

#[cfg(test)]
mod tests {
    use ebb_model::ErrorDetail;
    use serde_json::json;

    use super::*;

    #[test]
    fn every_detail_of_a_refusal_survives_an_output_and_a_cause() {
        for detail in [
            ErrorDetail::None,
            ErrorDetail::UsedBy(Box::new(UsedBy { is_stuck: true, ..UsedBy::default() })),
            ErrorDetail::Locked(Box::new(Locked { stack: "Shop".into(), ..Locked::default() })),
            ErrorDetail::MisnamedKeep,
            ErrorDetail::NotAllowed(Box::new(Allowing {
                parameters: [("AllowStacks".into(), "Dev*,Shop".into())].into(),
                for_retained: None,
            })),
        ] {
            let refusal = Refusal::LockedByOther.because("it is locked").led_by("Locked");
            let error = RunError { detail, ..refusal }.or_choose(Choice::new("To wait", "lockWait", 60));
            let output = RunOutput::default().with_error(error.clone());
            assert_eq!(serde_json::from_str::<RunOutput>(&error.cause(json!({}))).unwrap(), output);
            assert_eq!(output.into_error(), error);
        }
    }
}
