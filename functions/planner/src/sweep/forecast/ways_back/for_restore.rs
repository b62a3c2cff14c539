//! What only `ebb restore` needs to know. It costs several reads, which a list of leftovers does without.

use ebb_core::record::leftovers::{Entry, Lives};
use ebb_core::stays::leftovers::{LastLife, Since};
use ebb_core::tell::client::{ForRestore, WaysBack};
use ebb_core::{Bucket, Result, Run, RunRecord};
use ebb_store::saved_rows;
use ebb_store::stack_history::Events;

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
