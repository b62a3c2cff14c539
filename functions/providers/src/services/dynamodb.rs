//! DynamoDB: tables and global tables. An accepted delete of a plain table counts as deleted.

pub(super) mod backups;
pub(super) mod global_table;

use std::sync::Arc;

use aws_sdk_dynamodb::types::{ReplicaStatus, TableDescription, TableStatus};

use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

const INDEX_BUSY: &str = "~cannot delete table while indexes are being";

fn name<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
    name_of(r, "table/", cx)
}

/// Deletes a table, without waiting for the end. With `deleteRetained`, it refuses one that still has replicas.
pub(crate) async fn table(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let table = name(r, cx)?;
    // CDK's handler does not know of `deleteRetained`, so the replicas would stay without any record.
    if cx.run.options.delete_retained {
        if let Some(why) = replicas(r, cx).await? {
            return Err(DeleteError::fatal(Code::NotEmpty, why).into());
        }
        cx.fence.check().await?;
    }
    match cx.aws.dynamodb().delete_table().table_name(table).send().await.map_err(CallError::from) {
        Ok(_) => Ok(Progress::DELETED),
        Err(call) if call.is(&["ResourceInUseException"]) && !crate::classify::matches(&call, INDEX_BUSY) => {
            still_in_use(table, call, cx).await
        }
        Err(call) => Err(call.into()),
    }
}

async fn describe(table: &str, aws: &Clients) -> Result<TableDescription, CallError> {
    let answer = aws.dynamodb().describe_table().table_name(table).send().await?;
    Ok(answer.table.unwrap_or_else(|| TableDescription::builder().build()))
}

/// Describes the resource's table. The questions of a wave of checks share the answer, and a delete asks afresh.
async fn describe_own(r: &Resource, cx: &Cx<'_>) -> Result<Arc<TableDescription>> {
    let table = name(r, cx)?;
    let read = async { Ok(describe(table, cx.aws).await?) };
    SharedReads::of_wave().once(format!("table {table} in {}", cx.aws.region()), read).await
}

/// Reads the table's creation time, unique ID and key, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = describe_own(r, cx).await?;
    let created_at = found.creation_date_time().and_then(instant);
    let current = Current::identified(r, created_at, found.table_id());
    Ok(Current { key: found.sse_description().and_then(|sse| sse.kms_master_key_arn.clone()), ..current })
}

/// Returns a message that names the table's replicas in other regions, or `None` if it has none that stay.
/// CDK's custom resource leaves the replicas of a retained table, and so would the delete of that table.
pub(super) async fn replicas(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let found = describe_own(r, cx).await?;
    let staying = found.replicas().iter().filter(|replica| replica.replica_status() != Some(&ReplicaStatus::Deleting));
    let mut regions: Vec<&str> = staying.filter_map(|replica| replica.region_name()).collect();
    regions.retain(|region| *region != cx.aws.region());
    Ok((!regions.is_empty()).then(|| format!("it has replicas in {}, which you have to delete first", regions.join(", "))))
}

/// Returns `"on"` if the table has deletion protection and is not being deleted, or else `None`.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    Ok(on(is_protected(&*describe_own(r, cx).await?)))
}

/// Says whether the table has deletion protection. Nothing protects a table that is being deleted.
fn is_protected(found: &TableDescription) -> bool {
    found.deletion_protection_enabled == Some(true) && found.table_status != Some(TableStatus::Deleting)
}

/// Switches the table's deletion protection on, or off for `None`.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    protect(name(r, cx)?, to.is_some(), cx.aws, cx).await
}

/// Switches the protection of the table in the region of `aws`. A table accepts only one change at a time.
async fn protect(table: &str, on: bool, aws: &Clients, cx: &Cx<'_>) -> Result<()> {
    let update = aws.dynamodb().update_table().table_name(table).deletion_protection_enabled(on);
    match update.send().await.map_err(CallError::from) {
        Ok(_) => Ok(()),
        Err(call) if call.is(&["ResourceInUseException"]) => Err(retried(&call, cx)),
        Err(call) => Err(call.into()),
    }
}

/// Counts a table that AWS calls in use as deleted if it is `DELETING`, and else asks for a retry.
/// A table in use is being deleted, or is changing. Its status does not show every change, such as that of its key.
async fn still_in_use(table: &str, call: CallError, cx: &Cx<'_>) -> DeleteResult {
    match describe(table, cx.aws).await?.table_status {
        Some(TableStatus::Deleting) => Ok(Progress::DELETED),
        _ => Err(retried(&call, cx)),
    }
}

/// Turns a failed call into an error that Ebb retries every five seconds, for ten minutes.
fn retried(call: &CallError, cx: &Cx<'_>) -> ProviderError {
    let kind = ErrorKind::Retry { after: Duration::from_secs(5), give_up: Some(Duration::from_secs(600)) };
    ProviderError::Ours(DeleteError { kind, ..classify(call, cx.known) })
}

#[cfg(test)]
mod tests;
