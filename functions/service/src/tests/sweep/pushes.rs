//! The age of a stack counts from its last push. The events are those that the real cdkd has written for the reference preview.

use std::time::Duration;

use ebb_engine::keeps::Kept;
use ebb_engine::sweep::Sweep;
use ebb_model::text::iso;
use ebb_model::time::days;
use ebb_model::{BucketErrorKind, ExecutionArn, Instant, Refusal, Run, StackKey, run_id};
use ebb_store::Event;
use ebb_testing::reference::{self, API, DATA, WEB};
use serde_json::{Value, json};

use super::night::{Night, bucket, clean, importing, night, put, stack, with};
use super::{authorize, read, request, select, stacks, wave};
use crate::testing::{Fixture, Segment, T, run};

const NONE: [&str; 0] = [];
const PUSHES: [&str; 5] = ["unchanged", "api-changed", "failed-in-data", "failed-in-api", "killed-in-data"];

fn by_age() -> Value {
    request(json!({"names": ["Preview-*"], "olderThan": "3d"}))
}

fn by_lifetime() -> Value {
    request(json!({"lifetimeTag": "ttl"}))
}

/// The reference preview, deployed a little more than so many days ago.
fn preview(days: u64) -> Fixture {
    let fixture = Fixture::new();
    reference::deploy(&fixture.bucket.memory, T - ebb_model::time::days(days) - Duration::from_hours(1));
    fixture
}

fn key(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-east-1")
}

/// Gives one stack the first run of a recorded push. Returns the key of its events.
fn push_only(fixture: &Fixture, stack: &str, name: &str, at: Instant) -> String {
    let (key, body) = reference::events_of_push(&key(stack), name, at);
    fixture.bucket.memory.raw_version(&key, Some(&body), at);
    key
}

async fn tonight(fixture: &Fixture, input: Value) -> Night {
    night(fixture, 0, input, clean).await
}

