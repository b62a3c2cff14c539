//! A dry run with `afterPlans` shows what the teardown does after those of the earlier stacks.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{RunRecord, TaskOutcome};
use ebb_model::{Code, Preflight, Run, run_id};
use serde_json::{Value, json};

use super::bound::{BUCKET, DATABASE, QUEUE, plain, with_policy};
use super::scene::{REGION, TABLE, deleted, deploy, row, tear_down};
use crate::testing::{Fixture, Segment, run};

const KEY: &str = "1234abcd-12ab-34cd-56ef-1234567890ab";
const ORDERS: &str = "arn:aws:dynamodb:us-east-1:123456789012:table/orders";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:login-AbCdEf";

/// The check finds a resource `Full` guarded.
async fn plan(fixture: &Fixture, stack: &str, options: &Value, after: Option<&RunRecord>) -> RunRecord {
    fixture.wait(Duration::from_millis(1)).await;
    let (run, timestamp) = (run(stack, REGION, options.clone()), fixture.deps.services.clock.now());
    let after_plans = after.iter().map(|plan| format!("{REGION}/{}/{}", plan.run.stack, plan.run.run_id)).collect();
    let run = Run { dry_run: true, timestamp, run_id: run_id(&run.execution, timestamp), after_plans, ..run };
    let mut segment = Segment::new(fixture, run.clone());
    while Box::pin(segment.plan()).await.next == PlanNext::Wave {
        let full = TaskOutcome::Checked(Preflight::Refuses { reason: Code::DataGuard, message: "not empty".into() });
        segment.all(TaskOutcome::Checked(Preflight::Clear), &[("Full", full)]);
    }
    let report = run.key().run_record(&run.run_id).replace(".json", ".report.json");
    assert!(fixture.object(&report).is_some(), "{report}");
    fixture.record(&run)
}

fn planned(plan: &RunRecord) -> Vec<&str> {
    plan.in_stack(&plan.run.stack).filter(|(_, row)| row.would_be_deleted()).map(|(id, _)| id).collect()
}

fn data() -> Value {
    json!({"Key": plain("AWS::KMS::Key", KEY), "Login": plain("AWS::SecretsManager::Secret", SECRET), "Orders": plain(TABLE, "orders")})
}

fn user() -> Value {
    row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": {"TABLE": ORDERS}}}), &[])
}

fn encrypted(key: &str) -> Value {
    row(TABLE, "carts", json!({"SSESpecification": {"KMSMasterKeyId": key}}), &[])
}

/// Plans the stacks, each after the one before it, and [`data`] last. Its plan and its bound teardown both delete `expected`.
async fn assert_deletes(earlier: &[Value], options: Value, expected: &[&str]) {
    let fixture = Fixture::new();
    for (n, resources) in earlier.iter().cloned().chain([data()]).enumerate() {
        deploy(&fixture, &format!("S{n}"), resources);
    }
    let (before, mut plans) = (fixture.everything(), Vec::new());
    for n in 0..=earlier.len() {
        plans.push(plan(&fixture, &format!("S{n}"), &options, plans.last()).await);
    }
    assert_eq!(planned(&plans[earlier.len()]), expected, "{earlier:?}");
    let after: Vec<_> = fixture.everything().into_iter().filter(|(key, _)| !key.starts_with("ebb/runs/")).collect();
    assert_eq!(after, before, "a dry run writes only its record and its report");
    for plan in &plans {
        let bound = Run { plan: Some(plan.run.run_id.clone()), ..run(&plan.run.stack, REGION, options.clone()) };
        assert_eq!(deleted(&Box::pin(tear_down(&fixture, bound, &[])).await), planned(plan), "{earlier:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn what_only_the_earlier_stack_used_or_recorded_is_deleted() {
    for earlier in [user(), encrypted(KEY), plain(TABLE, "orders")] {
        assert_deletes(&[json!({ "It": earlier })], json!({}), &["Key", "Login", "Orders"]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn what_the_earlier_stack_leaves_keeps_its_key_and_its_password() {
    let snapshot = [json!({"Db": with_policy(row(DATABASE, "db", json!({"KmsKeyId": KEY}), &[]), "Snapshot")})];
    assert_deletes(&snapshot, json!({}), &["Login", "Orders"]).await;
    assert_deletes(&snapshot, json!({"skipFinalSnapshot": true}), &["Key", "Login", "Orders"]).await;
    let password = json!({"MasterUserPassword": format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}")});
    assert_deletes(&[json!({"Db": with_policy(row(DATABASE, "db", password, &[]), "Retain")})], json!({}), &["Key", "Orders"])
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_plan_also_assumes_what_the_earlier_plan_assumes() {
    let first = json!({"Api": user(), "Carts": with_policy(encrypted("alias/shop"), "Retain")});
    let alias = row("AWS::KMS::Alias", "alias/shop", json!({"AliasName": "alias/shop", "TargetKeyId": KEY}), &[]);
    assert_deletes(&[first, json!({ "Alias": alias })], json!({}), &["Login", "Orders"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_stack_counts_as_gone_only_as_far_as_its_teardown_would_get() {
    let fixture = Fixture::new();
    deploy(&fixture, "Data", data());
    let full = row(BUCKET, "photos", json!({"BucketEncryption": {"KMSMasterKeyID": KEY}}), &[]);
    deploy(&fixture, "Api", json!({"Full": full, "Shared": plain(TABLE, "orders")}));
    let refused = plan(&fixture, "Api", &json!({}), None).await;
    assert_eq!(planned(&plan(&fixture, "Data", &json!({}), Some(&refused)).await), ["Login"]);
    let in_part = plan(&fixture, "Api", &json!({"skipGuarded": true}), None).await;
    assert_eq!(planned(&plan(&fixture, "Data", &json!({}), Some(&in_part)).await), ["Login", "Orders"]);
    assert_eq!(planned(&plan(&fixture, "Data", &json!({}), None).await), ["Login"], "a warm planner remembers no assumption");

    deploy(&fixture, "Api", json!({"Jobs": plain(QUEUE, "jobs"), "Shared": plain(TABLE, "orders")}));
    assert_eq!(planned(&plan(&fixture, "Data", &json!({}), Some(&in_part)).await), ["Key", "Login"], "the plan is out of date");
}

#[tokio::test(start_paused = true)]
async fn a_teardown_assumes_nothing() {
    let fixture = Fixture::new();
    deploy(&fixture, "Data", data());
    deploy(&fixture, "Api", json!({"Api": user()}));
    let first = plan(&fixture, "Api", &json!({}), None).await;
    let second = plan(&fixture, "Data", &json!({}), Some(&first)).await;
    let forged = Run { dry_run: false, plan: Some(second.run.run_id.clone()), ..second.run };
    assert_eq!(deleted(&tear_down(&fixture, forged, &[]).await), ["Key", "Login"]);
}

#[tokio::test(start_paused = true)]
async fn a_plan_that_does_not_exist_refuses_the_dry_run() {
    let fixture = Fixture::new();
    deploy(&fixture, "Data", data());
    let input = json!({"stack": "Data", "dryRun": true, "afterPlans": ["us-east-1/Api/20260815T093012123Z-1a2b3c4d"]});
    let answer = fixture.check(input).await.fail.cause.unwrap();
    assert!(answer.contains("PlanNotValid") && answer.contains("Make a new dry run of that stack"), "{answer}");
}
