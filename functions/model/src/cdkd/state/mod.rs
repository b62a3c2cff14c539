//! The formats of cdkd's files: a stack's state, and what lies beside it. Of a state, Ebb writes back the text that it read, except for the members that a teardown changes.
//! Unknown fields, the order of keys and the text of numbers stay the same.

mod defects;
pub mod detached;
pub mod events;
pub mod exports_index;
mod fields;
pub mod ledger;
mod location;
mod older_cdkd;
mod parse;
pub mod record_set_group;
mod records;
mod region;
mod registry_marker;
pub mod remnants;
mod retained_file;
mod row;
pub mod size;
mod trim;
mod typed_leaves;
mod unknown_parts;
mod unparsed;
mod unsettled;
mod version;
pub mod wait_signals;

#[cfg(test)]
mod by_hand_tests;
#[cfg(test)]
pub(crate) mod props;
#[cfg(any(test, feature = "testing"))]
#[allow(dead_code, clippy::unwrap_used, clippy::expect_used, reason = "helpers for tests, of which other crates use only some")]
pub mod samples;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::ops::Range;

pub use fields::{UnknownInStates, note_of_unknown_fields};
use indexmap::IndexMap;
pub use location::Location;
use older_cdkd::unresolved;
pub use parse::{MAX_DEPTH, imports_of, peek_region};
pub(crate) use region::BodyRegion;
pub use region::{Belonging, RegionNote};
pub use registry_marker::marked_prefix;
pub use remnants::{Doubtful, Journal, KeptBy, Origin, Proof, Remnant, is_journal_id};
pub use retained_file::{RetainedFile, RetainedResource, sets_name};
pub use row::{NoAddress, Policy, Row, bare_row};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;
pub use size::MAX_BYTES;
pub use typed_leaves::{Step, TypedLeaves};
pub use unparsed::imports_of_unparsed;
pub(crate) use version::NEWEST_VERSION;
pub use version::{NewerSchema, Schemas, is_read_only};

use crate::cause::refusal::Choice;
use crate::id::nesting;
use crate::json::members::Members;
use crate::{Instant, Refusal, RequestOption, Result, RunResult, text};

/// cdkd has this code for its own refusal to destroy a nested stack alone.
pub const NESTED_CHILD_CODE: &str = "NESTED_STACK_CHILD_DIRECT_DESTROY";
const GIVEN_UP: &str = "ebbGivenUp";
/// A member of a resource; see [`Row::retained_by_request`].
const RETAINED_BY_REQUEST: &str = "ebbRetainedByRequest";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Layout {
    /// `{prefix}/{stack}/{region}/state.json`.
    Regional,
    /// `{prefix}/{stack}/state.json`, before regions were part of the key.
    Legacy,
}

/// A valid state: it has the structure that Ebb knows. Unless it is an old version, every resource can be read.
#[derive(Clone, derive_more::Debug)]
#[debug("StateDoc({layout:?}, version {version:?}, {} resources)", resources.len())]
pub struct StateDoc {
    pub layout: Layout,
    /// The schema version; absent in the oldest files.
    pub version: Option<u64>,
    pub region: BodyRegion,
    /// Members of the root in order. `resources` has its place here, but its value is in the next field.
    top: IndexMap<String, Box<RawValue>>,
    resources: IndexMap<String, Box<RawValue>>,
    /// The position of each resource in the body, with its name.
    spans: Vec<Range<usize>>,
    /// Logical ids of resources that an earlier rollback left in AWS, and of the [`Doubtful`] ones. A teardown lists them and does
    /// not delete them.
    pub orphans: Vec<String>,
    remnants: remnants::Remnants,
}

/// A read of another stack's value: a strong one (`imports`) or a weak one (`outputReads`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Import {
    pub source_stack: String,
    pub source_region: String,
    /// The export's or output's name; may be a mask, never to be resolved.
    pub name: String,
}

