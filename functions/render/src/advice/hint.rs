//! A hint is one thing that a person can do next. The rules choose hints, and only [`Hint::write`] gives them their words.

use ebb_engine::outcome::StatesToOrphan;
use ebb_model::message::with_delete_retained;
use ebb_model::{Request, StackKey};

use crate::command::{Command, Ebb, InTerminal, NextCommand, Verb};

#[derive(Clone, Debug)]
pub(super) struct Hint {
    purpose: Purpose,
    action: Action,
    /// Whether its label has to warn that the command has `--delete-retained`.
    deletes_retained: bool,
}

/// Why a person would follow a hint.
#[derive(Clone, Debug)]
pub(super) enum Purpose {
    /// The installation has worded it, as the effect of a next input or a choice.
    Given(String),
    Allow,
    AllowRetained,
    BeginCycle,
    CheckAfterDeployment,
    CheckWhetherDue,
    Continue,
    ContinueAfterFix,
    ContinueAfterRelease,
    ContinueWithPlan,
    DestroyAfterBlocker,
    DestroyAfterUsers,
    DestroyAll,
    DestroyAllAfterCheck,
    DestroyAllInAnyOrder,
    DestroyAllWhenFree,
    DestroyAllWithFlags,
    DestroyAllWithFlagsAfterCheck,
    DestroyAsItIs,
    DestroyRestOfCycle,
    DestroyRestOfCycleAfterCheck,
    DestroyUsers,
    DestroyUsersByName,
    FollowHolder,
    LeaveRest,
    LeaveToCloudFormation,
    Release,
    ReleaseFirst,
    SaveReport,
    SeeCause,
    SeeHeldUser,
    SeePlan,
    SeeWaysOut,
    StartAfterPause,
    Unlock,
    UnlockIfAdvised,
    WaitForAllLocks,
    WaitForLock,
    WaitIfLocked,
}

#[derive(Clone, Debug)]
pub(super) enum Action {
    /// Runs the command for the stack of the request. It is left out if `ebb` would misread a name.
    ForStack(Command, Box<Request>),
    /// The same for several stacks. The request has a region only if one of them needs it.
    ForStacks(Command, Box<Request>),
    /// Runs a command without options for a stack of the list, whatever its name is.
    ForListed(Verb, Box<Request>),
    /// Follows the teardown with this name.
    Watch(String),
    /// Changes Ebb's parameters. Each text is `Name=value`.
    Configure(Vec<String>),
    /// Lets cdkd forget the states of a stack.
    Orphan { states: StatesToOrphan, key: StackKey, account: String },
}

impl Hint {
    pub(super) fn new(purpose: Purpose, action: Action) -> Hint {
        Hint { purpose, action, deletes_retained: false }
    }

    pub(super) fn for_stack(purpose: Purpose, command: Command, request: &Request) -> Hint {
        Hint::new(purpose, Action::ForStack(command, Box::new(request.clone())))
    }

    /// Notes that the command has the options of this request, so that its label warns of `--delete-retained` if that is among
    /// them.
    #[must_use]
    pub(super) fn repeating(self, request: &Request) -> Hint {
        Hint { deletes_retained: request.options.delete_retained, ..self }
    }

    /// Returns the command with its label, or `None` if it cannot be printed.
    pub(super) fn write(&self, ebb: &Ebb) -> Option<NextCommand> {
        let effect = self.label();
        match &self.action {
            Action::ForStack(command, request) => ebb.advise(&effect, command.clone(), request),
            Action::ForStacks(command, request) => {
                // Another of the stacks can need the region, although the first one does not.
                let ebb = Ebb { in_terminal: ebb.in_terminal.as_ref().map(|_| InTerminal::default()), ..ebb.clone() };
                ebb.advise(&effect, command.clone(), request)
            }
            Action::ForListed(verb, request) => {
                Some(NextCommand { effect, command: ebb.write_at(verb.with_name(&request.stack), request) })
            }
            Action::Watch(name) => Some(NextCommand { effect, command: ebb.write(Verb::Watch.with_name(name)) }),
            Action::Configure(settings) => Some(NextCommand { effect, command: ebb.configure(settings) }),
            Action::Orphan { states, key, account } => {
                let command = ebb.cdkd_state_orphan(&states.stacks, &states.bucket, key, account)?;
                Some(NextCommand { effect: effect + &ebb.signed_in_to(account), command })
            }
        }
    }

