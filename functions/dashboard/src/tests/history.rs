use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::history::{History, HistoryFilter, HistoryRun, Shown};
use ebb_engine::keeps::Kept;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::{End, Execution, Executions, RunError};
use ebb_runtime::machines::{ListedExecution, ListedPage, Machine, Machines};
use ebb_service::history::{Reach, listing, page};
use serde_json::{Value, json};

use crate::testing::{Fixture, T, nightly};

const SWEEP: &str = "20261217T000000000Z-1a2b3c4d";
const PAGE: usize = 100;

/// Teardowns, in pages of a hundred, sorted as Step Functions does.
#[derive(Default)]
struct Paged {
    all: Vec<(ListedExecution, Execution)>,
    described: AtomicUsize,
    listed: AtomicUsize,
}

impl Paged {
    fn add(&mut self, name: &str, ago: Duration, input: Value, result: &str) {
        let (failed, output) = (!["Deleted", "DryRun"].contains(&result), Some(json!({ "result": result }).to_string()));
        let end = End {
            status: if failed { "FAILED" } else { "SUCCEEDED" }.into(),
            output: output.clone(),
            error: None,
            cause: output,
        };
        let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}");
        let started_at = T - ago - Duration::from_secs(1);
        self.all.push((
            ListedExecution { execution, name: name.to_owned(), started_at, ended_at: Some(T - ago), failed },
            Execution { input: input.to_string(), started_at, running: false, redriven: false, end: Some(end) },
        ));
    }

    fn into_fixture(mut self) -> (Fixture, Arc<Paged>) {
        self.all.sort_by_key(|(listed, _)| std::cmp::Reverse(listed.ended_at));
        let (mut fixture, paged) = (Fixture::new(), Arc::new(self));
        fixture.deps.machines = paged.clone();
        fixture.deps.services.executions = paged.clone();
        (fixture, paged)
    }
}

#[async_trait]
impl Executions for Paged {
    async fn describe(&self, arn: &str) -> Result<Option<Execution>, RunError> {
        self.described.fetch_add(1, Ordering::Relaxed);
        Ok(self.all.iter().find(|(listed, _)| listed.execution == arn).map(|(_, execution)| execution.clone()))
    }
}

#[async_trait]
impl Machines for Paged {
    async fn page(&self, machine: Machine, token: Option<&str>) -> Result<ListedPage, RunError> {
        if machine == Machine::Sweep {
            return Ok(ListedPage::default());
        }
        self.listed.fetch_add(1, Ordering::Relaxed);
        let from: usize = token.map_or(0, |token| token.parse().unwrap());
        let executions = self.all.iter().skip(from).take(PAGE).map(|(listed, _)| listed.clone()).collect();
        Ok(ListedPage { executions, next: (from + PAGE < self.all.len()).then(|| (from + PAGE).to_string()) })
    }

    async fn list(&self, _: Machine, _: bool, _: i32) -> Result<Vec<ListedExecution>, RunError> {
        unreachable!()
    }

    async fn start_teardown(&self, _: &str, _: &ebb_model::Request) -> Result<String, RunError> {
        unreachable!()
    }

    async fn start_notification(&self, _: &str, _: &Value) -> Result<(), RunError> {
        unreachable!()
    }

    async fn stop(&self, _: &str) -> Result<(), RunError> {
        unreachable!()
    }

    async fn call_lock_keeper(&self, _: &Value) -> Result<Value, RunError> {
        unreachable!()
    }
}

fn request(stack: &str) -> Value {
    json!({"stack": stack, "confirm": stack, "region": "us-east-1"})
}

async fn read(fixture: &Fixture, filter: &HistoryFilter) -> Shown {
    let mut history = History::default();
    loop {
        let page = page(filter, history.next.as_ref(), Reach::AllAccounts, &fixture.deps).await.unwrap();
        assert!(page.described <= 100, "a page leaves most of the quota");
        history.append(page);
        if !history.goes_on(filter) {
            return history.shown(filter);
        }
    }
}

