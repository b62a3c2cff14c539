//! Whole teardowns in which a state or a journal shows a need that is easy to miss. Each need has its way out.

use ebb_engine::RunRecord;
use ebb_model::{BucketErrorKind, Run, RunResult};
use ebb_store::leftovers;
use serde_json::{Value, json};

use super::needed::{KEY, refusal};
use super::scene::{REGION, TABLE, deleted, deploy, fail_after_creating, fail_to_deploy, row, run_of, tear_down};
use crate::testing::{Fixture, run};

const OTHER_KEY: &str = "22222222-2222-2222-2222-222222222222";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:login-AbCdEf";

fn key(id: &str) -> Value {
    row("AWS::KMS::Key", id, json!({}), &[])
}

fn encrypted(key: &str) -> Value {
    json!({"SSESpecification": {"KMSMasterKeyId": key}})
}

fn result(record: &RunRecord) -> RunResult {
    record.ended.as_ref().unwrap().result
}

fn going_with(stack: &str, other: &str) -> Run {
    Run { goes_with: vec![other.to_owned()], ..run_of(stack) }
}

/// The physical IDs of what a run for the leftovers of `stack` deletes.
async fn delete_leftovers(fixture: &Fixture, stack: &str) -> Vec<String> {
    let options = json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true});
    let record = tear_down(fixture, run(stack, REGION, options), &[]).await;
    deleted(&record).into_iter().map(|id| record.resources[&format!("{stack}/{id}")].physical_id.clone()).collect()
}

fn fixture() -> Fixture {
    Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")])
}

#[tokio::test(start_paused = true)]
async fn a_trusted_provider_refuses_its_stack_until_the_request_retains_or_confirms_it() {
    let arn = "arn:aws:iam::123456789012:oidc-provider/token.actions.githubusercontent.com";
    let handler = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:Handler"});
    for (resource_type, properties) in [("AWS::IAM::OIDCProvider", json!({})), ("Custom::AWSCDKOpenIdConnectProvider", handler)] {
        for is_confirmed in [false, true] {
            let fixture = fixture();
            let trust = json!({"Statement": [{"Effect": "Allow", "Principal": {"Federated": arn}}]});
            deploy(&fixture, "Login", json!({"GitHub": row(resource_type, arn, properties.clone(), &[])}));
            deploy(&fixture, "Ci", json!({"Role": row("AWS::IAM::Role", "ci", json!({"AssumeRolePolicyDocument": trust}), &[])}));
            let cause = refusal(&fixture, "Login", json!({})).await.unwrap();
            assert!(cause.contains("Ci in us-east-1 uses GitHub in Role. Tear down Ci first"), "{cause}");

            let mut run = run_of("Login");
            (if is_confirmed { &mut run.confirm_resources } else { &mut run.retain_resources }).push("GitHub".into());
            let record = tear_down(&fixture, run, &[]).await;
            assert_eq!((result(&record), deleted(&record).len()), (RunResult::Deleted, usize::from(is_confirmed)));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_container_waits_for_the_stack_that_goes_too_even_with_delete_data() {
    let fixture = fixture();
    deploy(&fixture, "Dns", json!({"Zone": row("AWS::Route53::HostedZone", "Z1", json!({"Name": "test."}), &[])}));
    deploy(
        &fixture,
        "Web",
        json!({"Record": row("AWS::Route53::RecordSet", "Z1|a.test.|A", json!({"HostedZoneId": "Z1"}), &[])}),
    );
    let first = tear_down(&fixture, going_with("Dns", "Web"), &[]).await;
    assert!(first.run.options.delete_data && result(&first) == RunResult::Partial && deleted(&first).is_empty());
    assert_eq!(deleted(&tear_down(&fixture, run_of("Web"), &[]).await), ["Record"]);
    assert_eq!(deleted(&tear_down(&fixture, run_of("Dns"), &[]).await), ["Zone"]);
}

fn deploy_with_each_others_keys(fixture: &Fixture, policy: &str) {
    for (stack, own, other) in [("Ping", KEY, OTHER_KEY), ("Pong", OTHER_KEY, KEY)] {
        let mut table = row(TABLE, &format!("{stack}-Orders8E6940B8"), encrypted(other), &[]);
        table["deletionPolicy"] = policy.into();
        let state = json!({"version": 11, "lastModified": crate::testing::T, "resources": {"Key": key(own), "Orders": table}});
        fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &state.to_string());
    }
}

#[tokio::test(start_paused = true)]
async fn stacks_that_retain_tables_with_each_others_keys_retain_both_keys_until_the_tables_are_deleted() {
    let fixture = fixture();
    deploy_with_each_others_keys(&fixture, "Retain");
    for run in [going_with("Ping", "Pong"), going_with("Pong", "Ping")] {
        let record = tear_down(&fixture, run, &[]).await;
        assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec![]));
    }
    assert_eq!(delete_leftovers(&fixture, "Ping").await, ["Ping-Orders8E6940B8"]);
    assert_eq!(delete_leftovers(&fixture, "Pong").await, [OTHER_KEY, "Pong-Orders8E6940B8"]);
    assert_eq!(delete_leftovers(&fixture, "Ping").await, [KEY]);
}

