//! Defines what the record of a teardown with `onlyLeftovers` has instead of states: the entries of the list as the run found
//! them.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::json::is_default;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::stored::list::Entry;

/// Holds the entries of a list, and what the run has decided about them. All IDs are those of the run's resources:
/// `stack/LogicalId@left-…`.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct LeftoversOfRun {
    pub entries: BTreeMap<String, Entry>,
    /// Maps each entry to what stays if it stays, in addition to the table of what stays: by marks, and by the needs of entries
    /// without a row. A teardown of states has only this field: what each of its resources needs by a mark.
    pub holds: BTreeMap<String, BTreeSet<String>>,
    /// Maps each part to the entry that it belongs to.
    pub wholes: BTreeMap<String, Whole>,
    /// The run may delete at most this many entries. `None` if that is all of them.
    pub most: Option<usize>,
    /// These entries wait for the next run, because of `most`.
    pub deferred: BTreeSet<String>,
    /// A later deployment records the resources of these entries, or the resources whose parts they are. That state now shows
    /// them, so they leave the list.
    pub adopted: BTreeSet<String>,
    /// Maps each entry to the states that need it now. It lacks the entries that no state needs or needed.
    pub users: BTreeMap<String, BTreeSet<String>>,
    /// A mark retains these entries for data about which Ebb cannot ask AWS.
    pub unasked: BTreeSet<String>,
    /// These entries stay only because another entry of their resource decides.
    pub left_again: BTreeSet<String>,
    /// These entries lack an option, and would stay with it, too.
    pub stay_anyway: BTreeSet<String>,
    /// Lists the paths of the marks that can name entries of this list.
    pub marks: BTreeSet<String>,
    /// Holds what `retained.json` has of each entry. The record stores it, so that any call can put it back.
    pub adoptable: BTreeMap<String, Vec<Value>>,
}

/// Names the entry that a part configures.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Whole {
    pub id: String,
    /// Says whether nothing is left of the part without this whole. A managed policy, for example, outlives its role.
    pub ends_part: bool,
}
