//! Writes down the needs that a run or a sweep sees, and that no state may show later. Nothing is written for a need that a mark has
//! already, and nothing in a dry run.
//!
//! For example, a sweep finds that the leftover key of a preview encrypts a bucket of `Staging`. It marks the key for the bucket,
//! so that the key still stays after the bucket has got a new one.
//!
//! Marks are also written when another stack takes data over, as after a rename, and for the leftovers that stayed with one that
//! a stack has adopted. A dependency between two other deployed stacks gets no mark.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::marks::key_name;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::neighbours::DataKeys;
use ebb_engine::retention::causes::retained_elsewhere;
use ebb_engine::waves::{adopted_needs, with_all_survivors};
use ebb_engine::{Graph, RunRecord};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::{Bucket, Caution, Result, RunResult, Scope, WarningKind, text};
use ebb_store::{marks, try_at_once};

use crate::marks::other_stacks;
use crate::marks::other_stacks::MarkEntry;
use crate::neighbours::{Neighbourhood, Others};

/// Maps each resource whose marks Ebb could not write to a warning.
type Unmarked = BTreeMap<String, String>;
/// The warnings about marks that Ebb could not write have this kind.
const UNMARKED: Caution = Caution::NotDeleted;

/// Marks what the entries of one list need in a sweep of leftovers, and notes the paths of those marks in `traces.marks`. An
/// entry that a stack has adopted stays in the list if its marks cannot be written. Returns warnings.
///
/// It reads from `at.bucket`, which may answer from its memory, and writes to `bucket`.
pub(crate) async fn needs_of_list(
    at: Neighbourhood<'_>,
    others: &Others,
    bucket: &dyn Bucket,
    record: &mut RunRecord,
    graph: &Graph,
    data: &DataKeys,
) -> Result<Vec<(WarningKind, String)>> {
    if at.run.dry_run {
        return Ok(Vec::new());
    }
    let outside = other_stacks::find(at, Some(others), &with_all_survivors(record.clone(), graph), graph).await?;
    for MarkEntry { id, path, .. } in &outside {
        record.traces.marks.entry(id.clone()).or_default().insert(path.clone());
    }
    let mut seen = entries_for_data(record, graph, data);
    seen.extend(entries_for_adopted(record, graph).into_iter().chain(outside));
    let unmarked = write(at, bucket, seen).await?;
    leave_listed(record, &unmarked);
    Ok(BTreeSet::from_iter(unmarked.into_values()).into_iter().map(|warning| (UNMARKED.into(), warning)).collect())
}

/// Marks the keys that the data of the run's neighbours names. If Ebb may not write a mark, it warns, and a teardown leaves that
/// key in its state.
pub(crate) async fn keys_of_neighbours(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    graph: &Graph,
    data: &DataKeys,
) -> Result<()> {
    for (id, warning) in write(at, at.bucket, entries_for_data(record, graph, data)).await? {
        if at.run.scope() == Scope::Stack {
            record.block_unmarked(&id, &warning);
        }
        record.warn(UNMARKED, &warning);
    }
    Ok(())
}

/// Marks what the leftovers need that a stack has adopted, before a run with `onlyLeftovers` removes them from the list.
pub(crate) async fn needs_of_adoptions(at: Neighbourhood<'_>, record: &mut RunRecord, graph: &Graph) -> Result<()> {
    if at.run.dry_run {
        return Ok(());
    }
    let unmarked = write(at, at.bucket, entries_for_adopted(record, graph)).await?;
    leave_listed(record, &unmarked);
    record.warn_all(UNMARKED, unmarked.into_values());
    Ok(())
}

/// Returns the entries for the marks of the run's keys that the `data` of other stacks needs.
fn entries_for_data(record: &RunRecord, graph: &Graph, data: &DataKeys) -> Vec<MarkEntry> {
    let needs = data.needs(record, graph).into_iter();
    needs.map(|need| MarkEntry { id: need.id.to_owned(), path: needed_key(need.name), holder: need.holder }).collect()
}

/// Returns the entries for what adopted leftovers need, and those which say that this stack had retained them.
fn entries_for_adopted(record: &RunRecord, graph: &Graph) -> Vec<MarkEntry> {
    let needs = adopted_needs(record, graph).into_iter().map(|need| {
        let path = match key_name(&need.marked.row) {
            Some(key_id) if ebb_catalog::is_kms_key(&need.marked.row.resource_type) => needed_key(key_id),
            _ => MarkPaths::in_run(&record.run).resource(need.marked),
        };
        MarkEntry { id: need.adopted.to_owned(), path, holder: need.holder }
    });
    let mut entries: Vec<MarkEntry> = needs.collect();
    for (node, holder) in retained_elsewhere::holders_for_adopted(record, graph) {
        entries.push(MarkEntry { id: node.id.clone(), path: MarkPaths::in_run(&record.run).resource(node), holder });
    }
    entries
}

/// Writes the entries that the marks still lack, and returns the resources for which that was refused. It fails only if another
/// try can help.
async fn write(at: Neighbourhood<'_>, bucket: &dyn Bucket, seen: Vec<MarkEntry>) -> Result<Unmarked> {
    let mut by_path: BTreeMap<String, Vec<MarkEntry>> = BTreeMap::new();
    for one in seen {
        by_path.entry(one.path.clone()).or_default().push(one);
    }
    let writes: Vec<_> = by_path.iter().map(|(path, seen)| write_mark(at, bucket, path, seen)).collect();
    Ok(try_at_once(writes).await?.into_iter().flatten().collect())
}

/// Adds the entries that the mark `path` still lacks. If that is refused, it returns their resources, each with a warning.
async fn write_mark(at: Neighbourhood<'_>, bucket: &dyn Bucket, path: &str, seen: &[MarkEntry]) -> Result<Unmarked> {
    let written = async {
        let known = marks::holders(at.bucket, path).await?;
        if seen.iter().all(|new| known.iter().any(|holder| holder.covers(&new.holder))) {
            return Ok(());
        }
        marks::change(bucket, at.clock, path, |mark| seen.iter().for_each(|new| mark.note(&new.holder))).await
    };
    match written.await {
        Ok(()) => Ok(Unmarked::new()),
        Err(passing) if passing.run_result == RunResult::Error => Err(passing),
        Err(denied) => {
            let warning = |need: &MarkEntry| {
                let (holder, why) = (&need.holder.id, &denied.message);
                text::display(&format!(
                    "Ebb could not write the note {path} for {holder}, so it leaves what records that dependency: {why}"
                ))
            };
            Ok(seen.iter().map(|need| (need.id.clone(), warning(need))).collect())
        }
    }
}

/// Keeps an adopted leftover in its list if Ebb could not write its marks, because then only the list records what it needs. A
/// resource and its parts, such as a bucket and its policy, stay listed together.
fn leave_listed(record: &mut RunRecord, unmarked: &Unmarked) {
    let listed = &mut record.traces.listed;
    let outermost = |id: &String| {
        let wholes = std::iter::successors(Some(id), |part| listed.wholes.get(*part).map(|whole| &whole.id));
        wholes.take(listed.wholes.len() + 1).last().cloned()
    };
    let staying: BTreeSet<String> = unmarked.keys().filter_map(outermost).collect();
    let ending =
        listed.adopted.iter().filter(|id| outermost(id).is_none_or(|whole| !staying.contains(&whole))).cloned().collect();
    listed.adopted = ending;
}