fn names(shown: &Shown) -> Vec<&str> {
    shown.runs.iter().map(|run| run.execution_name()).collect()
}

#[tokio::test(start_paused = true)]
async fn a_period_has_each_of_its_runs_once_and_reads_no_further_than_it_must() {
    let mut paged = Paged::default();
    // Three end in each hour, at the same time.
    (0..1500).for_each(|n: u64| paged.add(&format!("run-{n:04}"), Duration::from_hours(n / 3), request("Shop"), "Deleted"));
    let (fixture, paged) = paged.into_fixture();
    let shown = read(&fixture, &HistoryFilter { since: T - Duration::from_hours(99), ..HistoryFilter::default() }).await;
    let mut found = names(&shown);
    found.sort_unstable();
    assert_eq!(found, Vec::from_iter((0..300).map(|n| format!("run-{n:04}"))));
    assert_eq!((shown.more_until, paged.described.load(Ordering::Relaxed)), (None, 300));
    assert!(paged.listed.load(Ordering::Relaxed) <= 20, "four answers, and none lists more than 500");
}

#[tokio::test(start_paused = true)]
async fn dry_runs_hide_nothing_and_those_that_ebb_has_named_cost_nothing() {
    let mut paged = Paged::default();
    let plan = json!({"stack": "Shop", "dryRun": true});
    for n in 0..700 {
        paged.add(&format!("console-plan-{n}"), Duration::from_millis(n), plan.clone(), "DryRun");
        paged.add(&format!("dry-run-{SWEEP}-0.{n}-Shop"), Duration::from_millis(n), plan.clone(), "DryRun");
    }
    (0..120).for_each(|n: u64| paged.add(&format!("by-hand-{n}"), Duration::from_millis(n), plan.clone(), "DryRun"));
    paged.add("real", Duration::from_hours(1), request("Shop"), "Deleted");
    let (fixture, paged) = paged.into_fixture();
    let page = fixture.call(json!({"action": "ended"}), json!({})).await;
    assert!(page.contains("Deleted") && !page.contains("Dry run") && !page.contains("missing here"), "{page}");
    assert_eq!(paged.described.load(Ordering::Relaxed), 121);
    let asked = read(&fixture, &HistoryFilter { most: Some(3), dry_runs: true, ..HistoryFilter::default() }).await;
    assert!(asked.runs.len() == 3 && asked.runs.iter().all(|run| run.dry_run) && asked.more_until.is_some());
}

#[tokio::test(start_paused = true)]
async fn the_dashboard_says_that_it_is_cut_and_gets_further_with_each_look() {
    let mut paged = Paged::default();
    (0..200).for_each(|n: u64| {
        paged.add(&format!("by-hand-{n}"), Duration::from_millis(n), json!({"stack": "Shop", "dryRun": true}), "DryRun")
    });
    paged.add("real", Duration::from_hours(1), request("Shop"), "Deleted");
    let (fixture, _) = paged.into_fixture();
    let page = fixture.call(json!({"action": "ended"}), json!({})).await;
    assert!(page.contains("Older runs are missing here") && !page.contains("No teardown has ended"), "{page}");
    assert!(fixture.call(json!({"action": "ended"}), json!({})).await.contains("Deleted"));
}

