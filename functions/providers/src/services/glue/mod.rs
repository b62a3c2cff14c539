//! Glue: the data catalog (`catalog.rs`), crawlers and triggers, which must stop first (`running.rs`), and the other types.

pub(super) mod catalog;
pub(super) mod running;

use crate::prelude::*;

/// Deletes a job. The delete of an unknown name succeeds too. Running jobs continue until they end.
pub(crate) async fn job(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.glue().delete_job().job_name(&r.physical_id).send().await.deleted()
}

/// Reads when the job was created, for the comparison with its record.
pub(crate) async fn current_job(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.glue().get_job().job_name(&r.physical_id).send().await?;
    Ok(Current::created(found.job().and_then(|job| job.created_on()).and_then(instant)))
}

/// Deletes a security configuration.
pub(crate) async fn security_configuration(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.glue().delete_security_configuration().name(&r.physical_id).send().await.deleted()
}

/// Deletes a workflow. The delete of an unknown name succeeds too.
pub(crate) async fn workflow(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.glue().delete_workflow().name(&r.physical_id).send().await.deleted()
}

#[cfg(test)]
mod tests;
