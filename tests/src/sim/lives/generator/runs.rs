//! Starts Ebb's runs in a random story, and lets the oracle judge them.

use std::collections::BTreeSet;

use ebb_engine::marks::paths::MarkPaths;
use ebb_model::cdkd::keys::{needed_key, retained_mark};
use ebb_model::time::days;
use serde_json::{Value, json};

use super::{Generator, LONGEST_STORY, STACKS};
use crate::sim::leftovers::has_settled;
use crate::sim::lives::Part;
use crate::sim::lives::account::Id;
use crate::sim::lives::oracle::{Asked, Life};
use crate::sim::lives::story::{Story, TWO_WEEKS, key_of};
use crate::sim::neighbours::HOME;
use crate::sim::world::START;

const PREFIXES: [&str; 2] = ["cdkd", "team"];

/// Where the released formats put the marks of a resource.
pub(super) fn marks_of(id: &Id) -> [String; 3] {
    let (service, _) = id.resource_type.rsplit_once("::").unwrap_or_default();
    let name = format!("{service}\n{}", id.physical_id);
    [needed_key(&id.physical_id), retained_mark(HOME, &name), retained_mark("global", &name)]
}

impl Generator {
    pub(super) fn tear_down_at_random(&mut self, stack: &str, life: &Life) {
        let options = json!({"deleteData": true, "deleteRetained": self.rng.chance(250), "deleteLogs": self.rng.chance(300)});
        let data = self.data_of(life);
        let named = if data.is_some() && self.rng.chance(100) { data } else { None };
        self.tear_down_retaining(stack, options, named.as_ref());
    }

    pub(super) fn tear_down_retaining(&mut self, stack: &str, mut options: Value, named: Option<&Part>) {
        if let Some(part) = named {
            options["retainResources"] = json!([part.logical_id]);
            self.oracle.chosen(part);
        }
        self.tear_down(stack, options);
        if let Some(part) = named
            && !self.story.has_state(stack)
        {
            self.oracle.known.entry(part.id()).and_modify(|known| known.is_spared = true);
        }
    }

    fn tear_down(&mut self, stack: &str, options: Value) {
        let (began, delete_retained) = (self.story.now(), options["deleteRetained"] == true);
        self.oracle.lives.entry(stack.to_owned()).and_modify(|life| life.is_ending = true);
        // A fault can hide the old versions of the state, and the run then only warns.
        if self.story.sim.scenario.versioned && !self.has_faults {
            self.oracle.reads_history_of(stack);
        }
        let is_calm = self.judge(stack, |story| story.tear_down(stack, options));
        if self.story.has_state(stack) {
            let unread_marks = STACKS.map(|other| MarkPaths::in_stack(&key_of(other)).unread_stack(&key_of(other).stack));
            self.unlisted_marks.extend(self.story.stored().into_iter().filter(|path| unread_marks.contains(path)));
        } else {
            self.oracle.ended(stack, began, delete_retained, is_calm);
        }
    }

    pub(super) fn maybe_clean_up(&mut self, stack: &str) {
        if self.rng.chance(700) && self.alarms.is_empty() {
            self.clean_up(stack);
        }
    }

    pub(super) fn clean_up(&mut self, stack: &str) {
        if self.rng.chance(700) && self.story.now() - START < LONGEST_STORY - days(30) {
            self.story.pass_days(*self.rng.pick(&[1, 8, 15]));
        }
        if self.rng.chance(600) {
            return self.tidy(&key_of(stack).prefix);
        }
        let options = json!({"deleteData": true, "deleteRetained": self.rng.chance(500), "ifExists": true});
        self.oracle.will_look_at(stack, self.story.now());
        if self.judge(stack, |story| story.delete_leftovers(stack, options)) {
            self.oracle.looked_at(stack);
        }
    }

    fn tidy(&mut self, prefix: &str) {
        let stacks: Vec<&str> = STACKS.into_iter().filter(|stack| key_of(stack).prefix == prefix).collect();
        for stack in &stacks {
            self.oracle.will_look_at(stack, self.story.now());
        }
        if self.judge(prefix, |story| story.tidy_under(prefix)) {
            for stack in stacks {
                self.oracle.looked_at(stack);
            }
        }
    }