#[tokio::test(start_paused = true)]
async fn every_kind_of_push_spares_the_whole_preview_for_one_period() {
    for (input, code) in [(by_age(), "TooYoung"), (by_lifetime(), "NotDue")] {
        assert_eq!(tonight(&preview(3), input.clone()).await.started(), [WEB, API, DATA]);
        for push in PUSHES {
            let fixture = preview(3);
            reference::push(&fixture.bucket.memory, push, T - days(1) - Duration::from_hours(1));
            let early = night(&fixture, 1, input.clone(), clean).await;
            assert_eq!(early.result(), "NothingToDo", "{push}");
            assert_eq!([DATA, API, WEB].map(|stack| early.entry(stack)["code"].clone()), [code; 3], "{push}");

            let due = night(&fixture, 2, input.clone(), clean).await;
            assert_eq!(due.started(), [WEB, API, DATA], "{push}");
            let minutes_ago = |field: &str| (T.as_millis() - due.entry(WEB)[field].as_u64().unwrap()).div_ceil(60_000);
            assert_eq!([minutes_ago("lastPushAt"), minutes_ago("deployedAt")], [25 * 60, 73 * 60], "{push}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn failed_pushes_of_a_needed_stack_count_until_twice_the_period() {
    for input in [by_age(), by_lifetime()] {
        let fixture = preview(5);
        reference::push(&fixture.bucket.memory, "failed-in-data", T - Duration::from_hours(1));
        let spared = tonight(&fixture, input.clone()).await;
        let reason = "it needs Preview-42-Data, whose deployment of Sat, 6 Dec 2025 at 04:46 UTC has failed or has not ended, so it is due on \
                      Sun, 7 Dec 2025 at 04:46 UTC";
        assert_eq!(spared.entry(WEB)["reason"], reason);
        assert_eq!(night(&fixture, 1, input, clean).await.entry(WEB)["code"], "PreviewInUse", "it is due, and waits for Data");
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_latest_push_of_a_needed_stack_counts() {
    let fixture = preview(4);
    push_only(&fixture, DATA, "failed-in-data", T - Duration::from_hours(2));
    push_only(&fixture, DATA, "unchanged", T - Duration::from_hours(1));
    assert_eq!(tonight(&fixture, by_age()).await.entry(WEB)["code"], "PreviewInUse", "it is due, and waits for Data");
}

#[tokio::test(start_paused = true)]
async fn a_needed_stack_counts_only_if_it_has_the_names_and_tags_of_the_sweep() {
    for (conditions, is_spared) in [
        (json!({"names": ["Preview-*"], "olderThan": "3d"}), false),
        (json!({"exclude": ["platform"], "olderThan": "3d"}), false),
        (json!({"tags": {"owner": "checkout"}, "olderThan": "3d"}), false),
        (json!({"lifetimeTag": "ttl"}), false),
        (json!({"olderThan": "3d"}), true),
        (json!({"stacks": ["Platform", WEB], "olderThan": "3d"}), true),
    ] {
        let fixture = preview(4);
        fixture.put(&key("Platform").kept(), &json!(Kept::new(T + days(9), "Ana", "shared", T)).to_string());
        push_only(&fixture, "Platform", "failed-in-data", T - Duration::from_hours(1));
        assert_eq!(tonight(&fixture, request(conditions.clone())).await.started().is_empty(), is_spared, "{conditions}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_need_without_an_import_counts_also_in_another_region() {
    let abroad = with(stack("Preview-Edge", 4, &["Preview-Api"]), "region", json!("eu-west-1"));
    let fixture = bucket(&[stack("Preview-Data", 4, &[]), stack("Preview-Api", 4, &["Preview-Data"]), abroad]);
    put(&fixture, &[with(stack("Preview-Other", 4, &[]), "region", json!("eu-west-1"))]);
    push_only(&fixture, "Preview-Data", "killed-in-data", T - Duration::from_hours(1));
    let conditions = json!({"names": ["Preview-*"], "olderThan": "3d", "regions": ["eu-west-1"]});
    assert_eq!(tonight(&fixture, request(conditions)).await.started(), ["Preview-Other"]);
}

#[tokio::test(start_paused = true)]
async fn a_shared_stack_that_names_a_failing_preview_does_not_pass_that_push_on() {
    let previews = ["Preview-1", "Preview-2"].map(|name| importing(stack(name, 4, &[]), "Platform"));
    let fixture = bucket(&previews);
    put(&fixture, &[stack("Platform", 4, &["Preview-1"])]);
    push_only(&fixture, "Preview-1", "failed-in-data", T - Duration::from_hours(1));
    assert_eq!(tonight(&fixture, by_age()).await.started(), ["Preview-2"]);
}

#[tokio::test(start_paused = true)]
async fn teardowns_damaged_events_and_times_in_the_future_neither_count_nor_hide_a_push() {
    for (pushed_at, started) in [(T - days(4), &[WEB, API, DATA][..]), (T - days(2), &[])] {
        let fixture = preview(9);
        // All four files have today's date, as after a copy of the bucket.
        for at in [pushed_at, T + days(400)] {
            let (file, body) = reference::events_of_push(&key(WEB), "unchanged", at);
            fixture.put(&file, &body);
        }
        fixture.put(
            &key(WEB).events(&run_id("teardown", T - days(1))),
            &json!(Event::run_started(T - days(1), &key(WEB))).to_string(),
        );
        fixture.put(&key(WEB).events(&run_id("damaged", T - Duration::from_hours(1))), "{\"timestamp\":");
        assert_eq!(tonight(&fixture, by_age()).await.started(), started, "{}", iso(pushed_at));
    }
}

#[tokio::test(start_paused = true)]
async fn events_that_cannot_be_read_postpone_the_stacks_that_they_may_spare() {
    for kind in [BucketErrorKind::Denied, BucketErrorKind::Unavailable] {
        let fixture = preview(4);
        put(&fixture, &[stack("Preview-7", 4, &[])]);
        let file = push_only(&fixture, API, "unchanged", T - Duration::from_hours(1));
        fixture.fail(format!("GET {file}"), 99, kind);
        let doubtful = tonight(&fixture, by_age()).await;
        assert_eq!((doubtful.result(), doubtful.started()), ("Partial", vec!["Preview-7"]));
        for stack in [API, WEB] {
            assert_eq!(doubtful.entry(stack)["problem"], "UnreadableDate");
            assert!(doubtful.entry(stack)["reason"].as_str().unwrap().contains(&file), "{}", doubtful.entry(stack));
        }
        // One passing error is no problem.
        fixture.fail(format!("GET {file}"), 1, BucketErrorKind::Unavailable);
        let read = night(&fixture, 1, by_age(), clean).await;
        assert_eq!((read.result(), &read.entry(API)["code"]), ("NothingToDo", &json!("TooYoung")));
    }
}

#[tokio::test(start_paused = true)]
async fn a_sweep_without_a_period_reads_no_events_and_ignores_pushes() {
    for conditions in [json!({"stacks": [DATA, API, WEB]}), json!({"stacks": [DATA, API, WEB], "deployedBefore": T - days(1)})] {
        let fixture = preview(4);
        reference::push(&fixture.bucket.memory, "unchanged", T - Duration::from_hours(1));
        let swept = tonight(&fixture, request(conditions)).await;
        assert_eq!((swept.started(), &swept.entry(WEB)["lastPushAt"]), (vec![WEB, API, DATA], &Value::Null));
        assert!(!fixture.calls().iter().any(|call| call.ends_with(".jsonl")));
    }
}

#[tokio::test(start_paused = true)]
async fn a_warm_planner_reads_the_latest_run_of_each_stack_once() {
    let fixture = preview(9);
    for days in [3, 2, 1] {
        reference::push(&fixture.bucket.memory, "unchanged", T - ebb_model::time::days(days));
    }
    for (day, reads) in [(0, 3), (1, 0)] {
        night(&fixture, day, by_age(), clean).await;
        assert_eq!(fixture.calls().iter().filter(|call| call.contains("/deployments/")).count(), reads);
    }
}

#[tokio::test(start_paused = true)]
async fn a_bound_sweep_leaves_what_was_pushed_after_its_plan_even_if_that_is_old_again() {
    for (is_pushed, days, code) in [(true, 1, json!("TooYoung")), (true, 5, json!("NotInPlan")), (false, 5, Value::Null)] {
        let fixture = preview(4);
        let plan = tonight(&fixture, with(by_age(), "dryRun", json!(true))).await.output["plan"].clone();
        if is_pushed {
            reference::push(&fixture.bucket.memory, "unchanged", T + Duration::from_hours(1));
        }
        let bound = night(&fixture, days, with(by_age(), "plan", plan), clean).await;
        assert_eq!((bound.started().is_empty(), &bound.entry(WEB)["code"]), (is_pushed, &code));
    }
}

async fn chosen(fixture: &Fixture, input: Value) -> Sweep {
    let sweep = read(fixture, input).await.sweep.unwrap();
    let selected = [select(fixture, &sweep, 0).await];
    assert_eq!(selected[0].chosen, 3);
    authorize(fixture, &sweep, &selected).await.sweep
}

#[tokio::test(start_paused = true)]
async fn a_push_during_the_notice_starts_no_teardown() {
    for input in [by_age(), by_lifetime()] {
        for push in PUSHES {
            let fixture = preview(4);
            let sweep = chosen(&fixture, input.clone()).await;
            reference::push(&fixture.bucket.memory, push, T + Duration::from_hours(1));
            assert_eq!(stacks(&wave(&fixture, &sweep, 0, &[]).await), NONE, "{push}");
            assert!(fixture.object(&sweep.group_key(0, 0)).unwrap().contains("DeployedAgain"), "{push}");
        }
    }
}

/// Why the first plan refuses the teardown of `Web`, if the push comes after the sweep has started it.
async fn under_lock(input: Value, push: &str, name_of: fn(&str) -> String) -> Option<Refusal> {
    let fixture = preview(4);
    let sweep = chosen(&fixture, input).await;
    let name = name_of(&wave(&fixture, &sweep, 0, &[]).await.items[0].name);
    let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}");
    let owner = ExecutionArn::parse(&execution).unwrap().owner();
    let run = Run { run_id: run_id(&execution, T), owner, execution, ..run(WEB, "us-east-1", json!({})) };
    reference::push(&fixture.bucket.memory, push, T + Duration::from_secs(1));
    fixture.put_lock(&run.key(), &run, None);
    let answer = Segment::new(&fixture, run.clone()).plan().await;
    let refusal = fixture.record(&run).run_error.and_then(|run_error| run_error.refusal);
    assert_eq!(answer.tasks.is_empty(), refusal.is_some());
    assert_eq!(fixture.object(&run.key().lock()).is_none(), refusal.is_some());
    refusal
}

#[tokio::test(start_paused = true)]
async fn the_first_teardown_of_a_sweep_by_age_asks_again_under_its_lock() {
    for push in PUSHES {
        assert_eq!(under_lock(by_age(), push, str::to_owned).await, Some(Refusal::DeployedAgain), "{push}");
    }
    assert_eq!(under_lock(by_lifetime(), "killed-in-data", str::to_owned).await, Some(Refusal::DeployedAgain));
    assert_eq!(under_lock(by_age(), "platform", str::to_owned).await, None);
    assert_eq!(under_lock(request(json!({"names": ["Preview-*"]})), "unchanged", str::to_owned).await, None);
    assert_eq!(under_lock(by_age(), "unchanged", |_| "by-name".to_owned()).await, None);
    assert_eq!(under_lock(by_age(), "unchanged", |name| name.replace(".0-", ".0.2-")).await, None);
}
