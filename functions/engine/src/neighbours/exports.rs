//! What other stacks can import from a stack: its exports, and what CDK's `crossRegionReferences` writes for another region.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::state::producer;
use ebb_model::{Row, StateDoc, is_masked};
use serde_json::Value;

use crate::references::{IdentifierIndex, words_in};
use crate::stored::record::Exports;

/// The values that a resource writes for another region, and that region.
pub(super) fn written_by(row: &Row) -> Option<(&Value, &str)> {
    if row.resource_type != "Custom::CrossRegionExportWriter" {
        return None;
    }
    let writer = row.properties.get("WriterProps")?;
    Some((writer.get("exports")?, writer["region"].as_str().unwrap_or_default()))
}

/// The hashes of the words in the values that a state exports.
pub(super) fn exported_words(state: &StateDoc) -> impl Iterator<Item = Hash> {
    let writers = state.rows_with("CrossRegionExportWriter").filter_map(|row| Some(written_by(&row)?.0.clone()));
    state.exported_values().chain(writers).flat_map(|value| words_in(&value))
}

/// Returns the resources (`stack/LogicalId`) that each unmasked output (`stack/Name`) names.
/// A stack can pass on the output of a nested one, so all states count together.
fn named_by_outputs(states: &[(&str, &StateDoc)], region: &str) -> BTreeMap<String, BTreeSet<String>> {
    let mut named = BTreeMap::new();
    if states.iter().all(|(_, state)| state.output_names().is_empty()) {
        return named;
    }
    let (mut identifiers, mut resources) = (IdentifierIndex::default(), Vec::new());
    for &(stack, state) in states {
        for row in state.rows() {
            identifiers.add(&row, region);
            resources.push((stack, row.logical_id));
        }
    }
    for &(stack, state) in states {
        for (name, value) in state.outputs().filter(|(_, value)| !value.as_str().is_some_and(is_masked)) {
            let mut meant = Vec::from_iter(identifiers.in_output(&value, region).into_iter().map(|target| &resources[target]));
            // A bus and a cluster can have the same name. CDK names the output of a reference after its resource.
            let is_its_own = |(_, id): &&(&str, String)| {
                ["OutputRef", "OutputFnGetAtt"].iter().any(|how| name.contains(&format!("{how}{id}")))
            };
            if meant.iter().any(is_its_own) {
                meant.retain(is_its_own);
            }
            named.insert(format!("{stack}/{name}"), meant.iter().map(|(stack, id)| format!("{stack}/{id}")).collect());
        }
    }
    named
}

impl Exports {
    /// Collects what the states of a run export, what their outputs name, and from which stacks they import.
    pub fn from_states<'a>(states: impl IntoIterator<Item = (&'a str, &'a StateDoc)>, region: &str) -> Exports {
        let states = Vec::from_iter(states);
        let mut exports = Exports { outputs: named_by_outputs(&states, region), ..Exports::default() };
        for (stack, state) in states {
            exports.producers.extend(state.imports().iter().map(producer));
            // A partial teardown removes the outputs, but other stacks may still use what is left.
            if state.resource_count() > 0 || !state.output_names().is_empty() {
                exports.stacks.push(stack.to_owned());
                exports.ids.extend(exported_words(state));
            }
        }
        exports
    }
}
