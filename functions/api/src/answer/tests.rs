use ebb_engine::Guardrails;
use ebb_model::id::execution::is_run_id;
use ebb_model::{Request, RunResult};
use serde_json::{Value, json};

use super::*;

const SENDER: &str = "210987654321";
const ID: &str = "20260815T093012123Z-1a2b3c4d";
const EXECUTION: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:x";

fn event(sender: &str, changes: &Value) -> String {
    let target = json!({"roleArn": "arn:aws:iam::210987654321:role/ebb-target", "externalId": "orders-team"});
    let mut request = json!({"stack": "Shop", "confirm": "Shop", "answerId": ID, "target": target});
    let members = request.as_object_mut().unwrap();
    members.extend(changes.as_object().unwrap().clone());
    members.retain(|_, value| !value.is_null());
    json!({"requestedBy": sender, "request": request}).to_string()
}

fn address(input: &str) -> Option<AnswerAddress> {
    let variables = [("EBB_APP", "ebb"), ("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target")];
    let var = |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned());
    AnswerAddress::from_input(input, &Guardrails::from_vars(var).unwrap())
}

fn finished(status: &str, cause: &Value) -> Finished {
    let (execution, input, cause) = (EXECUTION.to_owned(), event(SENDER, &json!({})), Some(cause.to_string()));
    Finished {
        execution,
        status: status.to_owned(),
        input,
        output: None,
        error: None,
        cause,
        started_at: Instant::from_millis(1),
    }
}

#[test]
fn an_invalid_request_still_has_an_address() {
    let input = event(SENDER, &json!({"confirm": 1, "dry_run": true, "bucket": "team-state", "region": "../x"}));
    assert!(Request::parse(&input).is_err());
    let AnswerAddress { account, target, bucket, region, key } = address(&input).unwrap();
    assert_eq!((account.as_str(), bucket.as_deref(), region), (SENDER, Some("team-state"), None));
    assert_eq!((key, target.external_id.as_deref()), (format!("ebb/answers/{ID}.json"), Some("orders-team")));
}

#[test]
fn an_answer_goes_only_through_an_allowed_role_of_the_sender() {
    for (sender, changes) in [
        ("310987654321", json!({})),
        (SENDER, json!({"target": null})),
        (SENDER, json!({"target": {"roleArn": "arn:aws:iam::210987654321:role/admin"}})),
        (SENDER, json!({"answerId": null})),
        (SENDER, json!({"answerId": "../../cdkd/Shop/us-east-1/state"})),
    ] {
        assert_eq!(address(&event(sender, &changes)), None, "{sender} {changes}");
    }
}

#[test]
fn a_request_that_cannot_get_its_answer_is_refused() {
    assert_eq!(Request::parse(&event(SENDER, &json!({}))).unwrap().answer_id.as_deref(), Some(ID));
    for (input, fix) in [
        (event(SENDER, &json!({"answerId": "build-7"})), "`answerId` must be the time in UTC"),
        (event(SENDER, &json!({"target": null})), "`answerId` needs `target`"),
        (event("310987654321", &json!({})), "`answerId` needs `target`"),
        (json!({"stack": "Shop", "dryRun": true, "answerId": ID}).to_string(), "`answerId` is for requests by event"),
    ] {
        let message = Request::parse(&input).unwrap_err().message;
        assert!(message.starts_with(fix), "{message}");
    }
    assert!(is_run_id(&new_id("any text", Instant::from_millis(1_765_000_000_000))));
}

#[test]
fn an_answer_has_the_cause_of_a_refusal_and_the_end_of_a_stopped_execution() {
    let cause = json!({"result": "Refused", "exitCode": 1, "message": "DenyStacks: Shop is never torn down"});
    for (status, result, exit_code) in [("FAILED", RunResult::Refused, 1), ("ABORTED", RunResult::Interrupted, 130)] {
        let body = serde_json::to_string(&Answer::ended(&finished(status, &cause))).unwrap();
        let output = Answer::parse(body.as_bytes()).unwrap().output.unwrap();
        assert_eq!((output.result, output.exit_code), (result, exit_code));
        assert!(!body.contains("orders-team"), "{body}");
    }
}

#[test]
fn version_1_is_read_and_a_newer_one_is_refused() {
    let first = br#"{"version": 1, "execution": "arn", "runRecord": "ebb/runs/cdkd/Shop/us-east-1/r.json"}"#;
    let answer = Answer::parse(first).unwrap();
    assert_eq!((answer.run_record.as_deref(), answer.output), (Some("ebb/runs/cdkd/Shop/us-east-1/r.json"), None));
    assert_eq!(Answer::parse(br#"{"version": 99, "execution": "arn"}"#), Err(Unreadable::Newer(99)));
    for body in [&b""[..], b"{}", br#"{"version": 1}"#] {
        assert_eq!(Answer::parse(body), Err(Unreadable::Malformed));
    }
}
