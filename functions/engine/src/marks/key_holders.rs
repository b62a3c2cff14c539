//! Makes the entries for the marks of keys and passwords: one for each piece of data that needs them after the run.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::kms::{is_data, key_id};
use ebb_model::{Arn, Code, Row, Run, StateDoc};

use crate::needs::{
    Cause, HowItStays, Links, SECRET, Survivor, aliases, keys_named_by, keys_of_copies, own_keys, texts_of_keys, walk,
    why_copy_stays,
};
use crate::stored::mark::{Holder, HolderKind};
use crate::{Graph, Node, ResourceRecord, RunRecord, Status};

/// Returns the IDs and aliases of the keys that data needs after this run, when no state shows that any more, each with all that
/// needs it.
pub fn key_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let status = |node: &Node| record.resources.get(&node.id).map(|row| row.status);
    let stays_in_state = |node: &Node| matches!(status(node), Some(Status::Skipped | Status::Blocked | Status::Failed));
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    let aliases = aliases(graph);
    // A policy names keys, but has no data.
    for node in graph.nodes().iter().filter(|node| !node.row.resource_type.starts_with("AWS::IAM::")) {
        if stays_in_state(node) {
            continue;
        }
        let row = record.resources.get(&node.id);
        let stays = row.is_some_and(|row| uses_its_keys(node, row));
        // The other stack may give it up meanwhile, and then this run deletes it.
        let may_go = !stays || row.is_some_and(|row| !row.is_retained());
        let causes = [stays.then_some(Cause::Policy), may_go.then_some(Cause::Copy)].into_iter().flatten();
        for holder in causes.filter_map(|cause| holder(&record.run, node, cause)) {
            add_to_keys(&mut needed, &holder, &node.row, &aliases);
            add_to_earlier_keys(&mut needed, &holder, &node.row, record);
        }
    }
    // A key that this run retains counts, because another stack may record it, too.
    for (_, id) in own_keys(graph).into_iter().filter(|(key, _)| stays_in_state(key)) {
        needed.remove(id);
    }
    needed
}

/// Adds `holder`, the entry for `row`, to `needed` under each name by which `row` knows a key.
pub(crate) fn add_to_keys(
    needed: &mut BTreeMap<String, Vec<Holder>>,
    holder: &Holder,
    row: &Row,
    aliases: &BTreeMap<&str, &str>,
) {
    for name in keys_named_by(row, aliases) {
        // A replica names the alias of its own region.
        let regions = if name.starts_with("alias/") && !row.properties.contains_key("Replicas") {
            let alias_texts = texts_of_keys(row).filter(|text| key_id(text) == Some(name));
            alias_texts.map(|text| Arn::parse(text).map_or(&*holder.region, |arn| arn.region).to_owned()).collect()
        } else {
            BTreeSet::new()
        };
        needed.entry(name.to_owned()).or_default().push(holder.clone().naming_alias_in(regions));
    }
}

/// Adds `holder` to `needed` under each key that only old versions of the states name for `row`.
fn add_to_earlier_keys(needed: &mut BTreeMap<String, Vec<Holder>>, holder: &Holder, row: &Row, record: &RunRecord) {
    for key in record.traces.earlier_keys.keys_for(row) {
        needed.entry(key.to_owned()).or_default().push(holder.clone());
    }
}

/// Returns the needs for keys that neither the run's resources nor a mark show yet: those of the orphans of these states, those
/// that only old versions of the states show, and those of the data of others.
pub fn unwritten_key_holders<'a>(
    record: &RunRecord,
    graph: &Graph,
    states: impl Iterator<Item = (&'a str, &'a StateDoc)>,
) -> BTreeMap<String, Vec<Holder>> {
    let mut needed = orphan_key_holders(record, states);
    for node in graph.nodes().iter().filter(|node| record.traces.earlier_keys.keys_for(&node.row).next().is_some()) {
        let mut holder = Holder::new(HolderKind::Resource, &record.run, node, &format!("has encrypted the data of {}", node.id));
        // If this run deletes a table, it deletes its replicas, too.
        holder.kind = HolderKind::Resource;
        add_to_earlier_keys(&mut needed, &holder, &node.row, record);
    }
    for (key, holders) in outside_key_holders(record) {
        needed.entry(key).or_default().extend(holders);
    }
    needed
}

/// Returns the keys that [data outside the run](crate::retention::outside_data) needs, by ID or alias.
pub fn outside_key_holders(record: &RunRecord) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for data in &record.traces.outside_data {
        for key in &data.keys {
            needed.entry(key.clone()).or_default().push(data.holder(&record.run));
        }
    }
    needed
}