impl Import {
    /// Whether it reads `stack` in `region`. Regions are compared trimmed and in lower case, names exactly.
    pub fn reads(&self, stack: &str, region: &str) -> bool {
        let normal = |r: &str| r.trim().to_lowercase();
        self.source_stack == stack && normal(&self.source_region) == normal(region)
    }
}

/// The parent of a nested stack, as the nested stack's state names it. Display-safe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parent {
    pub stack: String,
    pub logical_id: String,
}

impl StateDoc {
    /// When it was last written, in milliseconds. `None` when it has no time.
    pub fn last_modified(&self) -> Option<Instant> {
        self.top.get("lastModified").and_then(|raw| serde_json::from_str(raw.get()).ok())
    }

    /// Counts the resources and the remnants, but not the orphans.
    pub fn resource_count(&self) -> usize {
        self.resources.len() + self.remnants.rows.len()
    }

    /// Says whether the state has no resource, no remnant and no orphan.
    pub fn is_empty(&self) -> bool {
        self.resource_count() == 0 && self.orphans.is_empty()
    }

    /// Returns the logical IDs of the `resources` in the file's order, without the remnants.
    pub fn ids(&self) -> impl ExactSizeIterator<Item = &str> {
        self.resources.keys().map(String::as_str)
    }

    /// Says whether a resource or a remnant has this ID.
    pub fn contains(&self, logical_id: &str) -> bool {
        self.resources.contains_key(logical_id) || self.remnants.rows.contains_key(logical_id)
    }

    /// One resource, read from its text.
    pub fn row(&self, logical_id: &str) -> Option<Row> {
        let Some((id, text)) = self.resources.get_key_value(logical_id) else {
            return self.remnants.rows.get(logical_id).cloned();
        };
        // `parse` has read every resource, so only an old version can lack one here.
        self.resolved_row(id, text)
    }

    /// The position of a resource in the body, with its name. [`Row::alone`] reads these bytes. `None` for a resource that may
    /// have unresolved references, because only the whole state has their values.
    pub fn span(&self, logical_id: &str) -> Option<Range<usize>> {
        let (index, _, text) = self.resources.get_full(logical_id)?;
        if unresolved::may_be_in(text) { None } else { self.spans.get(index).cloned() }
    }

    /// All resources in the file's order, then the remnants. Each one is parsed when the iterator reaches it.
    pub fn rows(&self) -> impl Iterator<Item = Row> {
        self.resources.iter().filter_map(|(id, text)| self.resolved_row(id, text)).chain(self.remnants.rows.values().cloned())
    }

    /// The resources whose text has this word. The others are not parsed.
    pub fn rows_with(&self, word: &str) -> impl Iterator<Item = Row> {
        self.resources
            .iter()
            .filter(move |(_, text)| text.get().contains(word))
            .filter_map(|(id, text)| self.resolved_row(id, text))
    }

    /// Names of the outputs. If there are any, other stacks may import from this one.
    pub fn output_names(&self) -> Vec<String> {
        self.top.get("outputs").and_then(|o| Members::parse(o.get()).ok()).map_or(Vec::new(), |m| m.entries.into_keys().collect())
    }

    /// The values of the outputs that other stacks may import.
    pub fn exported_values(&self) -> impl Iterator<Item = Value> {
        let names = self.export_names();
        let is_exported = move |name: &String| names.as_ref().is_none_or(|names| names.contains(name));
        self.outputs().filter(move |(name, _)| is_exported(name)).map(|(_, value)| value)
    }

    /// Each output with its name.
    pub fn outputs(&self) -> impl Iterator<Item = (String, Value)> {
        let outputs = self.top.get("outputs").and_then(|outputs| Members::parse(outputs.get()).ok());
        let outputs = outputs.into_iter().flat_map(|outputs| outputs.entries);
        outputs.filter_map(|(name, value)| Some((name, serde_json::from_str(value.get()).ok()?)))
    }

    /// Resources that this stack gives up, because another one records them, too. See `ebb_engine::retention::write::shared::share`.
    pub fn given_up(&self) -> BTreeSet<String> {
        self.top.get(GIVEN_UP).and_then(|rows| serde_json::from_str(rows.get()).ok()).unwrap_or_default()
    }

