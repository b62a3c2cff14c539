//! Chooses the lists of a sweep with `onlyLeftovers`: those of which an entry may be deleted, as far as the bucket tells. It asks
//! that with the code of a teardown. Only AWS is left to each teardown.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::record::leftovers::{Entry, Kind, List};
use ebb_core::record::mark::Gone;
use ebb_core::stays::leftovers::Choice;
use ebb_core::sweep::leftovers::{all_needed, is_time_to_ask, nothing_due, pick_lists, tree, with_data};
use ebb_core::sweep::select::{Earlier, Forecast, Judged, settle_claims};
use ebb_core::sweep::terms::Term;
use ebb_core::sweep::{BucketLocation, Selection, Sweep, Tree};
use ebb_core::teardown::plan::leftovers_that_may_go;
use ebb_core::{Bucket, CriticalPath, Graph, Result, Run, RunError, RunRecord, StackRef};
use ebb_store::at_once;
use ebb_store::leftovers::{self, check_stack, unusable};
use ebb_store::still_left::StillLeft;
use tokio::sync::OnceCell;

use super::problems::Problems;
use super::read_once::ReadOnce;
use super::{location_of, run_of};
use crate::Deps;
use crate::only_leftovers::{Around, first_record, survey_of};
use crate::retry::retry_transient;

/// The lists of one location.
struct Lists<'a> {
    sweep: &'a Sweep,
    n: usize,
    found: &'a BucketLocation,
    bucket: &'a dyn Bucket,
    deps: &'a Deps,
    around: OnceCell<Around>,
}

struct Listed {
    stack: StackRef,
    list: Result<List>,
    /// The open entries that no state records again, and that AWS is not deleting already.
    still_left: Vec<Entry>,
}

/// What the teardown of a list would delete, as far as the bucket tells.
struct Outlook {
    going: Vec<Entry>,
    forecast: Forecast,
}

pub(super) async fn select(
    sweep: &Sweep,
    n: usize,
    found: &BucketLocation,
    earlier: &Earlier,
    bucket: &dyn Bucket,
    deps: &Deps,
) -> Result<Selection> {
    let (location, guardrails) = (location_of(sweep, n)?, &deps.guardrails);
    let lists = Lists { sweep, n, found, bucket: &ReadOnce::of(bucket), deps, around: OnceCell::new() };
    let mut all = lists.read().await?;
    all.retain(|listed| listed.list.is_err() || !listed.worth_asking().is_empty());
    let trees: Vec<Tree> = all.iter().map(Listed::tree).collect();
    let (picked, mut excluded) = pick_lists(&trees, &location.select, sweep.timestamp);
    let mut due = Vec::new();
    for at in picked {
        let Ok(mut list) = all[at].list.clone() else { continue };
        list.entries = all[at].worth_asking();
        let run = lists.run(&all[at].stack)?;
        let choice = Choice::of(&list, &run, guardrails, &guardrails.self_protection(&run.bucket, None));
        let asks = is_time_to_ask(&run, &trees[at], &choice, &earlier.failures);
        match nothing_due(&trees[at], &choice) {
            Some(why) if !asks => excluded.push(why),
            _ => due.push((at, run, asks)),
        }
    }
    let outlooks = at_once(Vec::from_iter(due.iter().map(|(at, run, _)| lists.outlook(run, &all[*at])))).await;
    let (mut verdicts, mut lost) = (Vec::new(), BTreeMap::new());
    for ((at, _, asks), outlook) in due.into_iter().zip(outlooks) {
        match outlook {
            Ok(outlook) if outlook.going.is_empty() && !asks => excluded.push(all_needed(&trees[at])),
            Ok(Outlook { going, forecast }) => {
                lost.insert(all[at].stack.clone(), with_data(going.iter()));
                verdicts.push((at, Ok(forecast)));
            }
            Err(run_error) => verdicts.push((at, Err(run_error))),
        }
    }
    let mut selection = settle_claims(sweep, &location.select, &trees, Judged { verdicts, excluded }, Vec::new(), earlier);
    selection.unmatched = lists.slips(selection.unmatched).await?;
    for chosen in &mut selection.chosen {
        let stack = StackRef { stack: chosen.stack.clone(), region: chosen.region.clone() };
        (chosen.lost_data, chosen.deployed_at) = (lost.remove(&stack).unwrap_or_default(), None);
    }
    Problems { sweep, prefix: &location.prefix, bucket, deps }.drop_held(&mut selection.excluded, &trees).await;
    Ok(selection)
}

/// Removes the entries whose resources a later deployment records, however young they are. Otherwise a later sweep would take
/// such a resource for a leftover as soon as that stack does not record it any more. This deletes nothing, so it needs no
/// teardown.
pub(super) async fn end_adopted(sweep: &Sweep, n: usize, found: &BucketLocation, bucket: &dyn Bucket, deps: &Deps) -> Result<()> {
    let lists = Lists { sweep, n, found, bucket, deps, around: OnceCell::new() };
    let all = lists.read().await?;
    let trees: Vec<Tree> = all.iter().map(Listed::tree).collect();
    let (picked, _) = pick_lists(&trees, &location_of(sweep, n)?.select, sweep.timestamp);
    let recorded = picked.into_iter().map(|at| &all[at]).filter(|listed| listed.may_have_adopted());
    for ended in at_once(Vec::from_iter(recorded.map(|listed| lists.end_adopted(listed)))).await {
        match ended {
            Err(passing) if passing.run_result == ebb_core::RunResult::Error => return Err(passing),
            // The teardown of the list gets the same error, and reports it.
            Err(run_error) => {
                tracing::warn!(sweep = %sweep.sweep_id, cause = %run_error.message, "adopted leftovers stay listed")
            }
            Ok(()) => {}
        }
    }
    Ok(())
}

