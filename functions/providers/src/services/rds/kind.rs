//! The differences between RDS, DocumentDB and Neptune, and between clusters and instances.

use aws_sdk_rds::types::{DbCluster, DbInstance, Filter};
use ebb_model::Instant;
use ebb_model::provider::snapshot::keeps_backups;

use crate::prelude::*;

pub(super) struct DatabaseKind {
    pub(super) cluster: bool,
    /// The engine of all databases of this family. The families share their names, so a database with the same name and
    /// another engine is another database.
    engine: Option<&'static str>,
    snapshot_parameters: bool,
}

const CLUSTER: DatabaseKind = DatabaseKind { cluster: true, engine: None, snapshot_parameters: true };
const INSTANCE: DatabaseKind = DatabaseKind { cluster: false, ..CLUSTER };

pub(super) const SNAPSHOT_EXISTS: [&str; 2] = ["DBClusterSnapshotAlreadyExistsFault", "DBSnapshotAlreadyExists"];

pub(super) struct Database {
    pub(super) created_at: Option<Instant>,
    /// It stays the same when the database is renamed, and AWS never uses it again.
    pub(super) unique_id: Option<String>,
    pub(super) deleting: bool,
    pub(super) stopped: bool,
    pub(super) key: Option<String>,
    pub(super) protected: bool,
    /// What may use the database: the members of a cluster, or the read replicas of an instance.
    pub(super) dependents: Vec<String>,
    pub(super) global: Option<String>,
    /// The cluster of which the instance is a member, and which has its data.
    pub(super) cluster: Option<String>,
    /// The database is a read replica, so AWS takes no final snapshot of it.
    pub(super) replica: bool,
}

impl DatabaseKind {
    /// Returns the kind for the resource's type. Any type that it does not know counts as an instance of RDS.
    pub(super) fn for_resource(r: &Resource) -> &'static DatabaseKind {
        match r.resource_type.as_str() {
            "AWS::DocDB::DBCluster" => &DatabaseKind { engine: Some("docdb"), ..CLUSTER },
            "AWS::DocDB::DBInstance" => &DatabaseKind { engine: Some("docdb"), snapshot_parameters: false, ..INSTANCE },
            "AWS::Neptune::DBCluster" => &DatabaseKind { engine: Some("neptune"), ..CLUSTER },
            "AWS::Neptune::DBInstance" => &DatabaseKind { engine: Some("neptune"), ..INSTANCE },
            "AWS::RDS::DBCluster" => &CLUSTER,
            _ => &INSTANCE,
        }
    }

    /// Returns the database's name from its recorded name or ARN.
    pub(super) fn id<'r>(&self, r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
        let id = name_of(r, if self.cluster { "cluster:" } else { "db:" }, cx)?;
        if id.contains(':') { Err(ProviderError::malformed_id("an identifier or its ARN")) } else { Ok(id) }
    }

    /// Says whether a database with this engine can be of this family. That is always so for RDS, and for an unknown engine.
    fn has_engine(&self, engine: Option<&str>) -> bool {
        self.engine.is_none_or(|ours| engine.is_none_or(|theirs| theirs == ours))
    }

    /// Returns the filter for the family's engine, or `None` for RDS, which has many.
    fn filters(&self) -> Option<Vec<Filter>> {
        self.engine.map(|engine| vec![Filter::builder().name("engine").values(engine).build()])
    }

    /// Reads the database of this kind with the name `id`, or returns `None` if there is none.
    pub(super) async fn find(&self, id: &str, cx: &Cx<'_>) -> Result<Option<Database>> {
        let gone = cx.known.gone;
        if self.cluster {
            let call = cx.aws.rds().describe_db_clusters().db_cluster_identifier(id).set_filters(self.filters());
            let found = call.send().await.ignore(gone)?.and_then(|a| a.db_clusters).unwrap_or_default();
            let ours = |c: &&DbCluster| is_same(c.db_cluster_identifier(), id) && self.has_engine(c.engine());
            Ok(found.iter().find(ours).map(cluster))
        } else {
            let call = cx.aws.rds().describe_db_instances().db_instance_identifier(id).set_filters(self.filters());
            let found = call.send().await.ignore(gone)?.and_then(|a| a.db_instances).unwrap_or_default();
            let ours = |i: &&DbInstance| is_same(i.db_instance_identifier(), id) && self.has_engine(i.engine());
            Ok(found.iter().find(ours).map(instance))
        }
    }

    /// The name that the recorded database has now, if its record has a unique ID and AWS finds that.
    pub(super) async fn name_by_unique_id(&self, r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
        let Some(id) = r.unique_id() else { return Ok(None) };
        let filter = |name: &str| Filter::builder().name(name).values(id).build();
        if self.cluster {
            let call = cx.aws.rds().describe_db_clusters().filters(filter("db-cluster-resource-id"));
            let found = call.into_paginator().items().send().try_collect().await?;
            Ok(found.into_iter().find(|c| c.db_cluster_resource_id() == Some(id)).and_then(|c| c.db_cluster_identifier))
        } else {
            let call = cx.aws.rds().describe_db_instances().filters(filter("dbi-resource-id"));
            let found = call.into_paginator().items().send().try_collect().await?;
            Ok(found.into_iter().find(|i| i.dbi_resource_id() == Some(id)).and_then(|i| i.db_instance_identifier))
        }
    }

    /// Switches the deletion protection, which AWS does at once. With ApplyImmediately, AWS would also make the changes that wait
    /// for the maintenance window, and some of them restart the database.
    pub(super) async fn protect(&self, id: &str, on: bool, cx: &Cx<'_>) -> Result<(), CallError> {
        if self.cluster {
            cx.aws.rds().modify_db_cluster().db_cluster_identifier(id).deletion_protection(on).send().await?;
        } else {
            cx.aws.rds().modify_db_instance().db_instance_identifier(id).deletion_protection(on).send().await?;
        }
        Ok(())
    }

    /// Sends the delete. SkipFinalSnapshot is false by default, and then AWS needs a name for the snapshot. Without
    /// DeleteAutomatedBackups, AWS deletes the automated backups, too.
    pub(super) async fn delete(&self, id: &str, snapshot: Option<&str>, r: &Resource, cx: &Cx<'_>) -> Result<(), CallError> {
        let skip = self.snapshot_parameters.then_some(snapshot.is_none());
        let backups = keeps_backups(&r.properties).then_some(false);
        let name = snapshot.map(str::to_owned);
        if self.cluster {
            let call = cx.aws.rds().delete_db_cluster().db_cluster_identifier(id).set_delete_automated_backups(backups);
            call.set_skip_final_snapshot(skip).set_final_db_snapshot_identifier(name).send().await?;
        } else {
            let call = cx.aws.rds().delete_db_instance().db_instance_identifier(id).set_delete_automated_backups(backups);
            call.set_skip_final_snapshot(skip).set_final_db_snapshot_identifier(name).send().await?;
        }
        Ok(())
    }
}

