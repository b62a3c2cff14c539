//! Answers "who else needs this?". A neighbour is another stack whose state lies in the same bucket. The index keeps a summary
//! of each state; it finds the neighbours that matter, and Ebb then compares their states with the stack's.

mod claims;
pub mod identity;
pub mod importers;
pub mod state_summary;

pub use claims::{Claims, Overlap, reads_by_use};
