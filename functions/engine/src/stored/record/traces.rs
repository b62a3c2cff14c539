//! Defines what a run notes in its record about the things that it may leave. The states do not tell it later, because deleted
//! resources leave them.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::{EarlierKeys, Made, TriedCreate};
use ebb_model::json::is_default;
use ebb_model::request::label::ShortNames;
use serde::{Deserialize, Serialize};

use super::{Candidate, KeyUse, LeftoversOfRun, LogGroup, ResourceRecord};
use crate::stored::list::Facts;

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Traces {
    /// The value of the tag `owner`, if all resources with that tag have the same.
    pub owner: Option<String>,
    /// The ARNs of retained resources, for their links.
    pub arns: BTreeMap<String, String>,
    /// The retained resources and the data whose names the next deployment needs.
    pub fixed_names: BTreeSet<String>,
    /// Says for each key how many days AWS waits before it deletes it.
    pub waiting_days: BTreeMap<String, u64>,
    /// Lists the resources that the failed deployments of this life have created. `None` if cdkd's events show a successful one.
    pub created_in_vain: Option<BTreeSet<String>>,
    /// Says when deployments have made the resources that can leave an entry, as far as the events show it.
    pub made: BTreeMap<String, Made>,
    /// The creates of failed deployments that may have met a leftover.
    pub tried_creates: Vec<TriedCreate>,
    /// AWS retains backups of these resources that are no final snapshot.
    pub backups: BTreeSet<String>,
    /// AWS has, or may have, snapshots or backups of these resources that the run has not made.
    pub other_copies: BTreeMap<String, OtherCopies>,
    /// Says what the keys of the run encrypt, as far as AWS has anything to say.
    pub key_uses: BTreeMap<String, KeyUse>,
    pub orphans: Vec<ResourceAddress>,
    /// The log groups that AWS makes for the resources, by name.
    pub log_groups: BTreeMap<String, LogGroup>,
    /// The deletes of these groups, by [`LogGroup::task_id`]. They begin when all resources are settled. They are not among the
    /// resources, because no state records them: one that fails does not block the delete of the state.
    pub log_deletes: BTreeMap<String, ResourceRecord>,
    /// Holds what a later delete needs, for the resources that are retained or can leave a snapshot or backups.
    pub facts: BTreeMap<String, Facts>,
    /// Lists what the stack has had, and no state records.
    pub candidates: Vec<Candidate>,
    /// The keys that only old versions of the states name for the recorded data.
    pub earlier_keys: EarlierKeys,
    /// The data outside the run that needs a key, where only the run's records or old versions of states show that.
    #[serde(rename = "writtenBuckets")]
    pub outside_data: Vec<OutsideData>,
    /// Says whether the stack's first deployment has written no state.
    pub is_without_state: bool,
    /// Lists what deployments have dropped from the states, but only in a record of an earlier release. Now `candidates` has
    /// them.
    pub dropped: Vec<Behind>,
    /// Holds the list of a run with `onlyLeftovers`.
    pub listed: LeftoversOfRun,
    /// The names of the rows that the run has tried to save, each with whether that has worked.
    pub saved_rows: BTreeMap<String, bool>,
    /// Maps each resource to the paths of the marks that say which resources of other stacks it needs.
    pub marks: BTreeMap<String, BTreeSet<String>>,
    /// Has the short names of the resources of other stacks that reasons and warnings name.
    pub names_of_others: ShortNames,
    /// The resources that had a mark when the run began.
    pub marked: BTreeSet<String>,
    /// Maps each group that `deleteLogs` spares to its writer, but only in a record of an earlier release. Now `log_groups` has
    /// them.
    pub own_log_groups: BTreeMap<String, String>,
}

/// Describes something in AWS that no state records. Ebb lists it, and never deletes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Behind {
    /// Has the `stack/LogicalId` of the resource that this leftover belonged to.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    pub physical_id: String,
    /// Tells a person why it is left.
    pub why: String,
}

/// Names a resource in AWS. The texts are display-safe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ResourceAddress {
    /// Names the resource as `stack/LogicalId`.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    pub physical_id: String,
}

/// Says what a check has found of the snapshots and backups that outlive a resource, unless AWS has said that there are none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum OtherCopies {
    Exist,
    /// AWS has refused the question, or Ebb has not read its list to the end.
    Unknown,
}

/// Describes a bucket or other data outside the run, and the keys that it needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct OutsideData {
    /// These four fields say which state or list of leftovers has the data, or has had it.
    pub(crate) prefix: String,
    pub(crate) stack: String,
    pub(crate) region: String,
    pub(crate) logical_id: String,
    /// Names the type of the data, or is `None` for a bucket.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) resource_type: Option<String>,
    pub(crate) name: String,
    pub(crate) keys: BTreeSet<String>,
}

impl Traces {
    /// Says whether the key stays only for what its own check has found, which the check of the next teardown finds again.
    pub(crate) fn is_key_judged_again(&self, id: &str) -> bool {
        self.other_copies.is_empty()
            && self.key_uses.get(id).is_some_and(|found| found.why.is_some() && found.unanswered.is_empty())
    }
}
