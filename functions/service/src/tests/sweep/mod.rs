//! Tests the planner's part of a sweep.

mod explained;
mod leftovers;
mod lost_tags;
mod near_misses;
mod newer_schemas;
mod night;
mod objections;
mod plan;
mod previews;
mod problems;
mod pull_requests;
mod pushes;
mod reads;
mod released;
mod shared_folders;
mod strangers;
mod turns;
mod waiting;

use std::time::Duration;

use ebb_engine::keeps::Kept;
use ebb_engine::sweep::Sweep;
use ebb_engine::sweep::payload::{AuthorizeAnswer, Selected, StackResult, SweepAnswer, SweepNext, WaveAnswer, WaveNext};
use ebb_model::{BucketErrorKind, Execution, RunResult, StackKey};
use serde_json::{Value, json};

use crate::handlers::planner::handle;
use crate::testing::{BUCKET, CHILD, EXPORTER, Fixture, IMPORTER, PARENT, T, edit};

const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:nightly-7";

async fn check(fixture: &Fixture, payload: Value) -> Value {
    handle(serde_json::from_value(payload).unwrap(), &fixture.deps).await.unwrap()
}

async fn read(fixture: &Fixture, request: Value) -> SweepAnswer {
    fixture.executes(Ok(Some(Execution {
        input: request.to_string(),
        started_at: T,
        running: true,
        redriven: false,
        end: None,
    })));
    serde_json::from_value(check(fixture, json!({"action": "sweep", "execution": ARN})).await).unwrap()
}

async fn select(fixture: &Fixture, sweep: &Sweep, location: usize) -> Selected {
    serde_json::from_value(check(fixture, json!({"action": "select", "sweep": sweep, "location": location})).await).unwrap()
}

async fn authorize(fixture: &Fixture, sweep: &Sweep, selected: &[Selected]) -> AuthorizeAnswer {
    serde_json::from_value(check(fixture, json!({"action": "authorize", "sweep": sweep, "selected": selected})).await).unwrap()
}

async fn wave(fixture: &Fixture, sweep: &Sweep, step: u64, results: &[StackResult]) -> WaveAnswer {
    let payload = json!({"action": "wave", "sweep": sweep, "location": 0, "group": 0, "step": step, "results": results});
    serde_json::from_value(check(fixture, payload).await).unwrap()
}

fn request(select: Value) -> Value {
    json!({"name": "old", "confirm": "old", "select": select})
}

/// A bucket with an exporter and its importer. `vars` are environment variables of the functions.
fn pair(vars: &[(&'static str, &'static str)]) -> (Fixture, String, String) {
    let fixture = Fixture::with(vars);
    let name = |sample: &str| {
        let state: Value = serde_json::from_str(sample).unwrap();
        (state["stackName"].as_str().unwrap().to_owned(), state["region"].as_str().unwrap().to_owned())
    };
    for sample in [EXPORTER, IMPORTER] {
        let (stack, region) = name(sample);
        fixture.put(&format!("cdkd/{stack}/{region}/state.json"), sample);
    }
    (fixture, name(EXPORTER).0, name(IMPORTER).0)
}

fn stacks(answer: &WaveAnswer) -> Vec<&str> {
    answer.items.iter().map(|item| item.request["stack"].as_str().unwrap()).collect()
}

