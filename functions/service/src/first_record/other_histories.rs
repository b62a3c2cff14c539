//! Reads the old versions of other stacks' states before a teardown deletes a key, or leaves it as a leftover.
//!
//! For example, the key is in `Data`, and last week `Api` gave its bucket a new one. No state of today ties the two stacks, but the
//! bucket's old objects still need the key. The teardown marks the key for that bucket, also if it has `Retain`. A run for
//! leftovers reads the histories again, because the teardown may not have been able to.

use std::collections::BTreeMap;

use ebb_engine::Graph;
use ebb_engine::retention::key_names::KeyNames;
use ebb_engine::retention::outside_data::EarlierUses;
use ebb_engine::sweep::previews::{Neighbour, OtherPreviews};
use ebb_model::{Result, Scope, StackKey, root_of};
use ebb_store::IndexedState;
use ebb_store::cdkd::stack_history::{OtherHistories, OtherStack};
use ebb_store::previews::read_patterns;

use crate::neighbours::Neighbourhood;

/// Reads the old versions of other stacks' states. Returns what they say about the run's keys, and why Ebb has not read all of
/// them. It adds their aliases to `keys`. `states` are those of all neighbours, each with its prefix. The survey of leftovers does
/// not pass them on, because a sweep makes thousands of these.
pub(super) async fn read(
    at: Neighbourhood<'_>,
    graph: &Graph,
    keys: &mut KeyNames,
    states: &[(String, IndexedState)],
) -> Result<(EarlierUses, Option<String>)> {
    let mut found = EarlierUses::default();
    if keys.is_empty() {
        return Ok((found, None));
    }
    let all_states;
    let states = if at.run.scope() == Scope::Leftovers {
        all_states = at.states().await?;
        &all_states.states
    } else {
        states
    };
    let histories = OtherHistories::read(at.bucket, at.clock, at.index, &possible_users(at, graph, states).await).await?;
    for uses in &histories.uses {
        keys.add_foreign_aliases(&uses.alias_targets);
    }
    for uses in &histories.uses {
        found.add(uses, at.run, keys);
    }
    Ok((found, histories.gap))
}

/// Returns the stacks of the run's region whose history may have used its keys, except those of other previews. A key encrypts
/// data only in its own region.
async fn possible_users<'a>(at: Neighbourhood<'_>, graph: &Graph, states: &'a [(String, IndexedState)]) -> Vec<OtherStack<'a>> {
    let run = at.run;
    let mut trees: BTreeMap<(&str, &str), Vec<&IndexedState>> = BTreeMap::new();
    for (prefix, state) in states.iter().filter(|(_, state)| state.listed.region.as_ref() == Some(&run.region)) {
        trees.entry((prefix, root_of(&state.listed.stack))).or_default().push(state);
    }
    // A teardown's own history has its nested stacks. A stack with leftovers may be deployed again.
    trees.retain(|(prefix, stack), _| *prefix != run.prefix || !run.deletes_state_of(stack));
    if trees.is_empty() {
        return Vec::new();
    }
    let patterns = read_patterns(at.bucket, at.clock, &run.prefix, &at.guardrails.previews).await;
    let mut neighbours = Vec::new();
    for ((_, stack), states) in &trees {
        neighbours.push(Neighbour { stack, summaries: states.iter().filter_map(|state| state.summary()).collect() });
    }
    let other_previews = match patterns {
        Ok(patterns) => OtherPreviews::find(root_of(&run.stack), graph.nodes(), &neighbours, &patterns),
        // Any stack may be of the run's preview.
        Err(_) => OtherPreviews::default(),
    };
    let mut users = Vec::new();
    for (position, ((prefix, stack), states)) in trees.into_iter().enumerate() {
        if !other_previews.contains(position) {
            users.push(OtherStack { key: StackKey::new(prefix, stack, &run.region), states });
        }
    }
    users
}