    fn label(&self) -> String {
        let words = self.purpose.words();
        if !self.deletes_retained {
            return words.to_owned();
        }
        with_retained(&with_delete_retained(words))
    }
}

/// Returns the command of each hint, and leaves out those that cannot be printed.
pub(super) fn write_all(hints: &[Hint], ebb: &Ebb) -> Vec<NextCommand> {
    hints.iter().filter_map(|hint| hint.write(ebb)).collect()
}

/// Returns the label of a command that has `--delete-retained`.
pub fn with_retained(effect: &str) -> String {
    format!("{effect} (this also deletes what a DeletionPolicy retains)")
}

impl Purpose {
    fn words(&self) -> &str {
        match self {
            Purpose::Given(effect) => effect,
            Purpose::Allow => "To allow that, as Ebb's administrator (with the CDK construct, set its guardrails)",
            Purpose::AllowRetained => "To also allow deleting what the stack retains",
            Purpose::BeginCycle => "To begin with this stack, unless the others import from it",
            Purpose::CheckAfterDeployment => {
                "To check whether you still want this teardown, because one of its stacks may have been deployed since"
            }
            Purpose::CheckWhetherDue => "To see whether it is still due, once the lock is gone",
            Purpose::Continue => "To continue",
            Purpose::ContinueAfterFix => "To continue after you have removed the causes",
            Purpose::ContinueAfterRelease => "To continue, once the lock is released",
            Purpose::ContinueWithPlan => "To see the plan for what is left, and to continue",
            Purpose::DestroyAfterBlocker => "To tear it down after the stack that blocks it",
            Purpose::DestroyAfterUsers => "To tear it down after them",
            Purpose::DestroyAll => "To tear all of them down",
            Purpose::DestroyAllAfterCheck => "To tear all of them down, once you have checked the use by name",
            Purpose::DestroyAllInAnyOrder => "To tear all of them down, also if they use each other",
            Purpose::DestroyAllWhenFree => "To tear them down together when the lock is free",
            Purpose::DestroyAllWithFlags => "To tear all of them down, each with these flags",
            Purpose::DestroyAllWithFlagsAfterCheck => {
                "To tear all of them down, each with these flags, once you have checked the use by name"
            }
            Purpose::DestroyAsItIs => "To tear it down as it is now",
            Purpose::DestroyRestOfCycle => "To tear down the others after it",
            Purpose::DestroyRestOfCycleAfterCheck => "To tear down the others after it, once you have checked the use by name",
            Purpose::DestroyUsers => "To tear down first what uses it",
            Purpose::DestroyUsersByName => "To tear down first what has the name, if that means it",
            Purpose::FollowHolder => "To follow the teardown that holds it",
            Purpose::LeaveRest => "To leave in AWS for good what is left, and delete the stack",
            Purpose::LeaveToCloudFormation => "To leave the whole stack to CloudFormation, and remove only cdkd's state",
            Purpose::Release => "To release it",
            Purpose::ReleaseFirst => "To release it, which a teardown needs first",
            Purpose::SaveReport => "To save its report",
            Purpose::SeeCause => "To see what stops it",
            Purpose::SeeHeldUser => "To see why a stack that uses it cannot be torn down",
            Purpose::SeePlan => "To see what its teardown would do",
            Purpose::SeeWaysOut => "To see what stops it, and the ways out",
            Purpose::StartAfterPause => "To start again after the pause",
            Purpose::Unlock => "To remove the lock, if its holder does not run any more",
            Purpose::UnlockIfAdvised => "To remove the lock, if the message advises that",
            Purpose::WaitForAllLocks => "To start again, and wait for the locks of all these stacks",
            Purpose::WaitForLock => "To wait for the lock",
            Purpose::WaitIfLocked => "To start again, and wait if it is locked",
        }
    }
}
