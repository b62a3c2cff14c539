//! The tasks and services in a cluster. A task that a schedule or a state machine started is in no state, and blocks its cluster.
//! Ebb stops it if it runs one of the stack's task definitions. It changes nothing else in the cluster, and does not wait for it.

use aws_sdk_ecs::types::{LaunchType, Task};
use ebb_model::provider::blockers::Course;
use ebb_model::provider::fingerprint;

use super::last_part;
use crate::classify::matches;
use crate::prelude::*;

/// What runs in the cluster and is not stopping. AWS stops the tasks of a service with it, so they are not listed.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(own) = cx.own_workloads else { return Ok(Vec::new()) };
    name_of(r, "cluster/", cx)?;
    let (ecs, cluster, mut found) = (cx.aws.ecs(), r.physical_id.as_str(), Vec::new());
    let is_own = |arn: &str| own.contains(&fingerprint(arn));
    let mut services = ecs.list_services().cluster(cluster).into_paginator().page_size(100).items().send().try_collect().await?;
    services.retain(|arn| !is_own(arn));
    for some in services.chunks(10) {
        let described = ecs.describe_services().cluster(cluster).set_services(Some(some.to_vec())).send().await?;
        for service in described.services().iter().filter(|service| service.status() == Some("ACTIVE")) {
            let name = service.service_name().unwrap_or("unknown");
            let id = service.service_arn().unwrap_or(name);
            let foreign = FoundBlocker::new(Class::Foreign, format!("service {name}"));
            // A service that the stack retains would count as its own, and the cluster would wait for it.
            let is_kept = |recorded: &Recorded| recorded.course == Course::Stays && last_part(&recorded.physical_id) == name;
            let is_kept = cx.inventory.recorded().await?.iter().any(is_kept);
            found.push(if is_kept { foreign } else { foreign.resource("AWS::ECS::Service", id) });
        }
    }
    let tasks = ecs.list_tasks().cluster(cluster).into_paginator().items().send().try_collect().await?;
    for some in tasks.chunks(100) {
        let described = ecs.describe_tasks().cluster(cluster).set_tasks(Some(some.to_vec())).send().await?;
        for task in described.tasks.into_iter().flatten().filter(|task| runs_alone(task, cluster)) {
            let [id, definition] = [task.task_arn(), task.task_definition_arn()].map(|arn| last_part(arn.unwrap_or("unknown")));
            let class = if is_own(definition) { Class::MadeForIt(Needs::Nothing) } else { by_family(definition, cx).await? };
            // A task on an EC2 instance may stop with the stack's instance.
            let may_end = task.launch_type() == Some(&LaunchType::Ec2) && !is_own(definition);
            let before = if may_end { Class::Uncertain } else { class };
            let blocker = FoundBlocker::new(before, format!("task {id} of {definition}")).at_delete(class);
            found.push(blocker.removed_by(stop(cluster, task.task_arn, cx)));
        }
    }
    Ok(found)
}

/// The class of a task whose revision the run does not record. A deployment leaves the tasks of the previous revision running,
/// but a person may have registered that revision, too.
async fn by_family(definition: &str, cx: &Cx<'_>) -> Result<Class> {
    let family = |id: &str| last_part(id).split(':').next().map(str::to_owned);
    let is_related = |recorded: &&Recorded| {
        recorded.resource_type == "AWS::ECS::TaskDefinition" && family(&recorded.physical_id) == family(definition)
    };
    Ok(match cx.inventory.recorded().await?.iter().find(is_related).map(|recorded| recorded.course) {
        Some(Course::Goes | Course::Deleted) => Class::MadeForIt(Needs::DeleteData),
        Some(Course::GoesWithOther | Course::Stays) | None => Class::Foreign,
    })
}

/// Stops a task. One that no longer exists is no error.
async fn stop(cluster: &str, task: Option<String>, cx: &Cx<'_>) -> Result<()> {
    let stop = cx.aws.ecs().stop_task().cluster(cluster).set_task(task).reason("Ebb deletes the cluster");
    match stop.send().await.map_err(CallError::from) {
        Err(call) if !matches(&call, "InvalidParameterException~not found") => Err(call.into()),
        _ => Ok(()),
    }
}

/// Says whether the task is in this cluster, is not stopping, and belongs to no service.
fn runs_alone(task: &Task, cluster: &str) -> bool {
    task.cluster_arn().map(last_part) == Some(last_part(cluster))
        && task.desired_status() != Some("STOPPED")
        && !task.group().is_some_and(|group| group.starts_with("service:"))
}
