//! Turns the entries in the record of a teardown with `onlyLeftovers` into resources, and says what has become of each.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::{Code, RequestOption};

use super::Lives;
use super::update::leaves_copy;
use crate::same::Sameness;
use crate::stored::list::{Entry, Kind};
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::record::{Existence, LeftoversOfRun};
use crate::{Node, RunRecord, Status};

impl LeftoversOfRun {
    /// Returns the ID that a resource of the run has in its list. A run with `onlyLeftovers` calls `Shop/Orders`
    /// `Shop/Orders@left-1a2b3c4d5e6f`. What the run stores for other stacks must have the plain ID, which people know.
    pub(crate) fn id_in_list<'a>(&'a self, id: &'a str) -> &'a str {
        self.entries.get(id).map_or(id, |entry| &entry.id)
    }

    /// Returns the node with its [ID in the list](Self::id_in_list).
    pub(crate) fn node_in_list(&self, node: &Node) -> Node {
        Node { id: self.id_in_list(&node.id).to_owned(), ..node.clone() }
    }

    /// Returns the resources of the run, as far as the entries alone tell.
    pub fn nodes(&self, stack: &str) -> Vec<Node> {
        let mut nodes = self.unordered_nodes(stack, &Lives::default());
        self.order(&mut nodes, Vec::new());
        nodes
    }

    /// Returns the resources of the run, in the order of `entries`. Their dependencies are those of their states, under the names
    /// of the run.
    pub(crate) fn unordered_nodes(&self, stack: &str, lives: &Lives) -> Vec<Node> {
        let resources = self.entries.values().filter(|entry| entry.kind == Kind::Retained);
        let names: BTreeMap<_, _> = resources.map(|entry| ((&entry.run_id, entry.origin()), entry.name_in_run())).collect();
        let node = |entry: &Entry| {
            let mut row = entry.row_in(lives);
            let name = |id: &String| names.get(&(&entry.run_id, (entry.origin().0, id.as_str()))).cloned();
            row.dependencies = row.dependencies.iter().filter_map(name).collect();
            Node { attached_secrets: entry.facts.attached_secrets.clone(), ..Node::new(stack, row) }
        };
        self.entries.values().map(node).collect()
    }

    /// Lets each resource depend on what it names and on what stays with it, too: no state records an edge between two lives.
    /// `named` has the positions of a resource and of one that it names. An edge that would close a cycle is left out.
    pub(crate) fn order(&self, nodes: &mut [Node], named: Vec<(usize, usize)>) {
        let position: BTreeMap<&str, usize> = self.entries.keys().enumerate().map(|(n, id)| (id.as_str(), n)).collect();
        let names: Vec<String> = nodes.iter().map(|node| node.row.logical_id.clone()).collect();
        let by_name: BTreeMap<&String, usize> = names.iter().zip(0..).collect();
        let mut edges: Vec<(usize, usize)> = Vec::new();
        for (n, node) in nodes.iter_mut().enumerate() {
            edges.extend(node.row.dependencies.drain(..).filter_map(|name| Some((n, *by_name.get(&name)?))));
        }
        edges.extend(named);
        for (id, held) in &self.holds {
            let later = held.iter().filter(|other| !self.is_part(other, id));
            edges.extend(later.filter_map(|other| Some((*position.get(id.as_str())?, *position.get(other.as_str())?))));
        }
        let mut before: Vec<BTreeSet<usize>> = vec![BTreeSet::new(); nodes.len()];
        for (earlier, later) in edges {
            if !reaches(&before, later, earlier) && before[earlier].insert(later) {
                nodes[earlier].row.dependencies.push(names[later].clone());
            }
        }
    }

    /// Returns `id` and the IDs of its parts at any depth.
    pub(crate) fn with_parts<'a>(&'a self, id: &'a str) -> BTreeSet<&'a str> {
        let (mut found, mut next) = (BTreeSet::new(), vec![id]);
        while let Some(whole) = next.pop() {
            if found.insert(whole) {
                next.extend(self.wholes.iter().filter(|(_, its_whole)| its_whole.id == whole).map(|(part, _)| part.as_str()));
            }
        }
        found
    }

    /// Says whether the entry `part` has no row, and says that it configures the entry `whole`.
    pub(crate) fn is_part(&self, part: &str, whole: &str) -> bool {
        let both =
            self.entries.get(part).zip(self.entries.get(whole)).filter(|(entry, _)| part != whole && entry.row_name().is_none());
        both.is_some_and(|(part, whole)| whole.facts.part_of.is_none() && part.facts.part_of.as_ref() == Some(&whole.physical_id))
    }
}

