//! Reads what a KMS key encrypts. KMS does not know that, so Ebb compares the key that each item of the [`listings`] reports. The name
//! and the origin of the data do not matter: a copy of a copy of a snapshot reports its key like any other. The key's [`grants`]
//! stand for what the lists do not show, such as a file system of EFS.

mod claims;
pub(super) mod grants;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use aws_sdk_ec2::types::{Filter, Instance};
use ebb_catalog::Match;
use ebb_model::cdkd::kms::without_arn;
use ebb_model::provider::blockers::Identity;
use ebb_model::provider::denial::is_by_service_control_policy;
use ebb_model::provider::encrypted::{Encrypted, EncryptedData, Evidence, Gap};
use futures::future::join;

use self::claims::Claim;
use self::grants::ServiceGrant;
use super::listings;
use super::listings::{Hidden, List, ListedItem, ReadList};
use crate::blockers::shared_reads::Batch;
use crate::classify::{is_throttle, matches};
use crate::prelude::*;

const INSTANCE: &str = "AWS::EC2::Instance";
/// Every region has these, so an error of the resolver says nothing about them.
/// <https://aws.amazon.com/about-aws/global-infrastructure/regional-product-services/>
const IN_EVERY_REGION: &[&str] = &["DynamoDB", "EC2", "ElastiCache", "RDS", "Redshift", "S3", "SSM", "SecretsManager"];
/// About half of the regions lack one of these, and the words for that vary. On Lambda, the resolver says "Device or resource busy":
/// <https://github.com/awslabs/aws-sdk-rust/issues/1429>
const OFTEN_MISSING: &[&str] = &["DocDBElastic", "MemoryDB", "NeptuneGraph", "RedshiftServerless"];
/// The request or its credentials have timed out, which says nothing about the service.
const TOO_LATE: &[&str] =
    &["ExpiredToken", "ExpiredTokenException", "RequestExpired", "RequestTimeout", "RequestTimeoutException"];
/// The account or the region lacks the service, or this part of it. Two are errors of all services for an account that has not
/// signed up, and the others are in <https://github.com/hashicorp/terraform-provider-aws/blob/01ddd96e/internal/sweep/awsv2/skip.go>
const NOT_OFFERED: &[Match] = &[
    "InvalidAction",
    "OptInRequired",
    "SubscriptionRequiredException",
    "UnknownOperationException",
    "UnsupportedOperation",
    "~API operation is currently unavailable",
    "~Access Denied to API Version",
];
/// Stands for the service in a gap about the key's grants.
const GRANTED: &str = "a service with a grant for it";

