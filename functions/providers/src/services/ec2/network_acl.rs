//! Network ACLs, their entries and their associations with subnets.

use aws_sdk_ec2::types::{Filter, NetworkAcl, NetworkAclAssociation};

use super::filter;
use crate::blockers;
use crate::blockers::holders::{deletes_one_naming, departs, holder};
use crate::blockers::shared_reads::Batch;
use crate::prelude::*;

/// Deletes a network ACL. If it is in use, the error names its subnets.
pub(crate) async fn network_acl(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_network_acl().network_acl_id(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The subnets that have the ACL.
pub(crate) async fn subnets<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let batch = Batch::with(&r.physical_id, "acl-", Batch::EC2, cx).await?;
    let all = batch.read("ACLs", acls(cx, vec![filter("network-acl-id", &batch.ids)])).await?;
    let mut found = Vec::new();
    let Some(acl) = all.iter().find(|acl| acl.network_acl_id() == Some(&r.physical_id)) else { return Ok(found) };
    for association in acl.associations() {
        let Some(subnet) = association.subnet_id() else { continue };
        let class = async {
            if departs("AWS::EC2::Subnet", subnet, cx).await? {
                return Ok(Class::Own);
            }
            Ok(deletes_one_naming(&["AWS::EC2::SubnetNetworkAclAssociation"], subnet, cx).await?.class())
        };
        found.push(holder(format!("{subnet} (associated)"), class, cx).await?);
    }
    Ok(found)
}

/// A subnet always has an ACL, so Ebb replaces the stack's ACL by the default one of the VPC, as CloudFormation does. (cdkd
/// makes no call, and then cannot delete the ACL.) Every replacement gives the association a new id, so Ebb reads the current
/// one from the subnet.
pub(crate) async fn association(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let recorded = r.address("NetworkAclId")?;
    let subnet = r.address("SubnetId")?;
    let by = match subnet {
        Some(subnet) => filter("association.subnet-id", [subnet]),
        None => filter("association.association-id", [&r.physical_id]),
    };
    let current = |a: &&NetworkAclAssociation| match subnet {
        Some(subnet) => a.subnet_id() == Some(subnet),
        None => a.network_acl_association_id() == Some(&r.physical_id),
    };
    let found = acls(cx, vec![by]).await?;
    let Some((acl, current_association)) = found.iter().find_map(|acl| Some((acl, acl.associations().iter().find(current)?)))
    else {
        return Ok(Progress::AlreadyGone);
    };
    let ours = match recorded {
        Some(recorded) => acl.network_acl_id() == Some(recorded),
        None => current_association.network_acl_association_id() == Some(&r.physical_id),
    };
    if !ours || acl.is_default() == Some(true) {
        return Ok(Progress::AlreadyGone);
    }
    let vpc = acl.vpc_id().unwrap_or_default();
    let defaults = acls(cx, vec![filter("vpc-id", [vpc]), filter("default", ["true"])]).await?;
    let default = defaults.iter().find(|acl| acl.vpc_id() == Some(vpc) && acl.is_default() == Some(true));
    let Some(default) = default.and_then(|acl| acl.network_acl_id()) else {
        let reason = "AWS does not list the VPC's default network ACL, which must replace the stack's ACL";
        return Err(ProviderError::Skip { reason: Code::MissingAddress, message: reason.into() });
    };
    cx.fence.check().await?;
    let replace = cx.aws.ec2().replace_network_acl_association().network_acl_id(default);
    replace.set_association_id(current_association.network_acl_association_id().map(str::to_owned)).send().await.deleted()
}

/// Lists the network ACLs that match the filters.
async fn acls(cx: &Cx<'_>, filters: Vec<Filter>) -> Result<Vec<NetworkAcl>> {
    let call = cx.aws.ec2().describe_network_acls().set_filters(Some(filters));
    Ok(call.into_paginator().items().send().try_collect().await?)
}

/// Deletes one rule of a network ACL.
pub(crate) async fn entry(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (acl, number, egress) = address(r)?;
    cx.aws.ec2().delete_network_acl_entry().network_acl_id(acl).rule_number(number).egress(egress).send().await.deleted()
}

/// ACL, rule number and direction, from the id or from the properties. Ingress and egress have separate numbers, so the
/// direction must be `true` or `false`: a guess could delete another rule.
fn address(r: &Resource) -> Result<(&str, i32, bool)> {
    if let [acl, number, egress, ..] = r.physical_id.split('|').collect::<Vec<_>>().as_slice()
        && !acl.is_empty()
        && let (Ok(number), Ok(egress)) = (number.parse(), egress.to_ascii_lowercase().parse())
    {
        return Ok((acl, number, egress));
    }
    // A masked or unresolved direction would count as inbound, and the inbound rule with this number is another resource.
    optional(r, "Egress")?;
    let egress = match r.properties.get("Egress") {
        None | Some(Value::Null) => Some(false),
        // cdkd records a text as the template has it, and reads it in any case.
        Some(Value::String(text)) => text.to_ascii_lowercase().parse().ok(),
        Some(other) => other.as_bool(),
    };
    match (r.address("NetworkAclId")?, integer(r, "RuleNumber"), egress) {
        (Some(acl), Some(number), Some(egress)) => Ok((acl, number, egress)),
        _ => Err(ProviderError::malformed_id("network ACL id|rule number|egress")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Bench;

    #[test]
    fn an_entry_whose_direction_is_not_recorded_has_no_address() {
        for (egress, expected) in
            [(json!(true), Some(true)), (json!("false"), Some(false)), (json!("***"), None), (json!({"Ref": "Out"}), None)]
        {
            let bench = Bench::new(
                "AWS::EC2::NetworkAclEntry",
                "entry",
                json!({"NetworkAclId": "acl-1", "RuleNumber": 100, "Egress": egress}),
            );
            assert_eq!(address(&bench.resource).ok().map(|(.., egress)| egress), expected, "{egress}");
        }
    }
}