/// Says whether a path of `edges` leads from `from` to `to`.
fn reaches(edges: &[BTreeSet<usize>], from: usize, to: usize) -> bool {
    crate::graph::reached(vec![from], |node| edges[node].iter().copied()).contains(&to)
}

impl RunRecord {
    /// Says whether AWS has said that the resource of this entry does not exist any more.
    pub fn is_leftover_gone(&self, id: &str) -> bool {
        let wholes = &self.traces.listed.wholes;
        let whole_of = |part: &&str| wholes.get(*part).filter(|whole| whole.ends_part).map(|whole| whole.id.as_str());
        let is_gone = |id: &str| {
            self.resources.get(id).is_some_and(|row| row.status == Status::Deleted || row.stay.existence == Some(Existence::Gone))
        };
        std::iter::successors(Some(id), whole_of).take(wholes.len() + 1).any(is_gone)
    }

    /// Returns the option that would delete this leftover, if it stays only because the request lacks that.
    pub fn option_that_deletes(&self, id: &str) -> Option<&'static str> {
        if self.traces.listed.stay_anyway.contains(id) {
            return None;
        }
        let entry = self.traces.listed.entries.get(id)?.after_confirmation(&self.run);
        let is_due = entry.too_young(&self.run).is_none() && entry.never().is_none();
        let is_barred = self.resources.get(id).is_some_and(|row| row.is_retained() && row.has_reason(Code::Retained));
        if !is_due || !is_barred {
            return None;
        }
        let option = entry.missing_option(&self.run)?;
        (self.run.may_offer(option) && self.run.allows(RequestOption::DeleteData)).then_some(option)
    }

    /// Returns the due orphans that stay only because the request does not confirm them. No one has chosen to retain these.
    pub fn orphans_to_confirm(&self) -> Vec<&str> {
        let mut ids = Vec::new();
        // If a check in AWS has refused its delete, an orphan has a call of its own, with the flag that helps.
        for (id, entry) in self.traces.listed.entries.iter().filter(|(_, entry)| entry.notes.refused_by_aws.is_none()) {
            let is_barred = self.resources.get(id).is_some_and(|row| row.is_retained() && row.has_reason(Code::Retained));
            let is_due =
                entry.too_young(&self.run).is_none() && entry.notes.used_by.is_empty() && !super::outcome::is_held(self, id);
            let has_way_out = entry.is_confirmable_orphan() && entry.way_out_of_orphan(&self.run).is_some();
            if is_barred && is_due && has_way_out && super::outcome::is_undecided_orphan(self, entry) {
                ids.push(id.as_str());
            }
        }
        ids
    }

    /// Says whether all the data is gone that `holder` stands for, so that the entry can leave its mark.
    pub fn has_ended(&self, holder: &Holder) -> bool {
        let mut meant = self.traces.listed.entries.iter().filter(|(_, entry)| holder.stands_for(entry, &self.run));
        let has_ended = |(id, entry): (&String, &Entry)| match holder.kind {
            _ if holder.may_need_a_key() && self.traces.other_copies.contains_key(id) => false,
            // Only Ebb's own delete shows that no snapshot, backup or replica is left of it.
            HolderKind::Lasting if !entry.is_copy() => {
                self.resources.get(id).is_some_and(|row| row.status == Status::Deleted && !row.delete.already)
                    && !leaves_copy(self, id)
            }
            _ => self.is_leftover_gone(id),
        };
        let is_certain = |(_, entry): (&String, &Entry)| holder.compare_entry(entry, &self.run.key()) == Sameness::Same;
        meant.clone().any(is_certain) && meant.all(has_ended)
    }

    /// Says whether `holder` is a request or a dismissal whose resource is gone.
    pub fn has_outlived(&self, holder: &Holder) -> bool {
        let region = &self.run.region;
        let shows_it = |(id, entry): (&String, &Entry)| {
            // An entry is also gone if a later resource has its name. Only a delete shows that the name is free.
            let is_name_free = self.resources.get(id).is_some_and(|row| row.status == Status::Deleted && !row.delete.already);
            // A candidate also counts as gone if AWS has a newer resource with its name, and the choice may be about that one.
            let is_only_for_candidate = [id, &entry.id].contains(&&holder.id) && !holder.may_be_for_restored();
            let is_its_choice = holder.is_entry(entry, region) && (entry.probe().is_none() || is_only_for_candidate);
            is_its_choice && !holder.may_be_for_successor(entry) && self.is_leftover_gone(id)
                || holder.has_name_of_entry(entry, region) && is_name_free
        };
        holder.kind.is_choice() && self.traces.listed.entries.iter().any(shows_it)
    }
}
