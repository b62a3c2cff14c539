//! How a deleted stack can be deployed again: with its data, or without. Names such as `table Orders` are for people.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::base::json::is_default;
use crate::{Millis, Options};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct WaysBack {
    pub stack: String,
    pub region: String,
    pub account: String,
    pub bucket: String,
    pub prefix: String,
    pub last_push: LastPush,
    pub with_data: Option<WithData>,
    /// `None` if no name is in the way.
    pub without_data: Option<WithoutData>,
    pub comeback: Comeback,
    /// The data that failed or earlier deployments have left, and that is in no import.
    pub left_out: Vec<String>,
    /// The buckets that a push can delete.
    pub exposed: Vec<String>,
    /// Those that cdkd has taken over and has dropped again.
    pub deleted_since: Vec<String>,
    /// The log groups of functions whose names the deployment needs, and that no one has saved.
    pub old_logs: Vec<OldLogs>,
    /// The saved data that the stack records: what people read, by the name for `ebb retain --undo`.
    pub saved: BTreeMap<String, String>,
    /// Whether the parameter `DenyOptions` refuses each undo.
    pub is_undo_denied: bool,
}

/// How far the stack has come back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Comeback {
    /// It has no state, or only what failed deployments have made.
    Undeployed,
    /// It records its old data, and no deployment has succeeded since.
    Imported,
    Deployed,
    #[default]
    #[serde(other)]
    Unknown,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct OldLogs {
    /// As in `stillInTheWay`.
    pub what: String,
    pub name: String,
    pub left_at: Millis,
}

impl WaysBack {
    /// Without this, the stack matters only as a part of a preview.
    pub fn has_advice(&self) -> bool {
        let has_way = self.with_data.is_some() || self.without_data.is_some() || self.comeback == Comeback::Imported;
        let has_note = !self.saved.is_empty() || !self.deleted_since.is_empty() || !self.old_logs.is_empty();
        has_way || has_note || self.last_push == LastPush::RolledBack
    }
}

/// What has become of the stack since its teardown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LastPush {
    Succeeded,
    /// It has left an empty state. Only the teardown of that lists what its rollback has retained.
    RolledBack,
    /// There was none, or Ebb cannot tell how it has ended.
    #[default]
    #[serde(other)]
    Unknown,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct WithData {
    /// When the life ended whose data this is.
    pub deleted_at: Millis,
    pub has_other_lives: bool,
    /// For `ebb retain`.
    pub retain: Vec<String>,
    /// For `cdkd import`: the physical IDs, by logical ID.
    pub import: BTreeMap<String, String>,
    /// For `ebb retain --undo`: the physical IDs of what is both in `retain` and in `import`, unless it was saved before.
    pub undo: Vec<String>,
    /// Whether the import has data that is saved already.
    pub has_saved: bool,
    /// The data whose logical ID the stack has deployed again.
    pub two_copies: Vec<String>,
    pub not_restored: Vec<String>,
    /// The imported buckets to which a failed push may have given its own key.
    pub with_other_key: Vec<String>,
    /// What fails the deployment also after the import.
    pub still_in_the_way: Vec<String>,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct WithoutData {
    /// What has a name that the deployment needs.
    pub in_the_way: Vec<String>,
    /// The request that deletes all of that.
    pub request: Option<FreeingRequest>,
    /// Why there is no such request.
    pub obstacles: Vec<String>,
    /// For `cdkd import`: those obstacles that are no data, such as the role with which API Gateway writes logs.
    pub import: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct FreeingRequest {
    pub options: Options,
    pub confirm_resources: Vec<String>,
    /// All that it can delete.
    pub deletes: Vec<String>,
    /// Whether something else needs a part of that today, or deletion protection may stop it.
    pub may_leave_some: bool,
    /// What its confirmations and its `removeProtection` override.
    pub overrides: Vec<String>,
}
