//! Makes and reads the entries of marks for data that someone has saved without a teardown. They count like those of
//! `retainResources`.

use std::time::Duration;

use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::state::detached::may_be_detached;
use ebb_model::id::execution::run_id;
use ebb_model::id::nesting;
use ebb_model::{ResourceId, Run, StackKey};

use super::{Chosen, Meaning};
use crate::Node;
use crate::stored::list::Entry;
use crate::stored::mark::{FoundAs, Holder, HolderKind};

const SAVED: &str = "someone has saved it";

impl Holder {
    /// Makes the entry which says that someone has saved `node`, data that a state records.
    pub fn saved(run: &Run, node: &Node) -> Holder {
        Holder { found_as: FoundAs::Deployed, ..Holder::new(HolderKind::Request, run, node, SAVED) }
    }

    /// Makes the entry for one data store of a saved nested stack. The mark of the stack is not enough: another stack that
    /// imports the data, or whose handler could empty it, reads only the mark of the data.
    pub fn saved_with_its_stack(run: &Run, node: &Node) -> Holder {
        Holder { is_inside: true, why: "someone has saved its nested stack".to_owned(), ..Holder::saved(run, node) }
    }

    /// Says whether the data was saved with its nested stack, and is still in that stack. The choice about the stack then decides
    /// instead of this entry, so that a person confirms the stack once, and not each data store in it.
    pub(crate) fn yields_to_stack_of(&self, run: &Run, node: &Node) -> bool {
        let stack = ResourceId::in_stack("", &self.id).stack;
        let is_still_there = self.is_of_stack(run) && stack == node.stack;
        self.meaning() == Meaning::Choice(Chosen::WithItsStack) && (is_still_there || self.has_moved_to_named_stack(run, stack))
    }

    /// Says whether the run confirms a stack to which this entry's nested `stack`, or one around it, has moved.
    fn has_moved_to_named_stack(&self, run: &Run, stack: &str) -> bool {
        let is_in_place = self.prefix.as_ref().is_none_or(|prefix| *prefix == run.prefix && self.region == run.region);
        let mut earlier_names = nesting::stacks_around(stack).chain([stack]);
        run.options.allow_nested_child && is_in_place && earlier_names.any(|earlier| may_be_detached(&run.stack, earlier))
    }

    /// Makes the entry which says that someone has saved the leftover `entry` in the list of `run`.
    pub fn saved_leftover(run: &Run, entry: &Entry) -> Holder {
        // The run ID dates the saving, so that a running teardown notices it.
        Holder {
            kind: HolderKind::Request,
            why: SAVED.to_owned(),
            run_id: run.run_id.clone(),
            ..Holder::dismissal(&run.key(), entry)
        }
    }

    /// Returns the stack that had the resource when the choice was made. `None` in version 1.
    pub(crate) fn chosen_in(&self) -> Option<StackKey> {
        Some(StackKey::new(self.prefix.as_ref()?, ResourceId::in_stack("", &self.id).stack, &self.region))
    }

    /// Says whether this entry may be about a resource of the run's stack, which records these `identities`. A resource can have
    /// moved since.
    pub fn may_be_in_stack(&self, run: &Run, identities: &[Hash]) -> bool {
        self.is_of_stack(run) || self.identities.iter().any(|hash| identities.contains(hash))
    }

    pub(crate) fn is_saved_while_deployed(&self) -> bool {
        matches!(self.meaning(), Meaning::Choice(Chosen::WhileDeployed | Chosen::WithItsStack))
    }

    /// Says whether this choice may mean a later resource with the leftover's name. For example, someone deploys a new table
    /// `orders` and saves it, while the list still has the old one. The choice must then outlast that leftover.
    pub(crate) fn may_be_for_successor(&self, entry: &Entry) -> bool {
        let have_unique_ids = self.unique_id.is_some() && entry.facts.unique_id().is_some() && !self.may_be_for_restored();
        self.is_saved_while_deployed() && !have_unique_ids && self.run_id > run_id("", entry.left_at + Duration::from_millis(1))
    }
}
