//! The names and values that changed after cfb42a1.

use serde_json::Value;

#[derive(Clone, Copy)]
pub(super) struct Renamed {
    pub(super) old: &'static str,
    pub(super) now: &'static str,
}

const fn renamed(old: &'static str, now: &'static str) -> Renamed {
    Renamed { old, now }
}

/// Fields of every output, Cause and event.
pub(super) const RESULT: &[Renamed] = &[renamed("exitClass", "exitCode"), renamed("todo", "nextStep")];
/// Fields of a sweep's output, event and report, and of `more` in them.
pub(super) const SWEEP: &[Renamed] =
    &[renamed("places", "locations"), renamed("left", "excluded"), renamed("unread", "unreadable")];
pub(super) const SWEEP_COUNTS: &[Renamed] =
    &[renamed("looked", "planned"), renamed("held", "blocked"), renamed("left", "excluded")];
/// Fields of a location, and of a stored selection.
pub(super) const LOCATION: &[Renamed] = &[renamed("left", "excluded")];
pub(super) const GROUP_ROW: &[Renamed] = &[renamed("heldBy", "blockedBy")];
pub(super) const REPORT: &[Renamed] =
    &[renamed("exitClass", "exitCode"), renamed("todo", "nextSteps"), renamed("drives", "segments")];
pub(super) const REPORT_ROW: &[Renamed] = &[renamed("todo", "nextStep")];
pub(super) const RECORD: &[Renamed] =
    &[renamed("drive", "segment"), renamed("quietAt", "drainUntil"), renamed("refusal", "runError")];
pub(super) const RUN_ERROR: &[Renamed] = &[renamed("ending", "runResult")];
/// `reason` was the text; today it is the code.
pub(super) const RECORD_ROW: &[Renamed] =
    &[renamed("reason", "message"), renamed("look", "preflight"), renamed("lookAt", "nextPollAt")];

/// Values of `result` of a sweep's stack.
pub(super) const STACK_RESULTS: &[Renamed] =
    &[renamed("Held", "Blocked"), renamed("NotBegun", "NotStarted"), renamed("NotHeard", "ResultUnknown")];
pub(super) const GROUP_STATUSES: &[Renamed] = &[renamed("held", "blocked")];
/// Values of a resource's status and outcome.
pub(super) const STATUSES: &[Renamed] = &[renamed("pending", "inProgress")];
pub(super) const CODES: &[Renamed] = &[renamed("FenceShut", "FenceClosed"), renamed("MemoTooLarge", "CallbackContextTooLarge")];

/// Copies each field that `object` has to its old name.
pub(super) fn add_old_fields(object: Option<&mut Value>, fields: &[Renamed]) {
    let Some(Value::Object(members)) = object else { return };
    for field in fields {
        if let Some(value) = members.get(field.now).cloned() {
            members.insert(field.old.to_owned(), value);
        }
    }
}

/// Gives each old field today's name. If the object has both, today's counts.
pub(super) fn rename_old_fields(object: Option<&mut Value>, fields: &[Renamed]) {
    let Some(Value::Object(members)) = object else { return };
    for field in fields {
        if let Some(value) = members.shift_remove(field.old) {
            members.entry(field.now).or_insert(value);
        }
    }
}

pub(super) fn to_old_value(value: Option<&mut Value>, values: &[Renamed]) {
    let Some(value) = value else { return };
    if let Some(found) = values.iter().find(|renamed| *value == renamed.now) {
        *value = found.old.into();
    }
}

pub(super) fn to_todays_value(value: Option<&mut Value>, values: &[Renamed]) {
    let Some(value) = value else { return };
    if let Some(found) = values.iter().find(|renamed| *value == renamed.old) {
        *value = found.now.into();
    }
}

/// The items of the list at a JSON pointer; none if there is no list.
pub(super) fn items<'a>(value: &'a mut Value, pointer: &str) -> impl Iterator<Item = &'a mut Value> + use<'a> {
    value.pointer_mut(pointer).and_then(Value::as_array_mut).into_iter().flatten()
}
