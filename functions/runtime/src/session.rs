//! The AWS configuration of a container, with the function's role or with a target role. All clients use it, so retries,
//! time-outs and TLS are set only here.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use aws_config::identity::IdentityCache;
use aws_config::timeout::TimeoutConfig;
use aws_config::{BehaviorVersion, ConfigLoader, Region};
use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider, future};
use aws_sdk_sts::error::ProvideErrorMetadata;
use aws_sdk_sts::operation::assume_role::AssumeRoleError;
use aws_sdk_sts::types::Tag;
use aws_smithy_http_client::tls;
use aws_smithy_types::retry::RetryConfig;
use aws_types::SdkConfig;
use ebb_model::{Clock, Instant, Result, RunError, RunResult, Target};
use ebb_store::bucket::s3::text_of;
use tokio::sync::{Mutex, OnceCell};

/// The version of the SDK's default behavior. It is fixed, so that an upgrade of the SDK does not change it.
pub(crate) fn behavior() -> BehaviorVersion {
    BehaviorVersion::v2026_12_14()
}

pub(crate) const ATTEMPTS: u32 = 3;
/// The longest time of an SDK operation, including retries. The fence relies on it.
pub const OPERATION_TIMEOUT: Duration = Duration::from_secs(20);
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a session of a target role lasts. AWS allows no more when a role assumes another role.
const SESSION: Duration = Duration::from_secs(3600);
/// A session that ends within this time is not used any more.
const SPARE: Duration = Duration::from_secs(300);
/// The session tag with the run's ID, for the logs and policies of the target account.
const RUN_TAG: &str = "ebb:run";

/// The sessions of this container: one for each role, external ID and run. So the target account's CloudTrail always shows
/// which run made a call.
pub struct Sessions {
    own: SdkConfig,
    clock: Arc<dyn Clock>,
    assumed: Mutex<HashMap<SessionKey, Arc<OnceCell<Session>>>>,
}

type SessionKey = (String, Option<String>, String);

#[derive(Clone)]
struct Session {
    credentials: SharedCredentialsProvider,
    ends: Instant,
}

impl Sessions {
    /// Uses the function's role and region from the environment, and `AWS_ENDPOINT_URL` if it is set.
    pub(crate) async fn load(clock: Arc<dyn Clock>) -> Self {
        Sessions::from_config(loader().load().await, clock)
    }

    pub fn from_config(own: SdkConfig, clock: Arc<dyn Clock>) -> Self {
        Sessions { own, clock, assumed: Mutex::default() }
    }

    /// Returns the configuration with the function's own role and region.
    pub fn own(&self) -> &SdkConfig {
        &self.own
    }

    pub(crate) fn now(&self) -> Instant {
        self.clock.now()
    }

    /// Returns the function's region, or `us-east-1` if it has none.
    pub(crate) fn home_region(&self) -> &str {
        self.own.region().map_or("us-east-1", Region::as_ref)
    }

    /// The configuration for a run's calls in `region`, with the target role or, without a target, the function's role.
    pub async fn config(&self, target: Option<&Target>, run_id: &str, region: &str) -> Result<SdkConfig> {
        let builder = self.own.to_builder().region(Region::new(region.to_owned()));
        let Some(target) = target else {
            return Ok(builder.build());
        };
        let credentials = self.session(target, run_id).await?;
        Ok(builder.credentials_provider(credentials).build())
    }

    /// Credentials that start a new session of the target role for each use, so that a URL that they sign is valid for a whole
    /// session. `None` without a target, because the function's credentials cannot be renewed on demand.
    pub(crate) fn fresh(self: &Arc<Self>, target: Option<&Target>, run_id: &str) -> Option<SharedCredentialsProvider> {
        Some(self.credentials(target?, run_id, true))
    }

    /// Credentials of the target role that are renewed when the run's session ends.
    pub fn renewed(self: &Arc<Self>, target: &Target, run_id: &str) -> SharedCredentialsProvider {
        self.credentials(target, run_id, false)
    }

    /// Returns credentials of the target role: of a new session for each use if `is_fresh`, and otherwise of the run's session.
    fn credentials(self: &Arc<Self>, target: &Target, run_id: &str, is_fresh: bool) -> SharedCredentialsProvider {
        let (sessions, target, run_id) = (self.clone(), target.clone(), run_id.to_owned());
        SharedCredentialsProvider::new(RoleCredentials { sessions, target, run_id, is_fresh })
    }

