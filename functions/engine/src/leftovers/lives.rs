//! Parses the [saved rows](crate::stored::saved_rows) of a list, and finds the row of each entry among them.

use std::collections::BTreeMap;

use ebb_model::cdkd::state::Schemas;
use ebb_model::{Code, Layout, Row, StateDoc};

use super::WhyEntryStays;
use crate::stored::list::{Entry, SavedRow};
use crate::stored::saved_rows::Life;

/// In bytes. The rows of a larger life are parsed at each use, because parsed rows take many times the size of their text.
const LARGEST_PARSED_LIFE: usize = 64 << 10;

/// Holds the lives of one list, by the IDs of their runs. One that cannot be read is `None`.
#[derive(Clone, Debug, Default)]
pub struct Lives(BTreeMap<String, Option<ReadLife>>);

#[derive(Clone, Debug)]
struct ReadLife {
    doc: StateDoc,
    /// The parsed rows of a small life, by their names. A survey asks for each row three times.
    parsed: BTreeMap<String, Row>,
}

impl ReadLife {
    fn parse(body: &[u8]) -> Option<ReadLife> {
        let doc = StateDoc::parse_to_read(body, Layout::Regional).ok()?;
        let mut parsed = BTreeMap::new();
        if body.len() <= LARGEST_PARSED_LIFE {
            parsed.extend(doc.rows().map(|row| (row.logical_id.clone(), row)));
        }
        Some(ReadLife { doc, parsed })
    }

    fn row(&self, name: &str) -> Option<Row> {
        self.parsed.get(name).cloned().or_else(|| self.doc.row(name))
    }
}

impl Lives {
    /// Parses and adds the life of the run `run_id`. `body` is `None` if the bucket does not give the object out.
    pub fn add(&mut self, run_id: &str, body: Option<&[u8]>) {
        let is_known = |body: &&[u8]| Life::has_known_format(body);
        self.0.insert(run_id.to_owned(), body.filter(is_known).and_then(ReadLife::parse));
    }

    pub fn contains(&self, run_id: &str) -> bool {
        self.0.contains_key(run_id)
    }

    /// Returns the row of `entry` as its state had it. For a snapshot or backups, that is the row of the deleted resource.
    pub(crate) fn saved_row(&self, entry: &Entry) -> Option<Row> {
        let row = self.0.get(&entry.run_id)?.as_ref()?.row(entry.row_name()?)?;
        (row.shown_type() == entry.resource_type).then_some(row)
    }

    /// Returns why the entry stays, if its row has a schema that is not among `schemas`.
    pub fn schema_bar(&self, entry: &Entry, schemas: Schemas) -> Option<WhyEntryStays> {
        let life = entry.row_name().and(self.0.get(&entry.run_id)?.as_ref())?;
        let version = life.doc.newer_schema().filter(|schema| schemas.check(Some(*schema)).is_err())?.version;
        let fix = format!("Update Ebb, or let its administrator set AcceptSchemaUpTo={version}");
        Some(WhyEntryStays::new(
            Code::Guardrail,
            format!("cdkd recorded it with the schema {version}, which Ebb does not know. {fix}"),
        ))
    }

    /// Returns the lives of a newer schema that Ebb may delete from.
    pub fn with_accepted_schemas(&self, schemas: Schemas) -> impl Iterator<Item = &StateDoc> {
        let docs = self.0.values().flatten().map(|life| &life.doc);
        docs.filter(move |life| life.newer_schema().is_some() && schemas.check(life.newer_schema()).is_ok())
    }

    /// Returns a copy of the entry, with [`SavedRow::Missing`] if Ebb cannot read its row.
    pub fn checked(&self, entry: &Entry) -> Entry {
        let is_lost = entry.row_name().is_some() && self.saved_row(entry).is_none();
        Entry { saved_row: if is_lost { Some(SavedRow::Missing) } else { entry.saved_row.clone() }, ..entry.clone() }
    }
}

/// Returns the name under which Ebb saves an orphan's row. It has a suffix, because a resource of the state can have the same
/// logical ID.
pub(crate) fn orphan_key(id: &str) -> String {
    format!("{id}@orphan")
}
