//! Whole runs that leave something, with and without `deleteLogs`.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::stored::list::List;
use ebb_engine::{TaskOutcome, migrate};
use ebb_model::{BucketErrorKind, Code, Preflight, Run};
use serde_json::{Value, json};

use crate::testing::*;

const LIST: &str = "ebb/leftovers/cdkd/S/us-east-1.json";
const GROUP: &str = "/aws/lambda/api";
const DELETE: &str = "S/logs:/aws/lambda/api";

fn row(resource_type: &str, physical_id: &str, policy: &str) -> Value {
    json!({"resourceType": resource_type, "physicalId": physical_id, "deletionPolicy": policy, "properties": {}, "dependencies": []})
}

fn function() -> Value {
    row("AWS::Lambda::Function", "api", "Delete")
}

fn put_state(fixture: &Fixture, stack: &str, region: &str, resources: Value) {
    let state = json!({"version": 9, "stackName": stack, "region": region, "resources": resources, "lastModified": 1});
    fixture.put(&format!("cdkd/{stack}/{region}/state.json"), &state.to_string());
}

fn with_function() -> Fixture {
    let fixture = Fixture::new();
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function()}));
    fixture
}

struct Ended {
    /// The IDs of the deletes of each wave.
    waves: Vec<Vec<String>>,
    output: Value,
}

fn locked(fixture: &Fixture, run_id: &str, options: Value) -> Run {
    let run = Run { run_id: run_id.into(), ..run("S", "us-east-1", options) };
    let has_state = |stack: &&str| *stack == "S" || fixture.object(&run.key().sibling(stack).state()).is_some();
    if !run.dry_run {
        for stack in ["S", "S~Child"].into_iter().filter(has_state) {
            fixture.put_lock(&run.key().sibling(stack), &run, None);
        }
    }
    run
}

/// Every delete succeeds, except those in `but`.
async fn tear_down(fixture: &Fixture, run_id: &str, options: Value, but: &[(&str, TaskOutcome)]) -> Ended {
    go_on(Segment::new(fixture, locked(fixture, run_id, options)), but).await
}

async fn go_on(mut segment: Segment<'_>, but: &[(&str, TaskOutcome)]) -> Ended {
    let mut waves = Vec::new();
    for _ in 0..20 {
        let answer = segment.plan().await;
        if answer.next == PlanNext::Finish {
            return Ended { waves, output: answer.output.unwrap() };
        }
        match answer.tasks.iter().all(|task| task.is_preflight()) {
            true => segment.all(TaskOutcome::Checked(Preflight::Clear), &[]),
            false => {
                waves.push(answer.tasks.iter().map(|task| task.id.clone()).collect());
                segment.all(TaskOutcome::Deleted, but);
            }
        }
    }
    panic!("the run does not end: {:?}", segment.answer);
}

fn listed(fixture: &Fixture) -> Vec<String> {
    let list = fixture.object(LIST).map(|body| migrate::leftovers(body.as_bytes()).unwrap()).unwrap_or_default();
    list.open(T).map(|entry| format!("{}: {}", entry.physical_id, entry.why)).collect()
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_leaves_nothing_and_a_dry_run_read_the_list_once_and_do_not_write_it() {
    let fixture = Fixture::new();
    put_state(&fixture, "S", "us-east-1", json!({"Queue": row("AWS::SQS::Queue", "q", "Delete")}));
    assert_eq!(tear_down(&fixture, "1", json!({}), &[]).await.output["result"], "Deleted");
    assert_eq!(
        Vec::from_iter(fixture.calls().into_iter().filter(|call| call.contains("ebb/leftovers/"))),
        [format!("GET {LIST}")]
    );
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function(), "Table": row("AWS::DynamoDB::Table", "S-Table", "Retain")}));
    let dry = tear_down(&fixture, "2", json!({"dryRun": true}), &[]).await.output;
    assert!(dry["warnings"][0].as_str().unwrap().contains("will fail at the name of Table."), "{dry}");
    let calls: Vec<String> = fixture.calls().into_iter().filter(|call| call.contains(LIST)).collect();
    assert_eq!(calls, [format!("GET {LIST}")]);
}

