use ebb_model::{Code, ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, Script, assert_not_addressed};

const TYPE: &str = "AWS::CertificateManager::Certificate";
const ARN: &str = "arn:aws:acm:us-east-1:123456789012:certificate/0f1e";
const DELETE: &[&str] = &["acm.us-east-1.", "DeleteCertificate", ARN];

fn certificate() -> Bench {
    Bench::new("AWS::CertificateManager::Certificate", ARN, json!({}))
}

fn in_use() -> Script {
    Script::new().json_error(DELETE, "ResourceInUseException", "Certificate is in use")
}

#[tokio::test]
async fn a_certificate_is_deleted_and_a_missing_one_counts_as_deleted() {
    assert_eq!(certificate().delete(&Script::new().json(DELETE, 200, json!({}))).await, Ok(Progress::DELETED));
    let script = Script::new().json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(certificate().delete(&script).await, Ok(Progress::AlreadyGone));
}

/// Certificates of distributions are in us-east-1: the stack's region would answer "not found".
#[tokio::test]
async fn a_certificate_is_deleted_in_the_region_of_its_arn() {
    let arn = ARN.replace("us-east-1", "eu-central-1");
    let script = Script::new().json(&["acm.eu-central-1.", "DeleteCertificate", &arn], 200, json!({}));
    assert_eq!(Bench::new(TYPE, &arn, json!({})).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn the_message_names_what_uses_the_certificate() {
    let users = json!({ "Certificate": { "InUseBy": ["arn:aws:cloudfront::123456789012:distribution/E1"] } });
    let script = || in_use().json(&["acm.us-east-1.", "DescribeCertificate", ARN], 200, users.clone());

    let mut bench = certificate();
    let Ok(Progress::InProgress { message: note, .. }) = bench.delete(&script()).await else { panic!() };
    assert_eq!(note, "in use by arn:aws:cloudfront::123456789012:distribution/E1");
    bench.pass(1800);
    let error = bench.delete(&script()).await.unwrap_err();
    let run_result = "in use by arn:aws:cloudfront::123456789012:distribution/E1 (for 1800 s)";
    assert!(error.kind == ErrorKind::Fatal && error.message.ends_with(run_result), "{error}");
}

/// Whether the users of the certificate can be listed does not change the result of the delete.
#[tokio::test]
async fn the_message_says_that_the_users_could_not_be_listed() {
    for code in ["AccessDeniedException", "ResourceNotFoundException"] {
        let script = in_use().json_error(&["DescribeCertificate"], code, "no");
        let Ok(Progress::InProgress { message: note, .. }) = certificate().delete(&script).await else { panic!() };
        assert_eq!(note, format!("in use by something that could not be listed ({code})"));
    }
}

#[tokio::test]
async fn other_errors_are_final() {
    for (code, kind) in [("InvalidArnException", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
        let error = certificate().delete(&Script::new().json_error(DELETE, code, "no")).await.unwrap_err();
        let name = if kind == ErrorKind::Denied { "Denied" } else { code };
        assert_eq!((error.kind, error.reason.name()), (kind, name));
    }
}

#[tokio::test]
async fn a_closed_fence_or_an_unusable_arn_prevents_the_delete() {
    for id in ["0f1e", "arn:aws:acm:us-east-1:123456789012:x/0f1e", "arn:aws:acm::123456789012:certificate/0f1e", ""] {
        assert_not_addressed(Bench::new(TYPE, id, json!({})), Code::MalformedPhysicalId).await;
    }
    assert_not_addressed(Bench::new(TYPE, "arn:***", json!({})), Code::MaskedAddress).await;
}
