//! The one grammar of a length of time: a number and a unit, such as `90s`, `1.5h`, `7D` or `2 weeks`. Flags, fields and tags
//! differ only in their [`Reading`] and in their limits.

use std::time::Duration;

use super::days;

/// What the two texts mean that are not clear by themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    /// The unit of a number that has none. `None` refuses such a number.
    pub bare: Option<Duration>,
    /// Whether `m` means minutes. Where months would make sense, too, it is refused. `M` is always refused.
    pub m_is_minutes: bool,
}

impl Reading {
    /// For a time that can be months long.
    pub const LONG: Reading = Reading { bare: None, m_is_minutes: false };
    /// For a time that is hours long at most.
    pub const SHORT: Reading = Reading { bare: None, m_is_minutes: true };

    /// Returns the reading for a short time whose name says its unit: a bare number has `unit`, and `m` means minutes.
    pub const fn with_unit(unit: Duration) -> Reading {
        Reading { bare: Some(unit), m_is_minutes: true }
    }
}

/// Why a text is no length of time. It never has the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    #[error("the unit could mean minutes or months: write words, such as 90 minutes or 90 days")]
    AmbiguousUnit,
    #[error("the length of months and years varies: write days or weeks, such as 90 days")]
    UnevenUnit,
    #[error("write one number and its unit, such as 90s, 45min, 1.5h, 7d or 2 weeks")]
    NotADuration,
}

/// A length of time, and how it was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Written {
    /// The largest value stands for every longer time, so each limit refuses it.
    pub length: Duration,
    pub unit: Duration,
    pub has_fraction: bool,
}

/// Reads one number and its unit, such as `90s` or `1.5h`. `reading` says what a bare number and `m` mean.
pub(crate) fn parse(text: &str, reading: Reading) -> Result<Written, Unreadable> {
    let text = text.trim();
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    if !number.splitn(2, '.').all(|digits| !digits.is_empty() && !digits.contains('.')) {
        return Err(Unreadable::NotADuration);
    }
    let unit = unit.trim_start();
    let unit = match unit.to_ascii_lowercase().as_str() {
        "" => reading.bare.ok_or(Unreadable::NotADuration)?,
        "s" | "sec" | "secs" | "second" | "seconds" => Duration::from_secs(1),
        "m" if unit == "m" && reading.m_is_minutes => Duration::from_mins(1),
        "m" => return Err(Unreadable::AmbiguousUnit),
        "min" | "mins" | "minute" | "minutes" => Duration::from_mins(1),
        "h" | "hr" | "hrs" | "hour" | "hours" => Duration::from_hours(1),
        "d" | "day" | "days" => days(1),
        "w" | "week" | "weeks" => days(7),
        "mo" | "month" | "months" | "y" | "year" | "years" => return Err(Unreadable::UnevenUnit),
        _ => return Err(Unreadable::NotADuration),
    };
    let value: f64 = number.parse().map_err(|_| Unreadable::NotADuration)?;
    let length = Duration::from_millis((value * unit.as_millis() as f64).round() as u64);
    Ok(Written { length, unit, has_fraction: number.contains('.') })
}

/// Returns only the length of what [`parse`] reads.
pub fn read(text: &str, reading: Reading) -> Result<Duration, Unreadable> {
    parse(text, reading).map(|written| written.length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reading_takes_the_same_clear_texts() {
        for reading in [Reading::LONG, Reading::SHORT, Reading::with_unit(Duration::from_hours(1))] {
            for (text, expected) in [
                ("90s", 90_000),
                ("0.5 sec", 500),
                ("45min", 2_700_000),
                ("1.5h", 5_400_000),
                (" 36 Hours ", 129_600_000),
                ("7D", 604_800_000),
                ("2 weeks", 1_209_600_000),
                ("99999999999999999999999w", u64::MAX),
            ] {
                assert_eq!(read(text, reading), Ok(Duration::from_millis(expected)), "{text}");
            }
            for text in ["", "h", "-1h", "+1h", ".5h", "1.h", "1.2.3h", "1,5h", "1e3s", "inf", "1h30m", "5é", "３d"] {
                assert_eq!(read(text, reading), Err(Unreadable::NotADuration), "{text}");
            }
            assert_eq!(read("3M", reading), Err(Unreadable::AmbiguousUnit));
            assert_eq!(read("3 months", reading), Err(Unreadable::UnevenUnit));
        }
    }

    #[test]
    fn the_reading_decides_about_m_and_a_bare_number() {
        let read_both = |reading| ["3m", "3"].map(|text| read(text, reading));
        assert_eq!(read_both(Reading::LONG), [Err(Unreadable::AmbiguousUnit), Err(Unreadable::NotADuration)]);
        assert_eq!(read_both(Reading::SHORT), [Ok(Duration::from_mins(3)), Err(Unreadable::NotADuration)]);
        assert_eq!(
            read_both(Reading::with_unit(Duration::from_hours(1))),
            [Ok(Duration::from_mins(3)), Ok(Duration::from_hours(3))]
        );
    }
}
