//! Reads whether AWS has a snapshot or a backup of a resource, whoever has made it. Such a copy needs the resource's key.
//!
//! A copy of an earlier resource with the same name counts, too. So does a page that has none but is not the last.

use aws_sdk_ec2::types::Filter;

use crate::prelude::*;

pub(crate) async fn exist(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let id = unmasked_id(r)?;
    match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => super::dynamodb::has_backups(r, cx).await,
        "AWS::EC2::Volume" => {
            let of_volume = Filter::builder().name("volume-id").values(id).build();
            let found = cx.aws.ec2().describe_snapshots().owner_ids("self").filters(of_volume).send().await?;
            Ok(!found.snapshots().is_empty() || found.next_token().is_some())
        }
        #[cfg(feature = "all-services")]
        _ => of_database(r, id, cx).await,
        #[cfg(not(feature = "all-services"))]
        _ => Ok(true),
    }
}

#[cfg(feature = "all-services")]
async fn of_database(r: &Resource, id: &str, cx: &Cx<'_>) -> Result<bool> {
    let (rds, caches) = (cx.aws.rds(), cx.aws.elasticache());
    // A database can be renamed, and its copies then have another name but the same resource ID.
    let attribute = |name: &str| r.attributes.get(name).and_then(Value::as_str);
    let resource_id = attribute("DbiResourceId").or(attribute("DBClusterResourceId"));
    let is_source = |name: Option<&str>, of: Option<&str>| {
        name.is_none_or(|name| name.eq_ignore_ascii_case(id)) || resource_id.is_some() && of == resource_id
    };
    Ok(match r.resource_type.as_str() {
        "AWS::RDS::DBInstance" => {
            let (snapshots, backups) = (rds.describe_db_snapshots(), rds.describe_db_instance_automated_backups());
            let mut reads = vec![(snapshots.clone().db_instance_identifier(id), backups.clone().db_instance_identifier(id))];
            reads.extend(resource_id.map(|id| (snapshots.dbi_resource_id(id), backups.dbi_resource_id(id))));
            for (snapshots, backups) in reads {
                let found = snapshots.send().await?;
                if found.db_snapshots().iter().any(|it| is_source(it.db_instance_identifier(), it.dbi_resource_id()))
                    || found.marker().is_some()
                {
                    return Ok(true);
                }
                let found = backups.send().await.ignore(&["DBInstanceAutomatedBackupNotFound"])?;
                if found.is_some_and(|found| {
                    found
                        .db_instance_automated_backups()
                        .iter()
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
            !found.snapshots().is_empty() || found.marker().is_some()
        }
        "AWS::ElastiCache::ReplicationGroup" => {
            let found = caches.describe_snapshots().replication_group_id(id).send().await?;
            !found.snapshots().is_empty() || found.marker().is_some()
        }
        "AWS::ElastiCache::ServerlessCache" => {
            let found = caches.describe_serverless_cache_snapshots().serverless_cache_name(id).send().await?;
            !found.serverless_cache_snapshots().is_empty() || found.next_token().is_some()
        }
        "AWS::Redshift::Cluster" => {
            // Only with `ClusterExists` false does Redshift answer for a deleted cluster.
            // https://docs.aws.amazon.com/redshift/latest/APIReference/API_DescribeClusterSnapshots.html
            let found =
                cx.aws.redshift().describe_cluster_snapshots().cluster_identifier(id).cluster_exists(false).send().await?;
            !found.snapshots().is_empty() || found.marker().is_some()
        }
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
            assert_eq!(bench.has_copies(&Script::new().json(LIST, 200, answer)).await, Ok(expected));
        }
        assert!(bench.has_copies(&Script::new().json_error(LIST, "AccessDeniedException", "no")).await.is_err());
    }

    #[tokio::test]
    async fn a_database_has_no_copies_only_if_aws_has_neither_snapshots_nor_backups() {
        let backup = "<DBInstanceAutomatedBackups><DBInstanceAutomatedBackup><Status>retained</Status></DBInstanceAutomatedBackup></DBInstanceAutomatedBackups>";
        assert_eq!(has_copies(with_snapshots("<DBSnapshot><Status>available</Status></DBSnapshot>")).await, Ok(true));
        assert_eq!(has_copies(with_snapshots("").query(&[BACKUPS], BACKUPS, backup)).await, Ok(true));
        assert_eq!(
            has_copies(with_snapshots("").query_error(&[BACKUPS], "DBInstanceAutomatedBackupNotFound", "none")).await,
            Ok(false)
        );
        assert!(has_copies(with_snapshots("").query_error(&[BACKUPS], "AccessDenied", "no")).await.is_err());
    }
}
