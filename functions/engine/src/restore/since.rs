//! What has become of a stack since the teardown that has left its data.

use std::collections::BTreeMap;

use ebb_model::cdkd::history::PastRun;
use ebb_model::request::label::{Named, ShortNames, is_argument};
use ebb_model::request::short_id;
use ebb_model::{ResourceId, StateDoc, text};

use crate::Node;
use crate::leftovers::noun;
use crate::marks::Spared;
use crate::restore::ways_back::{Comeback, LastPush, RecordedData};
use crate::stored::list::{Entry, Kind};

#[derive(Default)]
pub struct Since {
    /// Those that the stack and its nested stacks have today.
    pub states: BTreeMap<String, StateDoc>,
    /// Those of its present life, the oldest first.
    pub runs: Vec<PastRun>,
    /// Whether these are all, and follow a teardown.
    pub has_whole_life: bool,
    /// Also those of lives that have ended. They matter only for a bucket that is exposed to a push.
    pub runs_of_all_lives: Vec<PastRun>,
}

impl Since {
    /// Says how far the stack has come back: whether it is undeployed, has imported its data, or is deployed.
    /// `listed` is the whole list. A sweep of leftovers takes imported data off it, so saved data is a sign of an import, too.
    pub fn comeback(&self, stack: &str, listed: &[Entry], has_saved: bool) -> Comeback {
        let Some(state) = self.states.get(stack).filter(|state| state.resource_count() > 0) else { return Comeback::Undeployed };
        let has_listed_data = listed.iter().any(|entry| entry.is_data_for_choices() && self.records(entry));
        if PastRun::after_last_success(&self.runs).is_some() {
            // An import writes the state, and no event.
            let is_written_since = state.last_modified() > self.runs.iter().map(PastRun::last_event_at).max();
            if is_written_since && has_listed_data { Comeback::Imported } else { Comeback::Deployed }
        } else if !self.has_whole_life || self.runs.iter().any(PastRun::is_successful_deployment) {
            Comeback::Unknown
        } else if has_saved || has_listed_data {
            Comeback::Imported
        } else {
            Comeback::Undeployed
        }
    }

    /// Says how the last push since the teardown has ended.
    /// A push that fails after a successful one counts only if it has asked for the name of one of the `entries`.
    pub(super) fn last_push(&self, stack: &str, entries: &[&Entry]) -> LastPush {
        let later = PastRun::after_last_success(&self.runs);
        let has_succeeded = later.is_some_and(|runs| !runs.iter().any(|run| has_failed_at(run, entries)));
        match self.states.get(stack) {
            Some(_) if has_succeeded => LastPush::Succeeded,
            Some(state) if state.resource_count() == 0 => LastPush::RolledBack,
            _ => LastPush::Unknown,
        }
    }

    /// Whether the resource of the entry is back in its old place.
    pub(super) fn records(&self, entry: &Entry) -> bool {
        let (stack, logical_id) = entry.origin();
        let row = self.states.get(stack).and_then(|state| state.row(logical_id));
        entry.kind == Kind::Retained && row.is_some_and(|row| row.physical_id.as_ref() == Some(&entry.physical_id))
    }

    /// Whether the stack of the entry records anything with this ID.
    pub(super) fn has_id(&self, entry: &Entry, physical_id: &str) -> bool {
        let state = self.states.get(entry.origin().0);
        state.is_some_and(|state| state.rows().any(|row| row.physical_id.as_deref() == Some(physical_id)))
    }

    /// Says whether a push after the teardown has taken over the entry's bucket and dropped it again.
    /// Ebb assumes that the template still has the policy of then.
    pub(super) fn has_deleted(&self, entry: &Entry) -> bool {
        let later = self.runs_of_all_lives.iter().filter(|run| run.id > entry.run_id);
        entry.is_exposed_to_push() && PastRun::has_dropped(later, &entry.resource_type, &entry.physical_id)
    }

    /// What the state of this stack records, by logical ID.
    pub fn recorded(&self, stack: &str) -> BTreeMap<String, RecordedData> {
        let mut recorded = BTreeMap::new();
        for row in self.states.get(stack).into_iter().flat_map(StateDoc::rows) {
            let physical_id = text::display(row.physical_id.as_deref().unwrap_or_default());
            recorded.insert(row.logical_id, RecordedData { resource_type: row.resource_type, physical_id });
        }
        recorded
    }

    /// What the states record, and a person can save.
    pub fn data(&self) -> Vec<Node> {
        let mut nodes = Vec::new();
        for (stack, state) in &self.states {
            nodes.extend(state.rows().filter(|row| row.is_data_for_choices()).map(|row| Node::new(stack, row)));
        }
        nodes
    }

    /// For each of the `data` that is saved: its name for `ebb save --undo`, and that for people.
    pub fn saved_among(stack: &str, data: &[Node], spared: &Spared) -> BTreeMap<String, String> {
        Since::names_of(stack, data, |node| spared.is_saved(&node.id))
    }

    /// For each of the `data` that `is_wanted`: its name for `ebb save --undo`, and that for people.
    pub fn names_of(stack: &str, data: &[Node], is_wanted: impl Fn(&Node) -> bool) -> BTreeMap<String, String> {
        let names = ShortNames::among(stack, data.iter().map(|node| Named::new(&node.id, node.row.construct_path.as_deref())));
        let mut saved = BTreeMap::new();
        for node in data.iter().filter(|node| is_wanted(node)) {
            let what = format!("{} {}", noun(&node.row.resource_type), names.short_name(stack, &node.id));
            saved.insert(Since::name_to_undo(stack, node).to_owned(), what);
        }
        saved
    }

    /// Returns the name of deployed data for `ebb save --undo`: its physical ID if that can be an argument, or else its short ID.
    fn name_to_undo<'n>(stack: &'n str, Node { id, row, .. }: &'n Node) -> &'n str {
        let name = row.address().ok().filter(|name| is_argument(name) && !row.is_nested_stack());
        name.unwrap_or(short_id(stack, id))
    }
}

impl Spared {
    /// Whether a person has saved the deployed data with this ID.
    pub fn is_saved(&self, id: &str) -> bool {
        self.chosen.contains_key(id) && self.requested.contains_key(id)
    }
}

/// Says whether a create of the run may have failed because one of the entries has its name.
/// A renamed construct can ask for the old name, and the event of its failure does not have that name.
fn has_failed_at(run: &PastRun, entries: &[&Entry]) -> bool {
    for create in run.tried_creates().iter().filter(|create| create.physical_id.is_none()) {
        let ResourceId { stack, logical_id } = ResourceId::in_stack("", &create.id);
        let mut same_type = entries.iter().filter(|entry| entry.takes_name() && entry.resource_type == create.resource_type);
        if same_type.any(|entry| entry.id == create.id || run.has_met_taken_name(stack, logical_id)) {
            return true;
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use ebb_model::cdkd::state::bare_row;

    use super::*;

    #[test]
    fn an_undo_has_the_logical_id_if_the_name_in_aws_looks_like_a_flag() {
        for (in_aws, expected) in [("orders", "orders"), ("-orders", "Orders")] {
            let node = Node::new("S", bare_row("Orders", "AWS::DynamoDB::Table", in_aws));
            let mut spared = Spared::default();
            spared.chosen.insert(node.id.clone(), String::new());
            spared.requested.insert(node.id.clone(), String::new());
            assert_eq!(Vec::from_iter(Since::saved_among("S", &[node], &spared).into_keys()), [expected]);
        }
    }
}
