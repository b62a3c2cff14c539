//! A teardown that names a dry run in `plan` deletes no more than that shows.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{RunRecord, Status, TaskOutcome, TaskResult};
use ebb_model::aws::BucketErrorKind;
use ebb_model::{Code, Instant, Preflight, Refusal, Run, RunResult, run_id};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deleted, deploy, row, state};
use crate::check::CheckNext;
use crate::testing::{Fixture, Segment, run};

pub(super) const QUEUE: &str = "AWS::SQS::Queue";
pub(super) const BUCKET: &str = "AWS::S3::Bucket";
pub(super) const DATABASE: &str = "AWS::RDS::DBInstance";
const STACK: &str = "AWS::CloudFormation::Stack";

pub(super) fn plain(resource_type: &str, id: &str) -> Value {
    row(resource_type, id, json!({}), &[])
}

pub(super) fn with_policy(mut row: Value, policy: &str) -> Value {
    row["deletionPolicy"] = policy.into();
    row
}

/// What a worker's check finds, and what happens in the bucket when the first delete begins.
#[derive(Clone, Copy, Default)]
pub(super) struct World<'a> {
    pub(super) protected: &'a [&'a str],
    /// Only the check right before its delete finds it protected.
    pub(super) protected_later: Option<&'a str>,
    /// Only its delete finds it protected.
    pub(super) protected_last: Option<&'a str>,
    /// When AWS created these, if it is after the first deployment.
    pub(super) created: Option<(&'a str, Instant)>,
    pub(super) goes_meanwhile: Option<&'a str>,
}

/// A whole run of the stack `S`. Every delete succeeds.
pub(super) async fn finish(fixture: &Fixture, request: Value, world: World<'_>) -> RunRecord {
    fixture.wait(Duration::from_secs(1)).await;
    let mut run = run("S", REGION, request.clone());
    run.timestamp = fixture.deps.services.clock.now();
    run.run_id = run_id(&run.execution, run.timestamp);
    let list = |field: &str| serde_json::from_value(request[field].clone()).unwrap_or_default();
    let run = Run {
        plan: request["plan"].as_str().map(str::to_owned),
        retain_resources: list("retainResources"),
        confirm_resources: list("confirmResources"),
        denied_options: list("denied"),
        ..run
    };
    if !run.dry_run {
        for stack in ["S", "S~Child"] {
            fixture.put_lock(&run.key().sibling(stack), &run, None);
        }
    }
    let mut segment = Segment::new(fixture, run.clone());
    for _ in 0..30 {
        let answer = Box::pin(segment.plan()).await;
        if answer.next == PlanNext::Finish {
            return fixture.record(&run);
        }
        if let Some(stack) = world.goes_meanwhile
            && answer.tasks.iter().any(|task| !task.is_preflight())
        {
            fixture.bucket.memory.raw_delete(&format!("cdkd/{stack}/{REGION}/state.json"));
        }
        let result = |task: &ebb_engine::Task| {
            let with_outcome = |outcome| TaskResult::new(&task.id, task.step, outcome);
            let refuses = |reason| with_outcome(TaskOutcome::Checked(Preflight::Refuses { reason, message: "no".into() }));
            match world.protected.contains(&task.id.as_str()) {
                _ if !task.is_preflight() && world.protected_later == Some(task.id.as_str()) => {
                    TaskResult { reason: Some(Code::Protected.into()), ..with_outcome(TaskOutcome::Checked(Preflight::Clear)) }
                }
                is_on
                    if !task.is_preflight()
                        && task.protection_stays
                        && (is_on || world.protected_last == Some(task.id.as_str())) =>
                {
                    with_outcome(TaskOutcome::Failed).because(Code::NotInPlan, "no")
                }
                _ if !task.is_preflight() => with_outcome(TaskOutcome::Deleted),
                _ if world.created.is_some_and(|(id, at)| id == task.id && at > task.deployed_at) => refuses(Code::CreatedAgain),
                true if !run.options.remove_protection => refuses(Code::Protected),
                is_on => TaskResult {
                    reason: is_on.then(|| Code::Protected.into()),
                    ..with_outcome(TaskOutcome::Checked(Preflight::Clear))
                },
            }
        };
        segment.request.results = answer.tasks.iter().map(result).collect();
    }
    panic!("no end");
}

pub(super) async fn dry_run(fixture: &Fixture, mut options: Value, world: World<'_>) -> RunRecord {
    options["dryRun"] = true.into();
    finish(fixture, options, world).await
}

