//! The texts in the properties of a resource. The property decides whether the resource needs what a text names.

use ebb_model::{Row, json};
use serde_json::{Map, Value};

use super::nouns::{has_noun, kind_of, last_word};

/// Properties that name what a resource only looks at.
const WATCHING: [&str; 10] = [
    "DashboardBody",
    "Dimensions",
    "EventPattern",
    "EventSelectors",
    "FilterCriteria",
    "HealthCheckConfig",
    "MetricName",
    "MetricNamespace",
    "Metrics",
    "RunConfig",
];
/// Parts of the names of properties and variables that say who may come in.
const ORIGINS: [&str; 3] = ["allowedorigin", "alloworigin", "corsorigin"];
/// The same for properties only: a function calls the URL in its variable `CALLBACK_URL`.
const ADMITTING: [&str; 4] = ["assumerolepolicy", "callbackurl", "logouturl", "redirectur"];
/// Properties in which people choose the names.
const VARIABLES: [&str; 3] = ["ContainerDefinitions", "Environment", "EnvironmentVariables"];
/// The property of a role that says who may assume it.
pub(crate) const TRUST_POLICY: &str = "AssumeRolePolicyDocument";

/// What a text means to the resource that has it. A later variant counts more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Sense {
    /// It watches or admits what the text names.
    Watches,
    /// It gives a role access to it.
    Grants,
    Needs,
}

#[derive(Clone, Copy)]
pub(super) struct Text<'a> {
    /// The outermost property.
    pub(super) property: &'a str,
    /// The innermost property, or the name of a variable.
    pub(super) key: &'a str,
    pub(super) text: &'a str,
    pub(super) sense: Sense,
}

impl Text<'_> {
    /// Says whether the text is in a property in which people choose the names, such as `Environment`.
    pub(super) fn is_variable(&self) -> bool {
        VARIABLES.contains(&self.property)
    }

    /// Says whether the text is in the value of a secret, or in the settings that generate it.
    pub(super) fn is_in_secret(&self) -> bool {
        ["GenerateSecretString", "SecretString"].contains(&self.property)
    }
}

/// Returns the texts in a resource's properties, each with its sense. It leaves out tags, descriptions and the resource's own
/// name, which refer to nothing.
pub(super) fn in_row(row: &Row) -> Vec<Text<'_>> {
    let mut found = Vec::new();
    if row.resource_type.starts_with("AWS::CDK::") {
        return found;
    }
    for (property, value) in row.properties.iter().filter(|(property, _)| !is_own_name(row, property)) {
        let admits = row.resource_type == "AWS::Lambda::Permission" && property != "FunctionName";
        let sense = if admits || is_of_metric(&row.properties, property) { Sense::Watches } else { Sense::Needs };
        // A bare `ParentId` names a resource of the same type, as that of an API's path names another path.
        let key = if property == "ParentId" { kind_of(&row.resource_type) } else { key_of(&row.properties, property) };
        add_member(Text { property, key, text: "", sense }, value, &mut found);
    }
    let providers = row.properties.get(TRUST_POLICY).map(identity_providers).unwrap_or_default();
    found.extend(providers.into_iter().map(|text| Text { property: TRUST_POLICY, key: "Federated", text, sense: Sense::Needs }));
    found.extend(row.observed_keys.iter().map(|text| Text { property: "KmsKeyId", key: "KmsKeyId", text, sense: Sense::Needs }));
    found
}

/// Returns the ARNs of the federated principals that a trust policy admits.
/// A trust policy only admits its principals, but no one can assume the role through an OIDC or SAML provider that is deleted.
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html#principal-federated-web-identity>
fn identity_providers(policy: &Value) -> Vec<&str> {
    if let Value::String(text) = policy {
        let parsed = serde_json::from_str::<Map<String, Value>>(text).map(Value::Object).unwrap_or_default();
        return identity_providers(&parsed).into_iter().filter_map(|arn| text.matches(arn).next()).collect();
    }
    let allowing = json::items(&policy["Statement"]).iter().filter(|statement| statement["Effect"] != "Deny");
    let principals = allowing.flat_map(|statement| json::items(&statement["Principal"]["Federated"]));
    principals.filter_map(Value::as_str).filter(|principal| principal.starts_with("arn:")).collect()
}

/// The texts of a value that belongs to no resource, such as an output.
pub(super) fn in_value<'a>(key: &'a str, value: &'a Value) -> Vec<Text<'a>> {
    let mut found = Vec::new();
    add(Text { property: key, key, text: "", sense: Sense::Needs }, value, &mut found);
    found
}

