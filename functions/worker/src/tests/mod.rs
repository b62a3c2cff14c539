//! Tests the worker with a fake provider, a memory bucket and a virtual clock.

mod answers;
pub(crate) mod bench;
mod check_all;
mod fence;
mod fuzz;
mod guardrails;
mod late_objections;
mod left_behind;
mod leftovers;
mod log_groups;
mod made_within;
mod protect_tag;
mod rows;
mod spans;
