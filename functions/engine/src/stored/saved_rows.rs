//! Defines the saved rows of leftovers. A state forgets a resource when its stack is deleted, so the run saves the row first, in
//! cdkd's own form. The rows that one run has saved are a *life* of the stack. They can hold secrets, so only the planner and the
//! worker read them.

use indexmap::IndexMap;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

use super::list::Entry;

/// An object has this format if Ebb knows the schema of its rows.
const WITHOUT_SCHEMA: u64 = 1;

/// An object has this format if it stores the schema of its rows. An older Ebb cannot read it, and so deletes none of them. A
/// newer format is neither read nor changed.
const ROWS_VERSION: u64 = 2;

/// Holds the rows that one run has saved. It is also a valid state.
#[derive(Serialize, Deserialize, derive_more::Debug)]
#[debug("Life({} rows)", resources.len())]
#[serde(rename_all = "camelCase")]
pub struct Life {
    ebb_rows_version: u64,
    /// The newest schema among the states that had the rows, if Ebb did not know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    version: Option<u64>,
    /// Holds the rows as texts, because the parsed rows of a large state would take many times their size.
    resources: IndexMap<String, Box<RawValue>>,
}

impl Default for Life {
    fn default() -> Self {
        Life { ebb_rows_version: WITHOUT_SCHEMA, version: None, resources: IndexMap::new() }
    }
}

impl Life {
    /// Parses an object with saved rows. Returns `None` if it is malformed or has an unknown format, and Ebb must then leave it
    /// as it is.
    pub fn parse(body: &[u8]) -> Option<Life> {
        serde_json::from_slice::<Life>(body).ok().filter(|life| (WITHOUT_SCHEMA..=ROWS_VERSION).contains(&life.ebb_rows_version))
    }

    /// Says whether Ebb knows the format of an object with saved rows, without parsing them.
    pub(crate) fn has_known_format(body: &[u8]) -> bool {
        matches!(ebb_model::json::member(body, "ebbRowsVersion"), Some(WITHOUT_SCHEMA..=ROWS_VERSION))
    }

    pub fn to_json(&self) -> String {
        // Names and texts that are JSON already cannot fail.
        serde_json::to_string(self).unwrap_or_default()
    }

    pub fn is_empty(&self) -> bool {
        self.resources.is_empty()
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.resources.keys().map(String::as_str)
    }

    /// Adds a row, unless the life has one under that name. The first row counts: later, the state may have Ebb's own `Retain` in
    /// it.
    pub(crate) fn add(&mut self, name: String, record: &Value) {
        if let Ok(text) = to_raw_value(record) {
            self.resources.entry(name).or_insert(text);
        }
    }

    /// Notes that rows come from a state of this newer schema.
    pub(crate) fn note_schema(&mut self, version: Option<u64>) {
        if version > self.version {
            (self.ebb_rows_version, self.version) = (ROWS_VERSION, version);
        }
    }

    /// Adds the rows of `more`, and returns whether one of them is new.
    pub fn add_all(&mut self, more: &Life) -> bool {
        self.note_schema(more.version);
        let before = self.resources.len();
        for (name, text) in &more.resources {
            self.resources.entry(name.clone()).or_insert_with(|| text.clone());
        }
        self.resources.len() > before
    }

    /// Removes the rows that none of these entries has, and returns whether there were any. `run_id` is the run of this life.
    pub fn drop_other_rows_of(&mut self, run_id: &str, entries: &[Entry]) -> bool {
        let before = self.resources.len();
        self.resources.retain(|name, _| entries.iter().any(|entry| entry.run_id == run_id && entry.row_name() == Some(name)));
        self.resources.len() < before
    }
}
