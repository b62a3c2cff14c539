//! The resources because of which a stack does not end, without those that only wait for them.

use std::collections::BTreeSet;

use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::cause::reason::{WayOut, may_empty_foreign_bucket};
use ebb_model::{Code, Preflight, Reason, RequestOption};

pub(super) struct Obstacle<'a> {
    /// `stack/LogicalId`.
    pub(super) id: &'a str,
    pub(super) row: &'a ResourceRecord,
    pub(super) way_out: WayOut,
    /// Whether the parameter `DenyOptions` forbids the field of a request that would delete it.
    pub(super) is_denied: bool,
}

/// Returns the resources because of which the stack does not end, each with its way out. That is a retry if the run already had
/// the option, and to retain the resource if `DenyOptions` forbids it.
pub(super) fn obstacles(record: &RunRecord) -> Vec<Obstacle<'_>> {
    let given: Vec<String> = record.run.options.given().map(|(name, _)| name).collect();
    let obstacles = record.resources.iter().filter_map(|(id, row)| {
        let way_out = match way_out(row)? {
            // The option has not helped, so the cause is another one.
            WayOut::Option(option) if given.iter().any(|name| name == option) => WayOut::Retry,
            way_out => way_out,
        };
        let field = if way_out == WayOut::Confirm { Some(RequestOption::ConfirmResources.field()) } else { way_out.option() };
        let also = (code_of(row) == Some(Code::HasRecoveryPoints)).then_some(RequestOption::DeleteData.field());
        let is_denied = field.into_iter().chain(also).any(|field| !record.run.may_offer(field));
        Some(Obstacle { id, row, way_out: if is_denied { WayOut::Retain } else { way_out }, is_denied })
    });
    obstacles.collect()
}

/// The resources that stay because a guarded one needs them. Whoever keeps that one wants it to go on working.
pub(super) fn needed_by_guarded(record: &RunRecord) -> impl Iterator<Item = &str> {
    let guarded = record.resources.values().filter(|row| row.has_reason(Code::Guarded));
    let needed: BTreeSet<&String> = guarded.flat_map(|row| &row.stay.held_if_retained).collect();
    needed.into_iter().map(String::as_str)
}

/// The blocked resources whose own guards would refuse the request that unblocks them.
pub(super) fn guarded_behind(record: &RunRecord) -> impl Iterator<Item = &str> {
    let is_guarded =
        |row: &ResourceRecord| row.status == Status::Blocked && matches!(row.check.result, Some(Preflight::Refuses { .. }));
    record.resources.iter().filter(move |(_, row)| is_guarded(row)).map(|(id, _)| id.as_str())
}

/// These resources, each once and each followed by what it would keep in the state if it were retained.
pub(super) fn with_held<'a>(record: &'a RunRecord, ids: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let (mut all, mut seen, mut next) = (Vec::new(), BTreeSet::new(), Vec::from_iter(ids));
    next.reverse();
    while let Some(id) = next.pop() {
        if seen.insert(id) {
            all.push(id);
            next.extend(
                record.resources.get(id).into_iter().flat_map(|row| row.stay.held_if_retained.iter().rev()).map(String::as_str),
            );
        }
    }
    all
}

/// Whether its check fails in every run, whatever someone repairs.
pub(super) fn is_never_checked(row: &ResourceRecord) -> bool {
    code_of(row) == Some(Code::NotChecked) && may_empty_foreign_bucket(&row.resource_type)
}

/// Returns what gets a teardown past the resource, or `None` if it is no obstacle.
fn way_out(row: &ResourceRecord) -> Option<WayOut> {
    if is_never_checked(row) {
        return Some(WayOut::Confirm);
    }
    if let Some((code, _)) = row.guard() {
        return code.way_out();
    }
    if let Some(remedy) = row.remedy() {
        return Some(remedy.way_out());
    }
    match (row.status, &row.reason, &row.check.result) {
        (Status::Waiting | Status::InFlight | Status::InProgress | Status::Deleted | Status::Retained, ..) => None,
        // A nested stack fails by itself only if its state or its policy cannot be read.
        _ if is_nested_stack(row) => {
            (row.status == Status::Failed && !row.has_reason(Code::ChildFailed)).then_some(WayOut::Retain)
        }
        (Status::Skipped, Some(Reason::Ebb(Code::Guarded)), Some(Preflight::Refuses { reason, .. })) => reason.way_out(),
        (_, Some(Reason::Ebb(code)), _) => code.way_out(),
        (Status::Blocked, ..) => None,
        (Status::Failed | Status::Skipped, ..) => Some(WayOut::Retry),
    }
}

/// The code of Ebb because of which it stays. For a guarded resource, that of its check.
pub(super) fn code_of(row: &ResourceRecord) -> Option<Code> {
    match (&row.reason, &row.check.result) {
        (None | Some(Reason::Ebb(Code::Guarded)), Some(Preflight::Refuses { reason, .. })) => Some(*reason),
        (reason, _) => reason.as_ref()?.code(),
    }
}

fn is_nested_stack(row: &ResourceRecord) -> bool {
    row.resource_type == "AWS::CloudFormation::Stack"
}
