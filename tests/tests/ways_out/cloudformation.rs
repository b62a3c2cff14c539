//! Ebb deletes and empties no data that a CloudFormation stack owns.

use std::time::Duration;

use ebb_model::cdkd::cloudformation_id::fingerprint;
use ebb_model::provider::standing::Standing;
use ebb_model::{Code, DeleteError, ErrorKind, Reason, Refusal, Request, RunResult};
use ebb_render::advice::requests::after;
use ebb_render::command::Ebb;
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, request, row};
use crate::aws::Trouble;
use crate::remnants::{created, superseded, with_journal};

const BUCKET: &str = "AWS::S3::Bucket";
const SECRET: &str = "AWS::SecretsManager::Secret";
const EMPTIER: &str = "Custom::S3AutoDeleteObjects";

fn claimed() -> Standing {
    Standing { claim: Some("the CloudFormation stack Shop has it".into()), ..Standing::default() }
}

fn owned() -> Standing {
    Standing { is_in_cloudformation: true, ..claimed() }
}

fn throttle() -> DeleteError {
    let kind = ErrorKind::Retry { after: Duration::from_secs(1), give_up: None };
    DeleteError { kind, ..DeleteError::fatal(Reason::aws("Throttling"), "Rate exceeded") }
}

/// What CloudFormation says about the physical ID `It`.
fn answering(app: App, answers: Vec<Result<Standing, DeleteError>>) -> App {
    app.aws.owners.lock().unwrap().insert("It".into(), answers);
    app
}

fn stack(mut resources: Value) -> App {
    resources["Other"] = row(QUEUE, json!({}));
    App::with(resources)
}

fn with_one(resource_type: &str) -> App {
    stack(json!({"It": row(resource_type, json!({}))}))
}

fn helper(resource_type: &str, mut properties: Value) -> Value {
    properties["ServiceToken"] = "arn:aws:lambda:us-east-1:123456789012:function:handler".into();
    row(resource_type, json!({"properties": properties, "dependencies": ["It"]}))
}

fn emptied_bucket(policy: &str) -> Value {
    json!({"It": row(BUCKET, json!({"deletionPolicy": policy})), "Helper": helper(EMPTIER, json!({"BucketName": "It"}))})
}

fn deployment(folder: &str) -> Value {
    let properties = json!({"DestinationBucketName": "It", "DestinationBucketKeyPrefix": folder, "RetainOnDelete": false});
    helper("Custom::CDKBucketDeployment", properties)
}

/// An `AwsCustomResource` of CDK, which `Retain` does not stop.
fn with_own_handler() -> App {
    let mut resources = emptied_bucket("Retain");
    resources["Helper"] = helper("Custom::AWS", json!({"BucketName": "It", "InstallLatestAwsSdk": false}));
    stack(resources)
}

fn nested() -> App {
    let app = stack(json!({"Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"It": row(TABLE, json!({}))}));
    app
}

#[tokio::test(start_paused = true)]
async fn owned_data_refuses_every_request_until_it_is_retained() {
    let retention = helper("Custom::LogRetention", json!({"LogGroupName": "It", "RemovalPolicy": "destroy"}));
    let retained_bucket = row(BUCKET, json!({"deletionPolicy": "Retain"}));
    for (case, app) in [
        ("table", with_one(TABLE)),
        ("secret", with_one(SECRET)),
        ("key", with_one("AWS::KMS::Key")),
        ("bucket", stack(emptied_bucket("Delete"))),
        ("handler of the team", with_own_handler()),
        ("whole bucket elsewhere", stack(json!({"Helper": deployment("")}))),
        ("folder of its bucket", stack(json!({"Helper": deployment("site"), "It": retained_bucket}))),
        ("log group", stack(json!({"Helper": retention}))),
        ("nested", nested()),
        ("old copy", superseded(TABLE, json!({}), json!({}))),
        ("journal", with_journal(stack(json!({})), json!([created(TABLE, "It")]))),
    ] {
        let app = answering(app, vec![Ok(owned())]);
        let mut existing = app.existing();
        for fields in
            [json!({"dryRun": true}), json!({"skipGuarded": true}), json!({"deleteData": true, "removeProtection": true})]
        {
            let output = app.tear_down(fields).await;
            assert_eq!((output.result, output.refusal), (RunResult::Refused, Some(Refusal::InCloudFormation)), "{case}");
            assert!(output.next_inputs.is_empty() && app.existing() == existing, "{case}");
            assert_eq!(output.states_to_orphan.is_none(), ["old copy", "journal"].contains(&case), "{case}");
        }
        let choice = app.tear_down(json!({})).await.choices.remove(0);
        existing.retain(|id| id != "Other");
        assert_eq!((app.tear_down(json!(choice.set)).await.result, app.existing()), (RunResult::Deleted, existing), "{case}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_option_that_deletes_more_reaches_owned_data() {
    let retained = stack(json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))}));
    for (app, fields) in [
        (with_one(TABLE), json!({"confirmResources": ["It"]})),
        (with_one("AWS::Backup::BackupVault"), json!({"confirmResources": ["It"], "deleteData": true})),
        (retained.configured(&[("EBB_ALLOW_DELETE_RETAINED", "S")]), json!({"deleteRetained": true, "deleteData": true})),
    ] {
        assert_eq!(answering(app, vec![Ok(owned())]).tear_down(fields).await.refusal, Some(Refusal::InCloudFormation));
    }
}

#[tokio::test(start_paused = true)]
async fn the_command_of_cdkd_names_the_nested_stacks_and_one_region() {
    let app = answering(nested(), vec![Ok(owned())]);
    let output = app.tear_down(json!({})).await;
    let first = after(&Ebb::new("ebb", "us-east-1"), &Request::from_json(&request(json!({}))), &output).remove(0);
    let bucket = app.record(&output).run.bucket;
    assert_eq!(
        first.command,
        format!("cdkd state orphan S 'S~Child' --stack-region us-east-1 --state-bucket {bucket} --state-prefix cdkd")
    );
}

#[tokio::test(start_paused = true)]
async fn ebb_asks_once_about_data_that_it_would_remove_or_else_about_one_resource() {
    for (app, asked) in [
        (stack(json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))})), "It"),
        (with_one(QUEUE), "It"),
        (stack(json!({"Helper": deployment("preview-42")})), "Other"),
        (with_own_handler(), "It"),
        (with_one(SECRET), "It"),
        (stack(emptied_bucket("Delete")), "It"),
    ] {
        assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
        assert_eq!(*app.aws.asked_for_owner.lock().unwrap(), [asked]);
    }
}

