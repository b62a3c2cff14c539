//! Reads what blocks the delete of a resource that stays, or what a delete has left behind, for the list of leftovers.

use std::sync::Arc;

use ebb_catalog::CDK_EKS_CLUSTER;
use ebb_engine::TaskOutcome;
use ebb_model::provider::blockers::{Action, Findings};
use ebb_model::{Context, Preflight, Provider, Resource};
use ebb_providers::with_fence;

use crate::fence::ReadOnly;
use crate::outcome::redacted;

/// Their deletes give up on a blocker that stays in use, so their checks cannot know what is left.
const GIVE_UP: [&str; 2] = ["AWS::EKS::Cluster", CDK_EKS_CLUSTER];

/// Reads the blockers that are left when a delete has ended, if the check may have found something else: after a failure, and
/// after the delete of an EKS cluster. Returns `None` otherwise, and without an answer.
pub(crate) async fn after(
    outcome: &TaskOutcome,
    provider: &dyn Provider,
    resource: &Resource,
    ctx: &Context<'_>,
) -> Option<Findings> {
    match outcome {
        TaskOutcome::Failed => staying(provider, resource, ctx).await,
        TaskOutcome::Deleted if ctx.callback_context.blockers.is_some() && GIVE_UP.contains(&resource.resource_type.as_str()) => {
            read(provider, resource, ctx).await.filter(|found| found.listed.iter().any(|one| one.action == Action::Leave))
        }
        _ => None,
    }
}

/// Reads the blockers of a resource that stays. Returns `None` if its type has none, if time is up, or without an answer: then
/// the record still has what the check has found.
pub(crate) async fn staying(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Option<Findings> {
    if !ebb_catalog::find(&resource.resource_type).has_blockers || !ctx.has_time() {
        return None;
    }
    read(provider, resource, ctx).await
}

/// Runs the provider's check behind a read-only fence and returns its blockers without secrets, or `None` if it has no answer.
async fn read(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Option<Findings> {
    let ctx = Context { fence: &ReadOnly, ..*ctx };
    let checked = with_fence(Arc::new(ReadOnly), provider.check(resource, &ctx)).await.ok()?;
    let has_answer = !matches!(checked.preflight, Preflight::Unknown { .. });
    has_answer.then(|| redacted(checked.blockers, resource).unwrap_or_default())
}
