//! Lambda does not delete the event source mappings of a function with it, and they feed the next function of that name:
//! <https://github.com/hashicorp/terraform/issues/4089>

use ebb_model::provider::blockers::Identity;

use super::FunctionName;
use crate::prelude::*;

const MAPPING: &str = "AWS::Lambda::EventSourceMapping";

/// Returns the mappings that name the function, except those that Lambda is deleting or that another stack records.
pub(crate) async fn left_behind<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?.function;
    let call = cx.aws.lambda().list_event_source_mappings().function_name(name);
    let mappings = call.into_paginator().items().send().try_collect().await?;
    let mut found = Vec::new();
    for id in mappings.iter().filter(|mapping| mapping.state() != Some("Deleting")).filter_map(|mapping| mapping.uuid()) {
        if cx.inventory.other_stack(&Identity { resource_type: MAPPING.into(), physical_id: id.into() }).await?.is_none() {
            found.push(FoundBlocker::left_behind("the event source mapping", MAPPING, id));
        }
    }
    Ok(found)
}
