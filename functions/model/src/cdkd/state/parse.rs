//! Reads and checks a state: encoding, size, version and structure. Ebb does this before it takes the lock, and again when it
//! has the lock, so that no invalid resource stops a run in the middle.
//!
//! A duplicate name at stack level, in `resources` or in a resource is an error: the value that Ebb would ignore could be
//! another resource, or its `Retain`. Deeper down the last value counts, as in cdkd.

use std::ops::Range;

use serde_json::value::RawValue;

use super::defects::{name, unreadable};
use super::size::{self, MAX_BYTES};
use super::version::{self, Schemas};
use super::{BodyRegion, Import, Layout, StateDoc, row};
use crate::json::indent::measure;
use crate::json::members::Members;
use crate::{Result, text};

/// The largest state after indentation, in bytes. Ebb indents it as cdkd does, and must be able to read what it writes.
pub(crate) const MAX_INDENTED: usize = MAX_BYTES;
/// The deepest nesting. Every JSON parser can read it, and no template needs as much.
pub const MAX_DEPTH: usize = 120;

/// Whether one resource that cannot be read makes the whole state unreadable.
#[derive(Clone, Copy)]
enum Resources {
    Checked,
    Unchecked,
}

impl StateDoc {
    /// Reads and checks a state that a teardown may change. It refuses a schema that Ebb does not know.
    pub fn parse(body: &[u8], layout: Layout) -> Result<Self> {
        Self::parse_accepting(body, layout, Schemas::KNOWN)
    }

    /// Reads and checks a state that a teardown may change. It refuses a schema that is not among `schemas`.
    pub fn parse_accepting(body: &[u8], layout: Layout, schemas: Schemas) -> Result<Self> {
        let doc = Self::parse_to_read(body, layout)?;
        schemas.check(doc.newer_schema()).map(|()| doc)
    }

    /// Reads and checks a state of any schema that is only compared or shown. It can be [too new](Self::newer_schema) for a change.
    pub fn parse_to_read(body: &[u8], layout: Layout) -> Result<Self> {
        size::check_one(body)?;
        let root = root(body)?;
        let version = version::read(&root)?;
        Self::from_members(body, &root, layout, version, Resources::Checked)
            .map_err(|defect| version::explain_defect(version, defect))
    }

    /// Reads an old version of a state, which Ebb never writes.
    /// A history has hundreds, so each resource is parsed only once, when it is read. One that cannot be read is left out then.
    pub fn parse_old_version(body: &[u8]) -> Result<Self> {
        size::check_one(body)?;
        let (_, root) = unmeasured_root(body)?;
        Self::from_members(body, &root, Layout::Regional, version::read(&root)?, Resources::Unchecked)
    }

    /// Builds a state from the members of its root, or refuses it with its defects. `how` says whether each resource is checked.
    fn from_members(body: &[u8], root: &Members<'_>, layout: Layout, version: Option<u64>, how: Resources) -> Result<Self> {
        if let Some(twice) = &root.duplicate {
            return Err(unreadable(format!("the state names its field {} twice", name(twice))));
        }
        let mut defects = Vec::from_iter(root.get("resources").is_none().then(|| "`resources` is missing".to_owned()));
        let resources = object(root, "resources", &mut defects);
        if let (Some(rows), Resources::Checked) = (&resources, how) {
            defects.extend(
                rows.entries.iter().filter_map(|(id, raw)| row::check(id, raw).err().map(|what| format!("{}: {what}", name(id)))),
            );
        }
        // `spans` relies on this, also for an old version.
        if let Some(rows) = &resources {
            defects.extend(rows.duplicate.iter().map(|twice| format!("{}: is recorded twice", name(twice))));
        }
        object(root, "outputs", &mut defects);
        let orphans = orphans(root.get("orphans"), &mut defects);
        super::defects::refuse(&defects)?;

        let spans = root.get("resources").zip(resources.as_ref()).map(|(raw, rows)| spans(body, raw, rows)).unwrap_or_default();
        let mut top = Members::to_owned(root);
        top.insert("resources".to_owned(), Box::default());
        let resources = resources.map(|rows| rows.to_owned()).unwrap_or_default();
        let (region, remnants) = (BodyRegion::read(root.get("region")), Default::default());
        Ok(StateDoc { layout, version, region, top, resources, spans, orphans, remnants }.with_remnants())
    }
}

/// The region in a body, without any other check: a state without a region in its key may belong to another region, and then
/// its defects do not matter.
pub fn peek_region(body: &[u8]) -> Result<BodyRegion> {
    Ok(BodyRegion::read(root(body)?.get("region")))
}

/// The imports of a state that may have defects. Its resources are not checked, so that no import is missed.
pub fn imports_of(body: &[u8]) -> Result<Vec<Import>> {
    let root = root(body)?;
    version::read(&root)?;
    Ok(reads(root.get("imports"), "exportName"))
}

