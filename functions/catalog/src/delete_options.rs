//! Properties that steer a delete, such as the name of a final snapshot. AWS does not store them, and Cloud Control gives a handler
//! only the identifier. So Ebb passes them on itself, or it must know what is lost without them.
//!
//! `registry.py` finds them in the schemas. A test fails for one that is missing here.

use serde_json::{Map, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyEffect {
    /// Ebb calls the service with it.
    PassedOn,
    /// It names a final snapshot, so the resource counts as one with the policy `Snapshot`.
    NamesSnapshot,
    /// It only matters for that snapshot.
    OfSnapshot,
    /// It retains something, unless it has one of these values. Ebb cannot pass it on, and refuses.
    Keeps(&'static [&'static str]),
    /// It deletes more, or overrides a refusal of AWS. Ebb cannot pass it on, and warns.
    DeletesMore,
}

use PropertyEffect::{DeletesMore, Keeps, NamesSnapshot, OfSnapshot, PassedOn};

/// Type, property and effect, sorted.
pub(crate) const ALL: &[(&str, &str, PropertyEffect)] = &[
    ("AWS::AppConfig::ConfigurationProfile", "DeletionProtectionCheck", PassedOn),
    ("AWS::AppConfig::Environment", "DeletionProtectionCheck", PassedOn),
    ("AWS::Athena::WorkGroup", "RecursiveDeleteOption", PassedOn),
    ("AWS::Bedrock::Agent", "SkipResourceInUseCheckOnDelete", DeletesMore),
    ("AWS::Bedrock::AutomatedReasoningPolicy", "ForceDelete", DeletesMore),
    ("AWS::CodeBuild::ReportGroup", "DeleteReports", PassedOn),
    ("AWS::ECR::Repository", "EmptyOnDelete", PassedOn),
    ("AWS::EKS::Addon", "PreserveOnDelete", Keeps(&["false"])),
    ("AWS::ElastiCache::ServerlessCache", "FinalSnapshotName", NamesSnapshot),
    ("AWS::FMS::Policy", "DeleteAllPolicyResources", DeletesMore),
    ("AWS::GameLift::GameServerGroup", "DeleteOption", Keeps(&["FORCE_DELETE", "SAFE_DELETE"])),
    ("AWS::ImageBuilder::Image", "DeletionSettings", DeletesMore),
    ("AWS::KMS::Key", "PendingWindowInDays", PassedOn),
    ("AWS::KMS::ReplicaKey", "PendingWindowInDays", PassedOn),
    ("AWS::Location::APIKey", "ForceDelete", DeletesMore),
    ("AWS::MemoryDB::Cluster", "FinalSnapshotName", NamesSnapshot),
    // By its schema, the default deletes the NAT gateways that AWS made for the firewall.
    ("AWS::NetworkFirewall::Firewall", "DeleteAssociatedNatGateways", Keeps(&["true"])),
    ("AWS::ODB::OdbNetwork", "DeleteAssociatedResources", DeletesMore),
    ("AWS::RDS::DBCluster", "DeleteAutomatedBackups", PassedOn),
    ("AWS::RDS::DBInstance", "DeleteAutomatedBackups", PassedOn),
    ("AWS::Redshift::EndpointAuthorization", "Force", DeletesMore),
    ("AWS::RedshiftServerless::Namespace", "FinalSnapshotName", NamesSnapshot),
    ("AWS::RedshiftServerless::Namespace", "FinalSnapshotRetentionPeriod", OfSnapshot),
    ("AWS::Synthetics::Canary", "DeleteLambdaResourcesOnCanaryDeletion", DeletesMore),
];

/// The properties of a type with their effects.
pub fn for_type(name: &str) -> impl Iterator<Item = (&'static str, PropertyEffect)> {
    ALL.iter().filter(move |(resource_type, ..)| *resource_type == name).map(|&(_, property, effect)| (property, effect))
}

/// Whether a property of the type can make Ebb refuse its delete.
pub(crate) fn can_keep(name: &str) -> bool {
    for_type(name).any(|(_, effect)| matches!(effect, Keeps(_)))
}

/// The recorded property that names a final snapshot.
pub fn naming_snapshot(name: &str, properties: &Map<String, Value>) -> Option<&'static str> {
    recorded(name, properties, |effect, _| effect == NamesSnapshot)
}

/// The recorded property that retains something. A masked value may do so, too.
pub fn keeping(name: &str, properties: &Map<String, Value>) -> Option<&'static str> {
    recorded(name, properties, |effect, value| matches!(effect, Keeps(unless) if !unless.iter().any(|text| is(value, text))))
}

/// The recorded property with which CloudFormation would delete more than Ebb.
pub fn deleting_more(name: &str, properties: &Map<String, Value>) -> Option<&'static str> {
    recorded(name, properties, |effect, value| effect == DeletesMore && !is(value, "false"))
}

/// Returns the first of the type's delete options that is recorded, is neither null nor empty, and for which `applies` is true.
fn recorded(
    name: &str,
    properties: &Map<String, Value>,
    applies: impl Fn(PropertyEffect, &Value) -> bool,
) -> Option<&'static str> {
    let value = |property: &str| properties.get(property).filter(|value| !value.is_null() && *value != "");
    for_type(name)
        .find(|&(property, effect)| value(property).is_some_and(|value| applies(effect, value)))
        .map(|(property, _)| property)
}

/// Says whether the value is this text, or the boolean that it spells. cdkd records `false` and `"false"` alike.
fn is(value: &Value, text: &str) -> bool {
    *value == text || value.as_bool().is_some_and(|flag| flag.to_string() == text)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::registry;

    #[test]
    fn every_property_that_steers_a_delete_has_an_effect() {
        let options = |name| registry::find(name).unwrap().delete_options.into_iter().map(move |property| (name, property));
        let found: Vec<(&str, &str)> = registry::names().flat_map(options).collect();
        assert_eq!(found, Vec::from_iter(ALL.iter().map(|&(name, property, _)| (name, property))));
    }

    #[test]
    fn only_a_value_that_is_known_to_keep_nothing_passes() {
        let keeps = |name: &str, properties: Value| keeping(name, properties.as_object().unwrap()).is_some();
        for (value, expected) in [
            (json!(true), true),
            (json!("true"), true),
            (json!("***"), true),
            (json!(false), false),
            (json!("false"), false),
            (json!(null), false),
        ] {
            assert_eq!(keeps("AWS::EKS::Addon", json!({"PreserveOnDelete": value})), expected, "{value}");
        }
        for (value, expected) in [(json!(false), true), (json!("***"), true), (json!(true), false), (json!(null), false)] {
            let properties = json!({"DeleteAssociatedNatGateways": value});
            assert_eq!(keeps("AWS::NetworkFirewall::Firewall", properties), expected, "{value}");
        }
        for (value, expected) in [("RETAIN", true), ("SAFE_DELETE", false), ("FORCE_DELETE", false)] {
            assert_eq!(keeps("AWS::GameLift::GameServerGroup", json!({"DeleteOption": value})), expected, "{value}");
        }
    }
}
