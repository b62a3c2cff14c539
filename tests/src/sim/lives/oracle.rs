//! Knows from the generator's own steps what may be deleted. It reads nothing that Ebb has stored.
//!
//! Ebb sees a state only in a run. So a resource that a stack lets go of between two runs has no new entry, and needs nothing that
//! it did not need before.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::Millis;

use super::Part;
use super::account::{Deletion, FUNCTION, Id, LOG_GROUP};

/// The last deployment of a stack that still has a state.
#[derive(Clone, Debug, Default)]
pub(super) struct Life {
    pub(super) parts: Vec<Part>,
    pub(super) orphans: Vec<Part>,
    /// A teardown has begun, so the state may differ.
    pub(super) is_ending: bool,
}

/// What is true of a resource that exists.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    /// The stacks that have left it, and when their teardown began. An adoption that a run has seen ends an entry.
    pub(super) entries: BTreeMap<String, Millis>,
    /// The `DeletionPolicy` with which it was left last.
    policy: String,
    /// What it has needed whenever a teardown left it.
    needs: BTreeSet<Id>,
    /// What it has ever named, also where Ebb could not see that.
    named: BTreeSet<Id>,
    /// Someone has dismissed it, or `retainResources` has named it.
    pub(super) is_spared: bool,
    pub(super) is_orphan: bool,
    /// Ebb may or may not know of it, so nothing says that it has to go.
    pub(super) may_stay: bool,
}

/// What a run was asked.
#[derive(Clone, Debug, Default)]
pub(super) struct Asked {
    pub(super) stack: String,
    pub(super) began: Millis,
    /// For a run of leftovers: the latest time at which they may have been left.
    pub(super) left_before: Option<Millis>,
    pub(super) delete_retained: bool,
}

#[derive(Default)]
pub(super) struct Oracle {
    pub(super) lives: BTreeMap<String, Life>,
    pub(super) known: BTreeMap<Id, Known>,
    /// What deleted resources have named. Ebb may take a namesake for such a holder, and keep that for it.
    named_before: BTreeMap<Id, BTreeSet<Id>>,
}

fn is_member(part: &Part) -> bool {
    part.properties().contains_key("DBClusterIdentifier")
}

fn needs_of(part: &Part) -> Vec<Id> {
    let log_group = part.id().is(FUNCTION).then(|| part.log_group().id());
    part.names.iter().cloned().chain(log_group).collect()
}

impl Oracle {
    pub(super) fn deployed(&mut self, stack: &str, life: Life) {
        for part in life.parts.iter().chain(&life.orphans) {
            let before = self.named_before.get(&part.id()).cloned().unwrap_or_default();
            self.known.entry(part.id()).or_default().named.extend(needs_of(part).into_iter().chain(before));
            if part.id().is(FUNCTION) {
                self.known.entry(part.log_group().id()).or_default();
            }
            if let Some(cluster) = part.names.first().filter(|_| is_member(part)) {
                self.known.entry(cluster.clone()).or_default().named.insert(part.id());
            }
        }
        for orphan in &life.orphans {
            self.known.entry(orphan.id()).or_default().is_orphan = true;
        }
        self.lives.insert(stack.to_owned(), life);
    }

    pub(super) fn deleted_by_hand(&mut self, id: &Id) {
        self.named_before.insert(id.clone(), self.known.remove(id).unwrap_or_default().named);
    }

    /// The stack whose state records it, and its row.
    pub(super) fn record_of(&self, id: &Id) -> Option<(&str, &Part)> {
        self.lives.iter().find_map(|(stack, life)| Some((stack.as_str(), life.parts.iter().find(|part| part.id() == *id)?)))
    }

    fn needs(&self, id: &Id) -> BTreeSet<Id> {
        let rows = self.lives.values().flat_map(|life| life.parts.iter().chain(&life.orphans));
        rows.filter(|part| part.id() == *id).flat_map(needs_of).chain(self.known[id].needs.iter().cloned()).collect()
    }

