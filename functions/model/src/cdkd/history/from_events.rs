//! What cdkd's events add to a history: every ID that they have, the creates that did not end, and when a resource left its state.

use std::collections::{BTreeMap, BTreeSet};

use super::runs::Line;
use super::{CLOCKS_DIFFER, History, LastSeen, Name, PastRun, Period, Place, StateNow, Unrecorded, is_in_aws};
use crate::cdkd::state::bare_row;
use crate::id::nesting;
use crate::{Instant, ProvisionedBy, Row};

/// An event after which a logical ID no longer means the resource that it meant before. The event does not name that resource.
pub(super) struct Ending {
    place: Place,
    how: LastSeen,
    at: Instant,
    /// What the last event before it has named there. `None` if cdkd has deleted that event.
    before: Option<Name>,
    /// Whether a deployment has rolled back a create of its own. With `cdkd rollback`, a person can choose what stays.
    undoes_own_create: bool,
}

/// Which deployment has made a resource. cdkd's create also takes over a bucket or a log group that exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Maker {
    /// One that ran then, and has not succeeded.
    Unsuccessful(Period),
    /// One that has not rolled it back either, so that the next one found it in AWS.
    Cancelled,
    /// One that has succeeded, or is not known.
    Other,
}

impl Line {
    pub(super) fn place(&self) -> Place {
        (self.stack_name.clone(), self.logical_id.clone())
    }

    /// Returns a row with only what the event tells: the type, the IDs, and which API has created the resource.
    pub(super) fn row(&self) -> Row {
        let provisioned_by = if self.provisioned_by == "cc-api" { ProvisionedBy::CloudControl } else { ProvisionedBy::Sdk };
        Row { provisioned_by, physical_id: self.physical_id.clone(), ..bare_row(&self.logical_id, &self.resource_type, "") }
    }
}

/// The runs after the last `cdkd destroy` that has really ended: all that is `recorded` today was created after it. In a bucket with
/// versions, the delete marker of the state file already shows where the stack was destroyed.
pub(super) fn runs_of_this_life(runs: &[PastRun], mut recorded: BTreeSet<Place>) -> &[PastRun] {
    for (position, run) in runs.iter().enumerate().rev() {
        if recorded.is_empty() && run.ends_life(StateNow::Gone) {
            return &runs[position + 1..];
        }
        for line in run.lines.iter().filter(|line| line.operation == "CREATE") {
            recorded.remove(&line.place());
        }
    }
    runs
}

impl History {
    /// Adds what the events of cdkd's `runs` tell, the oldest first: each resource, when it left its state, and each open create.
    pub(super) fn add_runs(&mut self, runs: &[PastRun]) {
        let mut current: BTreeMap<Place, Name> = BTreeMap::new();
        // A teardown has listed what it has left, and its events name nothing else.
        for run in runs.iter().filter(|run| !run.is_of_ebb()) {
            let is_destroy = run.is_destroy();
            let is_deployment = run.is_deployment();
            let is_unfinished = !is_destroy && !run.has_succeeded();
            let maker = if is_unfinished { Maker::Unsuccessful(run.period()) } else { Maker::Other };
            for line in run.lines.iter().filter(|line| !line.logical_id.is_empty()) {
                let name = Name::from_row(&line.row());
                let before = current.get(&line.place()).cloned();
                let how = match (&*line.event_type, &*line.operation) {
                    ("RESOURCE_SUCCEEDED", "DELETE") if is_destroy => Some(LastSeen::InUnfinishedDestroy),
                    ("RESOURCE_SUCCEEDED", "DELETE") => Some(LastSeen::Removed),
                    ("RESOURCE_SUCCEEDED", "UPDATE") if name != before => Some(LastSeen::Replaced),
                    ("ROLLBACK_RESOURCE_SUCCEEDED", _) => Some(LastSeen::RolledBack),
                    _ => None,
                };
                if let Some(how) = how {
                    current.remove(&line.place());
                    let undoes_own_create = is_deployment && line.operation == "CREATE";
                    self.endings.push(Ending {
                        place: line.place(),
                        how,
                        at: line.at(),
                        before: before.clone(),
                        undoes_own_create,
                    });
                }
                // A delete that cdkd has skipped leaves its resource, like a run that does not finish.
                self.add_event(line, maker, is_unfinished && name != before || line.event_type == "RESOURCE_SKIPPED");
                if line.event_type == "RESOURCE_SUCCEEDED" && line.operation != "DELETE" {
                    current.extend(name.map(|name| (line.place(), name)));
                }
            }
            self.add_begun(run);
        }
    }

