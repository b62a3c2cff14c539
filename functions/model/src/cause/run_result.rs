//! How a run can end: names, exit codes, meanings and next steps. State machines and alarms rely on the names, so renaming one
//! is a breaking change.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cause::refusal::{Choice, Locked, Refusal, UsedBy, with_choices};
use crate::text;

macro_rules! results {
    ($($(#[$attribute:meta])* $name:ident, $exit_code:literal, $outcome:literal, $meaning:literal, $next_step:literal;)*) => {
        /// The result of a run, or the error name it failed with.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, Default, derive_more::Display)]
        #[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
        pub enum RunResult {
            $($(#[$attribute])* $name,)*
        }

        impl RunResult {
            /// All results.
            pub const ALL: &[RunResult] = &[$(RunResult::$name),*];

            /// The stable name.
            pub fn name(self) -> &'static str {
                [$( stringify!($name)),*][self as usize]
            }

            /// 0 success, 1 refused or failed, 2 something is left, 130 interrupted (cdkd's exit codes).
            pub fn exit_code(self) -> u8 {
                [$( $exit_code),*][self as usize]
            }

            /// The kind of result for events: `completed`, `partial`, `refused` (nothing was deleted), `interrupted`, `failed`.
            pub fn outcome(self) -> &'static str {
                [$( $outcome),*][self as usize]
            }

            /// What happened, in one clause.
            pub fn meaning(self) -> &'static str {
                [$( $meaning),*][self as usize]
            }

            /// What a person does next.
            pub fn next_step(self) -> &'static str {
                [$( $next_step),*][self as usize]
            }
        }
    };
}

// Name, exit code, outcome, what happened, what a person does next.
results! {
    Deleted, 0, "completed", "every resource is deleted or retained by its policy; the state is deleted", "nothing";
    LeftoversDeleted, 0, "completed", "the leftovers that the request allows are deleted; the stack itself was not touched", "nothing";
    Empty, 0, "completed", "the stack had no resources; its state is deleted", "nothing";
    NothingToDo, 0, "completed", "the stack is gone: the request has `ifExists`, or the state was deleted between the check and the lock", "nothing";
    DryRun, 0, "completed", "the plan was made and nothing was changed", "start again with `confirm` to delete";
    Partial, 2, "partial", "some resources failed, were skipped or are blocked; they stay in the state", "fix the problems that the report lists, then start again";
    LockLost, 2, "failed", "the stack's lock was taken, removed or closed while the run worked", "find out who holds the stack's lock, then start again";
    StateConflict, 2, "failed", "the state was changed by someone who does not hold the lock", "compare the versions of the state file, then start again";
    RunRecordLost, 2, "failed", "the run's record is missing or belongs to another execution", "start again; Ebb recognises what is already deleted";
    LedgerNotDeletable, 2, "partial", "create-tokens.json or stack-instance.json could not be deleted, so the state stays", "grant s3:DeleteObject on that file, then start again";
    ActiveImports, 2, "refused", "other stacks import from this stack or need it", "tear the stacks that use it down first";
    Interrupted, 130, "interrupted", "the execution was stopped before everything was deleted", "start again to continue";
    InvalidRequest, 1, "refused", "the request is not valid", "fix the field that the message names";
    StackNotFound, 1, "refused", "there is no state of this stack in this bucket, prefix and region", "check stack, region, bucket and prefix";
    BucketNotFound, 1, "refused", "the state bucket does not exist", "name the bucket, or run `cdkd bootstrap`";
    AccessDenied, 1, "refused", "a call that the check needs was denied", "grant the action that the message names";
    MalformedState, 1, "refused", "the state is damaged or too large, or stacks are nested more than five levels deep", "restore the last version that cdkd wrote if the state is damaged, or else destroy the stack with cdkd; nothing was changed";
    UnsupportedVersion, 1, "refused", "the state has a schema version this version of Ebb does not know", "update Ebb, pin cdkd, or read what cdkd has changed and let Ebb's administrator accept it with the parameter AcceptSchemaUpTo";
    RegionMismatch, 1, "refused", "the state names another region than its key", "restore the last version that cdkd wrote under this key; deleting elsewhere would lose resources";
    CircularDependency, 1, "refused", "the recorded dependencies form a cycle", "remove a dependency that the message names and deploy, or name one of these resources in retainResources";
    NestedChild, 1, "refused", "the stack is nested in another one", "tear the parent down";
    Refused, 1, "refused", "deletion protection, data or a guardrail stopped the teardown", "do what the message says, or let Ebb's administrator change the parameter that it names";
    LockHeld, 1, "refused", "someone else holds the stack's lock", "wait for the lock's holder, or do what the message says if the holder does not run any more";
    LockError, 1, "failed", "the lock could not be read or written", "fix what the message names, then start again";
    // The result of a newer release reads as this one.
    #[default] #[serde(other)] Error, 1, "failed", "Internal error. See the message and the function's log.", "read the message, then start again: Ebb releases its lock by itself";
}

