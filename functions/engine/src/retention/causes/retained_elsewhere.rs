//! One stack's `Retain` outlasts another stack's `Delete`. Such data is deleted only with `deleteRetained`, if the parameter
//! `AllowDeleteRetained` names both stacks. A later life of the same stack decides for itself.
//!
//! For example, `Staging` has retained the bucket `uploads`. A preview has the same fixed name, so cdkd takes the bucket over,
//! with the policy `Delete` and a handler that empties it. The preview's teardown retains the bucket, and does not call the
//! handler.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ebb_catalog::is_custom_resource;
use ebb_model::id::nesting;
use ebb_model::{Code, RequestOption, Run, StackKey, root_of, text};

use crate::graph::Reasons;
use crate::marks::holder::outlasts_other_stacks;
use crate::needs::{EmptiedElsewhere, emptied_elsewhere};
use crate::retention::chosen::ChosenLeftovers;
use crate::retention::finding::{Finding, Rank};
use crate::retention::indexed_run::IndexedRun;
use crate::same::{Known, Sameness};
use crate::stored::list::List;
use crate::stored::mark::Holder;
use crate::{Fate, Graph, Guardrails, Node, RunRecord};

/// Judges the data of a run by what other stacks have retained.
#[derive(Clone, Copy)]
pub struct Retainers<'a> {
    pub run: &'a Run,
    pub guardrails: &'a Guardrails,
    /// These are the lists of leftovers under all prefixes.
    pub lists: &'a [(StackKey, Arc<List>)],
}

impl Retainers<'_> {
    /// Returns the other stacks that have retained `data`, according to their lists and to `marked`, the entries of its marks.
    fn stacks(self, data: &Known<'_>, marked: &[Holder]) -> Vec<StackKey> {
        let mut stacks: Vec<StackKey> = marked.iter().filter_map(|holder| holder.retainer_of(data)).collect();
        for (key, list) in self.lists {
            let mut same =
                list.entries.iter().filter(|entry| Known::from_entry(entry, &key.region).compare(data) != Sameness::Different);
            if same.any(|entry| entry.is_retained_by_its_stack()) {
                stacks.push(key.clone());
            }
        }
        stacks.retain(|key| outermost(key) != outermost(&self.run.key()));
        stacks
    }

    pub fn is_retained_by_another(self, data: &Known<'_>, marked: &[Holder]) -> bool {
        !self.stacks(data, marked).is_empty()
    }

    /// Returns why the run may not delete `data`, or `None` if it may.
    pub fn why_it_stays(self, data: &Known<'_>, marked: &[Holder]) -> Option<String> {
        let stacks = self.stacks(data, marked);
        for key in &stacks {
            let name = text::brief(&key.stack, 150);
            if let Some(parameter) = self.guardrails.forbids_deleting_retained(&key.stack) {
                return Some(format!(
                    "the stack {name} has retained it, and the parameter {parameter} protects that stack's data"
                ));
            }
        }
        if self.run.options.delete_retained {
            return None;
        }
        let first = stacks.first()?;
        Some(format!("the stack {} has retained it", text::brief(&first.stack, 150)))
    }
}

/// Returns the key of the top-level stack in which `key` is nested, or `key` itself if it is not nested.
fn outermost(key: &StackKey) -> StackKey {
    key.sibling(root_of(&key.stack))
}

/// Returns the data for which a teardown must find out whether another stack has retained it. If there is none, the teardown can
/// skip reading the lists.
pub fn data_to_judge<'a>(run: &Run, nodes: &'a [Node]) -> Vec<&'a Node> {
    // A plan also says which option would delete what stays.
    let judges_all = run.dry_run || nodes.iter().any(|node| is_custom_resource(&node.row.resource_type));
    nodes.iter().filter(|node| outlasts_other_stacks(&node.row.resource_type) && (judges_all || node.fate.is_deleted())).collect()
}

/// Returns the data outside the run that its handlers could empty. Another stack may have retained that, too.
pub fn emptied_to_judge<'a>(run: &Run, nodes: &'a [Node]) -> Vec<EmptiedElsewhere<'a>> {
    let mut emptied = emptied_elsewhere(nodes, &run.region);
    emptied.retain(|one| outlasts_other_stacks(&one.store.row.resource_type));
    emptied
}

/// Returns the `found` data of a stack (`stack/LogicalId`, with the reason). That reason tells more than the data's own policy.
pub(super) fn in_stack(state: &IndexedRun<'_>, found: &Reasons) -> Vec<Finding> {
    let data = state.graph.nodes().iter().filter_map(|node| found.get_key_value(&node.id));
    data.map(|(id, why)| Finding::new(id, Code::Retained, why).ranked(Rank::OverOptions)).collect()
}

impl ChosenLeftovers {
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
            if let Some(why) = retainers.why_it_stays(&data, holders) {
                let option = if run.options.delete_retained {
                    ""
                } else {
                    run.offer(RequestOption::DeleteRetained.field(), ". Its delete needs deleteRetained")
                };
                self.retained_elsewhere.push(Finding::new(id, Code::Retained, why + option));
            }
        }
        retained
    }
}

/// Returns the entries for the marks of the retained leftovers that leave their list because another stack has adopted them.
pub fn holders_for_adopted<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<(&'a Node, Holder)> {
    let run = &record.run;
    let listed = &record.traces.listed;
    let own = format!("{}/{}", run.prefix, root_of(&run.stack));
    let is_own = |state: &String| nesting::id_within(state, &own).is_some() && state.ends_with(&format!("/{}", run.region));
    let mut entries = Vec::new();
    for node in graph.nodes().iter().filter(|node| listed.adopted.contains(&node.id) && !record.is_leftover_gone(&node.id)) {
        let is_in_other_stack = listed.users.get(&node.id).is_some_and(|states| !states.iter().all(is_own));
        if is_in_other_stack && listed.entries.get(&node.id).is_some_and(|entry| entry.is_retained_by_its_stack()) {
            entries.push((node, Holder::retention(run, node).as_listed(listed)));
        }
    }
    entries
}

/// Returns entries for the data that a planned teardown would retain by its policy. A plan writes no list, so a dry run that
/// assumes this plan learns of the data from these entries.
pub fn holders_for_planned<'a>(run: &Run, graph: &'a Graph) -> Vec<(&'a Node, Holder)> {
    let data = graph.nodes().iter().filter(|node| outlasts_other_stacks(&node.row.resource_type));
    let retained = data
        .filter(|node| Fate::recorded(&node.row).is_retained() && Fate::from_record(run, &node.stack, &node.row).is_retained());
    retained.map(|node| (node, Holder::retention(run, node))).collect()
}
