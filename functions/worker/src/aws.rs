//! The providers for AWS. A container reuses its clients, one set for each role, run and region. The credentials of a target
//! role are renewed automatically.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use aws_types::SdkConfig;
use aws_types::region::Region;
use ebb_model::{Bucket, Provider, Result, Run};
use ebb_providers::{Clients, Providers};
use ebb_runtime::Sessions;

use crate::ProviderFactory;

/// How many sets of clients a container stores. When there would be more, it drops all of them.
const MOST_STORED: usize = 32;

/// Role and external ID, run, region.
type Key = (Option<(String, Option<String>)>, String, String);

pub struct AwsProviders {
    sessions: Arc<Sessions>,
    clients: Mutex<HashMap<Key, Arc<Clients>>>,
    extra_delete_policy: bool,
    delete_roles: Option<String>,
}

impl AwsProviders {
    pub fn new(sessions: Arc<Sessions>, extra_delete_policy: bool, delete_roles: Option<String>) -> Self {
        AwsProviders { sessions, clients: Mutex::default(), extra_delete_policy, delete_roles }
    }

    /// Returns the AWS configuration for `region`, with the run's target role or else the function's own.
    fn config(&self, run: &Run, region: &str) -> SdkConfig {
        let builder = self.sessions.own().to_builder().region(Region::new(region.to_owned()));
        match &run.target {
            None => builder.build(),
            Some(target) => builder.credentials_provider(self.sessions.renewed(target, &run.run_id)).build(),
        }
    }

    /// Returns the clients for the run's role in `region`, and creates them on first use.
    fn clients(&self, run: &Run, region: &str) -> Arc<Clients> {
        let role = run.target.as_ref().map(|target| (target.role_arn.clone(), target.external_id.clone()));
        let key = (role, run.run_id.clone(), region.to_owned());
        let mut clients = self.clients.lock().unwrap_or_else(PoisonError::into_inner);
        if clients.len() >= MOST_STORED && !clients.contains_key(&key) {
            clients.clear();
        }
        clients.entry(key).or_insert_with(|| Arc::new(Clients::new(self.config(run, region)))).clone()
    }
}

#[async_trait]
impl ProviderFactory for AwsProviders {
    async fn provider(&self, run: &Run, region: &str, bucket: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>> {
        // If the role cannot be assumed, this error says so. Later it would look like a failed call.
        self.sessions.config(run.target.as_ref(), &run.run_id, region).await?;
        // The names of the delete roles in a target account start with the name of the target role.
        let delete_roles = run.target.as_ref().map(|target| format!("{}-delete-", target.role_arn)).or(self.delete_roles.clone());
        let (clients, extra_delete_policy) = (self.clients(run, region), self.extra_delete_policy);
        Ok(Arc::new(Providers { clients, bucket, extra_delete_policy, delete_roles }))
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::{Instant, Target};
    use ebb_testing::VirtualClock;

    use super::*;

    #[tokio::test]
    async fn clients_are_cached_by_role_run_and_region() {
        let clock = Arc::new(VirtualClock::starting_at(Instant::EPOCH));
        let providers = AwsProviders::new(Arc::new(Sessions::from_config(SdkConfig::builder().build(), clock)), false, None);
        let run = crate::tests::bench::fixture().request.run;
        let target = |external_id: Option<&str>| Target {
            role_arn: "arn:aws:iam::210987654321:role/ebb-target".into(),
            external_id: external_id.map(str::to_owned),
        };
        let own = providers.clients(&run, "us-west-2");
        assert!(Arc::ptr_eq(&own, &providers.clients(&run, "us-west-2")));
        assert_eq!(own.region(), "us-west-2");
        let others = [
            providers.clients(&run, "us-east-1"),
            providers.clients(&Run { target: Some(target(None)), ..run.clone() }, "us-west-2"),
            providers.clients(&Run { target: Some(target(Some("x"))), ..run.clone() }, "us-west-2"),
            providers.clients(&Run { run_id: "another".into(), ..run.clone() }, "us-west-2"),
        ];
        assert!(others.iter().all(|other| !Arc::ptr_eq(other, &own)));
        assert!(others.windows(2).all(|pair| !Arc::ptr_eq(&pair[0], &pair[1])));
        for n in 0..100 {
            providers.clients(&Run { run_id: format!("run-{n}"), ..run.clone() }, "us-west-2");
        }
        assert!(providers.clients.lock().unwrap().len() <= MOST_STORED);
    }
}
