//! Defines what teardowns leave in AWS, and the lasting list of it. A run notes in its record what only the states tell
//! ([`Traces`]), saves the rows of what stays, and adds its entries to the stack's [`List`] before a state is deleted. A run with
//! `onlyLeftovers` is a teardown of these rows.
//!
//! For example, a teardown retains the table `Orders` and its key, and saves their rows. Weeks later, a run with `onlyLeftovers`
//! makes its [choice](crate::retention::chosen) among the entries, and builds its graph from the saved rows. That graph knows that the table needs the key,
//! as the first one did.

mod blockers;
mod candidate;
mod earlier_entries;
mod endings;
mod entry;
pub mod facts_in_states;
mod failed_pushes;
pub(crate) mod fixed_names;
pub mod graph;
mod link;
mod list;
mod listed;
mod lives;
mod made_within;
mod notes;
mod outcome;
pub mod parts;
pub mod remains;
mod retained_by_cdkd;
mod row;
pub mod rows_to_save;
mod tally;
mod traces;
mod update;

#[cfg(test)]
mod tests;

pub use candidate::Treatment;
pub(crate) use entry::names;
pub use fixed_names::{blocks_deployment, name_warning};
pub use link::is_console_link;
pub use lives::Lives;
pub(crate) use lives::orphan_key;
pub use made_within::note_made;
pub use retained_by_cdkd::NOTICE;
pub(crate) use row::{ONLY_IF_CONFIRMED, waiting_period};
pub use row::{WhyEntryStays, why_key_waits};
pub(crate) use tally::counted;
pub use tally::{Sort, Tally, noun};
pub use update::Update;