impl Listed {
    fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.list.iter().flat_map(|list| &list.entries).filter(|entry| entry.kind != Kind::PendingDeletion)
    }

    /// What a dismissed entry needs stays until AWS says that the entry's resource is gone.
    fn worth_asking(&self) -> Vec<Entry> {
        self.still_left.iter().chain(self.entries().filter(|entry| entry.dismissed)).cloned().collect()
    }

    /// A log group is in use again with its function, but no state records it.
    fn may_have_adopted(&self) -> bool {
        self.entries().any(|entry| !entry.dismissed && entry.kind != Kind::LogGroup && !self.still_left.contains(entry))
    }

    fn tree(&self) -> Tree {
        let entries = self.worth_asking();
        tree(&self.stack, self.list.as_ref().map(|_| &entries[..]).map_err(RunError::clone))
    }
}

impl Lists<'_> {
    async fn read(&self) -> Result<Vec<Listed>> {
        let (bucket, deps, prefix) = (self.bucket, self.deps, &location_of(self.sweep, self.n)?.prefix);
        let read = || async {
            let all = deps.index.leftovers.all(bucket, prefix).await?;
            let still_left = StillLeft { bucket, index: &deps.index, prefix, ignored: &deps.guardrails.ignored_prefixes };
            let mut open: BTreeMap<StackRef, Vec<Entry>> = BTreeMap::new();
            for (stack, entry) in still_left.among(&all, deps.services.clock.now()).await? {
                open.entry(stack).or_default().extend((entry.kind != Kind::PendingDeletion).then_some(entry));
            }
            let listed = all.into_iter().map(|of| Listed {
                still_left: open.remove(&of.stack).unwrap_or_default(),
                list: of.list.map(|list| List::clone(&list)).map_err(unusable),
                stack: of.stack,
            });
            Ok(listed.collect())
        };
        retry_transient(&*deps.services.clock, read).await
    }

    /// Those of the terms that match no list and may be misspelt. A name without leftovers is the aim of the sweep, and an
    /// exclusion may be meant for a deployed stack that has left nothing yet.
    async fn slips(&self, mut unmatched: Vec<Term>) -> Result<Vec<Term>> {
        unmatched.retain(|term| matches!(term, Term::Exclusion(_)));
        if !unmatched.is_empty() {
            let states = self.deps.index.stacks(self.bucket, &location_of(self.sweep, self.n)?.prefix).await?;
            let deployed: Vec<Tree> = states.iter().map(|state| Tree::named(&state.listed.stack, "")).collect();
            unmatched.retain(|term| !term.matches(&deployed));
        }
        Ok(unmatched)
    }

    fn run(&self, stack: &StackRef) -> Result<Run> {
        let (options, denied_options) = (self.sweep.options_in(self.n), self.deps.guardrails.denied_options.clone());
        let run = run_of(self.sweep, location_of(self.sweep, self.n)?, self.found, &stack.stack, &stack.region);
        Ok(Run { options, denied_options, ..run })
    }

    async fn first_record(&self, run: &Run, listed: &Listed, state_key: Option<&str>) -> Result<(RunRecord, Graph)> {
        let (at, list) = (self.deps.neighbourhood(self.bucket, run), listed.list.as_ref().map_err(RunError::clone)?);
        let around = self.around.get_or_try_init(|| retry_transient(at.clock, || Around::read(at))).await?;
        let gone = Gone::default();
        let survey = retry_transient(at.clock, || Box::pin(survey_of(at, list, around, state_key, &gone))).await?;
        Ok(first_record(run, survey, at.clock.now()))
    }

    /// The error says why the teardown would be refused.
    async fn outlook(&self, run: &Run, listed: &Listed) -> Result<Outlook> {
        let (clock, guardrails) = (&*self.deps.services.clock, &self.deps.guardrails);
        guardrails.check_run(run, &run.stack)?;
        let state_key = retry_transient(clock, || check_stack(self.bucket, clock, run, guardrails)).await?;
        guardrails.check_options(&run.stack, &run.options)?;
        let (record, graph) = self.first_record(run, listed, state_key.as_deref()).await?;
        let still_left: BTreeSet<String> = listed.still_left.iter().map(Entry::key).collect();
        let mut going = leftovers_that_may_go(record, &graph);
        going.retain(|entry| still_left.contains(&entry.key()));
        let forecast = Forecast {
            resources: going.len().min(guardrails.max_resources),
            waves: graph.waves(|_| true).len(),
            seconds: CriticalPath::of(&graph).longest().ceil() as u64,
        };
        Ok(Outlook { going, forecast })
    }

    async fn end_adopted(&self, listed: &Listed) -> Result<()> {
        let run = self.run(&listed.stack)?;
        let (record, _) = self.first_record(&run, listed, None).await?;
        let adopted: Vec<&Entry> =
            record.traces.listed.adopted.iter().filter_map(|id| record.traces.listed.entries.get(id)).collect();
        if !adopted.is_empty() {
            let warnings = leftovers::end(self.bucket, &*self.deps.services.clock, &run.key(), &adopted).await?;
            tracing::info!(sweep = %self.sweep.sweep_id, stack = %run.stack, entries = adopted.len(), ?warnings, "adopted leftovers ended");
        }
        Ok(())
    }
}