/// Starts a sweep of all stacks in the bucket. Returns it with the chosen stacks.
async fn begun(fixture: &Fixture) -> (Sweep, Vec<Selected>) {
    let sweep = read(fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    let selected = vec![select(fixture, &sweep, 0).await];
    let authorized = authorize(fixture, &sweep, &selected).await;
    assert_eq!(authorized.next, SweepNext::Sweep);
    (authorized.sweep, selected)
}

#[tokio::test(start_paused = true)]
async fn an_importer_is_torn_down_before_its_exporter_and_both_are_in_the_report() {
    let (fixture, exporter, importer) = pair(&[]);
    let (sweep, selected) = begun(&fixture).await;
    assert_eq!((selected[0].chosen, selected[0].excluded, selected[0].groups), (2, 0, 1));
    let first = wave(&fixture, &sweep, 0, &[]).await;
    assert_eq!((first.next, stacks(&first)), (WaveNext::Wave, vec![importer.as_str()]));
    let deleted = |answer: &WaveAnswer| vec![StackResult::new(answer.items[0].n, answer.items[0].step, RunResult::Deleted, "")];
    let second = wave(&fixture, &sweep, first.step, &deleted(&first)).await;
    assert_eq!(stacks(&second), [exporter.as_str()]);
    let third = wave(&fixture, &sweep, second.step, &deleted(&second)).await;
    assert_eq!(third.next, WaveNext::Done);

    let end = check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await;
    assert_eq!(
        (&end["next"], &end["output"]["result"], &end["output"]["counts"]["deleted"]),
        (&json!("succeed"), &json!("Deleted"), &json!(2))
    );
    let report: Value = serde_json::from_str(&fixture.object(&sweep.report_key(0)).unwrap()).unwrap();
    assert_eq!(report["stacks"][0]["stack"], importer.as_str());
    assert_eq!(end["output"]["locations"][0]["report"]["json"], format!("s3://{BUCKET}/{}", sweep.report_key(0)));
}

/// After a partial `cdkd destroy`, a state has no `imports`, but its resources may still use the value.
#[tokio::test(start_paused = true)]
async fn a_stack_that_uses_a_value_is_torn_down_before_the_one_that_exports_it() {
    let (fixture, exporter, importer) = pair(&[]);
    let used_only = edit(IMPORTER, |state| {
        state.as_object_mut().unwrap().retain(|name, _| name != "imports" && name != "outputReads");
        state["lastModified"] = T.as_millis().into();
    });
    fixture.put(&format!("cdkd/{importer}/us-east-1/state.json"), &used_only);
    let (sweep, _) = begun(&fixture).await;
    let selection: Value = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
    assert_eq!([&selection["chosen"][0]["stack"], &selection["chosen"][1]["stack"]], [&json!(importer), &json!(exporter)]);
}

/// Lambda may run a function twice for one call.
#[tokio::test(start_paused = true)]
async fn a_repeated_call_returns_the_same_stacks_and_starts_no_others() {
    let (fixture, _, importer) = pair(&[]);
    let (sweep, selected) = begun(&fixture).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    assert_eq!(wave(&fixture, &sweep, 0, &[]).await, first);
    // The selection stays the same, too, even if a stack has changed.
    let key = format!("cdkd/{importer}/us-east-1/state.json");
    fixture.put(&key, "{");
    assert_eq!(select(&fixture, &sweep, 0).await, selected[0]);
    let failed = StackResult::new(first.items[0].n, first.step, RunResult::LockHeld, "blocked");
    let second = wave(&fixture, &sweep, first.step, std::slice::from_ref(&failed)).await;
    assert_eq!(second.next, WaveNext::Done);
    let deleted = StackResult::new(first.items[0].n, first.step, RunResult::Deleted, "");
    assert_eq!(wave(&fixture, &sweep, first.step, &[deleted]).await, second, "the first results for a step count");
    let end = check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await;
    assert_eq!((&end["error"], &end["output"]["counts"]["blocked"]), (&json!("Partial"), &json!(1)));
}

/// Its stacks may be deleted, so the report must not say that they have not started.
#[tokio::test(start_paused = true)]
async fn a_group_whose_record_cannot_be_read_is_read_again_and_then_left_out_of_the_report() {
    let (fixture, _, importer) = pair(&[]);
    let (sweep, selected) = begun(&fixture).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    let results: Vec<_> = first.items.iter().map(|item| StackResult::new(item.n, item.step, RunResult::Deleted, "")).collect();
    wave(&fixture, &sweep, first.step, &results).await;
    let summary = async |failures: u32| {
        fixture.fail(format!("GET {}", sweep.group_key(0, 0)), failures, BucketErrorKind::Unavailable);
        check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await
    };
    let in_the_end = summary(3).await;
    let deleted = in_the_end["output"]["stacks"].as_array().unwrap().iter().find(|stack| stack["stack"] == importer.as_str());
    assert_eq!((&deleted.unwrap()["result"], &in_the_end["output"]["counts"]["deleted"]), (&json!("Deleted"), &json!(1)));
    fixture.fail(format!("PUT {}", sweep.report_key(0)), 4, BucketErrorKind::Unavailable);
    let unwritten = summary(0).await;
    assert_eq!(unwritten["output"]["locations"][0]["report"], Value::Null, "the output names only a report that exists");
    fixture.fail(format!("PUT {}", sweep.report_key(0)), 3, BucketErrorKind::Unavailable);
    assert_eq!(summary(0).await["output"]["locations"][0]["report"]["json"], format!("s3://{BUCKET}/{}", sweep.report_key(0)));
    let never = summary(4).await;
    assert_eq!((&never["error"], &never["output"]["stacks"]), (&json!("Partial"), &json!([])));
    assert_eq!(never["output"]["locations"][0]["error"], "Error");
}

#[tokio::test(start_paused = true)]
async fn a_group_whose_record_is_lost_does_not_start_again() {
    let (fixture, ..) = pair(&[]);
    let (sweep, _) = begun(&fixture).await;
    let payload = |step: u64| json!({"action": "wave", "sweep": sweep, "location": 0, "group": 0, "step": step, "results": []});
    let answer = handle(serde_json::from_value(payload(1)).unwrap(), &fixture.deps).await;
    assert_eq!(answer.unwrap_err().name, "RunRecordLost");
    fixture
        .put(&sweep.group_key(0, 0), &json!({"recordVersion": 1, "execution": "another", "step": 0, "stacks": []}).to_string());
    let answer = handle(serde_json::from_value(payload(0)).unwrap(), &fixture.deps).await;
    assert_eq!(answer.unwrap_err().name, "RunRecordLost");
}

#[tokio::test(start_paused = true)]
async fn the_selection_says_why_a_stack_is_excluded_and_changes_no_state() {
    let (fixture, exporter, importer) = pair(&[("EBB_DENY_TYPES", "AWS::Events::EventBus")]);
    fixture.put("cdkd/Broken/us-east-1/state.json", "{");
    let before = fixture.everything();
    let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    let selected = select(&fixture, &sweep, 0).await;
    let selection: Value = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
    let why = |stack: &str| {
        let excluded = selection["excluded"].as_array().unwrap().iter().find(|row| row["stack"] == stack);
        excluded.map(|row| (row["code"].as_str().unwrap().to_owned(), row["reason"].as_str().unwrap().to_owned()))
    };
    assert_eq!(why("Broken").unwrap().0, "MalformedState");
    let (code, reason) = why(&exporter).unwrap();
    assert!(code == "Refused" && reason.starts_with("DenyTypes: ") && reason.ends_with("parameter DenyTypes"), "{reason}");
    assert_eq!(selection["chosen"][0]["stack"], importer.as_str());
    assert_eq!((selected.chosen, selected.excluded), (1, 2));
    let added: Vec<_> = fixture.everything().into_iter().filter(|object| !before.contains(object)).map(|(key, _)| key).collect();
    assert_eq!(added, [sweep.selection_key(0)]);
}

#[tokio::test(start_paused = true)]
async fn an_invalid_or_forbidden_request_is_refused_before_any_state_is_read() {
    let role = json!({"roleArn": "arn:aws:iam::210987654321:role/t"});
    for (vars, request, error, expected) in [
        (vec![], json!({}), "InvalidRequest", "the input is empty"),
        (vec![], json!({"name": "a", "select": {"names": ["*"]}}), "InvalidRequest", "`confirm` is missing"),
        (vec![("EBB_PAUSED", "true")], request(json!({"names": ["*"]})), "Refused", "Paused: "),
        (
            vec![],
            json!({"name": "a", "confirm": "a", "select": {"names": ["*"]}, "target": role}),
            "Refused",
            "AllowedTargetRoles: ",
        ),
        (
            vec![("EBB_ALLOWED_REGIONS", "us-east-1")],
            request(json!({"names": ["*"], "regions": ["eu-west-1"]})),
            "Refused",
            "AllowedRegions: ",
        ),
    ] {
        let (fixture, ..) = pair(&vars);
        fixture.calls();
        let answer = read(&fixture, request).await;
        assert_eq!((answer.next, answer.fail.error.as_deref()), (SweepNext::Refuse, Some(error)));
        assert!(answer.fail.cause.unwrap().contains(expected));
        assert_eq!(fixture.calls(), [""; 0]);
    }
}

/// The stack of that state may need any stack, and a teardown would retain what the sweep has to wait for.
#[tokio::test(start_paused = true)]
async fn if_a_state_cannot_be_read_no_stack_is_chosen() {
    for (kind, code) in [(BucketErrorKind::Denied, "AccessDenied"), (BucketErrorKind::Unavailable, "Error")] {
        for names in ["*", "S*"] {
            let (fixture, exporter, importer) = pair(&[]);
            fixture.put(
                &key("Silent"),
                &edit(EXPORTER, |state| {
                    state["stackName"] = "Silent".into();
                    state["outputs"] = json!({});
                }),
            );
            fixture.fail(format!("GET {}", key(&importer)), u32::MAX, kind);
            let sweep = read(&fixture, request(json!({"names": [names]}))).await.sweep.unwrap();
            assert_eq!(select(&fixture, &sweep, 0).await.chosen, 0);
            let selection: Value = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
            let silent = selection["excluded"].as_array().unwrap().iter().find(|row| row["stack"] == "Silent").unwrap();
            assert_eq!(silent["problem"], "UnreadableState");
            let blocked = selection["excluded"].as_array().unwrap().iter().find(|row| row["stack"] == exporter.as_str()).unwrap();
            let expected = format!("Ebb does not know whether {importer} in us-east-1 needs it");
            assert!(blocked["code"] == code && blocked["reason"].as_str().unwrap().starts_with(&expected), "{blocked}");
            assert!(blocked["reason"].as_str().unwrap().contains(&key(&importer)), "{blocked}");
        }
    }
    // A state that is not JSON blocks no other stack, as in cdkd. It gives a warning.
    let (fixture, exporter, importer) = pair(&[]);
    fixture.put(&key(&importer), "{");
    let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    select(&fixture, &sweep, 0).await;
    let selection: Value = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
    assert_eq!(selection["chosen"][0]["stack"], exporter.as_str());
    assert_eq!(
        selection["warnings"],
        json!([format!("{importer} in us-east-1 could not be read, so Ebb does not know what it imports")])
    );
}

#[tokio::test(start_paused = true)]
async fn the_error_for_too_many_stacks_contains_the_uri_of_the_selection() {
    let (fixture, ..) = pair(&[("EBB_MAX_STACKS", "1")]);
    let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await];
    let answer = authorize(&fixture, &sweep, &selected).await;
    assert_eq!((answer.next, answer.fail.error.as_deref(), answer.groups.len()), (SweepNext::Refuse, Some("Refused"), 0));
    let cause: Value = serde_json::from_str(&answer.fail.cause.unwrap()).unwrap();
    assert!(cause["message"].as_str().unwrap().starts_with("MaxStacks: 2 stacks were chosen, at most 1"));
    assert_eq!(cause["selections"], json!([format!("s3://{BUCKET}/{}", sweep.selection_key(0))]));
    assert_eq!((&cause["sweepId"], &cause["name"]), (&json!(sweep.sweep_id), &json!("old")));
}

