//! Tests of the whole system: the simulation, the model of the lock, and the benchmarks.

pub mod bench;
pub mod model;
pub mod sim;
pub mod team;
