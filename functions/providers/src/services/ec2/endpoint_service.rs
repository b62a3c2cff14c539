//! Endpoint services. AWS deletes one only after its available and pending connections are rejected (API reference,
//! DeleteVpcEndpointServiceConfigurations). A rejected endpoint stays in its account.

use aws_sdk_ec2::types::Filter;

use crate::prelude::*;
use crate::unrecorded;

/// Returns the available and pending connections of an endpoint service, as blockers that Ebb can reject.
pub(crate) async fn connections<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let service = physical_id(r, "an endpoint service's id")?;
    let list =
        cx.aws.ec2().describe_vpc_endpoint_connections().filters(Filter::builder().name("service-id").values(service).build());
    let mut found = Vec::new();
    for connection in list.into_paginator().items().send().try_collect().await? {
        // AWS writes the states in another case than its model does.
        let state = connection.vpc_endpoint_state().map(|state| state.as_str());
        let holds =
            connection.service_id() == Some(service) && (is_same(state, "available") || is_same(state, "pendingAcceptance"));
        if !holds {
            continue;
        }
        let Some(endpoint) = connection.vpc_endpoint_id else { continue };
        let owner = connection.vpc_endpoint_owner.unwrap_or_default();
        let blocker =
            FoundBlocker::new(unrecorded::added(cx).await?, format!("the connection of {endpoint} in the account {owner}"));
        let blocker = if owner == cx.run.account { blocker.resource("AWS::EC2::VPCEndpoint", &endpoint) } else { blocker };
        found.push(blocker.removed_by(reject(service, endpoint, cx)));
    }
    Ok(found)
}

/// Rejects the connection of an endpoint to the service. A missing one is no error.
async fn reject(service: &str, endpoint: String, cx: &Cx<'_>) -> Result<()> {
    let answer = cx.aws.ec2().reject_vpc_endpoint_connections().service_id(service).vpc_endpoint_ids(endpoint).send().await?;
    match answer.unsuccessful().iter().find_map(|item| item.error()) {
        Some(error) if !error.code().is_some_and(|code| code.ends_with(".NotFound")) => {
            Err(CallError::inside(error.code().unwrap_or_default(), error.message().unwrap_or_default()).into())
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Course;

    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    fn connected() -> Script {
        let items = [
            ("vpce-svc-1", "vpce-own", "123456789012", "available"),
            ("vpce-svc-1", "vpce-customer", "210987654321", "pendingAcceptance"),
            ("vpce-svc-1", "vpce-rejected", "210987654321", "rejected"),
            ("vpce-svc-2", "vpce-elsewhere", "210987654321", "available"),
        ];
        let items = items.map(|(service, id, owner, state)| {
            format!(
                "<item><serviceId>{service}</serviceId><vpcEndpointId>{id}</vpcEndpointId><vpcEndpointOwner>{owner}</vpcEndpointOwner>\
                 <vpcEndpointState>{state}</vpcEndpointState></item>"
            )
        });
        let body = format!("<vpcEndpointConnectionSet>{}</vpcEndpointConnectionSet>", items.concat());
        let body = format!("<DescribeVpcEndpointConnectionsResponse>{body}</DescribeVpcEndpointConnectionsResponse>");
        Script::new().on(&["DescribeVpcEndpointConnections", "vpce-svc-1"], 200, body)
    }

    #[tokio::test]
    async fn only_delete_data_rejects_a_connection_and_never_one_of_another_stack() {
        let mut bench = Bench::new("AWS::EC2::VPCEndpointService", "vpce-svc-1", json!({}));
        bench.inventory.other_stack_ids.push("vpce-own".into());
        bench.run.options.delete_data = true;
        assert_eq!(bench.next(connected()).await.unwrap_err().reason, Code::NotEmpty);

        bench.inventory.add("AWS::EC2::VPCEndpoint", "vpce-own", Course::Goes);
        let script = connected().on(
            &["RejectVpcEndpointConnections", "VpcEndpointId.1=vpce-customer"],
            200,
            "<RejectVpcEndpointConnectionsResponse/>",
        );
        assert_eq!(
            in_progress(bench.next(script).await).1,
            "removing the connection of vpce-customer in the account 210987654321"
        );

        bench.run.options.delete_data = false;
        assert!(matches!(bench.preflight(&connected()).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
    }
}
