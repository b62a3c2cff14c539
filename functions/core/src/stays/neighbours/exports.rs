//! What a stack offers to others: its exports, and what CDK's `crossRegionReferences` writes for a stack in another region.

use serde_json::Value;

use crate::cdkd::identity::Hash;
use crate::cdkd::state::producer;
use crate::record::Exports;
use crate::stays::rule::references::words_in;
use crate::{Row, StateDoc};

/// The values that a resource writes for another region, and that region.
pub(super) fn written_by(row: &Row) -> Option<(&Value, &str)> {
    let writer = row.properties.get("WriterProps").filter(|_| row.resource_type == "Custom::CrossRegionExportWriter")?;
    Some((writer.get("exports")?, writer["region"].as_str().unwrap_or_default()))
}

/// The hashes of the words in the values that a state exports.
pub(super) fn exported_words(state: &StateDoc) -> impl Iterator<Item = Hash> {
    let writers = state.rows_with("CrossRegionExportWriter").filter_map(|row| Some(written_by(&row)?.0.clone()));
    state.exported_values().chain(writers).flat_map(|value| words_in(&value))
}

impl Exports {
    pub fn of<'a>(states: impl IntoIterator<Item = (&'a str, &'a StateDoc)>, _region: &str) -> Exports {
        let mut exports = Exports::default();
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
