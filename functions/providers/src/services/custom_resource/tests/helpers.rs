//! A helper of CDK whose handler fails is deleted only if AWS says that its bucket or repository is gone.

use ebb_model::{Code, Progress};
use serde_json::json;

use super::bench::{Custom, FUNCTION, GET, custom, returns, skipped};
use crate::testing::Script;

const FAILED: &str = r#"{"Status":"FAILED","Reason":"no"}"#;
const LOCATION: &[&str] = &["GET ", "photos", "location"];

fn helper(resource_type: &str, property: &str) -> Custom {
    let mut helper = custom(json!({ "ServiceToken": FUNCTION, property: "photos" }));
    helper.bench.resource.resource_type = resource_type.into();
    helper
}

#[tokio::test]
async fn a_helper_of_something_that_is_gone_is_deleted() {
    let no_bucket = |script: Script| script.s3_error(LOCATION, 404, "NoSuchBucket", "no");
    let no_handler = Script::new().json_error(GET, "ResourceNotFoundException", "Function not found");
    let no_repository = returns(FAILED).json_error(&["DescribeRepositories", "photos"], "RepositoryNotFoundException", "no");
    for (resource_type, property, script) in [
        ("Custom::S3BucketNotifications", "BucketName", no_bucket(returns(FAILED))),
        ("Custom::CDKBucketDeployment", "DestinationBucketName", no_bucket(no_handler)),
        ("Custom::ECRAutoDeleteImages", "RepositoryName", no_repository),
    ] {
        let answer = helper(resource_type, property).delete(&script).await;
        assert!(matches!(answer, Ok(Progress::Deleted { note: Some(_), .. })), "{resource_type}: {answer:?}");
    }
}

#[tokio::test]
async fn a_helper_of_a_bucket_that_may_exist_is_skipped() {
    let exists = returns(FAILED).on(LOCATION, 200, "<LocationConstraint/>");
    for script in [exists, returns(FAILED).s3_error(LOCATION, 403, "AccessDenied", "no")] {
        let answer = helper("Custom::S3BucketNotifications", "BucketName").delete(&script).await;
        assert_eq!(skipped(answer).0, Code::HandlerFailed);
    }
    // Another custom resource may own more than what is in the bucket.
    assert_eq!(skipped(helper("Custom::Seed", "BucketName").delete(&returns(FAILED)).await).0, Code::HandlerFailed);
}

#[tokio::test]
async fn a_failed_emptier_is_deleted_only_if_its_bucket_has_no_tags() {
    let tags: &[&str] = &["GET ", "photos", "tagging"];
    let failed = || returns(FAILED).on(LOCATION, 200, "<LocationConstraint/>");
    let emptier = || helper("Custom::S3AutoDeleteObjects", "BucketName");
    let answer = emptier().delete(&failed().s3_error(tags, 404, "NoSuchTagSet", "no")).await;
    assert!(matches!(answer, Ok(Progress::Deleted { note: Some(_), .. })), "{answer:?}");
    let tagged = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>";
    for script in [failed().on(tags, 200, tagged), failed().s3_error(tags, 403, "AccessDenied", "no")] {
        assert_eq!(skipped(emptier().delete(&script).await).0, Code::HandlerFailed);
    }
}
