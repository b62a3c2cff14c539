//! Finds the data of a neighbour that a key of the run encrypts. A state shows only the key that the data has now, so the run that
//! sees the need writes a mark.
//!
//! For example, the key of a preview encrypts a bucket of `Staging`, and the preview's teardown retains the key. A month later the
//! bucket gets a new key. Its old objects still need the first one, and only the mark says so.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::kms::is_data;
use ebb_model::{Row, Run, StackKey, StateDoc};

use super::needs::Needable;
use crate::marks::{key_name, key_of};
use crate::needs::between::How;
use crate::needs::keys_named_by;
use crate::stored::mark::Holder;
use crate::{Graph, Node, RunRecord};

/// The keys and aliases of a run (`stack/LogicalId`), each with the data of the neighbours that names it.
#[derive(Clone, Debug, Default)]
pub struct DataKeys(BTreeMap<String, Vec<Holder>>);

/// The data of one neighbour, each with the position of the resource that it names.
#[derive(Debug, Default)]
pub struct NeighbourData(Vec<(usize, Holder)>);

/// An entry that a run adds to the mark of one of its keys or aliases.
#[derive(Debug)]
pub struct KeyNeed<'a> {
    /// `stack/LogicalId`.
    pub id: &'a str,
    /// The ID of the key, or the alias.
    pub name: &'a str,
    pub holder: Holder,
}

impl NeighbourData {
    /// Finds the data in a neighbour's state that needs one of the run's resources as its key or password.
    /// `state` is that of the stack `key`.
    pub fn from_state(needable: &Needable, run: &Run, key: &StackKey, state: &StateDoc) -> NeighbourData {
        let rows: Vec<Row> = state.rows().chain(state.orphaned_data()).collect();
        let mut found = Vec::new();
        for naming in needable.named_by(&Vec::from_iter(&rows), &key.region, &[]) {
            let by = &rows[naming.by];
            // The neighbour can have an alias of its own for the key.
            let names_alias = |row: &Row| key_name(by).is_some_and(|alias| keys_named_by(row, &BTreeMap::new()).contains(alias));
            let data = rows.iter().enumerate().filter(|(n, row)| {
                naming.how == How::DataKey && is_data(&row.resource_type) && (*n == naming.by || names_alias(row))
            });
            found.extend(data.map(|(_, row)| (naming.target, Holder::deployed(run, key, &Node::new(&key.stack, row.clone())))));
        }
        NeighbourData(found)
    }
}

impl DataKeys {
    /// Adds a neighbour's data to the keys and aliases that it names, and drops what names a password.
    /// `nodes` are those of which the [`Needable`] was made. A password is needed only while the data names it.
    pub fn add(&mut self, nodes: &[Node], data: NeighbourData) {
        for (target, holder) in data.0.into_iter().filter(|(target, _)| key_name(&nodes[*target].row).is_some()) {
            self.0.entry(nodes[target].id.clone()).or_default().push(holder);
        }
    }

    /// What the run marks: the keys that it retains, lists or hands over. An alias stands for its key, if the run has that.
    pub fn needs<'a>(&self, record: &RunRecord, graph: &'a Graph) -> Vec<KeyNeed<'a>> {
        let is_spared = |node: &&Node| {
            let is_left = record.resources.get(&node.id).is_some_and(|row| row.is_retained() || row.stay.shared.is_some());
            is_left && !record.traces.listed.adopted.contains(&node.id)
        };
        let mut needs = Vec::new();
        for (named, holders) in graph.nodes().iter().filter(is_spared).filter_map(|node| Some((node, self.0.get(&node.id)?))) {
            let is_its_key = |node: &&Node| key_name(&node.row).is_some_and(|name| Some(name) == key_of(&named.row));
            let marked = graph.nodes().iter().find(is_its_key).unwrap_or(named);
            let Some(name) = key_name(&marked.row) else { continue };
            let regions = BTreeSet::from_iter(name.starts_with("alias/").then(|| record.run.region.clone()));
            let need =
                |holder: &Holder| KeyNeed { id: &marked.id, name, holder: holder.clone().naming_alias_in(regions.clone()) };
            needs.extend(holders.iter().map(need));
        }
        needs
    }
}
