//! Which of the free stacks of a group enter a wave, and in which order.
//!
//! For example, thirty previews import from one base. All thirty enter one wave. Five start at once, and the others are *queued*:
//! whenever a teardown ends, the state machine lets the planner check the next one, and starts it. So a slow preview takes one
//! of five places, and only the base waits for it.
//!
//! The members of a cycle are never queued, because they have to start together.
//!
//! A cycle that does not fit into the first five places waits for the next wave, and so does the second teardown of a member.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{Group, GroupRow, MOST_ITEMS, Status, execution_name};
use crate::sweep::Sweep;
use crate::sweep::payload::{Item, MOST_RESULT};

/// The bytes for the sweep, a wave and its results, which are in one payload of at most 256 KiB.
const PAYLOAD: usize = 250 * 1024;
/// The most bytes of a queued item.
const QUEUED_ITEM: usize = 128;

/// Where a queued stack stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Turn {
    /// It counts as running, because only the state machine knows whether its turn has come.
    Queued,
    /// It did not start at its turn. A later wave checks it again, and records why it stays. It is not queued again, so that a
    /// check that always crashes cannot fill the history.
    Missed,
}

impl Group {
    /// The stacks whose teardowns can start at once. Their states must be checked first. A dry run waits for the plans
    /// that it assumes.
    pub fn free(&self, dry_run: bool) -> Vec<&GroupRow> {
        let running = self.stacks.iter().filter(|row| row.is_in_wave()).count();
        let room = MOST_ITEMS.saturating_sub(running);
        let mut free = self.whole_cycles(room, dry_run);
        free.extend(self.free_to_join(&free, dry_run));
        free.truncate(room);
        free
    }

    /// The free members of the cycles that fit into `room`. A cycle that fits into no wave gets all places of one.
    fn whole_cycles(&self, room: usize, dry_run: bool) -> Vec<&GroupRow> {
        let mut left: Vec<&GroupRow> = self.all_free(dry_run).filter(|row| row.starts_with_others(dry_run)).collect();
        let mut taken = Vec::new();
        while let Some(&first) = left.first() {
            let cycle: Vec<&GroupRow> = left.extract_if(.., |row| row.n == first.n || first.goes_with.contains(&row.n)).collect();
            if taken.len() + cycle.len().min(MOST_ITEMS) <= room {
                taken.extend(cycle);
            }
        }
        taken
    }

    /// The free stacks outside cycles that may share a wave with `starting` and with those that run. There are none if a cycle
    /// continues in the next wave: a slow teardown must not come between its dry runs and its teardowns, or between its members.
    fn free_to_join<'a>(&'a self, starting: &[&GroupRow], dry_run: bool) -> Vec<&'a GroupRow> {
        let is_starting = |row: &GroupRow| starting.iter().any(|one| one.n == row.n);
        let comes_later =
            |row: &GroupRow| row.status == Status::Waiting && !row.is_repeated && (!is_starting(row) || self.needs_check(row));
        let continues = |member: &GroupRow| {
            self.stacks.iter().any(|row| (row.n == member.n || member.goes_with.contains(&row.n)) && comes_later(row))
        };
        let mut members =
            self.stacks.iter().filter(|row| row.starts_with_others(dry_run) && (row.is_in_wave() || is_starting(row)));
        if members.any(continues) {
            return Vec::new();
        }
        self.all_free(dry_run).filter(|row| !row.starts_with_others(dry_run)).collect()
    }

    /// Queues the free stacks behind those that have started, as many as the payload has room for with their results.
    pub fn queue_rest(&mut self, sweep: &Sweep, location: usize) {
        if !sweep.dry_run && self.is_planning_ahead() {
            return;
        }
        let used = json!([sweep, self.items(sweep, location)]).to_string().len() + MOST_ITEMS * MOST_RESULT;
        let room = PAYLOAD.saturating_sub(used) / (QUEUED_ITEM + MOST_RESULT);
        let rest = self.free_to_join(&[], sweep.dry_run).into_iter().filter(|row| row.turn.is_none());
        let queued: Vec<usize> = rest.map(|row| row.n).take(room).collect();
        for row in self.stacks.iter_mut().filter(|row| queued.contains(&row.n)) {
            (row.status, row.turn) = (Status::Running, Some(Turn::Queued));
        }
    }

    /// The group in which a queued stack waits for its check, like one that starts at once. `None` if this step has not queued it.
    pub fn at_turn_of(mut self, n: usize, step: u64) -> Option<Group> {
        let row = self.stacks.iter_mut().find(|row| row.n == n && row.is_queued())?;
        (row.status, row.turn) = (Status::Waiting, None);
        (self.step == step).then_some(self)
    }

    /// The teardowns of this step, with the queued ones last. A repeated call returns the same ones.
    pub fn items(&self, sweep: &Sweep, location: usize) -> Vec<Item> {
        let mut rows: Vec<&GroupRow> = self.stacks.iter().filter(|row| row.is_in_wave()).collect();
        rows.sort_by_key(|row| row.is_queued());
        let request = |row: &GroupRow| row.request(sweep, location, &self.stacks);
        let item = |row: &GroupRow| Item {
            n: row.n,
            step: self.step,
            name: execution_name(sweep, location, row),
            request: if row.is_queued() { Value::Null } else { request(row) },
        };
        rows.into_iter().map(item).collect()
    }
}

