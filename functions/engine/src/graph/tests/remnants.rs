use std::collections::BTreeSet;

use ebb_model::cdkd::state::remnants::{Journal, Proof};
use ebb_model::cdkd::state::{Row, StateDoc};
use ebb_model::{Instant, Layout, Policy, StackKey};
use serde_json::{Value, json};

use crate::{Graph, Node};

const QUEUE: &str = "AWS::SQS::Queue";

fn resource(resource_type: &str, id: &str, dependencies: &[&str]) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": {}, "dependencies": dependencies})
}

fn state(more: Value) -> StateDoc {
    let mut state = json!({"version": 16, "resources": {"Queue": resource(QUEUE, "current", &[])}});
    state.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap()
}

fn old(id: &str, more: Value) -> Value {
    let mut entry = json!({"logicalId": "Queue", "supersededAt": 5, "state": resource(QUEUE, id, &[])});
    entry.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    entry
}

fn created(name: &str, id: &str) -> Value {
    json!({"logicalId": name, "changeType": "CREATE", "resourceType": QUEUE, "physicalId": id, "physicalIdRecoveredFromError": true})
}

fn with_journal(state: StateDoc, segments: Value) -> StateDoc {
    state.with_journal(&Journal::parse(json!({"journalVersion": 1, "segments": segments}).to_string().as_bytes()).unwrap())
}

fn remnants(state: &StateDoc) -> Vec<Row> {
    state.rows().filter(|row| row.remnant.is_some()).collect()
}

/// The physical IDs of what a teardown deletes, and of what it only names.
fn sorted(state: &StateDoc) -> [Vec<String>; 2] {
    let named = state.doubtful().filter_map(|doubtful| doubtful.row.physical_id.clone());
    [remnants(state).into_iter().filter_map(|row| row.physical_id).collect(), named.collect()]
}

fn trimmed(state: &StateDoc, deleted: &[&str]) -> Value {
    let deleted = deleted.iter().copied().collect();
    serde_json::from_slice(&state.trim(
        &deleted,
        &BTreeSet::new(),
        Instant::from_millis(9),
        &StackKey::new("cdkd", "S", "us-east-1"),
    ))
    .unwrap()
}

#[test]
fn a_deleted_entry_leaves_the_state_and_the_last_one_takes_the_field_along() {
    let entries = [old("a", json!({"future": 1})), old("b", json!({})), old("current", json!({}))];
    let state = state(json!({"supersededResources": entries, "signalReceiverStackId": "arn:receiver"}));
    let [a, b, receiver] = &remnants(&state).into_iter().map(|row| row.logical_id).collect::<Vec<_>>()[..] else {
        panic!("three")
    };
    let left = trimmed(&state, &[b]);
    assert_eq!((&left["supersededResources"], &left["signalReceiverStackId"]), (&json!([entries[0]]), &json!("arn:receiver")));
    assert!(self::state(left).contains(a), "an ID does not depend on the other entries");
    let left = trimmed(&state, &[a, b, receiver]);
    assert_eq!((left.get("supersededResources"), left.get("signalReceiverStackId")), (None, None));
    assert!(left["resources"]["Queue"].is_object());
}

#[test]
fn an_old_copy_with_the_id_of_a_resource_is_never_deleted() {
    let other_type = old("current", json!({"state": resource("AWS::SNS::Topic", "current", &[])}));
    assert_eq!(sorted(&state(json!({"supersededResources": [old("current", json!({}))]}))), [[""; 0]; 2]);
    assert_eq!(sorted(&state(json!({"supersededResources": [other_type]}))), [vec![], vec!["current"]]);
}

#[test]
fn an_entry_that_cannot_be_read_stays_and_has_no_address() {
    let no_properties = old("x", json!({"state": {"resourceType": QUEUE, "physicalId": "x"}}));
    for field in [
        json!([7]),
        json!("odd"),
        json!([{"logicalId": "Old"}]),
        json!([no_properties]),
        json!([old("x", json!({"logicalId": 1}))]),
    ] {
        let state = state(json!({"supersededResources": field}));
        let [row] = &remnants(&state)[..] else { panic!("{field}") };
        assert_eq!(row.address(), Err(ebb_model::cdkd::state::NoAddress::UNREADABLE), "{field}");
        assert_eq!(trimmed(&state, &["Queue"])["supersededResources"], field);
    }
}

#[test]
fn an_old_copy_has_the_policy_of_its_replacement() {
    let mut retained = resource(QUEUE, "x", &[]);
    retained["deletionPolicy"] = json!("Retain");
    for (more, policy) in [
        (json!({"state": retained}), Policy::Delete),
        (json!({"updateReplacePolicy": "Retain", "skipFinalSnapshot": true}), Policy::Retain),
        (json!({"updateReplacePolicy": "Snapshot"}), Policy::Snapshot),
        (json!({"updateReplacePolicy": "Delete", "finalSnapshotIdentifier": "last"}), Policy::Snapshot),
        (json!({"updateReplacePolicy": "Snapshot", "skipFinalSnapshot": true}), Policy::Delete),
        (json!({"updateReplacePolicy": "Archive"}), Policy::Retain),
    ] {
        let row = remnants(&state(json!({"supersededResources": [old("x", more.clone())]}))).remove(0);
        assert_eq!((row.policy(), row.remnant.unwrap().owes_snapshot), (policy.clone(), policy == Policy::Snapshot), "{more}");
    }
}

