//! What a dry run says that its teardown would do.

use ebb_engine::{RunRecord, Status, plan};
use serde_json::{Value, json};

use super::bound::{BUCKET, DATABASE, QUEUE, World, dry_run, plain, with_policy};
use super::scene::{TABLE, deploy, row};
use crate::testing::Fixture;

const KEY: &str = "11111111-2222-3333-4444-555555555555";
const HANDLER: &str = "arn:aws:lambda:us-east-1:123456789012:function:handler";

/// By kind, the logical IDs, each with the option that would delete it.
fn listed(record: &RunRecord) -> Value {
    let name = |one: &plan::Affected| {
        one.id.trim_start_matches("S/").to_owned()
            + &one.option.as_deref().map_or_else(String::new, |option| format!(" {option}"))
    };
    let group =
        |group: plan::EffectGroup| (json!(group.kind).as_str().unwrap().to_owned(), group.resources.iter().map(name).collect());
    Value::Object(plan::effects_in_record(record).into_iter().map(group).collect())
}

fn why(record: &RunRecord, id: &str) -> String {
    let all = plan::effects_in_record(record).into_iter().flat_map(|group| group.resources);
    all.filter(|one| one.id == id).filter_map(|one| one.why).collect()
}

async fn planned(fixture: &Fixture, options: Value) -> RunRecord {
    dry_run(fixture, options, World::default()).await
}

#[tokio::test(start_paused = true)]
async fn each_dangerous_option_shows_what_it_does() {
    let fixture = Fixture::new();
    let rows = json!({
        "Photos": plain(BUCKET, "photos"), "Ledger": plain(TABLE, "ledger"), "Cache": plain(TABLE, "cache"), "Jobs": plain(QUEUE, "jobs"),
        "Images": row("AWS::ECR::Repository", "images", json!({"EmptyOnDelete": true}), &[]),
        "Token": plain("AWS::SecretsManager::Secret", "token"), "Key": plain("AWS::KMS::Key", KEY),
        "Db": row(DATABASE, "db", json!({"KmsKeyId": KEY}), &["Key"]),
        "Reader": row(DATABASE, "reader", json!({"DBClusterIdentifier": "elsewhere"}), &[]),
        "Api": plain("AWS::Lambda::Function", "api"),
    });
    deploy(&fixture, "S", rows);
    let expected = json!({
        "dataLost": ["Cache", "Ledger"], "emptied": ["Images"], "secretLost": ["Token"], "finalSnapshot": ["Db"],
        "retained": ["Key skipFinalSnapshot"], "logGroupStays": ["Api deleteLogs"],
    });
    assert_eq!(listed(&planned(&fixture, json!({})).await), expected);

    let options =
        json!({"deleteData": true, "removeProtection": true, "skipFinalSnapshot": true, "deleteLogs": true, "purgeEvents": true});
    let record = dry_run(&fixture, options, World { protected: &["S/Ledger"], ..World::default() }).await;
    let expected = json!({
        "dataLost": ["Cache", "Db", "Ledger"], "emptied": ["Images", "Photos"], "secretLost": ["Token"], "keyDeleted": ["Key"],
        "unprotected": ["Ledger"], "logGroupDeleted": ["Api"], "eventsPurged": ["S"],
    });
    assert_eq!(
        (listed(&record), why(&record, "S/Db").as_str()),
        (expected, "without a final snapshot, and with its automated backups")
    );

    let record = planned(&fixture, json!({"denied": ["skipFinalSnapshot", "deleteLogs"]})).await;
    assert_eq!((&listed(&record)["retained"], &listed(&record)["logGroupStays"]), (&json!(["Key"]), &json!(["Api"])));
}

