use ebb_engine::Status;
use ebb_model::Request;
use ebb_model::cause::warning::WarningKind;
use serde_json::{Value, json};

use super::route::Plan;
use super::steps::refused_by_lock;
use super::*;
use crate::ended::Ended;
use crate::testing::{ACCOUNT, REGION, global, on_terminals, preview};

fn dry_run(more: &Value) -> Ended {
    let mut output = json!({
        "result": "DryRun", "exitCode": 1, "stack": preview(0), "region": REGION, "account": ACCOUNT, "plan": {"id": "p", "resources": 3},
    });
    more.as_object().unwrap().iter().for_each(|(name, value)| output[name] = value.clone());
    Ended::from_json(output, &format!("arn:aws:states:{REGION}:{ACCOUNT}:execution:ebb-teardown:plan"))
}

#[test]
fn a_plan_that_would_be_refused_begins_with_the_cause() {
    let stack = preview(0);
    let guarded = json!({
        "id": format!("{stack}/Photos4F2A"), "constructPath": format!("{stack}/Gallery/Photos/Resource"), "code": "DataGuard",
        "reason": "the bucket is not empty", "nextStep": "Copy its data elsewhere. Then empty it, or set deleteData",
    });
    let ended = dry_run(&json!({
        "plan": {"id": "p", "resources": 3, "longestPathSeconds": 10, "guarded": [guarded]},
        "nextInputs": [{"effect": "To delete them too, with their data", "input": {"stack": stack, "deleteData": true}}],
    }));
    let resource =
        |name: &str| json!({"id": format!("{stack}/{name}"), "type": "AWS::SQS::Queue", "status": ebb_engine::Status::Waiting});
    let resources = serde_json::from_value(json!([resource("Jobs"), resource("Mails")])).unwrap();
    let (plan, request) = (Plan { ended: ended.clone(), resources, effects: Vec::new() }, json!({ "stack": stack }));
    insta::assert_snapshot!(on_terminals(|screen| {
        show::plan(&plan, &Request::from_json(&request), &global(), screen);
        show::end(ended.clone(), &Request::from_json(&request), &global(), screen);
    }));
}

#[test]
fn a_lock_refuses_before_the_question_unless_the_request_waits() {
    let locked = dry_run(
        &json!({"warningKinds": ebb_model::cause::warning::WarningKinds::from([(WarningKind::Locked, "by jo".to_owned())])}),
    );
    let mut imported = locked.clone();
    imported.output.result = ebb_model::RunResult::ActiveImports;
    assert!(refused_by_lock(&imported, &Request::from_json(&json!({}))).is_none());
    let refusal = refused_by_lock(&locked, &Request::from_json(&json!({}))).unwrap();
    assert_eq!((refusal.result_name().as_str(), refusal.output.exit_code), ("LockHeld", 1));
    assert!(
        refused_by_lock(&locked, &Request::from_json(&json!({"lockWait": 60}))).is_none()
            && refused_by_lock(&dry_run(&json!({})), &Request::from_json(&json!({}))).is_none()
    );
}

#[test]
fn the_progress_has_a_new_line_for_a_retained_key_that_is_deleted_after_all() {
    let shown = Screen::record(80, |screen| {
        let mut progress =
            progress::TeardownDisplay::new(&Request::from_json(&json!({"stack": "Keys"})), ebb_model::Instant::EPOCH, screen);
        for status in [Status::Retained, Status::Retained, Status::Waiting, Status::Deleted, Status::Deleted] {
            let key = json!({"id": "Keys/Key", "type": "AWS::KMS::Key", "status": status});
            progress.update(Ok(serde_json::from_value(json!({"resources": [key]})).unwrap()));
        }
    });
    assert_eq!(shown, "  retained  Key (KMS::Key)\n  deleted   Key (KMS::Key)\n");
}
