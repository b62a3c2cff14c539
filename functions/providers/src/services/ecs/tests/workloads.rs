//! Tasks and services in a cluster that the run deletes.

use ebb_model::provider::blockers::Course;
use ebb_model::provider::fingerprint;
use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use super::DELETE_CLUSTER;
use crate::testing::{Bench, Script, in_progress};

const ECS: &str = "arn:aws:ecs:us-east-1:123456789012";

/// The stack has the task definition `job:7` and the service `web`.
fn cluster() -> Bench {
    let mut bench = super::cluster();
    bench.own_workloads = Some(vec![fingerprint("job:7"), fingerprint("web")]);
    bench
}

fn task(id: &str, definition: &str) -> Value {
    json!({
        "taskArn": format!("{ECS}:task/shop/{id}"), "taskDefinitionArn": format!("{ECS}:task-definition/{definition}"),
        "clusterArn": format!("{ECS}:cluster/shop"), "desiredStatus": "RUNNING", "group": "family:job",
    })
}

fn with(mut task: Value, field: &str, value: &str) -> Value {
    task[field] = value.into();
    task
}

/// Adds the lists of a cluster with the stack's service, and perhaps the service `api` with a status.
fn runs(script: Script, api: Option<&str>, tasks: &[Value]) -> Script {
    let services = Vec::from_iter(["web"].into_iter().chain(api.map(|_| "api")).map(|name| format!("{ECS}:service/shop/{name}")));
    let mut script = script.json(&[".ListServices", "shop"], 200, json!({"serviceArns": services}));
    if let Some(status) = api {
        script =
            script.json(&[".DescribeServices", "shop/api"], 200, json!({"services": [{"serviceName": "api", "status": status}]}));
    }
    let arns = Vec::from_iter(tasks.iter().map(|task| &task["taskArn"]));
    let script = script.json(&[".ListTasks", "shop"], 200, json!({"taskArns": arns}));
    if tasks.is_empty() { script } else { script.json(&[".DescribeTasks"], 200, json!({"tasks": tasks})) }
}

/// The same cluster for the check, which also asks for its capacity, at the same time.
fn has(api: Option<&str>, tasks: &[Value]) -> Script {
    let services = ["web"].into_iter().chain(api.map(|_| "api")).map(|name| format!("{ECS}:service/shop/{name}"));
    Script::answers_nothing()
        .answering("ListServices", json!({"serviceArns": services.collect::<Vec<_>>()}))
        .answering("DescribeServices", json!({"services": [{"serviceName": "api", "status": api}]}))
        .answering("ListTasks", json!({"taskArns": tasks.iter().map(|task| &task["taskArn"]).collect::<Vec<_>>()}))
        .answering("DescribeTasks", json!({"tasks": tasks}))
}

fn refused() -> Script {
    Script::new().json_error(DELETE_CLUSTER, "ClusterContainsTasksException", "tasks are active")
}

/// Adds the list with which the message names what Ebb waits for.
fn names_task(script: Script) -> Script {
    script.json(&[".ListTasks"], 200, json!({"taskArns": [format!("{ECS}:task/shop/a1")]}))
}

#[tokio::test]
async fn tasks_of_the_stacks_task_definitions_are_stopped() {
    let elsewhere = with(task("c3", "job:7"), "clusterArn", &format!("{ECS}:cluster/other"));
    let tasks = [task("a1", "job:7"), task("b2", "job:7"), elsewhere, with(task("d4", "job:7"), "group", "service:web")];
    let mut bench = cluster();
    assert_eq!(bench.preflight(&has(None, &tasks)).await, Preflight::Clear);
    let script = runs(refused(), None, &tasks)
        .json_error(&[".StopTask", "shop/a1"], "InvalidParameterException", "The referenced task was not found.")
        .json(&[".StopTask", "shop/b2", "\"cluster\":\"shop\""], 200, json!({}));
    assert_eq!(in_progress(bench.next(script).await).1, "removing task a1 of job:7, task b2 of job:7");
    in_progress(bench.next(names_task(runs(refused(), None, &[]))).await);
    let deleted = bench.next(Script::new().json(DELETE_CLUSTER, 200, json!({}))).await;
    assert_eq!(deleted, Ok(Progress::deleted_with("Ebb first removed task a1 of job:7, task b2 of job:7")));
}

