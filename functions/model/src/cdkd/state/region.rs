//! Checks that a state belongs to the region of the teardown. In a wrong region Ebb would find no resource, take all of them
//! for deleted, and remove them from the state. So if a state records resources, its region must be the right one.

use serde_json::value::RawValue;

use super::{Layout, StateDoc};
use crate::{Result, RunResult, text};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BodyRegion {
    Absent,
    Text(String),
    /// A value of another `kind`, such as `null`. It is `falsy` if JavaScript takes it for false.
    Other {
        kind: &'static str,
        falsy: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegionNote {
    Same,
    /// The state has no region, so the key's region counts.
    Adopted,
    /// The state has this instead of the key's region, but records no resource, so the key's region counts.
    Diverges(&'static str),
    /// Neither the state nor its key has a region, so the request must name it.
    Regionless,
}

/// Whether a state without a region in its key belongs to a region.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Belonging {
    /// It belongs to the region, or names none.
    Ours,
    /// It belongs to another region, and Ebb does not change it.
    Elsewhere,
    /// Its region is not a text, so Ebb does not use it.
    Unclear,
}

impl BodyRegion {
    pub(super) fn read(raw: Option<&RawValue>) -> Self {
        let Some(raw) = raw else { return BodyRegion::Absent };
        let falsy = matches!(raw.get(), "null" | "false") || raw.get().parse() == Ok(0.0);
        serde_json::from_str(raw.get()).map_or(BodyRegion::Other { kind: text::kind(raw.get()), falsy }, BodyRegion::Text)
    }

    /// Returns the region if the state has it as a text that is not empty.
    pub fn text(&self) -> Option<&str> {
        match self {
            BodyRegion::Text(text) if !text.is_empty() => Some(text),
            _ => None,
        }
    }

    /// Says whether a state without a region in its key belongs to `region`. One that names no region does.
    pub fn belongs_to(&self, region: &str) -> Belonging {
        match self {
            BodyRegion::Absent | BodyRegion::Other { falsy: true, .. } => Belonging::Ours,
            BodyRegion::Text(text) if text.is_empty() || text == region => Belonging::Ours,
            BodyRegion::Text(_) => Belonging::Elsewhere,
            BodyRegion::Other { falsy: false, .. } => Belonging::Unclear,
        }
    }

    /// Describes the value for a message about a region that does not match, without showing it.
    fn kind(&self) -> &'static str {
        match self {
            BodyRegion::Absent => "nothing",
            BodyRegion::Text(text) if text.is_empty() => "an empty string",
            BodyRegion::Text(_) => "another string",
            BodyRegion::Other { kind, .. } => kind,
        }
    }
}

impl StateDoc {
    /// Checks whether this state may be torn down in `key_region`, the region of its key or, if the key has none, of the request.
    pub fn check_region(&self, key_region: &str) -> Result<RegionNote> {
        let refuse = |what: String| Err(RunResult::RegionMismatch.because(what));
        let shown = text::display(key_region);
        match (self.layout, &self.region) {
            (_, BodyRegion::Text(text)) if text == key_region => Ok(RegionNote::Same),
            (Layout::Regional, BodyRegion::Absent) => Ok(RegionNote::Adopted),
            (Layout::Regional, other) if self.resources.is_empty() => Ok(RegionNote::Diverges(other.kind())),
            (Layout::Regional, other) => {
                let kind = other.kind();
                refuse(format!("the state's key has the region {shown}, but its `region` is {kind}; it records resources"))
            }
            (Layout::Legacy, other) => match other.belongs_to(key_region) {
                Belonging::Ours => Ok(RegionNote::Regionless),
                Belonging::Elsewhere => refuse(format!("the record at the legacy key belongs to another region than {shown}")),
                Belonging::Unclear => {
                    refuse(format!("the record at the legacy key has {} as its `region`, not a region's name", other.kind()))
                }
            },
        }
    }
}
