//! Resources of a stack that are not among the `resources` of its state: old copies of replaced resources, what a failed
//! deployment created, and the signal receiver. Each becomes a [`Row`] with an ID of its own, so a teardown treats it like any other
//! resource. When it is deleted, it leaves the place where cdkd records it.

mod journal;
mod receiver;
mod superseded;

use std::collections::BTreeSet;

use indexmap::IndexMap;
pub use journal::{Journal, KeptBy, is_journal_id};
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};

use super::{RETAINED_BY_REQUEST, Row, StateDoc, bare_row, row};
use crate::cdkd::id_case::{folded, is_same_id};
use crate::cdkd::identity::identities;
use crate::{Instant, json, text};

/// What Ebb knows about a remnant in addition to its row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remnant {
    pub origin: Origin,
    /// Its logical ID in the template.
    pub logical_id: String,
    /// When cdkd recorded it. A resource that AWS created later is another one.
    pub recorded_at: Option<Instant>,
    pub proof: Proof,
    /// Whether its replacement promised a final snapshot, which `skipFinalSnapshot` alone does not waive.
    pub owes_snapshot: bool,
    /// Whether cdkd could act on its entry. If not, Ebb makes no call either.
    pub is_readable: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// An entry of `supersededResources`.
    Superseded,
    /// A failed operation in the rollback journal.
    Journal,
    SignalReceiver,
    /// An entry of the list of leftovers, in a teardown with `onlyLeftovers`.
    Leftover,
}

/// What has to show that the resource under the recorded ID is the recorded one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    /// It is compared like a resource of the state.
    NotNeeded,
    /// AWS has to show its age, or the unique ID that is in this token of cdkd.
    Needed { token: Option<String> },
}

/// A resource that cdkd has recorded and that Ebb leaves in AWS, because something else may own it.
#[derive(Clone, Debug, PartialEq)]
pub struct Doubtful {
    pub row: Row,
    pub why: &'static str,
}

/// The remnants of one stack.
#[derive(Clone, Debug, Default)]
pub(super) struct Remnants {
    pub(super) rows: IndexMap<String, Row>,
    doubtful: IndexMap<String, Doubtful>,
    /// Entries of `supersededResources` that a resource of the state has taken back.
    taken_back: BTreeSet<String>,
}

impl Remnant {
    fn new(origin: Origin, logical_id: &str) -> Remnant {
        let logical_id = logical_id.to_owned();
        Remnant { origin, logical_id, recorded_at: None, proof: Proof::NotNeeded, owes_snapshot: false, is_readable: true }
    }

    /// Returns the remnant with which a teardown deletes a leftover.
    /// A resource that AWS created after `recorded_at` is another one.
    pub fn leftover(logical_id: &str, recorded_at: Instant, proof: Proof) -> Remnant {
        Remnant { recorded_at: Some(recorded_at), proof, ..Remnant::new(Origin::Leftover, logical_id) }
    }

    /// Returns the ID of a leftover in a run, such as `Orders@left-1a2b3c4d5e6f`. The digits are a hash of `entry`.
    pub fn leftover_id(logical_id: &str, entry: &str) -> String {
        remnant_id(logical_id, "@left-", &[entry])
    }

    /// Whether AWS never gives the ID of such a resource to another one.
    pub fn has_unique_id(resource_type: &str) -> bool {
        let others = ["AWS::EC2::Volume", "AWS::Lambda::LayerVersion", "AWS::SecretsManager::Secret"];
        journal::UNIQUE_IDS.contains(&resource_type) || others.contains(&resource_type)
    }

    /// The row `id`, from a resource in the form of a state. Without the parts that a row needs, the remnant is not readable.
    fn into_row(self, id: &str, resource: &Value) -> Row {
        let read = to_raw_value(resource).ok().and_then(|raw| row::read(id, &raw).ok());
        match read.filter(|row| row.physical_id.is_some() && !row.resource_type.is_empty()) {
            Some(row) => Row { remnant: Some(self), ..row },
            None => {
                let resource_type = resource["resourceType"].as_str().filter(|name| !name.is_empty()).unwrap_or("unknown");
                let bare = bare_row(id, resource_type, "");
                Row {
                    physical_id: resource["physicalId"].as_str().filter(|id| !id.is_empty()).map(str::to_owned),
                    deletion_policy: (resource[RETAINED_BY_REQUEST] == true).then(|| json!("Retain")),
                    retained_by_request: resource[RETAINED_BY_REQUEST] == true,
                    remnant: Some(Remnant { is_readable: false, ..self }),
                    ..bare
                }
            }
        }
    }
}

impl Row {
    /// Its logical ID in the template.
    pub fn template_id(&self) -> &str {
        self.remnant.as_ref().map_or(&self.logical_id, |remnant| &remnant.logical_id)
    }

    /// Returns where a remnant is recorded, or `None` for a resource that is among the `resources` of its state.
    pub fn origin(&self) -> Option<Origin> {
        self.remnant.as_ref().map(|remnant| remnant.origin)
    }