async fn bound(fixture: &Fixture, plan: &RunRecord, mut options: Value, world: World<'_>) -> RunRecord {
    options["plan"] = plan.run.run_id.as_str().into();
    finish(fixture, options, world).await
}

fn result(record: &RunRecord) -> RunResult {
    record.ended.as_ref().unwrap().result
}

#[track_caller]
fn assert_refused(record: &RunRecord, refusal: Refusal, words: &str) {
    let error = record.run_error.as_ref().unwrap_or_else(|| panic!("not refused for {words}"));
    assert!(error.is(refusal) && error.message.contains(words), "{words}: {error:?}");
    assert_eq!((result(record), record.has_begun()), (RunResult::Refused, false));
}

fn shop() -> Value {
    json!({
        "Jobs": plain(QUEUE, "jobs"), "Orders": with_policy(plain(TABLE, "orders"), "Retain"), "Photos": plain(BUCKET, "photos"),
        "Db": plain(DATABASE, "db"), "Child": plain(STACK, "child"),
        "Role": {"resourceType": "AWS::IAM::Role", "physicalId": "role", "properties": {}, "attributes": {"RoleId": "AROA1"}},
    })
}

fn deploy_shop(fixture: &Fixture, root: Value, child: Value) {
    deploy(fixture, "S", root);
    deploy(fixture, "S~Child", child);
}

#[tokio::test(start_paused = true)]
async fn a_deployment_that_makes_the_teardown_delete_more_refuses_it_and_a_new_plan_ends_the_stack() {
    type Change = fn(&mut Value, &mut Value);
    let changes: [(&str, Change); 8] = [
        ("Late is new", |root, _| root["Late"] = plain(QUEUE, "late")),
        ("S~Child/Late is new", |_, child| child["Late"] = plain(TABLE, "late")),
        ("Jobs is another resource now", |root, _| root["Jobs"]["physicalId"] = "other".into()),
        ("Role is another resource now", |root, _| root["Role"]["attributes"]["RoleId"] = "AROA2".into()),
        ("Orders stays in the plan", |root, _| root["Orders"]["deletionPolicy"] = "Delete".into()),
        ("Db would get no final snapshot", |root, _| root["Db"]["deletionPolicy"] = "Delete".into()),
        ("Photos would be emptied", |root, _| {
            root["Photos"]["properties"]["Tags"] = json!([{"Key": "aws-cdk:auto-delete-objects", "Value": "true"}]);
        }),
        ("S~Child/Inner is another resource now", |_, child| child["Inner"]["resourceType"] = TABLE.into()),
    ];
    for (words, change) in changes {
        let (fixture, mut root, mut child) = (Fixture::new(), shop(), json!({"Inner": plain(QUEUE, "inner")}));
        deploy_shop(&fixture, root.clone(), child.clone());
        let plan = dry_run(&fixture, json!({}), World::default()).await;
        change(&mut root, &mut child);
        deploy_shop(&fixture, root.clone(), child.clone());
        assert_refused(&bound(&fixture, &plan, json!({}), World::default()).await, Refusal::BeyondPlan, words);
        assert_eq!(fixture.object(&format!("cdkd/S/{REGION}/state.json")), Some(state(root)));
        assert_eq!(fixture.object(&format!("cdkd/S~Child/{REGION}/state.json")), Some(state(child)));
        let plan = dry_run(&fixture, json!({}), World::default()).await;
        assert_eq!(result(&bound(&fixture, &plan, json!({}), World::default()).await), RunResult::Deleted, "{words}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_teardown_that_deletes_the_same_or_less_goes() {
    let (fixture, mut root, child) = (Fixture::new(), shop(), json!({"Inner": plain(QUEUE, "inner")}));
    deploy_shop(&fixture, root.clone(), child.clone());
    let plan = dry_run(&fixture, json!({"deleteData": true, "skipFinalSnapshot": true}), World::default()).await;
    root["Jobs"]["properties"]["DelaySeconds"] = 5.into();
    root["Archive"] = with_policy(plain(BUCKET, "archive"), "Retain");
    root.as_object_mut().unwrap().remove("Role");
    deploy_shop(&fixture, root, child);
    let record = bound(&fixture, &plan, json!({"retainResources": ["Photos"]}), World::default()).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec!["Child", "Db", "Jobs"]));
}

