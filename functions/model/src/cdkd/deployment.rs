//! The age and the tags of a stack before a teardown began. A teardown stamps `lastModified` and deletes the resources that
//! have the tags, so what it leaves would look young and untagged. It therefore writes both into the S3 metadata of each state that
//! it trims. cdkd writes no metadata, so the next deployment removes them.

use std::collections::BTreeMap;

use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde::{Deserialize, Serialize};

use super::tag_values::{TagValues, ValueHash};
use crate::Instant;

/// In the metadata: when cdkd wrote this state by the clock of S3, because S3's own date is that of the trim.
pub const DEPLOYED_AT: &str = "ebb-deployed-at";
/// In the metadata: [`Deployment::at`].
const LAST_MODIFIED: &str = "ebb-last-modified";
/// In the metadata: [`Deployment::due`], in the form of a URL's query.
const DUE: &str = "ebb-due";
/// In the metadata: [`Deployment::lifetimes`] and [`Deployment::hashes`], in the same form.
const LIFETIMES: &str = "ebb-lifetimes";
const HASHES: &str = "ebb-tags";
/// For these three together. S3 takes 2 KB of metadata in all.
const MAX_TAGS: usize = 1_536;

/// The last deployment of a stack with its nested stacks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Deployment {
    /// The newest `lastModified` that cdkd wrote.
    pub at: Instant,
    /// When the stack is due, for each tag that a sweep could name. A teardown does not know which one the next sweep names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub due: BTreeMap<String, Instant>,
    /// Its lifetime in seconds, for each tag that gives it one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub lifetimes: BTreeMap<String, u64>,
    /// A hash of the value, for each tag that the whole stack has.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hashes: BTreeMap<String, ValueHash>,
}

impl Deployment {
    /// Returns the date, the lifetime and the hash that the deployment had in this tag, as far as they are stored.
    pub fn values_of(&self, tag: &str) -> TagValues {
        let [lifetime, hash] = [&self.lifetimes, &self.hashes].map(|tags| tags.get(tag).copied());
        TagValues { date: self.due.get(tag).copied(), lifetime, hash, ..TagValues::default() }
    }

    /// Reads the deployment from the S3 metadata of a state, or returns `None` for a state that no teardown has trimmed.
    /// Without a `lastModified`, the date that S3 gave cdkd's write counts.
    pub fn from_metadata(metadata: &BTreeMap<String, String>) -> Option<Deployment> {
        let at = [LAST_MODIFIED, DEPLOYED_AT]
            .into_iter()
            .find_map(|name| metadata.get(name)?.parse().ok())
            .map(Instant::from_millis)?;
        let entry = |entry: &str| {
            let (tag, number) = entry.split_once('=')?;
            Some((percent_decode_str(tag).decode_utf8().ok()?.into_owned(), number.parse().ok()?))
        };
        let tags = |name| metadata.get(name).into_iter().flat_map(|tags| tags.split('&')).filter_map(entry);
        let due = tags(DUE).map(|(tag, millis)| (tag, Instant::from_millis(millis))).collect();
        Some(Deployment { at, due, lifetimes: tags(LIFETIMES).collect(), hashes: tags(HASHES).collect() })
    }

    /// Returns the S3 metadata that stores this deployment, without the tags that do not fit.
    /// For these, only the resources that are left count.
    pub fn metadata(&self) -> BTreeMap<String, String> {
        let mut metadata = BTreeMap::from([(LAST_MODIFIED.to_owned(), self.at.as_millis().to_string())]);
        let mut room = MAX_TAGS;
        let due = self.due.iter().map(|(tag, at)| (tag.clone(), at.as_millis())).collect();
        for (name, tags) in [(DUE, &due), (LIFETIMES, &self.lifetimes), (HASHES, &self.hashes)] {
            let mut entries: Vec<String> =
                tags.iter().map(|(tag, number)| format!("{}={number}", utf8_percent_encode(tag, NON_ALPHANUMERIC))).collect();
            entries.sort_by_key(String::len);
            entries.retain(|entry| room.checked_sub(entry.len() + 1).inspect(|rest| room = *rest).is_some());
            metadata.extend((!entries.is_empty()).then(|| (name.to_owned(), entries.join("&"))));
        }
        metadata
    }
}
