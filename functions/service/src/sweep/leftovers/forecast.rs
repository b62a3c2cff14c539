//! What the teardown of each due list would delete, with all that the bucket tells. [`Room`] says for how many lists that matters.

use std::collections::BTreeMap;

use ebb_engine::marks::holder::Gone;
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::stored::list::{Entry, List};
use ebb_engine::sweep::leftovers::{all_needed, is_time_to_ask, nothing_due, refused_by_aws, with_data};
use ebb_engine::sweep::room::Room;
use ebb_engine::sweep::select::{Earlier, Excluded, Forecast};
use ebb_engine::sweep::{Losses, Tree, losses_of_leftovers};
use ebb_engine::waves::{LeftoverFate, LeftoverFates, expect_last_answers, leftover_fates, leftovers_that_may_go};
use ebb_engine::{Graph, RunRecord};
use ebb_model::{Instant, Result, StackKey, StackRef};
use ebb_store::at_once;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::leftovers::check_stack;

use super::look::Prospect;
use super::{ListOfStack, Lists, let_time_run_out};
use crate::guardrails::extended_rights::usual_seconds;
use crate::survey::only_leftovers::{Around, first_record, survey_of};

#[derive(Default)]
pub(super) struct Forecasts {
    pub(super) verdicts: Vec<(usize, Result<Forecast>)>,
    pub(super) excluded: Vec<Excluded>,
    pub(super) lost_data: BTreeMap<StackRef, Vec<String>>,
    pub(super) losses: BTreeMap<StackRef, Losses>,
    pub(super) fates: BTreeMap<StackRef, LeftoverFates>,
    pub(super) waiting: Vec<Turn>,
}

/// The place of a list in the order in which a sweep takes them. Deletes can only move a list back.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Turn {
    rank: (Option<Instant>, Option<Instant>),
    /// S3 lists by this key.
    key: String,
    pub(crate) stack: StackRef,
}

/// What the run with a first record would delete.
pub(super) struct Going {
    /// If AWS lets it delete everything.
    at_most: Vec<Entry>,
    /// How many of them, if AWS answers the checks as it did last time.
    expected: usize,
    /// With those answers.
    pub(super) fates: LeftoverFates,
}

impl Going {
    /// Works out from a first record which of the entries that are still left its run would delete.
    pub(super) fn from_record(mut record: RunRecord, graph: &Graph, listed: &ListOfStack) -> Going {
        let mut at_most = leftovers_that_may_go(record.clone(), graph);
        at_most.retain(|entry| listed.still_left.contains(&entry.key()));
        expect_last_answers(&mut record);
        let mut fates = leftover_fates(record, graph);
        fates.retain(|key, _| listed.still_left.contains(key));
        let expected =
            fates.values().filter(|fate| matches!(fate, LeftoverFate::Deleted { .. } | LeftoverFate::Deferred)).count();
        Going { at_most, expected, fates }
    }

    /// Says how many entries the run is expected to delete, or whether it has none or only those that AWS has refused.
    pub(super) fn prospect(&self) -> Prospect {
        match self.expected {
            0 if self.at_most.is_empty() => Prospect::Nothing,
            0 => Prospect::RefusedByAws,
            entries => Prospect::Deletes(entries),
        }
    }
}

/// A list for which the sweep may start a run.
#[derive(Clone, Copy)]
struct DueList {
    at: usize,
    /// Whether it gets a run even if nothing of it can be deleted.
    asks: bool,
    /// How many of its entries can be deleted, as far as the sweep knows. A list without any is idle.
    entries: usize,
}

/// The lists of a location, and the verdicts so far.
struct Examination<'a> {
    lists: &'a Lists<'a>,
    all: &'a [ListOfStack],
    trees: &'a [Tree],
    earlier: &'a Earlier,
    found: Forecasts,
}

impl Lists<'_> {
    /// Forecasts the teardowns of the `picked` lists in their order, as far as the sweep's limits have room. The lists `to_check`
    /// get a run even if nothing of them can be deleted.
    pub(super) async fn forecast(
        &self,
        all: &[ListOfStack],
        trees: &[Tree],
        picked: &[usize],
        to_check: &[usize],
        earlier: &Earlier,
    ) -> Forecasts {
        let mut examination = Examination { lists: self, all, trees, earlier, found: Forecasts::default() };
        let mut candidates: Vec<DueList> =
            picked.iter().filter_map(|&at| examination.candidate(at, to_check.contains(&at))).collect();
        candidates.sort_by_cached_key(|candidate| examination.turn(candidate.at));
        let (working, idle): (Vec<_>, Vec<_>) = candidates.into_iter().partition(|candidate| candidate.entries > 0);
        let room = Room::new(self.sweep, &self.location.select, self.deps.guardrails.max_stacks);
        let taken = examination.examine(&working, room.working).await;
        examination.examine(&idle, room.all.saturating_sub(taken)).await;
        examination.found
    }

    /// Returns what the teardown of a list would delete, and its forecast. The error says why the teardown would be refused.
    async fn outlook(&self, listed: &ListOfStack) -> Result<(Going, Forecast)> {
        let_time_run_out().await;
        let (run, list) = (&self.run(&listed.stack), listed.list.as_ref().map_err(Clone::clone)?);
        let (at, guardrails, gone) = (self.deps.neighbourhood(self.bucket, run), &self.deps.guardrails, Gone::default());
        guardrails.check_run(run, &run.stack)?;
        let state_key = retry_transient(at.clock, || check_stack(self.bucket, at.clock, run, guardrails)).await?;
        guardrails.check_options(&run.stack, &run.options)?;
        let around = self.around.get_or_try_init(|| retry_transient(at.clock, || Around::read(at))).await?;
        let survey = retry_transient(at.clock, || Box::pin(survey_of(at, list, around, state_key.as_deref(), &gone))).await?;
        let (record, graph) = first_record(run, survey, at.clock.now());
        let going = Going::from_record(record, &graph, listed);
        let forecast = Forecast {
            resources: going.expected.min(guardrails.max_resources),
            waves: graph.waves(|_| true).len(),
            seconds: usual_seconds(&graph, run, self.deps).await,
        };
        Ok((going, forecast))
    }
}

