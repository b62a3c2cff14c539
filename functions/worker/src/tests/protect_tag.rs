//! The worker empties nothing that has the protect tag in AWS, or whose tags it cannot read.

use std::time::Duration;

use ebb_engine::{TaskMode, TaskOutcome};
use ebb_model::provider::blockers::{Action, Finding};
use ebb_model::provider::standing::Tags;
use ebb_model::{Code, DeleteError, ErrorKind, Instant, Preflight, Progress, Reason};
use serde_json::{Value, json};

use super::bench::{Fixture, fixture, row};

const BUCKET: &str = "AWS::S3::Bucket";
const PHOTOS: &str = "photos";

type Answer = Result<Tags, DeleteError>;

/// A run with `deleteData` for one resource, and what AWS says about the tags of `photos`.
fn deleting(resource_type: &str, id: &str, properties: Value, tags: Answer) -> Fixture {
    let mut fixture = fixture();
    fixture.state("Orders", json!({ "Queue": row(resource_type, id, properties) }));
    fixture.request.task.resource_type = resource_type.to_owned();
    fixture.request.run.options.delete_data = true;
    fixture.provider.tags.lock().unwrap().push((PHOTOS, tags));
    fixture.will_return(Ok(Progress::DELETED));
    fixture
}

fn bucket(tags: Answer) -> Fixture {
    deleting(BUCKET, PHOTOS, json!({}), tags)
}

fn protect(value: &str) -> Tags {
    Tags::from([("Ebb:Protect".to_owned(), value.to_owned())])
}

fn error(kind: ErrorKind) -> DeleteError {
    DeleteError { kind, ..DeleteError::fatal(Code::NoAnswer, "no") }
}

/// The outcome, its reason, and whether the provider was asked to delete.
async fn end(fixture: &Fixture) -> (TaskOutcome, Option<Reason>, bool) {
    let result = fixture.delete().await;
    (result.outcome, result.reason, fixture.provider.planned_calls.lock().unwrap().is_empty())
}

const DELETED: (TaskOutcome, Option<Reason>, bool) = (TaskOutcome::Deleted, None, true);

fn stopped(outcome: TaskOutcome, code: Code) -> (TaskOutcome, Option<Reason>, bool) {
    (outcome, Some(code.into()), false)
}

#[tokio::test(start_paused = true)]
async fn the_check_and_the_delete_stop_at_the_tag() {
    for resource_type in [BUCKET, "AWS::Backup::BackupVault"] {
        let mut fixture = deleting(resource_type, PHOTOS, json!({}), Ok(protect("yes")));
        assert_eq!(end(&fixture).await, stopped(TaskOutcome::Skipped, Code::Guarded));
        for mode in [TaskMode::Check, TaskMode::CheckAndDelete] {
            fixture.request.task.mode = mode;
            *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
            let outcome = fixture.delete().await.outcome;
            assert!(matches!(outcome, TaskOutcome::Checked(Preflight::Refuses { reason: Code::Guarded, .. })), "{outcome:?}");
        }
        assert_eq!(end(&deleting(resource_type, PHOTOS, json!({}), Ok(protect("false")))).await, DELETED);
    }
}

#[tokio::test(start_paused = true)]
async fn a_tag_stops_the_emptying_of_a_store_but_not_a_delete_that_aws_has_accepted() {
    let mut fixture = bucket(Ok(protect("true")));
    fixture.request.task.callback_context.provider = Some(json!({"emptying": true}));
    assert_eq!(end(&fixture).await, stopped(TaskOutcome::Skipped, Code::Guarded));
    fixture.request.task.callback_context.requested_at = Some(Instant::from_millis(1));
    assert_eq!(end(&fixture).await, DELETED);
}

