//! Opens the state bucket that a person names, in the installation's account or through a target role.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_api::query::Place;
use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::{Bucket, Caller, Result, RunError, RunResult, StackKey, StateBucket, is_region};
use ebb_store::{keys_under, regions_of};

pub struct OpenPlace {
    pub account: String,
    pub found: StateBucket,
    pub bucket: Arc<dyn Bucket>,
    pub prefix: String,
}

/// Whether the error of opening `place` says only that an installation for other accounts has no bucket of its own.
pub fn is_only_for_others(error: &RunError, place: &Place, guardrails: &Guardrails) -> bool {
    error.run_result == RunResult::BucketNotFound
        && place.target.is_none()
        && place.bucket.is_none()
        && guardrails.may_lack_bucket()
}

impl OpenPlace {
    /// Finds and opens the state bucket of `place`. Refuses a role that the guardrails do not allow. `session` is the name that
    /// the other account's CloudTrail shows. `region` is the stack's, which is a part of the name of cdkd's old default bucket.
    pub async fn open(
        place: &Place,
        region: Option<&str>,
        session: &str,
        services: &Services,
        guardrails: &Guardrails,
    ) -> Result<OpenPlace> {
        let (accounts, target) = (&services.accounts, place.target.as_ref());
        place.check()?;
        guardrails.check_target(target)?;
        let account = accounts.account(target, session).await?;
        let at = Caller { target, run_id: session, account: &account };
        let found = match accounts.find_bucket(at, guardrails.bucket(place.bucket.as_deref(), target), region).await {
            Err(error) if is_only_for_others(&error, place, guardrails) => {
                let why =
                    format!("Ebb's own account {account} has no default bucket of cdkd: name the stack's account with --account");
                return Err(error.run_result.because(why));
            }
            found => found?,
        };
        let bucket = accounts.open_bucket(at, &found.name, &found.region).await?;
        let prefix = place.prefix.clone().unwrap_or_else(|| guardrails.default_prefix.clone());
        Ok(OpenPlace { account, found, bucket, prefix })
    }

    /// Returns the regions in which the stack has a state or a lock. A first deployment has only a lock.
    pub async fn regions_of(&self, stack: &str) -> Result<BTreeSet<String>> {
        let (bucket, folder) = (&*self.bucket, format!("{}/{stack}/", self.prefix));
        let (states, keys) = tokio::try_join!(regions_of(bucket, &self.prefix, stack), keys_under(bucket, &folder))?;
        let locked = keys.iter().filter_map(|key| Some(key.strip_prefix(&folder)?.strip_suffix("/lock.json")?.to_owned()));
        Ok(states.into_iter().filter_map(|listed| listed.region).chain(locked).filter(|region| is_region(region)).collect())
    }

    pub fn key(&self, stack: &str, region: &str) -> StackKey {
        StackKey::new(&self.prefix, stack, region)
    }
}
