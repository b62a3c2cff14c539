//! Tests who holds a mark, and when it ends.

mod seen;

use ebb_engine::migrate;
use ebb_engine::stored::mark::Holder;
use ebb_model::cdkd::keys::{needed_key, retained_mark};
use ebb_model::{BucketErrorKind, Run};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deleted, deploy, row, run_of, tear_down};
use crate::testing::{Fixture, run};

const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const NEW_KEY: &str = "1a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const NOTHING: [&str; 0] = [];

fn key(id: &str) -> Value {
    row("AWS::KMS::Key", id, json!({}), &[])
}

fn retained_table(name: &str, key: &str, needs: &[&str]) -> Value {
    let mut table = row(TABLE, name, json!({"SSESpecification": {"KMSMasterKeyId": key}}), needs);
    table["deletionPolicy"] = json!("Retain");
    table
}

async fn leave_table(fixture: &Fixture, stack: &str, key: &str) {
    deploy(fixture, stack, json!({"Table": retained_table(stack, key, &[])}));
    tear_down(fixture, run_of(stack), &[]).await;
}

fn delete_retained(stack: &str) -> Run {
    run(stack, REGION, json!({"deleteData": true, "deleteRetained": true}))
}

fn allowing() -> Fixture {
    Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")])
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_until_its_last_holder_is_gone() {
    let fixture = Fixture::new();
    leave_table(&fixture, "A", KEY).await;
    leave_table(&fixture, "B", KEY).await;
    for (gone, expected) in [(&[][..], &[][..]), (&["B/Table"], &[]), (&["A/Table"], &["Key"])] {
        deploy(&fixture, "Keys", json!({"Key": key(KEY)}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), gone).await), expected, "{gone:?}");
    }
    assert_eq!(fixture.object(&needed_key(KEY)), None);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_counts_a_holder_as_gone_and_leaves_the_mark() {
    let fixture = Fixture::new();
    leave_table(&fixture, "A", KEY).await;
    deploy(&fixture, "Keys", json!({"Key": key(KEY)}));
    let record = tear_down(&fixture, Run { dry_run: true, ..run_of("Keys") }, &["A/Table"]).await;
    assert!(record.counts().retained == 0 && fixture.object(&needed_key(KEY)).is_some());
}