    /// The exported outputs. `None` when the state does not tell: then every output may be exported. A value that is not an
    /// array counts as none.
    pub(crate) fn export_names(&self) -> Option<Vec<String>> {
        let names = self.top.get("exportNames")?;
        Some(parse::elements(names).into_iter().filter_map(|e| serde_json::from_str(e.get()).ok()).collect())
    }

    /// Strong reads of other stacks' exports.
    pub fn imports(&self) -> Vec<Import> {
        parse::reads(self.top.get("imports").map(Box::as_ref), "exportName")
    }

    /// Weak reads of other stacks' outputs: they order teardowns and never refuse one.
    pub fn output_reads(&self) -> Vec<Import> {
        parse::reads(self.top.get("outputReads").map(Box::as_ref), "outputName")
    }

    /// The name that the state itself gives its stack. A copy under another key still has it.
    pub fn stack_name(&self) -> Option<String> {
        self.member("stackName")?.as_str().map(str::to_owned)
    }

    /// Returns the parent that the state of a nested stack names, or `None` if it names none.
    pub fn parent(&self) -> Option<Parent> {
        let stack = self.member("parentStack").filter(|v| !v.is_null() && v.as_str() != Some(""))?;
        let logical_id = text::display_value(self.member("parentLogicalId").as_ref());
        Some(Parent { stack: text::display_value(Some(&stack)), logical_id })
    }

    /// Says whether its parent is the stack that the name of the nested stack `key` begins with, in the same region.
    pub fn names_parent_of(&self, key: &crate::StackKey) -> bool {
        let is = |name: &str, value: &str| self.member(name).is_some_and(|found| found == value);
        nesting::split_nested(&key.stack).is_some_and(|(parent, _)| is("parentStack", parent) && is("parentRegion", &key.region))
    }

    /// Returns the value of a field at the top of the state, or `None` if it is missing. It does not work for `resources`.
    pub fn member(&self, name: &str) -> Option<Value> {
        self.top.get(name).and_then(|raw| serde_json::from_str(raw.get()).ok())
    }

    /// Whether the CDK app sets `terminationProtection`. Older releases of cdkd do not record it, so people add it by hand: the
    /// name counts in any case, and every value except `false` and `null` protects.
    pub fn has_termination_protection(&self) -> bool {
        let mut values = self.top.iter().filter(|(name, _)| name.trim().eq_ignore_ascii_case("terminationProtection"));
        values.any(|(_, value)| value.get() != "null" && !value.get().trim_matches(['"', ' ']).eq_ignore_ascii_case("false"))
    }

    /// Refuses to tear a nested stack down by itself, unless the request allows it.
    pub fn refuse_nested(&self, allowed: bool) -> Result<()> {
        if allowed {
            return Ok(());
        }
        let Some(parent) = self.parent() else { return Ok(()) };
        let (id, parent) = (text::cut(&parent.logical_id, 255), text::cut(&parent.stack, 255));
        let why = format!("this is the nested stack {id} of {parent}; tear {parent} down");
        let alone = Choice::new("To tear it down alone", RequestOption::AllowNestedChild.field(), true);
        Err(RunResult::NestedChild.because(why).led_by(NESTED_CHILD_CODE).or_choose(alone))
    }
}

/// The refusal because `which` stack has `terminationProtection`.
pub fn termination_protected(which: &str) -> crate::RunError {
    let message =
        format!("{which} was last deployed with terminationProtection: true. Switch it off in the CDK app and deploy it");
    Refusal::TerminationProtection.because(message).or_choose(Choice::new(
        "To tear it down nevertheless",
        RequestOption::RemoveProtection.field(),
        true,
    ))
}

/// `region/Stack` of the outermost stack from which an import reads.
pub fn producer(import: &Import) -> String {
    tree(&import.source_stack, &import.source_region)
}

/// `region/Stack` of the outermost stack around `stack`.
pub fn tree(stack: &str, region: &str) -> String {
    format!("{}/{}", region.trim().to_lowercase(), crate::root_of(stack))
}
