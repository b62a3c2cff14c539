//! What only `ebb restore` needs to know. It costs several reads, which a list of leftovers does without.

use std::collections::BTreeSet;

use ebb_engine::leftovers::{Lives, Sort};
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::migrate;
use ebb_engine::restore::last_life::LastLife;
use ebb_engine::restore::since::Since;
use ebb_engine::restore::ways_back::{Comeback, ForRestore, ListedData, WaysBack};
use ebb_engine::stored::list::{Entry, Kind, List};
use ebb_engine::stored::mark::Holder;
use ebb_model::{Bucket, Instant, Result, Run, text};
use ebb_store::cdkd::stack_history::Events;
use ebb_store::leftovers::saved_rows;
use ebb_store::marks::retained::ListedMarks;

const ID_LENGTH: usize = 12;

/// Adds to `ways` what only `ebb restore` needs: what is saved and listed, when the stack was torn down, and what comes back
/// empty.
pub(super) async fn add_facts(
    ways: &mut WaysBack,
    life: &LastLife<'_>,
    since: &Since,
    list: &List,
    left: &[Entry],
    bucket: &dyn Bucket,
    run: &Run,
) -> Result<()> {
    let key = run.key();
    let mut facts = ForRestore { recorded: since.recorded(&run.stack), ..ForRestore::default() };
    facts.stays_saved = stays_saved(ways.comeback, life, since, bucket, run).await?;
    facts.listed = listed_data(ways, life, list, run);
    let ids = Events::teardowns_since_deployment(bucket, &key).await?;
    let mut teardowns = Vec::new();
    for id in &ids {
        let object = bucket.get(&key.run_record(id)).await?;
        teardowns.extend(object.and_then(|object| migrate::run_record(&object.body).ok()));
    }
    facts.torn_down_at = teardowns.iter().map(|record| record.at).min().unwrap_or(Instant::EPOCH);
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

/// Returns the retained data and the copies in the list, without the orphans, which no restore brings back.
fn listed_data(ways: &WaysBack, life: &LastLife<'_>, list: &List, run: &Run) -> Vec<ListedData> {
    let mut listed = Vec::new();
    for entry in &list.entries {
        if entry.sort() != Sort::Data || entry.kind != Kind::Retained && !entry.is_copy() {
            continue;
        }
        let (stack, logical_id) = entry.origin();
        let imported = ways.with_data.as_ref().and_then(|way| way.import.get(logical_id));
        // Backups have the name of their resource, and must not pass for it.
        let id = if entry.is_copy() { entry.key() } else { id_of(&MarkPaths::in_stack(&run.key()).leftover(entry)) };
        listed.push(ListedData {
            id,
            entry: entry.key(),
            what: format!("{} ({})", life.name_of(entry), entry.physical_id),
            is_in_import: stack == run.stack && imported == Some(&entry.physical_id),
        });
    }
    listed
}

/// Names the saved data that the end of a restore leaves saved: what a person has saved, and what a restore has saved for a stack
/// that was then deployed without it.
async fn stays_saved(
    comeback: Comeback,
    life: &LastLife<'_>,
    since: &Since,
    bucket: &dyn Bucket,
    run: &Run,
) -> Result<Vec<String>> {
    let (paths, left, deployed) = (MarkPaths::in_run(run), life.data(), since.data());
    let mut wanted = BTreeSet::from_iter(left.iter().map(|entry| paths.leftover(entry)));
    wanted.extend(deployed.iter().map(|node| paths.resource(node)));
    let marks = ListedMarks::read(bucket).await?.holders(bucket, wanted).await?;
    let holders = |path: String| marks.get(&path).map(Vec::as_slice).unwrap_or_default();

    let mut names = Vec::new();
    for entry in left {
        // Backups have the name of their resource, and so would find its mark.
        let holders = if entry.needs_mark() { holders(paths.leftover(entry)) } else { &[] };
        let is_left_out = comeback == Comeback::Deployed && entry.is_saved_among(holders, &run.region);
        if is_left_out || entry.is_saved_only_in_list() || holders.iter().any(Holder::is_of_person) {
            names.push(life.name_of(entry));
        }
    }
    let of_people = Since::names_of(&run.stack, &deployed, |node| holders(paths.resource(node)).iter().any(Holder::is_of_person));
    names.extend(of_people.into_values());
    Ok(names)
}

/// Returns a short ID for a resource: the start of the digest of its mark's path. A resource has the same mark before and after
/// its import, so the mark's path identifies it.
fn id_of(mark: &str) -> String {
    text::digest(mark.as_bytes()).chars().take(ID_LENGTH).collect()
}
