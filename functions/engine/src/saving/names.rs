//! Finds the data that a person names, in the states of a stack, in its history and among its leftovers.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::Unrecorded;
use ebb_model::cdkd::kms::{alias_and_key, is_data, key_id};
use ebb_model::id::nesting;
use ebb_model::message::verbatim;
use ebb_model::request::label::{ShortNames, short_type};
use ebb_model::request::resource_names::{LeftoverNames, PossibleResource, resolve_typed_in, short_names};
use ebb_model::request::saving::ChosenData;
use ebb_model::request::short_id;
use ebb_model::text::nearest::nearest;
use ebb_model::{Result, Run, RunError, StateDoc, text};

use super::{PastData, SavedData, limits};
use crate::Node;
use crate::leftovers::noun;
use crate::marks::key_holders::add_to_keys;
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind};
use crate::stored::mark::Holder;

/// How many names the error for an unknown one lists.
const MOST_NAMED: usize = 8;

/// What a name means if both a state and the list of leftovers have it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Among {
    /// As in a teardown.
    States,
    /// As in a teardown with `onlyLeftovers`.
    Leftovers,
    /// `ebb save` cannot know which copy a person wants, so it saves each.
    Both,
}

/// What the bucket has of a stack and its nested stacks.
#[derive(Default)]
pub struct StackRecords {
    /// Only the data, because nothing has checked that all states fit into memory.
    nodes: Vec<Node>,
    /// The IDs of the data that lies in a network or a container of its own stack.
    enclosed: BTreeSet<String>,
    in_states: Vec<PossibleResource>,
    entries: Vec<Entry>,
    past: Vec<PastData>,
    /// The names of what the template no longer has: the leftovers, and with a history also the remnants and the past data.
    left: Vec<PossibleResource>,
    /// Why the history may have more data.
    gap: Option<String>,
    /// Why the list of leftovers cannot be read. That must not stop anyone from saving deployed data.
    pub unread_list: Option<RunError>,
}

/// The data that a request names.
#[derive(Default)]
pub struct NamedData {
    pub nodes: Vec<Node>,
    pub past: Vec<PastData>,
    pub entries: Vec<Entry>,
    /// A sentence for each name that means no data.
    pub problems: Vec<String>,
}

impl StackRecords {
    /// Adds the names of all resources of a state, and the records of those that are data.
    pub fn add_state(&mut self, stack: &str, state: &StateDoc) {
        for row in state.rows() {
            self.in_states.push(PossibleResource::from_row(stack, &row));
            if row.is_data_for_choices() {
                let node = Node::new(stack, row);
                if limits::is_enclosed(&node, state) {
                    self.enclosed.insert(node.id.clone());
                }
                self.nodes.push(node);
            }
        }
    }

    pub fn set_leftovers(&mut self, entries: Vec<Entry>, candidates: Vec<PossibleResource>) {
        self.entries = entries;
        self.left = candidates;
    }

    /// Adds the data among the `candidates` in the history of `stack`, unless the list has it. From then on, that data and the
    /// remnants of the states answer to the names of their constructs, as leftovers do. Call it after the states and the list
    /// are added.
    pub fn add_history(&mut self, stack: &str, candidates: Vec<Unrecorded>, gap: Option<String>) {
        self.gap = gap;
        for seen in candidates {
            if let Some(past) = PastData::from_candidate(stack, seen)
                && !self.entries.iter().any(|entry| past.is_listed_as(entry))
            {
                self.past.push(past);
            }
        }
        self.left.extend(self.past.iter().map(PastData::as_possible));
        for Node { id, stack, row, .. } in self.nodes.iter().filter(|node| node.row.remnant.is_some()) {
            let in_aws = row.address().unwrap_or_default().to_owned();
            let leftover = Some(LeftoverNames { origin: format!("{stack}/{}", row.template_id()), in_aws });
            self.in_states.retain(|one| one.id != *id);
            self.left.push(PossibleResource { leftover, ..PossibleResource::from_row(stack, row) });
        }
    }

    /// All data of the states.
    pub fn deployed_data(&self) -> NamedData {
        let nodes = self.nodes.iter().filter(|node| !node.row.is_nested_stack()).cloned().collect();
        NamedData { nodes, ..NamedData::default() }
    }

