//! Reads that name what uses a resource, such as the resources in a VPC. Ebb does not change what it finds. If a read fails,
//! the list says so and the delete continues.

use aws_sdk_ec2::types::{IpPermission, SecurityGroup, VpcEndpoint};

use super::interfaces::{self, InterfaceFilter};
use super::{endpoint, filter};
use crate::prelude::*;

/// The interfaces with a public address in a VPC: they block the detach of the internet gateway.
pub(super) async fn public_interfaces_in(cx: &Cx<'_>, vpc: &str) -> Result<Vec<String>> {
    let found = interfaces::find(cx, InterfaceFilter::Vpc(vpc)).await?;
    Ok(found.iter().filter(|i| i.association().is_some_and(|a| a.public_ip().is_some())).map(interfaces::name).collect())
}

pub(super) async fn endpoints_in(cx: &Cx<'_>, vpc: &str) -> Result<Vec<VpcEndpoint>> {
    let call = cx.aws.ec2().describe_vpc_endpoints().filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await?;
    Ok(found.into_iter().filter(|e| e.vpc_id() == Some(vpc) && endpoint::state(e) != "deleted").collect())
}

pub(super) async fn groups_in(cx: &Cx<'_>, vpc: &str) -> Result<Vec<SecurityGroup>> {
    let call = cx.aws.ec2().describe_security_groups().filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await?;
    Ok(found.into_iter().filter(|g| g.vpc_id() == Some(vpc) && g.group_name() != Some("default")).collect())
}

/// Other groups with rules that refer to `group`. Ebb does not change these rules, because they may belong to another stack.
pub(super) async fn groups_that_refer_to(cx: &Cx<'_>, group: &str) -> Vec<String> {
    let mut by = Vec::new();
    for (name, rules) in [("ip-permission.group-id", "ingress"), ("egress.ip-permission.group-id", "egress")] {
        let call = cx.aws.ec2().describe_security_groups().filters(filter(name, [group]));
        let found = call.into_paginator().items().send().try_collect().await.map_err(ProviderError::from);
        let names = |g: &&SecurityGroup| {
            let permissions = if rules == "ingress" { g.ip_permissions() } else { g.ip_permissions_egress() };
            g.group_id() != Some(group) && permissions.iter().any(|p| refers_to(p, group))
        };
        let found = found.map(|groups: Vec<SecurityGroup>| {
            let named = groups.iter().filter(names).filter_map(SecurityGroup::group_id);
            named.map(|id| format!("{id} (its {rules} rules name this group)")).collect()
        });
        by.extend(named("security groups", found));
    }
    by
}

fn refers_to(permission: &IpPermission, group: &str) -> bool {
    permission.user_id_group_pairs().iter().any(|pair| pair.group_id() == Some(group))
}
