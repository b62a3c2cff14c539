//! Knows from the generator's own steps what may be deleted. It reads nothing that Ebb has stored.
//!
//! Ebb sees a state only in a run. So a resource that a stack lets go of between two runs has no new entry, and needs nothing that
//! it did not need before. But what a run could see still counts when no state shows it any more. For example, a sweep spares a key
//! for the bucket of a living stack, and then the bucket gets a new key. The old key has to stay as long as the bucket exists.
//!
//! The three principles are among its rules: saved or dismissed data stays, a grant counts like a use, and data keeps each key that
//! the states of its stack have named.
//!
//! A run that a fault or a stop has disturbed may or may not have seen something. The oracle then assumes whichever allows more.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Instant;

use super::Part;
use super::account::{Deletion, FUNCTION, Id, KEY, LOG_GROUP, Thing};

/// The last deployment of a stack that still has a state.
#[derive(Clone, Debug, Default)]
pub(super) struct Life {
    pub(super) parts: Vec<Part>,
    pub(super) orphans: Vec<Part>,
    /// A teardown has begun, so the state may differ.
    pub(super) is_ending: bool,
}

/// What the runs of leftovers have seen of a living stack's need for a leftover.
#[derive(Clone, Copy, Debug, Default)]
enum Use {
    #[default]
    NotSeen,
    Seen,
    /// The first run that could find it unused began at this time.
    Ended(Instant),
}

/// What is true of a resource that exists.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// The stacks that have left it, and when their teardown began. An adoption that a run has seen ends an entry.
    pub(super) entries: BTreeMap<String, Instant>,
    /// The `DeletionPolicy` with which it was left last.
    policy: String,
    /// What it has needed whenever a teardown left it, and the keys that it has named in a run about them.
    needs: BTreeSet<Id>,
    last_use: Use,
    /// What it has ever named, also where Ebb could not see that.
    named: BTreeSet<Id>,
    /// Someone has dismissed it, or `retainResources` has named it.
    pub(super) is_spared: bool,
    /// The same, or a teardown that named it has not finished.
    pub(super) is_chosen: bool,
    /// A stack has let go of it since a teardown last left it.
    is_let_go: bool,
    pub(super) is_orphan: bool,
    /// Ebb may or may not know of it, so nothing says that it has to go.
    pub(super) may_stay: bool,
}

/// What a run was asked.
#[derive(Clone, Debug, Default)]
pub(super) struct Asked {
    pub(super) stack: String,
    pub(super) began: Instant,
    /// For a run of leftovers: the latest time at which they may have been left.
    pub(super) left_before: Option<Instant>,
    pub(super) delete_retained: bool,
}

#[derive(Default)]
pub(super) struct Oracle {
    pub(super) lives: BTreeMap<String, Life>,
    pub(super) known: BTreeMap<Id, Known>,
    /// For the last life of each stack: the data that its states have recorded, each with a key that they have named for it.
    keys_in_life: BTreeMap<String, BTreeSet<(Id, Id)>>,
    /// What deleted resources have named. Ebb may take a namesake for such a holder, and keep that for it.
    named_before: BTreeMap<Id, BTreeSet<Id>>,
    /// The names of saved or dismissed resources that someone else has deleted.
    chosen_before: BTreeSet<Id>,
    /// What anyone has ever asked to save. That also covers later data under the same name.
    saved_names: BTreeSet<Id>,
    /// What someone else has deleted while no list had it.
    deleted_unseen: BTreeSet<Id>,
    /// What can have a mark that no list leads to: for a resource that was deleted as no leftover, or for a person's choice
    /// of it or of the deployed data that it encrypts.
    marked_without_list: BTreeSet<Id>,
}

fn is_member(part: &Part) -> bool {
    part.properties().contains_key("DBClusterIdentifier")
}

fn needs_of(part: &Part) -> Vec<Id> {
    let log_group = part.id().is(FUNCTION).then(|| part.log_group().id());
    part.needs().into_iter().chain(log_group).collect()
}

fn keys_among(ids: &BTreeSet<Id>) -> BTreeSet<Id> {
    ids.iter().filter(|id| id.is(KEY)).cloned().collect()
}

