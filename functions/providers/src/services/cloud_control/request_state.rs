//! The callback context of a delete through Cloud Control.

use std::time::Duration;

use ebb_model::Instant;
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

use crate::prelude::*;

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct RequestState {
    /// The number of failed requests. Each new request needs its own client token, or Cloud Control returns the old failure.
    pub generation: u64,
    pub token: Option<String>,
    pub asked_at: Option<Instant>,
    #[serde(skip_serializing_if = "is_default")]
    pub polls: u32,
    pub failing: Option<Failing>,
    /// The request that changes the deletion protection.
    pub patch: Option<Patch>,
    pub change: Option<Changing>,
}

/// How far the change is with which the type answers a failed delete.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Changing {
    Due,
    Requested(String),
    Done,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Patch {
    pub token: String,
    pub on: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Failing {
    pub code: String,
    pub since: Instant,
    pub times: u32,
}

impl RequestState {
    /// Returns the state that an earlier call stored, or an empty one.
    pub(crate) fn from_context(cx: &Cx<'_>) -> Self {
        callback_context::read(cx).unwrap_or_default()
    }

    /// Returns the progress that stores this state for the next call.
    pub(crate) fn in_progress(&self, callback_delay: Duration, message: impl Into<std::borrow::Cow<'static, str>>) -> Progress {
        let context = CallbackContext { requested_at: self.asked_at, ..json!(self).into() };
        Progress::in_progress_with(callback_delay, message, context)
    }

    /// Returns the state for a delete request with this token that has begun just now.
    pub(crate) fn running(self, token: &str, cx: &Cx<'_>) -> Self {
        RequestState { token: Some(token.to_owned()), asked_at: Some(cx.clock.now()), polls: 0, patch: None, ..self }
    }

    /// The state without a request: the next call sends a new one.
    pub(crate) fn without_request(self) -> Self {
        RequestState { generation: self.generation + 1, token: None, asked_at: None, polls: 0, ..self }
    }
}
