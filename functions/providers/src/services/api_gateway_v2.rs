//! API Gateway, HTTP and WebSocket APIs. An API accepts one change at a time, and AWS deletes its parts with it.

use super::api_gateway::mappings;
use crate::ids::{Parent, child};
use crate::prelude::*;

/// The API and the id of its part. Composite ids exist in both orders, so the API must be in the recorded properties.
fn part(r: &Resource) -> Result<(&str, &str)> {
    child(r, "ApiId", Parent::Unknown)
}

/// Deletes an HTTP or WebSocket API. If AWS refuses, Ebb deals with the mappings of custom domains that name it.
pub(crate) async fn api(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let api = physical_id(r, "an API id")?;
    mappings::deleted(cx.aws.apigatewayv2().delete_api().api_id(api).send().await, r, cx).await
}

/// Deletes an authorizer of an HTTP or WebSocket API.
pub(crate) async fn authorizer(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, authorizer) = part(r)?;
    cx.aws.apigatewayv2().delete_authorizer().api_id(api).authorizer_id(authorizer).send().await.deleted()
}

/// Deletes an integration of an HTTP or WebSocket API.
pub(crate) async fn integration(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, integration) = part(r)?;
    cx.aws.apigatewayv2().delete_integration().api_id(api).integration_id(integration).send().await.deleted()
}

/// Deletes a route of an HTTP or WebSocket API.
pub(crate) async fn route(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, route) = part(r)?;
    cx.aws.apigatewayv2().delete_route().api_id(api).route_id(route).send().await.deleted()
}

/// Deletes a stage of an HTTP or WebSocket API. If AWS refuses, Ebb deals with the mappings of custom domains that name it.
pub(crate) async fn stage(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (api, stage) = part(r)?;
    mappings::deleted(cx.aws.apigatewayv2().delete_stage().api_id(api).stage_name(stage).send().await, r, cx).await
}

#[cfg(test)]
mod tests;
