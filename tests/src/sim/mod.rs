//! Simulates the whole system in one process and in virtual time. The real functions run, called by the real state machines of
//! `infra/`. AWS, S3 and Lambda are simulated, with random faults: lost replies, repeated calls, killed functions, delays and
//! wrong clocks. The same seed always gives the same run.
//!
//! `seed::run` runs one seed, `bin/soak` runs many. [`invariants`] lists the rules that every run must follow.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "the simulation is a test")]

pub mod asl;
pub mod aws;
pub mod bucket;
mod console;
pub mod custom;
pub mod end;
pub mod estate;
pub mod executions;
pub mod fleet;
pub mod functions;
mod host;
pub mod invariants;
mod kinds;
pub mod leftovers;
pub mod lives;
pub mod log;
pub mod machine;
pub mod neighbours;
pub mod paths;
pub mod plan;
pub mod promises;
pub mod provider;
pub mod request;
pub mod rng;
pub mod scenario;
pub mod seed;
pub mod shapes;
pub mod soak;
pub mod truth;
pub mod world;
