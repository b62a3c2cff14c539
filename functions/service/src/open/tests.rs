use std::time::Duration;

use ebb_api::payload::{PlanNext, PlannerRequest};
use ebb_model::{BucketErrorKind, Options, Target};
use serde_json::Value;

use super::*;
use crate::handlers::planner::{handle, read};
use crate::lock::testing::foreign;
use crate::testing::{ARN, Fixture, T};

const STATE: &str = "cdkd/S/us-west-2/state.json";
const LOCK: &str = "cdkd/S/us-west-2/lock.json";

fn queue(path: &str, tag: &str) -> Value {
    json!({"resourceType": "AWS::SQS::Queue", "physicalId": path, "properties": {"Tags": {tag: "true"}}, "constructPath": path})
}

fn state(resources: Value, termination_protection: bool) -> String {
    let (stack, region) = ("S", "us-west-2");
    json!({"version": 11, "stackName": stack, "region": region, "resources": resources, "terminationProtection": termination_protection})
        .to_string()
}

/// A stack with one queue, and a running teardown of it with these further fields.
fn teardown(fields: Value) -> Fixture {
    let (fixture, mut input) = (Fixture::new(), json!({"stack": "S", "confirm": "S"}));
    input.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    fixture.put(STATE, &state(json!({"Jobs1": queue("S/Jobs/Resource", "team")}), false));
    fixture.executes(Ok(Some(Execution { input: input.to_string(), started_at: T, running: true, redriven: false, end: None })));
    fixture
}

fn request() -> OpenRequest {
    OpenRequest { execution: ARN.into(), ..OpenRequest::default() }
}

async fn first_try(fixture: &Fixture) -> OpenAnswer {
    Box::pin(open(&request(), &fixture.deps)).await.unwrap()
}

async fn second_try(fixture: &Fixture) -> OpenAnswer {
    Box::pin(open(&OpenRequest { retry: 1, ..request() }, &fixture.deps)).await.unwrap()
}

async fn resumed(fixture: &Fixture) -> OpenAnswer {
    Box::pin(resume(&request(), &fixture.deps)).await.unwrap()
}

/// A teardown that has met a deployment's lock, which has been released since.
async fn after_wait(mut fields: Value) -> (Fixture, Run) {
    fields["lockWait"] = 600.into();
    let fixture = teardown(fields);
    fixture.put(LOCK, &foreign(T + Duration::from_mins(10)));
    let answer = first_try(&fixture).await;
    assert_eq!(answer.lock_wait, Some(15));
    fixture.bucket.memory.raw_delete(LOCK);
    (fixture, answer.run.unwrap())
}

#[track_caller]
fn assert_refused(fixture: &Fixture, answer: &OpenAnswer, why: &str) {
    assert_eq!((answer.plan.next, &answer.run), (PlanNext::Finish, &None), "{why}");
    assert!(answer.plan.fail.cause.as_ref().is_some_and(|cause| cause.contains(why)), "{why}: {answer:?}");
    assert!(!fixture.everything().iter().any(|(key, _)| key.ends_with("lock.json")), "{why}");
}

#[tokio::test(start_paused = true)]
async fn one_call_starts_the_keeper_takes_the_lock_reads_the_state_again_and_plans_the_first_wave() {
    let fixture = teardown(json!({}));
    let answer = first_try(&fixture).await;
    assert_eq!((answer.plan.next, answer.segment, answer.plan.tasks.len()), (PlanNext::Wave, 1, 1));
    assert!(answer.run.is_some() && fixture.account.kept() == answer.run);
    let (read, lock) = (format!("GET {STATE}"), format!("PUT {LOCK}"));
    let mut calls = fixture.calls();
    calls.retain(|call| *call == read || *call == lock);
    calls.dedup();
    assert_eq!(calls, [read.clone(), lock, read]);
}

