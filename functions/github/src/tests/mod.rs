//! The client against a server on a loopback port, with a clock that does not wait.

mod comments;
mod labels;
mod pulls;
mod redirects;
mod retries;
mod server;
mod settings;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::time::millis;
use ebb_model::{Clock, Instant};
use serde_json::{Value, json};
use server::{Answer, Server};

use crate::{GitHub, Settings};

const TOKEN: &str = "ghs_secret";
/// 2026-01-01T00:00:00Z
const START: Instant = Instant::from_millis(1_767_225_600_000);

#[derive(Default)]
struct FakeClock {
    elapsed: AtomicU64,
}

impl FakeClock {
    fn elapsed(&self) -> Duration {
        Duration::from_millis(self.elapsed.load(Ordering::SeqCst))
    }

    fn advance(&self, time: Duration) {
        self.elapsed.fetch_add(millis(time), Ordering::SeqCst);
    }
}

#[async_trait]
impl Clock for FakeClock {
    fn now(&self) -> Instant {
        START + self.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        self.advance(duration);
    }
}

fn settings(api_url: &str) -> Settings {
    Settings { api_url: api_url.to_owned(), repository: "acme/shop".to_owned(), token: Some(TOKEN.to_owned()) }
}

fn start(answers: impl IntoIterator<Item = Answer>) -> (GitHub, Server) {
    let server = Server::start(answers);
    (GitHub::new(settings(&server.url), server.clock.clone()).unwrap(), server)
}

fn client(settings: Settings) -> Result<GitHub, String> {
    GitHub::new(settings, Arc::new(FakeClock::default()))
}

/// The open pull request 42 from a fork, with `changes`: <https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request>
fn pull(changes: Value) -> Answer {
    let mut body = json!({
        "number": 42, "state": "open", "created_at": "2026-01-01T00:00:00Z", "closed_at": null, "merged_at": null, "labels": [],
        "base": {"repo": {"id": 7, "full_name": "acme/shop"}}, "head": {"repo": {"id": 8, "full_name": "fork/shop"}},
    });
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    Answer::json(200, body)
}

fn open() -> Answer {
    pull(json!({}))
}

fn error(status: u16, message: &str) -> Answer {
    Answer::json(status, json!({"message": message, "status": status.to_string()}))
}

/// <https://docs.github.com/en/rest/using-the-rest-api/troubleshooting-the-rest-api#resource-not-accessible>
fn not_accessible() -> Answer {
    error(403, "Resource not accessible by integration")
        .with("x-ratelimit-remaining", "999")
        .with("x-ratelimit-reset", "1767229200")
}

/// As reported in <https://github.com/KnpLabs/php-github-api/issues/1070>.
fn secondary_limit() -> Answer {
    error(403, "You have exceeded a secondary rate limit. Please wait a few minutes before you try again.")
}

fn unavailable() -> Answer {
    error(503, "Service Unavailable")
}
