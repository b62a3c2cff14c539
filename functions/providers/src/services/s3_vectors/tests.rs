use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const LIST: &[&str] = &["POST", "/ListIndexes", "\"vectorBucketName\":\"vectors\""];
const INDEX: &[&str] = &["POST", "/DeleteIndex", "\"vectorBucketName\":\"vectors\""];
const DELETE: &[&str] = &["POST", "/DeleteVectorBucket", "\"vectorBucketName\":\"vectors\""];

/// With permission to delete what the stack does not record.
fn bench(id: &str) -> Bench {
    let mut bench = Bench::new("AWS::S3Vectors::VectorBucket", id, json!({}));
    bench.run.options.delete_data = true;
    bench
}

fn page(bucket: &str, names: &[&str], next: Option<&str>) -> Value {
    let arn = "arn:aws:s3vectors:us-east-1:1:bucket/vectors/index/i";
    let index = |name: &&str| json!({ "vectorBucketName": bucket, "indexName": name, "indexArn": arn, "creationTime": 1 });
    json!({ "indexes": names.iter().map(index).collect::<Vec<_>>(), "nextToken": next })
}

fn with_indexes(names: &[&str]) -> Script {
    Script::new().json(LIST, 200, page("vectors", names, None))
}

#[tokio::test]
async fn the_indexes_of_a_bucket_are_deleted_first() {
    for id in ["vectors", "arn:aws:s3vectors:us-east-1:123456789012:bucket/vectors"] {
        let script = Script::new()
            .json(LIST, 200, page("vectors", &["a"], Some("more")))
            .json(&[INDEX, &["\"indexName\":\"a\""]].concat(), 200, json!({}))
            .json(&[LIST, &["more"]].concat(), 200, page("vectors", &["b"], None))
            .json_error(&[INDEX, &["\"indexName\":\"b\""]].concat(), "NotFoundException", "gone meanwhile")
            .json(DELETE, 200, json!({}));
        assert_eq!(bench(id).delete(&script).await, Ok(Progress::DELETED), "{id}");
        script.assert_done();
    }
}

#[tokio::test]
async fn without_delete_data_an_index_keeps_its_bucket() {
    let mut bench = bench("vectors");
    bench.run.options.delete_data = false;
    assert_eq!(bench.next(with_indexes(&["a"])).await.unwrap_err().reason, Code::DataGuard);
}

/// An endpoint may list indexes of another bucket.
#[tokio::test]
async fn an_index_of_another_bucket_is_kept() {
    let script = Script::new().json(LIST, 200, page("vectors-2", &["a"], None)).json(DELETE, 200, json!({}));
    assert_eq!(bench("vectors").delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_missing_bucket_counts_as_deleted() {
    for code in ["NotFoundException", "ResourceNotFoundException", "NoSuchVectorBucket", "NoSuchBucket"] {
        let script = Script::new().json_error(LIST, code, "no");
        assert_eq!(bench("vectors").delete(&script).await, Ok(Progress::AlreadyGone), "{code}");
    }
}

#[tokio::test]
async fn a_conflict_is_retried_and_a_closed_fence_stops_the_delete() {
    let conflict = with_indexes(&[]).json_error(DELETE, "ConflictException", "indexes are being removed");
    assert!(matches!(bench("vectors").delete(&conflict).await, Ok(Progress::InProgress { .. })));
    let denied = with_indexes(&["a"]).json_error(INDEX, "AccessDeniedException", "no");
    assert_eq!(bench("vectors").delete(&denied).await.unwrap_err().kind, ErrorKind::Denied);
    let mut slow = bench("vectors");
    slow.soft_budget = 0;
    assert!(matches!(slow.delete(&with_indexes(&["a"])).await, Ok(Progress::InProgress { .. })), "no time is left for an index");
    let mut closed = bench("vectors");
    closed.fence(false);
    assert_eq!(closed.delete(&with_indexes(&["a"])).await.unwrap_err().kind, ErrorKind::FenceClosed);
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    let script = Script::new();
    let malformed = bench("arn:aws:s3vectors:us-east-1:1:index/x").delete(&script).await;
    assert!(matches!(malformed, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    let other_region = bench("arn:aws:s3vectors:eu-west-1:1:bucket/vectors").delete(&script).await.unwrap_err();
    assert_eq!(other_region.reason.to_string(), Code::WrongRegion.to_string());
    assert!(script.seen().is_empty());
}
