//! Decides the *fate* of each resource before the first plan: whether the run deletes or retains it. Its own policy and the
//! request come first, then what the other resources and earlier teardowns say.
//!
//! For example, the request has `deleteRetained`, and names a table in `retainResources`. The table and its key both have the
//! policy `Retain`. `deleteRetained` would delete the key, but spares it because the table needs it.

use ebb_model::{Code, ResourceId, Run};

use crate::graph::Reasons;
use crate::graph::fate::{Fate, Retention, released, spared_by_type};
use crate::marks::Spared;
use crate::needs::{Cause, HowItStays, Link, Links, Stay, Survivor, walk};
use crate::{Node, RunRecord, Status};

/// Gives each node its fate, before the first plan. `emptiers` are the handlers that could empty a chosen resource outside the
/// run.
pub fn decide(nodes: &mut [Node], run: &Run, marks: &Spared, emptiers: &Reasons) {
    let Spared { released: despite_delete_retained, requested, chosen, .. } = marks;
    for node in nodes.iter_mut() {
        node.fate = Fate::from_record(run, &node.stack, &node.row);
        if let Some(why) = requested.get(&node.id)
            && !run.retains(node.resource_id())
        {
            node.fate = Fate::Retain(Retention::Marked(why.clone()));
        }
    }
    let mut released = released(nodes, run);
    released.retain(|&n| !requested.contains_key(&nodes[n].id));
    released.retain(|&n| {
        let marked = || despite_delete_retained.get(&nodes[n].id).cloned().map(Retention::Spared);
        let Some(spared) = spared_by_type(&nodes[n].row.resource_type).or_else(marked) else { return true };
        nodes[n].fate = Fate::Retain(spared);
        false
    });
    for (node, why) in staying(nodes, run, &released, chosen) {
        if nodes[node].fate.is_deleted() || why.code() == Code::RetainedByRequest && !nodes[node].fate.is_retained_by_request() {
            nodes[node].fate = Fate::Retain(why);
        }
    }
    spare_contents(nodes, run, chosen);
    spare_contents_elsewhere(nodes, emptiers);
}

/// Retains the custom resources whose handlers could empty a retained resource that a person has `chosen` to
/// leave in AWS, by a dismissal or by an earlier `retainResources`.
fn spare_contents(nodes: &mut [Node], run: &Run, chosen: &Reasons) {
    for (handler, why) in emptiers_of(nodes, run, chosen) {
        let Node { stack, row, fate, .. } = &mut nodes[handler];
        if !fate.is_retained() && !run.confirms_id(ResourceId::new(stack, &row.logical_id)) {
            *fate = Fate::Retain(Retention::Marked(why));
        }
    }
}

/// Retains the custom resources whose handlers could empty saved or dismissed data outside the run. `chosen` has these handlers,
/// each with its reason.
fn spare_contents_elsewhere(nodes: &mut [Node], chosen: &Reasons) {
    for node in nodes.iter_mut().filter(|node| !node.fate.is_retained()) {
        if let Some(why) = chosen.get(&node.id) {
            node.fate =
                Fate::Retain(Retention::Marked(format!("a resource outside this stack, which its handler could empty: {why}")));
        }
    }
}

/// Returns the custom resources whose handlers could empty a retained resource among the `chosen`, each with the reason.
fn emptiers_of(nodes: &[Node], run: &Run, chosen: &Reasons) -> Vec<(usize, String)> {
    let (links, mut handlers) = (Links::among(nodes, &run.region), Vec::new());
    for (container, node) in nodes.iter().enumerate() {
        let stays = || nodes.iter().any(|other| other.fate.is_retained() && (other.id == node.id || other.encloses(&node.stack)));
        if let Some(why) = chosen.get(&node.id)
            && stays()
        {
            let why = format!("{}, which its handler could empty: {why}", node.id);
            handlers.extend(links.from(container, Link::MayEmpty).into_iter().map(|handler| (handler, why.clone())));
        }
    }
    handlers
}

/// Gives each node the fate that [`decide`] gave it at the beginning of the run.
pub fn restore(nodes: &mut [Node], record: &RunRecord) {
    for node in nodes {
        let retained = record.resources.get(&node.id).filter(|row| row.status == Status::Retained);
        node.fate = match retained.and_then(|row| row.reason.as_ref()?.code()) {
            Some(Code::Retained) => Fate::Retain(Retention::Policy),
            Some(Code::RetainedByRequest) => Fate::Retain(Retention::Request),
            _ => Fate::from_record(&record.run, &node.stack, &node.row),
        };
    }
}

/// Returns what stays with the resources that the request names, and which of the `released` nodes a retained resource needs,
/// such as the role of `AWS::ApiGateway::Account`.
fn staying(nodes: &[Node], run: &Run, released: &[usize], chosen: &Reasons) -> Vec<(usize, Retention)> {
    let (links, all) = (Links::among(nodes, &run.region), || 0..nodes.len());
    let named: Vec<&Node> = nodes.iter().filter(|node| node.fate.is_retained_by_request()).collect();
    let is_named = |&n: &usize| named.iter().any(|named| named.id == nodes[n].id || named.encloses(&nodes[n].stack));
    let survivors: Vec<Survivor> = all().filter(is_named).map(|node| Survivor { node, cause: Cause::Request }).collect();
    let with = |stay: Stay| match stay.link {
        Link::MayEmpty => (stay.node, Retention::Emptier(nodes[stay.with].id.clone())),
        _ => (stay.node, Retention::With(nodes[stay.with].id.clone())),
    };
    let mut stays = walk(&links, &survivors, HowItStays::Fate, |_| true);
    // Leave the handlers that could empty the data of an earlier choice to `spare_contents`, which lets a confirmed handler run.
    let is_chosen = |node: &Node| matches!(node.fate, Fate::Retain(Retention::Marked(_))) && chosen.contains_key(&node.id);
    stays.retain(|stay| stay.link != Link::MayEmpty || !is_chosen(&nodes[stay.with]));
    let mut staying: Vec<(usize, Retention)> = stays.into_iter().map(with).collect();
    if !released.is_empty() {
        let holds = |&n: &usize| nodes[n].holds() || staying.iter().any(|(node, _)| *node == n);
        let survivors: Vec<Survivor> = all().filter(holds).map(|node| Survivor { node, cause: Cause::Spared }).collect();
        // The resources of a nested stack decide for themselves.
        let needed = walk(&links, &survivors, HowItStays::Fate, |n| released.contains(&n) && !nodes[n].row.is_nested_stack());
        let spared = |stay: Stay| (stay.node, Retention::Spared(format!("{} stays and needs it", nodes[stay.with].id)));
        staying.extend(needed.into_iter().map(spared));
    }
    staying
}
