//! `deleteRetained`, and what it never deletes.

use ebb_engine::RunOutput;
use ebb_model::{Code, RunResult};
use serde_json::{Value, json};

use crate::app::{App, KEY, QUEUE, STACK, TABLE, row};
use crate::aws::Trouble;

fn retained(resource_type: &str) -> Value {
    row(resource_type, json!({"deletionPolicy": "Retain"}))
}

fn allowed(resources: Value) -> App {
    App::with(resources).configured(&[("EBB_ALLOW_DELETE_RETAINED", "Preview-*, S")])
}

async fn delete_retained(app: &App) -> RunOutput {
    app.tear_down(json!({"deleteRetained": true, "deleteData": true})).await
}

#[tokio::test(start_paused = true)]
async fn it_deletes_retained_resources_and_nested_stacks() {
    let app = allowed(json!({"Orders": retained(TABLE), "Child": retained(STACK)}));
    app.deploy("S~Child", json!({"Carts": retained(TABLE), "Mails": row(QUEUE, json!({}))}));
    assert_eq!(delete_retained(&app).await.result, RunResult::Deleted);
    assert_eq!((app.existing(), app.state("S~Child")), (vec![], None));
}

#[tokio::test(start_paused = true)]
async fn it_needs_the_parameter() {
    for vars in [vec![], vec![("EBB_ALLOW_DELETE_RETAINED", "")], vec![("EBB_ALLOW_DELETE_RETAINED", "Preview-*,s")]] {
        let app = App::with(json!({"Orders": retained(TABLE), "Jobs": row(QUEUE, json!({}))})).configured(&vars);
        let output = delete_retained(&app).await;
        assert!(
            output.result == RunResult::Refused && output.message.starts_with("AllowDeleteRetained: S is not"),
            "{output:#?}"
        );
        assert_eq!(app.existing(), ["Jobs", "Orders"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_retained_resource_passes_every_check_of_a_deleted_one() {
    let app = allowed(json!({"Orders": retained(TABLE), "Shared": retained(TABLE)}));
    app.deploy("Neighbour", json!({"Shared": retained(TABLE)}));
    for trouble in [Trouble::Protected, Trouble::CreatedAgain] {
        app.trouble("Orders", trouble);
        let output = delete_retained(&app).await;
        assert_eq!((output.result, app.existing().len()), (RunResult::Refused, 2));
        assert!(output.next_inputs.iter().all(|next| next.input.get("deleteRetained").is_none()));
        assert!(output.next_step.unwrap().contains("a teardown without deleteRetained leaves"));
    }
    app.repair();
    assert_eq!((delete_retained(&app).await.result, app.existing()), (RunResult::Deleted, vec!["Shared".to_owned()]));
}

#[tokio::test(start_paused = true)]
async fn the_guardrails_apply_to_a_retained_nested_stack() {
    let app = allowed(json!({"Child": retained(STACK)}));
    app.deploy("S~Child", json!({"Carts": row(TABLE, json!({"properties": {"Tags": {"ebb:protect": "true"}}}))}));
    assert!(delete_retained(&app).await.message.starts_with("ProtectTag"));
    assert_eq!(app.existing(), ["Carts"]);
}

/// The next deployment adopts the resources, under other logical IDs, and its state does not know of the request.
#[tokio::test(start_paused = true)]
async fn it_never_deletes_what_a_request_has_retained() {
    let app = allowed(json!({"Orders": row(TABLE, json!({})), "Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"Carts": row(TABLE, json!({}))}));
    assert_eq!(app.tear_down(json!({"retainResources": ["Orders", "Child"]})).await.result, RunResult::Deleted);
    app.keys("ebb/runs/").iter().for_each(|key| {
        app.bucket.raw_delete(key);
    });
    let adopted = row("AWS::DynamoDB::GlobalTable", json!({"deletionPolicy": "Retain", "physicalId": "Orders"}));
    let deploy = |app: &App| app.deploy("S", json!({"Adopted": adopted, "Child": retained(STACK), "Fresh": retained(TABLE)}));
    deploy(&app);
    let output = delete_retained(&app).await;
    assert_eq!((output.result, app.existing()), (RunResult::Deleted, vec!["Carts".to_owned(), "Orders".to_owned()]));
    let why = "retained for an earlier saving in S: retainResources named it. With confirmResources, deleteRetained and deleteData, a teardown deletes it";
    assert_eq!(app.record(&output).resources["S/Adopted"].message.as_deref(), Some(why));

    // Without that option, the way out is to delete the mark.
    let app = app.configured(&[("EBB_ALLOW_DELETE_RETAINED", "*"), ("EBB_DENY_OPTIONS", "confirmResources")]);
    deploy(&app);
    let message = app.record(&delete_retained(&app).await).resources["S/Adopted"].message.clone().unwrap();
    let mark = app.keys("ebb/retained/").into_iter().find(|key| message.contains(key)).expect(&message);

    for body in [r#"{"markVersion": 2}"#, "not JSON"] {
        app.bucket.raw_put(&mark, body);
        deploy(&app);
        delete_retained(&app).await;
        assert_eq!(app.existing(), ["Carts", "Orders"], "{body}");
    }
    app.bucket.raw_delete(&mark);
    deploy(&app);
    delete_retained(&app).await;
    assert_eq!(app.existing(), ["Carts"], "the message names the object that keeps it");
}

#[tokio::test(start_paused = true)]
async fn it_never_deletes_a_key_that_data_needs() {
    let key = |policy: &str| row("AWS::KMS::Key", json!({"physicalId": KEY, "deletionPolicy": policy}));
    // Only the dependency shows the key, so `ebb/needed-keys/` does not have it for this database.
    let database = row("AWS::RDS::DBCluster", json!({"properties": {"KmsKeyId": "***"}, "dependencies": ["Key"]}));
    let app = allowed(json!({"Key": key("Delete"), "Database": database, "Jobs": row(QUEUE, json!({}))}));
    app.trouble("Jobs", Trouble::Fails(Code::Denied.into()));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    app.repair();
    assert_eq!((delete_retained(&app).await.result, app.existing()), (RunResult::Deleted, vec![KEY.to_owned()]));

    for is_needed in [true, false] {
        let app = allowed(json!({"Key": key("Retain")}));
        if is_needed {
            app.bucket.raw_put(&format!("ebb/needed-keys/{KEY}.txt"), "encrypts the final snapshot of Other/Database");
        }
        assert_eq!((delete_retained(&app).await.result, app.existing().len()), (RunResult::Deleted, usize::from(is_needed)));
    }
}

#[tokio::test(start_paused = true)]
async fn it_never_deletes_an_account_or_a_setting_with_its_role() {
    let properties = json!({"CloudWatchRoleArn": "arn:aws:iam::123456789012:role/Role"});
    let setting = json!({"deletionPolicy": "Retain", "properties": properties, "dependencies": ["Role"]});
    let app = allowed(json!({
        "Setting": row("AWS::ApiGateway::Account", setting), "Role": retained("AWS::IAM::Role"),
        "Member": row("AWS::Organizations::Account", json!({})), "Unused": retained("AWS::IAM::Role"),
    }));
    assert_eq!(delete_retained(&app).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Member", "Role", "Setting"]);
}
