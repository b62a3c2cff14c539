//! The fields of a state that Ebb knows. cdkd adds fields without a new schema version, and some of them decide what a teardown has
//! to do. So a run's output names those that are not listed here, and `make interop` fails at them. Add a name only when Ebb does
//! what the field asks of a teardown.

use std::collections::BTreeSet;

use serde_json::value::RawValue;

use super::defects::name;
use super::parse::elements;
use super::{Members, StateDoc};
use crate::json::members::Pairs;
use crate::text;

#[rustfmt::skip]
const OF_STACK: &[&str] = &[
    "conditionVerdicts", "destroyUnsettled", "detachedFrom", "detachingTo", "exportNames", "imports", "lastModified",
    "migratedStackId", "migratedStackName", "minReaderVersion", "nestedSsmNamesChecked", "nestedStackTags", "orphans",
    "outputReads", "outputReferenceProvenance", "outputs", "parentLogicalId", "parentRegion", "parentStack", "pendingMovesOut",
    "region", "resources", "retiredNameGenerations", "signalReceiverStackId", "skippedOutputs", "stackIdFromInstance",
    "stackInstanceId", "stackName", "supersededJournalSegments", "supersededResources", "terminationProtection", "version",
];
#[rustfmt::skip]
const OF_RESOURCE: &[&str] = &[
    "acceptedCreateOnlyDrops", "acceptedRemovedKeys", "attributes", "attributesReadAfterApply", "awsReadRecordedKeys",
    "ccReadModelOmittedKeys", "ccRemovalShownKeys", "ccUnsetKeysAtCapture", "constructPath", "customResourceStackId",
    "deletionPolicy", "dependencies", "derivedSecretLeaves", "lateReadPathsUnsetAtCapture", "maskedPropertyFingerprints",
    "maskedPropertyInputFingerprints", "maskedPropertyReferenceFingerprints", "maskedPropertySpelledFingerprints", "metadata",
    "nameGeneration", "nameGenerationHigh", "nestedOutputDigests", "noEchoAttributeNames", "noEchoExactEchoLeaves",
    "noEchoLeaves", "noEchoValueMacs", "observedBaselineRefusalReason", "observedBaselineRefused", "observedCaptureMissed",
    "observedMaskedLeaves", "observedProperties", "physicalId", "properties", "provenDefinitionHash", "provisionedBy",
    "referenceProvenance", "resourceType", "sameContentVersions", "sdkRemovalShownKeys", "secretNamedAttributes",
    "sentUnshownKeys", "typedPayloadLeaves", "undeclaredWrittenKeys", "unreadKeysAtCapture", "unsettledItems",
    "unsettledProperties", "unsettledReplacedKeys", "updateReplacePolicy", "wholeReferenceOutputs",
];
#[rustfmt::skip]
const OF_SUPERSEDED: &[&str] = &[
    "ebbDoubtful", "finalSnapshotIdentifier", "forceDataDelete", "heldForConsumers", "heldForCredentialReaders", "identity",
    "logicalId", "skipFinalSnapshot", "state", "supersededAt", "updateReplacePolicy",
];
const OF_ORPHAN: &[&str] = &["logicalId", "orphanedAt", "state"];
/// The fields that Ebb itself writes begin with this.
const OWN: &str = "ebb";
const MAX_NAMED: usize = 20;
/// The longest name of a field, in bytes.
const MAX_NAME: usize = 100;

/// A field that Ebb does not know.
pub(super) struct UnknownField<'a> {
    /// Where it stands, such as `resources.*.`. Empty for a field of the stack.
    place: &'static str,
    pub(super) name: String,
    pub(super) value: &'a RawValue,
    /// The resource that has it.
    pub(super) resource: Option<ResourceFields>,
}

#[derive(Clone)]
pub(super) struct ResourceFields {
    pub(super) logical_id: String,
    pub(super) resource_type: String,
}

/// What Ebb does not know about the states of one run.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct UnknownInStates {
    /// The first names of unknown fields, such as `resources.*.keepUntil`. They are display-safe, and have no values.
    pub fields: Vec<String>,
    /// A new schema can ask something of a teardown, so it gets a warning. cdkd adds fields in any release, so these alone get none.
    pub warning: Option<String>,
}

impl UnknownInStates {
    pub fn find<'a>(states: impl IntoIterator<Item = &'a StateDoc>) -> UnknownInStates {
        let mut fields = BTreeSet::new();
        let mut newest = None;
        for state in states {
            fields.extend(state.unknown_field_names());
            newest = newest.max(state.newer_schema().map(|schema| schema.version));
        }
        let quoted = Vec::from_iter(fields.iter().map(|field| name(field)));
        let ignored = match quoted.is_empty() {
            true => "It knows all fields of the state".to_owned(),
            false => format!("It ignores these fields: {}", text::first(&quoted, MAX_NAMED, ", ")),
        };
        let warning = newest.map(|version| {
            format!("Ebb does not know cdkd's schema {version}, and continues because the parameter AcceptSchemaUpTo accepts it. {ignored}")
        });
        UnknownInStates { fields: fields.into_iter().take(MAX_NAMED).collect(), warning }
    }
}

/// Tells a person of unknown `fields`, or returns `None` if there are none.
pub fn note_of_unknown_fields(fields: &[String]) -> Option<String> {
    if fields.is_empty() {
        return None;
    }
    Some(format!("Ebb ignores these fields of cdkd's state, which it does not know: {}", text::first(fields, MAX_NAMED, ", ")))
}

