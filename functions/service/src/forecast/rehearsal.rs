//! Starts sweeps one after the other on an [`Overlay`], so that each sees what the earlier ones have noted and deleted.
//!
//! For example, twelve previews are due, and a sweep has `limit: 5`. The first start chooses five. After these are removed, the
//! second one chooses the next five.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ebb_engine::Guardrails;
use ebb_engine::sweep::leftovers::{pick_lists, tree};
use ebb_engine::sweep::select::{ByItself, Problem};
use ebb_engine::sweep::{Location, Select, Selection, Sweep, Tree};
use ebb_engine::waves::{LeftoverFate, LeftoverFates};
use ebb_model::aws::Services;
use ebb_model::id::nesting;
use ebb_model::{Bucket, Instant, ListedObject, Put, Result, RunError, Scope, StackKey, StackRef, When};
use ebb_store::{StateIndex, keys_under, leftovers};
use serde_json::json;

use super::Forecaster;
use super::snapshot::Snapshot;
use super::some_lists::SomeLists;
use crate::buckets::overlay::Overlay;
use crate::deps::PlannerDeps;
use crate::sweep::authorize::check_sweep;
use crate::sweep::choose::{Examined, Purpose, examine, find};
use crate::sweep::leftovers::Turn;
use crate::sweep::problems::Problems;

/// What a sweep can choose: a stack, or one of its leftovers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Subject {
    pub stack: StackRef,
    /// The key of the leftover's entry.
    pub entry: Option<String>,
}

/// What one start does with a subject that it names.
#[derive(Clone, Debug)]
pub enum RehearsedFate {
    Chosen,
    /// The start does not choose the stack, or the list with the leftover.
    Excluded {
        why: String,
        problem: Option<Problem>,
        by_itself: ByItself,
    },
    /// The run for the list would delete the leftover if nothing else needed it.
    Needed {
        why: String,
    },
    /// The run for the list leaves the leftover for a reason of its own.
    Barred {
        why: String,
    },
}

#[derive(Default)]
pub struct Round {
    pub verdicts: BTreeMap<Subject, RehearsedFate>,
    /// Set if `MaxStacks` or an exclusion refuses the start, which then deletes nothing.
    pub refusal: Option<RunError>,
    pub(super) waiting: Vec<Turn>,
}

impl Round {
    /// Sets the verdict of a subject, unless it is already chosen, or excluded with a problem. One location can choose a stack
    /// that another one leaves for its region.
    fn add(&mut self, subject: Subject, verdict: RehearsedFate) {
        if !matches!(self.verdicts.get(&subject), Some(RehearsedFate::Chosen | RehearsedFate::Excluded { problem: Some(_), .. }))
        {
            self.verdicts.insert(subject, verdict);
        }
    }
}

pub struct Rehearsal<'a> {
    services: &'a Services,
    pub(super) guardrails: &'a Guardrails,
    pub(super) index: Arc<StateIndex>,
    pub(super) bucket: Overlay<Snapshot<'a>>,
    pub(super) prefix: &'a str,
    /// The leftovers whose deletes leave a snapshot or backups.
    with_copies: BTreeSet<Subject>,
    lists: Option<Arc<SomeLists>>,
}

impl<'a> Rehearsal<'a> {
    /// Begins a rehearsal on a snapshot of the bucket. `objects` are the keys and ETags of all objects under `prefix`. With
    /// `only`, no other stack seems to have leftovers.
    pub fn new(
        forecaster: &Forecaster<'a>,
        bucket: &'a dyn Bucket,
        prefix: &'a str,
        objects: &[ListedObject],
        only: Option<&BTreeSet<StackRef>>,
    ) -> Self {
        let Forecaster { services, guardrails, index } = *forecaster;
        let key_of_list = |stack: &StackRef| StackKey::new(prefix, &stack.stack, &stack.region).leftovers();
        let lists = only.map(|stacks| Arc::new(SomeLists::with_keys(stacks.iter().map(key_of_list).collect())));
        let bucket = Overlay::new(Arc::new(Snapshot::new(bucket, index, prefix, objects, lists.clone())));
        Rehearsal { services, guardrails, index: index.clone(), bucket, prefix, with_copies: BTreeSet::new(), lists }
    }

    /// A copy that can take another course. It does not read again what this one has read.
    #[must_use]
    pub fn fork(&self) -> Self {
        Rehearsal {
            index: self.index.clone(),
            bucket: self.bucket.fork(),
            with_copies: self.with_copies.clone(),
            lists: self.lists.clone(),
            ..*self
        }
    }

