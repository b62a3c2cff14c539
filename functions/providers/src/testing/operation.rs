//! Tells the scripted AWS which operation a request is: the REST protocols do not name it.

use aws_smithy_runtime_api::box_error::BoxError;
use aws_smithy_runtime_api::client::interceptors::Intercept;
use aws_smithy_runtime_api::client::interceptors::context::BeforeTransmitInterceptorContextMut;
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, Metadata};
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use aws_smithy_types::config_bag::ConfigBag;

const HEADER: &str = "x-operation";

/// Part of every client's configuration in tests.
#[derive(Debug)]
pub(crate) struct NameOperation;

impl Intercept for NameOperation {
    fn name(&self) -> &'static str {
        "NameOperation"
    }

    fn modify_before_transmit(
        &self,
        context: &mut BeforeTransmitInterceptorContextMut<'_>,
        _components: &RuntimeComponents,
        cfg: &mut ConfigBag,
    ) -> Result<(), BoxError> {
        let operation = cfg.load::<Metadata>().ok_or("the call has no operation")?.name().to_owned();
        context.request_mut().headers_mut().insert(HEADER, operation);
        Ok(())
    }
}

pub(super) fn name(request: &HttpRequest) -> &str {
    request.headers().get(HEADER).unwrap_or_default()
}

/// Only the start of the name counts: `DeleteListener` is no list.
pub(super) fn reads(request: &HttpRequest) -> bool {
    ["BatchGet", "Describe", "Get", "Head", "List"].iter().any(|verb| name(request).starts_with(verb))
}
