//! The names and values in the records of cfb42a1, and what they are called today.

use serde_json::Value;

#[derive(Clone, Copy)]
pub(super) struct Renamed {
    old: &'static str,
    now: &'static str,
}

const fn renamed(old: &'static str, now: &'static str) -> Renamed {
    Renamed { old, now }
}

pub(super) const SELECTION: &[Renamed] = &[renamed("left", "excluded")];
pub(super) const GROUP_ROW: &[Renamed] = &[renamed("heldBy", "blockedBy")];
pub(super) const RECORD: &[Renamed] =
    &[renamed("drive", "segment"), renamed("quietAt", "drainUntil"), renamed("refusal", "runError")];
pub(super) const RUN_ERROR: &[Renamed] = &[renamed("ending", "runResult")];
/// `reason` was the text; today it is the code.
pub(super) const RECORD_ROW: &[Renamed] =
    &[renamed("reason", "message"), renamed("look", "preflight"), renamed("lookAt", "nextPollAt")];

pub(super) const GROUP_STATUSES: &[Renamed] = &[renamed("held", "blocked")];
/// Values of a resource's status and outcome.
pub(super) const STATUSES: &[Renamed] = &[renamed("pending", "inProgress")];
pub(super) const CODES: &[Renamed] = &[renamed("FenceShut", "FenceClosed"), renamed("MemoTooLarge", "CallbackContextTooLarge")];

/// Gives each old field today's name. If the object has both, today's counts.
pub(super) fn rename_old_fields(object: Option<&mut Value>, fields: &[Renamed]) {
    let Some(Value::Object(members)) = object else { return };
    for field in fields {
        if let Some(value) = members.shift_remove(field.old) {
            members.entry(field.now).or_insert(value);
        }
    }
}

/// Replaces the value with today's if it is one of the old `values`.
pub(super) fn to_todays_value(value: Option<&mut Value>, values: &[Renamed]) {
    let Some(value) = value else { return };
    if let Some(found) = values.iter().find(|renamed| *value == renamed.old) {
        *value = found.now.into();
    }
}