#[tokio::test(start_paused = true)]
async fn a_denied_location_is_reported_and_a_busy_bucket_is_an_error_that_is_retried() {
    let (fixture, ..) = pair(&[]);
    let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    fixture.fail("LIST cdkd/".into(), 1, BucketErrorKind::Denied);
    let denied = select(&fixture, &sweep, 0).await;
    assert_eq!((denied.error.as_deref(), denied.chosen), (Some("AccessDenied"), 0));
    let end = check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": [denied]})).await;
    assert_eq!(end["error"], "AccessDenied");
    let message = end["output"]["message"].as_str().unwrap();
    assert!(message.starts_with("no stacks could be chosen in account 123456789012, prefix cdkd: "), "{message}");

    fixture.fail("LIST cdkd/".into(), 4, BucketErrorKind::Unavailable);
    let payload = json!({"action": "select", "sweep": sweep, "location": 0});
    let busy = handle(serde_json::from_value(payload).unwrap(), &fixture.deps).await;
    assert_eq!(busy.unwrap_err().name, "Error");
    assert_eq!(select(&fixture, &sweep, 0).await.chosen, 2);
}

#[tokio::test(start_paused = true)]
async fn if_the_planner_crashes_the_report_names_the_account_and_the_log_group() {
    let (fixture, ..) = pair(&[]);
    let sweep = read(&fixture, request(json!({"names": ["*"], "regions": ["us-east-1"]}))).await.sweep.unwrap();
    let crash = json!({"Error": "Sandbox.Timedout", "Cause": json!({"errorMessage": "Task timed out"}).to_string()});
    let unreadable = check(&fixture, json!({"action": "markUnreadable", "location": 0, "crash": crash})).await;
    let end = check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": [unreadable]})).await;
    assert_eq!(end["error"], "Error");
    let location = &end["output"]["locations"][0];
    assert_eq!((&location["account"], &location["regions"]), (&json!("123456789012"), &json!(["us-east-1"])));
    let expected = "the planner failed while it read the location, with Sandbox.Timedout: Task timed out; \
                see the log group /aws/lambda/ebb-planner";
    assert_eq!((&location["error"], &location["message"]), (&json!("Sandbox.Timedout"), &json!(expected)));
}

