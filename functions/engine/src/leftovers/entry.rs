//! Says what an entry of a list stands for, and merges it with a later entry for the same resource.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::history::Made;
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::identity::{Hash, identity_hashes};
use ebb_model::cdkd::kms::key_id;
use ebb_model::cdkd::unique_id::differ;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::time::days;

use crate::same::{Known, Sameness, main_type};
use crate::stored::list::{Entry, Facts, Kind, LeftBy, Undeployed};
use crate::stored::mark::{Holder, HolderKind};

/// AWS deletes a key at the latest after this time.
const LONGEST_WAITING_PERIOD: Duration = days(30);

impl Entry {
    /// Says whether people still need to see the entry: no one has dismissed it, and it is no key whose waiting period is over.
    pub fn is_open(&self, now: Instant) -> bool {
        let is_over = self.kind == Kind::PendingDeletion && now > self.left_at + LONGEST_WAITING_PERIOD;
        !self.dismissed && !is_over
    }

    /// Says whether this is the entry of the resource with these IDs. A snapshot or a backup is not: it outlives its resource.
    pub(super) fn is_of(&self, id: &str, resource_type: &str, physical_id: &str) -> bool {
        // The policy of another role can have the same IDs.
        let is_certain = self.facts.identities.is_empty() || is_whole_address(resource_type);
        !self.is_copy() && is_certain && self.has_address(id, resource_type, physical_id)
    }

    /// Returns the hashes that identify the resource, or none if the entry does not tell. `region` is that of its list.
    pub(crate) fn identities(&self, region: &str) -> BTreeSet<Hash> {
        match self.facts.identities.is_empty() {
            true => identity_hashes(&self.row(), region),
            false => self.facts.identities.clone(),
        }
    }

    /// Says whether the unique IDs show that `other` is another resource, even if it has the same name.
    pub(crate) fn has_other_unique_id(&self, other: &Entry) -> bool {
        self.facts.unique_id().zip(other.facts.unique_id()).is_some_and(|(own, others)| differ(&own.value, &others.value))
    }

    /// Says whether `other`, of the same list, has the same name and so takes the place of this entry.
    pub(crate) fn is_same(&self, other: &Entry) -> bool {
        Known::from_entry(self, "").compare_names(&Known::from_entry(other, "")) == Sameness::Same
    }

    /// Merges this entry with `new`, with which a later run has left the same resource again. The data may still need the keys
    /// that it had before, and an earlier reason to retain it still counts.
    pub(super) fn renewed(&self, mut new: Entry) -> Entry {
        if self.has_other_unique_id(&new)
            || new.is_begun_create() && self.dismissed
            || self.kind == Kind::PendingDeletion
            || new.kind == Kind::PendingDeletion
        {
            return new;
        }
        new.facts.made = Made::merged(self.facts.made, new.facts.made);
        if let Some(entry) = self.after_rollback(&new) {
            return entry;
        }
        // cdkd's create also takes over what an earlier life has filled.
        if new.kind == Kind::Retained
            && new.facts.undeployed.is_some()
            && self.facts.undeployed != Some(Undeployed::CreatedInVain)
        {
            new.facts.undeployed = Some(Undeployed::Recorded);
        }
        // An ID alone must not replace a saved row.
        if self.kind == Kind::Orphan && new.kind == Kind::Orphan && new.saved_row.is_none() && !new.is_begun_create() {
            return Entry { facts: Facts { made: new.facts.made, ..self.facts.clone() }, ..self.clone() };
        }
        new.facts.needs.extend(self.facts.needs.iter().cloned());
        new.facts.aliases.extend(self.facts.aliases.iter().cloned());
        new.facts.marks.extend(self.facts.marks.iter().cloned());
        new.notes.used_by.clone_from(&self.notes.used_by);
        new.notes.earlier_users.clone_from(&self.notes.earlier_users);
        new.notes.needs_confirmation |= self.notes.needs_confirmation;
        if self.has_lost_choice_to(&new) {
            return new;
        }
        // An import can drop `Retain`, so only a deployment shows that the template has changed.
        if new.is_saved() && new.facts.undeployed.is_some() && self.is_retained_by_its_stack() && self.kind == Kind::Retained {
            new.facts.usual_cause = self.facts.usual_cause;
        }
        (new.dismissed, new.has_dismissal_mark) = (self.dismissed, self.has_dismissal_mark);
        let is_stricter = match self.cause {
            Some(LeftBy::RetainResources) => true,
            Some(LeftBy::SparedLogs) => new.cause == Some(LeftBy::MadeByAws),
            _ => self.retains_log_group() && new.kind == Kind::LogGroup,
        };
        if self.cause == Some(LeftBy::SparedLogs) {
            new.facts.is_only_retained = self.facts.is_only_retained && (is_stricter || new.facts.is_only_retained);
        }
        if self.cause == Some(LeftBy::RetainResources) {
            new.note_request();
        }
        if is_stricter { Entry { cause: self.cause, why: self.why.clone(), ..new } } else { new }
    }