impl GroupRow {
    fn is_queued(&self) -> bool {
        self.turn == Some(Turn::Queued)
    }

    /// Says whether the stack has to start together with the others of its cycle. In the plan of a sweep, the dry runs of a cycle
    /// do not depend on each other.
    fn starts_with_others(&self, dry_run: bool) -> bool {
        !dry_run && !self.goes_with.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::RunResult;
    use serde_json::json;

    use super::*;
    use crate::sweep::payload::StackResult;
    use crate::sweep::testing::{Stack, begun, deployed_again, everything, selection, stack, sweep};

    fn previews(count: usize, name: &str) -> Vec<Stack> {
        (0..count).map(|n| stack(&format!("{name}{n:03}")).imports(&["Net"])).chain([stack("Net")]).collect()
    }

    fn ring(count: usize, name: &str) -> Vec<Stack> {
        let member = |n: usize| format!("{name}{}", n % count);
        (0..count).map(|n| stack(&member(n)).reads_outputs(&[&member(n + 1), "Net"])).collect()
    }

    /// Runs the group to its end. `queued_start` says whether the queued stacks start at their turns.
    fn waves(stacks: &[Stack], sweep: &Sweep, queued_start: bool) -> Vec<Vec<Item>> {
        let (mut group, mut results, mut waves) = (Group::begin(&selection(stacks, &everything()), 0), Vec::new(), Vec::new());
        loop {
            group = begun(group.advance(&results, false), false, deployed_again(&[]));
            group.queue_rest(sweep, 0);
            let items = group.items(sweep, 0);
            if items.is_empty() {
                assert!(group.stacks.iter().all(GroupRow::is_gone), "{group:?}");
                return waves;
            }
            let end = |item: &Item| if item.request["dryRun"] == true { RunResult::DryRun } else { RunResult::Deleted };
            let started = items.iter().filter(|item| queued_start || !item.request.is_null());
            results = started.map(|item| StackResult::new(item.n, item.step, end(item), "")).collect();
            waves.push(items);
        }
    }

    /// Each wave as the first letters of its stacks. A dry run is in lower case, and a queued stack is a dot.
    fn sketch(stacks: &[Stack], queued_start: bool) -> Vec<String> {
        let letter = |item: &Item| match item.request["stack"].as_str() {
            Some(name) if item.request["dryRun"] == true => name[..1].to_lowercase(),
            name => name.unwrap_or(".")[..1].to_owned(),
        };
        let letters = |wave: &Vec<Item>| {
            let mut letters: Vec<String> = wave.iter().map(letter).collect();
            letters[..wave.len().min(5)].sort();
            letters.concat()
        };
        waves(stacks, &sweep(everything(), false), queued_start).iter().map(letters).collect()
    }

    #[test]
    fn all_free_stacks_enter_one_wave() {
        assert_eq!(sketch(&previews(12, "Web"), true), ["WWWWW.......", "N"]);
    }

    #[test]
    fn a_stack_that_missed_its_turn_holds_its_producer_and_is_not_queued_again() {
        assert_eq!(sketch(&previews(12, "Web"), false), ["WWWWW.......", "WWWWW", "WW", "N"]);
    }

    #[test]
    fn a_cycle_starts_together_and_right_after_its_dry_runs() {
        let with = |rings: Vec<Vec<Stack>>| -> Vec<Stack> { rings.into_iter().flatten().chain(previews(4, "App")).collect() };
        assert_eq!(sketch(&with(vec![ring(3, "X")]), true), ["xxx", "AAXXX..", "N"]);
        assert_eq!(sketch(&with(vec![ring(3, "X"), ring(3, "Xy")]), true), ["xxx", "AAXXX..", "xxx", "XXX", "N"]);
        assert_eq!(sketch(&with(vec![ring(7, "X")]), true), ["xxxxx", "xx", "XXXXX", "AAAXX.", "N"]);
    }

    #[test]
    fn a_wave_with_the_largest_results_fits_into_a_payload() {
        let stacks = previews(150, &"W".repeat(120));
        for (padding, at_least) in [(0, 100), (128 * 1024, 50)] {
            let sweep = Sweep { name: "n".repeat(padding), ..sweep(everything(), false) };
            let items = waves(&stacks, &sweep, true).remove(0);
            let payload = json!({
                "sweep": sweep, "at": {"location": 199, "group": 499}, "wave": {"next": "wave", "step": 999, "items": items},
                "results": vec!["r".repeat(2046); items.len()],
            });
            assert!(items.len() >= at_least && payload.to_string().len() <= 262_144, "{} items", items.len());
        }
    }
}
