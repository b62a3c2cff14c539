//! Finds and writes Ebb's one comment on a pull request.
//!
//! <https://docs.github.com/en/rest/issues/comments>

use std::cell::{Cell, OnceCell};

use reqwest::Method;
use serde::Deserialize;
use serde_json::json;

use crate::api::Attempt;
use crate::http::Request;
use crate::reply::Reply;
use crate::{GitHub, NoAnswer};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Comment {
    pub id: u64,
    pub body: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Written {
    Yes,
    Unchanged,
    /// The token may not write, the conversation is locked, or the earlier comment has just been deleted.
    NotAllowed,
}

/// What Ebb has learnt about its token.
pub(crate) struct Writer {
    may_write: Cell<bool>,
    /// It holds `None` if the token is an app's, as in GitHub Actions.
    user_id: OnceCell<Option<u64>>,
}

impl Writer {
    pub(crate) fn new(has_token: bool) -> Self {
        Self { may_write: Cell::new(has_token), user_id: OnceCell::new() }
    }
}

#[derive(Deserialize)]
struct CommentBody {
    id: u64,
    body: Option<String>,
    user: Option<User>,
}

#[derive(Deserialize)]
struct User {
    id: u64,
    #[serde(rename = "type")]
    kind: String,
}

impl GitHub {
    /// The first comment that begins with `marker`, and that a bot or the token's user has written. Anyone can copy a marker.
    pub async fn own_comment(&self, number: u64, marker: &str) -> Result<Option<Comment>, NoAnswer> {
        if !self.writer.may_write.get() {
            return Ok(None);
        }
        for comment in self.all_pages::<CommentBody>(number, "comments", "which comments this pull request has").await? {
            if let (Some(body), Some(author)) = (comment.body, comment.user)
                && body.starts_with(marker)
                && (author.kind == "Bot" || self.user_id().await? == Some(author.id))
            {
                return Ok(Some(Comment { id: comment.id, body }));
            }
        }
        Ok(None)
    }

    pub async fn write_comment(&self, number: u64, earlier: Option<&Comment>, body: &str) -> Result<Written, NoAnswer> {
        if earlier.is_some_and(|earlier| earlier.body.trim_end() == body.trim_end()) {
            return Ok(Written::Unchanged);
        }
        if !self.writer.may_write.get() {
            return Ok(Written::NotAllowed);
        }
        let Some(earlier) = earlier else {
            return self.create_comment(number, body).await;
        };
        let request = write(Method::PATCH, format!("/repos/{}/issues/comments/{}", self.repository, earlier.id), body);
        let reply = self.api.send(&request).await?;
        // Someone may have deleted this one comment, which says nothing about the token.
        if reply.status == 404 {
            return Ok(Written::NotAllowed);
        }
        self.written(&reply, number)
    }

    async fn create_comment(&self, number: u64, body: &str) -> Result<Written, NoAnswer> {
        let request = write(Method::POST, format!("/repos/{}/issues/{number}/comments", self.repository), body);
        let mut retries = 0;
        loop {
            match self.api.attempt(&request, retries).await? {
                Attempt::Answered(reply) => return self.written(&reply, number),
                // GitHub has no key for idempotence, so only the list shows whether a lost request has made its comment.
                Attempt::TryAgain { may_have_acted } => {
                    if may_have_acted && self.own_comment(number, body.trim_end()).await?.is_some() {
                        return Ok(Written::Yes);
                    }
                }
            }
            if !self.writer.may_write.get() {
                return Ok(Written::NotAllowed);
            }
            retries += 1;
        }
    }

    fn written(&self, reply: &Reply, number: u64) -> Result<Written, NoAnswer> {
        match reply.status {
            200 | 201 if reply.json::<CommentBody>().is_some() => Ok(Written::Yes),
            200 | 201 => Err(NoAnswer::Unreadable { what: "whether the comment is written" }),
            403 if reply.message_has("is locked") => Ok(Written::NotAllowed),
            403 | 404 => {
                self.writer.may_write.set(false);
                Ok(Written::NotAllowed)
            }
            _ => Err(self.error(reply, Some(number))),
        }
    }

    /// <https://docs.github.com/en/rest/users/users#get-the-authenticated-user>
    async fn user_id(&self) -> Result<Option<u64>, NoAnswer> {
        if let Some(known) = self.writer.user_id.get() {
            return Ok(*known);
        }
        let reply = self.api.send(&Request::get("/user".to_owned())).await?;
        let id = match reply.status {
            200 => Some(reply.json::<User>().ok_or(NoAnswer::Unreadable { what: "whose token this is" })?.id),
            403 | 404 => None,
            status => return Err(NoAnswer::Unexpected { status }),
        };
        Ok(*self.writer.user_id.get_or_init(|| id))
    }
}

fn write(method: Method, path: String, body: &str) -> Request {
    Request { method, path, json: Some(json!({ "body": body }).to_string()), etag: None }
}
