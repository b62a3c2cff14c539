mod service;
mod workloads;

use ebb_model::{Code, DeleteError, ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, Script, assert_not_addressed, assert_passes};

fn seconds(progress: &Result<Progress, DeleteError>) -> Option<u64> {
    match progress {
        Ok(Progress::InProgress { callback_delay, .. }) => Some(callback_delay.as_secs()),
        _ => None,
    }
}

#[tokio::test]
async fn another_region_is_refused_before_any_call() {
    let other_region = "arn:aws:ecs:eu-west-1:123456789012";
    for (name, kind) in [("AWS::ECS::Cluster", "cluster/shop"), ("AWS::ECS::TaskDefinition", "task-definition/web:7")] {
        assert_not_addressed(Bench::new(name, &format!("{other_region}:{kind}"), json!({})), Code::WrongRegion).await;
    }
}

const DELETE_CLUSTER: &[&str] = &[".DeleteCluster", "\"cluster\":\"shop\""];

fn cluster() -> Bench {
    Bench::new("AWS::ECS::Cluster", "shop", json!({}))
}

#[tokio::test]
async fn one_call_deletes_a_cluster() {
    let inactive = json!({ "cluster": { "clusterName": "shop", "status": "INACTIVE" } });
    let script = Script::new().json(DELETE_CLUSTER, 200, inactive).json_error(DELETE_CLUSTER, "ClusterNotFoundException", "no");
    assert_eq!(cluster().delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(cluster().delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();

    let arn = "arn:aws:ecs:us-east-1:123456789012:cluster/shop";
    let script = Script::new().json(&[".DeleteCluster", arn], 200, json!({}));
    assert_eq!(Bench::new("AWS::ECS::Cluster", arn, json!({})).delete(&script).await, Ok(Progress::DELETED));
    assert_not_addressed(
        Bench::new("AWS::ECS::Cluster", "arn:aws:ecs:us-east-1:1:service/shop", json!({})),
        Code::MalformedPhysicalId,
    )
    .await;
}

#[tokio::test]
async fn a_cluster_is_retried_until_its_capacity_providers_are_deleted() {
    let script = Script::new()
        .json(DELETE_CLUSTER, 200, json!({ "cluster": { "clusterName": "shop", "status": "DEPROVISIONING" } }))
        .json_error(DELETE_CLUSTER, "UpdateInProgressException", "updating")
        .json(DELETE_CLUSTER, 200, json!({ "cluster": { "clusterName": "shop", "status": "INACTIVE" } }));
    let mut bench = cluster();
    assert_eq!(seconds(&bench.delete(&script).await), Some(5));
    assert_eq!(seconds(&bench.delete(&script).await), Some(10));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

// A standalone task is in no plan, so a person must learn which task it is.
#[tokio::test]
async fn the_message_names_what_is_still_in_the_cluster() {
    let arn = |what: &str| format!("arn:aws:ecs:us-east-1:123456789012:{what}");
    for (code, call, answer, named, wait, give_up) in [
        (
            "ClusterContainsServicesException",
            ".ListServices",
            json!({ "serviceArns": [arn("service/shop/web"), arn("service/shop/api")] }),
            "web (service), api (service)",
            10,
            900,
        ),
        ("ClusterContainsTasksException", ".ListTasks", json!({ "taskArns": [arn("task/shop/6a1f")] }), "6a1f (task)", 10, 900),
        (
            "ClusterContainsContainerInstancesException",
            ".ListContainerInstances",
            json!({ "containerInstanceArns": [arn("container-instance/shop/9b2e")] }),
            "9b2e (container instance)",
            15,
            1800,
        ),
        (
            "ClusterContainsCapacityProviderException",
            ".DescribeClusters",
            json!({ "clusters": [{ "clusterName": "shop", "capacityProviders": ["spot"] }], "failures": [] }),
            "spot (capacity provider)",
            10,
            600,
        ),
    ] {
        let failing =
            || Script::new().json_error(DELETE_CLUSTER, code, "still there").json(&[call, "\"shop\""], 200, answer.clone());
        let progress = cluster().delete(&failing()).await;
        let note = format!("in use by {named}");
        assert!(matches!(&progress, Ok(Progress::InProgress { message: n, .. }) if *n == note), "{progress:?}");
        assert_passes(cluster(), failing, wait, give_up).await;
    }
    let script = Script::new().json_error(DELETE_CLUSTER, "ClusterContainsTasksException", "tasks").json_error(
        &[".ListTasks"],
        "AccessDeniedException",
        "no",
    );
    let progress = cluster().delete(&script).await;
    assert!(
        matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if note.contains("could not be listed (AccessDeniedException)"))
    );
}

#[tokio::test]
async fn other_errors_are_final() {
    for (code, kind) in [("InvalidParameterException", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
        let script = Script::new().json_error(DELETE_CLUSTER, code, "no");
        assert_eq!(cluster().delete(&script).await.map_err(|e| e.kind), Err(kind));
    }
}

const REVISION: &str = "arn:aws:ecs:us-east-1:123456789012:task-definition/web:7";
const DEREGISTER: &[&str] = &[".DeregisterTaskDefinition", "web:7\""];

fn task_definition() -> Bench {
    Bench::new("AWS::ECS::TaskDefinition", REVISION, json!({}))
}

#[tokio::test]
async fn a_task_definition_is_deregistered() {
    for id in [REVISION, "web:7"] {
        let script = Script::new().json(DEREGISTER, 200, json!({ "taskDefinition": { "status": "INACTIVE" } }));
        assert_eq!(Bench::new("AWS::ECS::TaskDefinition", id, json!({})).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
    for (id, code) in
        [("web", Code::MalformedPhysicalId), ("web:latest", Code::MalformedPhysicalId), ("***", Code::MaskedAddress)]
    {
        assert_not_addressed(Bench::new("AWS::ECS::TaskDefinition", id, json!({})), code).await;
    }
}

// The API uses ClientException for many errors: only the message says that the task definition is missing.
#[tokio::test]
async fn only_the_message_of_a_client_exception_says_already_deleted() {
    let answer = |code: &'static str, text: &'static str| async move {
        task_definition().delete(&Script::new().json_error(DEREGISTER, code, text)).await
    };
    for (code, text) in [
        ("ClientException", "The task definition does not exist."),
        ("ClientException", "Unable to describe task definition."),
        ("ClientException", "Task definition not found"),
        ("ClientException", "The specified task definition is inactive."),
        ("InvalidParameterException", "Task definition not found"),
    ] {
        assert_eq!(answer(code, text).await, Ok(Progress::AlreadyGone), "{text}");
    }
    for (code, text) in [("ClientException", "bad request"), ("InvalidParameterException", "Invalid identifier")] {
        assert_eq!(answer(code, text).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "{text}");
    }
}
