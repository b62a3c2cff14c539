//! Stacks after a failed deployment: their remnants pass the same checks as their resources, and keep their records until they are
//! deleted.

use ebb_engine::RunOutput;
use ebb_model::{Code, Reason, RunResult};
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, request, row, state_key};
use crate::aws::Trouble;

const JOURNAL: &str = "cdkd/S/us-east-1/rollback-journal.json";
const SUBNET: &str = "AWS::EC2::Subnet";

fn set(app: &App, stack: &str, field: &str, value: Value) {
    let mut state = app.state(stack).unwrap();
    state[field] = value;
    app.bucket.raw_put(&state_key(stack), state.to_string());
}

fn read(app: &App, key: &str) -> Option<Value> {
    app.bucket.snapshot().get(key).map(|body| serde_json::from_slice(body).unwrap())
}

fn exists(app: &App, physical_id: &str) {
    app.aws.existing.lock().unwrap().insert(physical_id.to_owned());
}

fn stack() -> App {
    App::with(json!({"Other": row(QUEUE, json!({}))}))
}

/// A stack with the old copy `It`. `entry` and `resource` are more fields of its entry and of its record.
pub(crate) fn superseded(resource_type: &str, mut entry: Value, mut resource: Value) -> App {
    let app = stack();
    exists(&app, "It");
    resource["physicalId"] = json!("It");
    (entry["logicalId"], entry["state"]) = (json!("Old"), row(resource_type, resource));
    set(&app, "S", "supersededResources", json!([entry]));
    app
}

pub(crate) fn created(resource_type: &str, id: &str) -> Value {
    json!({"logicalId": id, "changeType": "CREATE", "resourceType": resource_type, "physicalId": id, "physicalIdRecoveredFromError": true})
}

pub(crate) fn with_journal(app: App, operations: Value) -> App {
    operations.as_array().unwrap().iter().filter_map(|one| one["physicalId"].as_str()).for_each(|id| exists(&app, id));
    let segment = json!({"timestamp": 1_765_000_000_000_u64, "operations": [], "failedOperations": operations});
    app.bucket.raw_put(JOURNAL, json!({"journalVersion": 1, "segments": [segment]}).to_string());
    app
}

/// A stack whose journal has the queue `It`, of which AWS tells nothing.
pub(crate) fn unproven() -> App {
    with_journal(stack(), json!([created(QUEUE, "It")]))
}

/// How a request names the resource with this physical ID.
pub(crate) fn id_of(app: &App, output: &RunOutput, physical_id: &str) -> String {
    let record = app.record(output);
    let (id, _) = record.resources.iter().find(|(_, row)| row.physical_id == physical_id).unwrap();
    ebb_model::request::short_id("S", id).to_owned()
}

fn leftovers(app: &App) -> String {
    read(app, "ebb/leftovers/cdkd/S/us-east-1.json").unwrap_or_default().to_string()
}

#[tokio::test(start_paused = true)]
async fn guards_and_guardrails_hold_for_remnants() {
    let tagged = json!({"properties": {"Tags": [{"Key": "keep", "Value": "yes"}]}});
    let mut protected = created(SUBNET, "It");
    protected["attemptedProperties"] = tagged["properties"].clone();
    let guarded = superseded(TABLE, json!({}), json!({}));
    guarded.trouble("It", Trouble::Protected);
    for app in [
        superseded(TABLE, json!({}), json!({})).configured(&[("EBB_DENY_TYPES", TABLE)]),
        superseded(QUEUE, json!({}), tagged).configured(&[("EBB_PROTECT_TAG", "keep")]),
        with_journal(stack(), json!([created(SUBNET, "It")])).configured(&[("EBB_DENY_TYPES", SUBNET)]),
        with_journal(stack(), json!([protected])).configured(&[("EBB_PROTECT_TAG", "keep")]),
        guarded,
    ] {
        let output = app.tear_down(json!({})).await;
        assert_eq!((output.result, app.existing().len()), (RunResult::Refused, 2), "{output:?}");
    }
    let control = superseded(TABLE, json!({}), json!({}));
    assert_eq!((control.tear_down(json!({})).await.result, control.existing()), (RunResult::Deleted, vec![]));
}

