//! What a run with `onlyLeftovers` would do with each entry, as far as the bucket tells.

use std::collections::BTreeMap;

use ebb_model::Code;

use crate::needs::why_copy_stays;
use crate::retention::among_leftovers::{retain_needed_leftovers, settle_guarded};
use crate::retention::indexed_run::IndexedRun;
use crate::{Graph, RunRecord, Status};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LeftoverFate {
    /// A final snapshot or backups are a copy, which still needs the keys of the leftover.
    Deleted {
        leaves_copy: bool,
    },
    /// `MaxResources` leaves it to the next run.
    Deferred,
    /// The request would delete it if nothing else needed it.
    Needed {
        why: String,
    },
    Stays {
        why: String,
    },
}

/// By the keys of the entries.
pub type LeftoverFates = BTreeMap<String, LeftoverFate>;

/// The fates in the run with this first record.
pub fn leftover_fates(mut record: RunRecord, graph: &Graph) -> LeftoverFates {
    let mut resources = std::mem::take(&mut record.resources);
    let mut state = IndexedRun::new(&mut record, &mut resources, graph);
    settle_guarded(&mut state);
    retain_needed_leftovers(&mut state);
    let (run, listed) = (&state.record.run, &state.record.traces.listed);
    let (mut fates, mut room) = (LeftoverFates::new(), listed.most.unwrap_or(usize::MAX));
    for &node in graph.in_order() {
        let Some((entry, row)) = listed.entries.get(state.id(node)).zip(state.row(node)) else { continue };
        let why = row.message.clone().unwrap_or_else(|| "a check in AWS has refused its delete last time".to_owned());
        let is_meant = entry.never().is_none() && entry.missing_option(run).is_none();
        let fate = match row.status {
            Status::Waiting if room == 0 => LeftoverFate::Deferred,
            Status::Waiting => {
                room -= 1;
                LeftoverFate::Deleted { leaves_copy: !entry.is_copy() && why_copy_stays(run, &graph.nodes()[node]).is_some() }
            }
            _ if is_meant && [Code::Blocked, Code::HoldsRetained, Code::StillNeeded].iter().any(|code| row.has_reason(*code)) => {
                LeftoverFate::Needed { why }
            }
            _ => LeftoverFate::Stays { why },
        };
        fates.insert(entry.key(), fate);
    }
    fates
}
