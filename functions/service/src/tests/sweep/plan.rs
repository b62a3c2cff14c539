//! A sweep that names a dry run in `plan` deletes only what that said it would delete.

use ebb_model::cdkd::deployment::Deployment;
use ebb_model::time::days;
use ebb_model::{Bucket, Put, When};
use serde_json::{Value, json};

use super::night::{Night, bucket, clean, importing, night, put, stack, with};
use super::{key, request};
use crate::testing::{Fixture, T};

async fn dry_run(fixture: &Fixture, select: &Value, ends: impl Fn(&Value) -> Value) -> Night {
    night(fixture, 0, json!({"name": "old", "dryRun": true, "select": select}), ends).await
}

fn bound(select: &Value, plan: &Night) -> Value {
    with(request(select.clone()), "plan", plan.output["plan"].clone())
}

#[tokio::test(start_paused = true)]
async fn no_other_stack_takes_the_place_of_one_that_was_deployed_again() {
    let namesake = with(with(stack("Other", 9, &[]), "stackName", "A".into()), "region", "eu-west-1".into());
    let (fixture, select) = (bucket(&[stack("A", 9, &[]), stack("B", 8, &[])]), json!({"names": ["*"], "limit": 2}));
    let plan = dry_run(&fixture, &select, clean).await;
    assert_eq!(plan.entry("B")["deployedAt"], (T - days(8)).as_millis());
    put(&fixture, &[stack("B", 0, &[]), stack("New", 99, &[]), namesake]);
    let night = night(&fixture, 1, bound(&select, &plan), clean).await;
    assert_eq!((night.result(), night.started()), ("Deleted", vec!["A"]));
    assert_eq!((&night.teardowns[0]["region"], &night.teardowns[0]["plan"]), (&json!("us-east-1"), &json!("plan-of-A")));
    assert_eq!((&night.entry("B")["code"], &night.entry("New")["code"]), (&json!("NotInPlan"), &json!("NotInPlan")));
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_the_plan_did_not_count_stays_and_fails_the_sweep() {
    let guarded =
        json!({"result": "DryRun", "runId": "r", "message": "Files has data", "plan": {"guarded": [{"id": "Web/Files"}]}});
    let locked = json!({"result": "DryRun", "runId": "r", "plan": {}, "warningKinds": {"Locked": "the stack is locked"}});
    for (web_output, outlook) in [(guarded, "Refused"), (locked, "Waits"), (json!({"result": "AccessDenied"}), "Refused")] {
        let fixture = bucket(&[importing(stack("Web", 9, &[]), "Net"), stack("Net", 9, &[]), stack("Free", 9, &[])]);
        let select = json!({"names": ["*"]});
        let plan =
            dry_run(&fixture, &select, |input| if input["stack"] == "Web" { web_output.clone() } else { clean(input) }).await;
        assert_eq!(["Web", "Net", "Free"].map(|stack| plan.entry(stack)["plan"]["outlook"].clone()), [outlook, "Waits", "Goes"]);
        let night = night(&fixture, 1, bound(&select, &plan), clean).await;
        assert_eq!((night.result(), night.started()), ("Partial", vec!["Free"]));
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_needs_attention_fails_a_bound_sweep_as_it_does_any_other() {
    let (fixture, select) =
        (bucket(&[stack("A", 9, &[]), with(stack("Odd", 9, &[]), "version", 99.into())]), json!({"names": ["*"]}));
    let plan = dry_run(&fixture, &select, clean).await;
    let night = night(&fixture, 1, bound(&select, &plan), clean).await;
    assert_eq!(
        (night.result(), night.started(), &night.entry("Odd")["problem"]),
        ("Partial", vec!["A"], &json!("UnreadableState"))
    );
}

#[tokio::test(start_paused = true)]
async fn a_producer_is_bound_to_a_dry_run_that_counts_its_importer_as_gone() {
    let (fixture, select) = (bucket(&[importing(stack("Web", 9, &[]), "Net"), stack("Net", 9, &[])]), json!({"names": ["*"]}));
    let plan = dry_run(&fixture, &select, clean).await;
    assert_eq!(plan.entry("Net")["message"], "it was checked as if the stacks that import from it were deleted");
    assert_eq!(night(&fixture, 1, bound(&select, &plan), clean).await.teardowns[1]["plan"], "plan-of-Net");
}

#[tokio::test(start_paused = true)]
async fn a_planned_stack_waits_for_a_new_one_that_needs_it() {
    let (fixture, select) = (bucket(&[stack("Data", 9, &[])]), json!({"names": ["*"]}));
    let plan = dry_run(&fixture, &select, clean).await;
    put(&fixture, &[stack("Api", 0, &["Data"])]);
    let night = night(&fixture, 1, bound(&select, &plan), clean).await;
    assert_eq!((night.result(), &night.entry("Data")["code"]), ("NothingToDo", &json!("ActiveImports")));
}

#[tokio::test(start_paused = true)]
async fn the_same_input_deletes_what_a_bound_sweep_has_left() {
    let (fixture, select) = (bucket(&[stack("A", 9, &["Elsewhere"])]), json!({"olderThan": "3d"}));
    let plan = dry_run(&fixture, &select, clean).await;
    let metadata = Deployment { at: T - days(9), ..Deployment::default() }.metadata();
    fixture.bucket.put(&key("A"), Put { metadata, ..Put::json(stack("A", 0, &[]).to_string()) }, When::Always).await.unwrap();
    assert_eq!(night(&fixture, 1, bound(&select, &plan), clean).await.started(), ["A"]);
}

#[tokio::test(start_paused = true)]
async fn a_plan_that_is_missing_no_dry_run_or_of_other_options_deletes_nothing() {
    let (fixture, select) = (bucket(&[stack("A", 9, &[])]), json!({"names": ["*"]}));
    let plan = dry_run(&fixture, &select, clean).await;
    let real = night(&fixture, 1, request(json!({"names": ["Z"]})), clean).await.output["sweepId"].clone();
    let input = || bound(&select, &plan);
    let wrong = [
        with(input(), "plan", "20200101T000000000Z-1a2b3c4d".into()),
        with(input(), "plan", real),
        with(input(), "deleteData", true.into()),
    ];
    for (day, input) in (2..).zip(wrong) {
        let night = night(&fixture, day, input, clean).await;
        assert_eq!((night.result(), night.teardowns.len()), ("Refused", 0));
        assert!(night.output["message"].as_str().unwrap().ends_with("Make a new dry run"), "{}", night.output);
    }
    assert_eq!(night(&fixture, 9, with(input(), "lockWait", 60.into()), clean).await.started(), ["A"]);
}

#[tokio::test(start_paused = true)]
async fn above_five_hundred_stacks_the_plan_binds_their_states() {
    let fixture = bucket(&Vec::from_iter((0..501).map(|n| stack(&format!("S{n:03}"), 9, &[]))));
    let select = json!({"names": ["*"]});
    let plan = dry_run(&fixture, &select, clean).await;
    put(&fixture, &[stack("S000", 10, &[])]);
    let night = night(&fixture, 1, with(bound(&select, &plan), "totalLimit", 1.into()), clean).await;
    assert_eq!((night.started(), night.teardowns[0].get("plan")), (vec!["S001"], None));
}
