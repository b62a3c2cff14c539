//! Why GitHub has not answered, and the fix.

use std::fmt;

use ebb_model::Instant;

const PERMISSION: &str = "check that GITHUB_TOKEN is set and has the permission pull-requests: read";

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NoAnswer {
    /// GitHub also says this if the token may not read a private repository. Without a number, it is about the repository.
    NotFound { repository: String, number: Option<u64> },
    /// A 401, or a 403 that is no rate limit.
    Refused { status: u16 },
    /// A 5xx that has outlasted the retries.
    Outage { status: u16 },
    /// No complete reply has arrived.
    Unreachable { cause: String },
    /// GitHub wants no request before this time.
    RateLimited { until: Instant },
    /// A status that the request should not get, such as a redirect that Ebb does not follow.
    Unexpected { status: u16 },
    /// The body does not say `what`.
    Unreadable { what: &'static str },
}

impl NoAnswer {
    pub fn is_not_found(&self) -> bool {
        matches!(self, Self::NotFound { .. })
    }

    /// Whether it concerns every pull request alike, so that one report is enough.
    pub fn is_general(&self) -> bool {
        match self {
            Self::NotFound { number, .. } => number.is_none(),
            Self::Refused { .. } | Self::Outage { .. } | Self::Unreachable { .. } | Self::RateLimited { .. } => true,
            Self::Unexpected { .. } | Self::Unreadable { .. } => false,
        }
    }
}

impl fmt::Display for NoAnswer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound { repository, number: Some(number) } => write!(
                f,
                "GitHub finds no pull request {number} in {repository} (404). If there is one, {PERMISSION}. \
                 Otherwise narrow the patterns, or delete the stacks with ebb destroy."
            ),
            Self::NotFound { repository, number: None } => {
                write!(
                    f,
                    "GitHub finds no repository {repository} (404). If the name and GITHUB_API_URL are right, {PERMISSION}."
                )
            }
            Self::Refused { status: 401 } => write!(
                f,
                "GitHub has refused to answer (401). Set GITHUB_TOKEN to a valid token with the permission pull-requests: read."
            ),
            Self::Refused { status } => write!(f, "GitHub has refused to answer ({status}). To fix that, {PERMISSION}."),
            Self::Outage { status } => write!(f, "GitHub has answered with the error {status}. Try again later."),
            Self::Unreachable { cause } => {
                write!(f, "GitHub has not answered ({cause}). Try again. If it fails again, check GITHUB_API_URL and the proxy.")
            }
            Self::RateLimited { until } => {
                let time = Instant::from_secs(until.as_millis().div_ceil(1000)).timestamp();
                write!(f, "GitHub limits the rate of requests, and wants none before {time}. Try again after that.")
            }
            Self::Unexpected { status } => {
                write!(
                    f,
                    "GitHub has answered with the unexpected status {status}. Check GITHUB_API_URL and the repository's name."
                )
            }
            Self::Unreadable { what } => {
                write!(f, "GitHub's answer does not say {what}. Try again. If it fails again, check GITHUB_API_URL.")
            }
        }
    }
}

impl std::error::Error for NoAnswer {}
