//! Why a run or a resource has ended as it has: results, refusals, reason codes and warnings.

pub mod crash;
pub mod detail;
pub mod reason;
pub mod refusal;
pub mod remedy;
pub mod run_error;
pub mod run_result;
pub mod warning;
