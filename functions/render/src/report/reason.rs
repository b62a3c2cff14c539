//! The name, the code and the message of a resource in the run record, as people and programs see them.

use ebb_engine::{ResourceRecord, Status};
use ebb_model::cause::reason::Advice;
use ebb_model::id::nesting;
use ebb_model::request::label;
use ebb_model::{Code, Preflight, Reason, Remedy, Run};

/// The last code and message of a resource. Before its first delete, those of the preflight check.
pub fn reason(row: &ResourceRecord) -> (Option<&str>, Option<&str>) {
    let (code, message) = if row.status == Status::Waiting { found(row).unzip() } else { (None, None) };
    (row.reason.as_ref().map(Reason::name).or(code), row.message.as_deref().or(message))
}

/// Returns what a person does about a resource, without the options that the run may not offer, or `None` if there is no advice.
/// For one that `skipGuarded` left, the preflight check decides.
pub(crate) fn advice(row: &ResourceRecord, run: &Run) -> Option<&'static str> {
    let advice = row.remedy().map(Remedy::advice).or_else(|| advice_of_reason(row))?;
    Some(advice.allowed(|option| run.may_offer(option)))
}

/// Returns the advice for the resource's reason. For one that is guarded or still waits, that is the reason of its preflight
/// check.
fn advice_of_reason(row: &ResourceRecord) -> Option<Advice> {
    let found = match row.check.result.as_ref() {
        Some(Preflight::Refuses { reason, .. }) => Some(Reason::Ebb(*reason)),
        Some(Preflight::Unknown { reason, .. }) => Some(reason.clone()),
        _ => None,
    };
    match &row.reason {
        Some(reason) if *reason != Code::Guarded => reason.choice_of_advice(),
        None if row.status != Status::Waiting => None,
        reason => found.as_ref().or(reason.as_ref())?.choice_of_advice(),
    }
}

/// Returns AWS's error code if the resource's delete has failed with one.
pub fn aws_code(row: &ResourceRecord) -> Option<&str> {
    match &row.reason {
        Some(Reason::Aws(code)) if row.status == Status::Failed => Some(code),
        _ => None,
    }
}

/// The name of a resource within the stack: `Queue`, or `Child/Role` in a nested one.
pub fn name_in<'a>(stack: &str, id: &'a str) -> &'a str {
    label::without_digits(nesting::id_within(id, stack).unwrap_or(id))
}

/// Code and message of a preflight check that was not clear.
fn found(row: &ResourceRecord) -> Option<(&str, &str)> {
    match row.check.result.as_ref()? {
        Preflight::Clear => None,
        Preflight::Refuses { reason, message } => Some((reason.name(), message)),
        Preflight::Unknown { reason, message } => Some((reason.name(), message)),
    }
}
