//! Traits for everything outside of Ebb: time, accounts and their buckets, executions, and the providers that delete
//! resources. The Lambda functions use AWS, and the simulation uses a simulated AWS with the same code.

mod accounts;
mod bucket;
mod clock;
pub mod current;
mod executions;
pub mod progress;
pub mod provider;

use std::sync::Arc;

pub use accounts::{Accounts, Caller, StateBucket};
pub use bucket::{Bucket, BucketError, BucketErrorKind, Listing, Object, Put, Version, When};
pub use clock::{Clock, Millis};
pub use executions::{End, Execution, Executions};
pub use provider::{Context, Fence, Provider, ProvisionedBy, Resource, is_custom_resource, is_masked};

use crate::compat::Compatibility;

#[derive(Clone)]
pub struct Services {
    pub clock: Arc<dyn Clock>,
    pub executions: Arc<dyn Executions>,
    pub accounts: Arc<dyn Accounts>,
    pub compatibility: Compatibility,
}
