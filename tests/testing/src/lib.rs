//! Helpers for the tests of several crates: a bucket in memory, a bucket with faults, an account, a clock, and AWS with given
//! answers.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test fails by panicking")]

mod faulty_bucket;
mod memory_bucket;
mod real_bucket;
mod recorded_history;
pub mod records;
pub mod reference;
mod replay;
mod run;
mod single_account;
mod virtual_clock;

// Cargo.toml names these crates only for their features. Without this, Cargo calls them unused.
use {aws_sdk_s3 as _, aws_smithy_http_client as _, lambda_runtime as _, tracing_subscriber as _};

pub use faulty_bucket::{Call, FaultRules, FaultyBucket};
pub use memory_bucket::MemoryBucket;
pub use real_bucket::RealBucket;
pub use recorded_history::{
    RecordedHistory, RecordedVersion, events_of_replacement, journal_without_resources, push_at_taken_name,
};
pub use replay::{Answer, Replay, Sent, answer};
pub use run::run;
pub use single_account::{ACCOUNT, SingleAccount, tag_of_current_role};
pub use virtual_clock::VirtualClock;
