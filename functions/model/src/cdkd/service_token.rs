//! The `ServiceToken` of a custom resource, which names its handler. As in cdkd, a resource without a valid one is not
//! deleted. The state alone tells this.

use serde_json::{Map, Value};

use crate::{Arn, Code, is_masked, is_region, text};

/// Returns the region in a `ServiceToken`, or `None` if that is no ARN.
pub fn region(token: &str) -> Option<&str> {
    Arn::parse(token).map(|arn| arn.region)
}

/// The token in a custom resource's properties, or why there is no handler to call.
pub fn read(properties: &Map<String, Value>) -> Result<&str, (Code, String)> {
    let wrong = |code, what: &str| Err((code, format!("the recorded ServiceToken {what}")));
    match properties.get("ServiceToken").filter(|token| !token.is_null() && *token != "") {
        None if properties.is_empty() => Err((Code::NoProperties, "no properties in state".into())),
        None => Err((Code::NoServiceToken, "no ServiceToken in state".into())),
        Some(Value::String(token)) if is_masked(token) => wrong(Code::MaskedAddress, "is masked or dynamic"),
        // The region becomes a part of the host name.
        Some(Value::String(token)) if !region(token).is_none_or(is_region) => wrong(Code::BadServiceToken, "names no region"),
        Some(Value::String(token)) => Ok(token),
        Some(other) => wrong(Code::BadServiceToken, &format!("is {}, not a string", text::kind(&other.to_string()))),
    }
}
