//! The requests and answers between the sweep's state machine and the planner.

use ebb_model::cause::crash::Crash;
use ebb_model::cause::refusal::Locked;
use ebb_model::cause::warning::{Warning, WarningKind, Warnings};
use ebb_model::request::label::ShortNames;
use ebb_model::text::fit::fit;
use ebb_model::{FailState, Refusal, RunError, RunResult, text};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::excluded::is_meant_to_stay;
use super::{BucketLocation, Safeguards, Sweep, lost_data};
use crate::RunOutput;
use crate::leftovers::Tally;
use crate::outcome::hint_at_protect_tag;
use crate::stored::record::Counts;

/// The longest message of a location, and of a result that is too large, in bytes. One payload has all results of a wave.
const MOST_MESSAGE: usize = 300;
/// The largest result in bytes of JSON.
pub(crate) const MOST_RESULT: usize = 2048;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SweepAnswer {
    pub next: SweepNext,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sweep: Option<Sweep>,
    pub locations: Vec<usize>,
    #[serde(flatten)]
    pub fail: FailState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SweepNext {
    Select,
    /// Announce what will be deleted, wait, and then tear the groups down.
    Announce,
    Sweep,
    Refuse,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SelectRequest {
    pub sweep: Sweep,
    pub location: usize,
}

/// The result for a location: how many stacks were chosen, or why it could not be read. The bucket has the whole selection.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Selected {
    pub location: usize,
    pub bucket_location: Option<BucketLocation>,
    pub chosen: usize,
    /// Those of the chosen lists of leftovers of which nothing can be deleted.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub idle: usize,
    pub excluded: usize,
    pub groups: usize,
    /// Whether it is an account of the sweep's list that does not have cdkd's default bucket. It has nothing to do.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub without_bucket: bool,
    /// Why an exclusion refuses the whole sweep.
    pub near_miss: Option<String>,
    /// The name of the error, if the location could not be read.
    pub error: Option<String>,
    pub message: Option<String>,
}

impl Selected {
    /// The result for a location that could not be read. The other locations are swept.
    pub fn failed(location: usize, run_error: &RunError) -> Self {
        Selected { location, ..Selected::default() }.not_read(run_error.run_result.name(), &run_error.message)
    }

    /// Returns this result with an error added, because the selection cannot be read any more.
    pub fn not_read(self, error: &str, message: &str) -> Self {
        Selected { error: Some(error.to_owned()), message: Some(text::shorten(message, MOST_MESSAGE)), ..self }
    }

    /// The result for a location for which the planner failed. An error of Ebb has a message. For a crash, there is only the
    /// name that Lambda or Step Functions gives it.
    pub fn crashed(request: &MarkUnreadableRequest, app: &str) -> Self {
        let MarkUnreadableRequest { location, crash } = request;
        let name = crash.name();
        let logs = format!("see the log group /aws/lambda/{app}-planner");
        let message = match (RunResult::from_name(&name), crash.message()) {
            (Some(_), Some(cause)) => format!("{cause}; it was tried several times: {logs}"),
            _ => format!("the planner failed while it read the location, with {crash}; {logs}"),
        };
        Selected { location: *location, error: Some(name), message: Some(message), ..Selected::default() }
    }
}

/// Asks for the result for a location for which the planner failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MarkUnreadableRequest {
    pub location: usize,
    pub crash: Crash,
}

