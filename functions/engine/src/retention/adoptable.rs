//! Decides which retained resources the next deployment may adopt through `retained.json`.

use crate::{Node, RunRecord, Status};

impl RunRecord {
    /// Notes, after each look at the neighbours, which resources belong into `retained.json`. An entry lets the next deployment adopt the resource,
    /// so none gets one that may be someone else's: one that another stack records, or that `retainResources` names, which is the
    /// way out for a resource that was created again or changed.
    pub fn note_adoptable(&mut self, nodes: &[Node], is_shared: impl Fn(&str) -> bool) {
        // The data of another stack can still retain a key.
        let may_stay = |node: &&Node| {
            self.resources
                .get(&node.id)
                .is_some_and(|row| row.status == Status::Retained || ebb_catalog::is_kms_key(&row.resource_type))
        };
        // A deployment has taken such data over since the choice, so the next one may. Only the first look has that fate.
        let is_adopted = |node: &Node| node.is_adopted_after_choice() || self.remains.adoptable.contains(&node.id);
        let is_own = |node: &&Node| (!node.fate.is_retained_by_request() || is_adopted(node)) && !is_shared(&node.id);
        let adoptable = nodes.iter().filter(may_stay).filter(is_own).filter(|node| node.row.belongs_in_retained_file());
        self.remains.adoptable = adoptable.map(|node| node.id.clone()).collect();
    }
}