#[tokio::test(start_paused = true)]
async fn a_handler_may_empty_a_retained_bucket_only_if_the_plan_shows_that_or_deletes_the_bucket() {
    let handler = "arn:aws:lambda:us-east-1:123456789012:function:handler";
    let cleaner = |bucket: &str| {
        let properties = json!({"ServiceToken": handler, "Bucket": bucket, "InstallLatestAwsSdk": false});
        row("Custom::AWS", "cleaner", properties, &[])
    };
    let rows =
        |bucket: &str, policy: &str| json!({"Site": with_policy(plain(BUCKET, "site"), policy), "Cleaner": cleaner(bucket)});
    for (earlier, is_refused) in
        [(rows("other", "Retain"), true), (rows("site", "Retain"), false), (rows("site", "Delete"), false)]
    {
        let fixture = Fixture::new();
        deploy(&fixture, "S", earlier);
        let plan = dry_run(&fixture, json!({}), World::default()).await;
        deploy(&fixture, "S", rows("site", "Retain"));
        let record = bound(&fixture, &plan, json!({}), World::default()).await;
        match is_refused {
            true => assert_refused(&record, Refusal::BeyondPlan, "Cleaner could empty S/Site"),
            false => assert_eq!(deleted(&record), ["Cleaner"]),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_option_that_the_plan_lacked_refuses() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Jobs": plain(QUEUE, "jobs")}));
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    for option in ["deleteData", "removeProtection", "deleteLogs", "skipFinalSnapshot", "purgeEvents"] {
        let record = bound(&fixture, &plan, json!({option: true}), World::default()).await;
        assert_refused(&record, Refusal::BeyondPlan, &format!("made without {option}"));
    }
    let record = bound(&fixture, &plan, json!({"confirmResources": ["Jobs"]}), World::default()).await;
    assert_refused(&record, Refusal::BeyondPlan, "made without Jobs in confirmResources");
    assert_eq!(
        result(&bound(&fixture, &plan, json!({"skipGuarded": true, "lockWait": 5}), World::default()).await),
        RunResult::Deleted
    );
}

#[tokio::test(start_paused = true)]
async fn a_protection_that_someone_switches_on_after_the_plan_is_not_removed() {
    let (fixture, options) = (Fixture::new(), json!({"removeProtection": true, "deleteData": true}));
    let both = json!({"Orders": plain(TABLE, "orders"), "Carts": plain(TABLE, "carts")});
    deploy(&fixture, "S", both.clone());
    let (before, after) = (
        World { protected: &["S/Carts"], ..World::default() },
        World { protected: &["S/Carts", "S/Orders"], ..World::default() },
    );
    let plan = dry_run(&fixture, options.clone(), before).await;
    assert_refused(
        &bound(&fixture, &plan, options.clone(), after).await,
        Refusal::BeyondPlan,
        "shows: Orders has got deletion protection",
    );
    fixture.put(
        &format!("cdkd/S/{REGION}/state.json"),
        &json!({"version": 11, "terminationProtection": true, "resources": both}).to_string(),
    );
    assert_refused(
        &bound(&fixture, &plan, options.clone(), before).await,
        Refusal::BeyondPlan,
        "S has got terminationProtection",
    );
    deploy(&fixture, "S", both);
    assert_eq!(result(&bound(&fixture, &plan, options, before).await), RunResult::Deleted);
}

#[tokio::test(start_paused = true)]
async fn a_protection_that_someone_switches_on_during_the_run_keeps_its_resource() {
    let (fixture, options) = (Fixture::new(), json!({"removeProtection": true}));
    deploy(&fixture, "S", json!({"Orders": plain(TABLE, "orders"), "Jobs": row(QUEUE, "jobs", json!({}), &["Orders"])}));
    let plan = dry_run(&fixture, options.clone(), World::default()).await;
    let record = bound(&fixture, &plan, options, World { protected_later: Some("S/Orders"), ..World::default() }).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Partial, vec!["Jobs"]));
    assert!(record.resources["S/Orders"].has_reason(Code::NotInPlan));
}

#[tokio::test(start_paused = true)]
async fn a_table_that_a_later_deployment_made_again_under_its_name_refuses() {
    let (fixture, rows) = (Fixture::new(), json!({"Orders": plain(TABLE, "orders"), "Jobs": plain(QUEUE, "jobs")}));
    fixture.bucket.memory.written_at(fixture.deps.services.clock.now());
    deploy(&fixture, "S", rows.clone());
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    fixture.wait(Duration::from_hours(1)).await;
    let world = World { created: Some(("S/Orders", fixture.deps.services.clock.now())), ..World::default() };
    fixture.wait(Duration::from_mins(1)).await;
    fixture.bucket.memory.written_at(fixture.deps.services.clock.now());
    deploy(&fixture, "S", rows);
    assert_refused(&bound(&fixture, &plan, json!({}), world).await, Refusal::BeyondPlan, "Orders is another resource now");
    let plan = dry_run(&fixture, json!({}), world).await;
    assert_eq!(result(&bound(&fixture, &plan, json!({}), world).await), RunResult::Deleted);
}

