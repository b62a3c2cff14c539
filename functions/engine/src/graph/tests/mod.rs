//! The order in which resources are deleted.

mod computed;
mod fuzz;
mod recorded;
mod remnants;
mod rules;
mod samples;
