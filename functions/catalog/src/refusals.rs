//! The records with which Ebb does not send a resource to Cloud Control, although its type has a delete handler.
//!
//! The handler gets only the identifier, where CloudFormation also gives it the properties. Some handlers then fail, or delete
//! what belongs to others. cdkd calls these services itself: see `model-dependent-deletes.ts` and `shared-data-lake-settings.ts`
//! in its `src/provisioning/cloud-control`. Other properties may protect a resource, and have no switch that Ebb could use.
//! cdkd refuses these, too, in `src/provisioning/unmeasured-protection.ts`.

use serde_json::{Map, Value};

/// Which records a rule applies to. A masked or unresolved value never lets a resource pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum When {
    Always,
    /// The property at this path has a value that does not mean "off".
    On(&'static [&'static str]),
    /// The property does not have this value.
    Unless(&'static str, &'static str),
    /// One of these lists is missing, or has an item that the resource has not created itself.
    NotAllInline(&'static [&'static str]),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    pub resource_type: &'static str,
    when: When,
    /// The cause is a protection, so `removeProtection` lets AWS decide.
    pub is_protection: bool,
    /// The cause, for the refusal and the manual.
    pub why: &'static str,
}

const fn protection(resource_type: &'static str, path: &'static [&'static str], why: &'static str) -> Rule {
    Rule { resource_type, when: When::On(path), is_protection: true, why }
}

const fn handler(resource_type: &'static str, when: When, why: &'static str) -> Rule {
    Rule { resource_type, when, is_protection: false, why }
}

pub(crate) const ALL: &[Rule] = &[
    protection("AWS::AgentRegistry::Registry", &["AutoDetectionEnabled"], "its AutoDetectionEnabled may protect it"),
    protection(
        "AWS::Bedrock::DataSource",
        &["DataSourceConfiguration", "ManagedKnowledgeBaseConnectorConfiguration", "DeletionProtectionConfiguration"],
        "its DeletionProtectionConfiguration may protect it",
    ),
    handler("AWS::CloudFormation::HookTypeConfig", When::Always, "Cloud Control cannot switch the hook off"),
    protection("AWS::CloudTrail::EventDataStore", &["FederationEnabled"], "its FederationEnabled may protect it"),
    protection("AWS::FSx::Volume", &["OntapConfiguration", "SnaplockConfiguration"], "its SnaplockConfiguration may protect it"),
    handler("AWS::FraudDetector::Detector", When::Always, "Cloud Control fails to read or delete a detector"),
    handler(
        "AWS::FraudDetector::EventType",
        When::NotAllInline(&["EntityTypes", "EventVariables", "Labels"]),
        "Cloud Control would also delete the variables, labels and entity types that it only refers to",
    ),
    handler(
        "AWS::LakeFormation::DataLakeSettings",
        When::Unless("MutationType", "REPLACE"),
        "its MutationType is not REPLACE, but Cloud Control would also remove the settings that others have added",
    ),
];

/// Returns the rule that refuses a resource with these recorded properties, if there is one.
pub fn find(name: &str, properties: &Map<String, Value>) -> Option<&'static Rule> {
    ALL.iter().find(|rule| rule.resource_type == name && applies(rule.when, properties))
}

/// Says whether a rule can refuse a resource of the type.
pub(crate) fn has_rule(name: &str) -> bool {
    ALL.iter().any(|rule| rule.resource_type == name)
}

/// Says whether a rule refuses every resource of the type.
pub(crate) fn refuses_all(name: &str) -> bool {
    ALL.iter().any(|rule| rule.resource_type == name && rule.when == When::Always)
}

fn applies(when: When, properties: &Map<String, Value>) -> bool {
    let is_inline = |item: &Value| item["Inline"] == true || item["Inline"] == "true";
    let is_all_inline =
        |list: &&str| properties.get(*list).and_then(Value::as_array).is_some_and(|items| items.iter().all(is_inline));
    match when {
        When::Always => true,
        When::On(path) => is_on(properties, path),
        When::Unless(property, value) => properties.get(property).is_none_or(|recorded| recorded != value),
        When::NotAllInline(lists) => !lists.iter().all(is_all_inline),
    }
}

/// Says whether the value at `path` is set and does not mean "off". A text in place of an object is a mask, and may hide it.
fn is_on(properties: &Map<String, Value>, path: &[&str]) -> bool {
    let Some((name, rest)) = path.split_first() else {
        return properties.get("DeletionProtectionStatus").is_none_or(|status| status != "DISABLED");
    };
    match properties.get(*name) {
        None | Some(Value::Null | Value::Bool(false)) => false,
        Some(Value::Object(inner)) => is_on(inner, rest),
        Some(Value::String(text)) => !text.eq_ignore_ascii_case("false"),
        Some(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn refuses(name: &str, properties: &Value) -> bool {
        find(name, properties.as_object().unwrap()).is_some()
    }

    #[test]
    fn a_rule_is_for_a_type_of_cloud_control_and_is_checked_first() {
        for Rule { resource_type: name, .. } in ALL {
            assert_eq!(crate::registry::has_delete_handler(name), Some(true), "{name}");
            assert!(crate::find(name).method == crate::Method::CloudControl && crate::is_always_checked(name), "{name}");
        }
    }

    #[test]
    fn only_a_protection_that_is_known_to_be_off_passes() {
        for (value, expected) in
            [(json!(true), true), (json!("***"), true), (json!(false), false), (json!("false"), false), (json!(null), false)]
        {
            assert_eq!(refuses("AWS::CloudTrail::EventDataStore", &json!({"FederationEnabled": value})), expected, "{value}");
        }
        for (value, expected) in [
            (json!({"SnaplockConfiguration": {"SnaplockType": "COMPLIANCE"}}), true),
            (json!("***"), true),
            (json!({"SizeInMegabytes": "20"}), false),
        ] {
            assert_eq!(refuses("AWS::FSx::Volume", &json!({"OntapConfiguration": value})), expected, "{value}");
        }
        for (status, expected) in [("ENABLED", true), ("DISABLED", false)] {
            let connector = json!({"DeletionProtectionConfiguration": {"DeletionProtectionStatus": status}});
            let source = json!({"DataSourceConfiguration": {"ManagedKnowledgeBaseConnectorConfiguration": connector}});
            assert_eq!(refuses("AWS::Bedrock::DataSource", &source), expected, "{status}");
        }
    }

    #[test]
    fn only_a_resource_that_owns_all_that_the_handler_deletes_passes() {
        for (properties, expected) in
            [(json!({}), true), (json!({"MutationType": "APPEND"}), true), (json!({"MutationType": "REPLACE"}), false)]
        {
            assert_eq!(refuses("AWS::LakeFormation::DataLakeSettings", &properties), expected, "{properties}");
        }
        for (label, expected) in [(json!({"Inline": true}), false), (json!({"Inline": false}), true), (json!({"Arn": "a"}), true)]
        {
            let own = json!([{"Inline": "true"}]);
            let properties = json!({"EntityTypes": own, "EventVariables": own, "Labels": [{"Inline": true}, label]});
            assert_eq!(refuses("AWS::FraudDetector::EventType", &properties), expected, "{label}");
        }
        assert!(refuses("AWS::FraudDetector::EventType", &json!({})));
    }
}
