//! Says what the entries of marks for needs stand for, and when they end. Such an entry records that something needs the marked
//! resource.
//!
//! For example, a teardown retains a table, and marks its key. The entry stands for the table, in whichever state or list that is
//! later. It ends when AWS says that the table is gone. The entry of a database also stands for the snapshots that someone may have
//! taken of it, so AWS has to say that there are none.
//!
//! An entry stays while AWS does not answer, and while the run that wrote it is not over. A `Table` that a later stack records as
//! a `GlobalTable` is the same resource. The final snapshots of two deployments are not, so each key stays only for its own. If
//! Ebb cannot tell whether an entry means a resource, the marked one stays. A run that deletes the holder and the marked
//! resource deletes the holder first.

use std::borrow::Cow;
use std::collections::BTreeSet;

use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::identity::identity_hashes;
use ebb_model::cdkd::unique_id::differ;
use ebb_model::id::execution::{is_run_id, run_id};
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Current, Instant, Row, Run, Scope, StackKey, root_of};
use serde_json::Value;

use super::Meaning;
use crate::Node;
use crate::leftovers::Lives;
use crate::same::{Known, Sameness, main_type};
use crate::stored::list::{Entry, Kind};
use crate::stored::mark::{FoundAs, Holder, HolderKind, Mark, MarkedType};

/// Lists what AWS has to say before an entry ends.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Question {
    /// AWS must say that none of these resources exists. Each comes with the region in which to ask.
    pub rows: Vec<(String, Row)>,
    /// AWS must also say that this resource has no snapshot or backup, in the region of the entry and in those of `rows`.
    pub copies_of: Option<Row>,
}

/// Returns the regions other than `region` in which a global table has its data. Returns none if one of them is no valid name.
pub(super) fn replica_regions(row: &Row, region: &str) -> BTreeSet<String> {
    let replicas = row.properties.get("Replicas").and_then(Value::as_array).into_iter().flatten();
    let regions: Vec<&str> = replicas.map(|replica| replica["Region"].as_str().unwrap_or_default()).collect();
    // Ebb could not ask in a region that it cannot read.
    let are_known = regions.iter().all(|name| ebb_model::is_region(name));
    regions.into_iter().filter(|name| are_known && *name != region).map(str::to_owned).collect()
}

impl Mark {
    /// Clears `awaits_dismissal` wherever the holder may be the leftover `entry` of `list`, because someone has now saved or
    /// dismissed that leftover.
    pub fn note_dismissal(&mut self, entry: &Entry, list: &StackKey) {
        for mut holder in std::mem::take(&mut self.holders) {
            if holder.compare_entry(entry, list) != Sameness::Different {
                holder.awaits_dismissal = false;
            }
            self.add(&holder);
        }
    }

    /// Adds an entry unless the mark says the same already, whichever run has written that.
    pub fn note(&mut self, new: &Holder) {
        if !self.holders.iter().any(|known| known.covers(new)) {
            self.holders.push(new.clone());
        }
    }
}

impl Holder {
    /// Makes the entry for a key's mark for `node`, data of a deployed stack that the run `seen_by` has found in the state `key`.
    pub(crate) fn deployed(seen_by: &Run, key: &StackKey, node: &Node) -> Holder {
        let there = Run { run_id: seen_by.run_id.clone(), ..Run::for_stack(key.sibling(root_of(&key.stack))) };
        let holder = Holder::new(HolderKind::Resource, &there, node, &format!("has encrypted the data of {}", node.id));
        // A global table keeps its `Lasting` entry, so that Ebb later asks in the region of each replica. A database does not
        // need that kind, because Ebb asks for its backups in any case.
        if holder.kind == HolderKind::Lasting && !holder.leaves_copies() {
            return holder;
        }
        Holder { kind: HolderKind::Resource, found_as: FoundAs::Deployed, ..holder }
    }

    /// Says whether this stored entry retains its key for the same data as `new` would, whichever runs have seen that data.
    pub fn is_for_same_data(&self, new: &Holder) -> bool {
        let counts = !self.awaits_dismissal && !self.is_left_with_it();
        counts && self.known().compare_names(&new.known()) == Sameness::Same
    }

