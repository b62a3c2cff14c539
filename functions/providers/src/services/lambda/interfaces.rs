//! Lambda deletes the network interfaces of a deleted function with the function's role. If the stack has the function's subnets
//! or security groups, the role awaits their deletes (`ebb_engine::graph`). In the network of another stack, the function's delete
//! waits instead, so that the role is deleted after the interfaces and they do not block that network for good.

use aws_sdk_ec2::types::{NetworkInterface, NetworkInterfaceStatus};
use aws_sdk_lambda::types::{FunctionVersion, VpcConfigResponse};
use ebb_catalog::network::LAMBDA_RELEASE_LONGEST;
use ebb_model::json;
use ebb_model::provider::blockers::{Cleared, Course, Identity};

use crate::blockers::can_pass;
use crate::prelude::*;
use crate::services::ec2::interfaces::{self, InterfaceFilter, LAMBDA_DESCRIPTION};
use crate::unrecorded::{end_of_wait, has_waited};

const CALLBACK_DELAY: Duration = Duration::from_secs(15);
/// When Ebb last read the functions of the account, or 0. A function that is deployed meanwhile can begin to use the interfaces.
const LISTED_AT: &str = "listed";
const LIST_AGAIN: Duration = Duration::from_mins(5);
const WAITING: &str = "the function is deleted, and Lambda needs its role to delete its network interfaces";
const GIVEN_UP: &str = "Lambda has not deleted its network interfaces in time, and they may stay in their subnets";

/// Whether an earlier call has deleted the function.
pub(super) fn is_waiting(cx: &Cx<'_>) -> bool {
    callback_context::get(cx, LISTED_AT).is_some()
}

/// Returns the progress while Lambda deletes the interfaces of a deleted function, or a finished delete with a note if that takes
/// too long. `None` if there is nothing to wait for, or if Ebb may not read that.
pub(super) async fn wait(function: &str, r: &Resource, cx: &Cx<'_>) -> Option<Progress> {
    let before = callback_context::time(cx, LISTED_AT).unwrap_or_default();
    let listed_at = match awaited(function, r, cx).await {
        Ok(Awaited::Nothing) => return None,
        Ok(Awaited::Unshared) => cx.clock.now(),
        Ok(Awaited::AsBefore) => before,
        Err(error) if can_pass(&error, cx) => before,
        Err(error) => {
            tracing::warn!(function, code = error.aws_code(), "the function's network interfaces could not be read");
            return None;
        }
    };
    if has_waited(LAMBDA_RELEASE_LONGEST, r, cx) {
        return Some(Progress::deleted_with(GIVEN_UP));
    }
    let context = CallbackContext {
        requested_at: cx.callback_context.requested_at.or(Some(cx.clock.now())),
        blockers: Some(Cleared { removed: None, waited: true }),
        provider: Some(json!({ LISTED_AT: listed_at })),
        ..CallbackContext::default()
    };
    let waiting = Progress::in_progress_with(CALLBACK_DELAY, WAITING, context).after_error(Code::NotReleased, cx.clock.now());
    Some(waiting.at_most_until(Some(end_of_wait(LAMBDA_RELEASE_LONGEST, r, cx))))
}

enum Awaited {
    Nothing,
    /// An interface that no other function uses.
    Unshared,
    /// There are interfaces, and it is too early to read the functions again.
    AsBefore,
}

/// Reads whether the deleted function has left interfaces that no other function uses.
/// There is nothing to await unless the run deletes its role and leaves its network.
async fn awaited(function: &str, r: &Resource, cx: &Cx<'_>) -> Result<Awaited> {
    let [subnets, groups] = ["SubnetIds", "SecurityGroupIds"].map(|name| {
        let ids = r.properties.get("VpcConfig").into_iter().flat_map(|vpc| json::items(&vpc[name]));
        Vec::from_iter(ids.filter_map(Value::as_str))
    });
    let (Some(group), Some(role)) = (groups.first(), r.properties.get("Role").and_then(Value::as_str)) else {
        return Ok(Awaited::Nothing);
    };
    let recorded = cx.inventory.recorded().await?;
    let is_to_be_deleted = |resource_type: &str, id: &str| {
        let identity = Identity { resource_type: resource_type.into(), physical_id: id.into() };
        recorded.iter().any(|recorded| recorded.course == Course::Goes && recorded.is(&identity))
    };
    let has_own_network = groups.iter().any(|id| is_to_be_deleted("AWS::EC2::SecurityGroup", id))
        || subnets.iter().all(|id| is_to_be_deleted("AWS::EC2::Subnet", id));
    // Behind a closed fence the role is not deleted anyway.
    if has_own_network || !is_to_be_deleted("AWS::IAM::Role", role) || cx.fence.check().await.is_err() {
        return Ok(Awaited::Nothing);
    }
    let mut found = interfaces::find(cx, InterfaceFilter::Group(group)).await?;
    found.retain(|interface| {
        interface.description().is_some_and(|text| text.starts_with(LAMBDA_DESCRIPTION))
            && interface.status() != Some(&NetworkInterfaceStatus::Available)
            && serves(interface, &subnets, &groups)
    });
    if !found.is_empty() && cx.is_recent(LISTED_AT, LIST_AGAIN) {
        return Ok(Awaited::AsBefore);
    }
    let mut pages = cx.aws.lambda().list_functions().function_version(FunctionVersion::All).into_paginator().send();
    while !found.is_empty() && cx.has_time() {
        let Some(page) = pages.next().await.transpose()? else { return Ok(Awaited::Unshared) };
        // The list can still have the deleted function.
        for vpc in
            page.functions().iter().filter(|other| other.function_name() != Some(function)).filter_map(|other| other.vpc_config())
        {
            found.retain(|interface| !is_used_with(interface, vpc));
        }
    }
    Ok(Awaited::Nothing)
}

/// Says whether the interface is in one of these subnets and has exactly these groups.
/// Lambda has one interface for each combination of a subnet and a set of security groups:
/// <https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html#configuration-vpc-enis>
fn serves(interface: &NetworkInterface, subnets: &[&str], groups: &[&str]) -> bool {
    let own = Vec::from_iter(interface.groups().iter().filter_map(|group| group.group_id()));
    interface.subnet_id().is_some_and(|subnet| subnets.contains(&subnet))
        && own.iter().all(|group| groups.contains(group))
        && groups.iter().all(|group| own.contains(group))
}

/// Says whether a function with this VPC configuration uses the interface.
fn is_used_with(interface: &NetworkInterface, vpc: &VpcConfigResponse) -> bool {
    let [subnets, groups] =
        [vpc.subnet_ids(), vpc.security_group_ids()].map(|ids| Vec::from_iter(ids.iter().map(String::as_str)));
    serves(interface, &subnets, &groups)
}
