//! Writes times and time spans for people.

#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::civil::{Date, DateTime};
use jiff::tz::Offset;

use crate::{Instant, text};

/// A time span: `1.1 s`, `48 s`, `6 min 55 s`, `2 h 1 min`.
pub fn duration(length: Duration) -> String {
    let seconds = length.as_secs();
    let with = |whole: String, rest: u64, unit: &str| if rest > 0 { format!("{whole} {rest} {unit}") } else { whole };
    match seconds {
        0..10 => format!("{}.{} s", seconds, length.subsec_millis() / 100),
        10..60 => format!("{seconds} s"),
        60..3600 => with(format!("{} min", seconds / 60), seconds % 60, "s"),
        _ => with(format!("{} h", seconds / 3600), seconds % 3600 / 60, "min"),
    }
}

/// A time span that is only expected: `a few seconds`, `40 s`, `6 min`, `2 h 30 min`.
pub fn roughly(length: Duration) -> String {
    let ms = super::millis(length);
    let (seconds, minutes) = (ms.div_ceil(1000), (ms + 30_000) / 60_000);
    match seconds {
        0..10 => "a few seconds".to_owned(),
        10..90 => format!("{} s", seconds.div_ceil(10) * 10),
        90..5_400 => format!("{minutes} min"),
        _ => duration(Duration::from_mins((minutes + 5) / 10 * 10)),
    }
}

/// A time as people say it: `today at 13:31`, `tomorrow at 13:31`, `Thu, 24 Dec at 13:31`. `offset` is the time zone's distance
/// from UTC in minutes.
pub fn day_and_hour(at: Instant, now: Instant, offset: i32) -> String {
    let (Some(at_there), Some(now_there)) = (local(at, offset), local(now, offset)) else { return text::iso(at) };
    let zone = if offset == 0 { " UTC" } else { "" };
    format!("{} at {:02}:{:02}{zone}", day_from(at_there.date(), now_there.date()), at_there.hour(), at_there.minute())
}

/// Writes a day as people say it, in UTC: `tomorrow`, `Sat, 23 Jan`.
pub fn day(at: Instant, now: Instant) -> String {
    day_from(Offset::UTC.to_datetime(at.timestamp()).date(), Offset::UTC.to_datetime(now.timestamp()).date())
}

/// The date and the time in a zone that is `offset` minutes ahead of UTC.
fn local(at: Instant, offset: i32) -> Option<DateTime> {
    Some(Offset::from_seconds(offset.checked_mul(60)?).ok()?.to_datetime(at.timestamp()))
}

/// Names a day as seen from `today`: `yesterday`, `today`, `tomorrow`, or its date, with the year only if that differs.
fn day_from(day: Date, today: Date) -> String {
    match (day - today).get_days() {
        -1 => "yesterday".to_owned(),
        0 => "today".to_owned(),
        1 => "tomorrow".to_owned(),
        _ if day.year() == today.year() => day.strftime("%a, %-d %b").to_string(),
        _ => day.strftime("%-d %b %Y").to_string(),
    }
}

/// From when to when: `Thu, 17 Dec 2026 at 13:31 to 13:38 UTC`.
pub fn period(from: Instant, to: Instant) -> String {
    let (start, end) = (day_and_time(from), day_and_time(to));
    // Do not repeat the day.
    let end = match (start.rsplit_once(" at "), end.rsplit_once(" at ")) {
        (Some((day, _)), Some((end_day, time))) if day == end_day => time.to_owned(),
        _ => end,
    };
    format!("{start} to {end} UTC")
}

/// `Thu, 17 Dec 2026 at 13:31`, in UTC. It is the form of [`day_and_hour`] for a text that is read on another day.
pub fn day_and_time(at: Instant) -> String {
    at.timestamp().strftime("%a, %-d %b %Y at %H:%M").to_string()
}

/// A time within a message: `Thu, 17 Dec 2026 at 13:31 UTC`.
pub fn in_utc(at: Instant) -> String {
    format!("{} UTC", day_and_time(at))
}

/// How old something is: `5 min`, `30 h`, `3 days`.
pub fn age(length: Duration) -> String {
    match length.as_secs() / 60 {
        minutes @ 0..60 => format!("{minutes} min"),
        minutes @ 60..2_880 => format!("{} h", minutes / 60),
        minutes => format!("{} days", minutes / 1_440),
    }
}

/// `just now`, `5 min ago`, `3 days ago`.
pub fn ago(at: Instant, now: Instant) -> String {
    if now - at < Duration::from_mins(1) { "just now".to_owned() } else { format!("{} ago", age(now - at)) }
}
