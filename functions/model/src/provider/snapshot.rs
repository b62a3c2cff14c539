//! What the record of a resource says about the snapshots and backups that its delete leaves.

use serde_json::{Map, Value};

use crate::Resource;

/// Returns why AWS cannot take the final snapshot that the resource's deletion policy asks for, or `None` if it can or none is
/// due. A delete without the snapshot would lose the data, so cdkd refuses such a resource, too.
pub fn unsupported(resource: &Resource) -> Option<String> {
    let name = resource.resource_type.as_str();
    let why = || match ebb_catalog::delete_options::naming_snapshot(name, &resource.properties) {
        Some(property) => format!("Ebb cannot pass {property} on to AWS, so it cannot take the final snapshot"),
        None => cannot_be_taken(name),
    };
    (resource.snapshot && ebb_catalog::find(name).snapshot.is_none()).then(why)
}

/// Returns the message that no final snapshot can be taken of `what`, although its policy asks for one.
pub fn cannot_be_taken(what: &str) -> String {
    format!("no final snapshot can be taken of {what}, although its DeletionPolicy asks for one")
}

/// Whether the template keeps the automated backups of a database. AWS deletes them with the database by default.
/// cdkd records a text as the template has it, and reads it in any case.
pub fn keeps_backups(properties: &Map<String, Value>) -> bool {
    match properties.get("DeleteAutomatedBackups") {
        Some(Value::String(text)) => text.eq_ignore_ascii_case("false"),
        other => other == Some(&Value::Bool(false)),
    }
}
