//! States of a schema that Ebb does not know: as neighbours, and with the parameter `AcceptSchemaUpTo`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use ebb_engine::{RunRecord, Status};
use ebb_model::{Run, RunResult, WarningKind};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deleted, deploy, row, run_of, tear_down};
use crate::check::CheckNext;
use crate::testing::{Fixture, Segment, run};

const QUEUE_URL: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/jobs";
const QUEUE_ARN: &str = "arn:aws:sqs:us-east-1:123456789012:jobs";
const ACCEPT_20: (&str, &str) = ("EBB_ACCEPT_SCHEMA_UP_TO", "20");

fn path(stack: &str) -> String {
    format!("cdkd/{stack}/{REGION}/state.json")
}

/// The states of a folder of `tests/states`, by stack.
fn states_in(folder: &Path) -> BTreeMap<String, Value> {
    let read =
        |file: std::io::Result<fs::DirEntry>| serde_json::from_slice::<Value>(&fs::read(file.unwrap().path()).unwrap()).unwrap();
    fs::read_dir(folder).unwrap().map(read).map(|state| (state["stackName"].as_str().unwrap().to_owned(), state)).collect()
}

/// What the first plan decides for a stack beside one neighbour: the refusal, or each resource's status and reason, and the warnings.
async fn fates(stack: (&str, &Value), neighbour: (&str, &Value)) -> Value {
    let fixture = Fixture::new();
    for (name, state) in [stack, neighbour] {
        fixture.put(&path(name), &state.to_string());
    }
    let run = Run { account: "000000000000".into(), ..run(stack.0, REGION, json!({"dryRun": true, "deleteData": true})) };
    Segment::new(&fixture, run.clone()).plan().await;
    let record = fixture.record(&run);
    let resources: BTreeMap<_, _> = record.resources.iter().map(|(id, row)| (id, json!([row.status, row.message]))).collect();
    // Its advice differs, because no teardown of a neighbour with an unknown schema can be advised.
    let refusal =
        record.run_error.map(|refusal| json!([refusal.run_result, refusal.refusal, refusal.used_by().map(|by| &by.uses)]));
    json!({"refusal": refusal, "resources": resources, "warnings": record.warnings.texts()})
}

#[tokio::test(start_paused = true)]
async fn raising_the_version_of_a_real_neighbour_changes_no_fate() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states");
    let groups = ["references", "team", "words", "real"].into_iter().flat_map(|group| fs::read_dir(root.join(group)).unwrap());
    let (mut pairs, mut refused) = (0, 0);
    for folder in groups.map(|folder| folder.unwrap().path()).chain([root.join("platform")]) {
        let mut states = states_in(&folder);
        states.retain(|stack, _| !stack.contains('~'));
        for (stack, state) in &states {
            for (neighbour, known) in states.iter().filter(|(neighbour, _)| *neighbour != stack) {
                let mut newer = known.clone();
                newer["version"] = json!(99);
                let expected = fates((stack, state), (neighbour, known)).await;
                assert_eq!(fates((stack, state), (neighbour, &newer)).await, expected, "{stack} beside {neighbour}");
                pairs += 1;
                refused += usize::from(!expected["refusal"].is_null());
            }
        }
    }
    assert!(refused >= 10 && pairs - refused >= 100, "both outcomes are compared: {refused} of {pairs} are refused");
}

/// A stack with a queue and a table beside this neighbour.
async fn with_neighbour(neighbour: Value) -> RunRecord {
    let fixture = Fixture::new();
    let mut queue = row("AWS::SQS::Queue", QUEUE_URL, json!({}), &[]);
    queue["attributes"] = json!({"Arn": QUEUE_ARN});
    deploy(&fixture, "Data", json!({"Jobs": queue, "Orders": row(TABLE, "orders", json!({}), &[])}));
    fixture.put(&path("Api"), &neighbour.to_string());
    tear_down(&fixture, run_of("Data"), &[]).await
}

fn function(variables: Value) -> Value {
    row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": variables}}), &[])
}

fn with(mut object: Value, field: &str, value: Value) -> Value {
    object[field] = value;
    object
}

