//! Finds the entries of marks that counted only while a stack used their resource, if that use has ended.
//!
//! For example, `Prod` has imported the secret of a leftover database, so the database has a mark that names the secret. The
//! teardown of `Prod` retains the secret as the password of that database. Now each would stay for the other. But a secret that no
//! one uses does not retain its database, so the database is deleted first.

use std::collections::BTreeSet;

use ebb_engine::Node;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::Claims;
use ebb_engine::neighbours::all_lists::AllLists;
use ebb_engine::same::{Known, Sameness};
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::mark::{Holder, HolderKind};
use ebb_model::{Bucket, Result, Run, StackKey};
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::marks;

use crate::neighbours::may_overlap;

/// Says whether `holder` counted only while a stack used its resource, and that use has ended: the resource is a leftover again
/// that is old enough for `run`, and nothing may use it.
pub(crate) async fn has_ended(
    bucket: &dyn Bucket,
    run: &Run,
    holder: &Holder,
    states: &AllStates,
    lists: &AllLists,
) -> Result<bool> {
    if !holder.is_only_for_use() {
        return Ok(false);
    }
    let lists = lists.that_may_have_holder(holder);
    let all = lists.iter().flat_map(|(key, list)| list.entries.iter().map(move |entry| (key, entry)));
    let listed: Vec<(&StackKey, &Entry)> =
        all.filter(|(key, entry)| holder.compare(&Known::from_entry(entry, &key.region)) == Sameness::Same).collect();
    let is_due = |entry: &Entry| run.options.only_leftovers.is_some_and(|only| only.takes(entry.left_at));
    let Some((key, entry)) = listed.first() else { return Ok(false) };
    if !listed.iter().all(|(_, entry)| is_due(entry)) {
        return Ok(false);
    }
    let nodes = [Node::new(&key.stack, entry.row())];
    let claims = Claims::from_nodes(&nodes, &key.region, &BTreeSet::new());
    // Ebb cannot read a state under a denied prefix. Such a state counts as a user only if Ebb has once seen it use this
    // leftover, because otherwise the mark could never end.
    if has_denied_user(entry, states) || states.states.iter().any(|(_, state)| may_overlap(&claims, state)) {
        return Ok(false);
    }
    // A leftover of a third stack can use it, too.
    let there = Run { prefix: key.prefix.clone(), region: key.region.clone(), ..run.clone() };
    let mut users = marks::holders(bucket, &MarkPaths::in_run(&there).resource(&nodes[0])).await?;
    users.retain(|user| !user.is_retention());
    Ok(!users.iter().any(|user| user.is_unread() || user.kind == HolderKind::Dependent && user.stack() != Some(run.key())))
}

/// Says whether Ebb has once seen a stack use this leftover whose state it may not read now.
fn has_denied_user(entry: &Entry, states: &AllStates) -> bool {
    for (prefix, state) in &states.denied {
        let stack = format!("{prefix}/{}/", state.listed.stack);
        if entry.notes.used_by.iter().any(|user| user.starts_with(&stack)) {
            return true;
        }
    }
    false
}
