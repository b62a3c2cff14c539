//! AWS Backup. AWS refuses to delete a vault with recovery points. They may be the last copy of anything in the account, so
//! `deleteData` alone does not delete them: the request must also name the vault in `confirmResources`.

use aws_sdk_backup::types::{RecoveryPointByBackupVault, RecoveryPointStatus};

use super::copies_of::FoundCopy;
use crate::prelude::*;

const NOT_ALLOWED: &str = "the vault has recovery points";
const POINTS: &str = "recovery points";
const LOCKED: &str = "the vault is locked, so AWS keeps its recovery points until they expire or the lock is removed";
const EXPIRED: &str = "AWS Backup could not delete the vault's expired recovery points: its console shows why";

/// Says whether the request allows Ebb to delete the recovery points: it sets `deleteData` and confirms the vault.
fn may_empty(r: &Resource, cx: &Cx<'_>) -> bool {
    cx.run.options.delete_data && cx.run.confirms(r)
}

/// Returns a blocker if the vault has recovery points.
/// Their delete needs a confirmation, and is impossible if the vault is locked.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let vault = name_of(r, "backup-vault:", cx)?;
    // For a vault that does not exist, AWS Backup denies the call, too.
    if !has_points(vault, cx).await? {
        return Ok(Vec::new());
    }
    Ok(vec![match cx.aws.backup().describe_backup_vault().backup_vault_name(vault).send().await?.locked {
        Some(true) => FoundBlocker::new(Class::Fixed, POINTS).explained(LOCKED),
        _ => FoundBlocker::new(Class::MadeForIt(Needs::Confirmation), POINTS).explained(NOT_ALLOWED),
    }])
}

/// Returns a blocker that nothing removes if an air-gapped vault has recovery points. Such a vault is always locked.
pub(crate) async fn air_gapped_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let blocker = || FoundBlocker::new(Class::Fixed, POINTS).explained("AWS keeps the vault's recovery points until they expire");
    Ok(Vec::from_iter(has_points(name_of(r, "backup-vault:", cx)?, cx).await?.then(blocker)))
}

/// Says whether the vault has a recovery point that is not being deleted.
async fn has_points(vault: &str, cx: &Cx<'_>) -> Result<bool> {
    let mut points =
        cx.aws.backup().list_recovery_points_by_backup_vault().backup_vault_name(vault).into_paginator().items().send();
    while let Some(point) = points.try_next().await? {
        if is_in(vault, &point) && point.status != Some(RecoveryPointStatus::Deleting) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn is_in(vault: &str, point: &RecoveryPointByBackupVault) -> bool {
    point.backup_vault_name() == Some(vault)
}

/// The recovery points of a table or a database that may need the key of that resource. One of a table whose ARN is of AWS Backup
/// itself is an advanced backup, which has the key of its vault.
/// <https://docs.aws.amazon.com/aws-backup/latest/devguide/encryption.html>
pub(super) async fn points_of(r: &Resource, cx: &Cx<'_>) -> Result<Vec<FoundCopy>> {
    let mut found = Vec::new();
    let call = cx.aws.backup().list_recovery_points_by_resource().set_resource_arn(super::tags::arn_of(r, cx));
    let mut points = call.managed_by_aws_backup_only(true).into_paginator().items().send();
    while let Some(point) = points.try_next().await.ignore(&["ResourceNotFoundException"])?.flatten() {
        let is_of_backup = point.recovery_point_arn().and_then(Arn::parse).is_some_and(|arn| arn.service == "backup");
        let has_key_of_vault = is_of_backup && r.resource_type.starts_with("AWS::DynamoDB::");
        if !has_key_of_vault && point.status != Some(RecoveryPointStatus::Deleting) {
            found.push(FoundCopy { created_at: point.creation_date().and_then(instant), key: point.encryption_key_arn });
        }
    }
    Ok(found)
}

/// Deletes the recovery points, a page in each call. `None` when none is left, or if the request does not allow it.
pub(crate) async fn empty(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if !may_empty(r, cx) {
        return Ok(None);
    }
    let vault = name_of(r, "backup-vault:", cx)?;
    let page = cx.aws.backup().list_recovery_points_by_backup_vault().backup_vault_name(vault).send().await;
    let page = contents::unless_denied(page.ignore(cx.known.gone), cx)?.flatten();
    let mut points = page.and_then(|page| page.recovery_points).unwrap_or_default();
    points.retain(|point| is_in(vault, point));
    if points.is_empty() {
        return Ok(None);
    }
    // AWS deletes a composite point only after its children.
    if points.iter().any(|point| !point.is_parent) {
        points.retain(|point| !point.is_parent);
    }
    let is_busy = |point: &&RecoveryPointByBackupVault| {
        matches!(point.status, Some(RecoveryPointStatus::Creating | RecoveryPointStatus::Deleting))
    };
    for point in points.iter().filter(|point| !is_busy(point)).filter_map(RecoveryPointByBackupVault::recovery_point_arn) {
        cx.remove(cx.aws.backup().delete_recovery_point().backup_vault_name(vault).recovery_point_arn(point).send()).await?;
        if !cx.has_time() {
            return Ok(Some(Progress::in_progress(Duration::ZERO, "deleting the vault's recovery points")));
        }
    }
    // AWS accepts the delete of a point that its role cannot delete, and then shows it as expired.
    if points.iter().all(|point| point.status == Some(RecoveryPointStatus::Expired)) {
        return Err(contents::not_empty(Code::NotEmpty, EXPIRED));
    }
    Ok(Some(Progress::in_progress(Duration::from_secs(5), "deleting the vault's recovery points")))
}

#[cfg(test)]
mod tests;
