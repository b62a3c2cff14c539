//! Marks what the resources that a run retains need in other stacks, and among the leftovers of all stacks. [`Outside`] decides,
//! and has an example.
//!
//! A stack whose state or list cannot be read is marked as a whole. After the repair, each run for that stack first works out
//! what the leftovers need of it. That dependency ends when its leftover leaves the list.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::leftovers::Lives;
use ebb_engine::log_groups::retained::retained_logs_to_mark;
use ebb_engine::marks::needs_inside;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::Outside;
use ebb_engine::stored::list::{Entry, List};
use ebb_engine::stored::mark::Holder;
use ebb_engine::{Graph, Node, RunRecord, waves};
use ebb_model::{Layout, Result, Run, Scope, StackKey, StateDoc};
use ebb_store::leftovers::saved_rows;
use ebb_store::{IndexedState, marks, try_at_once};

use crate::neighbours::{Neighbourhood, Others};

/// Holds an entry for the mark `path`. If Ebb cannot write it, the run's resource `id` must stay in its state or list.
pub(crate) struct MarkEntry {
    pub(crate) id: String,
    pub(crate) path: String,
    pub(crate) holder: Holder,
}

/// Lists resources of the run (`stack/LogicalId`), each with the path of a mark that has an entry for it.
pub(super) type Written = Vec<(String, String)>;

/// Counts the resources that stay and may need something outside the run. The count can grow when a neighbour is deployed during
/// the run, and then the planner has more marks to write.
pub(crate) fn count(record: &RunRecord) -> usize {
    record.resources.values().filter(|row| row.stay.needs_outside).count()
}

/// Writes the entries that [`find`] returns. A repeated call changes nothing, so a step can be retried.
pub(crate) async fn write(at: Neighbourhood<'_>, record: &RunRecord, graph: &Graph) -> Result<Written> {
    write_entries(at, find(at, None, record, graph).await?).await
}

async fn write_entries(at: Neighbourhood<'_>, seen: Vec<MarkEntry>) -> Result<Written> {
    let mut by_path: BTreeMap<&str, Vec<Holder>> = BTreeMap::new();
    for need in &seen {
        by_path.entry(&need.path).or_default().push(need.holder.clone());
    }
    try_at_once(Vec::from_iter(by_path.iter().map(|(path, holders)| marks::add(at.bucket, at.clock, path, holders)))).await?;
    by_path.retain(|_, holders| holders.iter().any(Holder::is_for_unread_stack));
    Box::pin(prune(at, by_path.into_keys().collect())).await?;
    Ok(seen.into_iter().map(|need| (need.id, need.path)).collect())
}

/// Removes from these marks of unreadable stacks the entries whose own stacks have neither a state nor a list any more, for example
/// because a later deployment has adopted and deleted the leftover. Other marks lose such entries in a run for the marked stack,
/// but under a prefix that is always denied there is none.
async fn prune(at: Neighbourhood<'_>, paths: Vec<&str>) -> Result<()> {
    if paths.is_empty() {
        return Ok(());
    }
    // Read the states first. A teardown writes its list before it deletes its state, so a stack that is deleted meanwhile appears
    // in one of the two.
    let states = at.index.stacks(at.bucket, &at.run.prefix).await?;
    let lists = at.index.leftovers.all(at.bucket, &at.run.prefix).await?;
    let mut stacks: BTreeSet<&str> = states.iter().map(|state| state.listed.stack.as_str()).collect();
    stacks.extend(lists.iter().map(|list| list.stack.stack.as_str()));
    let is_over = |holder: &Holder| {
        let is_gone = holder.stack().is_some_and(|key| key.prefix == at.run.prefix && !stacks.contains(key.stack.as_str()));
        is_gone && holder.is_older_than(at.run)
    };
    let mut changes = Vec::new();
    for path in paths {
        changes.push(marks::change(at.bucket, at.clock, path, |mark| mark.holders.retain(|holder| !is_over(holder))));
    }
    try_at_once(changes).await.map(drop)
}

