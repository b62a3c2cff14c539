//! FSx. By default, AWS takes a final backup of a Windows or OpenZFS file system, but not of a Lustre one.

use aws_sdk_fsx::types::{
    DeleteFileSystemOpenZfsConfiguration, DeleteFileSystemWindowsConfiguration, FileSystem, FileSystemLifecycle, FileSystemType,
};

use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(30);
const DELETING: &str = "the file system is being deleted";

/// Deletes a file system, and polls until it is gone. Fails if it is `FAILED` after Ebb's delete.
pub(crate) async fn file_system(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(live) = find(&r.physical_id, cx).await? else { return Ok(Progress::AlreadyGone) };
    match live.lifecycle() {
        Some(FileSystemLifecycle::Deleting) => Ok(cx.requested(CALLBACK_DELAY, DELETING)),
        // It is partly deleted and still costs money.
        Some(FileSystemLifecycle::Failed) if cx.is_requested() => {
            Err(ProviderError::fatal("FAILED", "AWS could not delete the file system: it still exists"))
        }
        _ => delete(&live, r, cx).await,
    }
}

/// Sends the delete, and stores the ID of the final backup if AWS takes one. With `skipFinalSnapshot`, AWS takes none.
async fn delete(live: &FileSystem, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let mut call = cx.aws.fsx().delete_file_system().file_system_id(&r.physical_id).client_request_token(cx.token(r, "delete"));
    if cx.run.options.skip_final_snapshot {
        call = match live.file_system_type() {
            Some(FileSystemType::Windows) => {
                call.windows_configuration(DeleteFileSystemWindowsConfiguration::builder().skip_final_backup(true).build())
            }
            Some(FileSystemType::Openzfs) => {
                call.open_zfs_configuration(DeleteFileSystemOpenZfsConfiguration::builder().skip_final_backup(true).build())
            }
            _ => call,
        };
    }
    cx.fence.check().await?;
    let answer = call.send().await?;
    let windows = answer.windows_response().and_then(|w| w.final_backup_id());
    let backup = windows.or_else(|| answer.open_zfs_response().and_then(|z| z.final_backup_id()));
    let final_snapshot = backup.map(str::to_owned);
    let context = CallbackContext { requested_at: Some(cx.clock.now()), final_snapshot, ..CallbackContext::default() };
    Ok(Progress::in_progress_with(CALLBACK_DELAY, DELETING, context))
}

/// Reads the file system, or returns `None` if it does not exist.
async fn find(id: &str, cx: &Cx<'_>) -> Result<Option<FileSystem>> {
    let answer = cx.aws.fsx().describe_file_systems().file_system_ids(id).send().await.ignore(cx.known.gone)?;
    let found = answer.and_then(|a| a.file_systems).unwrap_or_default();
    Ok(found.into_iter().find(|f| f.file_system_id() == Some(id)))
}

#[cfg(test)]
mod tests;
