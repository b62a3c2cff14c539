//! Standalone rules of security groups. Two rules of a group may have the same ports and recorded ids, and differ only in
//! their source or destination. Ebb revokes a rule by its own id if it is known, otherwise exactly as it was recorded.

use aws_sdk_ec2::types::{IpPermission, IpRange, Ipv6Range, PrefixListId, UserIdGroupPair};

use crate::prelude::*;

/// Revokes an inbound rule. In a default VPC, a missing rule is no error: the answer lists it as unknown.
pub(crate) async fn ingress(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let rule = Rule::from_resource(r, "Source")?;
    let revoke = cx.aws.ec2().revoke_security_group_ingress().group_id(rule.group);
    let answer = revoke.set_security_group_rule_ids(rule.id).set_ip_permissions(rule.permission).send().await?;
    Ok(Progress::gone(!answer.unknown_ip_permissions().is_empty()))
}

/// Revokes an outbound rule. One that the answer lists as unknown counts as already gone.
pub(crate) async fn egress(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let rule = Rule::from_resource(r, "Destination")?;
    let revoke = cx.aws.ec2().revoke_security_group_egress().group_id(rule.group);
    let answer = revoke.set_security_group_rule_ids(rule.id).set_ip_permissions(rule.permission).send().await?;
    Ok(Progress::gone(!answer.unknown_ip_permissions().is_empty()))
}

/// A rule of a group. The call gets its id, or else its permission.
struct Rule<'r> {
    group: &'r str,
    id: Option<Vec<String>>,
    permission: Option<Vec<IpPermission>>,
}

#[derive(Default)]
struct Segments<'r> {
    protocol: Option<&'r str>,
    from: Option<i32>,
    to: Option<i32>,
}

impl<'r> Rule<'r> {
    /// Reads the rule's group, and its id or else its permission, from the record.
    /// `peer` begins the names of the properties with the rule's source or destination.
    fn from_resource(r: &'r Resource, peer: &str) -> Result<Self> {
        let (group, segments) = match r.physical_id.split('|').collect::<Vec<_>>().as_slice() {
            [id] if id.starts_with("sgr-") => (required(r, "GroupId")?, Segments::default()),
            [group, protocol, from, to] if !group.is_empty() && !protocol.is_empty() => {
                (*group, Segments { protocol: Some(protocol), from: port(from)?, to: port(to)? })
            }
            _ => return Err(ProviderError::unreadable_id("group id|protocol|from port|to port, or a rule id")),
        };
        let attribute = r.attributes.get("Id").and_then(Value::as_str);
        let id = [Some(r.physical_id.as_str()), attribute].into_iter().flatten().find(|id| id.starts_with("sgr-"));
        let permission = if id.is_none() { Some(vec![permission(r, peer, &segments)?]) } else { None };
        Ok(Rule { group, id: id.map(|id| vec![id.to_owned()]), permission })
    }
}

/// A port in the id; `-1` means none.
fn port(segment: &str) -> Result<Option<i32>> {
    match segment.parse() {
        Ok(-1) => Ok(None),
        Ok(port) => Ok(Some(port)),
        Err(_) => Err(ProviderError::unreadable_id("group id|protocol|from port|to port")),
    }
}

/// The rule as it was created. Protocol and ports may come from the id. The source or destination is only in the properties;
/// without it, Ebb revokes nothing.
fn permission(r: &Resource, peer: &str, segments: &Segments<'_>) -> Result<IpPermission> {
    let protocol = match r.properties.get("IpProtocol") {
        Some(Value::String(protocol)) if !protocol.is_empty() && !is_masked(protocol) => protocol.clone(),
        Some(Value::Number(protocol)) => protocol.to_string(),
        _ => segments.protocol.ok_or_else(|| ProviderError::missing("IpProtocol"))?.to_owned(),
    };
    let ports = |property: &str, recorded: Option<i32>| match r.properties.get(property) {
        Some(Value::Number(port)) => port.as_i64().and_then(|p| i32::try_from(p).ok()),
        Some(Value::String(port)) if !is_masked(port) => port.parse().ok(),
        _ => recorded,
    };
    let (from, to) =
        if protocol == "-1" { (None, None) } else { (ports("FromPort", segments.from), ports("ToPort", segments.to)) };

    let peer_property = |name: &str| r.address(&format!("{peer}{name}"));
    let cidr = r.address("CidrIp")?.map(|cidr| IpRange::builder().cidr_ip(cidr).build());
    let cidr6 = r.address("CidrIpv6")?.map(|cidr| Ipv6Range::builder().cidr_ipv6(cidr).build());
    let list = peer_property("PrefixListId")?.map(|list| PrefixListId::builder().prefix_list_id(list).build());
    let owner = peer_property("SecurityGroupOwnerId")?.map(str::to_owned);
    let group = match (peer_property("SecurityGroupId")?, peer_property("SecurityGroupName")?) {
        (Some(id), _) => Some(UserIdGroupPair::builder().group_id(id).set_user_id(owner).build()),
        (None, Some(name)) => Some(UserIdGroupPair::builder().group_name(name).set_user_id(owner).build()),
        (None, None) => None,
    };
    if cidr.is_none() && cidr6.is_none() && list.is_none() && group.is_none() {
        return Err(ProviderError::missing("source or destination of the rule"));
    }
    Ok(IpPermission::builder()
        .ip_protocol(protocol)
        .set_from_port(from)
        .set_to_port(to)
        .set_ip_ranges(cidr.map(|c| vec![c]))
        .set_ipv6_ranges(cidr6.map(|c| vec![c]))
        .set_prefix_list_ids(list.map(|l| vec![l]))
        .set_user_id_group_pairs(group.map(|g| vec![g]))
        .build())
}
