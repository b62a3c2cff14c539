//! Chooses what deletes a resource. A type's own provider serves it whoever created the resource, because only the provider takes
//! final snapshots, empties containers and calls other regions. Cloud Control deletes the other types.

use ebb_catalog::{Method, cannot_delete, is_third_party, is_unknown, refusals, registry};
use ebb_model::provider::snapshot;
use ebb_model::{Code, DeleteError, Options, ProvisionedBy, Resource};

use crate::call::ProviderError;

const ALLOW_IT: &str = "set the stack parameter ExtraDeletePolicyArn to a managed policy with the permissions for it";

/// What deletes a resource, or why nothing can delete it. With `extra_policy`, the worker has more permissions than the
/// installation gives it, so it may delete unknown types and those of third parties.
pub(crate) fn delete_method(resource: &Resource, options: &Options, extra_policy: bool) -> Result<Method, DeleteError> {
    let name = resource.resource_type.as_str();
    if let Some(why) = snapshot::unsupported(resource) {
        return Err(DeleteError::fatal(Code::FinalSnapshotUnsupported, why));
    }
    let no_provider = |why: &str| Err(DeleteError::fatal(Code::NoProvider, format!("cannot delete {name}: {why}")));
    match ebb_catalog::find(name).method {
        Method::NestedStack => return no_provider("Ebb deletes the resources of a nested stack one by one"),
        Method::CloudControl => {}
        method => return Ok(method),
    }
    // An ID that cdkd's own provider has recorded may have another form. Cloud Control would answer "not found" for it, and Ebb
    // would drop the record.
    if is_unknown(name) && resource.provisioned_by == ProvisionedBy::CloudControl {
        if extra_policy {
            return Ok(Method::CloudControl);
        }
        return no_provider(&format!("this version of Ebb does not know the type. Update Ebb, or {ALLOW_IT}"));
    }
    if let Some(why) = cannot_delete(name) {
        return no_provider(why);
    }
    match refusals::find(name, &resource.properties) {
        Some(rule) if !rule.is_protection => return no_provider(rule.why),
        Some(rule) if !options.remove_protection => {
            return Err(DeleteError::fatal(Code::Protected, format!("by the stack's state, {}", rule.why)));
        }
        _ => {}
    }
    if is_third_party(name) && !extra_policy {
        return no_provider(ALLOW_IT);
    }
    Ok(Method::CloudControl)
}

/// Whether Cloud Control can stand in for the type's provider: it created the resource, so it knows the recorded id.
pub(crate) fn can_fall_back(resource: &Resource) -> bool {
    let name = resource.resource_type.as_str();
    resource.provisioned_by == ProvisionedBy::CloudControl
        && !resource.snapshot
        && !ebb_catalog::find(name).always_by_provider
        && registry::has_delete_handler(name) == Some(true)
}

/// Whether a provider could not tell from the record which resource to delete.
pub(crate) fn is_unaddressed(error: &ProviderError) -> bool {
    let code = match error {
        ProviderError::Skip { reason, .. } => Some(*reason),
        ProviderError::Ours(error) => error.reason.code(),
        ProviderError::Call(_) => None,
    };
    matches!(code, Some(Code::MalformedPhysicalId | Code::MaskedAddress | Code::MissingAddress))
}

#[cfg(test)]
mod tests;
