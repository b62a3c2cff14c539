//! The request that dismisses leftovers. The lock-keeper carries it out, because it can reach every account.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::Place;
use crate::StackRef;
use crate::request::saving::Risk;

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
