//! The forecast against the planner's own steps, which run at every start of every schedule. It is Thursday, 13:31.

mod backlog;
mod teardowns;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ebb_api::list::{Next, Stacks};
use ebb_api::payload::PlannerRequest;
use ebb_api::query::{Installation, Leftovers};
use ebb_engine::keeps::Kept;
use ebb_engine::sweep::payload::{SelectRequest, SelectedSweep};
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::aws::Services;
use ebb_model::cdkd::keys::retained_mark;
use ebb_model::time::days;
use ebb_model::{Instant, RunResult};
use ebb_testing::VirtualClock;
use fastrand::Rng;
use serde_json::{Value, json};

use crate::testing::{Fixture, T, nightly};
use crate::{StoredSchedule, query};

const MIDNIGHT: Instant = Instant::from_millis(1_797_465_600_000);
const TONIGHT: Instant = Instant::from_millis(1_797_544_800_000);

fn state_key(stack: &str) -> String {
    format!("cdkd/{stack}/us-east-1/state.json")
}

fn list_key(stack: &str) -> String {
    list_key_in(stack, "us-east-1")
}

fn list_key_in(stack: &str, region: &str) -> String {
    format!("ebb/leftovers/cdkd/{stack}/{region}.json")
}

fn queue_url(stack: &str) -> String {
    format!("https://sqs.us-east-1.amazonaws.com/123456789012/{stack}-jobs")
}

fn deploy(fixture: &Fixture, stack: &str, at: Instant, properties: &Value) {
    let queue = json!({"physicalId": queue_url(stack), "resourceType": "AWS::SQS::Queue", "properties": properties});
    let state =
        json!({"version": 9, "stackName": stack, "region": "us-east-1", "lastModified": at, "resources": {"Jobs": queue}});
    fixture.put(&state_key(stack), &state);
}

fn keep(fixture: &Fixture, stack: &str, until: Instant) {
    fixture.put(&format!("ebb/kept/cdkd/{stack}/us-east-1.json"), &json!(Kept::new(until, "Ana", "demo", T)));
}

fn table(stack: &str, name: &str, left_at: Instant) -> Value {
    json!({"kind": "retained", "cause": "neededByStack", "id": format!("{stack}/Table"), "type": "AWS::DynamoDB::Table",
        "physicalId": name, "identifier": {}, "why": "", "leftAt": left_at, "runId": left_at.as_millis().to_string()})
}

fn leave(fixture: &Fixture, stack: &str, entries: &[Value]) {
    fixture.put(&list_key(stack), &json!({"version": 4, "entries": entries}));
}

fn sweep(select: Value) -> Value {
    json!({"name": "old", "confirm": "old", "select": select})
}

fn tidy(select: Value) -> Value {
    json!({"name": "old", "confirm": "old", "select": select, "onlyLeftovers": true, "deleteData": true})
}

/// By the names of the stacks, or of the leftovers.
async fn forecast(fixture: &Fixture, of: &str) -> BTreeMap<String, Next> {
    ask(fixture, of, json!({"question": of, "place": {}})).await
}

/// As `ebb list STACK` and `ebb leftovers STACK` ask.
async fn forecast_of_one(fixture: &Fixture, of: &str, stack: &str) -> BTreeMap<String, Next> {
    let question = match of {
        "stacks" => json!({"question": of, "place": {}, "datesFor": [stack]}),
        _ => json!({"question": of, "place": {}, "stack": stack, "dates": "earliest"}),
    };
    ask(fixture, of, question).await
}

async fn ask(fixture: &Fixture, of: &str, question: Value) -> BTreeMap<String, Next> {
    let answer =
        Box::pin(query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps)).await["answer"]
            .take();
    if of == "stacks" {
        return serde_json::from_value::<Stacks>(answer)
            .unwrap()
            .stacks
            .into_iter()
            .map(|one| (one.stack, one.next.unwrap()))
            .collect();
    }
    let all = serde_json::from_value::<Leftovers>(answer).unwrap().leftovers;
    all.into_iter().map(|one| (one.entry.physical_id, one.next.unwrap())).collect()
}

