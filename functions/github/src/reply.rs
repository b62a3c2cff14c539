//! A reply of GitHub, and what it asks of a client.
//!
//! <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api#handle-rate-limit-errors-appropriately>

use std::time::Duration;

use ebb_model::Instant;
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::Url;
use reqwest::header::HeaderMap;
use serde::Deserialize;
use serde::de::DeserializeOwned;

const WAIT_WITHOUT_HEADERS: Duration = Duration::from_mins(1);

pub(crate) struct Reply {
    pub(crate) url: Url,
    /// Whether no redirect on the way has left the API's origin.
    pub(crate) is_from_api: bool,
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Vec<u8>,
}

#[derive(Deserialize)]
struct ErrorBody {
    message: String,
}

impl Reply {
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    pub(crate) fn json<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_slice(&self.body).ok()
    }

    /// GitHub's 403 has many causes, and only its message tells some of them apart.
    pub(crate) fn message_has(&self, words: &str) -> bool {
        self.json::<ErrorBody>().is_some_and(|body| body.message.to_lowercase().contains(words))
    }

    pub(crate) fn has_next_page(&self) -> bool {
        self.header("link").is_some_and(|link| link.contains("rel=\"next\""))
    }

    pub(crate) fn is_rate_limit(&self) -> bool {
        let has_a_sign = || self.is_used_up() || self.header("retry-after").is_some() || self.message_has("rate limit");
        self.status == 429 || (self.status == 403 && has_a_sign())
    }

    /// How long GitHub wants no request after this error.
    pub(crate) fn wait(&self, local_now: Instant) -> Option<Duration> {
        // GitHub names times by its own clock, from which this machine's can differ.
        let now = self.header("date").and_then(http_date).unwrap_or(local_now);
        let retry_after = self.retry_after(now);
        if !self.is_rate_limit() {
            return retry_after;
        }
        Some(retry_after.max(self.until_reset(now)).unwrap_or(WAIT_WITHOUT_HEADERS))
    }

    fn is_used_up(&self) -> bool {
        self.header("x-ratelimit-remaining") == Some("0")
    }

    fn retry_after(&self, now: Instant) -> Option<Duration> {
        let value = self.header("retry-after")?;
        match value.parse::<u64>() {
            Ok(seconds) => Some(Duration::from_secs(seconds)),
            Err(_) => Some(http_date(value)? - now),
        }
    }

    fn until_reset(&self, now: Instant) -> Option<Duration> {
        if !self.is_used_up() {
            return None;
        }
        let reset: u64 = self.header("x-ratelimit-reset")?.parse().ok()?;
        Some(Instant::from_secs(reset) - now)
    }
}

fn http_date(text: &str) -> Option<Instant> {
    Instant::from_timestamp(DateTimeParser::new().parse_timestamp(text).ok()?)
}

/// Reads a time in a body, such as `2011-01-26T19:01:12Z`.
pub(crate) fn instant(text: &str) -> Option<Instant> {
    Instant::from_timestamp(text.parse().ok()?)
}
