//! Simulates an account over weeks: stacks are deployed, changed and torn down, and what they leave is adopted, dismissed or deleted.
//!
//! A [`Story`] does what people and cdkd do. It reaches Ebb only through requests and the bucket, and judges by what exists in the
//! simulated [`Account`]. [`generator`] tells random stories, and an oracle judges each of their deletes.

mod account;
pub mod generator;
mod oracle;
pub mod parts;
mod provider;
mod saving;
mod screens;
mod steps;
mod story;

pub use account::{Account, Deletion, Denies, Id, Thing};
pub use parts::Part;
pub use provider::AccountProvider;
pub use saving::{Heard, saving_in};
pub use story::Story;

/// Whether an object has the rows that Ebb saves of a stack's life. Except for states, only these can have secrets.
pub fn has_rows(key: &str) -> bool {
    key.starts_with("ebb/rows/")
}
