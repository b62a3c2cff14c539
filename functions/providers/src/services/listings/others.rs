//! The lists of Redshift, Neptune Analytics, the elastic clusters of DocumentDB, FSx and AWS Backup.

use aws_sdk_backup::types::RecoveryPointStatus;
use aws_sdk_fsx::types::BackupType;
use ebb_catalog::copies;
use ebb_model::provider::blockers::Identity;

use super::{List, ListedItem, ReadList};
use crate::prelude::*;

const GONE: &[&str] = &["ResourceNotFoundException"];

pub(super) const LISTS: &[List] = &[
    List {
        service: "Redshift",
        noun: "Redshift cluster",
        types: &["AWS::Redshift::Cluster"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(warehouses(listing, aws)),
    },
    List {
        service: "Redshift",
        noun: "Redshift snapshot",
        types: &[copies::WAREHOUSE, "AWS::Redshift::Snapshot"],
        copies_of: &["AWS::Redshift::Cluster"],
        fill: |listing, aws| Box::pin(warehouse_snapshots(listing, aws)),
    },
    List {
        service: "RedshiftServerless",
        noun: "Redshift namespace",
        types: &["AWS::RedshiftServerless::Namespace"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(namespaces(listing, aws)),
    },
    List {
        service: "RedshiftServerless",
        noun: "Redshift Serverless snapshot",
        types: &["AWS::RedshiftServerless::Snapshot"],
        copies_of: &["AWS::RedshiftServerless::Namespace"],
        fill: |listing, aws| Box::pin(namespace_snapshots(listing, aws)),
    },
    List {
        service: "NeptuneGraph",
        noun: "graph",
        types: &["AWS::NeptuneGraph::Graph"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(graphs(listing, aws)),
    },
    List {
        service: "NeptuneGraph",
        noun: "graph snapshot",
        types: &["AWS::NeptuneGraph::GraphSnapshot"],
        copies_of: &["AWS::NeptuneGraph::Graph"],
        fill: |listing, aws| Box::pin(graph_snapshots(listing, aws)),
    },
    List {
        service: "DocDBElastic",
        noun: "elastic cluster",
        types: &["AWS::DocDBElastic::Cluster"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(elastic_clusters(listing, aws)),
    },
    List {
        service: "DocDBElastic",
        noun: "elastic cluster snapshot",
        types: &[],
        copies_of: &["AWS::DocDBElastic::Cluster"],
        fill: |listing, aws| Box::pin(elastic_snapshots(listing, aws)),
    },
    List {
        service: "FSx",
        noun: "FSx file system",
        types: &["AWS::FSx::FileSystem"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(file_systems(listing, aws)),
    },
    List {
        service: "FSx",
        noun: "FSx backup",
        types: &[],
        copies_of: &["AWS::FSx::FileSystem"],
        fill: |listing, aws| Box::pin(file_backups(listing, aws)),
    },
    List {
        service: "Backup",
        noun: "recovery point",
        types: &[],
        copies_of: &[],
        fill: |listing, aws| Box::pin(recovery_points(listing, aws)),
    },
];

/// Adds each cluster of Redshift to `listing`, with its key.
async fn warehouses(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.redshift().describe_clusters().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.clusters() {
            listing.items.push(ListedItem::new(one.cluster_identifier(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each namespace of Redshift Serverless to `listing`, with its key.
async fn namespaces(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.redshiftserverless().list_namespaces().max_results(100).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.namespaces() {
            listing.items.push(ListedItem::new(one.namespace_name(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each snapshot of Redshift Serverless to `listing`, with its key and its namespace.
async fn namespace_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.redshiftserverless().list_snapshots().max_results(100).into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.snapshots() {
            listing.items.push(ListedItem::new(one.snapshot_name(), one.kms_key_id()).copy_of(one.namespace_name(), false));
        }
    }
    Ok(())
}

/// Adds each graph of Neptune Analytics to `listing`, with its key.
async fn graphs(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.neptunegraph().list_graphs().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.graphs() {
            listing.items.push(ListedItem::new(Some(one.id()), one.kms_key_identifier()));
        }
    }
    Ok(())
}

/// Adds each snapshot of a graph to `listing`, with its key and its source.
async fn graph_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.neptunegraph().list_graph_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.graph_snapshots() {
            listing.items.push(ListedItem::new(Some(one.id()), one.kms_key_identifier()).copy_of(one.source_graph_id(), false));
        }
    }
    Ok(())
}

/// Adds each elastic cluster to `listing`. The lists of this service have no keys, so Ebb reads each cluster for its key.
async fn elastic_clusters(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.docdbelastic().list_clusters().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.clusters() {
            let answer = aws.docdbelastic().get_cluster().cluster_arn(one.cluster_arn()).send().await.ignore(GONE)?;
            let key = answer.and_then(|answer| answer.cluster).map(|cluster| cluster.kms_key_id);
            listing.items.push(ListedItem::new(Some(one.cluster_arn()), key.as_deref()));
        }
    }
    Ok(())
}

/// Adds each manual snapshot of an elastic cluster to `listing`, with its key and its source.
async fn elastic_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.docdbelastic().list_cluster_snapshots().snapshot_type("manual").into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.snapshots() {
            let answer = aws.docdbelastic().get_cluster_snapshot().snapshot_arn(one.snapshot_arn()).send().await.ignore(GONE)?;
            let key = answer.and_then(|answer| answer.snapshot).map(|snapshot| snapshot.kms_key_id);
            listing
                .items
                .push(ListedItem::new(Some(one.snapshot_name()), key.as_deref()).copy_of(Some(one.cluster_arn()), false));
        }
    }
    Ok(())
}

/// Adds each file system of FSx to `listing`, with its key.
async fn file_systems(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.fsx().describe_file_systems().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.file_systems() {
            listing.items.push(ListedItem::new(one.file_system_id(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each backup of FSx to `listing`, with its key and its file system. AWS deletes the automatic backups with the file
/// system. <https://docs.aws.amazon.com/fsx/latest/APIReference/API_DeleteFileSystem.html>
async fn file_backups(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.fsx().describe_backups().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.backups() {
            let source = one
                .file_system()
                .and_then(|origin| origin.file_system_id())
                .or(one.volume().and_then(|origin| origin.file_system_id()));
            let is_automatic = one.r#type() == Some(&BackupType::Automatic);
            listing.items.push(ListedItem::new(one.backup_id(), one.kms_key_id()).copy_of(source, is_automatic));
        }
    }
    Ok(())
}

/// Adds the recovery points of all backup vaults to `listing`, with their keys.
async fn recovery_points(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.backup().list_backup_vaults().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.backup_vault_list().iter().filter(|one| one.number_of_recovery_points() > 0) {
            points_in(one.backup_vault_name().unwrap_or_default(), listing, aws).await?;
        }
    }
    Ok(())
}

/// Adds the vault's recovery points to `listing`, unless they are being deleted.
/// A vault that Ebb may not read is noted as denied.
async fn points_in(vault: &str, listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let call = aws.backup().list_recovery_points_by_backup_vault().backup_vault_name(vault).max_results(1000);
    let mut pages = call.into_paginator().send();
    loop {
        let page = match pages.try_next().await.ignore(GONE) {
            Ok(Some(Some(page))) => page,
            Ok(_) => return Ok(()),
            Err(denied) if denied.aws_code() == Some("AccessDeniedException") => {
                listing.denied_item = Some(format!("the backup vault {vault}"));
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        for one in page.recovery_points().iter().filter(|one| one.status() != Some(&RecoveryPointStatus::Deleting)) {
            let part_of = Some(Identity { resource_type: "AWS::Backup::BackupVault".into(), physical_id: vault.into() });
            listing.items.push(ListedItem { part_of, ..ListedItem::new(one.recovery_point_arn(), one.encryption_key_arn()) });
        }
    }
}

/// Adds the snapshots of Redshift to `listing`, with their keys and sources. One can appear twice.
/// Only with `ClusterExists` false does Redshift promise to list the snapshots of deleted clusters.
/// <https://docs.aws.amazon.com/redshift/latest/APIReference/API_DescribeClusterSnapshots.html>
async fn warehouse_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    for cluster_exists in [None, Some(false)] {
        let mut pages = aws.redshift().describe_cluster_snapshots().set_cluster_exists(cluster_exists).into_paginator().send();
        while let Some(page) = pages.try_next().await? {
            for one in page.snapshots() {
                // Nothing in this region stands for a cluster whose snapshots are copied here.
                let is_automatic = one.snapshot_type() == Some("automated") && one.source_region().is_none();
                let snapshot = ListedItem::new(one.snapshot_identifier(), one.kms_key_id());
                listing.items.push(snapshot.copy_of(one.cluster_identifier(), is_automatic));
            }
        }
    }
    Ok(())
}
