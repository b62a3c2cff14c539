//! What the bucket says about the stacks of a site. It takes two listings, and reads the locks, the keeps and the changed states.

use std::collections::BTreeMap;

use ebb_api::list::HeldLock;
use ebb_engine::StateSummary;
use ebb_engine::guardrails::Protection;
use ebb_engine::keeps::{Kept, is_meant_for};
use ebb_engine::sweep::{Select, Tree};
use ebb_model::cdkd::history::{Push, PushEnd};
use ebb_model::cdkd::keys::{StateKey, kept_folder, parse_state_key};
use ebb_model::id::execution::start_of_run;
use ebb_model::{Instant, ListedObject, Object, Result, RunError, StackKey, StackRef, root_of, text};
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::index::trees_of;
use ebb_store::lock::is_active;
use ebb_store::{Content, IndexedState, at_once, keys_under, listed_under, try_at_once};

use crate::guardrails::own_resources;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

pub(crate) struct StoredStacks {
    /// By name and region.
    pub(crate) trees: Vec<Tree>,
    /// About guardrails that may not protect what Ebb's administrator thinks.
    pub(crate) warnings: Vec<String>,
    /// The stacks that have only a journal or events.
    pub(crate) without_state: Vec<StackRef>,
    /// All objects under the prefix.
    pub(crate) objects: Vec<ListedObject>,
    protections: BTreeMap<StackRef, Protection>,
    /// Those that would refuse a teardown, also if their stack has no state.
    locks: BTreeMap<StackRef, HeldLock>,
    /// Those that have not expired. `None` for an object that cannot be read, which keeps its stack, too.
    keeps: BTreeMap<StackRef, Option<Kept>>,
    /// The key of such an object, if it is not the one that `ebb keep` writes.
    misnamed_keeps: BTreeMap<StackRef, String>,
    /// By key, also those of stacks that are gone.
    all_keeps: BTreeMap<String, Object>,
    pub(crate) runs: RunFiles,
}

impl StoredStacks {
    /// Reads the site's states, locks and keeps, and works out which guardrail protects each stack.
    pub(crate) async fn read(site: &Site, deps: &OverviewDeps) -> Result<StoredStacks> {
        let (bucket, now) = (&*site.bucket, deps.services.clock.now());
        let (folder, kept_folder) = (format!("{}/", site.prefix), kept_folder(&site.prefix));
        let (objects, keeps) = tokio::try_join!(listed_under(bucket, &folder), keys_under(bucket, &kept_folder))?;
        let runs = RunFiles::among(&objects, &site.prefix);
        let locks = objects.iter().map(|object| &object.key).filter(|key| key.ends_with("/lock.json")).cloned().collect();
        let states = deps.index.stacks_among(objects.clone(), bucket, &site.prefix);
        let (states, locks, keeps) = tokio::join!(states, read_all(site, locks), read_all(site, keeps));
        let (locks, keeps) = (locks?, keeps?);
        let mut protections = protections(&states, deps);
        let own = deps.guardrails.self_protection(bucket.name(), site.role.as_deref());
        for (stack, own) in Box::pin(own_resources::among(&states, own, bucket, &deps.index)).await {
            // `removeProtection` would not help such a stack.
            if protections.get(&stack).is_none_or(|known| *known == Protection::TerminationProtection) {
                protections.insert(stack, own);
            }
        }
        let mut stored = StoredStacks {
            warnings: deps.guardrails.warnings(&Vec::from_iter(states.iter().map(|state| state.listed.stack.as_str()))),
            without_state: states.iter().filter_map(without_state).collect(),
            protections,
            trees: trees_of(states, None, deps.guardrails.schemas),
            locks: held_locks(&locks, site, deps).await,
            keeps: BTreeMap::new(),
            misnamed_keeps: BTreeMap::new(),
            all_keeps: keeps,
            runs,
            objects,
        };
        for tree in &stored.trees {
            let stack = tree.stack_ref();
            // The keep of its earlier parent counts for a retained nested stack that has moved.
            let keys = [tree.stack.as_str()].into_iter().chain(tree.detached_from()).map(|name| site.key(&stack).sibling(name));
            let keeps = keys.filter_map(|key| Some((stored.find_keep(&key, now)?, key)));
            let Some((kept, key)) = keeps.max_by_key(|(kept, _)| kept.as_ref().map_or(Instant::MAX, |kept| kept.until)) else {
                continue;
            };
            let own = site.key(&stack).kept();
            let misnamed = stored.keeps_of(&key, now).map(|(name, _)| name).find(|name| **name != own);
            stored.misnamed_keeps.extend(misnamed.map(|name| (stack.clone(), text::display(name))));
            stored.keeps.insert(stack, kept);
        }
        Ok(stored)
    }

