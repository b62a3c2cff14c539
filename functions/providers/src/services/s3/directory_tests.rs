use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::json;

use crate::testing::{Bench, Script};

const NAME: &str = "logs--use1-az4--x-s3";
const DELETE: &[&str] = &["DELETE ", NAME];
const LIST: &[&str] = &["GET ", NAME, "list-type=2"];
const UPLOADS: &[&str] = &["GET ", NAME, "?uploads"];
const OBJECTS: &[&str] = &["POST ", NAME, "?delete"];
const ABORT: &[&str] = &["DELETE ", NAME, "uploadId=u1"];
const SESSION: &str = "<CreateSessionResult><Credentials><SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey>\
    <AccessKeyId>a</AccessKeyId><Expiration>2099-01-01T00:00:00Z</Expiration></Credentials></CreateSessionResult>";

fn bucket() -> Bench {
    Bench::new("AWS::S3Express::DirectoryBucket", NAME, json!({}))
}

fn opted_in() -> Bench {
    let tags = json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-objects", "Value": "true" }] });
    Bench::new("AWS::S3Express::DirectoryBucket", NAME, tags)
}

fn page(keys: &[&str]) -> String {
    let contents: String = keys.iter().map(|key| format!("<Contents><Key>{key}</Key></Contents>")).collect();
    format!("<ListBucketResult><Name>{NAME}</Name><IsTruncated>false</IsTruncated>{contents}</ListBucketResult>")
}

fn uploads(ids: &[&str]) -> String {
    let uploads: String = ids.iter().map(|id| format!("<Upload><Key>big</Key><UploadId>{id}</UploadId></Upload>")).collect();
    format!("<ListMultipartUploadsResult>{uploads}</ListMultipartUploadsResult>")
}

fn not_empty() -> Script {
    Script::new().s3_error(DELETE, 409, "BucketNotEmpty", "not empty")
}

fn session(script: Script) -> Script {
    script.on(&["GET ", NAME, "session"], 200, SESSION)
}

/// Calls about the bucket have no owner header, and calls about objects need a session.
#[tokio::test]
async fn one_call_deletes_an_empty_bucket() {
    let script = Script::new().on(DELETE, 204, "");
    assert_eq!(bucket().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    for code in ["NoSuchBucket", "BucketNotFound"] {
        assert_eq!(bucket().delete(&Script::new().s3_error(DELETE, 404, code, "no")).await, Ok(Progress::AlreadyGone), "{code}");
    }
}

#[tokio::test]
async fn a_bucket_with_data_is_refused_without_permission_to_empty_it() {
    let script = not_empty();
    let error = bucket().delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::DataGuard.to_string()));
    assert!(error.message.contains("is not empty"), "{}", error.message);
    script.assert_done();
}

/// Ebb changes nothing in other buckets.
#[tokio::test]
async fn objects_and_unfinished_uploads_are_deleted_first_if_it_is_allowed() {
    let script = session(not_empty())
        .on(LIST, 200, page(&["a", "b"]))
        .on(&[OBJECTS, &["<Key>a</Key>", "<Key>b</Key>"]].concat(), 200, "<DeleteResult></DeleteResult>")
        .on(LIST, 200, page(&[]))
        .on(UPLOADS, 200, uploads(&["u1"]))
        .on(ABORT, 204, "")
        .on(LIST, 200, page(&[]))
        .on(UPLOADS, 200, uploads(&[]))
        .on(DELETE, 204, "");
    assert_eq!(opted_in().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let mut consent = bucket();
    consent.run.options.delete_data = true;
    let other = page(&["a"]).replace(NAME, "other");
    let script = session(not_empty()).on(LIST, 200, other);
    assert_eq!(consent.delete(&script).await.unwrap_err().reason.to_string(), Code::DataGuard.to_string());
}

/// The upload ended in the meantime, or someone wrote to the bucket again.
#[tokio::test]
async fn a_missing_upload_or_a_new_object_does_not_end_the_delete() {
    let mut bench = opted_in();
    let script = session(not_empty())
        .on(LIST, 200, page(&[]))
        .on(UPLOADS, 200, uploads(&["u1"]))
        .s3_error(ABORT, 404, "NoSuchUpload", "no")
        .on(LIST, 200, page(&[]))
        .on(UPLOADS, 200, uploads(&[]))
        .s3_error(DELETE, 409, "BucketNotEmpty", "not empty");
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    script.assert_done();
    let script = session(Script::new()).on(LIST, 200, page(&[])).on(UPLOADS, 200, uploads(&[])).on(DELETE, 204, "");
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn the_preflight_check_refuses_a_bucket_with_objects_or_uploads() {
    let refused = |answer: &Preflight| matches!(answer, Preflight::Refuses { reason: Code::DataGuard, .. });
    let full = session(Script::new()).on(LIST, 200, page(&["a"]));
    assert!(refused(&bucket().preflight(&full).await));
    let uploading = session(Script::new()).on(LIST, 200, page(&[])).on(UPLOADS, 200, uploads(&["u1"]));
    assert!(refused(&bucket().preflight(&uploading).await));
    let empty = session(Script::new()).on(LIST, 200, page(&[])).on(UPLOADS, 200, uploads(&[]));
    assert_eq!(bucket().preflight(&empty).await, Preflight::Clear);
    assert_eq!(opted_in().preflight(&Script::new()).await, Preflight::Clear);
    let missing = Script::new().s3_error(&["session"], 404, "NoSuchBucket", "no");
    let answer = bucket().preflight(&missing).await;
    assert!(!refused(&answer), "{answer:?}");
}

#[tokio::test]
async fn a_closed_fence_stops_the_emptying() {
    let mut closed = opted_in();
    closed.close_after(0);
    assert_eq!(closed.delete(&not_empty()).await.unwrap_err().kind, ErrorKind::FenceClosed);
}
