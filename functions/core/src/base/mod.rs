//! What every room uses: texts, JSON, names, times, reason codes and results. Of stacks, it knows only the names.

pub mod age;
pub(crate) mod arn;
pub mod clock;
pub mod crash;
pub(crate) mod date;
pub mod duration;
pub mod execution;
pub mod fit;
pub mod glob;
pub mod json;
pub mod json_indent;
pub mod links;
pub mod members;
pub mod names;
pub mod nearest;
pub mod nesting;
pub(crate) mod option_names;
pub mod page;
pub mod protocol;
pub mod reason;
pub mod refusal;
pub mod remedy;
pub mod run_result;
pub(crate) mod subject;
pub mod text;
pub mod warning;
