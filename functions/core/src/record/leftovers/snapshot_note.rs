//! The note with which the result of a delete names its final snapshot. The run record has the name only in this note.

const TAKEN: &str = "final snapshot: ";
const UNSURE: (&str, &str) = ("it did not exist any more: check whether its final snapshot ", " exists");

/// A final snapshot, and whether AWS has taken it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Snapshot<'a> {
    Taken(&'a str),
    Unsure(&'a str),
}

impl<'a> Snapshot<'a> {
    pub fn note(self) -> String {
        match self {
            Snapshot::Taken(name) => format!("{TAKEN}{name}"),
            Snapshot::Unsure(name) => format!("{}{name}{}", UNSURE.0, UNSURE.1),
        }
    }

    pub fn in_note(note: &'a str) -> Option<Self> {
        let unsure = || note.strip_prefix(UNSURE.0)?.strip_suffix(UNSURE.1).map(Snapshot::Unsure);
        note.strip_prefix(TAKEN).map(Snapshot::Taken).or_else(unsure)
    }
}
