//! Says what stays with the leftovers that a stack has adopted. Their entries leave the list, so marks have to say it from then on.
//!
//! For example, a list has a database and the secret that is attached to it. `Prod` uses the secret, so both stay. Then `Prod`
//! imports the secret. The database gets a mark that names the secret, and stays as before.

use std::collections::{BTreeSet, HashMap};

use ebb_model::cdkd::kms::is_data;

use crate::needs::{Cause, HowItStays, Survivor, steps};
use crate::retention::among_leftovers::{retain_needed_leftovers, staying_with};
use crate::retention::indexed_run::IndexedRun;
use crate::stored::mark::{Holder, HolderKind};
use crate::{Graph, Node, RunRecord};

/// That a leftover stays with an adopted one.
#[derive(Debug)]
pub struct AdoptedNeed<'a> {
    /// The adopted entry, by its ID in the run. A part is not named, but the resource that it belongs to.
    pub adopted: &'a str,
    pub marked: &'a Node,
    pub holder: Holder,
}

/// What stays directly with each adopted entry. The rest stays with those in turn.
pub fn adopted_needs<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<AdoptedNeed<'a>> {
    let (listed, nodes, mut needs) = (&record.traces.listed, graph.nodes(), Vec::new());
    if listed.adopted.is_empty() {
        return needs;
    }
    let mut copy = record.clone();
    let mut resources = std::mem::take(&mut copy.resources);
    let state = IndexedRun::new(&mut copy, &mut resources, graph);
    let by_id: HashMap<&str, usize> = nodes.iter().enumerate().map(|(n, node)| (node.id.as_str(), n)).collect();
    let is_left = |&other: &usize| !listed.adopted.contains(&nodes[other].id) && !record.is_leftover_gone(&nodes[other].id);
    for id in listed.adopted.iter().filter(|id| !record.is_leftover_gone(id)) {
        // AWS can tell whether a bucket still exists, but not whether the helper that empties it does.
        let whole_of = |part: &&String| listed.wholes.get(*part).map(|whole| &whole.id).filter(|id| listed.adopted.contains(*id));
        let whole = std::iter::successors(Some(id), whole_of).take(listed.wholes.len() + 1).last().unwrap_or(id);
        let Some((&node, &whole)) = by_id.get(id.as_str()).zip(by_id.get(whole.as_str())) else { continue };
        let kept = |cause| -> BTreeSet<usize> {
            staying_with(&state, Survivor { node, cause }, &by_id).into_iter().map(|(other, _)| other).filter(is_left).collect()
        };
        let (always, in_use) = (kept(Cause::Policy), kept(Cause::Neighbour));
        let around = steps(&state.links, Survivor { node, cause: Cause::Policy }, |effect| effect == HowItStays::Held);
        for &other in always.union(&in_use) {
            let (adopted, marked) = (&nodes[whole], &nodes[other]);
            let is_its_key = ebb_catalog::is_kms_key(&marked.row.resource_type) && is_data(&adopted.row.resource_type);
            let kind = if is_its_key { HolderKind::Resource } else { HolderKind::Dependent };
            let why = format!("{} is in use again and needs it", listed.id_in_list(&adopted.id));
            let mut holder = Holder::new(kind, &record.run, adopted, &why).as_listed(listed).needing(&marked.row);
            holder.is_inside = around.iter().any(|step| step.node == other);
            let holder = if always.contains(&other) || is_its_key { holder } else { holder.while_in_use() };
            needs.push(AdoptedNeed { adopted: &adopted.id, marked, holder });
        }
    }
    needs
}

/// The first record of a run for leftovers, in which also those are retained that stay only with others.
pub fn with_all_survivors(mut record: RunRecord, graph: &Graph) -> RunRecord {
    IndexedRun::with(&mut record, graph, retain_needed_leftovers);
    record
}