    /// Notes the type of the resource that the holder needs. Resources of one service with the same ID share a mark, so without
    /// the type, a need for the cluster `orders` would also retain the instance `orders`.
    pub(crate) fn needing(self, marked: &Row) -> Holder {
        let is_key = marked.resource_type.starts_with("AWS::KMS::");
        let marked_type = if is_key { MarkedType::Any } else { MarkedType::Type(main_type(&marked.shown_type()).to_owned()) };
        Holder { marked_type, ..self }
    }

    /// Notes, for the mark of an alias, the regions in which the holder names that alias. Every region can have an alias of that
    /// name.
    pub(crate) fn naming_alias_in(self, alias_regions: BTreeSet<String>) -> Holder {
        Holder { alias_regions, ..self }
    }

    /// Turns an entry of an alias's mark into one for the mark of the key behind that alias.
    pub fn behind_alias(self) -> Holder {
        Holder { key: None, alias_regions: BTreeSet::new(), ..self }
    }

    /// Says whether the holder looks its alias up with each write, and so also needs a key that the alias gets later. Databases
    /// and volumes resolve an alias once, but S3 does not:
    /// <https://docs.aws.amazon.com/AmazonS3/latest/API/API_ServerSideEncryptionByDefault.html>
    pub fn follows_alias(&self) -> bool {
        !ebb_catalog::copies::share_key_with(&self.resource_type) && !ebb_catalog::copies::is_copy(&self.resource_type)
    }

    /// Turns the entry into one for the mark of a whole stack whose state or list Ebb cannot read.
    pub(crate) fn for_unread_stack(self) -> Holder {
        Holder { marked_type: MarkedType::UnreadStack, ..self }
    }

    pub fn is_for_unread_stack(&self) -> bool {
        self.meaning() == Meaning::UnreadStack
    }

    /// Makes the entry for the mark of a retained log group. Nothing needs the group: the entry only tells other runs which
    /// stack's list has it.
    pub fn for_retained_logs(run: &Run, group: &Node) -> Holder {
        let holder = Holder::new(HolderKind::Dependent, run, group, "a deployment has retained it");
        Holder { marked_type: MarkedType::RetainedLogs, ..holder }
    }

    pub(crate) fn is_of_retained_logs(&self) -> bool {
        self.meaning() == Meaning::RetainedLogs
    }

    /// Says whether the last run that has written this entry began before `run`. The ID of a run begins with its start.
    pub fn is_older_than(&self, run: &Run) -> bool {
        self.run_id < run.run_id
    }

    /// Notes that the holder is left in the same list as the marked resource.
    pub(crate) fn left_with_it(self) -> Holder {
        Holder { found_as: FoundAs::LeftWithIt, ..self }
    }

    /// Says whether the holder and the marked resource were left in the same list. Such an entry is for another stack that
    /// imports one of them. A run that has both resources decides by their rows instead.
    pub(crate) fn is_left_with_it(&self) -> bool {
        self.found_as == FoundAs::LeftWithIt
    }

    /// Makes the entry count only once someone saves or dismisses the holder.
    pub fn if_dismissed(self) -> Holder {
        Holder { awaits_dismissal: true, ..self }
    }

    pub(crate) fn awaits_dismissal(&self) -> bool {
        self.awaits_dismissal
    }

    /// Makes the entry count only while a stack records or uses the holder.
    pub(crate) fn while_in_use(self) -> Holder {
        Holder { found_as: FoundAs::InUse, ..self }
    }

    /// Says whether the holder needs the marked resource only while a stack records or uses the holder.
    pub fn is_only_for_use(&self) -> bool {
        self.found_as == FoundAs::InUse
    }

    /// Says whether the holder may need a resource of this type, and not another one with the same mark.
    pub(crate) fn may_need_type(&self, resource_type: &str) -> bool {
        match &self.marked_type {
            MarkedType::Any => true,
            MarkedType::Type(marked) => marked == main_type(resource_type),
            MarkedType::RetainedData | MarkedType::RetainedLogs | MarkedType::UnreadStack => false,
        }
    }

