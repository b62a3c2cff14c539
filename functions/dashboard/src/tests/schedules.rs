//! The forecast of the list, and the check of a new schedule. It is 13:31, and `nightly` starts at 22:00.

use std::time::Duration;

use ebb_api::schedule::{Definition, Starts};
use ebb_engine::Guardrails;
use ebb_engine::keeps::Kept;
use ebb_model::RunResult;
use ebb_service::schedule::{check, list, preview};
use serde_json::{Value, json};

use crate::StoredSchedule;
use crate::testing::{Fixture, T, nightly};

const TONIGHT: &str = "Teardown starts today at 22:00 UTC";

fn sweep(select: Value) -> Value {
    json!({"name": "old", "confirm": "old", "select": select})
}

fn with_stacks(names: &[&str]) -> Fixture {
    let fixture = Fixture::new();
    names.iter().for_each(|name| fixture.stack(name, &json!([])));
    fixture
}

fn set(fixture: &mut Fixture, variable: &str, value: &str) {
    let var = |name: &str| [("EBB_APP", "ebb"), (variable, value)].iter().find(|var| var.0 == name).map(|var| var.1.to_owned());
    fixture.deps.guardrails = Guardrails::from_vars(var).unwrap();
}

async fn page(fixture: &Fixture) -> String {
    fixture.call(json!({"action": "stacks"}), json!({})).await
}

async fn row(fixture: &Fixture, stack: &str) -> String {
    page(fixture).await.split("<tr>").find(|row| row.contains(&format!(">{stack}</button>"))).unwrap().to_owned()
}

