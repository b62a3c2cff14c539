//! The error with which a run stops, and its form as the Cause of a failed execution.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::detail::ErrorDetail;
use super::refusal::{Choice, Refusal, UsedBy, with_choices};
use super::run_result::RunResult;
use crate::text;

/// Why a run stops: its result and a display-safe message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[error("{run_result}: {message}")]
pub struct RunError {
    pub run_result: RunResult,
    /// The details for people, display-safe.
    pub message: String,
    /// The cause alone, for a screen that has a title and commands. It names flags in place of fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gist: Option<String>,
    /// The cause, if the result has several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<Refusal>,
    #[serde(flatten)]
    pub detail: ErrorDetail,
    /// Ways out for a person. The message names no option that Ebb's administrator can forbid: these do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Choice>,
}

pub type Result<T, E = RunError> = std::result::Result<T, E>;

impl RunResult {
    /// Returns the error of a run that ends with this result. The message is made display-safe.
    pub fn because(self, message: impl AsRef<str>) -> RunError {
        RunError {
            run_result: self,
            message: text::display(message.as_ref()),
            gist: None,
            refusal: None,
            detail: ErrorDetail::None,
            choices: Vec::new(),
        }
    }
}

impl Refusal {
    /// The error of a run that is refused for this cause.
    pub fn because(self, message: impl AsRef<str>) -> RunError {
        let run_result = match self {
            Refusal::FirstDeployment | Refusal::LockClosing | Refusal::LockedByOther | Refusal::LockedByTeardown => {
                RunResult::LockHeld
            }
            Refusal::ReadOnlyState => RunResult::UnsupportedVersion,
            Refusal::RegionNotProved => RunResult::InvalidRequest,
            Refusal::NoParent | Refusal::RetainedStack => RunResult::NestedChild,
            Refusal::TooLarge => RunResult::MalformedState,
            _ => RunResult::Refused,
        };
        RunError { refusal: Some(self), ..run_result.because(message) }
    }
}

impl RunError {
    pub fn is(&self, refusal: Refusal) -> bool {
        self.refusal == Some(refusal)
    }

    /// Adds a way out that a person can choose.
    #[must_use]
    pub fn or_choose(mut self, choice: Choice) -> Self {
        self.choices.push(choice);
        self
    }

    /// Returns the stacks that use the refused one, if these are the cause.
    pub fn used_by(&self) -> Option<&UsedBy> {
        if let ErrorDetail::UsedBy(used_by) = &self.detail { Some(used_by) } else { None }
    }

    /// Puts a code for programs before the message. The gist is the message without it.
    #[must_use]
    pub fn led_by(self, code: &str) -> Self {
        let message = text::display(&format!("{code}: {}", self.message));
        RunError { message, gist: self.gist.or(Some(self.message)), ..self }
    }

    /// Adds a sentence with a way out to the message. The gist lacks it, because its screens have a command for that.
    #[must_use]
    pub fn followed_by(self, way_out: &str) -> Self {
        let message = text::display(&format!("{}. {way_out}", self.message));
        RunError { message, gist: self.gist.or(Some(self.message)), ..self }
    }

    /// Adds a sentence to the message, and to the notes of a screen that lists the users of the stack in its place.
    pub fn add_note(&mut self, note: &str) {
        self.message = text::display(&format!("{}. {note}", self.message));
        if let ErrorDetail::UsedBy(used_by) = &mut self.detail {
            used_by.note(note);
        }
    }

    /// Returns what [`Self::advice`] adds to the cause and the commands, which can be nothing. `None` means all of the advice.
    pub fn rest_of_step(&self) -> Option<&'static str> {
        match self.refusal {
            Some(
                Refusal::DenyOptions
                | Refusal::ExtendedRights
                | Refusal::Guarded
                | Refusal::InCloudFormation
                | Refusal::TerminationProtection,
            ) => Some(""),
            None if self.run_result == RunResult::NestedChild => Some(""),
            _ => (!self.choices.is_empty()).then(|| self.next_step()),
        }
    }

    /// [`Self::next_step`] and the choices.
    pub fn advice(&self) -> String {
        with_choices(self.next_step(), &self.choices)
    }

    /// What a person does next.
    pub(crate) fn next_step(&self) -> &'static str {
        match &self.detail {
            ErrorDetail::WasDeleted => "if that is the stack that you mean, it needs no other teardown",
            ErrorDetail::MisnamedKeep => {
                "wait until the keep expires, or delete the object that the message names, then start again"
            }
            ErrorDetail::UsedBy(used_by) if used_by.is_stuck || !used_by.together.is_empty() => {
                "resolve the cycle as the message says"
            }
            ErrorDetail::UsedBy(used_by) if used_by.stacks.iter().any(|user| user.is_held) => {
                "deploy the other stacks without the values of this one, or wait until they can be torn down"
            }
            _ => self.refusal.map_or(self.run_result.next_step(), Refusal::next_step),
        }
    }

    /// Returns the error that refuses an execution which someone has redriven in Step Functions.
    pub fn redriven() -> Self {
        let message = "a teardown cannot be redriven, because nothing would renew its lock: start a new execution, which \
                       continues where this one stopped";
        RunResult::InvalidRequest.because(message)
    }

    /// The Cause of the failed execution: JSON text with what happened and what to do. `whose` identifies the run
    /// ([`crate::request::run::summary`]) or the sweep.
    pub fn cause(&self, whose: Value) -> String {
        let mut cause = json!({"result": self.run_result.name(), "exitCode": self.run_result.exit_code()});
        if let (Some(members), Value::Object(whose)) = (cause.as_object_mut(), whose) {
            members.extend(whose);
        }
        cause["message"] = self.message.as_str().into();
        cause["nextStep"] = self.advice().into();
        if let Some(rest) = self.rest_of_step() {
            cause["restOfStep"] = rest.into();
        }
        // The details have the same names as in an output.
        if let (Some(members), Value::Object(mut details)) = (cause.as_object_mut(), json!(self)) {
            details.shift_remove("runResult");
            members.extend(details);
        }
        cause.to_string()
    }
}

/// The error of a state machine's Fail state. Both fields are missing when the machine continues.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailState {
    pub error: Option<String>,
    /// JSON text: what happened, and what to do next.
    pub cause: Option<String>,
}

impl FailState {
    /// Returns the name and the Cause with which an execution fails for this error. `whose` identifies the run or the sweep.
    pub fn new(run_error: &RunError, whose: Value) -> Self {
        FailState { error: Some(run_error.run_result.name().into()), cause: Some(run_error.cause(whose)) }
    }
}
