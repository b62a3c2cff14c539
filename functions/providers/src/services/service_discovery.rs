//! Cloud Map: namespaces and services. An operation deletes a namespace, and Ebb polls it. ECS removes its own services and
//! instances some minutes after the delete of the ECS service.

pub(super) mod blockers;
pub(super) mod namespace;

use crate::prelude::*;

/// Deletes a service of Cloud Map. If it is in use, Ebb awaits or deregisters its instances.
pub(crate) async fn service(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = name_of(r, "service/", cx)?;
    let answer = cx.aws.servicediscovery().delete_service().id(id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    crate::blockers::after_refusal(call, r, cx).await
}

/// Reads when the service was created. The role of an older version may not ask, and then proves nothing.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.servicediscovery().get_service().id(name_of(r, "service/", cx)?).send().await;
    let service = contents::unless_denied(found.map_err(Into::into), cx)?.and_then(|found| found.service);
    Ok(Current::created(service.and_then(|service| instant(&service.create_date?))))
}

#[cfg(test)]
mod tests;
