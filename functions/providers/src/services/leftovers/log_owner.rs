//! Whether a resource exists that writes to a log group.

use aws_sdk_lambda::types::FunctionVersion;
use ebb_model::log_groups::LogOwner;

use crate::prelude::*;

const GONE: &[&str] = &["NotFoundException", "ResourceNotFoundException"];
/// RDS calls a name that none of its resources can have an invalid value.
#[cfg(feature = "all-services")]
const NOT_IN_RDS: &[&str] =
    &["DBClusterNotFoundFault", "DBInstanceNotFound", "DBInstanceNotFoundFault", "DBProxyNotFoundFault", "InvalidParameterValue"];

/// Names a resource that exists and writes to the log group, or returns `None` if it finds none. That is the owner that the
/// group's name implies or, only if the request confirms the group, a function that is configured for it.
pub(super) async fn existing(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let name = any_name_of(r, "log-group:", cx)?.trim_end_matches(":*");
    if let Some(owner) = LogOwner::from_group_name(name)
        && exists(owner, cx).await.map_err(ProviderError::about_another_resource)?
    {
        return Ok(Some(format!("it is the log group of {owner}, which exists")));
    }
    // A shared group is deleted only if it is confirmed. So a sweep never reads all functions for each of its groups.
    if !cx.run.confirms(r) {
        return Ok(None);
    }
    let function = function_that_names(name, cx).await.map_err(ProviderError::about_another_resource)?;
    Ok(function.map(|function| format!("the function {function} exists, and writes to it")))
}

/// A function whose `LoggingConfig` has the group. Each version of a function has its own.
async fn function_that_names(group: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let mut pages = cx.aws.lambda().list_functions().function_version(FunctionVersion::All).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        let mut functions = page.functions().iter();
        if let Some(found) = functions.find(|function| function.logging_config().and_then(|logs| logs.log_group()) == Some(group))
        {
            return Ok(Some(found.function_name().unwrap_or("without a name").to_owned()));
        }
        if page.next_marker().is_some() && !cx.has_time() {
            return Err(ProviderError::refuse(Code::NotChecked, "the region has more functions than Ebb can read in one call"));
        }
    }
    Ok(None)
}

/// Asks the owner's service whether the resource that a log group is named after exists.
async fn exists(owner: LogOwner<'_>, cx: &Cx<'_>) -> Result<bool> {
    let aws = cx.aws;
    Ok(match owner {
        LogOwner::Function(name) => aws.lambda().get_function().function_name(name).send().await.ignore(GONE)?.is_some(),
        #[cfg(feature = "all-services")]
        LogOwner::Project(name) => !aws.codebuild().batch_get_projects().names(name).send().await?.projects().is_empty(),
        #[cfg(feature = "all-services")]
        LogOwner::RestStage { api, stage } => {
            aws.apigateway().get_stage().rest_api_id(api).stage_name(stage).send().await.ignore(GONE)?.is_some()
        }
        #[cfg(feature = "all-services")]
        LogOwner::WebSocketStage { api, stage } => {
            aws.apigatewayv2().get_stage().api_id(api).stage_name(stage).send().await.ignore(GONE)?.is_some()
        }
        #[cfg(feature = "all-services")]
        LogOwner::AppSyncApi(api) => {
            aws.appsync().get_graphql_api().api_id(api).send().await.ignore(GONE)?.is_some()
                || aws.appsync().get_api().api_id(api).send().await.ignore(GONE)?.is_some()
        }
        #[cfg(feature = "all-services")]
        LogOwner::EcsCluster(name) => crate::services::ecs::has_cluster(name, cx).await?,
        // The API of RDS also knows the clusters of DocumentDB and Neptune.
        #[cfg(feature = "all-services")]
        LogOwner::DbCluster { name, .. } => {
            let found = aws.rds().describe_db_clusters().db_cluster_identifier(name).send().await.ignore(NOT_IN_RDS)?;
            found.is_some_and(|found| !found.db_clusters().is_empty())
        }
        #[cfg(feature = "all-services")]
        LogOwner::DbInstance(name) => {
            let found = aws.rds().describe_db_instances().db_instance_identifier(name).send().await.ignore(NOT_IN_RDS)?;
            found.is_some_and(|found| !found.db_instances().is_empty())
        }
        #[cfg(feature = "all-services")]
        LogOwner::DbProxy(name) => {
            let found = aws.rds().describe_db_proxies().db_proxy_name(name).send().await.ignore(NOT_IN_RDS)?;
            found.is_some_and(|found| !found.db_proxies().is_empty())
        }
        LogOwner::EksCluster(name) | LogOwner::Airflow(name) => {
            let resource_type = owner.row().resource_type;
            let get = aws.cloudcontrol().get_resource().type_name(&resource_type).identifier(name);
            cx.with_delete_role(&resource_type, |role| get.clone().set_role_arn(role).send()).await.ignore(GONE)?.is_some()
        }
        #[cfg(not(feature = "all-services"))]
        _ => return Err(ProviderError::refuse(Code::NoProvider, "this build of Ebb cannot ask for the owner of this log group")),
    })
}
