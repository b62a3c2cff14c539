//! Retains a KMS key for the data of another stack. When that stack's state is deleted, nothing shows any more that its final
//! snapshots and retained resources need the key. So its teardown writes a mark, and the teardown of the key's stack reads it.
//!
//! For example, the database of a preview uses the key `alias/shared` of the stack `Keys`, and leaves a final snapshot. The
//! preview's teardown adds the snapshot to the mark of that alias. A teardown of `Keys` then retains the key.

use std::collections::BTreeMap;

use ebb_core::cdkd::keys::needed_key;
use ebb_core::record::mark::{Gone, Holder, Mark};
use ebb_core::stays::rule;
use ebb_core::{Bucket, Graph, Node, Result, RunRecord};
use ebb_store::{marks, try_at_once};

/// By the ID or an alias of the key.
type KeyHolders = BTreeMap<String, Vec<Holder>>;

/// One name of a key of the run.
struct KeyName<'a> {
    key: &'a Node,
    key_id: &'a str,
    /// The ID, or an alias.
    name: &'a str,
}

fn names(graph: &Graph) -> Vec<KeyName<'_>> {
    let keys = rule::own_keys(graph);
    // The ID of a key comes before its aliases.
    let id_of = |key: &Node| keys.iter().find(|(other, _)| other.id == key.id).map(|(_, id)| *id);
    keys.iter().filter_map(|&(key, name)| Some(KeyName { key, key_id: id_of(key)?, name })).collect()
}

/// Writes which keys the run's data needs, and which key an alias means: the run may delete the alias, and a new key can get it.
pub(crate) async fn write(bucket: &dyn Bucket, next: &RunRecord, graph: &Graph) -> Result<()> {
    add(bucket, rule::key_holders(next, graph)).await?;
    follow_aliases(bucket, next, graph).await?;
    let is_kept = |named: &KeyName<'_>| next.resources.get(&named.key.id).is_some_and(|row| row.is_retained());
    let aliases: Vec<KeyName<'_>> =
        names(graph).into_iter().filter(|named| named.name != named.key_id && is_kept(named)).collect();
    let binds: Vec<_> = aliases.iter().map(|alias| bind(bucket, alias.name, alias.key_id, &next.run.region)).collect();
    try_at_once(binds).await.map(drop)
}

/// Adds these entries to the marks of the keys, which are given by ID or alias.
pub(crate) async fn add(bucket: &dyn Bucket, needed: KeyHolders) -> Result<()> {
    let writes = needed.into_iter().map(|(id, holders)| async move { marks::add(bucket, &needed_key(&id), &holders).await });
    try_at_once(writes).await.map(drop)
}

/// Copies the mark of an alias into that of its key, if that is not the run's. The teardown of that key does not know the alias.
pub(crate) async fn follow_aliases(bucket: &dyn Bucket, record: &RunRecord, graph: &Graph) -> Result<()> {
    let (own, region) = (names(graph), &record.run.region);
    for (alias, key_id) in rule::aliases(graph).into_iter().filter(|(_, key_id)| own.iter().all(|named| named.key_id != *key_id))
    {
        let mut holders = marks::holders(bucket, &needed_key(alias)).await?;
        holders.retain(|holder| holder.needs_key(key_id, region));
        if !holders.is_empty() {
            holders.iter_mut().for_each(|holder| holder.key = None);
            marks::add(bucket, &needed_key(key_id), &holders).await?;
            bind(bucket, alias, key_id, region).await?;
        }
    }
    Ok(())
}

async fn bind(bucket: &dyn Bucket, alias: &str, key_id: &str, region: &str) -> Result<()> {
    let edit = |mark: &mut Mark| {
        for mut holder in std::mem::take(&mut mark.holders) {
            if holder.region == region {
                holder.key.get_or_insert_with(|| key_id.to_owned());
            }
            mark.add(&holder);
        }
    };
    marks::change(bucket, &needed_key(alias), edit).await
}

/// Retains the run's keys that the data of earlier teardowns needs, or an orphan of this one. Returns those keys
/// (`stack/LogicalId`) whose marks list something that Ebb can ask AWS about.
pub(crate) async fn keep(
    bucket: &dyn Bucket,
    record: &mut RunRecord,
    graph: &Graph,
    gone: &Gone,
    mut of_orphans: KeyHolders,
) -> Result<Vec<String>> {
    // The choice of leftovers has read their marks.
    if record.run.options.only_leftovers.is_some() {
        return Ok(Vec::new());
    }
    let keys: Vec<_> = names(graph).into_iter().map(|named| (needed_key(named.name), named)).collect();
    let reads: Vec<_> = keys.iter().map(|(path, _)| marks::holders(bucket, path)).collect();
    let found = try_at_once(reads).await?;
    let (run, mut askable) = (&record.run, Vec::new());
    for ((path, KeyName { key, key_id, name }), mut holders) in keys.iter().zip(found) {
        holders.extend(of_orphans.remove(*name).unwrap_or_default());
        holders.retain(|holder| holder.is_unread() || !run.confirms_id(&key.stack, &key.row.logical_id));
        let goes_first = |holder: &Holder| users(graph, key).any(|user| user.fate.is_deleted() && holder.ends_with(run, user));
        holders.retain(|holder| holder.needs_key(key_id, &run.region) && !gone.contains(holder) && !goes_first(holder));
        let Some(holder) = holders.first() else { continue };
        let more = if holders.len() > 1 { format!(", and {} more need it", holders.len() - 1) } else { String::new() };
        rule::keep_key(&mut record.resources, &key.id, &format!("{}{more} (see {path})", holder.why), record.at);
        if key.fate.is_deleted() && holders.iter().any(|holder| holder.can_be_asked(&run.region)) {
            askable.push(key.id.clone());
        }
    }
    Ok(askable)
}

/// The resources whose deletes that of the key waits for, also through an alias.
fn users<'a>(graph: &'a Graph, key: &'a Node) -> impl Iterator<Item = &'a Node> {
    let direct = graph.nodes().iter().position(|node| node.id == key.id).into_iter().flat_map(|key| graph.needed_by(key));
    direct.flat_map(|user| std::iter::once(user).chain(graph.needed_by(*user))).map(|&user| &graph.nodes()[user])
}
