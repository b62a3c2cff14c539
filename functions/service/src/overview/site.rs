//! A state bucket with a prefix: the installation's own, or one that a question names.

use std::sync::Arc;

use ebb_api::query::Place;
use ebb_engine::lock::Reading;
use ebb_model::{Bucket, Caller, Instant, Object, Result, RunError, StackKey, StackRef, Target, account_of_role};
use ebb_runtime::places::{OpenPlace, is_only_for_others};

use crate::overview::OverviewDeps;

pub const NO_BUCKET: &str =
    "Ebb's own account has no state bucket of cdkd. With --account, `ebb list` and `ebb leftovers` show the other accounts";

/// Passes `opened` on, but returns `None` if its error says only that an installation for other accounts has no bucket of its
/// own.
pub fn unless_hub<T>(opened: Result<T>, place: &Place, deps: &OverviewDeps) -> Result<Option<T>> {
    match opened {
        Err(error) if is_only_for_others(&error, place, &deps.guardrails) => Ok(None),
        opened => opened.map(Some),
    }
}

pub struct Site {
    pub account: String,
    pub bucket: Arc<dyn Bucket>,
    pub prefix: String,
    /// The ARN of the role through which Ebb reaches it.
    pub role: Option<String>,
    /// Whether it is cdkd's default bucket. With a role, Ebb uses that one, and not the bucket of the parameter `StateBucket`.
    is_default: bool,
    /// Whether it is in the installation's account.
    is_home: bool,
    /// The parameter `StateBucket`.
    apps_bucket: Option<String>,
}

impl Site {
    /// A dry run without a stack, which tells the planner's code where it is.
    pub fn place(&self) -> ebb_model::Run {
        let bucket = self.bucket.name().to_owned();
        ebb_model::Run { account: self.account.clone(), bucket, prefix: self.prefix.clone(), dry_run: true, ..Default::default() }
    }

    /// Looks for the installation's own bucket. Use [`OverviewDeps::location`], which remembers it.
    pub(crate) async fn own(deps: &OverviewDeps) -> Result<Site> {
        let (accounts, guardrails, account) = (&deps.services.accounts, &deps.guardrails, &deps.settings.account);
        let at = Caller { target: None, run_id: "console", account };
        let found = accounts.find_bucket(at, guardrails.bucket(None, None), None).await?;
        let bucket = accounts.open_bucket(at, &found.name, &found.region).await?;
        let open = OpenPlace { account: account.clone(), found, bucket, prefix: guardrails.default_prefix.clone() };
        Ok(Site::from_open_place(&Place::default(), open, deps))
    }

    /// Opens the site that `place` names. It can be in another account, so only the function for questions may call this.
    pub async fn open(place: &Place, deps: &OverviewDeps) -> Result<Site> {
        Ok(Site::from_open_place(place, OpenPlace::open(place, None, "query", &deps.services, &deps.guardrails).await?, deps))
    }

    pub fn from_open_place(place: &Place, OpenPlace { account, bucket, prefix, .. }: OpenPlace, deps: &OverviewDeps) -> Site {
        let named = deps.guardrails.bucket(place.bucket.as_deref(), place.target.as_ref());
        Site {
            is_default: named.is_none_or(|name| name.starts_with(&format!("cdkd-state-{account}"))),
            is_home: account == deps.settings.account,
            apps_bucket: deps.guardrails.bucket(None, None).map(str::to_owned),
            role: place.target.as_ref().map(|target| target.role_arn.clone()),
            account,
            bucket,
            prefix,
        }
    }

    /// Whether a request with this target, bucket and prefix means its stacks. Other stacks can have the same names.
    pub fn lists(&self, target: Option<&Target>, bucket: Option<&str>, prefix: &str) -> bool {
        let apps_bucket = if target.is_none() { self.apps_bucket.as_deref() } else { None };
        let bucket = bucket.or(apps_bucket);
        target.map_or(self.is_home, |target| account_of_role(&target.role_arn) == self.account)
            && bucket.map_or(self.is_default, |bucket| bucket == self.bucket.name())
            && prefix == self.prefix
    }

    pub fn key(&self, stack: &StackRef) -> StackKey {
        StackKey::new(&self.prefix, &stack.stack, &stack.region)
    }

    /// Says whether a running teardown holds the stack's lock. Such a teardown does not know of a choice that came after its
    /// plan.
    pub async fn has_teardown(&self, stack: &StackRef, now: Instant) -> Result<bool> {
        Ok(self.lock(stack).await?.is_some_and(|lock| Reading::parse(&lock.body).is_of_a_teardown(now, lock.date)))
    }

    /// Reads the object of the stack's lock, expired or not, or returns `None` if there is none.
    pub async fn lock(&self, stack: &StackRef) -> Result<Option<Object>> {
        self.bucket.get(&self.key(stack).lock()).await.map_err(RunError::from)
    }
}