#[tokio::test(start_paused = true)]
async fn delete_retained_is_offered_only_where_it_is_allowed_and_helps() {
    let role = "arn:aws:iam::123456789012:role/logs";
    let rows = json!({
        "Orders": with_policy(plain(TABLE, "orders"), "Retain"), "Shared": with_policy(plain(TABLE, "shared"), "Retain"),
        "Named": plain(TABLE, "named"), "Role": with_policy(plain("AWS::IAM::Role", "logs"), "Retain"),
        "Account": with_policy(row("AWS::ApiGateway::Account", "account", json!({"CloudWatchRoleArn": role}), &["Role"]), "Retain"),
    });
    let none = json!(["Account", "Named", "Orders", "Role", "Shared"]);
    for (allowed, denied, expected) in [
        ("S", "", json!(["Account", "Named", "Orders deleteRetained", "Role", "Shared"])),
        ("S", "deleteData", none.clone()),
        ("S", "deleteRetained", none.clone()),
        ("Preview-*", "", none),
    ] {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", allowed), ("EBB_DENY_OPTIONS", denied)]);
        deploy(&fixture, "S", rows.clone());
        deploy(&fixture, "Other", json!({"Shared": plain(TABLE, "shared")}));
        let record = planned(&fixture, json!({"retainResources": ["Named"]})).await;
        assert_eq!(listed(&record), json!({"retained": expected}), "{allowed} {denied}");
        assert_eq!(why(&record, "S/Orders").contains("AllowDeleteRetained"), allowed != "S");
        assert_eq!(why(&record, "S/Role").contains("no option deletes it with the stack"), denied.is_empty());
        assert!(
            !why(&record, "S/Role").contains("AllowDeleteRetained")
                && why(&record, "S/Account").contains("cloudWatchRole: false")
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_handler_that_could_empty_a_retained_bucket_is_an_effect() {
    let deployment = |retains: Value| {
        let mut properties = json!({"ServiceToken": HANDLER, "DestinationBucketName": "site"});
        properties.as_object_mut().unwrap().extend(retains.as_object().cloned().unwrap());
        row("Custom::CDKBucketDeployment", "deployment", properties, &["Site"])
    };
    let cleaner = row("Custom::Cleaner", "cleaner", json!({"ServiceToken": HANDLER, "Bucket": "site"}), &["Site"]);
    for (handler, retained, is_shown) in [
        (cleaner, json!([]), false),
        (deployment(json!({"RetainOnDelete": false})), json!(["Site"]), false),
        (deployment(json!({"RetainOnDelete": false})), json!([]), true),
        (deployment(json!({})), json!([]), false),
        (row("Custom::Other", "other", json!({"ServiceToken": HANDLER}), &[]), json!([]), false),
    ] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", json!({"Site": with_policy(plain(BUCKET, "site"), "Retain"), "Handler": handler}));
        let record = planned(&fixture, json!({"retainResources": retained})).await;
        assert_eq!(listed(&record)["mayBeEmptied"] == json!(["Site"]), is_shown, "{handler} {retained}");
    }
}

#[tokio::test(start_paused = true)]
async fn with_skip_guarded_the_plan_deletes_nothing_that_stays_with_a_guarded_resource() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", json!({"Child": plain("AWS::CloudFormation::Stack", "child"), "Jobs": plain(QUEUE, "jobs")}));
    let inner =
        json!({"Key": plain("AWS::KMS::Key", KEY), "Orders": row(TABLE, "orders", json!({"KMSMasterKeyId": KEY}), &["Key"])});
    deploy(&fixture, "S~Child", inner);
    let world = World { protected: &["S~Child/Orders"], ..World::default() };
    let record = dry_run(&fixture, json!({"skipGuarded": true}), world).await;
    let deleted: Vec<&String> = record.resources.iter().filter(|(_, row)| row.would_be_deleted()).map(|(id, _)| id).collect();
    assert_eq!((deleted, listed(&record)), (vec![&"S/Jobs".to_owned()], json!({})));
    assert_eq!(record.resources["S~Child/Key"].status, Status::Blocked);
    assert!(record.ended.unwrap().message.unwrap().starts_with("1 resource would be deleted"));
}

#[tokio::test(start_paused = true)]
async fn a_timeout_for_a_type_that_the_stack_lacks_is_a_warning() {
    let fixture = Fixture::new();
    deploy(
        &fixture,
        "S",
        json!({"Db": plain(DATABASE, "db"), "Seed": row("Custom::Seed", "seed", json!({"ServiceToken": HANDLER}), &[])}),
    );
    let values = ["45m", "AWS::RDS::DBInstance=2h", "AWS::CloudFormation::CustomResource=2h", "AWS::RDS::DBInstnace=3h"];
    let record = planned(&fixture, json!({"resourceTimeout": values})).await;
    let warning = "resourceTimeout names AWS::RDS::DBInstnace, but the stack has no resource of that type; did you mean AWS::RDS::DBInstance?";
    assert_eq!(record.warnings.texts(), [warning]);
}

/// CDK's default policy of a project's role names the project's log group and reports.
#[tokio::test(start_paused = true)]
async fn a_policy_that_names_the_user_of_its_role_is_no_warning() {
    let fixture = Fixture::new();
    let rows = json!({
        "Role": plain("AWS::IAM::Role", "build"),
        "Project": row("AWS::CodeBuild::Project", "project", json!({"ServiceRole": "arn:aws:iam::123456789012:role/build"}), &["Role"]),
        "Policy": row("AWS::IAM::Policy", "policy", json!({"Roles": ["build"], "PolicyName": "policy"}), &["Role", "Project"]),
    });
    deploy(&fixture, "S", rows);
    assert_eq!(planned(&fixture, json!({})).await.warnings.texts(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_plan_says_when_the_automated_backups_of_a_database_go_with_it() {
    use super::scene;
    for (resource_type, policy, properties, loses_them) in [
        ("AWS::RDS::DBInstance", "Delete", json!({"BackupRetentionPeriod": 7}), true),
        ("AWS::RDS::DBCluster", "Snapshot", json!({"Engine": "aurora-mysql"}), true),
        ("AWS::RDS::DBInstance", "Delete", json!({"BackupRetentionPeriod": 0}), false),
        ("AWS::RDS::DBInstance", "Delete", json!({"DeleteAutomatedBackups": false}), false),
        ("AWS::RDS::DBInstance", "Delete", json!({"DBClusterIdentifier": "main"}), false),
        ("AWS::ElastiCache::ReplicationGroup", "Delete", json!({"Engine": "redis"}), false),
    ] {
        let fixture = Fixture::new();
        let mut database = scene::row(resource_type, "orders", properties, &[]);
        database["deletionPolicy"] = policy.into();
        scene::deploy(&fixture, "Shop", json!({"Db": database}));
        let plan = scene::tear_down(&fixture, ebb_model::Run { dry_run: true, ..scene::run_of("Shop") }, &[]).await;
        let said = json!(ebb_engine::plan::effects_in_record(&plan)).to_string();
        assert_eq!(said.contains("its automated backups"), loses_them, "{database}: {said}");
    }
}
