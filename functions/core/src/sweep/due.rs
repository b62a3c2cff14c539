//! When a stack is due, by the tag that a sweep names. All resources that need the tag must have it, because the tag of one
//! resource says nothing about the others.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::excluded::Problem;
use crate::state_summary::{MAX_NAMED, TagSummary};
use crate::{Millis, StateSummary, text};

const DAY: Millis = 86_400_000;

/// What one or more states of a stack say about a tag.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Due {
    /// The latest of the dates that the resources have.
    latest: Option<Millis>,
    /// Whether the tag has a value that is no date.
    has_other_value: bool,
    /// A key that differs from the tag's only in case, or in spaces around it.
    similar_key: Option<String>,
    /// How many resources need the tag and do not have it, and the first of them.
    lacking: usize,
    lacking_names: Vec<String>,
    remembered: Option<Remembered>,
}

/// The date from before a teardown in part. The order is that of the deployments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Remembered {
    deployed_at: Millis,
    due: Millis,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// No resource has the tag.
    Untagged,
    At(Millis),
    /// Someone has tried to give it a date. With the reason why it has none.
    Unknown(Problem, String),
}

impl Due {
    /// `prefix` stands before the logical IDs of the state's resources.
    pub fn of(state: &StateSummary, prefix: &str, tag: &str) -> Due {
        let none = TagSummary { lacking: state.first_tagged.clone(), ..TagSummary::default() };
        let found = state.tags.get(tag).unwrap_or(&none);
        let dates: Vec<Option<Millis>> = found.dates.iter().map(|date| end_of(date)).collect();
        let before = state.before_teardown.as_ref();
        Due {
            latest: dates.iter().copied().max().flatten(),
            has_other_value: found.others || dates.contains(&None),
            similar_key: state.tags.keys().find(|key| *key != tag && key.trim().eq_ignore_ascii_case(tag)).cloned(),
            lacking: state.tagged.saturating_sub(found.resources),
            lacking_names: found.lacking.iter().map(|id| format!("{prefix}{id}")).collect(),
            remembered: before.and_then(|before| Some(Remembered { deployed_at: before.at, due: *before.due.get(tag)? })),
        }
    }

    pub fn and(self, other: Due) -> Due {
        Due {
            latest: self.latest.max(other.latest),
            has_other_value: self.has_other_value || other.has_other_value,
            similar_key: self.similar_key.or(other.similar_key),
            lacking: self.lacking + other.lacking,
            lacking_names: self.lacking_names.into_iter().chain(other.lacking_names).take(MAX_NAMED).collect(),
            remembered: self.remembered.max(other.remembered),
        }
    }

    /// `deployed_at` is the time of the stack's last deployment.
    pub fn verdict(&self, tag: &str, deployed_at: Option<Millis>) -> Verdict {
        if self.has_other_value {
            let reason = format!("the tag {tag} has a value that is not a date such as 2026-11-30");
            return Verdict::Unknown(Problem::UnreadableDate, reason);
        }
        // A deployment need not write every state of a stack, so an old date can outlive it in a nested one.
        let remembered = self.remembered.filter(|remembered| Some(remembered.deployed_at) >= deployed_at);
        match (self.latest.max(remembered.map(|remembered| remembered.due)), &self.similar_key) {
            (Some(_), _) if self.lacking > 0 => Verdict::Unknown(Problem::PartlyTagged, self.lacks(tag)),
            (Some(at), _) => Verdict::At(at),
            (None, Some(key)) => {
                let reason = format!(r#"the key of its tag is "{}", but the sweep reads "{tag}""#, text::brief(key, 128));
                Verdict::Unknown(Problem::UnreadableDate, reason)
            }
            (None, None) => Verdict::Untagged,
        }
    }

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

/// The end of a day such as `2026-11-30`, in UTC unless a zone follows (`2026-11-30+01:00`), or an instant with a zone (RFC 3339).
fn end_of(value: &str) -> Option<Millis> {
    let (date, zone) = value.split_at_checked("2026-11-30".len())?;
    let (instant, rest) = match zone {
        "" => (format!("{date}T00:00:00Z"), DAY),
        zone if zone.starts_with(['T', 't', ' ']) => (value.to_owned(), 0),
        zone => (format!("{date}T00:00:00{zone}"), DAY),
    };
    let instant = OffsetDateTime::parse(&instant, &Rfc3339).ok()?;
    Millis::try_from(instant.unix_timestamp_nanos() / 1_000_000).ok()?.checked_add(rest)
}