    /// Does what [`Self::keep`] does for any stack, also one without a state.
    pub(crate) fn find_keep(&self, key: &StackKey, now: Instant) -> Option<Option<Kept>> {
        self.keeps_of(key, now).map(|(_, kept)| kept).max_by_key(|kept| kept.as_ref().map_or(Instant::MAX, |kept| kept.until))
    }

    /// Returns the objects that still keep the stack, each with its key.
    fn keeps_of(&self, key: &StackKey, now: Instant) -> impl Iterator<Item = (&String, Option<Kept>)> {
        let meant = self.all_keeps.iter().filter(|(name, _)| is_meant_for(name, key));
        let parsed = meant.map(|(name, keep)| (name, Kept::parse(&keep.body)));
        parsed.filter(move |(_, kept)| kept.as_ref().is_none_or(|kept| kept.holds(now)))
    }

    /// Returns the key of an object that keeps the stack, and that a release does not remove.
    pub(crate) fn misnamed_keep(&self, stack: &StackRef) -> Option<&String> {
        self.misnamed_keeps.get(stack)
    }

    /// The guardrail that refuses a plain teardown.
    pub(crate) fn protection(&self, stack: &StackRef) -> Option<&Protection> {
        self.protections.get(stack)
    }

    /// Returns the stack's lock if it would refuse a teardown.
    pub(crate) fn lock(&self, stack: &StackRef) -> Option<&HeldLock> {
        self.locks.get(stack)
    }

    /// The locks of the stacks that are not among the `trees`.
    pub(crate) fn other_locks(&self) -> BTreeMap<StackRef, HeldLock> {
        let mut others = self.locks.clone();
        for tree in &self.trees {
            others.remove(&tree.stack_ref());
        }
        others
    }

    /// Returns the stack's unexpired keep that lasts longest. `Some(None)` is one that cannot be read, which keeps the stack,
    /// too.
    pub(crate) fn keep(&self, stack: &StackRef) -> Option<&Option<Kept>> {
        self.keeps.get(stack)
    }

    /// Returns when a push has last written its events, or `EPOCH` if they are not listed. One that still has the lock has no end yet,
    /// and gets `Instant::MAX`.
    pub(crate) fn end_of_push(&self, stack: &StackRef, push: &Push, site: &Site) -> Instant {
        if push.end != PushEnd::Succeeded && self.lock(stack).is_some_and(|lock| !lock.is_of_ebb) {
            return Instant::MAX;
        }
        let Some(file) = self.runs.for_stack(stack).iter().find(|file| start_of_run(&file.id) == Some(push.started_at)) else {
            return Instant::EPOCH;
        };
        let key = site.key(stack).events(&file.id);
        self.objects.binary_search_by(|object| object.key.cmp(&key)).map_or(Instant::EPOCH, |n| self.objects[n].written_at)
    }

