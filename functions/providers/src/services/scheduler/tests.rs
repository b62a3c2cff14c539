use ebb_model::{Code, ErrorKind, Instant, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

const DELETE: &[&str] = &["DELETE", "/schedules/nightly"];
const IN_GROUP: &[&str] = &["DELETE", "/schedules/nightly", "groupName=jobs"];
const LIST: &[&str] = &["GET", "/schedules?", "NamePrefix=nightly"];

fn schedule(id: &str, properties: Value) -> Bench {
    Bench::new("AWS::Scheduler::Schedule", id, properties)
}

/// A schedule in the default group, as a stack records it.
fn plain() -> Bench {
    schedule("nightly", json!({ "ScheduleExpression": "rate(1 day)" }))
}

fn grouped() -> Bench {
    schedule("nightly", json!({ "GroupName": "jobs" }))
}

#[tokio::test]
async fn one_call_with_the_group_deletes_a_schedule() {
    let arn = "arn:aws:scheduler:us-east-1:123456789012:schedule/jobs/nightly";
    for mut bench in
        [grouped(), schedule(arn, json!({})), schedule(arn, json!({ "GroupName": "***" })), schedule("jobs/nightly", json!({}))]
    {
        let script = Script::new().json(IN_GROUP, 200, json!({})).json_error(IN_GROUP, "ResourceNotFoundException", "no");
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
    let script = Script::new().json(DELETE, 200, json!({}));
    assert_eq!(plain().delete(&script).await, Ok(Progress::DELETED));
    assert!(!script.seen()[0].contains("groupName"), "{:?}", script.seen());
}

fn listed(schedules: &[(&str, &str)]) -> Value {
    let items: Vec<Value> = schedules.iter().map(|(name, group)| json!({ "Name": name, "GroupName": group })).collect();
    json!({ "Schedules": items })
}

// Without its group, Ebb would search only the default group, and a not-found error would hide a schedule that still exists.
#[tokio::test]
async fn a_schedule_without_properties_is_searched_in_all_groups() {
    let script = Script::new()
        .json(LIST, 200, json!({ "Schedules": [{ "Name": "nightly-report", "GroupName": "other" }], "NextToken": "more" }))
        .json(&["GET", "NextToken=more"], 200, listed(&[("nightly", "jobs")]))
        .json(IN_GROUP, 200, json!({}));
    assert_eq!(schedule("nightly", json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().json(LIST, 200, listed(&[("nightly-report", "jobs")]));
    assert_eq!(schedule("nightly", json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

#[tokio::test]
async fn a_name_in_two_groups_is_skipped() {
    let script = Script::new().json(LIST, 200, listed(&[("nightly", "jobs"), ("nightly", "other")]));
    let progress = schedule("nightly", json!({})).delete(&script).await;
    assert!(matches!(progress, Ok(Progress::Skipped { reason: Code::MissingAddress, .. })));
    script.assert_done();
}

/// For example a schedule that another deployment created under the same name. The check must find it wherever the delete would.
#[tokio::test]
async fn a_schedule_that_was_created_after_the_deployment_is_not_deleted() {
    const GET: &[&str] = &["GET", "/schedules/nightly", "groupName=jobs"];
    let records =
        [("nightly", json!({ "GroupName": "jobs" })), ("jobs/nightly", json!({ "GroupName": "***" })), ("nightly", json!({}))];
    for (id, properties) in records {
        for (created, is_newer) in [(1_764_000_000, false), (1_764_900_000, true)] {
            let mut bench = schedule(id, properties.clone());
            bench.deployed_at = Instant::from_millis(1_764_500_000_000);
            let searched = |script: Script| match properties == json!({}) {
                true => script.json(LIST, 200, listed(&[("nightly", "jobs")])),
                false => script,
            };
            let mut script = searched(Script::new()).json(GET, 200, json!({ "CreationDate": created }));
            if !is_newer {
                script = searched(script).json(IN_GROUP, 200, json!({}));
            }
            let expected = if is_newer { Err(true) } else { Ok(Progress::DELETED) };
            let answer = bench.delete(&script).await.map_err(|error| error.reason == Code::CreatedAgain);
            assert_eq!(answer, expected, "{id} {properties}");
            script.assert_done();
        }
    }
}

// Cloud Control searches the name in the default group and reports a success without deleting anything.
#[tokio::test]
async fn the_provider_also_deletes_a_schedule_of_cloud_control() {
    let mut bench = grouped();
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    let script = Script::new().json(IN_GROUP, 200, json!({}));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    assert_not_addressed(
        schedule("arn:aws:scheduler:eu-west-1:123456789012:schedule/jobs/nightly", json!({})),
        Code::WrongRegion,
    )
    .await;
    let arn = "arn:aws:scheduler:us-east-1:123456789012";
    for id in [
        String::new(),
        "jobs/".into(),
        "/nightly".into(),
        "a/b/c".into(),
        "jobs/..".into(),
        format!("{arn}:schedule/nightly"),
        format!("{arn}:schedule-group/jobs"),
    ] {
        assert_not_addressed(schedule(&id, json!({})), Code::MalformedPhysicalId).await;
    }
    assert_not_addressed(schedule("***", json!({})), Code::MaskedAddress).await;
    assert_not_addressed(schedule("nightly", json!({ "GroupName": "***" })), Code::MaskedAddress).await;
    // None of these values means the default group.
    for odd in [json!({ "Ref": "Group" }), json!(""), json!(7), json!(["jobs"])] {
        assert_not_addressed(schedule("nightly", json!({ "GroupName": odd })), Code::MissingAddress).await;
    }
}

#[tokio::test]
async fn other_errors_are_classified() {
    for (code, kind) in [("ValidationException", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
        let script = Script::new().json_error(DELETE, code, "no");
        assert_eq!(plain().delete(&script).await.map_err(|e| e.kind), Err(kind), "{code}");
    }
}
