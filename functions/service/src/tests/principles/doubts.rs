//! Data that stays because its record has no `DeletionPolicy`, or because Ebb cannot read who else has it.

use std::time::Duration;

use ebb_model::BucketErrorKind;

use super::items::left_by_confirmed_tidy;
use super::*;
use crate::tests::scene::TABLE;

const STATE: &str = "cdkd/S/us-east-1/state.json";

/// A table as `cdkd import` of cdkd 0.284.40 records it, whatever its template says.
fn imported() -> Value {
    with(row(TABLE, "orders", json!({}), &[]), "provisionedBy", json!("sdk"))
}

fn queue() -> Value {
    row("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/jobs", json!({}), &[])
}

async fn succeed(fixture: &Fixture) {
    write_events(fixture, TABLE, "another", "SUCCEEDED").await;
}

/// The events of a deployment that has created one resource, as in `tests/histories`.
pub(super) async fn write_events(fixture: &Fixture, resource_type: &str, id: &str, result: &str) {
    let lines = [
        json!({"eventType": "RUN_STARTED", "command": "deploy"}),
        json!({"eventType": "RESOURCE_SUCCEEDED", "operation": "CREATE", "resourceType": resource_type, "physicalId": id}),
        json!({"eventType": "RUN_FINISHED", "result": result}),
    ];
    fixture.bucket.memory.written_at(fixture.deps.services.clock.now());
    let id = ebb_model::id::execution::run_id("", fixture.deps.services.clock.now());
    fixture.put(&run_of("S").key().events(&id), &lines.map(|line| line.to_string()).join("\n"));
    fixture.wait(Duration::from_mins(1)).await;
}

#[tokio::test(start_paused = true)]
async fn imported_data_is_retained_until_a_deployment_has_recorded_its_policy() {
    let fixture = with_stack(json!({"Orders": imported(), "Jobs": queue()}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Orders"]);
    assert_eq!(left_by_tidy(&fixture).await, NOTHING);

    let deployed = with_stack(json!({"Orders": imported(), "Jobs": queue()}));
    succeed(&deployed).await;
    assert_eq!(left_by_teardown(&deployed, &[]).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn a_failed_deployment_clears_only_what_cdkd_has_created() {
    for (created, left) in [("orders", &[][..]), ("another", &["Orders"])] {
        let fixture = with_stack(json!({"Orders": imported()}));
        write_events(&fixture, TABLE, created, "FAILED").await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_retain_is_no_sign_of_a_deployment() {
    let fixture = with_stack(json!({"Orders": imported(), "Jobs": with(queue(), "deletionPolicy", json!("Retain"))}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Jobs", "Orders"]);
}

#[tokio::test(start_paused = true)]
async fn so_is_data_that_someone_has_imported_into_a_deployed_stack() {
    let jobs = with(queue(), "deletionPolicy", json!("Delete"));
    let fixture = with_stack(json!({"Jobs": jobs}));
    succeed(&fixture).await;
    fixture.bucket.memory.written_at(fixture.deps.services.clock.now());
    deploy(&fixture, "S", json!({"Orders": imported(), "Jobs": jobs}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Orders"]);
}

#[tokio::test(start_paused = true)]
async fn the_data_of_a_schema_without_policies_is_deleted_only_on_request() {
    let all = json!({"deleteRetained": true, "deleteData": true});
    for (version, run, left) in [
        (4, run_of("S"), &["Orders"][..]),
        (4, Run { confirm_resources: vec!["Orders".to_owned()], ..run_of("S") }, &[]),
        (4, run("S", REGION, all), &[]),
        (5, run_of("S"), &[]),
    ] {
        let fixture = with_stack(json!({}));
        let resources = json!({"Orders": row(TABLE, "orders", json!({}), &[]), "Jobs": queue()});
        fixture.put(STATE, &json!({"version": version, "resources": resources}).to_string());
        assert_eq!(not_deleted(&tear_down(&fixture, run, &[]).await), left, "{version}");
    }
}

/// An object that Ebb may not read, and which could say that another stack has or needs the table.
const UNREAD: [&str; 3] =
    ["ebb/leftovers/cdkd/Prod/us-east-1.json", "team/Prod/us-east-1/state.json", "team/Prod/us-east-1/rollback-journal.json"];

async fn left_with_unread(unread: &str) -> Fixture {
    let fixture = with_stack(json!({"Orders": row(TABLE, "orders", json!({}), &[]), "Jobs": queue()}));
    fixture.put(unread, "{}");
    fixture.fail(format!("GET {unread}"), u32::MAX, BucketErrorKind::Denied);
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Orders"], "{unread}");
    assert_eq!(left_by_tidy(&fixture).await, ["Orders"], "{unread}");
    fixture
}

#[tokio::test(start_paused = true)]
async fn data_stays_until_ebb_can_read_the_other_stacks_or_a_person_confirms_it() {
    for unread in UNREAD {
        assert_eq!(left_by_confirmed_tidy(&left_with_unread(unread).await, "Orders").await, NOTHING, "{unread}");
    }
    let repaired = left_with_unread(UNREAD[1]).await;
    repaired.put(UNREAD[1], &crate::tests::scene::state(json!({})));
    repaired.fail(format!("GET {}", UNREAD[1]), 0, BucketErrorKind::Denied);
    assert_eq!(left_by_tidy(&repaired).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn a_doubt_still_counts_when_the_other_stack_that_needed_the_data_is_gone() {
    let tidy = || run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
    for (table, left) in [(imported(), &["Orders"][..]), (with(imported(), "deletionPolicy", json!("Delete")), &[])] {
        let fixture = with_stack(json!({"Orders": table}));
        deploy(&fixture, "Prod", json!({"Grant": grant("arn:aws:dynamodb:us-east-1:123456789012:table/orders")}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, ["Orders"]);
        tear_down(&fixture, run_of("Prod"), &[]).await;
        assert_eq!(not_deleted(&tear_down(&fixture, tidy(), &[]).await), left);
        if !left.is_empty() {
            assert_eq!(left_by_tidy(&fixture).await, NOTHING);
        }
    }
}
