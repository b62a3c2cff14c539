//! Answers a request with `onlyLeftovers` that has nothing to delete.

use ebb_engine::RunOutput;
use ebb_model::{Bucket, Result, Run, text};
use ebb_store::leftovers;

use crate::check::CheckAnswer;

/// Succeeds with nothing to delete if the list has entries though none is open, and fails if it is empty or missing. A list
/// proves that the stack's name has no typing error.
pub(crate) async fn without_open_entries(run: &Run, bucket: &dyn Bucket) -> Result<CheckAnswer> {
    let list = leftovers::read(bucket, &run.key()).await.map_err(leftovers::unusable)?;
    if list.entries.is_empty() { Err(leftovers::no_list(run)) } else { Ok(nothing_to_do(run)) }
}

/// The answer of the check for a stack without leftovers, with `ifExists`.
pub(crate) fn nothing_to_do(run: &Run) -> CheckAnswer {
    CheckAnswer::succeed(&RunOutput {
        stack: Some(run.stack.clone()),
        region: Some(run.region.clone()).filter(|region| !region.is_empty()),
        account: Some(run.account.clone()),
        saving: run.saving.clone(),
        ..RunOutput::nothing_to_delete(&format!("{} has no leftovers that Ebb could delete", text::display(&run.stack)))
    })
}
