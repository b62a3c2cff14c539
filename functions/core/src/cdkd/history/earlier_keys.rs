//! The keys that recorded data has had before. A new default key of a bucket encrypts only its new objects:
//! <https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-encryption.html>. The old events of a log group and the old backups
//! of a table need their old keys, too.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Name;
use super::of_records::keys_of;
use crate::Row;

/// The IDs and aliases of keys, by the type and the ID of the data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct EarlierKeys(BTreeMap<String, BTreeSet<String>>);

impl EarlierKeys {
    pub(super) fn add(&mut self, data: &Row, keys: impl IntoIterator<Item = String>) {
        if let Some(name) = name_of(data) {
            self.0.entry(name).or_default().extend(keys);
        }
    }

    /// Without the keys that today's records name, and without the data that has no such record.
    pub(super) fn besides(&self, recorded: &[Row]) -> EarlierKeys {
        let mut earlier = EarlierKeys::default();
        for data in recorded {
            let named = keys_of(data, &BTreeMap::new());
            earlier.add(data, self.of(data).filter(|key| !named.contains(*key)).map(str::to_owned));
        }
        earlier.0.retain(|_, keys| !keys.is_empty());
        earlier
    }

    pub(crate) fn of<'a>(&'a self, data: &Row) -> impl Iterator<Item = &'a str> + use<'a> {
        let keys = if self.0.is_empty() { None } else { name_of(data).and_then(|name| self.0.get(&name)) };
        keys.into_iter().flatten().map(String::as_str)
    }
}

fn name_of(data: &Row) -> Option<String> {
    let Name(resource_type, id) = Name::of(data)?;
    Some(format!("{resource_type} {id}"))
}
