//! Records. Ebb reads the current record set and deletes it as it is, because AWS refuses a delete with other values. If the zone
//! stays, Ebb leaves a record that someone has pointed elsewhere.

use aws_sdk_route53::types::{ResourceRecordSet, RrType};

use super::{bare, delete_sets, name};
use crate::prelude::*;

struct RecordAddress<'r> {
    zone: Zone<'r>,
    name: &'r str,
    kind: &'r str,
    /// Distinguishes record sets with the same name and type.
    identifier: Option<&'r str>,
}

enum Zone<'r> {
    Id(&'r str),
    Name(&'r str),
}

/// Deletes a record set as Route 53 has it now.
/// In a zone that stays, it refuses one that someone has changed, unless the request confirms it.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some((zone, set)) = find(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    delete_sets(&zone, vec![set], cx).await?;
    Ok(Progress::DELETED)
}

/// Fails if someone has changed the record in a zone that stays. One that is confirmed, or that Ebb cannot address, passes.
pub(crate) async fn compare(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    if check_address(r).is_err() {
        // The delete reports that.
        return Ok(());
    }
    find(r, cx).await.map(drop)
}

/// Like [`live`], but refuses a record that someone has changed.
pub(super) async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Option<(String, ResourceRecordSet)>> {
    let Some((zone, set)) = live(r, cx).await? else { return Ok(None) };
    current(&set, r).check(r, cx.ctx)?;
    Ok(Some((zone, set)))
}

/// The id of the zone and the record set in it. `None` if one of them does not exist.
pub(super) async fn live(r: &Resource, cx: &Cx<'_>) -> Result<Option<(String, ResourceRecordSet)>> {
    let record = address(r)?;
    let zone = match record.zone {
        Zone::Id(id) => Some(id.to_owned()),
        Zone::Name(name) => zone_named(name, cx).await?,
    };
    let Some(zone) = zone else { return Ok(None) };
    Ok(current_set(&zone, &record, cx).await?.map(|set| (zone, set)))
}

/// Fails if the record does not tell the zone, the name and the type of the record set.
pub(super) fn check_address(r: &Resource) -> Result<()> {
    address(r).map(drop)
}

/// Returns the values and the alias target of a record set, in the form in which they are compared with the record.
fn current(set: &ResourceRecordSet, r: &Resource) -> Current {
    let recorded = r.properties.get("AliasTarget").and_then(|target| target["DNSName"].as_str());
    let alias = set.alias_target().map(|target| {
        // Route 53 returns the name of the target with escapes, too.
        let name = recorded.filter(|recorded| name::same(recorded, target.dns_name())).unwrap_or(target.dns_name());
        json!({
            "DNSName": name,
            "EvaluateTargetHealth": target.evaluate_target_health(),
            "HostedZoneId": target.hosted_zone_id(),
        })
    });
    let records: Vec<&str> = set.resource_records().iter().map(|record| record.value()).collect();
    Current::setting([json!({ "AliasTarget": alias, "ResourceRecords": records })])
}

/// Returns the record's zone, name, type and identifier. In an id `zone|name|type`, the zone is before the first `|` if the rest
/// matches the properties, because a name may contain `|`. Otherwise the zone comes from the properties.
fn address(r: &Resource) -> Result<RecordAddress<'_>> {
    let id = unmasked_id(r)?;
    let malformed = || ProviderError::unreadable_id("hostedZoneId|name|type, with Name and Type recorded");
    let (Some(name), Some(kind)) = (r.address("Name")?, r.address("Type")?) else { return Err(malformed()) };
    let identifier = identifier(r)?;
    let in_id = id.split_once('|').and_then(|(zone, rest)| {
        let (named, typed) = rest.rsplit_once('|')?;
        (name::same(named, name) && typed.eq_ignore_ascii_case(kind)).then_some(zone)
    });
    let zone = match in_id {
        Some(zone) => Zone::Id(bare(zone)),
        None => match (r.address("HostedZoneId")?, r.address("HostedZoneName")?) {
            (Some(id), _) => Zone::Id(bare(id)),
            (None, Some(name)) => Zone::Name(name),
            (None, None) => return Err(ProviderError::missing("HostedZoneId")),
        },
    };
    match zone {
        Zone::Id(id) if !fits_path(id) => Err(malformed()),
        zone => Ok(RecordAddress { zone, name, kind, identifier }),
    }
}

/// Returns the recorded `SetIdentifier`, if any. An unusable one is an error: it must not mean the record set without one.
fn identifier(r: &Resource) -> Result<Option<&str>> {
    match r.properties.get("SetIdentifier") {
        None | Some(Value::Null | Value::String(_)) => Ok(r.address("SetIdentifier")?),
        Some(_) => {
            let message = "the recorded SetIdentifier is not a string: no delete issued";
            Err(ProviderError::refuse(Code::MalformedPhysicalId, message))
        }
    }
}

/// The id of the only zone with this name; `None` if there is none. The name in the call is the start of the list, not a
/// filter, so Ebb reads until a later name appears.
async fn zone_named(wanted: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let list = || cx.aws.route53().list_hosted_zones_by_name().max_items(5);
    let mut call = list().dns_name(name::written(wanted));
    let mut found = Vec::new();
    loop {
        let page = call.send().await?;
        let later = page.hosted_zones.iter().any(|zone| name::order(&zone.name) > name::order(wanted));
        found.extend(page.hosted_zones.into_iter().filter(|zone| name::same(&zone.name, wanted)).map(|zone| zone.id));
        if found.len() > 1 {
            let message = "several hosted zones have the recorded HostedZoneName: Ebb does not guess, so no delete issued";
            return Err(ProviderError::refuse(Code::MissingAddress, message));
        }
        match (page.next_dns_name, page.next_hosted_zone_id) {
            (Some(next), Some(id)) if page.is_truncated && !later => call = list().dns_name(next).hosted_zone_id(id),
            _ => return Ok(found.pop().map(|id| bare(&id).to_owned())),
        }
    }
}

/// The current record set. `None` if the list continues after its position.
async fn current_set(zone: &str, record: &RecordAddress<'_>, cx: &Cx<'_>) -> Result<Option<ResourceRecordSet>> {
    let list = || cx.aws.route53().list_resource_record_sets().hosted_zone_id(zone).max_items(100);
    let mut call = list().start_record_name(name::written(record.name)).start_record_type(RrType::from(record.kind));
    loop {
        let page = call.send().await?;
        let matches = |set: &ResourceRecordSet| {
            name::same(&set.name, record.name)
                && set.r#type.as_str().eq_ignore_ascii_case(record.kind)
                && set.set_identifier.as_deref() == record.identifier
        };
        if let Some(set) = page.resource_record_sets.into_iter().find(matches) {
            return Ok(Some(set));
        }
        let next = page.next_record_name.filter(|next| page.is_truncated && name::order(next) <= name::order(record.name));
        let Some(next) = next else { return Ok(None) };
        call = list().start_record_name(next).set_start_record_type(page.next_record_type);
        call = call.set_start_record_identifier(page.next_record_identifier);
    }
}
