//! How the command signs in to AWS, and what it says when a call fails.

use std::time::Duration;

use aws_config::identity::IdentityCache;
use aws_config::profile::ProfileFileCredentialsProvider;
use aws_config::provider_config::ProviderConfig;
use aws_config::retry::RetryConfig;
use aws_config::timeout::TimeoutConfig;
use aws_config::{AppName, BehaviorVersion, Region, SdkConfig};
use aws_credential_types::provider::SharedCredentialsProvider;
use aws_credential_types::provider::error::CredentialsError;
use aws_smithy_http_client::proxy::ProxyConfig;
use aws_smithy_http_client::{Connector, tls};
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use ebb_model::{Arn, RunResult};

use crate::args::Global;
use crate::error::{Error, Result};
use crate::github_job;

/// A credential process may wait for a person to touch a key or to type a code.
const SIGN_IN: Duration = Duration::from_secs(120);
/// A function of the installation can take a minute.
const READ: Duration = Duration::from_secs(70);
const SIGN_IN_AGAIN: &str = "sign in (`aws login` or `aws sso login`), or name a profile with --profile";

#[cfg(test)]
thread_local! {
    /// A test of a whole command sends the calls to an installation in memory.
    pub(crate) static STAND_IN: std::cell::RefCell<Option<SdkConfig>> = const { std::cell::RefCell::new(None) };
}

/// Finds credentials and region as the AWS CLI does. The credentials are read at the first call.
pub(crate) async fn config(global: &Global) -> Result<SdkConfig> {
    #[cfg(test)]
    if let Some(config) = STAND_IN.with_borrow(Clone::clone) {
        return Ok(config);
    }
    let http = aws_smithy_http_client::Builder::new().build_with_connector_fn(|settings, components| {
        let mut connector = Connector::builder().tls_provider(tls::Provider::Rustls(tls::rustls_provider::CryptoMode::Ring));
        connector.set_connector_settings(settings.cloned()).set_sleep_impl(components.and_then(|parts| parts.sleep_impl()));
        connector.proxy_config(ProxyConfig::from_env()).build()
    });
    let mut loader = aws_config::defaults(BehaviorVersion::v2026_12_14())
        .http_client(http.clone())
        .retry_config(RetryConfig::standard().with_max_attempts(4))
        .timeout_config(TimeoutConfig::builder().connect_timeout(Duration::from_secs(5)).read_timeout(READ).build())
        .identity_cache(IdentityCache::lazy().load_timeout(SIGN_IN).build());
    // CloudTrail shows it.
    if let Ok(name) = AppName::new("ebb-cli") {
        loader = loader.app_name(name);
    }
    if let Some(profile) = &global.profile {
        loader = loader.profile_name(profile);
    }
    if let Some(region) = &global.region {
        loader = loader.region(Region::new(region.clone()));
    }
    let config = loader.load().await;
    if config.region().is_none() {
        return Err(Error::new(
            "no AWS region is set: name the one in which Ebb is installed with --region, or a profile with --profile",
        ));
    }
    let Some(profile) = &global.profile else { return Ok(config) };
    // The SDK would prefer keys in the environment, and so work in another account than the flag says.
    let settings = ProviderConfig::default().with_http_client(http).with_region(config.region().cloned());
    let credentials = ProfileFileCredentialsProvider::builder().configure(&settings).profile_name(profile).build();
    Ok(config.into_builder().credentials_provider(SharedCredentialsProvider::new(credentials)).build())
}

/// Returns a warning if the environment has both a profile and keys, and `--profile` is not set. With both a profile and keys in
/// the environment, the SDK for Rust takes the keys, and cdkd's SDK for JavaScript the profile. Scripts rely on that order, so
/// the command only warns. `var` reads the environment.
pub(crate) fn warning_of_two_sign_ins(global: &Global, var: impl Fn(&str) -> Option<String>) -> Option<&'static str> {
    let is_set = |name: &str| var(name).is_some_and(|value| !value.trim().is_empty());
    let has_both = ["AWS_PROFILE", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"].into_iter().all(is_set);
    (has_both && global.profile.is_none()).then_some(
        "AWS_PROFILE and AWS_ACCESS_KEY_ID are both set. Ebb uses the keys, but cdkd uses the profile, which may be of another \
         account. Unset one of them, or name the profile with --profile",
    )
}

