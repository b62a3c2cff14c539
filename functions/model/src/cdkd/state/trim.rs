//! Writes the state during a teardown, without the deleted resources and without values that other stacks must not use any
//! more. The same resources and the same time always give the same bytes.
//!
//! Until the whole state is deleted, it records every resource that may still exist, also the retained ones, unless another stack
//! records that resource, too.

use std::borrow::Cow;
use std::collections::BTreeSet;

use indexmap::IndexMap;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};

use super::{GIVEN_UP, Layout, Members, RETAINED_BY_REQUEST, StateDoc};
use crate::json::indent::indent_parts;
use crate::{Instant, StackKey};

/// For each deleted resource, the number of the last name that cdkd has made for it, from 0.
const RETIRED: &str = "retiredNameGenerations";
/// The version of a state that had no region in its key.
const REGIONAL_VERSION: u64 = 2;

impl StateDoc {
    /// The state with the deletion policy `Retain` for these resources, so that later teardowns and cdkd retain them, too.
    pub fn retaining<'a>(&self, ids: impl Iterator<Item = &'a str>) -> Cow<'_, StateDoc> {
        self.with_members(ids, &[("deletionPolicy", json!("Retain"))])
    }

    /// Like [`Self::retaining`], and the state also says that a request has asked for it.
    pub fn retaining_by_request<'a>(&self, ids: impl Iterator<Item = &'a str>) -> Cow<'_, StateDoc> {
        self.with_members(ids, &[("deletionPolicy", json!("Retain")), (RETAINED_BY_REQUEST, json!(true))])
    }

    /// Returns the state with the `members` set in the record of each of these resources.
    /// A remnant is marked as retained instead.
    fn with_members<'a>(&self, ids: impl Iterator<Item = &'a str>, members: &[(&str, Value)]) -> Cow<'_, StateDoc> {
        let mut state = Cow::Borrowed(self);
        for id in ids {
            if let Some(row) = self.resources.get(id).and_then(|row| row_with(row, members).ok()) {
                state.to_mut().resources.insert(id.to_owned(), row);
            } else if self.contains(id) {
                state.to_mut().retain_remnant(id, members.iter().any(|(name, _)| *name == RETAINED_BY_REQUEST));
            }
        }
        state
    }

    /// The state without the resources in `deleted`, written at `at`, for the region's key `key`. `given_up` are resources
    /// that another stack may keep.
    ///
    /// `outputs` and `exportNames` become empty, so that no other stack uses a value of this one. `imports` and `outputReads`
    /// are removed, so that they do not block the teardown of the stacks that they name. The version stays the same, so that
    /// an older cdkd can still read the state. A state that had no region in its key becomes version 2 and gets its region.
    pub fn trim(&self, deleted: &BTreeSet<&str>, given_up: &BTreeSet<&str>, at: Instant, key: &StackKey) -> Vec<u8> {
        // Old members keep their place, and new ones come last, but a new version comes first.
        let mut top: IndexMap<&str, String> = self.top.iter().map(|(name, raw)| (name.as_str(), raw.get().to_owned())).collect();
        top.retain(|name, _| !matches!(*name, "imports" | "outputReads" | GIVEN_UP));
        self.trim_remnants(&mut top, deleted);
        if self.layout == Layout::Legacy {
            let version = self.version.unwrap_or_default().max(REGIONAL_VERSION);
            top.shift_insert(top.get_index_of("version").unwrap_or(0), "version", version.to_string());
        }
        top.extend([("stackName", json!(key.stack).to_string()), ("region", json!(key.region).to_string())]);
        top.extend([
            ("outputs", "{}".to_owned()),
            ("exportNames", "[]".to_owned()),
            ("lastModified", at.as_millis().to_string()),
        ]);
        top.extend(self.retired_names(deleted).map(|retired| (RETIRED, retired)));
        top.extend((!given_up.is_empty()).then(|| (GIVEN_UP, json!(given_up).to_string())));
        let mut top: IndexMap<_, _> = top.into_iter().map(|(name, value)| (name, vec![value.into()])).collect();
        let rows = self.resources.iter().map(|(id, row)| (id.as_str(), vec![row.get().into()]));
        top.insert("resources", object(rows.filter(|(id, _)| !deleted.contains(id))));
        indent_parts(&object(top.into_iter()))
    }

    /// The state without these resources, and without the outputs, which may name them. Everything else stays as it is: version,
    /// region and time.
    pub fn without(&self, ids: &BTreeSet<&str>) -> Vec<u8> {
        let rows = self.resources.iter().map(|(id, row)| (id.as_str(), vec![row.get().into()]));
        let mut rows = Some(object(rows.filter(|(id, _)| !ids.contains(id))));
        let top = self.top.iter().map(|(name, value)| match name.as_str() {
            "resources" => ("resources", rows.take().unwrap_or_default()),
            "outputs" => ("outputs", vec!["{}".into()]),
            name => (name, vec![value.get().into()]),
        });
        indent_parts(&object(top))
    }

    /// Returns the state with the members `set` at its top, and without those in `removed` that are not set. All else stays as it is.
    pub fn rewritten(&self, set: &[(&str, Value)], removed: &[&str]) -> Vec<u8> {
        let mut top: IndexMap<&str, Vec<Cow<'_, str>>> =
            self.top.iter().map(|(name, value)| (name.as_str(), vec![value.get().into()])).collect();
        top.retain(|name, _| !removed.contains(name));
        top.extend(set.iter().map(|(name, value)| (*name, vec![value.to_string().into()])));
        top.insert("resources", object(self.resources.iter().map(|(id, row)| (id.as_str(), vec![row.get().into()]))));
        indent_parts(&object(top.into_iter()))
    }

    /// The new value of [`RETIRED`]. With it, a later deployment asks for another name, because AWS can keep the old one blocked. A
    /// stack without an instance id has no such names.
    fn retired_names(&self, deleted: &BTreeSet<&str>) -> Option<String> {
        self.top.get("stackInstanceId")?;
        let mut retired = match self.top.get(RETIRED) {
            Some(known) => serde_json::from_str::<IndexMap<String, u64>>(known.get()).ok()?,
            None => IndexMap::new(),
        };
        for (id, row) in self.resources.iter().filter(|(id, _)| deleted.contains(id.as_str())) {
            let row = Members::parse(row.get()).ok()?;
            let number = |name: &str| row.get(name).and_then(|raw| raw.get().parse().ok()).unwrap_or(0);
            let newest = number("nameGeneration").max(number("nameGenerationHigh"));
            let known = retired.entry(id.clone()).or_insert(0);
            *known = newest.max(*known);
        }
        if retired.is_empty() { None } else { serde_json::to_string(&retired).ok() }
    }
}

/// Returns the JSON object `row` with the `new` members added or replaced. The others keep their text.
pub(super) fn row_with(row: &RawValue, new: &[(&str, Value)]) -> Result<Box<RawValue>, serde_json::Error> {
    let mut members = Members::parse(row.get())?.to_owned();
    for (name, value) in new {
        members.insert((*name).to_owned(), to_raw_value(value)?);
    }
    to_raw_value(&members)
}

/// The text of an object, from names and the JSON texts of their values. Each text is a list of parts.
fn object<'a>(members: impl Iterator<Item = (&'a str, Vec<Cow<'a, str>>)>) -> Vec<Cow<'a, str>> {
    let mut parts = vec!["{".into()];
    for (n, (name, value)) in members.enumerate() {
        parts.push(format!("{}{}:", if n > 0 { "," } else { "" }, json!(name)).into());
        parts.extend(value);
    }
    parts.push("}".into());
    parts
}
