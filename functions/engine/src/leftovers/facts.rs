//! What an entry says about its resource without the row: how to tell it from another one, and what people want to know.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Millis;
use ebb_model::cdkd::history::LastSeen;
use ebb_model::cdkd::identity::Hash;
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

/// Why something is left. It decides which options delete it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LeftBy {
    /// AWS made the log group for a resource that is deleted.
    MadeByAws,
    /// `deleteLogs` spares the log group, for example because a `Custom::LogRetention` retains it.
    SparedLogs,
    /// Data that stays needed it.
    NeededByData,
    /// Another stack or the state bucket needed it.
    NeededByStack,
    DeletionPolicy,
    FinalSnapshot,
    Backups,
    RetainResources,
    /// A deployment, its replacement of a resource, or its rollback left it.
    Orphan,
    /// It blocked a delete, or a deleted resource left it behind.
    LeftBehind,
    /// AWS deletes the key by itself.
    WaitingPeriod,
    /// A cause that only a newer release knows.
    #[serde(other)]
    Unknown,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Facts {
    /// The place of its resource in the CDK app.
    pub construct_path: Option<String>,
    /// For a resource. `None` if Ebb cannot address it, or if it may have become someone else's before the teardown.
    pub identifier: Option<Identifier>,
    /// The physical IDs of what stays as long as it does, such as the keys of its data. A key can also have an alias here.
    /// Ebb decides by this, and by `partOf`, only for an entry without a row.
    pub needs: BTreeSet<String>,
    /// The physical ID of the retained resource that it configures.
    pub part_of: Option<String>,
    /// For a database: the secrets that are attached to it. An attachment is nothing in AWS, so it has no entry.
    pub attached_secrets: BTreeSet<String>,
    /// For a key: the aliases that it had. The data of other stacks may name it by them.
    pub aliases: BTreeSet<String>,
    /// For a snapshot or backups: the physical ID of the deleted resource.
    pub copy_of: Option<String>,
    /// Hashes that tell it from another resource with the same ID, such as the stage `prod` of another API.
    pub identities: BTreeSet<Hash>,
    /// For what `retainResources` has named: the cause that says which options delete it once `confirmResources` lifts that.
    pub usual_cause: Option<LeftBy>,
    /// The keys of the marks that say which resources of other stacks it needs.
    pub marks: BTreeSet<String>,
    /// For an orphan, or a log group that `deleteLogs` spares: whether `confirmResources` deletes it. Earlier releases promised
    /// that nothing deletes these, and their entries do not have this.
    pub confirmable: bool,
    /// For a log group that `deleteLogs` spares: whether it is a writer's own, and only a template has retained it. Then
    /// `deleteRetained` deletes it, too. The entries of earlier releases do not have this.
    pub is_only_retained: bool,
    /// Whether its own teardown would have deleted it, although its cause is `deletionPolicy`: for example, that policy is another
    /// stack's. Lists before version 7 do not have this.
    pub is_retained_for_others: bool,
    /// Whether no state recorded it at its teardown, which has found it in the stack's history.
    pub was_candidate: bool,
    /// For such an entry: how it has left its state. Lists before version 6 do not have this.
    pub last_seen: Option<LastSeen>,
    /// Whether a deployment of its template fails while it exists. Lists before version 7 do not have this, nor the next two.
    pub takes_name: Option<bool>,
    /// Set unless cdkd's events show a successful deployment of the life that has left it.
    pub undeployed: Option<Undeployed>,
    /// For a key in its waiting period: the earliest time at which AWS deletes it.
    pub aws_deletes_at: Option<Millis>,
    /// For an entry of an earlier release: the properties that follow from its `needs`. They have only IDs.
    pub inferred: BTreeMap<String, serde_json::Value>,
}

/// Where a resource comes from that no successful deployment is known to have had.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Undeployed {
    /// A deployment that has failed has created it, so it has no data of an earlier life.
    CreatedInVain,
    /// It may have such data, for example after an import.
    #[serde(other)]
    Recorded,
}

/// What addresses a resource in addition to its physical ID, and shows that it is still the same one.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Identifier {
    pub by_cloud_control: bool,
    /// AWS created it before this time. 0 if only the time of the entry is known.
    pub created_before: Millis,
    pub unique_id: Option<UniqueId>,
    /// The attributes by which others can name it, such as its ARN and its host name.
    pub addresses: BTreeMap<String, String>,
}

/// An ID that AWS never uses again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct UniqueId {
    pub attribute: String,
    pub value: String,
}

impl Facts {
    /// Whether a cancelled deployment has left it. That needs attention at once: no template has retained it, and it may cost money
    /// by the hour.
    pub fn is_of_cancelled_deployment(&self) -> bool {
        self.last_seen.is_some_and(LastSeen::is_cancelled)
    }

    pub(crate) fn unique_id(&self) -> Option<&UniqueId> {
        self.identifier.as_ref()?.unique_id.as_ref()
    }
}