impl StateDoc {
    /// Returns the names of the fields that Ebb does not know, each with its place.
    pub fn unknown_field_names(&self) -> BTreeSet<String> {
        self.unknown_fields().iter().map(|field| text::brief(&format!("{}{}", field.place, field.name), MAX_NAME)).collect()
    }

    /// Says whether the state has an unknown field with `protect` or `retain` in its name.
    /// Every new cdkd adds fields, so only these names refuse a stack. A field that is switched off or empty asks for nothing.
    pub(crate) fn has_unknown_protection(&self) -> bool {
        self.unknown_fields().iter().any(|field| {
            let name = field.name.to_ascii_lowercase();
            (name.contains("protect") || name.contains("retain")) && !["false", "null", "[]", "{}"].contains(&field.value.get())
        })
    }

    /// Returns the fields that Ebb does not know: of the stack, its resources, its superseded resources and its orphans.
    pub(super) fn unknown_fields(&self) -> Vec<UnknownField<'_>> {
        let stack_fields = self.top.iter().filter(|(name, _)| !is_known(name, OF_STACK));
        let mut unknown: Vec<UnknownField<'_>> =
            stack_fields.map(|(name, value)| UnknownField { place: "", name: name.clone(), value, resource: None }).collect();
        for (logical_id, row) in &self.resources {
            unknown.extend(unknown_in(row, "resources.*.", OF_RESOURCE, logical_id));
        }
        for (list, known, in_entry, in_row) in [
            ("supersededResources", OF_SUPERSEDED, "supersededResources.*.", "supersededResources.*.state."),
            ("orphans", OF_ORPHAN, "orphans.*.", "orphans.*.state."),
        ] {
            for entry in self.top.get(list).into_iter().flat_map(|entries| elements(entries)) {
                let Ok(members) = Members::parse(entry.get()) else { continue };
                let logical_id = members.string("logicalId").unwrap_or_default();
                unknown.extend(unknown_in(entry, in_entry, known, &logical_id));
                if let Some(row) = members.get("state") {
                    unknown.extend(unknown_in(row, in_row, OF_RESOURCE, &logical_id));
                }
            }
        }
        unknown
    }
}

/// Returns the fields of one resource or entry that are neither `known` nor Ebb's own. `place` says where the object stands.
fn unknown_in<'a>(object: &'a RawValue, place: &'static str, known: &[&str], logical_id: &str) -> Vec<UnknownField<'a>> {
    let Ok(Pairs(fields)) = serde_json::from_str(object.get()) else { return Vec::new() };
    let resource = || {
        let resource_type = fields.iter().find(|(name, _)| name == "resourceType");
        let resource_type = resource_type.and_then(|(_, raw)| serde_json::from_str(raw.get()).ok()).unwrap_or_default();
        Some(ResourceFields { logical_id: logical_id.to_owned(), resource_type })
    };
    let unknown = fields.iter().filter(|(name, _)| !is_known(name, known));
    unknown.map(|(name, value)| UnknownField { place, name: name.to_string(), value, resource: resource() }).collect()
}

/// Says whether the field is among the `known` ones, or is one that Ebb itself writes.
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
        let unknown = UnknownInStates::find([&state, &state]);
        let names =
            ["pendingHooks", "resources.*.keepUntil", "supersededResources.*.owed", "supersededResources.*.state.keepUntil"];
        assert_eq!(unknown.fields, names);
        assert_eq!(unknown.warning, None);
    }

    /// No cdkd has these fields yet.
    #[test]
    fn only_an_unknown_field_that_may_protect_something_refuses_the_stack() {
        let row =
            |field: &str| json!({"A": {"resourceType": "T", "physicalId": "p", "properties": {"Retain": true}, field: true}});
        for (state, is_refused) in [
            (json!({"resources": {}, "deletionProtection": true}), true),
            (json!({"resources": row("retainOnDestroy")}), true),
            (json!({"resources": {}, "deletionProtection": false, "retainedKeys": []}), false),
            (json!({"resources": row("deployedBy"), "terminationProtection": true}), false),
        ] {
            let why = crate::cdkd::unfinished::in_state(&doc(&state.to_string(), Layout::Regional));
            assert_eq!(why.is_some(), is_refused, "{state}");
        }
    }

    /// Only a deployment acts on them. An old copy that a neighbour still names stays without the mark, too.
    #[test]
    fn the_fields_for_stack_tags_and_held_copies_are_known() {
        let old = json!({"logicalId": "A", "heldForConsumers": true, "state": {"resourceType": "T", "physicalId": "p"}});
        let state = json!({"resources": {}, "nestedStackTags": {"Child": {"team": "a"}}, "supersededResources": [old]});
        assert_eq!(doc(&state.to_string(), Layout::Regional).unknown_field_names(), BTreeSet::new());
    }

    #[test]
    fn the_fields_of_ebb_are_known() {
        let row = json!({"resourceType": "T", "properties": {}, "constructPath": "S/A", "ebbRetainedByRequest": true});
        let state = json!({"version": 16, "resources": {"A": row}, "stackInstanceId": "i", "stackIdFromInstance": true});
        assert_eq!(doc(&state.to_string(), Layout::Regional).unknown_field_names(), BTreeSet::new());
    }

    /// Only `cdkd deploy` and `cdkd drift` read them.
    #[test]
    fn the_fields_for_masked_echoes_and_attributes_that_were_read_again_are_known() {
        let row =
            json!({"resourceType": "T", "properties": {}, "observedMaskedLeaves": [["Key"]], "attributesReadAfterApply": "ab"});
        let state = json!({"resources": {"A": row}});
        assert_eq!(doc(&state.to_string(), Layout::Regional).unknown_field_names(), BTreeSet::new());
    }
}
