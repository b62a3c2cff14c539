//! A plan says where the last teardown has failed.

use ebb_engine::RunOutput;
use ebb_model::{Code, Remedy, RunResult};
use serde_json::json;

use crate::app::{App, QUEUE, TABLE, row};
use crate::aws::Trouble;

async fn failures_in_plan(app: &App, fields: serde_json::Value) -> Vec<String> {
    let mut fields = fields;
    fields["dryRun"] = true.into();
    let RunOutput { result, warnings, .. } = app.tear_down(fields).await;
    assert_eq!(result, RunResult::DryRun);
    warnings.texts().into_iter().filter(|warning| warning.contains("failed at")).collect()
}

/// Only Cloud Control deletes a web ACL, and Ebb cannot ask what holds it.
async fn failed_at_web_acl() -> App {
    let acl = row("AWS::WAFv2::WebACL", json!({"dependencies": ["Needed"]}));
    let app = App::with(json!({"Acl": acl, "Needed": row(TABLE, json!({})), "Other": row(QUEUE, json!({}))}));
    app.trouble("Acl", Trouble::Lasts(Remedy::EndUse));
    assert_eq!(failures_in_plan(&app, json!({})).await, [""; 0]);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    app
}

#[tokio::test(start_paused = true)]
async fn every_later_plan_has_the_resource_the_cause_and_the_date() {
    let app = failed_at_web_acl().await;
    for _ in 0..5 {
        let [warning] = &failures_in_plan(&app, json!({})).await[..] else { panic!("one warning") };
        assert!(warning.ends_with(" UTC failed at Acl, and this one may fail there, too: No: no"), "{warning}");
    }
    app.repair();
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted, "it is only a warning");
}

#[tokio::test(start_paused = true)]
async fn a_refused_teardown_does_not_hide_the_failure() {
    let app = failed_at_web_acl().await;
    app.trouble("Needed", Trouble::Protected);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Refused);
    app.repair();
    assert_eq!(failures_in_plan(&app, json!({})).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_plan_does_not_warn_of_a_resource_that_is_retained_replaced_or_of_another_life() {
    let app = failed_at_web_acl().await;
    assert_eq!(failures_in_plan(&app, json!({"retainResources": ["Acl"]})).await, [""; 0]);
    app.deploy("S", json!({"Acl": row("AWS::WAFv2::WebACL", json!({"physicalId": "another"}))}));
    assert_eq!(failures_in_plan(&app, json!({})).await, [""; 0]);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    app.deploy("S", json!({"Acl": row("AWS::WAFv2::WebACL", json!({}))}));
    assert_eq!(failures_in_plan(&app, json!({})).await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_failed_handler_counts_and_many_failures_are_summed_up() {
    let token = json!({"properties": {"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:handler"}});
    let ids = ["A", "B", "C", "D", "E"];
    let app = App::with(ids.iter().map(|id| ((*id).to_owned(), row("Custom::Seed", token.clone()))).collect());
    for id in ids {
        app.trouble(id, Trouble::Skips(Code::HandlerFailed));
    }
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    let warnings = failures_in_plan(&app, json!({})).await;
    assert!(warnings[0].contains("failed at A, and this one may fail there, too: HandlerFailed"), "{warnings:?}");
    assert_eq!(warnings[3..], ["an earlier teardown also failed at 2 more resources"]);
}

#[tokio::test(start_paused = true)]
async fn a_plan_offers_a_person_to_retain_what_has_failed() {
    let app = failed_at_web_acl().await;
    let plan = app.tear_down(json!({"dryRun": true})).await;
    assert!(plan.next_inputs.iter().all(|next| next.input.get("retainResources").is_none()));
    let [choice] = &plan.choices[..] else { panic!("{plan:?}") };
    assert_eq!(json!(choice.set), json!({"retainResources": ["Acl"]}));
    assert_eq!(app.tear_down(json!(choice.set)).await.result, RunResult::Deleted);
}
