//! Tests of stored and documented forms. They are here, because some of these forms have parts from every crate below this one.

pub(crate) mod released;
pub(crate) mod schemas;
mod unusual_names;
