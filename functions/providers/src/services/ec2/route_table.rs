//! Route tables, their routes and their associations with subnets.

use crate::ids::parts;
use crate::prelude::*;

pub(crate) async fn route_table(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_route_table().route_table_id(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("associations", associations(cx, &r.physical_id).await)).into())
}

async fn associations(cx: &Cx<'_>, table: &str) -> Result<Vec<String>> {
    let answer = cx.aws.ec2().describe_route_tables().route_table_ids(table).send().await?;
    let ours = answer.route_tables().iter().filter(|t| t.route_table_id() == Some(table));
    let named = ours.flat_map(|t| t.associations()).map(|a| match (a.main(), a.subnet_id().or(a.gateway_id())) {
        (Some(true), _) => "the VPC, whose main route table it is".to_owned(),
        (_, Some(id)) => format!("{id} (associated)"),
        (_, None) => a.route_table_association_id().unwrap_or("an association").to_owned(),
    });
    Ok(named.collect())
}

pub(crate) async fn current_route(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let (table, destination) = address(r)?;
    let answer = cx.aws.ec2().describe_route_tables().route_table_ids(table).send().await?;
    let ours = answer.route_tables().iter().filter(|t| t.route_table_id() == Some(table)).flat_map(|t| t.routes());
    let leads_there = |route: &&aws_sdk_ec2::types::Route| {
        let destinations =
            [route.destination_cidr_block(), route.destination_ipv6_cidr_block(), route.destination_prefix_list_id()];
        destinations.contains(&Some(destination))
    };
    Ok(Current::setting(ours.filter(leads_there).map(|route| {
        json!({
            "CarrierGatewayId": route.carrier_gateway_id(),
            "CoreNetworkArn": route.core_network_arn(),
            "EgressOnlyInternetGatewayId": route.egress_only_internet_gateway_id(),
            "GatewayId": route.gateway_id(),
            "InstanceId": route.instance_id(),
            "LocalGatewayId": route.local_gateway_id(),
            "NatGatewayId": route.nat_gateway_id(),
            "NetworkInterfaceId": route.network_interface_id(),
            "TransitGatewayId": route.transit_gateway_id(),
            // AWS returns an endpoint as a gateway.
            "VpcEndpointId": route.gateway_id(),
            "VpcPeeringConnectionId": route.vpc_peering_connection_id(),
        })
    })))
}

/// The call must contain exactly one destination. Its form tells which parameter is needed.
pub(crate) async fn route(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (table, destination) = address(r)?;
    let delete = cx.aws.ec2().delete_route().route_table_id(table);
    let delete = if destination.contains(':') {
        delete.destination_ipv6_cidr_block(destination)
    } else if destination.starts_with("pl-") {
        delete.destination_prefix_list_id(destination)
    } else {
        delete.destination_cidr_block(destination)
    };
    delete.send().await.deleted()
}

fn address(r: &Resource) -> Result<(&str, &str)> {
    if let Some([table, destination]) = parts(&r.physical_id) {
        return Ok((table, destination));
    }
    let mut destination = None;
    for property in ["DestinationCidrBlock", "DestinationIpv6CidrBlock", "DestinationPrefixListId"] {
        destination = destination.or(r.address(property)?);
    }
    match (r.address("RouteTableId")?, destination) {
        (Some(table), Some(destination)) => Ok((table, destination)),
        _ => Err(ProviderError::unreadable_id("route table id|destination")),
    }
}

/// Every replacement gives the association a new id. For an old id, AWS answers "not found" although the table still has the
/// subnet. Then the message of the table's delete names the subnet.
pub(crate) async fn association(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.ec2().disassociate_route_table().association_id(&r.physical_id).send().await.deleted()
}