    /// Says whether this entry ends when Ebb deletes a resource of this type that has the mark. The type matters because
    /// resources can share a mark: a secret's policy has the ID of the secret, but its delete must not end a need for the secret.
    pub fn ends_with_marked(&self, resource_type: &str) -> bool {
        match self.meaning() {
            Meaning::Choice(_) | Meaning::UnreadStack => false,
            Meaning::RetainedLogs => resource_type == LOG_GROUP,
            Meaning::RetainedData => main_type(resource_type) == main_type(&self.resource_type),
            Meaning::NeededToWork => self.may_need_type(resource_type),
            Meaning::NeededByData | Meaning::UnreadMark => {
                self.may_need_type(resource_type)
                    && (self.marked_type != MarkedType::Any || ebb_catalog::parts::is_store(resource_type))
            }
        }
    }

    /// Says whether this entry is a saving that was made after `run` began, so that the plan of the run may have missed it.
    pub fn is_saved_during(&self, run: &Run) -> bool {
        self.kind == HolderKind::Request && ebb_model::id::execution::start_of_run(&self.run_id) > Some(run.timestamp)
    }

    /// Says whether the holder is known to be a resource, as opposed to a snapshot or backups.
    pub(crate) fn is_resource(&self) -> bool {
        matches!(self.kind, HolderKind::Resource | HolderKind::Dependent) || self.found_as == FoundAs::Outlived
    }

    /// Says whether this entry already protects all that `new` would, so that Ebb can skip the write. The stand-in for an
    /// unreadable mark covers everything, because that mark retains its resource anyway.
    pub fn covers(&self, new: &Holder) -> bool {
        let says_as_much = (self.kind, self.found_as, self.is_inside) == (new.kind, new.found_as, new.is_inside)
            && (self.marked_type == MarkedType::Any || self.marked_type == new.marked_type)
            && (self.key.is_none() || self.key == new.key)
            && (!self.awaits_dismissal || new.awaits_dismissal)
            && (!new.is_retention() || self.is_retention() && self.stack() == new.stack())
            && self.replicas.is_superset(&new.replicas);
        self.is_unread || says_as_much && self.known().compare(&new.known()) == Sameness::Same
    }