#[tokio::test(start_paused = true)]
async fn a_holder_that_another_teardown_adds_meanwhile_is_not_lost() {
    let fixture = Fixture::new();
    leave_table(&fixture, "A", KEY).await;
    fixture.answer_once(&needed_key(KEY), None);
    leave_table(&fixture, "B", KEY).await;
    let mark = fixture.object(&needed_key(KEY)).unwrap();
    assert!(mark.contains("A/Table") && mark.contains("B/Table"), "{mark}");
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_and_a_mark_of_the_first_release_never_end() {
    for is_old in [true, false] {
        let fixture = Fixture::new();
        if is_old {
            fixture.put(&needed_key(KEY), "is used by Old/Table, which is retained");
        } else {
            deploy(&fixture, "Old", json!({"Table": row("AWS::RDS::DBCluster", "db", json!({"KmsKeyId": KEY}), &[])}));
            tear_down(&fixture, run_of("Old"), &[]).await;
        }
        leave_table(&fixture, "A", KEY).await;
        deploy(&fixture, "Keys", json!({"Key": key(KEY)}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &["A/Table", "Old/Table"]).await), NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_partial_run_a_key_goes_with_its_table() {
    for (kept, expected) in [(vec![], &["Key", "Table"][..]), (vec!["Table".to_owned()], &[])] {
        let fixture = allowing();
        let queue = |name: &str| row("AWS::SQS::Queue", name, json!({}), &[]);
        let table = retained_table("orders", KEY, &["Key"]);
        deploy(&fixture, "Data", json!({"Key": key(KEY), "Table": table, "Stuck": queue("stuck"), "Jobs": queue("jobs")}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Data"), &[]).await), ["Jobs"]);
        let again = Run { retain_resources: kept, ..delete_retained("Data") };
        assert_eq!(deleted(&tear_down(&fixture, again, &[]).await), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_partial_run_a_key_and_its_alias_wait_for_the_table_that_named_the_alias() {
    let fixture = allowing();
    leave_table(&fixture, "A", "alias/orders").await;
    let alias = row("AWS::KMS::Alias", "alias/orders", json!({"TargetKeyId": KEY}), &["Key"]);
    deploy(&fixture, "Keys", json!({"Key": key(KEY), "Alias": alias, "Stuck": row("AWS::SQS::Queue", "q", json!({}), &[])}));
    assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &[]).await), NOTHING);
    assert_eq!(deleted(&tear_down(&fixture, delete_retained("Keys"), &[]).await), NOTHING);
    assert_eq!(deleted(&tear_down(&fixture, delete_retained("Keys"), &["A/Table"]).await), ["Alias", "Key"]);
}

#[tokio::test(start_paused = true)]
async fn a_new_key_does_not_stay_for_the_alias_of_an_old_one() {
    let fixture = Fixture::new();
    leave_table(&fixture, "A", "alias/orders").await;
    for (id, expected) in [(KEY, &[][..]), (NEW_KEY, &["Alias", "Key"]), (KEY, &[])] {
        let alias = row("AWS::KMS::Alias", "alias/orders", json!({"TargetKeyId": id}), &["Key"]);
        deploy(&fixture, "Keys", json!({"Key": key(id), "Alias": alias}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &[]).await), expected, "{id}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_mark_holds_for_every_spelling_that_aws_accepts() {
    for (resource_type, expected) in [("AWS::IAM::Role", &[][..]), (TABLE, &["Same"])] {
        let fixture = Fixture::new();
        deploy(&fixture, "A", json!({"Orders": row(resource_type, "Orders", json!({}), &[])}));
        tear_down(&fixture, Run { retain_resources: vec!["Orders".into()], ..run_of("A") }, &[]).await;
        deploy(&fixture, "B", json!({"Same": row(resource_type, "ORDERS", json!({}), &[])}));
        assert_eq!(deleted(&tear_down(&fixture, run_of("B"), &[]).await), expected, "{resource_type}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_new_deployment_decides_again_about_data_that_a_request_has_retained() {
    for stack in ["A", "B"] {
        let (fixture, resources) = (Fixture::new(), json!({"Orders": row(TABLE, "orders", json!({}), &[])}));
        deploy(&fixture, "A", resources.clone());
        tear_down(&fixture, Run { retain_resources: vec!["Orders".into()], ..run_of("A") }, &[]).await;
        deploy(&fixture, stack, resources);
        assert_eq!(deleted(&tear_down(&fixture, run_of(stack), &[]).await), NOTHING, "{stack}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_mark_under_the_spelling_of_its_state_holds_until_it_is_confirmed() {
    let (fixture, role) = (Fixture::new(), row("AWS::IAM::Role", "Orders", json!({}), &[]));
    let old = retained_mark("global", "AWS::IAM\nOrders");
    let mark = json!({
        "markVersion": 1, "id": "A/Role", "type": "AWS::IAM::Role", "physicalId": "Orders", "runId": "r",
        "why": "retainResources named it",
    });
    fixture.put(&old, &mark.to_string());
    deploy(&fixture, "B", json!({"Same": role}));
    assert_eq!(deleted(&tear_down(&fixture, run_of("B"), &[]).await), NOTHING);
    deploy(&fixture, "B", json!({"Same": role}));
    assert_eq!(deleted(&tear_down(&fixture, Run { confirm_resources: vec!["Same".into()], ..run_of("B") }, &[]).await), ["Same"]);
    assert_eq!(fixture.object(&old), None);
}

#[tokio::test(start_paused = true)]
async fn another_stack_spares_what_a_request_has_retained_until_it_is_confirmed() {
    for may_list in [true, false] {
        let fixture = Fixture::new();
        let stage = |api: &str| row("AWS::ApiGateway::Stage", "prod", json!({"RestApiId": api}), &[]);
        let table = |name: &str| row(TABLE, name, json!({}), &[]);
        deploy(&fixture, "A", json!({"Orders": table("orders"), "Stage": stage("a1")}));
        tear_down(&fixture, Run { retain_resources: vec!["Orders".into(), "Stage".into()], ..run_of("A") }, &[]).await;
        fixture.fail("LIST ebb/retained/".into(), if may_list { 0 } else { 99 }, BucketErrorKind::Denied);
        deploy(&fixture, "B", json!({"Same": table("orders"), "Other": table("carts"), "Stage": stage("b2")}));
        fixture.calls();
        let record = tear_down(&fixture, run_of("B"), &[]).await;
        assert_eq!(deleted(&record), ["Other", "Stage"]);
        assert!(record.resources["B/Same"].message.as_ref().unwrap().contains("confirmResources"));
        for confirm_resources in [vec!["Same".to_owned()], vec![]] {
            deploy(&fixture, "B", json!({"Same": table("orders")}));
            assert_eq!(deleted(&tear_down(&fixture, Run { confirm_resources, ..run_of("B") }, &[]).await), ["Same"]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_without_marks_only_lists_them() {
    let fixture = Fixture::new();
    deploy(&fixture, "A", json!({"One": row(TABLE, "one", json!({}), &[]), "Two": row(TABLE, "two", json!({}), &[])}));
    tear_down(&fixture, run_of("A"), &[]).await;
    // The second listing comes after that of the lists, from which the retention of another stack can move into a mark.
    assert_eq!(
        Vec::from_iter(fixture.calls().into_iter().filter(|call| call.contains("ebb/retained"))),
        ["LIST ebb/retained/"; 2]
    );
}

#[tokio::test(start_paused = true)]
async fn a_stored_request_of_the_first_release_keeps_its_table_from_another_stack() {
    let path = "ebb/retained/us-east-1/d90239f83c1b6b3c01bb02f3d00d39f1.json";
    let fixture = Fixture::new();
    fixture.put(
        path,
        include_str!("../../../../../tests/released/1f67e34/bucket/ebb/retained/us-east-1/d90239f83c1b6b3c01bb02f3d00d39f1.json"),
    );
    deploy(&fixture, "B", json!({"Same": row(TABLE, "OldData-Orders", json!({}), &[])}));
    assert_eq!(deleted(&tear_down(&fixture, run_of("B"), &[]).await), NOTHING);
}

#[test]
fn a_stored_mark_of_version_2_opens_whole() {
    let body = include_str!("../../../../../tests/released/2b5cde8/marks/mark-2.json");
    let mark = migrate::mark("alias.txt", body.as_bytes()).unwrap();
    assert_eq!(json!(mark), serde_json::from_str::<Value>(body).unwrap());
    assert_eq!(mark.holders[0], Holder::lasting("is used by OldData/Orders, which is retained"));
    assert!(mark.holders[1].to_ask(REGION).is_some(), "its hashes still mean the same");
}

#[test]
fn a_stored_mark_of_version_3_opens_whole() {
    let body = include_str!("../../../../../tests/released/dc5b215/marks/mark-3.json");
    let mark = migrate::mark("mark.json", body.as_bytes()).unwrap();
    assert_eq!(json!(mark), serde_json::from_str::<Value>(body).unwrap());
    assert!(mark.holders[0].kind.is_choice() && mark.holders[1].is_inside && mark.holders[1].may_end_in(&run_of("Any")));
}

#[test]
fn a_stored_mark_of_version_4_opens_whole() {
    let body = include_str!("../../../../../tests/released/5835f0a/marks/mark-4.json");
    let mark = migrate::mark("mark.json", body.as_bytes()).unwrap();
    assert_eq!(json!(mark), serde_json::from_str::<Value>(body).unwrap());
    assert!(!mark.holders[0].needs_key(KEY, "eu-west-1") && mark.holders[2].is_only_for_use());
}

#[test]
fn a_stored_mark_of_version_5_opens_whole() {
    let body = include_str!("../../../../../tests/released/next/marks/mark-5.json");
    let mark = migrate::mark("mark.json", body.as_bytes()).unwrap();
    assert_eq!(json!(mark), serde_json::from_str::<Value>(body).unwrap());
    assert!(mark.holders.iter().all(|holder| holder.kind.is_choice()));
    assert_eq!(Vec::from_iter(mark.holders.iter().map(Holder::is_of_person)), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn a_run_names_the_data_that_still_needs_a_confirmed_key() {
    for (dry_run, as_leftover) in [(true, false), (false, false), (true, true)] {
        let fixture = allowing();
        leave_table(&fixture, "A", KEY).await;
        leave_table(&fixture, "B", KEY).await;
        deploy(&fixture, "Keys", json!({"Key": key(KEY), "Unused": key(NEW_KEY)}));
        let mut request = Run { confirm_resources: vec!["Key".into(), "Unused".into()], ..run_of("Keys") };
        if as_leftover {
            tear_down(&fixture, run_of("Keys"), &[]).await;
            request = run("Keys", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
            let plan = tear_down(&fixture, Run { dry_run, ..request.clone() }, &[]).await;
            request.confirm_resources =
                plan.resources.into_iter().filter(|(_, row)| row.physical_id == KEY).map(|(id, _)| id).collect();
        }
        let record = tear_down(&fixture, Run { dry_run, ..request }, &[]).await;
        let warnings: Vec<String> =
            record.warnings.texts().into_iter().filter(|warning| warning.contains("the need for")).collect();
        let names_both = matches!(&warnings[..], [one] if one.contains("A/Table") && one.contains("B/Table"));
        assert!(names_both, "{dry_run} {as_leftover}: {:?}", record.warnings);
    }
}
