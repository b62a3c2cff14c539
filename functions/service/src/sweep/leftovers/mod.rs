//! Chooses the lists of a sweep with `onlyLeftovers`: those of which an entry may be deleted, as far as the bucket tells. It asks
//! that with the code of a teardown. Only AWS is left to each teardown.
//!
//! The sweep first takes a [`look`] at every list that it names, and notes what it sees. The [`forecast`] of a teardown costs more,
//! so it stops at the sweep's limits.
//!
//! A list is *idle* if nothing in it can be deleted, or if only a check in AWS stopped the deletes last time. An error of AWS
//! never makes it idle. Idle lists get a run about once a week, in the room that the limits leave. The one that has waited
//! longest is first. A list that calls a person does not wait for that week, because someone may have done the work.

mod forecast;
mod look;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ebb_engine::stored::list::{Entry, Kind, List};
use ebb_engine::sweep::leftovers::{pick_lists, tree};
use ebb_engine::sweep::payload::StackResult;
use ebb_engine::sweep::previews::Previews;
use ebb_engine::sweep::select::{Earlier, Judged, NamePatterns, settle_claims};
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::LocationOutcome;
use ebb_engine::sweep::terms::Term;
use ebb_engine::sweep::{BucketLocation, Location, Sweep, Tree};
use ebb_engine::waves::LeftoverFates;
use ebb_model::{Bucket, Refusal, Result, Run, RunError, Scope, StackRef};
use ebb_store::at_once;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::leftovers::still_left::StillLeft;
use ebb_store::leftovers::{self, unusable};
use tokio::sync::OnceCell;

pub(crate) use self::forecast::Turn;
use self::look::Prospect;
use super::choose::{Examined, Purpose};
use super::problems::Problems;
use super::{location_of, run_of};
use crate::buckets::read_once::ReadOnce;
use crate::deps::PlannerDeps;
use crate::neighbours::Others;
use crate::survey::only_leftovers::Around;

/// Before it calls a person, a sweep asks AWS about at most so many lists. Each costs a run.
const MOST_CHECKED: usize = 10;
/// The function has 60 seconds, and still has to write its choice.
const LONGEST_CHOICE: Duration = Duration::from_secs(45);

/// The lists of one location.
struct Lists<'a> {
    sweep: &'a Sweep,
    n: usize,
    location: &'a Location,
    found: &'a BucketLocation,
    /// It gives each object as it first read it.
    bucket: &'a dyn Bucket,
    /// For conditional writes. `None` for a dry run and a preview.
    writable: Option<&'a dyn Bucket>,
    deps: &'a PlannerDeps,
    others: Others,
    around: OnceCell<Around>,
}

struct ListOfStack {
    stack: StackRef,
    list: Result<Arc<List>>,
    /// The keys of the open entries that no state records again.
    still_left: BTreeSet<String>,
    prospect: Prospect,
    /// As far as the look tells.
    fates: Option<LeftoverFates>,
}

/// Gives a choice among leftovers up before Lambda would. What it has noted so far stays valid, as after a crash.
pub(crate) async fn in_time<T>(sweep: &Sweep, spent: Duration, choice: impl Future<Output = Result<T>>) -> Result<T> {
    if sweep.scope() == Scope::Stack {
        return choice.await;
    }
    // It is refused like any sweep of too many stacks. Only the result and the message of a location reach a person.
    let too_long = |_| {
        Err(Refusal::MaxStacks.because(format!(
            "choosing among its leftovers has taken more than {} seconds. If that happens again, raise the parameter \
             FunctionMemory, or sweep them in parts, with narrower patterns",
            LONGEST_CHOICE.as_secs()
        )))
    };
    tokio::time::timeout(LONGEST_CHOICE.saturating_sub(spent), choice).await.unwrap_or_else(too_long)
}

/// Yields, so that a timeout can end the choice. A timeout ends only work that waits, and a list whose objects are all in memory
/// never does.
async fn let_time_run_out() {
    tokio::task::yield_now().await;
}

