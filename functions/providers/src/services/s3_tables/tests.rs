use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const BUCKET: &str = "arn:aws:s3tables:us-east-1:123456789012:bucket/lake";
const NAMESPACES: &[&str] = &["GET", "/namespaces/"];
const TABLES: &[&str] = &["GET", "/tables/"];
const DELETE_BUCKET: &[&str] = &["DELETE", "/buckets/"];

/// With permission to delete what the stack does not record.
fn bucket() -> Bench {
    let mut bench = Bench::new("AWS::S3Tables::TableBucket", BUCKET, json!({}));
    bench.run.options.delete_data = true;
    bench
}

fn namespace(id: &str) -> Bench {
    Bench::new("AWS::S3Tables::Namespace", id, json!({}))
}

fn table(id: &str) -> Bench {
    Bench::new("AWS::S3Tables::Table", id, json!({}))
}

fn namespaces(names: &[&str]) -> Value {
    let one = |name: &&str| json!({ "namespace": [name], "createdAt": "2026-01-01T00:00:00Z", "createdBy": "1", "ownerAccountId": "1" });
    json!({ "namespaces": names.iter().map(one).collect::<Vec<_>>() })
}

fn tables(namespace: &str, names: &[&str], next: Option<&str>) -> Value {
    let one = |name: &&str| {
        json!({
            "namespace": [namespace], "name": name, "type": "customer", "tableARN": format!("{BUCKET}/table/1"),
            "createdAt": "2026-01-01T00:00:00Z", "modifiedAt": "2026-01-01T00:00:00Z"
        })
    };
    json!({ "tables": names.iter().map(one).collect::<Vec<_>>(), "continuationToken": next })
}

/// In an answer, a namespace is a list.
#[tokio::test]
async fn a_bucket_is_deleted_with_everything_in_it() {
    let script = Script::new()
        .json(NAMESPACES, 200, namespaces(&["a", "b"]))
        .json(&[TABLES, &["namespace=a"]].concat(), 200, tables("a", &["t1"], Some("more")))
        .json(&["DELETE", "/tables/", "/a/t1"], 204, json!({}))
        .json(&[TABLES, &["more"]].concat(), 200, tables("a", &["t2"], None))
        .json_error(&["DELETE", "/tables/", "/a/t2"], "NotFoundException", "gone meanwhile")
        .json(&["DELETE", "/namespaces/", "/a"], 204, json!({}))
        .json_error(&[TABLES, &["namespace=b"]].concat(), "NotFoundException", "gone meanwhile")
        .json_error(&["DELETE", "/namespaces/", "/b"], "NotFoundException", "gone meanwhile")
        .json(DELETE_BUCKET, 204, json!({}));
    assert_eq!(bucket().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn without_delete_data_a_table_keeps_its_bucket() {
    let mut bench = bucket();
    bench.run.options.delete_data = false;
    let script = Script::new().json(NAMESPACES, 200, namespaces(&["a"])).json(TABLES, 200, tables("a", &["t1"], None));
    assert_eq!(bench.next(script).await.unwrap_err().reason, Code::DataGuard);
}

#[tokio::test]
async fn a_table_of_another_namespace_is_kept() {
    let script = Script::new()
        .json(NAMESPACES, 200, namespaces(&["a"]))
        .json(TABLES, 200, tables("ab", &["t1"], None))
        .json(&["DELETE", "/namespaces/", "/a"], 204, json!({}))
        .json(DELETE_BUCKET, 204, json!({}));
    assert_eq!(bucket().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_missing_resource_counts_as_deleted() {
    let missing = Script::new().json_error(NAMESPACES, "NotFoundException", "no");
    assert_eq!(bucket().delete(&missing).await, Ok(Progress::AlreadyGone));
    let wants = &["DELETE", "/namespaces/", "/analytics"];
    let script = Script::new()
        .json(TABLES, 200, tables("analytics", &[], None))
        .json(wants, 204, json!({}))
        .json_error(TABLES, "NotFoundException", "no")
        .json_error(wants, "NotFoundException", "no");
    for id in [format!("{BUCKET}|analytics"), format!("{BUCKET}|analytics|more")] {
        let expected = if id.ends_with("more") { Progress::AlreadyGone } else { Progress::DELETED };
        assert_eq!(namespace(&id).delete(&script).await, Ok(expected));
    }
    let missing = Script::new().json_error(&["DELETE", "/tables/"], "NotFoundException", "no");
    assert_eq!(table(&format!("{BUCKET}|ns|t")).delete(&missing).await, Ok(Progress::AlreadyGone));
}

/// A table's ARN does not contain the namespace, so Ebb reads it from the table.
#[tokio::test]
async fn the_namespace_of_a_table_arn_is_read_from_the_table() {
    let arn = format!("{BUCKET}/table/0f1e");
    let found = json!({
        "name": "events", "type": "customer", "tableARN": arn, "namespace": ["ns"], "versionToken": "v", "warehouseLocation": "w",
        "metadataLocation": "m", "createdAt": "2026-01-01T00:00:00Z", "createdBy": "1", "modifiedAt": "2026-01-01T00:00:00Z",
        "modifiedBy": "1", "ownerAccountId": "1", "format": "ICEBERG"
    });
    let get = &["GET", "/get-table"];
    let script = Script::new().json(get, 200, found).json(&["DELETE", "/tables/", "/ns/events"], 204, json!({}));
    assert_eq!(table(&arn).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let missing = Script::new().json_error(get, "NotFoundException", "no");
    assert_eq!(table(&arn).delete(&missing).await, Ok(Progress::AlreadyGone));
    let parts = Script::new().json(&["DELETE", "/tables/", "/ns/t"], 204, json!({}));
    assert_eq!(table(&format!("{BUCKET}|ns|t|more")).delete(&parts).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn without_time_left_or_behind_a_closed_fence_no_table_is_deleted() {
    let listed = || Script::new().json(NAMESPACES, 200, namespaces(&["a"])).json(TABLES, 200, tables("a", &["t"], None));
    let mut slow = bucket();
    slow.soft_budget = 0;
    assert!(matches!(slow.delete(&listed()).await, Ok(Progress::InProgress { .. })), "no time is left for a table");
    let mut closed = bucket();
    closed.fence(false);
    assert_eq!(closed.delete(&listed()).await.unwrap_err().kind, ErrorKind::FenceClosed);
    let empty = Script::new().json(TABLES, 200, tables("a", &[], None));
    for (mut bench, script) in [(namespace(&format!("{BUCKET}|a")), empty), (table(&format!("{BUCKET}|a|t")), Script::new())] {
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    }
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    let script = Script::new();
    let (empty, short) = (format!("{BUCKET}|"), format!("{BUCKET}|ns"));
    for mut bench in [
        Bench::new("AWS::S3Tables::TableBucket", "lake", json!({})),
        namespace(BUCKET),
        namespace(&empty),
        namespace("lake|ns"),
        table(&short),
        table("lake|ns|t"),
        table(BUCKET),
    ] {
        let answer = bench.delete(&script).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{answer:?}");
    }
    let other_region = BUCKET.replace("us-east-1", "eu-west-1");
    for mut bench in [
        Bench::new("AWS::S3Tables::TableBucket", &other_region, json!({})),
        namespace(&format!("{other_region}|ns")),
        table(&format!("{other_region}|ns|t")),
        table(&format!("{other_region}/table/1")),
    ] {
        assert_eq!(bench.delete(&script).await.unwrap_err().reason.to_string(), Code::WrongRegion.to_string());
    }
    assert!(script.seen().is_empty());
}
