//! A bucket with an object that is older than its stack was there before, and cdkd has only taken it over. It becomes an orphan,
//! which only a confirmation deletes.
//!
//! For example, someone made the bucket `uploads` last year, and today a preview's template gets the same name. cdkd before
//! 0.293.24 reports that it has created the bucket, and records the policy `Delete`.

use std::collections::BTreeMap;

use ebb_model::cdkd::history::{BUCKET, PastRun};
use ebb_model::cdkd::state::sets_name;
use ebb_model::{Instant, Row};

use crate::graph::Reasons;
use crate::{Node, RunRecord};

/// Holds the buckets (`stack/LogicalId`) that cdkd may have taken over.
#[derive(Default)]
pub struct Suspects {
    /// Gives each bucket the time of the stack's first deployment. The bucket's check looks for an object from before that time.
    own_since: BTreeMap<String, Instant>,
    /// Ebb cannot find out that time for these buckets.
    pub doubtful: Reasons,
}

impl Suspects {
    /// Finds the `buckets` that cdkd's events report as created, and since when they can be the stack's own. `runs` are the
    /// oldest first, and the oldest events of any life are from `first_run_at`.
    ///
    /// A bucket without the event of its create is no suspect: the stack may be older than all its events, or a person has
    /// imported the bucket on purpose.
    pub fn among(buckets: &[&Node], runs: &[PastRun], first_run_at: Option<Instant>) -> Suspects {
        let mut suspects = Suspects::default();
        let Some(first) = runs.first() else { return suspects };
        // cdkd's clock can be wrong, so S3's counts, too.
        let own_since = first.began_at().min(first_run_at.unwrap_or(Instant::MAX));
        for Node { id, row, .. } in buckets {
            if runs.iter().any(|run| run.has_created(BUCKET, row.physical_id.as_deref())) {
                suspects.own_since.insert(id.clone(), own_since);
            }
        }
        suspects
    }

    /// Raises a doubt about each of the `buckets`, for a run that may not read cdkd's deployment events.
    pub fn without_events(buckets: &[&Node]) -> Suspects {
        let why = "Ebb may not read cdkd's deployment events, which show whether cdkd has only taken it over";
        Suspects { doubtful: buckets.iter().map(|node| (node.id.clone(), why.to_owned())).collect(), ..Suspects::default() }
    }

    /// Writes each bucket's time into the run record, so that its check looks for an older object.
    pub fn note(&self, record: &mut RunRecord) {
        for (id, own_since) in &self.own_since {
            if let Some(row) = record.resources.get_mut(id) {
                row.check.own_since = *own_since;
            }
        }
    }
}

/// Says whether `row` is a bucket whose template names it. A name that cdkd has generated contains that of the stack, so no one
/// else has it.
pub fn has_chosen_name(row: &Row) -> bool {
    row.resource_type == BUCKET && row.address().is_ok_and(|name| sets_name(row, name))
}
