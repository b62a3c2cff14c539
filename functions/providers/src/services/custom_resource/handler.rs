//! The handler of a custom resource: the function or topic in `ServiceToken`, in the region of that ARN.

use std::sync::Arc;

use aws_sdk_lambda::types::{LastUpdateStatus, State};
use ebb_core::service_token;

use super::{HandlerState, READINESS, send};
use crate::prelude::*;

const GONE: &str = "its handler does not exist any more, so no one can tell whether what it created is deleted";
const NOT_FOUND: &[&str] = &["ResourceNotFoundException"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Handler<'a> {
    /// Whether it is an SNS topic. If not, it is a Lambda function.
    is_topic: bool,
    pub(super) token: &'a str,
    /// The region in the token. `None` means the stack's region.
    pub(super) region: Option<&'a str>,
}

impl<'a> Handler<'a> {
    pub(super) fn of(r: &'a Resource) -> Result<Self> {
        let token = service_token::of(&r.properties).map_err(|(reason, why)| match reason {
            Code::BadServiceToken => ProviderError::refuse(reason, why),
            _ => ProviderError::Skip { reason, message: format!("{why} — Delete handler not invoked") },
        })?;
        let is_topic = token.starts_with("arn:aws") && token.split(':').nth(2) == Some("sns");
        Ok(Handler { is_topic, token, region: service_token::region(token) })
    }

    pub(super) fn clients(&self, cx: &Cx<'_>) -> Arc<Clients> {
        cx.aws.in_region(self.region.unwrap_or(cx.aws.region()))
    }

    pub(super) fn check_size(&self, bytes: usize) -> Result<()> {
        let (limit, name) = if self.is_topic { (256 << 10, "256 KB of a message") } else { (6 << 20, "6 MB of an invocation") };
        if bytes <= limit {
            return Ok(());
        }
        let message = format!("the request to the handler is larger than the {name}: Ebb did not send it");
        Err(ProviderError::refuse(Code::RequestTooLarge, message))
    }

    /// If the function does not exist, the record stays, because what the handler created may still be there. cdkd would remove
    /// the record. If the function is not ready, Ebb waits. `None` means that Ebb can invoke it now, also if its state cannot be
    /// read.
    pub(super) async fn readiness(&self, r: &Resource, cx: &Cx<'_>, state: HandlerState) -> Result<Option<Progress>> {
        if self.is_topic {
            return Ok(None);
        }
        let Ok(found) = self.clients(cx).lambda().get_function().function_name(self.token).send().await.ignore(NOT_FOUND) else {
            return Ok(None);
        };
        let Some(found) = found else {
            return match ebb_types::is_cdk_helper(&r.resource_type) {
                true => Ok(Some(Progress::deleted_with("its handler does not exist any more, and it owned nothing"))),
                false => Err(ProviderError::Skip { reason: Code::HandlerGone, message: GONE.into() }),
            };
        };
        let configuration = found.configuration();
        let ready = configuration.and_then(|c| c.state()) != Some(&State::Pending)
            && configuration.and_then(|c| c.last_update_status()) != Some(&LastUpdateStatus::InProgress);
        let now = cx.clock.now();
        let since = state.waiting.unwrap_or(now);
        if ready || now.saturating_sub(since) >= READINESS {
            return Ok(None);
        }
        HandlerState { waiting: Some(since), ..state }
            .in_progress(Duration::from_secs(3), "the handler's function is being updated")
            .map(Some)
    }

    /// Invokes the handler once, without retries.
    pub(super) async fn send_request(&self, cx: &Cx<'_>, body: String) -> send::Sent {
        let aws = self.clients(cx);
        if self.is_topic { send::publish(&aws, self.token, body).await } else { send::invoke(&aws, self.token, body).await }
    }
}
