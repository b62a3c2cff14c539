//! Reads of what is in a VPC.

use aws_sdk_ec2::types::{SecurityGroup, VpcEndpoint};

use super::{endpoint, filter};
use crate::prelude::*;

/// Lists the endpoints of a VPC, apart from deleted ones.
pub(super) async fn endpoints_in(cx: &Cx<'_>, vpc: &str) -> Result<Vec<VpcEndpoint>> {
    let call = cx.aws.ec2().describe_vpc_endpoints().filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await?;
    Ok(found.into_iter().filter(|e| e.vpc_id() == Some(vpc) && endpoint::state(e) != "deleted").collect())
}

/// Lists the security groups of a VPC, apart from the default one.
pub(super) async fn groups_in(cx: &Cx<'_>, vpc: &str) -> Result<Vec<SecurityGroup>> {
    let call = cx.aws.ec2().describe_security_groups().filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await?;
    Ok(found.into_iter().filter(|g| g.vpc_id() == Some(vpc) && g.group_name() != Some("default")).collect())
}