#[tokio::test]
async fn a_foreign_task_or_service_is_named_at_once_and_nothing_is_stopped() {
    for (api, other, named) in [
        (None, Some(task("b2", "report:1")), "task b2 of report:1"),
        (None, Some(task("b2", "job:70")), "task b2 of job:70"),
        (Some("ACTIVE"), None, "service api"),
    ] {
        let tasks = Vec::from_iter([task("a1", "job:7")].into_iter().chain(other));
        let mut bench = cluster();
        (bench.run.options.delete_data, bench.run.options.remove_protection) = (true, true);
        let checked = bench.preflight(&has(api, &tasks)).await;
        assert!(
            matches!(&checked, Preflight::Refuses { reason: Code::NotEmpty, message } if message.contains(named)),
            "{checked:?}"
        );
        let error = bench.next(runs(refused(), api, &tasks)).await.unwrap_err();
        assert_eq!((error.reason.code(), &error.kind), (Some(Code::NotEmpty), &ErrorKind::Fatal));
        assert!(error.message.contains(named), "{}", error.message);
    }
}

#[tokio::test]
async fn a_task_of_another_revision_of_the_stacks_family_is_stopped_with_delete_data() {
    let (mut bench, previous) = (cluster(), [task("a1", "job:6")]);
    bench.inventory.add("AWS::ECS::TaskDefinition", &format!("{ECS}:task-definition/job:7"), Course::Goes);
    let checked = bench.preflight(&has(None, &previous)).await;
    assert!(matches!(checked, Preflight::Refuses { reason: Code::DataGuard, .. }), "{checked:?}");
    assert_eq!(bench.next(runs(refused(), None, &previous)).await.unwrap_err().reason, Code::DataGuard);
    bench.run.options.delete_data = true;
    assert_eq!(bench.preflight(&has(None, &previous)).await, Preflight::Clear);
    in_progress(bench.next(runs(refused(), None, &previous).json(&[".StopTask", "shop/a1"], 200, json!({}))).await);
    let other_family = bench.next(runs(refused(), None, &[task("a1", "job-2:7")])).await;
    assert_eq!(other_family.unwrap_err().reason, Code::NotEmpty);
}

#[tokio::test]
async fn what_is_ending_is_waited_for() {
    let stopping = [with(task("b2", "report:1"), "desiredStatus", "STOPPED")];
    assert_eq!(cluster().preflight(&has(Some("DRAINING"), &stopping)).await, Preflight::Clear);
    in_progress(cluster().next(names_task(runs(refused(), Some("DRAINING"), &stopping))).await);
    let on_instance = [with(task("b2", "report:1"), "launchType", "EC2")];
    assert_eq!(cluster().preflight(&has(None, &on_instance)).await, Preflight::Clear);
}

#[tokio::test]
async fn the_role_of_an_older_release_waits_for_the_tasks() {
    let cannot_describe = |script: Script| {
        let script = script.json(&[".ListServices"], 200, json!({"serviceArns": []}));
        names_task(script).json_error(&[".DescribeTasks"], "AccessDeniedException", "no")
    };
    assert_eq!(
        cluster()
            .preflight(&has(None, &[task("b2", "report:1")]).refusing("DescribeTasks", 400, "AccessDeniedException", "no"))
            .await,
        Preflight::Clear
    );
    let cannot_stop = runs(refused(), None, &[task("a1", "job:7")]).json_error(&[".StopTask"], "AccessDeniedException", "no");
    for script in [cannot_describe(refused()), cannot_stop] {
        assert_eq!(in_progress(cluster().next(names_task(script)).await).1, "in use by a1 (task)");
    }
}

#[tokio::test]
async fn a_fence_that_closes_stops_no_further_task() {
    let mut bench = cluster();
    bench.close_after(1);
    let script = runs(refused(), None, &[task("a1", "job:7"), task("b2", "job:7")]).json(&[".StopTask", "a1"], 200, json!({}));
    assert_eq!(bench.next(script).await.unwrap_err().kind, ErrorKind::FenceClosed);
}
