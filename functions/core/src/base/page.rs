//! The parts that all HTML pages have in common: the frame, the style, and how times are written. A page is one file without
//! scripts, fonts or requests. `maud` escapes every text in it.

use jiff::civil::{Date, DateTime};
use jiff::tz::Offset;
use maud::{DOCTYPE, Markup, PreEscaped, html};

use crate::Millis;
use crate::base::text;

const STYLE: &str = include_str!("page/style.css");

pub fn page(title: &str, body: &Markup) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="referrer" content="no-referrer";
                title { (title) }
                style { (PreEscaped(STYLE)) }
            }
            body { (body) }
        }
    };
    page.into_string()
}

/// The style of a page for an element with the class `class` in a page of someone else. `more` are rules for that element.
pub fn nested_style(class: &str, dark: bool, more: &str) -> String {
    let scheme = if dark { "dark" } else { "light" };
    format!(".{class} {{\n{}\ncolor-scheme: {scheme};\n{STYLE}\n{more}}}", colours(dark))
}

fn colours(dark: bool) -> &'static str {
    let set = if dark { STYLE.split("(prefers-color-scheme: dark) { :root {").nth(1) } else { STYLE.split(":root {").nth(1) };
    set.and_then(|set| set.split('}').next()).unwrap_or_default().trim()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Good,
    /// A person should know something.
    Note,
    Bad,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Tone::Good => "good",
            Tone::Note => "note",
            Tone::Bad => "bad",
        }
    }
}