#[tokio::test(start_paused = true)]
async fn the_failures_of_a_large_sweep_take_a_call_each_and_the_bucket_says_which_are_open() {
    let mut paged = Paged::default();
    (0..500).for_each(|n: u64| {
        paged.add(&format!("{SWEEP}-0.{n}-Pr-{n}"), Duration::from_millis(n), request(&format!("Pr-{n}")), "Deleted")
    });
    // Each state was deployed three days ago.
    for (stack, hours, result) in [
        ("Pr-7", 1, "Partial"),
        ("Left", 2, "Partial"),
        ("Destroyed", 3, "Partial"),
        ("Typo", 4, "InvalidRequest"),
        ("Deployed", 100, "Partial"),
        ("Locked", 101, "LockHeld"),
    ] {
        paged.add(&format!("{SWEEP}-1.0-{stack}"), Duration::from_hours(hours), request(stack), result);
    }
    let (fixture, paged) = paged.into_fixture();
    ["Pr-7", "Left", "Deployed", "Locked"].iter().for_each(|stack| fixture.stack(stack, &json!([])));
    let shown = read(&fixture, &HistoryFilter { failed: true, ..HistoryFilter::default() }).await;
    let fates: Value = shown.runs.iter().map(|run| json!(run.attention)["is"].take()).collect();
    assert_eq!(fates, json!(["mended", "open", "gone", "open", "deployedAgain", "open"]));
    assert_eq!(paged.described.load(Ordering::Relaxed), 7);
}

#[tokio::test(start_paused = true)]
async fn a_schedule_is_named_for_a_run_with_its_input() {
    let mut paged = Paged::default();
    paged.add("one", Duration::from_millis(1), request("Shop"), "Deleted");
    paged.add("other", Duration::from_millis(2), request("Web"), "Deleted");
    paged.add("Shop-09aa6947d4", Duration::from_millis(3), request("Shop"), "Deleted");
    let (fixture, _) = paged.into_fixture();
    fixture.schedule([nightly(&request("Shop"))]);
    let by: Value = read(&fixture, &HistoryFilter::default()).await.runs.iter().map(|run| json!(run.started_by)).collect();
    assert_eq!(by, json!([{"is": "schedule", "name": "nightly"}, null, {"is": "command"}]));
}

