//! The last column of `ebb leftovers` without `--verbose`: the day on which a delete starts, or a few words.

use ebb_api::list::Next;
use ebb_api::query::Leftover;
use ebb_engine::stored::list::LeftBy;
use ebb_model::time::words::day;
use ebb_render::list::{Statement, leftover_outlook};

use super::table::LeftoverRow;
use crate::clock;

/// Returns the head of the column of dates, which says "earliest" if a date can still be put off.
pub(super) fn head(rows: &[LeftoverRow<'_>]) -> &'static str {
    let is_earliest = rows.iter().any(|row| matches!(row.left.next, Some(Next::Scheduled { is_earliest: true, .. })));
    if is_earliest { "EARLIEST DELETE" } else { "DELETE STARTS" }
}

/// Says in a few words when a delete of the leftover starts, or why none does.
pub(super) fn outlook(left: &Leftover) -> Statement {
    if left.entry.is_saved() && left.next != Some(Next::Unknown) {
        return Statement { what: "never: it is saved".to_owned(), why: String::new(), ..leftover_outlook(left, &clock::when) };
    }
    let what = match &left.next {
        Some(Next::Announced { at, .. } | Next::Scheduled { at, .. }) => day(*at, clock::now()),
        _ if left.entry.is_saved() => "not known, although it is saved".to_owned(),
        _ if left.entry.stuck().is_some() => "needs attention".to_owned(),
        Some(Next::Needed { .. }) => "once it is unused".to_owned(),
        Some(Next::Stays { is_problem: true, .. }) => "cannot be swept".to_owned(),
        Some(Next::Stays { .. }) if ebb_catalog::parts::is_deployment(&left.entry.resource_type) => {
            "never: goes with its API".to_owned()
        }
        Some(Next::Stays { .. }) if left.entry.cause == Some(LeftBy::NeededByStack) => "never: it was in use".to_owned(),
        Some(Next::Stays { .. }) => "never".to_owned(),
        Some(Next::Unknown) | None => "not known".to_owned(),
    };
    Statement { what, ..leftover_outlook(left, &clock::when) }
}

/// Returns the sentence with the exact time of the first delete, or `None` if no row has a date. A day in UTC can begin on the
/// evening before.
pub(super) fn note(rows: &[LeftoverRow<'_>]) -> Option<String> {
    let first = rows.iter().filter_map(|row| row.left.next.as_ref()?.deletes_at()).min()?;
    Some(format!("The first of these dates is {}.", clock::when(first)))
}
