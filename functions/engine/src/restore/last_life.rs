//! Which leftovers matter to whoever deploys a deleted stack again.
//!
//! For example, a preview was deployed in May and in June, and swept after each. In July a push has failed, and its rollback has
//! retained a user pool. The list has three pools. Only that of June belongs into the import.

use std::collections::BTreeMap;

use ebb_catalog::is_custom_resource;
use ebb_catalog::parts::is_item_of_pool;
use ebb_model::ResourceId;
use ebb_model::cdkd::history::BUCKET;
use ebb_model::cdkd::state::detached::has_detached_name;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::request::label::ShortNames;

use super::since::Since;
use crate::leftovers::{Lives, Sort};
use crate::restore::ways_back::{Comeback, LastPush, OldLogs, WithData};
use crate::stored::list::{Entry, Kind, LeftBy, Undeployed};

pub struct LastLife<'a> {
    stack: &'a str,
    /// All entries of the list that no state records, also the dismissed ones.
    all: &'a [Entry],
    /// Those that the life and the failed ones after it have left, the oldest first.
    entries: Vec<&'a Entry>,
    /// The whole list.
    listed: &'a [Entry],
    since: &'a Since,
    names: ShortNames,
    pub last_push: LastPush,
}

impl<'a> LastLife<'a> {
    /// Finds the latest life that had a successful deployment. If cdkd's events show none, each logical ID has its latest entry.
    pub fn find(stack: &'a str, all: &'a [Entry], listed: &'a [Entry], since: &'a Since) -> Self {
        // After its import, the life must not give way to an older one.
        let imported = listed.iter().filter(|entry| since.records(entry));
        let deployed = all.iter().chain(imported).filter(|entry| shows_a_life(entry, stack) && entry.facts.undeployed.is_none());
        let teardown = deployed.map(|entry| entry.run_id.as_str()).max().unwrap_or_default();
        let mut entries = Vec::new();
        for entry in all.iter().filter(|entry| !matches!(entry.kind, Kind::LogGroup | Kind::PendingDeletion)) {
            // A teardown that did not finish has listed its snapshots and the data of its nested stacks before the last one.
            if *entry.run_id >= *teardown || entry.is_copy() || entry.origin().0 != stack {
                entries.push(entry);
            }
        }
        entries.sort_by_key(|entry| &entry.run_id);
        let last_push = since.last_push(stack, &entries);
        LastLife { stack, all, entries, listed, since, last_push, names: ShortNames::among(stack, all.iter().map(Entry::named)) }
    }

    /// Names the entry for people, such as `table Orders`.
    pub fn name_of(&self, entry: &Entry) -> String {
        entry.with_noun(&self.names.short_name(self.stack, &entry.id))
    }

