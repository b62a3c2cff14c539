//! The sample states of `tests/states`, and arbitrary JSON for their properties.

use proptest::prelude::*;
use serde_json::Value;

use super::{Layout, StateDoc};

pub const LEGACY: &str = include_str!("../../../../../tests/states/01-v1-legacy.json");
pub const REST_API: &str = include_str!("../../../../../tests/states/02-v2-rest-api.json");
pub const POLICIES: &str = include_str!("../../../../../tests/states/03-v5-policies.json");
pub const NETWORK: &str = include_str!("../../../../../tests/states/04-v8-vpc-lambda-nat.json");
pub const LATEST: &str = include_str!("../../../../../tests/states/05-v11-latest.json");
pub const NESTED_PARENT: &str = include_str!("../../../../../tests/states/06-v10-nested-parent.json");
pub const NESTED_CHILD: &str = include_str!("../../../../../tests/states/07-v10-nested-child.json");
pub const EXPORTER: &str = include_str!("../../../../../tests/states/08-v9-exporter.json");
pub const IMPORTER: &str = include_str!("../../../../../tests/states/09-v9-importer.json");

/// All of them, with their layout.
pub(crate) const ALL: [(&str, Layout); 9] = [
    (LEGACY, Layout::Legacy),
    (REST_API, Layout::Regional),
    (POLICIES, Layout::Regional),
    (NETWORK, Layout::Regional),
    (LATEST, Layout::Regional),
    (NESTED_PARENT, Layout::Regional),
    (NESTED_CHILD, Layout::Regional),
    (EXPORTER, Layout::Regional),
    (IMPORTER, Layout::Regional),
];

pub fn doc(sample: &str, layout: Layout) -> StateDoc {
    StateDoc::parse(sample.as_bytes(), layout).expect("a sample is valid")
}

/// The text of a sample after a change.
pub fn edit(sample: &str, change: impl FnOnce(&mut Value)) -> String {
    let mut state: Value = serde_json::from_str(sample).expect("a sample is JSON");
    change(&mut state);
    state.to_string()
}

/// A sample with a region in its key, parsed after a change.
pub fn changed(sample: &str, change: impl FnOnce(&mut Value)) -> StateDoc {
    doc(&edit(sample, change), Layout::Regional)
}

/// Any JSON text for a property. cdkd is JavaScript, so it writes no number beyond a float's range.
pub fn any_property() -> impl Strategy<Value = String> {
    json_with("-?(0|[1-9][0-9]{0,30})(\\.[0-9]{1,20})?([eE][+-]?[0-9]{1,2})?")
}

pub(crate) fn json_with(number: &'static str) -> impl Strategy<Value = String> {
    let leaf = prop_oneof![
        number,
        any::<String>().prop_map(|s| Value::from(s).to_string()),
        "\"(\\\\u00e9|\\\\/|\\\\\\\\|\\\\\"|[a-z{}\\[\\]:, ])*\"",
        Just("null".to_owned()),
        Just("true".to_owned()),
    ];
    leaf.prop_recursive(4, 24, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(|items| format!("[{}]", items.join(","))),
            prop::collection::vec(("[a-z]{1,4}", inner), 0..4).prop_map(|members| {
                let members: Vec<String> = members.iter().map(|(name, value)| format!("\"{name}\":{value}")).collect();
                format!("{{{}}}", members.join(","))
            }),
        ]
    })
}