/// A sample after another deployment.
fn again(sample: &str) -> String {
    edit(sample, |state| state["lastModified"] = T.as_millis().into())
}

fn key(stack: &str) -> String {
    format!("cdkd/{stack}/us-east-1/state.json")
}

/// The name, result and message of each stack in the report.
async fn summary(fixture: &Fixture, sweep: &Sweep, selected: &[Selected]) -> Vec<(String, String, String)> {
    check(fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await;
    let report: Value = serde_json::from_str(&fixture.object(&sweep.report_key(0)).unwrap()).unwrap();
    let text = |row: &Value, name: &str| row[name].as_str().unwrap_or_default().to_owned();
    let rows = report["stacks"].as_array().unwrap().iter();
    rows.map(|row| (text(row, "stack"), text(row, "result"), text(row, "message"))).collect()
}

const AGAIN: &str = "the stack was deployed again, or torn down in part, after it was chosen: its state was written on Sat, 6 Dec 2025 at 05:46 UTC";

#[tokio::test(start_paused = true)]
async fn a_stack_that_was_deployed_again_while_it_waited_for_its_importers_is_not_torn_down() {
    let (fixture, exporter, importer) = pair(&[]);
    let (sweep, selected) = begun(&fixture).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    // The exporter is deployed again while the importer is torn down.
    fixture.put(&key(&exporter), &again(EXPORTER));
    fixture.bucket.memory.raw_delete(&key(&importer));
    let deleted = StackResult::new(first.items[0].n, first.step, RunResult::Deleted, "");
    let second = wave(&fixture, &sweep, first.step, std::slice::from_ref(&deleted)).await;
    assert_eq!((second.next, second.items.len()), (WaveNext::Done, 0));
    // A repeated call returns the same, even if the old state is back.
    fixture.put(&key(&exporter), EXPORTER);
    assert_eq!(wave(&fixture, &sweep, first.step, &[deleted]).await, second);
    assert_eq!(
        summary(&fixture, &sweep, &selected).await,
        [(importer, "Deleted".into(), String::new()), (exporter, "Refused".into(), AGAIN.into())]
    );
}

#[tokio::test(start_paused = true)]
async fn an_importer_that_was_deployed_again_blocks_its_exporter() {
    let (fixture, exporter, importer) = pair(&[]);
    let (sweep, selected) = begun(&fixture).await;
    fixture.put(&key(&importer), &again(IMPORTER));
    assert_eq!(wave(&fixture, &sweep, 0, &[]).await.next, WaveNext::Done);
    let blocked = format!("{importer} in us-east-1 imports from it and is not deleted");
    assert_eq!(
        summary(&fixture, &sweep, &selected).await,
        [(importer, "Refused".into(), AGAIN.into()), (exporter, "Blocked".into(), blocked)]
    );
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_reports_a_stack_that_was_deployed_again() {
    let (fixture, exporter, importer) = pair(&[]);
    let sweep = read(&fixture, json!({"name": "old", "dryRun": true, "select": {"names": ["*"]}})).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await];
    let sweep = authorize(&fixture, &sweep, &selected).await.sweep;
    fixture.put(&key(&importer), &again(IMPORTER));
    let first = wave(&fixture, &sweep, 0, &[]).await;
    assert_eq!(stacks(&first), [exporter.as_str()]);
    assert_eq!(summary(&fixture, &sweep, &selected).await[0], (importer, "Refused".into(), AGAIN.into()));
}

#[tokio::test(start_paused = true)]
async fn an_importer_whose_state_cannot_be_read_any_more_is_refused_and_blocks_its_exporter() {
    for (times, kind, body, result) in [
        (1, BucketErrorKind::Denied, IMPORTER, "AccessDenied"),
        (4, BucketErrorKind::Unavailable, IMPORTER, "Error"),
        (0, BucketErrorKind::Other, "{", "MalformedState"),
    ] {
        let (fixture, _, importer) = pair(&[]);
        let (sweep, selected) = begun(&fixture).await;
        fixture.put(&key(&importer), body);
        fixture.fail(format!("GET {}", key(&importer)), times, kind);
        assert_eq!(wave(&fixture, &sweep, 0, &[]).await.next, WaveNext::Done, "{result}");
        let summary = summary(&fixture, &sweep, &selected).await;
        assert_eq!((summary[0].1.as_str(), summary[1].1.as_str()), (result, "Blocked"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_short_failure_of_the_bucket_refuses_no_stack() {
    let (fixture, _, importer) = pair(&[]);
    let (sweep, _) = begun(&fixture).await;
    fixture.fail(format!("GET {}", key(&importer)), 3, BucketErrorKind::Unavailable);
    assert_eq!(stacks(&wave(&fixture, &sweep, 0, &[]).await), [importer.as_str()]);
}

/// Its teardown then reports that there is no state.
#[tokio::test(start_paused = true)]
async fn a_stack_that_was_deleted_since_it_was_chosen_is_still_started() {
    let (fixture, _, importer) = pair(&[]);
    let (sweep, _) = begun(&fixture).await;
    fixture.bucket.memory.raw_delete(&key(&importer));
    assert_eq!(stacks(&wave(&fixture, &sweep, 0, &[]).await), [importer.as_str()]);
}

/// A nested state that was malformed from the start does not block the stack.
#[tokio::test(start_paused = true)]
async fn a_stack_does_not_start_if_its_nested_stack_was_deployed_again() {
    let named = |sample: &str| {
        let state: Value = serde_json::from_str(sample).unwrap();
        (state["stackName"].as_str().unwrap().to_owned(), state["region"].as_str().unwrap().to_owned())
    };
    let ((parent, region), (child, _)) = (named(PARENT), named(CHILD));
    for (before, after, begun_too) in [(CHILD, again(CHILD), false), (CHILD, CHILD.to_owned(), true), ("{", "{".into(), true)] {
        let fixture = Fixture::new();
        let key = |stack: &str| format!("cdkd/{stack}/{region}/state.json");
        fixture.put(&key(&parent), PARENT);
        fixture.put(&key(&child), before);
        let (sweep, _) = begun(&fixture).await;
        fixture.put(&key(&child), &after);
        assert_eq!(wave(&fixture, &sweep, 0, &[]).await.items.len(), usize::from(begun_too), "{before:.1} {begun_too}");
    }
}

/// One entry names the bucket; the other finds it as the default.
#[tokio::test(start_paused = true)]
async fn two_entries_with_the_same_bucket_are_refused() {
    let (fixture, ..) = pair(&[("EBB_ALLOWED_TARGET_ROLES", "*,arn:aws:iam::123456789012:role/*")]);
    let entry = json!({"account": "123456789012", "roleArn": "arn:aws:iam::123456789012:role/t"});
    let mut named = entry.clone();
    named["bucket"] = BUCKET.into();
    let mut request = request(json!({"names": ["*"]}));
    request["accounts"] = json!([entry, named]);
    let sweep = read(&fixture, request).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await, select(&fixture, &sweep, 1).await];
    let answer = authorize(&fixture, &sweep, &selected).await;
    assert_eq!((answer.next, answer.fail.error.as_deref(), answer.groups.len()), (SweepNext::Refuse, Some("InvalidRequest"), 0));
    assert!(answer.fail.cause.unwrap().contains("`accounts[0]` and `accounts[1]` have the same bucket"));
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_a_person_keeps_is_neither_chosen_nor_started() {
    let (fixture, exporter, importer) = pair(&[]);
    let kept = StackKey::new("cdkd", &importer, "us-east-1").kept();
    let (sweep, selected) = begun(&fixture).await;
    fixture.put(&kept, &json!(Kept::new(T + Duration::from_secs(1), "Ana", "load test", T)).to_string());
    assert_eq!(wave(&fixture, &sweep, 0, &[]).await.next, WaveNext::Done);
    let rows = summary(&fixture, &sweep, &selected).await;
    assert_eq!((rows[0].0.as_str(), rows[0].1.as_str(), rows[1].1.as_str()), (importer.as_str(), "Refused", "Blocked"));
    assert!(rows[0].2.starts_with(&format!("Kept: {importer} is kept until")), "{rows:?}");

    let (fixture, ..) = pair(&[]);
    fixture.put(&kept, &json!(Kept::new(T + Duration::from_secs(1), "Ana", "load test", T)).to_string());
    let sweep = read(&fixture, request(json!({"names": ["*"]}))).await.sweep.unwrap();
    assert_eq!(select(&fixture, &sweep, 0).await.chosen, 0);
    let selection: Value = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
    let reason =
        |stack: &str| selection["excluded"].as_array().unwrap().iter().find(|row| row["stack"] == stack).unwrap()["code"].clone();
    assert_eq!((reason(&importer), reason(&exporter)), (json!("Refused"), json!("ActiveImports")));
}

#[tokio::test(start_paused = true)]
async fn a_sweep_with_notice_announces_the_chosen_stacks_first() {
    let (fixture, exporter, importer) = pair(&[]);
    let input = |select| json!({"noticeHours": 24, "request": request(select)});
    let sweep = read(&fixture, input(json!({"names": ["*"]}))).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await];
    let answer = authorize(&fixture, &sweep, &selected).await;
    let notice = answer.notice.unwrap();
    assert_eq!((answer.next, notice.until.as_str(), answer.groups.len()), (SweepNext::Announce, "2025-12-07T05:46:40.000Z", 1));
    let text = notice.notification["text"].as_str().unwrap();
    assert!(text.contains(&format!("\n  ebb keep {importer} {exporter} --for ")), "{text}");

    // An empty sweep sends no mail.
    let (fixture, ..) = pair(&[]);
    let sweep = read(&fixture, input(json!({"names": ["Missing"]}))).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await];
    assert_eq!(authorize(&fixture, &sweep, &selected).await.next, SweepNext::Sweep);
}