#[tokio::test(start_paused = true)]
async fn a_refused_request_gets_no_keeper_and_no_lock() {
    let fixture = teardown(json!({}));
    fixture.put(STATE, &state(json!({}), true));
    assert_refused(&fixture, &first_try(&fixture).await, "terminationProtection");
    assert_eq!(fixture.account.kept(), None);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_gets_no_keeper_and_no_lock_and_succeeds_with_its_refusal() {
    let fixture = teardown(json!({"dryRun": true}));
    assert_eq!(first_try(&fixture).await.plan.next, PlanNext::Wave);
    assert_eq!((fixture.account.kept(), fixture.object(LOCK)), (None, None));
    fixture.put(STATE, &state(json!({}), true));
    let plan = first_try(&fixture).await.plan;
    assert_eq!((&plan.output.unwrap()["result"], plan.fail), (&json!("Refused"), FailState::default()));
}

#[tokio::test(start_paused = true)]
async fn without_its_keeper_a_run_takes_no_lock() {
    let fixture = teardown(json!({}));
    fixture.account.keeps(Some(Run { execution: ARN.into(), ..Run::default() }));
    assert_eq!(Box::pin(open(&request(), &fixture.deps)).await.unwrap_err().name, "KeeperNotStarted");
    assert_refused(&fixture, &second_try(&fixture).await, "not the one that its execution asked for");
}

#[tokio::test(start_paused = true)]
async fn only_a_running_teardown_of_this_installation_is_opened() {
    let fixture = teardown(json!({}));
    let of_keeper = OpenRequest { execution: ARN.replace("ebb-teardown", "ebb-sweep"), ..request() };
    assert_refused(&fixture, &Box::pin(open(&of_keeper, &fixture.deps)).await.unwrap(), "not a teardown of this installation");
    let redriven = OpenRequest { redrives: 1, ..request() };
    assert_refused(&fixture, &Box::pin(open(&redriven, &fixture.deps)).await.unwrap(), "redriven");
    let running = started(&fixture.deps.services, ARN).await.unwrap();
    fixture.executes(Ok(Some(Execution { running: false, ..running })));
    assert_refused(&fixture, &first_try(&fixture).await, "has ended");
}

/// The state machine tries again.
#[tokio::test(start_paused = true)]
async fn an_execution_or_a_keeper_that_is_not_known_yet_is_not_refused() {
    let fixture = teardown(json!({}));
    assert_eq!(Box::pin(resume(&request(), &fixture.deps)).await.unwrap_err().name, "ExecutionNotFound");
    for (described, name) in [(Ok(None), "ExecutionNotFound"), (Err(RunResult::Error.because("throttled")), "Error")] {
        fixture.executes(described);
        assert_eq!(handle(PlannerRequest::Open(request()), &fixture.deps).await.unwrap_err().name, name);
    }
    assert_eq!(fixture.object(LOCK), None);
}

#[test]
fn an_execution_of_another_protocol_is_not_opened() {
    assert_eq!(read(json!({"action": "open", "execution": ARN})).unwrap_err().name, "OtherProtocol");
}

#[tokio::test(start_paused = true)]
async fn after_a_lost_answer_a_segment_gets_the_same_wave() {
    let fixture = teardown(json!({}));
    let (lost, again) = (first_try(&fixture).await, second_try(&fixture).await);
    assert_eq!(again, OpenAnswer::unplanned(lost.run.clone().unwrap()));
    assert_eq!(fixture.plan(&PlanRequest::first(lost.run.unwrap())).await, lost.plan);
}

#[tokio::test(start_paused = true)]
async fn a_run_that_its_lost_first_call_has_ended_is_not_called_missing_or_locked() {
    let fixture = teardown(json!({}));
    fixture.put(STATE, &state(json!({}), false));
    let lost = first_try(&fixture).await;
    assert_eq!((lost.plan.next, fixture.object(STATE)), (PlanNext::Finish, None));
    fixture.put(LOCK, &foreign(T + Duration::from_mins(10)));
    let again = second_try(&fixture).await;
    assert_eq!((again.plan.next, &again.run), (PlanNext::Again, &lost.run));
    let end = fixture.plan(&PlanRequest::first(again.run.unwrap())).await.output.unwrap();
    assert_eq!(end["result"], lost.plan.output.unwrap()["result"]);
    assert_eq!(fixture.object(LOCK), Some(foreign(T + Duration::from_mins(10))));
}

#[tokio::test(start_paused = true)]
async fn a_second_try_waits_for_a_late_keeper_before_it_refuses() {
    let fixture = teardown(json!({}));
    fixture.put(STATE, &state(json!({}), false));
    let run = first_try(&fixture).await.run;
    fixture.account.keeps(None);
    let shows_keeper = async {
        fixture.wait(Duration::from_secs(1)).await;
        fixture.account.keeps(run.clone());
    };
    let (again, ()) = tokio::join!(second_try(&fixture), shows_keeper);
    assert_eq!(again, OpenAnswer::unplanned(run.unwrap()));
}

#[tokio::test(start_paused = true)]
async fn after_a_wait_the_run_of_the_keeper_gets_the_lock_also_if_the_stack_is_gone() {
    for is_gone in [false, true] {
        let (fixture, run) = after_wait(json!({})).await;
        if is_gone {
            fixture.bucket.memory.raw_delete(STATE);
        }
        assert_eq!(resumed(&fixture).await, OpenAnswer::unplanned(run.clone()));
        assert!(fixture.object(LOCK).unwrap().contains(&run.owner));
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_wait_a_guardrail_refuses_the_lock() {
    for (variable, value, parameter) in [
        ("EBB_DENY_STACKS", "s", "DenyStacks"),
        ("EBB_ALLOW_STACKS", "Dev*", "AllowStacks"),
        ("EBB_ALLOWED_REGIONS", "eu-west-1", "AllowedRegions"),
        ("EBB_DENY_TYPES", "AWS::SQS::*", "DenyTypes"),
        ("EBB_PROTECT_TAG", "team", "ProtectTag"),
    ] {
        let (mut fixture, _) = after_wait(json!({})).await;
        fixture.restart(&[(variable, value)]);
        assert_refused(&fixture, &resumed(&fixture).await, parameter);
    }
    let (fixture, run) = after_wait(json!({})).await;
    fixture.put(STATE, &state(json!({}), true));
    assert_refused(&fixture, &resumed(&fixture).await, "terminationProtection");
    fixture.put(STATE, &state(json!({}), false));
    fixture.put(&run.key().kept(), r#"{"until": "2099-01-31"}"#);
    assert_refused(&fixture, &resumed(&fixture).await, "is kept");
}

#[tokio::test(start_paused = true)]
async fn a_keeper_that_someone_else_has_started_gets_no_lock_for_another_run() {
    let (mut fixture, run) = after_wait(json!({"region": "us-west-2"})).await;
    fixture.restart(&[("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/*")]);
    let target = Target { role_arn: "arn:aws:iam::210987654321:role/ebb-target".into(), external_id: None };
    for other in [
        Run { stack: "Other".into(), ..run.clone() },
        Run { region: "eu-west-1".into(), ..run.clone() },
        Run { prefix: "other".into(), ..run.clone() },
        Run { options: Options { delete_data: true, ..run.options.clone() }, ..run.clone() },
        Run { confirm_resources: vec!["Jobs1".into()], ..run.clone() },
        Run { goes_with: vec!["Neighbour".into()], ..run.clone() },
        Run { expected_last_modified: Some(Instant::from_millis(1)), ..run.clone() },
        Run { timestamp: T + Duration::from_millis(1), ..run.clone() },
        Run { target: Some(target), ..run.clone() },
        Run { dry_run: true, ..run.clone() },
    ] {
        fixture.account.keeps(Some(other));
        assert_refused(&fixture, &resumed(&fixture).await, "not the one that its execution asked for");
    }
    fixture.account.keeps(Some(run.clone()));
    assert_eq!(resumed(&fixture).await, OpenAnswer::unplanned(run));
}

#[tokio::test(start_paused = true)]
async fn a_teardown_that_is_redriven_in_its_wait_takes_no_lock() {
    let (fixture, _) = after_wait(json!({})).await;
    let answer = Box::pin(resume(&OpenRequest { redrives: 1, ..request() }, &fixture.deps)).await.unwrap();
    assert_refused(&fixture, &answer, "redriven");
}

#[tokio::test(start_paused = true)]
async fn a_run_waits_without_a_lock_while_the_installation_is_paused_or_the_bucket_fails() {
    let (mut fixture, run) = after_wait(json!({})).await;
    fixture.restart(&[("EBB_PAUSED", "true")]);
    assert_eq!((resumed(&fixture).await, fixture.object(LOCK)), (OpenAnswer::waiting(run.clone(), 120), None));
    fixture.cold();
    fixture.fail(format!("GET {STATE}"), 1, BucketErrorKind::Unavailable);
    assert_eq!(Box::pin(resume(&request(), &fixture.deps)).await.unwrap_err().name, "Error");
    assert_eq!(resumed(&fixture).await, OpenAnswer::unplanned(run));
}

#[tokio::test(start_paused = true)]
async fn after_a_wait_a_name_must_still_mean_the_id_that_the_run_has() {
    let (fixture, run) = after_wait(json!({"retainResources": ["Jobs"]})).await;
    let before = fixture.object(STATE).unwrap();
    fixture.put(STATE, &state(json!({"Jobs1": queue("S/Old/Resource", "a"), "Jobs2": queue("S/Jobs/Resource", "a")}), false));
    assert_refused(&fixture, &resumed(&fixture).await, "no longer means the same resource");
    fixture.put(STATE, &before);
    assert_eq!(resumed(&fixture).await, OpenAnswer::unplanned(run));
}
