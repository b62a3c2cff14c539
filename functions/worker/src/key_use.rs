//! The part of a key's check that asks what it encrypts. [`ebb_engine::retention::key_use`] has the rule.

use std::sync::Arc;

use ebb_engine::TaskResult;
use ebb_engine::retention::key_use::{Knowledge, if_going, judge};
use ebb_engine::stored::list::List;
use ebb_engine::stored::record::KeyUse;
use ebb_engine::stored::record::foreseen::Effect;
use ebb_model::provider::blockers::{Course, Recorded};
use ebb_model::provider::encrypted::{EncryptedData, Gap};
use ebb_model::{Bucket, Code, Context, Result, RunResult};
use ebb_providers::with_fence;
use ebb_store::record::earlier_plans;
use ebb_store::{leftovers, record};

use crate::delete::Subject;
use crate::fence::ReadOnly;

/// Asks what the key encrypts, and adds that to the `result` of a check that has found nothing against the delete.
pub(crate) async fn add(
    result: TaskResult,
    Subject { provider, resource, ctx }: Subject<'_>,
    bucket: &dyn Bucket,
) -> Result<TaskResult> {
    let data = match with_fence(Arc::new(ReadOnly), provider.encrypted_by(resource, &ctx)).await {
        Ok(data) => data,
        // Ebb cannot address the key, so its delete will fail and say why.
        Err(error) if matches!(error.reason.code(), Some(Code::MaskedAddress | Code::WrongAccount | Code::WrongRegion)) => {
            return Ok(result);
        }
        Err(error) => {
            let gap = if error.is_final() { Gap::Unfinished } else { Gap::Passing(error.reason) };
            EncryptedData {
                gaps: vec![("a service that names it by an alias or has a grant for it", gap)],
                ..EncryptedData::default()
            }
        }
    };
    if data == EncryptedData::default() {
        return Ok(result);
    }
    let key_use = judged(&data, &ctx, bucket).await?;
    // To call a key retained whose deletion is scheduled would promise that its data is safe.
    if key_use.why.is_some() && with_fence(Arc::new(ReadOnly), provider.exists(resource, &ctx)).await == Ok(false) {
        return Ok(result);
    }
    let mut list_error = None;
    for (_, gap) in data.gaps {
        if let Gap::Passing(reason) = gap
            && key_use.data_in.is_empty()
        {
            list_error = Some(reason);
        }
    }
    Ok(TaskResult { key_use: Some(Box::new(key_use)), list_error, ..result })
}

/// Decides whether the `data` that the key encrypts makes it stay, by the run record and, where AWS withholds an answer, the list
/// of leftovers.
async fn judged(data: &EncryptedData, ctx: &Context<'_>, bucket: &dyn Bucket) -> Result<KeyUse> {
    let found = record::read(bucket, ctx.run).await?;
    let record = found.ok_or_else(|| RunResult::RunRecordLost.because("the run record does not exist"))?.record;
    let mut list = List::default();
    if data.gaps.iter().any(|(_, gap)| *gap == Gap::Withheld) {
        match leftovers::read(bucket, &ctx.run.key()).await {
            Ok(read) => list = read,
            Err(error) if error.can_pass() => return Err(error.into()),
            Err(_) => {
                let why = "may encrypt data in a list of leftovers that Ebb cannot read".to_owned();
                return Ok(KeyUse { why: Some(why), needs_aliases: true, ..KeyUse::default() });
            }
        }
    }
    let assumed = if ctx.run.dry_run && !data.found.is_empty() { deleted_by_others(ctx, bucket).await? } else { Vec::new() };
    Ok(judge(data, &Knowledge { record: &record, assumed: &assumed, list: &list }))
}

/// Returns what is deleted by the stacks of `goesWith` and the plans in `afterPlans`, unless its plan leaves a copy. The
/// inventory lacks the leftovers of such a plan.
async fn deleted_by_others(ctx: &Context<'_>, bucket: &dyn Bucket) -> Result<Vec<Recorded>> {
    let mut deleted = Vec::new();
    if !ctx.run.goes_with.is_empty() {
        let recorded = ctx.inventory.recorded().await.map_err(|error| RunResult::Error.because(error.message))?;
        deleted.extend(recorded.iter().filter(|one| one.course == Course::GoesWithOther).cloned());
    }
    for plan in earlier_plans::read(bucket, ctx.run).await?.iter().filter(|plan| plan.run.region == ctx.run.region) {
        for row in plan.resources.values().filter(|row| row.would_be_deleted()) {
            if row.foreseen.effects.iter().any(Effect::saves) {
                deleted.retain(|one| (&one.resource_type, &one.physical_id) != (&row.resource_type, &row.physical_id));
            } else {
                deleted.extend(if_going(row));
            }
        }
    }
    Ok(deleted)
}
