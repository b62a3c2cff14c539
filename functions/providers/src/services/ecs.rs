//! Elastic Container Service: clusters, services, task definitions. AWS still describes a deleted cluster and a deregistered
//! task definition as INACTIVE.

mod capacity;
pub(super) mod service;
mod workloads;

use futures::future::join4;

use super::left_behind::by_ecs_cluster;
use crate::blockers::Asker;
use crate::blockers::holders::{awaited, or_unlisted};
use crate::prelude::*;

/// Deletes a cluster. If services or tasks block it, Ebb first stops the tasks that it may stop. The error names the rest.
pub(crate) async fn cluster(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    name_of(r, "cluster/", cx)?;
    let cluster = r.physical_id.as_str();
    let answer = match cx.aws.ecs().delete_cluster().cluster(cluster).send().await.map_err(CallError::from) {
        Ok(answer) => answer,
        Err(call) if is_in_use(&call, cx.known) => {
            if call.is(&["ClusterContainsServicesException", "ClusterContainsTasksException"])
                && let Some(progress) = crate::blockers::clear(r, cx).await?
            {
                return Ok(progress);
            }
            let found = or_unlisted(contents(cluster, &call, r, cx).await, cx)?;
            return Err(crate::blockers::in_use(call, &found).into());
        }
        Err(call) => return Err(call.into()),
    };
    // AWS first deletes the cluster's capacity providers.
    if answer.cluster().and_then(|c| c.status()) == Some("DEPROVISIONING") {
        return Ok(Progress::in_progress(Duration::from_secs(5), "the cluster is DEPROVISIONING"));
    }
    Ok(Progress::DELETED)
}

/// Says whether the cluster exists and is not `INACTIVE`.
pub(super) async fn has_cluster(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let found = cx.aws.ecs().describe_clusters().clusters(name).send().await?;
    Ok(found.clusters().iter().any(|cluster| cluster.status() != Some("INACTIVE")))
}

/// Returns the cluster's services and tasks and, in the check, its container instances, capacity providers and namespace.
/// A delete learns from AWS's refusal whether the cluster's capacity blocks it, and asks for that only then.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if cx.asker == Asker::Delete {
        return workloads::blockers(r, cx).await;
    }
    name_of(r, "cluster/", cx)?;
    let (running, instances, providers, namespace) =
        join4(workloads::blockers(r, cx), capacity::instances(r, cx), capacity::providers(r, cx), by_ecs_cluster(r, cx)).await;
    let mut found = running?;
    found.extend(or_unlisted(instances, cx)?);
    found.extend(or_unlisted(providers, cx)?);
    found.extend(or_unlisted(namespace, cx)?);
    Ok(found)
}

/// Lists what AWS's refusal is about: the cluster's services, tasks, container instances or capacity providers.
/// Its services and tasks are ending, or Ebb could not tell whose they are.
async fn contents<'a>(cluster: &str, refusal: &CallError, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let ecs = cx.aws.ecs();
    let (what, found) = match refusal.code.as_str() {
        "ClusterContainsServicesException" => ("service", ecs.list_services().cluster(cluster).send().await?.service_arns),
        "ClusterContainsTasksException" => ("task", ecs.list_tasks().cluster(cluster).send().await?.task_arns),
        "ClusterContainsContainerInstancesException" => return capacity::instances(r, cx).await,
        _ => return capacity::providers(r, cx).await,
    };
    Ok(found.iter().flatten().map(|arn| awaited(format!("{} ({what})", last_part(arn)))).collect())
}

/// The name at the end of an ARN, or the name itself.
fn last_part(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}

/// Deregisters a revision of a task definition, and skips an id without one. As in CloudFormation, the task definition becomes
/// INACTIVE, because tasks may still use it. Without a revision, the call would address another revision than the recorded one.
pub(crate) async fn task_definition(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let revision = name_of(r, "task-definition/", cx)?.rsplit_once(':').map(|(_, revision)| revision);
    check_id(revision.is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit())), "family:revision")?;
    cx.aws.ecs().deregister_task_definition().task_definition(&r.physical_id).send().await.deleted()
}

#[cfg(test)]
mod tests;
