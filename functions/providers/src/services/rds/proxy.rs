//! Proxies and their endpoints. AWS deletes the endpoints and the target group of a proxy with it.

use aws_sdk_rds::types::{DbProxy, DbProxyEndpoint, DbProxyEndpointStatus, DbProxyStatus};

use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(15);

/// Deletes a proxy, and polls until it is gone.
pub(crate) async fn proxy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(found_proxy) = find(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    if found_proxy.status() != Some(&DbProxyStatus::Deleting) {
        let name = found_proxy.db_proxy_name().unwrap_or(&r.physical_id);
        cx.fence.check().await?;
        cx.aws.rds().delete_db_proxy().db_proxy_name(name).send().await?;
    }
    Ok(cx.requested(CALLBACK_DELAY, "the proxy is being deleted"))
}

/// Reads the proxy's ARN, which has an ID that AWS never uses again, if the record has one to compare it with.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = if r.has_unique_id() { find(r, cx).await? } else { None };
    Ok(Current::identified(r, None, found.as_ref().and_then(DbProxy::db_proxy_arn)))
}

/// Does for an endpoint what [`current`] does for a proxy.
pub(crate) async fn current_endpoint(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = if r.has_unique_id() { find_endpoint(r, cx).await? } else { None };
    Ok(Current::identified(r, None, found.as_ref().and_then(DbProxyEndpoint::db_proxy_endpoint_arn)))
}

/// Finds the proxy by its name. An ARN contains another id, so Ebb searches it in the list of all proxies.
async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Option<DbProxy>> {
    let id = r.physical_id.as_str();
    same_region(id, cx)?;
    let Some(arn) = Arn::parse(id) else {
        let answer = cx.aws.rds().describe_db_proxies().db_proxy_name(id).send().await.ignore(cx.known.gone)?;
        let found = answer.and_then(|a| a.db_proxies).unwrap_or_default();
        return Ok(found.into_iter().find(|p| is_same(p.db_proxy_name(), id)));
    };
    check_id(arn.resource.starts_with("db-proxy:"), "a proxy name or its ARN")?;
    let all = cx.aws.rds().describe_db_proxies().into_paginator().items().send().try_collect().await?;
    Ok(all.into_iter().find(|p| p.db_proxy_arn() == Some(id)))
}

/// Deletes an endpoint of a proxy, and polls until it is gone. Refuses the proxy's default endpoint.
pub(crate) async fn endpoint(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = r.physical_id.as_str();
    let Some(found_proxy) = find_endpoint(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    if found_proxy.status() != Some(&DbProxyEndpointStatus::Deleting) {
        if found_proxy.is_default() == Some(true) {
            return Err(ProviderError::fatal(
                "InvalidDBProxyEndpointStateFault",
                "it is the default endpoint of its proxy: AWS deletes it only together with the proxy",
            ));
        }
        cx.fence.check().await?;
        cx.aws.rds().delete_db_proxy_endpoint().db_proxy_endpoint_name(id).send().await?;
    }
    Ok(cx.requested(CALLBACK_DELAY, "the endpoint is being deleted"))
}

/// Finds the endpoint by its name.
async fn find_endpoint(r: &Resource, cx: &Cx<'_>) -> Result<Option<DbProxyEndpoint>> {
    let call = cx.aws.rds().describe_db_proxy_endpoints().db_proxy_endpoint_name(&r.physical_id);
    let found = call.send().await.ignore(cx.known.gone)?.and_then(|a| a.db_proxy_endpoints).unwrap_or_default();
    Ok(found.into_iter().find(|e| is_same(e.db_proxy_endpoint_name(), &r.physical_id)))
}

const NO_TARGET: &str = "DBProxyTargetNotFoundFault";

/// A target group is part of its proxy, so Ebb only deregisters the targets.
pub(crate) async fn target_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let proxy = required(r, "DBProxyName")?;
    let group = optional(r, "TargetGroupName")?.unwrap_or("default");
    let clusters = targets(r, "DBClusterIdentifiers")?;
    let instances = targets(r, "DBInstanceIdentifiers")?;
    if clusters.is_empty() && instances.is_empty() {
        return Ok(Progress::DELETED);
    }
    let deregister = || cx.aws.rds().deregister_db_proxy_targets().db_proxy_name(proxy).target_group_name(group);
    let all = deregister().set_db_cluster_identifiers(list(&clusters)).set_db_instance_identifiers(list(&instances));
    match all.send().await.map_err(CallError::from) {
        Ok(_) => return Ok(Progress::DELETED),
        // If one target is missing, the call fails for all of them.
        Err(call) if call.is(&[NO_TARGET]) && clusters.len() + instances.len() > 1 => {}
        Err(call) => return Err(call.into()),
    }
    let mut found = false;
    let each = clusters.iter().map(|c| deregister().db_cluster_identifiers(c));
    for one in each.chain(instances.iter().map(|i| deregister().db_instance_identifiers(i))) {
        if !cx.has_time() {
            return Ok(Progress::in_progress(Duration::ZERO, "Ebb is deregistering the targets one by one"));
        }
        cx.fence.check().await?;
        found |= one.send().await.ignore(&[NO_TARGET])?.is_some();
    }
    Ok(Progress::gone(!found))
}

/// Returns the targets as a parameter, or `None` if there are none: AWS treats an empty list as a parameter.
fn list(targets: &[String]) -> Option<Vec<String>> {
    (!targets.is_empty()).then(|| targets.to_vec())
}

/// Returns the identifiers in a recorded list, or none without the list. A masked or unusable one skips the resource.
fn targets(r: &Resource, property: &str) -> Result<Vec<String>> {
    let recorded = match r.properties.get(property) {
        None | Some(Value::Null) => return Ok(Vec::new()),
        Some(Value::Array(targets)) => targets,
        Some(_) => return Err(ProviderError::missing(property)),
    };
    let one = |target: &Value| match target.as_str() {
        Some(id) if is_masked(id) => Err(Masked { property: property.to_owned() }.into()),
        Some(id) if !id.is_empty() => Ok(id.to_owned()),
        _ => Err(ProviderError::missing(property)),
    };
    recorded.iter().map(one).collect()
}
