//! Defines what an entry says about its resource without the row: how to tell it from another one, and what people want to know.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Instant;
use ebb_model::cdkd::history::{LastSeen, Made};
use ebb_model::cdkd::identity::Hash;
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

/// Says why something is left. That decides which options delete it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LeftBy {
    /// AWS made the log group for a resource that is deleted.
    MadeByAws,
    /// `deleteLogs` spares the log group, for example because a `Custom::LogRetention` retains it.
    SparedLogs,
    /// Data that stays needed the resource.
    NeededByData,
    /// Something outside its stack needed the resource: another stack, the state bucket, or a user in AWS.
    NeededByStack,
    DeletionPolicy,
    FinalSnapshot,
    Backups,
    RetainResources,
    /// A deployment, its replacement of a resource, or its rollback left the resource.
    Orphan,
    /// The resource blocked a delete, or a deleted resource left it behind.
    LeftBehind,
    /// AWS deletes the key by itself.
    WaitingPeriod,
    /// Only a newer release knows the cause.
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
    /// Addresses the leftover, if it is a resource. `None` if Ebb cannot address it, or if it may have become someone else's
    /// before the teardown.
    pub identifier: Option<Identifier>,
    /// Lists the physical IDs of what stays as long as the leftover does, such as the keys of its data. A key can also have an
    /// alias here. Ebb decides by this, and by `partOf`, only for an entry without a row.
    pub needs: BTreeSet<String>,
    /// Has the physical ID of the retained resource that the leftover configures.
    pub part_of: Option<String>,
    /// Lists the secrets that are attached to a database. An attachment is nothing in AWS, so it has no entry.
    pub attached_secrets: BTreeSet<String>,
    /// Lists the aliases that a key had. The data of other stacks may name it by them.
    pub aliases: BTreeSet<String>,
    /// Has the physical ID of the deleted resource, if the leftover is a snapshot or backups.
    pub copy_of: Option<String>,
    /// These hashes tell the resource from another one with the same ID, such as the stage `prod` of another API.
    pub identities: BTreeSet<Hash>,
    /// Has the cause that a leftover would have if `retainResources` had not named it. That cause says which options delete it
    /// once `confirmResources` lifts the choice.
    pub usual_cause: Option<LeftBy>,
    /// Lists the paths of the marks that say which resources of other stacks the leftover needs.
    pub marks: BTreeSet<String>,
    /// Says whether `confirmResources` deletes an orphan, or a log group that `deleteLogs` spares. Earlier releases promised that
    /// nothing deletes these, and their entries do not have this.
    pub confirmable: bool,
    /// Says whether a log group that `deleteLogs` spares is a writer's own, and only a template has retained it. Then
    /// `deleteRetained` deletes it, too. The entries of earlier releases do not have this.
    pub is_only_retained: bool,
    /// Says whether the leftover's own teardown would have deleted it, although its cause is `deletionPolicy`: for example, that
    /// policy is another stack's. Lists before version 7 do not have this.
    pub is_retained_for_others: bool,
    /// Says whether no state recorded the resource at its teardown, which has found it in the stack's history.
    pub was_candidate: bool,
    /// Says how a candidate has left its state. Lists before version 6 do not have this.
    pub last_seen: Option<LastSeen>,
    /// Says whether a deployment of the template fails while the leftover exists. Lists before version 7 do not have this, nor
    /// the next two.
    pub takes_name: Option<bool>,
    /// Says where the resource comes from, unless cdkd's events show a successful deployment of the life that has left it.
    pub undeployed: Option<Undeployed>,
    /// Has the earliest time at which AWS deletes a key in its waiting period.
    pub aws_deletes_at: Option<Instant>,
    /// Says when a deployment of the stack has made the resource, or the one that the leftover belongs to. `None` if nothing shows
    /// that, or if a person may have taken the resource out of its state. Lists before version 8 do not have this.
    pub made: Option<Made>,
    /// Says whether `delete-everything` has taken this orphan out of a state, because it lacked the proof or a person had protected
    /// it. Lists before version 9 do not have this, nor the next two.
    pub was_spared: bool,
    /// Says whether the leftover is no data, and its template would have deleted it. `delete-everything` needs no proof for it.
    pub needs_no_proof: bool,
    /// Says whether Ebb has taken the entry from cdkd's `retained.json`.
    pub is_from_retained_file: bool,
    /// Has the properties that follow from the `needs` of an entry of an earlier release. They have only IDs.
    pub inferred: BTreeMap<String, serde_json::Value>,
}

/// Says where a resource comes from that no successful deployment is known to have had.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Undeployed {
    /// A failed deployment has created the resource, so it has no data of an earlier life.
    CreatedInVain,
    /// The resource may have data of an earlier life, for example after an import.
    #[serde(other)]
    Recorded,
}

/// Holds what addresses a resource in addition to its physical ID, and shows that it is still the same one.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Identifier {
    pub by_cloud_control: bool,
    /// AWS created the resource before this time. It is 0 if only the time of the entry is known.
    pub created_before: Instant,
    pub unique_id: Option<UniqueId>,
    /// Has the attributes by which others can name the resource, such as its ARN and its host name.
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
    /// Says whether a cancelled deployment has left the resource. That needs attention at once: no template has retained it, and
    /// it may cost money by the hour.
    pub fn is_of_cancelled_deployment(&self) -> bool {
        self.last_seen.is_some_and(LastSeen::is_cancelled)
    }

    pub(crate) fn unique_id(&self) -> Option<&UniqueId> {
        self.identifier.as_ref()?.unique_id.as_ref()
    }
}