    /// Notes the resource that an event names, and when it was last seen, unless a state records it today.
    fn add_event(&mut self, line: &Line, maker: Maker, is_of_unfinished_run: bool) {
        if ebb_catalog::is_custom_resource(&line.resource_type) {
            self.log_rows.add(&line.stack_name, &line.row(), line.at());
        }
        let Some(name) = self.unrecorded_name(&line.row()) else { return };
        let seen = self.seen.entry(name.clone()).or_insert_with(|| Unrecorded::new(&line.stack_name, line.row()));
        seen.is_of_unfinished_run |= is_of_unfinished_run;
        if line.event_type == "RESOURCE_SUCCEEDED" {
            seen.was_deployed |= maker == Maker::Other;
            seen.note_maker(if line.operation == "CREATE" { maker } else { Maker::Other }, &name, &self.endings);
        }
        // Today's cdkd also names what a rollback has retained.
        let is_sign_of_life = line.operation != "DELETE" && line.event_type != "ROLLBACK_RESOURCE_SUCCEEDED";
        if is_sign_of_life || !seen.seen_at.is_set() {
            seen.stack.clone_from(&line.stack_name);
            seen.row = line.row();
            seen.seen_at = line.at();
        }
        if is_sign_of_life {
            seen.endings_before = self.endings.len();
        }
    }

    /// Notes the creates that the run has begun and not ended, and forgets an earlier one where a create has now succeeded.
    fn add_begun(&mut self, run: &PastRun) {
        let mut open: BTreeMap<Place, &Line> = BTreeMap::new();
        for line in run.lines.iter().filter(|line| line.operation == "CREATE") {
            if line.event_type == "RESOURCE_STARTED" {
                open.insert(line.place(), line);
            } else {
                open.remove(&line.place());
            }
            // A create that fails proves nothing about an earlier one: that may have taken its name.
            if line.event_type == "RESOURCE_SUCCEEDED" {
                self.begun.remove(&line.place());
            }
        }
        for (place, line) in open {
            if is_in_aws(&line.row()) {
                let begun = Unrecorded::new(&line.stack_name, line.row());
                self.begun.insert(place, Unrecorded { last_seen: LastSeen::Begun, seen_at: line.at(), ..begun });
            }
        }
    }
}

impl Unrecorded {
    /// Updates which deployment has made the resource, after another event has named it.
    /// If several attempts fail, the first one has made it.
    fn note_maker(&mut self, new: Maker, name: &Name, endings: &[Ending]) {
        if new == Maker::Other || self.maker == Maker::Other {
            self.maker = new;
            return;
        }
        match self.ending(name, endings) {
            None => self.maker = Maker::Cancelled,
            Some(ending) if ending.undoes_own_create => {}
            Some(_) => self.maker = new,
        }
    }

    /// Returns the first ending since the resource's last event that is about it, or `None` if no event says how it has left.
    fn ending<'a>(&self, name: &Name, endings: &'a [Ending]) -> Option<&'a Ending> {
        endings[self.endings_before..].iter().find(|ending| self.ends_with(name, ending))
    }

    /// Notes what the events say about how and when it left its state.
    pub(super) fn note_ending(&mut self, name: &Name, endings: &[Ending]) {
        let Some(ending) = self.ending(name, endings) else {
            if self.is_of_unfinished_run && self.version.is_none() && self.last_seen != LastSeen::RolledBack {
                self.last_seen = LastSeen::InUnfinishedRun;
                self.left_at = self.left_at.max(self.seen_at);
            }
            return;
        };
        self.last_seen = ending.how;
        self.left_at = ending.at;
        self.is_undone_by_deployment = ending.undoes_own_create;
        if ending.undoes_own_create {
            match self.maker {
                Maker::Unsuccessful(period) => self.rolled_back_in = Some(period),
                Maker::Cancelled => self.last_seen = LastSeen::InUnfinishedRun,
                Maker::Other => {}
            }
        }
        if let Some(version) = &self.version {
            let is_about_it = version.is_last || ending.before.as_ref() == Some(name);
            self.is_removal_proven = is_about_it && matches!(ending.how, LastSeen::Removed | LastSeen::Replaced);
        }
    }

    /// Says whether the ending can be that of this resource or of a nested stack around it, by its time, its place and its name.
    fn ends_with(&self, name: &Name, ending: &Ending) -> bool {
        // If it had left the state before, someone has taken it out, and the event is about another resource.
        let had_left = self.version.as_ref().is_some_and(|version| ending.at > version.next_at + CLOCKS_DIFFER);
        if had_left || ending.at + CLOCKS_DIFFER < self.seen_at {
            return false;
        }
        let (stack, logical_id) = &ending.place;
        if *stack == self.stack && *logical_id == self.row.logical_id {
            return ending.before.as_ref().is_none_or(|before| before == name);
        }
        // cdkd has one event for the delete of a whole nested stack.
        ending.how != LastSeen::Replaced && nesting::is_within(&self.stack, &nesting::nested_name(stack, logical_id))
    }
}