/// A partial teardown has removed what retained the group, and the stack was deployed again since.
#[tokio::test(start_paused = true)]
async fn a_plan_offers_no_option_for_a_log_group_that_the_list_retains() {
    let fixture = Fixture::new();
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function()}));
    let group = |output: Value| output["effects"][0]["resources"][0].clone();
    let free = group(tear_down(&fixture, "1", json!({"dryRun": true}), &[]).await.output);
    assert_eq!(free["option"], "deleteLogs");
    let mut list = List::default();
    list.retained_logs.insert(free["name"].as_str().unwrap().to_owned());
    fixture.put(LIST, &json!(list).to_string());
    let retained = group(tear_down(&fixture, "2", json!({"dryRun": true}), &[]).await.output);
    assert_eq!((&retained["name"], retained.get("option")), (&free["name"], None));
}

#[tokio::test(start_paused = true)]
async fn a_log_group_is_listed_without_a_further_wave_and_a_later_run_deletes_it_last() {
    let fixture = with_function();
    assert_eq!(tear_down(&fixture, "1", json!({}), &[]).await.waves, [["S/Fn"]]);
    assert_eq!(
        listed(&fixture),
        [format!("{GROUP}: AWS does not delete it with its resource, and the request did not set deleteLogs")]
    );

    let mut function = function();
    function["dependencies"] = json!(["Role"]);
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function, "Role": row("AWS::IAM::Role", "r", "Delete")}));
    let dry = tear_down(&fixture, "2", json!({"deleteLogs": true, "dryRun": true}), &[]).await;
    assert_eq!(
        dry.output["message"],
        "2 resources would be deleted; 1 log group would be deleted if AWS made any; nothing was changed"
    );
    assert!(dry.waves.is_empty());

    let Ended { waves, output } = tear_down(&fixture, "3", json!({"deleteLogs": true}), &[]).await;
    assert_eq!(waves, [["S/Fn"], ["S/Role"], [DELETE]]);
    assert_eq!(
        (&output["message"], &output["counts"]["deleted"]),
        (&json!("2 resources deleted; 1 log group deleted"), &json!(2))
    );
    assert!(fixture.object(LIST).unwrap().contains("a late log line makes AWS create it again"));
}

#[tokio::test(start_paused = true)]
async fn a_log_group_that_cannot_be_deleted_is_listed_and_does_not_keep_the_stack() {
    let protected = Preflight::Refuses { reason: Code::Protected, message: "deletion protection is on".into() };
    for outcome in [TaskOutcome::Failed, TaskOutcome::Checked(protected)] {
        let fixture = with_function();
        let output = tear_down(&fixture, "1", json!({"deleteLogs": true}), &[("api", outcome)]).await.output;
        assert_eq!((&output["result"], fixture.object("cdkd/S/us-east-1/state.json")), (&json!("Deleted"), None));
        assert!(output["warnings"][0].as_str().unwrap().contains(GROUP), "{output}");
        assert!(listed(&fixture)[0].starts_with("/aws/lambda/api: Ebb could not delete it"), "{:?}", listed(&fixture));
    }
}

