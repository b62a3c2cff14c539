//! What every room uses: texts, JSON, names, times, reason codes and results. It knows nothing of stacks.

pub(crate) mod arn;
pub mod crash;
pub mod fit;
pub(crate) mod glob;
pub mod json;
pub mod json_indent;
pub mod links;
pub mod nearest;
pub mod page;
pub mod reason;
pub mod run_result;
pub mod text;