fn share_orders() -> Fixture {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Orders": plain(TABLE, "orders"), "Jobs": plain(QUEUE, "jobs")}));
    deploy(&fixture, "Other", json!({"Orders": plain(TABLE, "orders")}));
    fixture
}

#[tokio::test(start_paused = true)]
async fn what_stays_for_a_neighbour_is_not_deleted_when_the_neighbour_has_gone() {
    let fixture = share_orders();
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    let record = bound(&fixture, &plan, json!({}), World::default()).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec!["Jobs"]));

    let fixture = share_orders();
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    fixture.bucket.memory.raw_delete(&format!("cdkd/Other/{REGION}/state.json"));
    assert_refused(&bound(&fixture, &plan, json!({}), World::default()).await, Refusal::BeyondPlan, "Orders stays in the plan");
}

#[tokio::test(start_paused = true)]
async fn a_neighbour_that_goes_during_the_run_leaves_the_resource_in_the_state() {
    let fixture = share_orders();
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    let record = bound(&fixture, &plan, json!({}), World { goes_meanwhile: Some("Other"), ..World::default() }).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Partial, vec!["Jobs"]));
    assert!(record.resources["S/Orders"].has_reason(Code::NotInPlan));
    assert!(fixture.object(&format!("cdkd/S/{REGION}/state.json")).unwrap().contains("orders"));
    let report: Value =
        serde_json::from_str(&fixture.object(&record.run.key().report_json(&record.run.run_id)).unwrap()).unwrap();
    let inputs = report["nextInputs"].as_array().unwrap();
    assert!(!inputs.is_empty() && inputs.iter().all(|next| next["input"]["plan"] == *plan.run.run_id), "{inputs:?}");

    assert_refused(&bound(&fixture, &plan, json!({}), World::default()).await, Refusal::BeyondPlan, "Orders stays in the plan");
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    assert_eq!(deleted(&bound(&fixture, &plan, json!({}), World::default()).await), ["Orders"]);
}

#[tokio::test(start_paused = true)]
async fn a_log_group_that_the_plan_left_to_another_stack_is_listed_and_the_stack_goes() {
    let (fixture, options) = (Fixture::new(), json!({"deleteLogs": true}));
    deploy(&fixture, "S", json!({"Api": plain("AWS::Lambda::Function", "api")}));
    deploy(
        &fixture,
        "Other",
        json!({"Board": row("AWS::CloudWatch::Dashboard", "board", json!({"DashboardBody": "SOURCE '/aws/lambda/api'"}), &[])}),
    );
    let plan = dry_run(&fixture, options.clone(), World::default()).await;
    fixture.bucket.memory.raw_delete(&format!("cdkd/Other/{REGION}/state.json"));
    let record = bound(&fixture, &plan, options.clone(), World::default()).await;
    assert_eq!(deleted(&record), ["Api"]);
    assert!(record.traces.log_deletes.is_empty());
    assert!(fixture.object(&record.run.key().leftovers()).unwrap().contains("the plan does not delete it"));

    deploy(&fixture, "S", json!({"Api": plain("AWS::Lambda::Function", "api")}));
    let plan = dry_run(&fixture, options.clone(), World::default()).await;
    let record = bound(&fixture, &plan, options, World::default()).await;
    assert_eq!(Vec::from_iter(record.traces.log_deletes.values().map(|row| row.status)), [Status::Deleted]);
}

#[tokio::test(start_paused = true)]
async fn a_guard_of_the_plan_is_no_permission() {
    let (fixture, protected) = (Fixture::new(), World { protected: &["S/Orders"], ..World::default() });
    deploy(&fixture, "S", json!({"Orders": plain(TABLE, "orders"), "Jobs": plain(QUEUE, "jobs")}));
    let plan = dry_run(&fixture, json!({}), protected).await;
    assert_refused(&bound(&fixture, &plan, json!({}), protected).await, Refusal::Guarded, "Orders");
    let keeping = json!({"skipGuarded": true});
    assert_refused(
        &bound(&fixture, &plan, keeping.clone(), World::default()).await,
        Refusal::BeyondPlan,
        "Orders stays in the plan",
    );
    assert_eq!(deleted(&bound(&fixture, &plan, keeping, protected).await), ["Jobs"]);
}