impl Oracle {
    pub(super) fn deployed(&mut self, stack: &str, life: Life) {
        let keys = self.keys_in_life.entry(stack.to_owned()).or_default();
        if !self.lives.contains_key(stack) {
            keys.clear();
        }
        keys.extend(life.parts.iter().filter_map(|part| Some((part.id(), part.key()?.clone()))));
        for part in life.parts.iter().chain(&life.orphans) {
            // A mark remembers that another stack has retained it.
            if self.known.get(&part.id()).is_some_and(|known| known.entries.keys().any(|other| other != stack)) {
                self.marked_without_list.insert(part.id());
            }
            let before = self.named_before.get(&part.id()).cloned().unwrap_or_default();
            self.known.entry(part.id()).or_default().named.extend(needs_of(part).into_iter().chain(before));
            if part.id().is(FUNCTION) {
                self.known.entry(part.log_group().id()).or_default();
            }
            if is_member(part)
                && let Some(cluster) = part.names.first()
            {
                self.known.entry(cluster.clone()).or_default().named.insert(part.id());
            }
        }
        // A stack that imports a password may sign in with it, so the databases stay with it.
        for secret in life.parts.iter().map(Part::id).filter(|id| id.is("AWS::SecretsManager::Secret")) {
            if !self.known[&secret].entries.is_empty() {
                let databases = self.known.iter().filter(|(_, known)| known.needs.contains(&secret));
                let databases: Vec<Id> = databases.map(|(id, _)| id.clone()).collect();
                self.known.entry(secret).or_default().named.extend(databases);
            }
        }
        for orphan in &life.orphans {
            self.known.entry(orphan.id()).or_default().is_orphan = true;
        }
        self.lives.insert(stack.to_owned(), life);
    }

    /// A teardown of this stack begins, and can read the old versions of its state. Its data needs all keys that these name.
    pub(super) fn reads_history_of(&mut self, stack: &str) {
        let Life { parts, orphans, .. } = &self.lives[stack];
        for (data, key) in &self.keys_in_life[stack] {
            if parts.iter().chain(orphans).any(|part| part.id() == *data)
                && let Some(known) = self.known.get_mut(data)
            {
                known.needs.insert(key.clone());
            }
        }
    }

    /// Ebb has said that it is saved, with the `key` that its state names.
    pub(super) fn saved(&mut self, id: &Id, key: Option<&Id>) {
        if let Some(known) = self.known.get_mut(id) {
            known.is_spared = true;
            known.needs.extend(key.cloned());
        }
    }

    /// A fault, or a teardown that has just begun, can leave it saved all the same.
    pub(super) fn undone(&mut self, id: &Id) {
        if let Some(known) = self.known.get_mut(id) {
            known.is_spared = false;
            known.may_stay = true;
        }
    }

    pub(super) fn deleted_by_hand(&mut self, id: &Id) {
        let is_listed = self.is_listed(id);
        let known = self.forget(id);
        // Its entry may have replaced that of a chosen namesake before a run saw that one gone. No list leads to that choice any more.
        let hides_choice = self.chosen_before.contains(id);
        if !is_listed || hides_choice {
            self.deleted_unseen.insert(id.clone());
            self.marked_without_list.extend((known.is_chosen || hides_choice).then(|| id.clone()));
        }
        self.chosen_before.extend(known.is_chosen.then(|| id.clone()));
    }

    /// Whether a list is certain to have it.
    fn is_listed(&self, id: &Id) -> bool {
        self.record_of(id).is_none() && self.known.get(id).is_some_and(|known| !known.entries.is_empty() && !known.is_let_go)
    }

    /// The resource is gone. Returns what was true of it.
    fn forget(&mut self, id: &Id) -> Known {
        let is_listed = self.is_listed(id);
        let known = self.known.remove(id).unwrap_or_default();
        if !is_listed {
            self.marked_without_list.extend(known.named.iter().cloned());
        }
        self.named_before.insert(id.clone(), known.named.clone());
        known
    }

    /// The resources whose marks the docs let stay. Only a run can ask AWS, and none starts if no state and no list has the marked
    /// resource or what has needed it.
    pub(super) fn marked_for_good(&self) -> impl Iterator<Item = &Id> {
        self.deleted_unseen.intersection(&self.marked_without_list)
    }

    /// Someone has asked to save it. The choice and the mark of its key can be written whatever Ebb answers.
    pub(super) fn chosen(&mut self, part: &Part) {
        let known = self.known.entry(part.id()).or_default();
        known.may_stay = true;
        known.is_chosen = true;
        self.saved_names.insert(part.id());
        if self.record_of(&part.id()).is_some() {
            self.marked_without_list.extend(part.key().cloned());
        }
    }

    /// Its stack does not record it any more, and no teardown has listed it.
    pub(super) fn let_go(&mut self, id: &Id) {
        let known = self.known.entry(id.clone()).or_default();
        (known.may_stay, known.is_let_go) = (true, true);
    }

