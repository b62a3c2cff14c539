//! An objection to a sweep counts until the delete: a change of its schedule, and a notice that no one gets.

use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use ebb_api::schedule::{Definition, Starts};
use ebb_engine::sweep::Sweep;
use ebb_engine::sweep::payload::SweepNext;
use ebb_model::{Result, RunResult};
use ebb_runtime::scheduler::{Found, Scheduler, StoredSchedule};
use ebb_runtime::topics::Topics;
use serde_json::{Value, json};

use super::night::{put, stack};
use super::{authorize, check, read, request, select, stacks, wave};
use crate::check::CheckNext;
use crate::deps::PlannerDeps;
use crate::testing::Fixture;

pub(super) const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:results";
const STAMP: &str = "arn:aws:scheduler:us-east-1:123456789012:schedule/ebb/previews 2026-08-15T09:30:00Z";

/// Scheduler and SNS.
pub(super) struct Outside {
    schedules: Mutex<Result<Vec<StoredSchedule>>>,
    is_subscribed: Mutex<Result<bool>>,
}

#[async_trait]
impl Scheduler for Outside {
    async fn find(&self) -> Result<Found> {
        Ok(Found { schedules: self.schedules.lock().unwrap().clone()?, is_incomplete: false })
    }
}

#[async_trait]
impl Topics for Outside {
    async fn has_confirmed_subscription(&self, _: &str) -> Result<bool> {
        self.is_subscribed.lock().unwrap().clone()
    }
}

pub(super) fn installed(topic: &'static str, schedules: Vec<StoredSchedule>) -> (Fixture, Arc<Outside>) {
    let mut fixture = Fixture::with(&[("EBB_RESULT_TOPIC_ARN", topic), ("EBB_MAX_STACKS", "500")]);
    put(&fixture, &[stack("Old", 4, &[])]);
    let outside = Arc::new(Outside { schedules: Mutex::new(Ok(schedules)), is_subscribed: Mutex::new(Ok(true)) });
    let deps = PlannerDeps::new(fixture.deps.services.clone(), fixture.deps.guardrails.clone());
    fixture.deps = deps.asking(outside.clone(), outside.clone());
    (fixture, outside)
}

fn with_notice() -> Value {
    json!({"noticeHours": 24, "request": request(json!({"olderThan": "3d"}))})
}

pub(super) fn schedule(starts: Starts, input: &Value) -> StoredSchedule {
    let (expression, input) = ("rate(1 day)".to_owned(), input.to_string());
    let definition = Definition { expression, starts: Some(starts), input, ..Definition::default() };
    StoredSchedule { name: "previews".into(), group: "ebb".into(), definition, enabled: true, ..StoredSchedule::default() }
}

async fn announced(fixture: &Fixture, input: Value) -> (Sweep, Value) {
    let sweep = read(fixture, input).await.sweep.unwrap();
    let selected = [select(fixture, &sweep, 0).await];
    let authorized = authorize(fixture, &sweep, &selected).await;
    assert_eq!(authorized.next, SweepNext::Announce);
    (authorized.sweep, json!(selected))
}

