//! What the index stores about a state, so that checks of other stacks need not read it again. It has hashes, names, dates and the
//! owner, but no other values of properties.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::identity::{Hash, Id, hash, identities};
use crate::json::is_default;
use crate::leftovers::log_hashes;
use crate::state::Import;
use crate::{Millis, Row, StateDoc, text};

/// The key of the tag that says whose stack it is, in upper or lower case.
const OWNER: &str = "owner";
/// The longest owner, in bytes.
const MAX_OWNER: usize = 64;

/// A hash of the code and the facts that make a summary of a state. If they change, the stored summaries are not used any more.
pub static RULES: LazyLock<Hash> = LazyLock::new(|| {
    let code = [include_str!("arn.rs"), include_str!("identity.rs"), include_str!("json.rs"), include_str!("state/row.rs")];
    let facts = |of: &ebb_types::Type| (of.name, of.physical_id, ebb_types::can_hold_data(of.name), ebb_types::part_of(of.name));
    let entries = format!("{:?}", Vec::from_iter(ebb_types::all().map(facts)));
    hash(code.into_iter().chain([
        include_str!("state_summary.rs"),
        include_str!("leftovers/default_logs.rs"),
        ebb_types::registry::TEXT,
        &entries,
    ]))
});

/// What other stacks and sweeps need to know about a state.
#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StateSummary {
    pub region: Option<String>,
    /// When it was last written, according to the state.
    pub last_modified: Option<Millis>,
    pub nested: bool,
    pub termination_protection: bool,
    /// Whether it has outputs, which other stacks may import.
    pub has_outputs: bool,
    #[serde_with(skip_apply)]
    pub resources: usize,
    /// Ids of its resources that its outputs export.
    pub exported: BTreeSet<Hash>,
    /// Strong reads of other stacks' exports.
    pub imports: Vec<Import>,
    /// Weak reads of other stacks' outputs.
    pub output_reads: Vec<Import>,
    /// How many resources have tags or hold data. All of them need the tag with the due date.
    #[serde_with(skip_apply)]
    pub tagged: usize,
    pub tags: BTreeMap<String, TagSummary>,
    /// The value of the tag `owner`, if all resources with that tag have the same.
    pub owner: Option<String>,
    /// Which resources it records; see [`crate::identity::Identity`].
    pub identities: Vec<Hash>,
    /// Ids of other stacks' resources that it uses; see [`Id`].
    pub uses: Vec<Hash>,
    /// The log groups with AWS's default names that it records or uses.
    pub log_groups: BTreeSet<Hash>,
}

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TagSummary {
    #[serde_with(skip_apply)]
    pub resources: usize,
    /// Whether one of them has another value than `false`. If this is the protecting tag, it then protects the stack.
    pub protects: bool,
    /// Those of its values that begin like a date.
    pub dates: BTreeSet<String>,
    /// Whether it has other values, too.
    pub others: bool,
}

impl StateSummary {
    pub fn of(doc: &StateDoc, region: &str) -> StateSummary {
        let mut summary = StateSummary {
            region: doc.region.text().map(str::to_owned),
            last_modified: doc.last_modified(),
            nested: doc.parent().is_some(),
            termination_protection: doc.has_termination_protection(),
            has_outputs: !doc.output_names().is_empty(),
            resources: doc.resource_count(),
            imports: doc.imports(),
            output_reads: doc.output_reads(),
            ..StateSummary::default()
        };
        let (mut recorded, mut own, mut named) = (HashSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut owners = BTreeSet::new();
        for row in doc.rows() {
            recorded.extend(identities(&row, region).iter().map(|identity| identity.hash()));
            own.extend(Id::of_row(&row, region));
            row.properties.values().for_each(|value| Id::all(value, region, &mut named));
            // CDK's own helpers have no tags, even if the app tags the whole stack.
            let holds_data = ebb_types::can_hold_data(&row.resource_type);
            summary.tagged += usize::from(holds_data || row.tags().next().is_some());
            for key in row.tags().map(|(key, _)| key).collect::<BTreeSet<_>>() {
                let tag = summary.tags.entry(key.to_owned()).or_default();
                tag.resources += 1;
                tag.protects |= row.protected_by(key);
            }
            for (key, value) in row.tags() {
                summary.tags.entry(key.to_owned()).or_default().add(value);
            }
            owners.extend(owners_of(&row));
            summary.log_groups.extend(log_hashes(&row, region));
        }
        summary.log_groups.extend(doc.orphan_rows().iter().flat_map(|orphan| log_hashes(orphan, region)));
        summary.owner = only_owner(owners);
        summary.identities = recorded.into_iter().collect();
        summary.identities.sort_unstable();
        summary.uses = named.difference(&own).map(Id::hash).collect();
        summary.uses.sort_unstable();
        summary.exported = Id::exported(doc, region).intersection(&own).map(Id::hash).collect();
        summary
    }
}

/// The values of a resource's tag `owner`.
pub(crate) fn owners_of(row: &Row) -> impl Iterator<Item = String> {
    let tags = row.tags().filter(|(key, _)| key.eq_ignore_ascii_case(OWNER));
    tags.filter_map(|(_, value)| Some(text::brief(value?.as_str()?, MAX_OWNER)))
}

pub(crate) fn only_owner(mut owners: BTreeSet<String>) -> Option<String> {
    owners.pop_first().filter(|owner| owners.is_empty() && !owner.is_empty())
}

impl TagSummary {
    fn add(&mut self, value: Option<&Value>) {
        match value.and_then(Value::as_str).map(str::trim).filter(|value| is_like_a_date(value)) {
            Some(date) => drop(self.dates.insert(date.to_owned())),
            None => self.others = true,
        }
    }
}

/// `2026-11-30…`, at most as long as a time with a zone.
fn is_like_a_date(value: &str) -> bool {
    let digits =
        |range: std::ops::Range<usize>| value.get(range).is_some_and(|part| part.bytes().all(|byte| byte.is_ascii_digit()));
    value.len() <= 40
        && digits(0..4)
        && digits(5..7)
        && digits(8..10)
        && value.get(4..5) == Some("-")
        && value.get(7..8) == Some("-")
}