#[tokio::test(start_paused = true)]
async fn deny_types_keeps_log_groups() {
    let fixture = Fixture::with(&[("EBB_DENY_TYPES", "AWS::Logs::*")]);
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function()}));
    let Ended { waves, output } = tear_down(&fixture, "1", json!({"deleteLogs": true}), &[]).await;
    assert_eq!(waves, [["S/Fn"]]);
    assert!(output["warnings"][0].as_str().unwrap().contains("DenyTypes"), "{output}");
    assert_eq!(listed(&fixture).len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_log_group_stays_if_another_state_of_its_region_has_it() {
    let group = || json!({"Logs": row("AWS::Logs::LogGroup", GROUP, "Delete")});
    for (stack, region, is_deleted) in [("Other", "us-east-1", false), ("S~Child", "us-east-1", false), ("S", "eu-west-1", true)]
    {
        let fixture = Fixture::new();
        put_state(
            &fixture,
            "S",
            "us-east-1",
            json!({"Fn": function(), "Child": row("AWS::CloudFormation::Stack", "c", "Retain")}),
        );
        put_state(&fixture, stack, region, group());
        let waves = tear_down(&fixture, "1", json!({"deleteLogs": true}), &[]).await.waves;
        assert_eq!(waves.concat().contains(&DELETE.to_owned()), is_deleted, "{stack}");
    }
    let fixture = with_function();
    fixture.put("cdkd/Newer/us-east-1/state.json", &json!({"version": 999, "resources": group()}).to_string());
    assert!(!tear_down(&fixture, "1", json!({"deleteLogs": true}), &[]).await.waves.concat().contains(&DELETE.to_owned()));
}

#[tokio::test(start_paused = true)]
async fn a_log_group_stays_if_a_stack_that_records_it_is_deployed_during_the_run() {
    let fixture = with_function();
    let mut segment = Segment::new(&fixture, locked(&fixture, "1", json!({"deleteLogs": true})));
    assert_eq!(segment.plan_after_checks().await.tasks[0].id, "S/Fn");
    segment.all(TaskOutcome::Deleted, &[]);
    put_state(&fixture, "Other", "us-east-1", json!({"Logs": row("AWS::Logs::LogGroup", GROUP, "Delete")}));
    fixture.wait(Duration::from_secs(11)).await;
    assert!(go_on(segment, &[]).await.waves.is_empty());
    assert_eq!(fixture.object(LIST), None);
}

/// CDK's `LogRetention` depends on the function, so it is deleted first.
#[tokio::test(start_paused = true)]
async fn a_log_retention_keeps_its_group_after_an_earlier_run_has_deleted_it() {
    let fixture = Fixture::new();
    let mut retention = row("Custom::LogRetention", GROUP, "Delete");
    retention["properties"] = json!({"LogGroupName": GROUP, "ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:h"});
    retention["dependencies"] = json!(["Fn"]);
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function(), "Retention": retention}));
    assert_eq!(tear_down(&fixture, "1", json!({}), &[("Fn", TaskOutcome::Failed)]).await.output["result"], "Partial");
    assert!(listed(&fixture).is_empty());
    assert_eq!(tear_down(&fixture, "2", json!({"deleteLogs": true}), &[]).await.waves, [["S/Fn"]]);
    assert_eq!(listed(&fixture), [format!("{GROUP}: an earlier deployment has retained it")]);

    // The next life of the stack has no such resource, but the group still has the logs of the first.
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function()}));
    assert_eq!(tear_down(&fixture, "3", json!({"deleteLogs": true}), &[]).await.waves, [["S/Fn"]]);
}

#[tokio::test(start_paused = true)]
async fn a_log_retention_keeps_its_group_if_the_list_cannot_be_written_after_its_delete() {
    let fixture = Fixture::new();
    let mut retention = row("Custom::LogRetention", GROUP, "Delete");
    retention["properties"] = json!({"LogGroupName": GROUP, "ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:h"});
    retention["dependencies"] = json!(["Fn"]);
    put_state(&fixture, "S", "us-east-1", json!({"Fn": function(), "Retention": retention}));
    let mut segment = Segment::new(&fixture, locked(&fixture, "1", json!({})));
    assert_eq!(segment.plan_after_checks().await.tasks[0].id, "S/Retention");
    segment.all(TaskOutcome::Deleted, &[]);
    fixture.fail(format!("PUT {LIST}"), 99, ebb_model::BucketErrorKind::Unavailable);
    assert_eq!(go_on(segment, &[("Fn", TaskOutcome::Failed)]).await.output["result"], "Partial");
    fixture.fail(format!("PUT {LIST}"), 0, ebb_model::BucketErrorKind::Unavailable);
    assert_eq!(tear_down(&fixture, "2", json!({"deleteLogs": true}), &[]).await.waves, [["S/Fn"]]);
}

