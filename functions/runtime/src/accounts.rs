//! Finds an account's ID, its state bucket and the bucket's region. If access to a bucket is denied, the error names the bucket;
//! it never means that there is no state.

mod choice;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_s3::Client;
use aws_sdk_s3::error::ProvideErrorMetadata;
use aws_sdk_s3::types::BucketLocationConstraint;
use choice::{Candidates, Probe};
use ebb_model::{Accounts, Bucket, BucketErrorKind, Caller, Instant, Result, RunResult, StateBucket, Target};
use ebb_store::S3Bucket;
use ebb_store::bucket::s3::{client, error_of, text_of};
use tokio::sync::Mutex;

use crate::Sessions;

/// The response header with the bucket's region. Errors have it, too.
const REGION_HEADER: &str = "x-amz-bucket-region";

/// How long a container remembers that an account has only cdkd's current default bucket.
const DEFAULT_BUCKET_AGE: Duration = Duration::from_mins(1);

/// A target's role and external ID; `None` for the function's role.
type TargetKey = Option<(String, Option<String>)>;

fn key_of(target: Option<&Target>) -> TargetKey {
    target.map(|target| (target.role_arn.clone(), target.external_id.clone()))
}

pub(crate) struct AwsAccounts {
    sessions: Arc<Sessions>,
    accounts: Mutex<HashMap<TargetKey, String>>,
    regions: Mutex<HashMap<(String, String), String>>,
    /// When a role last found the current default bucket and no legacy one.
    only_current_at: Mutex<HashMap<(TargetKey, Candidates), Instant>>,
    /// Clients with the function's role, by region. Clients with a target role are not stored, because their session ends.
    clients: Mutex<HashMap<String, Client>>,
}

impl AwsAccounts {
    pub(crate) fn new(sessions: Arc<Sessions>) -> Self {
        AwsAccounts {
            sessions,
            accounts: Mutex::default(),
            regions: Mutex::default(),
            only_current_at: Mutex::default(),
            clients: Mutex::default(),
        }
    }

    /// Notes the function's own account, so that a new container need not ask STS for it.
    pub(crate) fn in_account(mut self, account: Option<String>) -> Self {
        self.accounts.get_mut().extend(account.map(|account| (None, account)));
        self
    }

    /// Returns an S3 client for `region` with the caller's role. Only clients with the function's own role are reused.
    async fn client(&self, Caller { target, run_id, .. }: Caller<'_>, region: &str) -> Result<Client> {
        let config = self.sessions.config(target, run_id, region).await?;
        if target.is_some() {
            return Ok(client(&config));
        }
        Ok(self.clients.lock().await.entry(region.to_owned()).or_insert_with(|| client(&config)).clone())
    }

    /// Returns a bucket's region, and fails if the bucket is missing or denied. If S3 does not answer it, returns the function's
    /// region with a warning: in the wrong region, a call fails with a redirect, so the state never seems to be missing. A
    /// failure is not cached.
    async fn region(&self, at: Caller<'_>, bucket: &str) -> Result<(String, Option<String>)> {
        let key = (at.account.to_owned(), bucket.to_owned());
        if let Some(region) = self.regions.lock().await.get(&key) {
            return Ok((region.clone(), None));
        }
        let home = self.sessions.home_region();
        let client = self.client(at, home).await?;
        let region = match client.get_bucket_location().bucket(bucket).expected_bucket_owner(at.account).send().await {
            Ok(answer) => region_of(answer.location_constraint()),
            Err(error) => {
                let named = error.raw_response().and_then(|answer| answer.headers().get(REGION_HEADER)).map(str::to_owned);
                let error = error_of("GetBucketLocation", bucket, &error);
                match (error.kind, named) {
                    (BucketErrorKind::Denied, _) => return Err(choice::denied(bucket, at.account)),
                    (BucketErrorKind::NoSuchBucket, _) => return Err(choice::missing(bucket)),
                    // In the wrong region, S3 refuses the call and names the right region.
                    (_, Some(region)) => region,
                    _ => return Ok((home.to_owned(), Some(format!("Ebb uses {home} as the region of {bucket}: {error}")))),
                }
            }
        };
        self.regions.lock().await.insert(key, region.clone());
        Ok((region, None))
    }

    /// Calls HeadBucket, which returns only a status and the bucket's region. A redirect means that the bucket exists.
    async fn probe(&self, at: Caller<'_>, bucket: &str) -> Result<Probe> {
        let client = self.client(at, choice::probing_region(self.sessions.home_region())).await?;
        let (probe, region) = match client.head_bucket().bucket(bucket).expected_bucket_owner(at.account).send().await {
            Ok(answer) => (Probe::Exists, answer.bucket_region),
            Err(error) => {
                let failed = |what: String| RunResult::Error.because(format!("HeadBucket of {bucket}: {what}"));
                let response = error.raw_response().ok_or_else(|| failed(text_of(&error)))?;
                let (status, region) = (response.status().as_u16(), response.headers().get(REGION_HEADER));
                let probe = Probe::from_status(status, region.is_some()).ok_or_else(|| failed(format!("HTTP {status}")))?;
                (probe, region.map(str::to_owned))
            }
        };
        // A redirect does not prove the bucket's owner, but every later call names that.
        if let (Probe::Exists, Some(region)) = (probe, region) {
            self.regions.lock().await.insert((at.account.to_owned(), bucket.to_owned()), region);
        }
        Ok(probe)
    }

