//! A run record up to version 2 tells a cause only in a sentence. This module reads those sentences.
//! The texts here are the stored ones: they stay as they are when today's messages change.

use ebb_model::cause::warning::{WarningKind, Warnings};
use ebb_model::provider::progress::FinalSnapshot;
use ebb_model::{Refusal, RunResult};

use crate::{RunRecord, Status};

const REFUSALS: &[(&str, Refusal)] = &[
    ("AllowDeleteRetained: ", Refusal::AllowDeleteRetained),
    ("AllowStacks: ", Refusal::AllowStacks),
    ("AllowedRegions: ", Refusal::AllowedRegions),
    ("AllowedTargetRoles: ", Refusal::AllowedTargetRoles),
    ("DenyOptions: ", Refusal::DenyOptions),
    ("DenyStacks: ", Refusal::DenyStacks),
    ("DenyTypes: ", Refusal::DenyTypes),
    ("ExtendedRights: ", Refusal::ExtendedRights),
    ("Kept: ", Refusal::Kept),
    ("MaxResources: ", Refusal::MaxResources),
    ("MaxStacks: ", Refusal::MaxStacks),
    ("Paused: ", Refusal::Paused),
    ("ProtectTag: ", Refusal::ProtectTag),
    ("TrustedRequesters: ", Refusal::TrustedRequesters),
    ("nothing was deleted, because the preflight checks", Refusal::Guarded),
    ("only cdkd can delete", Refusal::NeedsCdkd),
    ("the stack was deployed again", Refusal::DeployedAgain),
    ("the stack was last deployed with terminationProtection", Refusal::TerminationProtection),
];

const WARNINGS: &[(&str, WarningKind)] =
    &[("the stack is locked by", WarningKind::Locked), ("the state still lists deleted resources", WarningKind::StateNotWritten)];

/// Reads the cause of a refusal that names none from its message. Returns `None` for another result or an unknown message.
fn refusal(result: RunResult, message: &str) -> Option<Refusal> {
    match result {
        RunResult::LockHeld if message.contains(" is held by ebb@") => Some(Refusal::LockedByTeardown),
        RunResult::LockHeld => Some(Refusal::LockedByOther),
        RunResult::Refused => REFUSALS.iter().find(|(start, _)| message.starts_with(start)).map(|(_, refusal)| *refusal),
        _ => None,
    }
}

/// Fills in the cause of the refusal, the kinds of warnings and the final snapshots of an old record, from its sentences.
pub(super) fn complete_record(record: &mut RunRecord) {
    if let Some(run_error) = &mut record.run_error {
        run_error.refusal = run_error.refusal.or_else(|| refusal(run_error.run_result, &run_error.message));
    }
    add_kinds(&mut record.warnings);
    for row in record.resources.values_mut().filter(|row| row.status == Status::Deleted && row.delete.final_snapshot.is_none()) {
        row.delete.final_snapshot = final_snapshot(row.message.as_deref());
    }
}

/// Gives a warning without a kind the one that the beginning of its text shows.
fn add_kinds(warnings: &mut Warnings) {
    for warning in warnings.iter_mut().filter(|warning| warning.kind == WarningKind::General) {
        if let Some((_, kind)) = WARNINGS.iter().find(|(start, _)| warning.text.starts_with(start)) {
            warning.kind = *kind;
        }
    }
}

/// Reads the final snapshot from the message of a deleted resource, or returns `None` if that names none.
fn final_snapshot(note: Option<&str>) -> Option<FinalSnapshot> {
    if let Some(name) = note?.strip_prefix("final snapshot: ") {
        return Some(FinalSnapshot::taken(name));
    }
    let rest = note?.strip_prefix("it did not exist any more: check whether its final snapshot ")?;
    Some(FinalSnapshot::unsure(rest.strip_suffix(" exists")?))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::migrate;

    #[test]
    fn a_record_of_version_2_gets_its_causes() {
        let mut record = json!(RunRecord { record_version: 2, ..RunRecord::default() });
        record["runError"] = json!({"runResult": "Refused", "message": "Kept: S is kept"});
        record["warnings"] = json!(["other", "the stack is locked by jo"]);
        let record = migrate::run_record(record.to_string().as_bytes()).unwrap();
        assert_eq!(record.run_error.unwrap().refusal, Some(Refusal::Kept));
        assert_eq!(
            Vec::from_iter(record.warnings.iter().map(|warning| warning.kind)),
            [WarningKind::General, WarningKind::Locked]
        );
    }

    #[test]
    fn a_record_of_version_2_gets_its_final_snapshots() {
        let mut record = json!(RunRecord { record_version: 2, ..RunRecord::default() });
        let row = |message: &str| json!({"type": "AWS::RDS::DBInstance", "status": Status::Deleted, "message": message});
        record["resources"] = json!({
            "S/A": row("final snapshot: a-1"),
            "S/B": row("it did not exist any more: check whether its final snapshot b-1 exists"),
            "S/C": row("no final snapshot"),
        });
        let record = migrate::run_record(record.to_string().as_bytes()).unwrap();
        let snapshots = Vec::from_iter(record.resources.into_values().map(|row| row.delete.final_snapshot));
        assert_eq!(snapshots, [Some(FinalSnapshot::taken("a-1")), Some(FinalSnapshot::unsure("b-1")), None]);
    }
}
