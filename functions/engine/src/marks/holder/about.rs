//! Says whether a person's choice to retain something applies to a given resource. Several resources can share a mark, such as a
//! saved table `orders` and a later table of that name.
//!
//! This is more cautious than [`Holder::compare`] is for needs. A choice retains every resource that it may mean, but ends only
//! with the resource that it is known to mean.

use std::borrow::Cow;

use ebb_model::Row;

use super::hashes;
use crate::same::{Known, Likeness, Sameness, main_type};
use crate::stored::list::Entry;
use crate::stored::mark::Holder;

/// Says how a resource relates to the one that an entry of a mark means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum About {
    /// The entry means this resource.
    It,
    /// The resource has the chosen name and another unique ID. Someone may have restored it. A saving counts for it, and so does
    /// a dismissal unless its date in AWS is later.
    MaybeRestored,
    /// The resource has the chosen name and another unique ID, and does not count as restored.
    Namesake,
    /// The resource has another unique ID, and does not have the chosen name.
    Another,
    /// The resource has another name, or lies in another parent.
    OtherName,
    /// The entry of the mark does not tell which resource it means.
    EntryUnclear,
    /// The row or the leftover does not tell which resource it means.
    RecordUnclear,
}

impl Holder {
    /// Compares the resource that this entry means with `other`, by name and unique ID.
    fn about(&self, other: &Known<'_>) -> About {
        let mut own = self.known();
        // Version 1 has stored no identities.
        if self.prefix.is_none() {
            own.identities = Cow::Owned(hashes(&self.row(), other.region));
        }
        let Likeness { name, has_other_unique_id } = own.likeness(other);
        match (name, has_other_unique_id && self.kind.is_choice()) {
            (Sameness::Same, false) => About::It,
            (Sameness::Same, true) if self.is_saving() || self.may_be_for_restored() => About::MaybeRestored,
            (Sameness::Same, true) => About::Namesake,
            (_, true) => About::Another,
            _ if self.identities.is_empty() => About::EntryUnclear,
            (Sameness::Unknown, false) => About::RecordUnclear,
            (Sameness::Different, false) => About::OtherName,
        }
    }

    fn about_entry(&self, entry: &Entry, region: &str) -> About {
        self.about(&Known { identities: Cow::Owned(entry.identities(region)), ..Known::from_row(&entry.row(), region) })
    }

    /// Says whether `row`, a record in `region`, is known to be the resource that this entry means.
    pub(crate) fn is(&self, row: &Row, region: &str) -> bool {
        self.about(&Known::from_row(row, region)) == About::It
    }

    /// Says whether the leftover `entry` is known to be the resource that this entry means.
    pub(crate) fn is_entry(&self, entry: &Entry, region: &str) -> bool {
        self.about_entry(entry, region) == About::It
    }

    /// Says whether the holder has the name of `row`, whatever their unique IDs are. Only one resource can have a name at a time,
    /// so once Ebb has deleted `row`, its earlier namesakes are gone, too.
    pub(crate) fn has_name_of(&self, row: &Row, region: &str) -> bool {
        matches!(self.about(&Known::from_row(row, region)), About::It | About::MaybeRestored | About::Namesake)
    }

    /// Says whether the holder has the name of the leftover `entry`, whatever their unique IDs are.
    pub(crate) fn has_name_of_entry(&self, entry: &Entry, region: &str) -> bool {
        matches!(self.about_entry(entry, region), About::It | About::MaybeRestored | About::Namesake)
    }

    /// Says whether this choice, found in the mark of `row`, counts for that resource.
    pub(crate) fn may_be(&self, row: &Row, region: &str) -> bool {
        match self.about(&Known::from_row(row, region)) {
            About::It | About::MaybeRestored => true,
            About::EntryUnclear => main_type(&self.resource_type) == main_type(&row.resource_type),
            About::Namesake | About::Another | About::OtherName | About::RecordUnclear => false,
        }
    }

    /// Says whether this choice, found in the mark of the leftover `entry`, counts for that leftover. If the list or the mark
    /// does not tell, the choice counts.
    pub(crate) fn may_mean(&self, entry: &Entry, region: &str) -> bool {
        match self.about_entry(entry, region) {
            About::It | About::MaybeRestored | About::EntryUnclear => true,
            About::OtherName | About::RecordUnclear => entry.facts.identities.is_empty() && !entry.can_be_asked(),
            About::Namesake | About::Another => false,
        }
    }

    /// Says whether this entry is a choice that has nothing to do with `row`, although both have the same mark: the resource has
    /// another parent or another unique ID. For data that may have been restored, the answer is no, and a worker [compares
    /// dates](super::namesakes).
    pub(crate) fn is_about_another(&self, row: &Row, region: &str) -> bool {
        match self.about(&Known::from_row(row, region)) {
            About::Namesake | About::Another | About::OtherName => self.kind.is_choice(),
            About::It | About::MaybeRestored | About::EntryUnclear | About::RecordUnclear => false,
        }
    }
}
