//! Opens a run record. Version 1 has two forms: the one of cfb42a1 has `drive`, the one of d5b45fc `segment`.

use std::collections::BTreeSet;

use ebb_model::cdkd::kms::{is_data, key_id};
use ebb_model::provider::progress::Protection;
use ebb_model::{CallbackContext, Code, Instant, Preflight, Reason, json};
use serde::Deserialize;
use serde_json::{Value, json};

use super::names::{CODES, RECORD, RECORD_ROW, RUN_ERROR, STATUSES, rename_old_fields, to_todays_value};
use crate::RunRecord;
use crate::stored::list::Facts;
use crate::stored::record::{Behind, Candidate, Existence, RECORD_VERSION, RecordError};

/// How cfb42a1 ends the reason of a failure after which it switched the deletion protection on again.
const PROTECTED_AGAIN: &str = "deletion protection is on again";

/// The last version that has causes and final snapshots only in sentences.
const LAST_IN_WORDS: u64 = 2;
const FIRST_WITH_CANDIDATES: u64 = 6;
/// Up to version 10, a resource failed with this code if Ebb could not read its `DeletionPolicy`.
const UNKNOWN_POLICY: &str = "UnknownDeletionPolicy";

/// Parses a run record of this or an earlier version into today's form. A record of a newer release is an error.
pub fn run_record(body: &[u8]) -> Result<RunRecord, RecordError> {
    let version = json::member(body, "recordVersion");
    let mut record = match version {
        Some(version) if version > RECORD_VERSION => Err(RecordError::Newer(version)),
        Some(version) if version < RECORD_VERSION => open_earlier_version(body).ok_or(RecordError::Unreadable),
        _ => serde_json::from_slice(body).map_err(|_| RecordError::Unreadable),
    }?;
    if version.is_some_and(|version| version <= LAST_IN_WORDS) {
        super::words::complete_record(&mut record);
    }
    if version < Some(FIRST_WITH_CANDIDATES) {
        add_candidates(&mut record);
    }
    Ok(record)
}

/// Turns what a record before version 6 has noted as dropped into candidates whose existence is unknown.
/// Such a record has not asked AWS about what it has found in cdkd's events. So data among that needs every key that the run retains.
fn add_candidates(record: &mut RunRecord) {
    let keys = record.resources.values().filter(|row| row.is_retained() && ebb_catalog::is_kms_key(&row.resource_type));
    let keys: BTreeSet<String> = keys.filter_map(|key| key_id(&key.physical_id)).map(str::to_owned).collect();
    for Behind { id, resource_type, physical_id, why } in record.traces.dropped.clone() {
        let needs = if is_data(&resource_type) { keys.clone() } else { BTreeSet::new() };
        let (facts, existence) = (Facts { needs, ..Facts::default() }, Some(Existence::Unknown));
        record.traces.candidates.push(Candidate {
            id,
            resource_type,
            physical_id,
            why,
            facts,
            existence,
            ..Candidate::default()
        });
    }
}

/// A record of an earlier version as one of today's. `None` if it cannot be read.
fn open_earlier_version(body: &[u8]) -> Option<RunRecord> {
    let mut record: Value = serde_json::from_slice(body).ok()?;
    if record.get("drive").is_some() {
        rename_old_fields(Some(&mut record), RECORD);
        rename_old_fields(record.get_mut("runError"), RUN_ERROR);
        record.get_mut("resources")?.as_object_mut()?.values_mut().try_for_each(row)?;
    }
    for row in record.get_mut("resources")?.as_object_mut()?.values_mut() {
        // No run has this cause any more. As a plain name, it is still shown.
        if row["reason"]["ebb"] == UNKNOWN_POLICY {
            row["reason"] = json!(Reason::aws(UNKNOWN_POLICY));
        }
    }
    Some(RunRecord { record_version: RECORD_VERSION, ..serde_json::from_value(record).ok()? })
}

/// Converts a resource in a record of cfb42a1 to today's form, or returns `None` if it is no object.
/// `attempt` needs no field: it is 1 for every resource that has begun.
fn row(row: &mut Value) -> Option<()> {
    rename_old_fields(Some(row), RECORD_ROW);
    to_todays_value(row.get_mut("status"), STATUSES);
    let row = row.as_object_mut()?;
    if let Some(code) = row.shift_remove("code") {
        row.insert("reason".to_owned(), json!(reason(code)));
    }
    if let Some(looked) = row.shift_remove("looked") {
        row.insert("preflightResult".to_owned(), json!(preflight(&looked)));
    }
    if let Some(memo) = row.shift_remove("memo") {
        let message = row.get("message").and_then(Value::as_str).unwrap_or_default();
        let context = CallbackContext { protection: protection(&memo, message), ..CallbackContext::from(memo) };
        row.insert("callbackContext".to_owned(), json!(context));
    }
    Some(())
}

/// Reads a stored code as Ebb's if it is one, also under its old name, and otherwise as AWS's.
/// cfb42a1 has the codes of Ebb and of AWS in one field.
fn reason(mut code: Value) -> Reason {
    to_todays_value(Some(&mut code), CODES);
    Code::deserialize(&code).map_or_else(|_| Reason::aws(code.as_str().unwrap_or_default()), Reason::Ebb)
}

/// Converts the `looked` of cfb42a1: no code means a clear check, a code of Ebb a refusal, and one of AWS an unknown result.
fn preflight(looked: &Value) -> Preflight {
    let message = looked["reason"].as_str().unwrap_or_default().to_owned();
    match looked.get("code").cloned().map(reason) {
        None => Preflight::Clear,
        Some(Reason::Ebb(reason)) => Preflight::Refuses { reason, message },
        Some(reason) => Preflight::Unknown { reason, message },
    }
}

/// Returns the deletion protection that the run switched off, and whether it is on again, or `None` if it switched none off. The
/// memo has that at any depth.
fn protection(memo: &Value, message: &str) -> Option<Protection> {
    let Some(at) = Instant::from_json(&memo["protectionOnAt"]) else {
        return memo.as_object()?.values().find_map(|inner| protection(inner, message));
    };
    let was = json::texts(&memo["protectionLevel"]).first().copied().unwrap_or("true").to_owned();
    Some(if message.contains(PROTECTED_AGAIN) { Protection::Restored } else { Protection::Removed { at, was } })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_with_the_code_for_an_unknown_policy_opens() {
        let stored = include_str!(
            "../../../../tests/released/bf7169e/bucket/ebb/runs/cdkd/Partial/us-east-1/20270106T063043076Z-2e90f506.json"
        );
        let record = run_record(stored.replace("\"Denied\"", "\"UnknownDeletionPolicy\"").as_bytes()).unwrap();
        assert_eq!(record.resources["Partial/Jobs"].reason.as_ref().map(Reason::name), Some(UNKNOWN_POLICY));
    }
}