    /// Runs an execution for the stacks whose names begin with `start`, and judges its deletes. Returns whether nothing has disturbed it.
    fn judge(&mut self, start: &str, execute: impl FnOnce(&mut Story) -> Value) -> bool {
        let (sim, began, earlier) = (self.story.sim.clone(), self.story.now(), self.story.deletions().len());
        if self.has_faults && self.rng.chance(200) {
            self.story.stop_after = Some(self.rng.millis(0, 12_000));
            self.story.tell("someone will stop the next execution".to_owned());
        }
        let (executions, last_fault) = (sim.executions.all().len(), sim.log.notes().last_fault);
        let mut wanted = self.maybe_save_meanwhile(start);
        let is_saved_meanwhile = wanted.is_some();
        let unwanted = if wanted.is_none() { self.maybe_undo_meanwhile() } else { None };
        let output = execute(&mut self.story);
        if let Some(unwanted) = &unwanted {
            self.note_undo(unwanted);
        }
        let is_sweep = sim.executions.all()[executions].input["select"].is_object();
        // A sweep has chosen by the time at which it ends.
        let left_before = if is_sweep { self.story.now() - TWO_WEEKS } else { began };
        let deletions = self.story.deletions().split_off(earlier);
        let heard = self.story.heard.clone();
        let when = if is_sweep { "saved during tidy" } else { "saved during a teardown" };
        for (n, deletion) in deletions.iter().enumerate() {
            if let Some(wanted) = wanted.take_if(|_| earlier + n >= heard.deletions) {
                self.note_answer(&wanted, heard.is_saved, when);
            }
            let input = sim.executions.all().iter().find(|found| found.arn == deletion.execution).expect("it ran").input.clone();
            let asked = Asked {
                stack: format!("{}/{}", input["prefix"].as_str().unwrap_or("cdkd"), input["stack"].as_str().unwrap_or_default()),
                began,
                left_before: input.get("onlyLeftovers").map(|_| left_before),
                delete_retained: input["deleteRetained"] == true,
            };
            sim.count(if asked.left_before.is_some() { "leftovers deleted" } else { "resources deleted" });
            self.alarms.extend(self.oracle.deleted(deletion, &asked));
        }
        if let Some(wanted) = wanted {
            self.note_answer(&wanted, heard.is_saved, when);
        }
        // A saving that comes after the plan stops the delete, so that the run cannot finish.
        let has_heeded_a_saving = is_saved_meanwhile && output.to_string().contains("RetainedByRequest");
        let is_calm = sim.log.notes().last_fault == last_fault && !has_heeded_a_saving;
        if is_calm {
            let clusters = self.oracle.broken_clusters(&deletions);
            self.alarms.extend(clusters.iter().map(|cluster| format!("{cluster:?} stays, but has lost its writer")));
            let is_green =
                ["Deleted", "Empty", "LeftoversDeleted", "NothingToDo"].iter().any(|result| output["result"] == *result);
            self.alarms.extend((!is_green).then(|| format!("nothing refuses or fails, but the result is {}", output["result"])));
        }
        is_calm
    }

    pub(super) fn end_faults(&mut self) {
        self.is_over = true;
        if std::mem::take(&mut self.has_faults) {
            self.story.pass_days((START + LONGEST_STORY - self.story.now()).as_secs() / days(1).as_secs() + 1);
        }
    }

    pub(super) fn end(&mut self) {
        if !self.alarms.is_empty() {
            return;
        }
        self.end_faults();
        for stack in STACKS {
            if self.story.has_state(stack) {
                self.tear_down(stack, json!({"deleteData": true}));
            }
        }
        if !self.empty_account() {
            return;
        }
        self.story.sim.count("accounts emptied");
        for id in self.oracle.never_deleted().into_iter().cloned().collect::<Vec<_>>() {
            self.story.delete_id_by_hand(&id);
            self.oracle.deleted_by_hand(&id);
        }
        if self.empty_account() {
            self.empty_bucket();
        }
    }

    /// Runs the schedule under each prefix every 15 days, until `is_done`.
    fn tidy_until(&mut self, rounds: usize, is_done: impl Fn(&Generator) -> bool) -> bool {
        for _ in 0..rounds {
            if !self.alarms.is_empty() || is_done(self) {
                break;
            }
            self.story.pass_days(15);
            for prefix in PREFIXES {
                self.tidy(prefix);
            }
        }
        self.alarms.is_empty() && is_done(self)
    }

    /// Whether Ebb deletes all that it may delete.
    fn empty_account(&mut self) -> bool {
        // A use ends, then a database goes, then its snapshot, then the key, and each of them may be under the other prefix.
        let is_empty = self.tidy_until(7, |generator| generator.oracle.needless().is_empty());
        if !is_empty && self.alarms.is_empty() && has_settled(&self.story.sim) {
            self.alarms.push(format!("these are never deleted: {:?}{}", self.oracle.needless(), self.story.text_of_stored()));
        }
        is_empty
    }

    /// Nothing exists any more, so Ebb has nothing to remember once the last key's 30 days are over.
    fn empty_bucket(&mut self) {
        let lasting: BTreeSet<String> =
            self.oracle.marked_for_good().flat_map(marks_of).chain(self.unlisted_marks.clone()).collect();
        if self.tidy_until(4, |generator| generator.story.stored().is_subset(&lasting)) {
            self.story.sim.count(if self.story.stored().is_empty() { "buckets emptied" } else { "buckets with a mark for good" });
        } else if self.alarms.is_empty() && has_settled(&self.story.sim) {
            let needless = &self.story.stored() - &lasting;
            self.alarms.push(format!("the account is empty, but {needless:?} remain of:{}", self.story.text_of_stored()));
        }
    }
}
