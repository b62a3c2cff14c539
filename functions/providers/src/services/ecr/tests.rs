use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

const DELETE: &[&str] = &[".DeleteRepository", "\"repositoryName\":\"team/web\"", "\"force\":false"];
const FORCED: &[&str] = &[".DeleteRepository", "\"repositoryName\":\"team/web\"", "\"force\":true"];
const LIST: &[&str] = &[".ListImages", "\"repositoryName\":\"team/web\""];

fn repository(properties: Value) -> Bench {
    Bench::new("AWS::ECR::Repository", "team/web", properties)
}

fn deleting_data() -> Bench {
    let mut bench = repository(json!({}));
    bench.run.options.delete_data = true;
    bench
}

fn opted_in() -> [Value; 2] {
    [json!({ "EmptyOnDelete": true }), json!({ "EmptyOnDelete": "true" })]
}

fn tagged() -> [Value; 3] {
    [
        json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-images", "Value": "true" }] }),
        json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-images", "Value": true }] }),
        json!({ "Tags": { "aws-cdk:auto-delete-images": "true" } }),
    ]
}

/// The calls that read whether the repository still has the tag.
fn reads_tag(value: &str) -> Script {
    let arn = "arn:aws:ecr:us-east-1:123456789012:repository/team/web";
    let found = json!({ "repositories": [{ "repositoryName": "team/web", "repositoryArn": arn }] });
    let tags = json!({ "tags": [{ "Key": "aws-cdk:auto-delete-images", "Value": value }] });
    Script::new().json(&[".DescribeRepositories", "team/web"], 200, found).json(&[".ListTagsForResource", arn], 200, tags)
}

fn not_opted_in() -> [Value; 5] {
    [
        json!({}),
        json!({ "EmptyOnDelete": false }),
        json!({ "EmptyOnDelete": "***" }),
        json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-images", "Value": "***" }] }),
        json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-objects", "Value": "true" }] }),
    ]
}

#[tokio::test]
async fn an_empty_repository_is_deleted_without_force() {
    let arn = "arn:aws:ecr:us-east-1:123456789012:repository/team/web";
    for id in ["team/web", arn, "123456789012.dkr.ecr.us-east-1.amazonaws.com/team/web"] {
        let script = Script::new().json(DELETE, 200, json!({})).json_error(DELETE, "RepositoryNotFoundException", "no");
        let mut bench = Bench::new("AWS::ECR::Repository", id, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{id}");
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone), "{id}");
        script.assert_done();
    }
}

// The forced delete removes all images in one call, and no one can restore them.
#[tokio::test]
async fn a_repository_with_images_is_kept_without_delete_data() {
    for properties in not_opted_in() {
        let script = Script::new().json_error(DELETE, "RepositoryNotEmptyException", "not empty");
        let error = repository(properties.clone()).delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::DataGuard.to_string()), "{properties}");
        assert!(error.message.contains("still contains images") && error.reason == Code::DataGuard, "{}", error.message);
        script.assert_done();
    }
}

#[tokio::test]
async fn with_delete_data_the_images_are_deleted_too() {
    let script = || Script::new().json(FORCED, 200, json!({}));
    for properties in opted_in() {
        assert_eq!(repository(properties.clone()).delete(&script()).await, Ok(Progress::DELETED), "{properties}");
    }
    assert_eq!(deleting_data().delete(&script()).await, Ok(Progress::DELETED));
}

// CDK's own handler, too, reads the tag before it deletes the images.
#[tokio::test]
async fn a_recorded_tag_counts_only_while_the_repository_has_it() {
    let image = json!({ "imageIds": [{ "imageDigest": "sha256:6a1f" }] });
    for properties in tagged() {
        let mut bench = repository(properties.clone());
        assert_eq!(bench.next(reads_tag("true").json(FORCED, 200, json!({}))).await, Ok(Progress::DELETED), "{properties}");
        let script = reads_tag("false").json_error(DELETE, "RepositoryNotEmptyException", "not empty");
        assert_eq!(bench.next(script).await.unwrap_err().reason, Code::DataGuard, "{properties}");
        assert_eq!(bench.preflight(&reads_tag("true")).await, Preflight::Clear);
        let refused = bench.preflight(&reads_tag("false").json(LIST, 200, image.clone())).await;
        assert!(matches!(refused, Preflight::Refuses { reason: Code::DataGuard, .. }), "{refused:?}");
    }
}

#[tokio::test]
async fn the_preflight_check_refuses_like_the_delete() {
    let image = json!({ "imageIds": [{ "imageDigest": "sha256:6a1f" }] });
    for properties in not_opted_in() {
        let script = Script::new().json(LIST, 200, image.clone());
        let preflight = repository(properties).preflight(&script).await;
        assert!(
            matches!(preflight, Preflight::Refuses { reason: Code::DataGuard, message } if message.contains("still contains images"))
        );
        script.assert_done();
    }
    let script = Script::new();
    for properties in opted_in() {
        assert_eq!(repository(properties).preflight(&script).await, Preflight::Clear);
    }
    assert_eq!(deleting_data().preflight(&script).await, Preflight::Clear);
    let script = Script::new().json(LIST, 200, json!({ "imageIds": [] }));
    assert_eq!(repository(json!({})).preflight(&script).await, Preflight::Clear);
    let script = Script::new().json_error(LIST, "RepositoryNotFoundException", "no");
    assert_eq!(repository(json!({})).preflight(&script).await, Preflight::Clear);
}

// A page may be empty and still not be the last one.
#[tokio::test]
async fn the_preflight_check_reads_all_pages_until_it_finds_an_image() {
    let script = Script::new().json(LIST, 200, json!({ "imageIds": [], "nextToken": "more" })).json(
        &[".ListImages", "\"nextToken\":\"more\""],
        200,
        json!({ "imageIds": [{ "imageTag": "latest" }] }),
    );
    assert!(matches!(repository(json!({})).preflight(&script).await, Preflight::Refuses { .. }));
    script.assert_done();
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    let with = |id: &str| Bench::new("AWS::ECR::Repository", id, json!({}));
    assert_not_addressed(with("arn:aws:ecr:eu-west-1:123456789012:repository/team/web"), Code::WrongRegion).await;
    assert_not_addressed(with("123456789012.dkr.ecr.eu-west-1.amazonaws.com/team/web"), Code::WrongRegion).await;
    for (id, code) in [
        ("", Code::MalformedPhysicalId),
        ("arn:aws:ecr:us-east-1:123456789012:registry/web", Code::MalformedPhysicalId),
        ("123456789012.dkr.ecr.us-east-1.amazonaws.com/", Code::MalformedPhysicalId),
        ("{{resolve:ssm:name}}", Code::MaskedAddress),
    ] {
        assert_not_addressed(with(id), code).await;
    }
}

#[tokio::test]
async fn other_errors_are_classified() {
    for (code, kind) in [
        ("KmsException", ErrorKind::Fatal),
        ("InvalidParameterException", ErrorKind::Fatal),
        ("AccessDeniedException", ErrorKind::Denied),
    ] {
        let script = Script::new().json_error(DELETE, code, "no");
        assert_eq!(repository(json!({})).delete(&script).await.map_err(|e| e.kind), Err(kind), "{code}");
    }
}
