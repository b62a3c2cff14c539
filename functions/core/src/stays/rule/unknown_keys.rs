//! Which keys stay for an orphan that only cdkd's deployment events mention. An event has the orphan's type and ID, but not its
//! properties, so any key of the stack may encrypt it.
//!
//! For example, a deployment has replaced a table, and retained the old one. The teardown of that stack deletes the new table, and
//! retains the stack's key until the old table is gone.

use std::collections::{BTreeMap, BTreeSet};

use ebb_types::is_kms_key;

use super::{aliases, key_id, keys_named_by};
use crate::cdkd::state::bare_row;
use crate::record::mark::{Holder, HolderKind};
use crate::{Graph, Node, Row, RunRecord};

/// The data stores of these services have only settings in them, such as DNS records or rules.
const WITHOUT_ENCRYPTED_DATA: [&str; 7] = ["Athena", "Events", "Glue", "Lightsail", "Route53", "SES", "Scheduler"];

/// These orphans of the run, by the ID or the alias of each key that they may need. That includes a key of another stack, if the
/// resource that has replaced the orphan names it.
#[doc(hidden)]
pub fn unknown_key_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    for orphan in &record.traces.dropped {
        let Some((stack, logical_id)) = orphan.id.split_once('/') else { continue };
        let node = Node::new(stack, bare_row(logical_id, &orphan.resource_type, &orphan.physical_id));
        if !can_hold_encrypted_data(&node.row) {
            continue;
        }
        let holder = Holder::of(HolderKind::Resource, &record.run, &node, &format!("may encrypt the orphan {}", orphan.id));
        let own = graph.nodes().iter().filter(|key| can_encrypt(&key.row));
        let mut keys: BTreeSet<&str> = own.filter_map(|key| key_id(key.row.physical_id.as_deref()?)).collect();
        if let Some(successor) = graph.nodes().iter().find(|other| other.id == orphan.id) {
            keys.extend(keys_named_by(&successor.row, &aliases(graph)));
        }
        for key in keys {
            needed.entry(key.to_owned()).or_default().push(holder.clone());
        }
    }
    needed
}

fn can_hold_encrypted_data(row: &Row) -> bool {
    let service = row.resource_type.split("::").nth(1).unwrap_or_default();
    row.has_data() && !WITHOUT_ENCRYPTED_DATA.contains(&service)
}

/// AWS's services encrypt data only with symmetric keys.
/// <https://docs.aws.amazon.com/kms/latest/developerguide/symm-asymm-choose-key-spec.html>
fn can_encrypt(row: &Row) -> bool {
    let spec = row.properties.get("KeySpec").and_then(|spec| spec.as_str()).unwrap_or_default();
    is_kms_key(&row.resource_type) && !["ECC_", "HMAC_", "ML_DSA_", "RSA_", "SM2"].iter().any(|start| spec.starts_with(start))
}
