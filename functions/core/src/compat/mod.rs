//! Everything that Ebb knows of the forms of earlier releases. The rest of the code uses today's names only, and calls this
//! module where a value enters or leaves a function. `docs/reference/older-versions.md` has the table of old names.
//!
//! Old field names are always written beside today's. A field cannot have two values, so [`Compatibility`] chooses the value.

mod answers;
mod leftovers;
mod names;
mod read;
mod reports;
mod request_id;
mod run_record;
#[cfg(test)]
pub(crate) mod schemas;
#[cfg(test)]
pub(crate) mod tests;
pub mod words;

pub use read::output;
pub use read::{group, selection};
pub use request_id::earlier_response_key;
