//! The app's own state bucket.

use std::sync::Arc;

use ebb_core::{Bucket, Caller, Object, Result, RunError, StackKey, StackRef, Target, account_of_role};

use crate::Deps;

pub(crate) struct OwnLocation {
    account: String,
    /// Whether it is cdkd's default bucket. With a role, Ebb uses that one, and not the bucket of the parameter `StateBucket`.
    is_default: bool,
    pub(crate) bucket: Arc<dyn Bucket>,
    pub(crate) prefix: String,
}

impl OwnLocation {
    /// Looks for the bucket. Use [`Deps::location`], which remembers it.
    pub(crate) async fn find(deps: &Deps) -> Result<OwnLocation> {
        let (accounts, guardrails, account) = (&deps.services.accounts, &deps.guardrails, &deps.settings.account);
        let at = Caller { target: None, run_id: "console", account };
        let named = guardrails.bucket(None, None);
        let found = accounts.find_bucket(at, named, None).await?;
        let bucket = accounts.open_bucket(at, &found.name, &found.region).await?;
        let is_default = named.is_none_or(|name| name.starts_with(&format!("cdkd-state-{account}")));
        Ok(OwnLocation { account: account.clone(), is_default, bucket, prefix: guardrails.default_prefix.clone() })
    }

    /// Whether the stacks of this target, bucket and prefix are those in the dashboard. Other stacks can have the same names.
    pub(crate) fn lists(&self, target: Option<&Target>, bucket: Option<&str>, prefix: &str) -> bool {
        target.is_none_or(|target| account_of_role(&target.role_arn) == self.account)
            && bucket.map_or(target.is_none() || self.is_default, |bucket| bucket == self.bucket.name())
            && prefix == self.prefix
    }

    pub(crate) fn key(&self, stack: &StackRef) -> StackKey {
        StackKey::new(&self.prefix, &stack.stack, &stack.region)
    }

    pub(crate) async fn lock(&self, stack: &StackRef) -> Result<Option<Object>> {
        self.bucket.get(&self.key(stack).lock()).await.map_err(RunError::from)
    }
}
