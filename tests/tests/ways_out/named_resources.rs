//! `retainResources` and `confirmResources`.

use ebb_engine::{Status, Task};
use ebb_model::{Code, RunResult};
use serde_json::json;

use crate::app::{App, KEY, QUEUE, STACK, TABLE, request, row};
use crate::aws::Trouble;

fn shop() -> App {
    let app = App::with(
        json!({"Orders1A2B3C4D": row(TABLE, json!({})), "Jobs": row(QUEUE, json!({})), "Child": row(STACK, json!({}))}),
    );
    app.deploy("S~Child", json!({"Carts": row(TABLE, json!({})), "Mails": row(QUEUE, json!({}))}));
    app
}

#[tokio::test(start_paused = true)]
async fn a_retained_resource_gets_no_call_and_is_not_reported_as_deleted() {
    let app = shop();
    let output = app.tear_down(json!({"retainResources": ["Orders1A2B3C4D", "S~Child/Carts"]})).await;
    assert_eq!((output.result, output.counts.unwrap().retained), (RunResult::Deleted, 2));
    assert_eq!(app.existing(), ["Carts", "Orders1A2B3C4D"]);
    assert_eq!(Vec::from_iter(app.aws.called.lock().unwrap().clone()), ["Jobs", "Mails"]);
    let table = &app.record(&output).resources["S~Child/Carts"];
    assert!(table.status == Status::Retained && table.has_reason(Code::RetainedByRequest));
    assert_eq!((app.state("S"), app.state("S~Child")), (None, None));
}

#[tokio::test(start_paused = true)]
async fn an_unknown_id_names_the_nearest_and_changes_nothing() {
    let app = shop();
    let before = app.bucket.snapshot();
    for (field, id, hint) in [
        ("retainResources", "Order", "did you mean Orders?"),
        ("confirmResources", "Carts", "did you mean S~Child/Carts?"),
        ("confirmResources", "S~Child/Cart", "did you mean S~Child/Carts?"),
        ("confirmResources", "S~Chlid/Carts", "did you mean S~Child/Carts?"),
        ("retainResources", "Warehouse", "it has Orders, Jobs, Child, S~Child/Carts, S~Child/Mails"),
    ] {
        let output = app.tear_down(json!({field: [id]})).await;
        assert_eq!(output.result, RunResult::InvalidRequest);
        assert_eq!(output.message, format!("`{field}` names {id}, which is not a resource of the stack; {hint}"));
    }
    for (key, body) in app.bucket.snapshot().iter().filter(|(key, _)| !key.starts_with("ebb/index/")) {
        assert_eq!(before.get(key), Some(body), "{key}");
    }
    assert_eq!(app.existing().len(), 4);
}

#[tokio::test(start_paused = true)]
async fn a_name_in_aws_saves_the_data_although_the_teardown_is_refused() {
    let app = shop();
    // `Carts` is the physical ID of the table in the nested stack.
    let refused = app.tear_down(json!({"retainResources": ["Carts"]})).await;
    assert_eq!(refused.result, RunResult::InvalidRequest);
    assert!(refused.message.ends_with("did you mean S~Child/Carts?"), "{}", refused.message);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Carts"]);
}