#[tokio::test(start_paused = true)]
async fn a_remnant_that_another_stack_records_stays() {
    for app in [superseded(SUBNET, json!({}), json!({})), with_journal(stack(), json!([created(SUBNET, "It")]))] {
        app.deploy("Neighbour", json!({"It": row(SUBNET, json!({}))}));
        assert_eq!((app.tear_down(json!({})).await.result, app.existing()), (RunResult::Deleted, vec!["It".to_owned()]));
    }
}

#[tokio::test(start_paused = true)]
async fn a_remnant_that_was_created_again_stays() {
    let old = superseded(QUEUE, json!({"supersededAt": 1_764_000_000_000_u64}), json!({}));
    for app in [old, unproven()] {
        app.trouble("It", Trouble::CreatedAgain);
        let output = app.tear_down(json!({})).await;
        assert_eq!((output.result, output.left[0].code.as_deref()), (RunResult::Partial, Some("CreatedAgain")));
        assert!(app.existing().contains(&"It".to_owned()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_names_what_has_no_proof_and_changes_nothing() {
    let app = unproven();
    let before = (app.state("S"), read(&app, JOURNAL));
    let plan = app.tear_down(json!({"dryRun": true})).await.plan.unwrap();
    assert_eq!((plan.resources, plan.left[0].code.as_deref()), (2, Some("Unproven")));
    assert_eq!((app.state("S"), read(&app, JOURNAL)), before);
}

#[tokio::test(start_paused = true)]
async fn the_journal_loses_only_the_creates_whose_resources_are_deleted() {
    let mut replacement = created(SUBNET, "Goes");
    replacement["replacedPhysicalId"] = json!("before");
    let update = |id: &str| json!({"logicalId": id, "changeType": "UPDATE"});
    let stays = [update("Elsewhere"), created(SUBNET, "Fails")];
    let app = with_journal(stack(), json!([stays[0], stays[1], update("Goes"), replacement]));
    app.trouble("Fails", Trouble::Fails(Reason::aws("DependencyViolation")));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    assert_eq!(read(&app, JOURNAL).unwrap()["segments"][0]["failedOperations"], json!(stays));
    assert!(app.state("S").is_some() && !app.existing().contains(&"Goes".to_owned()));
    app.repair();
    assert_eq!((app.tear_down(json!({})).await.result, app.existing()), (RunResult::Deleted, vec![]));
    assert_eq!(read(&app, JOURNAL), None);
}

#[tokio::test(start_paused = true)]
async fn a_stopped_run_remembers_what_the_request_retains_of_the_journal() {
    let app = with_journal(stack(), json!([created(SUBNET, "Kept"), created(SUBNET, "Goes")]));
    let kept = id_of(&app, &app.tear_down(json!({"dryRun": true})).await, "Kept");
    let stopped = app.start(&request(json!({"retainResources": [kept]})), |task| task.id == "S/Other").await;
    assert_eq!(stopped.result, RunResult::Interrupted);
    let left = &read(&app, JOURNAL).unwrap()["segments"][0]["failedOperations"];
    assert_eq!((left.as_array().unwrap().len(), &left[0]["deletionPolicy"]), (1, &json!("Retain")));
    assert_eq!((app.tear_down(json!({})).await.result, app.existing()), (RunResult::Deleted, vec!["Kept".to_owned()]));
    assert!(leftovers(&app).contains(r#""physicalId":"Kept""#));
}

#[tokio::test(start_paused = true)]
async fn what_a_later_deployment_may_own_is_listed_and_the_stack_goes() {
    let mut demoted = created(SUBNET, "It");
    demoted["physicalIdRecoveredFromError"] = json!(false);
    let app = with_journal(stack(), json!([demoted]));
    let output = app.tear_down(json!({})).await;
    assert_eq!((output.result, app.existing()), (RunResult::Deleted, vec!["It".to_owned()]));
    assert!(output.warnings[0].text.starts_with("Ebb does not delete AWS::EC2::Subnet It"), "{output:?}");
    assert!(leftovers(&app).contains(r#""physicalId":"It""#));
}

#[tokio::test(start_paused = true)]
async fn an_entry_that_cannot_be_read_keeps_the_stack_until_it_is_retained() {
    let app = stack();
    set(&app, "S", "supersededResources", json!([{"logicalId": "Old"}]));
    let output = app.tear_down(json!({})).await;
    assert_eq!(
        (output.result, &app.state("S").unwrap()["supersededResources"]),
        (RunResult::Partial, &json!([{"logicalId": "Old"}]))
    );
    assert_eq!(app.start(&output.next_inputs[0].input, |_| false).await.result, RunResult::Deleted);
}

/// Ebb cannot take a snapshot of a queue, so the refusal shows whether it would.
#[tokio::test(start_paused = true)]
async fn a_promised_snapshot_is_skipped_only_for_a_confirmed_resource() {
    let app = superseded(QUEUE, json!({"finalSnapshotIdentifier": "last"}), json!({}));
    let refused = app.tear_down(json!({"skipFinalSnapshot": true})).await;
    assert!(refused.result == RunResult::Refused && refused.warnings[0].text.contains("confirmResources"), "{refused:?}");
    let confirmed = json!({"skipFinalSnapshot": true, "confirmResources": [id_of(&app, &refused, "It")]});
    assert_eq!((app.tear_down(confirmed).await.result, app.existing()), (RunResult::Deleted, vec![]));
}

#[tokio::test(start_paused = true)]
async fn the_receiver_stays_with_a_failed_resource_and_never_keeps_the_stack_for_a_missing_right() {
    let app = stack();
    exists(&app, "Receiver");
    set(&app, "S", "signalReceiverStackId", json!("Receiver"));
    app.trouble("Other", Trouble::Fails(Code::Denied.into()));
    assert_eq!((app.tear_down(json!({})).await.result, app.existing().len()), (RunResult::Partial, 2));
    app.repair();
    app.trouble("Receiver", Trouble::Skips(Code::Denied));
    let output = app.tear_down(json!({})).await;
    assert_eq!((output.result, app.existing()), (RunResult::Deleted, vec!["Receiver".to_owned()]));
    assert!(
        output.warnings[0].text.starts_with("S/SignalReceiver@cdkd stays")
            && leftovers(&app).contains(r#""physicalId":"Receiver""#)
    );
}

#[tokio::test(start_paused = true)]
async fn a_create_that_has_made_something_keeps_the_journal_until_it_is_retained() {
    let pending = json!({"logicalId": "New", "changeType": "CREATE", "pendingCloudControlRequest": {"requestToken": "token"}});
    let app = with_journal(stack(), json!([pending]));
    exists(&app, "token");
    app.trouble("token", Trouble::Fails(Code::MissingAddress.into()));
    let output = app.tear_down(json!({})).await;
    assert_eq!(
        (output.result, &read(&app, JOURNAL).unwrap()["segments"][0]["failedOperations"]),
        (RunResult::Partial, &json!([pending]))
    );
    let retained = app.start(&output.next_inputs[0].input, |_| false).await;
    assert_eq!((retained.result, app.existing()), (RunResult::Deleted, vec!["token".to_owned()]));
}

fn nest(app: &App, stack: &str, resources: Value) {
    app.deploy(stack, resources);
    set(app, stack, "parentStack", json!(stack.rsplit_once('~').unwrap().0));
    set(app, stack, "parentRegion", json!("us-east-1"));
}

#[tokio::test(start_paused = true)]
async fn only_empty_states_of_unlisted_nested_stacks_go_with_their_parent() {
    let app = App::with(json!({"Other": row(QUEUE, json!({})), "Kept": row(STACK, json!({"deletionPolicy": "Retain"}))}));
    for empty in ["S~Empty", "S~Empty~Deep", "S~Above", "S~Kept", "S~Kept~Deep", "S~Foreign", "S~Journal"] {
        nest(&app, empty, json!({}));
    }
    nest(&app, "S~Above~Full", json!({"It": row(QUEUE, json!({}))}));
    set(&app, "S~Foreign", "parentStack", json!("Another"));
    let journal = json!({"journalVersion": 1, "segments": [{"failedOperations": [created(SUBNET, "Lost")]}]});
    app.bucket.raw_put("cdkd/S~Journal/us-east-1/rollback-journal.json", journal.to_string());
    let states = || app.keys("cdkd/S").into_iter().filter(|key| key.ends_with("/state.json")).count();

    app.trouble("Other", Trouble::Fails(Code::Denied.into()));
    assert_eq!((app.tear_down(json!({})).await.result, states()), (RunResult::Partial, 9));
    app.repair();
    let output = app.tear_down(json!({})).await;
    assert_eq!((output.result, states(), app.state("S~Empty"), app.state("S~Empty~Deep")), (RunResult::Deleted, 6, None, None));
    let offered: Vec<&Value> = output.next_inputs.iter().map(|next| &next.input["stack"]).collect();
    assert_eq!(offered, ["S~Journal", "S~Foreign", "S~Above~Full", "S~Above"]);
    assert_eq!((output.warnings.len(), app.existing()), (4, vec!["It".to_owned()]));
    for next in &output.next_inputs {
        assert!(app.start(&next.input, |_| false).await.result.succeeds(), "{next:?}");
    }
    assert_eq!((states(), app.existing()), (2, vec![]));
}

#[tokio::test(start_paused = true)]
async fn retained_json_lists_nothing_that_may_be_someone_elses() {
    let retained = || row(QUEUE, json!({"deletionPolicy": "Retain"}));
    let app = App::with(
        json!({"Own": retained(), "Shared": retained(), "Again": row(QUEUE, json!({})), "Left": row(QUEUE, json!({}))}),
    );
    app.deploy("Neighbour", json!({"Shared": retained(), "Left": row(QUEUE, json!({}))}));
    app.trouble("Again", Trouble::CreatedAgain);
    let partial = app.tear_down(json!({})).await;
    assert_eq!((partial.result, read(&app, "cdkd/S/us-east-1/retained.json")), (RunResult::Partial, None));
    assert_eq!(app.start(&partial.next_inputs[0].input, |_| false).await.result, RunResult::Deleted);
    let listed = read(&app, "cdkd/S/us-east-1/retained.json").unwrap();
    assert_eq!(listed["resources"].as_array().unwrap().iter().map(|one| &one["physicalId"]).collect::<Vec<_>>(), ["Own"]);
}

#[tokio::test(start_paused = true)]
async fn a_retained_json_that_cannot_be_read_and_the_marker_of_another_prefix_stay() {
    let app = App::with(json!({"Own": row(QUEUE, json!({"deletionPolicy": "Retain"}))}));
    let others = [
        ("cdkd/S/us-east-1/retained.json", json!({"retainedVersion": 2})),
        ("_cdkd-registry/us-east-1/S.json", json!({"prefix": "team-b"})),
    ];
    for (key, body) in &others {
        app.bucket.raw_put(key, body.to_string());
    }
    let output = app.tear_down(json!({})).await;
    assert!(
        output.result == RunResult::Deleted
            && output.warnings.iter().any(|one| one.text.contains("retained.json was not written"))
    );
    others.into_iter().for_each(|(key, body)| assert_eq!(read(&app, key), Some(body)));
}

#[tokio::test(start_paused = true)]
async fn the_reason_of_an_old_copy_names_its_own_policy() {
    for (policy, expected) in [
        ("Retain", "retained by its UpdateReplacePolicy"),
        ("Archive", "retained, because Ebb cannot read its UpdateReplacePolicy, which may be Retain"),
    ] {
        let app = superseded(QUEUE, json!({"updateReplacePolicy": policy}), json!({}));
        let record = app.record(&app.tear_down(json!({})).await);
        assert_eq!(record.resources.values().find(|row| row.physical_id == "It").unwrap().message.as_deref(), Some(expected));
    }
}
