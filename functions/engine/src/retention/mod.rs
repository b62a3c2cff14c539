//! Decides which resources a teardown does not delete. Begin with [`causes`], which has every cause for which a resource stays.
//! [`crate::needs`] says what has to stay with such a resource.

pub mod causes;
pub mod key_names;
pub mod key_use;
pub mod outside_data;
