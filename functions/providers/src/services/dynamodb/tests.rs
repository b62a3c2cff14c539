use ebb_model::{Code, ErrorKind, Instant, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_protection};

const TYPE: &str = "AWS::DynamoDB::Table";
const BUSY: &str = "Attempt to change a resource which is still in use: Cannot delete table while indexes are being created, updated, or deleted";
const PROTECTED: &str =
    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.";
const DENIED: &str = "AccessDeniedException";

fn table() -> Bench {
    Bench::new(TYPE, "orders", json!({}))
}

fn unprotecting() -> Bench {
    let mut bench = table();
    bench.run.options.remove_protection = true;
    bench
}

fn described(status: &str, protected: bool) -> Value {
    json!({ "Table": { "TableName": "orders", "TableStatus": status, "DeletionProtectionEnabled": protected } })
}

const DESCRIBE: &[&str] = &["DescribeTable", "\"TableName\":\"orders\""];
const DELETE: &[&str] = &["DeleteTable", "\"TableName\":\"orders\""];
const OFF: &[&str] = &["UpdateTable", "\"TableName\":\"orders\"", "\"DeletionProtectionEnabled\":false"];
const ON: &[&str] = &["UpdateTable", "\"TableName\":\"orders\"", "\"DeletionProtectionEnabled\":true"];

fn is_in_progress(progress: &Result<Progress, ebb_model::DeleteError>) -> bool {
    matches!(progress, Ok(Progress::InProgress { .. }))
}

/// For example a table that a person restored from a backup under the old name.
#[tokio::test]
async fn a_table_that_was_created_after_the_deployment_is_not_deleted() {
    for (created, is_newer) in [(1_764_000_000, false), (1_764_900_000, true)] {
        let table = json!({ "Table": { "TableName": "orders", "TableStatus": "ACTIVE", "CreationDateTime": created } });
        let mut bench = self::table();
        bench.deployed_at = Instant::from_millis(1_764_500_000_000);
        let mut script = Script::new().json(DESCRIBE, 200, table.clone()).json(DESCRIBE, 200, table.clone());
        if !is_newer {
            // The preflight check also reads the protection.
            script = script.json(DESCRIBE, 200, table).json(DELETE, 200, json!({}));
        }
        let refused = matches!(bench.preflight(&script).await, Preflight::Refuses { reason: Code::CreatedAgain, .. });
        assert_eq!(refused, is_newer);
        assert_eq!(
            bench.delete(&script).await.map_err(|error| error.reason == Code::CreatedAgain),
            if is_newer { Err(true) } else { Ok(Progress::DELETED) }
        );
        script.assert_done();
    }
}