/// Returns the keys that the orphans of these states name, by ID or alias. An orphan stays in AWS whatever the request says.
pub fn orphan_key_holders<'a>(
    record: &RunRecord,
    states: impl Iterator<Item = (&'a str, &'a StateDoc)>,
) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    let orphans = states.flat_map(|(stack, state)| state.orphaned_data().into_iter().map(move |row| Node::new(stack, row)));
    for orphan in orphans {
        let why = format!("is used by {}, which an earlier deployment has left", orphan.id);
        let holder = Holder::new(HolderKind::Resource, &record.run, &orphan, &why);
        add_to_keys(&mut needed, &holder, &orphan.row, &BTreeMap::new());
        add_to_earlier_keys(&mut needed, &holder, &orphan.row, record);
    }
    needed
}

/// Returns each resource (`stack/LogicalId`) that the run retains for data, with an entry for every survivor of the run that
/// needs it. A resource that stays only for a mark has no entry, and is a survivor itself.
pub fn data_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let (nodes, links) = (graph.nodes(), Links::from_graph(graph, &record.run.region));
    let retained = |node: usize| record.resources.get(&nodes[node].id).filter(|row| row.is_retained());
    let is_for_data = |node: usize| retained(node).is_some_and(|row| row.has_reason(Code::HoldsRetained));
    let mut held: BTreeMap<String, Vec<Holder>> =
        (0..nodes.len()).filter(|&node| is_for_data(node)).map(|node| (nodes[node].id.clone(), Vec::new())).collect();
    let add = |held: &mut BTreeMap<String, Vec<Holder>>, node: usize| {
        let cause = retained(node).and_then(Cause::from_retained_row).unwrap_or(Cause::Copy);
        let Some(holder) = holder(&record.run, &nodes[node], cause) else { return };
        let resource_type = &nodes[node].row.resource_type;
        let can_have_password = is_data(resource_type) && resource_type != SECRET && cause != Cause::Shared;
        for stay in walk(&links, &[Survivor { node, cause }], HowItStays::Retained, |node| retained(node).is_some()) {
            // Another stack can import a password without its database, whichever reason has retained it.
            let is_password = can_have_password && nodes[stay.node].row.resource_type == SECRET;
            // A snapshot leaves the state with this run, so its key needs a mark also if it has `Retain` anyway.
            if cause == Cause::Copy || is_password || is_for_data(stay.node) {
                let marked = &nodes[stay.node];
                held.entry(marked.id.clone()).or_default().push(holder.clone().needing(&marked.row));
            }
        }
    };
    for node in (0..nodes.len()).filter(|&node| !is_for_data(node)) {
        add(&mut held, node);
    }
    let is_for_mark =
        |&node: &usize| is_data(&nodes[node].row.resource_type) && held.get(&nodes[node].id).is_some_and(Vec::is_empty);
    for node in Vec::from_iter((0..nodes.len()).filter(is_for_mark)) {
        add(&mut held, node);
    }
    held
}

/// Returns the entry for a mark which says that `node` needs the marked resource. For [`Cause::Copy`], the entry is about its
/// final snapshot or backups, and is `None` if it leaves none.
fn holder(run: &Run, node: &Node, cause: Cause) -> Option<Holder> {
    Some(match cause {
        Cause::Copy => Holder::new(HolderKind::Lasting, run, node, &why_copy_stays(run, node)?),
        _ => Holder::new(HolderKind::Resource, run, node, &format!("is used by {}, which is retained", node.id)),
    })
}

/// Says whether the resource continues to use its keys after the run, because it is retained or is data that another stack takes
/// over.
fn uses_its_keys(node: &Node, row: &ResourceRecord) -> bool {
    // The stack that takes data over can give it a new key.
    let is_handed_over = row.stay.shared.is_some() && row.status != Status::Deleted && is_data(&node.row.resource_type);
    let is_left = Cause::from_retained_row(row).is_some_and(|cause| cause != Cause::Shared);
    is_handed_over || is_left && !ebb_catalog::is_custom_resource(&node.row.resource_type)
}

/// Returns the entries for the marks of the keys that other people's snapshots and backups need, by the key's ID or alias. It skips
/// retained data, which has an entry of its own.
pub fn other_copy_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let (links, aliases) = (Links::from_graph(graph, &record.run.region), aliases(graph));
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for (n, node) in graph.nodes().iter().enumerate() {
        let Some(&found) = record.traces.other_copies.get(&node.id) else { continue };
        if record.resources.get(&node.id).is_some_and(|row| row.is_retained()) {
            continue;
        }
        let holder = Holder::other_copies(&record.run, &record.traces.listed.node_in_list(node), found);
        for name in keys_of_copies(record, &links, n) {
            let key = aliases.get(name.as_str()).copied().unwrap_or(&name);
            needed.entry(key.to_owned()).or_default().push(holder.clone());
        }
    }
    needed
}
