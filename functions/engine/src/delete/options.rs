//! Refuses a delete that would destroy what a property of the resource tells CloudFormation to retain.

use ebb_catalog::delete_options;
use ebb_model::{Code, Context, DeleteError, Resource};

/// Fails if a property of the resource preserves something that a delete would destroy, unless what contains it is deleted, too.
pub(super) fn check(resource: &Resource, ctx: &Context<'_>) -> Result<(), DeleteError> {
    // What an add-on leaves in its cluster is deleted with the cluster.
    if ctx.whole_goes {
        return Ok(());
    }
    let property = delete_options::keeping(&resource.resource_type, &resource.properties);
    let message =
        |property| format!("its {property} preserves something that a delete would destroy, and Ebb cannot pass it on to AWS");
    property.map_or(Ok(()), |property| Err(DeleteError::fatal(Code::DeleteOptionUnsupported, message(property))))
}
