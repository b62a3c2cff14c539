//! Retains a KMS key for the data of another stack. When that stack's state is deleted, nothing shows any more that its final
//! snapshots and retained resources need the key. So its teardown writes a mark, and the teardown of the key's stack reads it.
//!
//! For example, the database of a preview uses the key `alias/shared` of the stack `Keys`, and leaves a final snapshot. The
//! preview's teardown adds the snapshot to the mark of that alias. A teardown of `Keys` then retains the key.

use std::collections::BTreeMap;

use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::key_holders::key_holders;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::marks::{Marked, MarkedNeed, key_marks, key_of, warn_of_overridden};
use ebb_engine::stored::mark::{Holder, Mark};
use ebb_engine::{Graph, Node, RunRecord, needs};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::{Bucket, Clock, Result, Row, Run, Scope};
use ebb_store::{marks, try_at_once};

use crate::marks::{foreign_aliases, observed_keys};
use crate::neighbours::Neighbourhood;

/// Maps the ID or an alias of each key to the entries for its mark.
pub(crate) type KeyHolders = BTreeMap<String, Vec<Holder>>;

/// Marks the keys that the run's remaining data needs. It also notes in the mark of each alias which key that means today,
/// because the run may delete the alias, and a new key can then get its name.
pub(crate) async fn write(at: Neighbourhood<'_>, next: &RunRecord, graph: &Graph) -> Result<()> {
    add(at, graph, graph.nodes(), key_holders(next, graph)).await?;
    follow_aliases(at.bucket, at.clock, next, graph).await?;
    let is_retained = |key: &Node| next.resources.get(&key.id).is_some_and(|row| row.is_retained());
    let aliases = needs::own_keys(graph).into_iter().filter(|(key, name)| name.starts_with("alias/") && is_retained(key));
    let binds: Vec<_> =
        aliases.filter_map(|(key, alias)| Some(bind(at.bucket, at.clock, alias, key_of(&key.row)?, &next.run.region))).collect();
    try_at_once(binds).await.map(drop)
}

/// Adds the entries for these `data` to the marks of the keys, which are given by ID or alias.
pub(crate) async fn add(at: Neighbourhood<'_>, graph: &Graph, data: &[Node], mut needed: KeyHolders) -> Result<()> {
    let rows: Vec<&Row> = data.iter().map(|node| &node.row).collect();
    let foreign = observed_keys::foreign(at, graph, &rows, |key| needed.contains_key(key)).await?;
    needed.retain(|key, _| !foreign.contains(key));
    Box::pin(resolve_aliases(at, graph, &mut needed)).await?;
    let writes =
        needed.into_iter().map(|(id, holders)| async move { marks::add(at.bucket, at.clock, &needed_key(&id), &holders).await });
    try_at_once(writes).await.map(drop)
}

/// Notes in `needed` which keys the aliases of other stacks mean today, and adds the entries for the marks of those keys.
async fn resolve_aliases(at: Neighbourhood<'_>, graph: &Graph, needed: &mut KeyHolders) -> Result<()> {
    let own = needs::aliases(graph);
    let aliases = needed.keys().filter(|name| name.starts_with("alias/") && !own.contains_key(name.as_str())).cloned().collect();
    for (alias, keys) in foreign_aliases::keys_of(at, &aliases).await? {
        for holder in needed.remove(&alias).unwrap_or_default() {
            let meant: Vec<&String> = keys.iter().filter(|key| holder.needs_key(key, &at.run.region)).collect();
            for &key in &meant {
                let mut bound = holder.clone();
                bound.key = Some(key.clone());
                needed.entry(alias.clone()).or_default().push(bound);
                needed.entry(key.clone()).or_default().push(holder.clone().behind_alias());
            }
            if meant.is_empty() || holder.follows_alias() {
                needed.entry(alias.clone()).or_default().push(holder);
            }
        }
    }
    Ok(())
}