    /// Finds the data that the run's `retain_resources` name, and notes a problem for each name that means no data. An ambiguous
    /// name is an error.
    pub fn find(&self, run: &Run, among: Among) -> Result<NamedData> {
        let run = Run { confirm_resources: Vec::new(), ..run.clone() };
        let command = (among == Among::Both).then_some("ebb save");
        let for_states = resolve_typed_in(&run, &self.in_states, command);
        let for_list = resolve_typed_in(&run, &self.left, command);
        if among == Among::Both && for_list.is_err() {
            // The error for an ambiguous name has to offer the deployed data, too.
            resolve_typed_in(&run, &[&self.in_states[..], &self.left[..]].concat(), command)?;
        }
        let mut named = NamedData::default();
        for (n, typed) in run.retain_resources.iter().enumerate() {
            let mut in_states = meant(&for_states, n, &self.in_states);
            let mut in_list = meant(&for_list, n, &self.left);
            if let Ok(found) = &mut in_states
                && (among == Among::Both || found.is_empty())
            {
                found.extend(self.with_name_in_aws(typed));
            }
            if among == Among::States && in_states.as_ref().is_ok_and(|found| !found.is_empty()) {
                in_list = Ok(Vec::new());
            } else if among == Among::Leftovers && in_list.as_ref().is_ok_and(|found| !found.is_empty()) {
                in_states = Ok(Vec::new());
            }
            let mut candidates = [in_states?, in_list?].concat();
            if candidates.is_empty() && among == Among::Both {
                candidates = self.in_nested_stack(&run.stack, typed);
            }
            if let Some(error) = self.unread_list.as_ref()
                && (candidates.is_empty() || among == Among::Leftovers)
            {
                return Err(error.clone());
            }
            if !self.add_data(&mut named, &run.stack, &candidates) {
                named.problems.push(text::brief(&self.why_not(&run.stack, typed, &candidates), 400));
            }
        }
        Ok(named)
    }

    /// Finds the data of a restore's `imports`. An import that is no data, or that Ebb does not know, needs no saving.
    pub fn find_imports(&self, run: &Run, imports: &BTreeMap<String, String>) -> Result<NamedData> {
        match &self.unread_list {
            Some(error) => Err(error.clone()),
            None => Ok(NamedData::from_imports(&run.key(), imports, &self.nodes, &self.entries)),
        }
    }

    /// For each of the run's `retain_resources`: the data with that name that a state itself records, and not only a journal.
    pub fn find_deployed(&self, run: &Run) -> Result<Vec<Vec<&Node>>> {
        let resolved = resolve_typed_in(run, &self.in_states, Some("ebb save"));
        let mut all = Vec::new();
        for (n, typed) in run.retain_resources.iter().enumerate() {
            let mut candidates = [meant(&resolved, n, &self.in_states)?, self.with_name_in_aws(typed)].concat();
            if candidates.is_empty() {
                candidates = self.in_nested_stack(&run.stack, typed);
            }
            let recorded = self.nodes.iter().filter(|node| node.row.remnant.is_none());
            all.push(recorded.filter(|node| candidates.iter().any(|one| one.id == node.id)).collect());
        }
        Ok(all)
    }

    /// The data in this nested stack, at any depth.
    pub fn inside(&self, nested: &Node) -> Vec<&Node> {
        self.nodes.iter().filter(|node| nested.encloses(&node.stack)).collect()
    }

    /// Returns the deployed data whose physical ID is `typed`.
    /// Only data answers to its physical ID, because a bucket's policy has that of the bucket.
    fn with_name_in_aws(&self, typed: &str) -> Vec<&PossibleResource> {
        let data = self.nodes.iter().filter(|node| node.row.address().is_ok_and(|id| id == typed));
        data.filter_map(|node| self.in_states.iter().find(|one| one.id == node.id)).collect()
    }

    /// The records of the one resource that has this name inside its nested stack. Empty if several have it.
    fn in_nested_stack(&self, stack: &str, typed: &str) -> Vec<&PossibleResource> {
        let mut ids = BTreeSet::new();
        let mut found = Vec::new();
        for one in self.in_states.iter().chain(&self.left) {
            if let Some(id) = one.id_if_nested_as(stack, typed) {
                ids.insert(id);
                found.push(one);
            }
        }
        if ids.len() == 1 { found } else { Vec::new() }
    }

