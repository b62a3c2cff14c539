//! What only `ebb restore` needs to know. It costs several reads, which a list of leftovers does without.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::record::leftovers::{Entry, Lives};
use ebb_core::record::mark::Holder;
use ebb_core::stays::leftovers::{LastLife, Since};
use ebb_core::tell::client::{ForRestore, WaysBack};
use ebb_core::{Bucket, Node, Result, Run, RunRecord};
use ebb_store::stack_history::Events;
use ebb_store::{marks, retained, saved_rows};

pub(super) async fn add_facts(
    ways: &mut WaysBack,
    life: &LastLife<'_>,
    since: &Since,
    left: &[Entry],
    bucket: &dyn Bucket,
    run: &Run,
) -> Result<()> {
    let key = run.key();
    let mut facts = ForRestore { recorded: since.recorded(&run.stack), ..ForRestore::default() };
    facts.savings = savings(since, left, bucket, run).await?;
    facts.undone = ways.with_data.as_ref().map(|way| life.undone(way)).unwrap_or_default();
    let ids = Events::teardowns_since_deployment(bucket, &key).await?;
    let mut teardowns = Vec::new();
    for id in &ids {
        let object = bucket.get(&key.run_record(id)).await?;
        teardowns.extend(object.and_then(|object| RunRecord::parse(&object.body).ok()));
    }
    facts.torn_down_at = teardowns.iter().map(|record| record.at).min().unwrap_or(0);
    if !ids.is_empty() && teardowns.len() == ids.len() {
        facts.empty = Some(life.comes_back_empty(&teardowns));
    }
    ways.for_restore = Some(facts);

    if let Some(way) = &mut ways.with_data {
        let mut lives = Lives::default();
        saved_rows::read(bucket, &key, left, &mut lives).await?;
        way.refers_to_deleted = life.referring_to_deleted(way, &lives);
    }
    Ok(())
}

/// A resource has the same mark before and after its import, so an import changes no digest.
async fn savings(since: &Since, left: &[Entry], bucket: &dyn Bucket, run: &Run) -> Result<BTreeMap<String, String>> {
    let mut data = since.data();
    for entry in left.iter().filter(|entry| entry.is_data_for_choices()) {
        data.push(Node { id: entry.id.clone(), ..Node::new(&run.stack, entry.row()) });
    }
    // A table and a bucket can have the same name, and an import can record a database's name in another case.
    let mut holders: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    let mut paths = BTreeSet::new();
    for node in &data {
        let path = retained::key_of(run, node);
        if paths.insert(path.clone()) {
            holders
                .entry(Since::name_to_undo(&run.stack, node).to_lowercase())
                .or_default()
                .extend(marks::holders(bucket, &path).await?);
        }
    }
    let mut savings = BTreeMap::new();
    for (name, holders) in holders {
        savings.extend(Holder::digest_of_choices(&holders).map(|digest| (name, digest)));
    }
    Ok(savings)
}