#[tokio::test(start_paused = true)]
async fn ages_are_judged_at_the_latest_moment_of_the_next_start() {
    // It is 72 hours old now, and 80 and a half at 22:00.
    let fixture = with_stacks(&["Shop"]);
    for (age, window_minutes, is_deleted) in [("80h", 0, true), ("81h", 0, false), ("81h", 60, true)] {
        let mut schedule = nightly(&sweep(json!({"olderThan": age})));
        schedule.definition.window_minutes = window_minutes;
        fixture.schedule([schedule]);
        assert_eq!(row(&fixture, "Shop").await.contains(TONIGHT), is_deleted, "{age} {window_minutes}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_earliest_of_all_schedules_counts() {
    let fixture = with_stacks(&["Both", "Late", "None"]);
    let mut early = StoredSchedule { name: "early".into(), ..nightly(&json!({"stack": "Both", "confirm": "Both"})) };
    early.definition.expression = "cron(0 15 * * ? *)".into();
    let late = json!({"noticeHours": 1, "request": sweep(json!({"stacks": ["Both", "Late"]}))});
    fixture.schedule([nightly(&late), early]);
    assert!(row(&fixture, "Both").await.contains("today at 15:00 UTC</b><div class=\"small soft\">By the schedule early."));
    let late = row(&fixture, "Late").await;
    assert!(late.contains("Teardown starts today at 23:00") && late.contains("announces it today at 22:00"), "{late}");
    assert!(row(&fixture, "None").await.contains("No schedule deletes it"));
}

#[tokio::test(start_paused = true)]
async fn a_schedule_that_deletes_nothing_says_why() {
    let all = sweep(json!({"names": ["*"]}));
    let dry = json!({"name": "old", "dryRun": true, "select": {"names": ["*"]}});
    let mut wrong_machine = nightly(&all);
    wrong_machine.definition.starts = Some(Starts::Teardown);
    for (schedule, variable, value, why) in [
        (StoredSchedule { enabled: false, ..nightly(&all) }, "", "", "it is disabled"),
        (StoredSchedule { last: Some(T), ..nightly(&all) }, "", "", "its last start is over"),
        (nightly(&dry), "", "", "it starts a dry run"),
        (nightly(&json!({})), "", "", "its input is not valid"),
        (wrong_machine, "", "", "its input is not valid"),
        (nightly(&all), "EBB_MAX_STACKS", "1", "MaxStacks"),
        (nightly(&all), "EBB_DENY_TYPES", "AWS::SQS::*", "DenyTypes"),
    ] {
        let mut fixture = with_stacks(&["Shop", "Web"]);
        fixture.schedule([nightly(&all)]);
        assert!(page(&fixture).await.contains(TONIGHT));
        set(&mut fixture, variable, value);
        fixture.schedule([schedule]);
        let page = page(&fixture).await;
        assert!(page.contains(why) && !page.contains(TONIGHT), "{why}: {page}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_stacks_of_a_sweep_that_chooses_too_many_need_attention() {
    let mut fixture = with_stacks(&["Shop", "Shed", "Web"]);
    fixture.schedule([nightly(&sweep(json!({"names": ["S*"]})))]);
    assert_eq!(ebb_service::schedule::list(None, &fixture.deps).await.unwrap().schedules[0].problem, None);
    set(&mut fixture, "EBB_MAX_STACKS", "1");
    let (shop, web) = (row(&fixture, "Shop").await, row(&fixture, "Web").await);
    assert!(shop.contains("Cannot be swept") && shop.contains("See the note above"), "{shop}");
    let all = page(&fixture).await;
    assert!(all.matches("at most 1 are allowed").count() == 1 && all.contains("set --total-limit"), "{all}");
    assert!(web.contains("No schedule deletes it"), "{web}");
    let listed = ebb_service::schedule::list(None, &fixture.deps).await.unwrap();
    assert!(listed.schedules[0].problem.as_ref().is_some_and(|problem| problem.contains("MaxStacks")), "{listed:?}");
    for (name, is_checked) in [(listed.schedules[0].name.as_str(), true), ("other", false)] {
        let listed = ebb_service::schedule::list(Some(&[name.to_owned()]), &fixture.deps).await.unwrap();
        assert_eq!(listed.schedules[0].problem.is_some(), is_checked);
    }
}

#[tokio::test(start_paused = true)]
async fn each_of_many_schedules_keeps_its_place_and_its_own_problem() {
    let mut fixture = with_stacks(&["Shop", "Shed", "Web"]);
    set(&mut fixture, "EBB_MAX_STACKS", "1");
    let schedule = |n: usize| {
        let select = json!({"names": [if n.is_multiple_of(3) { "S*" } else { "Web" }]});
        StoredSchedule { name: format!("s{n}"), enabled: n > 0, ..nightly(&sweep(select)) }
    };
    fixture.schedule([0, 1, 2, 3, 4, 5, 6, 7].map(schedule));
    let listed = list(None, &fixture.deps).await.unwrap().schedules;
    assert_eq!(Vec::from_iter(listed.iter().map(|one| one.name.as_str())), ["s0", "s1", "s2", "s3", "s4", "s5", "s6", "s7"]);
    assert_eq!(Vec::from_iter(listed.iter().filter(|one| one.problem.is_some()).map(|one| one.name.as_str())), ["s3", "s6"]);
}

#[tokio::test(start_paused = true)]
async fn a_date_that_cannot_be_read_needs_attention_also_while_the_sweep_chooses_too_many() {
    let mut fixture = Fixture::new();
    for (name, due) in [("Shop", "2020-01-01"), ("Shed", "2020-01-01"), ("Web", "never")] {
        fixture.stack(name, &json!([{"Key": "teardown-after", "Value": due}]));
    }
    fixture.schedule([nightly(&sweep(json!({"dueTag": "teardown-after"})))]);
    set(&mut fixture, "EBB_MAX_STACKS", "1");
    let (shop, web) = (row(&fixture, "Shop").await, row(&fixture, "Web").await);
    assert!(shop.contains("See the note above"), "{shop}");
    assert!(web.contains("Cannot be swept") && !web.contains("See the note above"), "{web}");
}

#[tokio::test(start_paused = true)]
async fn no_stack_is_said_to_stay_if_the_schedules_cannot_be_read() {
    let fixture = with_stacks(&["Shop"]);
    *fixture.scheduler.0.lock().unwrap() = Err(RunResult::Error.because("ListSchedules: AccessDeniedException"));
    let page = page(&fixture).await;
    assert!(page.contains("AccessDeniedException") && page.contains("Is not known") && !page.contains("Stays"), "{page}");
}

#[tokio::test(start_paused = true)]
async fn a_keep_that_ends_before_the_start_does_not_hide_the_deletion() {
    let fixture = with_stacks(&["Short", "Long"]);
    fixture.put("ebb/kept/cdkd/Short/us-east-1.json", &json!(Kept::new(T + Duration::from_hours(1), "Ana", "demo", T)));
    fixture.put("ebb/kept/cdkd/Long/us-east-1.json", &json!(Kept::new(T + Duration::from_hours(24), "Ana", "demo", T)));
    fixture.schedule([nightly(&sweep(json!({"names": ["*"]})))]);
    let (short, long) = (row(&fixture, "Short").await, row(&fixture, "Long").await);
    assert!(short.contains("Is kept") && short.contains(TONIGHT), "{short}");
    assert!(long.contains(">Keep longer<") && !long.contains(TONIGHT), "{long}");
}

#[tokio::test(start_paused = true)]
async fn a_locked_stack_can_be_kept_and_an_unreadable_one_says_so() {
    let fixture = with_stacks(&["Locked"]);
    fixture.put(
        "cdkd/Locked/us-east-1/lock.json",
        &json!({"owner": "sam", "timestamp": T, "expiresAt": T + Duration::from_hours(1), "operation": "deploy"}),
    );
    fixture.bucket.memory.raw_put("cdkd/Broken/us-east-1/state.json", "{".to_owned());
    assert!(row(&fixture, "Locked").await.contains(">Keep<"));
    let broken = row(&fixture, "Broken").await;
    assert!(broken.contains("Ebb cannot read its state") && broken.contains(">?</td>"), "{broken}");
}

#[tokio::test(start_paused = true)]
async fn a_preview_names_the_next_start_and_the_stacks_and_stores_no_selection() {
    let fixture = with_stacks(&["Shop", "Web"]);
    let definition = Definition { timezone: "Europe/Berlin".into(), ..nightly(&sweep(json!({"names": ["S*"]}))).definition };
    let preview = preview(&definition, &fixture.deps).await.unwrap();
    let lines = [
        "Next start: Thu, 17 Dec 2026 at 21:00 UTC (22:00 in Europe/Berlin)",
        "It chooses the stacks named S*.",
        "If nothing changes until then, it chooses 1 stack:",
        "  Shop  us-east-1  123456789012  3 days old by then",
        "AWS was not asked. A dry run shows which of them would be refused, as for a bucket with objects.",
        "Note: Ebb cannot see terminationProtection in the state of Shop, because cdkd records it only since 0.303.0. To protect \
         such a stack, deploy it with a newer cdkd, or give it the protect tag.",
    ];
    assert_eq!(preview.lines_of_deletes, Some(2..4));
    assert_eq!((preview.starts, preview.lines), (Starts::Sweep, lines.map(str::to_owned).to_vec()));
    assert!(fixture.requests().iter().all(|request| !request.contains("ebb/sweeps")));
}

#[tokio::test(start_paused = true)]
async fn a_preview_warns_of_a_teardown_whose_stack_does_not_exist() {
    let fixture = with_stacks(&["Shop"]);
    let preview = preview(&nightly(&json!({"stack": "Shpo", "confirm": "Shpo"})).definition, &fixture.deps).await.unwrap();
    assert!(preview.deletes.is_empty() && preview.warnings[0].starts_with("Shpo of account"), "{preview:?}");
}

#[tokio::test(start_paused = true)]
async fn a_wrong_schedule_is_refused_with_its_cause() {
    let fixture = Fixture::new();
    let good = nightly(&sweep(json!({"names": ["*"]}))).definition;
    assert_eq!(check(&good, &fixture.deps).unwrap(), Starts::Sweep);
    for (wrong, cause) in [
        (Definition { input: "{}".into(), ..good.clone() }, "stack"),
        (Definition { input: "{name: due}".into(), ..good.clone() }, "JSON"),
        (Definition { input: sweep(json!({"olderThen": "3d"})).to_string(), ..good.clone() }, "olderThan"),
        (Definition { expression: "at(2020-01-01T00:00:00)".into(), ..good.clone() }, "never starts"),
    ] {
        let message = check(&wrong, &fixture.deps).unwrap_err().message;
        assert!(message.contains(cause), "{message}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_list_of_schedules_names_the_one_that_will_be_refused() {
    let fixture = Fixture::new();
    fixture.schedule([nightly(&sweep(json!({"names": ["*"]}))), nightly(&json!({"stack": "Shop"}))]);
    let listed = list(None, &fixture.deps).await.unwrap().schedules;
    assert_eq!((listed[0].next_start, &listed[0].problem), (Some(T + Duration::from_hours(8) + Duration::from_mins(29)), &None));
    assert!(listed[1].problem.as_ref().unwrap().contains("confirm"), "{listed:?}");
}

#[tokio::test(start_paused = true)]
async fn a_preview_warns_of_a_notice_that_no_mail_carries() {
    let mut fixture = with_stacks(&["Shop"]);
    for (hours, topic, warns) in [(24, "", true), (24, "arn:aws:sns:us-east-1:123456789012:results", false), (0, "", false)] {
        let definition = nightly(&json!({"noticeHours": hours, "request": sweep(json!({"names": ["S*"]}))})).definition;
        set(&mut fixture, "EBB_RESULT_TOPIC_ARN", topic);
        let lines = preview(&definition, &fixture.deps).await.unwrap().lines;
        assert_eq!(lines.iter().any(|line| line.starts_with("Warning: the sweep would be refused: no mail")), warns, "{lines:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_rate_that_exists_keeps_its_time_of_day() {
    let fixture = Fixture::new();
    let daily =
        Definition { expression: "rate(1 day)".into(), waits_first: true, ..nightly(&sweep(json!({"names": ["*"]}))).definition };
    for (first, next_start) in
        [(None, T + Duration::from_hours(24)), (Some(T - Duration::from_hours(50)), T + Duration::from_hours(22))]
    {
        let shown = preview(&Definition { first, ..daily.clone() }, &fixture.deps).await.unwrap();
        assert_eq!(shown.next_start, next_start);
    }
}