#[tokio::test(start_paused = true)]
async fn a_newer_neighbour_that_uses_a_queue_refuses_its_whole_stack_wherever_it_names_it() {
    let (user, idle) = (function(json!({"QUEUE": QUEUE_URL})), function(json!({})));
    let grant = json!({"Statement": [{"Effect": "Allow", "Action": "*", "Resource": QUEUE_ARN}]});
    for (what, neighbour) in [
        ("a known property", json!({"version": 20, "resources": {"Fn": user}})),
        (
            "a new field of a resource",
            json!({"version": 20, "resources": {"Fn": with(idle.clone(), "sources", json!([QUEUE_ARN]))}}),
        ),
        ("a new field of the stack", json!({"version": 20, "resources": {}, "lookups": [{"value": QUEUE_URL}]})),
        ("a key in a new field", json!({"version": 20, "resources": {}, "lookups": {QUEUE_ARN: true}})),
        ("a policy in a new field", json!({"version": 20, "resources": {}, "grants": grant})),
        (
            "an unknown form of a field",
            json!({"version": 20, "resources": {"Fn": with(user.clone(), "dependencies", json!({}))}}),
        ),
        ("resources in a list", json!({"version": 20, "resources": [user]})),
    ] {
        let record = with_neighbour(neighbour).await;
        assert_eq!(deleted(&record), [""; 0], "{what}");
        let refusal = record.run_error.unwrap();
        assert!(refusal.run_result == RunResult::ActiveImports && refusal.message.contains("Api"), "{what}: {refusal}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_that_a_new_field_records_by_its_name_is_retained() {
    let record = with_neighbour(json!({"version": 20, "resources": {}, "adopted": [row(TABLE, "orders", json!({}), &[])]})).await;
    assert_eq!((deleted(&record), record.resources["Data/Orders"].status), (vec!["Jobs"], Status::Retained));
}

#[tokio::test(start_paused = true)]
async fn a_newer_neighbour_holds_no_stranger() {
    let stranger = with(function(json!({"TEAM": "orders"})), "labels", json!({"team": "orders", "kind": "jobs"}));
    let record = with_neighbour(json!({"version": 20, "resources": {"Fn": stranger}, "theme": "orders"})).await;
    assert_eq!(deleted(&record), ["Jobs", "Orders"]);
    // In another structure, the word may be a record of the table in a form that Ebb does not recognise.
    assert_eq!(deleted(&with_neighbour(json!({"version": 20, "resources": [stranger]})).await), ["Jobs"]);
}

fn state_in_schema_20() -> Value {
    let stuck =
        with(row("AWS::SNS::Topic", "arn:aws:sns:us-east-1:123456789012:news", json!({}), &[]), "keepWarm", json!([1, "s3cret"]));
    let table = with(row(TABLE, "S-OrdersA9B65338", json!({}), &[]), "deletionPolicy", json!("Retain"));
    let resources = json!({"Jobs": row("AWS::SQS::Queue", QUEUE_URL, json!({}), &[]), "Stuck": stuck, "Orders": table});
    json!({"version": 20, "region": REGION, "resources": resources, "hooks": {"after": "s3cret"}})
}

#[tokio::test(start_paused = true)]
async fn only_the_parameter_accepts_a_schema_and_what_ebb_does_not_know_stays_in_the_state() {
    let mut fixture = Fixture::new();
    fixture.put(&path("S"), &state_in_schema_20().to_string());
    let request = json!({"stack": "S", "region": REGION, "confirm": "S"});
    for (accepted, next) in [("", CheckNext::Refuse), ("19", CheckNext::Refuse), ("20", CheckNext::Lock)] {
        fixture.restart(&[("EBB_ACCEPT_SCHEMA_UP_TO", accepted)]);
        assert_eq!(fixture.check(request.clone()).await.next, next, "{accepted}");
    }
    assert_eq!(fixture.check(with(request, "acceptSchemaUpTo", json!(20))).await.next, CheckNext::Refuse);

    let record = tear_down(&fixture, run_of("S"), &[]).await;
    assert_eq!(deleted(&record), ["Jobs"]);
    let warning = "Ebb does not know cdkd's schema 20, and continues because the parameter AcceptSchemaUpTo accepts it. It ignores \
                   these fields: `hooks`, `resources.*.keepWarm`";
    assert_eq!(record.warnings[0].text, warning);
    let left: Value = serde_json::from_str(&fixture.object(&path("S")).unwrap()).unwrap();
    let before = state_in_schema_20();
    assert_eq!((&left["version"], &left["hooks"]), (&json!(20), &before["hooks"]));
    assert_eq!(left["resources"], json!({"Stuck": before["resources"]["Stuck"], "Orders": before["resources"]["Orders"]}));
}

#[tokio::test(start_paused = true)]
async fn a_run_records_its_deletes_although_the_schema_was_withdrawn_meanwhile() {
    let mut fixture = Fixture::with(&[ACCEPT_20]);
    fixture.put(&path("S"), &state_in_schema_20().to_string());
    let run = run_of("S");
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    segment.plan_after_checks().await;
    segment.all(ebb_engine::TaskOutcome::Deleted, &[("Stuck", ebb_engine::TaskOutcome::Failed)]);
    let request = segment.request;
    fixture.restart(&[("EBB_ACCEPT_SCHEMA_UP_TO", "")]);
    fixture.plan(&request).await;
    let left: Value = serde_json::from_str(&fixture.object(&path("S")).unwrap()).unwrap();
    assert!(left["resources"].get("Jobs").is_none() && left["resources"].get("Stuck").is_some(), "{left}");
}

#[tokio::test(start_paused = true)]
async fn a_leftover_of_a_newer_schema_is_deleted_only_while_that_is_accepted() {
    let mut fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
    fixture.restart(&[ACCEPT_20]);
    let mut state = state_in_schema_20();
    state["resources"].as_object_mut().unwrap().remove("Stuck");
    fixture.put(&path("S"), &state.to_string());
    assert_eq!(tear_down(&fixture, run_of("S"), &[]).await.ended.unwrap().result, RunResult::Deleted);
    let (_, saved) = fixture.everything().into_iter().find(|(key, _)| key.starts_with("ebb/rows/")).unwrap();
    let stored: Value = serde_json::from_str(include_str!("../../../../tests/released/5835f0a/rows/life-2.json")).unwrap();
    let stored = with(stored, "version", json!(20));
    assert_eq!(serde_json::from_str::<Value>(&saved).unwrap(), stored);

    let tidy = || run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
    fixture.restart(&[]);
    let table = tear_down(&fixture, tidy(), &[]).await.resources.into_values().next().unwrap();
    assert!(table.status == Status::Retained && table.message.unwrap().contains("AcceptSchemaUpTo=20"));
    fixture.restart(&[ACCEPT_20]);
    let record = tear_down(&fixture, tidy(), &[]).await;
    assert_eq!(record.counts().deleted, 1);
    assert!(record.warnings[0].text.contains("does not know cdkd's schema 20"), "{:?}", record.warnings);
}

#[tokio::test(start_paused = true)]
async fn ten_retained_tables_do_not_displace_the_warning_of_an_unknown_schema() {
    let fixture = Fixture::with(&[ACCEPT_20]);
    let mut tables = json!({});
    let mut variables = json!({});
    for n in 0..10 {
        tables[format!("Table{n}")] = row(TABLE, &format!("orders-{n}"), json!({}), &[]);
        variables[format!("TABLE_{n}")] = format!("arn:aws:dynamodb:us-east-1:123456789012:table/orders-{n}").into();
    }
    fixture.put(&path("Data"), &json!({"version": 20, "resources": tables}).to_string());
    deploy(
        &fixture,
        "Api",
        json!({"Fn": row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": variables}}), &[])}),
    );
    let shown = tear_down(&fixture, Run { dry_run: true, ..run_of("Data") }, &[]).await.sorted_warnings(300);
    assert_eq!(shown.iter().filter(|warning| warning.kind == WarningKind::StaysForOther).count(), 10);
    assert_eq!(shown[0].kind, WarningKind::UnknownState);
    assert!(shown[0].text.contains("20"), "{shown:?}");
}
