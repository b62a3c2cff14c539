//! What only a worker can add to a plan, after a clear check. Only a run that makes a plan, or is bound to one, asks.

use ebb_catalog::Method;
use ebb_model::{Code, Context, DeleteError, ErrorKind, Preflight, Progress, Provider, Resource, is_masked, json};
use serde_json::{Map, Value};

use crate::delete::can_be_protected;
use crate::{TaskOutcome, TaskResult};

/// Adds to a clear check of such a run whether the address is masked, an account setting is in force, or a
/// protection is on. Returns any other result as it is. The fence must be closed.
pub async fn complete(result: TaskResult, provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> TaskResult {
    if !(ctx.run.checks_as_plan() || ctx.run.plan.is_some()) || result.outcome != TaskOutcome::Checked(Preflight::Clear) {
        return result;
    }
    if lacks_address(provider, resource, ctx).await {
        let message = "a value that its delete needs is masked or dynamic".to_owned();
        return TaskResult {
            outcome: TaskOutcome::Checked(Preflight::Refuses { reason: Code::MaskedAddress, message }),
            ..result
        };
    }
    // Another stack may have set its own value since, and then the delete changes nothing.
    if ebb_catalog::is_account_setting(&resource.resource_type) && !can_be_protected(&resource.resource_type) {
        let is_in_force = provider.exists(resource, ctx).await != Ok(false);
        return TaskResult { reason: is_in_force.then(|| Code::Shared.into()), ..result };
    }
    add_protection(result, provider, resource, ctx).await
}

/// Whether a masked value may prevent Ebb from deleting it, so that a worker has to try. The planner knows that of a custom resource.
/// No worker deletes a nested stack, whose parameters are often masked.
pub(super) fn has_mask(resource_type: &str, properties: &Map<String, Value>) -> bool {
    let is_addressed_by_worker = matches!(ebb_catalog::find(resource_type).method, Method::Provider | Method::CloudControl);
    is_addressed_by_worker && properties.values().flat_map(json::texts).any(is_masked)
}

/// Says whether a masked value prevents the delete, by trying it. Returns `false` without a try if the fence is open.
/// Only its delete knows which properties address a resource. With the fence closed, that ends before its first changing call, as
/// it does when a stopped run looks for what it has deleted.
async fn lacks_address(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> bool {
    if ctx.fence.is_open() || !has_mask(&resource.resource_type, &resource.properties) {
        return false;
    }
    matches!(provider.delete(resource, ctx).await, Ok(Progress::Skipped { reason: Code::MaskedAddress, .. }))
}

/// Gives the result the reason `Protected` if the delete would switch a protection off. The state does not tell, because people
/// switch protections on by hand.
async fn add_protection(result: TaskResult, provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> TaskResult {
    if !ctx.run.options.remove_protection || !can_be_protected(&resource.resource_type) {
        return result;
    }
    let may_be_on = match is_protected(provider, resource, ctx).await {
        Ok(is_on) => is_on,
        Err(error) if error.kind == ErrorKind::AlreadyGone => false,
        // The delete would fail with the same error, or continue without switching anything off.
        Err(error) if error.is_final() => false,
        Err(error) => {
            let message = "AWS did not say whether its deletion protection is on".to_owned();
            return TaskResult { outcome: TaskOutcome::Checked(Preflight::Unknown { reason: error.reason, message }), ..result };
        }
    };
    TaskResult { reason: may_be_on.then(|| Code::Protected.into()), ..result }
}

/// Says whether AWS has a protection on that would stop the delete.
/// Asks as a run without `removeProtection` would. With that option, a provider does not mention what the delete itself overrides,
/// such as the protection of an Auto Scaling group's instance.
async fn is_protected(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Result<bool, DeleteError> {
    let mut run = ctx.run.clone();
    run.options.remove_protection = false;
    let ctx = Context { run: &run, ..*ctx };
    if provider.protection(resource, &ctx).await?.is_some() {
        return Ok(true);
    }
    if !ebb_catalog::has_blockers(&resource.resource_type) {
        return Ok(false);
    }
    Ok(matches!(provider.preflight(resource, &ctx).await?, Preflight::Refuses { reason: Code::Protected, .. }))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// cdkd masks a `NoEcho` parameter of a nested stack, and records a secret as its reference.
    #[test]
    fn only_a_resource_that_a_worker_addresses_is_checked_for_its_mask() {
        for value in ["***", "{{resolve:secretsmanager:db}}"] {
            let properties = Map::from_iter([("Parameters".to_owned(), serde_json::json!({ "Password": value }))]);
            let types = ["AWS::CloudFormation::Stack", "Custom::Seed", "AWS::SQS::Queue", "AWS::Athena::WorkGroup"];
            assert_eq!(types.map(|name| has_mask(name, &properties)), [false, false, true, true], "{value}");
        }
    }
}
