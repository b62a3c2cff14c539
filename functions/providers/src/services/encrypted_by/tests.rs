//! The members of the answers are those of the services' API references.

mod grants;

use super::*;
use crate::testing::{Bench, Script};
use crate::with_shared_reads;

const ID: &str = "11111111-1111-4111-8111-111111111111";
const KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/11111111-1111-4111-8111-111111111111";

const BUCKETS: &str = "<ListAllMyBucketsResult><Buckets><Bucket><Name>saved</Name></Bucket></Buckets></ListAllMyBucketsResult>";

const NO_BUCKETS: &str = "<ListAllMyBucketsResult><Buckets/></ListAllMyBucketsResult>";

fn names(data: &EncryptedData) -> Vec<&str> {
    data.found.iter().map(|found| found.name.as_str()).collect()
}

fn encryption() -> String {
    let default = format!("<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>{KEY}</KMSMasterKeyID>");
    let rule = format!("<Rule><ApplyServerSideEncryptionByDefault>{default}</ApplyServerSideEncryptionByDefault></Rule>");
    format!("<ServerSideEncryptionConfiguration>{rule}</ServerSideEncryptionConfiguration>")
}

fn key(id: &str) -> Bench {
    Bench::new("AWS::KMS::Key", id, json!({}))
}

fn xml(list: &str, item: &str, id: &str, more: &str) -> String {
    format!("<{list}><{item}><{id}>saved</{id}><KmsKeyId>{KEY}</KmsKeyId>{more}</{item}></{list}>")
}

fn ec2_xml(list: &str, id: &str, more: &str) -> String {
    xml(list, "item", id, more).replace("KmsKeyId", "kmsKeyId")
}

