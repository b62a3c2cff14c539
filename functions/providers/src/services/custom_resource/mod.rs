//! Custom resources. The delete runs code of the stack's author, so Ebb invokes the handler only once. Each call first reads
//! the response object of the request id. If it contains an answer, the delete ends. If it contains a mark, the handler was
//! already invoked, and Ebb only polls. The finalizer deletes the response objects, so that a repeated call finds the same
//! answer.

mod answer;
mod handler;
mod notifications;
mod request;
mod response;
mod send;
mod target;
#[cfg(test)]
mod tests;

use answer::{HandlerAnswer, Payload};
use ebb_catalog::THROTTLES;
use ebb_model::cdkd::destroy::WITH_NO_ECHO;
use ebb_model::cdkd::keys;
use ebb_model::cdkd::resource::holds_mask;
use ebb_model::provider::{DELIVERIES, request_id};
use ebb_model::{Instant, text};
use handler::{Handler, Readiness};
use response::{Mark, ResponseObject};
use send::Sent;
use serde::{Deserialize, Serialize};

use crate::prelude::*;

/// How long a handler can write to its response URL.
const URL_LIFETIME: Duration = Duration::from_hours(1);
/// How long Ebb polls the response object after the handler returned something that is not an answer.
const SHORT_POLL: Duration = Duration::from_secs(30);
/// How long Ebb retries an invocation that AWS refuses, because permissions may not be effective yet.
const REFUSALS: Duration = Duration::from_secs(40);
/// How long a function may take to become ready.
const READINESS: Duration = Duration::from_mins(10);

/// The callback context stores the function's log group for the call that finds a failure. It has room for so many bytes of it.
const LOG_GROUP: &str = "logGroup";
const LONGEST_LOG_GROUP: usize = 160;

const HANDLER_FAILED: &str = "Delete handler reported FAILED — resource unproven";
const DID_NOT_COMPLETE: &str = "Delete request to the handler did not complete — resource unproven";
const SERVICE_TIMEOUT_OVER: &str = "the handler has not answered within the resource's ServiceTimeout. Set resourceTimeout to wait \
                                    longer, or check whether it has deleted what it created and name the resource in retainResources";
const NO_RETURN_VALUE: &str = "the handler returned nothing within 45 seconds, and has ended without an answer to its ResponseURL. \
                               Check whether it has deleted what it created, then name the resource in retainResources";

#[serde_with::skip_serializing_none]
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct HandlerState {
    /// The number of this request, from 0.
    delivery: u32,
    /// When the handler was invoked. Ebb never invokes it again under the same request id.
    delivered: Option<Instant>,
    /// When to stop polling.
    until: Option<Instant>,
    /// How long after its invocation the handler's function has ended. Only stored if Ebb did not get its return value.
    #[serde(with = "ebb_model::time::optional_millis", default)]
    answers_within: Option<Duration>,
    /// Since when the function is not ready.
    waiting: Option<Instant>,
    /// Since when AWS refuses the invocation.
    refused: Option<Instant>,
}

impl HandlerState {
    /// Returns the progress that stores this state for the next call.
    fn in_progress(self, callback_delay: Duration, note: &'static str) -> DeleteResult {
        Ok(Progress::in_progress_with(callback_delay, note, json!(self)))
    }
}

/// Deletes a custom resource: invokes its handler, or polls for the answer. If that fails, the resource is skipped, unless it is
/// a helper of CDK with nothing left to empty. With `own_entries_only`, Ebb removes the bucket's notifications itself instead.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if cx.own_entries_only {
        return notifications::remove_own(r, cx).await;
    }
    let mut log_group = callback_context::get(cx, LOG_GROUP).and_then(Value::as_str).map(str::to_owned);
    match by_handler(r, cx, &mut log_group).await {
        Err(ProviderError::Skip { .. }) if target::is_gone(r, cx).await => {
            Ok(Progress::deleted_with("its handler did not delete it, but its bucket or repository does not exist any more"))
        }
        Err(ProviderError::Skip { reason: Code::HandlerFailed, .. }) if target::has_nothing_to_empty(r, cx).await => {
            Ok(Progress::deleted_with("its handler failed, but it would not have emptied the bucket, which has no tags"))
        }
        Err(ProviderError::Skip { reason: reason @ (Code::HandlerFailed | Code::HandlerDidNotComplete), message }) => {
            let log = Handler::from_resource(r)?.log_group(log_group, cx).map(|name| format!(". Its log group is {name}"));
            Err(ProviderError::Skip { reason, message: message + &log.unwrap_or_default() })
        }
        Ok(Progress::InProgress { callback_delay, message, mut context }) => {
            if let (Some(Value::Object(state)), Some(name)) = (&mut context.provider, log_group) {
                state.insert(LOG_GROUP.to_owned(), text::cut(&name, LONGEST_LOG_GROUP).into());
            }
            Ok(Progress::InProgress { callback_delay, message, context })
        }
        answer => answer,
    }
}