    /// The entries at whose names the next deployment fails.
    pub fn in_the_way(&self) -> Vec<&'a Entry> {
        if self.last_push == LastPush::Succeeded {
            return Vec::new();
        }
        self.entries.iter().copied().filter(|entry| entry.takes_name() && !self.has_new_copy(entry)).collect()
    }

    /// Its logical and its physical ID, if a deployment without the old data can take it over.
    pub fn import_without_data(&self, entry: &Entry) -> Option<(String, String)> {
        let fits = self.can_be_imported(entry) && !entry.is_data_for_choices();
        fits.then(|| (entry.origin().1.to_owned(), entry.physical_id.clone()))
    }

    /// Returns how to deploy the stack again with its data: what to save and to import, and what does not come back. Returns
    /// `None` if the life has left no data, and nothing in the way that an import could take.
    pub fn with_data(&self) -> Option<WithData> {
        let own = self.own();
        if !own.iter().any(|entry| entry.sort() == Sort::Data || entry.takes_name() || is_item_of_pool(&entry.resource_type)) {
            return None;
        }
        let mut way = WithData::default();
        for entry in &own {
            let is_data = entry.is_data_for_choices();
            // An orphan is deleted only with a confirmation anyway.
            let needs_saving = is_data && !entry.is_saved() && !entry.dismissed && entry.cause != Some(LeftBy::Orphan);
            if !self.can_be_imported(entry) {
                way.not_restored.extend(is_data.then(|| self.why_not_restored(entry)));
            } else if self.has_new_copy(entry) {
                way.two_copies.extend(is_data.then(|| self.name_of(entry)));
            } else {
                way.import.insert(entry.origin().1.to_owned(), entry.physical_id.clone());
                way.has_saved |= entry.is_saved();
                if !is_data && !is_item_of_pool(&entry.resource_type) {
                    way.replaceable.push(entry.origin().1.to_owned());
                }
                way.restored.extend((entry.sort() == Sort::Data).then(|| self.name_of(entry)));
                let was_pushed = self.last_push == LastPush::RolledBack || entry.notes.wanted_at.is_some();
                if was_pushed && entry.resource_type == BUCKET && !entry.facts.needs.is_empty() {
                    way.with_other_key.push(self.name_of(entry));
                    way.old_keys.extend(old_key(entry, &own).map(|key| (entry.physical_id.clone(), key)));
                }
            }
            if needs_saving && !self.is_in_import(entry) {
                way.retain.push(self.name_to_retain(entry));
                way.to_be_saved.push(self.name_of(entry));
            }
        }
        for entry in self.in_the_way() {
            if !way.import.contains_key(entry.origin().1) || entry.origin().0 != self.stack {
                way.still_in_the_way.push(self.name_of(entry));
            }
        }
        let life_ended_at = own.iter().filter(|entry| shows_a_life(entry, self.stack)).map(|entry| entry.left_at).min();
        way.deleted_at = life_ended_at.or(own.iter().map(|entry| entry.left_at).max())?;
        way.has_other_lives = self.other_data().into_iter().any(|entry| self.is_of_other_life(entry));
        Some(way)
    }

    /// The leftovers of this life that a person can save.
    pub fn data(&self) -> Vec<&'a Entry> {
        let mut data = self.own();
        data.retain(|entry| entry.is_data_for_choices());
        data
    }

    /// The imports of the `way` that have depended on something that is neither imported nor deployed.
    pub fn referring_to_deleted(&self, way: &WithData, lives: &Lives) -> Vec<String> {
        let state = self.since.states.get(self.stack);
        let exists = |id: &String| way.import.contains_key(id) || state.is_some_and(|state| state.contains(id));
        let mut names = Vec::new();
        for entry in self.own().into_iter().filter(|entry| self.is_in_import(entry)) {
            if lives.saved_row(entry).is_some_and(|row| !row.dependencies.iter().all(exists)) {
                names.push(self.name_of(entry));
            }
        }
        names
    }

    /// Whether the resource with this `stack/LogicalId` is left, or has left a snapshot, or is in a state again.
    pub(super) fn has_data_of(&self, id: &str) -> bool {
        let ResourceId { stack, logical_id } = ResourceId::in_stack(self.stack, id);
        self.own().iter().any(|entry| entry.id == id)
            || self.since.states.get(stack).is_some_and(|state| state.contains(logical_id))
    }

    /// The data that is neither of this life nor of another one.
    pub fn left_out(&self) -> Vec<String> {
        self.other_data().into_iter().filter(|entry| !self.is_of_other_life(entry)).map(|entry| self.name_of(entry)).collect()
    }

    /// Names the buckets of this life that a push can delete. Empty once a push has succeeded.
    pub fn exposed(&self) -> Vec<String> {
        let is_exposed = |entry: &&Entry| entry.is_exposed_to_push() && self.last_push != LastPush::Succeeded;
        self.own().into_iter().filter(is_exposed).map(|entry| self.name_of(entry)).collect()
    }

    /// Names the listed buckets that a later push has taken over and dropped again.
    pub fn deleted_since(&self) -> Vec<String> {
        self.all.iter().filter(|entry| self.since.has_deleted(entry)).map(|entry| self.name_of(entry)).collect()
    }

    /// The log groups of functions that are in the way. One has a cause unless the list shows that it stays only for its policy.
    pub fn old_logs(&self, comeback: Comeback) -> Vec<OldLogs> {
        let mut groups = Vec::new();
        if !matches!(comeback, Comeback::Undeployed | Comeback::Imported) {
            return groups;
        }
        let in_the_way = self.in_the_way();
        for entry in self.listed.iter().filter(|entry| entry.takes_name() && !self.has_new_copy(entry)) {
            let Some(function) = function_of(entry) else { continue };
            // A deployment that has failed at the group has created its function, which hides the entry.
            let is_hidden = self.since.has_id(entry, function) && !self.since.has_id(entry, &entry.physical_id);
            if !in_the_way.contains(&entry) && !is_hidden {
                continue;
            }
            let why_it_stays = if entry.dismissed || entry.is_saved() {
                Some("someone has saved it".to_owned())
            } else if entry.cause != Some(LeftBy::DeletionPolicy) {
                Some(entry.why.clone())
            } else if !is_hidden && !entry.notes.used_by.is_empty() {
                Some("a stack has used it lately".to_owned())
            } else {
                None
            };
            groups.push(OldLogs {
                what: self.name_of(entry),
                name: entry.physical_id.clone(),
                left_at: entry.left_at,
                why_it_stays,
            });
        }
        groups
    }

    /// Returns the listed data that is not this life's own, without what is pending deletion or was deleted since.
    fn other_data(&self) -> Vec<&'a Entry> {
        let own = self.own();
        let data = self.all.iter().filter(|entry| entry.sort() == Sort::Data && entry.kind != Kind::PendingDeletion);
        data.filter(|entry| !own.contains(entry) && !self.since.has_deleted(entry)).collect()
    }

    /// Says whether an entry that is not this life's own shows another life, and not a failed deployment.
    fn is_of_other_life(&self, entry: &Entry) -> bool {
        shows_a_life(entry, self.stack) && !entry.is_of_failed_deployment()
    }

    /// One entry of each kind for each logical ID, without what failed deployments have created.
    fn own(&self) -> Vec<&'a Entry> {
        let mut latest = BTreeMap::new();
        for entry in self.entries.iter().copied().filter(|entry| !entry.is_of_failed_deployment() && !comes_back_by_itself(entry))
        {
            latest.insert((&entry.id, entry.kind), entry);
        }
        latest.into_values().filter(|entry| !self.since.has_deleted(entry)).collect()
    }

    /// Says whether `cdkd import` can take the entry: the outermost template had it, it has a physical ID, and it is no custom
    /// resource, nested stack or log group of a function.
    fn can_be_imported(&self, entry: &Entry) -> bool {
        let has_id = !entry.physical_id.is_empty() && !is_custom_resource(&entry.resource_type);
        is_of_template(entry, self.stack) && has_id && entry.nested_stack().is_none() && function_of(entry).is_none()
    }

    /// Says whether the entry can be imported, and the stack has not deployed its logical ID again.
    fn is_in_import(&self, entry: &Entry) -> bool {
        self.can_be_imported(entry) && !self.has_new_copy(entry)
    }

    /// Says whether the entry's stack has a resource with its logical ID again.
    fn has_new_copy(&self, entry: &Entry) -> bool {
        let (stack, logical_id) = entry.origin();
        self.since.states.get(stack).is_some_and(|state| state.contains(logical_id))
    }

    /// Names data that no import brings back, with the reason in parentheses unless it is a snapshot or backups.
    fn why_not_restored(&self, entry: &Entry) -> String {
        let why = if entry.is_copy() {
            ""
        } else if was_nested(entry, self.stack) || entry.nested_stack().is_some() {
            " (nested)"
        } else {
            " (renamed, replaced or removed)"
        };
        self.name_of(entry) + why
    }

    /// Returns the name with which `ebb save` saves only this entry. A logical ID would also save the copies of other lives.
    fn name_to_retain(&self, entry: &Entry) -> String {
        let has_namesake = self.has_new_copy(entry) || self.all.iter().any(|other| other.id == entry.id && other != entry);
        if has_namesake || !is_of_template(entry, self.stack) { entry.name_in_run() } else { entry.origin().1.to_owned() }
    }
}

