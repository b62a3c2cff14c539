//! The age and the tags of a stack before a teardown began. A teardown stamps `lastModified` and deletes the resources that
//! have the tags, so what it leaves would look young and untagged. It therefore writes both into the S3 metadata of each state that
//! it trims. cdkd writes no metadata, so the next deployment removes them.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde::{Deserialize, Serialize};

use super::due::{StackTags, Verdict};
use super::tag_values::{TagValues, ValueHash};
use crate::{Millis, StateDoc, StateSummary};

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
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Deployment {
    /// The newest `lastModified` that cdkd wrote.
    pub at: Millis,
    /// When the stack is due, for each tag that a sweep could name. A teardown does not know which one the next sweep names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub due: BTreeMap<String, Millis>,
    /// Its lifetime in seconds, for each tag that gives it one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub lifetimes: BTreeMap<String, u64>,
    /// A hash of the value, for each tag that the whole stack has.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hashes: BTreeMap<String, ValueHash>,
}

impl Deployment {
    /// From the states of a stack, each with what an earlier teardown left in its metadata. `None` if no state has a time.
    pub fn of<'a>(states: impl Iterator<Item = (&'a StateDoc, Option<&'a Deployment>)>) -> Option<Deployment> {
        let summary = |(doc, earlier): (_, Option<&Deployment>)| StateSummary {
            before_teardown: earlier.cloned(),
            ..StateSummary::of_tags(doc)
        };
        let states: Vec<StateSummary> = states.map(summary).collect();
        let at = states.iter().filter_map(StateSummary::deployed_at).max()?;
        let remembered = states.iter().flat_map(|state| &state.before_teardown);
        let remembered =
            remembered.flat_map(|earlier| [&earlier.due, &earlier.lifetimes, &earlier.hashes]).flat_map(BTreeMap::keys);
        let keys: BTreeSet<&String> = states.iter().flat_map(|state| state.tags.keys()).chain(remembered).collect();
        let tags = states.iter().map(|state| StackTags::of(state, "")).fold(StackTags::default(), StackTags::and);
        let mut deployment = Deployment { at, ..Deployment::default() };
        for key in keys {
            let tag = tags.get(key);
            if let Verdict::Is(due) = tag.date(key, Some(at)) {
                deployment.due.insert(key.clone(), due);
            }
            if let Verdict::Is(seconds) = tag.lifetime(key, Some(at)) {
                deployment.lifetimes.insert(key.clone(), seconds);
            }
            if let (Some(hash), None) = (tag.hash(Some(at)), tag.partly(key)) {
                deployment.hashes.insert(key.clone(), hash);
            }
        }
        Some(deployment)
    }

    pub(super) fn values_of(&self, tag: &str) -> TagValues {
        let [date, lifetime, hash] = [&self.due, &self.lifetimes, &self.hashes].map(|tags| tags.get(tag).copied());
        TagValues { date, lifetime, hash, ..TagValues::default() }
    }

    /// `None` for a state that no teardown has trimmed. Without a `lastModified`, the date that S3 gave cdkd's write counts.
    pub fn from_metadata(metadata: &BTreeMap<String, String>) -> Option<Deployment> {
        let at = [LAST_MODIFIED, DEPLOYED_AT].into_iter().find_map(|name| metadata.get(name)?.parse().ok())?;
        let entry = |entry: &str| {
            let (tag, number) = entry.split_once('=')?;
            Some((percent_decode_str(tag).decode_utf8().ok()?.into_owned(), number.parse().ok()?))
        };
        let tags = |name| metadata.get(name).into_iter().flat_map(|tags| tags.split('&')).filter_map(entry).collect();
        Some(Deployment { at, due: tags(DUE), lifetimes: tags(LIFETIMES), hashes: tags(HASHES) })
    }

    /// Leaves out the tags that do not fit. For these, only the resources that are left count.
    pub fn metadata(&self) -> BTreeMap<String, String> {
        let mut metadata = BTreeMap::from([(LAST_MODIFIED.to_owned(), self.at.to_string())]);
        let mut room = MAX_TAGS;
        for (name, tags) in [(DUE, &self.due), (LIFETIMES, &self.lifetimes), (HASHES, &self.hashes)] {
            let mut entries: Vec<String> =
                tags.iter().map(|(tag, number)| format!("{}={number}", utf8_percent_encode(tag, NON_ALPHANUMERIC))).collect();
            entries.sort_by_key(String::len);
            entries.retain(|entry| room.checked_sub(entry.len() + 1).inspect(|rest| room = *rest).is_some());
            metadata.extend((!entries.is_empty()).then(|| (name.to_owned(), entries.join("&"))));
        }
        metadata
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::sweep::tag_values::{NO_SINGLE_VALUE, hash};
    use crate::sweep::testing::{NOW, Stack, stack};

    const HOUR: Millis = 3_600_000;
    /// The end of 2020-01-01.
    const DUE_2020: Millis = 1_577_923_200_000;

    fn of(states: &[(Stack, Option<Deployment>)]) -> Deployment {
        let docs: Vec<StateDoc> = states.iter().map(|(stack, _)| stack.doc()).collect();
        Deployment::of(docs.iter().zip(states.iter().map(|(_, earlier)| earlier.as_ref()))).unwrap()
    }

    #[test]
    fn it_has_the_newest_time_and_the_tags_that_date_the_whole_stack() {
        let root = stack("Web").written(100).tagged(json!({"after": "2019-01-01", "only-here": "2020-01-01", "team": "a"}));
        let nested = stack("Web~Api").written(90).tagged(json!({"after": "2020-01-01", "team": "a"}));
        let hashes = [("after".to_owned(), NO_SINGLE_VALUE), ("team".to_owned(), hash("team", "a"))].into();
        let expected =
            Deployment { at: NOW - 90 * HOUR, due: [("after".to_owned(), DUE_2020)].into(), hashes, ..Deployment::default() };
        assert_eq!(of(&[(root, None), (nested, None)]), expected);
    }

    #[test]
    fn a_second_teardown_passes_it_on() {
        let earlier = of(&[(stack("Web").tagged(json!({"after": "2020-01-01", "ttl": "1h"})), None)]);
        assert_eq!((earlier.due["after"], earlier.lifetimes["ttl"], earlier.hashes.len()), (DUE_2020, 3_600, 2));
        assert_eq!(of(&[(stack("Web").written(0), Some(earlier.clone()))]), earlier);
    }

    #[test]
    fn the_metadata_is_ascii_fits_and_reads_back() {
        let tags: BTreeMap<_, _> = [("a=b&c ü".to_owned(), 1), ("teardown-after".to_owned(), 2)].into();
        let mut deployment = Deployment { at: 7, due: tags.clone(), lifetimes: tags.clone(), hashes: tags };
        assert!(deployment.metadata().values().all(|value| value.is_ascii()));
        assert_eq!(Deployment::from_metadata(&deployment.metadata()).as_ref(), Some(&deployment));

        deployment.due.extend((0..50).map(|n| (format!("{n}{}", "ü".repeat(100)), DUE_2020)));
        deployment.hashes.extend((0..500).map(|n| (n.to_string(), DUE_2020)));
        let metadata = deployment.metadata();
        assert!(metadata.iter().map(|(name, value)| name.len() + value.len()).sum::<usize>() < 1_900);
        assert_eq!(Deployment::from_metadata(&metadata).unwrap().due["teardown-after"], 2);
    }

    #[test]
    fn the_date_of_s3_stands_in_for_a_missing_time() {
        let metadata = BTreeMap::from([(DEPLOYED_AT.to_owned(), "5".to_owned())]);
        assert_eq!(Deployment::from_metadata(&metadata), Some(Deployment { at: 5, ..Deployment::default() }));
        assert_eq!(Deployment::from_metadata(&BTreeMap::new()), None);
    }
}
