//! A bucket with an object that is older than its stack was there before, and cdkd has only taken it over. It becomes an orphan,
//! which only a confirmation deletes.
//!
//! For example, someone made the bucket `uploads` last year, and today a preview's template gets the same name. cdkd before 0.293.24
//! reports that it has created the bucket, and records the policy `Delete`.

use std::collections::BTreeMap;

use crate::cdkd::history::{BUCKET, PastRun};
use crate::cdkd::state::sets_name;
use crate::{Millis, Node, Row};

/// The buckets (`stack/LogicalId`) whose check looks for older objects, each with the time of the stack's first deployment.
/// `runs` are the oldest first, and the oldest events of any life are from `first_run_at`.
///
/// Without the event of the create, the stack may be older than all its events, or a person has imported the bucket on purpose.
pub fn suspects(nodes: &[Node], runs: &[PastRun], first_run_at: Option<Millis>) -> BTreeMap<String, Millis> {
    let mut suspects = BTreeMap::new();
    let Some(first) = runs.first() else { return suspects };
    // cdkd's clock can be wrong, so S3's counts, too.
    let own_since = first.began_at().min(first_run_at.unwrap_or(Millis::MAX));
    for Node { id, row, .. } in nodes.iter().filter(|node| has_chosen_name(&node.row)) {
        if runs.iter().any(|run| run.has_created(BUCKET, row.physical_id.as_deref())) {
            suspects.insert(id.clone(), own_since);
        }
    }
    suspects
}

/// Whether it is a bucket whose template names it. A name that cdkd has generated contains that of the stack, so no one else has it.
pub fn has_chosen_name(row: &Row) -> bool {
    row.resource_type == BUCKET && row.address().is_ok_and(|name| sets_name(row, name))
}
