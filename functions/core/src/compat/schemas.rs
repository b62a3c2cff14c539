//! Adds the old names to the JSON schemas of outputs and events, as deprecated.

use serde_json::{Value, json};

use super::names::{LOCATION, RESULT, Renamed, STACK_RESULTS, SWEEP, SWEEP_COUNTS};

/// `schema` is that of an output or of an event's detail.
pub(crate) fn with_old_names(mut schema: Value) -> Value {
    deprecate(&mut schema, RESULT);
    sweep(&mut schema);
    schema.get_mut("anyOf").and_then(Value::as_array_mut).into_iter().flatten().for_each(sweep);
    schema
}

fn sweep(schema: &mut Value) {
    if schema["properties"].get("locations").is_none() {
        return;
    }
    deprecate(schema, SWEEP);
    let properties = &mut schema["properties"];
    deprecate(&mut properties["counts"], SWEEP_COUNTS);
    let place = &mut properties["places"]["items"];
    deprecate(place, LOCATION);
    for field in LOCATION {
        place["properties"].as_object_mut().unwrap().shift_remove(field.now);
    }
    place["properties"]["report"] = json!({"description": "Its report: `s3://bucket/key`.", "type": ["string", "null"]});
    if let Some(results) = properties.pointer_mut("/stacks/items/properties/result/anyOf").and_then(Value::as_array_mut) {
        results.extend(STACK_RESULTS.iter().map(|Renamed { old, now }| {
            let description = format!("Stands for `{now}` if the parameter CompatibleWith is cfb42a1.");
            json!({"description": description, "const": old, "deprecated": true})
        }));
    }
}

fn deprecate(object: &mut Value, fields: &[Renamed]) {
    let properties = object["properties"].as_object_mut().unwrap();
    for Renamed { old, now } in fields {
        let Some(mut property) = properties.get(*now).cloned() else { continue };
        property["description"] = format!("Use `{now}`.").into();
        property["deprecated"] = true.into();
        properties.insert((*old).to_owned(), property);
    }
}