fn with_retained_table(answer: Result<Standing, DeleteError>) -> App {
    answering(stack(json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))})), vec![answer])
}

#[tokio::test(start_paused = true)]
async fn a_retained_table_refuses_the_stack_only_if_its_owner_has_what_would_be_deleted() {
    for (other, refusal) in [("Other", Some(Refusal::InCloudFormation)), ("Another", None)] {
        let app = with_retained_table(Ok(Standing { stack_fingerprints: vec![fingerprint(QUEUE, "Other", other)], ..owned() }));
        for fields in [json!({"dryRun": true}), json!({"skipGuarded": true})] {
            let output = app.tear_down(fields).await;
            assert_eq!(output.refusal, refusal, "{output:?}");
            assert!(!output.warnings.texts().concat().contains("CloudFormation"), "{output:?}");
        }
        assert_eq!(app.existing().len(), 1 + usize::from(refusal.is_some()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_policy_is_cloudformations_if_its_role_is_too() {
    const ROLE: &str = "AWS::IAM::Role";
    const POLICY: &str = "AWS::IAM::Policy";
    // The second role is that of another deployment of the same template, to which only the table has moved.
    for (role, refusal) in [("Role", Some(Refusal::InCloudFormation)), ("Shop-Role-1A2B", None)] {
        let table = row(TABLE, json!({"deletionPolicy": "Retain"}));
        let app = App::with(json!({"It": table, "Role": row(ROLE, json!({})), "Grant": row(POLICY, json!({}))}));
        let stack_fingerprints = vec![fingerprint(ROLE, "Role", role), fingerprint(POLICY, "Grant", "Shop-Grant-3C4D")];
        let app = answering(app, vec![Ok(Standing { stack_fingerprints, ..owned() })]);
        assert_eq!(app.tear_down(json!({"dryRun": true, "retainResources": ["Role"]})).await.refusal, refusal);
        assert_eq!(app.tear_down(json!({"retainResources": ["Role", "Grant"]})).await.result, RunResult::Deleted);
    }
}

#[tokio::test(start_paused = true)]
async fn a_retained_table_in_a_nested_stack_answers_for_its_parent() {
    let tree = |queue| Ok(Standing { stack_fingerprints: vec![fingerprint(QUEUE, "Other", queue)], ..Standing::default() });
    let refused = Some(Refusal::InCloudFormation);
    for (tree, refusal) in [
        (tree("Other"), refused),
        (tree("Another"), None),
        (Err(throttle()), refused),
        (Err(denial("no service control policy allows it")), refused),
    ] {
        let app = stack(json!({"Child": row(STACK, json!({}))}));
        app.deploy("S~Child", json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))}));
        app.aws.owners.lock().unwrap().insert("id-of-child".into(), vec![tree]);
        let app = answering(app, vec![Ok(Standing { stack_id: Some("id-of-child".into()), ..owned() })]);
        let output = app.tear_down(json!({})).await;
        assert_eq!((output.refusal, app.existing().len()), (refusal, 1 + usize::from(refusal.is_some())), "{output:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn nested_stacks_cost_no_further_question_if_cloudformation_lacks_the_table() {
    let app = stack(json!({"Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"It": row(TABLE, json!({"deletionPolicy": "Retain"}))}));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(*app.aws.asked_for_owner.lock().unwrap(), ["It"]);
}

#[tokio::test(start_paused = true)]
async fn without_a_clear_answer_about_a_retained_table_only_a_confirmation_deletes_the_rest() {
    for answer in [
        Ok(Standing { is_changing: true, ..claimed() }),
        Ok(Standing { is_stack_cut_off: true, ..owned() }),
        Err(denial("no identity-based policy allows it")),
    ] {
        let app = with_retained_table(answer);
        for fields in [json!({"dryRun": true}), json!({"skipGuarded": true}), json!({})] {
            let output = app.tear_down(fields).await;
            assert_eq!((output.refusal, app.existing().len()), (Some(Refusal::InCloudFormation), 2), "{output:?}");
            assert!(output.message.contains("name Other in confirmResources"), "{output:?}");
        }
        assert_eq!(app.tear_down(json!({"confirmResources": ["Other"]})).await.result, RunResult::Deleted);
        assert_eq!(app.existing(), ["It"]);
    }
}

/// The ends of these messages are in https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html
fn denial(why: &str) -> DeleteError {
    DeleteError { kind: ErrorKind::Denied, ..DeleteError::fatal(Code::Denied, format!("is not authorized, because {why}")) }
}

#[tokio::test(start_paused = true)]
async fn data_that_cloudformation_may_own_is_retained_whole_and_the_rest_is_deleted() {
    for (resources, left) in [(json!({"It": row(TABLE, json!({}))}), &["It"][..]), (emptied_bucket("Delete"), &["Helper", "It"])]
    {
        let app = answering(stack(resources.clone()), vec![Ok(claimed())]);
        assert_eq!(app.tear_down(json!({"deleteData": true})).await.result, RunResult::Deleted);
        assert_eq!(app.existing(), left);

        let app = answering(stack(resources), vec![Ok(claimed())]);
        let output = app.tear_down(json!({"deleteData": true, "confirmResources": ["It"]})).await;
        assert!(app.existing().is_empty() && output.warnings[0].text.contains("stack Shop"), "{output:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_denial_is_no_answer_unless_the_organization_forbids_cloudformation() {
    let app = answering(with_one(TABLE), vec![Err(denial("no identity-based policy allows it"))]);
    assert_eq!((app.tear_down(json!({})).await.refusal, app.existing().len()), (Some(Refusal::Guarded), 2));
    assert_eq!(app.tear_down(json!({"confirmResources": ["It"]})).await.result, RunResult::Deleted);

    let app = answering(with_one(TABLE), vec![Err(denial("no service control policy allows it"))]);
    assert_eq!((app.tear_down(json!({})).await.result, app.existing().len()), (RunResult::Deleted, 0));
}

#[tokio::test(start_paused = true)]
async fn a_question_without_an_answer_is_no_no() {
    for (answer, refusal) in [(owned(), Some(Refusal::InCloudFormation)), (Standing::default(), None)] {
        let app = answering(with_one(SECRET), vec![Err(throttle()), Ok(answer)]);
        assert_eq!((app.tear_down(json!({})).await.refusal, app.existing().is_empty()), (refusal, refusal.is_none()));
    }
    for error in [throttle(), DeleteError::fatal(Reason::aws("InternalFailure"), "no")] {
        let app = answering(with_one(SECRET), vec![Err(error)]);
        let plan = app.tear_down(json!({"dryRun": true})).await.plan.unwrap();
        assert_eq!(plan.guarded[0].code.as_deref(), Some("NotChecked"));
        assert_eq!(app.tear_down(json!({})).await.refusal, Some(Refusal::Guarded));
        assert_eq!(app.existing(), ["It", "Other"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_delete_asks_again() {
    for mut resources in [json!({"It": row(SECRET, json!({}))}), emptied_bucket("Delete")] {
        let staying = App::with(resources.clone()).existing();
        resources["Slow"] = row(QUEUE, json!({"dependencies": staying}));
        let app = answering(stack(resources), vec![Ok(Standing::default()), Ok(owned())]);
        app.trouble("Slow", Trouble::UsedFor(Duration::from_mins(6)));
        assert_eq!((app.tear_down(json!({})).await.result, app.existing()), (RunResult::Partial, staying));
    }
}

#[tokio::test(start_paused = true)]
async fn the_question_brings_no_other_check_that_refuses_the_stack() {
    let app = with_one(SECRET);
    app.trouble("It", Trouble::CreatedAgain);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    assert_eq!(app.existing(), ["It"]);
}
