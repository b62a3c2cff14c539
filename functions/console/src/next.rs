//! What happens next to each stack, decided from the state bucket, the executions and the schedule.

use std::collections::BTreeMap;

use ebb_core::Bucket;
use ebb_core::kept::Kept;
use ebb_core::keys::kept_folder;
use ebb_core::lock::{LockInfo, Reading};
use ebb_core::notification::Subject;
use ebb_core::sweep::{Tree, trees};
use ebb_store::index::listed_states;
use ebb_store::{Content, IndexedState, keys_under, objects_under};

use crate::action::Show;
use crate::announced::{Announced, announced};
use crate::ended::{Ended, partial};
use crate::prelude::*;
use crate::progress::{Teardown, teardowns};
use crate::schedule::{Fate, Schedule};

pub(crate) struct Row<'a> {
    pub(crate) stack: StackRef,
    pub(crate) changed: Option<Millis>,
    pub(crate) summary: Summary,
    pub(crate) next: Next<'a>,
}

/// What the states of a stack and of its nested stacks have in common.
#[derive(Clone, Debug, Default)]
pub(crate) struct Summary {
    pub(crate) resources: usize,
    pub(crate) owner: Option<String>,
    protected: bool,
}

pub(crate) enum Next<'a> {
    Running(&'a Teardown),
    /// A sweep has announced that it will delete it.
    Announced(&'a Announced),
    /// Someone else holds its lock.
    Locked(LockInfo),
    /// A person keeps it. `None` if the object cannot be read.
    Kept(Option<Kept>),
    /// The last teardown deleted it only in part.
    Left {
        ended: &'a Ended,
        /// Whether the schedule deletes the rest.
        is_scheduled: bool,
    },
    /// The schedule deletes it when it runs next.
    Scheduled(&'a Schedule),
    /// A guardrail refuses every teardown.
    Protected(String),
    Stays(String),
}

impl Next<'_> {
    /// The most urgent first.
    fn order(&self) -> u8 {
        match self {
            Next::Running(_) => 0,
            Next::Announced(_) => 1,
            Next::Left { .. } => 2,
            Next::Scheduled(_) => 3,
            Next::Locked(_) => 4,
            Next::Kept(_) => 5,
            Next::Stays(_) => 6,
            Next::Protected(_) => 7,
        }
    }

    pub(crate) fn is_shown(&self, show: Show) -> bool {
        match show {
            Show::All => true,
            Show::Next => {
                matches!(self, Next::Running(_) | Next::Announced(_) | Next::Scheduled(_) | Next::Left { is_scheduled: true, .. })
            }
            Show::Left => matches!(self, Next::Left { .. }),
            Show::Kept => matches!(self, Next::Kept(_)),
        }
    }
}

pub(crate) struct Known {
    trees: Vec<Tree>,
    summaries: BTreeMap<StackRef, Summary>,
    locks: BTreeMap<StackRef, LockInfo>,
    kept: BTreeMap<StackRef, Option<Kept>>,
    running: Vec<Teardown>,
    announced: Vec<Announced>,
    partial: Vec<Ended>,
    fates: BTreeMap<StackRef, Fate>,
}

impl Known {
    pub(crate) async fn read(context: &Context, deps: &Deps) -> Result<Known> {
        let ((states, locks), kept, running, announced, partial) =
            tokio::try_join!(states_and_locks(deps), all_kept(deps), teardowns(deps), announced(deps), partial(deps))?;
        let (location, schedule) = (deps.location().await?, context.schedule.as_ref());
        let due_tag = schedule.and_then(|schedule| schedule.select(location, &deps.guardrails)?.due_tag);
        let summaries = summaries(&states, &deps.guardrails.protect_tag);
        let trees = trees(listed_states(states, due_tag.as_deref()));
        let fates = |schedule: &Schedule| schedule.fates(&trees, location, &deps.guardrails, deps.services.clock.now());
        let fates = schedule.map(fates).unwrap_or_default();
        Ok(Known { trees, summaries, locks, kept, running, announced, partial, fates })
    }

    /// All stacks, the most urgent first.
    pub(crate) fn rows<'a>(&'a self, context: &'a Context, deps: &Deps) -> Vec<Row<'a>> {
        let schedule = context.schedule.as_ref();
        let row = |tree: &'a Tree| {
            let stack = StackRef { stack: tree.stack.clone(), region: tree.region.clone() };
            let summary = self.summaries.get(&stack).cloned().unwrap_or_default();
            let next = self.next(&stack, tree, &summary, deps).unwrap_or_else(|| match (schedule, self.fates.get(&stack)) {
                (Some(schedule), Some(Fate::Ok(()))) => Next::Scheduled(schedule),
                (_, Some(Fate::Err(reason))) => Next::Stays(reason.clone()),
                _ => Next::Stays("no schedule deletes it".to_owned()),
            });
            Row { changed: changed(tree), summary, next, stack }
        };
        let mut rows: Vec<Row<'_>> = self.trees.iter().map(row).collect();
        rows.sort_by(|a, b| (a.next.order(), &a.stack).cmp(&(b.next.order(), &b.stack)));
        rows
    }

    /// What happens to a stack whatever the schedule says.
    fn next(&self, stack: &StackRef, tree: &Tree, summary: &Summary, deps: &Deps) -> Option<Next<'_>> {
        if let Some(teardown) = self.running.iter().find(|teardown| teardown.is_of(stack)) {
            return Some(Next::Running(teardown));
        }
        if let Some(lock) = self.locks.get(stack) {
            return Some(Next::Locked(lock.clone()));
        }
        if let Some(kept) = self.kept.get(stack) {
            return Some(Next::Kept(kept.clone()));
        }
        if summary.protected {
            return Some(Next::Protected(format!("a resource has the tag {}", deps.guardrails.protect_tag)));
        }
        let allowed = deps.guardrails.check_stack(&stack.stack).and_then(|()| deps.guardrails.check_region(&stack.region));
        if let Err(refused) = allowed {
            return Some(Next::Protected(refused.message));
        }
        if let Some(sweep) = self.announced.iter().find(|sweep| sweep.deletes(tree)) {
            return Some(Next::Announced(sweep));
        }
        // A stack that was deployed since is whole again.
        let ended = self.partial.iter().find(|ended| is_of(ended, stack, &deps.settings.account))?;
        let is_scheduled = matches!(self.fates.get(stack), Some(Fate::Ok(())));
        changed(tree).is_some_and(|changed| changed <= ended.at).then_some(Next::Left { ended, is_scheduled })
    }
}

