//! The clock, and times as people write and read them.

pub mod age;
pub mod clock;
pub mod date;
pub mod duration;
mod instant;
pub mod words;

use std::time::Duration;

pub use instant::Instant;

pub const fn days(days: u64) -> Duration {
    Duration::from_secs(days.saturating_mul(86_400))
}

/// Returns the whole milliseconds of a length of time, as JSON and AWS take them.
pub fn millis(length: Duration) -> u64 {
    length.as_millis().try_into().unwrap_or(u64::MAX)
}

/// Returns how many `unit`s cover `length`, as in "2 min left" for 61 seconds.
pub fn rounded_up(length: Duration, unit: Duration) -> u64 {
    millis(length).div_ceil(millis(unit).max(1))
}

/// Stores a length of time as its milliseconds, with `#[serde(with = "in_millis")]`.
pub mod in_millis {
    use std::time::Duration;

    use serde::{Deserialize, Deserializer, Serializer};

    pub fn serialize<S: Serializer>(length: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(super::millis(*length))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
        u64::deserialize(deserializer).map(Duration::from_millis)
    }
}

/// Does what [`in_millis`] does for a length that can be missing.
pub mod optional_millis {
    use std::time::Duration;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<S: Serializer>(length: &Option<Duration>, serializer: S) -> Result<S::Ok, S::Error> {
        length.map(super::millis).serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Duration>, D::Error> {
        Ok(Option::<u64>::deserialize(deserializer)?.map(Duration::from_millis))
    }
}
