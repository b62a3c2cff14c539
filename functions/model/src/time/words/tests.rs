//! Tests how times are written.

use std::time::Duration;

use super::{day_and_hour, duration, period, roughly};
use crate::Instant;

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
        assert_eq!(duration(Duration::from_millis(ms)), words);
    }
    for (ms, words) in [
        (1_200, "a few seconds"),
        (31_000, "40 s"),
        (89_000, "90 s"),
        (338_000, "6 min"),
        (5_700_000, "1 h 40 min"),
        (7_300_000, "2 h"),
    ] {
        assert_eq!(roughly(Duration::from_millis(ms)), words);
    }
    let at = Instant::from_millis(1_797_514_260_000);
    assert_eq!(period(at, at + Duration::from_mins(7)), "Thu, 17 Dec 2026 at 13:31 to 13:38 UTC");
    assert_eq!(period(at, at + Duration::from_hours(24)), "Thu, 17 Dec 2026 at 13:31 to Fri, 18 Dec 2026 at 13:31 UTC");
}

/// Thu, 17 Dec 2026 at 13:31 UTC.
#[test]
fn a_time_is_shown_as_seen_from_now_and_from_the_time_zone() {
    let now = Instant::from_millis(1_797_514_260_000);
    for (at, offset, expected) in [
        (now, 0, "today at 13:31 UTC"),
        (now + Duration::from_hours(9), 60, "today at 23:31"),
        (now + Duration::from_hours(10), 60, "tomorrow at 00:31"),
        (now - Duration::from_hours(8), -360, "yesterday at 23:31"),
        (now + Duration::from_hours(168), 330, "Thu, 24 Dec at 19:01"),
        (now + Duration::from_hours(480), 0, "6 Jan 2027 at 13:31 UTC"),
    ] {
        assert_eq!(day_and_hour(at, now, offset), expected);
    }
}
