use ebb_model::cdkd::state::{Origin, Proof, Remnant};
use ebb_model::{Code, Instant, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, in_progress};

const RECEIVER: &str = "arn:aws:cloudformation:us-east-1:123456789012:stack/Shop/6a1f";
const DESCRIPTION: &str = "cdkd signal receiver: answers cfn-signal / cfn-init for the cdkd stack of the same name (do not edit)";

fn described(status: &str, tag: &str, description: &str) -> Script {
    let tags = format!("<Tags><member><Key>cdkd:signal-receiver</Key><Value>{tag}</Value></member></Tags>");
    let stack = format!("<StackStatus>{status}</StackStatus><Description>{description}</Description>{tags}");
    Script::new().query(&["DescribeStacks"], "DescribeStacks", &format!("<Stacks><member>{stack}</member></Stacks>"))
}

fn receiver(status: &str) -> Script {
    described(status, "true", DESCRIPTION)
}

fn bench() -> Bench {
    Bench::new(ebb_catalog::SIGNAL_RECEIVER, RECEIVER, json!({}))
}

fn skipped(answer: Result<Progress, ebb_model::DeleteError>) -> Code {
    let Ok(Progress::Skipped { reason, .. }) = answer else { panic!("{answer:?}") };
    reason
}

#[tokio::test]
async fn a_waiting_receiver_is_cancelled_and_then_deleted() {
    let mut bench = bench();
    in_progress(bench.next(receiver("UPDATE_IN_PROGRESS").query(&["CancelUpdateStack"], "CancelUpdateStack", "")).await);
    in_progress(bench.next(receiver("UPDATE_ROLLBACK_IN_PROGRESS")).await);
    in_progress(bench.next(receiver("UPDATE_ROLLBACK_COMPLETE").query(&["DeleteStack", "6a1f"], "DeleteStack", "")).await);
    in_progress(bench.next(receiver("DELETE_IN_PROGRESS")).await);
    assert_eq!(bench.next(receiver("DELETE_COMPLETE")).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_delete_that_fails_is_sent_once() {
    let mut bench = bench();
    in_progress(bench.next(receiver("DELETE_FAILED").query(&["DeleteStack"], "DeleteStack", "")).await);
    assert_eq!(bench.next(receiver("DELETE_FAILED")).await.unwrap_err().reason.name(), "DELETE_FAILED");
}

#[tokio::test]
async fn another_stack_gets_no_delete() {
    for script in [described("CREATE_COMPLETE", "false", DESCRIPTION), described("CREATE_COMPLETE", "true", "production")] {
        assert_eq!(skipped(bench().next(script).await), Code::Changed);
    }
    let by_name = Bench::new(ebb_catalog::SIGNAL_RECEIVER, "Shop", json!({})).next(Script::new()).await;
    assert_eq!(skipped(by_name), Code::MalformedPhysicalId);
}

#[tokio::test]
async fn a_role_that_may_not_delete_the_receiver_skips_it() {
    let denied = receiver("CREATE_COMPLETE").query_error(&["DeleteStack"], "AccessDenied", "no");
    assert_eq!(skipped(bench().next(denied).await), Code::Denied);
}

#[tokio::test]
async fn a_pending_create_ends_only_if_it_has_made_nothing() {
    async fn answer(event: Value) -> Result<Progress, ebb_model::DeleteError> {
        let script = Script::new().json(&["GetResourceRequestStatus", "token-1"], 200, json!({"ProgressEvent": event}));
        Bench::new(ebb_catalog::PENDING_CREATE, "token-1", json!({})).next(script).await
    }
    in_progress(answer(json!({"OperationStatus": "IN_PROGRESS"})).await);
    assert_eq!(answer(json!({"OperationStatus": "FAILED"})).await, Ok(Progress::AlreadyGone));
    let taken = json!({"OperationStatus": "FAILED", "ErrorCode": "AlreadyExists", "Identifier": "theirs"});
    assert_eq!(answer(taken).await, Ok(Progress::AlreadyGone));
    for status in ["SUCCESS", "FAILED", "CANCEL_COMPLETE"] {
        let error = answer(json!({"OperationStatus": status, "TypeName": "AWS::A::B", "Identifier": "made"})).await.unwrap_err();
        assert!(error.reason == Code::MissingAddress && error.message.contains("AWS::A::B made"), "{error}");
    }
    let forgotten = Script::new().json_error(&["GetResourceRequestStatus"], "RequestTokenNotFoundException", "no");
    assert_eq!(
        skipped(Bench::new(ebb_catalog::PENDING_CREATE, "token-1", json!({})).next(forgotten).await),
        Code::MissingAddress
    );
}

#[tokio::test]
async fn the_date_of_a_bucket_is_its_proof() {
    async fn answer(script: Script) -> Result<Progress, ebb_model::DeleteError> {
        let mut bench = Bench::new("AWS::S3::Bucket", "photos", json!({}));
        let (origin, proof, logical_id) = (Origin::Journal, Proof::Needed { token: None }, "Photos".to_owned());
        let recorded_at = Some(Instant::from_millis(1_764_000_000_000));
        bench.resource.remnant =
            Some(Remnant { origin, logical_id, recorded_at, proof, owes_snapshot: false, is_readable: true });
        bench.next(script).await
    }
    let listed = |name: &str, date: &str| {
        let bucket = format!("<Bucket><Name>{name}</Name><CreationDate>{date}T00:00:00.000Z</CreationDate></Bucket>");
        Script::new().on(
            &["prefix=photos"],
            200,
            format!("<ListAllMyBucketsResult><Buckets>{bucket}</Buckets></ListAllMyBucketsResult>"),
        )
    };
    assert_eq!(answer(listed("photos", "2025-12-01")).await.unwrap_err().reason, Code::CreatedAgain);
    assert_eq!(answer(listed("photos-2", "2025-11-01")).await, Ok(Progress::AlreadyGone));
    let denied = Script::new().s3_error(&["prefix=photos"], 403, "AccessDenied", "no");
    assert_eq!(answer(denied).await.unwrap_err().reason, Code::Unproven);
}
