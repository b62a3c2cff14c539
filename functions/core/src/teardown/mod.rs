//! The teardown of one stack: the plan of its waves, the call that deletes one resource, and its output.

#[doc(hidden)]
pub mod beside_locks;
pub mod call;
pub mod commands;
pub mod effects;
pub mod output;
pub mod plan;
