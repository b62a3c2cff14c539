//! Why a sweep does not choose a stack. Most reasons are what someone wants: the request, a guardrail, a date in the future. The
//! others are a [`Problem`]: the stack would stay for ever, although nobody has decided that.

use ebb_model::{Refusal, RunError, RunResult, text};
use serde::{Deserialize, Serialize};

use super::Chosen;
use super::due::Unknown;
use super::tree::Tree;

/// The longest reason, in bytes. That of a problem can name resources, and may be longer.
const MAX_REASON: usize = 400;

/// A stack that was not chosen.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Excluded {
    /// The stack; display-safe.
    pub stack: String,
    /// Its region; display-safe, empty when it is not known.
    pub region: String,
    /// Why, for machines: [`ExclusionReason`], a [`Problem`] or the name of a [`RunResult`].
    pub code: String,
    /// Why, for people.
    pub reason: String,
    /// Set if the stack needs attention, and makes the sweep `Partial`.
    pub problem: Option<Problem>,
    /// The account of a stack that needs attention.
    pub account: Option<String>,
    /// For such a stack, if the sweep has several locations: the number of its own, from 0, in the order of the request.
    pub location: Option<usize>,
    /// Why its date or lifetime cannot be read, such as `AmbiguousDate`.
    pub cause: Option<String>,
    /// The value of its tag `owner`.
    pub owner: Option<String>,
}

/// Why a stack needs attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum Problem {
    /// Ebb cannot read or use the stack's state, or the state of another stack that may need it.
    UnreadableState,
    /// Ebb cannot read the stack's due date, or the time of its last deployment.
    UnreadableDate,
    /// Ebb cannot read the lifetime in the stack's tag.
    UnreadableLifetime,
    /// The sweep chooses by a tag, and only some of the stack's resources have that tag.
    PartlyTagged,
    /// The stack meets every condition, but only cdkd can delete it.
    NeedsCdkd,
    /// The stack meets every condition, but another stack needs it. The sweep never chooses that one, or the wait has been long.
    StillNeeded,
    /// The stack has been due for a long time, but another stack of its preview is still in use.
    PreviewInUse,
    /// The stack meets every condition, but is in a cycle of stacks that this sweep can never tear down.
    Cycle,
    /// The stack meets the conditions or did so before, but a sweep cannot delete it. A teardown of this one stack can.
    NeedsTeardown,
    /// The stack meets every condition, but the sweep has `deleteRetained`, and the parameter `AllowDeleteRetained` does not name it.
    RetainedNotAllowed,
    /// A problem that only a newer release knows.
    #[serde(other)]
    #[cfg_attr(feature = "testing", schemars(skip))]
    Unknown,
}

impl Problem {
    /// What a person does about it.
    pub fn advice(self) -> &'static str {
        match self {
            Problem::UnreadableState => {
                concat!("let Ebb read the state, upgrade Ebb if a newer cdkd wrote it, or use ", ebb_model::destroy_one_stack!())
            }
            Problem::UnreadableDate => {
                "if the reason names a file, let Ebb read it. Otherwise deploy the stack again; if it has a due tag, first correct \
                 that to a date such as 2026-11-30"
            }
            Problem::UnreadableLifetime => "correct its tag to a lifetime such as 3d or 12 hours, and deploy the stack again",
            Problem::PartlyTagged => {
                "tag the whole stack with `Tags.of(stack).add(...)` and deploy it. That replaces a resource whose tags cannot be updated, so tear a stack with one down by its name"
            }
            Problem::NeedsCdkd => "run the command of cdkd that the reason names",
            Problem::StillNeeded => {
                "tear down or change the stack that the reason names, or tear the waiting stack down by itself: its dry run says \
                 what stays. If it should stay, exclude it from the sweep"
            }
            Problem::PreviewInUse => {
                "tear the stack down by its name if no one needs it, or else keep it. If the stacks are not one preview, give them \
                 different values in the tag `preview`"
            }
            Problem::Cycle => "do what the reason says; the next sweep then deletes the rest of the cycle",
            Problem::NeedsTeardown => "tear the stack down by its name; its dry run says which options it needs",
            Problem::RetainedNotAllowed => {
                "let Ebb's administrator add the stack to the parameter AllowDeleteRetained, or sweep it without deleteRetained"
            }
            Problem::Unknown => "do what the reason says",
        }
    }
}

/// Why a stack was not chosen, except for problems and the errors of a teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum ExclusionReason {
    /// Neither `select.stacks` nor `select.names` matches the stack.
    NotNamed,
    /// A pattern in `select.exclude` matches the stack.
    Excluded,
    /// The stack is in none of the regions of `select.regions`.
    OtherRegion,
    /// The stack lacks one of the tags of `select.tags`, or has another value for it.
    OtherTags,
    /// The stack was deployed later than `olderThan` or `deployedBefore` allows.
    TooYoung,
    /// The stack's date or its lifetime is not over, or it has no such tag.
    NotDue,
    /// Another stack of the same preview is too young, kept, locked or not due.
    PreviewInUse,
    /// The sweep has reached `select.limit` or `totalLimit`, so the stack waits for the next sweep.
    OverLimit,
    /// The sweep is bound to a dry run that did not choose the stack, or the stack was deployed since.
    NotInPlan,
}

/// What the teardown of one stack does, where a sweep that names only this stack leaves it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ByItself {
    /// A guardrail or a keep refuses it, or it does not mean this stack. No field of a request changes that.
    Leaves,
    /// It is refused like the sweep, unless its request has a field that no sweep has, such as `retainResources`.
    NeedsMore,
    /// A sweep waits for a neighbour. A teardown can retain the data that the neighbour needs, and delete the rest.
    MayRun,
}

