//! What Ebb asks AWS before it deletes a leftover. An import changes neither the age nor the unique ID, so a comparison with
//! its entry cannot show that it is in use again.

#[cfg(feature = "all-services")]
pub(crate) mod copies;
mod log_owner;
#[cfg(test)]
mod owner_tests;
mod sharing;
#[cfg(test)]
mod tests;
pub(crate) mod volume_snapshot;

use aws_sdk_cloudformation::operation::describe_stack_resources::builders::DescribeStackResourcesFluentBuilder;
use aws_sdk_cloudformation::types::{ResourceStatus, StackResource};
use ebb_core::base::text;
use ebb_core::cdkd::id_case::folded;
use ebb_core::cdkd::state::Origin;
use ebb_core::ports::standing::{Standing, Tags};
use ebb_core::record::cloudformation_id::{fingerprint, other_id};
use ebb_core::record::leftovers::is_whole_address;
use ebb_types::copies::VOLUME;

use super::tags::{self, tag};
use crate::prelude::*;

/// The most resources of a stack in an answer of `DescribeStackResources`.
const MOST_DESCRIBED: usize = 100;

pub(crate) fn is_leftover(r: &Resource) -> bool {
    r.remnant.as_ref().is_some_and(|remnant| remnant.origin == Origin::Leftover)
}

pub(crate) async fn standing(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
    match r.resource_type.as_str() {
        VOLUME => return volume_snapshot::standing(r, cx).await,
        #[cfg(feature = "all-services")]
        name if ebb_types::copies::is_copy(name) => return copies::standing(r, cx).await,
        _ => {}
    }
    let of_stack = in_cloudformation(r, cx).await.map_err(ProviderError::of_another_resource)?;
    if of_stack.claim.is_some() {
        return Ok(of_stack);
    }
    let claim = match r.resource_type.as_str() {
        "AWS::Logs::LogGroup" => log_owner::existing(r, cx).await?,
        _ => shared_with(&sharing::other_accounts(r, cx).await?),
    };
    let tags = if claim.is_some() { Tags::new() } else { tags::of(r, cx).await? };
    let is_free_table = claim.is_none() && r.resource_type == "AWS::DynamoDB::Table";
    let unlisted_copies = if is_free_table { super::dynamodb::replicas(r, cx).await? } else { None };
    Ok(Standing { claim, unlisted_copies, tags, ..of_stack })
}

fn shared_with(accounts: &[String]) -> Option<String> {
    (!accounts.is_empty()).then(|| format!("it is shared with {}", text::first(accounts, 3, ", ")))
}

/// `cdk import` and `cdkd export` give a resource to CloudFormation. The answer has the first 100 resources of the stack, also of
/// a deleted one: https://docs.aws.amazon.com/sdk-for-python/v4/reference/clients/cloudformation/operations/describe_stack_resources/
pub(crate) async fn in_cloudformation(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
    let id = unmasked_id(r)?;
    let mut ids = Vec::from_iter(other_id(&r.resource_type, id, &r.attributes, cx.run));
    // CloudFormation may have the ID as the service stores it.
    ids.extend([id.to_owned(), folded(&r.resource_type, id).to_string()]);
    ids.dedup();
    let mut standing = Standing::default();
    for id in &ids {
        let found = stack_with(r, id, cx).await?;
        standing = Standing { let_go_at: found.let_go_at.max(standing.let_go_at), ..found };
        if standing.claim.is_some() {
            break;
        }
    }
    Ok(standing)
}

async fn described(request: DescribeStackResourcesFluentBuilder) -> Result<Vec<StackResource>> {
    match request.send().await {
        Ok(found) => Ok(found.stack_resources.unwrap_or_default()),
        Err(error) => {
            let error = CallError::from(error);
            let has_none = error.is(&["ValidationError"]) && error.message.contains("does not exist");
            if has_none { Ok(Vec::new()) } else { Err(error.into()) }
        }
    }
}