impl Examination<'_> {
    /// Returns the place of list `at` in the order in which the sweep takes the lists.
    fn turn(&self, at: usize) -> Turn {
        let stack = self.all[at].stack.clone();
        let key = StackKey::new(&self.lists.location.prefix, &stack.stack, &stack.region).leftovers();
        Turn { rank: self.earlier.rank(&self.trees[at]), key, stack }
    }

    /// Returns list `at` as a candidate for a run, or excludes it without a forecast and returns `None`.
    fn candidate(&mut self, at: usize, is_checked: bool) -> Option<DueList> {
        let (listed, tree, guardrails) = (&self.all[at], &self.trees[at], &self.lists.deps.guardrails);
        let (mut list, run) = (List::clone(listed.list.as_ref().ok()?), self.lists.run(&listed.stack));
        list.entries = listed.worth_asking().cloned().collect();
        let choice = ChosenLeftovers::choose(&list, &run, guardrails, &guardrails.self_protection(&run.bucket, None));
        // The workflow names only the lists at which it wants a new look.
        let asks = is_checked
            || self.lists.location.select.closed.is_some()
            || is_time_to_ask(&run, tree, &choice, &self.earlier.failures);
        let Some(why) = nothing_due(tree, &choice).or_else(|| why_idle(listed.prospect, tree)) else {
            let entries = if let Prospect::Deletes(entries) = listed.prospect { entries } else { list.entries.len() };
            return Some(DueList { at, asks, entries });
        };
        self.found.excluded.extend((!asks).then_some(why));
        asks.then_some(DueList { at, asks, entries: 0 })
    }

    /// Makes the forecasts in this order, until `room` candidates have proved to be what they seemed. Returns how many have. The
    /// others count unexamined: a limit cuts them off, or the sweep is refused.
    async fn examine(&mut self, mut candidates: &[DueList], room: usize) -> usize {
        let (lists, all, mut taken, mut least) = (self.lists, self.all, 0, 1_usize);
        while taken < room && !candidates.is_empty() {
            let batch;
            (batch, candidates) = candidates.split_at((room - taken).max(least).min(candidates.len()));
            let outlooks: Vec<_> = batch.iter().map(|candidate| lists.outlook(&all[candidate.at])).collect();
            for (&candidate, outlook) in batch.iter().zip(at_once(outlooks).await) {
                taken += usize::from(self.add(candidate, outlook));
            }
            // If many fall out, one after the other would take too long.
            least = least.saturating_mul(2);
        }
        for &DueList { at, entries, .. } in candidates {
            self.found.verdicts.push((at, Ok(Forecast { resources: entries, ..Forecast::default() })));
            if entries > 0 {
                self.found.waiting.push(self.turn(at));
            }
        }
        taken
    }

    /// Records the forecast of a list, or why it is refused or excluded. Returns whether the list takes the room that it seemed
    /// to need.
    fn add(&mut self, DueList { at, asks, entries }: DueList, outlook: Result<(Going, Forecast)>) -> bool {
        let (going, forecast) = match outlook {
            Ok(outlook) => outlook,
            Err(run_error) => {
                self.found.verdicts.push((at, Err(run_error)));
                return false;
            }
        };
        self.found.fates.insert(self.all[at].stack.clone(), going.fates.clone());
        if !asks && let Some(why) = why_idle(going.prospect(), &self.trees[at]) {
            self.found.excluded.push(why);
            return false;
        }
        // A run that only asks can find that AWS lets the data go by now.
        self.found.lost_data.insert(self.all[at].stack.clone(), with_data(going.at_most.iter()));
        if let ListOfStack { stack, list: Ok(list), .. } = &self.all[at] {
            self.found.losses.insert(stack.clone(), losses_of_leftovers(&stack.stack, &list.entries, &going.at_most));
        }
        self.found.verdicts.push((at, Ok(forecast)));
        (forecast.resources > 0 || entries == 0) && self.earlier.allows(&self.trees[at])
    }
}

/// Returns the exclusion of a list of which nothing can be deleted, or `None` if something can or that is unknown.
fn why_idle(prospect: Prospect, tree: &Tree) -> Option<Excluded> {
    match prospect {
        Prospect::Nothing => Some(all_needed(tree)),
        Prospect::RefusedByAws => Some(refused_by_aws(tree)),
        Prospect::Unknown | Prospect::Deletes(_) => None,
    }
}
