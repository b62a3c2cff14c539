use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Code, ErrorKind, Instant, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed, assert_passes};

const DELETE: &[&str] = &[".DeleteNamespace", "\"Id\":\"ns-1\""];
const SERVICES: &[&str] = &[".ListServices", "\"NAMESPACE_ID\"", "\"ns-1\""];

fn describe(operation: &str) -> [String; 2] {
    [".GetOperation".into(), format!("\"OperationId\":\"{operation}\"")]
}

trait Operations: Sized {
    fn operation(self, id: &str, kind: &str, status: &str) -> Self;
}

impl Operations for Script {
    fn operation(self, id: &str, kind: &str, status: &str) -> Self {
        let wants = describe(id);
        let wants: Vec<&str> = wants.iter().map(String::as_str).collect();
        let body = json!({ "Operation": {
            "Id": id, "Type": kind, "Status": status, "ErrorCode": "ACCESS_DENIED", "ErrorMessage": "the hosted zone stays"
        } });
        self.json(&wants, 200, body)
    }
}

fn http() -> Bench {
    Bench::new("AWS::ServiceDiscovery::HttpNamespace", "ns-1", json!({}))
}

fn namespaces() -> [(Bench, u64); 3] {
    [
        (http(), 5),
        (Bench::new("AWS::ServiceDiscovery::PrivateDnsNamespace", "ns-1", json!({})), 15),
        (Bench::new("AWS::ServiceDiscovery::PublicDnsNamespace", "ns-1", json!({})), 15),
    ]
}

fn waits(progress: &Result<Progress, ebb_model::DeleteError>) -> Option<u64> {
    match progress {
        Ok(Progress::InProgress { callback_delay, .. }) => Some(callback_delay.as_secs()),
        _ => None,
    }
}

fn accepted(operation: &str) -> Value {
    json!({ "OperationId": operation })
}

