//! Makes texts display-safe. Everything that Ebb reads from S3 or AWS passes through here before it reaches a log, an event, a
//! message or an output, as in cdkd.

pub mod fit;
pub mod glob;
pub mod near_miss;
pub mod nearest;

use std::borrow::Cow;

use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::Instant;

/// What is shown when nothing printable is left.
pub(crate) const UNRENDERABLE: &str = "<unrenderable>";
/// Longest text that is displayed, in bytes.
pub const MAX_TEXT: usize = 1024;

/// Returns a text that is safe to display: control characters, line and paragraph separators and bidirectional overrides become
/// spaces, and it is trimmed and cut at 1 KiB. A presigned URL loses its query.
pub fn display(text: &str) -> String {
    trimmed(&without_signatures(&text.replace(is_hostile, " ")), text)
}

/// Removes the query from each presigned URL in a text.
/// Whoever has a presigned URL can use it. The id of a wait condition handle is one, and errors and handlers repeat them.
fn without_signatures(text: &str) -> Cow<'_, str> {
    const SIGNED: [&str; 4] = ["X-Amz-Credential", "X-Amz-Security-Token", "Signature=", "AWSAccessKeyId="];
    let Some((first, rest)) = text.split_once('?') else { return text.into() };
    let mut safe = first.to_owned();
    for part in rest.split('?') {
        let (query, after) = part.split_at(part.find([' ', '"', '\'', '<', '>']).unwrap_or(part.len()));
        if !SIGNED.iter().any(|name| query.contains(name)) {
            safe.extend(["?", query]);
        }
        safe.push_str(after);
    }
    safe.into()
}

/// As [`display`], with at most `max` bytes.
pub fn brief(text: &str, max: usize) -> String {
    cut(&display(text), max)
}

/// As [`display`], but with printable ASCII only: for names that appear in ready-made commands.
pub fn ascii(text: &str) -> String {
    trimmed(&text.replace(|c| !(' '..='~').contains(&c), ""), text)
}

/// Trims `safe` and cuts it at 1 KiB. It returns a placeholder if nothing is left of an `original` that was not empty.
fn trimmed(safe: &str, original: &str) -> String {
    if safe.trim().is_empty() && !original.is_empty() { UNRENDERABLE.to_owned() } else { cut(safe.trim(), MAX_TEXT) }
}

/// The first `max` names, and how many more there are: `a, b and 3 more`.
pub fn first(names: &[String], max: usize, separator: &str) -> String {
    let shown = names[..max.min(names.len())].join(separator);
    if names.len() > max { format!("{shown} and {} more", names.len() - max) } else { shown }
}