/// The key of a bucket among the entries of its life.
fn old_key(bucket: &Entry, life: &[&Entry]) -> Option<String> {
    let is_its_key =
        |entry: &&&Entry| ebb_catalog::is_kms_key(&entry.resource_type) && bucket.facts.needs.contains(&entry.physical_id);
    life.iter().find(is_its_key).map(|key| key.physical_id.clone())
}

/// Whether the last template of the outermost stack had it. Only the ID of a replaced or half-created resource has an `@`.
fn is_of_template(entry: &Entry, stack: &str) -> bool {
    entry.kind == Kind::Retained && !entry.facts.was_candidate && !was_nested(entry, stack) && !entry.id.contains('@')
}

/// Whether a nested stack had it. One that has moved has a list of its own, but no CDK app has a stack of that name.
fn was_nested(entry: &Entry, stack: &str) -> bool {
    entry.origin().0 != stack || has_detached_name(stack)
}

/// Says whether the entry is a sign of a life: the template had it, and it is no log group, custom resource or setting of the
/// account.
fn shows_a_life(entry: &Entry, stack: &str) -> bool {
    let is_thing = entry.resource_type != LOG_GROUP && !is_custom_resource(&entry.resource_type);
    is_of_template(entry, stack) && is_thing && !comes_back_by_itself(entry)
}

/// Says whether the entry is a function's log group or a setting of the account.
/// A deployment sets a setting of the account again, and gives a function its log group. An import would record the name of that
/// group unresolved, so that each later push would try to replace it.
fn comes_back_by_itself(entry: &Entry) -> bool {
    function_of(entry).is_some() || ebb_catalog::is_account_setting(&entry.resource_type)
}

/// Returns the name of the function whose log group the entry is, or `None` for any other entry.
fn function_of(entry: &Entry) -> Option<&str> {
    if entry.resource_type == LOG_GROUP { entry.physical_id.strip_prefix("/aws/lambda/") } else { None }
}

impl Entry {
    /// Says whether a failed or cancelled deployment has left it. An orphan that was no candidate counts, too.
    fn is_of_failed_deployment(&self) -> bool {
        let is_rolled_back = self.facts.last_seen == Some(ebb_model::cdkd::history::LastSeen::RolledBack);
        let is_unproven = self.kind == Kind::Orphan && !self.facts.was_candidate;
        is_rolled_back
            || is_unproven
            || self.facts.is_of_cancelled_deployment()
            || self.facts.undeployed == Some(Undeployed::CreatedInVain)
            || ebb_model::cdkd::state::is_journal_id(&self.id)
    }
}