impl Excluded {
    pub(super) fn new(tree: &Tree, code: &str, reason: &str) -> Excluded {
        let (stack, region) = (text::display(&tree.stack), text::display(&tree.region));
        Excluded {
            stack,
            region,
            code: code.to_owned(),
            reason: text::cut(reason, MAX_REASON),
            problem: None,
            account: None,
            location: None,
            cause: None,
            owner: tree.owner(),
        }
    }

    /// Returns an exclusion that needs no attention, with the name of `why` as its code.
    pub(super) fn why(tree: &Tree, why: ExclusionReason, reason: &str) -> Excluded {
        Excluded::new(tree, &format!("{why:?}"), reason)
    }

    pub(super) fn over_limit(Chosen { stack, region, owner, .. }: Chosen, reason: String) -> Excluded {
        let code = format!("{:?}", ExclusionReason::OverLimit);
        Excluded { stack, region, code, reason, problem: None, account: None, location: None, cause: None, owner }
    }

    /// Returns an exclusion that needs attention, with the name of `problem` as its code.
    pub(crate) fn problem(tree: &Tree, problem: Problem, reason: &str) -> Excluded {
        Excluded { reason: text::display(reason), ..Excluded::new(tree, &problem.to_string(), "") }.with(problem)
    }

    /// Returns the exclusion of a stack whose tag Ebb cannot use. It needs attention.
    pub(super) fn unknown(tree: &Tree, Unknown { problem, cause, reason }: Unknown) -> Excluded {
        Excluded { cause, ..Excluded::problem(tree, problem, &reason) }
    }

    /// Returns an exclusion that needs no attention, with the name and the message of `run_error`.
    pub(super) fn refused(tree: &Tree, run_error: &RunError) -> Excluded {
        Excluded::new(tree, run_error.run_result.name(), &run_error.message)
    }

    /// Returns an exclusion with the problem `UnreadableState`. The code is the error's name, which says more than the problem's.
    pub(super) fn unreadable(tree: &Tree, run_error: &RunError) -> Excluded {
        Excluded::refused(tree, run_error).with(Problem::UnreadableState)
    }

    /// Returns the exclusion of a stack that meets every condition, and whose teardown would end with `run_error`. It needs
    /// attention unless someone has decided that it stays.
    pub(super) fn judged(tree: &Tree, run_error: &RunError) -> Excluded {
        use RunResult::{AccessDenied, CircularDependency, Error, MalformedState, RegionMismatch, UnsupportedVersion};
        let refused = Excluded::refused(tree, run_error);
        match (run_error.refusal, run_error.run_result) {
            (Some(refusal), _) if is_meant_to_stay(refusal) => refused,
            // The deployment ends with a state, or its lock expires.
            (Some(Refusal::FirstDeployment), _) => refused,
            (_, RunResult::StackNotFound) => refused,
            (Some(Refusal::NeedsCdkd), _) => Excluded::problem(tree, Problem::NeedsCdkd, &run_error.message),
            (Some(Refusal::AllowDeleteRetained), _) => refused.with(Problem::RetainedNotAllowed),
            (_, AccessDenied | CircularDependency | Error | MalformedState | RegionMismatch | UnsupportedVersion) => {
                refused.with(Problem::UnreadableState)
            }
            _ => refused.with(Problem::NeedsTeardown),
        }
    }

    /// Whether it meets every condition, and stays only because another stack does.
    pub fn waits(&self) -> bool {
        self.code == RunResult::ActiveImports.name() || self.is_for(ExclusionReason::PreviewInUse)
    }

    pub(super) fn is_for(&self, why: ExclusionReason) -> bool {
        self.code == format!("{why:?}")
    }

    /// Returns what a teardown of only this stack would do, judging by why the sweep has left it.
    pub fn by_itself(&self) -> ByItself {
        let is_held = self.code == RunResult::Refused.name() && self.problem.is_none();
        let is_another = self.is_for(ExclusionReason::NotNamed) || self.is_for(ExclusionReason::OtherRegion);
        if is_held || is_another || self.code == RunResult::StackNotFound.name() {
            ByItself::Leaves
        } else if self.waits() {
            ByItself::MayRun
        } else {
            ByItself::NeedsMore
        }
    }

    /// Whether a person expects it among the chosen stacks: it stays because of a problem, a guardrail, a keep, another stack or
    /// the plan.
    pub fn is_notable(&self) -> bool {
        let is_not_planned = self.is_for(ExclusionReason::NotInPlan);
        self.problem.is_some() || self.waits() || self.code == RunResult::Refused.name() || is_not_planned
    }

    pub(super) fn with(self, problem: Problem) -> Excluded {
        Excluded { problem: Some(problem), ..self }
    }

    /// Clears the problem. If the code was the problem's name, `refusal` also replaces the code and the reason. A guardrail or a
    /// keep protects the stack whatever its problem is, so it needs no attention.
    pub fn held_by(&mut self, refusal: &RunError) {
        if self.problem.take().is_some_and(|problem| self.code == problem.to_string()) {
            self.cause = None;
            (self.code, self.reason) = (refusal.run_result.name().to_owned(), text::cut(&refusal.message, MAX_REASON));
        }
    }
}

/// Whether someone has decided that the stack stays: with a keep, a guardrail, a policy, a new deployment or a plan. Ebb's own stack
/// counts, too.
pub fn is_meant_to_stay(refusal: Refusal) -> bool {
    refusal.is_guardrail()
        || matches!(
            refusal,
            Refusal::Kept
                | Refusal::DeployedAgain
                | Refusal::PreviewInUse
                | Refusal::ScheduleChanged
                | Refusal::BeyondPlan
                | Refusal::OwnResource
                | Refusal::RetainedStack
        )
}