    /// A teardown has deleted the state. What still exists is left.
    pub(super) fn ended(&mut self, stack: &str, began: Millis, delete_retained: bool) {
        let life = self.lives.remove(stack).unwrap_or_default();
        for part in life.parts.iter().chain(&life.orphans) {
            if let Some(known) = self.known.get_mut(&part.id()) {
                known.entries.insert(stack.to_owned(), began);
                // Then it stays only for others, and goes with `deleteData`.
                let is_released = delete_retained && part.deletion_policy() == "Retain";
                known.policy = if is_released { "Delete" } else { part.deletion_policy() }.to_owned();
                known.needs.extend(needs_of(part));
            }
        }
    }

    /// A run has looked at the list of this stack, and at all states.
    pub(super) fn looked_at(&mut self, stack: &str) {
        let adopted: Vec<Id> =
            self.lives.values().filter(|life| !life.is_ending).flat_map(|life| &life.parts).map(Part::id).collect();
        for id in adopted {
            if let Some(known) = self.known.get_mut(&id) {
                known.entries.remove(stack);
            }
        }
    }

    /// Takes note of a delete, and returns the rules that it breaks.
    pub(super) fn deleted(&mut self, deletion: &Deletion, asked: &Asked) -> Vec<String> {
        let Deletion { id, snapshot, .. } = deletion;
        let needs = self.needs(id);
        let known = self.known.remove(id).expect("only what exists is deleted");
        self.named_before.insert(id.clone(), known.named.clone());
        let record = self.record_of(id);
        let policy = record.map_or(known.policy.as_str(), |(_, part)| part.deletion_policy());
        let is_own = asked.left_before.is_none() && record.is_some_and(|(stack, _)| stack == asked.stack);
        let users: Vec<&Id> = self.known.keys().filter(|other| self.needs(other).contains(id)).collect();
        let left_at = known.entries.values().max();
        let is_due = left_at.zip(asked.left_before).is_some_and(|(left_at, before)| *left_at <= before);
        let is_database = id.is("AWS::RDS::DBInstance") || id.is("AWS::RDS::DBCluster");
        let rules = [
            (!users.is_empty(), format!("{users:?} need it")),
            (record.is_some() && !is_own, "a state records it".to_owned()),
            (known.is_orphan, "it is an orphan".to_owned()),
            (known.is_spared && (!is_own || policy == "Retain"), "it is dismissed, or retainResources has named it".to_owned()),
            (record.is_none() && !is_due && !id.is(LOG_GROUP), format!("it is not due: its entries are {:?}", known.entries)),
            (policy == "Retain" && !asked.delete_retained, "the request lacks deleteRetained".to_owned()),
            (is_database && policy == "Snapshot" && snapshot.is_none(), "it has no final snapshot".to_owned()),
        ];
        let broken =
            rules.into_iter().filter(|(is_broken, _)| *is_broken).map(|(_, why)| format!("{id:?} is deleted, but {why}"));
        let broken = broken.collect();
        if let Some(snapshot) = snapshot {
            let keys: BTreeSet<Id> = needs.into_iter().filter(|need| need.is("AWS::KMS::Key")).collect();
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

    /// What exists although Ebb may delete it, and nothing that stays has ever named it.
    pub(super) fn needless(&self) -> Vec<&Id> {
        let is_never_deleted = |known: &Known| known.is_spared || known.is_orphan || known.may_stay;
        let mut next: Vec<&Id> = self.known.iter().filter(|(_, known)| is_never_deleted(known)).map(|(id, _)| id).collect();
        let mut staying = BTreeSet::new();
        while let Some(id) = next.pop() {
            if staying.insert(id) {
                next.extend(self.known.get(id).into_iter().flat_map(|known| &known.named));
            }
        }
        self.known.keys().filter(|id| !staying.contains(id)).collect()
    }
}
