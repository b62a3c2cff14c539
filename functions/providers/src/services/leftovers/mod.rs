//! What Ebb asks AWS before it deletes a leftover. An import changes neither the age nor the unique ID, so a comparison with
//! its entry cannot show that it is in use again.

pub(crate) mod cloudformation;
#[cfg(feature = "all-services")]
pub(crate) mod copies;
mod log_owner;
#[cfg(test)]
mod owner_tests;
pub(crate) mod sharing;
#[cfg(test)]
mod tests;
pub(crate) mod volume_snapshot;

use ebb_catalog::copies::VOLUME;
use ebb_model::cdkd::state::Origin;
use ebb_model::provider::standing::{Standing, Tags};
use ebb_model::text;

use super::tags::{self, tag};
use crate::prelude::*;

/// Says whether the resource comes from a list of leftovers.
pub(crate) fn is_leftover(r: &Resource) -> bool {
    r.remnant.as_ref().is_some_and(|remnant| remnant.origin == Origin::Leftover)
}

/// Reads whether a leftover is in use again: CloudFormation has it, something writes to it, or it is shared with another account.
/// If not, it also reads its tags, and the replicas of a table.
pub(crate) async fn standing(r: &Resource, cx: &Cx<'_>) -> Result<Standing> {
    match r.resource_type.as_str() {
        VOLUME => return volume_snapshot::standing(r, cx).await,
        #[cfg(feature = "all-services")]
        name if ebb_catalog::copies::is_copy(name) => return copies::standing(r, cx).await,
        _ => {}
    }
    let in_cloudformation = cloudformation::owner(r, cx).await.map_err(ProviderError::about_another_resource)?;
    if in_cloudformation.claim.is_some() {
        return Ok(in_cloudformation);
    }
    let claim = match r.resource_type.as_str() {
        "AWS::Logs::LogGroup" => log_owner::existing(r, cx).await?,
        // Without its row, no entry of that setting holds the role.
        #[cfg(feature = "all-services")]
        "AWS::IAM::Role" if !r.properties.contains_key("AssumeRolePolicyDocument") => {
            let is_in_force = super::api_gateway::account::names_role(unmasked_id(r)?, cx).await?;
            is_in_force.then(|| "API Gateway writes the logs of this region with it".to_owned())
        }
        // Such a run compares the accounts with those of the template.
        _ if cx.run.options.made_within.is_some() => None,
        _ => shared_with(&sharing::other_accounts(r, cx).await?),
    };
    let tags = if claim.is_some() { Tags::new() } else { tags::read(r, cx).await? };
    let is_free_table = claim.is_none() && r.resource_type == "AWS::DynamoDB::Table";
    let unlisted_copies = if is_free_table { super::dynamodb::replicas(r, cx).await? } else { None };
    Ok(Standing { claim, unlisted_copies, tags, ..in_cloudformation })
}

/// Returns the claim that a resource is shared with these accounts, or `None` if there are none.
fn shared_with(accounts: &[String]) -> Option<String> {
    (!accounts.is_empty()).then(|| format!("it is shared with {}", text::first(accounts, 3, ", ")))
}

/// Reads which key an alias names, and fails if the alias does not exist.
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

/// Returns the type's error for a missing resource, for a list without the snapshot that the call has named.
fn missing(cx: &Cx<'_>) -> ProviderError {
    CallError::inside(cx.known.gone.first().copied().unwrap_or_default(), "AWS does not list it").into()
}
