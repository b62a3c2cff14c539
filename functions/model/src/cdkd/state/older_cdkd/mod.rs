//! What only the states of an older cdkd need.

mod features;
pub(super) mod unresolved;
