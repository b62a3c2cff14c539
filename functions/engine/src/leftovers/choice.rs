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
use ebb_model::cdkd::state::RetainedFile;
use ebb_model::time::words;
use ebb_model::{Code, RequestOption, Run, StackRef};

use super::parts;
use crate::guardrails::self_protection::SelfProtection;
use crate::leftovers::{Lives, ONLY_IF_CONFIRMED, WhyEntryStays};
use crate::marks::Marked;
use crate::marks::holder::{Gone, outlasts_other_stacks};
use crate::needs::keys_named_by;
use crate::retention::causes::retained_elsewhere::Retainers;
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind, LeftBy, List};
use crate::stored::mark::Holder;
use crate::stored::record::{Existence, LeftoversOfRun};
use crate::{Guardrails, RunRecord, Status};

/// cdkd notes `keptAt` a moment after Ebb has noted the time of an entry.
const SAME_TEARDOWN: ebb_model::Millis = 10 * 60_000;

#[derive(Clone, Debug, Default)]
pub struct ChosenLeftovers {
    pub listed: LeftoversOfRun,
    /// Says why each entry stays that the run may not delete, by its ID in the run.
    pub bars: BTreeMap<String, WhyEntryStays>,
    /// These entries would stay for a person's choice, if the request did not confirm them.
    pub overridden: BTreeSet<String>,
    /// A mark says that something outside the list needs these entries, whatever else they stay for.
    pub needed_outside: BTreeSet<String>,
    /// Lists the creates of failed deployments that have met an entry since the list was written.
    pub tried_creates: Vec<TriedCreate>,
}

impl ChosenLeftovers {
    /// Decides which entries stay because of their causes, their age or a guardrail. The `add_…` methods then apply the rest of
    /// the bucket.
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

