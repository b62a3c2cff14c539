//! The first versions of cdkd wrote a state under a key without a region. Such a state can lie beside the current one.

use ebb_engine::RunRecord;
use ebb_model::{Caution, Result};
use ebb_store::IndexedState;
use ebb_store::older_cdkd::legacy_state;
use ebb_store::record::reconcile::Files;

use crate::neighbours::Neighbourhood;

/// Warns in a dry run of each legacy state that would outlast the teardown. `listed` are the states of the bucket by prefix.
pub(crate) async fn warn(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    files: &Files,
    listed: &[(String, IndexedState)],
) -> Result<()> {
    for (_, state) in listed.iter().filter(|(prefix, state)| state.listed.legacy && *prefix == at.run.prefix) {
        if let Some(file) = files.get(&state.listed.stack) {
            let warning = legacy_state::foresee(record, at.bucket, file).await?;
            record.warn_all(Caution::NotDeleted, warning);
        }
    }
    Ok(())
}
