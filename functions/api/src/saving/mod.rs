//! The requests of `ebb save` and of a restore script. The lock-keeper carries them out, because it can reach every account.

pub mod saved;

use std::collections::BTreeMap;

use ebb_model::request::saving::{Saving, UndoneData};
use serde::{Deserialize, Serialize};

use super::query::Place;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RetainRequest {
    pub place: Place,
    pub stack: String,
    pub region: Option<String>,
    /// The names that `retainResources` takes. Without any, it is a dry run for all deployed data of the stack.
    pub resources: Vec<String>,
    /// Only say what could be saved.
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct RetainAnswer {
    /// `None` if Ebb has not found the stack.
    pub region: Option<String>,
    pub saving: Saving,
}

/// A step of a restore script for one stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RestoreRequest {
    pub place: Place,
    pub stack: String,
    pub region: String,
    /// What to save: names in AWS, by their logical IDs in the import. The end of a restore has none.
    pub imports: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndRestoreAnswer {
    /// Why the savings of the restore have not ended.
    pub problem: Option<String>,
}

/// `ebb save --undo`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UndoRequest {
    pub place: Place,
    pub stack: String,
    pub region: Option<String>,
    pub resources: Vec<String>,
    /// The `digest` of the answer that the person has agreed to. Without it, nothing changes.
    pub agreed: Option<String>,
}

/// The texts are display-safe.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct UndoAnswer {
    /// `None` if Ebb has not found the stack.
    pub region: Option<String>,
    pub data: Vec<UndoneData>,
    /// Why nothing can be undone.
    pub problems: Vec<String>,
    /// It differs once the data, its policies or its choices do.
    pub digest: String,
    pub is_undone: bool,
}

impl UndoAnswer {
    /// Returns the answer that nothing can be undone, and why.
    pub fn impossible(why: &str) -> UndoAnswer {
        UndoAnswer { problems: Saving::impossible(why).problems, ..UndoAnswer::default() }
    }
}
