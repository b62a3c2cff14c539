//! Describes data that only the [history](ebb_model::cdkd::history) of a stack names, so that a person can save it while the stack
//! is still deployed. `delete-everything` lists and deletes such data in one job, so no one could save it as a leftover.
//!
//! For example, a pull request renames the construct of the table `Orders`. `ebb save Shop Orders` marks the old table, and the
//! teardown lists it as saved.

use std::collections::BTreeSet;

use ebb_model::cdkd::history::{LastSeen, Unrecorded};
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::state::Remnant;
use ebb_model::request::label::Named;
use ebb_model::request::resource_names::{LeftoverNames, PossibleResource};

use crate::same::main_type;
use crate::stored::list::Entry;
use crate::{Fate, Node};

/// Data that a stack has had, and that may still be in AWS.
#[derive(Clone)]
pub struct PastData {
    pub node: Node,
    /// Tells it from other data that has had its logical ID: `Shop/Orders@left-1a2b3c4d5e6f`.
    pub(super) id: String,
    pub(super) name_in_aws: String,
    /// The IDs and aliases of all keys that it has had.
    pub(super) keys: BTreeSet<String>,
}

impl PastData {
    /// Returns the data of a candidate in the history of `stack`. `None` if it is no data, has no name in AWS, or is deleted.
    pub(super) fn from_candidate(stack: &str, seen: Unrecorded) -> Option<PastData> {
        if seen.is_only_for_logs || !seen.row.is_data_for_choices() || is_deleted_by_cdkd(&seen) {
            return None;
        }
        let name_in_aws = seen.row.address().ok()?.to_owned();
        let resource = format!("{}\n{name_in_aws}", seen.row.resource_type);
        let id = format!("{stack}/{}", Remnant::leftover_id(&seen.row.logical_id, &resource));
        Some(PastData { id, name_in_aws, keys: seen.all_keys(), node: Node::new(&seen.stack, seen.row) })
    }

    /// Says whether the leftover is this data itself, and not its snapshot or backups.
    pub(super) fn is_listed_as(&self, entry: &Entry) -> bool {
        let has_its_type = main_type(&entry.resource_type) == main_type(&self.node.row.resource_type);
        has_its_type && !entry.is_copy() && is_same_id(&entry.resource_type, &entry.physical_id, &self.name_in_aws)
    }

    pub(super) fn named(&self) -> Named<'_> {
        Named { id: &self.node.id, construct_path: self.node.row.construct_path.as_deref(), name_in_aws: Some(&self.name_in_aws) }
    }

    /// It answers to the same names as the leftover that it will be.
    pub(super) fn as_possible(&self) -> PossibleResource {
        PossibleResource {
            id: self.id.clone(),
            leftover: Some(LeftoverNames { origin: self.node.id.clone(), in_aws: self.name_in_aws.clone() }),
            ..PossibleResource::from_row(&self.node.stack, &self.node.row)
        }
    }
}

/// Says whether a deployment has removed the resource with a policy that deletes it. A replacement proves less, because it also
/// succeeds if cdkd cannot delete the old copy.
fn is_deleted_by_cdkd(seen: &Unrecorded) -> bool {
    let has_policy_delete = seen.record_at.is_some() && !seen.is_retained && Fate::recorded(&seen.row).is_deleted();
    has_policy_delete && seen.is_removal_proven && seen.last_seen == LastSeen::Removed
}
