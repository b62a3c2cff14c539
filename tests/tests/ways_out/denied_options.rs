//! With the parameter `DenyOptions`, the advice offers nothing that the app would refuse, and still ends the stack.

use ebb_model::{Code, RunResult};
use serde_json::json;

use crate::app::{App, QUEUE, TABLE, row};
use crate::aws::Trouble;

fn app(denied: &str) -> App {
    let resources =
        json!({"Photos": row("AWS::S3::Bucket", json!({})), "Orders": row(TABLE, json!({})), "Jobs": row(QUEUE, json!({}))});
    let app = App::with(resources).configured(&[("EBB_DENY_OPTIONS", denied)]);
    app.trouble("Photos", Trouble::Refuses(Code::DataGuard, |run, _| run.options.delete_data));
    app.trouble("Orders", Trouble::Protected);
    app
}

#[tokio::test(start_paused = true)]
async fn the_advice_deletes_with_the_allowed_options_and_retains_the_rest() {
    let app = app("deleteData");
    let denied = app.tear_down(json!({"deleteData": true, "removeProtection": true})).await;
    assert!(denied.result == RunResult::Refused && denied.message.starts_with("DenyOptions: "), "{denied:?}");
    let refused = app.tear_down(json!({})).await;
    assert!(refused.next_step.as_ref().unwrap().contains("no request can delete Photos"), "{refused:?}");
    assert!(refused.next_inputs.iter().all(|next| next.input.get("deleteData").is_none()), "{refused:?}");
    assert_eq!(app.existing().len(), 3);
    let deleting = refused.next_inputs.iter().find(|next| next.input["removeProtection"] == true).unwrap();
    assert_eq!(app.start(&deleting.input, |_| false).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Photos"]);
}

#[tokio::test(start_paused = true)]
async fn the_first_inputs_end_the_stack_if_everything_is_denied() {
    let app = app(&ebb_engine::guardrails::DENIABLE.join(","));
    let mut output = app.tear_down(json!({})).await;
    for expected in [RunResult::Partial, RunResult::Deleted] {
        let next = output.next_inputs[0].input.clone();
        output = app.start(&next, |_| false).await;
        assert_eq!(output.result, expected, "{output:?}");
    }
    assert_eq!(app.existing(), ["Orders", "Photos"]);
}
