//! The checks before a delete through Cloud Control: the ARN must be in the region that Ebb calls, and the data
//! guard of the type's provider must not refuse the delete.

use crate::blockers;
use crate::prelude::*;

/// Refuses a resource of another region: Cloud Control would delete a resource with the same name in this region.
pub(super) fn region(r: &Resource, id: &str, cx: &Cx<'_>) -> Result<()> {
    // Not every identifier contains the region of the recorded ARN.
    same_region(&r.physical_id, cx)?;
    same_region(id, cx)
}

/// Refuses what the type's provider would refuse, because Cloud Control's handler does not know the request's options.
/// Returns the progress while Ebb removes blockers or waits for them.
pub(super) async fn data(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    // Ebb does nothing about a holder, and the question for one may fail for the very ID that has led to Cloud Control.
    if cx.known.has_only_holders() {
        return Ok(None);
    }
    blockers::clear(r, cx).await.map_err(|error| match error {
        ProviderError::Call(call) => classify(&call, cx.known).into(),
        error => error,
    })
}