/// Runs the planner's steps of a sweep that starts `at` this time. Returns the chosen stacks as its selection has them.
pub(super) async fn really_chosen(fixture: &Fixture, input: &Value, name: &str, at: Instant) -> Vec<Value> {
    let services = Services { clock: Arc::new(VirtualClock::starting_at(at)), ..fixture.deps.services.clone() };
    let planner = ebb_service::deps::PlannerDeps::new(services, fixture.deps.guardrails.clone());
    let step = async |request| Box::pin(ebb_service::handlers::planner::handle(request, &planner)).await.unwrap();
    let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:{name}");
    let sweep = Sweep::begin(SweepRequest::parse(&input.to_string()).unwrap(), &execution, at, "cdkd").unwrap();
    let selected = step(PlannerRequest::Select(SelectRequest { sweep: sweep.clone(), location: 0 }.into())).await;
    let selected = SelectedSweep { sweep: sweep.clone(), selected: vec![serde_json::from_value(selected).unwrap()] };
    if step(PlannerRequest::Authorize(selected.into())).await["next"] == "refuse" {
        return Vec::new();
    }
    fixture.object(&sweep.selection_key(0)).await.unwrap()["chosen"].as_array().unwrap().clone()
}

struct Generated {
    stored: StoredSchedule,
    input: Value,
    notice: Duration,
    /// Counted without the code that reads expressions.
    starts: Vec<Instant>,
}

/// The schedules end after so many days, so that the test can run all their starts.
const DAYS: u64 = 16;

fn schedule(rng: &mut Rng, n: usize, request: fn(Value) -> Value, has_tags: bool) -> Generated {
    let mut select = json!({"names": [(["*", "A*", "B*"][rng.usize(..3)])]});
    match has_tags && rng.u8(..4) == 0 {
        true => select["lifetimeTag"] = "ttl".into(),
        false => select["olderThan"] = format!("{}h", rng.u64(1..150)).into(),
    }
    let mut request = request(select);
    match rng.u8(..4) {
        0 => request["select"]["limit"] = rng.u8(1..3).into(),
        1 => request["totalLimit"] = rng.u8(1..3).into(),
        _ => {}
    }
    let (hour, notice) = (rng.u64(..24), [0, 0, 5, 24, 60][rng.usize(..5)]);
    let daily = (0..DAYS).map(|day| MIDNIGHT + days(day) + Duration::from_hours(hour));
    let (expression, mut starts): (String, Vec<Instant>) = match rng.u8(..3) {
        0 => (format!("cron(0 {hour} * * ? *)"), daily.collect()),
        // 1 January 1970 was a Thursday.
        1 => {
            (format!("cron(0 {hour} ? * MON-FRI *)"), daily.filter(|at| ![2, 3].contains(&(at.as_secs() / 86_400 % 7))).collect())
        }
        _ => (
            format!("rate({} hours)", hour + 12),
            (0..2 * DAYS).map(|n| MIDNIGHT + Duration::from_hours(n * (hour + 12))).collect(),
        ),
    };
    let (input, last) = (json!({"noticeHours": notice, "request": request}), MIDNIGHT + days(DAYS) - Duration::from_millis(1));
    starts.retain(|at| (T..=last).contains(at));
    let mut stored = StoredSchedule { name: format!("s{n}"), first: MIDNIGHT, last: Some(last), ..nightly(&input) };
    stored.definition.expression = expression;
    Generated { stored, input, notice: Duration::from_hours(notice), starts }
}

fn populate(fixture: &Fixture, rng: &mut Rng, is_of_leftovers: bool) {
    let stacks = ["A1", "B1", "A2", "B2", "A3", "C1"];
    for (n, stack) in stacks.iter().enumerate() {
        if is_of_leftovers {
            let mut entries: Vec<_> = (0..rng.u8(1..3))
                .map(|n| table(stack, &format!("{stack}-orders-{n}"), T - Duration::from_hours(rng.u64(..150))))
                .collect();
            if rng.u8(..4) == 0 {
                entries[0]["usedBy"] = json!(["cdkd/Gone/us-east-1"]);
            }
            leave(fixture, stack, &entries);
        } else {
            let used = (n > 0 && rng.u8(..3) == 0).then(|| queue_url(stacks[rng.usize(..n)]));
            let properties = json!({"Tags": [{"Key": "ttl", "Value": format!("{}d", rng.u8(1..9))}], "QueueUrl": used});
            deploy(fixture, stack, T - Duration::from_hours(rng.u64(..150)), &properties);
        }
        if rng.u8(..4) == 0 {
            keep(fixture, stack, T + Duration::from_hours(rng.u64(1..200)));
        }
    }
}

