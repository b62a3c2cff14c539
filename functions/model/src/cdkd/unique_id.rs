//! Compares the values that tell a resource from a later one with the same name: see [`ebb_catalog::unique_ids`].
//!
//! Many of them are times of creation. Cloud Control and cdkd's own providers write one time with different fractions and
//! offsets, or as a number, and a record can move from one of them to the other. So Ebb compares times as instants.

use std::time::Duration;

use serde_json::Value;

use crate::{Instant, is_masked};

/// Two times that are closer than this count as one, because cdkd or AWS may have rounded to whole seconds.
const SAME_INSTANT: Duration = Duration::from_secs(1);
/// In seconds, the year 2001. A smaller number is no time of creation.
const EARLIEST_SECONDS: f64 = 1e9;
/// In seconds, the year 5138. A larger number counts milliseconds.
const LATEST_SECONDS: f64 = 1e11;

/// Returns a unique ID as a text, or `None` if the value is empty, masked, or neither a text nor a number.
pub fn as_text(value: &Value) -> Option<String> {
    match value {
        Value::String(id) if !id.is_empty() && !is_masked(id) => Some(id.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Says whether two unique IDs mean the same resource. Returns `None` if only one of them can be read as a time, because the
/// other may be the same time in a form that Ebb does not know.
pub fn compare(one: &str, other: &str) -> Option<bool> {
    match (instant(one), instant(other)) {
        (Some(one), Some(other)) => Some(one.abs_diff(other) < SAME_INSTANT),
        (None, None) => Some(one == other),
        _ => None,
    }
}

/// Says whether two unique IDs certainly mean the same resource.
pub fn agree(one: &str, other: &str) -> bool {
    compare(one, other) == Some(true)
}

/// Says whether two unique IDs certainly mean two resources.
pub fn differ(one: &str, other: &str) -> bool {
    compare(one, other) == Some(false)
}

/// Reads a time with an offset, or a number of seconds or milliseconds. Returns `None` for other forms.
pub fn instant(text: &str) -> Option<Instant> {
    let Ok(number) = text.parse::<f64>() else {
        return Instant::from_timestamp(text.parse().ok()?);
    };
    let seconds = if number < LATEST_SECONDS { number } else { number / 1000.0 };
    if !(EARLIEST_SECONDS..LATEST_SECONDS).contains(&seconds) {
        return None;
    }
    // A float lies slightly below some fractions, so this rounds to the nearest millisecond.
    let micros = std::time::Duration::from_secs_f64(seconds).as_micros();
    ((micros + 500) / 1000).try_into().ok().map(Instant::from_millis)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_time_is_read_in_each_form_of_cloud_control() {
        for form in [
            "2026-12-18T16:40:00.123Z",
            "2026-12-18T17:40:00.123+01:00",
            "2026-12-18T16:40:00.123456+0000",
            "1797612000.123",
            "1.797612000123E9",
            "1797612000123",
        ] {
            assert_eq!(instant(form), Some(Instant::from_millis(1_797_612_000_123)), "{form}");
        }
        for odd in ["last Friday", "2026-12-18T16:40:00", "", "42", "-1797612000", "NaN", "inf", "1e300"] {
            assert_eq!(instant(odd), None, "{odd}");
        }
    }

    #[test]
    fn times_are_compared_as_instants_and_other_ids_as_texts() {
        for (one, other, expected) in [
            ("2026-12-18T16:40:00Z", "2026-12-18T17:40:00.999+01:00", Some(true)),
            ("2026-12-18T16:40:01Z", "1797612000.6", Some(true)),
            ("2026-12-18T16:40:00Z", "2026-12-18T16:40:01.000Z", Some(false)),
            ("2026-12-18T16:40:00Z", "Fri Dec 18 16:40:00 UTC 2026", None),
            ("AROA1", "AROA1", Some(true)),
            ("AROA1", "aroa1", Some(false)),
            ("41", "42", Some(false)),
        ] {
            assert_eq!((compare(one, other), compare(other, one)), (expected, expected), "{one} {other}");
        }
    }

    #[test]
    fn a_number_is_an_id_and_a_mask_is_none() {
        assert_eq!(as_text(&json!(1_797_612_000)).as_deref(), Some("1797612000"));
        for value in [json!(""), json!("arn:aws:events:***"), json!("{{resolve:ssm:id}}"), json!(null), json!({"Ref": "Id"})] {
            assert_eq!(as_text(&value), None, "{value}");
        }
    }
}
