//! The role with which API Gateway writes logs. It is one setting for all REST APIs and WebSocket APIs of the account and region.
//! <https://docs.aws.amazon.com/apigateway/latest/developerguide/set-up-logging.html>

use aws_sdk_apigateway::types::{Op, PatchOperation};
use aws_sdk_apigatewayv2::types::ProtocolType;

use crate::blockers::can_pass;
use crate::blockers::holders::departs;
use crate::prelude::*;

/// The longest page that API Gateway allows.
const PAGE: i32 = 500;

/// Clears the setting only while it has the role that this stack set.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if !is_in_force(r, cx).await? {
        return Ok(Progress::AlreadyGone);
    }
    let clear = PatchOperation::builder().op(Op::Replace).path("/cloudwatchRoleArn").value("").build();
    cx.aws.apigateway().update_account().patch_operations(clear).send().await.deleted()
}

/// Says whether the account's setting still has the recorded role. It is `false` if no role is recorded.
async fn is_in_force(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let Some(role) = optional(r, "CloudWatchRoleArn")? else { return Ok(false) };
    Ok(cx.aws.apigateway().get_account().send().await?.cloudwatch_role_arn() == Some(role))
}

/// Says whether the account's setting names the role with this name.
pub(crate) async fn names_role(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let account = cx.aws.apigateway().get_account().send().await.about_another_resource()?;
    Ok(account.cloudwatch_role_arn().is_some_and(|arn| arn.rsplit('/').next() == Some(name)))
}

/// An API that outlives the run, if the setting is in force. Any API counts, because none can switch its logs on without the setting.
pub(crate) async fn other_apis<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if !is_in_force(r, cx).await? {
        return Ok(Vec::new());
    }
    let user = match lasting_api(cx).await {
        Ok(None) => return Ok(Vec::new()),
        Ok(Some(api)) => api,
        Err(error) if can_pass(&error, cx) => return Err(error),
        Err(_) => "an API that Ebb could not list".to_owned(),
    };
    let why = format!("{user} may need it to write its logs");
    Ok(vec![FoundBlocker::new(Class::Relying, user).explained(why)])
}

/// Names the first REST or WebSocket API of the region that neither the run nor a stack of `goesWith` deletes, if there is one.
async fn lasting_api(cx: &Cx<'_>) -> Result<Option<String>> {
    let rest_apis = cx.aws.apigateway().get_rest_apis().limit(PAGE).into_paginator().items().send().try_collect().await?;
    for id in rest_apis.iter().filter_map(|api| api.id()) {
        if !departs("AWS::ApiGateway::RestApi", id, cx).await? {
            return Ok(Some(format!("the REST API {id}")));
        }
    }
    let mut next_token = None;
    loop {
        let page = cx.aws.apigatewayv2().get_apis().set_next_token(next_token).send().await?;
        let sockets = page.items().iter().filter(|api| api.protocol_type() == Some(&ProtocolType::Websocket));
        for id in sockets.filter_map(|api| api.api_id()) {
            if !departs("AWS::ApiGatewayV2::Api", id, cx).await? {
                return Ok(Some(format!("the WebSocket API {id}")));
            }
        }
        next_token = page.next_token;
        if next_token.is_none() {
            return Ok(None);
        }
    }
}
