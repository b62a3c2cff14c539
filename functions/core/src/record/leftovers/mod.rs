//! What teardowns leave in AWS, and the lasting list of it. A run notes in its record what only the states tell ([`Traces`]),
//! and adds its entries to the stack's [`List`] before a state is deleted. The list is for people: no entry protects anything.

mod default_logs;
mod entry;
mod fixed_names;
mod link;
mod list;
mod log_groups;
pub mod snapshot_note;
mod traces;
mod update;

#[cfg(test)]
mod tests;

pub use default_logs::{LOG_GROUP, NamedLogs, log_hashes};
pub use entry::{Entry, Kind};
pub use fixed_names::name_warning;
pub use link::is_console_link;
pub use list::{List, ListError};
pub use log_groups::{Keep, LogFate, LogGroup};
pub use traces::{Address, Traces};
pub use update::Update;
