//! Defines the list of what the teardowns of one stack have left: the object `ebb/leftovers/{prefix}/{stack}/{region}.json`.

mod entry;
mod facts;
mod notes;

use std::collections::BTreeSet;

pub use entry::{Entry, Kind, SavedRow};
pub use facts::{Facts, Identifier, LeftBy};
pub(crate) use facts::{Undeployed, UniqueId};
pub use notes::{Notes, RefusedByAws, Stuck};
use serde::{Deserialize, Serialize};

pub(crate) const LIST_VERSION: u64 = 9;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct List {
    version: u64,
    pub entries: Vec<Entry>,
    /// Lists the log groups that a deleted resource had retained, while its stack is only torn down in part. The state does not
    /// record that resource any more, but `deleteLogs` still leaves the groups. They are no entries, so no one can dismiss them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub retained_logs: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ListError {
    #[error("it is not a list of leftovers: repair or delete the object")]
    Unreadable,
    #[error("it has version {0}, and this version of Ebb knows up to {LIST_VERSION}: upgrade Ebb")]
    Newer(u64),
}

impl Default for List {
    fn default() -> Self {
        List { version: LIST_VERSION, entries: Vec::new(), retained_logs: BTreeSet::new() }
    }
}

impl List {
    /// Returns the list with the version number that this release writes.
    pub fn in_todays_version(self) -> List {
        List { version: LIST_VERSION, ..self }
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.retained_logs.is_empty()
    }
}
