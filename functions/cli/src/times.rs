//! The value of every flag that takes a length of time. All have the grammar of [`ebb_model::time::duration`].

use std::time::Duration;

use ebb_model::time::duration::Reading;
use ebb_model::time::{duration, millis};

/// Parses a length of time.
fn read(text: &str, reading: Reading) -> Result<Duration, String> {
    duration::read(text, reading).map_err(|why| why.to_string())
}

/// Parses an age or the length of a keep. `3m` is refused, because it could mean months.
pub(crate) fn long(text: &str) -> Result<Duration, String> {
    read(text, Reading::LONG)
}

/// Parses a time into a whole number of `unit`, which is also the unit of a bare number.
fn count_of(unit: Duration, name: &str, text: &str) -> Result<u64, String> {
    if let Ok(bare) = text.parse() {
        return Ok(bare);
    }
    let (length, unit) = (millis(read(text, Reading::with_unit(unit))?), millis(unit));
    length.is_multiple_of(unit).then_some(length / unit).ok_or_else(|| format!("write a time that is a whole number of {name}"))
}

/// Parses a time into whole seconds. A bare number counts seconds.
pub(crate) fn seconds(text: &str) -> Result<u64, String> {
    count_of(Duration::from_secs(1), "seconds", text)
}

/// Parses `--window-minutes`, which must be between a minute and 24 hours.
pub(crate) fn window_minutes(text: &str) -> Result<u16, String> {
    let minutes =
        u16::try_from(count_of(Duration::from_mins(1), "minutes", text)?).ok().filter(|minutes| (1..=1440).contains(minutes));
    minutes.ok_or_else(|| "write at least 1 minute and at most 24 hours".to_owned())
}

/// Parses a time into whole hours. A bare number counts hours.
pub(crate) fn hours(text: &str) -> Result<u64, String> {
    count_of(Duration::from_hours(1), "hours", text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_flag_reads_the_same_texts() {
        for text in ["2h", "2H", "120 minutes", "2.0 Hours", "7200s"] {
            assert_eq!(
                (long(text), seconds(text), window_minutes(text), hours(text)),
                (Ok(Duration::from_hours(2)), Ok(7_200), Ok(120), Ok(2))
            );
        }
    }

    #[test]
    fn a_bare_number_and_m_keep_the_meaning_of_their_flag() {
        assert_eq!((seconds("90"), window_minutes("90"), hours("24")), (Ok(90), Ok(90), Ok(24)));
        assert_eq!(seconds("10m"), Ok(600));
        assert!(long("3m").is_err() && long("7").is_err() && seconds("3M").is_err());
    }

    #[test]
    fn a_time_is_never_rounded_to_the_unit_of_its_flag() {
        assert!(hours("90m").is_err() && seconds("0.5s").is_err());
        assert!(window_minutes("0").is_err() && window_minutes("25h").is_err());
    }
}
