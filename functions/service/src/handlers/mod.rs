//! Passes each request of a Lambda function on to its operation. The programs and the simulation both call these.

pub mod finalizer;
pub mod lock_keeper;
pub mod planner;