/// A sweep after `Select`, with the result for each location.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SelectedSweep {
    pub sweep: Sweep,
    pub selected: Vec<Selected>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AuthorizeAnswer {
    pub next: SweepNext,
    /// The sweep, now with its buckets.
    pub sweep: Sweep,
    pub groups: Vec<GroupRef>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Notice>,
    #[serde(flatten)]
    pub fail: FailState,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Notice {
    /// When the sweep continues, as a time that Step Functions can read.
    pub until: String,
    /// The event and the mail; see `ebb_render::mail::announcement`.
    pub notification: Value,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRef {
    pub location: usize,
    pub group: usize,
}

/// Asks which stacks of a group can be torn down now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WaveRequest {
    pub sweep: Sweep,
    #[serde(flatten)]
    pub group: GroupRef,
    /// The step that the machine knows, 0 at first.
    pub step: u64,
    #[serde(default, deserialize_with = "without_missed_turns")]
    pub results: Vec<StackResult>,
}

/// Deserializes the results of a wave, and skips the outputs with `missedTurn`. A Map state has an output for each item, but a
/// queued stack that did not start has no result.
fn without_missed_turns<'de, D: Deserializer<'de>>(outputs: D) -> Result<Vec<StackResult>, D::Error> {
    let results = Vec::<Value>::deserialize(outputs)?.into_iter().filter(|output| output.get("missedTurn").is_none());
    results.map(|result| serde_json::from_value(result).map_err(D::Error::custom)).collect()
}

/// Asks whether a queued stack can start now. The answer is its item, with a request only if it can.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TurnRequest {
    pub sweep: Sweep,
    pub at: GroupRef,
    pub item: Item,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WaveAnswer {
    pub next: WaveNext,
    /// The group's step; the next request carries it back.
    pub step: u64,
    pub items: Vec<Item>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WaveNext {
    Wave,
    Done,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Item {
    /// Number of the stack in the selection of its location.
    pub n: usize,
    pub step: u64,
    pub name: String,
    /// The input of its teardown. A queued stack gets it when it has passed the check at its turn.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub request: Value,
}

/// How the execution of a teardown ended, as the state machine reports it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReadResultRequest {
    /// The number of the stack, as in its [`Item`].
    pub n: usize,
    pub step: u64,
    pub output: Option<Value>,
    /// The error that Step Functions gives a failed one, or a start that failed.
    pub error: Option<String>,
    pub cause: Option<String>,
}

/// How Step Functions describes a failed execution.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct FailedExecution {
    status: String,
    error: Option<String>,
    cause: Option<String>,
}

/// The result for a stack. At most 2 KiB.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StackResult {
    /// The number of the stack, as in its [`Item`].
    pub n: usize,
    pub step: u64,
    pub result: RunResult,
    pub run_id: Option<String>,
    pub counts: Option<Counts>,
    /// Its report, `s3://bucket/key`.
    pub report: Option<String>,
    /// What happened, if something went wrong. Display-safe.
    pub message: Option<String>,
    /// For a stack that is kept: the message without its code.
    pub gist: Option<String>,
    /// For a dry run: whether it found no guard, no lock, no resource that Ebb could not delete, and nothing that stays and needs
    /// another stack of its cycle. Exactly then it has no `message`.
    pub is_clean: Option<bool>,
    /// How many resources a dry run found that would make the teardown refuse.
    pub guarded: Option<usize>,
    /// The cause of a refusal.
    pub refusal: Option<Refusal>,
    /// For `LockHeld`: which lock.
    pub locked: Option<Box<Locked>>,
    /// Whether a dry run found the stack locked.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_locked: bool,
    /// The resources whose data would be lost, according to a dry run.
    pub lost_data: Option<Vec<String>>,
    /// Whether the output of its dry run has had no room for all of these.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_lost_data: bool,
    /// The protections and final snapshots that a dry run has found.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub safeguards: Safeguards,
    /// The data that its teardown has deleted, in words for people.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted_data: Vec<String>,
    /// Whether its next deployment will fail at the name of a retained resource.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_retained_names: bool,
    /// If the same teardown would leave the same resources again: their IDs for `retainResources`. It is empty if they do not fit.
    pub to_retain: Option<Vec<String>>,
    /// What its teardown has left in AWS.
    #[serde(default, skip_serializing_if = "Tally::is_empty")]
    pub still_in_aws: Tally,
    /// For the IDs in its message and its warnings.
    #[serde(default, skip_serializing_if = "ShortNames::is_empty")]
    pub short_names: ShortNames,
    /// The first warnings of its teardown.
    #[serde(flatten)]
    pub warnings: Warnings,
    /// How many more its report has.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub more_warnings: usize,
}

impl StackResult {
    /// Makes a result with a display-safe message, cut to fit. A dry run counts as clean if `message` is empty.
    pub fn new(n: usize, step: u64, result: RunResult, message: &str) -> Self {
        let message = Some(text::display(message)).filter(|m| !m.is_empty());
        let is_clean = (result == RunResult::DryRun).then_some(message.is_none());
        StackResult { n, step, result, message, is_clean, ..StackResult::default() }.fitted()
    }

    /// Returns the result of a stack whose teardown does not start because of `why`.
    pub(crate) fn refused(n: usize, step: u64, why: &RunError) -> Self {
        let gist = if why.is(Refusal::Kept) { why.gist.clone() } else { None };
        StackResult { refusal: why.refusal, gist, ..Self::new(n, step, why.run_result, &why.message) }.fitted()
    }

