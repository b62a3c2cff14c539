//! The request of `ebb retain`. The lock-keeper carries it out, because it can reach every account.

use serde::{Deserialize, Serialize};

use super::Place;
use crate::request::saving::Saving;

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
pub struct RetainAnswer {
    /// `None` if Ebb has not found the stack.
    pub region: Option<String>,
    pub saving: Saving,
}
