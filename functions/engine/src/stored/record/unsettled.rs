//! Says which records of a state may name a resource that the run has deleted, for cdkd's field `destroyUnsettled`.
//!
//! For example, someone stops a teardown while AWS deletes a database. The state still records the database, and a deployment would
//! trust that. With the field, cdkd asks AWS first, and creates the database again.

use std::collections::BTreeSet;

use ebb_model::id::nesting;
use ebb_model::{Code, StateDoc};

use super::{ResourceRecord, RunRecord};
use crate::Status;

/// After a delete has failed for one of these reasons, AWS or a handler may still carry it out. A handler that has
/// crashed is none of them, because cdkd would then refuse the deployment that repairs it.
const WITHOUT_ANSWER: [Code; 5] =
    [Code::CallbackContextTooLarge, Code::FenceClosed, Code::NoAnswer, Code::ResourceTimeout, Code::WorkerCrashed];

impl ResourceRecord {
    /// Says whether the run has begun to delete it, and does not know how that has ended.
    fn is_unsettled(&self) -> bool {
        self.is_being_deleted() || self.has_ended_call() && WITHOUT_ANSWER.iter().any(|code| self.has_reason(*code))
    }

    /// Says whether the run has begun its delete, and has ended that.
    fn has_ended_call(&self) -> bool {
        self.status.is_settled() && self.status != Status::Deleted && self.delete.started_at.is_set()
    }
}

impl RunRecord {
    /// Returns the logical IDs that are unsettled in the state `doc` of `stack` after this step: those of this run, and those of
    /// an earlier one that this run has not settled. A nested stack is unsettled if something in it is.
    pub fn unsettled_in(&self, stack: &str, doc: &StateDoc) -> BTreeSet<String> {
        let mut unsettled = doc.unsettled().unwrap_or_default();
        for (id, row) in self.in_stack(stack).filter(|(_, row)| !row.is_remnant) {
            let is_nested_stack = row.resource_type == "AWS::CloudFormation::Stack";
            let is_open = if is_nested_stack { self.has_unsettled(&nesting::nested_name(stack, id)) } else { row.is_unsettled() };
            if is_open {
                unsettled.insert(id.to_owned());
            } else if row.has_ended_call() || is_nested_stack && self.has_called_in(&nesting::nested_name(stack, id)) {
                unsettled.remove(id);
            }
        }
        for id in self.deleted_in(stack) {
            unsettled.remove(id);
        }
        unsettled
    }

    /// Says whether one of these deletes in `stack` has outlasted its first call. A nested stack counts if one in it has.
    pub fn has_slow_delete(&self, stack: &str, ids: &BTreeSet<&String>) -> bool {
        let is_slow = |row: &ResourceRecord| row.is_unsettled() && row.delete.accepted_at.is_set();
        let mut rows = self.in_stack(stack).filter(|(id, _)| ids.iter().any(|wanted| wanted == id));
        rows.any(|(id, row)| is_slow(row) || self.within(&nesting::nested_name(stack, id)).any(is_slow))
    }

    fn has_unsettled(&self, stack: &str) -> bool {
        self.within(stack).any(ResourceRecord::is_unsettled)
    }

    fn has_called_in(&self, stack: &str) -> bool {
        self.within(stack).any(|row| row.status == Status::Deleted || row.has_ended_call())
    }

    /// Returns the resources of `stack` and of the stacks that are nested in it.
    fn within<'a>(&'a self, stack: &'a str) -> impl Iterator<Item = &'a ResourceRecord> {
        let from_stack = self.resources.range(stack.to_owned()..).take_while(move |(id, _)| id.starts_with(stack));
        from_stack.filter(move |(id, _)| nesting::id_within(id, stack).is_some()).map(|(_, row)| row)
    }
}
