//! When a schedule of EventBridge Scheduler starts next.

use std::time::Duration;

use croner::Cron;
use croner::parser::{CronParser, Seconds, Year};
use ebb_model::time::words::in_utc;
use ebb_model::time::{days, rounded_up};
use ebb_model::{Instant, Result, RunError, RunResult, text};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

const FORMS: &str = "Write cron(0 22 ? * MON-FRI *), rate(1 day) or at(2027-01-31T18:00:00)";
/// More starts than a change of the clocks can skip or repeat.
const MAX_SKIPPED: usize = 200;

pub(super) struct When {
    times: Times,
    zone: TimeZone,
}

enum Times {
    Cron(Box<Cron>),
    Rate(Duration),
    At(DateTime),
}

impl When {
    /// Parses a `cron(…)`, `rate(…)` or `at(…)` expression of Scheduler. An empty `timezone` means UTC.
    pub(super) fn parse(expression: &str, timezone: &str) -> Result<When> {
        let wrong = |why: &str| invalid(format!("the schedule's expression {} {why}. {FORMS}", text::escaped(expression)));
        let times = match expression.strip_suffix(')').and_then(|rest| rest.split_once('(')) {
            Some(("cron", fields)) => cron(fields).map_err(|why| wrong(&why))?,
            Some(("rate", rate)) => Times::Rate(period(rate).ok_or_else(|| wrong("is no number of minutes, hours or days"))?),
            Some(("at", time)) => Times::At(DateTime::strptime("%Y-%m-%dT%H:%M:%S", time).map_err(|_| wrong("is no time"))?),
            _ => return Err(wrong("cannot be read")),
        };
        let unknown =
            |_| invalid(format!("the time zone {} is not known. Write one such as Europe/Berlin", text::escaped(timezone)));
        let zone = if timezone.is_empty() { TimeZone::UTC } else { TimeZone::get(timezone).map_err(unknown)? };
        Ok(When { times, zone })
    }

    /// The time between two starts of a rate.
    pub(super) fn period(&self) -> Option<Duration> {
        if let Times::Rate(period) = self.times { Some(period) } else { None }
    }

    /// The first start from `now` on. No start is before `first`, and a rate counts from it.
    pub(super) fn next(&self, now: Instant, first: Instant) -> Option<Instant> {
        // No calendar has a later time.
        let from = Some(now.max(first)).filter(|from| *from < Instant::MAX)?;
        match &self.times {
            Times::Rate(period) => {
                let start = first + Duration::from_secs(rounded_up(from - first, *period) * period.as_secs());
                (start < Instant::MAX).then_some(start)
            }
            Times::At(time) => self.instant(*time).filter(|at| *at >= now),
            Times::Cron(cron) => {
                // The search leaves out the second in which it begins.
                let local = self.zone.to_datetime(Timestamp::from_second(from.timestamp().as_second() - 1).ok()?);
                cron.iter_after(local).take(MAX_SKIPPED).filter_map(|time| self.instant(time)).find(|at| *at >= from)
            }
        }
    }

    /// Formats a time in UTC and in the schedule's zone: `Sun, 31 Jan 2027 at 21:00 UTC (22:00 in Europe/Berlin)`.
    pub(super) fn show(&self, at: Instant) -> String {
        match self.zone.iana_name().filter(|zone| *zone != "UTC") {
            Some(zone) => format!("{} ({} in {zone})", in_utc(at), self.zone.to_datetime(at.timestamp()).strftime("%H:%M")),
            None => in_utc(at),
        }
    }

    /// Converts a time in the schedule's zone to an instant, or returns `None` if it does not exist there. Scheduler skips a
    /// time that the clocks skip, and starts once at a time that they repeat.
    fn instant(&self, time: DateTime) -> Option<Instant> {
        let at = self.zone.to_timestamp(time).ok().filter(|at| self.zone.to_datetime(*at) == time)?;
        Instant::from_timestamp(at)
    }
}

/// Parses the six fields of Scheduler's `cron(…)`. The error is the rest of a sentence about the expression.
fn cron(fields: &str) -> Result<Times, String> {
    let [minute, hour, day, month, weekday, year] = fields.split_whitespace().collect::<Vec<&str>>()[..] else {
        return Err("must have six fields: minute, hour, day, month, weekday and year".to_owned());
    };
    if (day == "?") == (weekday == "?") {
        return Err("must have ? for either the day or the weekday".to_owned());
    }
    // Scheduler counts weekdays from Sunday, which is 1, and takes 0/15 for */15.
    let parser = CronParser::builder().seconds(Seconds::Required).year(Year::Required).alternative_weekdays(true);
    let weekday = if weekday == "L" { "7" } else { weekday };
    let pattern = format!("0 {minute} {hour} {day} {month} {weekday} {year}");
    let parsed = parser.sloppy_ranges(true).build().parse(&pattern);
    parsed
        .map(|cron| Times::Cron(Box::new(cron)))
        .map_err(|error| format!("cannot be read ({})", text::display(&error.to_string())))
}

