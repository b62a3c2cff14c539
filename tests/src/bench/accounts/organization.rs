//! Accounts with ten stacks each, a quarter of which are due. Their buckets are in memory, and answer as slowly as S3.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::aws::Defaults;
use ebb_model::time::days;
use ebb_model::{Accounts, Bucket, Caller, Clock, Instant, Result, RunResult, StateBucket, Target, account_of_role};
use ebb_testing::{ACCOUNT, FaultyBucket, MemoryBucket, VirtualClock};
use serde_json::{Value, json};

use crate::bench::latency::TIMES;
use crate::bench::lock::RequestCounter;

const T: Instant = Instant::from_millis(1_765_000_000_000);
const STACKS: usize = 10;
const RESOURCES: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Roles {
    Work,
    Refuse,
}

pub(crate) struct Organization {
    pub(super) clock: Arc<VirtualClock>,
    buckets: BTreeMap<String, Arc<FaultyBucket<RequestCounter>>>,
    roles: Roles,
    /// Without them, the commands in mails have their greatest length.
    pub(super) defaults: Option<Defaults>,
    /// The requests that no bucket counts.
    calls: AtomicUsize,
}

impl Organization {
    pub(super) fn new(accounts: usize, roles: Roles) -> Arc<Organization> {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let account = |n: usize| {
            let id = format!("2{n:011}");
            let memory = MemoryBucket::versioned(&format!("cdkd-state-{id}"), clock.clone());
            for stack in n * STACKS..(n + 1) * STACKS {
                let name = format!("checkout-service-preview-pr-{stack:04}");
                memory.raw_put(&format!("cdkd/{name}/us-east-1/state.json"), state(&id, &name, stack).to_string());
            }
            (id, Arc::new(FaultyBucket { memory, rules: RequestCounter::as_on_aws() }))
        };
        let buckets = (0..accounts).map(account).collect();
        Arc::new(Organization { clock, buckets, roles, defaults: None, calls: AtomicUsize::new(0) })
    }

    /// Only the account of the installation, with this bucket.
    pub(crate) fn at_home(memory: MemoryBucket, clock: Arc<VirtualClock>) -> Arc<Organization> {
        let bucket = Arc::new(FaultyBucket { memory, rules: RequestCounter::as_on_aws() });
        let buckets = BTreeMap::from([(ACCOUNT.to_owned(), bucket)]);
        let defaults = Some(Defaults { bucket: None, prefix: "cdkd".to_owned() });
        Arc::new(Organization { clock, buckets, roles: Roles::Work, defaults, calls: AtomicUsize::new(0) })
    }

    pub(super) fn ids(&self) -> Vec<&String> {
        self.buckets.keys().collect()
    }

    pub(super) fn states(&self) -> usize {
        let keys = self.buckets.values().flat_map(|bucket| bucket.memory.snapshot().into_keys());
        keys.filter(|key| key.starts_with("cdkd/") && key.ends_with("/state.json")).count()
    }

    /// Counts a request, and waits for its answer.
    pub(super) async fn call(&self, takes: Duration) {
        self.calls.fetch_add(1, Ordering::Relaxed);
        self.clock.sleep(takes).await;
    }

    /// The requests since the last call of this function.
    pub(super) fn requests(&self) -> usize {
        self.calls.swap(0, Ordering::Relaxed) + self.buckets.values().map(|bucket| bucket.rules.taken().len()).sum::<usize>()
    }
}

fn state(account: &str, name: &str, n: usize) -> Value {
    let ttl = if n.is_multiple_of(4) { "3d" } else { "2 weeks" };
    let tags = json!({"env": "preview", "ttl": ttl, "owner": format!("developer-{}@example.com", n / 20)});
    let topic = |n: usize| {
        let id = format!("arn:aws:sns:us-east-1:{account}:{name}-{n}");
        let row = json!({"resourceType": "AWS::SNS::Topic", "physicalId": id, "properties": {"Tags": tags}, "dependencies": []});
        (format!("Topic{n}"), row)
    };
    let resources: serde_json::Map<String, Value> = (0..RESOURCES).map(topic).collect();
    json!({"version": 11, "stackName": name, "region": "us-east-1", "lastModified": T - days(4), "resources": resources})
}

fn account_of(target: Option<&Target>) -> &str {
    target.map_or(ACCOUNT, |target| account_of_role(&target.role_arn))
}

/// The accounts as a new container meets them. It makes the calls of `ebb_runtime`'s `AwsAccounts`.
pub(super) struct Sessions {
    organization: Arc<Organization>,
    assumed: Mutex<BTreeSet<String>>,
}

impl Sessions {
    pub(super) fn new(organization: Arc<Organization>) -> Sessions {
        Sessions { organization, assumed: Mutex::default() }
    }

    async fn assume(&self, target: Option<&Target>) -> Result<&Arc<FaultyBucket<RequestCounter>>> {
        let role = target.map_or("", |target| target.role_arn.as_str());
        let is_new = self.assumed.lock().unwrap_or_else(PoisonError::into_inner).insert(role.to_owned());
        if is_new {
            self.organization.call(TIMES.call.takes).await;
        }
        let bucket =
            if self.organization.roles == Roles::Work { self.organization.buckets.get(account_of(target)) } else { None };
        let why = "its trust policy must name this installation's functions and the external id";
        bucket.ok_or_else(|| RunResult::AccessDenied.because(format!("sts:AssumeRole of {role} is denied: {why}")))
    }
}

#[async_trait]
impl Accounts for Sessions {
    async fn role_tag(&self, _: &Target, _: &str, key: &str) -> Result<Option<String>> {
        Ok(ebb_testing::tag_of_current_role(key))
    }

    async fn account(&self, target: Option<&Target>, _: &str) -> Result<String> {
        self.assume(target).await?;
        self.organization.call(TIMES.call.takes).await;
        Ok(account_of(target).to_owned())
    }

    /// Two `HeadBucket` for the default names, and `GetBucketLocation`.
    async fn find_bucket(&self, at: Caller<'_>, name: Option<&str>, _: Option<&str>) -> Result<StateBucket> {
        let bucket = self.assume(at.target).await?;
        for _ in 0..if name.is_some() { 1 } else { 3 } {
            self.organization.call(TIMES.s3_read.takes).await;
        }
        Ok(StateBucket { name: bucket.name().to_owned(), region: "us-east-1".to_owned(), warnings: Vec::new() })
    }

    async fn open_bucket(&self, at: Caller<'_>, _: &str, _: &str) -> Result<Arc<dyn Bucket>> {
        Ok(self.assume(at.target).await?.clone())
    }
}