pub fn headline(name: &str, badge: &str, tone: Tone, message: &str, details: &str) -> Markup {
    html! {
        h1 { (name) " " span.badge.(tone.class()) { (badge) } }
        p.lead { (sentence(message)) }
        p.small.soft { (details) }
    }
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

/// A time span: `1.1 s`, `48 s`, `6 min 55 s`, `2 h 1 min`.
pub fn duration(ms: Millis) -> String {
    let seconds = ms / 1000;
    let with = |whole: String, rest: u64, unit: &str| if rest > 0 { format!("{whole} {rest} {unit}") } else { whole };
    match seconds {
        0..10 => format!("{}.{} s", seconds, ms % 1000 / 100),
        10..60 => format!("{seconds} s"),
        60..3600 => with(format!("{} min", seconds / 60), seconds % 60, "s"),
        _ => with(format!("{} h", seconds / 3600), seconds % 3600 / 60, "min"),
    }
}

/// A time span that is only expected: `a few seconds`, `40 s`, `6 min`, `2 h 30 min`.
pub fn roughly(ms: Millis) -> String {
    let (seconds, minutes) = (ms.div_ceil(1000), (ms + 30_000) / 60_000);
    match seconds {
        0..10 => "a few seconds".to_owned(),
        10..90 => format!("{} s", seconds.div_ceil(10) * 10),
        90..5_400 => format!("{minutes} min"),
        _ => duration((minutes + 5) / 10 * 600_000),
    }
}

/// A time as people say it: `today at 13:31`, `tomorrow at 13:31`, `Thu, 24 Dec at 13:31`. `offset` is the time zone's distance
/// from UTC in minutes.
pub fn day_and_hour(at: Millis, now: Millis, offset: i32) -> String {
    let (Some(at_there), Some(now_there)) = (local(at, offset), local(now, offset)) else { return text::iso(at) };
    let zone = if offset == 0 { " UTC" } else { "" };
    format!("{} at {:02}:{:02}{zone}", day_from(at_there.date(), now_there.date()), at_there.hour(), at_there.minute())
}

/// The same without the hour, in UTC: `tomorrow`, `Sat, 23 Jan`.
pub fn day(at: Millis, now: Millis) -> String {
    local(at, 0).zip(local(now, 0)).map_or_else(|| text::iso(at), |(at, now)| day_from(at.date(), now.date()))
}

/// The date and the time in a zone that is `offset` minutes ahead of UTC.
fn local(at: Millis, offset: i32) -> Option<DateTime> {
    Some(Offset::from_seconds(offset.checked_mul(60)?).ok()?.to_datetime(text::instant(at)?))
}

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
pub fn period(from: Millis, to: Millis) -> String {
    let (start, end) = (day_and_time(from), day_and_time(to));
    // Do not repeat the day.
    let end = match (start.rsplit_once(" at "), end.rsplit_once(" at ")) {
        (Some((day, _)), Some((end_day, time))) if day == end_day => time.to_owned(),
        _ => end,
    };
    format!("{start} to {end} UTC")
}

/// `Thu, 17 Dec 2026 at 13:31`, in UTC. It is the form of [`day_and_hour`] for a text that is read on another day.
pub(crate) fn day_and_time(at: Millis) -> String {
    local(at, 0).map_or_else(|| text::iso(at), |time| time.strftime("%a, %-d %b %Y at %H:%M").to_string())
}

/// A time within a message: `Thu, 17 Dec 2026 at 13:31 UTC`.
pub fn in_utc(at: Millis) -> String {
    format!("{} UTC", day_and_time(at))
}

/// How old something is: `5 min`, `30 h`, `3 days`.
pub fn age(ms: Millis) -> String {
    match ms / 60_000 {
        minutes @ 0..60 => format!("{minutes} min"),
        minutes @ 60..2_880 => format!("{} h", minutes / 60),
        minutes => format!("{} days", minutes / 1_440),
    }
}

/// `just now`, `5 min ago`, `3 days ago`.
pub fn ago(at: Millis, now: Millis) -> String {
    match now.saturating_sub(at) {
        0..60_000 => "just now".to_owned(),
        ms => format!("{} ago", age(ms)),
    }
}

/// `1 resource`, `2 resources`.
pub fn count(n: usize, noun: &str) -> String {
    format!("{n} {noun}{}", if n == 1 { "" } else { "s" })
}

/// A resource's place in the CDK app, to show after its name. People know a resource by it.
pub fn construct_path(path: Option<&str>) -> Markup {
    html! { @if let Some(path) = path { " " span.small.soft { "(" (text::display(path)) ")" } } }
}

pub fn bullets<T>(items: &[T], max: usize, show: impl Fn(&T) -> Markup) -> Markup {
    html! { ul {
        @for item in items.iter().take(max) { li { (show(item)) } }
        @if items.len() > max { li { "and " (items.len() - max) " more" } }
    } }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn times_are_written_in_words() {
        for (ms, words) in [
            (0, "0.0 s"),
            (1_190, "1.1 s"),
            (59_999, "59 s"),
            (60_000, "1 min"),
            (61_000, "1 min 1 s"),
            (7_200_000, "2 h"),
            (7_260_000, "2 h 1 min"),
        ] {
            assert_eq!(duration(ms), words);
        }
        for (ms, words) in [
            (1_200, "a few seconds"),
            (31_000, "40 s"),
            (89_000, "90 s"),
            (338_000, "6 min"),
            (5_700_000, "1 h 40 min"),
            (7_300_000, "2 h"),
        ] {
            assert_eq!(roughly(ms), words);
        }
        let at = 1_797_514_260_000;
        assert_eq!(period(at, at + 420_000), "Thu, 17 Dec 2026 at 13:31 to 13:38 UTC");
        assert_eq!(period(at, at + 86_400_000), "Thu, 17 Dec 2026 at 13:31 to Fri, 18 Dec 2026 at 13:31 UTC");
    }

    /// Thu, 17 Dec 2026 at 13:31 UTC.
    #[test]
    fn a_time_is_shown_as_seen_from_now_and_from_the_time_zone() {
        const HOUR: Millis = 3_600_000;
        let now = 1_797_514_260_000;
        for (at, offset, expected) in [
            (now, 0, "today at 13:31 UTC"),
            (now + 9 * HOUR, 60, "today at 23:31"),
            (now + 10 * HOUR, 60, "tomorrow at 00:31"),
            (now - 8 * HOUR, -360, "yesterday at 23:31"),
            (now + 168 * HOUR, 330, "Thu, 24 Dec at 19:01"),
            (now + 480 * HOUR, 0, "6 Jan 2027 at 13:31 UTC"),
        ] {
            assert_eq!(day_and_hour(at, now, offset), expected);
        }
    }

    #[test]
    fn a_message_becomes_a_sentence() {
        assert_eq!(sentence("2 resources deleted"), "2 resources deleted.");
        assert_eq!(sentence("the lock is held"), "The lock is held.");
        assert_eq!(sentence("Done."), "Done.");
        assert_eq!(sentence(""), "");
    }

    /// WCAG asks for a contrast of 4.5 between a text and what is behind it.
    #[test]
    fn every_text_can_be_read_in_light_and_dark() {
        let (light, dark) = (values(colours(false)), values(colours(true)));
        assert_eq!(light.keys().collect::<Vec<_>>(), dark.keys().collect::<Vec<_>>());
        for theme in [light, dark] {
            let pairs = [
                ("text", "page"),
                ("text", "card"),
                ("soft", "page"),
                ("soft", "card"),
                ("link", "page"),
                ("link", "card"),
                ("good", "good-back"),
                ("note", "note-back"),
                ("bad", "bad-back"),
                ("bad", "page"),
                ("inside", "slow"),
                ("inside", "left"),
            ];
            for (text, back) in pairs {
                let contrast = contrast(theme[text], theme[back]);
                assert!(contrast >= 4.5, "{text} on {back}: {contrast:.2}");
            }
        }
    }

    fn values(css: &str) -> BTreeMap<&str, u32> {
        let declarations = css.split([';', '{']).filter_map(|line| line.trim().strip_prefix("--")?.split_once(": #"));
        declarations.map(|(name, colour)| (name, u32::from_str_radix(colour, 16).unwrap())).collect()
    }

    fn contrast(one: u32, other: u32) -> f64 {
        let channel = |colour: u32, shift: u32| {
            let value = f64::from(colour >> shift & 0xff) / 255.0;
            if value <= 0.040_45 { value / 12.92 } else { ((value + 0.055) / 1.055).powf(2.4) }
        };
        let luminance = |c| 0.2126 * channel(c, 16) + 0.7152 * channel(c, 8) + 0.0722 * channel(c, 0);
        let (one, other) = (luminance(one) + 0.05, luminance(other) + 0.05);
        one.max(other) / one.min(other)
    }
}