async fn stack_with(r: &Resource, id: &str, cx: &Cx<'_>) -> Result<Standing> {
    let request = cx.aws.cloudformation().describe_stack_resources();
    let mut resources = described(request.clone().physical_resource_id(id)).await?;
    let has_id = |found: &&StackResource| found.physical_resource_id() == Some(id);
    let is_it = |found: &&StackResource| has_id(found) && is_same_resource(r, found);
    // cdkd and CloudFormation deploy the same template, so the logical ID finds what the answer had no room for.
    let is_stack_cut_off = resources.len() >= MOST_DESCRIBED;
    let is_cut_off = is_stack_cut_off && !resources.iter().any(|found| is_it(&found));
    if is_cut_off && r.logical_id.chars().all(|c| c.is_ascii_alphanumeric()) {
        let by_name = request.set_stack_name(resources[0].stack_id.clone()).logical_resource_id(&r.logical_id);
        resources.extend(described(by_name).await?);
    }
    // Several resources of a stack can have one ID, as a secret and its attachment do.
    let own = resources.iter().find(is_it).or_else(|| resources.iter().find(has_id));
    let status = own.and_then(|own| own.resource_status());
    let has_let_go = matches!(status, Some(ResourceStatus::DeleteComplete | ResourceStatus::DeleteSkipped));
    let stack = resources.first().filter(|_| !has_let_go).map(|any| any.stack_name().unwrap_or("without a name"));
    let retained = own.filter(|own| status == Some(&ResourceStatus::DeleteSkipped) && is_same_resource(r, own));
    let mut of_same_stack = Vec::new();
    for found in resources.iter().filter(|found| is_settled(found)) {
        if let (Some(name), Some(logical_id), Some(id)) =
            (found.resource_type(), found.logical_resource_id(), found.physical_resource_id())
        {
            of_same_stack.push(fingerprint(name, logical_id, id));
        }
    }
    Ok(Standing {
        of_same_stack,
        is_stack_cut_off,
        claim: stack.map(|stack| format!("the CloudFormation stack {stack} has it")),
        is_in_cloudformation: own.is_some_and(|own| is_settled(own) && is_same_resource(r, own)),
        let_go_at: retained.and_then(StackResource::timestamp).and_then(millis),
        ..Standing::default()
    })
}

/// A resource that CloudFormation is creating, importing or deleting may still drop out of the stack.
fn is_settled(found: &StackResource) -> bool {
    use ResourceStatus::{
        CreateComplete, ImportComplete, UpdateComplete, UpdateFailed, UpdateInProgress, UpdateRollbackComplete,
        UpdateRollbackFailed, UpdateRollbackInProgress,
    };
    matches!(
        found.resource_status(),
        Some(
            CreateComplete
                | ImportComplete
                | UpdateComplete
                | UpdateFailed
                | UpdateInProgress
                | UpdateRollbackComplete
                | UpdateRollbackFailed
                | UpdateRollbackInProgress
        )
    )
}

/// CloudFormation looks an ID up without its type, so a queue and a table with one name find the same stack.
fn is_same_resource(r: &Resource, found: &StackResource) -> bool {
    let is_same_type = found.resource_type().is_some_and(|name| usual_name(name) == usual_name(&r.resource_type));
    is_same_type && is_whole_address(&r.resource_type)
}

/// `Table` and `GlobalTable` name one thing.
fn usual_name(resource_type: &str) -> &str {
    ebb_types::find(resource_type).same_as.unwrap_or(resource_type)
}

/// An alias has no ID of its own. The key that it names shows whether it is still the same one.
pub(crate) async fn current_alias(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let name = Arn::parse(&r.physical_id).map_or(&*r.physical_id, |arn| arn.resource).trim_start_matches("alias/");
    let mut aliases = cx.aws.kms().list_aliases().into_paginator().items().send();
    while let Some(alias) = aliases.try_next().await? {
        if alias.alias_name().and_then(|found| found.strip_prefix("alias/")) == Some(name) {
            return Ok(Current::unique(None, "TargetKeyId", alias.target_key_id().unwrap_or_default()));
        }
    }
    Err(CallError::inside("NotFoundException", "the account has no alias with this name").into())
}

/// For a list without the snapshot that the call has named.
fn missing(cx: &Cx<'_>) -> ProviderError {
    CallError::inside(cx.known.gone.first().copied().unwrap_or_default(), "AWS does not list it").into()
}
