//! Asks GitHub about pull requests, and writes Ebb's comment on them. Only the command imports it, so no function can call GitHub.
//!
//! | file | what it has |
//! | --- | --- |
//! | `settings` | the address, the repository and the token, and their checks |
//! | `pulls`, `labels` | the state of a pull request, and the times in which it had the label |
//! | `comments` | how Ebb finds and writes its one comment |
//! | `no_answer` | why GitHub has not answered, and the fix |
//! | `api` | retries and pages |
//! | `gate` | when a request may go: rate limits, outages and the pace of writes |
//! | `http`, `reply` | one request with its redirects, and what its reply asks of a client |

mod api;
mod comments;
mod gate;
mod http;
mod labels;
mod no_answer;
mod pulls;
mod reply;
mod settings;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use ebb_model::Clock;

pub use comments::{Comment, Written};
pub use no_answer::NoAnswer;
pub use settings::{DEFAULT_API_URL, Settings};

/// The client for one repository. A command shares one among all previews, because it remembers rate limits and outages.
pub struct GitHub {
    api: api::Api,
    repository: String,
    pulls: pulls::Remembered,
    writer: comments::Writer,
}

impl GitHub {
    /// The error is a sentence that names the wrong setting and its fix.
    pub fn new(settings: Settings, clock: Arc<dyn Clock>) -> Result<Self, String> {
        let repository = settings.checked_repository()?;
        let authorization = settings.authorization()?;
        let writer = comments::Writer::new(authorization.is_some());
        let http = http::Http::new(settings.checked_url()?, authorization)?;
        Ok(Self { api: api::Api::new(http, clock), repository, pulls: pulls::Remembered::default(), writer })
    }

    /// The error for a reply without success to a request about the pull request `number`, or else about the repository.
    fn error(&self, reply: &reply::Reply, number: Option<u64>) -> NoAnswer {
        match reply.status {
            404 => NoAnswer::NotFound { repository: self.repository.clone(), number },
            status @ (401 | 403) => NoAnswer::Refused { status },
            status => NoAnswer::Unexpected { status },
        }
    }
}
