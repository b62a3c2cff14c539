//! The option `onlyLeftovers`.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use crate::time::date;
use crate::{Instant, text};

const RULE: &str = "must be true, or a time with its zone such as 2026-11-30T18:00:00Z";

/// Which entries of the stack's list a teardown takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnlyLeftovers {
    All,
    /// Those that were left before this time.
    Before(Instant),
}

impl OnlyLeftovers {
    /// Says whether the teardown takes a leftover that was left at this time.
    pub fn takes(self, left_at: Instant) -> bool {
        match self {
            OnlyLeftovers::All => true,
            OnlyLeftovers::Before(time) => left_at < time,
        }
    }
}

impl Serialize for OnlyLeftovers {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            OnlyLeftovers::All => serializer.serialize_bool(true),
            OnlyLeftovers::Before(time) => serializer.serialize_str(&text::iso(*time)),
        }
    }
}

/// Reads `onlyLeftovers`: a boolean, or a time with its zone.
/// `false` is the default, as for the other options. `null` is refused: a missing variable must not tear the stack itself down.
pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<OnlyLeftovers>, D::Error> {
    match Value::deserialize(deserializer).map_err(|_| D::Error::custom(RULE))? {
        Value::Bool(is_set) => Ok(is_set.then_some(OnlyLeftovers::All)),
        // A day alone could mean its beginning or its end.
        Value::String(time) if time.contains(['T', 't']) => {
            date::end_of(&time).map(|time| Some(OnlyLeftovers::Before(time))).map_err(|_| D::Error::custom(RULE))
        }
        _ => Err(D::Error::custom(RULE)),
    }
}

#[cfg(feature = "testing")]
impl schemars::JsonSchema for OnlyLeftovers {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "OnlyLeftovers".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({"type": ["boolean", "string"]})
    }
}
