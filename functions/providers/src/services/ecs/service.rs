//! ECS services. After an accepted delete, a service drains for minutes. Until then it uses network interfaces, targets and
//! its cluster, so Ebb polls until it is INACTIVE.

use super::last_part;
use crate::classify::matches;
use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(15);

/// An earlier delete was accepted: the service is DRAINING or INACTIVE, and only DescribeServices tells which.
const NOT_ACTIVE: &[&str] = &["ServiceNotActiveException"];

/// Deletes a service, and polls until it has drained.
pub(crate) async fn service(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let at = ServiceAddress::from_resource(r, cx)?;
    let deleted = delete_and_poll(delete(&at, cx), delete_state(&at, cx), cx).await?;
    Ok(deleted.unwrap_or(cx.requested(CALLBACK_DELAY, "the service is DRAINING")))
}

/// Reads when the service was created, unless it is `INACTIVE`.
/// The ARN of a service only contains its name, which another service can get after its delete.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let at = ServiceAddress::from_resource(r, cx)?;
    let answer = cx.aws.ecs().describe_services().cluster(at.cluster).services(at.service).send().await?;
    let found = answer.services().iter().find(|s| s.service_name() == Some(last_part(at.service)));
    let found = found.filter(|s| s.status() != Some("INACTIVE"));
    Ok(Current::created(found.and_then(|s| s.created_at()).and_then(instant)))
}

/// A service and its cluster. Without a cluster, ECS searches the cluster `default`, and its not-found error would hide a
/// service that still exists.
struct ServiceAddress<'r> {
    service: &'r str,
    cluster: &'r str,
}

impl<'r> ServiceAddress<'r> {
    /// Reads the service and its cluster from the record.
    /// Fails if the cluster is unknown, or the id and the properties name different ones.
    fn from_resource(r: &'r Resource, cx: &Cx<'_>) -> Result<Self> {
        let malformed = || ProviderError::unreadable_id("a service's ARN or name, alone or with its cluster");
        let (service, recorded) = match unmasked_id(r)?.split('|').collect::<Vec<_>>()[..] {
            [service] => (service, None),
            [a, b] if a.contains(":service/") || b.contains(":cluster/") => (a, Some(b)),
            [a, b] if b.contains(":service/") || a.contains(":cluster/") => (b, Some(a)),
            _ => return Err(malformed()),
        };
        same_region(service, cx)?;
        let path = match Arn::parse(service) {
            Some(arn) => arn.resource.strip_prefix("service/").ok_or_else(malformed)?,
            None => service,
        };
        if path.is_empty() || path.ends_with('/') || recorded == Some("") {
            return Err(malformed());
        }
        let recorded = recorded.or(path.split_once('/').map(|(cluster, _)| cluster));
        let cluster = match (r.address("Cluster"), recorded) {
            // The id and the properties name different clusters. A not-found error from the wrong one would hide the service.
            (Ok(Some(cluster)), Some(recorded)) if last_part(cluster) != last_part(recorded) => return Err(malformed()),
            (Ok(Some(cluster)), _) | (_, Some(cluster)) => cluster,
            (Err(masked), None) => return Err(masked.into()),
            (Ok(None), None) => return Err(ProviderError::missing("Cluster")),
        };
        same_region(cluster, cx)?;
        Ok(ServiceAddress { service, cluster })
    }
}

/// Scales the service to zero and deletes it, and says whether it was active.
/// The delete is forced, because scaling may raise the task count again.
async fn delete(at: &ServiceAddress<'_>, cx: &Cx<'_>) -> Result<bool> {
    cx.fence.check().await?;
    let ecs = cx.aws.ecs();
    let update = ecs.update_service().cluster(at.cluster).service(at.service).desired_count(0);
    match update.send().await.map_err(CallError::from) {
        Ok(_) => {}
        Err(call) if call.is(NOT_ACTIVE) => return Ok(false),
        // A DAEMON service has no desired count.
        Err(call) if matches(&call, "InvalidParameterException~daemon") => {}
        Err(call) => return Err(call.into()),
    }
    cx.fence.check().await?;
    let delete = ecs.delete_service().cluster(at.cluster).service(at.service).force(true);
    Ok(delete.send().await.ignore(NOT_ACTIVE)?.is_some())
}

/// Reads whether the service is deleted, is draining or still exists. In a missing cluster, it counts as deleted.
async fn delete_state(at: &ServiceAddress<'_>, cx: &Cx<'_>) -> Result<DeleteState> {
    let call = cx.aws.ecs().describe_services().cluster(at.cluster).services(at.service);
    let Some(answer) = call.send().await.ignore(&["ClusterNotFoundException"])? else { return Ok(DeleteState::Deleted) };
    let ours = answer.services().iter().find(|s| s.service_name() == Some(last_part(at.service)));
    let missing = || answer.failures().iter().any(|f| f.reason() == Some("MISSING"));
    Ok(match ours.and_then(|s| s.status()) {
        Some("INACTIVE") => DeleteState::Deleted,
        Some("DRAINING") => DeleteState::Deleting,
        None if missing() => DeleteState::Deleted,
        _ => DeleteState::Exists,
    })
}
