//! Compares a stack and its nested stacks with its neighbours, the other states that the app can list: which resources do both
//! record, and which values does a neighbour still use? The index finds the neighbours that matter, and Ebb reads their states.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::needs::{Needable, Uses};
use crate::cdkd::identity::{Hash, Id, Identity, emptied_bucket, identities};
use crate::stays::neighbours::read::Read;
use crate::{Node, StateDoc, StateSummary};

/// What a stack and its nested stacks have and a neighbour could have, too.
#[derive(Debug, Default)]
pub struct Claims {
    /// Resources, with the ids (`stack/LogicalId`) of the records that name or empty them.
    resources: HashMap<Identity, Vec<String>>,
    /// Exported ids of resources that still exist.
    exported: BTreeSet<Id>,
    hashes: HashSet<Hash>,
    pub needable: Needable,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Overlap {
    /// Resources of the stack (`stack/LogicalId`), each with the neighbour's logical id.
    pub shared: BTreeMap<String, String>,
    /// An exported id that a resource of the neighbour uses, and that resource.
    pub used: Option<(String, String)>,
    /// What the neighbour needs without an export.
    pub needs: Uses,
}

impl Claims {
    /// From the resources that are left. `exported` are hashes of the ids that the outputs exported.
    pub fn of(nodes: &[Node], region: &str, exported: &BTreeSet<Hash>) -> Claims {
        let mut claims = Claims { needable: Needable::of(nodes, region), ..Claims::default() };
        for node in nodes {
            for identity in identities(&node.row, region).into_iter().chain(emptied_bucket(&node.row)) {
                claims.resources.entry(identity).or_default().push(node.id.clone());
            }
            if !exported.is_empty() {
                claims.exported.extend(Id::of_row(&node.row, region).into_iter().filter(|id| exported.contains(&id.hash())));
            }
        }
        claims.hashes = claims.resources.keys().map(Identity::hash).collect();
        claims
    }

    pub fn may_overlap(&self, neighbour: &StateSummary) -> bool {
        self.may_share(neighbour)
            || self.needable.may_be_among(&neighbour.uses)
            || self.exported.iter().any(|id| neighbour.uses.binary_search(&id.hash()).is_ok())
    }

    /// Whether the neighbour may record one of the resources, too.
    pub fn may_share(&self, neighbour: &StateSummary) -> bool {
        neighbour.identities.iter().any(|hash| self.hashes.contains(hash))
    }

    pub fn overlap(&self, neighbour: &StateDoc, region: &str) -> Overlap {
        let mut overlap = Overlap { needs: self.needable.used_by(neighbour, region), ..Overlap::default() };
        // An id that the neighbour also records does not come from this stack.
        let own: BTreeSet<Id> = match self.exported.is_empty() {
            true => BTreeSet::new(),
            false => neighbour.rows().flat_map(|row| Id::of_row(&row, region)).collect(),
        };
        for row in neighbour.rows() {
            for rows in identities(&row, region).iter().filter_map(|identity| self.resources.get(identity)) {
                overlap.shared.extend(rows.iter().map(|id| (id.clone(), row.logical_id.clone())));
            }
            if overlap.used.is_none() && !self.exported.is_empty() {
                let mut named = BTreeSet::new();
                row.properties.values().for_each(|value| Id::all(value, region, &mut named));
                let used = self.exported.iter().find(|id| named.contains(id) && !own.contains(id));
                overlap.used = used.map(|id| (id.text().to_owned(), row.logical_id.clone()));
            }
        }
        overlap
    }

    /// Searches the text of a state that cannot be parsed. The neighbour's logical ids are then unknown.
    pub fn search(&self, text: &str) -> Overlap {
        let shared = self.resources.iter().filter(|(identity, _)| identity.is_in(text));
        Overlap {
            shared: shared.flat_map(|(_, rows)| rows).map(|id| (id.clone(), String::new())).collect(),
            used: self.exported.iter().find(|id| text.contains(id.text())).map(|id| (id.text().to_owned(), String::new())),
            needs: self.needable.search(text),
        }
    }
}

/// The other states whose exported ids, keys, data stores or containers each state uses, even if it records no import. They only
/// set the order, because two ids can have the same hash.
pub fn reads_by_use(states: &[Option<(&str, &str, &StateSummary)>]) -> Vec<Vec<Read>> {
    let mut exporters: HashMap<Hash, Vec<(&str, &str)>> = HashMap::new();
    for (stack, region, summary) in states.iter().flatten() {
        summary.exported.union(&summary.needable).for_each(|hash| exporters.entry(*hash).or_default().push((stack, region)));
    }
    let reads = |state: &Option<(&str, &str, &StateSummary)>| {
        let used = state.iter().flat_map(|(.., summary)| &summary.uses).filter_map(|hash| exporters.get(hash)).flatten();
        used.map(|(stack, region)| Read::weak(stack, region)).collect()
    };
    states.iter().map(reads).collect()
}
