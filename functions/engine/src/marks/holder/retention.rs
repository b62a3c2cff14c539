//! Makes and reads the entry of a mark which says that a stack has retained the marked data. That stack's list says it first. The
//! mark takes over when the data leaves the list because another stack has adopted it.

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Run, StackKey};

use super::Meaning;
use crate::same::{Known, Sameness};
use crate::stored::list::{Entry, Kind, LeftBy};
use crate::stored::mark::{Holder, HolderKind, MarkedType};
use crate::{Node, RunRecord, Status};

const WHY: &str = "its stack has retained it";

/// Says whether one stack's `Retain` for a resource of this type also counts in other stacks. Log groups have a rule of their
/// own, and an alias has no data.
pub fn outlasts_other_stacks(resource_type: &str) -> bool {
    ebb_catalog::parts::is_store(resource_type) && ![LOG_GROUP, "AWS::KMS::Alias"].contains(&resource_type)
}

impl Entry {
    /// Says whether this leftover is data that a policy of its own stack has left in AWS: in a teardown, or in a deployment that
    /// has dropped it.
    pub(crate) fn is_retained_by_its_stack(&self) -> bool {
        let is_by_policy = match self.usual_cause() {
            Some(LeftBy::DeletionPolicy | LeftBy::Unknown) | None => !self.facts.is_retained_for_others,
            Some(LeftBy::Orphan) => !self.facts.is_of_cancelled_deployment() && !self.is_taken_over(),
            Some(_) => false,
        };
        is_by_policy && matches!(self.kind, Kind::Retained | Kind::Orphan) && outlasts_other_stacks(&self.resource_type)
    }
}

impl Holder {
    /// Makes the entry which says that the run retains the data `node` by its policy.
    pub(crate) fn retention(run: &Run, node: &Node) -> Holder {
        Holder { marked_type: MarkedType::RetainedData, ..Holder::new(HolderKind::Dependent, run, node, WHY) }
    }

    pub fn is_retention(&self) -> bool {
        self.meaning() == Meaning::RetainedData
    }

    /// Returns the stack that has retained `data`, if this entry says so.
    pub(crate) fn retainer_of(&self, data: &Known<'_>) -> Option<StackKey> {
        if self.is_retention() && self.known().compare(data) != Sameness::Different { self.stack() } else { None }
    }
}

impl RunRecord {
    /// Says whether this run for leftovers has shown that the retained data of `holder` is gone. If the run itself has deleted a
    /// resource of that name, the name is enough. Otherwise the unique IDs must not differ, because the leftover may be an
    /// earlier namesake.
    pub fn has_ended_retention(&self, holder: &Holder) -> bool {
        self.traces.listed.entries.iter().any(|(id, entry)| {
            let listed = Known::from_entry(entry, &self.run.region);
            let is_name_free = self.resources.get(id).is_some_and(|row| row.status == Status::Deleted && !row.delete.already);
            let sameness = if is_name_free { holder.known().compare_names(&listed) } else { holder.known().compare(&listed) };
            sameness == Sameness::Same && self.is_leftover_gone(id)
        })
    }
}
