//! The handler of a custom resource: the function or topic in `ServiceToken`, in the region of that ARN.

use std::sync::Arc;
use std::time::Duration;

use aws_sdk_lambda::types::{FunctionConfiguration, LastUpdateStatus, State};
use ebb_model::cdkd::service_token;

use super::{HandlerState, READINESS, send};
use crate::prelude::*;

const GONE: &str = "its handler does not exist any more, so no one can tell whether what it created is deleted";
const SWITCHED_OFF: &str = "the reserved concurrency of its handler is 0, so Lambda throttles every invocation. Remove that setting \
                            from the function, or name the resource in retainResources";
const NOT_FOUND: &[&str] = &["ResourceNotFoundException"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Handler<'a> {
    /// Whether it is an SNS topic. If not, it is a Lambda function.
    is_topic: bool,
    pub(super) token: &'a str,
    /// The region in the token. `None` means the stack's region.
    pub(super) region: Option<&'a str>,
}

#[expect(clippy::large_enum_variant, reason = "it is returned once and never stored")]
pub(super) enum Readiness {
    /// Ebb can invoke the handler now. If it has not answered after `answers_within`, it never will.
    Ready { answers_within: Option<Duration>, log_group: Option<String> },
    /// Ebb does not invoke the handler in this call.
    Instead(Progress),
}

impl<'a> Handler<'a> {
    /// Reads the handler from the recorded `ServiceToken`.
    /// A bad token is a final error, and one that Ebb cannot read skips the resource.
    pub(super) fn from_resource(r: &'a Resource) -> Result<Self> {
        let token = service_token::read(&r.properties).map_err(|(reason, why)| match reason {
            Code::BadServiceToken => ProviderError::refuse(reason, why),
            _ => ProviderError::Skip { reason, message: format!("{why} — Delete handler not invoked") },
        })?;
        let is_topic = ebb_model::Arn::parse(token).is_some_and(|arn| arn.service == "sns");
        Ok(Handler { is_topic, token, region: service_token::region(token) })
    }

    /// Returns the clients of the handler's region.
    pub(super) fn clients(&self, cx: &Cx<'_>) -> Arc<Clients> {
        cx.aws.in_region(self.region.unwrap_or(cx.aws.region()))
    }

    /// Refuses a request that is larger than the handler takes: 256 KB for a topic, or 6 MB for a function.
    pub(super) fn check_size(&self, bytes: usize) -> Result<()> {
        let (limit, name) = if self.is_topic { (256 << 10, "256 KB of a message") } else { (6 << 20, "6 MB of an invocation") };
        if bytes <= limit {
            return Ok(());
        }
        let message = format!("the request to the handler is larger than the {name}: Ebb did not send it");
        Err(ProviderError::refuse(Code::RequestTooLarge, message))
    }

    /// Reads whether Ebb can invoke the handler now. A topic is always ready, and a helper of CDK whose function is gone counts
    /// as deleted. If the function does not exist, the record stays, because what the handler created may still be there. cdkd
    /// would remove the record. If the function is not ready, Ebb waits. A function whose state cannot be read counts as ready.
    pub(super) async fn readiness(&self, r: &Resource, cx: &Cx<'_>, state: HandlerState) -> Result<Readiness> {
        if self.is_topic {
            return Ok(Readiness::Ready { answers_within: None, log_group: None });
        }
        let Ok(found) = self.clients(cx).lambda().get_function().function_name(self.token).send().await.ignore(NOT_FOUND) else {
            return Ok(Readiness::Ready { answers_within: None, log_group: None });
        };
        let Some(found) = found else {
            return match ebb_catalog::is_cdk_helper(&r.resource_type) {
                true => {
                    Ok(Readiness::Instead(Progress::deleted_with("its handler does not exist any more, and it owned nothing")))
                }
                false => Err(ProviderError::Skip { reason: Code::HandlerGone, message: GONE.into() }),
            };
        };
        // https://docs.aws.amazon.com/lambda/latest/dg/configuration-concurrency.html
        if found.concurrency().and_then(|concurrency| concurrency.reserved_concurrent_executions()) == Some(0) {
            return Err(ProviderError::Skip { reason: Code::HandlerDidNotComplete, message: SWITCHED_OFF.into() });
        }
        let configuration = found.configuration();
        let ready = configuration.and_then(|c| c.state()) != Some(&State::Pending)
            && configuration.and_then(|c| c.last_update_status()) != Some(&LastUpdateStatus::InProgress);
        let now = cx.clock.now();
        let since = state.waiting.unwrap_or(now);
        if ready || now - since >= super::wait(r, cx, READINESS) {
            let log_group = configuration.and_then(|function| function.logging_config()?.log_group.clone());
            return Ok(Readiness::Ready { log_group, answers_within: configuration.and_then(answers_within) });
        }
        HandlerState { waiting: Some(since), ..state }
            .in_progress(Duration::from_secs(3), "the handler's function is being updated")
            .map(Readiness::Instead)
    }

    /// Where the function writes its log, for people. `None` for a topic, whose subscribers Ebb does not know.
    /// <https://docs.aws.amazon.com/lambda/latest/api/API_LoggingConfig.html>
    pub(super) fn log_group(&self, configured: Option<String>, cx: &Cx<'_>) -> Option<String> {
        let qualified = self.token.split_once(":function:").map_or(self.token, |(_, name)| name);
        let name = configured.unwrap_or_else(|| format!("/aws/lambda/{}", qualified.split(':').next().unwrap_or(qualified)));
        let region = self.region.filter(|region| *region != cx.aws.region()).map(|region| format!(" in {region}"));
        (!self.is_topic).then(|| name + &region.unwrap_or_default())
    }

    /// Invokes the handler once, without retries.
    pub(super) async fn send_request(&self, cx: &Cx<'_>, body: String) -> send::Sent {
        let aws = self.clients(cx);
        if self.is_topic { send::publish(&aws, self.token, body).await } else { send::invoke(&aws, self.token, body).await }
    }
}

/// How long a function can take to answer: until its timeout. `None` if something else may answer later, as the state machine of
/// CDK's provider framework does.
fn answers_within(function: &FunctionConfiguration) -> Option<Duration> {
    let may_hand_over = function.environment().is_some_and(|environment| {
        environment.error().is_some() || environment.variables().is_some_and(|all| all.contains_key("WAITER_STATE_MACHINE_ARN"))
    });
    if may_hand_over {
        return None;
    }
    let seconds = function.timeout()?;
    Some(Duration::from_secs(seconds.try_into().ok()?))
}
