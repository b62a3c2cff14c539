//! A stored form that changes gets a new version and a fixture. `tests/released/*/forms` lists the fields of each version.

use std::collections::BTreeSet;
use std::fs;

use ebb_api::answer;
use ebb_api::answer::Answer;
use ebb_engine::keeps::Kept;
use ebb_engine::migrate::testing::{released, repository};
use ebb_engine::previews::records::{self, Records};
use ebb_engine::stack_order::group::Group;
use ebb_engine::stored::list::List;
use ebb_engine::stored::record::RECORD_VERSION;
use ebb_engine::sweep::Selection;
use ebb_engine::sweep::summary::{REPORT_VERSION, SweepReport};
use ebb_engine::{RunRecord, sweep};
use ebb_model::json::items;
use ebb_model::{Instant, json};
use serde_json::Value;

use crate::tests::schemas::schema;

struct Form {
    name: &'static str,
    version: u64,
    schema: Value,
    /// A part of the keys of its objects.
    key: &'static str,
}

fn forms() -> [Form; 8] {
    let version = |object: Value| object["version"].as_u64().unwrap();
    let (kept, list) = (serde_json::json!(Kept::new(Instant::EPOCH, "", "", Instant::EPOCH)), serde_json::json!(List::default()));
    [
        Form { name: "run-record", version: RECORD_VERSION, schema: schema::<RunRecord>(), key: "/ebb/runs/" },
        Form { name: "selection", version: sweep::RECORD_VERSION, schema: schema::<Selection>(), key: "/selection.json" },
        Form { name: "group", version: sweep::RECORD_VERSION, schema: schema::<Group>(), key: "/group-" },
        Form { name: "sweep-report", version: REPORT_VERSION, schema: schema::<SweepReport>(), key: "/report.json" },
        Form { name: "keep", version: version(kept), schema: schema::<Kept>(), key: "/ebb/kept/" },
        Form { name: "leftovers", version: version(list), schema: schema::<List>(), key: "/ebb/leftovers/" },
        Form { name: "previews", version: records::VERSION, schema: schema::<Records>(), key: "/ebb/previews/" },
        Form { name: "answer", version: answer::VERSION, schema: schema::<Answer>(), key: "/ebb/answers/" },
    ]
}

/// Adds a path for each field, such as `.counts.deleted`. Values do not count, because a new reason code is no new form.
fn add_fields(schema: &Value, path: &str, found: &mut BTreeSet<String>) {
    if !path.is_empty() {
        found.insert(path.to_owned());
    }
    for (name, property) in schema["properties"].as_object().into_iter().flatten() {
        add_fields(property, &format!("{path}.{name}"), found);
    }
    // The values of a map.
    if schema["additionalProperties"].is_object() {
        add_fields(&schema["additionalProperties"], &format!("{path}.*"), found);
    }
    for keyword in ["items", "anyOf", "oneOf"] {
        for inner in items(&schema[keyword]) {
            add_fields(inner, path, found);
        }
    }
}

#[test]
fn the_fields_of_a_version_never_change() {
    for Form { name, version, schema, .. } in forms() {
        let file = format!("/forms/{name}-{version}.txt");
        let mut fields = BTreeSet::new();
        add_fields(&schema, "", &mut fields);
        let today: String = fields.into_iter().map(|field| field + "\n").collect();
        let is_released = released("forms").keys().any(|listed| listed.ends_with(&file) && !listed.starts_with("next/"));
        if !is_released && std::env::var_os("EBB_WRITE_SCHEMAS").is_some() {
            fs::create_dir_all(repository().join("tests/released/next/forms")).unwrap();
            fs::write(repository().join(format!("tests/released/next{file}")), &today).unwrap();
        }
        let lists: Vec<_> = released("forms").into_iter().filter(|(listed, _)| listed.ends_with(&file)).collect();
        assert!(!lists.is_empty(), "{name} has a new version: run `make schemas`");
        for (listed, fields) in lists {
            assert_eq!(today, String::from_utf8(fields).unwrap(), "{listed} differs: tests/released/README.md says what to do");
        }
    }
}

#[test]
fn todays_version_of_each_form_has_a_fixture() {
    let objects = released("bucket/ebb");
    for Form { name, version, key, .. } in forms() {
        let has_version = |body: &[u8]| {
            ["recordVersion", "formVersion", "version"].iter().any(|field| json::member(body, field) == Some(version))
        };
        let found = objects.iter().any(|(file, body)| file.contains(key) && has_version(body));
        assert!(found, "version {version} of {name} has no fixture: run `make fixtures`");
    }
}