    /// The physical ID as AWS compares it.
    fn compared_id(&self) -> Option<String> {
        self.physical_id.as_deref().map(|id| folded(&self.resource_type, id))
    }

    /// Whether both have one ID, whatever their types are.
    pub(super) fn has_id_of(&self, other: &Row) -> bool {
        let Some((own, others)) = self.physical_id.as_deref().zip(other.physical_id.as_deref()) else { return false };
        [self, other].iter().any(|row| is_same_id(&row.resource_type, own, others))
    }

    /// Whether both records mean the same resource, perhaps with two forms of its ID.
    pub(super) fn is_same_resource(&self, other: &Row) -> bool {
        let (own, others) = (identities(self, ""), identities(other, ""));
        match own.is_empty() || others.is_empty() {
            true => self.resource_type == other.resource_type && self.compared_id() == other.compared_id(),
            false => own.iter().any(|identity| others.contains(identity)),
        }
    }
}

impl StateDoc {
    /// Reads the remnants that the state itself records.
    pub(super) fn with_remnants(mut self) -> StateDoc {
        self.add_superseded();
        self.add_receiver();
        self
    }

    /// The resources that a teardown names and does not delete.
    pub fn doubtful(&self) -> impl Iterator<Item = &Doubtful> {
        self.remnants.doubtful.values()
    }

    /// The type and the ID of each orphan.
    pub fn orphan_rows(&self) -> Vec<Row> {
        let row = |orphan: &serde_json::Value| {
            let (id, state) = (orphan["logicalId"].as_str()?, &orphan["state"]);
            Some(bare_row(id, state["resourceType"].as_str().unwrap_or_default(), state["physicalId"].as_str()?))
        };
        json::items(&self.member("orphans").unwrap_or_default()).iter().filter_map(row).collect()
    }

    /// Says whether a deployment that replaces this resource may retain the old copy, by its `UpdateReplacePolicy`.
    pub(crate) fn retains_old_copies(&self, logical_id: &str) -> bool {
        let Some(record) = self.resources.get(logical_id) else { return false };
        let policy: Option<Value> = json::member(record.get().as_bytes(), "updateReplacePolicy");
        policy.is_some_and(|policy| policy != "Delete" && policy != "Snapshot")
    }

    /// Adds the row to the remnants, unless it is a nested stack or the state already has its ID.
    fn add_remnant(&mut self, row: Row) {
        // A nested stack has no ID in AWS. Its own state is the record of its resources.
        if !row.is_nested_stack() && !self.contains(&row.logical_id) {
            self.remnants.rows.insert(row.logical_id.clone(), row);
        }
    }

    /// Lists the row as an orphan that a teardown leaves, and `why`, unless it is nothing in AWS or its ID is already known.
    fn add_doubtful(&mut self, row: Row, why: &'static str) {
        let is_in_aws = !row.is_nested_stack() && ebb_catalog::find(&row.resource_type).method != ebb_catalog::Method::RecordOnly;
        if is_in_aws && !self.contains(&row.logical_id) && !self.remnants.doubtful.contains_key(&row.logical_id) {
            self.orphans.push(row.logical_id.clone());
            self.remnants.doubtful.insert(row.logical_id.clone(), Doubtful { row, why });
        }
    }

    /// Writes into the state that a remnant is retained. The journal has its own marks.
    pub(super) fn retain_remnant(&mut self, id: &str, by_request: bool) {
        match self.remnants.rows.get(id).and_then(Row::origin) {
            Some(Origin::Superseded) => self.retain_superseded(id, by_request),
            Some(Origin::SignalReceiver) => self.retain_receiver(),
            Some(Origin::Journal | Origin::Leftover) | None => {}
        }
    }

    /// Removes the remnants in `deleted` from `top`, which has the members of the state's root as texts.
    pub(super) fn trim_remnants(&self, top: &mut IndexMap<&str, String>, deleted: &BTreeSet<&str>) {
        self.trim_superseded(top, deleted);
        receiver::trim(top, deleted);
    }
}

/// Makes the ID of a remnant from its logical ID, the `mark` and a hash of `resource`: `Queue@replaced-1a2b3c4d5e6f`.
/// It does not change when other entries go, and no template has such a logical ID.
fn remnant_id(logical_id: &str, mark: &str, resource: &[&str]) -> String {
    let name: String = logical_id.chars().filter(char::is_ascii_alphanumeric).take(200).collect();
    format!("{name}{mark}{}", &text::digest(resource.join("\n").as_bytes())[..12])
}

/// Returns the text of a member, or an empty one if it is missing or no text.
fn text_of<'a>(object: &'a Value, name: &str) -> &'a str {
    object[name].as_str().unwrap_or_default()
}

/// Parses the JSON text, and returns `null` if that fails.
pub(super) fn value_of(raw: &RawValue) -> Value {
    serde_json::from_str(raw.get()).unwrap_or_default()
}