/// The SHA-256 in hexadecimal digits. Run ids, tokens and run records depend on it.
pub fn digest(bytes: &[u8]) -> String {
    let digits = Sha256::digest(bytes).into_iter().flat_map(|byte| [byte / 16, byte % 16]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

/// A JSON value for people: a string's display form, or the kind of anything else, never its value.
pub fn display_value(value: Option<&Value>) -> String {
    match value {
        None | Some(Value::Null) => String::new(),
        Some(Value::String(s)) => display(s),
        Some(other) => kind(&other.to_string()).to_owned(),
    }
}

/// The kind of a JSON text, for messages that must not show the value.
pub(crate) fn kind(json: &str) -> &'static str {
    match json.trim_start().bytes().next() {
        Some(b'{') => "an object",
        Some(b'[') => "an array",
        Some(b'"') => "a string",
        Some(b't' | b'f') => "a boolean",
        Some(b'n') => "null",
        Some(b'-' | b'0'..=b'9') => "a number",
        _ => "no JSON",
    }
}

/// At most `max` bytes, on a character boundary, with an ellipsis when something was cut.
pub fn cut(text: &str, max: usize) -> String {
    const ELLIPSIS: char = '…';
    if text.len() <= max {
        return text.to_owned();
    }
    let Some(room) = max.checked_sub(ELLIPSIS.len_utf8()) else { return String::new() };
    format!("{}{ELLIPSIS}", &text[..text.floor_char_boundary(room)])
}

/// Shortens a message to at most `max` bytes and marks the cut.
pub fn shorten(message: &str, max: usize) -> String {
    const CUT: &str = "… (cut)";
    if message.len() <= max {
        return message.to_owned();
    }
    let Some(room) = max.checked_sub(CUT.len()) else { return String::new() };
    format!("{}{CUT}", &message[..message.floor_char_boundary(room)])
}

/// A wrong name for an error message: invisible characters, and those that look like others, are escaped (`confirm\u{200b}`).
/// At most 64 bytes.
pub fn escaped(name: &str) -> String {
    let shown = |c: char| match c {
        ' '..='~' => String::from(c),
        _ => c.escape_unicode().to_string(),
    };
    cut(&name.chars().take(64).map(shown).collect::<String>(), 64)
}

/// A time as cdkd writes it: ISO 8601, UTC, milliseconds (`2026-08-15T09:30:12.123Z`).
pub fn iso(at: Instant) -> String {
    format!("{:.3}", at.timestamp())
}

/// Says whether it is a control character, a line or paragraph separator, or a bidirectional override.
fn is_hostile(c: char) -> bool {
    matches!(c, '\u{0}'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// A message as a sentence: with a capital letter and a full stop.
pub fn sentence(message: &str) -> String {
    let mut chars = message.chars();
    // The case of a name or an ID does not change, because people copy it.
    let word = message.split(' ').next().unwrap_or_default().trim_end_matches([':', ',', ';', '.']);
    let is_name = !word.chars().all(|c| c.is_ascii_lowercase() || c == '\'');
    let first = chars.next().map(|first| if is_name { first } else { first.to_ascii_uppercase() });
    let end = if message.ends_with(['.', '!', '?', '…', '}']) || message.is_empty() { "" } else { "." };
    first.into_iter().chain(chars).chain(end.chars()).collect()
}

pub fn it_or_them(n: usize) -> &'static str {
    if n == 1 { "it" } else { "them" }
}

/// Writes a number with its noun: `1 resource`, `2 resources`.
pub fn count(n: usize, noun: &str) -> String {
    format!("{n} {noun}{}", if n == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{sentence, *};

    #[test]
    fn a_presigned_url_is_shown_without_its_query() {
        let signed = format!("https://b.s3.amazonaws.com/k.json?X-Amz-Security-Token={}&X-Amz-Signature=0a1b", "t".repeat(2000));
        assert_eq!(display(&signed), "https://b.s3.amazonaws.com/k.json");
        assert_eq!(display("PUT 'https://b/k?AWSAccessKeyId=A&Signature=s' failed. Why?"), "PUT 'https://b/k' failed. Why?");
        assert_eq!(display("https://console.test/home?region=x#a?b"), "https://console.test/home?region=x#a?b");
    }

    #[test]
    fn hostile_characters_become_spaces() {
        assert_eq!(display("a\u{1b}[2Jb\u{202e}c\r\n"), "a [2Jb c");
        assert_eq!(display("\u{0}\u{7f}"), UNRENDERABLE);
        assert_eq!(display(""), "");
        assert_eq!(ascii("naïve\u{202e}"), "nave");
    }

    #[test]
    fn cuts_on_a_character_boundary_with_an_ellipsis() {
        assert_eq!(cut("éééé", 8), "éééé");
        assert_eq!(cut("éééé", 7), "éé…");
        assert_eq!(cut("abc", 2), "");
        assert!(display(&"x".repeat(5000)).len() <= MAX_TEXT);
    }

    #[test]
    fn a_cut_message_has_a_mark() {
        assert_eq!(shorten("short", 5), "short");
        assert_eq!(shorten("ééééééééé", 13), "éé… (cut)");
        assert_eq!(shorten("too long", 3), "");
    }

    #[test]
    fn invisible_characters_in_a_name_are_escaped() {
        assert_eq!(escaped("confirm\u{200b}"), r"confirm\u{200b}");
        assert_eq!(escaped("st\u{430}ck\n\u{202e}"), r"st\u{430}ck\u{a}\u{202e}");
        assert_eq!(escaped("dry run"), "dry run");
        assert!(escaped(&"\u{feff}".repeat(500)).len() <= 64);
    }

    #[test]
    fn shows_the_type_but_not_the_value_of_other_json() {
        assert_eq!(display_value(Some(&json!({"secret": 1}))), "an object");
        assert_eq!(display_value(Some(&json!("a\nb"))), "a b");
        assert_eq!(display_value(None), "");
    }

    #[test]
    fn a_message_becomes_a_sentence() {
        assert_eq!(sentence("2 resources deleted"), "2 resources deleted.");
        assert_eq!(sentence("the lock is held"), "The lock is held.");
        assert_eq!(sentence("Done."), "Done.");
        assert_eq!(sentence(""), "");
    }
}
