//! What a neighbour records inside a resource of another stack: a record in a hosted zone, a rule on a bus, an entry in the
//! notifications of a bucket. The delete of the outer one would take it along.

use std::collections::HashMap;
use std::sync::LazyLock;

use serde_json::Value;

use crate::base::json;
use crate::cdkd::identity::{Id, short};
use crate::cdkd::resource::is_true;
use crate::{Arn, Row};

const NOTIFICATIONS: &str = "Custom::S3BucketNotifications";
const RECORD: &str = "AWS::Route53::RecordSet";
const ZONE: &str = "AWS::Route53::HostedZone";
const ZONE_NAMES: [&str; 2] = ["HostedZoneName", "ParentZoneName"];

/// For each type, the types of the containers that it can be in.
static CONTAINERS: LazyLock<HashMap<&str, Vec<&str>>> = LazyLock::new(|| {
    let mut containers: HashMap<&str, Vec<&str>> = HashMap::from([("AWS::Route53::RecordSetGroup", vec![ZONE])]);
    for container in ebb_types::all().filter(|container| is_container(container.name)) {
        container.contains.iter().for_each(|content| containers.entry(content).or_default().push(container.name));
    }
    containers
});

/// An inline policy grants nothing without its role or user, so it does not keep them.
fn is_container(resource_type: &str) -> bool {
    !ebb_types::find(resource_type).contains.is_empty() && !resource_type.starts_with("AWS::IAM::")
}

/// The ids by which its contents name the resource, if it is a container.
pub(super) fn ids(row: &Row, region: &str) -> Vec<Id> {
    let id = row.physical_id.as_deref().filter(|_| is_container(&row.resource_type));
    let domain = row.properties.get("Name").and_then(Value::as_str).filter(|_| row.resource_type == ZONE).map(of_domain);
    id.into_iter().flat_map(|id| id.split('|')).map(|name| id_of(&row.resource_type, name, region)).chain(domain).collect()
}

/// The containers that the resource is in.
pub(super) fn around(row: &Row, region: &str) -> Vec<Id> {
    let mut found = Vec::new();
    for container in CONTAINERS.get(row.resource_type.as_str()).into_iter().flatten() {
        // The property has the last word of the container's type: `EventBusName`, `HostedZoneId`, `GroupName`.
        let word = &container[container.rfind(|c: char| c.is_ascii_uppercase()).unwrap_or(0)..];
        let names = row.properties.iter().filter(|(name, _)| name.contains(word)).flat_map(|(_, value)| json::texts(value));
        found.extend(names.map(|name| id_of(container, name, region)));
    }
    // A record can name its zone by the domain, which several zones can have. Its id begins with the zone's.
    if row.resource_type.starts_with(RECORD) {
        let zone = row.physical_id.as_deref().and_then(|id| id.split_once('|'));
        found.extend(zone.map(|(zone, _)| id_of(ZONE, zone, region)));
    }
    // An imported group can name its zone only in its records.
    found.extend(row.records_of_group().iter().flat_map(|record| around(record, region)));
    // Without the zone's id, every zone of that domain may be meant. A custom resource can add records, as for a delegation.
    let has_zone_id = row.properties.keys().any(|name| name.ends_with("ZoneId"))
        || row.resource_type.starts_with(RECORD) && row.physical_id.as_deref().is_some_and(|id| id.contains('|'));
    if !has_zone_id && (row.resource_type.starts_with(RECORD) || ebb_types::is_custom_resource(&row.resource_type)) {
        found.extend(ZONE_NAMES.iter().filter_map(|name| row.properties.get(*name)?.as_str()).map(of_domain));
    }
    found
}

fn of_domain(domain: &str) -> Id {
    Id::of_kind("domain", "", &domain.trim_end_matches('.').to_ascii_lowercase())
}

fn id_of(container: &str, name: &str, region: &str) -> Id {
    let region = if ebb_types::is_global(container) { "" } else { Arn::parse(name).map_or(region, |arn| arn.region) };
    Id::of_kind(container, region, short(name).trim_start_matches("/hostedzone/"))
}

/// The entries that the resource has in the notifications of a bucket.
pub(super) fn notifications(row: &Row) -> Vec<Id> {
    [None, Some(row.logical_id.as_str())].into_iter().filter_map(|of| entries(row, of)).collect()
}

/// The entries that the handler of the resource removes. If its stack owns the bucket, these are all. Otherwise they are those
/// with its `StackId`, which cdkd makes of the logical ID alone.
pub(super) fn removed_notifications(row: &Row) -> Option<Id> {
    let is_managed = row.properties.get("Managed").is_none_or(|managed| is_true(Some(managed)));
    entries(row, (!is_managed).then_some(row.logical_id.as_str()))
}

fn entries(row: &Row, logical_id: Option<&str>) -> Option<Id> {
    let bucket = row.properties.get("BucketName").and_then(Value::as_str).filter(|_| row.resource_type == NOTIFICATIONS)?;
    Some(Id::of_kind(NOTIFICATIONS, bucket, logical_id.unwrap_or_default()))
}
