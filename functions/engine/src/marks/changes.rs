//! Lists the changes that a run makes to the marks under `ebb/retained/`. The store only writes them.
//!
//! Each function returns steps. The store writes the marks of a step side by side, and begins the next step only after that. So a
//! crash between two steps never leaves a choice without what it needs. Repeating a step changes nothing.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::keys::needed_key;
use ebb_model::{Code, Run, StackKey};

use super::paths::MarkPaths;
use super::{choices, key_marks, key_of, own_key_mark};
use crate::marks::key_holders::data_holders;
use crate::needs::{keys_of_deleted_databases, secrets_of_deleted_databases};
use crate::stored::list::Entry;
use crate::stored::mark::{Holder, Mark};
use crate::{Graph, Node, ResourceRecord, RunRecord, Status};

/// The entries of the marks that the store has read, by their paths.
pub type StoredMarks = BTreeMap<String, Vec<Holder>>;

/// The changes of one step, by the path of each mark.
#[derive(Default)]
pub struct MarkStep<'a>(pub BTreeMap<String, Vec<Change<'a>>>);

pub enum Change<'a> {
    Add(Vec<Holder>),
    /// Notes that the run retains this resource by request.
    NoteRequest(&'a Run, &'a Node),
    /// Makes the entries count that wait for a choice about this leftover of this list.
    NoteChoice(&'a Entry, StackKey),
    /// Removes the choices and needs for a resource that the run has deleted.
    EndWithResource(&'a RunRecord, &'a Node),
    /// Removes the choices for a nested stack that is deleted.
    EndChoices,
    /// Removes the need of data that the run has deleted.
    EndWithData(&'a Run, &'a Node),
    /// Removes what ends with the leftovers that are gone. The types are those of the gone leftovers that have this mark.
    EndWithLeftovers(&'a RunRecord, Vec<String>),
}

impl<'a> MarkStep<'a> {
    fn add(&mut self, path: String, change: Change<'a>) {
        self.0.entry(path).or_default().push(change);
    }
}

impl Change<'_> {
    pub fn apply(&self, mark: &mut Mark) {
        match self {
            Change::Add(holders) => holders.iter().for_each(|holder| mark.add(holder)),
            Change::NoteRequest(run, node) => choices::note_request(mark, run, node),
            Change::NoteChoice(entry, list) => mark.note_dismissal(entry, list),
            Change::EndWithResource(record, node) => {
                mark.holders.retain(|holder| !choices::ends_with_delete(holder, record, node))
            }
            Change::EndChoices => mark.holders.retain(|holder| !holder.kind.is_choice()),
            Change::EndWithData(run, node) => mark.holders.retain(|holder| !holder.is_known_to_end_with(run, node)),
            Change::EndWithLeftovers(record, gone_types) => {
                mark.holders.retain(|holder| !ends_with_leftovers(holder, record, gone_types))
            }
        }
    }
}

fn ends_with_leftovers(holder: &Holder, record: &RunRecord, gone_types: &[String]) -> bool {
    if holder.is_retention() {
        return record.has_ended_retention(holder);
    }
    record.has_ended(holder) || record.has_outlived(holder) || gone_types.iter().any(|name| holder.ends_with_marked(name))
}

/// What a teardown retains by request, and what it retains for the data of other resources.
pub struct Retained<'a> {
    run: &'a Run,
    graph: &'a Graph,
    resources: Vec<(&'a Node, &'a ResourceRecord)>,
    for_data: BTreeMap<String, Vec<Holder>>,
}

impl<'a> Retained<'a> {
    pub fn new(record: &'a RunRecord, graph: &'a Graph) -> Self {
        let resources = graph.nodes().iter().filter_map(|node| Some((node, record.resources.get(&node.id)?)));
        let resources = resources.filter(|(_, row)| row.is_retained()).collect();
        Retained { run: &record.run, graph, resources, for_data: data_holders(record, graph) }
    }

    /// Lists the marks that [`Retained::steps`] has to know.
    pub fn paths_to_read(&self) -> BTreeSet<String> {
        self.resources.iter().flat_map(|(node, _)| self.marks_to_copy(node)).collect()
    }

    pub fn steps(&self, stored: &StoredMarks) -> Vec<MarkStep<'a>> {
        let mut step = MarkStep::default();
        for (node, row) in &self.resources {
            let path = MarkPaths::in_run(self.run).resource(node);
            if row.has_reason(Code::RetainedByRequest) {
                step.add(path.clone(), Change::NoteRequest(self.run, node));
            }
            let mut holders = self.for_data.get(&node.id).cloned().unwrap_or_default();
            for by_name in self.marks_to_copy(node) {
                let is_for_key =
                    |holder: &&Holder| key_of(&node.row).is_some_and(|key_id| holder.needs_key(key_id, &self.run.region));
                holders.extend(stored.get(&by_name).into_iter().flatten().filter(is_for_key).cloned().map(Holder::behind_alias));
            }
            // Without a holder, it stays for a mark that exists already.
            if !holders.is_empty() {
                step.add(path, Change::Add(holders));
            }
        }
        vec![step]
    }

    /// Lists the marks whose entries a key that stays for data gets, too. Its aliases may be deleted before the next run, and the
    /// way to their marks with them.
    fn marks_to_copy(&self, node: &Node) -> Vec<String> {
        let is_key_for_data = ebb_catalog::is_kms_key(&node.row.resource_type) && self.for_data.contains_key(&node.id);
        if is_key_for_data { key_marks(self.graph, node) } else { Vec::new() }
    }
}