#[test]
fn no_execution_lasts_longer_than_the_listing_expects() {
    for (machine, definition) in [
        (Machine::Teardown, include_str!("../../../../infra/teardown.asl.json")),
        (Machine::Sweep, include_str!("../../../../infra/sweep.asl.json")),
    ] {
        let seconds = listing::longest(machine).as_secs();
        assert!(definition.contains(&format!("\n  \"TimeoutSeconds\": {seconds},")), "{machine:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stamp_names_a_schedule_that_is_gone_but_not_for_a_copy_on_the_next_day() {
    let (mut paged, mut input) = (Paged::default(), request("Shop"));
    input["Comment"] = "arn:aws:scheduler:us-east-1:123456789012:schedule/ebb/evening 2026-12-16T22:30:00Z".into();
    paged.add("original", Duration::from_hours(15), input.clone(), "Deleted");
    paged.add("copy", Duration::from_hours(1), input, "Deleted");
    let (fixture, _) = paged.into_fixture();
    let by: Value = read(&fixture, &HistoryFilter::default()).await.runs.iter().map(|run| json!(run.started_by)).collect();
    assert_eq!(by, json!([null, {"is": "schedule", "name": "evening"}]));
}

fn succeeded(output: &Value) -> End {
    End { status: "SUCCEEDED".into(), output: Some(output.to_string()), error: None, cause: None }
}

async fn search(fixture: &Fixture, word: &str) -> Shown {
    read(fixture, &HistoryFilter { name: Some(word.into()), ..HistoryFilter::default() }).await
}

#[tokio::test(start_paused = true)]
async fn a_search_finds_a_swept_stack_by_its_owner_and_the_sweep_that_has_spared_one() {
    let fixture = Fixture::new();
    let kept = json!({"stack": "Demo", "region": "us-east-1", "result": "Refused", "refusal": "Kept"});
    let counts = json!({"chosen": 2, "deleted": 1, "spared": 1});
    let output = json!({"result": "Deleted", "counts": counts, "owners": ["ana@example.com"], "stacks": [kept]});
    let input = json!({"name": "night", "confirm": "night", "select": {"names": ["*"]}});
    let sweep = fixture.machines.add("sweep", "night", &input, Some(succeeded(&output)));
    let name = format!("{}-0.0-Shop", ebb_model::run_id(&sweep, T));
    fixture.machines.add(
        "teardown",
        &name,
        &request("Shop"),
        Some(succeeded(&json!({"result": "Deleted", "owner": "ana@example.com"}))),
    );
    for (word, expected) in [("ana", vec![name.as_str()]), ("sam", vec![]), ("Demo", vec!["night"])] {
        assert_eq!(names(&search(&fixture, word).await), expected, "{word}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_history_of_a_stack_has_the_plan_at_which_a_confirmed_teardown_was_refused() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    for (n, stack, comment) in [(0, "Shop", "ebb destroy --yes"), (1, "Shop", ""), (2, "Shop-gone", "ebb destroy --yes")] {
        let input = json!({"stack": stack, "region": "us-east-1", "dryRun": true, "Comment": comment});
        let name = format!("console-plan-{stack}-a00000000{n}");
        fixture.machines.add("teardown", &name, &input, Some(succeeded(&json!({"result": "ActiveImports"}))));
    }
    let shown = search(&fixture, "Shop").await;
    assert_eq!(names(&shown), ["console-plan-Shop-a000000000"]);
    assert_eq!(read(&fixture, &HistoryFilter { failed: true, ..HistoryFilter::default() }).await, shown);
    assert!(shown.runs[0].is_open() && shown.runs[0].headline() == "refused", "{shown:?}");
}

/// Two nights of a sweep have called for the same two tables.
#[tokio::test(start_paused = true)]
async fn a_call_stands_at_the_latest_sweep_until_a_dismissal_a_keep_or_a_delete_ends_it() {
    const LIST: &str = "ebb/leftovers/cdkd/Shop/us-east-1.json";
    let table = |name: &str| {
        json!({"kind": "retained", "cause": "deletionPolicy", "id": format!("Shop/{name}"), "type": "AWS::DynamoDB::Table",
            "physicalId": name, "why": "", "leftAt": 1, "runId": "1", "stuck": {"why": "deletion protection is on"}})
    };
    let mut entries = [table("Carts"), table("Orders")];
    let shop = ebb_model::StackRef { stack: "Shop".into(), region: "us-east-1".into() };
    let stuck = entries.clone().map(|entry| StuckLeftover::from_entry(&shop, &serde_json::from_value(entry).unwrap()));
    let sweep: HistoryRun = serde_json::from_value(json!({
        "kind": "sweep", "runId": SWEEP, "sweep": "tidy", "startedAt": T, "accounts": [], "dryRun": false, "summary": "", "stuck": stuck,
        "execution": "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:tidy",
        "request": {"name": "tidy", "confirm": "tidy", "onlyLeftovers": true, "select": {"names": ["Shop"]}},
    }))
    .unwrap();
    let fixture = Fixture::new();
    let open = async |version: u64, entries: &[Value]| {
        fixture.put(LIST, &json!({"version": version, "entries": entries}));
        let mut runs = [sweep.clone(), sweep.clone()];
        ebb_service::history::calls::renew(&mut runs, Reach::AllAccounts, &fixture.deps).await;
        assert_eq!(runs[1].stuck, []);
        Vec::from_iter(runs[0].stuck.iter().map(|call| call.name.as_str())).join(" ")
    };
    assert_eq!(open(5, &entries).await, "Carts Orders");
    assert_eq!(open(999, &[]).await, "Carts Orders", "the list cannot be read");
    assert_eq!(open(5, &entries[..1]).await, "Carts");
    entries[0]["dismissed"] = true.into();
    assert_eq!(open(5, &entries).await, "Orders");
    fixture.put("ebb/kept/cdkd/Shop/us-east-1.json", &json!(Kept::new(T + Duration::from_hours(1), "Ana", "demo", T)));
    assert_eq!(open(5, &entries).await, "");
}
