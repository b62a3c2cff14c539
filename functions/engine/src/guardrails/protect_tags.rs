//! The tags that protect a stack: always `ebb:protect`, and the one of the parameter `ProtectTag`. People type these tags by
//! hand, and too much protection can be undone, so only the letters and digits of a key count, in any case.

use ebb_model::Row;
use ebb_model::cdkd::identity::{Hash, hash};
use ebb_model::cdkd::state::bare_row;
use ebb_model::provider::standing::Tags;
use serde_json::Value;

use super::DEFAULT_PROTECT_TAG;
use crate::StateSummary;

/// Stands for a value that Ebb cannot see, such as a masked one. It may be the one that protects.
const UNKNOWN: &str = "***";

#[derive(Clone, Debug)]
pub struct ProtectTags {
    /// Keys that protect with every value except `false`, as [`plain`] writes them.
    keys: Vec<String>,
    /// From `key=value`: a key that protects with one value.
    pair: Option<Pair>,
}

#[derive(Clone, Debug)]
struct Pair {
    key: String,
    value: String,
}

impl ProtectTags {
    /// Reads the parameter `ProtectTag`, which is a key, or `key=value`. A key may contain `=`, so the whole text is a key in any
    /// case.
    pub(super) fn from_parameter(parameter: &str) -> Self {
        let (mut keys, mut pair) = (vec![plain(parameter)], None);
        match parameter.split_once('=').map(|(key, value)| (plain(key), plain(value))) {
            Some((key, value)) if value == "true" => keys.push(key),
            Some((key, value)) if !value.is_empty() => pair = Some(Pair { key, value }),
            _ => {}
        }
        ProtectTags { keys, pair }
    }

    /// The tag of a resource that protects its stack, if it has one.
    pub(crate) fn on(&self, row: &Row) -> Option<String> {
        row.tags().find_map(|(key, value)| match self.pair_of(key) {
            _ if self.is_key(key) && row.protected_by(key) => Some(key.to_owned()),
            Some(pair) if [&*pair.value, UNKNOWN].contains(&&*plain_value(value)) => Some(format!("{key}={}", pair.value)),
            _ => None,
        })
    }

    /// Returns the tag that protects, if there is one among the tags that a resource has in AWS.
    pub fn in_aws(&self, tags: &Tags) -> Option<String> {
        let properties = [("Tags".to_owned(), serde_json::json!(tags))].into_iter().collect();
        self.on(&Row { properties, ..bare_row("", "", "") })
    }

    /// Returns the tag that protects, if any resource of the state has one.
    pub(crate) fn among(&self, state: &StateSummary) -> Option<String> {
        state.tags.iter().find_map(|(key, tag)| match self.pair_of(key) {
            _ if self.is_key(key) && tag.protects => Some(key.clone()),
            Some(pair) if [&*pair.value, UNKNOWN].iter().any(|value| tag.plain_values.contains(&hash([*value]))) => {
                Some(format!("{key}={}", pair.value))
            }
            _ => None,
        })
    }

    /// What the index remembers of a tag's value, for [`Self::among`].
    pub(crate) fn hash_of(value: Option<&Value>) -> Hash {
        hash([plain_value(value).as_str()])
    }

    /// Says whether the tag key is that of `ProtectTag` or begins like `ebb:protect`, by its letters and digits.
    /// `ebb:protected` and `ebb:protection` can mean nothing else.
    fn is_key(&self, key: &str) -> bool {
        let key = plain(key);
        key.starts_with(&plain(DEFAULT_PROTECT_TAG)) || self.keys.contains(&key)
    }

    /// Returns the `key=value` of `ProtectTag` if it has this key.
    fn pair_of(&self, key: &str) -> Option<&Pair> {
        self.pair.as_ref().filter(|pair| pair.key == plain(key))
    }
}

/// The letters and digits in lower case, or the trimmed text if it has none.
fn plain(text: &str) -> String {
    let plain: String = text.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect();
    if plain.is_empty() { text.trim().to_owned() } else { plain }
}

/// Returns a tag's value as `plain` writes it: empty if there is none, and `UNKNOWN` if it is masked, a list or an object.
fn plain_value(value: Option<&Value>) -> String {
    match value {
        Some(Value::String(text)) if !ebb_model::is_masked(text) => plain(text),
        Some(value @ (Value::Bool(_) | Value::Number(_))) => plain(&value.to_string()),
        None | Some(Value::Null) => String::new(),
        Some(_) => UNKNOWN.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::{Layout, StateDoc};
    use serde_json::json;

    use super::*;

    /// Whether the tag protects. The state and its summary must agree.
    fn protects(parameter: &str, key: &str, value: Value) -> bool {
        let row =
            json!({"resourceType": "AWS::SQS::Queue", "physicalId": "q", "properties": {"Tags": [{"Key": key, "Value": value}]}});
        let state = StateDoc::parse(json!({"resources": {"Queue": row}}).to_string().as_bytes(), Layout::Regional).unwrap();
        let tags = ProtectTags::from_parameter(parameter);
        let found = tags.on(&state.row("Queue").unwrap());
        assert_eq!(found, tags.among(&StateSummary::from_state(&state, "us-east-1")), "{parameter} {key}");
        found.is_some()
    }

    #[test]
    fn the_default_tag_protects_however_it_is_typed_and_whatever_the_parameter_says() {
        let keys =
            ["ebb:protect", "Ebb:Protect", "EBB:PROTECT", "ebb:protect ", "\u{a0}ebb: protect", "ebb-protect", "ebb:protected"];
        for parameter in [DEFAULT_PROTECT_TAG, "keep", "env=prod"] {
            for key in keys {
                assert!(protects(parameter, key, json!("true")), "{parameter} {key}");
                assert!(!protects(parameter, key, json!(" False")), "{parameter} {key}");
            }
            for key in ["protect", "ebb", "web:protect", "ebb:run", ""] {
                assert!(!protects(parameter, key, json!("true")), "{parameter} {key}");
            }
        }
    }

    #[test]
    fn the_parameter_is_a_key_or_a_key_with_its_value() {
        assert!(protects("do-not-delete", "DoNotDelete", json!("")));
        assert!(protects("keep=true", "keep", json!("yes")) && !protects("keep=true", "keep", json!("false")));
        assert!(protects("keep=", "Keep", json!("yes")));
        assert!(protects("env=prod", "env=prod", json!("true")));
        assert!(protects("tier=1", "tier", json!(1)));
        for value in [json!("prod"), json!(" Prod"), json!("***"), json!({"Ref": "Stage"})] {
            assert!(protects("env = prod", "Env", value.clone()), "{value}");
        }
        for value in [json!("dev"), json!("preprod"), json!("")] {
            assert!(!protects("env=prod", "env", value.clone()), "{value}");
        }
        assert!(!protects("env=prod", "stage", json!("prod")));
    }
}
