//! API Gateway, REST APIs. Its control plane has low quotas for the whole account, and an API accepts one change at a time.
//! AWS deletes the parts of an API with the API, so a missing part counts as deleted even if its API is missing.

pub(super) mod account;
pub(super) mod mappings;

use crate::ids::{Parent, child, parts};
use crate::prelude::*;

/// Deletes a REST API. If AWS refuses, Ebb deals with the mappings of custom domains that name it.
pub(crate) async fn rest_api(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let api = physical_id(r, "a REST API id")?;
    mappings::deleted(cx.aws.apigateway().delete_rest_api().rest_api_id(api).send().await, r, cx).await
}

/// Deletes an authorizer of a REST API.
pub(crate) async fn authorizer(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, authorizer) = child(r, "RestApiId", Parent::First)?;
    cx.aws.apigateway().delete_authorizer().rest_api_id(api).authorizer_id(authorizer).send().await.deleted()
}

/// Deletes a deployment of a REST API.
/// In the id of a deployment, Cloud Control puts the deployment before the API. For all other parts the API comes first.
pub(crate) async fn deployment(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, deployment) = child(r, "RestApiId", Parent::Last)?;
    cx.aws.apigateway().delete_deployment().rest_api_id(api).deployment_id(deployment).send().await.deleted()
}

/// Deletes a path of a REST API. AWS also deletes all paths below it and their methods.
pub(crate) async fn resource(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, resource) = child(r, "RestApiId", Parent::First)?;
    cx.aws.apigateway().delete_resource().rest_api_id(api).resource_id(resource).send().await.deleted()
}

/// Deletes a stage of a REST API. If AWS refuses, Ebb deals with the mappings of custom domains that name it.
pub(crate) async fn stage(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, stage) = child(r, "RestApiId", Parent::First)?;
    mappings::deleted(cx.aws.apigateway().delete_stage().rest_api_id(api).stage_name(stage).send().await, r, cx).await
}

/// Deletes a method of a REST API. The id is `restApiId|resourceId|httpMethod`. Otherwise the three recorded properties are used.
pub(crate) async fn method(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let [api, resource, method] =
        parts(physical_id(r, "restApiId|resourceId|httpMethod")?).map_or_else(|| recorded_method(r), Ok)?;
    cx.aws.apigateway().delete_method().rest_api_id(api).resource_id(resource).http_method(method).send().await.deleted()
}

/// Returns the method's API, resource and HTTP method from its recorded properties, or fails if one is missing or unusable.
fn recorded_method(r: &Resource) -> Result<[&str; 3]> {
    match (r.address("RestApiId")?, r.address("ResourceId")?, r.address("HttpMethod")?) {
        (Some(api), Some(resource), Some(method)) if [api, resource, method].into_iter().all(fits_path) => {
            Ok([api, resource, method])
        }
        _ => Err(ProviderError::unreadable_id("restApiId|resourceId|httpMethod")),
    }
}

#[cfg(test)]
mod tests;