    /// Drops details until the result fits into `MOST_RESULT` bytes. The message is cut last, because it ends with the advice.
    /// That of a held lock is never cut, because it ends with the input that removes the lock.
    fn fitted(mut self) -> Self {
        self.message = self.message.map(|message| text::shorten(&message, text::MAX_TEXT));
        fit(&mut self, MOST_RESULT, |result, _| {
            if !std::mem::take(&mut result.short_names).is_empty() || result.gist.take().is_some() {
                return true;
            }
            if result.deleted_data.len() > 2 {
                result.deleted_data.truncate(result.deleted_data.len() - 2);
                result.deleted_data.push("more that its report lists".to_owned());
                return true;
            }
            if result.warnings.pop().is_some() {
                result.more_warnings += 1;
                return true;
            }
            if let Some(ids) = result.to_retain.as_mut().filter(|ids| !ids.is_empty()) {
                ids.clear();
                return true;
            }
            let short = result.message.as_deref().map(|message| text::shorten(message, MOST_MESSAGE));
            let is_shorter = short.as_ref().map(String::len) < result.message.as_ref().map(String::len);
            if is_shorter && result.result != RunResult::LockHeld {
                result.message = short;
                return true;
            }
            result.report.take().or_else(|| result.message.take()).is_some()
        });
        self
    }

    /// Reads how an execution ended. Step Functions puts a description of a failed execution into the Cause. An emulator may
    /// put the execution's own error and Cause there.
    pub fn read(ended: &ReadResultRequest) -> Self {
        let (n, step) = (ended.n, ended.step);
        let error = |message: &str| Self::new(n, step, RunResult::Error, message);
        if let Some(output) = &ended.output {
            let output = RunOutput::deserialize(output);
            return output
                .map_or(error("the output of its teardown cannot be read"), |output| Self::from_output(n, step, output));
        }
        let cause = ended.cause.as_deref().unwrap_or_default();
        if let Ok(output) = serde_json::from_str(cause) {
            return Self::from_output(n, step, output);
        }
        let Ok(failed) = serde_json::from_str::<FailedExecution>(cause) else {
            // Step Functions cuts a Cause at 32,768 bytes. A start that fails has the name of the API's error.
            if ended.error.as_deref() == Some("States.TaskFailed") {
                return error(
                    "its teardown did not succeed, and the sweep cannot read why; see the teardown's execution and report",
                );
            }
            return error(&format!("its teardown could not be started: {}", ended.error.as_deref().unwrap_or("no answer")));
        };
        if matches!(failed.status.as_str(), "ABORTED" | "TIMED_OUT") {
            return Self::new(n, step, RunResult::Interrupted, "its execution was stopped or timed out");
        }
        let name = failed.error.as_deref().unwrap_or("no result");
        let output = failed.cause.and_then(|cause| serde_json::from_str(&cause).ok()).unwrap_or_default();
        match RunResult::from_name(name) {
            Some(result) => Self::from_output(n, step, RunOutput { result, ..output }),
            None => error(&format!("its teardown ended with {}", text::brief(name, 64))),
        }
    }

