//! Which keys stay for an orphan that only cdkd's deployment events mention. An event has the orphan's type and ID, but not its
//! properties, so any key of the stack may encrypt it.
//!
//! For example, a deployment has replaced a table, and retained the old one. The teardown of that stack deletes the new table, and
//! retains the stack's key until the old table is gone.

use std::collections::BTreeSet;

use ebb_model::Row;
use ebb_model::cdkd::kms::{can_encrypt, key_id};
use serde_json::{Map, Value};

use crate::needs::{aliases, keys_named_by};
use crate::{Graph, Node};

/// The data stores of these services take no key of a customer, or have only settings in them, such as DNS records or rules.
/// Their archives of events and mails are the exception.
const WITHOUT_ENCRYPTED_DATA: [&str; 7] = ["Athena", "Events", "Glue", "Lightsail", "Route53", "SES", "Scheduler"];

/// The IDs and aliases of the keys that `orphan` may need. `all` are the resources of the run and its candidates. A key of another
/// stack counts if the resource that has replaced the orphan names it.
pub(super) fn possible_keys(orphan: &Node, graph: &Graph, all: &[Node]) -> BTreeSet<String> {
    if !can_hold_encrypted_data(&orphan.row) {
        return BTreeSet::new();
    }
    let own = all.iter().filter(|key| can_encrypt(&key.row));
    let mut keys: BTreeSet<&str> = own.filter_map(|key| key_id(key.row.physical_id.as_deref()?)).collect();
    if let Some(successor) = graph.nodes().iter().find(|other| other.id == orphan.id) {
        keys.extend(keys_named_by(&successor.row, &aliases(graph)));
    }
    keys.into_iter().map(str::to_owned).collect()
}

/// Whether a property for a key is masked or unresolved, at any depth.
pub(super) fn is_unreadable_in(properties: &Map<String, Value>) -> bool {
    properties.iter().any(|(name, value)| match value {
        Value::String(text) => name.to_lowercase().contains("kms") && ebb_model::is_masked(text),
        Value::Object(members) => name.to_lowercase().contains("kms") || is_unreadable_in(members),
        Value::Array(items) => items.iter().filter_map(Value::as_object).any(is_unreadable_in),
        _ => false,
    })
}

fn can_hold_encrypted_data(row: &Row) -> bool {
    let service = row.resource_type.split("::").nth(1).unwrap_or_default();
    row.has_data() && (!WITHOUT_ENCRYPTED_DATA.contains(&service) || row.resource_type.ends_with("Archive"))
}
