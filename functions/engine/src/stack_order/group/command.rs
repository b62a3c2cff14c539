//! How one `ebb destroy` takes the stacks of a group. A sweep works in waves, because its state machine does. The command starts each
//! stack as soon as those before it have ended.
//!
//! For example, `Api` needs `Data`, and `Docs` needs nothing. `Api` and `Docs` start together. `Data` starts when `Api` has ended,
//! whether or not `Docs` has.

use std::collections::{BTreeMap, BTreeSet};

use super::{Group, GroupRow, Status, Turn};
use crate::stack_order::Edge;
use crate::sweep::RECORD_VERSION;

/// A stack, or all members of a cycle, whose turn has come.
#[derive(Debug, PartialEq, Eq)]
pub struct Start {
    pub members: Vec<usize>,
    /// Whether another waiting stack has not been [put off](Group::put_off) since the last end, so that waiting for it can help.
    pub can_wait: bool,
}

impl Group {
    /// Returns a group of so many stacks, whose order is not known.
    pub fn unordered(stacks: usize) -> Group {
        let stacks = (0..stacks).map(GroupRow::untied).collect();
        Group { record_version: RECORD_VERSION, execution: String::new(), step: 0, stacks }
    }

    /// Returns the order of a command with so many `stacks`. The later stack of each pair in `turns` follows the earlier one. A
    /// stack that can never start has no row yet, and follows all that have one.
    #[must_use]
    pub fn for_command(&self, stacks: usize, turns: &BTreeSet<Edge>) -> Group {
        let mut group = self.clone();
        let rows = self.stacks.len();
        group.stacks.extend((rows..stacks).map(GroupRow::untied));
        for row in &mut group.stacks {
            row.follows = turns.iter().filter(|(_, later)| *later == row.n).map(|(earlier, _)| *earlier).collect();
        }
        group
    }

    /// Lists the stacks that end before the stack `n` starts.
    pub fn before(&self, n: usize) -> Vec<usize> {
        self.stacks.iter().filter(|row| row.n == n).flat_map(|row| row.after.iter().chain(&row.follows)).copied().collect()
    }

    /// Marks the first free stack or cycle as running and returns it, or returns `None` if none can start now. At most `at_once`
    /// stacks run, or one larger cycle.
    pub fn start_next(&mut self, at_once: usize) -> Option<Start> {
        let running = self.stacks.iter().filter(|row| row.status == Status::Running).count();
        let mut waiting = self.stacks.iter().filter(|row| row.status == Status::Waiting).map(GroupRow::with_cycle);
        let members = waiting.find(|members| (running == 0 || running + members.len() <= at_once) && self.are_free(members))?;
        self.set_status(&members, Status::Running);
        let can_wait = self.stacks.iter().any(|row| row.status == Status::Waiting && row.turn.is_none());
        Some(Start { members, can_wait })
    }

    /// Notes that these stacks have ended, whether or not they are deleted.
    pub fn end(&mut self, members: &[usize]) {
        self.set_status(members, Status::Ended);
        for row in &mut self.stacks {
            row.turn = None;
        }
    }

    /// Lets these stacks wait behind all others.
    pub fn put_off(&mut self, members: &[usize]) {
        let rows = Vec::from_iter(self.stacks.extract_if(.., |row| members.contains(&row.n)));
        for row in rows {
            self.stacks.push(GroupRow { status: Status::Waiting, turn: Some(Turn::Missed), ..row });
        }
    }

    /// Says whether all other stacks for which these `members` wait have ended or are blocked.
    fn are_free(&self, members: &[usize]) -> bool {
        let mut others = self.stacks.iter().filter(|other| !members.contains(&other.n) && !other.is_over());
        !others.any(|other| self.stacks.iter().any(|row| members.contains(&row.n) && row.waits_for(other)))
    }

    fn set_status(&mut self, members: &[usize], status: Status) {
        for row in self.stacks.iter_mut().filter(|row| members.contains(&row.n)) {
            row.status = status;
        }
    }
}

impl GroupRow {
    /// Returns a row without a name. It stands for a stack of which Ebb knows no tie.
    fn untied(n: usize) -> GroupRow {
        GroupRow {
            n,
            stack: String::new(),
            region: String::new(),
            after: Vec::new(),
            goes_with: Vec::new(),
            needed_by: Vec::new(),
            follows: Vec::new(),
            granted_to: Vec::new(),
            is_repeated: false,
            check: None,
            check_id: None,
            turn: None,
            written: BTreeMap::new(),
            status: Status::Waiting,
            blocked_by: None,
            result: None,
            plan: None,
        }
    }

    /// Returns the numbers of this stack and of the others of its cycle, sorted.
    fn with_cycle(&self) -> Vec<usize> {
        let mut members = [&[self.n], self.goes_with.as_slice()].concat();
        members.sort_unstable();
        members
    }

    /// Says whether this stack starts only after `other` has ended. A row without a name waits for every row that has one.
    fn waits_for(&self, other: &GroupRow) -> bool {
        let comes_last = self.stack.is_empty() && !other.stack.is_empty();
        comes_last || self.after.contains(&other.n) || self.follows.contains(&other.n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn next(group: &mut Group, at_once: usize) -> Option<Vec<usize>> {
        group.start_next(at_once).map(|start| start.members)
    }

    fn named(stacks: usize) -> Group {
        let mut group = Group::unordered(stacks);
        for row in &mut group.stacks {
            row.stack = format!("S{}", row.n);
        }
        group
    }

    #[test]
    fn a_stack_starts_when_those_before_it_have_ended_and_one_without_a_row_comes_last() {
        let mut group = named(4);
        group.stacks[1].after = vec![0];
        let mut group = group.for_command(5, &BTreeSet::from([(2, 3)]));
        assert_eq!([next(&mut group, 5), next(&mut group, 5), next(&mut group, 5)], [Some(vec![0]), Some(vec![2]), None]);
        group.end(&[2]);
        assert_eq!([next(&mut group, 5), next(&mut group, 5)], [Some(vec![3]), None]);
        group.end(&[0, 3]);
        assert_eq!([next(&mut group, 5), next(&mut group, 5)], [Some(vec![1]), None]);
        group.end(&[1]);
        assert_eq!(next(&mut group, 5), Some(vec![4]));
    }

    #[test]
    fn a_cycle_starts_whole_and_exceeds_the_limit_only_alone() {
        let mut group = named(3);
        (group.stacks[1].goes_with, group.stacks[2].goes_with, group.stacks[2].after) = (vec![2], vec![1], vec![1]);
        assert_eq!([next(&mut group, 1), next(&mut group, 1)], [Some(vec![0]), None]);
        group.end(&[0]);
        assert_eq!(next(&mut group, 1), Some(vec![1, 2]));
    }

    #[test]
    fn a_stack_is_put_off_only_while_another_one_has_not_been() {
        let mut group = Group::unordered(3);
        for (n, can_wait) in [(0, true), (1, true), (2, false)] {
            assert_eq!(group.start_next(1), Some(Start { members: vec![n], can_wait }));
            if can_wait { group.put_off(&[n]) } else { group.end(&[n]) }
        }
        assert_eq!(group.start_next(1), Some(Start { members: vec![0], can_wait: true }));
    }
}