    /// Reduces the output of a teardown to a result of at most 2 KiB. A plain success gets no message.
    pub fn from_output(n: usize, step: u64, output: RunOutput) -> Self {
        let RunOutput { result, counts, refusal, .. } = output;
        let guarded = output.plan.as_ref().map(|plan| plan.guarded.len() + plan.more.get("guarded").unwrap_or(&0));
        let lost_data = guarded.map(|_| lost_data(output.stack.as_deref().unwrap_or_default(), &output.effects));
        let safeguards = guarded.map(|_| Safeguards::from_effects(output.stack.as_deref().unwrap_or_default(), &output.effects));
        // The first input is the one that ends the stack.
        let first_input = if result == RunResult::Partial { output.next_inputs.first() } else { None };
        let to_retain = first_input.map(|next| next.request().retain_resources).filter(|ids| !ids.is_empty());
        let mut message = text::display(&output.message);
        if result == RunResult::Error
            && let Some(crash) = output.crash
        {
            message.push_str(&format!(": {crash}"));
        }
        message.extend(hint_at_protect_tag(&output.left).map(|hint| format!(". {hint}")));
        // A success needs no message, except for a dry run that found a problem.
        let is_whole = result.succeeds() && guarded.unwrap_or(0) == 0 && counts.is_none_or(|counts| counts.is_clean());
        let is_locked = output.warning_kinds.contains_key(&WarningKind::Locked);
        let kinds = [WarningKind::Locked, WarningKind::RetainedNeedsOther];
        let hindrance = kinds.iter().find_map(|kind| output.warning_kinds.get(kind)).cloned();
        let is_clean = (result == RunResult::DryRun).then_some(is_whole && hindrance.is_none());
        // A run for leftovers that has deleted none says why.
        let is_in_vain = result == RunResult::LeftoversDeleted && counts.is_some_and(|counts| counts.deleted == 0);
        let message = ((!is_whole || is_in_vain) && !message.is_empty()).then_some(message).or(hindrance);
        let message = message.or_else(|| (is_clean == Some(false)).then(|| "some of its resources would stay".to_owned()));
        let run_id = output.run_id.map(|id| text::brief(&id, 64));
        let report = output.report.and_then(|report| report.html).filter(|key| key.len() <= 400);
        let warnings = output.warnings.iter().map(|warning| Warning::new(warning.kind, &warning.text));
        let warnings: Warnings = warnings.filter(|warning| Some(&warning.text) != message.as_ref()).collect();
        let more_warnings = output.more.get("warnings").copied().unwrap_or(0);
        let short_names = output.short_names.for_output(&serde_json::json!([message, warnings.texts()]).to_string());
        StackResult {
            n,
            step,
            result,
            run_id,
            counts,
            report,
            message,
            gist: if refusal == Some(Refusal::Kept) { output.gist } else { None },
            is_clean,
            guarded,
            refusal,
            locked: output.locked,
            is_locked,
            lost_data,
            lacks_lost_data: lost_data::lacks_names(&output.effects),
            safeguards: safeguards.unwrap_or_default(),
            has_retained_names: output.warning_kinds.contains_key(&WarningKind::RetainedNames),
            to_retain,
            deleted_data: output.deleted_data,
            still_in_aws: output.still_in_aws,
            short_names,
            warnings,
            more_warnings,
        }
        .fitted()
    }

    /// Adds the warnings and the leftovers of the stack's first teardown to those of its second.
    pub(crate) fn include_first(&mut self, first: Option<StackResult>) {
        let Some(first) = first else { return };
        let new = first.warnings.iter().filter(|warning| self.warnings.iter().all(|known| known.text != warning.text));
        self.warnings = self.warnings.iter().chain(new).cloned().collect();
        self.more_warnings += first.more_warnings;
        self.deleted_data.extend(first.deleted_data);
        self.still_in_aws.include(&first.still_in_aws);
    }

    /// Whether its teardown deleted nothing because someone has decided that since the choice.
    pub fn is_spared(&self) -> bool {
        self.result == RunResult::Refused && self.refusal.is_some_and(is_meant_to_stay)
    }

    /// Whether it is a dry run after which its cycle can be torn down.
    pub fn is_clean_plan(&self) -> bool {
        self.result == RunResult::DryRun && self.is_clean == Some(true)
    }

    /// Whether no delete failed, and resources stayed all the same. After a clean plan, they wait for a stack of `goesWith`.
    pub fn is_held(&self) -> bool {
        self.result == RunResult::Partial
            && self.counts.is_some_and(|counts| counts.blocked > 0 && counts.left() == counts.blocked)
    }

