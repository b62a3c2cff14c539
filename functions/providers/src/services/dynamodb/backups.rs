//! Whether a table has backups that need its key. DynamoDB lists them by the table's name, and without their keys.
//!
//! For example, someone has backed up the table `orders` of a preview. The next life has a new table with that name and a new key.
//! The backup is older than that table and has another key, so the new key can go.

use aws_sdk_dynamodb::types::{BackupSummary, BackupType, BackupTypeFilter};
use ebb_model::Instant;

use super::{describe, name};
use crate::prelude::*;
use crate::services::copies_of::{Counted, are_other_keys, recovery_points};

/// The table as it is now. Without an answer it is empty, and every backup counts.
#[derive(Default)]
struct Table {
    created_at: Option<Instant>,
    key: Option<String>,
}

impl Table {
    /// Reads the table's creation time and key, only for `Lasting` and if it is provably the recorded table and was not restored.
    /// Otherwise both are unknown, so that every backup counts.
    async fn read(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<Table> {
        if counted == Counted::Lasting
            && let Ok(found) = describe(name(r, cx)?, cx.aws).await
            // Otherwise it may have been restored from one of these backups.
            && found.restore_summary().is_none()
            // A mark can be about an earlier table with this name.
            && r.unique_id().is_some_and(|id| found.table_id() == Some(id))
        {
            let created_at = found.creation_date_time().and_then(instant);
            return Ok(Table { created_at, key: found.sse_description.and_then(|sse| sse.kms_master_key_arn) });
        }
        Ok(Table::default())
    }

    /// Says whether the table was created after the backup, and `false` if either time is unknown.
    /// A table can get a new key, so only what is older than the table is judged by its key.
    fn is_newer_than(&self, backup: Option<Instant>) -> bool {
        backup.is_some() && backup < self.created_at
    }
}

/// Says whether the table has a backup or a recovery point, apart from those that are older than it and have another key.
pub(crate) async fn exist(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    let backups = list(r, counted, cx).await?;
    if !backups.is_empty() {
        let table = Table::read(r, counted, cx).await?;
        for backup in &backups {
            let is_older = table.is_newer_than(backup.backup_creation_date_time().and_then(instant));
            if !is_older || !cx.has_time() || !are_other_keys(key_of(backup, cx).await.as_deref(), table.key.as_deref()) {
                return Ok(true);
            }
        }
    }
    let points = recovery_points(r, cx).await?;
    if points.is_empty() {
        return Ok(false);
    }
    let table = Table::read(r, counted, cx).await?;
    Ok(!points
        .iter()
        .all(|point| table.is_newer_than(point.created_at) && are_other_keys(point.key.as_deref(), table.key.as_deref())))
}

/// Lists the backups under the table's name. For `Lasting`, it leaves out the system backups of earlier tables with that name.
/// Only `ALL` includes the backup that DynamoDB takes when a table with point-in-time recovery is deleted. A page can be empty
/// and still have a token. <https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_ListBackups.html>
async fn list(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<Vec<BackupSummary>> {
    let call = cx.aws.dynamodb().list_backups().table_name(name(r, cx)?).backup_type(BackupTypeFilter::All);
    let mut backups = Vec::new();
    let mut after = None;
    loop {
        let page = call.clone().set_exclusive_start_backup_arn(after).send().await?;
        for backup in page.backup_summaries.unwrap_or_default() {
            // Each earlier life of a preview can have left one, and no one has asked for those.
            let is_of_another = backup.table_id().zip(r.unique_id()).is_some_and(|(table_id, own)| table_id != own);
            if counted == Counted::All || !is_of_another || backup.backup_type() != Some(&BackupType::System) {
                backups.push(backup);
            }
        }
        after = page.last_evaluated_backup_arn;
        if after.is_none() {
            return Ok(backups);
        }
        if !cx.has_time() {
            return Err(ProviderError::refuse(Code::NotChecked, "AWS returns more pages of results than Ebb reads"));
        }
    }
}

/// Returns the ARN of the key of a backup, or `None` if AWS does not tell, as for an older target role.
async fn key_of(backup: &BackupSummary, cx: &Cx<'_>) -> Option<String> {
    let answer = cx.aws.dynamodb().describe_backup().backup_arn(backup.backup_arn()?).send().await.ok()?;
    answer.backup_description?.source_table_feature_details?.sse_description?.kms_master_key_arn
}
