//! Decides how a deleted stack can be deployed again, with its data or without.

mod comes_back_empty;
pub mod last_life;
pub mod since;
pub mod ways_back;
