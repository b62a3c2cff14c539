//! Groups of records. Ebb treats each record like one that is recorded alone, and deletes none of them before it has compared all.

use std::collections::BTreeMap;

use ebb_model::cdkd::state::record_set_group::{Member, RECORD_SET, members};

use super::{batches, delete_sets, record_set};
use crate::prelude::*;

/// How many records one call reads and deletes. Route 53 answers five requests a second.
const AT_ONCE: usize = 20;
/// In the callback context: how many records are compared, and then how many are deleted.
const COMPARED: &str = "compared";
const DELETED: &str = "deleted";

/// Deletes the records of a group, 20 in each call. In a zone that stays, it first compares all of them with their records.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let records = records(r)?;
    let done = |key| callback_context::number(cx, key).map_or(0, |count| count as usize).min(records.len());
    let (compared, deleted) = (done(COMPARED), done(DELETED));
    // The first part is compared when it is deleted.
    let later = &records[compared.max(AT_ONCE).min(records.len())..];
    if cx.parent_stays && !later.is_empty() {
        for record in later.iter().take(AT_ONCE) {
            record_set::find(record, cx).await?;
        }
        let context = callback_context::with(cx, [(COMPARED, json!(compared.max(AT_ONCE) + AT_ONCE))]);
        return Ok(Progress::in_progress_with(Duration::ZERO, "Ebb compares the records of the group", context));
    }
    let mut by_zone: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for record in records[deleted..].iter().take(AT_ONCE) {
        if let Some((zone, set)) = record_set::find(record, cx).await? {
            by_zone.entry(zone).or_default().push(set);
        }
    }
    let has_found = !by_zone.is_empty();
    for (zone, sets) in by_zone {
        for batch in batches(sets) {
            delete_sets(&zone, batch, cx).await?;
        }
    }
    if deleted + AT_ONCE >= records.len() {
        return Ok(Progress::gone(deleted == 0 && !has_found));
    }
    let context = callback_context::with(cx, [(DELETED, json!(deleted + AT_ONCE))]);
    Ok(Progress::in_progress_with(Duration::ZERO, "the group has more records", context))
}

/// Fails if someone has changed a record of an unconfirmed group in a zone that stays.
/// This is for the check, which has one call: it compares as many records as it has time for.
pub(crate) async fn compare(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    // The delete reports a group that it cannot address.
    for record in records(r).unwrap_or_default().iter().take_while(|_| cx.has_time()) {
        record_set::find(record, cx).await?;
    }
    Ok(())
}

/// Whether one of its records exists.
pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    for record in records(r)? {
        if record_set::live(&record, cx).await?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns each record of the group as a resource of its own, or fails if Ebb cannot address one of them.
fn records(r: &Resource) -> Result<Vec<Resource>> {
    let members = members(&r.logical_id, unmasked_id(r)?, &r.properties).ok_or_else(|| ProviderError::missing("RecordSets"))?;
    let blank = Resource { resource_type: RECORD_SET.to_owned(), properties: Map::new(), ..r.clone() };
    let record = |Member { physical_id, properties }| Resource { physical_id, properties, ..blank.clone() };
    let records: Vec<Resource> = members.into_iter().map(record).collect();
    records.iter().try_for_each(record_set::check_address)?;
    Ok(records)
}
