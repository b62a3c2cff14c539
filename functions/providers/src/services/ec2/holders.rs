//! Whether an instance or a network interface that uses a resource lasts, for resources that are no part of a network.

use aws_sdk_ec2::types::NetworkInterface;

use super::interfaces::InterfaceFilter;
use super::owners::{self, Owners, pairs};
use crate::blockers::holders::{class_of_launched, departs};
use crate::prelude::*;

/// Returns the class of an instance that uses a resource: `Own` if it is deleted too or a recorded resource has made it,
/// `Uncertain` if it is missing, is ending or may end with what launched it, and else `Lasting`.
pub(crate) async fn class_of_instance(id: &str, cx: &Cx<'_>) -> Result<Class> {
    if departs("AWS::EC2::Instance", id, cx).await? {
        return Ok(Class::Own);
    }
    let Some(instance) = owners::find_instance(id, cx).await?.filter(|found| !owners::is_ending(found)) else {
        return Ok(Class::Uncertain);
    };
    if owners::has_recorded_maker(&pairs(instance.tags()), cx.inventory.recorded().await?) {
        return Ok(Class::Own);
    }
    class_of_launched(cx).await
}

/// Returns the class of an interface that uses a resource. It lasts if it would refuse the delete of its VPC.
pub(super) async fn class_of_interface(interface: &NetworkInterface, cx: &Cx<'_>) -> Result<Class> {
    let place = InterfaceFilter::Vpc(interface.vpc_id().unwrap_or_default());
    let found = Owners::new(place, cx).await?.blockers(std::slice::from_ref(interface)).await?;
    Ok(match found.first().map(FoundBlocker::class) {
        Some(Class::Own) => Class::Own,
        Some(Class::Fixed | Class::Foreign | Class::Lasting) => Class::Lasting,
        _ => Class::Uncertain,
    })
}
