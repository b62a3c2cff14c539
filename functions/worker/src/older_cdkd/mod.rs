//! The checks that only the stacks of an older cdkd need.

pub(crate) mod taken_over;