    /// Lets the entry `id` stay for `bar`, unless it has a reason already. A person's choice replaces a reason that only tells of
    /// options, of an age or of a missing proof, because more stays with a choice.
    fn retain(&mut self, id: &str, bar: WhyEntryStays) {
        let is_weak = |known: &WhyEntryStays| matches!(known.code, Code::Retained | Code::UnprovenOrigin);
        if self.bars.get(id).is_none_or(|known| is_weak(known) && bar.code == Code::RetainedByRequest) {
            self.bars.insert(id.to_owned(), bar);
        }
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

    /// Applies the mark `path` of the entry `id`. If the mark lists another entry of this list, `id` stays only if that one
    /// stays.
    pub fn add_mark(&mut self, run: &Run, id: &str, path: &str, holders: &[Holder], gone: &Gone) {
        let Some(entry) = self.listed.entries.get(id).cloned() else { return };
        let why = |holder: &Holder| holder.reason(path, run);
        if !holders.is_empty() {
            self.listed.marks.insert(path.to_owned());
        }
        for choice in holders.iter().filter(|holder| holder.kind.is_choice() && holder.may_mean(&entry, &run.region)) {
            if entry.is_confirmed_by(run) {
                self.overridden.insert(id.to_owned());
            } else {
                self.retain(id, WhyEntryStays::new(Code::RetainedByRequest, format!("{ONLY_IF_CONFIRMED}: {}", why(choice))));
            }
        }
        for holder in Marked::from_entry(run, &entry).needs(holders, gone) {
            let (list, mut is_listed) = (run.key(), false);
            for (other_id, other) in &self.listed.entries {
                let sameness = holder.compare_entry(other, &list);
                is_listed |= sameness == Sameness::Same;
                if sameness != Sameness::Different && other_id != id {
                    self.listed.holds.entry(other_id.clone()).or_default().insert(id.to_owned());
                }
            }
            if !is_listed {
                self.needed_outside.insert(id.to_owned());
                self.listed.stay_anyway.extend((entry.kind == Kind::Orphan).then(|| id.to_owned()));
                self.retain(id, WhyEntryStays::new(Code::StillNeeded, format!("it stays for other data: {}", why(holder))));
                self.listed.unasked.extend((!holder.may_end_in(run) || holder.is_for_unknown_copies()).then(|| id.to_owned()));
            }
        }
    }

    /// Applies the `retained.json` of `stack`. `None` is a file that Ebb cannot read, and so cannot change.
    pub fn add_retained_file(&mut self, run: &Run, stack: &str, file: Option<&RetainedFile>) {
        let stack_entries =
            self.listed.entries.iter().filter(|(_, entry)| entry.kind == Kind::Retained && entry.origin().0 == stack);
        for (id, entry) in Vec::from_iter(stack_entries.map(|(id, entry)| (id.clone(), entry.clone()))) {
            let Some(file) = file else {
                let path = run.key().sibling(stack).retained();
                self.retain(
                    &id,
                    WhyEntryStays::new(Code::NotChecked, format!("Ebb cannot read {path}, which may let a deployment adopt it")),
                );
                continue;
            };
            let found = file.entries_of(&entry.resource_type, &entry.physical_id);
            // A later deployment has adopted it, and `cdkd destroy` has retained it again.
            let retained_at = file.retained_at(&entry.resource_type, &entry.physical_id);
            let is_young =
                |at: &u64| *at > entry.left_at + SAME_TEARDOWN && run.options.only_leftovers.is_none_or(|only| !only.takes(*at));
            if let Some(at) = retained_at.filter(is_young) {
                self.retain(
                    &id,
                    WhyEntryStays::new(
                        Code::Retained,
                        format!("it is too young: cdkd retained it again on {}", words::in_utc(at)),
                    ),
                );
            }
            self.listed.adoptable.extend((!found.is_empty()).then_some((id, found)));
        }
    }

    /// Applies the list of a stack that may have adopted a resource and left it again. The later entry decides. But about
    /// a log group, the stack that has recorded it decides, and not one that has only written to it.
    pub fn add_list(&mut self, run: &Run, other_stack: &StackRef, list: &List) {
        let mut bars = Vec::new();
        let mut writer_bars = Vec::new();
        let own =
            Vec::from_iter(self.listed.entries.iter().map(|(id, entry)| (id, entry, Known::from_entry(entry, &run.region))));
        for other in list.entries.iter().filter(|other| !other.is_copy() && other.kind != Kind::PendingDeletion) {
            // A history says only that the stack had it at some time.
            let is_from_events = other.kind == Kind::Orphan && other.saved_row.is_none();
            let known = Known::from_entry(other, &other_stack.region);
            let may_be_it = own
                .iter()
                .filter(|(_, entry, own)| own.compare_names(&known) != Sameness::Different && entry.key() != other.key());
            for &(id, entry, _) in may_be_it {
                let place = format!("{} in {}", other_stack.stack, other_stack.region);
                let is_chosen = other.has_choice_without_mark() && !entry.has_other_unique_id(other);
                if is_chosen && entry.is_confirmed_by(run) {
                    self.overridden.insert(id.clone());
                }
                if is_chosen && !entry.is_confirmed_by(run) {
                    let why = format!("{ONLY_IF_CONFIRMED}: someone has chosen to retain it among the leftovers of {place}");
                    bars.push((id.clone(), WhyEntryStays::new(Code::RetainedByRequest, why)));
                } else if entry.is_of_writer() && other.is_recorded_log_group() {
                    let why = format!("{place} has recorded it, so Ebb deletes it only as a leftover of that stack");
                    writer_bars.push((id.clone(), WhyEntryStays::new(Code::StillNeeded, why)));
                } else if entry.is_recorded_log_group() && other.is_of_writer() {
                    // The time to undo counts from the last writer.
                    if let Some(why) = other.too_young(run) {
                        bars.push((
                            id.clone(),
                            WhyEntryStays::new(Code::Retained, format!("{place} has written to it, so {why}")),
                        ));
                    }
                } else if entry.left_state_at() < other.left_state_at() && !(is_from_events && entry.row_name().is_some()) {
                    bars.push((id.clone(), WhyEntryStays::new(Code::StillNeeded, format!("{place} has left it again later"))));
                } else if (entry.cause == Some(LeftBy::MadeByAws)
                    || entry.facts.is_only_retained && !other.facts.is_only_retained)
                    && other.retains_log_group()
                    && !lifts_retention(run, entry, other)
                {
                    bars.push((
                        id.clone(),
                        WhyEntryStays::new(
                            Code::Retained,
                            format!("{place} has retained it. With confirmResources, Ebb deletes it"),
                        ),
                    ));
                }
            }
        }
        for (id, bar) in writer_bars {
            // A reason that advises a flag or a confirmation would mislead.
            if self.bars.get(&id).is_some_and(|known| known.code == Code::Retained) {
                self.bars.remove(&id);
            }
            bars.push((id, bar));
        }
        for (id, bar) in bars {
            if bar.code == Code::StillNeeded && !self.bars.contains_key(&id) {
                self.listed.left_again.insert(id.clone());
            }
            self.retain(&id, bar);
        }
    }

    /// Applies what other stacks have retained. `marked` has the entries of the marks, by the ID of each leftover. Returns the IDs
    /// of those leftovers, even if the run may delete them.
    pub fn add_retainers(&mut self, retainers: Retainers<'_>, marked: &BTreeMap<String, Vec<Holder>>) -> BTreeSet<String> {
        let run = retainers.run;
        let mut retained = BTreeSet::new();
        for (id, entry) in self.listed.entries.iter().filter(|(_, entry)| outlasts_other_stacks(&entry.resource_type)) {
            let holders = marked.get(id).map(Vec::as_slice).unwrap_or_default();
            let data = Known::from_entry(entry, &run.region);
            if retainers.is_retained_by_another(&data, holders) {
                retained.insert(id.clone());
            }
            if !self.bars.contains_key(id)
                && let Some(why) = retainers.why_it_stays(&data, holders)
            {
                let option = if run.options.delete_retained {
                    ""
                } else {
                    run.offer(RequestOption::DeleteRetained.field(), ". Its delete needs deleteRetained")
                };
                self.bars.insert(id.clone(), WhyEntryStays::new(Code::Retained, why + option));
            }
        }
        retained
    }

    /// Lets the run delete at most `most` entries, so that a long list is deleted in several runs.
    pub fn limit(&mut self, most: usize) {
        self.listed.most = Some(most).filter(|most| *most < self.listed.entries.len());
    }

    /// Writes these decisions into the run's first record. The first wave asks AWS whether what stays still exists.
    pub(crate) fn apply(self, record: &mut RunRecord) {
        for (id, bar) in self.bars {
            // What `begin` has found about its delete does not count, such as a missing ID.
            record.reopen(&id);
            record.settle(&id, Status::Retained, bar.code, &bar.why);
            let (Some(row), Some(entry)) = (record.resources.get_mut(&id), self.listed.entries.get(&id)) else { continue };
            row.stay.existence = (entry.can_be_asked() || entry.probe().is_some()).then_some(Existence::NotAsked);
            if bar.code == Code::RecordGone {
                row.stay.existence = Some(Existence::Gone);
                row.delete.already = true;
            }
            if row.physical_id.is_empty() {
                row.physical_id.clone_from(&entry.physical_id);
            }
        }
        let newest = self.listed.entries.values().max_by_key(|entry| entry.left_at);
        record.traces.owner = newest.and_then(|entry| entry.owner.clone());
        // The final snapshot of a leftover needs what that needed.
        let with_copies = self.listed.entries.iter().filter(|(_, entry)| {
            !entry.is_copy() && entry.kind != Kind::LogGroup && ebb_catalog::can_hold_data(&entry.resource_type)
        });
        record.traces.facts.extend(with_copies.map(|(id, entry)| (id.clone(), entry.facts.clone())));
        record.traces.listed = self.listed;
        record.traces.tried_creates = self.tried_creates;
    }
}

/// Says whether the request may delete the log group `entry`, which another stack has `retained` before.
fn lifts_retention(run: &Run, entry: &Entry, retained: &Entry) -> bool {
    entry.is_confirmed_by(run) || retained.never().is_none() && retained.missing_option(run).is_none()
}

/// Returns the names by which other entries can have this one in their `needs`.
pub(super) fn names(entry: &Entry) -> impl Iterator<Item = &str> {
    let short = key_id(&entry.physical_id).filter(|id| *id != entry.physical_id);
    [entry.physical_id.as_str()].into_iter().chain(short).chain(entry.facts.aliases.iter().map(String::as_str))
}

/// Returns why the entry stays if a guardrail or Ebb's self-protection forbids its delete, or if the list retains it as a log
/// group.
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
    let stack_guardrail =
        guardrails.check_stack(entry.origin().0).err().map(|refusal| WhyEntryStays::new(Code::Guardrail, refusal.message));
    stack_guardrail.or_else(|| own.reason(&row).map(|why| WhyEntryStays::new(Code::OwnResource, why)))
}
