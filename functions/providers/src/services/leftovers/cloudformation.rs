//! Asks CloudFormation whether one of its stacks owns a resource, and what else that stack owns.

use aws_sdk_cloudformation::operation::describe_stack_resources::builders::DescribeStackResourcesFluentBuilder;
use aws_sdk_cloudformation::types::{ResourceStatus, StackResource};
use ebb_model::cdkd::cloudformation_id::{fingerprint, is_whole_address, other_id};
use ebb_model::cdkd::id_case::folded;
use ebb_model::provider::standing::Standing;

use crate::prelude::*;

/// The most resources of a stack in an answer of `DescribeStackResources`.
const MOST_DESCRIBED: usize = 100;
/// Each stack of a tree takes one call, and CloudFormation throttles these calls.
const MOST_STACKS: usize = 20;
const NESTED_STACK: &str = "AWS::CloudFormation::Stack";

/// Asks whether a stack of CloudFormation has the resource, under each ID that it may have there. `cdk import` and `cdkd export`
/// give a resource to CloudFormation. The answer has the first 100 resources of the stack, also of a deleted one:
/// https://docs.aws.amazon.com/sdk-for-python/v4/reference/clients/cloudformation/operations/describe_stack_resources/
pub(crate) async fn owner(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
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

/// The name of the stack that has a resource of this type and ID, for a type whose resources get no tags.
#[cfg(feature = "all-services")]
pub(crate) async fn stack_name(resource_type: &str, id: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let resources = described(cx.aws.cloudformation().describe_stack_resources().physical_resource_id(id)).await?;
    let own =
        resources.iter().find(|found| found.physical_resource_id() == Some(id) && found.resource_type() == Some(resource_type));
    let has_it = own.map_or(resources.len() >= MOST_DESCRIBED, |own| !has_let_go(own));
    Ok(if has_it { resources[0].stack_name.clone() } else { None })
}

/// Sends the request and returns its resources, or none if CloudFormation says that no such stack exists.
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

/// Reads which stack of CloudFormation has a resource with this ID, whether it still claims `r`, and what else it has.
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
    let has_let_go = own.is_some_and(has_let_go);
    let stack = if has_let_go { None } else { resources.first().map(|any| any.stack_name().unwrap_or("without a name")) };
    let retained = own.filter(|own| status == Some(&ResourceStatus::DeleteSkipped) && is_same_resource(r, own));
    Ok(Standing {
        stack_fingerprints: fingerprints(&resources),
        stack_id: resources.first().and_then(|any| any.stack_id.clone()),
        is_stack_cut_off,
        claim: stack.map(claim_of),
        is_in_cloudformation: own.is_some_and(|own| is_settled(own) && is_same_resource(r, own)),
        is_changing: own.is_some_and(|own| !is_settled(own) && !has_let_go && is_same_resource(r, own)),
        let_go_at: retained.and_then(StackResource::timestamp).and_then(instant),
        ..Standing::default()
    })
}

/// Reads the resources of all stacks in the tree of `stack_id`, from its root and for at most 20 stacks.
/// A nested stack has the ID of the outermost one in `RootId`, and its own ID is the physical ID of a resource of its parent:
/// https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_Stack.html
pub(crate) async fn tree(stack_id: &str, cx: &Cx<'_>) -> Result<Standing> {
    let client = cx.aws.cloudformation();
    let found = client.describe_stacks().stack_name(stack_id).send().await?;
    let root = found.stacks().first().and_then(|stack| stack.root_id()).unwrap_or(stack_id);
    let mut unread = vec![root.to_owned()];
    let mut tree = Standing::default();
    for _ in 0..MOST_STACKS {
        let Some(stack) = unread.pop() else { break };
        // What the other stacks of the tree own can still refuse the run.
        let resources = described(client.describe_stack_resources().stack_name(stack)).await.unwrap_or_default();
        if tree.claim.is_none() {
            tree.claim = resources.first().and_then(StackResource::stack_name).map(claim_of);
        }
        tree.is_stack_cut_off |= resources.is_empty() || resources.len() >= MOST_DESCRIBED;
        tree.stack_fingerprints.extend(fingerprints(&resources));
        for nested in resources.iter().filter(|found| found.resource_type() == Some(NESTED_STACK) && !has_let_go(found)) {
            unread.extend(nested.physical_resource_id.clone());
        }
    }
    tree.is_stack_cut_off |= !unread.is_empty();
    Ok(tree)
}

/// Says whether CloudFormation has deleted the resource, or has retained it in a delete.
fn has_let_go(found: &StackResource) -> bool {
    matches!(found.resource_status(), Some(ResourceStatus::DeleteComplete | ResourceStatus::DeleteSkipped))
}

/// Returns the words that tell people that this stack of CloudFormation has the resource.
fn claim_of(stack: &str) -> String {
    format!("the CloudFormation stack {stack} has it")
}

/// Returns a fingerprint of the type, the logical ID and the physical ID of each resource that is settled in its stack.
fn fingerprints(resources: &[StackResource]) -> Vec<String> {
    let mut all = Vec::new();
    for found in resources.iter().filter(|found| is_settled(found)) {
        if let (Some(name), Some(logical_id), Some(id)) =
            (found.resource_type(), found.logical_resource_id(), found.physical_resource_id())
        {
            all.push(fingerprint(name, logical_id, id));
        }
    }
    all
}

/// Says whether the resource is firmly in its stack: it was created or imported, and at most updated since.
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

/// Says whether a resource that CloudFormation has found by the ID is `r`: it has the same type, and an ID alone identifies one.
/// CloudFormation looks an ID up without its type, so a queue and a table with one name find the same stack.
fn is_same_resource(r: &Resource, found: &StackResource) -> bool {
    let is_same_type = found.resource_type().is_some_and(|name| usual_name(name) == usual_name(&r.resource_type));
    is_same_type && is_whole_address(&r.resource_type)
}

/// Returns the one name by which Ebb compares a type that has two. `Table` and `GlobalTable` name one thing.
fn usual_name(resource_type: &str) -> &str {
    ebb_catalog::find(resource_type).same_as.unwrap_or(resource_type)
}