    /// Says whether the stack is deleted or was not found, so that it does not block other stacks.
    pub fn is_gone(&self) -> bool {
        self.result != RunResult::DryRun && (self.result.succeeds() || self.result == RunResult::StackNotFound)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn ended(output: Option<Value>, error: Option<&str>, cause: Option<Value>) -> StackResult {
        let cause = cause.map(|cause| cause.as_str().map_or_else(|| cause.to_string(), str::to_owned));
        StackResult::read(&ReadResultRequest { n: 3, step: 7, output, error: error.map(str::to_owned), cause })
    }

    #[test]
    fn a_teardown_that_succeeded_is_read_from_its_output() {
        let output = json!({"result": "Deleted", "exitCode": 0, "runId": "r-1", "report": {"json": "s3://b/j", "html": "s3://b/h"},
            "counts": {"deleted": 4, "retained": 1, "skipped": 0, "failed": 0, "blocked": 0}});
        let result = ended(Some(output), None, None);
        assert_eq!((result.n, result.step, result.result, result.is_gone()), (3, 7, RunResult::Deleted, true));
        assert_eq!((result.run_id.as_deref(), result.report.as_deref()), (Some("r-1"), Some("s3://b/h")));
        assert_eq!(result.counts.unwrap().deleted, 4);
    }

    /// AWS puts a description of the failed execution into the Cause, an emulator the execution's own error.
    #[test]
    fn a_teardown_that_failed_is_read_from_either_form_of_its_cause() {
        let inner = json!({"result": "Partial", "exitCode": 2, "runId": "r-1", "message": "1 failed", "nextStep": "fix"});
        let described = json!({"ExecutionArn": "a", "Status": "FAILED", "Error": "Partial", "Cause": inner.to_string()});
        for result in [ended(None, Some("States.TaskFailed"), Some(described)), ended(None, Some("Partial"), Some(inner))] {
            assert_eq!(
                (result.result, result.is_gone(), result.message.as_deref()),
                (RunResult::Partial, false, Some("1 failed"))
            );
        }
    }

    #[test]
    fn a_stopped_a_crashed_and_an_unstarted_teardown_are_distinguished() {
        let stopped = ended(None, Some("States.TaskFailed"), Some(json!({"Status": "ABORTED"})));
        assert_eq!(stopped.result, RunResult::Interrupted);
        let strange =
            ended(None, Some("States.TaskFailed"), Some(json!({"Status": "FAILED", "Error": "States.Runtime", "Cause": "x"})));
        assert_eq!(
            (strange.result, strange.message.as_deref()),
            (RunResult::Error, Some("its teardown ended with States.Runtime"))
        );
        let unstarted = ended(None, Some("StepFunctions.ExecutionLimitExceededException"), Some(json!("too many")));
        assert_eq!(unstarted.result, RunResult::Error);
        assert!(unstarted.message.unwrap().ends_with("could not be started: StepFunctions.ExecutionLimitExceededException"));
    }

    #[test]
    fn a_cause_that_is_cut_points_to_the_execution() {
        let mut cause = json!({"Status": "FAILED", "Error": "Partial", "Input": "x".repeat(40_000)}).to_string();
        cause.truncate(32_768);
        let result = ended(None, Some("States.TaskFailed"), Some(json!(cause)));
        assert_eq!((result.result, result.is_gone()), (RunResult::Error, false));
        assert!(result.message.unwrap().ends_with("see the teardown's execution and report"));
    }

    #[test]
    fn a_plan_has_a_message_exactly_if_it_is_not_clean() {
        for (found, is_clean) in [
            (json!({"result": "DryRun", "message": "nothing was changed"}), true),
            (json!({"result": "DryRun", "warningKinds": {"Locked": "jo holds it"}}), false),
            (json!({"result": "DryRun", "warningKinds": {"RetainedNeedsOther": "A/Fn stays and needs B/Table"}}), false),
            (json!({"result": "DryRun", "plan": {"guarded": [{"id": "A/Table"}]}}), false),
        ] {
            let result = ended(Some(found), None, None);
            assert_eq!((result.is_clean, result.is_clean_plan(), result.message.is_none()), (Some(is_clean), is_clean, is_clean));
            assert_eq!(StackResult { message: None, ..result.clone() }.is_clean_plan(), is_clean);
        }
    }

    #[test]
    fn a_missing_stack_counts_as_deleted_and_a_dry_run_does_not() {
        let gone = json!({"Status": "FAILED", "Error": "StackNotFound", "Cause": "{}"});
        assert!(ended(None, Some("States.TaskFailed"), Some(gone)).is_gone());
        assert!(!ended(Some(json!({"result": "DryRun"})), None, None).is_gone());
    }

    #[test]
    fn an_output_that_cannot_be_read_is_an_error() {
        for output in [json!({}), json!({"result": "Other"}), json!({"result": "Deleted", "counts": 4})] {
            assert_eq!(ended(Some(output), None, None).result, RunResult::Error);
        }
    }

    #[test]
    fn a_result_holds_at_most_two_kibibytes() {
        let input = format!(r#"{} {{"action":"{}"}}"#, "\"".repeat(600), "\"".repeat(400));
        for message in ["\"é".repeat(9_000), input, format!("{{\"{}}}", "\"".repeat(1_000))] {
            for report in ["s".repeat(9_000), "\"".repeat(400)] {
                let long = json!({"result": "Partial", "runId": "r", "message": message, "report": {"html": report}});
                let result = ended(Some(long), None, None);
                assert!(serde_json::to_string(&result).unwrap().len() <= 2048);
                let shown = result.message.unwrap();
                assert!(shown.ends_with("… (cut)") || shown.ends_with('…'), "a cut text says so");
            }
            let held = ended(Some(json!({"result": "LockHeld", "message": message})), None, None);
            assert!(serde_json::to_string(&held).unwrap().len() <= 2048);
        }
    }

    #[test]
    fn the_advice_at_the_end_of_a_long_message_outlasts_the_warnings() {
        let message = format!("{}. Set skipGuarded", "x".repeat(800));
        let result =
            ended(Some(json!({"result": "Refused", "message": message, "warnings": vec!["w".repeat(300); 10]})), None, None);
        assert_eq!((result.message, result.warnings.len(), result.more_warnings), (Some(message), 3, 7));
    }

    /// A part of an input would be useless.
    #[test]
    fn a_lock_that_is_held_is_reported_with_the_whole_input_that_removes_it() {
        let input = json!({"action": "force-unlock", "stack": "S".repeat(128), "region": "ap-southeast-1", "bucket": "b".repeat(63),
            "prefix": "cdkd", "target": {"roleArn": format!("arn:aws:iam::210987654321:role/{}", "r".repeat(300)), "externalId": "<…>"}});
        let message =
            format!("the lock is held by {}. If the holder is dead, invoke the lock-keeper with {input}", "\"".repeat(256));
        let cause = json!({"result": "LockHeld", "runId": "20260815T093012123Z-1a2b3c4d", "message": message});
        let result = ended(None, Some("LockHeld"), Some(cause));
        assert_eq!(result.message.as_deref(), Some(message.as_str()));
        let crowded =
            json!({"result": "LockHeld", "message": message, "report": {"html": "\"".repeat(400)}, "counts": Counts::default()});
        let result = ended(Some(crowded), None, None);
        assert_eq!((result.message, result.report), (Some(message), None));
    }

    #[test]
    fn a_crash_is_reported_with_its_name_and_a_success_without_a_message() {
        let crash = json!({"Error": "Lambda.Unknown", "Cause": json!({"errorMessage": "exit status 1"}).to_string()});
        let cause = json!({"result": "Error", "message": "a part of Ebb failed", "crash": crash});
        let result = ended(None, Some("Error"), Some(cause));
        assert_eq!(result.message.as_deref(), Some("a part of Ebb failed: Lambda.Unknown: exit status 1"));
        let gone = json!({"result": "Deleted", "message": "destroyed: 4 deleted"});
        assert_eq!(ended(Some(gone), None, None).message, None);
        let dry_run =
            json!({"result": "DryRun", "message": "1 guarded", "plan": {"guarded": [{"id": "S/A"}], "more": {"guarded": 2}}});
        let dry_run = ended(Some(dry_run), None, None);
        assert_eq!((dry_run.message.as_deref(), dry_run.guarded), (Some("1 guarded"), Some(3)));
        let dry_run = json!({"result": "DryRun", "message": "1 left", "plan": {"guarded": []}, "counts": {"deleted": 0, "retained": 1, "skipped": 0, "failed": 0, "blocked": 1}});
        let dry_run = ended(Some(dry_run), None, None);
        assert_eq!((dry_run.message.as_deref(), dry_run.guarded), (Some("1 left"), Some(0)));
    }

    #[test]
    fn a_failure_of_the_planner_is_reported_with_its_error_and_the_log_group() {
        let unreadable = |error: &str, cause: &str| {
            let crash = Crash { error: error.into(), cause: Some(cause.into()) };
            let selected = Selected::crashed(&MarkUnreadableRequest { location: 2, crash }, "ebb");
            assert_eq!((selected.location, selected.chosen), (2, 0));
            (selected.error.unwrap(), selected.message.unwrap())
        };
        let logs = "see the log group /aws/lambda/ebb-planner";
        let (error, message) = unreadable("Sandbox.Timedout", r#"{"errorMessage": "Task timed out after 80.00 seconds"}"#);
        assert_eq!(error, "Sandbox.Timedout");
        let expected = "the planner failed while it read the location, with Sandbox.Timedout: Task timed out after 80.00 seconds";
        assert_eq!(message, format!("{expected}; {logs}"));
        let (error, message) = unreadable("States.Timeout", "");
        assert_eq!(
            (error.as_str(), message),
            ("States.Timeout", format!("the planner failed while it read the location, with States.Timeout; {logs}"))
        );
        let (error, message) = unreadable("Error", r#"{"errorType": "Error", "errorMessage": "LIST cdkd/: SlowDown"}"#);
        assert_eq!((error.as_str(), message), ("Error", format!("LIST cdkd/: SlowDown; it was tried several times: {logs}")));
    }
}