pub(crate) fn region(config: &SdkConfig) -> &str {
    config.region().map_or("", Region::as_ref)
}

/// Who is signed in.
pub(crate) struct Caller {
    pub(crate) partition: String,
    pub(crate) account: String,
    /// The name of the user or of the session, which is often a mail address.
    pub(crate) name: String,
}

/// Asks STS who is signed in.
pub(crate) async fn caller(config: &SdkConfig) -> Result<Caller> {
    let answer = aws_sdk_sts::Client::new(config).get_caller_identity().send().await;
    let answer = answer.map_err(|error| failed("sts:GetCallerIdentity", "sign in again", &error))?;
    let arn = answer.arn().and_then(Arn::parse).ok_or_else(|| Error::new("STS did not say who you are: try again"))?;
    let name = arn.resource.rsplit('/').next().unwrap_or_default().to_owned();
    Ok(Caller { partition: arn.partition.to_owned(), account: arn.account.to_owned(), name })
}

/// Turns the error of an AWS call into one that says what to do, and keeps AWS's code. `action` is the name that IAM has for the
/// call, with its resource if that helps. `grant` says how to get that right.
pub(crate) fn failed<E>(action: &str, grant: &str, error: &SdkError<E, HttpResponse>) -> Error
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
{
    let causes = || std::iter::successors(Some::<&dyn std::error::Error>(error), |error| error.source());
    let last = causes().last().map(ToString::to_string).unwrap_or_default();
    let status = error.raw_response().map(|response| response.status().as_u16());
    let failure = match (causes().find_map(|cause| cause.downcast_ref::<CredentialsError>()), error.code()) {
        (Some(CredentialsError::CredentialsNotLoaded(_)), _) => {
            Error::new(format!("no AWS credentials were found: {SIGN_IN_AGAIN}"))
        }
        (Some(_), _) => Error::new(format!("your AWS credentials cannot be loaded ({last}): {SIGN_IN_AGAIN}")),
        (_, Some(code)) if code.starts_with("ExpiredToken") && github_job::is_running() => Error::new(
            "the job's session in AWS has ended: raise role-duration-seconds in the workflow, and the role's longest session",
        ),
        (_, Some(code)) if is_of_credentials(code) => {
            Error::new(format!("AWS refuses your credentials ({code}): {SIGN_IN_AGAIN}"))
        }
        (_, code) if status == Some(403) || code.is_some_and(|code| code.starts_with("AccessDenied")) => {
            Error::from_result(RunResult::AccessDenied, format!("you may not call {action}: {grant}"))
        }
        (_, Some(code)) => Error::new(format!("{action} failed: {code}: {}", error.message().unwrap_or("AWS gave no reason"))),
        _ if status.is_some() => Error::new(format!("{action} failed with HTTP {}: try again", status.unwrap_or_default())),
        _ => Error::new(format!("AWS cannot be reached for {action} ({last}): check the network and the region")),
    };
    Error { code: error.code().map(str::to_owned), ..failure }
}

/// Says whether this error code of AWS means expired or invalid credentials.
fn is_of_credentials(code: &str) -> bool {
    let codes = ["ExpiredToken", "InvalidAccessKeyId", "InvalidClientTokenId", "InvalidSignature", "SignatureDoesNotMatch"];
    code == "UnrecognizedClientException" || codes.iter().any(|known| code.starts_with(known))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_keys_that_win_over_a_profile_get_a_warning() {
        for (flag, profile, key, warns) in [
            (None, Some("sandbox"), Some("key"), true),
            (Some("sandbox"), Some("sandbox"), Some("key"), false),
            (None, Some("sandbox"), None, false),
            (None, Some("sandbox"), Some(""), false),
            (None, None, Some("key"), false),
        ] {
            let global = Global { profile: flag.map(str::to_owned), ..Global::default() };
            let var = |name: &str| if name == "AWS_PROFILE" { profile } else { key }.map(str::to_owned);
            assert_eq!(warning_of_two_sign_ins(&global, var).is_some(), warns, "{flag:?} {profile:?} {key:?}");
        }
    }
}
