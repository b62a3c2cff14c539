//! `supersededResources`: the old copies of replaced resources whose deletes a deployment had to put off.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};

use super::{Origin, Proof, Remnant, remnant_id, text_of, value_of};
use crate::Instant;
use crate::cdkd::state::trim::row_with;
use crate::cdkd::state::{RETAINED_BY_REQUEST, Row, StateDoc};

const FIELD: &str = "supersededResources";
const MARK: &str = "@replaced-";
/// A teardown has left the old copy alone, because a resource of the stack had the same ID.
const DOUBTFUL: &str = "ebbDoubtful";
const POLICY: &str = "updateReplacePolicy";

impl StateDoc {
    /// Adds each entry of `supersededResources` as a remnant.
    /// One that is a current resource again is only noted, and one that has or had the ID of a current resource becomes doubtful.
    pub(super) fn add_superseded(&mut self) {
        let read = |entry: &RawValue| (row_of(entry), value_of(entry)[DOUBTFUL] == true);
        let rows: Vec<(Row, bool)> = self.superseded_entries().into_iter().map(read).collect();
        if rows.is_empty() {
            return;
        }
        let current: Vec<Row> = self.rows().collect();
        for (row, was_doubtful) in rows {
            if row.address().is_err() {
                self.add_remnant(row);
            } else if current.iter().any(|other| other.is_same_resource(&row)) {
                // A rollback has made the old copy the current resource again.
                self.remnants.taken_back.insert(row.logical_id);
            } else if current.iter().any(|other| other.has_id_of(&row)) {
                // Two types can share their names, and cdkd never deletes an ID that a resource of the stack has.
                self.add_doubtful(row, "a replacement left it, and a resource of the stack has the same ID");
            } else if was_doubtful {
                self.add_doubtful(row, "a replacement left it, and a resource of the stack had the same ID");
            } else {
                self.add_remnant(row);
            }
        }
    }

    /// Returns the entries of `supersededResources`. A field that is no list counts as one entry, because it may name a resource.
    fn superseded_entries(&self) -> Vec<&RawValue> {
        let Some(field) = self.top.get(FIELD).filter(|field| field.get() != "null") else { return Vec::new() };
        serde_json::from_str(field.get()).unwrap_or_else(|_| vec![&**field])
    }

    /// Sets the policy `Retain` in the entry of the old copy `id`.
    /// With `by_request`, it also notes that a request has asked for it.
    pub(super) fn retain_superseded(&mut self, id: &str, by_request: bool) {
        let marks = [(POLICY, json!("Retain")), (RETAINED_BY_REQUEST, json!(true))];
        let marks = if by_request { &marks[..] } else { &marks[..1] };
        let marked = |entry: &RawValue| {
            let marked = (row_of(entry).logical_id == id).then(|| row_with(entry, marks).ok()).flatten();
            marked.unwrap_or_else(|| entry.to_owned())
        };
        let entries: Vec<Box<RawValue>> = self.superseded_entries().into_iter().map(marked).collect();
        self.top.extend(to_raw_value(&entries).map(|entries| (FIELD.to_owned(), entries)));
    }

    /// Removes the deleted and the taken-back old copies from `supersededResources` in `top`, and marks the doubtful ones.
    /// cdkd leaves the field out when it has no entry.
    pub(super) fn trim_superseded(&self, top: &mut IndexMap<&str, String>, deleted: &BTreeSet<&str>) {
        let all = self.superseded_entries();
        let goes = |id: &str| deleted.contains(id) || self.remnants.taken_back.contains(id);
        let after = |entry: &&RawValue| {
            let id = row_of(entry).logical_id;
            let marked = self.remnants.doubtful.contains_key(&id).then(|| row_with(entry, &[(DOUBTFUL, json!(true))]).ok());
            (!goes(&id)).then(|| marked.flatten().as_deref().unwrap_or(*entry).get().to_owned())
        };
        let left: Vec<String> = all.iter().filter_map(after).collect();
        match left.len() {
            _ if left.iter().map(String::as_str).eq(all.iter().map(|entry| entry.get())) => {}
            0 => drop(top.shift_remove(FIELD)),
            _ => drop(top.insert(FIELD, format!("[{}]", left.join(",")))),
        }
    }
}

/// Turns an entry of `supersededResources` into the row of a remnant, with the policy of its replacement.
fn row_of(raw: &RawValue) -> Row {
    let entry = value_of(raw);
    let logical_id = entry["logicalId"].as_str();
    let mut resource = Value::Object(entry["state"].as_object().cloned().unwrap_or_default());
    let (name, resource_type) = (logical_id.unwrap_or("Unknown"), text_of(&resource, "resourceType"));
    let id = remnant_id(name, MARK, &[resource_type, text_of(&resource, "physicalId")]);
    let policy = policy(&entry);
    let remnant = Remnant {
        recorded_at: Instant::from_json(&entry["supersededAt"]).filter(|at| at.is_set()),
        proof: match entry.get("identity") {
            Some(token) => Proof::Needed { token: token.as_str().map(str::to_owned) },
            None => Proof::NotNeeded,
        },
        owes_snapshot: policy.as_ref().is_some_and(|policy| policy == "Snapshot"),
        is_readable: logical_id.is_some(),
        ..Remnant::new(Origin::Superseded, name)
    };
    if let Some(members) = resource.as_object_mut() {
        members.remove("deletionPolicy");
        members.extend(policy.map(|policy| ("deletionPolicy".to_owned(), policy)));
        members.insert(RETAINED_BY_REQUEST.to_owned(), entry[RETAINED_BY_REQUEST].clone());
    }
    let mut row = remnant.into_row(&id, &resource);
    row.dependencies.retain(|needed| needed != name);
    row
}

/// The policy under which the replacement would have deleted it. The `DeletionPolicy` of the old record does not count.
fn policy(entry: &Value) -> Option<Value> {
    let is_waived = entry["skipFinalSnapshot"] == true;
    let is_promised = entry.get("finalSnapshotIdentifier").is_some_and(|name| !name.is_null());
    match entry.get(POLICY) {
        Some(policy) if policy != "Delete" && policy != "Snapshot" => Some(policy.clone()),
        _ if is_waived => Some(json!("Delete")),
        _ if is_promised => Some(json!("Snapshot")),
        policy => policy.cloned(),
    }
}
