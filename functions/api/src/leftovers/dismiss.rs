//! The request that dismisses leftovers. The lock-keeper carries it out, because it can reach every account.

use std::collections::BTreeSet;

use ebb_model::StackRef;
use ebb_model::request::saving::Risk;
use serde::{Deserialize, Serialize};

use crate::query::Place;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DismissRequest {
    pub place: Place,
    pub stack: StackRef,
    /// The keys of the entries that the person has seen.
    pub entries: BTreeSet<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dismissed {
    /// How many of them were still open.
    pub dismissed: usize,
    /// The teardowns that were running, and that may still delete one of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub risks: Vec<Risk>,
}
