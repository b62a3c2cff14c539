//! Today's schemas have every field and value of the schemas that were released.

use std::collections::BTreeSet;
use std::fs;

use serde_json::Value;

use super::{leaves, parsed, released, repository};
use crate::base::json::items;

fn today(name: &str) -> Value {
    parsed(&fs::read(repository().join("events").join(name)).unwrap())
}

/// A line for each field, type and value that a schema allows, such as `.counts.deleted: "integer"`.
fn offers(schema: &Value, path: &str, found: &mut BTreeSet<String>) {
    found.insert(path.to_owned());
    for keyword in ["type", "enum", "const"] {
        found.extend(items(&schema[keyword]).iter().map(|value| format!("{path}: {value}")));
    }
    for (name, property) in schema["properties"].as_object().into_iter().flatten() {
        offers(property, &format!("{path}.{name}"), found);
    }
    // The values of a map.
    if schema["additionalProperties"].is_object() {
        offers(&schema["additionalProperties"], &format!("{path}.*"), found);
    }
    items(&schema["items"]).iter().for_each(|item| offers(item, path, found));
    ["anyOf", "oneOf"].iter().flat_map(|keyword| items(&schema[keyword])).for_each(|choice| offers(choice, path, found));
}

fn offered(schema: &Value) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    offers(schema, "", &mut found);
    found
}

/// Without the values, because a new reason code is no new form.
pub(super) fn fields(schema: &Value) -> BTreeSet<String> {
    offered(schema).into_iter().filter(|line| !line.is_empty() && !line.contains(": ")).collect()
}

#[test]
fn no_field_or_value_of_a_released_schema_is_gone() {
    for (file, body) in released("schemas") {
        let (then, now) = (parsed(&body), today(file.rsplit('/').next().unwrap()));
        assert_eq!(Vec::from_iter(offered(&then).difference(&offered(&now))), [""; 0], "{file}");
        // An event has never had an empty `nextInputs`.
        let was_wrong = |field: &&Value| file.ends_with("/ended.schema.json") && *field == "nextInputs";
        assert!(required(&then).filter(|field| !was_wrong(field)).eq(required(&now)), "{file}");
    }
}

fn required(schema: &Value) -> impl Iterator<Item = &Value> {
    schema["required"].as_array().into_iter().flatten()
}

/// `events/` has no schema for a sweep's notice, or for the answer to an objection. End-to-end tests compare their fields.
fn has_schema(written: &Value) -> bool {
    let is_other_event = ["Ebb Sweep Announced", "Ebb Objection Answered"].iter().any(|name| written["detailType"] == *name);
    !is_other_event && written["output"].get("objection").is_none()
}

#[test]
fn the_events_since_the_second_release_have_what_the_schema_requires() {
    let schema = today("ended.schema.json");
    let events = released("notifications").into_iter().filter(|(_, body)| has_schema(&parsed(body)));
    for (file, body) in events.filter(|(file, _)| !file.starts_with("cfb42a1")) {
        let detail = &parsed(&body)["detail"];
        let fits = |part: &Value| required(part).all(|field| detail.get(field.as_str().unwrap()).is_some());
        assert!(fits(&schema) && schema["anyOf"].as_array().unwrap().iter().any(fits), "{file}");
    }
}

#[test]
fn the_schemas_name_every_field_that_a_release_wrote() {
    let files = released("executions").into_iter().chain(released("notifications"));
    for (file, body) in files.filter(|(_, body)| has_schema(&parsed(body))) {
        let written = parsed(&body);
        let (value, schema) = match ["detail", "output", "cause"].iter().find_map(|name| written.get(name)).unwrap() {
            detail if file.contains("/notifications/") => (detail, "ended.schema.json"),
            output if output.get("sweepId").is_some() => (output, "sweep-output.schema.json"),
            output => (output, "teardown-output.schema.json"),
        };
        let offered = offered(&today(schema));
        // An input for the next teardown has a schema of its own, and so has what a choice sets. The kinds of warnings are values.
        for (path, _) in leaves(value)
            .into_iter()
            .filter(|(path, _)| !path.iter().any(|name| ["input", "set", "warningKinds"].contains(&name.as_str())))
        {
            let mut field = String::new();
            for name in path.iter().filter(|name| name.parse::<usize>().is_err()) {
                let in_a_map = format!("{field}.*");
                field = if offered.contains(&in_a_map) { in_a_map } else { format!("{field}.{name}") };
            }
            assert!(offered.contains(&field), "{schema} lacks {field} of {file}");
        }
    }
}

#[test]
fn old_names_are_deprecated() {
    let properties = &today("sweep-output.schema.json")["properties"];
    assert_eq!((&properties["places"]["deprecated"], properties["locations"].get("deprecated")), (&Value::Bool(true), None));
}
