//! A length of time such as `72h` or `3 days`, which is stored in seconds: the age in a request, and the lifetime in a tag.

use std::time::Duration;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::days;
use super::duration::{self, Reading, Unreadable};

/// Ten years.
const MAX: Duration = days(520 * 7);

/// Why a text is no length of time. It is shown after the name of the field or the tag, and never has the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
pub enum NoDuration {
    #[display("has a unit that could mean minutes or months: write words, such as 90 minutes or 90 days")]
    AmbiguousUnit,
    #[display("has months or years, whose length varies: write days or weeks, such as 90 days")]
    UnevenUnit,
    #[display("must be more than 0 and at most 520 weeks")]
    OutOfRange,
    #[display("is masked in the state: give it a plain value")]
    Masked,
    #[display("must be a whole number with h, d or w, or with a word: 72h, 3d, 2w, 90 minutes, 3 days")]
    NotADuration,
}

/// Reads the lifetime in a tag, such as `72h` or `3 days`, as seconds. It may be at most 520 weeks.
/// The unit `m` is refused, because people mean minutes as well as months by it. So are fractions and seconds: a stack with such a
/// tag has never been due, and must not become due without a deployment.
pub(crate) fn seconds(text: &str) -> Result<u64, NoDuration> {
    let written = duration::parse(text, Reading::LONG)?;
    if written.has_fraction || written.unit == Duration::from_secs(1) {
        return Err(NoDuration::NotADuration);
    }
    in_range(written.length.as_secs())
}

/// Returns the seconds if they are more than 0 and at most 520 weeks.
fn in_range(seconds: u64) -> Result<u64, NoDuration> {
    if (1..=MAX.as_secs()).contains(&seconds) { Ok(seconds) } else { Err(NoDuration::OutOfRange) }
}

impl From<Unreadable> for NoDuration {
    fn from(why: Unreadable) -> NoDuration {
        match why {
            Unreadable::AmbiguousUnit => NoDuration::AmbiguousUnit,
            Unreadable::UnevenUnit => NoDuration::UnevenUnit,
            Unreadable::NotADuration => NoDuration::NotADuration,
        }
    }
}

/// Writes a length of time in the largest unit that leaves no rest: `3 days`, `36 hours`, `1 minute`.
pub fn in_words(seconds: u64) -> String {
    let units =
        [(days(7), "week"), (days(1), "day"), (Duration::from_hours(1), "hour")].map(|(unit, word)| (unit.as_secs(), word));
    let (unit, word) = units.into_iter().find(|(unit, _)| seconds.is_multiple_of(*unit)).unwrap_or((60, "minute"));
    crate::text::count(usize::try_from(seconds / unit).unwrap_or(usize::MAX), word)
}

/// Writes an age in seconds as whole minutes, such as `90min`. `None` becomes `0min`.
pub fn serialize<S: Serializer>(seconds: &Option<u64>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&format!("{}min", seconds.unwrap_or_default() / 60))
}

/// Reads an age such as `1.5h` or `2 weeks` as seconds. It must be a whole number of minutes, and at most 520 weeks.
pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<u64>, D::Error> {
    let age = String::deserialize(deserializer)?;
    let length = match duration::read(&age, Reading::LONG) {
        Ok(length) => length,
        Err(Unreadable::NotADuration) => {
            return Err(D::Error::custom("must be one number and its unit, such as 90min, 1.5h, 3d or 2 weeks"));
        }
        Err(why) => return Err(D::Error::custom(NoDuration::from(why))),
    };
    let seconds = in_range(length.as_secs()).map_err(D::Error::custom)?;
    if length != Duration::from_mins(seconds / 60) {
        return Err(D::Error::custom("must be a whole number of minutes"));
    }
    Ok(Some(seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_and_words_are_read_and_repeated_in_words() {
        for (text, expected, words) in [
            ("72h", 259_200, "3 days"),
            (" 36 Hours ", 129_600, "36 hours"),
            ("1 day", 86_400, "1 day"),
            ("3D", 259_200, "3 days"),
            ("14days", 1_209_600, "2 weeks"),
            ("90 minutes", 5_400, "90 minutes"),
            ("520w", MAX.as_secs(), "520 weeks"),
        ] {
            assert_eq!((seconds(text), in_words(expected).as_str()), (Ok(expected), words), "{text}");
        }
    }

    #[test]
    fn every_other_text_has_a_cause() {
        for (cause, texts) in [
            (NoDuration::AmbiguousUnit, &["3m", "3M", "3 m"][..]),
            (NoDuration::UnevenUnit, &["3 months", "1y"]),
            (NoDuration::OutOfRange, &["0d", "521w", "99999999999999999999999h"]),
            (NoDuration::NotADuration, &["", "3", "d", "-1h", "+1h", "1.5d", "60s", "1d12h", "never", "2026-11-30", "３d"]),
        ] {
            for text in texts {
                assert_eq!(seconds(text), Err(cause), "{text}");
            }
        }
    }
}
