//! Leftovers under the rule for what stays. A teardown notes the [`facts`] of what it retains, and [`saving`] gives it the rows to
//! save. A later one with `onlyLeftovers` makes its [`Choice`] among the entries, and its [`graph`] from their rows.

mod choice;
mod facts;
mod parts;
mod rows;
mod saving;

pub use choice::Choice;
pub use facts::note_facts;
pub(crate) use facts::words;
#[doc(hidden)]
pub use parts::whole_of;
#[doc(hidden)]
pub use rows::graph;
#[doc(hidden)]
pub use saving::{copy_holders, rows_to_save};