    /// Returns what the entry knows about its resource, for a comparison with a row or a leftover.
    pub(crate) fn known(&self) -> Known<'_> {
        Known {
            id: &self.id,
            resource_type: main_type(&self.resource_type),
            physical_id: &self.physical_id,
            region: &self.region,
            identities: Cow::Borrowed(&self.identities),
            unique_id: self.unique_id.as_deref(),
            copy: None,
        }
    }

    /// Says whether the entry stands for a final backup that AWS has taken by itself, as FSx does. Ebb does not learn its name.
    pub(super) fn is_for_unnamed_backup(&self) -> bool {
        self.kind == HolderKind::Lasting && self.found_as == FoundAs::Copy && !self.leaves_copies()
    }

    /// Says whether someone who deletes the holder can take a final snapshot of it.
    fn leaves_copies(&self) -> bool {
        ebb_catalog::find(&self.resource_type).snapshot.is_some()
    }

    /// Says whether the holder is data without a final snapshot, whose backups still outlive it and need its key, as those of a
    /// DynamoDB table do: <https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/encryption.usagenotes.html>
    fn may_have_backups(&self) -> bool {
        self.kind != HolderKind::Dependent && !self.leaves_copies() && ebb_catalog::copies::share_key_with(&self.resource_type)
    }

    /// Says whether `other` is the holder. Usually the name decides: a later resource with that name shows that the holder is
    /// gone, and inherits the entry. For data that can leave a snapshot, the unique ID counts, too, because the snapshot of the
    /// earlier database may still need the marked key.
    pub fn compare(&self, other: &Known<'_>) -> Sameness {
        if self.leaves_copies() && self.kind != HolderKind::Dependent {
            self.known().compare(other)
        } else {
            self.known().compare_names(other)
        }
    }

    /// Says whether the holder stands for the leftover `entry` of `list`. One holder can stand for several snapshots.
    pub(crate) fn compare_entry(&self, entry: &Entry, list: &StackKey) -> Sameness {
        let is_of_list = self.prefix.as_ref() == Some(&list.prefix) && self.region == list.region && self.id == entry.id;
        let itself = || self.compare(&Known::from_entry(entry, &list.region));
        match self.kind {
            _ if entry.kind == Kind::PendingDeletion || self.is_for_other_copies() => Sameness::Different,
            // A nested stack has no identity in AWS. Its place in its parent tells which one it is.
            kind if !kind.is_choice()
                && is_of_list
                && self.resource_type == entry.resource_type
                && entry.nested_stack().is_some() =>
            {
                Sameness::Same
            }
            HolderKind::Resource | HolderKind::Dependent => itself(),
            HolderKind::Lasting if is_of_list && entry.is_copy() => self.compare_copy(entry),
            // The list has the resource itself. It counts only with a saved row, because only that tells which copies its delete
            // leaves.
            HolderKind::Lasting if is_of_list && entry.row_name().is_some() => itself(),
            HolderKind::Lasting | HolderKind::Request | HolderKind::Dismissal => Sameness::Different,
        }
    }

    /// Says whether this entry stands for the listed snapshot or backups. Each life of a stack can give its database the same
    /// name, so the name is not enough. The unique ID of the source decides if both have one, and otherwise the run that has left
    /// the copy.
    fn compare_copy(&self, copy: &Entry) -> Sameness {
        if copy.facts.copy_of.as_ref().is_some_and(|source| !is_same_id(&self.resource_type, source, &self.physical_id)) {
            return Sameness::Different;
        }
        let is_own = match (self.unique_id.as_ref().zip(copy.facts.unique_id()), &self.first_run_id) {
            (Some((own, source_id)), _) => !differ(own, &source_id.value),
            _ if self.found_as == FoundAs::Outlived => copy.run_id >= self.run_id,
            (_, Some(first)) => (first..=&self.run_id).contains(&&copy.run_id),
            // Version 3 stores only the last run that wrote the entry, so the copy of an earlier run may or may not be its own.
            (_, None) if copy.run_id < self.run_id => return Sameness::Unknown,
            (_, None) => copy.run_id == self.run_id,
        };
        if is_own { Sameness::Same } else { Sameness::Different }
    }

    /// Returns a row with which Ebb can ask AWS about the holder. A mark stores no properties, so there is none for a resource
    /// that its ID alone does not address, such as the stage of an API.
    pub(super) fn addressed(&self) -> Option<Row> {
        let mut row = self.row();
        if self.leaves_copies()
            && let Some(attribute) = ebb_catalog::unique_ids::attribute(&self.resource_type)
            && let Some(id) = self.unique_id.as_deref()
        {
            row.attributes.insert(attribute.to_owned(), id.into());
        }
        (!self.identities.is_empty() && self.identities == identity_hashes(&row, &self.region)).then_some(row)
    }

    /// Returns the stack whose list of leftovers has the holder, or would get it in a teardown. `None` before version 3.
    pub fn stack(&self) -> Option<StackKey> {
        Some(StackKey::new(self.prefix.as_ref()?, self.list.as_ref()?, &self.region))
    }

    /// Says whether a run that started at `time` has written this entry. The ID of a run begins with its start.
    pub fn is_of_run_started_at(&self, time: Instant) -> bool {
        self.run_id.split('-').next() == run_id("", time).split('-').next()
    }

    /// Says whether the holder is a retained database that `run` must leave in the mark. A person who has deleted such a database
    /// by hand may be about to restore it, and then needs its key. So only a run with `onlyLeftovers` removes it from a mark.
    fn waits_for_leftovers(&self, run: &Run) -> bool {
        let is_retained_database =
            self.kind == HolderKind::Resource && self.leaves_copies() && self.found_as != FoundAs::Deployed;
        is_retained_database && run.scope() == Scope::Stack
    }

    /// Says whether AWS may be able to tell this run that the need has ended.
    pub fn may_end_in(&self, run: &Run) -> bool {
        !self.kind.is_choice() && !self.waits_for_leftovers(run) && (self.stack().is_some() || self.addressed().is_some())
    }

    /// Returns the leftovers that the holder may stand for. `entries` are those of the list of [`Holder::stack`].
    pub fn entries_among<'a>(&self, entries: &'a [Entry]) -> Vec<&'a Entry> {
        let Some(list) = self.stack() else { return Vec::new() };
        entries.iter().filter(|entry| self.compare_entry(entry, &list) != Sameness::Different).collect()
    }

    /// Returns what `run` has to ask AWS before it can remove this entry, or `None` if no answer would allow that. The caller
    /// gets `listed` from [`Holder::entries_among`].
    pub fn question(&self, run: &Run, listed: &[&Entry], lives: &Lives) -> Option<Question> {
        if !self.may_end_in(run) {
            return None;
        }
        let here = |row: Row| (self.region.clone(), row);
        let entry_row = |entry: &&Entry| lives.checked(entry).can_be_asked().then(|| here(entry.row_in(lives)));
        let listed_rows = || listed.iter().map(entry_row).collect::<Option<Vec<_>>>();
        let itself = || self.addressed().map(|row| vec![here(row)]);
        let has_its_copy = listed.iter().any(|entry| entry.is_copy() && entry.run_id >= self.run_id);
        let rows = match self.kind {
            HolderKind::Request | HolderKind::Dismissal => None,
            HolderKind::Dependent if listed.is_empty() => itself(),
            // Earlier releases have marked a zone for its validation records. Those need no zone, so the entry ends without a
            // call.
            HolderKind::Dependent if listed.iter().all(|entry| entry.is_validation_record()) => Some(Vec::new()),
            HolderKind::Dependent => listed_rows(),
            HolderKind::Resource if !self.leaves_copies() => itself().or_else(|| listed_rows().filter(|rows| !rows.is_empty())),
            HolderKind::Lasting if !self.replicas.is_empty() => {
                let (row, regions) = (self.addressed()?, self.replicas.iter().chain([&self.region]));
                Some(regions.map(|region| (region.clone(), row.clone())).collect())
            }
            // The run for the leftovers of its own stack decides about a database that is still listed.
            _ if listed.iter().any(|entry| !entry.is_copy()) => None,
            HolderKind::Lasting if has_its_copy => listed_rows(),
            HolderKind::Resource | HolderKind::Lasting => {
                let rows = [listed_rows()?, itself()?].concat();
                return self.leaves_copies().then(|| Question { rows, copies_of: self.addressed() });
            }
        }?;
        let copies_of = if self.may_have_backups() { rows.last().map(|(_, row)| row.clone()) } else { None };
        Some(Question { rows, copies_of })
    }

    /// Says whether this entry could end because a new resource has taken the holder's name. That never applies to a database or
    /// a table: someone may have restored it under its old name, and then it still needs the old key.
    pub fn may_have_namesake(&self) -> bool {
        let can_be_restored = self.leaves_copies() || self.may_have_backups();
        self.unique_id.is_some() && !can_be_restored && self.replicas.is_empty() && is_run_id(&self.run_id)
    }

    /// Says whether the `current` resource with the holder's name is a new one, which proves that the holder is gone. Another
    /// unique ID is not enough, because the state's ID can be out of date. AWS must also have created the resource after this
    /// entry's run began.
    pub fn is_replaced_by(&self, current: &Current) -> bool {
        let has_other_id =
            current.unique_id.as_ref().zip(self.unique_id.as_ref()).is_some_and(|((_, now), own)| differ(now, own));
        self.may_have_namesake() && has_other_id && current.created_at.is_some_and(|at| run_id("", at) > self.run_id)
    }

    /// Says whether Ebb can remove this entry once it has deleted `node`. A snapshot that this delete leaves gets an entry of its
    /// own. For a database, the unique IDs must match: otherwise the entry may mean an earlier namesake, of which someone has a
    /// snapshot.
    pub fn is_known_to_end_with(&self, run: &Run, node: &Node) -> bool {
        let deleted = Known::from_row(&node.row, &run.region);
        let is_certain = !self.leaves_copies() || self.unique_id.is_some() && deleted.unique_id.is_some();
        self.kind == HolderKind::Resource && is_certain && self.compare(&deleted) == Sameness::Same
    }
}

#[cfg(test)]
mod tests;
