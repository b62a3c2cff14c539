//! Defines what runs and sweeps of leftovers have learnt about an entry since it was left.

use std::collections::BTreeSet;

use ebb_model::json::is_default;
use ebb_model::request::MadeWithin;
use ebb_model::{Instant, Reason};
use serde::{Deserialize, Serialize};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Notes {
    /// These states (`prefix/stack/region`) needed the leftover when a run or a sweep last looked.
    pub used_by: BTreeSet<String>,
    /// Says when a run or a sweep first found that the last of those states does not need the leftover any more.
    pub unused_since: Option<Instant>,
    /// These states have needed it, and no longer do. Lists before version 9 do not have this, nor the next four.
    pub earlier_users: BTreeSet<String>,
    /// Says whether the last run of `delete-everything` has left it for something that needs it.
    pub is_needed: bool,
    /// Says whether a run of `delete-everything` has left it. The workflow then sends the one mail, if it needs a person.
    pub is_left_by_workflow: bool,
    /// Says whether that run lacked the proof, or a person had protected it. No schedule deletes it then.
    pub needs_confirmation: bool,
    /// Says when a mail has told that `delete-everything` is going to delete what cdkd has retained.
    pub announced_at: Option<Instant>,
    /// Says when a deployment of the stack last asked for the leftover's name, and failed.
    pub wanted_at: Option<Instant>,
    /// Has the answer of AWS for which the leftover stayed when a run last checked it.
    #[serde(rename = "keptByAws")]
    pub refused_by_aws: Option<RefusedByAws>,
    /// Says why the leftover stayed when it was last due, although no one has chosen that.
    pub stuck: Option<Stuck>,
    /// Lists the services that have, or may have, data that this key encrypts. A later run needs their answers.
    pub data_in: BTreeSet<String>,
    /// Says whether a later run may find the data of this key only by its aliases.
    pub needs_aliases: bool,
}

/// A check has refused the delete, for example for deletion protection. An error is not such an answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RefusedByAws {
    pub reason: Reason,
    /// Has a digest of the run's options. With others, the check may pass.
    pub options: String,
    /// Has the run's `madeWithin`. Lists before version 8 do not have this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub made_within: Option<MadeWithin>,
    /// Says when a run first got this answer.
    pub since: Instant,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Stuck {
    /// Tells a person why the leftover stays.
    pub why: String,
    /// Names the field of a request that deletes the leftover, such as `confirmResources`. `None` if only a person can.
    pub way_out: Option<String>,
}
