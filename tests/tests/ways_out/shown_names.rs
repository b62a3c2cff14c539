//! A request takes the names that a plan or a list shows.

use ebb_model::{Code, Refusal, RunResult};
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, request, row, state_key};
use crate::aws::Trouble;

fn at(resource_type: &str, path: &str) -> Value {
    row(resource_type, json!({"constructPath": path}))
}

fn shop() -> App {
    let app = App::with(json!({
        "Orders1A2B3C4D": at(TABLE, "S/Orders/Resource"),
        "ApiJobs4F2A": at(QUEUE, "S/Api/Slow jobs/Resource"),
        "Child": at(STACK, "S/Db.NestedStack/Db.NestedStackResource"),
    }));
    app.deploy("S~Child", json!({"Carts9E8D": at(TABLE, "S/Db/Carts/Resource")}));
    app
}

#[tokio::test(start_paused = true)]
async fn a_retained_name_is_not_deleted() {
    for (name, stays) in [
        ("Orders", "Orders1A2B3C4D"),
        ("S/Orders/Resource", "Orders1A2B3C4D"),
        ("Api/Slow jobs", "ApiJobs4F2A"),
        ("Api/Slow jobs (ApiJobs4F2A)", "ApiJobs4F2A"),
        ("S/Api/Slow jobs", "ApiJobs4F2A"),
        ("Db/Carts", "Carts9E8D"),
        ("Child/Carts9E8D", "Carts9E8D"),
        ("Db.NestedStack/Db.NestedStackResource", "Carts9E8D"),
    ] {
        let app = shop();
        assert_eq!(app.tear_down(json!({"retainResources": [name]})).await.result, RunResult::Deleted, "{name}");
        assert_eq!(app.existing(), [stays]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_doubtful_name_deletes_nothing() {
    let app = shop();
    for (fields, expected) in [
        (json!({"retainResources": ["Ordres"]}), "did you mean Orders?"),
        (json!({"retainResources": ["Api"]}), "which is not a resource of the stack"),
        (json!({"retainResources": ["Other/Orders1A2B3C4D"]}), "which is not a resource of the stack"),
        (json!({"retainResources": ["Orders, Db/Carts"]}), "which is not a resource of the stack"),
        (json!({"retainResources": ["Orders"], "confirmResources": ["Orders1A2B3C4D"]}), "both name Orders1A2B3C4D"),
    ] {
        let output = app.tear_down(fields).await;
        assert!(output.result == RunResult::InvalidRequest && output.message.contains(expected), "{}", output.message);
    }
    assert_eq!(app.existing().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn an_exact_id_wins_and_an_ambiguous_name_lists_the_candidates() {
    let app = App::with(json!({
        "Data": at(QUEUE, "S/Renamed/Resource"), "Data1A": at(TABLE, "S/Data/Resource"),
        "Jobs1A": at(QUEUE, "S/Jobs/Resource"), "Jobs2B": at(TABLE, "S/Jobs"),
    }));
    let expected = "`retainResources` names Jobs, but 2 resources have that name. Write the ID of each that you mean: \
                    Jobs1A (SQS::Queue), Jobs2B (DynamoDB::Table)";
    assert_eq!(app.tear_down(json!({"retainResources": ["Jobs"]})).await.message, expected);
    assert_eq!(app.tear_down(json!({"retainResources": ["Data", "Jobs2B"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Data", "Jobs2B"]);
}

#[tokio::test(start_paused = true)]
async fn the_same_names_work_in_a_plan_in_its_teardown_and_after_a_partial_run() {
    let app = shop();
    app.trouble("Orders1A2B3C4D", Trouble::CreatedAgain);
    app.trouble("ApiJobs4F2A", Trouble::Fails(Code::Denied.into()));
    let with = |field: &str, value: Value| json!({"confirmResources": ["Orders"], "retainResources": ["Db/Carts"], field: value});
    let plan = app.tear_down(with("dryRun", json!(true))).await.run_id;
    assert_eq!(app.tear_down(with("plan", json!(plan))).await.result, RunResult::Partial);
    app.repair();
    assert_eq!(app.tear_down(with("dryRun", json!(false))).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Carts9E8D"]);
}

#[tokio::test(start_paused = true)]
async fn a_leftover_has_its_path_its_logical_id_and_its_name_in_aws() {
    let table = |name: &str| json!({"Orders1A": row(TABLE, json!({"constructPath": "S/Orders/Resource", "physicalId": name}))});
    let confirming = |name: &str| json!({"onlyLeftovers": true, "deleteData": true, "confirmResources": [name]});
    for name in ["Orders", "Orders1A"] {
        let app = App::with(table("first"));
        app.tear_down(json!({"retainResources": ["Orders"]})).await;
        app.deploy("S", table("second"));
        app.tear_down(json!({"retainResources": ["Orders"]})).await;
        let retaining = app.tear_down(json!({"onlyLeftovers": true, "dryRun": true, "retainResources": [name]})).await;
        assert_eq!(retaining.refusal, None, "{}", retaining.message);
        let message = app.tear_down(confirming(name)).await.message;
        assert!(message.contains("(DynamoDB::Table first)") && message.contains("(DynamoDB::Table second)"), "{message}");
        let output = app.tear_down(confirming("first")).await;
        assert_eq!(app.existing(), ["second"], "{}", output.message);
        app.tear_down(confirming(name)).await;
        assert_eq!(app.existing(), [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_unknown_name_is_refused_also_with_a_plan_and_a_broken_nested_stack() {
    let app = shop();
    app.bucket.raw_put(&state_key("S~Child"), "no state");
    let plan = app.tear_down(json!({"dryRun": true})).await.run_id;
    for name in ["Other/Orders", "Child/Orders", "Db/Carts", "Orders, Child", "/Orders"] {
        for fields in [json!({"retainResources": [name]}), json!({"retainResources": [name], "plan": plan})] {
            assert_eq!(app.tear_down(fields).await.result, RunResult::InvalidRequest, "{name}");
        }
    }
    assert_eq!(app.existing().len(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_stopped_run_releases_its_lock_and_remembers_the_name() {
    let app = shop();
    let stopped = app.start(&request(json!({"retainResources": ["Orders"]})), |task| !task.is_preflight()).await;
    assert_eq!((stopped.result, app.keys("cdkd/S/us-east-1/lock.json")), (RunResult::Interrupted, vec![]));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Orders1A2B3C4D"]);
}

fn tables(ids: &[&str]) -> App {
    App::with(Value::Object(ids.iter().map(|id| ((*id).to_owned(), row(TABLE, json!({})))).collect()))
}

#[tokio::test(start_paused = true)]
async fn an_id_needs_its_hash_only_if_another_resource_has_the_same_name() {
    let app = tables(&["OrdersA9B65338", "JobsDF1CC2D4", "Jobs79114B6B"]);
    let plan = app.tear_down(json!({"dryRun": true})).await;
    assert_eq!(json!(plan.short_names), json!({"OrdersA9B65338": "Orders"}));
    for field in ["retainResources", "confirmResources"] {
        assert_eq!(app.tear_down(json!({field: ["Jobs"]})).await.refusal, Some(Refusal::AmbiguousName));
    }
    assert_eq!(app.tear_down(json!({"retainResources": ["Orders", "JobsDF1CC2D4"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["JobsDF1CC2D4", "OrdersA9B65338"]);
}

#[tokio::test(start_paused = true)]
async fn a_path_wins_over_an_id_without_its_hash() {
    let app = App::with(json!({"Moved": at(TABLE, "S/Jobs/Resource"), "JobsDF1CC2D4": row(QUEUE, json!({}))}));
    assert_eq!(app.tear_down(json!({"retainResources": ["Jobs"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Moved"]);
}

#[tokio::test(start_paused = true)]
async fn the_name_of_a_deleted_resource_costs_no_other_one() {
    let app = tables(&["Jobs", "JobsDF1CC2D4"]);
    app.trouble("JobsDF1CC2D4", Trouble::Fails(Code::Denied.into()));
    for _ in 0..2 {
        let output = app.tear_down(json!({"confirmResources": ["Jobs"]})).await;
        assert_eq!(app.record(&output).run.confirm_resources, ["Jobs"]);
    }
    app.repair();
    assert_eq!(app.tear_down(json!({"retainResources": ["Jobs"]})).await.refusal, Some(Refusal::AmbiguousName));
    assert_eq!(app.tear_down(json!({"retainResources": ["JobsDF1CC2D4"]})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["JobsDF1CC2D4"]);
}

#[tokio::test(start_paused = true)]
async fn a_name_that_a_flag_has_split_at_its_comma_is_one_unless_each_part_is_a_name() {
    for (other, stays) in [("Carts", vec!["Both"]), ("Users", vec!["Orders", "Users"])] {
        let plain = row(TABLE, json!({}));
        let app = App::with(json!({"Both": at(TABLE, "S/Orders,Users/Resource"), "Orders": plain, other: plain}));
        assert_eq!(app.tear_down(json!({"retainResources": ["Orders", "Users"]})).await.result, RunResult::Deleted);
        assert_eq!(app.existing(), stays);
    }
}