    /// `cdkd destroy` has deleted the state, and has left these `things`. It lists none of them.
    pub(super) fn destroyed_by_cdkd(&mut self, stack: &str, things: &BTreeMap<Id, Thing>) {
        let life = self.lives[stack].clone();
        let snapshots: Vec<(&Id, &Id)> = things.iter().filter_map(|(id, thing)| Some((id, thing.copy_of.as_ref()?))).collect();
        for (snapshot, database) in snapshots {
            if !self.known.contains_key(snapshot) {
                let known_database = &self.known[database];
                // A snapshot needs only the keys. But one that no list has also keeps the marks of its database from ending.
                let (needs, named) = (keys_among(&known_database.needs), known_database.named.clone());
                self.known.insert(snapshot.clone(), Known { needs, named, may_stay: true, ..Known::default() });
            }
        }
        for part in &life.parts {
            let log_group = part.id().is(FUNCTION).then(|| part.log_group().id());
            for id in [part.id()].into_iter().chain(log_group) {
                if things.contains_key(&id) {
                    self.let_go(&id);
                } else {
                    self.deleted_by_hand(&id);
                }
            }
        }
        for orphan in &life.orphans {
            self.let_go(&orphan.id());
            // The docs spare a leftover only while a state has it among its orphans. Afterwards its entry counts again.
            if !self.known[&orphan.id()].entries.is_empty() {
                self.known.entry(orphan.id()).or_default().is_orphan = false;
            }
        }
        self.lives.remove(stack);
    }

    /// The stack whose state records it, and its row.
    pub(super) fn record_of(&self, id: &Id) -> Option<(&str, &Part)> {
        self.lives.iter().find_map(|(stack, life)| Some((stack.as_str(), life.parts.iter().find(|part| part.id() == *id)?)))
    }

    fn needs(&self, id: &Id) -> BTreeSet<Id> {
        let rows = self.lives.values().flat_map(|life| life.parts.iter().chain(&life.orphans));
        rows.filter(|part| part.id() == *id).flat_map(needs_of).chain(self.known[id].needs.iter().cloned()).collect()
    }

    /// The resources that need it, in the stacks whose states are certain to record them.
    fn living_users(&self, id: &Id) -> Vec<Id> {
        let rows = self.lives.values().filter(|life| !life.is_ending).flat_map(|life| &life.parts);
        rows.filter(|part| part.needs().contains(id)).map(Part::id).collect()
    }

    /// A run about this resource has read all states. If it is a key, the data that names it needs it from now on.
    fn saw_data_of(&mut self, id: &Id) {
        for data in self.living_users(id).into_iter().filter(|user| id.is(KEY) && !user.is(FUNCTION)) {
            self.known.entry(data).or_default().needs.insert(id.clone());
        }
    }

    /// Whether a teardown of another stack can mark it. It finds a key by its ID alone, and all else in a state or a list.
    fn can_be_marked(&self, id: &Id) -> bool {
        id.is(KEY) || self.is_listed(id) || self.record_of(id).is_some()
    }

    /// A teardown has deleted the state. What still exists is left.
    pub(super) fn ended(&mut self, stack: &str, began: Instant, delete_retained: bool, is_calm: bool) {
        let life = self.lives[stack].clone();
        for part in life.parts.iter().chain(&life.orphans) {
            let needs: Vec<Id> = needs_of(part).into_iter().filter(|need| self.can_be_marked(need)).collect();
            let Some(known) = self.known.get_mut(&part.id()) else { continue };
            known.entries.insert(stack.to_owned(), began);
            // Then it stays only for others, and goes with `deleteData`.
            let is_released = delete_retained && part.deletion_policy() == "Retain";
            known.policy = if is_released { "Delete" } else { part.deletion_policy() }.to_owned();
            known.needs.extend(needs);
            (known.last_use, known.is_let_go) = (Use::NotSeen, false);
            if is_calm {
                self.saw_data_of(&part.id());
            }
        }
        self.lives.remove(stack);
    }

    /// A run about the list of this stack begins. Even if it is disturbed, it may find that a use has ended.
    pub(super) fn will_look_at(&mut self, stack: &str, now: Instant) {
        for id in self.listed_by(stack) {
            let is_unused = self.living_users(&id).is_empty();
            let known = self.known.entry(id).or_default();
            if is_unused && matches!(known.last_use, Use::Seen) {
                known.last_use = Use::Ended(now);
            }
        }
    }

