//! What a stack says with a tag that a sweep names: a due date, a lifetime or a value. All resources that need the tag must have
//! it, because the tag of one resource says nothing about the others.
//!
//! For example, a queue has `teardown-after=2026-11-30`, and the table in the same stack has no such tag. The stack is then only
//! partly tagged, and a sweep does not delete it.

use std::collections::BTreeMap;
use std::fmt::{Debug, Display};

use ebb_model::cdkd::deployment::Deployment;
use ebb_model::cdkd::tag_values::{TagValues, ValueHash};
use ebb_model::{Instant, StateDoc, text};

use super::excluded::Problem;
use crate::StateSummary;
use crate::neighbours::state_summary::MAX_NAMED;
use crate::stored::summary::TagSummary;

/// The tags of the states of a stack.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StackTags(Vec<StateTags>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct StateTags {
    /// Stands before the logical IDs of the state's resources.
    prefix: String,
    tagged: usize,
    first_tagged: Vec<String>,
    tags: BTreeMap<String, TagSummary>,
    before_teardown: Option<Deployment>,
}

/// What one or more states of a stack say about a tag.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Due {
    values: TagValues,
    /// A key that differs from the tag's only in case, or in spaces around it.
    similar_key: Option<String>,
    /// How many resources need the tag and do not have it, and the first of them.
    lacking: usize,
    lacking_names: Vec<String>,
    remembered: Option<Remembered>,
}

