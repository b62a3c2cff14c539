//! What 0.10.0 has stored about previews, a half-deleted stack and an announced sweep binds today's sweeps.

use std::time::Duration;

use ebb_api::schedule::Starts;
use ebb_engine::migrate;
use ebb_engine::previews::records::{Record, Records};
use ebb_engine::sweep::Sweep;
use ebb_model::pull_request::PullState;
use ebb_model::request::MadeWithin;
use ebb_model::time::days;
use ebb_model::{Bucket, Instant, Put, When};
use ebb_runtime::scheduler::StoredSchedule;
use serde_json::{Value, from_value, json};

use super::night::{bucket, clean, night, put, stack, with};
use super::objections::{TOPIC, installed, schedule};
use super::{authorize, check, read, request, select, stacks};
use crate::testing::{Fixture, T, edit};

macro_rules! recorded {
    ($path:literal) => {
        include_str!(concat!("../../../../../tests/released/bf7169e/", $path))
    };
}

const RECORDS: &str = "ebb/previews/cdkd/1296269.json";
const FAILURES: &str = "ebb/index/cdkd/failures.json";
const HALF: &str = "cdkd/OldHalf/us-east-1/state.json";
/// The first night after the recording, in days after `T`. The grace of pull request 2 ends a few minutes later.
const FIRST_NIGHT: u64 = 400;
/// When the stacks of the announced sweep were deployed.
const LONG_AGO: Instant = Instant::from_millis(1_600_000_000_000);

/// Pull request 1 is open, 2 is within its grace, and 3 is merged with the label. 4 has no record.
fn previews() -> Fixture {
    let fixture = bucket(&[1, 2, 3, 4].map(|number| stack(&format!("OldShop-pr-{number}"), 10, &[])));
    fixture.put(RECORDS, recorded!("bucket/ebb/previews/cdkd/1296269.json"));
    fixture
}

fn by_age() -> Value {
    request(json!({"names": ["OldShop-pr-*"], "olderThan": "3d"}))
}

#[tokio::test(start_paused = true)]
async fn a_stored_record_spares_its_preview_until_the_grace_ends_or_the_silence_is_as_long_as_the_age() {
    let fixture = previews();
    let nights: [&[&str]; 4] = [&["OldShop-pr-4"], &["OldShop-pr-2"], &[], &["OldShop-pr-1", "OldShop-pr-3"]];
    for (day, started) in (FIRST_NIGHT..).zip(nights) {
        assert_eq!(night(&fixture, day, by_age(), clean).await.started(), started, "{day}");
    }
}

#[test]
fn a_stored_record_refuses_the_sweep_of_closed_previews_until_a_later_report() {
    let selection = recorded!("bucket/ebb/sweeps/cdkd/20270109T060013445Z-3ce8513c.0/selection.json");
    let mut closed = migrate::selection(selection.as_bytes()).unwrap().by_pushes.unwrap().closed.unwrap();
    let stored = Records::parse(RECORDS, recorded!("bucket/ebb/previews/cdkd/1296269.json").as_bytes()).unwrap();
    for (number, why) in [(1, "is open again"), (2, "its grace"), (3, "has the label")] {
        let name = format!("OldShop-pr-{number}");
        closed.previews[0].number = number;
        closed.previews[0].stacks[0].stack.clone_from(&name);
        let record = stored.find(&closed.scope, number).unwrap().clone();
        let now = record.seen_at + Duration::from_millis(1);
        let mut all = [stored.clone()];
        let refusal = closed.check_answer(&name, "us-east-1", &all, now).unwrap_err();
        assert!(refusal.message.contains(why), "{}", refusal.message);

        let state: PullState = from_value(json!({"is": "merged", "at": now})).unwrap();
        all[0].note(Record { state, is_labelled: false, seen_at: now, grace_until: None, ..record });
        closed.check_answer(&name, "us-east-1", &all, now).unwrap();
    }
}

#[test]
fn a_stored_list_proves_its_table_only_for_the_dates_of_its_pull_request() {
    let selection = recorded!("bucket/ebb/sweeps/cdkd/20270109T060013445Z-3ce8513c.0/selection.json");
    let dates = migrate::selection(selection.as_bytes()).unwrap().by_pushes.unwrap().closed.unwrap().previews[0].made_within;
    let is_proven = |list: &str, dates| {
        migrate::leftovers(list.as_bytes()).unwrap().entries[0]
            .made_within(dates)
            .is_some_and(|made| made.agrees_with(None, dates))
    };
    let list = recorded!("bucket/ebb/leftovers/cdkd/OldShop-pr-4/us-east-1.json");
    assert!(is_proven(list, dates));
    assert!(!is_proven(list, MadeWithin { from: dates.until, until: dates.until + days(1) }));
    assert!(!is_proven(list, MadeWithin { from: Instant::EPOCH, until: dates.from }));
    // This table was made within the dates, too, but no event has shown that.
    assert!(!is_proven(recorded!("bucket/ebb/leftovers/cdkd/OldIndexed1/us-east-1.json"), dates));
}

