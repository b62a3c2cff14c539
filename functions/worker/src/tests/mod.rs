//! Tests the worker with a fake provider, a memory bucket and a virtual clock.

mod answers;
pub(crate) mod bench;
mod fence;
mod fuzz;
mod log_groups;
mod rows;
mod spans;
