//! Traits for everything outside of Ebb: time, accounts and their buckets, executions, and the providers that delete
//! resources. The Lambda functions use AWS, and the simulation uses a simulated AWS with the same code.

mod accounts;
pub mod blockers;
mod bucket;
pub mod current;
pub mod encrypted;
mod executions;
pub mod progress;
pub mod provider;
pub mod standing;

use std::sync::Arc;

pub use accounts::{Accounts, Caller, StateBucket};
pub use bucket::{Bucket, BucketError, BucketErrorKind, Listing, Object, Put, Span, Version, When};
pub use bucket::{Expiry, ExpiryRule, ListedObject};
pub use executions::{End, Execution, Executions};
pub use provider::{Context, Fence, Provider};

use crate::Clock;
use crate::request::command::Defaults;

#[derive(Clone)]
pub struct Services {
    pub clock: Arc<dyn Clock>,
    pub executions: Arc<dyn Executions>,
    pub accounts: Arc<dyn Accounts>,
    /// Printed commands leave these out.
    pub defaults: Option<Defaults>,
}
