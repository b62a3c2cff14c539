//! Reads whether AWS has a snapshot or a backup of a resource, whoever has made it. Such a copy needs the resource's key.
//!
//! A page that has none but is not the last counts as one.

#[cfg(feature = "all-services")]
mod by_listing;

use aws_sdk_ec2::types::Filter;

use crate::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Counted {
    /// Also the copies of another resource with the same name, which may have been restored from this one.
    All,
    /// Only its own, as far as AWS tells, and only those that its delete leaves.
    Lasting,
}

pub(crate) async fn exist(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    if in_its_service(r, counted, cx).await? {
        return Ok(true);
    }
    // DynamoDB and RDS do not promise to list what AWS Backup has made. The other services show it among their own.
    // https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_ListBackups.html
    // https://docs.aws.amazon.com/AmazonRDS/latest/APIReference/API_DescribeDBSnapshots.html
    match r.resource_type.split("::").nth(1) {
        #[cfg(feature = "all-services")]
        Some("DocDB" | "DynamoDB" | "Neptune" | "RDS") => super::backup::has_points_of(r, cx).await,
        _ => Ok(false),
    }
}

async fn in_its_service(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    let id = unmasked_id(r)?;
    match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => super::dynamodb::has_backups(r, counted, cx).await,
        "AWS::EC2::Volume" => {
            let of_volume = Filter::builder().name("volume-id").values(id).build();
            let found = cx.aws.ec2().describe_snapshots().owner_ids("self").filters(of_volume).send().await?;
            Ok(!found.snapshots().is_empty() || found.next_token().is_some())
        }
        "AWS::EC2::Instance" => {
            let of_instance = Filter::builder().name("source-instance-id").values(id).build();
            let found = cx.aws.ec2().describe_images().owners("self").include_disabled(true).filters(of_instance).send().await?;
            Ok(!found.images().is_empty() || found.next_token().is_some())
        }
        #[cfg(feature = "all-services")]
        "AWS::FSx::FileSystem" => super::fsx::has_backups(id, cx).await,
        #[cfg(feature = "all-services")]
        _ => of_database(r, id, counted, cx).await,
        #[cfg(not(feature = "all-services"))]
        _ => Ok(true),
    }
}