/// When the first teardown of each stack or table starts. The test deletes what a teardown would.
async fn live(fixture: &Fixture, schedules: &[Generated], is_of_leftovers: bool) -> BTreeMap<String, Instant> {
    let mut starts: Vec<_> = schedules.iter().flat_map(|one| one.starts.iter().map(move |at| (*at, one))).collect();
    starts.sort_by_key(|(at, _)| *at);
    let mut deleted: BTreeMap<String, Instant> = BTreeMap::new();
    let mut lists: BTreeMap<String, String> = BTreeMap::new();
    for (at, schedule) in starts {
        for (name, _) in deleted.iter().filter(|(_, time)| **time < at) {
            fixture.bucket.memory.raw_delete(&state_key(name));
            if let Some(mut list) = fixture.object(&lists[name]).await {
                list["entries"].as_array_mut().unwrap().retain(|entry| entry["physicalId"] != **name);
                fixture.put(&lists[name], &list);
            }
        }
        for chosen in really_chosen(fixture, &schedule.input, &schedule.stored.name, at).await {
            let names = if is_of_leftovers {
                chosen["lostData"].as_array().cloned().unwrap_or_default()
            } else {
                vec![chosen["stack"].clone()]
            };
            let list = list_key_in(chosen["stack"].as_str().unwrap(), chosen["region"].as_str().unwrap());
            for name in names {
                lists.insert(name.as_str().unwrap().to_owned(), list.clone());
                let time = deleted.entry(name.as_str().unwrap().to_owned()).or_insert(Instant::MAX);
                *time = (at + schedule.notice).min(*time);
            }
        }
    }
    deleted
}

async fn compare(kind: &str, request: fn(Value) -> Value) {
    let (is_of_leftovers, mut late, mut staying) = (kind == "leftovers", 0, 0);
    for seed in 0..40 {
        let (mut fixture, rng) = (Fixture::new(), &mut Rng::with_seed(seed));
        fixture.deps.guardrails.max_stacks = [3, 50][rng.usize(..2)];
        populate(&fixture, rng, is_of_leftovers);
        let schedules: Vec<_> = (0..rng.usize(1..4)).map(|n| schedule(rng, n, request, !is_of_leftovers)).collect();
        fixture.schedule(schedules.iter().map(|one| one.stored.clone()));
        let before = fixture.bucket.memory.snapshot();
        let said = forecast(&fixture, kind).await;
        let named = ["A1", "B1", "A2", "B2"][rng.usize(..4)];
        for (name, next) in forecast_of_one(&fixture, kind, named).await {
            let exact = said[&name].deletes_at();
            if is_of_leftovers {
                assert!(next.deletes_at().unwrap_or(Instant::MAX) <= exact.unwrap_or(Instant::MAX), "{name} with seed {seed}");
            } else if name == named {
                assert_eq!(next.deletes_at(), exact, "{name} with seed {seed}");
            } else {
                assert_eq!(next, Next::Unknown);
            }
        }
        assert!(fixture.bucket.memory.snapshot() == before, "the forecast has changed the bucket: seed {seed}");
        let real = live(&fixture, &schedules, is_of_leftovers).await;
        for (name, next) in said {
            assert_eq!(next.deletes_at(), real.get(&name).copied(), "{name} with seed {seed}: {next:?}");
            assert_eq!(matches!(next, Next::Stays { .. }), !real.contains_key(&name), "{name} with seed {seed}: {next:?}");
            late += usize::from(next.deletes_at() > Some(T + days(4)));
            staying += usize::from(next.deletes_at().is_none());
        }
    }
    assert!(late > 20 && staying > 20, "the cases are too easy: {late} late, {staying} staying");
}

#[tokio::test(start_paused = true)]
async fn the_date_of_a_stack_is_the_first_on_which_a_sweep_chooses_it() {
    compare("stacks", sweep).await;
}

#[tokio::test(start_paused = true)]
async fn the_date_of_a_leftover_is_the_first_on_which_a_sweep_chooses_it() {
    compare("leftovers", tidy).await;
}

#[tokio::test(start_paused = true)]
async fn a_young_a_kept_and_a_needed_stack_have_their_dates_and_a_warm_function_reads_no_state() {
    let fixture = Fixture::new();
    deploy(&fixture, "Pr-Young", T - days(1), &json!({"QueueUrl": queue_url("Pr-Needed")}));
    for stack in ["Pr-Kept", "Pr-Needed", "Pr-Old", "Staging"] {
        deploy(&fixture, stack, T - days(9), &json!({}));
    }
    keep(&fixture, "Pr-Kept", T + days(300));
    let due = StoredSchedule { name: "due".into(), ..nightly(&sweep(json!({"dueTag": "until"}))) };
    fixture.schedule([due, nightly(&sweep(json!({"exclude": ["Staging"], "olderThan": "3d"})))]);
    forecast(&fixture, "stacks").await;
    fixture.requests();
    let said = forecast(&fixture, "stacks").await;
    let later = ["Pr-Old", "Pr-Young", "Pr-Needed", "Pr-Kept"].map(|stack| said[stack].deletes_at().unwrap() - TONIGHT);
    assert_eq!(later, [0, 2, 2, 300].map(days));
    let why = "the schedule due leaves it, because no resource has the tag until; the schedule nightly leaves it, because `exclude` matches it";
    assert_eq!(said["Staging"], Next::Stays { why: why.into(), is_problem: false });
    let requests = fixture.requests();
    assert!(!requests.iter().any(|request| request.ends_with("/state.json")), "{requests:?}");
}