#[tokio::test(start_paused = true)]
async fn a_key_waits_in_its_state_if_the_other_stack_deletes_its_table() {
    for (policy, delete_retained) in [("Delete", false), ("Retain", true)] {
        let fixture = fixture();
        deploy_with_each_others_keys(&fixture, policy);
        let steps = [("Ping", "Pong", &["Orders"][..]), ("Pong", "Ping", &["Key", "Orders"]), ("Ping", "Pong", &["Key"])];
        for (stack, other, expected) in steps {
            let mut run = going_with(stack, other);
            run.options.delete_retained = delete_retained;
            assert_eq!(deleted(&tear_down(&fixture, run, &[]).await), expected, "{policy} {stack}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_database_stays_as_long_as_another_stack_reads_the_secret_that_is_attached_to_it() {
    let fixture = fixture();
    let attachment = json!({"SecretId": SECRET, "TargetId": "orders", "TargetType": "AWS::RDS::DBInstance"});
    let mut resources = json!({
        "Db": row("AWS::RDS::DBInstance", "orders", json!({}), &[]),
        "Control": row("AWS::RDS::DBInstance", "reports", json!({}), &[]),
        "Attachment": row("AWS::SecretsManager::SecretTargetAttachment", SECRET, attachment, &["Db"]),
    });
    for database in ["Db", "Control"] {
        resources[database]["deletionPolicy"] = "Delete".into();
    }
    deploy(&fixture, "Preview", resources);
    let secret = || row("AWS::SecretsManager::Secret", SECRET, json!({"Name": "login"}), &[]);
    let function =
        row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": {"SECRET_NAME": "login"}}}), &["Secret"]);
    deploy(&fixture, "Prod", json!({"Secret": secret(), "Api": function}));

    let record = tear_down(&fixture, run_of("Preview"), &[]).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec!["Control"]));
    assert_eq!(record.resources["Preview/Db"].message.as_deref(), Some("Api of Prod in us-east-1 uses it"));
    assert_eq!(delete_leftovers(&fixture, "Preview").await, [""; 0]);

    deploy(&fixture, "Prod", json!({"Secret": secret()}));
    assert_eq!(delete_leftovers(&fixture, "Preview").await, ["orders"]);
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_table_that_only_a_journal_records_stays_until_that_stack_is_torn_down() {
    for (prefix, stack, has_state) in
        [("cdkd", "First", false), ("team", "First", false), ("cdkd", "First", true), ("cdkd", "Keys~Data", false)]
    {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*"), ("EBB_IGNORE_PREFIXES", "c*")]);
        let topic = "arn:aws:sns:us-east-1:123456789012:news";
        deploy(
            &fixture,
            "Keys",
            json!({"Key": key(KEY), "Control": key(OTHER_KEY), "Topic": row("AWS::SNS::Topic", topic, json!({}), &[])}),
        );
        if has_state {
            deploy(&fixture, stack, json!({}));
        }
        fail_to_deploy(&fixture, &format!("{prefix}/{stack}"), TABLE, "orders", encrypted(KEY));

        let record = tear_down(&fixture, run_of("Keys"), &[]).await;
        assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec!["Control", "Topic"]), "{stack}");
        assert_eq!(delete_leftovers(&fixture, "Keys").await, [""; 0], "{stack}");

        let mut journal_run = Run { prefix: prefix.to_owned(), ..run_of(stack) };
        journal_run.options.allow_nested_child = true;
        assert_eq!(deleted(&tear_down(&fixture, journal_run, &[]).await).len(), 1, "{stack}");
        assert_eq!(delete_leftovers(&fixture, "Keys").await, [KEY], "{stack}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_resource_of_a_journal_protects_what_it_would_in_a_state() {
    for has_own_table in [false, true] {
        let (fixture, topic) = (fixture(), "arn:aws:sns:us-east-1:123456789012:news");
        let table = |name: &str| row(TABLE, name, json!({}), &[]);
        let news = row("AWS::SNS::Topic", topic, json!({}), &[]);
        deploy(&fixture, "Base", json!({"Orders": table("orders"), "Carts": table("carts"), "News": news}));
        if has_own_table {
            deploy(&fixture, "First", json!({"Own": row("AWS::Glue::Table", "orders", json!({}), &[])}));
        }
        let variables = json!({"Environment": {"Variables": {"TABLE_NAME": "orders", "TOPIC": topic}}});
        fail_to_deploy(&fixture, "cdkd/First", "AWS::Lambda::Function", "api", variables);
        let cause = refusal(&fixture, "Base", json!({})).await.unwrap();
        assert!(cause.contains("First in us-east-1 uses News") && cause.contains("Tear down First first"), "{cause}");
        assert_eq!(refusal(&fixture, "Base", json!({"goesWith": ["First"]})).await, None);

        let record = tear_down(&fixture, Run { confirm_resources: vec!["News".into()], ..run_of("Base") }, &[]).await;
        assert_eq!(deleted(&record), if has_own_table { vec!["Carts", "News", "Orders"] } else { vec!["Carts", "News"] });
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_that_a_failed_deployment_had_finished_protects_its_key() {
    let fixture = fixture();
    deploy(&fixture, "Keys", json!({"Key": key(KEY), "Control": key(OTHER_KEY)}));
    fail_after_creating(&fixture, "First", TABLE, "orders", encrypted(KEY));
    let record = tear_down(&fixture, run_of("Keys"), &[]).await;
    assert_eq!((result(&record), deleted(&record)), (RunResult::Deleted, vec!["Control"]));
    assert_eq!(delete_leftovers(&fixture, "Keys").await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn what_a_nested_stack_had_finished_counts_only_while_its_outermost_stack_exists() {
    for has_root in [true, false] {
        let fixture = fixture();
        deploy(&fixture, "Keys", json!({"Key": key(KEY)}));
        if has_root {
            deploy(&fixture, "First", json!({}));
        }
        fail_after_creating(&fixture, "First~Data", TABLE, "orders", encrypted(KEY));
        assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &[]).await).is_empty(), has_root);
    }
}

#[tokio::test(start_paused = true)]
async fn the_journal_of_the_stack_itself_retains_no_key() {
    let fixture = fixture();
    deploy(&fixture, "Shop", json!({"Key": key(KEY)}));
    fail_to_deploy(&fixture, "cdkd/Shop", TABLE, "orders", encrypted(KEY));
    assert_eq!(deleted(&tear_down(&fixture, run_of("Shop"), &[]).await).len(), 2);
}

#[tokio::test(start_paused = true)]
async fn a_journal_that_ebb_may_not_read_refuses_the_teardown_unless_its_stack_goes_too() {
    let fixture = fixture();
    deploy(&fixture, "Keys", json!({"Key": key(KEY)}));
    fail_to_deploy(&fixture, "cdkd/First", TABLE, "orders", encrypted(KEY));
    fixture.fail("GET cdkd/First/us-east-1/rollback-journal.json".into(), 99, BucketErrorKind::Denied);
    let cause = refusal(&fixture, "Keys", json!({})).await.unwrap();
    assert!(cause.contains("rollback-journal.json") && cause.contains("name it in goesWith"), "{cause}");
    assert_eq!(refusal(&fixture, "Keys", json!({"goesWith": ["First"]})).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_teardown_names_a_nested_stack_that_has_only_a_journal() {
    for is_listed in [false, true] {
        let fixture = fixture();
        let nested =
            row("AWS::CloudFormation::Stack", "arn:cdkd-local:us-east-1:123456789012:nested-stack/Shop/Data", json!({}), &[]);
        deploy(&fixture, "Shop", if is_listed { json!({"Key": key(KEY), "Data": nested}) } else { json!({"Key": key(KEY)}) });
        fail_to_deploy(
            &fixture,
            "cdkd/Shop~Data",
            "AWS::SQS::Queue",
            "https://sqs.us-east-1.amazonaws.com/123456789012/jobs",
            json!({}),
        );
        let record = tear_down(&fixture, run_of("Shop"), &[]).await;
        assert_eq!(
            (result(&record), Vec::from_iter(&record.remains.stray_stacks)),
            (RunResult::Deleted, vec![&"Shop~Data".to_owned()])
        );
        assert!(record.warnings.texts().into_iter().any(|warning| warning.contains("its rollback journal records resources")));

        assert!(refusal(&fixture, "Shop", json!({"ifExists": true})).await.unwrap().contains("Shop~Data in us-east-1"));
        assert!(
            refusal(&fixture, "Shop~Data", json!({})).await.unwrap().contains("this is a nested stack of Shop, which is gone")
        );
        let alone = run("Shop~Data", REGION, json!({"allowNestedChild": true}));
        assert_eq!(deleted(&tear_down(&fixture, alone, &[]).await).len(), 1);
        assert_eq!(fixture.object("cdkd/Shop~Data/us-east-1/rollback-journal.json"), None);
    }
}

/// The events say that a deployment has replaced the resource `Orders`. The state has the new one, with `properties`.
fn deploy_with_replaced(fixture: &Fixture, resource_type: &str, properties: Value, mut resources: Value) {
    resources["Orders"] = row(resource_type, "orders-v2", properties, &[]);
    resources["Orders"]["updateReplacePolicy"] = "Retain".into();
    deploy(fixture, "Shop", resources);
    for (key, body) in ebb_testing::events_of_replacement("Shop", resource_type) {
        fixture.put(&key, &body);
    }
}

#[tokio::test(start_paused = true)]
async fn the_keys_of_a_stack_stay_for_an_orphan_from_events_that_can_hold_encrypted_data() {
    for (resource_type, is_confirmed, gone, stays) in [
        (TABLE, false, None, true),
        ("AWS::S3::Bucket", false, None, true),
        (TABLE, true, None, false),
        (TABLE, false, Some("Shop/Orders"), true),
        ("AWS::IAM::Role", false, None, false),
        ("AWS::Route53::HostedZone", false, None, false),
    ] {
        let fixture = fixture();
        let signing = row("AWS::KMS::Key", OTHER_KEY, json!({"KeySpec": "RSA_2048", "KeyUsage": "SIGN_VERIFY"}), &[]);
        deploy_with_replaced(&fixture, resource_type, json!({}), json!({"Key": key(KEY), "Signing": signing}));
        let confirm_resources = Vec::from_iter(is_confirmed.then(|| "Key".to_owned()));
        let record = tear_down(&fixture, Run { confirm_resources, ..run_of("Shop") }, gone.as_slice()).await;
        let expected = if stays { vec!["Orders", "Signing"] } else { vec!["Key", "Orders", "Signing"] };
        assert_eq!(
            (result(&record), deleted(&record)),
            (RunResult::Deleted, expected),
            "{resource_type} {is_confirmed} {gone:?}"
        );
        assert_eq!(record.traces.candidates.len(), 1, "{resource_type}");
        if stays {
            assert!(record.resources["Shop/Key"].message.as_ref().unwrap().starts_with("may encrypt the orphan Shop/Orders"));
            assert_eq!(delete_leftovers(&fixture, "Shop").await, [""; 0]);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_of_another_stack_stays_for_such_an_orphan_if_its_replacement_names_it() {
    let fixture = fixture();
    deploy(&fixture, "Keys", json!({"Key": key(KEY), "Control": key(OTHER_KEY)}));
    deploy_with_replaced(&fixture, TABLE, encrypted(KEY), json!({}));
    assert_eq!(deleted(&tear_down(&fixture, run_of("Shop"), &[]).await), ["Orders"]);
    assert_eq!(deleted(&tear_down(&fixture, run_of("Keys"), &[]).await), ["Control"]);
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Choice {
    None,
    Dismissed,
    Named,
}

#[tokio::test(start_paused = true)]
async fn no_handler_empties_a_retained_resource_that_a_person_has_chosen_in_an_earlier_life() {
    let kinds = [
        ("AWS::S3::Bucket", "Custom::S3AutoDeleteObjects", "BucketName"),
        ("AWS::S3::Bucket", "Custom::Cleaner", "Target"),
        ("AWS::ECR::Repository", "Custom::ECRAutoDeleteImages", "RepositoryName"),
    ];
    let cases = [
        (Choice::Dismissed, "Retain", None, &[][..]),
        (Choice::Named, "Retain", None, &[]),
        (Choice::None, "Retain", Some("Emptier"), &["Emptier"]),
        (Choice::Dismissed, "Retain", Some("Emptier"), &["Emptier"]),
        (Choice::Dismissed, "Delete", None, &[]),
        (Choice::Dismissed, "Delete", Some("Files"), &["Emptier", "Files"]),
    ];
    for (container, handler, property) in kinds {
        for (choice, policy, confirmed, expected) in cases {
            let (fixture, mut files) = (fixture(), row(container, "files", json!({}), &[]));
            files["deletionPolicy"] = "Retain".into();
            deploy(&fixture, "Shop", json!({"Files": files}));
            let retain_resources = Vec::from_iter((choice == Choice::Named).then(|| "Files".to_owned()));
            let first = tear_down(&fixture, Run { retain_resources, ..run_of("Shop") }, &[]).await;
            if choice == Choice::Dismissed {
                leftovers::dismiss(&*fixture.bucket, &*fixture.deps.services.clock, &first.run.key(), |_| true).await.unwrap();
            }

            files["deletionPolicy"] = policy.into();
            let properties = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:Handler", property: "files"});
            deploy(&fixture, "Shop", json!({"Files": files, "Emptier": row(handler, "x", properties, &["Files"])}));
            let confirm_resources = Vec::from_iter(confirmed.map(str::to_owned));
            let record = tear_down(&fixture, Run { confirm_resources, ..run_of("Shop") }, &[]).await;
            assert_eq!((result(&record), &deleted(&record)[..]), (RunResult::Deleted, expected), "{handler} {choice:?} {policy}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn no_handler_empties_a_chosen_resource_that_its_stack_does_not_record() {
    let kinds = [
        ("AWS::S3::Bucket", "Custom::S3AutoDeleteObjects", "BucketName"),
        ("AWS::S3::Bucket", "Custom::CDKBucketDeployment", "DestinationBucketName"),
        ("AWS::S3::Bucket", "Custom::Cleaner", "Target"),
        (TABLE, "AWS::CloudFormation::CustomResource", "Target"),
        ("AWS::ECR::Repository", "Custom::ECRAutoDeleteImages", "RepositoryName"),
    ];
    let cases = [
        (Choice::Dismissed, None, &[][..]),
        (Choice::Named, None, &[]),
        // The `Retain` of the other stack is enough.
        (Choice::None, None, &[]),
        (Choice::None, Some("Emptier"), &["Emptier"]),
        (Choice::Dismissed, Some("Emptier"), &["Emptier"]),
    ];
    for (container, handler, property) in kinds {
        for (choice, confirmed, expected) in cases {
            let (fixture, mut files) = (fixture(), row(container, "files", json!({}), &[]));
            files["deletionPolicy"] = "Retain".into();
            deploy(&fixture, "Shop", json!({"Files": files}));
            let retain_resources = Vec::from_iter((choice == Choice::Named).then(|| "Files".to_owned()));
            let first = tear_down(&fixture, Run { retain_resources, ..run_of("Shop") }, &[]).await;
            if choice == Choice::Dismissed {
                leftovers::dismiss(&*fixture.bucket, &*fixture.deps.services.clock, &first.run.key(), |_| true).await.unwrap();
            }

            let token = "arn:aws:lambda:us-east-1:123456789012:function:Handler";
            let properties = json!({"ServiceToken": token, "RetainOnDelete": false, property: "files"});
            deploy(&fixture, "Site", json!({"Emptier": row(handler, "x", properties, &[])}));
            let confirm_resources = Vec::from_iter(confirmed.map(str::to_owned));
            let mut run = Run { confirm_resources, ..run_of("Site") };
            // No confirmation overrides the `Retain` of another stack.
            run.options.delete_data = confirmed.is_some();
            run.options.delete_retained = confirmed.is_some();
            let record = tear_down(&fixture, run, &[]).await;
            assert_eq!((result(&record), &deleted(&record)[..]), (RunResult::Deleted, expected), "{handler} {choice:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_handler_can_know_a_chosen_bucket_from_its_function_or_its_role() {
    for (function, granted, is_called) in [
        (json!({"Environment": {"Variables": {"BUCKET_NAME": "files"}}}), "other", false),
        (json!({"Environment": {"Variables": {"TARGET": "s3://files/site"}}}), "other", false),
        (json!({}), "files", false),
        (json!({"Environment": {"Variables": {"TEAM": "files"}}}), "other", true),
        (json!({"Code": {"S3Bucket": "files"}}), "other", true),
    ] {
        let fixture = fixture();
        deploy(&fixture, "Shop", json!({"Files": row("AWS::S3::Bucket", "files", json!({}), &[])}));
        tear_down(&fixture, Run { retain_resources: vec!["Files".into()], ..run_of("Shop") }, &[]).await;
        let policy = json!({"Statement": [{"Effect": "Allow", "Resource": format!("arn:aws:s3:::{granted}/*")}]});
        let token = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:Handler"});
        let resources = json!({
            "Role": row("AWS::IAM::Role", "cleans", json!({"Policies": [{"PolicyDocument": policy}]}), &[]),
            "Handler": row("AWS::Lambda::Function", "Handler", function.clone(), &["Role"]),
            "Cleaner": row("Custom::Cleaner", "x", token, &["Handler"]),
        });
        deploy(&fixture, "Site", resources);
        let record = tear_down(&fixture, run_of("Site"), &[]).await;
        assert_eq!((result(&record), deleted(&record).contains(&"Cleaner")), (RunResult::Deleted, is_called), "{function}");
    }
}
