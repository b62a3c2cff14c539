//! Says which choices `ebb save --undo` ends. A choice belongs to its resource, so the stack that records the resource now can end
//! it, in whichever stack it was made. Needs and another stack's `Retain` are no choices, and stay.
//!
//! For example, someone has saved the leftover bucket of `Old`, and `New` has imported it. The undo in `New` ends the choice in the
//! bucket's mark and in the list of `Old`. But if `Old` still records the bucket, the choice stays, because no one has checked the
//! policy in that state.

use std::collections::BTreeSet;

use ebb_model::request::saving::{ChosenData, UndoneData};
use ebb_model::{Run, StackKey, StateDoc, text};

use crate::marks::holder::Meaning;
use crate::needs::{Link, Links};
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind, List};
use crate::stored::mark::Holder;
use crate::{Fate, Node, Retention};

/// An entry of the mark `path`.
#[derive(Debug)]
pub struct FoundChoice {
    pub path: String,
    pub holder: Holder,
}

/// The choices for one deployed resource.
pub struct Choices<'a> {
    run: &'a Run,
    pub node: &'a Node,
    /// Those that end.
    pub in_marks: Vec<FoundChoice>,
    /// The lists in which one ends, with the keys of those entries.
    pub in_lists: Vec<(StackKey, Vec<String>)>,
    /// Why the resource is still saved without them, for people.
    pub stays_saved: Option<String>,
}