    /// Says whether the rehearsal sees the lists of leftovers of only some stacks.
    pub fn hides_lists(&self) -> bool {
        self.lists.is_some()
    }

    /// Whether a hidden list may let a leftover go that has stayed in this rehearsal.
    pub fn needs_hidden_lists(&self) -> bool {
        self.lists.as_ref().is_some_and(|lists| lists.has_met_a_use())
    }

    /// Fails if a guardrail refuses every start of the sweep.
    pub fn check(&self, sweep: &Sweep) -> Result<()> {
        check_sweep(sweep, &self.deps(Instant::EPOCH))
    }

    /// The sweep's locations that mean this bucket and prefix, as [`Rehearsal::start`] needs them.
    pub async fn locate(&self, sweep: &Sweep, is_here: impl Fn(&Location) -> bool) -> Result<Vec<Location>> {
        let mut located = Vec::new();
        for location in &sweep.locations {
            if is_here(location) {
                located.push(Location {
                    bucket_location: Some(find(sweep, location, &self.deps(Instant::EPOCH)).await?),
                    ..location.clone()
                });
            }
        }
        Ok(located)
    }

    /// What the sweep chooses when the clock shows `now`. A sweep of leftovers looks only at these `lists`, if they are given.
    pub async fn start(&mut self, mut sweep: Sweep, now: Instant, lists: Option<&BTreeSet<StackRef>>) -> Result<Round> {
        if sweep.scope() == Scope::Leftovers
            && let Some(lists) = lists
        {
            sweep.locations.retain_mut(|location| narrow(&mut location.select, lists));
        }
        let (deps, mut all) = (self.deps(now), Vec::new());
        for (n, location) in sweep.locations.iter().enumerate() {
            if let Some(found) = &location.bucket_location {
                all.push(Box::pin(examine(&sweep, n, found, &self.bucket, Purpose::Rehearsal, &deps)).await?);
            }
        }
        let demands: Vec<_> = all.iter().map(|examined| sweep.demand(&examined.selection)).collect();
        let shares = sweep.shares_within(&demands, self.guardrails.max_stacks);
        let exclusions = all.iter().try_for_each(|examined| examined.selection.check_exclusions());
        let mut round =
            Round { refusal: exclusions.and(self.guardrails.check_sweep(shares.iter().sum())).err(), ..Round::default() };
        for (Examined { mut selection, leftovers, waiting }, share) in all.into_iter().zip(shares) {
            round.waiting.extend(waiting);
            selection.cut(share);
            for (stack, verdict) in verdicts(selection) {
                match leftovers.get(&stack) {
                    Some(fates) => self.add_leftovers(&stack, &verdict, fates, &mut round),
                    None => round.add(Subject { stack, entry: None }, verdict),
                }
            }
        }
        Ok(round)
    }

    /// Adds a verdict for each leftover of the stack to the `round`. One that its run would delete gets the fate of the list.
    fn add_leftovers(&mut self, stack: &StackRef, list_fate: &RehearsedFate, fates: &LeftoverFates, round: &mut Round) {
        for (key, fate) in fates {
            let subject = Subject { stack: stack.clone(), entry: Some(key.clone()) };
            let verdict = match fate.clone() {
                LeftoverFate::Deleted { leaves_copy } => {
                    self.with_copies.extend(leaves_copy.then(|| subject.clone()));
                    list_fate.clone()
                }
                LeftoverFate::Deferred => RehearsedFate::Excluded {
                    why: "its run reaches MaxResources".to_owned(),
                    problem: None,
                    by_itself: ByItself::NeedsMore,
                },
                LeftoverFate::Needed { why } => RehearsedFate::Needed { why },
                LeftoverFate::Stays { why } => RehearsedFate::Barred { why },
            };
            round.add(subject, verdict);
        }
    }

    /// Removes these stacks and leftovers from the rehearsal's copy of the bucket, so that later starts do not find them any
    /// more.
    pub async fn remove(&mut self, subjects: &[Subject]) -> Result<()> {
        if !subjects.is_empty() {
            // The real index must not forget what still exists.
            self.index = Arc::new(self.index.fork());
        }
        for stack_subjects in subjects.chunk_by(|one, next| one.stack == next.stack) {
            match &stack_subjects[0] {
                Subject { stack, entry: None } => self.remove_stack(stack).await?,
                Subject { stack, .. } => self.remove_leftovers(stack, stack_subjects).await?,
            }
        }
        Ok(())
    }

    async fn remove_stack(&self, stack: &StackRef) -> Result<()> {
        for key in self.files_of(stack).await? {
            self.bucket.delete(&key, When::Always).await?;
        }
        Ok(())
    }