    /// Probes the current and the legacy default bucket. Only the usual answer is remembered: after any other, a person may be about to
    /// create a bucket, grant access or move the states.
    async fn probe_both(&self, at: Caller<'_>, candidates: &Candidates) -> Result<(Probe, Probe)> {
        const ONLY_CURRENT: (Probe, Probe) = (Probe::Exists, Probe::Absent);
        let key = (key_of(at.target), candidates.clone());
        let now = self.sessions.now();
        if self.only_current_at.lock().await.get(&key).is_some_and(|then| now.abs_diff(*then) < DEFAULT_BUCKET_AGE) {
            return Ok(ONLY_CURRENT);
        }
        let (current, legacy) = tokio::join!(self.probe(at, &candidates.current), self.probe(at, &candidates.legacy));
        let found = (current?, legacy?);
        if found == ONLY_CURRENT {
            self.only_current_at.lock().await.insert(key, now);
        }
        Ok(found)
    }

    /// Whether a default bucket contains any object of cdkd.
    async fn is_used(&self, at: Caller<'_>, bucket: &str) -> Result<bool> {
        let (region, _) = self.region(at, bucket).await?;
        let client = self.client(at, &region).await?;
        let listing = S3Bucket::with_client(client, bucket, at.account).list("cdkd/", None, 1).await;
        match listing {
            Ok(listing) => Ok(!listing.keys.is_empty()),
            Err(error) if error.kind == BucketErrorKind::Denied => Err(choice::denied(bucket, at.account)),
            Err(error) => Err(RunResult::Error.because(error.to_string())),
        }
    }

    /// Returns the bucket `name` with its region and the `warnings`, to which it adds one if the region is only a guess.
    async fn state_bucket(&self, at: Caller<'_>, name: &str, mut warnings: Vec<String>) -> Result<StateBucket> {
        let (region, warning) = self.region(at, name).await?;
        warnings.extend(warning);
        Ok(StateBucket { name: name.to_owned(), region, warnings })
    }
}

/// Translates the answer of GetBucketLocation: an empty one means us-east-1, and `EU` is the old name of eu-west-1.
fn region_of(location: Option<&BucketLocationConstraint>) -> String {
    match location.map(BucketLocationConstraint::as_str) {
        None | Some("" | "null") => "us-east-1".to_owned(),
        Some("EU") => "eu-west-1".to_owned(),
        Some(region) => region.to_owned(),
    }
}

#[async_trait]
impl Accounts for AwsAccounts {
    async fn account(&self, target: Option<&Target>, run_id: &str) -> Result<String> {
        let key = key_of(target);
        if let Some(account) = self.accounts.lock().await.get(&key) {
            return Ok(account.clone());
        }
        let config = self.sessions.config(target, run_id, self.sessions.home_region()).await?;
        let answer = aws_sdk_sts::Client::new(&config).get_caller_identity().send().await;
        // Every S3 call names the account that has to own the bucket, so Ebb cannot continue without it.
        let response = answer.as_ref().err().and_then(|error| error.raw_response());
        let is_denied = response.is_some_and(|response| response.status().as_u16() == 403);
        let run_result = if is_denied { RunResult::AccessDenied } else { RunResult::Error };
        let refused = |what: &str| run_result.because(format!("sts:GetCallerIdentity: {what}"));
        let account = answer.map_err(|error| refused(&error.code().map_or_else(|| text_of(&error), str::to_owned)))?.account;
        let account = account.filter(|account| !account.is_empty()).ok_or_else(|| refused("the answer has no account"))?;
        self.accounts.lock().await.insert(key, account.clone());
        Ok(account)
    }

    async fn find_bucket(&self, at: Caller<'_>, name: Option<&str>, region: Option<&str>) -> Result<StateBucket> {
        if let Some(name) = name.filter(|name| !name.is_empty()) {
            return self.state_bucket(at, name, Vec::new()).await;
        }
        let candidates = Candidates::new(at.account, region.unwrap_or(self.sessions.home_region()));
        let (current, legacy) = self.probe_both(at, &candidates).await?;
        let both_exist = (current, legacy) == (Probe::Exists, Probe::Exists);
        let only_legacy_is_used =
            both_exist && !self.is_used(at, &candidates.current).await? && self.is_used(at, &candidates.legacy).await?;
        let (name, warnings) = candidates.choose((current, legacy), only_legacy_is_used, at.account)?;
        self.state_bucket(at, name, warnings).await
    }

    async fn role_tag(&self, target: &Target, run_id: &str, key: &str) -> Result<Option<String>> {
        let config = self.sessions.config(Some(target), run_id, self.sessions.home_region()).await?;
        let name = target.role_arn.rsplit('/').next().unwrap_or_default();
        let answer = aws_sdk_iam::Client::new(&config).get_role().role_name(name).send().await.map_err(|error| {
            let is_denied = error.raw_response().is_some_and(|response| response.status().as_u16() == 403);
            let run_result = if is_denied { RunResult::AccessDenied } else { RunResult::Error };
            let what = error.code().map_or_else(|| text_of(&error), str::to_owned);
            run_result.because(format!("iam:GetRole of {}: {what}", target.role_arn))
        })?;
        let tags = answer.role.and_then(|role| role.tags).unwrap_or_default();
        Ok(tags.into_iter().find(|tag| tag.key == key).map(|tag| tag.value))
    }

    async fn open_bucket(&self, at: Caller<'_>, name: &str, region: &str) -> Result<Arc<dyn Bucket>> {
        let bucket = S3Bucket::with_client(self.client(at, region).await?, name, at.account);
        Ok(Arc::new(bucket.presigning_with(self.sessions.fresh(at.target, at.run_id))))
    }
}
