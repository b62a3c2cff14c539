//! The JSON schemas of inputs, outputs and events, and the reference of fields and results. They come from the types.
//! `make schemas` writes the files. Without it, the test fails if one of them is out of date.

mod pages;

use std::fs;
use std::path::Path;

use ebb_engine::RunOutput;
use ebb_engine::sweep::SweepRequest;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::Request;
use ebb_model::request::input::NOTES;
use ebb_model::request::{ForceUnlockRequest, context};
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::{Value, json};

use crate::mail::Detail;

#[test]
fn schemas_and_tables_are_up_to_date() {
    let (teardown, mut sweep) = (input::<Request>(), input::<SweepRequest>());
    sweep["properties"].as_object_mut().unwrap().shift_remove("allowNestedChild");
    let mut force_unlock = input::<ForceUnlockRequest>();
    force_unlock["properties"]["action"] = json!({"const": "force-unlock"});
    force_unlock["properties"].as_object_mut().unwrap().shift_remove(context::FIELD);
    force_unlock["required"] = json!(["action", "stack"]);

    let files = [
        ("events/teardown.schema.json", format!("{teardown:#}\n")),
        ("events/sweep.schema.json", format!("{sweep:#}\n")),
        ("events/force-unlock.schema.json", format!("{force_unlock:#}\n")),
        ("events/teardown-output.schema.json", format!("{:#}\n", schema::<RunOutput>())),
        ("events/sweep-output.schema.json", format!("{:#}\n", schema::<SweepOutput>())),
        ("events/ended.schema.json", format!("{:#}\n", schema::<Detail>())),
        ("docs/reference/fields.md", pages::fields(&teardown, &sweep)),
        ("docs/reference/results.md", pages::results()),
    ];
    for (file, expected) in files {
        if std::env::var_os("EBB_WRITE_SCHEMAS").is_some() {
            fs::write(path(file), expected).unwrap();
        } else {
            assert!(
                fs::read_to_string(path(file)).is_ok_and(|text| text == expected),
                "{file} is out of date: run `make schemas`"
            );
        }
    }
}

fn path(file: &str) -> std::path::PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(file)
}

pub(crate) fn schema<T: JsonSchema>() -> Value {
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
    settings.into_generator().into_root_schema_for::<T>().to_value()
}

fn input<T: JsonSchema>() -> Value {
    let mut schema = schema::<T>();
    forbid_null(&mut schema);
    let meanings = [
        "A note for people. It does not change what Ebb deletes.",
        "The address of the JSON schema, for your editor. Ebb does not read it.",
    ];
    for (note, meaning) in NOTES.into_iter().zip(meanings) {
        schema["properties"][note] = json!({"description": meaning, "type": "string"});
    }
    let context_words = "The command and sweeps write here what the history and the advice need, such as who has started the run. It does not change what Ebb deletes. Leave it out of your own requests.";
    schema["properties"][context::FIELD] = json!({"description": context_words, "type": "object"});
    schema
}

/// Inputs have no `null`: a field has a value or is left out.
fn forbid_null(schema: &mut Value) {
    if let Some(types) = schema.get("type").and_then(Value::as_array) {
        schema["type"] = types.iter().find(|kind| *kind != "null").cloned().unwrap_or_default();
    }
    let properties = schema.get_mut("properties").and_then(Value::as_object_mut).into_iter().flat_map(|all| all.values_mut());
    properties.for_each(forbid_null);
    schema.get_mut("items").into_iter().for_each(forbid_null);
}
