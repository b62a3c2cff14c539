//! Says which entries of a list a teardown with `onlyLeftovers` may delete, as far as the state bucket tells. The neighbours and
//! AWS can let more entries stay, and the table of what stays says what stays with each. Nothing here refuses the run: an entry
//! that may not be deleted stays in the list, with the reason.
//!
//! For example, a list has a table, a bucket that someone has dismissed, and the key of both. The choice bars the bucket. The
//! plan then retains the key for it, and deletes only the table.
//!
//! A reason advises a flag only if the bucket shows no second reason for the entry to stay.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::TriedCreate;
use ebb_model::cdkd::keys::needed_key;
use ebb_model::cdkd::kms::key_id;
use ebb_model::{Code, Run};

use super::finding::Finding;
use crate::guardrails::self_protection::SelfProtection;
use crate::leftovers::{Lives, WhyEntryStays, names, parts};
use crate::needs::keys_named_by;
use crate::stored::list::{Entry, Kind, LeftBy, List};
use crate::stored::record::LeftoversOfRun;
use crate::{Guardrails, RunRecord};

#[derive(Clone, Debug, Default)]
pub struct ChosenLeftovers {
    pub listed: LeftoversOfRun,
    /// Says why each entry stays for itself, for its saved row or for a guardrail, by its ID in the run.
    pub(crate) bars: BTreeMap<String, WhyEntryStays>,
    /// These four hold what the causes of the same names have found.
    pub(super) marked: Vec<Finding>,
    pub(super) left_again: Vec<Finding>,
    pub(super) retained_elsewhere: Vec<Finding>,
    pub(super) retained_again: Vec<Finding>,
    /// Holds the entries that end without a delete, and the reasons that get other words.
    pub last_words: Vec<Finding>,
    /// These entries would stay for a person's choice, if the request did not confirm them.
    pub overridden: BTreeSet<String>,
    /// A mark says that something outside the list needs these entries, whatever else they stay for.
    pub needed_outside: BTreeSet<String>,
    /// Lists the creates of failed deployments that have met an entry since the list was written.
    pub tried_creates: Vec<TriedCreate>,
}

impl ChosenLeftovers {
    /// Decides which entries stay because of their causes, their age or a guardrail. The [causes](super::causes) then add
    /// what the rest of the bucket says.
    pub fn choose(list: &List, run: &Run, guardrails: &Guardrails, own: &SelfProtection<'_>) -> ChosenLeftovers {
        let entries = list.entries.iter().filter(|entry| entry.kind != Kind::PendingDeletion);
        let entries: BTreeMap<String, Entry> =
            entries.map(|entry| (format!("{}/{}", run.stack, entry.name_in_run()), entry.clone())).collect();
        let bar = |entry: &Entry| entry.bar(run).or_else(|| guardrail(entry, list, run, guardrails, own));
        let bars = entries.iter().filter_map(|(id, entry)| Some((id.clone(), bar(entry)?))).collect();
        let chosen = entries.iter().filter(|(_, entry)| entry.dismissed || entry.cause == Some(LeftBy::RetainResources));
        let overridden = chosen.filter(|(_, entry)| entry.is_confirmed_by(run)).map(|(id, _)| id.clone()).collect();
        let mut choice = ChosenLeftovers {
            listed: LeftoversOfRun { entries, ..LeftoversOfRun::default() },
            bars,
            overridden,
            ..ChosenLeftovers::default()
        };
        choice.hold_stored_needs(run);
        choice
    }

    /// Notes that an entry without a row retains all that it has named, because the table of what stays cannot decide about it.
    /// Such a part and its whole retain each other.
    fn hold_stored_needs(&mut self, run: &Run) {
        let listed = &self.listed;
        let mut holds = listed.holds.clone();
        for (id, entry) in &listed.entries {
            let is_held = |(other_id, other): &(&String, &Entry)| {
                let is_needed =
                    entry.row_name().is_none() && !other.is_copy() && names(other).any(|name| entry.facts.needs.contains(name));
                // AWS can never say that a begun create has made nothing, so a person does.
                let is_waived = entry.is_begun_create() && (entry.dismissed || other.are_needs_overridden(run));
                *other_id != id && is_needed && !is_waived || listed.is_part(other_id, id) || listed.is_part(id, other_id)
            };
            for (other_id, _) in listed.entries.iter().filter(is_held) {
                holds.entry(id.clone()).or_default().insert(other_id.clone());
            }
        }
        self.listed.holds = holds;
    }