impl<'a> Choices<'a> {
    /// Begins with no choice found. `saved_stack` is a nested stack around the resource that stays saved.
    pub fn new(run: &'a Run, node: &'a Node, saved_stack: Option<&str>) -> Choices<'a> {
        let stays_saved = saved_stack.map(|id| format!("someone has saved the nested stack {id}. Undo that"));
        Choices { run, node, in_marks: Vec::new(), in_lists: Vec::new(), stays_saved }
    }

    /// Returns the savings that restores of the run's stack have made of `node`, or `None` if there is none. `found` are all
    /// entries of its marks, and `list` is that of its stack.
    pub fn of_restore(run: &'a Run, node: &'a Node, found: Vec<FoundChoice>, list: &List) -> Option<Choices<'a>> {
        let mut choices = Choices::new(run, node, None);
        for one in found {
            let holder = &one.holder;
            if holder.is_for_restore && holder.is_of_stack(run) && holder.may_be(&node.row, &run.region) {
                choices.in_marks.push(one);
            } else if holder.kind.is_choice() || holder.is_unread() {
                choices.stays_saved = Some(holder.why.clone());
            }
        }
        if choices.in_marks.is_empty() {
            return None;
        }
        // A teardown during the restore has listed the data as saved.
        if choices.stays_saved.is_none() {
            choices.add_entries(&run.key(), list, |entry| entry.is_saved() && !entry.dismissed && !entry.is_saved_only_in_list());
        }
        Some(choices)
    }

    /// Says whether the undo has found a choice to end, in a mark or in a list.
    pub fn can_end(&self) -> bool {
        !self.in_marks.is_empty() || !self.in_lists.is_empty()
    }

    /// The other stack whose state [`Choices::add_holder`] needs for this entry.
    pub fn other_stack(&self, holder: &Holder) -> Option<StackKey> {
        if holder.kind.is_choice() && !holder.is_of_stack(self.run) { holder.chosen_in() } else { None }
    }

    /// Takes an entry of the resource's mark: adds it if it is a choice that ends, or notes why the resource stays saved.
    /// `other_state` is the state of the stack that `other_stack` returns.
    pub fn add_holder(&mut self, found: FoundChoice, other_state: Option<&StateDoc>) {
        let FoundChoice { path, holder } = &found;
        let row = &self.node.row;
        if holder.is_unread() {
            self.stays_saved = Some(format!("Ebb cannot read its note {path}. Update Ebb, or delete that object"));
        }
        let is_of_saved_stack = holder.yields_to_stack_of(self.run, self.node) && self.stays_saved.is_some();
        if !holder.kind.is_choice() || !holder.may_be(row, &self.run.region) || is_of_saved_stack {
            return;
        }
        if let Some(StackKey { stack, region, .. }) = self.other_stack(holder) {
            if other_state.is_some_and(|state| state.rows().any(|row| holder.has_name_of(&row, &region))) {
                self.stays_saved = Some(format!("someone has saved it in {stack}, which records it, too. Undo that there"));
                return;
            }
            // This state may be out of date, and the choice may be for a leftover of that stack.
            if !holder.is(row, &self.run.region) {
                let why = format!("a saving in {stack} may be for it, or for another resource with its name");
                self.stays_saved = Some(format!("{why}. To delete it, name it in --confirm-resource"));
                return;
            }
        }
        self.in_marks.push(found);
    }

    /// Adds an entry of the mark of `data` in this nested stack. A choice for the data itself stays.
    pub fn add_holder_inside(&mut self, found: FoundChoice, data: &Node) {
        if found.holder.yields_to_stack_of(self.run, data) {
            self.in_marks.push(found);
        }
    }

    /// Notes the saved or dismissed entries of this list that mean the resource.
    /// A list has an entry until a run finds that a state records its resource again.
    pub fn add_list(&mut self, key: &StackKey, list: &List) {
        self.add_entries(key, list, |entry| entry.is_saved() || entry.dismissed);
    }

    /// Notes those entries of this list that mean the resource, and whose choice `ends`.
    fn add_entries(&mut self, key: &StackKey, list: &List, ends: impl Fn(&Entry) -> bool) {
        let chosen = list.entries.iter().filter(|entry| ends(entry));
        let keys: Vec<String> = chosen.filter(|entry| self.is_listed_as(entry, key)).map(Entry::key).collect();
        if !keys.is_empty() {
            self.in_lists.push((key.clone(), keys));
        }
    }

    /// Says whether the entry, which is in the list of the stack `list`, surely means this deployed resource.
    fn is_listed_as(&self, entry: &Entry, list: &StackKey) -> bool {
        if self.node.row.is_nested_stack() {
            return entry.nested_stack().is_some() && entry.id == self.node.id && list.sibling(&self.run.stack) == self.run.key();
        }
        let deployed = Known::from_row(&self.node.row, &self.run.region);
        entry.kind != Kind::PendingDeletion && Known::from_entry(entry, &list.region).compare(&deployed) == Sameness::Same
    }

    /// What a teardown retains in the resource only while that is saved, such as the tables of a Glue database. `nodes` are those
    /// of its state.
    pub fn items<'n>(&self, nodes: &'n [Node]) -> Vec<&'n Node> {
        if self.stays_saved.is_some() {
            return Vec::new();
        }
        let Some(store) = nodes.iter().position(|node| node.id == self.node.id) else { return Vec::new() };
        Links::among(nodes, &self.run.region).from(store, Link::Item).into_iter().map(|item| &nodes[item]).collect()
    }

    /// Whether this entry in the mark of such an item says that it stays with the resource.
    pub fn holds_item(&self, holder: &Holder) -> bool {
        let store = Known::from_row(&self.node.row, &self.run.region);
        holder.meaning() == Meaning::NeededByData && holder.compare(&store) == Sameness::Same
    }

    /// Describes the undo for people: what the next teardown does with the data, and in which other stacks it was saved.
    pub fn describe(&self, ChosenData { id, what, physical_id, .. }: ChosenData) -> UndoneData {
        let others = self.in_marks.iter().filter_map(|found| self.other_stack(&found.holder));
        let saved_in: BTreeSet<String> = others.map(|key| text::brief(&key.stack, 150)).collect();
        let next_teardown = match &self.stays_saved {
            Some(why) => text::brief(&format!("the next teardown still retains it, because {why}"), 400),
            None => by_its_policy(self.node).to_owned(),
        };
        UndoneData { id, what, physical_id, next_teardown, saved_in: Vec::from_iter(saved_in) }
    }
}

/// Says, for people, what the next teardown does with the resource by its recorded policy alone.
fn by_its_policy(node: &Node) -> &'static str {
    match Fate::recorded(&node.row) {
        Fate::Delete if node.row.is_nested_stack() => "the next teardown deletes it, with all that no DeletionPolicy retains",
        Fate::Delete => "the next teardown deletes it for good, unless something else protects it",
        Fate::Snapshot => "the next teardown deletes it after a final snapshot, unless something else protects it",
        Fate::Retain(Retention::Request) => {
            "the next teardown saves it again, because an earlier one has noted that in the state"
        }
        Fate::Retain(_) => "the next teardown retains it by its DeletionPolicy. A run with deleteRetained deletes it",
    }
}
