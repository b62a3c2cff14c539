//! What a run has to do in the bucket in addition to the states of its resources. The states do not tell it once they are
//! deleted.

use std::collections::BTreeSet;

use ebb_model::cause::refusal::User;
use ebb_model::cdkd::state::RetainedResource;
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

use super::RunRecord;
use crate::Status;

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Remains {
    /// The stacks whose rollback journals record resources.
    pub journals: BTreeSet<String>,
    /// Nested stacks that no parent lists and that have no resources. Their states are deleted with that of the run's stack.
    pub empty_stacks: BTreeSet<String>,
    /// Nested stacks that no parent lists and whose states stay.
    pub stray_stacks: BTreeSet<String>,
    /// The resources (`stack/LogicalId`) that belong into `retained.json` if they are retained.
    pub adoptable: BTreeSet<String>,
    /// The stacks to tear down before a container of this one can be deleted, in their order.
    pub occupants: Vec<User>,
    /// In a dry run: whether this stack uses one of them, which then cannot be torn down first.
    pub needs_occupant: bool,
    /// In a dry run: the resources (`stack/LogicalId`) that it would delete, and at which an earlier teardown has failed.
    pub failed_before: BTreeSet<String>,
}

impl RunRecord {
    /// The retained resources of a stack, for its `retained.json`.
    pub fn retained_in<'a>(&'a self, stack: &'a str) -> Vec<RetainedResource<'a>> {
        let retained = self.in_stack(stack).filter(|(_, row)| row.status == Status::Retained);
        let resources = retained.map(|(logical_id, row)| RetainedResource {
            logical_id,
            resource_type: &row.resource_type,
            physical_id: &row.physical_id,
            is_listed: row.is_retained()
                && row.stay.shared.is_none()
                // Only this entry stops cdkd and Ebb from deleting an access key with its user.
                && (row.resource_type == "AWS::IAM::AccessKey" || self.remains.adoptable.contains(&format!("{stack}/{logical_id}"))),
        });
        resources.collect()
    }
}