    /// Decides about each entry again with its saved row, which can show a protecting tag or an unknown schema. It also finds
    /// which entries are parts of others.
    pub fn add_rows(&mut self, run: &Run, lives: &Lives, guardrails: &Guardrails, own: &SelfProtection<'_>) {
        let mut has_lost_any = false;
        for (id, entry) in &mut self.listed.entries {
            let saved = lives.saved_row(entry);
            if saved.is_none() && entry.row_name().is_some() {
                *entry = lives.checked(entry);
                has_lost_any = true;
            }
            let row = entry.row_from(saved);
            // The marks of its keys end with an orphan, and only its row tells which keys these are.
            if entry.kind == Kind::Orphan && entry.row_name().is_some() {
                entry.facts.needs.extend(keys_named_by(&row, &BTreeMap::new()).into_iter().map(str::to_owned));
            }
            let protected =
                || guardrails.check_tags(&row).err().map(|refusal| WhyEntryStays::new(Code::Guardrail, refusal.message));
            let is_own = || own.reason(&row).map(|why| WhyEntryStays::new(Code::OwnResource, why));
            // A protected leftover retains more than one that only lacks an option.
            match protected().or_else(is_own).or_else(|| lives.schema_bar(entry, guardrails.schemas)) {
                Some(guard) => drop(self.bars.insert(id.clone(), guard)),
                None => self.bars.extend(entry.bar(run).map(|bar| (id.clone(), bar))),
            }
        }
        if has_lost_any {
            self.hold_stored_needs(run);
        }
        self.listed.wholes = parts::find_parts(&self.listed, lives, run);
        self.retain_parts_without_proof();
    }

    /// Says whether any entry may be deleted.
    pub(crate) fn has_any(&self) -> bool {
        self.bars.len() < self.listed.entries.len()
    }

    /// Returns the paths of the marks of a key under its ID and its aliases, or that of an alias. Any other leftover has none.
    pub fn key_marks(entry: &Entry) -> Vec<String> {
        if !entry.resource_type.starts_with("AWS::KMS::") {
            return Vec::new();
        }
        names(entry).filter_map(key_id).map(needed_key).collect()
    }

    /// Returns the IDs and aliases of the keys that the entries need, also in other stacks.
    pub fn needed_keys(&self) -> BTreeSet<&str> {
        self.listed.entries.values().flat_map(|entry| &entry.facts.needs).filter_map(|id| key_id(id)).collect()
    }

    /// Lets the run delete at most `most` entries, so that a long list is deleted in several runs.
    pub fn limit(&mut self, most: usize) {
        self.listed.most = Some(most).filter(|most| *most < self.listed.entries.len());
    }

    /// Returns what stays for its own entry, its row or a guardrail.
    pub(super) fn own_findings(&self) -> Vec<Finding> {
        self.bars.iter().map(|(id, bar)| Finding::new(id, bar.code, &bar.why)).collect()
    }

    /// Moves the entries into the run's first record.
    pub(super) fn move_list_into(&mut self, record: &mut RunRecord) {
        let newest = self.listed.entries.values().max_by_key(|entry| entry.left_at);
        record.traces.owner = newest.and_then(|entry| entry.owner.clone());
        // The final snapshot of a leftover needs what that needed.
        let with_copies = self.listed.entries.iter().filter(|(_, entry)| {
            !entry.is_copy() && entry.kind != Kind::LogGroup && ebb_catalog::can_hold_data(&entry.resource_type)
        });
        record.traces.facts.extend(with_copies.map(|(id, entry)| (id.clone(), entry.facts.clone())));
        record.traces.listed = std::mem::take(&mut self.listed);
        record.traces.tried_creates = std::mem::take(&mut self.tried_creates);
    }

    /// Lets each part stay whose whole lacks the proof, such as the policy that a preview has given to an imported bucket.
    fn retain_parts_without_proof(&mut self) {
        for (id, bar) in self.bars.clone() {
            if bar.code == Code::UnprovenOrigin {
                for part in self.listed.with_parts(&id) {
                    self.bars.entry(part.to_owned()).or_insert_with(|| bar.clone());
                }
            }
        }
    }
}

/// Returns why the entry stays if a guardrail or Ebb's self-protection forbids its delete, if the list retains it as a log
/// group, or if it waits after a use.
fn guardrail(entry: &Entry, list: &List, run: &Run, guardrails: &Guardrails, own: &SelfProtection<'_>) -> Option<WhyEntryStays> {
    let row = entry.row();
    let types = [Some(&*entry.resource_type), ebb_catalog::find(&row.resource_type).same_as];
    if let Some(denied) = types.into_iter().flatten().find(|name| guardrails.denies_type(name)) {
        return Some(WhyEntryStays::new(Code::Guardrail, format!("the parameter DenyTypes matches {denied}")));
    }
    let has_rights = run.target.is_some() || guardrails.extended_rights;
    if !has_rights && let Some(action) = ebb_catalog::extended_rights::needed_by(&row.resource_type) {
        return Some(WhyEntryStays::new(
            Code::Guardrail,
            format!("its delete needs {action}, which the parameter ExtendedRights grants"),
        ));
    }
    if entry.kind == Kind::LogGroup && list.retained_logs.contains(&entry.physical_id) {
        return Some(WhyEntryStays::new(Code::Retained, "a resource that an earlier teardown removed from the state retains it"));
    }
    if entry.waits_after_use(run, |stack| guardrails.is_preview(stack)) {
        let why = "a stack that is no preview has used it, so it stays for 14 days after that use";
        return Some(WhyEntryStays::new(Code::Retained, why));
    }
    let stack_guardrail =
        guardrails.check_stack(entry.origin().0).err().map(|refusal| WhyEntryStays::new(Code::Guardrail, refusal.message));
    stack_guardrail.or_else(|| own.reason(&row).map(|why| WhyEntryStays::new(Code::OwnResource, why)))
}
