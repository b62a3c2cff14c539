//! Tells from the state which backups AWS takes or deletes with a resource, whatever its deletion policy says.

use ebb_model::Resource;
use ebb_model::provider::snapshot::keeps_backups;
use serde_json::Value;

use crate::{Fate, Node};

/// Whether AWS takes a final backup of the resource although its deletion policy does not ask for one.
pub(crate) fn is_taken_anyway(Node { row, fate, .. }: &Node) -> bool {
    let kind = row.properties.get("FileSystemType").and_then(Value::as_str);
    row.resource_type == "AWS::FSx::FileSystem" && *fate == Fate::Delete && matches!(kind, Some("OPENZFS" | "WINDOWS"))
}

/// Whether AWS takes automated backups of the database, and deletes them with it.
pub(crate) fn loses_backups(resource: &Resource) -> bool {
    let (property, is_on_by_default) = match resource.resource_type.as_str() {
        "AWS::RDS::DBInstance" if resource.is_cluster_member() => return false,
        "AWS::RDS::DBInstance" => ("BackupRetentionPeriod", !resource.properties.contains_key("SourceDBInstanceIdentifier")),
        "AWS::RDS::DBCluster" | "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" => ("BackupRetentionPeriod", true),
        "AWS::Redshift::Cluster" => ("AutomatedSnapshotRetentionPeriod", true),
        "AWS::ElastiCache::CacheCluster" | "AWS::ElastiCache::ReplicationGroup" => ("SnapshotRetentionLimit", false),
        _ => return false,
    };
    let has_backups = resource.properties.get(property).map_or(is_on_by_default, |days| *days != 0 && *days != "0");
    has_backups && !keeps_backups(&resource.properties)
}

/// Says whether the resource has data of its own: `false` only for a database instance in a cluster or with a source.
/// AWS takes no snapshot of a member of a cluster, or of a read replica. The state does not show that someone has promoted a replica,
/// so the delete itself still asks AWS.
pub(crate) fn has_own_data(row: &ebb_model::Row) -> bool {
    let is_set = |property: &&str| row.properties.get(*property).is_some_and(|value| !value.is_null() && *value != "");
    let sources = ["DBClusterIdentifier", "SourceDBClusterIdentifier", "SourceDBInstanceIdentifier"];
    !row.resource_type.ends_with("::DBInstance") || !sources.iter().any(is_set)
}
