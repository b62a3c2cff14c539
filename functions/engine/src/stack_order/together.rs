//! Tears down a *cycle*: stacks that need each other without imports. Each of their teardowns alone would be refused, or would
//! retain what the others need.
//!
//! For example, a function of `Api` sends to a queue of `Jobs`, and a function of `Jobs` calls the URL of `Api`. If a sweep has
//! chosen both, it does this:
//!
//! 1. It makes a dry run of each member, with the others in `goesWith`. Each must show that its whole stack would be deleted.
//!    Otherwise no member starts.
//! 2. It starts the teardowns with the same `goesWith`, so that none is refused for the sake of another member.
//! 3. A teardown leaves a key or a container in its state while another member still needs it. The sweep repeats that teardown
//!    when the other members are deleted.

use std::collections::BTreeMap;

use ebb_model::RunResult;
use ebb_model::request::{MAX_ID_BYTES, MAX_IDS};
use serde::{Deserialize, Serialize};

use super::Edge;
use super::group::{GroupRow, Status};
use crate::sweep::payload::StackResult;

/// The dry run of a stack in a cycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Check {
    Running,
    /// Its teardown would delete the whole stack.
    Passed,
    /// Something would stay, or the result is not known.
    Failed,
}

impl Check {
    pub(super) fn from_result(result: Option<&StackResult>) -> Check {
        if result.is_some_and(StackResult::is_clean_plan) { Check::Passed } else { Check::Failed }
    }
}

/// Returns the other members of the cycle of `row`.
fn others<'a>(row: &'a GroupRow, group: &'a [GroupRow]) -> impl Iterator<Item = &'a GroupRow> {
    group.iter().filter(|other| row.goes_with.contains(&other.n))
}

/// The members of its cycle that need it.
pub(super) fn dependents<'a>(row: &'a GroupRow, group: &'a [GroupRow]) -> impl Iterator<Item = &'a GroupRow> {
    group.iter().filter(|other| row.needed_by.contains(&other.n) && !row.after.contains(&other.n))
}

/// Says whether the others can count on the stack's delete: it is gone, or has passed its dry run or begun, and does not stay.
fn goes(row: &GroupRow) -> bool {
    row.is_gone() || (row.is_repeated || row.check == Some(Check::Passed)) && !row.stays()
}

/// Whether the stack's teardown waits for the members that need it. Its first teardown waits until their dry runs have passed.
/// Its second teardown waits until they are deleted, or wait for a second teardown themselves.
pub(super) fn waits_for_dependents(row: &GroupRow, group: &[GroupRow]) -> bool {
    let is_through = |other: &GroupRow| other.is_gone() || other.is_repeated && !other.stays();
    !needs_check(row, group) && !dependents(row, group).all(|other| if row.is_repeated { is_through(other) } else { goes(other) })
}

/// The result of a stack whose dry run was not clean. The stacks that need it stay with it, so it is not torn down in part
/// either.
pub(super) fn failed_check(row: &GroupRow, step: u64, found: Option<&StackResult>) -> StackResult {
    let why = found.and_then(|found| found.message.as_deref()).unwrap_or("its result is unknown");
    let result = found.map_or(RunResult::Error, |found| found.result);
    let result = if result == RunResult::DryRun { RunResult::Refused } else { result };
    let message = format!("it can only be deleted together with stacks that need it, and its dry run is not clean: {why}");
    let (report, refusal) = (found.and_then(|found| found.report.clone()), found.and_then(|found| found.refusal));
    let locked = found.and_then(|found| found.locked.clone());
    StackResult { report, refusal, locked, ..StackResult::new(row.n, step, result, &message) }
}

/// Whether `row` stays because `other` does. Each member deletes what the others need, which is right only if all are deleted. So
/// when one member stays, all that have not begun stay, too.
pub(super) fn stays_with(row: &GroupRow, other: &GroupRow, group: &[GroupRow]) -> bool {
    let has_needs = || others(row, group).chain([row]).any(|member| dependents(member, group).next().is_some());
    !row.is_repeated && row.goes_with.contains(&other.n) && has_needs()
}

/// Whether the stack's dry run comes next. The last one of a cycle needs none.
pub(super) fn needs_check(row: &GroupRow, group: &[GroupRow]) -> bool {
    row.check.is_none() && !row.is_repeated && others(row, group).any(|other| other.status == Status::Waiting)
}

/// Whether the stack's teardown waits for the dry run of another one. It does not wait for a stack that waits for it.
pub(super) fn waits_for_checks(row: &GroupRow, group: &[GroupRow]) -> bool {
    let is_open = |other: &GroupRow| other.is_being_checked() || other.is_ready(group) && needs_check(other, group);
    !needs_check(row, group) && others(row, group).any(is_open)
}