#[cfg(feature = "all-services")]
async fn of_database(r: &Resource, id: &str, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    let (rds, caches) = (cx.aws.rds(), cx.aws.elasticache());
    // A database can be renamed, and its copies then have another name but the same resource ID.
    let attribute = |name: &str| r.attributes.get(name).and_then(Value::as_str);
    let resource_id = attribute("DbiResourceId").or(attribute("DBClusterResourceId"));
    let is_source = |name: Option<&str>, of: Option<&str>| match resource_id.zip(of) {
        Some((own, of)) if own == of || counted == Counted::Lasting => own == of,
        _ => name.is_none_or(|name| name.eq_ignore_ascii_case(id)),
    };
    // By the type of a snapshot or the status of an automated backup. A backup that has outlived its database is `retained`.
    let lasts = |said: Option<&str>| counted == Counted::All || !matches!(said, Some("active" | "automated" | "creating"));
    Ok(match r.resource_type.as_str() {
        "AWS::RDS::DBInstance" => {
            let (snapshots, backups) = (rds.describe_db_snapshots(), rds.describe_db_instance_automated_backups());
            let mut reads = vec![(snapshots.clone().db_instance_identifier(id), backups.clone().db_instance_identifier(id))];
            reads.extend(resource_id.map(|id| (snapshots.dbi_resource_id(id), backups.dbi_resource_id(id))));
            for (snapshots, backups) in reads {
                let found = snapshots.send().await?;
                if found
                    .db_snapshots()
                    .iter()
                    .filter(|it| lasts(it.snapshot_type()))
                    .any(|it| is_source(it.db_instance_identifier(), it.dbi_resource_id()))
                    || found.marker().is_some()
                {
                    return Ok(true);
                }
                let found = backups.send().await.ignore(&["DBInstanceAutomatedBackupNotFound"])?;
                if found.is_some_and(|found| {
                    found
                        .db_instance_automated_backups()
                        .iter()
                        .filter(|it| lasts(it.status()))
                        .any(|it| is_source(it.db_instance_identifier(), it.dbi_resource_id()))
                        || found.marker().is_some()
                }) {
                    return Ok(true);
                }
            }
            false
        }
        "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" | "AWS::RDS::DBCluster" => {
            let (snapshots, backups) = (rds.describe_db_cluster_snapshots(), rds.describe_db_cluster_automated_backups());
            let mut reads = vec![(snapshots.clone().db_cluster_identifier(id), backups.clone().db_cluster_identifier(id))];
            reads.extend(resource_id.map(|id| (snapshots.db_cluster_resource_id(id), backups.db_cluster_resource_id(id))));
            for (snapshots, backups) in reads {
                let found = snapshots.send().await?;
                if found
                    .db_cluster_snapshots()
                    .iter()
                    .filter(|it| lasts(it.snapshot_type()))
                    .any(|it| is_source(it.db_cluster_identifier(), it.db_cluster_resource_id()))
                    || found.marker().is_some()
                {
                    return Ok(true);
                }
                let found = backups.send().await.ignore(&["DBClusterAutomatedBackupNotFoundFault"])?;
                if found.is_some_and(|found| {
                    found
                        .db_cluster_automated_backups()
                        .iter()
                        .filter(|it| lasts(it.status()))
                        .any(|it| is_source(it.db_cluster_identifier(), it.db_cluster_resource_id()))
                        || found.marker().is_some()
                }) {
                    return Ok(true);
                }
            }
            false
        }
        "AWS::ElastiCache::CacheCluster" => {
            let found = caches.describe_snapshots().cache_cluster_id(id).send().await?;
            found.snapshots().iter().any(|it| lasts(it.snapshot_source())) || found.marker().is_some()
        }
        "AWS::ElastiCache::ReplicationGroup" => {
            let found = caches.describe_snapshots().replication_group_id(id).send().await?;
            found.snapshots().iter().any(|it| lasts(it.snapshot_source())) || found.marker().is_some()
        }
        "AWS::ElastiCache::ServerlessCache" => {
            let found = caches.describe_serverless_cache_snapshots().serverless_cache_name(id).send().await?;
            found.serverless_cache_snapshots().iter().any(|it| lasts(it.snapshot_type())) || found.next_token().is_some()
        }
        "AWS::Redshift::Cluster" => {
            // Only with `ClusterExists` false does Redshift answer for a deleted cluster, and then not for one that exists.
            // https://docs.aws.amazon.com/redshift/latest/APIReference/API_DescribeClusterSnapshots.html
            let call = cx.aws.redshift().describe_cluster_snapshots().cluster_identifier(id);
            let mut pages = vec![call.clone().cluster_exists(false).send().await?];
            if counted == Counted::Lasting {
                pages.extend(call.snapshot_type("manual").cluster_exists(true).send().await.ignore(&["ClusterNotFound"])?);
            }
            pages.iter().any(|found| found.snapshots().iter().any(|it| lasts(it.snapshot_type())) || found.marker().is_some())
        }
        "AWS::DocDBElastic::Cluster" => by_listing::of_elastic_cluster(id, cx).await?,
        "AWS::MemoryDB::Cluster" => by_listing::of_memory_db(id, cx).await?,
        "AWS::NeptuneGraph::Graph" => by_listing::of_graph(id, cx).await?,
        "AWS::RedshiftServerless::Namespace" => by_listing::of_namespace(id, cx).await?,
        _ => true,
    })
}