/// Marks what the `orphans` of the run's states need in other stacks. The run's graph does not have them, so they get a graph and
/// a record of their own. `stack_nodes` has the stack's own resources.
pub(crate) async fn write_for_orphans(at: Neighbourhood<'_>, orphans: Vec<Node>, stack_nodes: &[Node]) -> Result<Written> {
    let graph = Graph::build(orphans)?;
    let record = waves::begin(at.run.clone(), &graph, BTreeMap::new(), Vec::new(), at.clock.now());
    write_entries(at, find_needs_outside(at, None, &record, &graph, stack_nodes).await?).await
}

/// Returns an entry for each resource that the run's survivors need in other states and lists, and writes nothing. It also
/// returns the needs among the run's own leftovers, because another stack can import one of them, and then reads only its mark.
pub(crate) async fn find(
    at: Neighbourhood<'_>,
    others: Option<&Others>,
    record: &RunRecord,
    graph: &Graph,
) -> Result<Vec<MarkEntry>> {
    find_needs_outside(at, others, record, graph, &[]).await
}

/// Does the work of [`find`]. If `graph` has only orphans, `stack_nodes` has the stack's own resources.
async fn find_needs_outside(
    at: Neighbourhood<'_>,
    others: Option<&Others>,
    record: &RunRecord,
    graph: &Graph,
    stack_nodes: &[Node],
) -> Result<Vec<MarkEntry>> {
    let mut needs = in_other_stacks(at, others, record, Outside::from_record(record, graph), stack_nodes).await?;
    for need in in_other_stacks(at, others, record, Outside::if_dismissed(record, graph), stack_nodes).await? {
        needs.push(MarkEntry { holder: need.holder.if_dismissed(), ..need });
    }
    for (node, holder) in needs_inside(record, graph) {
        needs.extend(mark(at, record, &at.run.key(), node, vec![holder]));
    }
    for group in retained_logs_to_mark(record, graph) {
        let holder = Holder::for_retained_logs(at.run, &group).as_listed(&record.traces.listed);
        needs.push(MarkEntry { path: MarkPaths::in_run(at.run).resource(&group), holder, id: group.id });
    }
    // A validation record must not retain its zone, because the delete of the zone removes such records.
    needs.retain(|need| !record.traces.listed.entries.get(&need.id).is_some_and(Entry::is_validation_record));
    Ok(needs)
}

/// Returns the entries for what `outside` needs in the states and lists of other stacks.
async fn in_other_stacks(
    at: Neighbourhood<'_>,
    others: Option<&Others>,
    record: &RunRecord,
    outside: Option<Outside<'_>>,
    stack_nodes: &[Node],
) -> Result<Vec<MarkEntry>> {
    let Some(outside) = outside else { return Ok(Vec::new()) };
    // A teardown has no second chance to write a mark, so it reads afresh: a state that is gone by now has left a list.
    let fresh = Others::default();
    let others = others.unwrap_or(&fresh);
    let states = others.states(at).await?.that_may(|summary| outside.may_need(summary)).into_iter();
    let in_states =
        try_at_once(Vec::from_iter(states.map(|(prefix, state)| in_state(at, record, &outside, prefix, state)))).await?;
    let mut lists = Vec::new();
    if outside.may_need_a_leftover(stack_nodes) {
        let all = others.lists(at).await?;
        lists.extend(all.that_may_be_needed(&outside).into_iter().map(|(key, list)| (key, Some(list))));
        lists.extend(all.unreadable.iter().map(|key| (key.clone(), None)));
    }
    // A run for leftovers skips its own list here, because `ebb_engine::needs` decides what stays within that.
    lists.retain(|(key, _)| at.run.scope() == Scope::Stack || *key != at.run.key());
    let in_lists =
        try_at_once(Vec::from_iter(lists.iter().map(|(key, list)| in_list(at, record, &outside, key, list.as_deref())))).await?;
    // An adopted leftover is in a state again. What it needs of a deployed stack gets no mark, because the two states show that.
    let in_states = in_states
        .into_iter()
        .flatten()
        .chain(entries_for_passwords(at, record, &outside))
        .filter(|need| !record.traces.listed.adopted.contains(&need.id));
    Ok(in_states.chain(in_lists.into_iter().flatten()).collect())
}

