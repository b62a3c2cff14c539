//! The rules and the data of a teardown: states, locks, plans, requests and reports. No I/O, no clock, no AWS crate. Every
//! other crate depends on this one; it depends on `ebb-types` only.
//!
//! Each folder is a room with one subject. `functions/README.md` draws which room may import from which.

pub mod base;
pub mod cdkd;
pub mod graph;
pub mod lock;
pub mod migrate;
pub mod ports;
pub mod record;
pub mod request;
pub mod stays;
pub mod sweep;
pub mod teardown;
pub mod tell;

pub use base::arn::Arn;
pub use base::clock::{Clock, Millis};
pub use base::execution::{ExecutionArn, run_id};
pub use base::names::{account_of_role, is_account, is_region, is_stack_name};
pub use base::nesting::root_of;
pub use base::option_names::RequestOption;
pub use base::reason::{Code, Reason};
pub use base::refusal::Refusal;
pub use base::remedy::Remedy;
pub use base::run_result::{FailState, Result, RunError, RunResult};
pub use base::warning::{Caution, WarningKind};
pub use cdkd::keys::{StackKey, StackRef};
pub use cdkd::resource::{ProvisionedBy, Resource, is_masked};
pub use cdkd::state::{Layout, Policy, Row, StateDoc};
pub use ebb_types::is_custom_resource;
pub use ebb_types::parts::{is_deployment, is_store};
pub use graph::fate::{Fate, Retention};
pub use graph::{Graph, Node};
pub use ports::ListedObject;
pub use ports::Span;
pub use ports::current::Current;
pub use ports::progress::{CallbackContext, DeleteError, ErrorKind, FinalSnapshot, Preflight, Progress};
pub use ports::{
    Accounts, Bucket, BucketError, BucketErrorKind, Caller, Context, End, Execution, Executions, Fence, Listing, Object,
    Provider, Put, Services, StateBucket, Version, When,
};
pub use record::status::Status;
pub use record::wave::{Task, TaskMode, TaskOutcome, TaskResult};
pub use record::{ResourceRecord, RunRecord};
pub use request::run::{Run, Target};
pub use request::{Options, Request};
pub use stays::guardrails::Guardrails;
pub use stays::neighbours::state_summary::StateSummary;
pub use teardown::output::{ReportFiles, RunOutput};
pub use teardown::plan::CriticalPath;
