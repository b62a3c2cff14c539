//! Releases up to 0.1.0 tell a cause only in a sentence. This module reads their sentences, and no other code reads any. The
//! texts here are those of the releases: they stay as they are when today's messages change.

use crate::base::warning::{WarningKind, WarningKinds};
use crate::ports::progress::FinalSnapshot;
use crate::record::leftovers::snapshot_note::Snapshot;
use crate::{Refusal, RunOutput, RunRecord, RunResult, Status, TaskOutcome, TaskResult};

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

/// The cause of a refusal that names none.
pub fn refusal(result: RunResult, message: &str) -> Option<Refusal> {
    match result {
        RunResult::LockHeld if message.contains(" is held by ebb@") => Some(Refusal::LockedByTeardown),
        RunResult::LockHeld => Some(Refusal::LockedByOther),
        RunResult::Refused => REFUSALS.iter().find(|(start, _)| message.starts_with(start)).map(|(_, refusal)| *refusal),
        _ => None,
    }
}

/// Whether this is how a release up to 0.7.0 refuses a sender's keep or retain.
pub fn knows_no_objections(message: &str) -> bool {
    message.starts_with("`objection` is not a field")
}

/// Adds the causes that the output of an older installation has only in words.
pub fn complete_output(output: &mut RunOutput) {
    output.refusal = output.refusal.or_else(|| refusal(output.result, &output.message));
    add_kinds(&output.warnings, &mut output.warning_kinds);
}

/// A worker of an earlier release may have answered while the installation was updated.
pub fn complete_result(mut result: TaskResult) -> TaskResult {
    if result.outcome == TaskOutcome::Deleted && result.final_snapshot.is_none() {
        result.final_snapshot = final_snapshot(result.message.as_deref());
    }
    result
}

pub(super) fn complete_record(record: &mut RunRecord) {
    if let Some(run_error) = &mut record.run_error {
        run_error.refusal = run_error.refusal.or_else(|| refusal(run_error.run_result, &run_error.message));
    }
    add_kinds(&record.warnings, &mut record.warning_kinds);
    for row in record.resources.values_mut().filter(|row| row.status == Status::Deleted && row.final_snapshot.is_none()) {
        row.final_snapshot = final_snapshot(row.message.as_deref());
    }
}

fn add_kinds(warnings: &[String], kinds: &mut WarningKinds) {
    for (start, kind) in WARNINGS {
        if let Some(warning) = warnings.iter().find(|warning| warning.starts_with(start)) {
            kinds.entry(*kind).or_insert_with(|| warning.clone());
        }
    }
}

fn final_snapshot(note: Option<&str>) -> Option<FinalSnapshot> {
    Some(match Snapshot::in_note(note?)? {
        Snapshot::Taken(name) => FinalSnapshot::taken(name),
        Snapshot::Unsure(name) => FinalSnapshot::unsure(name),
    })
}

impl<'a> Snapshot<'a> {
    /// The final snapshot that a note of release 0.1.0 names.
    pub fn in_note(note: &'a str) -> Option<Self> {
        let unsure = note.strip_prefix("it did not exist any more: check whether its final snapshot ");
        note.strip_prefix("final snapshot: ")
            .map(Snapshot::Taken)
            .or_else(|| unsure?.strip_suffix(" exists").map(Snapshot::Unsure))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_output_of_an_older_app_gets_its_causes() {
        let completed = |json| {
            let mut output: RunOutput = serde_json::from_value(json).unwrap();
            complete_output(&mut output);
            (output.refusal, Vec::from_iter(output.warning_kinds.into_keys()))
        };
        assert_eq!(completed(json!({"result": "Refused", "message": "Kept: S is kept"})), (Some(Refusal::Kept), vec![]));
        let named = json!({"result": "Refused", "message": "Kept: S is kept", "refusal": "Paused"});
        assert_eq!(completed(named), (Some(Refusal::Paused), vec![]));
        let locked = json!({"result": "DryRun", "warnings": ["other", "the stack is locked by jo"]});
        assert_eq!(completed(locked), (None, vec![WarningKind::Locked]));
        let newer = json!({"result": "Refused", "refusal": "Novel", "warningKinds": {"Novel": "x"}});
        assert_eq!(completed(newer), (Some(Refusal::Unknown), vec![WarningKind::Unknown]));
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
        let record = RunRecord::parse(record.to_string().as_bytes()).unwrap();
        let snapshots = Vec::from_iter(record.resources.into_values().map(|row| row.final_snapshot));
        assert_eq!(snapshots, [Some(FinalSnapshot::taken("a-1")), Some(FinalSnapshot::unsure("b-1")), None]);
    }
}
