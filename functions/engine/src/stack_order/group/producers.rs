//! A producer can have access to the data of its own importer, which is deleted first. A sweep ignores that grant only if a dry run
//! has shown that it can then delete the producer, too.
//!
//! For example, `Web` imports from `Core`, and a policy of `Core` names a table of `Web`. Before any teardown, the sweep plans `Web`,
//! and then `Core` with that plan assumed. If `Core` has a full bucket, the teardown of `Web` retains the table.

use std::collections::BTreeSet;

use super::{Check, Group, GroupRow, Status};

impl Group {
    /// Returns the stacks whose dry runs come next: producers that have access to their importers, and the stacks before them. A
    /// cycle has its own dry runs.
    pub(super) fn to_plan_ahead(&self) -> BTreeSet<usize> {
        let is_waiting = |row: &&GroupRow| row.status == Status::Waiting;
        let importers = self.stacks.iter().filter(is_waiting).filter(|row| !row.granted_to.is_empty());
        let mut open: Vec<&GroupRow> = importers.flat_map(|row| row.producers_with_access(&self.stacks)).collect();
        let mut seen = BTreeSet::new();
        let mut next = BTreeSet::new();
        while let Some(row) = open.pop() {
            if !is_waiting(&row) || row.check.is_some() || !row.goes_with.is_empty() || !seen.insert(row.n) {
                continue;
            }
            if row.before(&self.stacks).all(|other| other.is_over() || other.is_planned_ahead()) {
                next.insert(row.n);
            }
            open.extend(row.before(&self.stacks));
        }
        next
    }

    /// The stacks that have not begun, and that have to be deleted if the `starting` ones ignore the grants of their producers.
    /// Someone can deploy one of them after its dry run.
    pub fn counted_on_for_grants(&self, starting: &[usize]) -> BTreeSet<usize> {
        let importers = self.stacks.iter().filter(|row| starting.contains(&row.n));
        let mut open: Vec<&GroupRow> = importers.flat_map(|row| row.producers_with_access(&self.stacks)).collect();
        let mut found = BTreeSet::new();
        while let Some(row) = open.pop() {
            if row.status == Status::Waiting && !row.is_repeated && !row.is_being_checked() && found.insert(row.n) {
                open.extend(row.before(&self.stacks));
            }
        }
        found
    }

    /// Says whether dry runs for producers with access to their importers are running or still to start. No teardown starts
    /// meanwhile.
    pub(super) fn is_planning_ahead(&self) -> bool {
        self.stacks.iter().any(|row| row.is_being_checked() && row.goes_with.is_empty()) || !self.to_plan_ahead().is_empty()
    }

    /// Says whether the stack's next execution is a dry run ahead of the teardowns, for a producer with access to its importer.
    /// It also is if the producer has dropped out since the stack was found free.
    pub(super) fn starts_ahead(&self, row: &GroupRow) -> bool {
        self.to_plan_ahead().contains(&row.n) || row.before(&self.stacks).any(GroupRow::is_planned_ahead)
    }
}

impl GroupRow {
    /// Says whether the stack is in no cycle, has ended its dry run, clean or not, and waits for its teardown.
    fn is_planned_ahead(&self) -> bool {
        self.status == Status::Waiting && self.goes_with.is_empty() && matches!(self.check, Some(Check::Passed | Check::Failed))
    }

    /// The stacks of `granted_to` that the `group` is still going to delete.
    pub fn producers_with_access<'a>(&'a self, group: &'a [GroupRow]) -> impl Iterator<Item = &'a GroupRow> {
        let is_named =
            |other: &&GroupRow| self.granted_to.iter().any(|name| name.split_once('/') == Some((&other.region, &other.stack)));
        group.iter().filter(is_named).filter(|other| !other.stays() && !self.goes_with.contains(&other.n))
    }
}
