//! What stays for a [candidate](ebb_model::cdkd::history). The first record notes what each one needs, by the same table as for a
//! retained resource. That takes effect once AWS has answered.
//!
//! For example, a deployment has removed a database and retained it. Its old record names the stack's key and the secret with its
//! password. If the database exists, both are retained. If it is gone and has left a snapshot, only the key is.

mod describe;
mod unknown_keys;

use std::collections::BTreeMap;

pub use describe::{describe, is_settled_in_list, is_settled_in_run};
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Caution, Row};

use super::marks::{key_name, retain};
use crate::leftovers::Treatment;
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::record::{Candidate, OtherCopies};
use crate::stored::saved_rows::Life;
use crate::{Graph, RunRecord};

/// The whole records of candidates, by [`Candidate::name`].
pub type Records = BTreeMap<String, Row>;

/// Retains what the candidate needs, now that AWS has answered or cannot be asked.
pub(crate) fn retain_for(record: &mut RunRecord, graph: &Graph, candidate: &Candidate) {
    let Some(why) = why_it_needs(candidate) else { return };
    // Otherwise `deleteLogs` or a sweep could delete it as the group of a function.
    if candidate.resource_type == LOG_GROUP {
        record.traces.log_groups.remove(&candidate.physical_id);
    }
    for (n, node) in graph.nodes().iter().enumerate() {
        let is_its_key = key_name(&node.row).is_some_and(|name| candidate.facts.needs.contains(name));
        let is_needed = match candidate.copies {
            Some(_) => is_its_key && ebb_catalog::is_kms_key(&node.row.resource_type),
            None => is_its_key || candidate.holds.contains(&node.id),
        };
        if !is_needed {
            continue;
        }
        let Some(row) = record.resources.get_mut(&node.id) else { continue };
        // No option would delete it.
        row.foreseen.offer = None;
        if !row.is_open() {
            continue;
        }
        if let Some(confirmed) = record.confirmation(node) {
            record.warn_of_loss(confirmed, &format!("confirmResources deletes {}, although it {why}", node.id));
            continue;
        }
        retain(record, graph, n, &why);
        if candidate.copies == Some(OtherCopies::Unknown) {
            record.warn(Caution::NotDeleted, &format!("{} is retained, because it {why}", node.id));
        }
    }
}

/// Why a resource stays for it, for people. `None` if nothing does.
fn why_it_needs(candidate: &Candidate) -> Option<String> {
    let id = &candidate.id;
    match candidate.copies {
        Some(copies) => Some(copies.why(id)),
        None if candidate.treatment() != Treatment::Listed => None,
        None if candidate.record_at.is_some() => Some(format!("is used by {id}, which an earlier deployment has left")),
        None => Some(format!("may encrypt the orphan {id}")),
    }
}

/// The entries for the marks of the candidates' keys, by ID or alias. A begun create gets none, because nothing could end it: its
/// entry in the list holds its keys.
pub fn key_holders(record: &RunRecord, records: &Records) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for candidate in record.traces.candidates.iter().filter(|candidate| !candidate.physical_id.is_empty()) {
        let Some(why) = why_it_needs(candidate) else { continue };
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
