//! The lists of ElastiCache and MemoryDB. A cache cluster outside a replication group has no key.

use ebb_catalog::copies;

use super::{List, ListedItem, ReadList};
use crate::prelude::*;

pub(super) const LISTS: &[List] = &[
    List {
        service: "ElastiCache",
        noun: "replication group",
        types: &["AWS::ElastiCache::ReplicationGroup"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(groups(listing, aws)),
    },
    List {
        service: "ElastiCache",
        noun: "cache snapshot",
        types: &[copies::CACHE, "AWS::ElastiCache::Snapshot"],
        copies_of: &["AWS::ElastiCache::CacheCluster", "AWS::ElastiCache::ReplicationGroup"],
        fill: |listing, aws| Box::pin(snapshots(listing, aws)),
    },
    List {
        service: "ElastiCache",
        noun: "serverless cache",
        types: &["AWS::ElastiCache::ServerlessCache"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(serverless_caches(listing, aws)),
    },
    List {
        service: "ElastiCache",
        noun: "serverless cache snapshot",
        types: &[copies::SERVERLESS_CACHE, "AWS::ElastiCache::ServerlessCacheSnapshot"],
        copies_of: &["AWS::ElastiCache::ServerlessCache"],
        fill: |listing, aws| Box::pin(serverless_snapshots(listing, aws)),
    },
    List {
        service: "MemoryDB",
        noun: "MemoryDB cluster",
        types: &["AWS::MemoryDB::Cluster"],
        copies_of: &[],
        fill: |listing, aws| Box::pin(memory_clusters(listing, aws)),
    },
    List {
        service: "MemoryDB",
        noun: "MemoryDB snapshot",
        types: &["AWS::MemoryDB::Snapshot"],
        copies_of: &["AWS::MemoryDB::Cluster"],
        fill: |listing, aws| Box::pin(memory_snapshots(listing, aws)),
    },
];

/// Adds each replication group to `listing`, with its key.
async fn groups(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.elasticache().describe_replication_groups().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.replication_groups() {
            listing.items.push(ListedItem::new(one.replication_group_id(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each cache snapshot to `listing`, with its key and its source. Without cluster mode, a snapshot names only a member, such
/// as `cache-001`. It is listed as a copy of the member and of its group.
async fn snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.elasticache().describe_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.snapshots() {
            let snapshot = ListedItem::new(one.snapshot_name(), one.kms_key_id());
            let is_automatic = one.snapshot_source() == Some("automated");
            let member = one.cache_cluster_id().filter(|id| !id.is_empty());
            let group = one.replication_group_id().filter(|id| !id.is_empty()).or(member.and_then(group_of));
            if group.is_some() && member.is_some() {
                listing.items.push(snapshot.clone().copy_of(member, is_automatic));
            }
            listing.items.push(snapshot.copy_of(group.or(member), is_automatic));
        }
    }
    Ok(())
}

/// Adds each serverless cache to `listing`, with its key.
async fn serverless_caches(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.elasticache().describe_serverless_caches().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.serverless_caches() {
            listing.items.push(ListedItem::new(one.serverless_cache_name(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each snapshot of a serverless cache to `listing`, with its key and its source.
async fn serverless_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.elasticache().describe_serverless_cache_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.serverless_cache_snapshots() {
            let source = one.serverless_cache_configuration().and_then(|cache| cache.serverless_cache_name());
            let snapshot = ListedItem::new(one.serverless_cache_snapshot_name(), one.kms_key_id());
            listing.items.push(snapshot.copy_of(source, one.snapshot_type() == Some("automated")));
        }
    }
    Ok(())
}

/// Adds each cluster of MemoryDB to `listing`, with its key.
async fn memory_clusters(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.memorydb().describe_clusters().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.clusters() {
            listing.items.push(ListedItem::new(one.name(), one.kms_key_id()));
        }
    }
    Ok(())
}

/// Adds each snapshot of MemoryDB to `listing`, with its key and its source.
async fn memory_snapshots(listing: &mut ReadList, aws: &Clients) -> Result<()> {
    let mut pages = aws.memorydb().describe_snapshots().into_paginator().send();
    while let Some(page) = pages.try_next().await? {
        for one in page.snapshots() {
            let source = one.cluster_configuration().and_then(|cluster| cluster.name());
            listing.items.push(ListedItem::new(one.name(), one.kms_key_id()).copy_of(source, one.source() == Some("automated")));
        }
    }
    Ok(())
}

/// Returns the group in a member's name, such as `cache` in `cache-001`, or `None` if it does not end in a hyphen and three
/// digits.
fn group_of(member: &str) -> Option<&str> {
    let (group, number) = member.rsplit_once('-')?;
    (number.len() == 3 && number.bytes().all(|digit| digit.is_ascii_digit())).then_some(group)
}
