//! cdkd's registry marker: under which prefix of the bucket a stack is deployed.

use serde_json::Value;

/// The longest prefix that cdkd accepts in a marker, in characters.
const MAX_PREFIX: usize = 1024;

/// The prefix that a marker names. `None` for a body that cdkd would not accept.
pub fn marked_prefix(body: &[u8]) -> Option<String> {
    let marker: Value = serde_json::from_slice(body).ok()?;
    let prefix = marker.get("prefix")?.as_str()?;
    let is_plain = !prefix.contains(|c: char| c.is_control() || c == '<' || c == '>');
    (is_plain && prefix.chars().count() <= MAX_PREFIX).then(|| prefix.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marker_names_a_prefix_or_nothing() {
        assert_eq!(marked_prefix(br#"{"prefix": "teams/b", "more": 1}"#).as_deref(), Some("teams/b"));
        assert_eq!(marked_prefix(br#"{"prefix": ""}"#).as_deref(), Some(""));
        let long = format!(r#"{{"prefix": "{}"}}"#, "a".repeat(MAX_PREFIX + 1));
        for bad in ["", "[]", "{}", r#"{"prefix": 7}"#, r#"{"prefix": "a\nb"}"#, r#"{"prefix": "<a>"}"#, &long] {
            assert_eq!(marked_prefix(bad.as_bytes()), None, "{bad}");
        }
    }
}
