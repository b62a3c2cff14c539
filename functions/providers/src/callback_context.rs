//! The callback context: when AWS accepted the delete, and the data of the type's own delete function.

use std::borrow::Cow;
use std::time::Duration;

use ebb_model::{CallbackContext, Instant, Progress};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::Cx;
use crate::call::Result;

impl Cx<'_> {
    /// Whether AWS has accepted the delete.
    pub(crate) fn is_requested(&self) -> bool {
        self.callback_context.requested_at.is_some()
    }

    /// Returns the progress of a delete that AWS has accepted, with the time of that. The next call comes after `callback_delay`.
    pub(crate) fn requested(&self, callback_delay: Duration, message: impl Into<Cow<'static, str>>) -> Progress {
        let requested_at = self.callback_context.requested_at.or(Some(self.clock.now()));
        Progress::in_progress_with(callback_delay, message, CallbackContext { requested_at, ..CallbackContext::default() })
    }

    /// Returns the progress for a resource that AWS is deleting, perhaps because of another request.
    /// Then it may take no final snapshot, so with a planned one the delete counts as accepted only if it did before.
    pub(crate) fn seen_deleting(&self, callback_delay: Duration, message: &'static str) -> Progress {
        match self.is_requested() || self.callback_context.final_snapshot.is_none() {
            true => self.requested(callback_delay, message),
            false => Progress::in_progress(callback_delay, message),
        }
    }

    /// Returns the progress of a delete that AWS has accepted.
    /// The next call comes after the type's median time, then every ten seconds.
    pub(crate) fn deleting(&self, message: impl Into<Cow<'static, str>>) -> Progress {
        let seconds = if self.is_requested() { 10 } else { self.known.times.p50.into() };
        self.requested(Duration::from_secs(seconds), message)
    }

    /// Whether an earlier call stored a time under `key`, less than `limit` ago.
    pub(crate) fn is_recent(&self, key: &str, limit: Duration) -> bool {
        time(self, key).is_some_and(|at| self.since(at) < limit)
    }
}

/// The state of a resource whose delete AWS accepts first and carries out later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeleteState {
    /// The resource does not exist, or AWS only lists its record.
    Deleted,
    Deleting,
    /// The resource exists, and AWS does not show that it is being deleted.
    Exists,
}

/// Sends `delete` in the first call, and again if AWS is not deleting the resource. `delete` returns whether the resource existed.
/// Returns `None` while the delete is in progress as expected.
pub(crate) async fn delete_and_poll(
    delete: impl Future<Output = Result<bool>>,
    state: impl Future<Output = Result<DeleteState>>,
    cx: &Cx<'_>,
) -> Result<Option<Progress>> {
    if !cx.is_requested() {
        let existed = delete.await?;
        return Ok((state.await? == DeleteState::Deleted).then(|| Progress::gone(!existed)));
    }
    match state.await? {
        DeleteState::Deleted => Ok(Some(Progress::DELETED)),
        DeleteState::Deleting => Ok(None),
        DeleteState::Exists => delete.await.map(|_| Some(cx.deleting("AWS was not deleting it: Ebb sent the call again"))),
    }
}

/// What an earlier call stored for the type's delete function, if it has the form `T`.
pub(crate) fn read<T: DeserializeOwned>(cx: &Cx<'_>) -> Option<T> {
    serde_json::from_value(cx.callback_context.provider.clone()?).ok()
}

/// The value that an earlier call stored under `key`.
pub(crate) fn get<'a>(cx: &'a Cx<'_>, key: &str) -> Option<&'a Value> {
    cx.callback_context.provider.as_ref()?.get(key)
}

/// Returns the text that an earlier call stored under `key`, if any.
pub(crate) fn text<'a>(cx: &'a Cx<'_>, key: &str) -> Option<&'a str> {
    get(cx, key).and_then(Value::as_str)
}

/// Returns the whole number that an earlier call stored under `key`, if any.
pub(crate) fn number(cx: &Cx<'_>, key: &str) -> Option<u64> {
    get(cx, key)?.as_u64()
}

/// Returns the time that an earlier call stored under `key`, if any.
pub(crate) fn time(cx: &Cx<'_>, key: &str) -> Option<Instant> {
    Instant::from_json(get(cx, key)?)
}

/// What earlier calls stored, together with `more`.
pub(crate) fn with<const N: usize>(cx: &Cx<'_>, more: [(&str, Value); N]) -> Value {
    let mut context = cx.callback_context.provider.as_ref().and_then(Value::as_object).cloned().unwrap_or_default();
    context.extend(more.map(|(key, value)| (key.to_owned(), value)));
    Value::Object(context)
}
