//! Opens the state bucket that a person names, in the installation's account or through a target role.

use std::sync::Arc;

use ebb_core::ports::Services;
use ebb_core::tell::client::Place;
use ebb_core::{Bucket, Caller, Guardrails, Result, StackKey, StateBucket};

pub struct OpenPlace {
    pub account: String,
    pub found: StateBucket,
    pub bucket: Arc<dyn Bucket>,
    pub prefix: String,
}

impl OpenPlace {
    /// Refuses a role that the guardrails do not allow. `session` is the name that the other account's CloudTrail shows. `region` is
    /// the stack's, which is a part of the name of cdkd's old default bucket.
    pub async fn of(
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
        let found = accounts.find_bucket(at, guardrails.bucket(place.bucket.as_deref(), target), region).await?;
        let bucket = accounts.open_bucket(at, &found.name, &found.region).await?;
        let prefix = place.prefix.clone().unwrap_or_else(|| guardrails.default_prefix.clone());
        Ok(OpenPlace { account, found, bucket, prefix })
    }

    pub fn key(&self, stack: &str, region: &str) -> StackKey {
        StackKey::new(&self.prefix, stack, region)
    }
}
