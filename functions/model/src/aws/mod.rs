//! The traits for accounts, their buckets and executions. The Lambda functions use AWS, and the simulation
//! uses a simulated AWS with the same code.

mod accounts;
mod bucket;
mod executions;
pub mod links;

use std::sync::Arc;

pub use accounts::{Accounts, Caller, StateBucket};
pub use bucket::{
    Bucket, BucketError, BucketErrorKind, Expiry, ExpiryRule, ListedObject, Listing, Object, Put, S3_ROUNDING, Span, Version,
    When,
};
pub use executions::{End, Execution, Executions};

use crate::Clock;

#[derive(Clone)]
pub struct Services {
    pub clock: Arc<dyn Clock>,
    pub executions: Arc<dyn Executions>,
    pub accounts: Arc<dyn Accounts>,
    /// Printed commands leave these out.
    pub defaults: Option<Defaults>,
}

/// What the app takes for a request that names no bucket or no prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Defaults {
    /// `None` for cdkd's default of the account.
    pub bucket: Option<String>,
    pub prefix: String,
}

impl Defaults {
    /// Reads the environment of a function through `var`. `None` if the function does not get the parameters.
    pub fn from_vars(var: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let bucket = var("EBB_STATE_BUCKET").map(|bucket| bucket.trim().to_owned()).filter(|bucket| !bucket.is_empty());
        Some(Defaults { bucket, prefix: var("EBB_PREFIX")? })
    }
}
