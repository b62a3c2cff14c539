use std::time::Duration;

use ebb_model::{Code, ErrorKind, Instant, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const BUCKET: &str = "AWS::S3::Bucket";
const NAME: &str = "orders-data";

fn bucket(properties: Value) -> Bench {
    Bench::new(BUCKET, NAME, properties)
}

fn opted_in() -> Bench {
    bucket(json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-objects", "Value": "true" }] }))
}

/// A page of versions and markers, each `key@version`.
fn page(versions: &[&str], markers: &[&str], more: bool) -> String {
    let entry = |element: &str, id: &str| {
        let (key, version) = id.split_once('@').unwrap();
        format!("<{element}><Key>{key}</Key><VersionId>{version}</VersionId><IsLatest>true</IsLatest></{element}>")
    };
    let versions: String = versions.iter().map(|id| entry("Version", id)).collect();
    let markers: String = markers.iter().map(|id| entry("DeleteMarker", id)).collect();
    format!("<ListVersionsResult><Name>{NAME}</Name><IsTruncated>{more}</IsTruncated>{versions}{markers}</ListVersionsResult>")
}

fn failures(codes: &[&str]) -> String {
    let errors: String = codes
        .iter()
        .map(|code| format!("<Error><Key>k</Key><VersionId>v</VersionId><Code>{code}</Code><Message>why</Message></Error>"))
        .collect();
    format!("<DeleteResult>{errors}</DeleteResult>")
}

/// Calls in the form of the script.
const DELETE_BUCKET: &[&str] = &["DELETE ", NAME];
const LIST: &[&str] = &["GET ", NAME, "?versions"];
const DELETE_OBJECTS: &[&str] = &["POST ", NAME, "?delete", "<Quiet>true</Quiet>"];

const TAGS: &[&str] = &["GET ", NAME, "?tagging"];

fn tags(value: &str) -> String {
    format!("<Tagging><TagSet><Tag><Key>aws-cdk:auto-delete-objects</Key><Value>{value}</Value></Tag></TagSet></Tagging>")
}

trait Calls {
    fn not_empty(self) -> Self;
    /// The bucket still has the tag that allows the emptying.
    fn tagged(self) -> Self;
    fn lists(self, body: String) -> Self;
    fn deletes(self, wants: &[&str], body: String) -> Self;
    fn bucket_deleted(self) -> Self;
}

impl Calls for Script {
    fn not_empty(self) -> Self {
        self.s3_error(DELETE_BUCKET, 409, "BucketNotEmpty", "The bucket you tried to delete is not empty")
    }
    fn tagged(self) -> Self {
        self.on(TAGS, 200, tags("true"))
    }
    fn lists(self, body: String) -> Self {
        self.on(LIST, 200, body)
    }
    fn deletes(self, wants: &[&str], body: String) -> Self {
        self.on(&[DELETE_OBJECTS, wants].concat(), 200, body)
    }
    fn bucket_deleted(self) -> Self {
        self.on(DELETE_BUCKET, 204, "")
    }
}

fn is_in_progress(progress: &Result<Progress, ebb_model::DeleteError>, after: Duration) -> bool {
    matches!(progress, Ok(Progress::InProgress { callback_delay, .. }) if *callback_delay == after)
}

#[tokio::test]
async fn one_call_deletes_an_empty_bucket() {
    for id in [NAME, "arn:aws:s3:::orders-data"] {
        let script = Script::new().on(&["DELETE https://orders-data.s3.us-east-1.amazonaws.com/"], 204, "");
        assert_eq!(Bench::new(BUCKET, id, json!({})).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_bucket_counts_as_deleted() {
    let script = Script::new().s3_error(DELETE_BUCKET, 404, "NoSuchBucket", "no");
    assert_eq!(bucket(json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
}

// The tag must be recorded. A masked value does not allow it.
#[tokio::test]
async fn a_bucket_with_data_is_refused_without_permission_to_empty_it() {
    let key = "aws-cdk:auto-delete-objects";
    let without = [
        json!({}),
        json!({ "Tags": [{ "Key": key, "Value": "false" }] }),
        json!({ "Tags": [{ "Key": key, "Value": "***" }] }),
        json!({ "Tags": [{ "Key": "other", "Value": "true" }] }),
        json!({ "Tags": "***" }),
    ];
    for properties in without {
        let script = Script::new().not_empty();
        let error = bucket(properties.clone()).delete(&script).await.unwrap_err();
        script.assert_done();
        assert_eq!((error.reason.to_string(), error.kind), (Code::DataGuard.to_string(), ErrorKind::Fatal), "{properties}");
        for words in ["is not empty", key] {
            assert!(error.message.contains(words), "{words}");
        }
    }
}

/// A person removed it to protect the objects.
#[tokio::test]
async fn a_bucket_without_its_tag_is_not_emptied() {
    for answer in [Script::new().on(TAGS, 200, tags("false")), Script::new().s3_error(TAGS, 404, "NoSuchTagSet", "no")] {
        let script = answer.lists(page(&["a@1"], &[], false));
        assert!(matches!(opted_in().preflight(&script).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
        script.assert_done();
    }
    let script = Script::new().not_empty().on(TAGS, 200, tags("false"));
    assert_eq!(opted_in().next(script).await.unwrap_err().reason, Code::DataGuard);
}

// Delete markers alone also block the delete of a versioned bucket.
#[tokio::test]
async fn versions_and_delete_markers_are_deleted_if_it_is_allowed() {
    let key = "aws-cdk:auto-delete-objects";
    let mut asked = bucket(json!({}));
    asked.run.options.delete_data = true;
    let mut benches = vec![
        opted_in(),
        asked,
        bucket(json!({ "Tags": [{ "Key": key, "Value": true }] })),
        bucket(json!({ "Tags": { key: "true" } })),
    ];
    for bench in &mut benches {
        let script = Script::new().not_empty();
        let script = if bench.run.options.delete_data { script } else { script.tagged() }
            .lists(page(&["a@1", "a@2"], &["b@3"], true))
            .deletes(
                &["<VersionId>1</VersionId>", "<VersionId>2</VersionId>", "<Key>b</Key><VersionId>3</VersionId>"],
                failures(&[]),
            )
            .lists(page(&[], &["c@4"], false))
            .deletes(&["<Key>c</Key><VersionId>4</VersionId>"], failures(&[]))
            .lists(page(&[], &[], false))
            .bucket_deleted();
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

// XML cannot carry these keys, and S3 would refuse the whole page.
#[tokio::test]
async fn keys_that_xml_cannot_carry_are_deleted_one_by_one() {
    let script = Script::new()
        .not_empty()
        .tagged()
        .lists(page(&["plain@1", "odd&#x1;@2", "line&#xA;@3"], &["odd&#x1F;@4"], false))
        .deletes(&["<Key>plain</Key>", "<Key>line&#xA;</Key>"], failures(&[]))
        .on(&["DELETE ", "/odd%01?", "versionId=2"], 204, "")
        .s3_error(&["DELETE ", "/odd%1F?", "versionId=4"], 403, "AccessDenied", "locked");
    let error = opted_in().delete(&script).await.unwrap_err();
    assert_eq!((error.reason.to_string().as_str(), error.kind), ("Denied", ErrorKind::Denied));
    script.assert_done();
    assert!(!script.seen()[3].contains("odd"));
}

#[tokio::test]
async fn a_large_bucket_is_emptied_in_several_calls() {
    let script = Script::new()
        .not_empty()
        .tagged()
        .lists(page(&["a@1"], &[], true))
        .deletes(&["<Key>a</Key>"], failures(&[]))
        .tagged()
        .lists(page(&["b@2"], &[], false))
        .deletes(&["<Key>b</Key>"], failures(&[]))
        .tagged()
        .lists(page(&[], &[], false))
        .bucket_deleted();
    let mut bench = opted_in();
    bench.soft_budget = 0;
    for _ in 0..2 {
        assert!(is_in_progress(&bench.delete(&script).await, Duration::ZERO));
    }
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    assert!(!script.seen().iter().any(|call| call.contains("marker")), "every call starts at the beginning of the list");
}

// Access logs and trails may write to the bucket between the emptying and the delete.
#[tokio::test]
async fn a_bucket_is_emptied_again_at_most_three_times() {
    let mut script = Script::new().not_empty();
    for n in 0..4 {
        script = script
            .tagged()
            .lists(page(&[&format!("log@{n}")], &[], false))
            .deletes(&["<Key>log</Key>"], failures(&[]))
            .lists(page(&[], &[], false))
            .not_empty();
    }
    let mut bench = opted_in();
    for _ in 0..3 {
        assert!(is_in_progress(&bench.delete(&script).await, Duration::from_secs(1)));
    }
    let error = bench.delete(&script).await.unwrap_err();
    assert_eq!((error.reason.to_string().as_str(), error.kind), ("BucketNotEmpty", ErrorKind::Fatal));
    script.assert_done();
}

// A successful answer may contain an error for each key.
#[tokio::test]
async fn an_object_that_can_never_be_deleted_is_a_final_error() {
    for codes in [&["AccessDenied"][..], &["SlowDown", "AccessDenied"]] {
        let script =
            Script::new().not_empty().tagged().lists(page(&["a@1", "b@2", "c@3"], &[], false)).deletes(&[], failures(codes));
        let error = opted_in().delete(&script).await.unwrap_err();
        assert_eq!((error.reason.to_string().as_str(), error.kind), ("Denied", ErrorKind::Denied));
        assert!(error.message.contains("object lock"), "{}", error.message);
    }
}

#[tokio::test]
async fn objects_with_a_passing_error_are_retried() {
    // A part of the page was deleted, so the time limit starts again.
    let script =
        Script::new().not_empty().tagged().lists(page(&["a@1", "b@2"], &[], false)).deletes(&[], failures(&["InternalError"]));
    assert!(is_in_progress(&opted_in().delete(&script).await, Duration::from_secs(2)));

    let nothing_went =
        |script: Script| script.not_empty().tagged().lists(page(&["a@1"], &[], false)).deletes(&[], failures(&["SlowDown"]));
    let script = nothing_went(nothing_went(Script::new()));
    let mut bench = opted_in();
    for _ in 0..2 {
        assert!(is_in_progress(&bench.delete(&script).await, Duration::from_secs(4)));
    }
    script.assert_done();
}

#[tokio::test]
async fn a_listing_of_another_bucket_deletes_nothing() {
    let other_resource = page(&["a@1"], &[], false).replace(NAME, "orders-data-2");
    let script = Script::new().not_empty().tagged().lists(other_resource);
    assert_eq!(opted_in().delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::DataGuard.to_string()));
    script.assert_done();
}

// A client in the wrong region is an error of this run and does not mean that the bucket is deleted.
#[tokio::test]
async fn denials_and_the_wrong_region_are_final() {
    for (status, code) in [(301, "PermanentRedirect"), (400, "AuthorizationHeaderMalformed")] {
        let script = Script::new().s3_error(DELETE_BUCKET, status, code, "conflicting conditional operation");
        assert_eq!(bucket(json!({})).delete(&script).await.map_err(|e| e.reason.to_string()), Err(code.to_owned()));
    }
}

#[tokio::test]
async fn a_closed_fence_stops_the_first_delete_and_the_emptying() {
    let mut bench = opted_in();
    bench.soft_budget = 0;
    let script = Script::new().not_empty().tagged().lists(page(&["a@1"], &[], true)).deletes(&[], failures(&[]));
    assert!(is_in_progress(&bench.delete(&script).await, Duration::ZERO));
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    script.assert_done();

    let mut bench = bucket(json!({}));
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    assert_eq!(script.seen().len(), 4);
}

#[tokio::test]
async fn the_preflight_check_refuses_a_bucket_with_data() {
    let one = &["GET ", "?versions", "max-keys=1"][..];
    for (versions, markers) in [(&["a@1"][..], &[][..]), (&[], &["a@2"])] {
        let script = Script::new().on(one, 200, page(versions, markers, false));
        assert!(matches!(bucket(json!({})).preflight(&script).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
        script.assert_done();
    }
    let script = Script::new().on(one, 200, page(&[], &[], false)).s3_error(one, 404, "NoSuchBucket", "no");
    assert_eq!(bucket(json!({})).preflight(&script).await, Preflight::Clear);
    assert_eq!(bucket(json!({})).preflight(&script).await, Preflight::Clear);
    assert_eq!(opted_in().preflight(&Script::new().tagged()).await, Preflight::Clear);
    let script = Script::new().s3_error(one, 403, "AccessDenied", "no");
    assert!(matches!(bucket(json!({})).preflight(&script).await, Preflight::Refuses { reason: Code::NotChecked, .. }));
}

#[tokio::test]
async fn a_bucket_policy_is_deleted_and_a_missing_bucket_counts_as_deleted() {
    let policy = |id: &str, properties: Value| Bench::new("AWS::S3::BucketPolicy", id, properties);
    let wants = &["DELETE ", NAME, "?policy"][..];
    let script = Script::new().on(wants, 204, "").on(wants, 204, "");
    assert_eq!(policy(NAME, json!({})).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(policy("", json!({ "Bucket": NAME })).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    for code in ["NoSuchBucket", "NoSuchBucketPolicy"] {
        let script = Script::new().s3_error(wants, 404, code, "no");
        assert_eq!(policy(NAME, json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
    }
    let script = Script::new().s3_error(wants, 409, "OperationAborted", "");
    assert!(matches!(policy(NAME, json!({})).delete(&script).await, Ok(Progress::InProgress { .. })));
    let script = Script::new().s3_error(wants, 403, "AccessDenied", "the role does not have the permission");
    assert_eq!(policy(NAME, json!({})).delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
    for (properties, code) in [(json!({}), Code::MissingAddress), (json!({ "Bucket": "***" }), Code::MaskedAddress)] {
        let answer = policy("", properties).delete(&Script::new()).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: c, .. }) if c == code));
    }
}

#[tokio::test]
async fn a_target_role_that_cannot_read_tags_deletes_a_bucket_but_no_objects() {
    let mut bench = Bench::new("AWS::S3::Bucket", "assets", json!({ "Tags": { "aws-cdk:auto-delete-objects": "true" } }));
    let denied = |script: Script| script.s3_error(&["GET", "?tagging"], 403, "AccessDenied", "no");
    assert!(
        matches!(bench.preflight(&denied(Script::new())).await, Preflight::Refuses { reason: Code::NotChecked, .. }),
        "in Ebb's own account"
    );
    bench.run.target = serde_json::from_value(json!({ "roleArn": "arn:aws:iam::123456789012:role/ebb-target" })).unwrap();
    assert_eq!(bench.preflight(&denied(Script::new())).await, Preflight::Clear);
    let full = Script::new().s3_error(&["DELETE"], 409, "BucketNotEmpty", "no");
    assert_eq!(bench.next(denied(full)).await.unwrap_err().reason, Code::Denied);
    assert_eq!(bench.next(Script::new().on(&["DELETE"], 204, "")).await, Ok(Progress::DELETED));
}

/// A lifecycle rule can remove a version between the list and the delete.
#[tokio::test]
async fn a_version_that_is_deleted_after_the_list_is_gone() {
    let mut bench = opted_in();
    let script = Script::new().not_empty().tagged().lists(page(&["a@1"], &[], false)).deletes(&[], failures(&["NoSuchVersion"]));
    assert!(is_in_progress(&bench.next(script).await, Duration::from_secs(1)));
    assert_eq!(bench.next(Script::new().bucket_deleted()).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_locked_version_is_no_missing_right() {
    let locked = failures(&["AccessDenied"]).replace("why", "Access Denied because object protected by object lock.");
    let script = Script::new().not_empty().tagged().lists(page(&["a@1"], &[], false)).deletes(&[], locked);
    let error = opted_in().next(script).await.unwrap_err();
    assert_eq!((error.reason, error.kind), (Code::NotEmpty.into(), ErrorKind::Fatal));
}

#[tokio::test]
async fn beyond_the_versions_that_ebb_reads_the_date_of_the_bucket_shows_that_it_is_older() {
    const JANUARY_2026: Instant = Instant::from_millis(1_767_225_600_000);
    for (has_more, created, is_older) in [(true, "2025-12-01", true), (true, "2026-01-02", false), (false, "2025-12-01", false)] {
        let listed = format!("<Bucket><Name>{NAME}</Name><CreationDate>{created}T00:00:00Z</CreationDate></Bucket>");
        let script = Script::answers_nothing()
            .answering("ListObjectVersions", page(&["a@1"], &[], has_more))
            .answering("ListBuckets", format!("<ListAllMyBucketsResult><Buckets>{listed}</Buckets></ListAllMyBucketsResult>"));
        assert_eq!(bucket(json!({})).has_object_before(JANUARY_2026, &script).await, is_older, "{has_more} {created}");
    }
}