    /// Adds the data among the candidates to `named`, each once. Returns whether there is any.
    fn add_data(&self, named: &mut NamedData, stack: &str, candidates: &[&PossibleResource]) -> bool {
        let mut has_data = false;
        for node in self.nodes.iter().filter(|node| candidates.iter().any(|one| one.id == node.id)) {
            has_data = true;
            if named.nodes.iter().all(|known| known.id != node.id) {
                named.nodes.push(node.clone());
            }
        }
        for past in self.past.iter().filter(|past| candidates.iter().any(|one| one.id == past.id)) {
            has_data = true;
            if named.past.iter().all(|known| known.id != past.id) {
                named.past.push(past.clone());
            }
        }
        for entry in self.entries.iter().filter(|entry| entry.is_data_for_choices()) {
            let id = entry.name_in_run();
            if candidates.iter().any(|one| short_id(stack, &one.id) == id) {
                has_data = true;
                if !named.entries.contains(entry) {
                    named.entries.push(entry.clone());
                }
            }
        }
        has_data
    }

    /// Says, for people, why the name `typed` means no data, and suggests other names if it means nothing at all.
    fn why_not(&self, stack: &str, typed: &str, candidates: &[&PossibleResource]) -> String {
        let name = verbatim(&text::brief(typed, 100));
        if let Some(other) = candidates.first() {
            let its_type = short_type(&other.resource_type);
            return format!("the {its_type} {name} is not data, so only a teardown that runs with retainResources leaves it");
        }
        let mut waiting = self.entries.iter().filter(|entry| entry.kind == Kind::PendingDeletion);
        if let Some(key) = waiting.find(|key| key.named().answers_to(stack, typed)) {
            return format!(
                "AWS is deleting the key {name}, unless someone has rescued it. To rescue it, cancel the deletion of {} in KMS. \
                 Ebb does not delete a rescued key until a stack imports it, so save it then",
                key.physical_id
            );
        }
        let deployed_names = short_names(stack, &self.in_states);
        let listed_names = self.names_in_list(stack);
        let mut known: Vec<String> = self.nodes.iter().map(|node| deployed_names.short_name(stack, &node.id)).collect();
        known.extend(
            self.entries
                .iter()
                .filter(|entry| entry.is_data_for_choices())
                .map(|entry| listed_names.short_name(stack, &entry.id)),
        );
        known.extend(self.past.iter().map(|past| listed_names.short_name(stack, &past.node.id)));
        known.sort();
        known.dedup();
        let hint = match nearest(typed, known.iter().map(String::as_str)).first() {
            Some(near) => format!("Did you mean {near}?"),
            None if known.is_empty() => "It has no data".to_owned(),
            None => format!("Its data is {}", text::first(&known, MOST_NAMED, ", ")),
        };
        let gap = self.gap.as_ref().map(|gap| format!(", unless only its history names it: {gap}")).unwrap_or_default();
        format!("the stack has no resource and no leftover with the name {name}{gap}. {hint}")
    }

    fn names_in_list(&self, stack: &str) -> ShortNames {
        ShortNames::among(stack, self.entries.iter().map(Entry::named).chain(self.past.iter().map(PastData::named)))
    }

    /// Describes the named data for people: each resource once, also if a list still has what a state records again.
    pub fn describe(&self, run: &Run, named: &NamedData) -> Vec<ChosenData> {
        let stack = run.stack.as_str();
        let deployed_names = short_names(stack, &self.in_states);
        let listed_names = self.names_in_list(stack);
        let mut all = Vec::new();
        for node @ Node { id, row, .. } in &named.nodes {
            let physical_id = if row.is_nested_stack() { "" } else { row.address().unwrap_or_default() };
            all.push(ChosenData {
                id: text::brief(short_id(stack, id), 400),
                what: text::brief(&format!("{} {}", noun(&row.resource_type), deployed_names.short_name(stack, id)), 150),
                physical_id: text::brief(physical_id, 150),
                is_leftover: false,
                limit: limits::limit_for_deployed(node, self.enclosed.contains(id)),
            });
        }
        for PastData { id, node, name_in_aws, .. } in &named.past {
            all.push(ChosenData {
                id: text::brief(short_id(stack, id), 400),
                what: text::brief(
                    &format!("{} {}", noun(&node.row.resource_type), listed_names.short_name(stack, &node.id)),
                    150,
                ),
                physical_id: text::brief(name_in_aws, 150),
                is_leftover: true,
                limit: Some(limits::MAY_BE_GONE.to_owned()),
            });
        }
        for entry in &named.entries {
            let known = Known::from_entry(entry, &run.region);
            if named.nodes.iter().all(|node| known.compare_names(&Known::from_row(&node.row, &run.region)) != Sameness::Same) {
                all.push(ChosenData {
                    id: text::brief(&entry.name_in_run(), 400),
                    what: text::brief(&format!("{} {}", entry.noun(), listed_names.short_name(stack, &entry.id)), 150),
                    physical_id: if entry.nested_stack().is_some() {
                        String::new()
                    } else {
                        text::brief(&entry.physical_id, 150)
                    },
                    is_leftover: true,
                    limit: limits::limit_for_leftover(entry),
                });
            }
        }
        all
    }