#[tokio::test(start_paused = true)]
async fn the_same_input_can_be_started_again() {
    let app = shop();
    app.trouble("Orders1A2B3C4D", Trouble::CreatedAgain);
    app.trouble("Jobs", Trouble::Fails(Code::Denied.into()));
    let fields = json!({"confirmResources": ["Orders1A2B3C4D"], "retainResources": ["S~Child/Carts"]});
    let partial = app.tear_down(fields.clone()).await;
    assert_eq!((partial.result, app.state("S~Child")), (RunResult::Partial, None));
    assert_eq!(partial.next_inputs.last().unwrap().input["retainResources"], json!(["S~Child/Carts"]));
    assert!(partial.next_inputs.iter().all(|next| next.input.get("confirmResources").is_none()));
    assert_eq!(app.tear_down(fields.clone()).await.result, RunResult::Partial);
    // The record of the run that settled them is old and deleted.
    app.keys("ebb/runs/").iter().filter(|key| key.contains(partial.run_id.as_deref().unwrap())).for_each(|key| {
        app.bucket.raw_delete(key);
    });
    app.repair();
    assert_eq!(app.tear_down(fields).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Carts"]);
}

/// The table has another logical ID now. If the old one were ignored, the table would be deleted.
#[tokio::test(start_paused = true)]
async fn an_id_of_an_earlier_deployment_is_not_ignored() {
    let app = App::with(json!({"Orders": row(TABLE, json!({}))}));
    assert_eq!(app.tear_down(json!({"retainResources": ["Orders"]})).await.result, RunResult::Deleted);
    app.deploy("S", json!({"Orders2": row(TABLE, json!({}))}));
    assert_eq!(app.tear_down(json!({"retainResources": ["Orders"]})).await.result, RunResult::InvalidRequest);
    assert_eq!(app.existing(), ["Orders", "Orders2"]);
}

#[tokio::test(start_paused = true)]
async fn a_resource_stays_retained_after_a_stop_before_the_first_delete() {
    let app = shop();
    let input = request(json!({"retainResources": ["Orders1A2B3C4D", "S~Child/Carts"]}));
    let stopped = app.start(&input, |task: &Task| !task.is_preflight()).await;
    assert_eq!((stopped.result, app.existing().len()), (RunResult::Interrupted, 4));
    assert_eq!(app.state("S").unwrap()["resources"]["Orders1A2B3C4D"]["deletionPolicy"], "Retain", "cdkd retains it, too");
    assert_eq!(app.keys("ebb/retained/").len(), 2);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Carts", "Orders1A2B3C4D"]);
}

#[tokio::test(start_paused = true)]
async fn a_resource_stays_retained_after_a_run_that_deleted_nothing() {
    let app = App::with(
        json!({"Orders": row(TABLE, json!({})), "Odd": row("Custom::Seed", json!({"properties": {"ServiceToken": "***"}}))}),
    );
    assert_eq!(app.tear_down(json!({"retainResources": ["Orders"]})).await.result, RunResult::Partial);
    assert_eq!(app.tear_down(json!({"retainResources": ["Odd"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Odd", "Orders"]);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_and_a_refused_run_record_nothing() {
    let app = shop();
    app.trouble("Carts", Trouble::Protected);
    let before = app.state("S");
    for (dry_run, result) in [(true, RunResult::DryRun), (false, RunResult::Refused)] {
        let output = app.tear_down(json!({"retainResources": ["Jobs"], "dryRun": dry_run})).await;
        assert_eq!((output.result, app.state("S"), app.keys("ebb/retained/")), (result, before.clone(), vec![]));
        assert!(output.next_inputs.iter().all(|next| next.input["retainResources"][0] == "Jobs"), "{output:#?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_retained_nested_stack_keeps_its_resources_and_its_state() {
    let app = shop();
    let child = app.state("S~Child");
    app.trouble("Jobs", Trouble::Fails(Code::Denied.into()));
    assert_eq!(app.tear_down(json!({"retainResources": ["Child", "S~Child/Carts"]})).await.result, RunResult::Partial);
    app.repair();
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!((app.existing(), app.state("S~Child")), (vec!["Carts".to_owned(), "Mails".to_owned()], child));
}

#[tokio::test(start_paused = true)]
async fn retained_data_keeps_its_key_for_good() {
    let table = row(TABLE, json!({"properties": {"SSESpecification": {"KMSMasterKeyId": KEY}}, "dependencies": ["Key"]}));
    let app = App::with(json!({"Orders": table, "Key": row("AWS::KMS::Key", json!({"physicalId": KEY}))}));
    let output = app.tear_down(json!({"retainResources": ["Orders"]})).await;
    assert_eq!((output.result, app.existing()), (RunResult::Deleted, vec![KEY.to_owned(), "Orders".to_owned()]));
}

#[tokio::test(start_paused = true)]
async fn no_list_overrides_a_guardrail() {
    let protected = row(TABLE, json!({"properties": {"Tags": [{"Key": "ebb:protect", "Value": "true"}]}}));
    let lists = [
        json!({"retainResources": ["Child"]}),
        json!({"retainResources": ["S~Child/It"]}),
        json!({"confirmResources": ["S~Child/It"]}),
    ];
    for (it, vars, parameter) in
        [(protected, vec![], "ProtectTag"), (row(TABLE, json!({})), vec![("EBB_DENY_TYPES", TABLE)], "DenyTypes")]
    {
        let app = App::with(json!({"Jobs": row(QUEUE, json!({})), "Child": row(STACK, json!({}))})).configured(&vars);
        app.deploy("S~Child", json!({"It": it}));
        for fields in &lists {
            let output = app.tear_down(fields.clone()).await;
            assert!(output.result == RunResult::Refused && output.message.starts_with(parameter), "{fields}: {output:#?}");
        }
        assert_eq!(app.existing(), ["It", "Jobs"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_confirmed_resource_passes_every_other_check() {
    let retained = row(QUEUE, json!({"deletionPolicy": "Retain"}));
    let app = App::with(
        json!({"Shared": row(QUEUE, json!({})), "Orders": row(TABLE, json!({})), "Kept": retained, "Other": row(TABLE, json!({}))}),
    );
    app.deploy("Neighbour", json!({"Shared": row(QUEUE, json!({}))}));
    let confirmed = json!(["Shared", "Orders", "Kept"]);
    for (id, trouble) in [("Orders", Trouble::Protected), ("Other", Trouble::CreatedAgain)] {
        app.trouble(id, trouble);
        assert_eq!(app.tear_down(json!({"confirmResources": confirmed})).await.result, RunResult::Refused, "{id}");
        app.repair();
    }
    assert_eq!(app.tear_down(json!({"confirmResources": confirmed})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Kept", "Shared"]);
}
