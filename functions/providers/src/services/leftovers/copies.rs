//! Final snapshots and automated backups of databases and caches, as leftovers.

use std::time::Duration;

use aws_smithy_types::DateTime;
use ebb_catalog::copies::{BACKUPS, CACHE, CLUSTER, DATABASE, SERVERLESS_CACHE, WAREHOUSE};
use ebb_model::Instant;
use ebb_model::provider::standing::{Standing, Tags};

use super::{missing, shared_with, tag};
use crate::prelude::*;
use crate::services::tags;

const POLL: Duration = Duration::from_secs(2);

/// What the description of a snapshot says.
#[derive(Default)]
struct DescribedSnapshot {
    created_at: Option<Instant>,
    status: String,
    tags: Tags,
    /// If the description does not have the tags.
    arn: Option<String>,
    accounts: Vec<String>,
}

impl DescribedSnapshot {
    /// Creates a description with this time and this status in lower case, without tags or accounts.
    fn new(created_at: Option<&DateTime>, status: Option<&str>) -> DescribedSnapshot {
        DescribedSnapshot {
            created_at: created_at.and_then(instant),
            status: status.unwrap_or_default().to_lowercase(),
            ..DescribedSnapshot::default()
        }
    }
}

/// Deletes a snapshot or the automated backups of a database, and polls until that is gone.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    match find(r, cx).await?.status.as_str() {
        "deleted" => return Ok(Progress::AlreadyGone),
        "deleting" => {}
        _ => {
            cx.fence.check().await?;
            send_delete(r, cx).await?;
        }
    }
    Ok(cx.requested(POLL, "AWS is deleting it"))
}

/// Reads when the snapshot was created. Automated backups have no such time.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    Ok(Current::created(find(r, cx).await?.created_at))
}

/// Reads the copy's tags, and whether it is still in use: it is shared with another account, or it is the backups of a database
/// that exists.
pub(super) async fn standing(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
    let DescribedSnapshot { status, mut tags, arn, mut accounts, .. } = find(r, cx).await?;
    let (id, rds) = (&r.physical_id, cx.aws.rds());
    match r.resource_type.as_str() {
        BACKUPS if status == "active" => {
            return Ok(Standing { claim: Some("their database exists".into()), tags, ..Standing::default() });
        }
        DATABASE => {
            let found = rds.describe_db_snapshot_attributes().db_snapshot_identifier(id).send().await?;
            let all = found.db_snapshot_attributes_result().into_iter().flat_map(|all| all.db_snapshot_attributes());
            accounts.extend(all.flat_map(|attribute| attribute.attribute_values()).cloned());
        }
        CLUSTER => {
            let found = rds.describe_db_cluster_snapshot_attributes().db_cluster_snapshot_identifier(id).send().await?;
            let all =
                found.db_cluster_snapshot_attributes_result().into_iter().flat_map(|all| all.db_cluster_snapshot_attributes());
            accounts.extend(all.flat_map(|attribute| attribute.attribute_values()).cloned());
        }
        CACHE | SERVERLESS_CACHE => {
            tags = tags::by_arn(&arn.ok_or_else(|| ProviderError::invalid_response("the snapshot has no ARN"))?, cx).await?;
        }
        _ => {}
    }
    Ok(Standing { claim: shared_with(&accounts), tags, ..Standing::default() })
}

/// Says whether these automated backups are of a cluster, and not of an instance.
/// The ID of automated backups is the resource ID of their database.
fn is_of_cluster(r: &Resource) -> bool {
    r.physical_id.starts_with("cluster-")
}