/// The edges that let all stacks of a cycle wait for the consumers of each. If one of those stays, none of the cycle starts.
pub(crate) fn common_consumers(edges: &[Edge], cycles: &[Vec<usize>]) -> Vec<Edge> {
    let mut common = Vec::new();
    for cycle in cycles {
        for (consumer, _) in edges.iter().filter(|(from, to)| cycle.contains(to) && !cycle.contains(from)) {
            common.extend(cycle.iter().map(|member| (*consumer, *member)));
        }
    }
    common
}

/// For each chosen stack, the others of its cycle. `position` has the numbers of the chosen ones, and `edges` are those of all
/// stacks. A cycle counts only if the whole of it is chosen, and no stack that stays reads from it.
pub(crate) fn companions(edges: &[Edge], cycles: &[Vec<usize>], position: &BTreeMap<usize, usize>) -> Vec<Vec<usize>> {
    let mut companions = vec![Vec::new(); position.len()];
    for cycle in cycles {
        if edges.iter().any(|(from, to)| cycle.contains(to) && !position.contains_key(from)) {
            continue;
        }
        let members: Vec<usize> = cycle.iter().filter_map(|member| position.get(member).copied()).collect();
        for &member in &members {
            companions[member] = members.iter().copied().filter(|&other| other != member).collect();
        }
    }
    companions
}

/// The stacks in `goesWith` for the teardown of `row`. If a member of the cycle may stay, these are only the members that need
/// the stack and will be deleted.
pub(super) fn going_with<'a>(row: &'a GroupRow, group: &'a [GroupRow], dry_run: bool) -> Vec<&'a GroupRow> {
    let mut others: Vec<&GroupRow> = others(row, group).collect();
    if !(dry_run || row.is_being_checked() || goes(row) && others.iter().all(|other| goes(other))) {
        others = dependents(row, group).filter(|other| goes(other)).collect();
    }
    others
}

/// Returns the names for the stack's `goesWith`: those of `going_with`, and its producers with access that it can count on.
/// Returns none if a request has no room for all.
pub(super) fn goes_with(row: &GroupRow, group: &[GroupRow], dry_run: bool) -> Vec<String> {
    let mut others = going_with(row, group, dry_run);
    others.extend(row.producers_with_access(group).filter(|other| dry_run || row.is_being_checked() || goes(other)));
    let name = |other: &&GroupRow| match other.region == row.region {
        true => other.stack.clone(),
        false => format!("{}/{}", other.region, other.stack),
    };
    let names: Vec<String> = others.iter().map(name).collect();
    let fits = names.len() <= MAX_IDS && names.iter().map(String::len).sum::<usize>() <= MAX_ID_BYTES;
    if fits { names } else { Vec::new() }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 0 and 1 name each other, and 2 reads from 1.
    const EDGES: [Edge; 3] = [(0, 1), (1, 0), (2, 1)];

    #[test]
    fn a_cycle_waits_for_the_consumers_of_all_its_stacks() {
        assert_eq!(common_consumers(&EDGES, &[vec![0, 1]]), [(2, 0), (2, 1)]);
    }

    #[test]
    fn a_cycle_goes_together_only_if_all_of_it_and_its_consumers_are_chosen() {
        let result_for = |chosen: &[usize]| {
            let position = chosen.iter().enumerate().map(|(at, n)| (*n, at)).collect();
            companions(&EDGES, &[vec![0, 1]], &position)
        };
        assert_eq!(result_for(&[2, 0, 1]), [vec![], vec![2], vec![1]]);
        assert!(result_for(&[0, 1]).concat().is_empty() && result_for(&[2, 0]).concat().is_empty());
    }

    #[test]
    fn a_stack_that_stays_ends_the_agreement() {
        let row = |n: usize, region: &str, status: Status| GroupRow {
            n,
            stack: format!("S{n}"),
            region: region.into(),
            after: vec![3],
            goes_with: vec![1, 2],
            needed_by: Vec::new(),
            follows: Vec::new(),
            granted_to: Vec::new(),
            check_id: None,
            is_repeated: false,
            check: Some(Check::Passed),
            turn: None,
            written: BTreeMap::new(),
            status,
            blocked_by: None,
            result: None,
            plan: None,
        };
        let result_for = |status: Status, dry_run: bool| {
            let others =
                [row(1, "us-east-1", Status::Running), row(2, "eu-west-1", status), row(3, "us-east-1", Status::Running)];
            goes_with(&row(0, "us-east-1", Status::Running), &others, dry_run)
        };
        assert_eq!(result_for(Status::Waiting, false), ["S1", "eu-west-1/S2"]);
        assert_eq!(result_for(Status::Ended, false), [""; 0]);
        assert_eq!(result_for(Status::Waiting, true), ["S1", "eu-west-1/S2"]);
    }
}
