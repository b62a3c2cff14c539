//! The fields of a state that Ebb knows. cdkd adds fields without a new schema version, and some of them decide what a teardown has
//! to do. So a run names those that are not listed here. Add a name only when Ebb does what the field asks of a teardown.

use std::collections::BTreeSet;

use serde_json::value::RawValue;

use super::defects::name;
use super::parse::elements;
use super::{Members, StateDoc};
use crate::base::members::Pairs;
use crate::base::text;

#[rustfmt::skip]
const OF_STACK: &[&str] = &[
    "conditionVerdicts", "exportNames", "imports", "lastModified", "minReaderVersion", "nestedSsmNamesChecked", "nestedStackTags",
    "orphans", "outputReads", "outputReferenceProvenance", "outputs", "parentLogicalId", "parentRegion", "parentStack",
    "pendingMovesOut", "region", "resources", "retiredNameGenerations", "signalReceiverStackId", "skippedOutputs",
    "stackIdFromInstance", "stackInstanceId", "stackName", "supersededResources", "terminationProtection", "version",
];
#[rustfmt::skip]
const OF_RESOURCE: &[&str] = &[
    "acceptedCreateOnlyDrops", "attributes", "attributesReadAfterApply", "constructPath", "deletionPolicy", "dependencies",
    "maskedPropertyFingerprints", "maskedPropertyInputFingerprints", "maskedPropertyReferenceFingerprints", "metadata",
    "nameGeneration", "nameGenerationHigh", "noEchoAttributeNames", "noEchoExactEchoLeaves", "noEchoLeaves", "noEchoValueMacs",
    "observedBaselineRefusalReason", "observedBaselineRefused", "observedMaskedLeaves", "observedProperties", "physicalId",
    "properties", "provisionedBy", "referenceProvenance", "resourceType", "secretNamedAttributes", "typedPayloadLeaves",
    "unsettledItems", "unsettledProperties", "updateReplacePolicy",
];
#[rustfmt::skip]
const OF_SUPERSEDED: &[&str] = &[
    "ebbDoubtful", "finalSnapshotIdentifier", "forceDataDelete", "heldForConsumers", "identity", "logicalId", "skipFinalSnapshot",
    "state", "supersededAt", "updateReplacePolicy",
];
/// The fields that Ebb itself writes begin with this.
const OWN: &str = "ebb";
const MAX_NAMED: usize = 20;

/// The warning for the states of one run, if they have fields that Ebb does not know. It has their names, and no values.
pub fn warn_of_unknown_fields<'a>(states: impl IntoIterator<Item = &'a StateDoc>) -> Option<String> {
    let unknown: BTreeSet<String> = states.into_iter().flat_map(StateDoc::unknown_fields).collect();
    let names: Vec<String> = unknown.iter().map(|field| name(field)).collect();
    let advice = "If a newer cdkd wrote them, upgrade Ebb: they may ask for something that Ebb does not do";
    (!names.is_empty())
        .then(|| format!("the state has fields that Ebb does not know: {}. {advice}", text::first(&names, MAX_NAMED, ", ")))
}

impl StateDoc {
    fn unknown_fields(&self) -> BTreeSet<String> {
        let mut unknown: BTreeSet<String> = self.top.keys().filter(|field| !is_known(field, OF_STACK)).cloned().collect();
        let mut add = |path: &str, object: &RawValue, known: &[&str]| {
            let Ok(Pairs(fields)) = serde_json::from_str(object.get()) else { return };
            unknown
                .extend(fields.iter().filter(|(field, _)| !is_known(field, known)).map(|(field, _)| format!("{path}.{field}")));
        };
        self.resources.values().for_each(|row| add("resources.*", row, OF_RESOURCE));
        for entry in self.top.get("supersededResources").into_iter().flat_map(|entries| elements(entries)) {
            add("supersededResources.*", entry, OF_SUPERSEDED);
            if let Some(row) = Members::parse(entry.get()).ok().and_then(|entry| entry.get("state")) {
                add("supersededResources.*.state", row, OF_RESOURCE);
            }
        }
        unknown
    }
}

fn is_known(field: &str, known: &[&str]) -> bool {
    known.contains(&field) || field.starts_with(OWN)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Layout;
    use crate::cdkd::state::samples::doc;

    #[test]
    fn each_unknown_field_is_named_once_and_without_its_value() {
        let row = json!({"resourceType": "T", "physicalId": "p", "properties": {"Any": 1}, "keepUntil": "hunter2"});
        let state = json!({
            "version": 16, "resources": {"A": row, "B": row}, "pendingHooks": ["hunter2"], "ebbGivenUp": [],
            "supersededResources": [{"logicalId": "A", "owed": "hunter2", "state": row}],
        });
        let state = doc(&state.to_string(), Layout::Regional);
        let warning = warn_of_unknown_fields([&state, &state]).unwrap();
        let names =
            "`pendingHooks`, `resources.*.keepUntil`, `supersededResources.*.owed`, `supersededResources.*.state.keepUntil`";
        assert!(warning.starts_with(&format!("the state has fields that Ebb does not know: {names}. ")), "{warning}");
    }

    /// Only a deployment acts on them. An old copy that a neighbour still names stays without the mark, too.
    #[test]
    fn the_fields_for_stack_tags_and_held_copies_are_known() {
        let old = json!({"logicalId": "A", "heldForConsumers": true, "state": {"resourceType": "T", "physicalId": "p"}});
        let state = json!({"resources": {}, "nestedStackTags": {"Child": {"team": "a"}}, "supersededResources": [old]});
        assert_eq!(warn_of_unknown_fields([&doc(&state.to_string(), Layout::Regional)]), None);
    }

    #[test]
    fn a_state_with_known_fields_has_no_warning() {
        let row = json!({"resourceType": "T", "properties": {}, "constructPath": "S/A", "ebbRetainedByRequest": true});
        let state = json!({"version": 16, "resources": {"A": row}, "stackInstanceId": "i", "stackIdFromInstance": true});
        assert_eq!(warn_of_unknown_fields([&doc(&state.to_string(), Layout::Regional)]), None);
    }

    /// Only `cdkd deploy` and `cdkd drift` read them.
    #[test]
    fn the_fields_for_masked_echoes_and_attributes_that_were_read_again_are_known() {
        let row =
            json!({"resourceType": "T", "properties": {}, "observedMaskedLeaves": [["Key"]], "attributesReadAfterApply": "ab"});
        let state = json!({"resources": {"A": row}});
        assert_eq!(warn_of_unknown_fields([&doc(&state.to_string(), Layout::Regional)]), None);
    }
}