#[cfg(all(test, feature = "all-services"))]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    const SNAPSHOTS: &str = "DescribeDBSnapshots";
    const BACKUPS: &str = "DescribeDBInstanceAutomatedBackups";

    async fn has_copies(script: Script) -> Result<bool, DeleteError> {
        let bench = Bench::new("AWS::RDS::DBInstance", "orders", json!({}));
        bench.has_copies(&script).await
    }

    fn without_points(script: Script) -> Script {
        script.json(&["/recovery-points"], 200, json!({"RecoveryPoints": []}))
    }

    fn with_snapshots(members: &str) -> Script {
        Script::new().query(
            &[SNAPSHOTS, "DBInstanceIdentifier=orders"],
            SNAPSHOTS,
            &format!("<DBSnapshots>{members}</DBSnapshots>"),
        )
    }

    #[tokio::test]
    async fn a_table_has_no_copies_only_if_aws_lists_no_backup_of_any_kind() {
        const LIST: &[&str] = &["ListBackups", "\"TableName\":\"orders\"", "\"BackupType\":\"ALL\""];
        let bench = Bench::new("AWS::DynamoDB::Table", "orders", json!({}));
        for (answer, expected) in [
            (json!({"BackupSummaries": []}), false),
            (json!({"BackupSummaries": [{"TableName": "orders", "BackupType": "SYSTEM"}]}), true),
            (json!({"BackupSummaries": [], "LastEvaluatedBackupArn": "more"}), true),
        ] {
            let script = Script::new().json(LIST, 200, answer);
            assert_eq!(bench.has_copies(&if expected { script } else { without_points(script) }).await, Ok(expected));
        }
        assert!(bench.has_copies(&Script::new().json_error(LIST, "AccessDeniedException", "no")).await.is_err());
    }

    #[tokio::test]
    async fn a_recovery_point_of_a_table_counts_unless_its_vault_encrypts_it() {
        const POINTS: &[&str] = &["table%2Forders/recovery-points", "managedByAWSBackupOnly=true"];
        let bench = Bench::new("AWS::DynamoDB::Table", "orders", json!({}));
        let without_backups = || Script::new().json(&["ListBackups"], 200, json!({}));
        for (arn, expected) in [
            ("arn:aws:dynamodb:us-east-1:123456789012:table/orders/backup/1", true),
            ("arn:aws:backup:us-east-1:123456789012:recovery-point:1", false),
        ] {
            let script = without_backups().json(POINTS, 200, json!({"RecoveryPoints": [{"RecoveryPointArn": arn}]}));
            assert_eq!(bench.has_copies(&script).await, Ok(expected), "{arn}");
        }
        assert!(bench.has_copies(&without_backups().json_error(POINTS, "AccessDeniedException", "no")).await.is_err());
    }

    #[tokio::test]
    async fn neither_automated_copies_nor_those_of_an_earlier_database_last() {
        let mut bench = Bench::new("AWS::RDS::DBInstance", "orders", json!({}));
        bench.resource.attributes.insert("DbiResourceId".into(), json!("db-OWN"));
        for (kind, of, status, expected) in [
            ("automated", "db-OWN", "active", false),
            ("manual", "db-EARLIER", "active", false),
            ("manual", "db-OWN", "active", true),
            ("automated", "db-OWN", "retained", true),
        ] {
            let snapshot =
                format!("<DBSnapshot><SnapshotType>{kind}</SnapshotType><DbiResourceId>{of}</DbiResourceId></DBSnapshot>");
            let backup = format!("<DBInstanceAutomatedBackup><Status>{status}</Status></DBInstanceAutomatedBackup>");
            let backups = format!("<DBInstanceAutomatedBackups>{backup}</DBInstanceAutomatedBackups>");
            let by_name = with_snapshots(&snapshot).query(&[BACKUPS], BACKUPS, &backups);
            let script = without_points(by_name.query(&[SNAPSHOTS], SNAPSHOTS, "").query(&[BACKUPS], BACKUPS, ""));
            assert_eq!(bench.has_lasting_copies(&script.may_end_early()).await, Ok(expected), "{kind} {of} {status}");
        }
    }

    #[tokio::test]
    async fn only_the_automatic_backups_of_a_file_system_end_with_it() {
        let bench = Bench::new("AWS::FSx::FileSystem", "fs-1", json!({}));
        for (kind, expected) in [("AUTOMATIC", false), ("USER_INITIATED", true), ("AWS_BACKUP", true)] {
            let script = Script::new().json(&["DescribeBackups", "fs-1"], 200, json!({"Backups": [{"Type": kind}]}));
            assert_eq!(bench.has_lasting_copies(&script).await, Ok(expected), "{kind}");
        }
    }

    #[tokio::test]
    async fn a_database_has_no_copies_only_if_aws_has_neither_snapshots_nor_backups() {
        let backup = "<DBInstanceAutomatedBackups><DBInstanceAutomatedBackup><Status>retained</Status></DBInstanceAutomatedBackup></DBInstanceAutomatedBackups>";
        assert_eq!(has_copies(with_snapshots("<DBSnapshot><Status>available</Status></DBSnapshot>")).await, Ok(true));
        assert_eq!(has_copies(with_snapshots("").query(&[BACKUPS], BACKUPS, backup)).await, Ok(true));
        assert_eq!(
            has_copies(without_points(with_snapshots("").query_error(&[BACKUPS], "DBInstanceAutomatedBackupNotFound", "none")))
                .await,
            Ok(false)
        );
        assert!(has_copies(with_snapshots("").query_error(&[BACKUPS], "AccessDenied", "no")).await.is_err());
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
}
