//! Defines the entry for one thing that a teardown left in AWS. It has names, types and IDs, but no other value of a property.

use ebb_model::request::label::Named;
use ebb_model::{Instant, text};
use serde::{Deserialize, Serialize};

use super::{Facts, LeftBy, Notes};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Kind {
    /// A resource that its policy, the request or other data retains.
    Retained,
    /// A resource that a deleted state listed and the run had no order to delete.
    Orphan,
    FinalSnapshot,
    /// Backups that AWS retains of a deleted resource. The entry has the ID of that resource.
    Backups,
    /// A KMS key in its waiting period.
    PendingDeletion,
    /// A log group that AWS makes for a deleted resource.
    LogGroup,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Entry {
    pub kind: Kind,
    /// Has the `stack/LogicalId` of the resource, or of the deleted resource that it belonged to.
    pub id: String,
    /// Has the type of the resource. For a snapshot or backups, that is the type of the deleted resource.
    #[serde(rename = "type")]
    pub resource_type: String,
    /// The ID or name of what is left. Empty if the state had none.
    pub physical_id: String,
    /// Says why the resource is left. `None` for a resource that 0.1.0 retained.
    pub cause: Option<LeftBy>,
    #[serde(flatten)]
    pub facts: Facts,
    /// Tells a person why the resource is left.
    pub why: String,
    /// Says whether Ebb only expects the resource to exist, such as the log group of a function that may never have run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unverified: bool,
    /// Leads to the resource's page in the AWS console, if Ebb knows one.
    pub link: Option<String>,
    /// The value of the stack's tag `owner`.
    pub owner: Option<String>,
    pub left_at: Instant,
    /// Names the run that left the resource.
    pub run_id: String,
    /// A dismissed entry is hidden. It stays in the list until its resource is gone, because what it needs must still stay.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dismissed: bool,
    /// Says whether a mark tells other stacks and lives of the dismissal. Earlier releases wrote none.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_dismissal_mark: bool,
    /// Says where the resource's row is saved. `None` if no state had one, or if an earlier release has listed the resource.
    pub saved_row: Option<SavedRow>,
    #[serde(flatten)]
    pub notes: Notes,
}

/// Says where the row of an entry is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum SavedRow {
    /// The row has this name in the life of the entry's run.
    Under(String),
    /// Ebb could not save the row, or cannot read it. It never deletes such a leftover.
    Missing,
}

impl Entry {
    /// Returns a digest that tells this entry from all others of its list, also from one for the same resource that a later run
    /// has left again.
    pub fn key(&self) -> String {
        let parts = format!("{}\n{:?}\n{}\n{}", self.run_id, self.kind, self.id, self.physical_id);
        text::digest(parts.as_bytes()).chars().take(16).collect()
    }

    /// Says whether the leftover is a snapshot or backups of a deleted resource.
    pub fn is_copy(&self) -> bool {
        matches!(self.kind, Kind::FinalSnapshot | Kind::Backups)
    }

    /// Returns the names that lists print and flags take.
    pub fn named(&self) -> Named<'_> {
        Named { id: &self.id, construct_path: self.facts.construct_path.as_deref(), name_in_aws: Some(&self.physical_id) }
    }

    /// Returns the name of the entry's row in the life of its run, or `None` if it has no row.
    pub fn row_name(&self) -> Option<&str> {
        match self.saved_row.as_ref()? {
            SavedRow::Under(name) => Some(name),
            SavedRow::Missing => None,
        }
    }
}