#[tokio::test]
async fn an_accepted_delete_counts_as_deleted() {
    for id in ["orders", "arn:aws:dynamodb:us-east-1:123456789012:table/orders"] {
        let script = Script::new().json(DELETE, 200, json!({}));
        assert_eq!(Bench::new(TYPE, id, json!({})).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_table_counts_as_deleted() {
    let script = Script::new().json_error(DELETE, "ResourceNotFoundException", "no").json_error(
        DESCRIBE,
        "ResourceNotFoundException",
        "no",
    );
    assert_eq!(table().delete(&script).await, Ok(Progress::AlreadyGone));
    assert_eq!(unprotecting().delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

#[tokio::test]
async fn an_arn_of_another_region_or_kind_makes_no_call() {
    let script = Script::new();
    let progress = Bench::new(TYPE, "arn:aws:dynamodb:eu-west-1:1:table/orders", json!({})).delete(&script).await;
    assert_eq!(progress.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
    let progress = Bench::new(TYPE, "arn:aws:dynamodb:us-east-1:1:global-table/orders", json!({})).delete(&script).await;
    assert!(matches!(progress, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    assert_eq!(script.seen(), Vec::<String>::new());
}

// Only this message means that the error passes by itself. Its time limit counts from the first error.
#[tokio::test]
async fn a_table_with_a_changing_index_is_retried_until_its_time_limit() {
    let script = Script::new()
        .json_error(DELETE, "ResourceInUseException", BUSY)
        .json_error(DELETE, "ResourceInUseException", BUSY)
        .json_error(DELETE, "ResourceInUseException", BUSY);
    let mut bench = table();
    assert!(is_in_progress(&bench.delete(&script).await));
    bench.pass(1000);
    assert!(is_in_progress(&bench.delete(&script).await));
    bench.pass(101);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err("ResourceInUseException".into()));
    script.assert_done();
}

#[tokio::test]
async fn a_table_in_use_is_retried_for_ten_minutes_unless_it_is_being_deleted() {
    let in_use = |body: Value| Script::new().json_error(DELETE, "ResourceInUseException", "in use").json(DESCRIBE, 200, body);
    assert_eq!(table().delete(&in_use(described("DELETING", false))).await, Ok(Progress::DELETED));
    for status in ["CREATING", "UPDATING", "ACTIVE"] {
        let mut bench = table();
        assert!(is_in_progress(&bench.delete(&in_use(described(status, false))).await), "{status}");
        bench.pass(601);
        let error = bench.delete(&in_use(described(status, false))).await.unwrap_err();
        assert_eq!(error.reason.to_string(), "ResourceInUseException");
    }
}

// The messages are from github.com/go-to-k/cdkd/issues/1442 and github.com/hashicorp/terraform-provider-aws/pull/30599.
#[tokio::test]
async fn a_table_whose_replica_has_just_been_deleted_is_retried_for_ten_minutes() {
    for message in [
        "Replica cannot be deleted because it has acted as a source region for new replica(s) being added to the table in the last 24 hours.",
        "The last active replica of table: 'orders'  in region: 'us-west-2' cannot be deleted until all writes are replicated.",
    ] {
        let refused = || Script::new().json_error(DELETE, "ValidationException", message);
        let mut bench = table();
        for seconds in [590, 11] {
            assert!(is_in_progress(&bench.delete(&refused()).await), "{message}");
            bench.pass(seconds);
        }
        assert_eq!(bench.delete(&refused()).await.unwrap_err().reason.to_string(), "ValidationException");
    }
}

#[tokio::test]
async fn a_protected_table_is_kept_without_remove_protection() {
    let script = Script::new().json_error(DELETE, "ValidationException", PROTECTED);
    let error = table().delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
    assert!(error.message.starts_with("deletion protection is on") && error.message.contains(PROTECTED), "{}", error.message);
    script.assert_done();
}

#[tokio::test]
async fn the_protection_of_a_table_is_switched() {
    let reads = |script: Script, on| script.json(DESCRIBE, 200, described("ACTIVE", on));
    let sets = |script: Script, on| script.json(if on { ON } else { OFF }, 200, json!({}));
    assert_protection(table, &reads, &sets, &|script| script.json_error(DELETE, DENIED, "no")).await;
    let deleting = Script::new().json(DESCRIBE, 200, described("DELETING", true));
    assert_eq!(table().preflight(&deleting).await, Preflight::Clear);
}

#[tokio::test]
async fn a_wave_of_checks_describes_a_table_once_and_a_later_question_asks_again() {
    let protected = Script::new().json(DESCRIBE, 200, described("ACTIVE", true));
    let twice = async { [table().preflight(&protected).await, table().preflight(&protected).await] };
    let [first, second] = Box::pin(crate::with_shared_reads(twice)).await;
    assert!(first != Preflight::Clear && first == second, "{first:?} {second:?}");
    assert_eq!(table().preflight(&Script::new().json(DESCRIBE, 200, described("ACTIVE", false))).await, Preflight::Clear);
}

// The change of the protection itself makes the table UPDATING for a moment.
#[tokio::test]
async fn a_table_that_is_being_changed_is_retried() {
    let mut bench = unprotecting();
    assert!(is_in_progress(&bench.next(Script::new().json(DESCRIBE, 200, described("ACTIVE", true))).await));
    let busy = Script::new().json(DESCRIBE, 200, described("UPDATING", true)).json_error(OFF, "ResourceInUseException", "busy");
    assert!(is_in_progress(&bench.next(busy).await));
    let updating = Script::new().json(DESCRIBE, 200, described("UPDATING", false));
    let updating =
        updating.json_error(DELETE, "ResourceInUseException", "busy").json(DESCRIBE, 200, described("UPDATING", false));
    assert!(is_in_progress(&bench.next(updating).await));
    let script = Script::new().json(DESCRIBE, 200, described("ACTIVE", false)).json(DELETE, 200, json!({}));
    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn with_delete_retained_a_table_stays_until_its_replicas_are_gone() {
    let mut bench = table();
    bench.run.options.delete_retained = true;
    let replicated = json!({"Table": {"Replicas": [{"RegionName": "eu-west-1", "ReplicaStatus": "ACTIVE"}]}});
    let error = bench.delete(&Script::new().json(DESCRIBE, 200, replicated)).await.unwrap_err();
    assert!(error.reason == Code::NotEmpty && error.message.contains("replicas in eu-west-1"), "{error}");
    let leaving = json!({"Table": {"Replicas": [{"RegionName": "eu-west-1", "ReplicaStatus": "DELETING"}]}});
    for found in [leaving, described("ACTIVE", false)] {
        let script = Script::new().json(DESCRIBE, 200, found).json(DELETE, 200, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}
