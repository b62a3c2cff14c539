//! Defines what all other crates talk about: IDs, requests, cdkd's formats, and the traits for AWS. It has no input or output.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `id` | ARNs, and the names of accounts, executions, stacks and resources |
//! | `time` | the clock, dates and ages, and the words for them |
//! | `text`, `json` | texts that are safe to display, patterns, and JSON |
//! | `message` | the parts of a message, and their words for the console and for the command |
//! | `cause` | results, refusals, reason codes and warnings |
//! | `request` | what a request may say, and the run that it becomes |
//! | `cdkd` | cdkd's files: states, journals, events, and the history that they show |
//! | `log_groups` | which resource writes to which log group |
//! | `pull_request` | what GitHub says about a pull request |
//! | `aws` | the traits for accounts, buckets and executions |
//! | `provider` | the trait that checks and deletes a resource, with its answers and blockers |

pub mod aws;
pub mod cause;
pub mod cdkd;
pub mod id;
pub mod json;
pub mod log_groups;
pub mod message;
pub mod provider;
pub mod pull_request;
pub mod request;
pub mod text;
pub mod time;

pub use aws::{
    Accounts, Bucket, BucketError, BucketErrorKind, Caller, End, Execution, Executions, ListedObject, Listing, Object, Put,
    Services, Span, StateBucket, Version, When,
};
pub use cause::detail::ErrorDetail;
pub use cause::reason::{Code, Reason};
pub use cause::refusal::Refusal;
pub use cause::remedy::Remedy;
pub use cause::run_error::{FailState, Result, RunError};
pub use cause::run_result::RunResult;
pub use cause::warning::{Caution, WarningKind};
pub use cdkd::keys::{StackKey, StackRef};
pub use cdkd::resource::{ProvisionedBy, Resource, is_masked};
pub use cdkd::state::{Layout, Policy, Row, StateDoc};
pub use id::arn::Arn;
pub use id::execution::{ExecutionArn, run_id};
pub use id::names::{account_of_role, is_account, is_region, is_stack_name};
pub use id::nesting::root_of;
pub use id::resource::ResourceId;
pub use provider::current::Current;
pub use provider::progress::{CallbackContext, DeleteError, ErrorKind, FinalSnapshot, Preflight, Progress};
pub use provider::{Context, Fence, Provider};
pub use request::option_names::RequestOption;
pub use request::run::{Run, Target};
pub use request::{Options, Request, Scope};
pub use time::Instant;
pub use time::clock::Clock;
