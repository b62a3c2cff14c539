//! Writes the marks and the saved rows of all that a run leaves in AWS.

use ebb_engine::leftovers::Treatment;
use ebb_engine::leftovers::rows_to_save::{copy_holders, rows_to_save};
use ebb_engine::marks::key_holders::{orphan_key_holders, other_copy_holders, outside_key_holders};
use ebb_engine::marks::{changes, orphaned_data};
use ebb_engine::needs::own_keys;
use ebb_engine::orphans::Records;
use ebb_engine::stored::record::Candidate;
use ebb_engine::{Graph, ResourceRecord, RunRecord, orphans};
use ebb_model::{Caution, Result, RunError, Scope};
use ebb_store::cdkd::stack_history;
use ebb_store::leftovers::{adoptable, saved_rows};
use ebb_store::marks;
use ebb_store::record::reconcile::Files;

use crate::marks::kms_keys::KeyHolders;
use crate::marks::other_stacks::Written;
use crate::marks::{kms_keys, other_stacks};
use crate::neighbours::Neighbourhood;
use crate::survey::run_scope::states;

/// Tells later runs what they must not delete, and saves the rows of what stays, before the plan `next` takes effect.
/// `has_changed` says whether this is the first such plan, or whether a neighbour has come since.
pub(crate) async fn write(
    at: Neighbourhood<'_>,
    next: &mut RunRecord,
    graph: &Graph,
    files: &Files,
    has_changed: bool,
) -> Result<()> {
    if !next.takes_effect() {
        return Ok(());
    }
    let (bucket, clock, states) = (at.bucket, at.clock, states(files));
    let mut rows = rows_to_save(next, graph, &states);
    if !has_changed && rows.is_empty() {
        return Ok(());
    }
    let record = &*next;
    let staying: Vec<&Candidate> = record.traces.candidates.iter().filter(|it| it.treatment() != Treatment::Reported).collect();
    let records = stack_history::records(bucket, &at.run.key(), &staying).await?;
    orphans::add_rows(&mut rows, record, &records);
    let marks = async {
        kms_keys::add(at, graph, graph.nodes(), other_copy_holders(record, graph)).await?;
        if at.run.scope() == Scope::Leftovers {
            Box::pin(kms_keys::add(at, graph, &[], holders_of_retained_keys(record, graph))).await?;
            kms_keys::add(at, graph, graph.nodes(), copy_holders(record, graph)).await?;
            kms_keys::follow_aliases(bucket, clock, record, graph).await?;
            marks::write(bucket, clock, changes::for_chosen_leftovers(record, graph)).await?;
            adoptable::take_out(bucket, at.clock, record).await?;
            Ok(Written::new())
        } else {
            // These two writes come first, because the mark that `marks::write_retained` makes for a key copies their entries.
            Box::pin(kms_keys::add(at, graph, &[], outside_key_holders(record))).await?;
            let orphan_marks = Box::pin(mark_for_orphans(at, record, graph, files, &records)).await?;
            tokio::try_join!(kms_keys::write(at, record, graph), marks::write_retained(bucket, clock, record, graph))?;
            Ok::<Written, RunError>(orphan_marks)
        }
    };
    let key = at.run.key();
    let save = saved_rows::save(bucket, clock, &key, &at.run.run_id, &rows);
    let (is_saved, outside, orphan_marks) = tokio::try_join!(save, other_stacks::write(at, record, graph), marks)?;
    next.traces.saved_rows.extend(rows.names().map(|name| (name.to_owned(), is_saved)));
    for (id, path) in outside.into_iter().chain(orphan_marks) {
        next.traces.marks.entry(id).or_default().insert(path);
    }
    if !is_saved {
        let path = key.saved_rows(&at.run.run_id);
        next.warn(Caution::NotDeleted, &format!("Ebb may not write {path}, so it will never delete what this run leaves"));
    }
    Ok(())
}

/// Returns the entries for the data of other stacks that has used a key, except for the run's keys that it does not retain.
fn holders_of_retained_keys(record: &RunRecord, graph: &Graph) -> KeyHolders {
    let mut holders = outside_key_holders(record);
    for (key, name) in own_keys(graph) {
        if !record.resources.get(&key.id).is_some_and(ResourceRecord::is_retained) {
            holders.remove(name);
        }
    }
    holders
}

/// Marks what the orphans of the states and the candidates need.
async fn mark_for_orphans(
    at: Neighbourhood<'_>,
    record: &RunRecord,
    graph: &Graph,
    files: &Files,
    records: &Records,
) -> Result<Written> {
    let states = states(files);
    let mut listed = Vec::new();
    let mut gone = Vec::new();
    for candidate in &record.traces.candidates {
        let nodes = if candidate.treatment() == Treatment::Listed { &mut listed } else { &mut gone };
        nodes.extend(records.get(&candidate.name()).map(|row| candidate.node(Some(row))));
    }
    let mut stack_nodes = listed.clone();
    let orphans = orphaned_data(&states, listed);
    if !orphans.is_empty() {
        stack_nodes.extend_from_slice(graph.nodes());
    }
    kms_keys::add(at, graph, &orphans, orphan_key_holders(record, states.into_iter())).await?;
    let holders = orphans::key_holders(record, records);
    if !holders.is_empty() {
        // Without a record of an earlier resource, Ebb assumes the key of its replacement. So the stack's own rows count, too.
        kms_keys::add(at, graph, &[graph.nodes(), &orphans, &gone].concat(), holders).await?;
    }
    other_stacks::write_for_orphans(at, orphans, &stack_nodes).await
}
