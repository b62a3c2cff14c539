//! The rules and the data of a teardown: states, locks, plans, requests and reports. No I/O, no clock, no AWS crate. Every
//! other crate depends on this one; it depends on `ebb-types` only.

mod arn;
pub mod call;
pub mod compat;
pub mod crash;
pub mod current;
pub mod final_snapshot;
pub mod fit;
mod glob;
pub mod graph;
pub mod guardrails;
mod input;
pub mod json;
pub mod json_indent;
pub mod kept;
pub mod keys;
pub mod leftovers;
pub mod links;
pub mod lock;
#[cfg(test)]
mod names;
pub mod nearest;
pub mod neighbours;
pub mod notification;
pub mod output;
pub mod page;
pub mod payload;
pub mod plan;
pub mod ports;
pub mod progress;
pub mod reason;
pub mod record;
pub mod request;
pub mod run;
pub mod run_result;
pub mod schedule;
#[cfg(test)]
mod schemas;
pub mod self_protection;
pub mod service_token;
pub mod state;
pub mod status;
pub mod sweep;
pub mod text;
pub mod unfinished;
pub mod wave;

pub use arn::Arn;
pub use current::Current;
pub use graph::{Graph, Node};
pub use guardrails::Guardrails;
pub use keys::{StackKey, StackRef, root_of};
pub use neighbours::{identity, importers, state_summary};
pub use output::{ReportFiles, RunOutput};
pub use plan::CriticalPath;
pub use plan::disposition::{Fate, Retention};
pub use ports::*;
pub use progress::{CallbackContext, DeleteError, ErrorKind, Preflight, Progress};
pub use reason::{Code, Reason};
pub use record::{ResourceRecord, RunRecord};
pub use request::{Options, Request, account_of_role, is_account, is_region, is_stack_name};
pub use run::{ExecutionArn, Run, Target, run_id};
pub use run_result::{FailState, Result, RunError, RunResult};
pub use state::{Layout, Policy, Row, StateDoc};
pub use state_summary::StateSummary;
pub use status::Status;
pub use wave::{Span, Task, TaskMode, TaskOutcome, TaskResult};
