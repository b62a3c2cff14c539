//! AWS still lists a terminated instance for about an hour. Volumes without DeleteOnTermination outlive their instance.

use aws_sdk_ec2::types::{AttributeBooleanValue, InstanceAttributeName, InstanceStateName};

use crate::prelude::*;

pub(crate) async fn instance(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let terminate = cx.remove(cx.aws.ec2().terminate_instances().instance_ids(&r.physical_id).send());
    Ok(delete_and_poll(terminate, delete_state(r, cx), cx).await?.unwrap_or(cx.deleting("the instance is shutting down")))
}

/// An instance that is being terminated has no protection to read.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let attribute = InstanceAttributeName::DisableApiTermination;
    let describe = cx.aws.ec2().describe_instance_attribute().instance_id(&r.physical_id).attribute(attribute);
    let answer = describe.send().await.ignore(&["IncorrectInstanceState"])?;
    Ok(on(answer.and_then(|a| a.disable_api_termination).is_some_and(|value| value.value == Some(true))))
}

/// The change may need half a minute to take effect.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let value = AttributeBooleanValue::builder().value(to.is_some()).build();
    cx.aws.ec2().modify_instance_attribute().instance_id(&r.physical_id).disable_api_termination(value).send().await?;
    Ok(())
}

async fn delete_state(r: &Resource, cx: &Cx<'_>) -> Result<DeleteState> {
    let answer = cx.aws.ec2().describe_instances().instance_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let reservations = answer.and_then(|a| a.reservations).unwrap_or_default();
    let ours = reservations.iter().flat_map(|r| r.instances()).find(|i| i.instance_id() == Some(&r.physical_id));
    Ok(match ours.map(|i| i.state().and_then(|s| s.name())) {
        None | Some(Some(InstanceStateName::Terminated)) => DeleteState::Deleted,
        Some(Some(InstanceStateName::ShuttingDown)) => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    })
}
