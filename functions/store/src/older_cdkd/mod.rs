//! The files that only an older cdkd has written.

pub mod legacy_state;