#[tokio::test(start_paused = true)]
async fn a_leftover_without_a_date_says_why() {
    let fixture = Fixture::new();
    let mut entries = ["shop-due", "shop-used", "shop-retained"].map(|name| table("Shop", name, T - days(9)));
    entries[2]["cause"] = "deletionPolicy".into();
    leave(&fixture, "Shop", &entries);
    deploy(&fixture, "Reports", T - days(1), &json!({"TableName": "shop-used"}));
    assert!(forecast(&fixture, "leftovers").await.values().all(|next| matches!(next, Next::Stays { .. })));
    fixture.schedule([nightly(&tidy(json!({"olderThan": "14d"})))]);
    let said = forecast(&fixture, "leftovers").await;
    assert_eq!(said["shop-due"].deletes_at(), Some(TONIGHT + days(5)));
    assert!(matches!(&said["shop-used"], Next::Needed { why, .. } if why.contains("Reports")), "{said:?}");
    assert!(matches!(&said["shop-retained"], Next::Stays { why, .. } if why.contains("eleteRetained")), "{said:?}");
    let page = fixture.call(json!({"action": "leftovers"}), json!({})).await;
    assert!(page.contains("Delete starts Tue, 22 Dec at 22:00 UTC"), "{page}");

    *fixture.scheduler.0.lock().unwrap() = Err(RunResult::Error.because("ListSchedules: AccessDeniedException"));
    assert!(forecast(&fixture, "leftovers").await.values().all(|next| *next == Next::Unknown));
}

async fn announce(fixture: &Fixture, request: Value) {
    let input = json!({"noticeHours": 48, "request": request});
    assert_eq!(really_chosen(fixture, &input, "now", T).await.len(), 1);
    fixture.machines.add("sweep", "now", &input, None);
}

#[tokio::test(start_paused = true)]
async fn an_announced_leftover_is_saved_only_by_a_keep_that_outlasts_the_notice() {
    let fixture = Fixture::new();
    leave(&fixture, "Shop", &[table("Shop", "shop-old", T - days(9)), table("Shop", "shop-young", T - days(2))]);
    announce(&fixture, tidy(json!({"olderThan": "3d"}))).await;
    for (days, at) in [(1, Some(T + days(2))), (3, None)] {
        keep(&fixture, "Shop", T + ebb_model::time::days(days));
        let said = forecast(&fixture, "leftovers").await;
        assert_eq!((said["shop-old"].deletes_at(), said["shop-young"].deletes_at()), (at, None));
    }
}

