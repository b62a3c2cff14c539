//! Decides which resources a run does not delete. Begin with [`causes`], which has every cause for which a resource stays. A cause
//! returns what it has found, and `write` puts that into the record. [`crate::needs`] says what has to stay with such a resource.

mod adoptable;
pub(crate) mod after_calls;
pub(crate) mod among_leftovers;
pub mod causes;
pub mod chosen;
pub mod finding;
pub(crate) mod indexed_run;
pub mod key_names;
pub mod key_use;
pub mod origin;
pub mod outside_data;
pub(crate) mod write;