impl RunResult {
    /// Says whether the execution ends in success with this result, which means that its exit code is 0.
    pub fn succeeds(self) -> bool {
        self.exit_code() == 0
    }

    /// Says whether the execution ends in success. A dry run succeeds, too, if it found out why a teardown would be refused.
    pub fn succeeds_in(self, dry_run: bool) -> bool {
        self.succeeds() || (dry_run && self.is_refusal())
    }

    /// Whether Ebb has decided not to start, so that nothing was deleted.
    pub fn is_refusal(self) -> bool {
        self.outcome() == "refused"
    }

    pub fn from_name(name: &str) -> Option<RunResult> {
        RunResult::ALL.iter().copied().find(|result| result.name() == name)
    }

    /// Returns the error of a run that ends with this result. The message is made display-safe.
    pub fn because(self, message: impl AsRef<str>) -> RunError {
        RunError {
            run_result: self,
            message: text::display(message.as_ref()),
            gist: None,
            refusal: None,
            used_by: None,
            locked: None,
            is_keep_misnamed: false,
            allow_stacks: None,
            was_deleted: false,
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
            Refusal::RetainedStack => RunResult::NestedChild,
            Refusal::TooLarge => RunResult::MalformedState,
            _ => RunResult::Refused,
        };
        RunError { refusal: Some(self), ..run_result.because(message) }
    }
}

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
    /// For `ActiveImports`: who uses the stack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub used_by: Option<Box<UsedBy>>,
    /// For `LockHeld`: which lock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locked: Option<Box<Locked>>,
    /// For `Kept`: the keep is an object under another name, which `ebb release` does not remove. The message names it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_keep_misnamed: bool,
    /// For `AllowStacks`: the value of that parameter that would also allow this stack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_stacks: Option<Box<str>>,
    /// For `StackNotFound`: Ebb has deleted a stack of that name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_deleted: bool,
    /// Ways out for a person. The message names no option that Ebb's administrator can forbid: these do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Choice>,
}

pub type Result<T, E = RunError> = std::result::Result<T, E>;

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

    /// Adds the short form of the cause, display-safe, for a screen that has its own title and commands.
    #[must_use]
    pub fn with_gist(self, gist: &str) -> Self {
        RunError { gist: Some(text::display(gist)), ..self }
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
        if self.was_deleted {
            return "if that is the stack that you mean, it needs no other teardown";
        }
        if self.is_keep_misnamed {
            return "wait until the keep expires, or delete the object that the message names, then start again";
        }
        if self.used_by.as_ref().is_some_and(|used_by| used_by.is_stuck || !used_by.together.is_empty()) {
            return "resolve the cycle as the message says";
        }
        if self.used_by.iter().flat_map(|used_by| &used_by.stacks).any(|user| user.is_held) {
            return "deploy the other stacks without the values of this one, or wait until they can be torn down";
        }
        self.refusal.map_or(self.run_result.next_step(), Refusal::next_step)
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
