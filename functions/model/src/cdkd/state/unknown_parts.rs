//! What a state of a newer schema has beyond the fields that Ebb knows, in a form that the rules of references can search.
//!
//! Take a function with the new field `"eventSources": ["arn:aws:sqs:…:jobs"]`. Ebb does not know what that field means, so it treats
//! the field as one more property of the function, and finds that the function needs the queue.
//!
//! If the structure has changed, each object with a `resourceType` and a `physicalId` counts as a resource, and the rest as
//! unknown fields. A resource whose name is elsewhere in the text stays, too. A state without such an object is unreadable.

use serde_json::{Map, Value, json};

use super::fields::UnknownField;
use super::remnants::value_of;
use super::{Layout, NEWEST_VERSION, Row, StateDoc, bare_row};

/// The members of a state that say who it is and what it reads.
const ABOUT_THE_STACK: [&str; 5] = ["imports", "outputReads", "region", "stackName", "version"];

impl StateDoc {
    /// Returns one row for each unknown field, with that field as its property, but only for a state of a newer schema.
    /// It has no physical ID, so it is no resource of its own.
    pub fn unknown_parts(&self) -> Vec<Row> {
        if self.newer_schema().is_none() {
            return Vec::new();
        }
        self.unknown_fields().into_iter().map(row_of).collect()
    }

    /// What can be recognised in a state of a newer schema that fails a check of structure: each object with a type and a physical ID
    /// is a resource, and all the rest is an unknown part. `None` for any other body, and if it has no such object. The result is only
    /// good for a comparison with another stack.
    pub fn recognised_in(body: &[u8]) -> Option<StateDoc> {
        let mut rest: Map<String, Value> = serde_json::from_slice(body).ok()?;
        rest.get("version")?.as_u64().filter(|version| *version > NEWEST_VERSION)?;
        let mut state: Map<String, Value> = ABOUT_THE_STACK.iter().filter_map(|name| rest.shift_remove_entry(*name)).collect();
        let mut resources = Map::new();
        for (name, value) in &mut rest {
            take_resources(name, value, &mut resources);
        }
        if resources.is_empty() {
            return None;
        }
        // These describe the stack to others, and name nothing that it needs.
        rest.retain(|name, _| !["exportNames", "outputs"].contains(&name.as_str()));
        state.extend([("resources".to_owned(), Value::Object(resources)), ("rest".to_owned(), Value::Object(rest))]);
        StateDoc::parse_to_read(Value::Object(state).to_string().as_bytes(), Layout::Regional).ok()
    }
}

/// Returns a row without a physical ID that has the unknown field as its property, so that references in it are found.
fn row_of(field: UnknownField<'_>) -> Row {
    let value = value_of(field.value);
    let mut properties = Map::new();
    add_hidden_names(&value, &mut properties);
    properties.insert(field.name.clone(), value);
    let (logical_id, resource_type) =
        field.resource.map_or((field.name, String::new()), |resource| (resource.logical_id, resource.resource_type));
    Row { physical_id: None, properties, ..bare_row(&logical_id, &resource_type, "") }
}

/// The rules of references look at values, and take a plain name only from a property that says its type. So this adds as properties
/// the ARNs that are keys of an object, and the name of each recorded resource.
fn add_hidden_names(value: &Value, properties: &mut Map<String, Value>) {
    let mut add = |property: String, name: &str| {
        if let Value::Array(names) = properties.entry(property).or_insert_with(|| json!([])) {
            names.push(name.into());
        }
    };
    let children: Vec<&Value> = match value {
        Value::Object(members) => {
            for key in members.keys().filter(|key| key.contains([':', '/'])) {
                add("Any".to_owned(), key);
            }
            if let Some((resource_type, physical_id)) = resource_in(members) {
                add(format!("Other{}Name", resource_type.rsplit("::").next().unwrap_or_default()), physical_id);
            }
            members.values().collect()
        }
        Value::Array(items) => items.iter().collect(),
        _ => Vec::new(),
    };
    for child in children {
        add_hidden_names(child, properties);
    }
}

/// The type and the physical ID, if the object is the record of a resource.
fn resource_in(members: &Map<String, Value>) -> Option<(&str, &str)> {
    members.get("resourceType")?.as_str().zip(members.get("physicalId")?.as_str())
}

/// Moves the records of resources out of `value`, which stands under `name`.
fn take_resources(name: &str, value: &mut Value, resources: &mut Map<String, Value>) {
    match value {
        Value::Object(members) if resource_in(members).is_some() => {
            let mut record = std::mem::take(members);
            // The order within the neighbour does not matter for a comparison.
            record.shift_remove("dependencies");
            if !record.get("properties").is_some_and(Value::is_object) {
                let other_form = record.insert("properties".to_owned(), json!({}));
                record.extend(other_form.map(|other_form| ("otherProperties".to_owned(), other_form)));
            }
            let mut logical_id = record.get("logicalId").and_then(Value::as_str).unwrap_or(name).to_owned();
            if resources.contains_key(&logical_id) {
                logical_id += &format!("#{}", resources.len());
            }
            resources.insert(logical_id, Value::Object(record));
        }
        Value::Object(members) => {
            for (name, member) in members {
                take_resources(name, member, resources);
            }
        }
        Value::Array(items) => {
            for item in items {
                take_resources(name, item, resources);
            }
        }
        _ => {}
    }
}
