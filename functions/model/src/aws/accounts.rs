//! AWS accounts and their state buckets.

use std::sync::Arc;

use async_trait::async_trait;

use super::Bucket;
use crate::{Result, Run, Target};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateBucket {
    pub name: String,
    pub region: String,
    /// Warnings for the report, such as that the old default bucket is deprecated.
    pub warnings: Vec<String>,
}

/// Who makes a call: a run, in an account, with the role of `target`.
#[derive(Clone, Copy, Debug)]
pub struct Caller<'a> {
    pub target: Option<&'a Target>,
    pub run_id: &'a str,
    pub account: &'a str,
}

/// Access to the app's own account, and to other accounts through a role.
#[async_trait]
pub trait Accounts: Send + Sync {
    /// The account of `target`, or the app's own without a target. From STS GetCallerIdentity.
    async fn account(&self, target: Option<&Target>, run_id: &str) -> Result<String>;

    /// Finds the state bucket and its region: `name` if there is one, otherwise cdkd's default for the account
    /// (`cdkd-state-{account}`, before that `cdkd-state-{account}-{region}`).
    async fn find_bucket(&self, at: Caller<'_>, name: Option<&str>, region: Option<&str>) -> Result<StateBucket>;

    /// Returns a client for the bucket `name` in `region`, which makes its calls as `at`.
    async fn open_bucket(&self, at: Caller<'_>, name: &str, region: &str) -> Result<Arc<dyn Bucket>>;

    /// The value of a tag of the target role itself. `None` if the role has no such tag.
    async fn role_tag(&self, target: &Target, run_id: &str, key: &str) -> Result<Option<String>>;

    /// Opens the state bucket of the run, through its target role if it has one.
    async fn bucket(&self, run: &Run) -> Result<Arc<dyn Bucket>> {
        let at = Caller { target: run.target.as_ref(), run_id: &run.run_id, account: &run.account };
        self.open_bucket(at, &run.bucket, &run.bucket_region).await
    }
}