#[tokio::test(start_paused = true)]
async fn the_check_refuses_a_plan_that_is_missing_foreign_refused_or_unreadable() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Jobs": plain(QUEUE, "jobs")}));
    let plan = dry_run(&fixture, json!({}), World::default()).await;
    let (id, stored) = (&plan.run.run_id, json!(plan));
    let key = plan.run.key().run_record(id);
    let request = json!({"stack": "S", "region": REGION, "confirm": "S", "plan": id});
    let refusal = async || {
        let answer = Box::pin(fixture.check(request.clone())).await;
        let cause: Value = serde_json::from_str(&answer.fail.cause.expect("a refusal")).unwrap();
        assert_eq!((&cause["result"], &cause["refusal"]), (&json!("Refused"), &json!("PlanNotValid")), "{cause}");
        cause["message"].as_str().unwrap().to_owned()
    };
    for (field, value, words) in [
        ("/run/stack", json!("Other"), "another stack"),
        ("/run/account", json!("210987654321"), "another stack"),
        ("/run/bucket", json!("copy"), "another stack"),
        ("/run/dryRun", json!(false), "not a dry run"),
        ("/ended", json!(null), "has not ended"),
        ("/ended/result", json!("ActiveImports"), "ended with ActiveImports"),
        ("/foresight", json!(null), "older version"),
        ("/recordVersion", json!(99), "version 99"),
        ("/resources", json!(7), "cannot be read"),
    ] {
        let mut changed = stored.clone();
        *changed.pointer_mut(field).unwrap() = value;
        fixture.put(&key, &changed.to_string());
        let message = refusal().await;
        assert!(message.contains(words), "{field}: {message}");
    }
    fixture.bucket.memory.raw_delete(&key);
    assert!(refusal().await.contains("no such dry run"));
    // It can also disappear between the check and the lock.
    assert_refused(&bound(&fixture, &plan, json!({}), World::default()).await, Refusal::PlanNotValid, "no such dry run");
    fixture.put(&key, &stored.to_string());
    fixture.fail(format!("GET {key}"), 1, BucketErrorKind::Denied);
    assert!(refusal().await.contains("cannot be read"));
    let answer = Box::pin(fixture.check(request.clone())).await;
    assert_eq!((answer.next == CheckNext::Refuse, answer.run.unwrap().plan.as_ref()), (false, Some(id)));

    let answer = fixture.check(json!({"stack": "S", "confirm": "S", "plan": "../../Other/x"})).await;
    assert!(answer.fail.cause.unwrap().contains("`plan` must be the `plan.id`"));
}

#[tokio::test(start_paused = true)]
async fn a_plan_ends_when_the_state_of_its_stack_is_deleted() {
    let (options, photos) = (json!({"deleteData": true}), json!({"Photos": plain(BUCKET, "photos")}));
    for by in ["nobody", "Ebb", "cdkd"] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", photos.clone());
        let plan = dry_run(&fixture, options.clone(), World::default()).await;
        fixture.wait(Duration::from_secs(1)).await;
        let state = plan.run.key().state();
        if by == "Ebb" {
            assert_eq!(deleted(&bound(&fixture, &plan, options.clone(), World::default()).await), ["Photos"]);
            fixture.fail(format!("VERSIONS {state}"), 9, BucketErrorKind::Denied);
        } else if by == "cdkd" {
            fixture.bucket.memory.raw_delete(&state);
        }
        deploy(&fixture, "S", photos.clone());
        let mut record = bound(&fixture, &plan, options.clone(), World::default()).await;
        if by != "nobody" {
            assert_refused(&record, Refusal::PlanNotValid, "the stack was deleted after it");
            let plan = dry_run(&fixture, options.clone(), World::default()).await;
            record = bound(&fixture, &plan, options.clone(), World::default()).await;
        }
        assert_eq!(deleted(&record), ["Photos"], "{by}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_protection_that_is_set_after_the_last_check_needs_a_new_plan() {
    let (fixture, options) = (Fixture::new(), json!({"removeProtection": true}));
    deploy(&fixture, "S", json!({"Orders": plain(TABLE, "orders"), "Jobs": plain(QUEUE, "jobs")}));
    let plan = dry_run(&fixture, options.clone(), World::default()).await;
    let record = bound(&fixture, &plan, options.clone(), World { protected_last: Some("S/Orders"), ..World::default() }).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Partial, vec!["Jobs"]));
    let orders = &record.resources["S/Orders"];
    assert!(orders.status == Status::Blocked && orders.has_reason(Code::NotInPlan), "{orders:?}");

    let world = World { protected: &["S/Orders"], ..World::default() };
    let plan = dry_run(&fixture, options.clone(), world).await;
    assert_eq!(deleted(&bound(&fixture, &plan, options, world).await), ["Orders"]);
}