/// Returns the members at the top of a state. It refuses a state that is no JSON object, too deep, or too large when indented.
fn root(body: &[u8]) -> Result<Members<'_>> {
    let (json, members) = unmeasured_root(body)?;
    let shape = measure(json);
    if shape.depth > MAX_DEPTH {
        return Err(unreadable(format!("the state is nested {} deep; at most {MAX_DEPTH} levels are read", shape.depth)));
    }
    if shape.len > size::max_bytes() {
        return Err(unreadable(size::over(shape.len as u64, "bytes when indented", MAX_INDENTED)));
    }
    Ok(members)
}

/// Returns the text of a state and the members at its top, without a check of its depth or of its size when indented.
fn unmeasured_root(body: &[u8]) -> Result<(&str, Members<'_>)> {
    if body.len() > MAX_BYTES {
        return Err(unreadable(format!("the state is {} bytes; at most {MAX_BYTES} are read", body.len())));
    }
    if body.starts_with(b"\xef\xbb\xbf") {
        return Err(unreadable("the state starts with a byte order mark: save it as UTF-8 without one"));
    }
    let json = std::str::from_utf8(body)
        .map_err(|e| unreadable(format!("the state is not UTF-8: byte {} is no character", e.valid_up_to())))?;
    let members = Members::parse(json).map_err(|e| match text::kind(json) {
        // The parser's message may contain a value.
        "an object" | "no JSON" => unreadable(format!("the state is not JSON: line {}, column {}", e.line(), e.column())),
        kind => unreadable(format!("the state is {kind}, not an object")),
    })?;
    Ok((json, members))
}

/// Returns the members of a field that must be an object. `None` if it is missing, or is none, which also adds to `defects`.
fn object<'a>(root: &Members<'a>, field: &str, defects: &mut Vec<String>) -> Option<Members<'a>> {
    let raw = root.get(field)?;
    let defect = |_| match text::kind(raw.get()) {
        "an object" => defects.push(format!("`{field}` has a name that is not valid text")),
        other => defects.push(format!("`{field}` is {other}, not an object")),
    };
    Members::parse(raw.get()).map_err(defect).ok()
}

/// Returns the logical IDs in the field `orphans`, and adds what is wrong with its entries to `defects`.
fn orphans(raw: Option<&RawValue>, defects: &mut Vec<String>) -> Vec<String> {
    let Some(raw) = raw else { return Vec::new() };
    if text::kind(raw.get()) != "an array" {
        defects.push(format!("`orphans` is {}, not an array", text::kind(raw.get())));
        return Vec::new();
    }
    let mut ids = indexmap::IndexSet::new();
    for (i, entry) in elements(raw).into_iter().enumerate() {
        let entry = Members::parse(entry.get()).ok();
        let Some(id) = entry.as_ref().and_then(|e| e.string("logicalId")) else {
            defects.push(format!("`orphans`, entry {i}: has no `logicalId`"));
            continue;
        };
        let state = entry.as_ref().and_then(|e| e.get("state")).and_then(|s| Members::parse(s.get()).ok());
        if state.and_then(|s| s.string("physicalId")).is_none_or(|p| p.is_empty()) {
            defects.push(format!("`orphans`, {}: has no `state` with a `physicalId`", name(&id)));
        }
        if !ids.insert(id.clone()) {
            defects.push(format!("`orphans`, {}: is listed twice", name(&id)));
        }
    }
    ids.into_iter().collect()
}

/// The position of each resource in `body`, from its name to the end of its value. No name occurs twice, so they are in order.
fn spans(body: &[u8], resources: &RawValue, rows: &Members<'_>) -> Vec<Range<usize>> {
    let at = |raw: &RawValue| raw.get().as_ptr().addr() - body.as_ptr().addr();
    let mut free = at(resources);
    let span = |raw: &&RawValue| {
        let value = at(raw);
        // Before the name there is a comma or the opening brace, and white space.
        let name = free + body[free..value].iter().position(|byte| *byte == b'"').unwrap_or_default();
        free = value + raw.get().len();
        name..free
    };
    rows.entries.values().map(span).collect()
}

/// The elements of an array; none of anything else.
pub(super) fn elements(raw: &RawValue) -> Vec<&RawValue> {
    serde_json::from_str(raw.get()).unwrap_or_default()
}

/// Returns the entries of `imports` or `outputReads`, in which the member `name` says what is read from another stack.
/// Invalid entries are ignored.
pub(crate) fn reads(raw: Option<&RawValue>, name: &str) -> Vec<Import> {
    let entries = raw.map(elements).unwrap_or_default();
    let read = |entry: &RawValue| {
        let entry = Members::parse(entry.get()).ok()?;
        let (source_stack, source_region) = (entry.string("sourceStack")?, entry.string("sourceRegion")?);
        Some(Import { source_stack, source_region, name: entry.string(name).unwrap_or_default() })
    };
    entries.into_iter().filter_map(read).collect()
}
