//! Defines what a run remembers of a [candidate](ebb_model::cdkd::history): IDs, the answer of AWS, and what stays with it. The
//! run remembers no property.

use std::collections::BTreeSet;

use ebb_model::cdkd::history::{Period, RecordAt};
use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};

use super::{Existence, OtherCopies};
use crate::stored::list::Facts;

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Candidate {
    /// The `stack/LogicalId` that the candidate had. A resource of the state and other candidates can have the same.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    /// The ID in AWS, which is empty if the create has only begun.
    pub physical_id: String,
    /// Tells a person why the candidate is left.
    pub why: String,
    /// Says where the candidate's record is. `None` if Ebb has only its ID.
    pub record_at: Option<RecordAt>,
    /// Holds the facts for the candidate's entry. Their `needs` are the keys that may encrypt it.
    pub facts: Facts,
    /// These resources of the run (`stack/LogicalId`) stay if the candidate exists.
    pub holds: BTreeSet<String>,
    /// Says whether the candidate exists, according to AWS. `None` if Ebb cannot ask AWS.
    pub existence: Option<Existence>,
    /// Says whether AWS has snapshots or backups of data that is gone.
    pub copies: Option<OtherCopies>,
    /// Says whether cdkd has probably deleted the candidate, and it has no data. Then Ebb lists it only if AWS says that it
    /// exists.
    pub needs_a_yes: bool,
    /// Says whether no one can have meant to rescue the candidate: it is a log group that a deployment has removed or replaced,
    /// or a key or a log group that a failed deployment has created and rolled back.
    #[serde(rename = "isRetainedLogGroup")]
    pub is_like_retained: bool,
    /// Says when the deployment ran that has rolled this log group back. It has created the group only if AWS dates the group
    /// within this time.
    pub rolled_back_in: Option<Period>,
}
