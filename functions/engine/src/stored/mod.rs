//! Defines the forms that Ebb stores about a stack in the state bucket. They lie below the rules, and import none: a rule that
//! reads or changes a form has its `impl` in its own folder. [`crate::migrate`] opens the forms of earlier releases.

pub mod list;
pub mod mark;
pub mod record;
pub mod saved_rows;
pub mod summary;
pub(crate) mod warnings;