    /// When the stack itself was last pushed. Without events, that is the date of its state. `None` if Ebb cannot read a
    /// later run, which may be a push.
    pub(crate) async fn last_push_at(&self, tree: &Tree, site: &Site, deps: &OverviewDeps) -> Option<Instant> {
        let push = deps.index.runs.last_push(&*site.bucket, &self.runs, &tree.stack_ref(), tree.deployed_at()?).await;
        if push.as_ref().is_some_and(|push| matches!(push.end, PushEnd::Unread(_))) {
            return None;
        }
        let mut tree = tree.clone();
        tree.facts.as_mut().ok()?.pushes.own = push;
        tree.last_push_at(&Select::default())
    }
}

/// Returns the outermost stack of a state. Its region is empty if the state has none.
pub fn root(state: &IndexedState) -> StackRef {
    StackRef { stack: root_of(&state.listed.stack).to_owned(), region: state.listed.region.clone().unwrap_or_default() }
}

/// Returns the guardrail that refuses a plain teardown, for each stack that has one.
fn protections(states: &[IndexedState], deps: &OverviewDeps) -> BTreeMap<StackRef, Protection> {
    let mut by_root: BTreeMap<StackRef, Vec<(&str, &StateSummary)>> = BTreeMap::new();
    for state in states {
        // A guardrail on names also protects a stack whose state cannot be read.
        let summaries = by_root.entry(root(state)).or_default();
        if let Content::Summary(entry) = &state.content {
            summaries.push((state.listed.stack.as_str(), &entry.summary));
        }
    }
    // A nested stack that has outlived its root has a row of its own.
    let judge = |state: &IndexedState| {
        let stack = StackRef { stack: state.listed.stack.clone(), ..root(state) };
        let by_earlier_parent = || {
            let earlier = state.summary()?.detached_from.as_ref()?;
            let tree = by_root.get(&StackRef { stack: root_of(earlier).to_owned(), ..root(state) })?;
            tree.iter().find_map(|(name, summary)| deps.guardrails.protection(name, summary))
        };
        let protection = deps.guardrails.refusal(&stack, by_root.get(&root(state))?).or_else(by_earlier_parent)?;
        Some((stack, protection))
    };
    states.iter().filter_map(judge).collect()
}

/// Reads these objects at the same time, and returns those that exist by key.
async fn read_all(site: &Site, keys: Vec<String>) -> Result<BTreeMap<String, Object>> {
    let reads =
        keys.into_iter().map(|key| async move { Ok::<_, RunError>(site.bucket.get(&key).await?.map(|object| (key, object))) });
    Ok(try_at_once(reads).await?.into_iter().flatten().collect())
}

/// The locks that would refuse a teardown. A lock lies where the state of its stack is, or will be.
async fn held_locks(objects: &BTreeMap<String, Object>, site: &Site, deps: &OverviewDeps) -> BTreeMap<StackRef, HeldLock> {
    let clock = &*deps.services.clock;
    let mut held = BTreeMap::new();
    let mut expired = Vec::new();
    for (key, object) in objects {
        let Some(folder) = key.strip_suffix("lock.json") else { continue };
        let Some(StateKey::Regional(stack)) = parse_state_key(&site.prefix, &format!("{folder}state.json")) else { continue };
        let lock = HeldLock::from_object(object, clock.now());
        if lock.is_expired {
            expired.push((stack, lock, folder));
        } else {
            held.insert(stack, lock);
        }
    }
    // cdkd does not renew its lock while it waits for a slow resource. If Ebb cannot tell whether it still works, the lock counts.
    let reads: Vec<_> = expired.iter().map(|(_, _, folder)| is_active(&*site.bucket, clock, folder)).collect();
    let answers = at_once(reads).await;
    for ((stack, lock, _), still_works) in expired.into_iter().zip(answers) {
        if still_works.unwrap_or(true) {
            held.insert(stack, lock);
        }
    }
    held
}

/// Returns the stack if it is listed only for a journal or events, and `None` if it has a state or no region.
fn without_state(IndexedState { listed, .. }: &IndexedState) -> Option<StackRef> {
    let stack = StackRef { stack: listed.stack.clone(), region: listed.region.clone()? };
    (!listed.key.ends_with("/state.json")).then_some(stack)
}