/// Chooses the lists of leftovers in location `n`, and finds the entries that need a person. Unless it is a dry run or a preview,
/// it also writes its notes and marks.
pub(super) async fn select(
    sweep: &Sweep,
    n: usize,
    found: &BucketLocation,
    earlier: &Earlier,
    bucket: &dyn Bucket,
    purpose: Purpose,
    deps: &PlannerDeps,
) -> Result<Examined> {
    let (location, writable) = (location_of(sweep, n)?, (purpose != Purpose::Preview && !sweep.dry_run).then_some(bucket));
    let (others, around) = (Others::default(), OnceCell::new());
    let lists = Lists { sweep, n, location, found, bucket: &ReadOnce::new(bucket), writable, deps, others, around };
    let mut all = lists.read(purpose).await?;
    let warnings = Box::pin(lists.look_at_all(&mut all)).await?;
    all.retain(|listed| listed.list.is_err() || listed.worth_asking().next().is_some());

    let trees: Vec<Tree> = all.iter().map(ListOfStack::tree).collect();
    let (picked, mut excluded) = pick_lists(&trees, &location.select, sweep.timestamp);
    let problems = Problems { sweep, prefix: &location.prefix, bucket: lists.bucket, deps };
    let stuck: Vec<_> = picked.iter().map(|&at| lists.stuck(&all[at], &trees[at], &problems)).collect();
    let stuck = at_once(stuck).await;
    let mut to_check = Vec::new();
    for (&at, calls) in picked.iter().zip(&stuck) {
        if !calls.is_empty() && all[at].has_call_that_aws_can_end() {
            to_check.push(at);
        }
    }
    to_check.sort_by_cached_key(|&at| earlier.rank(&trees[at]));
    to_check.truncate(MOST_CHECKED);
    let mut forecasts = Box::pin(lists.forecast(&all, &trees, &picked, &to_check, earlier)).await;
    excluded.append(&mut forecasts.excluded);
    let judged = Judged { verdicts: forecasts.verdicts, excluded, previews: Previews::default() };
    let mut selection = settle_claims(sweep, &location.select, &trees, judged, Vec::new(), earlier);
    selection.unmatched = lists.slips(selection.unmatched).await?;
    for (kind, warning) in warnings {
        selection.warn(kind, warning);
    }
    for chosen in &mut selection.chosen {
        let stack = StackRef { stack: chosen.stack.clone(), region: chosen.region.clone() };
        (chosen.lost_data, chosen.deployed_at) = (forecasts.lost_data.remove(&stack).unwrap_or_default(), None);
        if sweep.notice_until.is_some() || ebb_engine::sweep::is_cut(&chosen.lost_data) {
            let losses = forecasts.losses.remove(&stack).unwrap_or_default();
            chosen.losses = losses.in_words;
            chosen.to_save = losses.to_save;
        }
    }
    problems.drop_held(&mut selection.excluded, &trees).await;
    selection.stuck = stuck.concat();
    let looked = all.into_iter().filter_map(|listed| Some((listed.stack, listed.fates?)));
    let mut leftovers: BTreeMap<StackRef, LeftoverFates> = looked.collect();
    leftovers.extend(forecasts.fates);
    Ok(Examined { selection, leftovers, waiting: forecasts.waiting })
}

/// Reads again which leftovers need attention in the lists for which the sweep has started a run. A list that cannot be read
/// counts as it was.
pub(super) async fn renew_stuck(sweep: &Sweep, outcome: &mut LocationOutcome, bucket: &dyn Bucket) -> Result<()> {
    let n = outcome.selected.location;
    let (Some((selection, groups)), Some(found)) = (&mut outcome.read, &outcome.selected.bucket_location) else { return Ok(()) };
    let location = location_of(sweep, n)?;
    let rows = groups.iter().flat_map(|group| &group.stacks);
    let has_list = |result: &StackResult| sweep.scope() == Scope::Leftovers || !result.still_in_aws.is_empty();
    let has_run = rows.filter(|row| row.result.as_ref().is_some_and(|result| !result.is_spared() && has_list(result)));
    let runs: Vec<Run> = has_run
        .map(|row| Run {
            options: sweep.options_for(n, &row.stack, &row.region),
            ..run_of(sweep, location, found, &row.stack, &row.region)
        })
        .collect();
    let keys: Vec<_> = runs.iter().map(Run::key).collect();
    let reads: Vec<_> = keys.iter().map(|key| leftovers::read(bucket, key)).collect();
    for (run, list) in runs.iter().zip(at_once(reads).await) {
        let Ok(list) = list else { continue };
        selection.stuck.retain(|left| (&left.stack, &left.region) != (&run.stack, &run.region));
        selection.stuck.extend(StuckLeftover::among(&list.entries, run));
    }
    Ok(())
}