/// Returns a bucket with the trimmed `state` and its recorded metadata, at the first night.
async fn half_deleted(state: String) -> Fixture {
    let fixture = Fixture::new();
    fixture.wait(days(FIRST_NIGHT)).await;
    let metadata: Value = serde_json::from_str(recorded!("metadata.json")).unwrap();
    let object = Put { metadata: from_value(metadata[HALF].clone()).unwrap(), ..Put::json(state) };
    fixture.bucket.memory.put(HALF, object, When::Absent).await.unwrap();
    fixture
}

#[tokio::test(start_paused = true)]
async fn the_stored_metadata_gives_the_half_deleted_stack_its_age_and_its_tags() {
    // The table that is left has the tags itself, and needs them because it has data. A parameter without tags needs none.
    let untagged = edit(recorded!("bucket/cdkd/OldHalf/us-east-1/state.json"), |state| {
        state["resources"]["Stuck"]["resourceType"] = "AWS::SSM::Parameter".into();
        state["resources"]["Stuck"]["properties"]["Tags"] = json!([]);
    });
    for (env, started) in [("preview", &["OldHalf"][..]), ("prod", &[])] {
        let fixture = half_deleted(untagged.clone()).await;
        let input = with(request(json!({"tags": {"env": env}, "olderThan": "30d"})), "deleteData", true.into());
        assert_eq!(night(&fixture, FIRST_NIGHT, input, clean).await.started(), started);
    }
}

#[tokio::test(start_paused = true)]
async fn the_stored_failure_puts_the_older_stack_last_until_a_teardown_succeeds() {
    let one = with(request(json!({"names": ["Old*"], "limit": 1})), "deleteData", true.into());
    for (has_failed, order) in [(true, ["OldYounger", "OldHalf"]), (false, ["OldHalf", "OldYounger"])] {
        let fixture = half_deleted(recorded!("bucket/cdkd/OldHalf/us-east-1/state.json").to_owned()).await;
        put(&fixture, &[stack("OldYounger", 10, &[])]);
        if has_failed {
            fixture.put(FAILURES, recorded!("bucket/ebb/index/cdkd/failures.json"));
        }
        for (day, started) in (FIRST_NIGHT..).zip(order) {
            assert_eq!(night(&fixture, day, one.clone(), clean).await.started(), [started]);
        }
        assert!(!fixture.object(FAILURES).unwrap_or_default().contains("OldHalf"));
    }
}

#[tokio::test(start_paused = true)]
async fn the_stored_selection_starts_its_preview_unless_the_schedule_or_one_stack_has_changed() {
    let (api, web) = ("OldNight-pr-7-Api", "OldNight-pr-7-Web");
    let schedules: Value = serde_json::from_str(recorded!("schedules.json")).unwrap();
    let input = schedules["old-night"]["Target"]["Input"].as_str().unwrap();
    let stored = recorded!("bucket/ebb/sweeps/cdkd/20270109T060035946Z-951320c1.0/selection.json");
    for (input_now, api_deployed_at, expected) in
        [(input.to_owned(), LONG_AGO, &[api, web][..]), (input.replace("90min", "9d"), LONG_AGO, &[]), (input.to_owned(), T, &[])]
    {
        let mut now = StoredSchedule { name: "old-night".into(), ..schedule(Starts::Sweep, &Value::Null) };
        now.definition.input = input_now;
        let (fixture, _) = installed(TOPIC, vec![now]);
        let deployed = |name, at: Instant| with(stack(name, 0, &[]), "lastModified", at.as_millis().into());
        put(&fixture, &[deployed(api, api_deployed_at), deployed(web, LONG_AGO)]);

        let today = read(&fixture, serde_json::from_str(input).unwrap()).await.sweep.unwrap();
        let selected = [select(&fixture, &today, 0).await];
        let today = authorize(&fixture, &today, &selected).await.sweep;
        let selection = migrate::selection(stored.as_bytes()).unwrap();
        let sweep = Sweep { execution: selection.execution, origin: selection.origin, ..today };
        fixture.put(&sweep.selection_key(0), stored);

        let mut started = Vec::new();
        for group in 0..2 {
            let wave = json!({"action": "wave", "sweep": sweep, "location": 0, "group": group, "step": 0, "results": []});
            let answer = from_value(check(&fixture, wave).await).unwrap();
            started.extend(stacks(&answer).into_iter().map(str::to_owned));
        }
        assert_eq!(started, expected);
    }
}