    /// Removes these entries from the stack's list in the rehearsal. One whose delete leaves a copy is dismissed instead.
    async fn remove_leftovers(&self, stack: &StackRef, subjects: &[Subject]) -> Result<()> {
        let key = self.key(stack);
        let mut list = leftovers::read(&self.bucket, &key).await?.in_todays_version();
        list.entries.retain_mut(|entry| {
            let subject = Subject { stack: stack.clone(), entry: Some(entry.key()) };
            if !subjects.contains(&subject) {
                return true;
            }
            // A dismissed entry stands for the copy: no run deletes it, and what it needs stays.
            (entry.dismissed, entry.has_dismissal_mark) = (true, true);
            self.with_copies.contains(&subject)
        });
        self.bucket.put(&key.leftovers(), Put::json(json!(list).to_string()), When::Always).await?;
        Ok(())
    }

    /// Returns the keys of the states, journals and events that the stack and its nested stacks have.
    pub(super) async fn files_of(&self, stack: &StackRef) -> Result<Vec<String>> {
        let (root, folder) = (self.key(stack), format!("{}/", self.prefix));
        let mut keys = keys_under(&self.bucket, &format!("{folder}{}/", stack.stack)).await?;
        keys.extend(keys_under(&self.bucket, &format!("{folder}{}", nesting::start_of_nested(&stack.stack))).await?);
        // Beside a regional state, a legacy one can be that of another region.
        let is_legacy = !keys.contains(&root.state());
        keys.retain(|key| {
            let own = root.sibling(key[folder.len()..].split('/').next().unwrap_or_default());
            *key == own.state()
                || *key == own.rollback_journal()
                || key.starts_with(&own.deployments())
                || is_legacy && *key == own.legacy_state()
        });
        Ok(keys)
    }

    /// The refusal of a keep or a guardrail that protects the leftovers of the stack today. No sweep calls for attention to these.
    pub async fn why_held(&self, stack: &StackRef) -> Option<String> {
        let forecaster = Forecaster { services: self.services, guardrails: self.guardrails, index: &self.index };
        forecaster.why_held(&self.bucket, self.prefix, stack).await
    }

    pub(super) fn key(&self, stack: &StackRef) -> StackKey {
        StackKey::new(self.prefix, &stack.stack, &stack.region)
    }

    /// Returns the planner's dependencies with a clock that shows `now`, or the present if that time is over.
    pub(super) fn deps(&self, now: Instant) -> PlannerDeps {
        Forecaster { services: self.services, guardrails: self.guardrails, index: &self.index }.deps_at(now)
    }
}

impl Forecaster<'_> {
    /// Why a keep or a guardrail now refuses every run for the leftovers of a stack.
    pub async fn why_held(&self, bucket: &dyn Bucket, prefix: &str, stack: &StackRef) -> Option<String> {
        let problems = Problems { sweep: &Sweep::default(), prefix, bucket, deps: &self.deps_at(Instant::EPOCH) };
        problems.why_held(&tree(stack, Ok(&[]))).await
    }
}

/// Those of the `lists` that `select` names.
pub(super) fn named<'l>(select: &Select, lists: &[&'l StackRef]) -> Vec<&'l StackRef> {
    let trees: Vec<Tree> = lists.iter().map(|stack| tree(stack, Ok(&[]))).collect();
    pick_lists(&trees, select, Instant::EPOCH).0.into_iter().map(|n| lists[n]).collect()
}

/// Narrows `select` to the exact names of those `lists` that it names. Returns whether it still names a list.
fn narrow(select: &mut Select, lists: &BTreeSet<StackRef>) -> bool {
    select.stacks = named(select, &lists.iter().collect::<Vec<_>>()).iter().map(|list| list.stack.clone()).collect();
    select.names.clear();
    !select.stacks.is_empty()
}

/// Returns the fate of each stack in the selection, except those that the sweep does not name.
fn verdicts(Selection { chosen, excluded, .. }: Selection) -> impl Iterator<Item = (StackRef, RehearsedFate)> {
    let named = excluded.into_iter().filter(|one| one.code != "NotNamed");
    let left = named.map(|one| {
        let by_itself = one.by_itself();
        (
            StackRef { stack: one.stack, region: one.region },
            RehearsedFate::Excluded { why: one.reason, problem: one.problem, by_itself },
        )
    });
    left.chain(chosen.into_iter().map(|one| (StackRef { stack: one.stack, region: one.region }, RehearsedFate::Chosen)))
}
