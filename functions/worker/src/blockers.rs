//! Reads what blocks the delete of a resource that stays, for the list of leftovers.

use std::sync::Arc;

use ebb_core::ports::blockers::Findings;
use ebb_core::{Context, Preflight, Provider, Resource};
use ebb_providers::with_fence;

use crate::fence::ReadOnly;
use crate::outcome::redacted;

/// `None` without an answer: then the record still has what the check has found.
pub(crate) async fn staying(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Option<Findings> {
    if !ebb_types::find(&resource.resource_type).has_blockers || !ctx.has_time() {
        return None;
    }
    let ctx = Context { fence: &ReadOnly, ..*ctx };
    let checked = with_fence(Arc::new(ReadOnly), provider.check(resource, &ctx)).await.ok()?;
    let has_answer = !matches!(checked.preflight, Preflight::Unknown { .. });
    has_answer.then(|| redacted(checked.blockers, resource).unwrap_or_default())
}