/// Concludes from the stored answer, polls for one, or invokes the handler if no call has done so.
/// `log_group` gets the log group that the function's configuration names.
async fn by_handler(r: &Resource, cx: &Cx<'_>, log_group: &mut Option<String>) -> DeleteResult {
    let handler = Handler::from_resource(r)?;
    if holds_mask(&r.properties) {
        let message = format!(
            "a property is masked or dynamic, and the handler would take the mask for data: Delete handler not invoked. \
             {WITH_NO_ECHO}. To end the stack without it, name the resource in retainResources"
        );
        return Err(ProviderError::Skip { reason: Code::MaskedAddress, message });
    }
    let state: HandlerState = callback_context::read(cx).unwrap_or_default();
    let id = request_id(cx.run, &r.stack, &r.logical_id, state.delivery);
    let key = keys::custom_resource_response(&id);
    match response::find(cx.bucket, &key).await {
        Ok(Some(ResponseObject { answer: Some(answer), .. })) => conclude(r, cx, state, answer),
        Ok(Some(found)) => poll(r, cx, state, state.delivered.or(found.mark.map(|mark| mark.at))),
        // The handler was invoked, even if its response object is missing or cannot be read now.
        Ok(None) | Err(_) if state.delivered.is_some() => poll(r, cx, state, state.delivered),
        Err(error) => Err(response::error(error)),
        Ok(None) => match handler.readiness(r, cx, state).await? {
            Readiness::Instead(progress) => Ok(progress),
            Readiness::Ready { answers_within, log_group: configured } => {
                *log_group = configured;
                deliver(r, cx, &handler, HandlerState { answers_within, ..state }, &id, &key).await
            }
        },
    }
}

/// Writes the mark, then invokes the handler. Without its own mark, Ebb never invokes it.
async fn deliver(r: &Resource, cx: &Cx<'_>, handler: &Handler<'_>, state: HandlerState, id: &str, key: &str) -> DeleteResult {
    let (answers_within, state) = (state.answers_within, HandlerState { answers_within: None, ..state });
    let url = cx.bucket.presign_put(key, wait(r, cx, URL_LIFETIME)).await.map_err(response::error)?;
    let body = request::body(r, cx.run, id, &url).to_string();
    handler.check_size(body.len())?;
    if !cx.has_time() {
        return state.in_progress(Duration::ZERO, "Ebb invokes the handler in its next call");
    }
    cx.fence.check().await?;
    let mark = Mark::new(cx.clock.now());
    let etag = match response::put_mark(cx.bucket, key, &mark).await.map_err(response::error)? {
        response::Marked::Ours(etag) => etag,
        response::Marked::Foreign(found) => return poll(r, cx, state, found.map(|mark| mark.at)),
        response::Marked::Unclear => return state.in_progress(Duration::from_secs(2), "Ebb could not write the response object"),
    };
    if let Err(closed) = cx.fence.check().await {
        response::remove_mark(cx.bucket, key, &etag).await;
        return Err(closed.into());
    }
    let sent = handler.send_request(cx, body).await;
    let state = HandlerState { delivery: state.delivery, delivered: Some(mark.at), until: None, waiting: None, ..state };
    let until = matches!(sent, Sent::Returned(Payload::Other)).then(|| cx.clock.now() + wait(r, cx, SHORT_POLL));
    let answers_within = if matches!(sent, Sent::Unknown) { answers_within } else { None };
    match sent {
        Sent::Returned(Payload::Answered(answer)) => match response::put_answer(cx.bucket, key, &etag, &mark, answer).await {
            Some(answer) => conclude(r, cx, state, answer),
            None => poll(r, cx, state, state.delivered),
        },
        Sent::Returned(_) | Sent::Unknown => match response::find(cx.bucket, key).await {
            Ok(Some(ResponseObject { answer: Some(answer), .. })) => conclude(r, cx, state, answer),
            _ => poll(r, cx, HandlerState { until, answers_within, ..state }, state.delivered),
        },
        Sent::Refused(error) => {
            response::remove_mark(cx.bucket, key, &etag).await;
            // A throttle says nothing about the handler: the account has no free place for it, so it waits like any delete.
            if error.fence_closed || error.is(THROTTLES) {
                return Err(error.into());
            }
            let now = cx.clock.now();
            let since = state.refused.unwrap_or(now);
            let max_wait = if error.is(send::NOT_READY) { wait(r, cx, READINESS) } else { REFUSALS };
            if now - since >= max_wait {
                return Err(did_not_complete(Some(&error.code)));
            }
            tracing::warn!(resource = %r.logical_id, code = %error.code, "the handler could not be invoked yet");
            let state = HandlerState { delivered: None, refused: Some(since), ..state };
            let asked = state.in_progress(Duration::from_secs(5), "the handler could not be invoked: Ebb tries again");
            asked.map(|progress| progress.after_error(Reason::aws(&error.code), cx.clock.now()))
        }
    }
}