#[tokio::test(start_paused = true)]
async fn the_dashboard_warns_of_a_keep_that_expires_during_the_notice() {
    let fixture = Fixture::new();
    deploy(&fixture, "Shop", T - days(9), &json!({}));
    announce(&fixture, sweep(json!({"olderThan": "3d"}))).await;
    for (days, warns) in [("1", true), ("3", false)] {
        let action = json!({"action": "keep", "stack": "Shop", "region": "us-east-1"});
        let page = fixture.call(action, json!({"days": days, "who": "Ana", "why": "demo"})).await;
        assert_eq!(page.contains("expires before Sat, 19 Dec at 13:31 UTC"), warns, "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_leftovers_of_a_kept_stack_need_no_attention() {
    let fixture = Fixture::new();
    let mut entry = table("Shop", "orders", T - days(9));
    entry["stuck"] = json!({"why": "deletion protection is on"});
    leave(&fixture, "Shop", &[entry]);
    let needs_attention = async || fixture.call(json!({"action": "leftovers"}), json!({})).await.contains("Needs attention");
    assert!(needs_attention().await);
    keep(&fixture, "Shop", T + days(1));
    assert!(!needs_attention().await);
}

/// A schedule takes one list a night, and that of `Older` first.
fn two_lists() -> Fixture {
    let fixture = Fixture::new();
    leave(&fixture, "Older", &[table("Older", "carts", T - days(30))]);
    leave(&fixture, "Shop", &[table("Shop", "orders", T - days(20))]);
    fixture.schedule([nightly(&tidy(json!({"olderThan": "14d", "limit": 1})))]);
    fixture
}

#[tokio::test(start_paused = true)]
async fn a_named_stack_gets_the_earliest_date_without_the_other_lists() {
    let fixture = two_lists();
    let scheduled = |at, is_earliest| Next::Scheduled { schedule: "nightly".into(), at, announced_at: None, is_earliest };
    assert_eq!(forecast_of_one(&fixture, "leftovers", "Shop").await["orders"], scheduled(TONIGHT, true));
    let requests = fixture.requests();
    assert!(!requests.iter().any(|request| request.contains("Older")), "{requests:?}");
    // The command of 0.4.0 cannot say "at the earliest".
    let released = json!({"question": "leftovers", "place": {}, "stack": "Shop"});
    assert_eq!(ask(&fixture, "leftovers", released).await["orders"], scheduled(TONIGHT + days(1), false));
}

#[tokio::test(start_paused = true)]
async fn the_other_lists_are_read_if_they_can_show_that_a_use_has_ended() {
    for (found_as, is_read) in [("inUse", true), ("unsaid", false)] {
        let fixture = two_lists();
        let holder = json!({"kind": "dependent", "id": "Older/Table", "region": "us-east-1", "type": "AWS::DynamoDB::Table",
            "physicalId": "carts", "foundAs": found_as});
        fixture.put(&retained_mark("us-east-1", "AWS::DynamoDB\norders"), &json!({"markVersion": 4, "holders": [holder]}));
        forecast_of_one(&fixture, "leftovers", "Shop").await;
        assert_eq!(fixture.requests().iter().any(|request| request.ends_with(&list_key("Older"))), is_read, "{found_as}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_forecast_ends_when_the_named_stack_has_its_date() {
    let mut fixture = Fixture::new();
    fixture.deps.guardrails.max_stacks = 1;
    for (stack, days) in [("Old", 9), ("Young-1", 1), ("Young-2", 1)] {
        deploy(&fixture, stack, T - ebb_model::time::days(days), &json!({}));
    }
    fixture.schedule([nightly(&sweep(json!({"olderThan": "3d"})))]);
    for (word, reaches_the_refused_start) in [("old", false), ("young-1", true)] {
        let question = json!({"question": "stacks", "place": {}, "datesFor": [word]});
        let reply = Box::pin(query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps)).await;
        assert_eq!(reply["answer"]["notes"].to_string().contains("MaxStacks"), reaches_the_refused_start, "{reply}");
    }
}

#[tokio::test(start_paused = true)]
async fn after_too_many_due_lists_a_later_one_has_no_date_either() {
    let mut fixture = Fixture::new();
    fixture.deps.guardrails.max_stacks = 2;
    for (n, days) in [20, 20, 20, 20, 20, 20, 5].into_iter().enumerate() {
        leave(&fixture, &format!("P{n}"), &[table(&format!("P{n}"), &format!("orders-{n}"), T - ebb_model::time::days(days))]);
    }
    fixture.schedule([nightly(&tidy(json!({"olderThan": "14d"})))]);
    let said = forecast(&fixture, "leftovers").await;
    let is_refused = |next: &&Next| matches!(next, Next::Stays { why, is_problem: true } if why.contains("MaxStacks"));
    assert_eq!(said.values().filter(is_refused).count(), 7, "{said:?}");
}

#[tokio::test(start_paused = true)]
async fn a_forecast_that_takes_too_long_still_lists_the_leftovers_and_promises_nothing() {
    let fixture = Fixture::new();
    let mut entry = table("Shop", "orders", T - days(20));
    entry["savedRow"] = json!({"under": "Shop/Table"});
    let rows = ebb_model::StackKey::new("cdkd", "Shop", "us-east-1").saved_rows(entry["runId"].as_str().unwrap());
    *fixture.bucket.rules.hanging.lock().unwrap() = Some(rows);
    leave(&fixture, "Shop", &[entry]);
    fixture.schedule([nightly(&tidy(json!({"olderThan": "14d"})))]);
    assert_eq!(forecast(&fixture, "leftovers").await["orders"], Next::Unknown);
    assert_eq!(fixture.deps.services.clock.now() - T, Duration::from_secs(45));
    assert!(fixture.call(json!({"action": "leftovers"}), json!({})).await.contains("raise the parameter FunctionMemory"));
}
