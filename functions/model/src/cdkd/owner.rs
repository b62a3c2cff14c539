//! Whose stack it is, by the tag `owner`.

use std::collections::BTreeSet;

use crate::{Row, StateDoc, text};

/// The key of the tag that says whose stack it is, in upper or lower case.
const OWNER: &str = "owner";

/// The longest owner, in bytes.
const MAX_OWNER: usize = 64;

/// The value of the tag `owner`, if all resources with that tag in these states have the same.
pub fn owner_of<'a>(states: impl Iterator<Item = &'a StateDoc>) -> Option<String> {
    only_owner(states.flat_map(StateDoc::rows).flat_map(|row| Vec::from_iter(owners_of(&row))).collect())
}

/// The values of a resource's tag `owner`.
pub fn owners_of(row: &Row) -> impl Iterator<Item = String> {
    let tags = row.tags().filter(|(key, _)| key.eq_ignore_ascii_case(OWNER));
    tags.filter_map(|(_, value)| Some(text::brief(value?.as_str().filter(|owner| !owner.trim().is_empty())?, MAX_OWNER)))
}

/// Returns the owner if the set has exactly one, and that is not empty.
pub fn only_owner(mut owners: BTreeSet<String>) -> Option<String> {
    owners.pop_first().filter(|owner| owners.is_empty() && !owner.is_empty())
}
