//! A point in time. A length of time is a [`Duration`].

use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::time::{Duration, SystemTime};

use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A point in time from 1970 on, to the millisecond. Like cdkd, Ebb stores it as the milliseconds since then.
///
/// Its arithmetic stops at both ends, where that of a [`Timestamp`] panics: anyone can write any number into a lock or a state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema), schemars(inline, with = "u64"))]
pub struct Instant(Timestamp);

impl Instant {
    /// The start of 1970. A stored form has it for a time that is unknown, or that has not come yet.
    pub const EPOCH: Instant = Instant(Timestamp::UNIX_EPOCH);
    /// Stands for every time after the year 9999, too.
    pub const MAX: Instant = Instant::from_millis(u64::MAX);

    pub const fn from_millis(millis: u64) -> Instant {
        const LAST: u64 = 253_402_207_200_999;
        let millis = if millis < LAST { millis } else { LAST };
        Instant(Timestamp::constant((millis / 1000) as i64, (millis % 1000) as i32 * 1_000_000))
    }

    pub const fn from_secs(seconds: u64) -> Instant {
        Instant::from_millis(seconds.saturating_mul(1000))
    }

    /// Rounds to the nearest millisecond, or returns `None` if that is out of range. Step Functions sends seconds as a
    /// floating-point number, which may be slightly too low, and a run's ID depends on the exact start.
    pub fn nearest_to_nanos(nanos: i128) -> Option<Instant> {
        u64::try_from((nanos + 500_000).div_euclid(1_000_000)).ok().map(Instant::from_millis)
    }

    /// Returns `None` before 1970.
    pub fn from_timestamp(timestamp: Timestamp) -> Option<Instant> {
        timestamp.as_millisecond().try_into().ok().map(Instant::from_millis)
    }

    /// Returns the start of 1970 for a clock that is set before that.
    pub fn from_system_time(time: SystemTime) -> Instant {
        Instant::EPOCH + time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
    }

    /// Reads a number of milliseconds in one of cdkd's files. Returns `None` for any other value.
    pub fn from_json(value: &serde_json::Value) -> Option<Instant> {
        value.as_u64().map(Instant::from_millis)
    }

    pub fn as_millis(self) -> u64 {
        self.0.as_millisecond().unsigned_abs()
    }

    pub fn as_secs(self) -> u64 {
        self.0.as_second().unsigned_abs()
    }

    pub fn timestamp(self) -> Timestamp {
        self.0
    }

    /// Returns the start of the day, the minute or other `unit` in which it lies, in UTC.
    #[must_use]
    pub fn start_of(self, unit: Duration) -> Instant {
        self - Duration::from_millis(self.as_millis() % super::millis(unit).max(1))
    }

    /// Says whether it is another time than [`Instant::EPOCH`].
    pub fn is_set(self) -> bool {
        self != Instant::EPOCH
    }

    pub fn abs_diff(self, other: Instant) -> Duration {
        self.0.duration_since(other.0).unsigned_abs()
    }
}

impl Serialize for Instant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(self.as_millis())
    }
}

impl<'de> Deserialize<'de> for Instant {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Instant, D::Error> {
        u64::deserialize(deserializer).map(Instant::from_millis)
    }
}

impl Add<Duration> for Instant {
    type Output = Instant;

    fn add(self, length: Duration) -> Instant {
        Instant::from_millis(self.as_millis().saturating_add(super::millis(length)))
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, length: Duration) {
        *self = *self + length;
    }
}

impl Sub<Duration> for Instant {
    type Output = Instant;

    fn sub(self, length: Duration) -> Instant {
        Instant::from_millis(self.as_millis().saturating_sub(super::millis(length)))
    }
}

impl SubAssign<Duration> for Instant {
    fn sub_assign(&mut self, length: Duration) {
        *self = *self - length;
    }
}

/// Two clocks can disagree, so the time since a later instant is zero.
impl Sub for Instant {
    type Output = Duration;

    fn sub(self, earlier: Instant) -> Duration {
        Duration::from_millis(self.as_millis().saturating_sub(earlier.as_millis()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_stored_as_milliseconds() {
        let at: Instant = serde_json::from_str("1770000000123").unwrap();
        assert_eq!(at.timestamp().to_string(), "2026-02-02T02:40:00.123Z");
        assert_eq!(serde_json::to_string(&at).unwrap(), "1770000000123");
    }

    #[test]
    fn no_number_makes_its_arithmetic_panic() {
        let last: Instant = serde_json::from_str(&u64::MAX.to_string()).unwrap();
        assert_eq!((last, last + Duration::MAX), (Instant::MAX, Instant::MAX));
        assert_eq!((last - Duration::MAX, Instant::EPOCH - last), (Instant::EPOCH, Duration::ZERO));
    }
}
