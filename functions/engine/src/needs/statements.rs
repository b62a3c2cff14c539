//! Reads what the statements of a recorded IAM policy or resource policy allow and deny. A value that cdkd has masked can say
//! anything.
//!
//! For example, `s3:DeleteObject*` on `arn:aws:s3:::files/*` allows a delete in the bucket `files`. A `Deny` for everyone but one
//! role restricts that bucket, but one for plain HTTP does not.

use ebb_model::cdkd::resource::holds_mask;
use ebb_model::{Row, json};
use serde_json::Value;

/// Denials with only these conditions refuse a way to connect, and no reader.
const TRANSPORT: [&str; 2] = ["aws:securetransport", "s3:tlsversion"];
/// The actions that remove the contents of a store begin with one of these words.
const DELETES: [&str; 5] = ["admindelete", "batchdelete", "batchwriteitem", "delete", "partiqldelete"];

/// Says whether the policy may deny someone access, so that more can read without it.
pub(super) fn restricts(policy: &Row) -> bool {
    let denials = statements(policy, "Deny");
    holds_mask(&policy.properties) || denials.iter().any(|denial| !is_only_about_transport(denial))
}

fn is_only_about_transport(denial: &Value) -> bool {
    let mut keys = Vec::new();
    for operator in denial["Condition"].as_object().into_iter().flat_map(|condition| condition.values()) {
        keys.extend(operator.as_object().into_iter().flat_map(|tests| tests.keys()));
    }
    !keys.is_empty() && keys.iter().all(|key| TRANSPORT.contains(&key.to_ascii_lowercase().as_str()))
}

/// Says whether the policy, or the role with its inline policies, may allow a delete of what is in `store`.
pub(super) fn allows_delete(policy: &Row, store: &Row) -> bool {
    let service = store.resource_type.split("::").nth(1).unwrap_or_default().to_ascii_lowercase();
    for statement in statements(policy, "Allow") {
        // Without these two, the statement has `NotAction` or `NotResource`, which allow all that they do not name.
        let [actions, resources] = ["Action", "Resource"].map(|field| json::texts(&statement[field]));
        let deletes = actions.is_empty() || actions.iter().any(|action| may_delete(&action.to_ascii_lowercase(), &service));
        if deletes && (resources.is_empty() || resources.iter().any(|resource| may_cover(resource, store))) {
            return true;
        }
    }
    false
}

/// Says whether an `action` in lower case, which can be a pattern, may remove the contents of a store of `service`.
fn may_delete(action: &str, service: &str) -> bool {
    let Some((prefix, verb)) = action.split_once(':') else { return true };
    let is_delete = |start: &&str| verb.starts_with(start) || before_wildcard(verb).is_some_and(|fixed| start.starts_with(fixed));
    prefix.starts_with(service) && DELETES.iter().any(is_delete)
}

/// Says whether the `Resource` of a statement may mean `store` or something in it.
fn may_cover(resource: &str, store: &Row) -> bool {
    let arn = store.attributes.get("Arn").and_then(Value::as_str);
    let matches_pattern = before_wildcard(resource).is_some_and(|fixed| arn.is_none_or(|arn| arn.starts_with(fixed)));
    matches_pattern || store.physical_id.as_deref().is_none_or(|name| resource.contains(name))
}

/// Returns the text before the first wildcard, or `None` if the text is no pattern. A masked value and a policy variable count as
/// wildcards.
fn before_wildcard(text: &str) -> Option<&str> {
    text.find(['*', '?', '$']).map(|at| &text[..at])
}

/// Returns the statements with this `Effect`, wherever the properties have them.
pub(crate) fn statements(row: &Row, effect: &str) -> Vec<Value> {
    let mut found = Vec::new();
    // The trust policy of a role allows the role nothing.
    for (_, value) in row.properties.iter().filter(|(name, _)| *name != crate::references::TRUST_POLICY) {
        collect(value, effect, &mut found);
    }
    found
}

/// Adds the statements with this `effect` that are anywhere in `value` to `found`.
fn collect(value: &Value, effect: &str, found: &mut Vec<Value>) {
    match value {
        Value::Object(_) if value["Effect"] == effect => found.push(value.clone()),
        Value::Object(members) => members.values().for_each(|member| collect(member, effect, found)),
        Value::Array(items) => items.iter().for_each(|item| collect(item, effect, found)),
        // A template can give the document as a text.
        Value::String(text) if text.contains("\"Statement\"") => {
            collect(&Value::Object(serde_json::from_str(text).unwrap_or_default()), effect, found);
        }
        _ => {}
    }
}