#[tokio::test(start_paused = true)]
async fn a_list_that_cannot_be_used_keeps_the_log_groups_but_not_the_stack() {
    let newer = r#"{"version": 99}"#;
    let fixture = with_function();
    fixture.put(LIST, newer);
    let Ended { waves, output } = tear_down(&fixture, "1", json!({"deleteLogs": true}), &[]).await;
    assert_eq!((waves.len(), &output["result"]), (1, &json!("Deleted")));
    assert!(output["warnings"][0].as_str().unwrap().contains("it has version 99"), "{output}");
    assert_eq!(fixture.object(LIST).as_deref(), Some(newer));
}

#[tokio::test(start_paused = true)]
async fn the_state_of_a_nested_stack_waits_for_the_list() {
    let fixture = Fixture::new();
    let mut child = row("AWS::CloudFormation::Stack", "c", "Delete");
    child["dependencies"] = json!(["Queue"]);
    put_state(&fixture, "S", "us-east-1", json!({"Child": child, "Queue": row("AWS::SQS::Queue", "q", "Delete")}));
    put_state(&fixture, "S~Child", "us-east-1", json!({"Photos": row("AWS::S3::Bucket", "photos", "Retain")}));
    fixture.fail(format!("PUT {LIST}"), 1, BucketErrorKind::Unavailable);
    let mut segment = Segment::new(&fixture, locked(&fixture, "1", json!({})));
    // The check of the queue asks CloudFormation about the bucket.
    assert!(segment.plan().await.tasks[0].is_preflight());
    assert!(fixture.object("cdkd/S~Child/us-east-1/state.json").is_some());
    segment.all(TaskOutcome::Checked(ebb_model::Preflight::Clear), &[]);
    assert_eq!(segment.plan().await.next, PlanNext::Wait);
    assert!(fixture.object("cdkd/S~Child/us-east-1/state.json").is_some());
    assert_eq!(segment.plan().await.tasks[0].id, "S/Queue");
    assert_eq!(fixture.object("cdkd/S~Child/us-east-1/state.json"), None);
    assert_eq!(listed(&fixture), ["photos: retained by its DeletionPolicy"]);
}

#[tokio::test(start_paused = true)]
async fn a_legacy_state_stays_with_the_resources_that_only_it_lists() {
    let fixture = Fixture::new();
    let queue = |id: &str, policy: &str| row("AWS::SQS::Queue", id, policy);
    put_state(&fixture, "S", "us-east-1", json!({"Queue": queue("q", "Delete"), "Kept": queue("kept", "Retain")}));
    let resources = json!({"Queue": queue("q", "Delete"), "Kept": queue("kept", "Delete"), "Old": queue("old", "Delete")});
    let mut legacy = json!({"version": 1, "region": "us-east-1", "resources": resources, "lastModified": 7});
    fixture.put("cdkd/S/state.json", &legacy.to_string());
    let output = tear_down(&fixture, "1", json!({}), &[]).await.output;
    assert!(output["warnings"][0].as_str().unwrap().contains("only it lists these resources: Old (old)."), "{output}");
    legacy["resources"] = json!({"Old": queue("old", "Delete")});
    assert_eq!(serde_json::from_str::<serde_json::Value>(&fixture.object("cdkd/S/state.json").unwrap()).unwrap(), legacy);
    assert_eq!(tear_down(&fixture, "2", json!({}), &[]).await.output["counts"]["deleted"], 1);
    assert_eq!(fixture.object("cdkd/S/state.json"), None);
}
