//! Reads whether AWS has a snapshot or a backup of a resource, also one that Ebb has not made. Such a copy needs the resource's
//! key, which can be in another stack or region.

use aws_sdk_ec2::types::Filter;
use ebb_model::Instant;

use super::listings;
use super::listings::ListedItem;
use crate::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Counted {
    /// Also the copies of another resource with the same name, which may have been restored from this one.
    All,
    /// Only its own, as far as AWS tells, and only those that its delete leaves.
    Lasting,
}

/// A copy that names the resource.
pub(super) struct FoundCopy {
    /// The key that it reports, if it may be of an earlier resource with that name.
    pub(super) key: Option<String>,
    pub(super) created_at: Option<Instant>,
}

/// Whether two ARNs show that a copy does not need the key that its source has. An ID or an alias proves nothing.
pub(super) fn are_other_keys(one: Option<&str>, other: Option<&str>) -> bool {
    one.zip(other).is_some_and(|(one, other)| one.contains(":key/") && other.contains(":key/") && one != other)
}

/// Says whether AWS has a snapshot, a backup or an image of the resource that `counted` includes.
pub(crate) async fn exist(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => super::dynamodb::backups::exist(r, counted, cx).await,
        "AWS::EC2::Instance" => has_image(unmasked_id(r)?, cx).await,
        _ => are_listed(r, counted, cx).await,
    }
}

/// Says whether the account owns an image of the instance, even a disabled one.
async fn has_image(instance: &str, cx: &Cx<'_>) -> Result<bool> {
    let instance_filter = Filter::builder().name("source-instance-id").values(instance).build();
    let call = cx.aws.ec2().describe_images().owners("self").include_disabled(true).filters(instance_filter);
    Ok(call.into_paginator().items().send().try_next().await?.is_some())
}

/// Says whether the service's lists or AWS Backup have a copy that may need the resource's key.
/// It is `true` for a type for which Ebb has no list of copies.
async fn are_listed(r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    unmasked_id(r)?;
    let lists = listings::read(|list| list.copies_of.contains(&r.resource_type.as_str()), cx).await?;
    let mut copies = Vec::new();
    for (_, listing) in &lists {
        for copy in listing.items.iter().filter(|copy| is_copy_of(copy, r, counted)) {
            let is_certain = r.unique_id().is_some() && copy.source_id.is_some();
            let key = if is_certain { None } else { copy.key.clone() };
            copies.push(FoundCopy { key, created_at: None });
        }
    }
    if lists.is_empty() || may_need_its_key(&copies, r, counted, cx).await? {
        return Ok(true);
    }
    if let Some(error) = lists.iter().find_map(|(_, listing)| listing.error.clone()) {
        return Err(error);
    }
    may_need_its_key(&recovery_points(r, cx).await?, r, counted, cx).await
}

/// Says whether a listed copy is one of `r` that `counted` includes.
/// A database can be renamed, and its copies then have another name but the same unique ID. One that names no source counts.
fn is_copy_of(copy: &ListedItem, r: &Resource, counted: Counted) -> bool {
    match r.unique_id().zip(copy.source_id.as_deref()) {
        _ if copy.is_automatic && counted == Counted::Lasting => false,
        Some((own, source_id)) if own == source_id || counted == Counted::Lasting => own == source_id,
        _ => copy.source.as_deref().is_none_or(|source| has_name(r, source)),
    }
}

/// Says whether `name` is that of the resource, in any case. A state can have the ARN in place of the name.
fn has_name(r: &Resource, name: &str) -> bool {
    let short = r.physical_id.rsplit(':').next().unwrap_or_default();
    name.eq_ignore_ascii_case(&r.physical_id) || name.eq_ignore_ascii_case(short)
}

/// Says whether there is a copy for which Ebb cannot prove that it has another key than the resource.
/// Each life of a preview can have a database with the same name and a new key. Only Redshift can change the key of one.
async fn may_need_its_key(copies: &[FoundCopy], r: &Resource, counted: Counted, cx: &Cx<'_>) -> Result<bool> {
    // Only the check before a delete knows that the resource with this name is the recorded one. A mark can be about an earlier one.
    let can_tell = cx.deployed_at.is_set() && counted == Counted::Lasting && !r.resource_type.starts_with("AWS::Redshift");
    if !can_tell || copies.iter().all(|copy| copy.key.is_none()) {
        return Ok(!copies.is_empty());
    }
    let lists = listings::read(|list| list.types.contains(&r.resource_type.as_str()), cx).await?;
    let itself = lists.iter().flat_map(|(_, listing)| &listing.items).find(|one| has_name(r, &one.id));
    let key = itself.and_then(|itself| itself.key.as_deref());
    Ok(copies.iter().any(|copy| !are_other_keys(copy.key.as_deref(), key)))
}

/// Returns the recovery points that AWS Backup has of a table or a database, and none for other types.
/// DynamoDB and RDS do not promise to list what AWS Backup has made. The other services show it among their own.
/// <https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_ListBackups.html>
/// <https://docs.aws.amazon.com/AmazonRDS/latest/APIReference/API_DescribeDBSnapshots.html>
#[cfg_attr(not(feature = "all-services"), expect(unused_variables, reason = "that build lacks AWS Backup"))]
pub(super) async fn recovery_points(r: &Resource, cx: &Cx<'_>) -> Result<Vec<FoundCopy>> {
    match r.resource_type.split("::").nth(1) {
        #[cfg(feature = "all-services")]
        Some("DocDB" | "DynamoDB" | "Neptune" | "RDS") => super::backup::points_of(r, cx).await,
        _ => Ok(Vec::new()),
    }
}

#[cfg(all(test, feature = "all-services"))]
mod tests;
