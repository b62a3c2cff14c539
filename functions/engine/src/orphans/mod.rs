//! What stays for a [candidate](ebb_model::cdkd::history). The first record notes what each one needs, by the same table as for a
//! retained resource. That takes effect once AWS has answered.
//!
//! For example, a deployment has removed a database and retained it. Its old record names the stack's key and the secret with its
//! password. If the database exists, both are retained. If it is gone and has left a snapshot, only the key is.

mod describe;
mod unknown_keys;

use std::collections::BTreeMap;

pub(crate) use describe::can_be_asked;
pub use describe::{describe, is_settled_in_list, is_settled_in_run};
use ebb_model::Row;
use ebb_model::log_groups::LOG_GROUP;

use crate::leftovers::Treatment;
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::record::Candidate;
use crate::stored::saved_rows::Life;
use crate::{Graph, RunRecord};

/// The whole records of candidates, by [`Candidate::name`].
pub type Records = BTreeMap<String, Row>;

/// Notes what follows from a candidate that stays, apart from what is retained for it.
pub(crate) fn note(record: &mut RunRecord, graph: &Graph, candidate: &Candidate) {
    if candidate.why_it_needs().is_none() {
        return;
    }
    // Otherwise `deleteLogs` or a sweep could delete it as the group of a function.
    if candidate.resource_type == LOG_GROUP {
        record.traces.log_groups.remove(&candidate.physical_id);
    }
    for node in graph.nodes().iter().filter(|node| candidate.needs(node)) {
        // No option would delete it.
        record.resources.entry(node.id.clone()).and_modify(|row| row.foreseen.offer = None);
    }
}

/// The entries for the marks of the candidates' keys, by ID or alias. A begun create gets none, because nothing could end it: its
/// entry in the list holds its keys.
pub fn key_holders(record: &RunRecord, records: &Records) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for candidate in record.traces.candidates.iter().filter(|candidate| !candidate.physical_id.is_empty()) {
        let Some(why) = candidate.why_it_needs() else { continue };
        let node = candidate.node(records.get(&candidate.name()));
        let holder = match candidate.copies {
            Some(copies) => Holder::other_copies(&record.run, &node, copies),
            None => Holder::new(HolderKind::Resource, &record.run, &node, &why),
        };
        for key in &candidate.facts.needs {
            needed.entry(key.clone()).or_default().push(holder.clone());
        }
    }
    needed
}

/// Adds the records of the listed candidates to the rows that the run saves. No other record of an old version is stored.
pub fn add_rows(rows: &mut Life, record: &RunRecord, records: &Records) {
    for candidate in record.traces.candidates.iter().filter(|candidate| candidate.treatment() == Treatment::Listed) {
        if let Some(row) = records.get(&candidate.name()) {
            rows.add(candidate.name(), &row.to_record());
        }
    }
}
