//! The read after a delete handler has answered "not found".

use ebb_model::{ErrorKind, Progress};
use serde_json::{Value, json};

use super::{event, failed};
use crate::testing::{Bench, Script, in_progress};

const READ: &[&str] = &["GetResource "];

fn host() -> Bench {
    Bench::new("AWS::EC2::Host", "h-1", json!({}))
}

fn not_found() -> Script {
    Script::new().json(&["DeleteResource "], 200, failed("NotFound", "no"))
}

fn read(script: Script, model: &Value) -> Script {
    script.json(READ, 200, json!({"ResourceDescription": {"Properties": model.to_string()}}))
}

#[tokio::test]
async fn the_answer_stands_if_the_read_shows_nothing() {
    for code in ["ResourceNotFoundException", "AccessDeniedException", "UnsupportedActionException"] {
        assert_eq!(host().next(not_found().json_error(READ, code, "no")).await, Ok(Progress::AlreadyGone), "{code}");
    }
}

#[tokio::test]
async fn a_resource_that_is_still_read_keeps_its_record_until_a_delete_succeeds() {
    let (mut bench, model) = (host(), json!({"HostId": "h-1"}));
    assert_eq!(in_progress(bench.next(read(not_found(), &model)).await).0, 10);
    bench.pass(180);
    assert_eq!(bench.next(read(not_found(), &model)).await.unwrap_err().kind, ErrorKind::Fatal);

    let mut bench = host();
    in_progress(bench.next(read(not_found(), &model)).await);
    assert_eq!(bench.next(Script::new().json(&["DeleteResource "], 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_throttled_read_is_repeated() {
    let mut bench = host();
    let throttled = Script::answers_nothing().answering("DeleteResource", failed("NotFound", "no"));
    in_progress(bench.delete(&throttled.refusing("GetResource", 400, "ThrottlingException", "Rate exceeded")).await);
    let script = Script::new().json(&["GetResourceRequestStatus"], 200, failed("NotFound", "no"));
    assert_eq!(bench.next(script.json_error(READ, "ResourceNotFoundException", "no")).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_namesake_gets_no_second_request() {
    let mut pair = Bench::new("AWS::EC2::KeyPair", "deploy", json!({}));
    pair.resource.attributes.insert("KeyPairId".into(), json!("key-1"));
    assert_eq!(pair.next(read(not_found(), &json!({"KeyPairId": "key-2"}))).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_type_that_is_still_read_when_it_is_gone_is_not_read() {
    let mut task = Bench::new("AWS::SSM::MaintenanceWindowTask", "mw-1|task-1", json!({}));
    assert_eq!(task.next(not_found()).await, Ok(Progress::AlreadyGone));
}
