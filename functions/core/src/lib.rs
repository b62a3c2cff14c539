//! The rules and the data of a teardown: states, locks, plans, requests and reports. No I/O, no clock, no AWS crate. Every
//! other crate depends on this one; it depends on `ebb-types` only.
//!
//! Each folder is a room with one subject. `docs/architecture.md` draws which room may import from which.

pub mod base;
pub mod cdkd;
pub mod compat;
pub mod graph;
pub mod lock;
mod old_paths;
pub mod ports;
pub mod record;
pub mod request;
pub mod stays;
pub mod sweep;
pub mod teardown;
pub mod tell;

pub use base::arn::Arn;
pub use base::reason::{Code, Reason};
pub use base::run_result::{FailState, Result, RunError, RunResult};
pub use cdkd::keys::{StackKey, StackRef, root_of};
pub use cdkd::state::{Layout, Policy, Row, StateDoc};
pub use graph::{Graph, Node};
pub use old_paths::of_root::*;
pub use ports::current::Current;
pub use ports::progress::{CallbackContext, DeleteError, ErrorKind, Preflight, Progress};
pub use ports::{
    Accounts, Bucket, BucketError, BucketErrorKind, Caller, Clock, Context, End, Execution, Executions, Fence, Listing, Millis,
    Object, Provider, ProvisionedBy, Put, Resource, Services, StateBucket, Version, When, is_custom_resource, is_masked,
};
pub use record::status::Status;
pub use record::wave::{Span, Task, TaskMode, TaskOutcome, TaskResult};
pub use record::{ResourceRecord, RunRecord};
pub use request::run::{ExecutionArn, Run, Target, run_id};
pub use request::{Options, Request, account_of_role, is_account, is_region, is_stack_name};
pub use stays::guardrails::Guardrails;
pub use stays::neighbours::state_summary::StateSummary;
pub use teardown::output::{ReportFiles, RunOutput};
pub use teardown::plan::CriticalPath;
pub use teardown::plan::disposition::{Fate, Retention};