/// For each list: the operation with its host, an answer with one item, and the type with whose delete that item ends.
fn lists() -> Vec<(&'static str, String, &'static str)> {
    let rds = |noun: &str, id: &str| xml(&format!("{noun}s"), noun, id, "");
    let json = |list: &str, id: &str, key: &str| json!({list: [{id: "saved", key: KEY}]}).to_string();
    vec![
        ("rds.DescribeDBInstances", rds("DBInstance", "DBInstanceIdentifier"), "AWS::RDS::DBInstance"),
        ("rds.DescribeDBClusters", rds("DBCluster", "DBClusterIdentifier"), "AWS::Neptune::DBCluster"),
        ("rds.DescribeDBSnapshots", rds("DBSnapshot", "DBSnapshotIdentifier"), "Ebb::RDS::DBSnapshot"),
        (
            "rds.DescribeDBClusterSnapshots",
            rds("DBClusterSnapshot", "DBClusterSnapshotIdentifier"),
            "Ebb::RDS::DBClusterSnapshot",
        ),
        (
            "rds.DescribeDBInstanceAutomatedBackups",
            rds("DBInstanceAutomatedBackup", "DbiResourceId"),
            "Ebb::RDS::AutomatedBackup",
        ),
        (
            "rds.DescribeDBClusterAutomatedBackups",
            rds("DBClusterAutomatedBackup", "DbClusterResourceId"),
            "Ebb::RDS::AutomatedBackup",
        ),
        ("ec2.DescribeVolumes", ec2_xml("volumeSet", "volumeId", ""), "AWS::EC2::Volume"),
        ("ec2.DescribeSnapshots", ec2_xml("snapshotSet", "snapshotId", ""), "Ebb::EC2::Snapshot"),
        (
            "elasticache.DescribeReplicationGroups",
            rds("ReplicationGroup", "ReplicationGroupId"),
            "AWS::ElastiCache::ReplicationGroup",
        ),
        ("elasticache.DescribeSnapshots", rds("Snapshot", "SnapshotName"), "Ebb::ElastiCache::Snapshot"),
        (
            "elasticache.DescribeServerlessCaches",
            xml("ServerlessCaches", "member", "ServerlessCacheName", ""),
            "AWS::ElastiCache::ServerlessCache",
        ),
        (
            "elasticache.DescribeServerlessCacheSnapshots",
            rds("ServerlessCacheSnapshot", "ServerlessCacheSnapshotName"),
            "Ebb::ElastiCache::ServerlessCacheSnapshot",
        ),
        ("memory-db.DescribeClusters", json("Clusters", "Name", "KmsKeyId"), "AWS::MemoryDB::Cluster"),
        ("memory-db.DescribeSnapshots", json("Snapshots", "Name", "KmsKeyId"), ""),
        ("redshift.DescribeClusters", rds("Cluster", "ClusterIdentifier"), "AWS::Redshift::Cluster"),
        ("redshift.DescribeClusterSnapshots", rds("Snapshot", "SnapshotIdentifier"), "Ebb::Redshift::Snapshot"),
        (
            "redshift-serverless.ListNamespaces",
            json("namespaces", "namespaceName", "kmsKeyId"),
            "AWS::RedshiftServerless::Namespace",
        ),
        ("redshift-serverless.ListSnapshots", json("snapshots", "snapshotName", "kmsKeyId"), ""),
        ("neptune-graph.ListGraphs", json("graphs", "id", "kmsKeyIdentifier"), "AWS::NeptuneGraph::Graph"),
        ("neptune-graph.ListGraphSnapshots", json("graphSnapshots", "id", "kmsKeyIdentifier"), ""),
        ("docdb-elastic.ListClusters", json!({"clusters": [{"clusterArn": "saved"}]}).to_string(), "AWS::DocDBElastic::Cluster"),
        (
            "docdb-elastic.ListClusterSnapshots",
            json!({"snapshots": [{"snapshotArn": "a", "snapshotName": "saved"}]}).to_string(),
            "",
        ),
        ("fsx.DescribeFileSystems", json("FileSystems", "FileSystemId", "KmsKeyId"), "AWS::FSx::FileSystem"),
        ("dynamodb.ListTables", json!({"TableNames": ["saved"]}).to_string(), "AWS::DynamoDB::GlobalTable"),
        ("ListBuckets", BUCKETS.to_owned(), "AWS::S3::Bucket"),
        ("secretsmanager.ListSecrets", json("SecretList", "ARN", "KmsKeyId"), "AWS::SecretsManager::Secret"),
        ("ssm.DescribeParameters", json("Parameters", "Name", "KeyId"), ""),
        ("fsx.DescribeBackups", json("Backups", "BackupId", "KmsKeyId"), ""),
        (
            "backup.ListRecoveryPointsByBackupVault",
            json("RecoveryPoints", "RecoveryPointArn", "EncryptionKeyArn"),
            "AWS::Backup::BackupVault",
        ),
    ]
}

