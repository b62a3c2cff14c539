//! Reads the custom domains of the region and their mappings, each at most once for all checks that share their reads.

use std::sync::Arc;

use aws_sdk_apigateway::types::{DomainName, EndpointType};
use aws_smithy_runtime_api::client::interceptors::context::InterceptorContext;
use aws_smithy_runtime_api::client::retries::classifiers::{ClassifyRetry, RetryAction};

use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

/// The path of a mapping without one.
pub(super) const ROOT: &str = "(none)";
pub(super) const GONE: &[&str] = &["NotFoundException"];

#[derive(PartialEq, Eq)]
pub(super) struct Domain {
    pub(super) name: String,
    /// Only a private domain has an ID. Several of them can have the same name.
    pub(super) id: Option<String>,
    pub(super) is_regional: bool,
}

impl Domain {
    /// Converts a domain that AWS has listed, or returns `None` if it has no name.
    fn from_listed(listed: DomainName) -> Option<Self> {
        let is_regional =
            listed.endpoint_configuration().is_some_and(|endpoint| endpoint.types().contains(&EndpointType::Regional));
        Some(Domain { name: listed.domain_name?, id: listed.domain_name_id, is_regional })
    }

    /// A text that no other domain has.
    pub(super) fn key(&self) -> String {
        format!("{}+{}", self.name, self.id.as_deref().unwrap_or_default())
    }

    /// Returns a mapping of this domain. A missing or empty path becomes `ROOT`.
    fn mapping(&self, path: Option<String>, api: Option<String>, stage: Option<String>, address: DomainAddress) -> Mapping {
        let path = path.filter(|path| !path.is_empty()).unwrap_or_else(|| ROOT.into());
        Mapping { domain: self.name.clone(), path, api, stage, address }
    }
}

#[derive(Clone)]
pub(super) struct Mapping {
    pub(super) domain: String,
    pub(super) path: String,
    pub(super) api: Option<String>,
    pub(super) stage: Option<String>,
    pub(super) address: DomainAddress,
}

/// Version 2 of the API knows only regional domains, and version 1 knows no paths with several levels.
#[derive(Clone)]
pub(super) enum DomainAddress {
    Regional { mapping_id: String },
    Other { domain_id: Option<String> },
}

/// The clients for these reads, and the answers that they have got.
pub(super) struct Domains {
    v1: aws_sdk_apigateway::Client,
    v2: aws_sdk_apigatewayv2::Client,
    reads: SharedReads,
}

impl Domains {
    pub(super) fn new(cx: &Cx<'_>) -> Self {
        let v1 = cx.aws.apigateway().config().to_builder().retry_classifier(NotAfterThrottle).build();
        let v2 = cx.aws.apigatewayv2().config().to_builder().retry_classifier(NotAfterThrottle).build();
        let reads = SharedReads::from_context(cx);
        Domains { v1: aws_sdk_apigateway::Client::from_conf(v1), v2: aws_sdk_apigatewayv2::Client::from_conf(v2), reads }
    }

    /// Returns all custom domains of the region, from the shared reads if they have them.
    pub(super) async fn list(&self) -> Result<Arc<Vec<Domain>>> {
        let read = async {
            let listed = self.v1.get_domain_names().into_paginator().page_size(500).items().send().try_collect().await;
            Ok(listed.about_another_resource()?.into_iter().filter_map(Domain::from_listed).collect())
        };
        self.reads.in_turn("the custom domains".to_owned(), read).await
    }

    /// Returns the mappings of a domain, from the shared reads if they have them. A domain that no longer exists has no mappings.
    pub(super) async fn mappings(&self, domain: &Domain) -> Result<Arc<Vec<Mapping>>> {
        let read =
            async { if domain.is_regional { self.regional_mappings(domain).await } else { self.other_mappings(domain).await } };
        // The SDK's futures are large, and each caller up to the check would have a copy on its stack.
        let read = Box::pin(read);
        self.reads.in_turn(format!("the mappings of {}", domain.key()), read).await.map_err(ProviderError::about_another_resource)
    }

    async fn regional_mappings(&self, domain: &Domain) -> Result<Vec<Mapping>> {
        let (mut found, mut token) = (Vec::new(), None);
        loop {
            let page = self.v2.get_api_mappings().domain_name(&domain.name).set_next_token(token).send().await;
            let Some(page) = page.ignore(GONE)? else { return Ok(found) };
            found.extend(page.items.into_iter().flatten().filter_map(|one| {
                let address = DomainAddress::Regional { mapping_id: one.api_mapping_id? };
                Some(domain.mapping(one.api_mapping_key, one.api_id, one.stage, address))
            }));
            token = page.next_token;
            if token.is_none() {
                return Ok(found);
            }
        }
    }

    /// Lists the base path mappings of an edge-optimized or private domain, or none if the domain does not exist.
    async fn other_mappings(&self, domain: &Domain) -> Result<Vec<Mapping>> {
        let list = self.v1.get_base_path_mappings().domain_name(&domain.name).set_domain_name_id(domain.id.clone());
        let items = list.into_paginator().page_size(500).items().send().try_collect().await.ignore(GONE)?;
        let address = || DomainAddress::Other { domain_id: domain.id.clone() };
        Ok(items.into_iter().flatten().map(|one| domain.mapping(one.base_path, one.rest_api_id, one.stage, address())).collect())
    }
}

/// Stops the SDK from repeating a throttled read. One search alone uses about the whole quota, so two that both keep trying
/// throttle each other and every deployment in the account. The planner lets a throttled search wait for its turn instead.
#[derive(Debug)]
struct NotAfterThrottle;

impl ClassifyRetry for NotAfterThrottle {
    fn classify_retry(&self, call: &InterceptorContext) -> RetryAction {
        let is_throttled = call.response().is_some_and(|response| response.status().as_u16() == 429);
        if is_throttled { RetryAction::RetryForbidden } else { RetryAction::NoActionIndicated }
    }

    fn name(&self) -> &'static str {
        "NotAfterThrottle"
    }
}
