//! The keys that recorded data has had before. A new default key of a bucket encrypts only its new objects:
//! <https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucket-encryption.html>. The old events of a log group and the old backups
//! of a table need their old keys, too. The keys with which others [write into a bucket](super::written_keys) count in the same way.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Name;
use super::from_records::keys_of;
use super::written_keys::BUCKET;
use crate::Row;
use crate::cdkd::kms::alias_and_key;

/// The IDs of the keys that each alias has meant, in a stack or any of its nested stacks. The record of a bucket does not change
/// when its alias gets a new key.
#[derive(Default)]
pub(super) struct Aliases(BTreeMap<String, BTreeSet<String>>);

/// Says that an alias means a key, or has meant it.
pub struct AliasTarget {
    pub alias: String,
    /// The ID of the key.
    pub key: String,
    /// Whether a state of today still says so.
    pub is_present: bool,
}

impl Aliases {
    /// Notes the key that the row's alias points to. It ignores a row that is no KMS alias.
    pub(super) fn add(&mut self, row: &Row) {
        if let Some((alias, key)) = alias_and_key(row) {
            self.0.entry(alias.to_owned()).or_default().insert(key.to_owned());
        }
    }

    /// Notes the aliases that the data of a state has `named`, and that its `rows` lack. Such an alias can have moved to another
    /// stack, and so stands for a key that only its name tells.
    pub(super) fn add_foreign(&mut self, named: BTreeSet<String>, rows: &[Row]) {
        let own: BTreeSet<&str> = rows.iter().filter_map(alias_and_key).map(|(alias, _)| alias).collect();
        for name in named.into_iter().filter(|name| name.starts_with("alias/") && !own.contains(name.as_str())) {
            self.0.entry(name.clone()).or_default().insert(name);
        }
    }

    /// Returns each alias with each key that it has meant, and says whether it still does so `today`.
    pub(super) fn targets(&self, today: &Aliases) -> Vec<AliasTarget> {
        let mut targets = Vec::new();
        for (alias, keys) in &self.0 {
            for key in keys.iter().filter(|key| *key != alias) {
                let is_present = today.0.get(alias).is_some_and(|keys| keys.contains(key));
                targets.push(AliasTarget { alias: alias.clone(), key: key.clone(), is_present });
            }
        }
        targets
    }

    /// The `names` with the keys in place of each known alias.
    pub(super) fn resolve(&self, names: &BTreeSet<String>) -> BTreeSet<String> {
        let mut keys = BTreeSet::new();
        for name in names {
            if let Some(meant) = self.0.get(name) {
                keys.extend(meant.iter().cloned());
            } else {
                keys.insert(name.clone());
            }
        }
        keys
    }
}

/// The IDs and aliases of keys, by the type and the ID of the data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct EarlierKeys(BTreeMap<String, BTreeSet<String>>);

impl EarlierKeys {
    /// Notes keys for this data. It ignores a row without a usable physical ID.
    pub fn add(&mut self, data: &Row, keys: impl IntoIterator<Item = String>) {
        if let Some(name) = name_of(data) {
            self.0.entry(name).or_default().extend(keys);
        }
    }

    /// Returns the keys that the `recorded` data has had, without those that today's records show.
    /// It leaves out other data, and resolves aliases: `today` has their present keys, and `ever` all keys that they have meant.
    pub(super) fn without_recorded(&self, recorded: &[Row], today: &Aliases, ever: &Aliases) -> EarlierKeys {
        let mut earlier = EarlierKeys::default();
        for data in recorded {
            let mut named = keys_of(data);
            let shown = &named | &today.resolve(&named);
            named.extend(self.keys_for(data).map(str::to_owned));
            // What is stored has the key itself, so an earlier alias need not stay.
            earlier.add(data, &ever.resolve(&named) - &shown);
        }
        earlier.0.retain(|_, keys| !keys.is_empty());
        earlier
    }

    /// The keys of each bucket, by its name.
    pub(super) fn by_bucket(&self, aliases: &Aliases) -> BTreeMap<String, BTreeSet<String>> {
        let mut buckets = BTreeMap::new();
        for (name, keys) in self.0.iter().filter(|(_, keys)| !keys.is_empty()) {
            if let Some((BUCKET, bucket)) = name.split_once(' ') {
                buckets.insert(bucket.to_owned(), aliases.resolve(keys));
            }
        }
        buckets
    }

    /// Returns the IDs and aliases of the keys that are noted for this data.
    pub fn keys_for<'a>(&'a self, data: &Row) -> impl Iterator<Item = &'a str> + use<'a> {
        let keys = if self.0.is_empty() { None } else { name_of(data).and_then(|name| self.0.get(&name)) };
        keys.into_iter().flatten().map(String::as_str)
    }
}

/// Returns the type and the ID under which the keys of this data are stored, or `None` without a usable physical ID.
fn name_of(data: &Row) -> Option<String> {
    let Name(resource_type, id) = Name::from_row(data)?;
    Some(format!("{resource_type} {id}"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::cdkd::state::bare_row;

    #[test]
    fn the_name_of_an_alias_counts_only_if_data_has_had_it_from_another_stack() {
        let key = "9ec22e66-ff96-44f7-a257-ea62b852f06d";
        let mut alias = bare_row("Alias", "AWS::KMS::Alias", "alias/files");
        alias.properties.insert("TargetKeyId".into(), json!(key));
        let mut logs = bare_row("Logs", "AWS::Logs::LogGroup", "logs");
        logs.properties.insert("KmsKeyId".into(), json!("alias/files"));
        let named = keys_of(&logs);
        let mut aliases = Aliases::default();
        aliases.add(&alias);
        aliases.add_foreign(named.clone(), &[alias]);
        assert_eq!(Vec::from_iter(aliases.resolve(&named)), [key]);
        aliases.add_foreign(named.clone(), &[]);
        assert_eq!(Vec::from_iter(aliases.resolve(&named)), [key, "alias/files"]);
    }
}
