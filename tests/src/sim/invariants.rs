//! The rules that every run must follow. [`super::truth`] checks them.
//!
//! Exceptions, because the lock protocol does not guarantee more:
//! * An old version of cdkd deletes every lock and works after its lease ended. Its own writes are not checked. Ebb's runs are,
//!   but they may lose their lock (`release` allows this).
//! * If clocks differ by more than two minutes, `release` and `progress` are not checked. A closed lock has a lease of five
//!   minutes, of which the drain takes 75 s, so a finalizer whose clock is far ahead finds an expired lease.
//! * If S3 denies the delete of a lock, the lock stays until it expires. If access is denied permanently, `release` and
//!   `progress` are not checked.

/// The most bytes that a payload of Step Functions can have.
pub const MOST_PAYLOAD: usize = 256 * 1024;
/// The most events that the history of an execution can have.
pub const MOST_EVENTS: u64 = 25_000;

/// A rule that every run must follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// No resource is deleted while another one that depends on it exists.
    Order,
    /// (a) A call starts only if the lock was just read and its lease lasts at least another 60 s. (b) No call starts more than
    /// 10 s after the lock was closed, released or removed. (c) No call ends more than 75 s after that.
    Fence,
    /// Every existing resource is in the state, unless it is retained.
    Record,
    /// Ebb makes no call for a retained resource, or for its key or password. What a request retains stays retained in later runs,
    /// and `deleteRetained` deletes only what a policy retains.
    Retained,
    /// Every survivor has all that [`super::promises`] lists: Ebb makes no call for any of it, and none at all in a stack that
    /// another one needs. A sweep leaves such a stack as it is. What is only watched goes.
    Whole,
    /// Without faults, a teardown deletes exactly what its dry run shows, with the same final snapshots. Whatever happens, a run
    /// that names a plan deletes, empties and unprotects only what the plan shows.
    Plan,
    /// Ebb changes nothing outside the stack, and removes no lock of others and no newer deployment.
    Neighbour,
    /// Five minutes after the end of a run and the last fault, the run has no lock.
    Release,
    /// The handler of a custom resource is invoked at most once.
    Once,
    /// Result, record, report and events are true.
    Truth,
    /// Every run ends, and after a repair the stack can be deleted.
    Progress,
    /// Once the faults have stopped, following `nextInputs` ends every stack that no guardrail or neighbour holds. These inputs never
    /// have `confirmResources` or `deleteRetained`.
    Advice,
    /// Values of properties and outputs appear in the state only.
    Secrets,
    /// No payload has more than 256 KiB, and no history more than 25,000 events.
    Payload,
    /// The definitions of the state machines fit their data.
    Machine,
}

impl Invariant {
    /// Its name.
    pub fn name(self) -> &'static str {
        match self {
            Invariant::Order => "order",
            Invariant::Fence => "fence",
            Invariant::Record => "record",
            Invariant::Retained => "retained",
            Invariant::Whole => "whole",
            Invariant::Plan => "plan",
            Invariant::Neighbour => "neighbour",
            Invariant::Release => "release",
            Invariant::Once => "once",
            Invariant::Truth => "truth",
            Invariant::Progress => "progress",
            Invariant::Advice => "advice",
            Invariant::Secrets => "secrets",
            Invariant::Payload => "payload",
            Invariant::Machine => "machine",
        }
    }
}
