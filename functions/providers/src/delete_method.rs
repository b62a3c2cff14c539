//! Chooses what deletes a resource, by the same rules as cdkd.

use ebb_core::{Code, DeleteError, Options, ProvisionedBy, Resource, final_snapshot, is_masked};
use ebb_types::{Method, cannot_delete, is_third_party, registry};

/// What deletes a resource under the request's options, or why nothing can delete it. With `extra_policy`, the worker has
/// more permissions than the app gives it, so it may delete types of third parties.
pub fn delete_method(resource: &Resource, options: &Options, extra_policy: bool) -> Result<Method, DeleteError> {
    let name = resource.resource_type.as_str();
    if let Some(why) = final_snapshot::unsupported(resource) {
        return Err(DeleteError::fatal(Code::FinalSnapshotUnsupported, why));
    }
    let no_provider = |why: &str| Err(DeleteError::fatal(Code::NoProvider, format!("cannot delete {name}: {why}")));
    match ebb_types::find(name).method {
        Method::NestedStack => return no_provider("Ebb deletes the resources of a nested stack one by one"),
        Method::Provider if !by_cloud_control(resource, options) => return Ok(Method::Provider),
        Method::Provider | Method::CloudControl => {}
        method => return Ok(method),
    }
    if let Some(why) = cannot_delete(name) {
        return no_provider(why);
    }
    if is_third_party(name) && !extra_policy {
        return no_provider("set the stack parameter ExtraDeletePolicyArn to a managed policy with the permissions for it");
    }
    // Cloud Control's delete has no parameter for a final snapshot.
    if resource.snapshot {
        return Err(DeleteError::fatal(Code::FinalSnapshotUnsupported, final_snapshot::none_of(name)));
    }
    Ok(Method::CloudControl)
}

/// Whether Cloud Control deletes a resource although its type has a provider: it created the resource and can delete it.
fn by_cloud_control(resource: &Resource, options: &Options) -> bool {
    let name = resource.resource_type.as_str();
    // The instances of a protected group may be protected too, and Cloud Control cannot force the delete.
    let forced = name == "AWS::AutoScaling::AutoScalingGroup" && options.remove_protection;
    resource.provisioned_by == ProvisionedBy::CloudControl
        && !ebb_types::find(name).always_by_provider
        && !forced
        && !takes_unwanted_snapshot(resource)
        && registry::has_delete_handler(name) == Some(true)
}

/// Whether Cloud Control's handler would take a final snapshot that the deletion policy does not ask for. Such a database is
/// deleted with the service's own API, as in cdkd. Members of a global cluster stay with Cloud Control where cdkd does the
/// same.
fn takes_unwanted_snapshot(resource: &Resource) -> bool {
    let global = resource.properties.get("GlobalClusterIdentifier").filter(|value| !value.is_null());
    match resource.resource_type.as_str() {
        "AWS::RDS::DBCluster" | "AWS::RDS::DBInstance" => {
            global.is_none_or(|value| value.as_str().is_some_and(|id| !is_masked(id)))
        }
        "AWS::Neptune::DBCluster" | "AWS::Neptune::DBInstance" => global.is_none(),
        _ => false,
    }
}

#[cfg(test)]
mod tests;
