//! The stacks of a place, with what a teardown of each would meet.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::base::text;
use ebb_core::cdkd::keys::kept_folder;
use ebb_core::stays::kept::{Kept, is_meant_for};
use ebb_core::sweep::{Tree, trees};
use ebb_core::tell::client::{FoundStack, HeldLock, ListedStack, Place, Stacks, Standing};
use ebb_core::{Millis, Object, Result, RunError, StackRef, StateSummary, is_region};
use ebb_runtime::places::OpenPlace;
use ebb_store::index::listed_states;
use ebb_store::{Content, IndexedState, keys_under, objects_under, regions_of, try_at_once};

use super::open;
use crate::Deps;
use crate::next::{root, summaries};

pub(super) async fn all(place: &OpenPlace, deps: &Deps) -> Result<Stacks> {
    let (bucket, prefix) = (&*place.bucket, &place.prefix);
    let (states, keeps) = (format!("{prefix}/"), kept_folder(prefix));
    let (objects, keeps) = tokio::try_join!(objects_under(bucket, &states), keys_under(bucket, &keeps))?;
    let locks = objects.iter().map(|(key, _)| key).filter(|key| key.ends_with("/lock.json"));
    let read = async |key: &String| Ok::<_, RunError>(bucket.get(key).await?.map(|object| (key.clone(), object)));
    let found: BTreeMap<String, Object> = try_at_once(locks.chain(&keeps).map(read)).await?.into_iter().flatten().collect();
    let states = deps.index.states_among(objects, bucket, prefix, |_| false).await;
    let summaries = summaries(&states, &deps.guardrails.protect_tags);
    let protections = protections(&states, deps);
    let warnings = deps.guardrails.warnings(&Vec::from_iter(states.iter().map(|state| state.listed.stack.as_str())));
    let listed = |tree: Tree| {
        let stack = StackRef { stack: tree.stack.clone(), region: tree.region.clone() };
        let (summary, key) = (summaries.get(&stack).cloned().unwrap_or_default(), place.key(&tree.stack, &tree.region));
        let keeps: Vec<&Object> =
            keeps.iter().filter(|name| is_meant_for(name, &key)).filter_map(|name| found.get(name)).collect();
        ListedStack {
            stack: text::display(&tree.stack),
            region: text::display(&tree.region),
            resources: tree.facts.is_ok().then_some(summary.resources),
            last_modified: tree.facts.as_ref().ok().and_then(|facts| facts.last_modified),
            status: status(&tree, protections.get(&stack), found.get(&key.lock()), &keeps, deps.services.clock.now()),
            owner: summary.owner,
        }
    };
    let stacks = trees(listed_states(states, None)).into_iter().map(listed).collect();
    Ok(Stacks { account: place.account.clone(), bucket: place.found.name.clone(), prefix: prefix.clone(), stacks, warnings })
}

/// The guardrail that refuses each stack.
fn protections(states: &[IndexedState], deps: &Deps) -> BTreeMap<StackRef, String> {
    let mut by_root: BTreeMap<StackRef, Vec<(&str, &StateSummary)>> = BTreeMap::new();
    for state in states {
        if let Content::Summary(entry) = &state.content {
            by_root.entry(root(state)).or_default().push((state.listed.stack.as_str(), &entry.summary));
        }
    }
    by_root
        .iter()
        .filter_map(|(stack, states)| Some((stack.clone(), deps.guardrails.refusal(stack, states)?.to_string())))
        .collect()
}

fn status(tree: &Tree, protection: Option<&String>, lock: Option<&Object>, keeps: &[&Object], now: Millis) -> Vec<Standing> {
    let facts = tree.facts.as_ref();
    let unreadable = facts.map_or_else(Some, |facts| facts.unreadable_nested.as_ref());
    let lock = lock.map(|lock| HeldLock::of(lock, now)).filter(|lock| !lock.is_expired);
    let kept = keeps.iter().map(|keep| Kept::parse(&keep.body)).find(|kept| kept.as_ref().is_none_or(|kept| kept.holds(now)));
    let facts = facts.ok();
    let all = [
        unreadable.map(|error| Standing::Unreadable { error: error.clone() }),
        lock.map(|lock| Standing::Locked { lock }),
        kept.map(|kept| Standing::Kept { kept }),
        protection.map(|why| Standing::Protected { why: why.clone() }),
        facts.and_then(|facts| facts.needs_cdkd.as_ref()).map(|why| Standing::NeedsCdkd { why: why.message.clone() }),
        facts.filter(|facts| facts.is_trimmed).map(|_| Standing::DeletedInPart),
    ];
    all.into_iter().flatten().collect()
}

pub(super) async fn one(place: &Place, stack: &str, region: Option<&str>, deps: &Deps) -> Result<Vec<FoundStack>> {
    place.check_stack(stack, region)?;
    let place = &open(place, region, deps).await?;
    let mut regions = regions(place, stack).await?;
    regions.retain(|found| region.is_none_or(|region| region == found));
    let find = async |region: String| {
        let lock = place.bucket.get(&place.key(stack, &region).lock()).await?;
        Ok::<_, RunError>(FoundStack { region, lock: lock.map(|lock| HeldLock::of(&lock, deps.services.clock.now())) })
    };
    try_at_once(regions.into_iter().map(find)).await
}

/// A first deployment that has died leaves a lock without a state.
async fn regions(place: &OpenPlace, stack: &str) -> Result<BTreeSet<String>> {
    let (bucket, folder) = (&*place.bucket, format!("{}/{stack}/", place.prefix));
    let (states, keys) = tokio::try_join!(regions_of(bucket, &place.prefix, stack), keys_under(bucket, &folder))?;
    let locked = keys.iter().filter_map(|key| Some(key.strip_prefix(&folder)?.strip_suffix("/lock.json")?.to_owned()));
    Ok(states.into_iter().filter_map(|listed| listed.region).chain(locked).filter(|region| is_region(region)).collect())
}