/// A time limit as `resourceTimeout` lengthens it.
fn wait(r: &Resource, cx: &Cx<'_>, own: Duration) -> Duration {
    cx.run.options.resource_timeout.wait(&r.resource_type, own)
}

/// Returns the error that skips the resource because the request to its handler did not complete. `code` is AWS's error, if any.
fn did_not_complete(code: Option<&str>) -> ProviderError {
    let code = code.filter(|code| !code.is_empty()).map(|code| format!(" ({code})")).unwrap_or_default();
    ProviderError::Skip { reason: Code::HandlerDidNotComplete, message: format!("{DID_NOT_COMPLETE}{code}") }
}

/// How long CloudFormation would wait for the handler's answer, if the template says so.
fn service_timeout(r: &Resource) -> Option<Duration> {
    Some(Duration::from_secs(integer(r, "ServiceTimeout")?.try_into().ok()?)).filter(|timeout| !timeout.is_zero())
}

/// Polls again later: 2 seconds after the invocation, then half as long again each time, at most 30 seconds.
/// Skips the resource once the time for an answer is over.
fn poll(r: &Resource, cx: &Cx<'_>, state: HandlerState, delivered: Option<Instant>) -> DeleteResult {
    let now = cx.clock.now();
    let delivered = delivered.unwrap_or(now);
    let last = delivered + wait(r, cx, URL_LIFETIME);
    let service_timeout = service_timeout(r);
    let ended = service_timeout.or(state.answers_within).map(|within| delivered + wait(r, cx, within + SHORT_POLL));
    let until = [state.until, ended].into_iter().flatten().fold(last, Instant::min);
    let left = until - now;
    if left.is_zero() {
        let message = match service_timeout {
            Some(_) if ended == Some(until) => SERVICE_TIMEOUT_OVER,
            None if ended.is_some() => NO_RETURN_VALUE,
            _ => return Err(did_not_complete(None)),
        };
        return Err(ProviderError::Skip { reason: Code::HandlerDidNotComplete, message: message.into() });
    }
    let more = if state.until.is_some() { Duration::ZERO } else { (now - delivered) / 2 };
    let wait = (Duration::from_secs(2) + more).min(Duration::from_secs(30));
    let state = HandlerState { delivered: Some(delivered), ..state };
    state.in_progress(wait.min(left), "Ebb waits for the handler's answer")
}

/// Turns the handler's answer into the result for the resource, or asks for another invocation after a failure that passes.
/// The handler's reason is untrusted, so Ebb only logs it, shortened and printable.
fn conclude(r: &Resource, cx: &Cx<'_>, state: HandlerState, answer: HandlerAnswer) -> DeleteResult {
    match answer {
        HandlerAnswer::Success => Ok(Progress::DELETED),
        HandlerAnswer::Incomplete => Err(did_not_complete(None)),
        HandlerAnswer::Failed { reason, passing } => {
            let reason = text::display(&reason);
            tracing::warn!(stack = %r.stack, run = %cx.run.run_id, resource = %r.logical_id, reason, "the handler reported FAILED");
            let delivery = state.delivery + 1;
            if delivery < DELIVERIES
                && let Some(cause) = passing
            {
                let state = HandlerState { delivery, ..HandlerState::default() };
                let wait = cause.wait(delivery);
                let asked =
                    state.in_progress(wait, "the handler's permissions or functions were not ready yet: Ebb invokes it again");
                return asked.map(|progress| progress.after_error(Code::HandlerFailed, cx.clock.now()));
            }
            Err(ProviderError::Skip { reason: Code::HandlerFailed, message: HANDLER_FAILED.into() })
        }
    }
}