/// Says whether the property has the resource's own name, as `Name` or `TableName` has for a table. Never for a custom resource.
pub(super) fn is_own_name(row: &Row, property: &str) -> bool {
    let kind = kind_of(&row.resource_type);
    let stem = property.strip_suffix("Name").or_else(|| property.strip_suffix("Identifier"));
    // What a custom resource calls its name is up to its handler.
    !ebb_catalog::is_custom_resource(&row.resource_type) && stem.is_some_and(|stem| ["", kind, last_word(kind)].contains(&stem))
}

/// Adds the texts of a property, unless it is a tag or a description. Those of one that only watches or admits get that sense.
fn add_member<'a>(at: Text<'a>, value: &'a Value, found: &mut Vec<Text<'a>>) {
    let is_label =
        ["Tags", "Description", "Comment"].iter().any(|end| at.key.ends_with(end)) || ["tags", "description"].contains(&at.key);
    if is_label && !at.is_variable() {
        return;
    }
    let letters: String = at.key.chars().filter(char::is_ascii_alphabetic).map(|c| c.to_ascii_lowercase()).collect();
    let has = |parts: &[&str]| parts.iter().any(|part| letters.contains(part));
    let is_origin = has(&ORIGINS) || letters.contains("cors") && has_noun(at.key, "cors");
    let watches = has(&ADMITTING) || WATCHING.contains(&at.key);
    let sense = if is_origin || watches && !at.is_variable() { Sense::Watches } else { at.sense };
    add(Text { sense, ..at }, value, found);
}

/// Adds every string in `value` to `found`, with its innermost key and its sense, which a policy lowers to granting or watching.
fn add<'a>(at: Text<'a>, value: &'a Value, found: &mut Vec<Text<'a>>) {
    match value {
        Value::String(text) if text.contains("\"Statement\"") => {
            let sense = if text.contains("\"Principal\"") { Sense::Watches } else { Sense::Grants };
            found.push(Text { text, sense: sense.min(at.sense), ..at });
        }
        Value::String(text) => found.push(Text { text, ..at }),
        Value::Array(items) => items.iter().for_each(|item| add(at, item, found)),
        Value::Object(members) => {
            let sense = if at.key == "Statement" { sense_of_statement(members).min(at.sense) } else { at.sense };
            for (name, value) in members.iter().filter(|(name, _)| !is_version_of_policy(members, name)) {
                // The list says what an entry with a name is: `Alarms: [{Name: …}]`.
                let key = if name == "Name" && !members.contains_key("Value") { at.key } else { key_of(members, name) };
                let sense = if is_of_metric(members, name) && !at.is_variable() { Sense::Watches } else { sense };
                add_member(Text { key, sense, ..at }, value, found);
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Says whether `name` is the `Version` of a policy document. `2012-10-17` looks like a generated name.
fn is_version_of_policy(members: &Map<String, Value>, name: &str) -> bool {
    name == "Version" && members.contains_key("Statement")
}

/// Says whether `name` is the `Namespace` of a metric. Other namespaces are resources, such as those of Cloud Map.
fn is_of_metric(members: &Map<String, Value>, name: &str) -> bool {
    name == "Namespace" && members.contains_key("MetricName")
}

/// Returns the key that says what the member `name` is, which is mostly `name` itself. The variable of a container, and a
/// parameter, have their names next to their values. A variable of CodeBuild and the attachment of a secret say in another
/// property what they name.
fn key_of<'a>(members: &'a Map<String, Value>, name: &'a str) -> &'a str {
    let sibling = |other: &str| members.get(other).and_then(Value::as_str);
    let key = match name {
        "Value" => {
            sibling("Type").filter(|kind| ["PARAMETER_STORE", "SECRETS_MANAGER"].contains(kind)).or_else(|| sibling("Name"))
        }
        "TargetId" => sibling("TargetType").filter(|kind| kind.starts_with("AWS::")),
        _ => None,
    };
    key.unwrap_or(name)
}

/// Returns `Watches` for a statement that denies or has a principal, and otherwise `Grants`.
/// Only the statements of resource policies and trust policies have a principal.
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html>
fn sense_of_statement(statement: &Map<String, Value>) -> Sense {
    let has_principal = statement.contains_key("Principal") || statement.contains_key("NotPrincipal");
    if has_principal || statement.get("Effect").is_some_and(|effect| effect == "Deny") { Sense::Watches } else { Sense::Grants }
}