fn is_of(ended: &Ended, stack: &StackRef, account: &str) -> bool {
    let Subject::Teardown(of) = &ended.detail.subject else { return false };
    [&of.stack, &of.region, &of.account].map(Option::as_deref) == [&*stack.stack, &stack.region, account].map(Some)
}

fn changed(tree: &Tree) -> Option<Millis> {
    tree.facts.as_ref().ok().and_then(|facts| facts.last_modified)
}

pub(crate) fn root(state: &IndexedState) -> StackRef {
    let root = state.listed.stack.split('~').next().unwrap_or_default();
    StackRef { stack: root.to_owned(), region: state.listed.region.clone().unwrap_or_default() }
}

pub(crate) fn summaries(states: &[IndexedState], protect_tag: &str) -> BTreeMap<StackRef, Summary> {
    let mut summaries: BTreeMap<StackRef, Summary> = BTreeMap::new();
    for state in states {
        let Content::Summary(entry) = &state.content else { continue };
        let summary = summaries.entry(root(state)).or_default();
        summary.resources += entry.summary.resources;
        summary.protected |= entry.summary.tags.get(protect_tag).is_some_and(|tag| tag.protects);
        summary.owner = summary.owner.take().or_else(|| entry.summary.owner.clone());
    }
    summaries
}

/// Reads the states that have changed, and all locks that are not expired. One listing has the keys of both.
async fn states_and_locks(deps: &Deps) -> Result<(Vec<IndexedState>, BTreeMap<StackRef, LockInfo>)> {
    let location = deps.location().await?;
    let (bucket, folder, now) = (&*location.bucket, format!("{}/", location.prefix), deps.services.clock.now());
    let objects = objects_under(bucket, &folder).await?;
    let of = |key: &str| match key.strip_prefix(&folder)?.split('/').collect::<Vec<_>>()[..] {
        [stack, region, "lock.json"] => Some(StackRef { stack: stack.to_owned(), region: region.to_owned() }),
        _ => None,
    };
    let locks = read_all(bucket, objects.iter().filter_map(|(key, _)| Some((of(key)?, key.clone()))).collect());
    let states = deps.index.states_among(objects, bucket, &location.prefix, |_| false);
    let (locks, states) = tokio::join!(locks, states);
    let locks = locks?.into_iter().filter_map(|(stack, body)| match Reading::of(&body) {
        Reading::Lock(lock) if !lock.expired(now, Some(now)) => Some((stack, lock)),
        _ => None,
    });
    Ok((states, locks.collect()))
}

async fn all_kept(deps: &Deps) -> Result<BTreeMap<StackRef, Option<Kept>>> {
    let location = deps.location().await?;
    let (folder, now) = (kept_folder(&location.prefix), deps.services.clock.now());
    let keys = keys_under(&*location.bucket, &folder).await?;
    let of = |key: &str| {
        let (stack, region) = key.strip_prefix(&folder)?.strip_suffix(".json")?.rsplit_once('/')?;
        Some(StackRef { stack: stack.to_owned(), region: region.to_owned() })
    };
    let bodies = read_all(&*location.bucket, keys.into_iter().filter_map(|key| Some((of(&key)?, key))).collect()).await?;
    let kept = bodies.into_iter().map(|(stack, body)| (stack, Kept::parse(&body)));
    Ok(kept.filter(|(_, kept)| kept.as_ref().is_none_or(|kept| kept.holds(now))).collect())
}

async fn read_all(bucket: &dyn Bucket, keys: Vec<(StackRef, String)>) -> Result<Vec<(StackRef, Vec<u8>)>> {
    let reads = keys
        .into_iter()
        .map(|(stack, key)| async move { bucket.get(&key).await.map(|object| Some((stack, object?.body.to_vec()))) });
    Ok(try_at_once(reads).await?.into_iter().flatten().collect())
}