#[tokio::test]
async fn a_namespace_is_deleted_when_its_operation_succeeds() {
    for (mut bench, seconds) in namespaces() {
        let script = Script::new()
            .json(DELETE, 200, accepted("op-1"))
            .operation("op-1", "DELETE_NAMESPACE", "SUBMITTED")
            .operation("op-1", "DELETE_NAMESPACE", "PENDING")
            .operation("op-1", "DELETE_NAMESPACE", "SUCCESS");
        for _ in 0..3 {
            assert_eq!(waits(&bench.delete(&script).await), Some(seconds));
            bench.pass(seconds);
        }
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_namespace_counts_as_deleted() {
    for id in ["ns-1", "arn:aws:servicediscovery:us-east-1:123456789012:namespace/ns-1"] {
        let script = Script::new().json_error(DELETE, "NamespaceNotFound", "no");
        let mut bench = Bench::new("AWS::ServiceDiscovery::HttpNamespace", id, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_failed_operation_is_an_error_with_its_reason() {
    let script = Script::new().json(DELETE, 200, accepted("op-1")).operation("op-1", "DELETE_NAMESPACE", "FAIL");
    let mut bench = http();
    assert_eq!(waits(&bench.delete(&script).await), Some(5));
    let error = bench.delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "ACCESS_DENIED"));
    assert_eq!(error.message, "the hosted zone stays");
}

fn duplicate(operation: Value) -> Script {
    let body = json!({ "__type": "DuplicateRequest", "Message": "in progress", "DuplicateOperationId": operation });
    Script::new().with_headers(DELETE, 400, &body.to_string(), &[("x-amzn-errortype", "DuplicateRequest")])
}

#[tokio::test]
async fn a_running_delete_operation_is_polled() {
    let script = duplicate(json!("op-0")).operation("op-0", "DELETE_NAMESPACE", "SUCCESS");
    let mut bench = http();
    assert_eq!(waits(&bench.delete(&script).await), Some(5));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

// The end of an update does not mean that the namespace is deleted.
#[tokio::test]
async fn the_delete_is_sent_again_after_another_operation() {
    for end in ["SUCCESS", "FAIL"] {
        let script = duplicate(json!("op-0"))
            .operation("op-0", "UPDATE_NAMESPACE", end)
            .json(DELETE, 200, accepted("op-1"))
            .operation("op-1", "DELETE_NAMESPACE", "SUCCESS");
        let mut bench = http();
        assert_eq!(waits(&bench.delete(&script).await), Some(5));
        assert_eq!(waits(&bench.delete(&script).await), Some(5));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn the_delete_is_sent_again_if_aws_forgot_its_operation() {
    let script = Script::new()
        .json(DELETE, 200, accepted("op-1"))
        .json_error(&[".GetOperation"], "OperationNotFound", "no")
        .json_error(DELETE, "NamespaceNotFound", "no");
    let mut bench = http();
    assert_eq!(waits(&bench.delete(&script).await), Some(5));
    assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
    let script = Script::new().json(DELETE, 200, json!({}));
    assert_eq!(waits(&http().delete(&script).await), Some(5), "no operation to poll: the delete is sent again");
}

// ECS Service Connect deletes its own services some minutes after the ECS service, and no plan contains them.
#[tokio::test]
async fn the_message_names_the_services_of_a_namespace() {
    let services = json!({ "Services": [{ "Id": "srv-1", "Name": "web", "Description": format!("Managed by {ECS_SERVICE}") }] });
    for (bench, _) in namespaces() {
        let failing = || {
            Script::new().json_error(DELETE, "ResourceInUse", "Namespace has associated services.").json(
                SERVICES,
                200,
                services.clone(),
            )
        };
        let mut once = http();
        let progress = once.delete(&failing()).await;
        let named = "in use by srv-1 (service web)";
        assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
        assert_passes(bench, failing, 10, 330).await;
    }
    let script = Script::new().json_error(DELETE, "ResourceInUse", "in use").json_error(SERVICES, "AccessDeniedException", "no");
    assert!(
        matches!(http().delete(&script).await, Ok(Progress::InProgress { message: note, .. }) if note.contains("could not be listed"))
    );
}

#[tokio::test]
async fn other_errors_of_a_namespace_are_final() {
    for (code, kind) in [("InvalidInput", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
        let script = Script::new().json_error(DELETE, code, "no");
        assert_eq!(http().delete(&script).await.map_err(|e| e.kind), Err(kind));
    }
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    for (name, kind) in
        [("AWS::ServiceDiscovery::PrivateDnsNamespace", "namespace/ns-1"), ("AWS::ServiceDiscovery::Service", "service/srv-1")]
    {
        let with = |id: &str| Bench::new(name, id, json!({}));
        assert_not_addressed(with(&format!("arn:aws:servicediscovery:eu-west-1:1:{kind}")), Code::WrongRegion).await;
        assert_not_addressed(with(""), Code::MalformedPhysicalId).await;
        assert_not_addressed(with("arn:aws:servicediscovery:us-east-1:1:other/x"), Code::MalformedPhysicalId).await;
        assert_not_addressed(with("***"), Code::MaskedAddress).await;
    }
}

const DELETE_SERVICE: &[&str] = &[".DeleteService", "\"Id\":\"srv-1\""];
const INSTANCES: &[&str] = &[".ListInstances", "\"ServiceId\":\"srv-1\""];

fn service() -> Bench {
    Bench::new("AWS::ServiceDiscovery::Service", "srv-1", json!({}))
}

const ECS_SERVICE: &str = "arn:aws:ecs:us-east-1:123456789012:service/shop/web";

fn task(id: &str) -> Value {
    json!({ "Id": id, "Attributes": { "ECS_SERVICE_NAME": "web" } })
}

fn in_use() -> Script {
    Script::new()
        .json_error(DELETE_SERVICE, "ResourceInUse", "Service contains registered instances")
        .json(INSTANCES, 200, json!({ "Instances": [task("task-1")], "NextToken": "more" }))
        .json(&[".ListInstances", "\"NextToken\":\"more\""], 200, json!({ "Instances": [task("task-2")] }))
}

#[tokio::test]
async fn one_call_deletes_a_service() {
    for id in ["srv-1", "arn:aws:servicediscovery:us-east-1:123456789012:service/srv-1"] {
        let script = Script::new().json(DELETE_SERVICE, 200, json!({})).json_error(DELETE_SERVICE, "ServiceNotFound", "no");
        let mut bench = Bench::new("AWS::ServiceDiscovery::Service", id, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
}

// AWS may refuse the delete for some minutes after the delete of the ECS service started.
#[tokio::test]
async fn the_message_names_the_registered_instances() {
    let progress = service().delete(&in_use()).await;
    let named = "in use by task-1 (registered instance), task-2 (registered instance)";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

// After that time, the instance does not belong to ECS.
#[tokio::test]
async fn with_delete_data_other_instances_are_deregistered() {
    let mut bench = service();
    bench.run.options.delete_data = true;
    let early = in_use();
    assert_eq!(waits(&bench.delete(&early).await), Some(10));
    early.assert_done();
    bench.pass(300);
    let late = in_use()
        .json(&[".DeregisterInstance", "\"ServiceId\":\"srv-1\"", "\"task-1\""], 200, json!({ "OperationId": "op" }))
        .json_error(&[".DeregisterInstance", "\"task-2\""], "ResourceInUse", "busy");
    assert!(waits(&bench.delete(&late).await).is_some());
    late.assert_done();
    let script = Script::new().json(DELETE_SERVICE, 200, json!({}));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::Deleted { .. })));

    let mut bench = service();
    bench.pass(300);
    let script = in_use();
    assert!(waits(&bench.delete(&script).await).is_some(), "without deleteData there is no call");
    script.assert_done();
}

#[tokio::test]
async fn a_closed_fence_keeps_the_instances() {
    let mut bench = service();
    bench.run.options.delete_data = true;
    bench.pass(300);
    bench.close_after(1);
    let script = in_use().json(&[".DeregisterInstance", "task-1"], 200, json!({ "OperationId": "op" }));
    assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    script.assert_done();
}

async fn actions(bench: &Bench, script: Script) -> Vec<Action> {
    bench.check(&script).await.blockers.listed.iter().map(|found| found.action).collect()
}

// An application may deregister itself when it stops.
#[tokio::test]
async fn an_instance_is_a_warning_until_the_delete_has_waited_for_it() {
    let listed = |script: Script| script.json(INSTANCES, 200, json!({ "Instances": [task("task-1"), { "Id": "i-1" }] }));
    let mut bench = service();
    bench.inventory.add("AWS::ECS::Service", ECS_SERVICE, Course::Goes);
    assert_eq!(actions(&bench, listed(Script::new())).await, [Action::Warn]);
    bench.pass(900);
    let script = listed(Script::new().json_error(DELETE_SERVICE, "ResourceInUse", "it has instances"));
    assert_eq!(bench.next(script).await.unwrap_err().reason, Code::DataGuard);
}

#[tokio::test]
async fn delete_data_deletes_a_service_that_a_person_added_but_none_with_tasks_of_ecs() {
    let listed = |script: Script, instances: Value| {
        let script = script.json(SERVICES, 200, json!({ "Services": [{ "Id": "srv-1", "Name": "payments" }] }));
        script.json(INSTANCES, 200, json!({ "Instances": instances }))
    };
    let mut bench = http();
    assert_eq!(actions(&bench, listed(Script::new(), json!([]))).await, [Action::Refuse(Code::DataGuard)]);
    bench.run.options.delete_data = true;
    assert_eq!(actions(&bench, listed(Script::new(), json!([task("task-1")]))).await, [Action::Refuse(Code::NotEmpty)]);
    let refused = |instances| listed(Script::new().json_error(DELETE, "ResourceInUse", "it has services"), instances);
    let deregisters = refused(json!([{ "Id": "i-1" }])).json(&[".DeregisterInstance", "i-1"], 200, json!({}));
    for script in [deregisters, refused(json!([])).json(DELETE_SERVICE, 200, json!({}))] {
        assert!(waits(&bench.next(script).await).is_some());
    }
}

#[tokio::test]
async fn what_was_created_again_under_its_id_is_not_deleted() {
    const DEPLOYED: u64 = 1_700_000_000;
    let service = Bench::new("AWS::ServiceDiscovery::Service", "srv-1", json!({}));
    let namespaces = namespaces().into_iter().map(|(bench, _)| (bench, "Namespace"));
    for (mut bench, kind) in namespaces.chain([(service, "Service")]) {
        bench.deployed_at = Instant::from_secs(DEPLOYED);
        let (get, delete) = (format!(".Get{kind}"), format!(".Delete{kind}"));
        let created = |at: u64| Script::new().json(&[get.as_str()], 200, json!({ kind: {"CreateDate": at} }));
        assert_eq!(bench.next(created(DEPLOYED + 600)).await.unwrap_err().reason, Code::CreatedAgain, "{kind}");
        let old_role = Script::new().json_error(&[get.as_str()], "AccessDeniedException", "no");
        for script in [created(DEPLOYED - 600), old_role] {
            bench.callback_context = ebb_model::CallbackContext::default();
            assert!(bench.next(script.json(&[delete.as_str()], 200, accepted("op-1"))).await.is_ok(), "{kind}");
        }
    }
}
