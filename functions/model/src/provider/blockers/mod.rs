//! What blocks a resource, so that AWS refuses its delete. A type answers that with one read-only question, which the check and
//! the delete both ask. `table.rs` says what follows for each class of blocker.

mod findings;
mod inventory;
mod table;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub use findings::{Checked, Finding, Findings};
pub use inventory::{Course, Inventory, Recorded};
use serde::{Deserialize, Serialize};
pub use table::{Action, LONGEST_WAIT, Permits, Step, action, check, step};

/// Something that blocks the delete of a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blocker {
    /// For people: `task 6a1f of report:1`, or `images`.
    pub name: String,
    pub class: Class,
    /// `None` for contents that are no resources of their own.
    pub identity: Option<Identity>,
    /// The words of its refusal, if the type has more to say than the table.
    pub explanation: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Identity {
    /// CloudFormation's name of its type.
    #[serde(rename = "type")]
    pub resource_type: String,
    /// The ID that a state would record for it.
    pub physical_id: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// This stack records it, or AWS deletes it with such a resource.
    Own,
    /// It was made for a resource that this run deletes. AWS's owner tag or the ID of its parent proves that.
    MadeForIt(Needs),
    /// AWS releases it by itself, usually within this time.
    Released(Duration),
    /// It is certainly someone else's: another state or CloudFormation has it, a guardrail covers it, or it is the workload of
    /// another service.
    Foreign,
    /// Ebb never removes it, even if it is the stack's own: a lock, a legal hold, or contents that Ebb cannot delete.
    Fixed,
    /// It has a protection that only `removeProtection` switches off, and the request does not have that.
    Protected,
    /// The account has no room for the final snapshots of the run.
    SnapshotQuota,
    Uncertain,
    /// It does not block the delete. AWS made it for the resource, and does not delete it with the resource.
    LeftBehind,
    /// It certainly uses the resource, it is not being deleted, and nothing in the run can remove it. Ebb need not know whose it
    /// is, and so does not list it as a leftover.
    Lasting,
    /// AWS allows the delete, but this would then stop working. The resource is retained for it, and the run continues.
    Relying,
}

/// What a request needs so that Ebb removes a blocker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    Nothing,
    /// It has data or work in progress, or a person made it.
    DeleteData,
    /// Recovery points, which may be the last copy of anything: `deleteData`, and the vault in `confirmResources`.
    Confirmation,
}

/// What earlier calls of a delete have done about blockers.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Cleared {
    /// The first that Ebb has removed, for the report.
    pub removed: Option<String>,
    /// The delete has waited for AWS to release something, so it may take [`LONGEST_WAIT`].
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub waited: bool,
}
