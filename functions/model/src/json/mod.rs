//! Helpers for JSON values.

pub mod indent;
pub mod members;

use std::collections::HashMap;

use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;

/// A text, or all texts in a list or an object, at any depth.
pub fn texts(value: &Value) -> Vec<&str> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter().flat_map(texts).collect(),
        Value::Object(members) => members.values().flat_map(texts).collect(),
        _ => Vec::new(),
    }
}

/// The items of a list. Another value counts as one item, and `null` as none.
pub fn items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) => items,
        Value::Null => &[],
        one => std::slice::from_ref(one),
    }
}

/// Says whether the value is its type's default, for serde's `skip_serializing_if`.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Reads one member of a JSON object, such as its version, or returns `None` if it is missing or cannot be read as `T`.
/// The others may have any form.
pub fn member<T: DeserializeOwned>(object: &[u8], name: &str) -> Option<T> {
    serde_json::from_str(serde_json::from_slice::<HashMap<String, &RawValue>>(object).ok()?.get(name)?.get()).ok()
}
