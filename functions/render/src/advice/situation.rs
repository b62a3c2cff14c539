//! The facts from which advice is made.

use ebb_engine::RunOutput;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_model::cause::refusal::Locked;
use ebb_model::{Refusal, Request, RunResult};

use crate::command::Ebb;

#[derive(Clone, Debug)]
pub struct Situation<'a> {
    /// What a command may repeat.
    pub request: Request,
    pub end: End<'a>,
    pub others: OtherStacks,
    /// Whether a sweep has started the teardown.
    pub is_in_sweep: bool,
    pub now: Now,
    pub reader: Reader<'a>,
}

/// What the screen knows of how the request has ended.
#[derive(Clone, Debug)]
pub enum End<'a> {
    Output(&'a RunOutput),
    /// The stack needs attention in the list of stacks. This is the output of the teardown that has left it, if there is one.
    Listed(Option<&'a RunOutput>),
    Swept(Swept<'a>),
    /// One command has planned this stack and the named ones, and would delete them all.
    PlanOfSeveral(Vec<&'a str>),
    /// One command has met a lock, and has left this stack. The named ones are its other stacks.
    SeveralStay(Vec<&'a str>),
}

/// How a sweep has left a stack.
#[derive(Clone, Debug)]
pub enum Swept<'a> {
    /// Another stack had to be deleted first.
    Blocked,
    ResultUnknown,
    /// It needs attention, but the sweep has not chosen it.
    NotChosen,
    Ended {
        result: RunResult,
        refusal: Option<Refusal>,
        locked: Option<&'a Locked>,
        /// The ID of the run, if that has a report.
        report: Option<&'a str>,
        /// The resources at which every further teardown would fail. It is empty if they are too many to name.
        to_retain: Option<&'a [String]>,
    },
}

/// What is true of the stack now. A screen states only what it knows.
#[derive(Clone, Debug, Default)]
pub struct Now {
    /// For several stacks, the lock of any of them.
    pub lock: Option<Lock>,
    pub keep: Option<Keep>,
    pub is_protected: bool,
    pub is_deleted_in_part: bool,
    pub is_state_unreadable: bool,
    /// A sweep has chosen it for its age, and has not begun to delete it.
    pub was_due: bool,
    /// Someone has decided that it stays, for example with a keep or a new deployment.
    pub stays_on_purpose: bool,
    /// A deployment, a keep or a later run has overtaken the failure, so its commands may not fit the stack any more.
    pub is_overtaken: bool,
    /// The request of the stack's latest run that has met the lock of another stack, unless that was over before this one began.
    pub request_with_other_locks: Option<Request>,
    /// Someone has since deployed another stack that its teardown would have to take, too, or Ebb cannot read a later run of this
    /// one. Only a new plan can tell what helps.
    pub is_other_deployed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lock {
    Expires,
    NeverExpires,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    Readable,
    Unreadable,
    /// Someone has written it by hand, under a name that a release does not remove.
    Misnamed,
}

#[derive(Clone, Copy, Debug)]
pub struct Reader<'a> {
    /// How their commands find the installation.
    pub ebb: &'a Ebb,
    pub occasion: Occasion,
    /// Whether they read a refusal in brief, which says its cause only once.
    pub is_below_refusal: bool,
}

/// When someone reads the advice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occasion {
    End,
    /// The command goes on to start the teardown of this plan.
    BeforeTeardown,
    /// The plan is a part of one for several stacks, which a command for all of them carries out.
    InPlanOfSeveral,
    /// The command has met a lock, and ends with one teardown for all stacks that stay.
    AboveCommandForAll,
    /// The plan deletes nothing, so the same request would not help.
    NothingToStart,
    /// They look up a failure later, and always get a way to continue.
    History,
}

impl<'a> Situation<'a> {
    /// For a screen that knows no more than the request and its end.
    pub fn new(ebb: &'a Ebb, request: Request, end: End<'a>) -> Self {
        let others = OtherStacks::named_in(&request);
        let reader = Reader { ebb, occasion: Occasion::End, is_below_refusal: false };
        Situation { request, end, others, is_in_sweep: false, now: Now::default(), reader }
    }

    /// Whether a teardown of this stack alone may be advised. That would not wait for the lock of any other stack.
    pub(super) fn is_alone(&self) -> bool {
        let is_among_others = match self.end {
            End::Output(output) => self.others.is_one_of_several_plans || self.others.has_met_lock(output),
            End::PlanOfSeveral(_) | End::SeveralStay(_) => true,
            End::Listed(_) | End::Swept(_) => false,
        };
        !is_among_others && self.now.request_with_other_locks.is_none()
    }
}