    /// Says whether the later teardown that has left `new` has read the mark of this data, and has not retained it for a choice.
    /// Then `new` is a newer resource.
    fn has_lost_choice_to(&self, new: &Entry) -> bool {
        let is_judged =
            new.kind == Kind::Retained && !new.facts.was_candidate && ebb_catalog::parts::is_store(&new.resource_type);
        is_judged && new.run_id > self.run_id && new.cause != Some(LeftBy::RetainResources) && !self.has_choice_without_mark()
    }

    /// Says whether the leftover is a log group that a deployment has retained, or may have. A later writer does not change that.
    pub(crate) fn retains_log_group(&self) -> bool {
        self.resource_type == LOG_GROUP
            && matches!(self.cause, None | Some(LeftBy::DeletionPolicy | LeftBy::SparedLogs | LeftBy::Orphan | LeftBy::Unknown))
    }

    /// Says whether the leftover is a log group that its stack has only written to.
    pub(crate) fn is_of_writer(&self) -> bool {
        self.kind == Kind::LogGroup && matches!(self.cause, Some(LeftBy::MadeByAws | LeftBy::SparedLogs))
    }

    /// Says whether the leftover is a log group that a state of its stack has recorded.
    pub(crate) fn is_recorded_log_group(&self) -> bool {
        let is_recorded = self.kind == Kind::Retained || self.saved_row.is_some() || self.cause == Some(LeftBy::DeletionPolicy);
        self.resource_type == LOG_GROUP && is_recorded
    }

    /// Says whether the leftover is an orphan with data and without a row. Nothing tells which key encrypts it, so it needs all
    /// keys of its life.
    pub(crate) fn may_need_any_key(&self) -> bool {
        let has_data = ebb_catalog::parts::is_store(&self.resource_type) && !self.resource_type.starts_with("AWS::KMS::");
        self.kind == Kind::Orphan && self.row_name().is_none() && has_data
    }

    /// Says whether a person's choice about this leftover gets a mark. No state can record a copy, a key in its waiting period or
    /// a create without an ID, so their entries say enough.
    pub fn needs_mark(&self) -> bool {
        !self.is_copy() && self.kind != Kind::PendingDeletion && !self.is_begun_create()
    }

    /// Says whether the leftover is data that a person can save.
    pub fn is_data_for_choices(&self) -> bool {
        let is_data = self.is_copy() || ebb_catalog::parts::is_store(&self.resource_type) || self.nested_stack().is_some();
        is_data && self.kind != Kind::PendingDeletion
    }

    /// Says whether the leftover is data that someone has saved.
    pub fn is_saved(&self) -> bool {
        self.cause == Some(LeftBy::RetainResources) && self.is_data_for_choices()
    }

    /// Shows the leftover as saved if one of the `holders` in its mark says so. Its entry does not, if someone has saved the data
    /// during its teardown, or in another stack.
    pub fn note_saving_among(&mut self, holders: &[Holder], region: &str) {
        if self.is_saved_among(holders, region) {
            self.note_request();
        }
    }

    /// Says whether one of the `holders` in the leftover's mark has saved it.
    pub fn is_saved_among(&self, holders: &[Holder], region: &str) -> bool {
        holders.iter().any(|holder| holder.kind == HolderKind::Request && holder.may_mean(self, region))
    }

    /// Notes that `retainResources` has named the leftover, and remembers its usual cause.
    pub(super) fn note_request(&mut self) {
        if self.cause != Some(LeftBy::RetainResources) {
            self.facts.usual_cause = Some(self.cause.unwrap_or(LeftBy::Unknown));
        }
        (self.cause, self.why) = (Some(LeftBy::RetainResources), crate::Retention::Request.message());
    }

    fn has_address(&self, id: &str, resource_type: &str, physical_id: &str) -> bool {
        main_type(&self.resource_type) == main_type(resource_type)
            && is_same_id(resource_type, &self.physical_id, physical_id)
            && (self.id == id || !physical_id.is_empty() && is_whole_address(resource_type))
    }
}

/// Returns the names by which other entries can have this one in their `needs`.
pub(crate) fn names(entry: &Entry) -> impl Iterator<Item = &str> {
    let short = key_id(&entry.physical_id).filter(|id| *id != entry.physical_id);
    [entry.physical_id.as_str()].into_iter().chain(short).chain(entry.facts.aliases.iter().map(String::as_str))
}
