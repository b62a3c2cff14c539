//! Cloud Map: namespaces and services. An operation deletes a namespace, and Ebb polls it. ECS removes its own services and
//! instances some minutes after the delete of the ECS service.

pub(super) mod namespace;

use crate::prelude::*;

/// After this time, a registered instance does not belong to an ECS task that is stopping.
const ECS_MAX_WAIT: Duration = Duration::from_secs(300);

/// AWS refuses to delete a service with registered instances. ECS deregisters its own tasks. Ebb deregisters other instances
/// only if the request sets `deleteData`.
pub(crate) async fn service(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = name_of(r, "service/", cx)?;
    let answer = cx.aws.servicediscovery().delete_service().id(id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    let found = instances(id, cx).await;
    if cx.run.options.delete_data && cx.since(cx.started_at) >= ECS_MAX_WAIT {
        for instance in found.iter().flatten() {
            if !cx.has_time() {
                break;
            }
            cx.fence.check().await?;
            let deregister = cx.aws.servicediscovery().deregister_instance().service_id(id).instance_id(instance);
            deregister.send().await.best_effort("deregister an instance")?;
        }
    }
    let names = found.map(|ids| ids.iter().map(|id| format!("{id} (registered instance)")).collect());
    Err(call.in_use_by(named("instances", names)).into())
}

async fn instances(service: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let call = cx.aws.servicediscovery().list_instances().service_id(service);
    let pages = call.into_paginator().send().try_collect().await?;
    Ok(pages.iter().flat_map(|page| page.instances()).filter_map(|i| i.id().map(str::to_owned)).collect())
}

#[cfg(test)]
mod tests;
