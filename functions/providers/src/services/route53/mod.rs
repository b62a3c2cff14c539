//! Route 53: hosted zones and records. The service is global. It allows an account ten calls a second, and one change of a zone
//! at a time. A DELETE must repeat the record set exactly, so Ebb always reads it first.

pub(super) mod hosted_zone;
mod name;
pub(super) mod record_set;
pub(super) mod record_set_group;
#[cfg(test)]
mod tests;

use aws_sdk_route53::error::SdkError;
use aws_sdk_route53::operation::change_resource_record_sets::ChangeResourceRecordSetsError;
use aws_sdk_route53::types::{Change, ChangeAction, ChangeBatch, ResourceRecordSet};
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;

use crate::prelude::*;

/// A zone's id without Route 53's path before it.
fn bare(zone: &str) -> &str {
    zone.strip_prefix("/hostedzone/").unwrap_or(zone)
}

/// Returns the recorded id without `/hostedzone/`, or skips the resource if that is unusable.
pub(super) fn zone_id(r: &Resource) -> Result<&str> {
    let zone = bare(physical_id(r, "a hosted zone id")?);
    if fits_path(zone) { Ok(zone) } else { Err(ProviderError::malformed_id("a hosted zone id")) }
}

/// The limits of one request for the number of resource records and for the characters in their values (API reference,
/// ChangeResourceRecordSets).
const MAX_RECORDS: usize = 1000;
const MAX_CHARACTERS: usize = 32_000;

/// Splits the sets into batches that one request accepts. An alias counts as one record.
fn batches(sets: Vec<ResourceRecordSet>) -> Vec<Vec<ResourceRecordSet>> {
    let (mut batches, mut batch) = (Vec::new(), Vec::new());
    let (mut records, mut characters) = (0, 0);
    for set in sets {
        let in_set = set.resource_records().len().max(1);
        let in_values: usize = set.resource_records().iter().map(|record| record.value().chars().count()).sum();
        if !batch.is_empty() && (records + in_set > MAX_RECORDS || characters + in_values > MAX_CHARACTERS) {
            batches.push(std::mem::take(&mut batch));
            (records, characters) = (0, 0);
        }
        (records, characters) = (records + in_set, characters + in_values);
        batch.push(set);
    }
    batches.extend((!batch.is_empty()).then_some(batch));
    batches
}

/// Deletes `sets` in one batch: all of them or none.
async fn delete_sets(zone: &str, sets: Vec<ResourceRecordSet>, cx: &Cx<'_>) -> Result<()> {
    let odd = |_| ProviderError::invalid_response("Route 53 listed a record that cannot be sent back");
    let change = |set| Change::builder().action(ChangeAction::Delete).resource_record_set(set).build();
    let changes = sets.into_iter().map(change).collect::<Result<_, _>>().map_err(odd)?;
    let batch = ChangeBatch::builder().set_changes(Some(changes)).build().map_err(odd)?;
    cx.fence.check().await?;
    let call = cx.aws.route53().change_resource_record_sets().hosted_zone_id(zone).change_batch(batch);
    call.send().await.map(drop).map_err(|error| refused(error).into())
}

/// Converts the error of a change of records.
/// A refused batch may have the usual error form, or `<InvalidChangeBatch><Messages>…`, in which the SDK finds no code.
fn refused(error: SdkError<ChangeResourceRecordSetsError, HttpResponse>) -> CallError {
    let body = error.raw_response().and_then(|r| r.body().bytes()).map(|b| String::from_utf8_lossy(b).into_owned());
    let call = CallError::from(error);
    match body {
        Some(body) if call.code.is_empty() && body.contains("<InvalidChangeBatch") => {
            let messages = body.split("<Message>").skip(1).filter_map(|rest| rest.split("</Message>").next());
            CallError { code: "InvalidChangeBatch".into(), message: messages.collect::<Vec<_>>().join(" "), ..call }
        }
        _ => call,
    }
}
