//! Decides which log groups a teardown lists as leftovers, and which of them `deleteLogs` may delete.

pub mod earlier;
pub(crate) mod left;
pub mod made_by_aws;
pub mod named;
pub mod retained;
#[cfg(test)]
mod writer_tests;