/// Returns the entries for the marks of the secrets that retained data names by their whole ARNs.
fn entries_for_passwords(at: Neighbourhood<'_>, record: &RunRecord, outside: &Outside<'_>) -> Vec<MarkEntry> {
    let mut needs = Vec::new();
    for (region, secret) in outside.passwords_by_arn() {
        let key = StackKey { region, ..at.run.key() };
        for (node, holders) in outside.needed_in(&[secret], &key.region) {
            needs.extend(mark(at, record, &key, node, holders));
        }
    }
    needs
}

/// Returns the entries for what `outside` needs in one state. If Ebb cannot read the state, they mark its stack as a whole.
async fn in_state(
    at: Neighbourhood<'_>,
    record: &RunRecord,
    outside: &Outside<'_>,
    prefix: &str,
    state: &IndexedState,
) -> Result<Vec<MarkEntry>> {
    let (listed, mut needs) = (&state.listed, Vec::new());
    let key = StackKey::new(prefix, &listed.stack, listed.region.as_ref().unwrap_or(&at.run.region));
    let mut doc = None;
    if state.summary().is_some() {
        let Some(object) = at.index.object(at.bucket, state).await? else { return Ok(needs) };
        let layout = if listed.legacy { Layout::Legacy } else { Layout::Regional };
        doc = StateDoc::parse_to_read(&object.body, layout).ok();
    }
    if doc.is_none() {
        needs = in_unread(record, outside, &key);
    }
    let Some(doc) = doc.or_else(|| state.recognised()) else { return Ok(needs) };
    let nodes = Node::all([(listed.stack.as_str(), &doc)]);
    for (node, holders) in outside.needed_in(&nodes, &key.region) {
        needs.extend(mark(at, record, &key, node, holders));
    }
    Ok(needs)
}

/// Returns the entries for what `outside` needs in one list. If Ebb cannot read the `list`, they mark its stack as a whole.
async fn in_list(
    at: Neighbourhood<'_>,
    record: &RunRecord,
    outside: &Outside<'_>,
    key: &StackKey,
    list: Option<&List>,
) -> Result<Vec<MarkEntry>> {
    let Some(list) = list else { return Ok(in_unread(record, outside, key)) };
    let (candidates, mut lives, mut needs) = (outside.candidates(list, &key.region), Lives::default(), Vec::new());
    if candidates.entries.is_empty() {
        return Ok(needs);
    }
    saved_rows::read(at.bucket, key, candidates.entries.values(), &mut lives).await?;
    for (node, holders) in outside.needed_among(&candidates, &lives, &key.stack, &key.region) {
        needs.extend(mark(at, record, key, &node, holders));
    }
    Ok(needs)
}

/// Returns entries that mark the unreadable stack `key` as a whole, since Ebb cannot tell which of its resources are needed. Ebb
/// deletes nothing of that stack until someone repairs it, and then `survey::after_repair` works the needs out.
fn in_unread(record: &RunRecord, outside: &Outside<'_>, key: &StackKey) -> Vec<MarkEntry> {
    entries(record, &MarkPaths::in_stack(key).unread_stack(&key.stack), outside.holders_of_unread())
}

/// Turns `holders` into entries for the mark of `node`, a resource of the stack `key`. It writes nothing.
fn mark(at: Neighbourhood<'_>, record: &RunRecord, key: &StackKey, node: &Node, holders: Vec<Holder>) -> Vec<MarkEntry> {
    let there = Run { prefix: key.prefix.clone(), region: key.region.clone(), ..at.run.clone() };
    entries(record, &MarkPaths::in_run(&there).resource(node), holders)
}

/// Turns `holders` into entries for the mark `path`, each under the ID that its list of leftovers has.
fn entries(record: &RunRecord, path: &str, holders: Vec<Holder>) -> Vec<MarkEntry> {
    let need = |holder: Holder| MarkEntry {
        id: holder.id.clone(),
        path: path.to_owned(),
        holder: holder.as_listed(&record.traces.listed),
    };
    holders.into_iter().map(need).collect()
}
