//! One level of a JSON object: its names, and each value as text.

use std::borrow::Cow;
use std::fmt;

use indexmap::IndexMap;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

/// The members of an object in order. If a name occurs twice, the last value counts, as in JavaScript.
pub(crate) struct Members<'a> {
    pub entries: IndexMap<String, &'a RawValue>,
    /// The first name that occurs twice.
    pub duplicate: Option<String>,
}

/// The members as a list, with duplicates. For the few fields of a resource, a list is faster than a map.
pub(crate) struct Pairs<'a>(pub(crate) Vec<(Cow<'a, str>, &'a RawValue)>);

impl<'a> Members<'a> {
    /// Reads one level of an object's text. The error may quote the text: never show it.
    pub(crate) fn parse(json: &'a str) -> Result<Self, serde_json::Error> {
        let Pairs(pairs) = serde_json::from_str(json)?;
        let mut members = Members { entries: IndexMap::with_capacity(pairs.len()), duplicate: None };
        for (name, value) in pairs {
            if members.entries.insert(name.as_ref().to_owned(), value).is_some() {
                members.duplicate.get_or_insert_with(|| name.into_owned());
            }
        }
        Ok(members)
    }

    pub(crate) fn get(&self, name: &str) -> Option<&'a RawValue> {
        self.entries.get(name).copied()
    }

    /// Returns the value of a member, or `None` if it is missing or no string.
    pub(crate) fn string(&self, name: &str) -> Option<String> {
        self.get(name).and_then(|raw| serde_json::from_str(raw.get()).ok())
    }

    pub(crate) fn to_owned(&self) -> IndexMap<String, Box<RawValue>> {
        self.entries.iter().map(|(name, raw)| (name.clone(), (*raw).to_owned())).collect()
    }
}

impl<'de: 'a, 'a> Deserialize<'de> for Pairs<'a> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(serde::Deserialize)]
        struct Name<'a>(#[serde(borrow)] Cow<'a, str>);
        struct InOrder;
        impl<'de> Visitor<'de> for InOrder {
            type Value = Pairs<'de>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut pairs = Vec::with_capacity(8);
                while let Some((Name(name), value)) = map.next_entry()? {
                    pairs.push((name, value));
                }
                Ok(Pairs(pairs))
            }
        }
        deserializer.deserialize_map(InOrder)
    }
}
