//! A delete handler can answer "not found" for a resource that exists, such as a dedicated host with an instance on it:
//! <https://github.com/go-to-k/cdkd/issues/8713>. Ebb would drop the record, so it reads the resource first.

use super::request_state::RequestState;
use super::{current, failure};
use crate::prelude::*;

/// Counts the resource as gone unless a read still shows it. Many types have no read handler, or their delete role has no right
/// to call it. The answer of the delete then stands.
pub(super) async fn confirm(r: &Resource, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    if cx.known.read_when_gone {
        return Ok(Progress::AlreadyGone);
    }
    let model = match current::model(r, cx).await {
        Ok(model) => model,
        // The next call gets the same answer for the request, and reads again.
        Err(ProviderError::Call(call)) if call.is(ebb_catalog::THROTTLES) || call.status.is_none() => {
            return Ok(state.in_progress(Duration::from_secs(5), "Ebb reads whether the resource is gone"));
        }
        Err(_) => return Ok(Progress::AlreadyGone),
    };
    // Another request would delete a namesake, or a setting of someone else.
    if !model.is_object() || current::from_model(r, model).check(r, cx.ctx).is_err() {
        return Ok(Progress::AlreadyGone);
    }
    failure::after_false_not_found(state, cx)
}
