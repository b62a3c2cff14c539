//! Finds the keys that stay for the snapshots and backups that someone else has made of deleted data.
//!
//! For example, a person takes a snapshot of a preview's database. The teardown deletes the database, and retains its key until
//! AWS says that the snapshot is gone.
//!
//! The check also asks about data that is already gone. A copy of an earlier resource with the same name and another key does not
//! count.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::is_kms_key;
use ebb_model::cdkd::kms::key_id;

use super::{Link, Links, keys_named_by};
use crate::{Node, RunRecord};

/// Says whether the check of `node` has to ask AWS for its snapshots and backups. Without a key of a customer, nothing depends on
/// the answer.
pub(crate) fn asks_for_copies(record: &RunRecord, links: &Links<'_>, node: usize) -> bool {
    let row = links.row(node);
    // The data of an instance is that of its cluster.
    let is_member = row.resource_type == "AWS::RDS::DBInstance" && row.properties.contains_key("DBClusterIdentifier");
    // A run for leftovers removes its data from each of these marks, also from that of a key which the data no longer names.
    let may_end_marks = !record.traces.listed.marks.is_empty();
    ebb_catalog::copies::share_key_with(&row.resource_type)
        && !is_member
        && (may_end_marks || !keys_of_copies(record, links, node).is_empty())
}

/// Returns the IDs and aliases of all keys that Ebb has seen `node` use. An old backup has an old key.
pub(crate) fn keys_of_copies(record: &RunRecord, links: &Links<'_>, node: usize) -> BTreeSet<String> {
    let (nodes, listed) = (links.nodes(), &record.traces.listed);
    let Node { id, row, .. } = &nodes[node];
    let marked = listed.holds.get(id).into_iter().flat_map(|held| nodes.iter().filter(|other| held.contains(&other.id)));
    let own = links.from(node, Link::Key).into_iter().map(|key| &nodes[key]).chain(marked);
    let own = own.filter(|key| is_kms_key(&key.row.resource_type)).filter_map(|key| key.row.physical_id.as_ref());
    let earlier = listed.entries.get(id).into_iter().flat_map(|entry| &entry.facts.needs);
    let named = keys_named_by(row, &BTreeMap::new()).into_iter().chain(record.traces.earlier_keys.keys_for(row));
    own.chain(earlier).filter_map(|key| key_id(key)).chain(named).map(str::to_owned).collect()
}
