//! Tries a request again after a passing error, and reads all pages of a list.

use std::sync::Arc;
use std::time::Duration;

use ebb_model::Clock;
use serde::de::DeserializeOwned;

use crate::gate::Gate;
use crate::http::{self, Http, Request};
use crate::reply::Reply;
use crate::{GitHub, NoAnswer};

const PAUSES: [Duration; 3] = [Duration::from_millis(500), Duration::from_secs(1), Duration::from_secs(2)];
/// It ends a list whose every page names a next one.
const MAX_PAGES: u32 = 200;

pub(crate) struct Api {
    http: Http,
    gate: Gate,
    clock: Arc<dyn Clock>,
}

pub(crate) enum Attempt {
    /// A reply that a retry would not change. It need not be a success.
    Answered(Box<Reply>),
    /// A passing error, whose pause is over.
    TryAgain { may_have_acted: bool },
}

impl Api {
    pub(crate) fn new(http: Http, clock: Arc<dyn Clock>) -> Self {
        Self { http, gate: Gate::new(clock.clone()), clock }
    }

    /// Only for a request that does no harm if GitHub gets it twice.
    pub(crate) async fn send(&self, request: &Request) -> Result<Reply, NoAnswer> {
        let mut retries = 0;
        loop {
            if let Attempt::Answered(reply) = self.attempt(request, retries).await? {
                return Ok(*reply);
            }
            retries += 1;
        }
    }

    /// Sends the request once. It fails if the error is not worth another try after so many `retries`.
    pub(crate) async fn attempt(&self, request: &Request, retries: usize) -> Result<Attempt, NoAnswer> {
        let turn = self.gate.enter(request.is_write()).await?;
        let (error, may_have_acted) = match self.http.send(request).await {
            Err(error) => {
                let may_have_acted = !error.is_connect();
                (NoAnswer::Unreachable { cause: http::cause(error) }, may_have_acted)
            }
            Ok(reply) if reply.is_rate_limit() || reply.status >= 500 => (self.obey(&reply)?, reply.status >= 500),
            // A wrong token fails every request, and GitHub locks out a client that keeps sending one.
            Ok(reply) if reply.status == 401 => {
                let error = NoAnswer::Refused { status: reply.status };
                self.gate.note_failure(&error);
                return Err(error);
            }
            Ok(reply) => {
                self.gate.note_answer();
                return Ok(Attempt::Answered(Box::new(reply)));
            }
        };
        if retries >= PAUSES.len() || self.gate.is_outage() {
            self.gate.note_failure(&error);
            return Err(error);
        }
        drop(turn);
        self.clock.sleep(PAUSES[retries]).await;
        Ok(Attempt::TryAgain { may_have_acted })
    }

    /// Holds back all requests for as long as the reply asks, and returns the error to report if no retry helps.
    fn obey(&self, reply: &Reply) -> Result<NoAnswer, NoAnswer> {
        let now = self.clock.now();
        let until = now + reply.wait(now).unwrap_or(Duration::ZERO);
        self.gate.close_until(until)?;
        if reply.is_rate_limit() {
            return Ok(NoAnswer::RateLimited { until });
        }
        Ok(NoAnswer::Outage { status: reply.status })
    }
}

impl GitHub {
    /// Reads a list of the issue that each pull request also is. `what` names the list's content in an error.
    pub(crate) async fn all_pages<T: DeserializeOwned>(
        &self,
        number: u64,
        list: &str,
        what: &'static str,
    ) -> Result<Vec<T>, NoAnswer> {
        let mut items = Vec::new();
        // The address in the header Link is not used, because it could take the token to another origin.
        for page in 1..=MAX_PAGES {
            let path = format!("/repos/{}/issues/{number}/{list}?per_page=100&page={page}", self.repository);
            let reply = self.api.send(&Request::get(path)).await?;
            if reply.status != 200 {
                return Err(self.error(&reply, Some(number)));
            }
            items.extend(reply.json::<Vec<T>>().ok_or(NoAnswer::Unreadable { what })?);
            if !reply.has_next_page() {
                return Ok(items);
            }
        }
        Err(NoAnswer::Unreadable { what })
    }
}
