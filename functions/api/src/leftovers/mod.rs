//! The questions and requests about leftovers.

pub mod dismiss;
pub mod filter;
mod names;
