//! The locations of a sweep in the payloads of its state machine, which has room for 256 KiB. Many accounts share one `select`
//! and one external ID, so a location leaves out what the one before it says. Serde calls both functions.

use ebb_model::Target;
use ebb_model::json::is_default;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{BucketLocation, Location, Select};

#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Short {
    target: Option<Target>,
    #[serde(default, skip_serializing_if = "is_default")]
    same_external_id: bool,
    bucket: Option<String>,
    prefix: String,
    /// `None` if it is that of the location before.
    select: Option<Select>,
    bucket_location: Option<BucketLocation>,
}

/// Returns how many bytes of a payload the locations take in their short form.
pub(super) fn bytes(locations: &[Location]) -> usize {
    serde_json::to_vec(&shortened(locations)).map_or(usize::MAX, |json| json.len())
}

pub(super) fn serialize<S: Serializer>(locations: &[Location], serializer: S) -> Result<S::Ok, S::Error> {
    shortened(locations).serialize(serializer)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Location>, D::Error> {
    let mut locations: Vec<Location> = Vec::new();
    for Short { mut target, same_external_id, bucket, prefix, select, bucket_location } in Vec::deserialize(deserializer)? {
        let before = locations.last();
        let select = select.or_else(|| Some(before?.select.clone())).ok_or_else(|| D::Error::missing_field("select"))?;
        if same_external_id && let Some(target) = target.as_mut() {
            target.external_id = before.and_then(external_id).cloned();
        }
        locations.push(Location { target, bucket, prefix, select, bucket_location });
    }
    Ok(locations)
}

/// Returns the locations, each without the `select` and the external ID that it shares with the one before it.
fn shortened(locations: &[Location]) -> Vec<Short> {
    let befores = [None].into_iter().chain(locations.iter().map(Some));
    let short = |(location, before): (&Location, Option<&Location>)| {
        let same_external_id = external_id(location).is_some_and(|id| before.and_then(external_id) == Some(id));
        let Location { mut target, bucket, prefix, select, bucket_location } = location.clone();
        if same_external_id && let Some(target) = &mut target {
            target.external_id = None;
        }
        let select = Some(select).filter(|select| before.is_none_or(|before| before.select != *select));
        Short { target, same_external_id, bucket, prefix, select, bucket_location }
    };
    locations.iter().zip(befores).map(short).collect()
}

fn external_id(location: &Location) -> Option<&String> {
    location.target.as_ref()?.external_id.as_ref()
}