/// Converts AWS's description of a cluster. Its dependents are its instances.
fn cluster(c: &DbCluster) -> Database {
    let members = c.db_cluster_members().iter().filter_map(|m| m.db_instance_identifier());
    Database {
        created_at: c.cluster_create_time().and_then(instant),
        unique_id: c.db_cluster_resource_id().map(str::to_owned),
        deleting: c.status() == Some("deleting"),
        stopped: c.status() == Some("stopped"),
        key: c.kms_key_id.clone(),
        protected: c.deletion_protection() == Some(true),
        dependents: members.map(|id| format!("{id} (instance)")).collect(),
        global: c.global_cluster_identifier().filter(|id| !id.is_empty()).map(str::to_owned),
        cluster: None,
        replica: false,
    }
}

/// Converts AWS's description of an instance. Its dependents are its read replicas.
fn instance(i: &DbInstance) -> Database {
    let named = |id: Option<&str>| id.is_some_and(|id| !id.is_empty());
    let replicas = i.read_replica_db_instance_identifiers().iter().chain(i.read_replica_db_cluster_identifiers());
    Database {
        created_at: i.instance_create_time().and_then(instant),
        unique_id: i.dbi_resource_id().map(str::to_owned),
        deleting: i.db_instance_status() == Some("deleting"),
        stopped: i.db_instance_status() == Some("stopped"),
        key: i.kms_key_id.clone(),
        protected: i.deletion_protection() == Some(true),
        dependents: replicas.map(|id| format!("{id} (read replica)")).collect(),
        global: None,
        cluster: i.db_cluster_identifier().filter(|id| !id.is_empty()).map(str::to_owned),
        replica: named(i.read_replica_source_db_instance_identifier()) || named(i.read_replica_source_db_cluster_identifier()),
    }
}
