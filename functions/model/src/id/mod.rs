//! Names and IDs: those of AWS, of executions, and of nested stacks and their resources.

pub(crate) mod arn;
pub mod execution;
pub mod names;
pub mod nesting;
pub mod resource;
