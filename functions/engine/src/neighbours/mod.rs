//! Answers "who else needs this?". A neighbour is another stack whose state lies in the same bucket, under any prefix.
//!
//! Take a teardown of `Data` in a bucket with 500 states. The index has a summary of each state, and shows that only `Api` has
//! one of the names of `Data`. So Ebb reads only that state. [`Claims`] compares the two, and finds that a function of `Api` uses
//! the table `Orders`. [`judge`] says what follows: the table is retained.

mod admitted;
pub mod all_lists;
mod claims;
mod data_keys;
mod exports;
pub mod importers;
mod leftovers;
mod logins;
mod needs;
mod notifications;
mod other_accounts;
mod outside;
pub mod prefixes;
pub mod read;
mod refusal;
mod search;
pub mod state_summary;
mod ties;
mod users;
mod verdict;

pub use claims::{Claims, Overlap, reads_by_use};
pub use data_keys::{DataKeys, NeighbourData};
pub use leftovers::judge_leftovers;
pub(crate) use needs::Needable;
pub use needs::{Retained, Use, Uses, Word};
pub(crate) use other_accounts::shared_with_accounts;
pub use outside::Outside;
pub use refusal::{refusal_of_cycle, refusal_of_stuck_cycle};
pub use search::Search;
pub use ties::{Tie, TieKind, fillers, sharers, ties};
pub use users::Users;
pub use verdict::{Need, Neighbour, NeighbourVerdict, Seen, judge, names_of_others, shown_prefix};
