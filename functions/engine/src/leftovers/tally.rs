//! Sums up leftovers in a few words: `1 bucket, 2 tables, up to 6 log groups`.

use std::collections::BTreeMap;

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::text;
use serde::{Deserialize, Serialize};

use super::Update;
use crate::RunRecord;
use crate::stored::list::{Entry, Kind};
use crate::stored::record::Counts;

const LOGS: &str = "log group";
const OTHER: &str = "other resource";
/// Begins the key that says how many of a noun's resources the tally of another stack may count, too.
const SHARED: &str = "shared ";

/// Returns what people call a resource of this type: `table`, `DB cluster`. The text is safe to display.
pub fn noun(resource_type: &str) -> String {
    let letters: Vec<char> = resource_type.rsplit("::").next().unwrap_or_default().chars().collect();
    let mut words = String::new();
    for (n, letter) in letters.iter().enumerate() {
        if letter.is_ascii_uppercase() && letters.get(n + 1).is_some_and(char::is_ascii_lowercase) {
            words.extend([' ', letter.to_ascii_lowercase()]);
        } else {
            words.push(*letter);
        }
    }
    text::display(words.trim_start())
}

/// The sorts of leftovers, the most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sort {
    Data,
    Other,
    Logs,
}

impl Entry {
    pub fn sort(&self) -> Sort {
        if self.resource_type == LOG_GROUP {
            Sort::Logs
        } else if matches!(self.kind, Kind::FinalSnapshot | Kind::Backups) || ebb_catalog::can_hold_data(&self.resource_type) {
            Sort::Data
        } else {
            Sort::Other
        }
    }

    /// Puts the leftover's noun before `name`: `table Orders`, or `snapshot of Db`.
    pub fn with_noun(&self, name: &str) -> String {
        match self.kind {
            Kind::FinalSnapshot => format!("snapshot of {name}"),
            Kind::Backups => format!("backups of {name}"),
            Kind::LogGroup => format!("log group of {name}"),
            _ => format!("{} {name}", self.noun()),
        }
    }

    pub fn noun(&self) -> String {
        match self.kind {
            Kind::FinalSnapshot => "final snapshot".to_owned(),
            Kind::Backups => "backup".to_owned(),
            _ => noun(&self.resource_type),
        }
    }
}

/// Counts leftovers by words for people, such as `table` and `log group`. AWS may not have made each log group.
/// A key such as `shared table` says how many of the tables another stack records, too, and may count again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct Tally(BTreeMap<String, usize>);

impl Tally {
    pub fn from_entries<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> Tally {
        let mut tally = Tally::default();
        for entry in entries {
            tally.add("", entry);
        }
        tally
    }

    fn add(&mut self, lead: &str, entry: &Entry) {
        let noun = if entry.sort() == Sort::Other { OTHER.to_owned() } else { entry.noun() };
        *self.0.entry(format!("{lead}{noun}")).or_default() += 1;
    }

    /// Counts what a run adds to its list or leaves in it, without what AWS deletes by itself.
    pub fn left_by(record: &RunRecord) -> Tally {
        let listed = &record.traces.listed;
        let mut left = Update::from_record(record).left;
        for (id, entry) in &listed.entries {
            if !(record.run.dry_run || record.is_leftover_gone(id) || listed.adopted.contains(id)) {
                left.push(entry.clone());
            }
        }
        // A person dismisses such an entry after deleting its resource by hand.
        left.retain(|entry| !(entry.dismissed && entry.is_begun_create()));
        let mut tally = Tally::default();
        for entry in left.iter().filter(|entry| entry.kind != Kind::PendingDeletion) {
            let is_shared = record.resources.get(&entry.id).is_some_and(|row| row.stay.is_recorded_twice);
            tally.add("", entry);
            if is_shared {
                tally.add(SHARED, entry);
            }
        }
        tally
    }

    pub fn include(&mut self, other: &Tally) {
        for (noun, n) in &other.0 {
            *self.0.entry(noun.clone()).or_default() += n;
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Describes the entries of a list: `2 tables, 6 log groups`.
    pub fn listed(&self) -> String {
        self.in_words("")
    }

    /// Describes what exists in AWS: `2 tables, up to 6 log groups`. A table that two stacks have retained gives `up to 2 tables`.
    pub fn in_aws(&self) -> String {
        self.in_words("up to ")
    }

    fn in_words(&self, before_unsure: &str) -> String {
        let nouns = self.0.iter().filter(|(noun, _)| !noun.starts_with(SHARED));
        let mut all: Vec<(&str, usize)> = nouns.map(|(noun, n)| (noun.as_str(), *n)).collect();
        all.sort_by_key(|(noun, _)| (*noun == LOGS, *noun == OTHER));
        let mut parts = Vec::new();
        for (noun, n) in all {
            let may_count_twice = n > 1 && self.0.contains_key(&format!("{SHARED}{noun}"));
            let lead = if noun == LOGS || may_count_twice { before_unsure } else { "" };
            let noun = if noun == OTHER && parts.is_empty() { "resource" } else { noun };
            parts.push(format!("{lead}{}", counted(n, noun)));
        }
        text::display(&parts.join(", "))
    }
}

/// Returns the number with its noun, in the plural if needed: `1 table`, `2 repositories`.
pub(crate) fn counted(n: usize, noun: &str) -> String {
    match noun.strip_suffix("ry") {
        _ if n == 1 => format!("1 {noun}"),
        Some(stem) => format!("{n} {stem}ries"),
        None if noun.ends_with(['s', 'x']) => format!("{n} {noun}es"),
        None => format!("{n} {noun}s"),
    }
}

impl Counts {
    /// Says whether a run for leftovers that has succeeded counts no resource, or has deleted none and leaves nothing in AWS.
    /// Such a run also retains entries that stand for nothing, such as a dismissed create.
    pub fn had_nothing_to_delete(&self, still_in_aws: &Tally) -> bool {
        *self == Counts::default() || (self.deleted == 0 && still_in_aws.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_comes_first_and_log_groups_last() {
        let nouns = [LOG_GROUP, "AWS::ECR::Repository", "AWS::RDS::DBCluster"].map(noun);
        let tally = Tally(nouns.into_iter().chain([OTHER.to_owned()]).map(|noun| (noun, 2)).collect());
        assert_eq!(tally.in_aws(), "2 DB clusters, 2 repositories, 2 other resources, up to 2 log groups");
    }
}