#[tokio::test(start_paused = true)]
async fn unread_tags_stop_only_a_delete_that_would_empty_something() {
    let mut denied = bucket(Err(error(ErrorKind::Denied)));
    assert_eq!(end(&denied).await, stopped(TaskOutcome::Failed, Code::NotChecked));
    assert!(denied.delete().await.message.unwrap().contains("current template"));
    denied.request.run.options.delete_data = false;
    assert_eq!(end(&denied).await, DELETED);

    let throttled = bucket(Err(error(ErrorKind::Retry { after: Duration::from_secs(1), give_up: None })));
    assert_eq!(end(&throttled).await, stopped(TaskOutcome::InProgress, Code::Unavailable));
    assert_eq!(end(&bucket(Err(error(ErrorKind::AlreadyGone)))).await, DELETED);

    for (action, expected) in
        [(Action::Warn, DELETED), (Action::Remove { data: true }, stopped(TaskOutcome::Failed, Code::NotChecked))]
    {
        let vault = deleting("AWS::Backup::BackupVault", PHOTOS, json!({}), Err(error(ErrorKind::Denied)));
        *vault.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
        vault.provider.blockers.lock().unwrap().listed.push(Finding { name: "points".into(), action, identity: None });
        assert_eq!(end(&vault).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn no_handler_of_cdk_is_called_to_empty_what_has_the_tag() {
    for (resource_type, properties, empties) in [
        ("Custom::S3AutoDeleteObjects", json!({"BucketName": PHOTOS}), true),
        ("Custom::S3AutoDeleteObjects", json!({"BucketName": "videos"}), false),
        ("Custom::ECRAutoDeleteImages", json!({"RepositoryName": PHOTOS}), true),
        ("Custom::CDKBucketDeployment", json!({"DestinationBucketName": PHOTOS, "RetainOnDelete": false}), true),
        ("Custom::CDKBucketDeployment", json!({"DestinationBucketName": PHOTOS, "RetainOnDelete": "true"}), false),
        ("Custom::CDKBucketDeployment", json!({"DestinationBucketName": PHOTOS}), false),
        ("Custom::S3BucketNotifications", json!({"BucketName": PHOTOS}), false),
    ] {
        let expected = if empties { stopped(TaskOutcome::Skipped, Code::Guarded) } else { DELETED };
        assert_eq!(
            end(&deleting(resource_type, "helper", properties.clone(), Ok(protect("true")))).await,
            expected,
            "{properties}"
        );
    }
}

/// S3 gives nobody else the tags of another account's bucket.
#[tokio::test(start_paused = true)]
async fn a_person_can_confirm_a_deployment_into_a_bucket_whose_tags_are_denied() {
    let properties = json!({"DestinationBucketName": PHOTOS, "BucketName": PHOTOS, "RetainOnDelete": false});
    let (unread, guarded) = (stopped(TaskOutcome::Failed, Code::NotChecked), stopped(TaskOutcome::Skipped, Code::Guarded));
    for (resource_type, tags, is_confirmed, expected) in [
        ("Custom::CDKBucketDeployment", Err(error(ErrorKind::Denied)), false, unread.clone()),
        ("Custom::CDKBucketDeployment", Err(error(ErrorKind::Denied)), true, DELETED),
        ("Custom::CDKBucketDeployment", Ok(protect("true")), true, guarded),
        ("Custom::S3AutoDeleteObjects", Err(error(ErrorKind::Denied)), true, unread),
    ] {
        let mut fixture = deleting(resource_type, "helper", properties.clone(), tags);
        fixture.request.run.confirm_resources.extend(is_confirmed.then(|| "Orders/Queue".to_owned()));
        assert_eq!(end(&fixture).await, expected, "{resource_type} {is_confirmed}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_check_of_a_table_stops_at_the_tag_and_retains_it_if_aws_does_not_give_the_tags() {
    for (tags, is_confirmed, refusal) in [
        (Ok(protect("true")), true, Some(Code::Guarded)),
        (Ok(protect("false")), false, None),
        (Err(error(ErrorKind::Denied)), false, Some(Code::Retained)),
        (Err(error(ErrorKind::Denied)), true, None),
        (Err(error(ErrorKind::Fatal)), false, Some(Code::Retained)),
        (Err(error(ErrorKind::Fatal)), true, None),
        (Err(DeleteError::fatal(Code::MissingAddress, "no ARN")), false, None),
    ] {
        let mut fixture = deleting("AWS::DynamoDB::Table", PHOTOS, json!({}), tags);
        fixture.request.task.mode = TaskMode::Check;
        fixture.request.run.confirm_resources.extend(is_confirmed.then(|| "Orders/Queue".to_owned()));
        *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
        let TaskOutcome::Checked(found) = fixture.delete().await.outcome else { panic!("no check") };
        assert_eq!(if let Preflight::Refuses { reason, .. } = found { Some(reason) } else { None }, refusal);
    }
}
