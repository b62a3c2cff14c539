//! What happens next to each stack, decided from the state bucket, the executions and the schedules.

use std::collections::BTreeMap;

use ebb_core::Bucket;
use ebb_core::cdkd::keys::kept_folder;
use ebb_core::lock::{LockInfo, Reading};
use ebb_core::stays::guardrails::ProtectTags;
use ebb_core::stays::kept::Kept;
use ebb_core::sweep::{Tree, trees};
use ebb_core::tell::notification::Subject;
use ebb_store::index::listed_states;
use ebb_store::{Content, IndexedState, keys_under, objects_under};

use crate::action::Show;
use crate::announced::{Announced, announced, is_as_chosen};
use crate::ended::{Ended, partial};
use crate::prelude::*;
use crate::progress::{Teardown, teardowns};
use crate::schedule::{Deletion, Fate, Fates};

pub(crate) struct Row<'a> {
    pub(crate) stack: StackRef,
    pub(crate) changed: Option<Millis>,
    pub(crate) summary: Summary,
    pub(crate) next: Next<'a>,
    /// What deletes it after its lock, its keep or its last teardown.
    pub(crate) then: Option<Then<'a>>,
    pub(crate) is_readable: bool,
}

pub(crate) enum Then<'a> {
    Announced(&'a Announced),
    Scheduled(&'a Deletion),
}

/// What the states of a stack and of its nested stacks have in common.
#[derive(Clone, Debug, Default)]
pub(crate) struct Summary {
    pub(crate) resources: usize,
    pub(crate) owner: Option<String>,
    /// The tag that protects it.
    protected_by: Option<String>,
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
    Left(&'a Ended),
    /// A schedule deletes it when it starts next.
    Scheduled(&'a Deletion),
    /// A guardrail refuses every teardown.
    Protected(String),
    Stays(String),
    /// Ebb cannot tell what a schedule does.
    Unknown,
}

impl Next<'_> {
    /// The most urgent first.
    fn order(&self) -> u8 {
        match self {
            Next::Running(_) => 0,
            Next::Announced(_) => 1,
            Next::Left(_) => 2,
            Next::Scheduled(_) => 3,
            Next::Locked(_) => 4,
            Next::Kept(_) => 5,
            Next::Stays(_) | Next::Unknown => 6,
            Next::Protected(_) => 7,
        }
    }
}

impl Row<'_> {
    pub(crate) fn is_shown(&self, show: Show) -> bool {
        match show {
            Show::All => true,
            Show::Next => matches!(self.next, Next::Running(_) | Next::Announced(_) | Next::Scheduled(_)) || self.then.is_some(),
            Show::Left => matches!(self.next, Next::Left(_)),
            Show::Kept => matches!(self.next, Next::Kept(_)),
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
    pub(crate) fates: Fates,
}

impl Known {
    pub(crate) async fn read(deps: &Deps) -> Result<Known> {
        let ((states, locks), kept, running, announced, partial) =
            tokio::try_join!(states_and_locks(deps), all_kept(deps), teardowns(deps), announced(deps), partial(deps))?;
        let summaries = summaries(&states, &deps.guardrails.protect_tags);
        let trees = trees(listed_states(states, None));
        // After the states, so that each schedule finds them in the index.
        let fates = Fates::read(deps).await;
        Ok(Known { trees, summaries, locks, kept, running, announced, partial, fates })
    }

    /// All stacks, the most urgent first.
    pub(crate) fn rows<'a>(&'a self, deps: &Deps) -> Vec<Row<'a>> {
        let row = |tree: &'a Tree| {
            let stack = StackRef { stack: tree.stack.clone(), region: tree.region.clone() };
            let summary = self.summaries.get(&stack).cloned().unwrap_or_default();
            let next = self.next(&stack, tree, &summary, deps).unwrap_or_else(|| self.scheduled(&stack, tree));
            let then = self.then(&stack, tree).filter(|_| matches!(next, Next::Locked(_) | Next::Kept(_) | Next::Left(_)));
            Row { changed: changed(tree), is_readable: tree.facts.is_ok(), summary, next, then, stack }
        };
        let mut rows: Vec<Row<'_>> = self.trees.iter().map(row).collect();
        rows.sort_by(|a, b| (a.next.order(), &a.stack).cmp(&(b.next.order(), &b.stack)));
        rows
    }

    fn scheduled(&self, stack: &StackRef, tree: &Tree) -> Next<'_> {
        match (self.fates.of(stack), &tree.facts) {
            (Some(Fate::Deleted(deletion)), _) => Next::Scheduled(deletion),
            (_, Err(unreadable)) => Next::Stays(format!("Ebb cannot read its state: {}", unreadable.message)),
            _ if self.fates.is_uncertain => Next::Unknown,
            (Some(Fate::Stays(reason)), _) => Next::Stays(reason.clone()),
            (None, _) => Next::Stays("no schedule deletes it".to_owned()),
        }
    }

    fn then(&self, stack: &StackRef, tree: &Tree) -> Option<Then<'_>> {
        let announced = self.announced.iter().find(|sweep| sweep.deletes(tree) && !is_kept_at(&self.kept, stack, sweep.until));
        announced.map(Then::Announced).or_else(|| self.fates.deletion(stack).map(Then::Scheduled))
    }

    /// What happens to a stack whatever the schedules say.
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
        if let Some(tag) = &summary.protected_by {
            return Some(Next::Protected(format!("a resource has the tag {}", text::display(tag))));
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
        changed(tree).is_some_and(|changed| changed <= ended.at).then_some(Next::Left(ended))
    }
}

/// The sweeps that wait, without the stacks that were kept, changed or deleted since their announcement.
pub(crate) async fn still_announced(deps: &Deps) -> Result<Vec<Announced>> {
    let mut sweeps = announced(deps).await?;
    if sweeps.is_empty() {
        return Ok(sweeps);
    }
    let ((states, _), kept) = tokio::try_join!(states_and_locks(deps), all_kept(deps))?;
    let trees = trees(listed_states(states, None));
    for Announced { stacks, until, .. } in &mut sweeps {
        stacks.retain(|row| {
            let stack = StackRef { stack: row.stack.clone(), region: row.region.clone() };
            trees.iter().any(|tree| is_as_chosen(row, tree)) && !is_kept_at(&kept, &stack, *until)
        });
    }
    Ok(sweeps)
}

fn is_kept_at(kept: &BTreeMap<StackRef, Option<Kept>>, stack: &StackRef, at: Millis) -> bool {
    kept.get(stack).is_some_and(|kept| kept.as_ref().is_none_or(|kept| kept.holds(at)))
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

pub(crate) fn summaries(states: &[IndexedState], protect_tags: &ProtectTags) -> BTreeMap<StackRef, Summary> {
    let mut summaries: BTreeMap<StackRef, Summary> = BTreeMap::new();
    for state in states {
        let Content::Summary(entry) = &state.content else { continue };
        let summary = summaries.entry(root(state)).or_default();
        summary.resources += entry.summary.resources;
        summary.protected_by = summary.protected_by.take().or_else(|| protect_tags.among(&entry.summary));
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
