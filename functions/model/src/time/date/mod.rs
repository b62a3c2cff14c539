//! Reads the date in a tag. A date with more than one meaning is never guessed, because a wrong guess deletes a stack early.

use std::time::Duration;

use jiff::civil::{Date, Time};
use jiff::fmt::strtime;
use jiff::tz::Offset;
use serde::{Deserialize, Serialize};

use super::age::{self, NoDuration};
use crate::Instant;
use crate::time::days;

/// No time zone is further from UTC.
const MAX_OFFSET_SECONDS: i32 = 15 * 3600;
const MONTHS: [&str; 12] =
    ["january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december"];
const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/// Why a value is no date. It is shown after the name of the tag, and never has the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display)]
pub enum NoDate {
    #[display("has a date in which day and month could be swapped: write the year first, as in 2026-11-30")]
    AmbiguousDate,
    #[display("has a time without Z, UTC or an offset: write it as in 2026-11-30T18:00+01:00")]
    NoZone,
    #[display("has a date without a year of four digits: write it as in 2026-11-30")]
    NoYear,
    #[display("has a day or a time that does not exist, or that lies before 1970")]
    NoSuchDate,
    #[display("has a duration: write a date such as 2026-11-30, or let the sweep read the tag with `lifetimeTag`")]
    Duration,
    #[display("is masked in the state: give it a plain value")]
    Masked,
    #[display("has a value that is not a date such as 2026-11-30")]
    NotADate,
}

/// Reads a date, and returns the end of that day, in UTC unless a zone follows. A time needs a zone, and gives that instant.
pub fn end_of(value: &str) -> Result<Instant, NoDate> {
    let value = value.trim();
    if age::seconds(value) != Err(NoDuration::NotADuration) {
        return Err(NoDate::Duration);
    }
    // The slices below count bytes.
    if !value.is_ascii() {
        return Err(NoDate::NotADate);
    }
    let value = value.to_ascii_lowercase();
    let (local, zone) = split_zone(&value)?;
    let (day, time) = split_time(local);
    let day = day_of(day)?;
    let (time, zone, rest) = match (time, zone) {
        (None, zone) => (Time::midnight(), zone.unwrap_or(Offset::UTC), days(1)),
        (Some(_), None) => return Err(NoDate::NoZone),
        (Some(time), Some(zone)) => (time_of(time)?, zone, Duration::ZERO),
    };
    let start = zone.to_timestamp(day.to_datetime(time)).ok().and_then(Instant::from_timestamp);
    Ok(start.ok_or(NoDate::NoSuchDate)? + rest)
}

/// Takes `z`, `utc`, `gmt` or an offset from the end. Other names of zones, such as IST, have several meanings.
fn split_zone(value: &str) -> Result<(&str, Option<Offset>), NoDate> {
    fn without_utc(text: &str) -> Option<&str> {
        ["utc", "gmt", "z"].into_iter().find_map(|name| text.trim_end().strip_suffix(name))
    }
    if let Some(local) = without_utc(value) {
        return Ok((local, Some(Offset::UTC)));
    }
    let Some(at) = value.rfind(['+', '-']) else { return Ok((value, None)) };
    let (local, offset) = value.split_at(at);
    // A hyphen also stands between the parts of a day.
    let has_colon = offset.len() == "-01:00".len() && offset.contains(':');
    if offset.starts_with('-') && !has_colon && !local.contains(':') {
        return Ok((value, None));
    }
    let offset =
        ["%z", "%:::z"].into_iter().find_map(|format| strtime::parse(format, offset).ok()?.offset()).ok_or(NoDate::NotADate)?;
    if offset.seconds().abs() >= MAX_OFFSET_SECONDS {
        return Err(NoDate::NoSuchDate);
    }
    Ok((without_utc(local).unwrap_or(local), Some(offset)))
}

