//! When a stack is due, by the tag that a sweep names. All resources that have tags must have this one, because the tag of one
//! resource says nothing about the others.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::state_summary::TagSummary;
use crate::{Millis, StateSummary};

const DAY: Millis = 86_400_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Due {
    /// It has no tags and needs none.
    #[default]
    Untagged,
    /// At this time, the latest of all that were found.
    At(Millis),
    /// Never, or it is unknown when. With the reason.
    Never(String),
}

impl Due {
    pub fn of(state: &StateSummary, tag: &str) -> Due {
        let (found, none) = (state.tags.get(tag), TagSummary::default());
        let found = found.unwrap_or(&none);
        let no_date = || Due::Never(format!("the tag {tag} has a value that is not a date such as 2026-11-30"));
        match state.tagged.saturating_sub(found.resources) {
            0 if found.others => no_date(),
            0 => found.dates.iter().map(|date| end_of(date).map_or_else(no_date, Due::At)).fold(Due::Untagged, Due::and),
            1 => Due::Never(format!("a resource with tags or data does not have the tag {tag}")),
            missing => Due::Never(format!("{missing} resources with tags or data do not have the tag {tag}")),
        }
    }

    pub fn and(self, other: Due) -> Due {
        match (self, other) {
            (Due::Never(why), _) | (_, Due::Never(why)) => Due::Never(why),
            (Due::At(one), Due::At(other)) => Due::At(one.max(other)),
            (Due::Untagged, due) | (due, Due::Untagged) => due,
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