impl ListOfStack {
    /// Returns the entries of the list, except those whose deletion is pending. AWS deletes a key in its waiting period without
    /// Ebb.
    fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.list.iter().flat_map(|list| &list.entries).filter(|entry| entry.kind != Kind::PendingDeletion)
    }

    /// Returns the entries that are still left or are dismissed. What a dismissed entry needs stays until AWS says that the
    /// entry's resource is gone.
    fn worth_asking(&self) -> impl Iterator<Item = &Entry> {
        self.entries().filter(|entry| entry.dismissed || self.still_left.contains(&entry.key()))
    }

    /// Says whether an entry calls a person, and an answer of AWS could end that without a dismissal.
    fn has_call_that_aws_can_end(&self) -> bool {
        self.worth_asking().any(|entry| entry.stuck().is_some() && !entry.ends_only_by_dismissal())
    }

    /// Returns the list as a tree, by which a sweep picks it as it would a stack. It has only the entries that are worth asking
    /// about.
    fn tree(&self) -> Tree {
        let entries: Vec<Entry> = self.worth_asking().cloned().collect();
        tree(&self.stack, self.list.as_ref().map(|_| &entries[..]).map_err(RunError::clone))
    }
}

impl Lists<'_> {
    /// Reads the lists of the location, each with the keys of its open entries that no state records again.
    ///
    /// A rehearsal leaves out the lists that the sweep does not mention, because it reports nothing about them. Otherwise each of
    /// its nights would compare all lists with the states, although it names only the few that are due.
    async fn read(&self, purpose: Purpose) -> Result<Vec<ListOfStack>> {
        let (bucket, deps, prefix) = (self.bucket, self.deps, &self.location.prefix);
        let patterns = NamePatterns::from_select(&self.location.select);
        let read = || async {
            let mut all = deps.index.leftovers.all(bucket, prefix).await?;
            if purpose == Purpose::Rehearsal {
                all.retain(|stack_list| patterns.mention(&stack_list.stack.stack));
            }
            let still_left = StillLeft { bucket, index: &deps.index, prefix, ignored: &deps.guardrails.ignored_prefixes };
            let mut open: BTreeMap<StackRef, BTreeSet<String>> = BTreeMap::new();
            for (stack, entry) in still_left.worth_a_run(&all, deps.services.clock.now()).await? {
                open.entry(stack).or_default().insert(entry.key());
            }
            let listed = all.into_iter().map(|stack_list| ListOfStack {
                still_left: open.remove(&stack_list.stack).unwrap_or_default(),
                list: stack_list.list.map_err(unusable),
                stack: stack_list.stack,
                prospect: Prospect::Unknown,
                fates: None,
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
            let states = self.deps.index.stacks(self.bucket, &self.location.prefix).await?;
            let deployed: Vec<Tree> = states.iter().map(|state| Tree::named(&state.listed.stack, "")).collect();
            unmatched.retain(|term| !term.matches(&deployed));
        }
        Ok(unmatched)
    }

    /// Returns the leftovers of the list that need a person, or none if its stack is kept or protected. A keep or a guardrail is
    /// a choice for all leftovers of its stack.
    async fn stuck(&self, listed: &ListOfStack, tree: &Tree, problems: &Problems<'_>) -> Vec<StuckLeftover> {
        let stuck = StuckLeftover::among(listed.worth_asking(), &self.run(&listed.stack));
        if stuck.is_empty() || problems.is_held(tree).await { Vec::new() } else { stuck }
    }

    /// Returns the dry run with which the sweep examines the leftovers of this stack.
    fn run(&self, stack: &StackRef) -> Run {
        let options = self.sweep.options_for(self.n, &stack.stack, &stack.region);
        let denied_options = self.deps.guardrails.denied_options.clone();
        Run { options, denied_options, ..run_of(self.sweep, self.location, self.found, &stack.stack, &stack.region) }
    }
}
