//! Writes the marks and the saved rows of all that a run leaves in AWS.

use ebb_core::stays::leftovers::{copy_holders, rows_to_save};
use ebb_core::stays::marks::orphaned_data;
use ebb_core::stays::rule::{orphan_key_holders, other_copy_holders, unknown_key_holders};
use ebb_core::{Graph, Result, RunRecord, WarningKind};
use ebb_store::reconcile::Files;
use ebb_store::{adoptable, retained, saved_rows};

use crate::needs::{kms_keys, other_stacks};
use crate::neighbours::Neighbourhood;
use crate::run_scope::{Scope, states};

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
    let (bucket, states) = (at.bucket, states(files));
    let rows = rows_to_save(next, graph, &states);
    if !has_changed && rows.is_empty() {
        return Ok(());
    }
    let record = &*next;
    let marks = async {
        kms_keys::add(at, graph, graph.nodes(), other_copy_holders(record, graph)).await?;
        match Scope::of(at.run) {
            Scope::Leftovers => {
                kms_keys::add(at, graph, graph.nodes(), copy_holders(record, graph)).await?;
                kms_keys::follow_aliases(bucket, record, graph).await?;
                retained::write_requests(bucket, record, graph).await?;
                adoptable::take_out(bucket, at.clock, record).await
            }
            Scope::States => {
                // The mark of a key that stays for an orphan copies these entries.
                let of_orphans = orphan_key_holders(at.run, states.iter().map(|(stack, doc)| (*stack, *doc)));
                let orphans = orphaned_data(&states);
                kms_keys::add(at, graph, &orphans, of_orphans).await?;
                kms_keys::add(at, graph, graph.nodes(), unknown_key_holders(record, graph)).await?;
                other_stacks::write_for_orphans(at, orphans).await?;
                tokio::try_join!(kms_keys::write(at, record, graph), retained::write(bucket, record, graph)).map(drop)
            }
        }
    };
    let key = at.run.key();
    let save = saved_rows::save(bucket, &key, &at.run.run_id, &rows);
    let (is_saved, outside, ()) = tokio::try_join!(save, other_stacks::write(at, record, graph), marks)?;
    next.traces.saved_rows.extend(rows.names().map(|name| (name.to_owned(), is_saved)));
    for (id, path) in outside {
        next.traces.marks.entry(id).or_default().insert(path);
    }
    if !is_saved {
        let path = key.saved_rows(&at.run.run_id);
        next.warn(WarningKind::NotDeleted, &format!("Ebb may not write {path}, so it will never delete what this run leaves"));
    }
    Ok(())
}
