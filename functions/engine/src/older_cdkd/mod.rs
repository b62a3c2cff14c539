//! The rules that only the stacks of an older cdkd need.

pub mod adoption;
pub mod hidden_protection;
pub mod taken_over;