#[tokio::test(start_paused = true)]
async fn each_list_shows_data_by_its_key_alone_and_the_keys_of_a_run_share_it() {
    for (operation, answer, resource_type) in lists() {
        let script = Script::answers_nothing()
            .answering("DescribeTable", json!({"Table": {"SSEDescription": {"KMSMasterKeyArn": KEY}}}))
            .answering("GetBucketEncryption", encryption())
            .answering("GetCluster", json!({"cluster": {"kmsKeyId": KEY}}))
            .answering("GetClusterSnapshot", json!({"snapshot": {"kmsKeyId": KEY}}))
            .answering(
                "ListBackupVaults",
                json!({"BackupVaultList": [{"BackupVaultName": "saved", "NumberOfRecoveryPoints": 1}]}),
            )
            .answering(operation, answer);
        let checks = async {
            let data = key(ID).encrypted(&script).await;
            assert!(
                data.gaps.is_empty() && data.found.first().is_some_and(|one| one.name.ends_with(" saved")),
                "{operation} {data:?}"
            );
            if !resource_type.is_empty() {
                assert!(data.found[0].deleted_with.contains(&identity(resource_type, "saved")), "{data:?}");
                assert_eq!(ebb_catalog::copies::service_of(resource_type), Some(data.found[0].service));
            }
            let calls = script.seen().len();
            assert_eq!(key("22222222-2222-4222-8222-222222222222").encrypted(&script).await, EncryptedData::default());
            assert_eq!(script.operations()[calls..], ["ListGrants"]);
        };
        with_shared_reads(Box::pin(checks)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn what_ends_with_its_database_is_no_data_of_its_own_but_a_database_counts_until_it_is_gone() {
    for (noun, more, counts) in [
        ("DBSnapshot", "<SnapshotType>automated</SnapshotType>", false),
        ("DBInstanceAutomatedBackup", "<Status>active</Status>", false),
        ("DBInstanceAutomatedBackup", "<Status>replicating</Status>", true),
        ("DBInstance", "<DBClusterIdentifier>orders</DBClusterIdentifier>", false),
        ("DBInstance", "<DBInstanceStatus>deleting</DBInstanceStatus>", true),
    ] {
        let answer = xml(&format!("{noun}s"), noun, "DBInstanceIdentifier", more);
        let script = Script::answers_nothing().answering(&format!("Describe{noun}s"), answer);
        assert_eq!(key(ID).encrypted(&script).await.found.len(), usize::from(counts), "{more}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_or_a_secret_that_is_being_deleted_holds_no_key_and_neither_does_the_secret_of_a_service() {
    let table = json!({"Table": {"TableStatus": "DELETING", "SSEDescription": {"KMSMasterKeyArn": KEY}}});
    let secrets = json!([{"KmsKeyId": KEY, "DeletedDate": 1_765_000_000}, {"KmsKeyId": KEY, "OwningService": "rds"}]);
    let script = Script::answers_nothing().answering("ListTables", json!({"TableNames": ["orders"]}));
    let script = script.answering("DescribeTable", table).answering("ListSecrets", json!({"SecretList": secrets}));
    assert_eq!(key(ID).encrypted(&script).await, EncryptedData::default());
}

#[tokio::test(start_paused = true)]
async fn a_volume_ends_with_its_instance_and_its_group_only_if_it_is_deleted_on_termination() {
    let tag = "<tagSet><item><key>aws:autoscaling:groupName</key><value>web</value></item></tagSet>";
    let instance = format!("<instancesSet><item><instanceId>i-1</instanceId>{tag}</item></instancesSet>");
    for (is_deleted, expected) in [(true, &["saved", "i-1", "web"][..]), (false, &["saved"])] {
        let attachment = format!("<instanceId>i-1</instanceId><deleteOnTermination>{is_deleted}</deleteOnTermination>");
        let volume = ec2_xml("volumeSet", "volumeId", &format!("<attachmentSet><item>{attachment}</item></attachmentSet>"));
        let script = Script::answers_nothing().answering("DescribeVolumes", volume);
        let script = script.answering("DescribeInstances", format!("<reservationSet><item>{instance}</item></reservationSet>"));
        let found = key(ID).encrypted(&script).await.found;
        assert_eq!(Vec::from_iter(found[0].deleted_with.iter().map(|with| with.physical_id.as_str())), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn an_alias_in_a_list_stands_for_its_key() {
    for (alias, found) in [("alias/data", 1), ("alias/other", 0)] {
        let script = Script::answers_nothing().answering("ListNamespaces", json!({"namespaces": [{"kmsKeyId": "alias/data"}]}));
        let script = script.answering("ListAliases", json!({"Aliases": [{"AliasName": alias}]}));
        let data = key(ID).encrypted(&script).await;
        assert_eq!((data.found.len(), data.has_alias), (found, found > 0));
    }
}

#[tokio::test(start_paused = true)]
async fn an_error_is_a_gap_of_its_service_and_hides_no_other() {
    for (code, gap) in [
        ("AccessDeniedException", Gap::Withheld),
        ("SubscriptionRequiredException", Gap::Withheld),
        ("ThrottlingException", Gap::Passing(Reason::aws("ThrottlingException"))),
        ("ExpiredTokenException", Gap::Passing(Reason::aws("ExpiredTokenException"))),
        ("ValidationException", Gap::Withheld),
    ] {
        let script = Script::answers_nothing().refusing("ListNamespaces", 400, code, "no");
        let data = key(ID).encrypted(&script.answering("DescribeVolumes", ec2_xml("volumeSet", "volumeId", ""))).await;
        assert_eq!((data.gaps, data.found.len()), (vec![("RedshiftServerless", gap)], 1));
    }
}

/// The words are those of <https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html>
#[tokio::test]
async fn a_denial_is_no_answer_unless_the_organization_forbids_the_whole_service() {
    const OF_ROLE: &str = "User: x is not authorized to perform: y because no identity-based policy allows the y action";
    const OF_ORGANIZATION: &str = "User: x is not authorized to perform: y with an explicit deny in a service control policy";
    for (operations, message, gap) in [
        (&["ListNamespaces", "ListSnapshots"][..], OF_ROLE, Gap::Denied),
        (&["ListNamespaces"], OF_ORGANIZATION, Gap::Denied),
        (&["ListNamespaces", "ListSnapshots"], OF_ORGANIZATION, Gap::Withheld),
    ] {
        let mut script = Script::answers_nothing();
        for operation in operations {
            script = script.refusing(operation, 400, "AccessDeniedException", message);
        }
        assert_eq!(key(ID).encrypted(&script).await.gaps[0], ("RedshiftServerless", gap), "{operations:?} {message}");
    }
}

#[tokio::test]
async fn a_denial_for_one_vault_does_not_say_that_the_service_is_unused() {
    let message = "User: x is not authorized to perform: y with an explicit deny in a service control policy";
    let vaults = json!({"BackupVaultList": [{"BackupVaultName": "locked", "NumberOfRecoveryPoints": 1}]});
    let script = Script::answers_nothing().answering("ListBackupVaults", vaults);
    let script = script.refusing("ListRecoveryPointsByBackupVault", 400, "AccessDeniedException", message);
    assert_eq!(key(ID).encrypted(&script).await.gaps, [("Backup", Gap::Hidden("the backup vault locked".to_owned()))]);
}

/// The words are those of <https://docs.aws.amazon.com/AmazonS3/latest/userguide/troubleshoot-403-errors.html>
#[tokio::test]
async fn a_bucket_that_keeps_ebb_out_counts_unless_it_is_older_than_the_key() {
    const OWN_POLICY: &str = "with an explicit deny in a resource-based policy";
    // The key was created at 2026-01-01T00:00:00.5Z.
    let described = json!({"KeyMetadata": {"KeyId": ID, "CreationDate": 1_767_225_600.5}});
    let (older, same_second, newer) = (Some("2025-12-31T23:59:59Z"), Some("2026-01-01T00:00:00Z"), Some("2026-02-01T00:00:00Z"));
    for (date, code, message, found, gaps) in [
        (older, "AccessDenied", OWN_POLICY, 0, 0),
        (older, "AccessDenied", "with an explicit deny in a service control policy", 0, 0),
        (same_second, "AccessDenied", OWN_POLICY, 1, 0),
        (newer, "AccessDenied", OWN_POLICY, 1, 0),
        (newer, "AccessDenied", "Access Denied", 1, 0),
        (None, "AccessDenied", OWN_POLICY, 1, 0),
        (older, "AccessDenied", "because no identity-based policy allows the s3:GetEncryptionConfiguration action", 0, 1),
        (newer, "NoSuchBucket", "The specified bucket does not exist", 0, 0),
    ] {
        let dated = date.map(|date| format!("<CreationDate>{date}</CreationDate>")).unwrap_or_default();
        let script = Script::answers_nothing().answering("ListBuckets", BUCKETS.replace("<Name>", &format!("{dated}<Name>")));
        let script = script.answering("DescribeKey", &described).refusing("GetBucketEncryption", 403, code, message);
        let data = key(ID).encrypted(&script).await;
        assert_eq!((data.found.len(), data.has_alias, data.gaps.len()), (found, found > 0, gaps), "{date:?} {message}");
    }
}

#[tokio::test]
async fn an_entry_of_a_lagging_list_counts_unless_aws_says_that_it_is_gone() {
    let secrets = Script::answers_nothing().answering("ListSecrets", json!({"SecretList": [{"ARN": "saved", "KmsKeyId": KEY}]}));
    let parameters = json!({"Parameters": [{"Name": "saved", "KeyId": KEY}]});
    let parameters = Script::answers_nothing().answering("DescribeParameters", parameters);
    for (script, found, gaps) in [
        (secrets.clone().refusing("DescribeSecret", 400, "ResourceNotFoundException", "no"), 0, 0),
        (secrets.clone().answering("DescribeSecret", json!({"DeletedDate": 1_765_000_000})), 0, 0),
        (secrets.clone().refusing("DescribeSecret", 400, "AccessDeniedException", "no"), 1, 0),
        (secrets.refusing("DescribeSecret", 400, "ThrottlingException", "no"), 0, 1),
        (parameters.refusing("ListTagsForResource", 400, "InvalidResourceId", "no"), 0, 0),
    ] {
        let data = key(ID).encrypted(&script).await;
        assert_eq!((data.found.len(), data.gaps.len()), (found, gaps), "{data:?}");
    }
}

/// The `ConnectError` of hyper-util, with the resolver's error as its source.
#[derive(Debug, derive_more::Display)]
#[display("dns error")]
struct DnsError(std::io::Error);

impl std::error::Error for DnsError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(&self.0)
    }
}

#[test]
fn only_a_service_that_many_regions_lack_is_missing_after_any_error_of_the_resolver() {
    use aws_sdk_kms::error::{ConnectorError, SdkError};
    type Failure = SdkError<aws_sdk_kms::operation::list_aliases::ListAliasesError>;
    let unresolved = |words: &str| {
        ProviderError::from(Failure::dispatch_failure(ConnectorError::io(Box::new(DnsError(std::io::Error::other(words))))))
    };
    let on_lambda = unresolved("Device or resource busy (os error 16)");
    let with_glibc = unresolved("failed to lookup address information: Name or service not known");
    let status = |status| ProviderError::Call(CallError { status: Some(status), ..CallError::default() });
    let errors =
        [with_glibc, on_lambda, status(404), status(408), status(429), status(500), Failure::timeout_error("late").into()];
    for (service, missing) in
        [("DocDBElastic", 3), ("MemoryDB", 3), ("NeptuneGraph", 3), ("RedshiftServerless", 3), ("FSx", 1), ("RDS", 0)]
    {
        for (n, error) in errors.iter().enumerate() {
            assert_eq!(is_missing(service, error), n < missing, "{service}: {error:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_list_is_read_to_its_end_however_many_empty_pages_it_has() {
    let mut script = Script::answers_nothing();
    for page in 0..200 {
        script = script.json(&["DescribeParameters"], 200, json!({"Parameters": [], "NextToken": page.to_string()}));
    }
    let last = json!({"Parameters": [{"Name": "last", "KeyId": KEY}]});
    let mut script = script.json(&["DescribeParameters", r#""NextToken":"199""#], 200, last);
    // The other lists are read at the same time, so they must not take the pages of this one.
    for (operation, ..) in lists() {
        script = script.answering(operation, "");
    }
    let script = script.answering("ListBuckets", NO_BUCKETS).answering("ListBackupVaults", "").answering("ListGrants", "");
    let data = key(ID).encrypted(&script).await;
    assert_eq!((names(&data), &data.gaps), (vec!["the parameter last"], &vec![]));
}