/// The values from before a teardown in part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Remembered {
    deployed_at: Instant,
    values: TagValues,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TagReading<T> {
    /// No resource has the tag.
    Untagged,
    /// The date, the lifetime or the hash of the whole stack.
    Is(T),
    /// Someone has tried to tag it.
    Unknown(Unknown),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unknown {
    pub problem: Problem,
    /// Why the tag cannot be read, for machines.
    pub cause: Option<String>,
    pub reason: String,
}

impl StackTags {
    /// Returns the tags of one state. `prefix` stands before the logical IDs of the state's resources.
    pub(crate) fn from_summary(state: &StateSummary, prefix: &str) -> StackTags {
        StackTags(vec![StateTags {
            prefix: prefix.to_owned(),
            tagged: state.tagged,
            first_tagged: state.first_tagged.clone(),
            tags: state.tags.clone(),
            before_teardown: state.before_teardown.clone(),
        }])
    }

    /// The tags of what failed deployments have left.
    pub(super) fn from_remnants(docs: &[StateDoc]) -> StackTags {
        let mut summary = StateSummary::default();
        for row in docs.iter().flat_map(StateDoc::rows).filter(|row| row.remnant.is_some()) {
            for (key, value) in row.tags() {
                let tag = summary.tags.entry(key.to_owned()).or_default();
                tag.values = tag.values.and(TagValues::from_tag(key, value));
            }
        }
        StackTags::from_summary(&summary, "")
    }

    /// Says whether only remnants have one of the tags. A summary has the key of a remnant's tag, but not its value.
    pub(super) fn has_one_of_remnants_only(&self) -> bool {
        self.0.iter().flat_map(|state| state.tags.values()).any(|tag| tag.values == TagValues::default())
    }

    pub(crate) fn and(mut self, other: StackTags) -> StackTags {
        self.0.extend(other.0);
        self
    }

    /// Returns what all states of the stack together say about the tag with exactly this key.
    pub(crate) fn get(&self, tag: &str) -> Due {
        self.0.iter().map(|state| Due::from_tags(state, tag)).fold(Due::default(), Due::and)
    }

    /// Like [`Self::get`], as if all resources had the tag that one of them has, in any letter case.
    pub(super) fn get_from_any_resource(&self, tag: &str) -> Due {
        let mut due = self.get(tag);
        if let Some(key) = due.similar_key.clone() {
            due = due.and(self.get(&key));
        }
        Due { similar_key: None, lacking: 0, ..due }
    }
}

impl Due {
    fn from_tags(state: &StateTags, tag: &str) -> Due {
        let none = TagSummary { lacking: state.first_tagged.clone(), ..TagSummary::default() };
        let found = state.tags.get(tag).unwrap_or(&none);
        let before = state.before_teardown.as_ref();
        Due {
            values: found.values,
            similar_key: state.tags.keys().find(|key| *key != tag && key.trim().eq_ignore_ascii_case(tag)).cloned(),
            lacking: state.tagged.saturating_sub(found.resources),
            lacking_names: found.lacking.iter().map(|id| format!("{}{id}", state.prefix)).collect(),
            remembered: before.map(|before| Remembered { deployed_at: before.at, values: before.values_of(tag) }),
        }
    }

    /// Joins what two states say about a tag. Of the values from before a teardown, those of the later deployment count.
    pub(crate) fn and(self, other: Due) -> Due {
        let newer = |one: Remembered, other: Remembered| match one.deployed_at.cmp(&other.deployed_at) {
            std::cmp::Ordering::Less => other,
            std::cmp::Ordering::Equal => Remembered { values: one.values.and(other.values), ..one },
            std::cmp::Ordering::Greater => one,
        };
        Due {
            values: self.values.and(other.values),
            similar_key: self.similar_key.or(other.similar_key),
            lacking: self.lacking + other.lacking,
            lacking_names: self.lacking_names.into_iter().chain(other.lacking_names).take(MAX_NAMED).collect(),
            remembered: self.remembered.into_iter().chain(other.remembered).reduce(newer),
        }
    }

    /// When the stack is due. `deployed_at` is the time of its last deployment.
    pub(crate) fn date(&self, tag: &str, deployed_at: Option<Instant>) -> TagReading<Instant> {
        let values = self.values(deployed_at);
        match values.no_date {
            Some(cause) => unreadable(Problem::UnreadableDate, tag, cause),
            None => self.verdict(tag, values.date, Problem::UnreadableDate),
        }
    }

    /// How many seconds the stack lives after its last deployment.
    pub(crate) fn lifetime(&self, tag: &str, deployed_at: Option<Instant>) -> TagReading<u64> {
        let values = self.values(deployed_at);
        match values.no_lifetime {
            Some(cause) => unreadable(Problem::UnreadableLifetime, tag, cause),
            None => self.verdict(tag, values.lifetime, Problem::UnreadableLifetime),
        }
    }

    /// The hash of the value of those resources that have the tag.
    pub(crate) fn hash(&self, deployed_at: Option<Instant>) -> Option<ValueHash> {
        self.values(deployed_at).hash
    }

    /// Whether no resource has the tag, and no teardown remembers it.
    pub(super) fn is_missing(&self, deployed_at: Option<Instant>) -> bool {
        self.values(deployed_at) == TagValues::default()
    }

    /// Returns why the tag does not count for the whole stack, or `None` if no resource that needs it lacks it.
    pub(crate) fn partly(&self, tag: &str) -> Option<Unknown> {
        (self.lacking > 0).then(|| Unknown { problem: Problem::PartlyTagged, cause: None, reason: self.lacks(tag) })
    }

    /// Returns the reason for a stack that has a similar key, which differs in case or in spaces. Returns `None` if it has none.
    pub(crate) fn other_key(&self, tag: &str) -> Option<String> {
        let key = self.similar_key.as_ref()?;
        Some(format!(r#"the key of its tag is "{}", but the sweep reads "{tag}""#, text::brief(key, 128)))
    }

    /// Returns the tag's values, with those from before a teardown in part unless the stack was deployed since.
    fn values(&self, deployed_at: Option<Instant>) -> TagValues {
        // A deployment need not write every state of a stack, so old values can outlive it in a nested one.
        let remembered = self.remembered.filter(|remembered| Some(remembered.deployed_at) >= deployed_at);
        remembered.map_or(self.values, |remembered| self.values.and(remembered.values))
    }

    /// Returns `value` as the reading of the whole stack, or `Unknown` if some resources lack the tag or only a similar key
    /// exists.
    fn verdict<T>(&self, tag: &str, value: Option<T>, problem: Problem) -> TagReading<T> {
        match (value, self.other_key(tag)) {
            (Some(value), _) => self.partly(tag).map_or(TagReading::Is(value), TagReading::Unknown),
            (None, Some(reason)) => TagReading::Unknown(Unknown { problem, cause: Some("OtherKey".to_owned()), reason }),
            (None, None) => TagReading::Untagged,
        }
    }

    /// Returns the reason that counts the resources without `tag` and names the first ones.
    fn lacks(&self, tag: &str) -> String {
        let how_many = match self.lacking {
            1 => format!("a resource with tags or data does not have the tag {tag}"),
            n => format!("{n} resources with tags or data do not have the tag {tag}"),
        };
        match (self.lacking_names.join(", "), self.lacking.saturating_sub(self.lacking_names.len())) {
            (names, _) if names.is_empty() => how_many,
            (names, 0) => format!("{how_many}: {names}"),
            (names, more) => format!("{how_many}: {names} and {more} more"),
        }
    }
}

fn unreadable<T>(problem: Problem, tag: &str, cause: impl Debug + Display) -> TagReading<T> {
    TagReading::Unknown(Unknown { problem, cause: Some(format!("{cause:?}")), reason: format!("the tag {tag} {cause}") })
}
