//! The propagation of a VPN gateway's routes. cdkd's own provider makes up the physical ID. Cloud Control would answer "not found"
//! for it, and the propagation would stay in a route table that stays. So Ebb addresses it by the recorded properties.

use ebb_model::ProvisionedBy;

use super::filter;
use crate::ids::members;
use crate::prelude::*;

/// Says whether the resource is a propagation that Cloud Control does not know.
pub(crate) fn has_made_up_id(r: &Resource) -> bool {
    r.resource_type == "AWS::EC2::VPNGatewayRoutePropagation" && r.provisioned_by == ProvisionedBy::Sdk
}

/// Switches the propagation off in each recorded route table. Returns `None` for one that Cloud Control has created, and deletes.
pub(crate) async fn disable(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if !has_made_up_id(r) {
        return Ok(None);
    }
    let gateway = required(r, "VpnGatewayId")?;
    let mut was_gone = true;
    for table in members(r, "RouteTableIds")? {
        was_gone &=
            !cx.remove(cx.aws.ec2().disable_vgw_route_propagation().gateway_id(gateway).route_table_id(table).send()).await?;
    }
    Ok(Some(Progress::gone(was_gone)))
}

/// Says whether one of the recorded route tables still gets the gateway's routes.
pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let gateway = required(r, "VpnGatewayId")?;
    let ids = Vec::from_iter(members(r, "RouteTableIds")?.into_iter().map(str::to_owned));
    let answer = cx.aws.ec2().describe_route_tables().filters(filter("route-table-id", &ids)).send().await?;
    let mut gateways = answer.route_tables().iter().flat_map(|table| table.propagating_vgws());
    Ok(gateways.any(|found| found.gateway_id() == Some(gateway)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    const DISABLE: &str = "DisableVgwRoutePropagation";

    fn propagation() -> Bench {
        let properties = json!({"VpnGatewayId": "vgw-1", "RouteTableIds": ["rtb-1", "rtb-2"]});
        Bench::new("AWS::EC2::VPNGatewayRoutePropagation", "Routes-1961cfb9326e", properties)
    }

    #[tokio::test]
    async fn a_missing_route_table_does_not_end_the_delete() {
        let script = Script::new().ec2_error(&[DISABLE, "vgw-1", "rtb-1"], "InvalidRouteTableID.NotFound", "no");
        let script = script.on(&[DISABLE, "vgw-1", "rtb-2"], 200, "<DisableVgwRoutePropagationResponse/>");
        assert_eq!(propagation().next(script).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn cloud_control_gets_only_an_id_that_it_has_made_itself() {
        let denied = Script::new().ec2_error(&[DISABLE], "UnauthorizedOperation", "no");
        assert_eq!(propagation().next(denied).await.unwrap_err().reason, Code::Denied);
        let mut bench = propagation();
        bench.resource.provisioned_by = ProvisionedBy::CloudControl;
        assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn it_exists_while_a_route_table_has_its_gateway() {
        for (gateway, expected) in [("vgw-1", true), ("vgw-2", false)] {
            let tables = format!(
                "<DescribeRouteTablesResponse><routeTableSet><item><propagatingVgwSet><item><gatewayId>{gateway}</gatewayId></item>\
                 </propagatingVgwSet></item></routeTableSet></DescribeRouteTablesResponse>"
            );
            let script = Script::new().on(&["DescribeRouteTables", "rtb-1", "rtb-2"], 200, tables);
            assert_eq!(propagation().exists(&script).await, Ok(expected), "{gateway}");
        }
    }
}