    /// Returns the credentials of the run's session in the target role. Starts one if there is none, or if it ends within
    /// `SPARE`.
    async fn session(&self, target: &Target, run_id: &str) -> Result<SharedCredentialsProvider> {
        let key = (target.role_arn.clone(), target.external_id.clone(), run_id.to_owned());
        let cell = {
            let mut assumed = self.assumed.lock().await;
            let needed_until = self.clock.now() + SPARE;
            // An empty cell that no call uses is from a failure.
            assumed.retain(|_, cell| cell.get().map_or(Arc::strong_count(cell) > 1, |session| session.ends > needed_until));
            assumed.entry(key).or_default().clone()
        };
        // Concurrent calls share one session, but the accounts of a sweep do not wait for each other.
        let session = cell.get_or_try_init(|| async {
            let (credentials, ends) = self.assume(target, run_id).await?;
            Ok::<_, RunError>(Session { credentials: SharedCredentialsProvider::new(credentials), ends })
        });
        Ok(session.await?.credentials.clone())
    }

    /// Starts a session of the target role, and returns its credentials and its end. If STS denies that, it tries without the
    /// run's tag.
    async fn assume(&self, target: &Target, run_id: &str) -> Result<(Credentials, Instant)> {
        let call = aws_sdk_sts::Client::new(&self.own).assume_role().role_arn(&target.role_arn).role_session_name(run_id);
        let call = call.set_external_id(target.external_id.clone()).duration_seconds(SESSION.as_secs() as i32);
        let tags = Tag::builder().key(RUN_TAG).value(run_id).build().ok().map(|tag| vec![tag]);
        let answer = match call.clone().set_tags(tags).send().await {
            // A trust policy may allow sts:AssumeRole without sts:TagSession.
            Err(error) if is_denied(&error) => call.send().await,
            other => other,
        };
        let answer = answer.map_err(|error| run_error(target, &error))?;
        let invalid = |what: &str| RunResult::Error.because(format!("AssumeRole of {}: {what}", target.role_arn));
        let given = answer.credentials().ok_or_else(|| invalid("the answer has no credentials"))?;
        let ends = given.expiration().to_millis().ok().and_then(|ends| u64::try_from(ends).ok()).map(Instant::from_millis);
        let ends = ends.ok_or_else(|| invalid("the session's end cannot be read"))?;
        let expiry = std::time::UNIX_EPOCH.checked_add(ends - Instant::EPOCH);
        let token = Some(given.session_token().to_owned());
        let credentials = Credentials::new(given.access_key_id(), given.secret_access_key(), token, expiry, "ebb-target");
        Ok((credentials, ends))
    }
}

/// Returns the SDK's configuration loader with Ebb's TLS, retries and time-outs.
fn loader() -> ConfigLoader {
    let http = aws_smithy_http_client::Builder::new()
        .tls_provider(tls::Provider::Rustls(tls::rustls_provider::CryptoMode::Ring))
        .build_https();
    let timeouts = TimeoutConfig::builder().connect_timeout(CONNECT_TIMEOUT).operation_timeout(OPERATION_TIMEOUT).build();
    aws_config::defaults(behavior())
        .http_client(http)
        // The default cache forgets nothing, but a container sees new credentials with every run in another account.
        .identity_cache(IdentityCache::lazy().build())
        .retry_config(RetryConfig::standard().with_max_attempts(ATTEMPTS))
        .timeout_config(timeouts)
}

fn is_denied(error: &aws_sdk_sts::error::SdkError<AssumeRoleError>) -> bool {
    error.code() == Some("AccessDenied")
}

/// Converts a failed AssumeRole into `AccessDenied`, with advice on the trust policy, or else into `Error`.
fn run_error(target: &Target, error: &aws_sdk_sts::error::SdkError<AssumeRoleError>) -> RunError {
    let role = &target.role_arn;
    if is_denied(error) {
        let why = "its trust policy must name this installation's functions and the external id";
        return RunResult::AccessDenied.because(format!("sts:AssumeRole of {role} is denied: {why}"));
    }
    let what = error.code().map_or_else(|| text_of(error), str::to_owned);
    RunResult::Error.because(format!("sts:AssumeRole of {role} failed: {what}"))
}

/// The credentials of a target role. The SDK asks for them again when they expire.
#[derive(derive_more::Debug)]
#[debug("RoleCredentials({target:?})")]
struct RoleCredentials {
    sessions: Arc<Sessions>,
    target: Target,
    run_id: String,
    /// Whether each use starts a new session.
    is_fresh: bool,
}

impl ProvideCredentials for RoleCredentials {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::new(async move {
            let (target, run_id) = (&self.target, &self.run_id);
            if self.is_fresh {
                let assumed = self.sessions.assume(target, run_id).await;
                return assumed.map(|(credentials, _)| credentials).map_err(CredentialsError::provider_error);
            }
            let session = self.sessions.session(target, run_id).await.map_err(CredentialsError::provider_error)?;
            session.provide_credentials().await
        })
    }
}

#[cfg(test)]
mod tests;