type Lists = [(&'static List, Arc<ReadList>)];

/// Returns what needs this key or may need it, and the services whose answers are incomplete.
pub(crate) async fn read(key: &Resource, cx: &Cx<'_>) -> Result<EncryptedData> {
    let id = without_arn(unmasked_id(key)?);
    let (lists, grants) = join(listings::read(|_| true, cx), grants::read(key, cx)).await;
    let lists = lists?;
    let mut data = EncryptedData { gaps: gaps_of(&lists), ..EncryptedData::default() };
    let grants = grants.unwrap_or_else(|error| {
        data.gaps.push((GRANTED, gap_about_key(&error, "the key's grants")));
        Vec::new()
    });
    let names = names_of(id, key, &lists, cx).await?;
    let mut claims = Vec::new();
    for (list, stored) in items(&lists) {
        // The source of an automatic copy is in a list itself, and stands for it.
        if !stored.is_automatic && stored.key.as_deref().is_some_and(|key| names.contains(without_arn(key))) {
            let to_confirm = stored.confirm_as.map(|resource_type| identity(resource_type, &stored.id));
            claims.push(Claim { data: encrypted(list, stored, Evidence::Listed), to_confirm });
            data.has_alias |= reports_an_alias(stored);
        }
    }
    for grant in grants.iter().filter(|grant| !is_answered_by_lists(grant, &lists, &data.gaps)) {
        let claim = grant.claim(cx).await?;
        if !claims.contains(&claim) {
            claims.push(claim);
        }
    }
    claims::add_confirmed(claims, &mut data, key, cx).await;
    if let Err(error) = add_hidden(&lists, &grants, &mut data, key, cx).await {
        data.gaps.push(("S3", gap_about_key(&error, "the key's creation date")));
    }
    if let Err(error) = add_makers(&mut data.found, cx).await {
        data.gaps.push(("EC2", gap(&error)));
    }
    Ok(data)
}

/// Returns each item of the `lists`, with its list.
fn items(lists: &Lists) -> Vec<(&'static List, &ListedItem)> {
    lists.iter().flat_map(|(list, listing)| listing.items.iter().map(|item| (*list, item))).collect()
}

/// Returns the names by which a list can report the key: its `id`, and its aliases if any item reports an alias.
async fn names_of(id: &str, key: &Resource, lists: &Lists, cx: &Cx<'_>) -> Result<BTreeSet<String>> {
    let mut names = BTreeSet::from([id.to_owned()]);
    if items(lists).iter().any(|(_, stored)| reports_an_alias(stored)) {
        let aliases = cx.aws.kms().list_aliases().key_id(&key.physical_id).into_paginator().items().send().try_collect().await?;
        names.extend(aliases.into_iter().filter_map(|alias| alias.alias_name));
    }
    Ok(names)
}

/// Returns why each incomplete list is so, with its service.
fn gaps_of(lists: &Lists) -> Vec<(&'static str, Gap)> {
    let mut gaps = Vec::new();
    for (list, listing) in lists {
        gaps.extend(listing.denied_item.clone().map(|item| (list.service, Gap::Hidden(item))));
        if let Some(error) = &listing.error {
            // A service that has listed something exists.
            let is_missing = listing.items.is_empty() && is_missing(list.service, error) || is_forbidden(list.service, lists);
            gaps.push((list.service, if is_missing { Gap::Withheld } else { gap(error) }));
        }
    }
    gaps
}

/// Says whether the lists of the grant's service show all that it can be for. They know better than the grant, which can outlive
/// its resource. Any other gap than a withheld list retains the key by itself.
fn is_answered_by_lists(grant: &ServiceGrant, lists: &Lists, gaps: &[(&str, Gap)]) -> bool {
    let is_listed = lists.iter().any(|(list, _)| grant.is_of(list.service));
    let is_withheld = gaps.iter().any(|(service, gap)| grant.is_of(service) && *gap == Gap::Withheld);
    grant.is_for_this_account() && is_listed && !is_withheld
}

/// Adds the tables and buckets that keep Ebb out and can have this key: a table with a grant, and a bucket that is newer than the
/// key. If each of them counted, one such store would retain every key of its region for good.
async fn add_hidden(lists: &Lists, grants: &[ServiceGrant], data: &mut EncryptedData, key: &Resource, cx: &Cx<'_>) -> Result<()> {
    let mut buckets = Vec::new();
    for (list, stored) in items(lists) {
        match stored.hidden {
            Some(Hidden::Table) if grants.iter().any(|grant| grant.is_for(list.types, &stored.id)) => {
                data.found.push(encrypted(list, stored, Evidence::Grant));
            }
            Some(Hidden::Bucket { created_at }) => {
                buckets.push((created_at, encrypted(list, stored, Evidence::NewerHiddenBucket)));
            }
            Some(Hidden::Table) | None => {}
        }
    }
    if buckets.is_empty() {
        return Ok(());
    }
    let described = cx.aws.kms().describe_key().key_id(&key.physical_id).send().await?;
    let key_created_at = described.key_metadata().and_then(|key| key.creation_date()).and_then(instant);
    for (created_at, bucket) in buckets {
        // S3 gives whole seconds.
        let is_older = created_at.zip(key_created_at).is_some_and(|(bucket, key)| bucket.as_secs() < key.as_secs());
        if !is_older {
            data.found.push(bucket);
            // The bucket may name the key by an alias.
            data.has_alias = true;
        }
    }
    Ok(())
}

/// Says whether the item names its key by an alias that is not one of AWS's own.
/// Most services report the ARN of the key, but not all promise that.
fn reports_an_alias(stored: &ListedItem) -> bool {
    stored.key.as_deref().map(without_arn).is_some_and(|key| key.starts_with("alias/") && !key.starts_with("alias/aws/"))
}

/// Returns the identity of the resource with this type and physical ID.
fn identity(resource_type: &str, physical_id: &str) -> Identity {
    Identity { resource_type: resource_type.to_owned(), physical_id: physical_id.to_owned() }
}

/// Describes a listed item as encrypted data, with the resources whose delete also deletes it.
fn encrypted(list: &List, stored: &ListedItem, evidence: Evidence) -> Encrypted {
    let itself = list.types.iter().map(|name| identity(name, &stored.id));
    let deleted_with = itself.chain(stored.part_of.clone()).collect();
    Encrypted { service: list.service, name: format!("the {} {}", list.noun, stored.id), deleted_with, evidence }
}

/// Says whether the error of a list shows that the region lacks the service. For `OFTEN_MISSING`, most client errors count.
fn is_missing(service: &str, error: &ProviderError) -> bool {
    let ProviderError::Call(call) = error else { return false };
    if !OFTEN_MISSING.contains(&service) {
        return call.has_no_endpoint && !IN_EVERY_REGION.contains(&service);
    }
    if call.message.contains("not authorized to perform") {
        return false;
    }
    let is_late = call.status == Some(408) || call.is(TOO_LATE);
    call.is_unresolved || matches!(call.status, Some(400..500)) && !is_throttle(call) && !is_late
}

/// Whether a service control policy denies every list of the service. One that denies only some leaves it in use.
fn is_forbidden(service: &str, lists: &Lists) -> bool {
    let is_by_organization = |listing: &ReadList| match &listing.error {
        Some(ProviderError::Call(call)) => is_by_service_control_policy(&call.message),
        _ => false,
    };
    lists.iter().filter(|(list, _)| list.service == service).all(|(_, listing)| is_by_organization(listing))
}

/// Says why a list is incomplete: the service is not offered, the role may not read it, the error can pass, or it is final.
fn gap(error: &ProviderError) -> Gap {
    let ProviderError::Call(call) = error else { return Gap::Unfinished };
    // The rules of the key's own type do not apply to another service.
    let error = classify(call, ebb_catalog::find(""));
    if NOT_OFFERED.iter().any(|rule| matches(call, rule)) {
        Gap::Withheld
    } else if error.kind == ErrorKind::Denied {
        Gap::Denied
    } else if error.is_final() {
        Gap::Unfinished
    } else {
        Gap::Passing(error.reason)
    }
}

/// Says why Ebb could not read `what` of the key itself. The key's own policy can deny that, and KMS is never missing.
fn gap_about_key(error: &ProviderError, what: &str) -> Gap {
    match gap(error) {
        Gap::Denied | Gap::Withheld => Gap::Hidden(what.to_owned()),
        gap => gap,
    }
}

/// Adds what has launched an instance, such as its Auto Scaling group, to the `deleted_with` of its volumes.
/// A volume that ends with its instance also ends with what terminates that instance.
async fn add_makers(found: &mut [Encrypted], cx: &Cx<'_>) -> Result<()> {
    let instances: BTreeSet<String> = found.iter().filter_map(instance_of).map(str::to_owned).collect();
    let mut makers = BTreeMap::new();
    for ids in Vec::from_iter(instances).chunks(Batch::EC2) {
        let call = cx
            .aws
            .ec2()
            .describe_instances()
            .filters(Filter::builder().name("instance-id").set_values(Some(ids.to_vec())).build());
        for reservation in call.into_paginator().items().send().try_collect().await? {
            for instance in reservation.instances() {
                makers.insert(instance.instance_id().unwrap_or_default().to_owned(), makers_of(instance));
            }
        }
    }
    for volume in found {
        let instance_makers = instance_of(volume).and_then(|id| makers.get(id)).cloned();
        volume.deleted_with.extend(instance_makers.unwrap_or_default());
    }
    Ok(())
}

/// Returns the ID of the instance with which the data is deleted, if there is one.
fn instance_of(data: &Encrypted) -> Option<&str> {
    data.deleted_with.iter().find(|with| with.resource_type == INSTANCE).map(|instance| instance.physical_id.as_str())
}

/// Returns the Auto Scaling group, node group or EMR cluster that terminates the instance, by its tags.
/// Other tags name what an instance can outlive, such as its launch template, its fleet or its EKS cluster.
fn makers_of(instance: &Instance) -> Vec<Identity> {
    let tag = |key: &str| instance.tags().iter().find(|tag| tag.key() == Some(key)).and_then(|tag| tag.value());
    let mut makers = Vec::new();
    if let Some(group) = tag("aws:autoscaling:groupName") {
        makers.push(identity("AWS::AutoScaling::AutoScalingGroup", group));
        if let Some((cluster, nodes)) = tag("eks:cluster-name").zip(tag("eks:nodegroup-name")) {
            makers.push(identity("AWS::EKS::Nodegroup", &format!("{cluster}/{nodes}")));
        }
    }
    makers.extend(tag("aws:elasticmapreduce:job-flow-id").map(|id| identity("AWS::EMR::Cluster", id)));
    makers
}

#[cfg(all(test, feature = "all-services"))]
mod tests;