/// Copies the entries of an alias's mark into the mark of its key, if this stack has the alias but not the key. The teardown of
/// the key's stack does not know the alias, so it would miss them.
pub(crate) async fn follow_aliases(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, graph: &Graph) -> Result<()> {
    let (own, region) = (needs::own_keys(graph), &record.run.region);
    for (alias, key_id) in needs::aliases(graph).into_iter().filter(|(_, key_id)| own.iter().all(|(_, name)| name != key_id)) {
        let found = marks::holders(bucket, &needed_key(alias)).await?.into_iter();
        let holders: Vec<Holder> = found.filter(|holder| holder.needs_key(key_id, region)).map(Holder::behind_alias).collect();
        if !holders.is_empty() {
            marks::add(bucket, clock, &needed_key(key_id), &holders).await?;
            bind(bucket, clock, alias, key_id, region).await?;
        }
    }
    Ok(())
}

/// Notes in the mark of `alias` that its entries in `region` mean the key `key_id`, unless they name a key already.
async fn bind(bucket: &dyn Bucket, clock: &dyn Clock, alias: &str, key_id: &str, region: &str) -> Result<()> {
    let edit = |mark: &mut Mark| {
        for mut holder in std::mem::take(&mut mark.holders) {
            if holder.region == region {
                holder.key.get_or_insert_with(|| key_id.to_owned());
            }
            mark.add(&holder);
        }
    };
    marks::change(bucket, clock, &needed_key(alias), edit).await
}

/// Returns the needs that the marks of the run's keys and aliases record, including the entries that the run has not written yet.
pub(crate) async fn needs(
    bucket: &dyn Bucket,
    run: &Run,
    graph: &Graph,
    gone: &Gone,
    unwritten: KeyHolders,
) -> Result<Vec<MarkedNeed>> {
    // A run for leftovers has already read these marks, when it chose what to delete.
    if run.scope() == Scope::Leftovers {
        return Ok(Vec::new());
    }
    let mut marked: BTreeMap<String, Vec<&Node>> = BTreeMap::new();
    for node in graph.nodes() {
        for path in key_marks(graph, node) {
            marked.entry(path).or_default().push(node);
        }
    }
    let reads: Vec<_> = marked.keys().map(|path| marks::holders(bucket, path)).collect();
    let found = try_at_once(reads).await?;
    let mut unwritten: KeyHolders = unwritten.into_iter().map(|(name, holders)| (needed_key(&name), holders)).collect();
    let mut needs = Vec::new();
    for ((path, nodes), mut holders) in marked.iter().zip(found) {
        holders.extend(unwritten.remove(path).unwrap_or_default());
        for node in nodes {
            let need = |holder: &Holder| MarkedNeed { id: node.id.clone(), path: path.clone(), holder: holder.clone() };
            needs.extend(Marked::from_node(run, node).needs(&holders, gone).into_iter().map(need));
        }
    }
    Ok(needs)
}

/// Warns of the marks that `confirmResources` overrides. That includes the entries that the run has not written yet.
pub(crate) async fn warn_of_confirmed(
    bucket: &dyn Bucket,
    record: &mut RunRecord,
    graph: &Graph,
    gone: &Gone,
    unwritten: &KeyHolders,
) -> Result<()> {
    let goes =
        |node: &Node| record.resources.get(&node.id).is_some_and(|row| row.would_be_deleted() && row.stay.shared.is_none());
    let is_meant = |node: &&Node| record.overrides_needs_of(node) && goes(node);
    let confirmed: Vec<&Node> = graph.nodes().iter().filter(is_meant).collect();
    for node in confirmed {
        let paths = [key_marks(graph, node), MarkPaths::in_run(&record.run).all_for(node)].concat();
        let reads: Vec<_> = paths.iter().map(|path| marks::holders(bucket, path)).collect();
        let mut holders = try_at_once(reads).await?.concat();
        holders.extend(
            unwritten.iter().filter(|(key, _)| paths.contains(&needed_key(key))).flat_map(|(_, entries)| entries.clone()),
        );
        warn_of_overridden(record, graph, node, &holders, gone);
    }
    Ok(())
}
