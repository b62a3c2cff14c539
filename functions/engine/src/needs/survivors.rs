//! Reads from a run record which of its resources are survivors.

use std::collections::BTreeSet;

use ebb_model::Code;

use super::{Cause, Links, Survivor, with_all_causes};
use crate::stored::list::Entry;
use crate::{Node, ResourceRecord, RunRecord};

/// Returns all retained resources, with each of their causes.
pub(crate) fn all_survivors(record: &RunRecord, nodes: &[Node], links: &Links<'_>) -> BTreeSet<Survivor> {
    let cause = |node: usize| {
        let is_copy = record.traces.listed.entries.get(&nodes[node].id).is_some_and(Entry::is_copy);
        if is_copy { None } else { record.resources.get(&nodes[node].id).and_then(cause_of) }
    };
    let retained = (0..nodes.len()).filter_map(|node| Some(Survivor { node, cause: cause(node)? }));
    with_all_causes(links, retained.collect(), |node| cause(node).is_some())
}

/// Returns the cause for which a resource survives, or `None` unless it is retained for this stack alone. What only stays with
/// another resource gets its cause from that one.
pub(crate) fn cause_of(row: &ResourceRecord) -> Option<Cause> {
    match Cause::from_retained_row(row)? {
        Cause::Shared if row.stay.shared.is_some() => None,
        _ if row.stay.needs_outside => Some(Cause::Neighbour),
        Cause::Request => Some(Cause::Request),
        _ => Some(Cause::Policy),
    }
}

impl Cause {
    /// Returns the cause for which a resource is retained, or `None` if it is not retained or does not exist any more.
    pub(crate) fn from_retained_row(row: &ResourceRecord) -> Option<Cause> {
        row.is_retained().then(|| match row.reason.as_ref().and_then(|reason| reason.code()) {
            Some(Code::RetainedByRequest) => Cause::Request,
            Some(Code::StillNeeded) => Cause::Neighbour,
            Some(Code::Shared) => Cause::Shared,
            _ => Cause::Policy,
        })
    }
}
