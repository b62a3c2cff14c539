//! What the command `ebb` and the app say to each other, besides the inputs and outputs of executions. The function `{app}-query`
//! answers questions and changes no stack. `{app}-operator` takes the requests that keep, release and unlock one,
//! and those that save data.
//!
//! Both sides have the same [protocol](crate::base::protocol), so these types change freely.

mod dismiss;
mod history;
mod keep;
mod leftover_filter;
mod leftover_names;
mod outlook;
mod progress;
mod question;
mod retain;
mod saved;
mod search;
mod stacks;
mod unlock;
mod waits;

pub use dismiss::{DismissRequest, Dismissed};
pub use history::{
    Attention, DESCRIBES_A_SECOND, DESCRIBES_AT_ONCE, History, HistoryFilter, HistoryRun, LATEST_RUNS, LeftStack, Position,
    RunKind, Shown, StackAt, StartedBy, SweepEntry,
};
pub use keep::{KeepAnswer, KeepReply};
pub use keep::{KeepRequest, Keeping, MAX_KEEP, NO_REASON, ReleaseRequest, Released, end_of_keep};
pub use leftover_filter::LeftoverFilter;
pub use outlook::Statement;
pub use progress::{Awaited, ResourceWait};
pub use progress::{ResourceProgress, RunProgress};
pub use question::Dates;
pub use question::{
    BucketCheck, Concurrency, FailedCheck, Installation, Leftover, Leftovers, Page, Place, PlannedStacks, Question, Reply,
    ReportOf,
};
pub use retain::{RetainAnswer, RetainRequest, UndoAnswer, UndoRequest};
pub use saved::SavedInStack;
pub use search::StackSearch;
pub use stacks::OtherLock;
pub use stacks::{Deleting, FoundStack, HeldLock, HowFar, LastTeardown, ListedStack, Next, Stacks, Standing};
pub use unlock::{ForceUnlockAnswer, Unlocked};
pub use waits::{ChosenBySweep, SweepChoice, Wait};

pub use crate::request::ways_back::{Comeback, FreeingRequest, LastPush, OldLogs, WaysBack, WithData, WithoutData};
pub use crate::request::ways_back::{ForRestore, ListedData, Recorded};