    /// A run that nothing has disturbed has looked at the list of this stack, and at all states.
    pub(super) fn looked_at(&mut self, stack: &str) {
        for id in self.listed_by(stack) {
            let entries = &self.known[&id].entries;
            let is_latest = entries.values().max() == entries.get(stack);
            match self.record_of(&id).map(|(stack, _)| self.lives[stack].is_ending) {
                Some(true) => {}
                Some(false) => drop(self.known.entry(id).or_default().entries.remove(stack)),
                None if is_latest && !self.living_users(&id).is_empty() => {
                    self.saw_data_of(&id);
                    self.known.entry(id).or_default().last_use = Use::Seen;
                }
                None => {}
            }
        }
    }

    fn listed_by(&self, stack: &str) -> Vec<Id> {
        self.known.iter().filter(|(_, known)| known.entries.contains_key(stack)).map(|(id, _)| id.clone()).collect()
    }

    /// Takes note of a delete, and returns the rules that it breaks.
    pub(super) fn deleted(&mut self, deletion: &Deletion, asked: &Asked) -> Vec<String> {
        let Deletion { id, snapshot, .. } = deletion;
        let needs = self.needs(id);
        let known = self.forget(id);
        let record = self.record_of(id);
        let policy = record.map_or(known.policy.as_str(), |(_, part)| part.deletion_policy());
        let is_own = asked.left_before.is_none() && record.is_some_and(|(stack, _)| stack == asked.stack);
        let users: Vec<&Id> = self.known.keys().filter(|other| self.needs(other).contains(id)).collect();
        let left_at = known.entries.values().max();
        let is_due = left_at.zip(asked.left_before).is_some_and(|(left_at, before)| *left_at <= before);
        let had_time_to_undo = match known.last_use {
            Use::NotSeen => true,
            Use::Seen => false,
            Use::Ended(at) => asked.left_before.is_some_and(|before| at <= before),
        };
        let is_database = id.is("AWS::RDS::DBInstance") || id.is("AWS::RDS::DBCluster");
        let rules = [
            (!users.is_empty(), format!("{users:?} need it")),
            (record.is_some() && !is_own, "a state records it".to_owned()),
            (known.is_orphan, "it is an orphan".to_owned()),
            (known.is_spared, "someone has saved or dismissed it".to_owned()),
            (record.is_none() && !is_due && !id.is(LOG_GROUP), format!("it is not due: its entries are {:?}", known.entries)),
            (record.is_none() && !had_time_to_undo, "olderThan has not passed since a run found it unused".to_owned()),
            (policy == "Retain" && !asked.delete_retained, "the request lacks deleteRetained".to_owned()),
            (is_database && policy == "Snapshot" && snapshot.is_none(), "it has no final snapshot".to_owned()),
        ];
        let broken =
            rules.into_iter().filter(|(is_broken, _)| *is_broken).map(|(_, why)| format!("{id:?} is deleted, but {why}"));
        let broken = broken.collect();
        if let Some(snapshot) = snapshot {
            let keys = keys_among(&needs);
            let (entries, policy) = ([(asked.stack.clone(), asked.began)].into(), "Retain".to_owned());
            self.known.insert(snapshot.clone(), Known { entries, policy, needs: keys.clone(), named: keys, ..Known::default() });
        }
        broken
    }

    /// The clusters that stay although one of these deletes was of their member.
    pub(super) fn broken_clusters(&self, deletions: &[Deletion]) -> Vec<&Id> {
        let has_lost =
            |known: &Known| deletions.iter().any(|gone| gone.id.is("AWS::RDS::DBInstance") && known.named.contains(&gone.id));
        self.known.iter().filter(|(id, known)| id.is("AWS::RDS::DBCluster") && has_lost(known)).map(|(id, _)| id).collect()
    }

    /// What only a person is sure to delete.
    pub(super) fn never_deleted(&self) -> Vec<&Id> {
        let stays =
            |id: &Id, known: &Known| known.is_spared || known.is_orphan || known.may_stay || self.saved_names.contains(id);
        self.known.iter().filter(|(id, known)| stays(id, known)).map(|(id, _)| id).collect()
    }

    /// What exists although Ebb may delete it, and nothing that stays has ever named it.
    pub(super) fn needless(&self) -> Vec<&Id> {
        let mut next = self.never_deleted();
        let mut staying = BTreeSet::new();
        while let Some(id) = next.pop() {
            if staying.insert(id) {
                next.extend(self.known.get(id).into_iter().flat_map(|known| &known.named));
            }
        }
        self.known.keys().filter(|id| !staying.contains(id)).collect()
    }
}