/// In a run for leftovers, marks those that `retainResources` names, and those that someone has dismissed with an earlier release.
pub fn for_chosen_leftovers<'a>(record: &'a RunRecord, graph: &Graph) -> Vec<MarkStep<'a>> {
    let (run, listed) = (&record.run, &record.traces.listed);
    let mut requests = MarkStep::default();
    for node in graph.nodes().iter().filter(|node| !record.is_leftover_gone(&node.id)) {
        if listed.entries.get(&node.id).is_some_and(|entry| entry.is_named_by(run) && !entry.is_copy()) {
            requests.add(MarkPaths::in_run(run).resource(node), Change::Add(vec![Holder::request(run, node).as_listed(listed)]));
        }
    }
    let stays = |id: &str| record.resources.get(id).is_some_and(ResourceRecord::is_retained) && !record.is_leftover_gone(id);
    let dismissed = listed.entries.iter().filter(|(id, entry)| entry.lacks_dismissal_mark() && stays(id));
    let mut steps = vec![requests];
    steps.extend(for_dismissals(&run.key(), &Vec::from_iter(dismissed.map(|(_, entry)| entry))));
    steps
}

/// Notes that someone has dismissed these `entries` of the list `key`: first in the marks of what they need, and then in their own.
pub fn for_dismissals<'a>(key: &StackKey, entries: &[&'a Entry]) -> Vec<MarkStep<'a>> {
    let mut own = MarkStep::default();
    for entry in entries {
        own.add(MarkPaths::in_stack(key).leftover(entry), Change::Add(vec![Holder::dismissal(key, entry)]));
    }
    vec![for_needs_of_chosen(key, entries), own]
}

/// Notes in the marks of what these `entries` need that a person has chosen them. Such a leftover needs more of other stacks than
/// one that only its policy retains.
pub fn for_needs_of_chosen<'a>(key: &StackKey, entries: &[&'a Entry]) -> MarkStep<'a> {
    let mut step = MarkStep::default();
    for entry in entries {
        for path in &entry.facts.marks {
            step.add(path.clone(), Change::NoteChoice(entry, key.clone()));
        }
    }
    step
}

/// Ends the choices and needs for the resources that the run has deleted in spite of their marks, and what its deleted data needed.
pub fn after_deletes<'a>(record: &'a RunRecord, graph: &'a Graph) -> Vec<MarkStep<'a>> {
    let (run, paths) = (&record.run, MarkPaths::in_run(&record.run));
    if run.dry_run {
        return Vec::new();
    }
    let mut step = MarkStep::default();
    for node in
        graph.nodes().iter().filter(|node| record.resources.get(&node.id).is_some_and(|row| row.status == Status::Deleted))
    {
        let has_waited = record.traces.listed.holds.values().any(|needed| needed.contains(&node.id));
        if has_waited || record.traces.marked.contains(&node.id) || run.confirms_id(node.resource_id()) {
            for path in paths.all_for(node).into_iter().chain(own_key_mark(&node.row)) {
                step.add(path, Change::EndWithResource(record, node));
            }
        }
    }
    if let Some(id) = choices::ended_nested_stack(record) {
        step.add(paths.by_id(&id), Change::EndChoices);
    }
    // An earlier run may have retained the database. Its final snapshot has an entry of its own in the mark.
    for (node, key) in keys_of_deleted_databases(record, graph) {
        for path in [needed_key(key), paths.kms_key(key)] {
            step.add(path, Change::EndWithData(run, node));
        }
    }
    // A snapshot needs no password, but the entry of its database would last as long as the snapshot.
    for (database, secret) in secrets_of_deleted_databases(record, graph) {
        step.add(paths.resource(secret), Change::EndWithData(run, database));
    }
    vec![step]
}

/// Lists the marks that can end with the leftovers that a run has deleted, or has found gone.
pub fn paths_of_gone_leftovers(record: &RunRecord) -> BTreeSet<String> {
    let listed = &record.traces.listed;
    let mut paths = BTreeSet::new();
    let gone = Vec::from_iter(listed.entries.iter().filter(|(id, _)| record.is_leftover_gone(id)));
    if !gone.is_empty() {
        paths.clone_from(&listed.marks);
    }
    for (id, entry) in gone {
        paths.extend(entry.facts.marks.iter().chain(record.traces.marks.get(id).into_iter().flatten()).cloned());
    }
    paths
}

/// Removes the entries that end with those leftovers. `stored` has the marks of [`paths_of_gone_leftovers`].
pub fn after_leftovers<'a>(record: &'a RunRecord, stored: &StoredMarks) -> Vec<MarkStep<'a>> {
    let paths = MarkPaths::in_run(&record.run);
    // Nothing needs a resource that is gone.
    let mut gone_types: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for node in record.traces.listed.nodes(&record.run.stack).iter().filter(|node| record.is_leftover_gone(&node.id)) {
        for path in paths.all_for(node).into_iter().chain(own_key_mark(&node.row)) {
            gone_types.entry(path).or_default().push(node.row.resource_type.clone());
        }
    }
    let ending = |paths: BTreeSet<String>| {
        let mut step = MarkStep::default();
        for path in paths {
            let types = gone_types.get(&path).cloned().unwrap_or_default();
            step.add(path, Change::EndWithLeftovers(record, types));
        }
        step
    };
    // The mark of a key has copies of the entries that name it by an alias. These end first, because only the originals lead to them.
    let keys = stored.values().flatten().filter(|holder| record.has_ended(holder)).filter_map(|holder| holder.key.as_deref());
    vec![ending(keys.flat_map(|key| [paths.kms_key(key), needed_key(key)]).collect()), ending(stored.keys().cloned().collect())]
}
