//! Answers "who else needs this?". A neighbour is another stack whose state lies in the same bucket, under any prefix. The index
//! keeps a summary of each state, and finds the neighbours that matter. [`Claims`] compares their states with the stack's, and
//! [`judge`] says what follows for the run.

mod claims;
mod exports;
pub mod importers;
mod needs;
mod notifications;
mod of_leftovers;
mod outside;
pub mod prefixes;
pub mod read;
mod refusal;
mod search;
pub mod state_summary;
mod ties;
mod verdict;

pub use claims::{Claims, Overlap, reads_by_use};
pub use needs::{How, Needable, Use, Uses, Word};
pub use of_leftovers::judge_leftovers;
pub use outside::Outside;
pub use refusal::refusal_of_cycle;
pub use search::Search;
pub use ties::{Tie, TieKind, ties};
pub use verdict::{Need, Neighbour, Seen, Verdict, judge, shown_prefix};
