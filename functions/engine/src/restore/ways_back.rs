//! How a deleted stack can be deployed again: with its data, or without. Names such as `table Orders` are for people.

use std::collections::BTreeMap;

use ebb_model::json::is_default;
use ebb_model::{Instant, Options};
use serde::{Deserialize, Serialize};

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
    /// The log groups of functions whose names the deployment needs, and that a person may delete.
    pub old_logs: Vec<OldLogs>,
    /// Those that are saved or needed. No screen prints a delete for them.
    pub held_logs: Vec<OldLogs>,
    /// The saved data that the stack records: what people read, by the name for `ebb save --undo`.
    pub saved: BTreeMap<String, String>,
    /// Whether the parameter `DenyOptions` refuses each undo.
    pub is_undo_denied: bool,
    /// Only if the question asks for it.
    pub for_restore: Option<ForRestore>,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ForRestore {
    /// What the stack's state records today, by logical ID.
    pub recorded: BTreeMap<String, RecordedData>,
    /// The data that is saved today, and that the end of a restore leaves saved.
    pub stays_saved: Vec<String>,
    /// The data that teardowns have left, of every life. An import does not take it off this list.
    pub listed: Vec<ListedData>,
    /// The data that is deleted. `None` if the records of the teardown are gone.
    pub empty: Option<Vec<String>>,
    /// 0 if it is not known.
    pub torn_down_at: Instant,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListedData {
    /// It stands for the resource, and no teardown or import changes it. A name would not do, because a table and a bucket
    /// can share one.
    pub id: String,
    /// The key of its entry, which changes if a later teardown leaves the resource again.
    pub entry: String,
    /// Such as `table Orders (shop-orders)`.
    pub what: String,
    pub is_in_import: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RecordedData {
    pub resource_type: String,
    pub physical_id: String,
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
    pub left_at: Instant,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_it_stays: Option<String>,
}

impl WaysBack {
    /// Says whether there is anything to tell: a way back, an import, a rollback, saved or deleted data, or old logs.
    /// Without this, the stack matters only as a part of a preview.
    pub fn has_advice(&self) -> bool {
        let has_way = self.with_data.is_some() || self.without_data.is_some() || self.comeback == Comeback::Imported;
        let has_logs = !self.old_logs.is_empty() || !self.held_logs.is_empty();
        let has_note = !self.saved.is_empty() || !self.deleted_since.is_empty() || has_logs;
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
    pub deleted_at: Instant,
    pub has_other_lives: bool,
    /// For `ebb save`: the data that is in no import, and is not saved yet.
    pub retain: Vec<String>,
    /// For `cdkd import`: the physical IDs, by logical ID.
    pub import: BTreeMap<String, String>,
    /// Whether the import has data that is saved already.
    pub has_saved: bool,
    /// The data whose logical ID the stack has deployed again.
    pub two_copies: Vec<String>,
    pub not_restored: Vec<String>,
    /// The imported buckets to which a failed push may have given its own key.
    pub with_other_key: Vec<String>,
    /// What fails the deployment also after the import.
    pub still_in_the_way: Vec<String>,
    /// The data among the imports.
    pub restored: Vec<String>,
    /// The logical IDs of the imports that no one can save, such as a role. A sweep can delete them during the restore.
    pub replaceable: Vec<String>,
    /// The data in `retain`, for people.
    pub to_be_saved: Vec<String>,
    /// For each of `withOtherKey`: the ID of its old key, by the bucket's name in AWS.
    pub old_keys: BTreeMap<String, String>,
    /// The imports that have depended on a resource which is in no import. cdkd then records their properties unresolved, and may
    /// want to replace them. Only an answer with `forRestore` has this.
    pub refers_to_deleted: Vec<String>,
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

impl WaysBack {
    pub fn has_import(&self) -> bool {
        self.with_data.as_ref().is_some_and(|way| !way.import.is_empty())
    }

    /// Returns when the stack was torn down, or `EPOCH` if that is not known or the answer has no `for_restore`.
    pub fn torn_down_at(&self) -> Instant {
        self.for_restore.as_ref().map_or(Instant::EPOCH, |facts| facts.torn_down_at)
    }
}

impl WaysBack {
    pub fn is_deployed(&self) -> bool {
        self.comeback == Comeback::Deployed || self.last_push == LastPush::Succeeded
    }
}
