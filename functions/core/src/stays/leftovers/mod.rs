//! Applies the rule for what stays to leftovers.
//!
//! For example, a teardown retains the table `Orders` and its key. It notes their [`facts`] for the list of leftovers, and
//! [`saving`] gives it their rows from the state, which it saves. Weeks later, a run with `onlyLeftovers` makes its [`ChosenLeftovers`]
//! among the entries, and builds its [`graph`] from the saved rows. That graph knows that the table needs the key, as the first
//! one did.

mod all_lists;
mod choice;
mod comes_back_empty;
mod facts;
mod last_life;
mod parts;
mod rows;
mod saving;
mod since;

pub use all_lists::AllLists;
pub use choice::ChosenLeftovers;
pub use facts::note_facts;
pub(crate) use facts::{identifier, words};
pub use last_life::LastLife;
pub use parts::whole_of;
pub use rows::graph;
pub use saving::{copy_holders, rows_to_save};
pub use since::Since;