#[test]
fn a_state_remembers_the_remnants_that_a_request_retains() {
    let state = state(json!({"supersededResources": [old("a", json!({}))], "signalReceiverStackId": "arn:receiver"}));
    let rows = remnants(&state);
    let marked = self::state(trimmed(&state.retaining_by_request(rows.iter().map(|row| row.logical_id.as_str())), &[]));
    let marked = remnants(&marked);
    assert!(marked.len() == 2 && marked.iter().all(|row| crate::Fate::recorded(row).is_retained_by_request()));
}

#[test]
fn the_journal_adds_only_what_a_failed_create_has_made() {
    let remnants_after = |operation: Value, more: Value| {
        let mut segment = json!({"failedOperations": [operation]});
        segment.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        sorted(&with_journal(state(json!({})), json!([segment])))
    };
    let with = |name: &str, value: Value| {
        let mut operation = created("New", "lost");
        operation[name] = value;
        operation
    };
    assert_eq!(remnants_after(created("New", "lost"), json!({})), [vec!["lost"], vec![]]);
    for (operation, more) in [
        (created("New", "current"), json!({})),
        (with("changeType", json!("UPDATE")), json!({})),
        (with("physicalIdRecoveredFromError", Value::Null), json!({})),
        (with("resourceType", json!("AWS::CloudFormation::Stack")), json!({})),
        (created("New", "lost"), json!({"reason": "nested-pending-parent"})),
        (created("New", "lost"), json!({"importedResources": [{"logicalId": "New"}]})),
    ] {
        assert_eq!(remnants_after(operation.clone(), more.clone()), [[""; 0]; 2], "{operation} {more}");
    }
}

#[test]
fn what_something_else_may_own_is_only_named() {
    let failed = |operation: Value| json!({"failedOperations": [operation]});
    let lost = || failed(created("New", "lost"));
    let mut demoted = created("New", "lost");
    demoted["physicalIdRecoveredFromError"] = json!(false);
    let orphan = json!({"orphans": [{"logicalId": "New", "state": resource(QUEUE, "other", &[])}]});
    for (more, segments) in [
        (json!({}), json!([failed(demoted)])),
        (json!({}), json!([lost(), {"operations": [{"changeType": "CREATE", "resourceType": QUEUE}]}])),
        (json!({}), json!([lost(), failed(json!({"resourceType": QUEUE, "previousState": {"physicalId": "lost"}}))])),
        (json!({}), json!([lost(), {"supersededLogicalIds": ["New"]}])),
        (json!({}), json!([failed(created("Queue", "lost"))])),
        (orphan, json!([lost()])),
    ] {
        assert_eq!(sorted(&with_journal(state(more), segments.clone())), [vec![], vec!["lost"]], "{segments}");
    }
    let newer = Journal::parse(json!({"journalVersion": 3, "segments": [lost()]}).to_string().as_bytes()).unwrap();
    assert_eq!(sorted(&state(json!({})).with_journal(&newer)), [vec![], vec!["lost"]]);

    let mut replacement = created("Queue", "lost");
    (replacement["replacedPhysicalId"], replacement["replacedResourceType"]) = (json!("current"), json!(QUEUE));
    let retry = failed(json!({"logicalId": "New", "changeType": "CREATE", "resourceType": QUEUE}));
    for segments in [json!([failed(replacement)]), json!([lost(), retry]), json!([lost(), lost()])] {
        assert_eq!(sorted(&with_journal(state(json!({})), segments.clone())), [vec!["lost"], vec![]], "{segments}");
    }
}

#[test]
fn remnants_have_their_place_in_the_order() {
    let entry = json!({"logicalId": "Group", "state": resource(QUEUE, "old", &["Network", "Group"])});
    let state = state(json!({"supersededResources": [entry], "signalReceiverStackId": "receiver", "resources": {
        "Network": resource(QUEUE, "network", &[]),
        "Group": resource(QUEUE, "group", &[]),
        "Listener": resource(QUEUE, "listener", &["Group"]),
    }}));
    let segments = json!([{"failedOperations": [created("A", "first")]}, {"failedOperations": [created("B", "second")]}]);
    let graph = Graph::build(Node::all([("S", &with_journal(state, segments))])).unwrap();
    let ids = |wave: &Vec<usize>| wave.iter().filter_map(|&n| graph.nodes()[n].row.physical_id.clone()).collect::<String>();
    let waves: Vec<String> = graph.waves(|_| true).iter().map(ids).collect();
    assert_eq!(waves, ["second", "first", "listener", "group", "old", "network", "receiver"]);
    assert_eq!(graph.warnings, [""; 0]);
}

#[test]
fn the_id_of_cloud_map_proves_nothing() {
    for (resource_type, proof) in [
        ("AWS::ServiceDiscovery::HttpNamespace", Proof::Needed { token: None }),
        ("AWS::ServiceDiscovery::Service", Proof::Needed { token: None }),
        ("AWS::EC2::VPC", Proof::NotNeeded),
    ] {
        for is_said_unique in [false, true] {
            let mut operation = created("New", "id-1");
            (operation["resourceType"], operation["createdIdentifierUnique"]) = (json!(resource_type), json!(is_said_unique));
            let row = remnants(&with_journal(state(json!({})), json!([{"failedOperations": [operation]}]))).remove(0);
            assert_eq!(row.remnant.unwrap().proof, proof, "{resource_type}");
        }
    }
}

/// One API of RDS deletes both.
#[test]
fn an_old_copy_with_another_spelling_of_a_current_id_is_never_deleted() {
    let entry = old("", json!({"state": resource("AWS::RDS::DBCluster", "Orders", &[])}));
    let resources = json!({"Data": resource("AWS::DocDB::DBCluster", "orders", &[])});
    assert_eq!(sorted(&state(json!({"supersededResources": [entry], "resources": resources}))), [vec![], vec!["Orders"]]);
}
