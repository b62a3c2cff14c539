//! Decides which stacks of a command stay while one of them is locked.
//!
//! For example, a deployment of `Api` is adding a table with the key of `Data`. No state shows that yet, so a teardown of `Data`
//! would delete the key. So each stack that may have a key or data stays, and so do the stacks that wait for it.

use std::collections::BTreeSet;

use ebb_catalog::parts::is_store;
use ebb_model::{RunResult, WarningKind};

use super::group::GroupRow;
use crate::RunOutput;
use crate::sweep::payload::StackResult;

/// What happens to a stack while stacks of its command are locked.
#[derive(Debug, PartialEq, Eq)]
pub enum AmongLocked {
    Starts,
    /// Its dry run was refused or has failed, and that is its end.
    EndsAsPlanned,
    /// It stays for the lock of the stack `holder`. `why` is for people.
    Stays {
        holder: String,
        why: String,
    },
}

/// Says whether a dry run has found its stack locked. One that has failed does not show that an earlier lock is gone.
pub fn is_locked(dry_run: &RunOutput, was_locked: bool) -> bool {
    let has_failed = !dry_run.result.succeeds_in(true);
    dry_run.result == RunResult::LockHeld || dry_run.warning_kinds.contains_key(&WarningKind::Locked) || was_locked && has_failed
}

/// Judges a stack by its dry run, which has listed resources of these `types`, while the `locked` stacks are still locked.
pub fn judge(stack: &str, dry_run: &RunOutput, types: &[&str], locked: &[&str]) -> AmongLocked {
    let Some(other) = locked.first() else { return AmongLocked::Starts };
    if StackResult::from_output(0, 0, dry_run.clone()).is_gone() {
        return AmongLocked::Starts;
    }
    if ![RunResult::DryRun, RunResult::ActiveImports].contains(&dry_run.result) {
        return AmongLocked::EndsAsPlanned;
    }
    if let Some(warning) = dry_run.warning_kinds.get(&WarningKind::Locked) {
        let holder = dry_run.locked.as_ref().map_or(stack, |nested| &nested.stack);
        return AmongLocked::Stays { holder: holder.to_owned(), why: warning.clone() };
    }
    let is_listed = dry_run.plan.as_ref().is_some_and(|plan| plan.resources <= types.len());
    if is_listed && !types.iter().any(|resource_type| is_store(resource_type)) {
        return AmongLocked::Starts;
    }
    let why = format!("{other} is locked, and its deployment may need a key or data of this stack");
    AmongLocked::Stays { holder: (*other).to_owned(), why }
}

/// Says for each stack whether it `stays` itself, or has to wait for a stack that does.
pub fn with_waiting(mut stays: Vec<bool>, rows: &[GroupRow]) -> Vec<bool> {
    while let Some(row) = rows.iter().find(|row| !stays[row.n] && row.after.iter().chain(&row.goes_with).any(|n| stays[*n])) {
        stays[row.n] = true;
    }
    stays
}

/// Lists the stacks that a later command has to name with the stack `n`: all that are `staying`, so that each gets the same advice,
/// and those that have to be deleted before or with any of these. That also holds for a stack without a key, because the running
/// deployment can still give it one.
pub fn named_with(n: usize, staying: &[bool], rows: &[GroupRow]) -> BTreeSet<usize> {
    let mut found = BTreeSet::from_iter((0..staying.len()).filter(|other| staying[*other]));
    let mut open = Vec::from_iter(found.iter().copied().chain([n]));
    while let Some(next) = open.pop() {
        let Some(row) = rows.get(next) else { continue };
        for other in row.after.iter().chain(&row.goes_with) {
            if found.insert(*other) {
                open.push(*other);
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_stack_stays_with_its_consumers_and_with_its_cycle() {
        let row = |n: usize, after: &[usize], goes_with: &[usize]| -> GroupRow {
            let row = json!({"n": n, "stack": "S", "region": "r", "after": after, "goesWith": goes_with, "written": {},
                "status": "waiting"});
            serde_json::from_value(row).unwrap()
        };
        let rows = [row(0, &[], &[1]), row(1, &[], &[0]), row(2, &[0], &[]), row(3, &[], &[])];

        assert_eq!(with_waiting(vec![false, true, false, false], &rows), [true, true, true, false]);
        assert_eq!(named_with(2, &[false; 4], &rows), [0, 1].into());
        assert!(named_with(3, &[false; 4], &rows).is_empty());
    }
}