/// Splits a date without its zone into the day and the time, if it has one.
/// The time begins with the digits before the first colon.
fn split_time(local: &str) -> (&str, Option<&str>) {
    let Some(colon) = local.find(':') else { return (local, None) };
    let day = local[..colon].trim_end_matches(|c: char| c.is_ascii_digit());
    (day.strip_suffix('t').unwrap_or(day), Some(local[day.len()..].trim_end()))
}

/// Reads a time of day: `18:00`, `18:00:00` or `18:00:00.5`.
fn time_of(text: &str) -> Result<Time, NoDate> {
    if !text.bytes().all(|byte| byte.is_ascii_digit() || b":.".contains(&byte)) {
        return Err(NoDate::NotADate);
    }
    ["%H:%M", "%H:%M:%S%.f"].into_iter().find_map(|format| Time::strptime(format, text).ok()).ok_or(NoDate::NoSuchDate)
}

/// Reads a day in any common order, and refuses one in which day and month could be swapped.
/// A weekday may come first. It has to be the right one.
fn day_of(text: &str) -> Result<Date, NoDate> {
    let parts: Vec<&str> = text.split([' ', ',', '.', '/', '-']).filter(|part| !part.is_empty()).collect();
    let weekday = parts.first().and_then(|part| named(&WEEKDAYS, part));
    let day = match parts[usize::from(weekday.is_some())..] {
        // Other numbers of eight digits are no dates.
        [digits] if digits.len() == 8 && digits.starts_with("20") && number::<u32>(digits).is_some() => {
            date(&digits[..4], &digits[4..6], &digits[6..])
        }
        [year, month, day] if is_year(year) => date(year, month, day),
        [one, other, year] if is_year(year) => match (date(year, one, other), date(year, other, one)) {
            (Ok(one), Ok(other)) if one != other => Err(NoDate::AmbiguousDate),
            (Ok(day), _) | (_, Ok(day)) => Ok(day),
            (Err(one), Err(other)) => Err(one.min(other)),
        },
        ref parts @ ([_, _] | [_, _, _]) if parts.iter().all(|part| month_of(part).or(day_number(part)).is_some()) => {
            Err(NoDate::NoYear)
        }
        _ => Err(NoDate::NotADate),
    }?;
    Some(day)
        .filter(|day| weekday.is_none_or(|n| n == day.weekday().to_monday_one_offset().unsigned_abs()))
        .ok_or(NoDate::NoSuchDate)
}

fn date(year: &str, month: &str, day: &str) -> Result<Date, NoDate> {
    let ((year, month), day) = number(year).zip(month_of(month)).zip(day_number(day)).ok_or(NoDate::NotADate)?;
    let (Ok(month), Ok(day)) = (i8::try_from(month), i8::try_from(day)) else { return Err(NoDate::NoSuchDate) };
    Date::new(year, month, day).map_err(|_| NoDate::NoSuchDate)
}

fn is_year(part: &str) -> bool {
    part.len() == 4 && number::<u16>(part).is_some()
}

/// Reads a month's English name, at least three letters of it, or a number. It does not check the number's range.
fn month_of(part: &str) -> Option<u8> {
    named(&MONTHS, part).or_else(|| number(part))
}

/// Reads the number of a day, which may end as in `1st` or `30th`.
fn day_number(part: &str) -> Option<u8> {
    number(["st", "nd", "rd", "th"].into_iter().find_map(|ending| part.strip_suffix(ending)).unwrap_or(part))
}

/// The number, from 1, of the name that begins with these three or more letters.
fn named(names: &[&str], part: &str) -> Option<u8> {
    (1..).zip(names).find_map(|(n, name)| (part.len() >= 3 && name.starts_with(part)).then_some(n))
}

/// Reads a number that has only digits. `parse` alone takes a sign, too.
fn number<T: std::str::FromStr>(digits: &str) -> Option<T> {
    if digits.bytes().all(|byte| byte.is_ascii_digit()) { digits.parse().ok() } else { None }
}

#[cfg(test)]
mod tests;