#[tokio::test(start_paused = true)]
async fn a_schedule_that_is_disabled_removed_or_changed_during_its_notice_deletes_nothing() {
    let nightly = schedule(Starts::Sweep, &with_notice());
    let later = Definition { expression: "rate(2 days)".into(), ..nightly.definition.clone() };
    let older = json!({"noticeHours": 24, "request": request(json!({"olderThan": "9d"}))});
    for (objection, now) in [
        (Some("disabled"), Some(StoredSchedule { enabled: false, ..nightly.clone() })),
        (Some("removed"), None),
        (Some("changed"), Some(schedule(Starts::Sweep, &older))),
        (None, Some(StoredSchedule { definition: later, ..nightly.clone() })),
    ] {
        for comment in [STAMP, "a schedule without a stamp"] {
            let (fixture, outside) = installed(TOPIC, vec![nightly.clone()]);
            let mut input = with_notice();
            input["Comment"] = comment.into();
            let (sweep, selected) = announced(&fixture, input).await;
            *outside.schedules.lock().unwrap() = Ok(Vec::from_iter(now.clone()));
            assert_eq!(wave(&fixture, &sweep, 0, &[]).await.items.is_empty(), objection.is_some(), "{objection:?}");
            let Some(objection) = objection else { continue };
            let output = &check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await["output"];
            assert_eq!([&output["exitCode"], &output["counts"]["spared"]], [0, 1], "{output}");
            assert!(output["stacks"][0]["message"].as_str().unwrap().contains(objection), "{output}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_schedule_that_deletes_itself_after_its_only_start_is_no_objection() {
    for (expression, started) in [("at(2026-08-15T09:30:00)", &["Old"][..]), ("rate(1 day)", &[])] {
        let mut once = StoredSchedule { deletes_itself: true, ..schedule(Starts::Sweep, &with_notice()) };
        once.definition.expression = expression.to_owned();
        let (fixture, outside) = installed(TOPIC, vec![once]);
        let (sweep, _) = announced(&fixture, with_notice()).await;
        *outside.schedules.lock().unwrap() = Ok(Vec::new());
        assert_eq!(stacks(&wave(&fixture, &sweep, 0, &[]).await), started);
    }
}

#[tokio::test(start_paused = true)]
async fn without_an_answer_of_scheduler_a_scheduled_sweep_starts_nothing_and_another_one_continues() {
    for (schedules, started) in [(vec![schedule(Starts::Sweep, &with_notice())], &[][..]), (Vec::new(), &["Old"])] {
        let (fixture, outside) = installed(TOPIC, schedules);
        let (sweep, _) = announced(&fixture, with_notice()).await;
        *outside.schedules.lock().unwrap() = Err(RunResult::Error.because("GetSchedule: InternalServerException"));
        assert_eq!(stacks(&wave(&fixture, &sweep, 0, &[]).await), started);
    }
}

#[tokio::test(start_paused = true)]
async fn a_notice_needs_a_topic_with_a_confirmed_subscription() {
    let (fixture, _) = installed("", Vec::new());
    assert!(read(&fixture, with_notice()).await.fail.cause.unwrap().contains("NoticeUnheard"));
    assert_eq!(read(&fixture, with_notice()["request"].clone()).await.next, SweepNext::Select);

    for is_subscribed in [Ok(false), Err(RunResult::AccessDenied.because("AuthorizationError"))] {
        let (fixture, outside) = installed(TOPIC, Vec::new());
        *outside.is_subscribed.lock().unwrap() = is_subscribed;
        let sweep = read(&fixture, with_notice()).await.sweep.unwrap();
        let refused = authorize(&fixture, &sweep, &[select(&fixture, &sweep, 0).await]).await;
        assert!(refused.next == SweepNext::Refuse && refused.fail.cause.unwrap().contains("NoticeUnheard"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_sweep_deletes_only_the_stacks_that_its_announcement_names() {
    let (fixture, _) = installed(TOPIC, Vec::new());
    put(&fixture, &Vec::from_iter((1..500).map(|n| stack(&format!("{}-{n}", "Long".repeat(30)), 4, &[]))));
    let sweep = read(&fixture, with_notice()).await.sweep.unwrap();
    let authorized = authorize(&fixture, &sweep, &[select(&fixture, &sweep, 0).await]).await;
    let detail = &authorized.notice.unwrap().notification["detail"];
    let named = detail["stacks"].as_array().unwrap().len();
    assert!((100..500).contains(&named) && detail["count"] == named && authorized.groups.len() == named, "{named}");
    assert!(fixture.object(&sweep.selection_key(0)).unwrap().contains("the announcement has no room for its name"));
}

#[tokio::test(start_paused = true)]
async fn a_schedule_confirms_no_resource_but_a_person_who_copies_its_input_can() {
    let plain = json!({"stack": "Old", "region": "us-east-1", "confirm": "Old", "Comment": STAMP});
    let mut confirming = plain.clone();
    confirming["confirmResources"] = json!(["Own"]);
    for (schedule_input, is_refused) in [(&confirming, true), (&plain, false)] {
        let (fixture, _) = installed(TOPIC, vec![schedule(Starts::Teardown, schedule_input)]);
        let answer = fixture.check(confirming.clone()).await;
        assert_eq!(answer.next == CheckNext::Refuse, is_refused, "{answer:?}");
    }
}
