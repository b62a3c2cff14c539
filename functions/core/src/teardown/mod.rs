//! The teardown of one stack: the plan of its waves, the call that deletes one resource, its output, and the advice after it.

pub mod advice;
pub mod call;
pub mod commands;
pub mod effects;
pub mod output;
pub mod plan;
