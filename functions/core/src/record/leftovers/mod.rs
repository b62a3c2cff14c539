//! What teardowns leave in AWS, and the lasting list of it. A run notes in its record what only the states tell ([`Traces`]),
//! saves the rows of what stays, and adds its entries to the stack's [`List`] before a state is deleted. A run with
//! `onlyLeftovers` is a teardown of these rows.

mod blockers;
mod candidate;
mod earlier_logs;
mod endings;
mod entry;
mod facts;
mod failed_pushes;
pub(crate) mod fixed_names;
mod left_logs;
mod link;
mod list;
mod listed;
mod lives;
mod log_groups;
mod named_logs;
mod notes;
mod outcome;
mod retained_logs;
mod row;
mod tally;
mod traces;
mod update;

#[cfg(test)]
mod tests;

pub use candidate::{Candidate, Probe, Treatment};
pub use earlier_logs::{earlier_log_groups, log_groups_of};
pub use entry::is_whole_address;
pub use entry::{Entry, Kind};
pub(crate) use facts::Undeployed;
pub(crate) use facts::UniqueId;
pub use facts::{Facts, Identifier, LeftBy};
pub use fixed_names::name_warning;
pub use fixed_names::{EXPOSED_TO_PUSH, WAYS_BACK, WAYS_BACK_IN_GUIDE, blocks_deployment, push_warning};
pub use link::is_console_link;
pub(crate) use list::LIST_VERSION;
pub use list::{List, ListError};
pub use listed::LeftoversOfRun;
pub use listed::Whole;
pub(crate) use lives::orphan_key;
pub use lives::{Life, Lives, SavedRow};
pub use log_groups::{LogFate, LogGroup, WhyLogsStay};
pub use named_logs::NamedLogs;
pub(crate) use named_logs::log_hashes;
pub(crate) use named_logs::log_ties;
pub use notes::{Notes, RefusedByAws, Stuck};
pub use retained_logs::{retained_logs_to_mark, stacks_in_log_name};
pub(crate) use row::ONLY_IF_CONFIRMED;
pub use row::WhyEntryStays;
pub(crate) use row::waiting_period;
pub use row::why_key_waits;
pub(crate) use tally::counted;
pub use tally::{Sort, Tally, noun};
pub use traces::{Address, Behind, Traces};
pub use update::Update;

pub(crate) use crate::graph::log_writers::LogContents;
pub use crate::graph::log_writers::{LOG_GROUP, LogOwner};