/// Parses a rate such as `2 hours`, or returns `None` unless it is a positive number of minutes, hours or days.
fn period(rate: &str) -> Option<Duration> {
    let [number, unit] = rate.split_whitespace().collect::<Vec<&str>>()[..] else { return None };
    let unit = match unit {
        "minute" | "minutes" => Duration::from_mins(1),
        "hour" | "hours" => Duration::from_hours(1),
        "day" | "days" => days(1),
        _ => return None,
    };
    number.parse::<u32>().ok().filter(|number| *number > 0).map(|number| number * unit)
}

fn invalid(message: String) -> RunError {
    RunResult::InvalidRequest.because(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(time: &str) -> Instant {
        Instant::from_timestamp(time.parse::<Timestamp>().unwrap()).unwrap()
    }

    #[test]
    fn the_next_start_is_that_of_scheduler() {
        // The first of these days is a Friday.
        for (expression, zone, now, next) in [
            ("cron(0 22 ? * MON-FRI *)", "UTC", "2026-12-25T12:00Z", Some("2026-12-25T22:00Z")),
            ("cron(0 22 ? * MON-FRI *)", "Europe/Berlin", "2026-12-25T21:30Z", Some("2026-12-28T21:00Z")),
            ("cron(0 22 * * ? *)", "", "2026-12-25T22:00Z", Some("2026-12-25T22:00Z")),
            ("cron(0 22 ? * 1 *)", "", "2026-12-25T12:00Z", Some("2026-12-27T22:00Z")),
            ("cron(0 22 ? * L *)", "", "2026-12-25T12:00Z", Some("2026-12-26T22:00Z")),
            ("cron(0/15 * * * ? *)", "", "2026-12-25T12:01:30Z", Some("2026-12-25T12:15Z")),
            ("cron(0 8 L * ? *)", "", "2027-02-01T00:00Z", Some("2027-02-28T08:00Z")),
            ("cron(0 8 3W * ? *)", "", "2027-01-01T09:00Z", Some("2027-01-04T08:00Z")),
            ("cron(15 10 ? * 6L 2027)", "", "2026-12-25T00:00Z", Some("2027-01-29T10:15Z")),
            ("cron(0 9 ? * 3#2 *)", "", "2026-12-25T00:00Z", Some("2027-01-12T09:00Z")),
            ("cron(0 9 * * ? 2025)", "", "2026-12-25T00:00Z", None),
            // The clocks skip 2:30 on 28 March, and repeat it on 31 October.
            ("cron(30 2 * * ? *)", "Europe/Berlin", "2027-03-27T12:00Z", Some("2027-03-29T00:30Z")),
            ("cron(30 2 * * ? *)", "Europe/Berlin", "2027-10-31T01:10Z", Some("2027-11-01T01:30Z")),
            ("at(2027-01-31T18:00:00)", "Asia/Tokyo", "2026-12-25T00:00Z", Some("2027-01-31T09:00Z")),
            ("at(2026-01-31T18:00:00)", "", "2026-12-25T00:00Z", None),
        ] {
            assert_eq!(When::parse(expression, zone).unwrap().next(at(now), Instant::EPOCH), next.map(at), "{expression} {zone}");
        }
    }

    #[test]
    fn a_rate_counts_from_its_first_start() {
        let (when, first) = (When::parse("rate(6 hours)", "UTC").unwrap(), at("2026-12-25T01:00Z"));
        assert_eq!(when.next(at("2026-12-25T12:00Z"), first), Some(at("2026-12-25T13:00Z")));
        assert_eq!(when.next(at("2026-12-20T12:00Z"), first), Some(first));
    }

    #[test]
    fn what_scheduler_would_refuse_is_named() {
        for (expression, zone, cause) in [
            ("0 22 * * 1-5", "", "cannot be read"),
            ("cron(0 22 * * 1-5)", "", "six fields"),
            ("cron(0 22 * * MON *)", "", "? for either"),
            ("cron(0 25 * * ? *)", "", "cannot be read"),
            ("rate(0 days)", "", "no number"),
            ("rate(1 week)", "", "no number"),
            ("at(2027-01-31T18:00:00Z)", "", "no time"),
            ("rate(1 day)", "Berlin", "time zone"),
        ] {
            let message = When::parse(expression, zone).err().unwrap().message;
            assert!(message.contains(cause), "{message}");
        }
    }
}
