//! The lists of RDS, which also have the clusters of DocumentDB and Neptune.

use ebb_catalog::copies;

use super::{List, ListedItem, ReadList};
use crate::prelude::*;

const INSTANCES: &[&str] = &["AWS::RDS::DBInstance"];
const CLUSTERS: &[&str] = &["AWS::DocDB::DBCluster", "AWS::Neptune::DBCluster", "AWS::RDS::DBCluster"];

pub(super) const LISTS: &[List] = &[
    List {
        service: "RDS",
        noun: "DB instance",
        types: INSTANCES,
        copies_of: &[],
        fill: |listing, aws| Box::pin(instances(listing, aws)),
    },
    List {
        service: "RDS",
        noun: "DB cluster",
        types: CLUSTERS,
        copies_of: &[],
        fill: |listing, aws| Box::pin(clusters(listing, aws)),
    },
    List {
        service: "RDS",
        noun: "DB snapshot",
        types: &[copies::DATABASE, "AWS::RDS::DBSnapshot"],
        copies_of: INSTANCES,
        fill: |listing, aws| Box::pin(snapshots(listing, aws)),
    },
    List {
        service: "RDS",
        noun: "DB cluster snapshot",
        types: &[copies::CLUSTER, "AWS::RDS::ClusterSnapshot"],
        copies_of: CLUSTERS,
        fill: |listing, aws| Box::pin(cluster_snapshots(listing, aws)),
    },
    List {
        service: "RDS",
        noun: "automated backup of the DB instance",
        types: &[copies::BACKUPS],
        copies_of: INSTANCES,
        fill: |listing, aws| Box::pin(backups(listing, aws)),
    },
    List {
        service: "RDS",
        noun: "automated backup of the DB cluster",
        types: &[copies::BACKUPS],
        copies_of: CLUSTERS,
        fill: |listing, aws| Box::pin(cluster_backups(listing, aws)),
    },
];

/// Adds each database instance outside a cluster to `listing`, with its key. The data of a member is that of its cluster.
async fn instances(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_instances().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.db_instances().iter().filter(|one| one.db_cluster_identifier().is_none_or(str::is_empty)) {
            listing.items.push(ListedItem::new(one.db_instance_identifier(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each database cluster to `listing`, with its key.
async fn clusters(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_clusters().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.db_clusters() {
            listing.items.push(ListedItem::new(one.db_cluster_identifier(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each snapshot of an instance to `listing`, with its key and its source.
async fn snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.db_snapshots() {
            let copy = ListedItem::new(one.db_snapshot_identifier(), one.kms_key_id()).with_source_id(one.dbi_resource_id());
            listing.items.push(copy.copy_of(one.db_instance_identifier(), one.snapshot_type() == Some("automated")));
        }
    }
    Ok(())
}

/// Adds each snapshot of a cluster to `listing`, with its key and its source.
async fn cluster_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_cluster_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.db_cluster_snapshots() {
            let copy = ListedItem::new(one.db_cluster_snapshot_identifier(), one.kms_key_id())
                .with_source_id(one.db_cluster_resource_id());
            listing.items.push(copy.copy_of(one.db_cluster_identifier(), one.snapshot_type() == Some("automated")));
        }
    }
    Ok(())
}

/// Adds the automated backups of instances to `listing`, with their keys and sources.
async fn backups(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_instance_automated_backups().into_paginator().send();
    while let Some(page) = pages.try_next().await.ignore(&["DBInstanceAutomatedBackupNotFound"])?.flatten() {
        for one in page.db_instance_automated_backups() {
            let copy = ListedItem::new(one.dbi_resource_id(), one.kms_key_id()).with_source_id(one.dbi_resource_id());
            listing.items.push(copy.copy_of(one.db_instance_identifier(), has_its_database(one.status())));
        }
    }
    Ok(())
}

/// Adds the automated backups of clusters to `listing`, with their keys and sources.
async fn cluster_backups(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.rds().describe_db_cluster_automated_backups().into_paginator().send();
    while let Some(page) = pages.try_next().await.ignore(&["DBClusterAutomatedBackupNotFoundFault"])?.flatten() {
        for one in page.db_cluster_automated_backups() {
            let copy =
                ListedItem::new(one.db_cluster_resource_id(), one.kms_key_id()).with_source_id(one.db_cluster_resource_id());
            listing.items.push(copy.copy_of(one.db_cluster_identifier(), has_its_database(one.status())));
        }
    }
    Ok(())
}

/// Says whether automated backups with this status are of a database that exists in this region.
/// A backup that has outlived its database is `retained`, and one from another region is `replicating`.
fn has_its_database(status: Option<&str>) -> bool {
    matches!(status, Some("active" | "creating"))
}
