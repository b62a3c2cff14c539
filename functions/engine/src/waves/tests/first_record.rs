use ebb_model::cdkd::state::samples::{LATEST, NESTED_PARENT, POLICIES, changed, doc};
use ebb_model::{Code, Layout, StateDoc};
use serde_json::{Value, json};

use super::super::begin;
use super::{QUEUE, T, run};
use crate::graph::testing::nodes;
use crate::stored::record::{RECORD_VERSION, RecordError};
use crate::{Graph, RunRecord, Status, migrate};

fn record(doc: &StateDoc) -> RunRecord {
    let graph = Graph::build(nodes("S", doc)).unwrap();
    begin(run(json!({})), &graph, [("S".into(), "d".into())].into(), vec!["S/Old".into()], T)
}

/// The record of one resource with these fields.
fn record_with_row(fields: Value) -> RunRecord {
    let mut row = json!({"resourceType": QUEUE, "physicalId": "p", "properties": {}});
    row.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let body = json!({"resources": {"A": row}}).to_string();
    record(&StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap())
}

#[test]
fn a_retained_resource_is_settled_in_the_first_record() {
    let record = record(&doc(POLICIES, Layout::Regional));
    for id in ["S/ArchiveBucket0A", "S/DataKey1B"] {
        assert_eq!(record.resources[id].status, Status::Retained, "{id}");
        assert_eq!(record.resources[id].delete.ended_at, T);
    }
    assert_eq!(record.resources.values().filter(|r| r.status == Status::Waiting).count(), 9);
    assert_eq!(record_with_row(json!({"deletionPolicy": "RetainExceptOnCreate"})).resources["S/A"].status, Status::Retained);
}

#[test]
fn a_resource_without_a_valid_id_or_policy_is_settled_in_the_first_record() {
    for (fields, status, code) in [
        (json!({"deletionPolicy": "Keep"}), Status::Retained, "Retained"),
        (json!({"deletionPolicy": null}), Status::Retained, "Retained"),
        (json!({"physicalId": ""}), Status::Failed, "MalformedPhysicalId"),
        (json!({"physicalId": 7}), Status::Failed, "MalformedPhysicalId"),
        (json!({"physicalId": "***"}), Status::Skipped, "MaskedAddress"),
    ] {
        let record = record_with_row(fields.clone());
        let row = &record.resources["S/A"];
        assert_eq!((row.status, row.reason.as_ref().map(|reason| reason.name())), (status, Some(code)), "{fields}");
        assert!(row.message.is_some() && row.delete.ended_at == T, "{fields}");
    }
    // A retained resource needs no valid id.
    assert_eq!(
        record_with_row(json!({"deletionPolicy": "Retain", "physicalId": "***"})).resources["S/A"].status,
        Status::Retained
    );
}

// They count as results of preflight checks.
#[test]
fn the_first_record_has_the_problems_that_the_state_shows() {
    let seed = |properties: Value| json!({"resourceType": "Custom::Seed", "properties": properties});
    let cluster = |fields: Value| {
        let mut row = json!({"resourceType": "AWS::RDS::DBCluster"});
        row.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        row
    };
    for (fields, code) in [
        (json!({"deletionPolicy": "Snapshot"}), Some("FinalSnapshotUnsupported")),
        (cluster(json!({"provisionedBy": "cc-api"})), None),
        (cluster(json!({})), None),
        (cluster(json!({"provisionedBy": "cc-api", "deletionPolicy": "Delete"})), None),
        (seed(json!({})), Some("NoProperties")),
        (seed(json!({"ServiceToken": null})), Some("NoServiceToken")),
        (seed(json!({"ServiceToken": ""})), Some("NoServiceToken")),
        (seed(json!({"ServiceToken": 7})), Some("BadServiceToken")),
        (seed(json!({"ServiceToken": "arn:aws:lambda:evil.example/x:1:function:f"})), Some("BadServiceToken")),
        (seed(json!({"ServiceToken": "arn:aws:sns:us-east-1:1:topic"})), None),
        (seed(json!({"ServiceToken": "handler"})), None),
    ] {
        let record = record_with_row(fields.clone());
        let row = &record.resources["S/A"];
        let guard = row.guard().map(|(reason, _)| reason.name());
        assert_eq!((row.status, guard), (Status::Waiting, code), "{fields}");
    }
    // The handler would use a mask as data.
    for masked in [json!({"ServiceToken": "***"}), json!({"ServiceToken": "h", "Deep": [{"Password": "{{resolve:ssm:x}}"}]})] {
        let record = record_with_row(seed(masked));
        let row = &record.resources["S/A"];
        assert!(row.status == Status::Skipped && row.has_reason(Code::MaskedAddress));
    }
}

