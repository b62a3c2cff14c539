//! The state of a pull request, and its repository.
//!
//! <https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request>, <https://docs.github.com/en/rest/repos/repos#get-a-repository>

use std::cell::RefCell;
use std::collections::HashMap;

use ebb_model::pull_request::{PullRequest, PullState, Repository};
use reqwest::header::{ETAG, HeaderValue};
use serde::Deserialize;

use crate::http::Request;
use crate::labels::Label;
use crate::reply::{Reply, instant};
use crate::{GitHub, NoAnswer};

/// The last answer for each number. A request that GitHub answers with "not modified" does not count against the rate limit.
pub(crate) type Remembered = RefCell<HashMap<u64, Earlier>>;

#[derive(Clone)]
pub(crate) struct Earlier {
    etag: HeaderValue,
    pull_request: PullRequest,
}

#[derive(Deserialize)]
struct PullBody {
    number: u64,
    state: String,
    created_at: String,
    closed_at: Option<String>,
    merged_at: Option<String>,
    labels: Vec<Label>,
    base: Base,
}

#[derive(Deserialize)]
struct Base {
    repo: RepositoryBody,
}

#[derive(Deserialize)]
struct RepositoryBody {
    id: u64,
    full_name: String,
}

impl From<RepositoryBody> for Repository {
    fn from(body: RepositoryBody) -> Self {
        Self { id: body.id, name: body.full_name }
    }
}

impl GitHub {
    pub async fn pull_request(&self, number: u64) -> Result<PullRequest, NoAnswer> {
        let earlier = self.pulls.borrow().get(&number).cloned();
        let mut request = Request::get(format!("/repos/{}/pulls/{number}", self.repository));
        request.etag = earlier.as_ref().map(|earlier| earlier.etag.clone());
        let reply = self.api.send(&request).await?;
        if reply.status == 304
            && let Some(earlier) = earlier
        {
            return Ok(earlier.pull_request);
        }
        if reply.status != 200 {
            return Err(self.error(&reply, Some(number)));
        }
        let Some(pull_request) = read(&reply, number) else {
            return Err(NoAnswer::Unreadable { what: "whether this pull request is open or closed" });
        };
        if let Some(etag) = reply.headers.get(ETAG) {
            self.pulls.borrow_mut().insert(number, Earlier { etag: etag.clone(), pull_request: pull_request.clone() });
        }
        Ok(pull_request)
    }

    pub async fn repository(&self) -> Result<Repository, NoAnswer> {
        let reply = self.api.send(&Request::get(format!("/repos/{}", self.repository))).await?;
        if reply.status != 200 {
            return Err(self.error(&reply, None));
        }
        let body: RepositoryBody = reply.json().ok_or(NoAnswer::Unreadable { what: "which repository this is" })?;
        Ok(body.into())
    }
}

fn read(reply: &Reply, number: u64) -> Option<PullRequest> {
    let body: PullBody = reply.json()?;
    if body.number != number {
        return None;
    }
    let state = match (body.state.as_str(), &body.closed_at, &body.merged_at) {
        ("open", _, _) => PullState::Open,
        ("closed", Some(closed_at), None) => PullState::Closed { at: instant(closed_at)? },
        ("closed", Some(closed_at), Some(merged_at)) => PullState::Merged { at: instant(closed_at)?.max(instant(merged_at)?) },
        _ => return None,
    };
    Some(PullRequest {
        number,
        repository: body.base.repo.into(),
        opened_at: instant(&body.created_at)?,
        state,
        is_labelled: body.labels.iter().any(Label::keeps_the_preview),
    })
}
