//! The requests of `ebb save`. The lock-keeper carries them out, because it can reach every account.

pub mod saved;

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
