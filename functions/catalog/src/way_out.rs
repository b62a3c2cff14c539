//! What helps after an error of AWS with which a delete has failed.

use crate::Match;

/// Without a rule of its own, an error in `retry` needs time, one in `in_use` needs an end of the use, and one in `fatal` a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WayOut {
    /// The same request, after so many seconds.
    Wait(u32),
    /// The option `deleteData`.
    DeleteData,
    /// The option `skipFinalSnapshot`.
    SkipFinalSnapshot,
    /// Someone ends the use of the resource, and starts the same request.
    EndUse,
    /// Someone changes what the error names, and starts the same request.
    Change,
    /// No request of this account deletes it.
    Retain,
}

/// An error and its way out.
pub type Rule = (Match, WayOut);
