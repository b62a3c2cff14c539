//! The members of the answers are those of the services' API references.

use super::*;
use crate::testing::{Bench, Script};

const OLD_KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/11111111-1111-4111-8111-111111111111";
const KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/22222222-2222-4222-8222-222222222222";

fn bench(name: &str) -> Bench {
    Bench::new(&format!("AWS::{name}"), "orders", json!({}))
}

fn one(noun: &str, members: &str) -> String {
    format!("<{noun}s><{noun}>{members}</{noun}></{noun}s>")
}

#[tokio::test]
async fn a_table_has_no_copies_only_if_no_page_has_a_backup() {
    const LIST: &[&str] = &["ListBackups", r#""TableName":"orders""#, r#""BackupType":"ALL""#];
    let table = bench("DynamoDB::Table");
    for (backups, expected) in [(json!([]), false), (json!([{"TableName": "orders", "BackupType": "SYSTEM"}]), true)] {
        let script = Script::answers_nothing().json(LIST, 200, json!({"BackupSummaries": [], "LastEvaluatedBackupArn": "more"}));
        let script = script.json(&["ListBackups", "more"], 200, json!({"BackupSummaries": backups}));
        assert_eq!(table.has_copies(&script).await, Ok(expected));
    }
    assert!(table.has_copies(&Script::new().json_error(LIST, "AccessDeniedException", "no")).await.is_err());
}

#[tokio::test]
async fn a_backup_of_a_table_does_not_count_only_if_it_is_older_and_has_another_key() {
    let mut identified = bench("DynamoDB::Table");
    identified.resource.attributes.insert("TableId".into(), json!("id-1"));
    let table = json!({"Table": {"TableId": "id-1", "CreationDateTime": 2000, "SSEDescription": {"KMSMasterKeyArn": KEY}}});
    for (at, key, expected) in
        [(1000, Some(OLD_KEY), false), (1000, Some(KEY), true), (3000, Some(OLD_KEY), true), (1000, None, true)]
    {
        let details = json!({"SourceTableFeatureDetails": {"SSEDescription": {"KMSMasterKeyArn": key}}});
        let by_hand = Script::answers_nothing()
            .answering("ListBackups", json!({"BackupSummaries": [{"BackupArn": "arn", "BackupCreationDateTime": at}]}))
            .answering("DescribeBackup", json!({"BackupDescription": details}));
        let points = json!({"RecoveryPoints": [{"CreationDate": at, "EncryptionKeyArn": key}]});
        for script in [by_hand, Script::answers_nothing().answering("ListRecoveryPointsByResource", points)] {
            let script = script.answering("DescribeTable", &table);
            assert_eq!(identified.has_lasting_copies(&script).await, Ok(expected), "{at} {key:?}");
            assert_eq!(bench("DynamoDB::Table").has_lasting_copies(&script).await, Ok(true), "it may be a later table");
        }
    }
}

#[tokio::test]
async fn a_snapshot_of_an_earlier_database_without_a_unique_id_counts_only_with_the_same_key() {
    let members = |key: &str| format!("<DBInstanceIdentifier>orders</DBInstanceIdentifier><KmsKeyId>{key}</KmsKeyId>");
    let mut deployed = bench("RDS::DBInstance");
    deployed.deployed_at = Instant::from_millis(1);
    for (key, expected) in [(OLD_KEY, false), (KEY, true)] {
        let gone = Script::answers_nothing().answering("DescribeDBSnapshots", one("DBSnapshot", &members(key)));
        assert_eq!(deployed.has_lasting_copies(&gone).await, Ok(true));
        let script = gone.answering("DescribeDBInstances", one("DBInstance", &members(KEY)));
        assert_eq!(deployed.has_lasting_copies(&script).await, Ok(expected));
        assert_eq!(
            bench("RDS::DBInstance").has_lasting_copies(&script).await,
            Ok(true),
            "for a mark, it may be a later database"
        );
    }
}

#[tokio::test]
async fn a_recovery_point_of_a_table_counts_unless_its_vault_encrypts_it() {
    const POINTS: &[&str] = &["table%2Forders/recovery-points", "managedByAWSBackupOnly=true"];
    let table = bench("DynamoDB::Table");
    let without_backups = || Script::new().json(&["ListBackups"], 200, json!({}));
    for (arn, expected) in [
        ("arn:aws:dynamodb:us-east-1:123456789012:table/orders/backup/1", true),
        ("arn:aws:backup:us-east-1:123456789012:recovery-point:1", false),
    ] {
        let script = without_backups().json(POINTS, 200, json!({"RecoveryPoints": [{"RecoveryPointArn": arn}]}));
        assert_eq!(table.has_copies(&script).await, Ok(expected), "{arn}");
    }
    assert!(table.has_copies(&without_backups().json_error(POINTS, "AccessDeniedException", "no")).await.is_err());
}

#[tokio::test]
async fn neither_automated_copies_nor_those_of_an_earlier_database_last() {
    let mut database = bench("RDS::DBInstance");
    database.resource.attributes.insert("DbiResourceId".into(), json!("db-OWN"));
    for (kind, source_id, status, expected) in [
        ("automated", "db-OWN", "active", false),
        ("manual", "db-EARLIER", "active", false),
        ("manual", "db-OWN", "active", true),
        ("automated", "db-OWN", "retained", true),
    ] {
        let snapshot =
            one("DBSnapshot", &format!("<SnapshotType>{kind}</SnapshotType><DbiResourceId>{source_id}</DbiResourceId>"));
        let backup = one("DBInstanceAutomatedBackup", &format!("<Status>{status}</Status>"));
        let script = Script::answers_nothing().answering("DescribeDBSnapshots", snapshot);
        let script = script.answering("DescribeDBInstanceAutomatedBackups", backup);
        assert_eq!(database.has_lasting_copies(&script).await, Ok(expected), "{kind} {source_id} {status}");
        assert_eq!(database.has_copies(&script).await, Ok(true));
    }
}

// The AWS CLI's example of `describe-snapshots` shows the snapshot of a member, which has no `ReplicationGroupId`.
#[tokio::test]
async fn the_snapshot_of_a_member_is_one_of_its_replication_group() {
    for (member, id, expected) in [
        ("CacheClusterId", "orders-001", true),
        ("ReplicationGroupId", "orders", true),
        ("CacheClusterId", "orders-2-001", false),
        ("ReplicationGroupId", "orders-001", false),
    ] {
        let script = Script::new().answering("DescribeSnapshots", one("Snapshot", &format!("<{member}>{id}</{member}>")));
        assert_eq!(bench("ElastiCache::ReplicationGroup").has_lasting_copies(&script).await, Ok(expected), "{member} {id}");
    }
}

// AWS may answer a filter for a store that is gone with an error.
#[tokio::test]
async fn no_list_is_filtered_by_the_store_and_a_denial_is_no_answer() {
    let names = ebb_catalog::all().map(|entry| entry.name).filter(|name| ebb_catalog::copies::share_key_with(name));
    for name in names.filter(|name| !name.starts_with("AWS::DynamoDB") && *name != "AWS::EC2::Instance") {
        let store = Bench::new(name, "orders", json!({}));
        let script = Script::answers_nothing();
        assert_eq!(store.has_copies(&script).await, Ok(false), "{name}");
        assert!(script.seen().iter().all(|call| !call.contains("orders") || call.contains("/recovery-points")), "{name}");
        assert!(store.has_copies(&Script::fails("AccessDenied", "no")).await.is_err(), "{name}");
    }
}

#[tokio::test]
async fn only_its_own_lasting_snapshot_counts_on_whichever_page() {
    for (source, expected) in [("orders", true), ("orders-2", false)] {
        let memory_db_snapshots = json!({"Snapshots": [
            {"Source": "automated", "ClusterConfiguration": {"Name": "orders"}},
            {"Source": "manual", "ClusterConfiguration": {"Name": source}},
        ]});
        let fsx_backups = json!({"Backups": [
            {"Type": "AUTOMATIC", "FileSystem": {"FileSystemId": "orders"}},
            {"Type": "USER_INITIATED", "FileSystem": {"FileSystemId": source}},
        ]});
        for (name, token, page) in [
            ("DocDBElastic::Cluster", "nextToken", json!({"snapshots": [{"clusterArn": source, "snapshotArn": "arn"}]})),
            ("FSx::FileSystem", "NextToken", fsx_backups),
            ("MemoryDB::Cluster", "NextToken", memory_db_snapshots),
            ("NeptuneGraph::Graph", "nextToken", json!({"graphSnapshots": [{"sourceGraphId": source}]})),
            ("RedshiftServerless::Namespace", "nextToken", json!({"snapshots": [{"namespaceName": source}]})),
        ] {
            let script = Script::answers_nothing().json(&[], 200, json!({token: "second"})).json(&["second"], 200, page);
            assert_eq!(bench(name).has_lasting_copies(&script).await, Ok(expected), "{name} {source}");
        }
    }
}

#[tokio::test]
async fn an_image_of_an_instance_counts_also_if_it_is_disabled() {
    const IMAGES: &[&str] = &["DescribeImages", "source-instance-id", "i-1", "IncludeDisabled=true"];
    let bench = Bench::new("AWS::EC2::Instance", "i-1", json!({}));
    for (images, expected) in [("", false), ("<item><imageId>ami-1</imageId></item>", true)] {
        let answer = format!("<DescribeImagesResponse><imagesSet>{images}</imagesSet></DescribeImagesResponse>");
        assert_eq!(bench.has_lasting_copies(&Script::new().on(IMAGES, 200, &answer)).await, Ok(expected));
    }
}
