//! A teardown that does not end tells cdkd's next deployment which recorded resources may be gone.

use ebb_model::{Code, RunResult};
use serde_json::{Value, json};

use crate::app::{App, QUEUE, STACK, TABLE, request, row, state_key};
use crate::aws::Trouble;

fn shop() -> App {
    App::with(json!({"Jobs": row(QUEUE, json!({})), "Orders": row(TABLE, json!({"dependencies": ["Jobs"]}))}))
}

fn unsettled(app: &App, stack: &str) -> Value {
    app.state(stack).unwrap()["destroyUnsettled"]["inFlight"].take()
}

#[tokio::test(start_paused = true)]
async fn a_stopped_run_names_the_deletes_that_it_has_begun() {
    let app = shop();
    app.start(&request(json!({})), |task| !task.is_preflight() && task.id == "S/Orders").await;
    assert_eq!(unsettled(&app, "S"), json!(["Orders"]));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
}

#[tokio::test(start_paused = true)]
async fn a_delete_without_an_answer_is_unsettled_until_one_fails_for_certain() {
    let app = shop();
    for (trouble, expected) in [
        (Trouble::Fails(Code::Denied.into()), Value::Null),
        (Trouble::Fails(Code::HandlerDidNotComplete.into()), Value::Null),
        (Trouble::Hangs, json!(["Orders"])),
        (Trouble::Fails(Code::Denied.into()), Value::Null),
    ] {
        app.trouble("Orders", trouble);
        assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
        assert_eq!(unsettled(&app, "S"), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_is_unsettled_with_its_resource() {
    let app = App::with(json!({"Child": row(STACK, json!({}))}));
    app.deploy("S~Child", json!({"Orders": row(TABLE, json!({}))}));
    app.trouble("Orders", Trouble::Hangs);
    app.tear_down(json!({})).await;
    assert_eq!([unsettled(&app, "S"), unsettled(&app, "S~Child")], [json!(["Child"]), json!(["Orders"])]);
}

#[tokio::test(start_paused = true)]
async fn what_a_killed_cdkd_has_left_unsettled_stays_so() {
    for (marker, expected) in [
        (json!({"since": 1}), json!({"since": 1})),
        (json!({"since": 1, "inFlight": ["Jobs"]}), json!({"since": 1, "inFlight": ["Jobs"]})),
    ] {
        let app = App::with(json!({
            "Jobs": row(QUEUE, json!({})), "Orders": row(TABLE, json!({"dependencies": ["Jobs"]})), "Mails": row(QUEUE, json!({})),
        }));
        let mut state = app.state("S").unwrap();
        state["destroyUnsettled"] = marker;
        app.bucket.raw_put(&state_key("S"), state.to_string());
        app.trouble("Orders", Trouble::Fails(Code::Denied.into()));
        assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
        assert_eq!(app.state("S").unwrap()["destroyUnsettled"], expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_plan_and_a_refused_run_write_nothing() {
    let app = shop();
    let before = app.state("S");
    app.trouble("Orders", Trouble::Protected);
    for is_plan in [true, false] {
        app.tear_down(json!({"dryRun": is_plan})).await;
        assert_eq!(app.state("S"), before);
    }
}
