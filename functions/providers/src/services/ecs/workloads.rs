//! The tasks and services in a cluster. A task that a schedule or a state machine started is in no state, and keeps its cluster.
//! Ebb stops it if it runs one of the stack's task definitions. It changes nothing else in the cluster, and does not wait for it.

use aws_sdk_ecs::types::{LaunchType, Task};
use ebb_core::base::text;
use ebb_core::ports::provider::fingerprint;

use super::last_part;
use crate::classify::matches;
use crate::prelude::*;

/// In the callback context: this delete has stopped tasks.
const STOPPED: &str = "stoppedTasks";

/// Names what would keep the cluster. A task on an EC2 instance does not count here: it may end with the stack's instance.
pub(crate) async fn preflight(r: &Resource, cx: &Cx<'_>) -> Result<Preflight> {
    let Some(own) = cx.own_workloads else { return Ok(Preflight::Clear) };
    name_of(r, "cluster/", cx)?;
    let Some(found) = contents::unless_denied(Workloads::find(&r.physical_id, own, cx).await, cx)? else {
        return Ok(Preflight::Clear);
    };
    let lasting = found.foreign_tasks.iter().filter(|task| task.launch_type() != Some(&LaunchType::Ec2));
    Ok(refusal(&found.foreign_services, lasting)
        .map_or(Preflight::Clear, |message| Preflight::Refuses { reason: Code::NotEmpty, message }))
}

/// For a cluster that AWS refuses to delete. `None` if Ebb can only wait.
pub(super) async fn clear(cluster: &str, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Some(own) = cx.own_workloads else { return Ok(None) };
    // The role of an older release cannot describe or stop tasks. They may still end by themselves.
    let Some(found) = contents::unless_denied(Workloads::find(cluster, own, cx).await, cx)? else { return Ok(None) };
    // The cluster stays, so its own tasks keep running, too.
    if let Some(message) = refusal(&found.foreign_services, found.foreign_tasks.iter()) {
        return Err(ProviderError::refuse(Code::NotEmpty, message));
    }
    if found.own_tasks.is_empty() {
        return Ok(None);
    }
    for task in found.own_tasks.iter().filter_map(Task::task_arn) {
        cx.fence.check().await?;
        let stop = cx.aws.ecs().stop_task().cluster(cluster).task(task).reason("Ebb deletes the cluster");
        match stop.send().await.map_err(CallError::from) {
            Err(call) if matches(&call, "InvalidParameterException~not found") => {}
            answer => {
                if contents::unless_denied(answer.map_err(ProviderError::from), cx)?.is_none() {
                    return Ok(None);
                }
            }
        }
        if !cx.has_time() {
            break;
        }
    }
    Ok(Some(Progress::in_progress_with(Duration::from_secs(5), "stopping the stack's tasks", json!({ STOPPED: true }))))
}

/// The result of a delete that has succeeded.
pub(super) fn deleted(cx: &Cx<'_>) -> Progress {
    match callback_context::get(cx, STOPPED) {
        Some(_) => Progress::deleted_with("Ebb first stopped tasks of the stack's task definitions"),
        None => Progress::DELETED,
    }
}

/// What runs in a cluster and is not ending. The tasks of a service end with it, so they are not listed.
#[derive(Default)]
struct Workloads {
    foreign_services: Vec<String>,
    foreign_tasks: Vec<Task>,
    own_tasks: Vec<Task>,
}

impl Workloads {
    async fn find(cluster: &str, own: &[String], cx: &Cx<'_>) -> Result<Self> {
        let (ecs, mut found) = (cx.aws.ecs(), Workloads::default());
        let is_own = |arn: &str| own.contains(&fingerprint(arn));
        let mut services =
            ecs.list_services().cluster(cluster).into_paginator().page_size(100).items().send().try_collect().await?;
        services.retain(|arn| !is_own(arn));
        for some in services.chunks(10) {
            let described = ecs.describe_services().cluster(cluster).set_services(Some(some.to_vec())).send().await?;
            let active = described.services().iter().filter(|service| service.status() == Some("ACTIVE"));
            found.foreign_services.extend(active.filter_map(|service| service.service_name.clone()));
        }
        let tasks = ecs.list_tasks().cluster(cluster).into_paginator().items().send().try_collect().await?;
        for some in tasks.chunks(100) {
            let described = ecs.describe_tasks().cluster(cluster).set_tasks(Some(some.to_vec())).send().await?;
            for task in described.tasks.into_iter().flatten().filter(|task| runs_alone(task, cluster)) {
                let list =
                    if task.task_definition_arn().is_some_and(is_own) { &mut found.own_tasks } else { &mut found.foreign_tasks };
                list.push(task);
            }
        }
        Ok(found)
    }
}

fn runs_alone(task: &Task, cluster: &str) -> bool {
    task.cluster_arn().map(last_part) == Some(last_part(cluster))
        && task.desired_status() != Some("STOPPED")
        && !task.group().is_some_and(|group| group.starts_with("service:"))
}

fn refusal<'a>(services: &[String], tasks: impl Iterator<Item = &'a Task>) -> Option<String> {
    let task = |task: &Task| {
        let [id, definition] = [task.task_arn(), task.task_definition_arn()].map(|arn| last_part(arn.unwrap_or("unknown")));
        format!("task {id} of {definition}")
    };
    let names: Vec<String> = services.iter().map(|name| format!("service {name}")).chain(tasks.map(task)).collect();
    let named = text::first(&names, 5, ", ");
    (!names.is_empty()).then(|| format!("the cluster runs what this run does not delete ({named}): stop or delete that first"))
}