// Ebb never sends it to AWS.
#[test]
fn a_nested_stack_needs_no_physical_id() {
    let doc = changed(NESTED_PARENT, |state| {
        state["resources"]["SearchNested1B"].as_object_mut().unwrap().remove("physicalId");
        state["resources"]["EmptyNested3D"]["physicalId"] = json!("***");
    });
    assert!(record(&doc).resources.values().all(|row| row.status == Status::Waiting));
}

#[test]
fn a_record_holds_no_property_values() {
    let record = record(&doc(LATEST, Layout::Regional));
    let text = serde_json::to_string(&record).unwrap();
    for secret in ["ServiceToken", "{{resolve", "\"***\"", "Retries", "fieldFromTheFuture"] {
        assert!(!text.contains(secret), "{secret}");
    }
    assert_eq!(record.orphans, ["S/Old"]);
    let digests = &record.stacks["S"];
    assert_eq!((digests.before.as_str(), digests.after.as_str(), digests.removed), ("d", "d", false));
}

#[test]
fn a_record_is_read_back_as_it_was_written() {
    let written = record(&doc(POLICIES, Layout::Regional));
    let body = serde_json::to_vec(&written).unwrap();
    assert_eq!(migrate::run_record(&body).unwrap(), written);
    let mut value: Value = serde_json::from_slice(&body).unwrap();
    assert_eq!(value["recordVersion"], json!(RECORD_VERSION));
    value["fromTomorrow"] = json!(1);
    assert_eq!(
        migrate::run_record(value.to_string().as_bytes()).unwrap(),
        written,
        "unknown fields of the same version are fine"
    );
    value["recordVersion"] = json!(RECORD_VERSION + 1);
    value["resources"] = json!("another shape");
    assert_eq!(migrate::run_record(value.to_string().as_bytes()), Err(RecordError::Newer(RECORD_VERSION + 1)));
    for body in ["", "[]", "{}", r#"{"recordVersion": 1}"#] {
        assert_eq!(migrate::run_record(body.as_bytes()), Err(RecordError::Unreadable), "{body}");
    }
}

// A resource that is not settled counts as blocked.
#[test]
fn counts_of_a_record() {
    let mut record = record(&doc(POLICIES, Layout::Regional));
    let counts = record.counts();
    assert_eq!((counts.retained, counts.blocked, counts.deleted), (2, 9, 0));
    assert!(!counts.is_clean());
    for row in record.resources.values_mut().filter(|row| row.status == Status::Waiting) {
        row.status = Status::Deleted;
    }
    assert!(record.counts().is_clean());
    assert_eq!(record.deleted_in("S").count(), 9);
    assert_eq!(record.in_stack("S").count(), 11);
    assert_eq!(record.in_stack("").count() + record.in_stack("S~A").count(), 0);
}

#[test]
fn a_stack_has_no_resources_of_stacks_with_similar_names() {
    let mut record = record_with_row(json!({}));
    let row = record.resources["S/A"].clone();
    for id in ["S~A/X", "S-2/X", "SS/X", "S0/X", "R/X"] {
        record.resources.insert(id.into(), row.clone());
    }
    assert_eq!(record.in_stack("S").map(|(id, _)| id).collect::<Vec<_>>(), ["A"]);
    assert_eq!(record.in_stack("S~A").map(|(id, _)| id).collect::<Vec<_>>(), ["X"]);
}
