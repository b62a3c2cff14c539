//! The last question about the age of a stack, when its teardown has the lock and has deleted nothing. The teardown may have waited
//! for the lock of a push that has changed no state.

use ebb_engine::migrate;
use ebb_engine::sweep::{Select, selection_key_of};
use ebb_model::cdkd::history::MOST_SKEW;
use ebb_model::request::start_of_sweep;
use ebb_model::{Bucket, Result, RunResult};
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::index::trees_of;
use ebb_store::{at_once, listed_under};

use super::{PushReader, last_push};
use crate::neighbours::Neighbourhood;
use crate::survey::Survey;

/// Refuses a stack that its sweep would no longer choose. While no one pushes, the listing of the survey is enough to tell that.
pub(crate) async fn check_under_lock(at: Neighbourhood<'_>, survey: &Survey) -> Result<()> {
    let Neighbourhood { bucket, run, .. } = at;
    let Some(chosen_at) = start_of_sweep(&run.execution) else { return Ok(()) };
    let after = chosen_at - MOST_SKEW;
    let reads: Vec<_> = survey.runs.stacks().map(|stack| last_push(at, &survey.runs, stack.clone(), after)).collect();
    if at_once(reads).await.iter().all(Option::is_none) {
        return Ok(());
    }
    let Some(select) = &conditions_of_sweep(bucket, &run.prefix, &run.execution).await? else { return Ok(()) };
    let objects = listed_under(bucket, &format!("{}/", run.prefix)).await?;
    let files = &RunFiles::among(&objects, &run.prefix);
    let trees = trees_of(at.index.stacks_among(objects, bucket, &run.prefix).await, None, at.guardrails.schemas);
    let Some(own) = trees.iter().position(|tree| tree.stack_ref() == run.key().stack_ref()) else { return Ok(()) };
    trees[own].reads.withheld.clone().map_or(Ok(()), Err)?;
    PushReader { at, select, files }.check_chosen(&trees, &[own], chosen_at).await.into_iter().collect()
}

/// The conditions of the sweep that has started a teardown, if pushes count for them.
pub(crate) async fn conditions_of_sweep(bucket: &dyn Bucket, prefix: &str, execution: &str) -> Result<Option<Select>> {
    let Some(key) = selection_key_of(prefix, execution) else { return Ok(None) };
    let Some(object) = bucket.get(&key).await? else { return Ok(None) };
    let selection =
        migrate::selection(&object.body).ok_or_else(|| RunResult::RunRecordLost.because(format!("{key} cannot be read")))?;
    Ok(selection.by_pushes)
}