/// Reads the snapshot or the backups. If AWS does not list them, it fails with the type's error for a missing resource.
async fn find(r: &Resource, cx: &Cx<'_>) -> Result<DescribedSnapshot> {
    let (id, aws) = (unmasked_id(r)?, cx.aws);
    let rds_tags =
        |tags: &[aws_sdk_rds::types::Tag]| -> Tags { tags.iter().map(|found| tag(found.key(), found.value())).collect() };
    let found = match r.resource_type.as_str() {
        DATABASE => {
            let all = aws.rds().describe_db_snapshots().db_snapshot_identifier(id).send().await?;
            all.db_snapshots().first().map(|it| DescribedSnapshot {
                tags: rds_tags(it.tag_list()),
                ..DescribedSnapshot::new(it.snapshot_create_time(), it.status())
            })
        }
        CLUSTER => {
            let all = aws.rds().describe_db_cluster_snapshots().db_cluster_snapshot_identifier(id).send().await?;
            let first = all.db_cluster_snapshots().first();
            first.map(|it| DescribedSnapshot {
                tags: rds_tags(it.tag_list()),
                ..DescribedSnapshot::new(it.snapshot_create_time(), it.status())
            })
        }
        BACKUPS if is_of_cluster(r) => {
            let all = aws.rds().describe_db_cluster_automated_backups().db_cluster_resource_id(id).send().await?;
            all.db_cluster_automated_backups().first().map(|it| DescribedSnapshot::new(None, it.status()))
        }
        BACKUPS => {
            let all = aws.rds().describe_db_instance_automated_backups().dbi_resource_id(id).send().await?;
            all.db_instance_automated_backups().first().map(|it| DescribedSnapshot::new(None, it.status()))
        }
        CACHE => {
            let all = aws.elasticache().describe_snapshots().snapshot_name(id).send().await?;
            all.snapshots().first().map(|it| {
                let created_at = it.node_snapshots().iter().find_map(|node| node.snapshot_create_time());
                DescribedSnapshot { arn: it.arn().map(str::to_owned), ..DescribedSnapshot::new(created_at, it.snapshot_status()) }
            })
        }
        SERVERLESS_CACHE => {
            let all = aws.elasticache().describe_serverless_cache_snapshots().serverless_cache_snapshot_name(id).send().await?;
            let first = all.serverless_cache_snapshots().first();
            first.map(|it| DescribedSnapshot {
                arn: it.arn().map(str::to_owned),
                ..DescribedSnapshot::new(it.create_time(), it.status())
            })
        }
        WAREHOUSE => {
            let all = aws.redshift().describe_cluster_snapshots().snapshot_identifier(id).send().await?;
            all.snapshots().first().map(|it| DescribedSnapshot {
                tags: it.tags().iter().map(|found| tag(found.key(), found.value())).collect(),
                accounts: it
                    .accounts_with_restore_access()
                    .iter()
                    .map(|to| to.account_id().unwrap_or("all").to_owned())
                    .collect(),
                ..DescribedSnapshot::new(it.snapshot_create_time(), it.status())
            })
        }
        _ => return Err(no_copy()),
    };
    found.ok_or_else(|| missing(cx))
}

/// Sends the delete call for this kind of copy, without waiting for its end.
async fn send_delete(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let (id, aws) = (&r.physical_id, cx.aws);
    match r.resource_type.as_str() {
        DATABASE => _ = aws.rds().delete_db_snapshot().db_snapshot_identifier(id).send().await?,
        CLUSTER => _ = aws.rds().delete_db_cluster_snapshot().db_cluster_snapshot_identifier(id).send().await?,
        BACKUPS if is_of_cluster(r) => {
            _ = aws.rds().delete_db_cluster_automated_backup().db_cluster_resource_id(id).send().await?
        }
        BACKUPS => _ = aws.rds().delete_db_instance_automated_backup().dbi_resource_id(id).send().await?,
        CACHE => _ = aws.elasticache().delete_snapshot().snapshot_name(id).send().await?,
        SERVERLESS_CACHE => {
            _ = aws.elasticache().delete_serverless_cache_snapshot().serverless_cache_snapshot_name(id).send().await?
        }
        WAREHOUSE => _ = aws.redshift().delete_cluster_snapshot().snapshot_identifier(id).send().await?,
        _ => return Err(no_copy()),
    }
    Ok(())
}

/// Returns the final error for a type that is no known kind of copy.
fn no_copy() -> ProviderError {
    ProviderError::refuse(Code::NoProvider, "Ebb does not know this kind of snapshot")
}
