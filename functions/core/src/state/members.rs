//! One level of a JSON object: its names, and each value as text.

use std::borrow::Cow;
use std::fmt;

use indexmap::IndexMap;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

/// The members of an object in order. If a name occurs twice, the last value counts, as in JavaScript.
pub struct Members<'a> {
    pub entries: IndexMap<String, &'a RawValue>,
    /// The first name that occurs twice.
    pub duplicate: Option<String>,
}

/// The name of a member. It is copied only when it is written with escapes.
#[derive(PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
pub(super) struct Name<'a>(#[serde(borrow)] pub(super) Cow<'a, str>);

impl<'a> Members<'a> {
    /// Reads one level of an object's text. The error may quote the text: never show it.
    pub fn parse(json: &'a str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(json)
    }

    pub fn get(&self, name: &str) -> Option<&'a RawValue> {
        self.entries.get(name).copied()
    }

    pub fn string(&self, name: &str) -> Option<String> {
        self.get(name).and_then(|raw| serde_json::from_str(raw.get()).ok())
    }

    pub(super) fn to_owned(&self) -> IndexMap<String, Box<RawValue>> {
        self.entries.iter().map(|(name, raw)| (name.clone(), (*raw).to_owned())).collect()
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Members<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct InOrder;
        impl<'de> Visitor<'de> for InOrder {
            type Value = Members<'de>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut members = Members { entries: IndexMap::new(), duplicate: None };
                while let Some((name, value)) = map.next_entry::<String, &'de RawValue>()? {
                    if members.entries.contains_key(&name) {
                        members.duplicate.get_or_insert_with(|| name.clone());
                    }
                    members.entries.insert(name, value);
                }
                Ok(members)
            }
        }
        deserializer.deserialize_map(InOrder)
    }
}