    /// The named data, with that of its nested stacks and with its keys.
    pub fn saved_with(&self, run: &Run, named: &NamedData) -> SavedData {
        let mut saved = SavedData::from_entries(run.key(), named.entries.clone());
        saved.nodes.clone_from(&named.nodes);
        saved.past.clone_from(&named.past);
        let deployed_stacks = named.nodes.iter().filter(|node| node.row.is_nested_stack()).map(|node| &node.id);
        let listed_stacks = named.entries.iter().filter(|entry| entry.nested_stack().is_some()).map(|entry| &entry.id);
        for id in deployed_stacks.chain(listed_stacks) {
            let nested = nesting::nested_name(nesting::stack_of(id), nesting::logical_id_of(id));
            saved.nodes.extend(self.nodes.iter().filter(|node| nesting::is_within(&node.stack, &nested)).cloned());
        }
        let holders = self.key_holders(run, &saved);
        saved.keys.extend(holders.into_keys());
        saved
    }

    /// The entries for the marks of the keys of deployed and past data, by ID or alias. With these, a key also stays if the
    /// stack is deleted without a teardown of Ebb. A teardown has marked the keys of a leftover.
    pub fn key_holders(&self, run: &Run, saved: &SavedData) -> BTreeMap<String, Vec<Holder>> {
        let aliases = self.nodes.iter().filter_map(|node| alias_and_key(&node.row)).collect();
        let mut holders: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
        for node in saved.nodes.iter().filter(|node| is_data(&node.row.resource_type)) {
            add_to_keys(&mut holders, &Holder::deployed(run, &run.key(), node), &node.row, &aliases);
        }
        for past in saved.past.iter().filter(|past| is_data(&past.node.row.resource_type)) {
            for key in &past.keys {
                holders.entry(key.clone()).or_default().push(Holder::deployed(run, &run.key(), &past.node));
            }
        }
        holders
    }

    /// What people read for the keys: the ID or the alias of each, after its name if it is the stack's own.
    pub fn describe_keys(&self, stack: &str, saved: &SavedData) -> Vec<String> {
        let deployed_names = short_names(stack, &self.in_states);
        let listed_names = self.names_in_list(stack);
        let mut keys = Vec::new();
        for key in &saved.keys {
            let node = self.nodes.iter().find(|node| node.row.physical_id.as_deref().and_then(key_id) == Some(key));
            let entry = self.entries.iter().find(|entry| key_id(&entry.physical_id) == Some(key));
            let name = node
                .map(|node| deployed_names.short_name(stack, &node.id))
                .or(entry.map(|entry| listed_names.short_name(stack, &entry.id)));
            keys.push(text::brief(&name.map_or_else(|| key.clone(), |name| format!("{name} ({key})")), 150));
        }
        keys
    }

    /// Whether all of this data still has a record. A teardown that has ended meanwhile may have moved it to the list.
    pub fn still_has(&self, named: &NamedData) -> bool {
        let mut recorded: Vec<&String> = self.nodes.iter().map(|node| &node.id).collect();
        recorded.extend(self.entries.iter().filter(|entry| entry.kind == Kind::Retained).map(|entry| &entry.id));
        let has_nodes = named.nodes.iter().all(|node| recorded.contains(&&node.id));
        let has_entry = |entry: &Entry| self.entries.iter().any(|now| now.kind == entry.kind && now.is_same(entry));
        has_nodes && named.past.iter().all(|past| self.has_past(past)) && named.entries.iter().all(has_entry)
    }

    /// Whether the history or the list has this data.
    fn has_past(&self, past: &PastData) -> bool {
        let is_listed = self.entries.iter().any(|entry| entry.kind != Kind::PendingDeletion && past.is_listed_as(entry));
        is_listed || self.past.iter().any(|now| now.id == past.id)
    }
}

/// Returns the candidates that the name number `n` of a resolved run means.
fn meant<'a>(resolved: &Result<Run>, n: usize, candidates: &'a [PossibleResource]) -> Result<Vec<&'a PossibleResource>> {
    let run = resolved.as_ref().map_err(Clone::clone)?;
    Ok(candidates.iter().filter(|one| one.is_retained_by(&run.stack, &run.retain_resources[n])).collect())
}
