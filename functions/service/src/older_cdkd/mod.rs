//! What a first record needs only for the stacks of an older cdkd.

pub(crate) mod legacy_states;
pub(crate) mod taken_over;
