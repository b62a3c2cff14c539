//! Route tables, their routes and their associations with subnets.

use aws_sdk_ec2::types::RouteTableAssociation;

use super::filter;
use crate::blockers;
use crate::blockers::holders::{class_of_existing, deletes_one_naming, departs, holder};
use crate::blockers::shared_reads::Batch;
use crate::ids::parts;
use crate::prelude::*;

/// Deletes a route table. If it is in use, the error names its associations.
pub(crate) async fn route_table(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_route_table().route_table_id(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The subnets and gateways that have the table, and the VPC if it is the main one.
pub(crate) async fn associations<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let batch = Batch::with(&r.physical_id, "rtb-", Batch::EC2, cx).await?;
    let call = cx.aws.ec2().describe_route_tables().filters(filter("route-table-id", &batch.ids));
    let all = batch.read("route tables", async { Ok(call.send().await?.route_tables.unwrap_or_default()) }).await?;
    let mut found = Vec::new();
    let Some(table) = all.iter().find(|table| table.route_table_id() == Some(&r.physical_id)) else { return Ok(found) };
    for association in table.associations() {
        let name = match (association.main(), association.subnet_id().or(association.gateway_id())) {
            (Some(true), _) => "the VPC, whose main route table it is".to_owned(),
            (_, Some(id)) => format!("{id} (associated)"),
            (_, None) => association.route_table_association_id().unwrap_or("an association").to_owned(),
        };
        found.push(holder(name, class_of(association, cx), cx).await?);
    }
    Ok(found)
}

/// Returns the class of an association of a route table, by whether the run deletes it, its subnet or its gateway's attachment.
async fn class_of(association: &RouteTableAssociation, cx: &Cx<'_>) -> Result<Class> {
    if let Some(subnet) = association.subnet_id()
        && departs("AWS::EC2::Subnet", subnet, cx).await?
    {
        return Ok(Class::Own);
    }
    if let Some(gateway) = association.gateway_id() {
        // AWS also ends the association when the gateway is detached or deleted.
        let types = ["AWS::EC2::GatewayRouteTableAssociation", "AWS::EC2::VPCGatewayAttachment"];
        return Ok(deletes_one_naming(&types, gateway, cx).await?.class());
    }
    let state = association.association_state().and_then(|state| state.state());
    let is_ending = state.is_some_and(|state| !matches!(state.as_str(), "associated" | "associating"));
    let id = association.route_table_association_id().unwrap_or_default();
    class_of_existing("AWS::EC2::SubnetRouteTableAssociation", id, is_ending, cx).await
}

/// Reads the targets of the routes to the recorded destination, for the comparison with the record.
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

/// Deletes a route. The call must contain exactly one destination. Its form tells which parameter is needed.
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

/// Returns the route's table and destination, from its id or else from its properties.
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

/// Removes the association of a subnet with a route table, by its recorded id.
/// Every replacement gives the association a new id. For an old id, AWS answers "not found" although the table still has the
/// subnet. Then the message of the table's delete names the subnet.
pub(crate) async fn association(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.ec2().disassociate_route_table().association_id(&r.physical_id).send().await.deleted()
}
