//! Which stacks of a sweep wait for others, cell by cell, and how a cycle goes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_engine::RunOutput;
use ebb_engine::keeps::Kept;
use ebb_engine::stack_order::group::{Group, GroupRow};
use ebb_engine::stack_order::named;
use ebb_engine::stack_order::named::NamedStack;
use ebb_engine::stored::record::Counts;
use ebb_engine::sweep::payload::{Item, ReadResultRequest, StackResult, WaveAnswer};
use ebb_engine::sweep::select::Problem;
use ebb_engine::sweep::{Selection, Sweep};
use ebb_model::cdkd::deployment::Deployment;
use ebb_model::{Bucket, Instant, Put, Request, RunResult, StackKey, When};
use ebb_render::command::Ebb;
use serde_json::{Value, json};

use super::{authorize, begun, check, key, read, request, select, stacks, summary, wave};
use crate::testing::{Fixture, Segment, T, run};

const OLD: Instant = Instant::from_millis(1_764_640_000_000);
const TABLE: &str = "arn:aws:dynamodb:us-east-1:123456789012:table/orders";
const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:news";

pub(super) fn row(resource_type: &str, id: &str, properties: Value) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "dependencies": []})
}

pub(super) fn state(resources: Value) -> Value {
    json!({"version": 11, "region": "us-east-1", "resources": resources, "lastModified": OLD})
}

pub(super) fn with(mut state: Value, field: &str, value: Value) -> Value {
    state[field] = value;
    state
}

fn data() -> Value {
    let table = with(row("AWS::DynamoDB::Table", "orders", json!({})), "attributes", json!({"Arn": TABLE}));
    let data = state(json!({"Table": table, "Topic": row("AWS::SNS::Topic", TOPIC, json!({}))}));
    with(with(data, "outputs", json!({"Url": "x"})), "exportNames", json!(["Url"]))
}

pub(super) fn topic(stack: &str) -> String {
    format!("arn:aws:sns:us-east-1:123456789012:{stack}")
}

/// A stack with a topic of its own.
fn naming(stack: &str, value: &str) -> Value {
    let link = row("AWS::SSM::Parameter", &format!("link-of-{stack}"), json!({"Value": value}));
    state(json!({"Link": link, "Own": row("AWS::SNS::Topic", &topic(stack), json!({}))}))
}

fn importing(state: Value, from: &str) -> Value {
    with(state, "imports", json!([{"sourceStack": from, "sourceRegion": "us-east-1", "exportName": "Url"}]))
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Tied {
    Imports,
    NeedsStore,
    NeedsOther,
    Grants,
    Watches,
    ReadsOnly,
}

fn api(tied: Tied) -> Value {
    let document = |statement: Value| json!({"Statement": [statement]});
    match tied {
        Tied::Imports => importing(naming("Api", "x"), "Data"),
        Tied::NeedsStore => naming("Api", TABLE),
        Tied::NeedsOther => naming("Api", TOPIC),
        Tied::Grants => {
            let document = document(json!({"Effect": "Allow", "Action": "*", "Resource": TABLE}));
            state(json!({"Grant": row("AWS::IAM::Policy", "Grant", json!({"Roles": ["App"], "PolicyDocument": document}))}))
        }
        Tied::Watches => {
            let document =
                document(json!({"Effect": "Allow", "Principal": "*", "Condition": {"ArnEquals": {"aws:SourceArn": TOPIC}}}));
            state(json!({"Admit": row("AWS::SQS::QueuePolicy", "Admit", json!({"Queues": ["q"], "PolicyDocument": document}))}))
        }
        Tied::ReadsOnly => with(
            naming("Api", "y"),
            "outputReads",
            json!([{"sourceStack": "Data", "sourceRegion": "us-east-1", "outputName": "Url"}]),
        ),
    }
}

pub(super) fn bucket(vars: &[(&'static str, &'static str)], states: &[(&str, Value)]) -> Fixture {
    let fixture = Fixture::with(vars);
    for (stack, state) in states {
        fixture.put(&key(stack), &state.to_string());
    }
    fixture
}

async fn selection(fixture: &Fixture, request: Value) -> (Sweep, Selection) {
    let sweep = read(fixture, request).await.sweep.unwrap();
    let selected = [select(fixture, &sweep, 0).await];
    let sweep = authorize(fixture, &sweep, &selected).await.sweep;
    let selection = serde_json::from_str(&fixture.object(&sweep.selection_key(0)).unwrap()).unwrap();
    (sweep, selection)
}

fn chosen(selection: &Selection) -> Vec<&str> {
    selection.chosen.iter().map(|chosen| chosen.stack.as_str()).collect()
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    Goes,
    GoesAfter,
    Waits,
    NeedsAttention,
}

fn fate(selection: &Selection, stack: &str) -> Fate {
    if let Some(chosen) = selection.chosen.iter().find(|chosen| chosen.stack == stack) {
        return if chosen.after.is_empty() { Fate::Goes } else { Fate::GoesAfter };
    }
    let excluded = selection.excluded.iter().find(|excluded| excluded.stack == stack).unwrap();
    assert_eq!(excluded.code, "ActiveImports", "{excluded:?}");
    if excluded.problem == Some(Problem::StillNeeded) { Fate::NeedsAttention } else { Fate::Waits }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Other {
    Chosen,
    Kept,
    Young,
    Excluded,
    Denied,
    YoungAndDenied,
    Elsewhere,
}

#[tokio::test(start_paused = true)]
async fn each_cell_of_the_table() {
    use Fate::{Goes, GoesAfter, NeedsAttention, Waits};
    let others =
        [Other::Chosen, Other::Kept, Other::Young, Other::Excluded, Other::Denied, Other::YoungAndDenied, Other::Elsewhere];
    let needed = [GoesAfter, Waits, Waits, NeedsAttention, NeedsAttention, NeedsAttention, NeedsAttention];
    for (tied, expected) in [
        // cdkd looks for an export under the importer's prefix only.
        (Tied::Imports, [GoesAfter, Waits, Waits, Waits, Waits, Waits, Goes]),
        (Tied::NeedsStore, needed),
        (Tied::NeedsOther, needed),
        (Tied::Grants, [GoesAfter, Waits, Waits, Goes, Goes, Goes, Goes]),
        (Tied::Watches, [Goes; 7]),
        (Tied::ReadsOnly, [GoesAfter, Waits, Waits, Goes, Goes, Goes, Goes]),
    ] {
        for (other, expected) in others.into_iter().zip(expected) {
            let denied = if matches!(other, Other::Denied | Other::YoungAndDenied) { "Api" } else { "Prod" };
            let fixture = bucket(&[("EBB_DENY_STACKS", denied)], &[("Data", data())]);
            let at = if matches!(other, Other::Young | Other::YoungAndDenied) { T - Duration::from_secs(1) } else { OLD };
            let prefix = if other == Other::Elsewhere { "team" } else { "cdkd" };
            let api_key = StackKey::new(prefix, "Api", "us-east-1");
            fixture.put(&api_key.state(), &with(api(tied), "lastModified", at.as_millis().into()).to_string());
            if other == Other::Kept {
                fixture.put(&api_key.kept(), &json!(Kept::new(T + Duration::from_secs(1), "Ana", "load test", T)).to_string());
            }
            let exclude = if other == Other::Excluded { "Api" } else { "Prod" };
            let (_, selection) = selection(&fixture, request(json!({"olderThan": "72h", "exclude": [exclude]}))).await;
            assert_eq!(fate(&selection, "Data"), expected, "{tied:?} {other:?}");
            for waiting in selection.excluded.iter().filter(|excluded| excluded.stack == "Data") {
                assert!(waiting.reason.starts_with("Api in us-east-1"), "{waiting:?}");
                assert_eq!(waiting.reason.contains("import"), tied == Tied::Imports, "{waiting:?}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_waits_stays_and_only_the_first_of_a_chain_needs_attention() {
    let states =
        [("Data", data()), ("Api", api(Tied::Grants)), ("Mid", naming("Mid", TOPIC)), ("Web", naming("Web", &topic("Mid")))];
    let fixture = bucket(&[], &states);
    let (sweep, selection) = selection(&fixture, request(json!({"names": ["*"], "exclude": ["Web"]}))).await;
    assert_eq!(["Api", "Mid", "Data"].map(|stack| fate(&selection, stack)), [Fate::Goes, Fate::NeedsAttention, Fate::Waits]);
    let end =
        check(&fixture, json!({"action": "summarize", "sweep": sweep, "selected": [select(&fixture, &sweep, 0).await]})).await;
    assert_eq!((&end["error"], &end["output"]["waitingForOthers"]), (&json!("Partial"), &json!(1)));
    assert!(end["output"]["nextStep"].as_str().unwrap().contains("for StillNeeded, tear down or change the stack"));
    assert!(
        fixture.object(&sweep.report_page_key(0)).unwrap().contains("Mid in us-east-1 uses Topic in Link, and is not deleted")
    );
}

#[tokio::test(start_paused = true)]
async fn an_importer_goes_before_a_producer_that_needs_it() {
    let states = [
        ("Api", importing(naming("Api", "x"), "Base")),
        ("Base", with(naming("Base", &topic("Api")), "outputs", json!({"Url": "x"}))),
    ];
    for (names, expected) in [("*", vec!["Api", "Base"]), ("Api", vec!["Api"])] {
        let (_, selection) = selection(&bucket(&[], &states), request(json!({"names": [names]}))).await;
        assert_eq!((chosen(&selection), selection.chosen[0].goes_with.len()), (expected, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn a_neighbour_of_many_stacks_is_read_once() {
    let links: BTreeMap<String, Value> = (0..5)
        .map(|n| (format!("L{n}"), row("AWS::SSM::Parameter", &format!("l{n}"), json!({"Value": topic(&format!("S{n}"))}))))
        .collect();
    let fixture = bucket(&[], &[("Hub", state(json!(links)))]);
    for stack in (0..5).map(|n| format!("S{n}")) {
        fixture.put(&key(&stack), &naming(&stack, "x").to_string());
    }
    let (_, selection) = selection(&fixture, request(json!({"names": ["S*"]}))).await;
    assert_eq!(selection.excluded.iter().filter(|excluded| excluded.waits()).count(), 5);
    assert_eq!(fixture.calls().iter().filter(|call| **call == format!("GET {}", key("Hub"))).count(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_stack_stays_if_one_that_needs_it_fails() {
    for tied in [Tied::NeedsStore, Tied::Grants] {
        let fixture = bucket(&[], &[("Data", data()), ("Api", api(tied))]);
        let (sweep, selected) = begun(&fixture).await;
        let first = wave(&fixture, &sweep, 0, &[]).await;
        assert_eq!(stacks(&first), ["Api"]);
        assert!(next(&fixture, &sweep, &first, |_| RunResult::Partial).await.items.is_empty());
        let blocked = ("Data".into(), "Blocked".into(), "Api in us-east-1 needs it and is not deleted".into());
        assert_eq!(summary(&fixture, &sweep, &selected).await[1], blocked);
    }
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_counts_what_goes_earlier_as_gone() {
    let fixture = bucket(&[], &[("Data", data()), ("Api", api(Tied::Grants)), ("Mid", naming("Mid", TABLE))]);
    let (sweep, _) = selection(&fixture, json!({"name": "old", "dryRun": true, "select": {"names": ["*"]}})).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    assert_eq!(stacks(&first), ["Api", "Mid"]);
    let planned = |item: &Item| StackResult {
        run_id: Some(format!("plan-{}", item.n)),
        guarded: Some(0),
        ..StackResult::new(item.n, item.step, RunResult::DryRun, "")
    };
    let results: Vec<StackResult> = first.items.iter().map(planned).collect();
    let second = wave(&fixture, &sweep, first.step, &results).await;
    assert_eq!(second.items[0].request["afterPlans"], json!(["us-east-1/Api/plan-0", "us-east-1/Mid/plan-1"]));
}

#[tokio::test(start_paused = true)]
async fn only_a_plan_orders_stacks_that_record_one_resource_and_none_blocks_another() {
    let sharing = || bucket(&[], &[("A", data()), ("B", data()), ("C", data())]);
    let (_, unplanned) = selection(&sharing(), json!({"name": "old", "confirm": "old", "select": {"names": ["*"]}})).await;
    assert_eq!(unplanned.groups(), 3);

    let (_, planned) = selection(&sharing(), json!({"name": "old", "dryRun": true, "select": {"names": ["*"]}})).await;
    let free = |group: &Group| group.free(false).iter().map(|row| row.stack.clone()).collect::<Vec<String>>();
    let group = Group::begin(&planned, 0);
    assert_eq!(free(&group), ["A", "B"]);
    let ends = [StackResult::new(0, 0, RunResult::Refused, ""), StackResult::new(1, 0, RunResult::Deleted, "")];
    assert_eq!(free(&group.start(vec![(0, Ok(())), (1, Ok(()))], false).advance(&ends, false)), ["C"]);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_checks_a_container_with_contents_of_a_stack_that_goes() {
    let bus = state(json!({"Bus": row("AWS::Events::EventBus", "orders-bus", json!({"Name": "orders-bus"}))}));
    for on in ["orders-bus", "default"] {
        let rule = state(json!({"Rule": row("AWS::Events::Rule", "listens", json!({"EventBusName": on}))}));
        let fixture = bucket(&[], &[("Platform", bus.clone()), ("Preview", rule)]);
        let mut run = run("Platform", "us-east-1", json!({"dryRun": true}));
        run.goes_with = vec!["Preview".into()];
        let answer = Segment::new(&fixture, run).plan().await;
        // The worker adds what the other stack has in it.
        assert_eq!(Vec::from_iter(answer.tasks.iter().map(|task| task.own_contents)), [Some(0)], "{on}");
    }
}

fn cycle() -> Fixture {
    bucket(&[], &[("A", naming("A", &topic("B"))), ("B", naming("B", &topic("A")))])
}

/// `Partial` for the stack A is a teardown that only had to leave something for the other stack.
async fn next(fixture: &Fixture, sweep: &Sweep, last: &WaveAnswer, ends: impl Fn(&str) -> RunResult) -> WaveAnswer {
    let result = |item: &Item| {
        let stack = item.request["stack"].as_str().unwrap();
        let counts = Counts { blocked: 1, failed: usize::from(stack != "A"), ..Counts::default() };
        StackResult { counts: Some(counts), ..StackResult::new(item.n, item.step, ends(stack), "") }
    };
    wave(fixture, sweep, last.step, &Vec::from_iter(last.items.iter().map(result))).await
}

#[tokio::test(start_paused = true)]
async fn a_stack_of_a_cycle_is_torn_down_once_more_unless_the_other_failed_or_it_was_deployed() {
    for (result_of_b, is_deployed, end_of_a) in
        [(RunResult::Deleted, false, "Deleted"), (RunResult::Partial, false, "Partial"), (RunResult::Deleted, true, "Refused")]
    {
        let fixture = cycle();
        let (sweep, selected) = begun(&fixture).await;
        let checks = wave(&fixture, &sweep, 0, &[]).await;
        let first = next(&fixture, &sweep, &checks, |_| RunResult::DryRun).await;
        assert_eq!((stacks(&first), &first.items[0].request["goesWith"]), (vec!["A", "B"], &json!(["B"])));
        let metadata = if is_deployed { BTreeMap::new() } else { Deployment { at: OLD, ..Deployment::default() }.metadata() };
        let trimmed = Put { metadata, ..Put::json(with(naming("A", "x"), "lastModified", T.as_millis().into()).to_string()) };
        fixture.bucket.put(&key("A"), trimmed, When::Always).await.unwrap();
        let second = next(&fixture, &sweep, &first, |stack| if stack == "A" { RunResult::Partial } else { result_of_b }).await;
        if end_of_a == "Deleted" {
            assert_eq!((stacks(&second), &second.items[0].request["expectedLastModified"]), (vec!["A"], &json!(T)));
            assert_ne!(second.items[0].name, first.items[0].name);
            assert!(next(&fixture, &sweep, &second, |_| RunResult::Deleted).await.items.is_empty());
        } else {
            assert!(second.items.is_empty());
        }
        assert_eq!(summary(&fixture, &sweep, &selected).await[0].1, end_of_a);
    }
}

#[tokio::test(start_paused = true)]
async fn a_cycle_stays_whole_if_one_dry_run_is_not_clean() {
    let fixture = cycle();
    let (sweep, selected) = begun(&fixture).await;
    let checks = wave(&fixture, &sweep, 0, &[]).await;
    let ends = |stack: &str| if stack == "B" { RunResult::Refused } else { RunResult::DryRun };
    assert!(next(&fixture, &sweep, &checks, ends).await.items.is_empty());
    let rows = summary(&fixture, &sweep, &selected).await;
    assert_eq!((rows[0].1.as_str(), rows[1].1.as_str()), ("Blocked", "Refused"));
}

#[tokio::test(start_paused = true)]
async fn a_limit_never_splits_a_cycle() {
    for (limit, expected) in [(1, vec!["C"]), (2, vec!["A", "B"])] {
        let total = with(request(json!({"names": ["*"]})), "totalLimit", limit.into());
        for request in [request(json!({"names": ["*"], "limit": limit})), total] {
            let fixture = cycle();
            fixture.put(&key("C"), &naming("C", "x").to_string());
            assert_eq!(chosen(&selection(&fixture, request).await.1), expected);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_with_goes_with_says_which_of_these_stacks_need_it() {
    let fixture = bucket(&[], &[("Data", data()), ("Api", api(Tied::NeedsStore)), ("Free", naming("Free", "x"))]);
    let mut run = run("Data", "us-east-1", json!({"dryRun": true}));
    run.goes_with = vec!["Api".into(), "Free".into()];
    let mut segment = Segment::new(&fixture, run);
    let mut answer = segment.plan().await;
    if answer.output.is_none() {
        segment.all(ebb_engine::TaskOutcome::Checked(ebb_model::Preflight::Clear), &[]);
        answer = segment.plan().await;
    }
    assert_eq!(answer.output.unwrap()["neededBy"], json!([{"stack": "Api", "region": "us-east-1", "imports": false}]));

    fixture.put(&key("Api"), &api(Tied::Imports).to_string());
    let refused = fixture.check(json!({"stack": "Data", "dryRun": true, "goesWith": ["Api"]})).await.output.unwrap();
    assert_eq!((&refused["result"], &refused["neededBy"][0]["imports"]), (&json!("ActiveImports"), &json!(true)));
    assert_eq!(refused.get("nextInputs"), None);
}

#[tokio::test(start_paused = true)]
async fn a_neighbour_that_comes_after_the_choice_counts_as_one_that_was_there() {
    for tied in [Tied::Imports, Tied::NeedsStore, Tied::NeedsOther, Tied::Grants, Tied::Watches, Tied::ReadsOnly] {
        for exclude in ["Prod", "Api"] {
            let asked = request(json!({"olderThan": "72h", "exclude": [exclude]}));
            let young = with(api(tied), "lastModified", T.as_millis().into());
            let (_, there) = selection(&bucket(&[], &[("Data", data()), ("Api", young.clone())]), asked.clone()).await;

            let fixture = bucket(&[], &[("Data", data())]);
            let (sweep, _) = selection(&fixture, asked).await;
            fixture.put(&key("Api"), &young.to_string());
            let started = wave(&fixture, &sweep, 0, &[]).await;
            let (_, result, message) = summary(&fixture, &sweep, &[select(&fixture, &sweep, 0).await]).await.remove(0);
            let later = match result.as_str() {
                _ if stacks(&started) == ["Data"] => Fate::Goes,
                "Blocked" => Fate::Waits,
                "ActiveImports" => Fate::NeedsAttention,
                other => panic!("{other}: {message}"),
            };
            assert_eq!(later, fate(&there, "Data"), "{tied:?}, without {exclude}");
            assert!(later == Fate::Goes || message.starts_with("Api in us-east-1"), "{message}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_waits_for_the_next_life_of_one_that_the_sweep_has_deleted() {
    let fixture = bucket(&[], &[("Data", data()), ("Api", api(Tied::Grants))]);
    let (sweep, selected) = begun(&fixture).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    fixture.put(&key("Api"), &with(api(Tied::Grants), "lastModified", T.as_millis().into()).to_string());
    assert!(next(&fixture, &sweep, &first, |_| RunResult::Deleted).await.items.is_empty());
    assert_eq!(summary(&fixture, &sweep, &selected).await[1].1, "Blocked");
}

#[tokio::test(start_paused = true)]
async fn no_stack_of_a_cycle_starts_if_one_that_would_start_later_has_changed() {
    let names = Vec::from_iter((0..7).map(|n| format!("S{n}")));
    let ring = |n: usize| naming(&names[n], &topic(&names[(n + 1) % 7]));
    let fixture = bucket(&[], &Vec::from_iter((0..7).map(|n| (names[n].as_str(), ring(n)))));
    let (sweep, _) = begun(&fixture).await;
    let first = wave(&fixture, &sweep, 0, &[]).await;
    let rest = next(&fixture, &sweep, &first, |_| RunResult::DryRun).await;
    assert!(first.items.iter().chain(&rest.items).all(|item| item.request["dryRun"] == true));
    fixture.put(&key("S6"), &with(ring(6), "lastModified", T.as_millis().into()).to_string());
    assert!(next(&fixture, &sweep, &rest, |_| RunResult::DryRun).await.items.is_empty());
}

/// Each execution with its `goesWith`, when every dry run is clean and every stack but `fails` is deleted.
fn played(mut group: Group, fails: &str, next: fn(&Group) -> Vec<&GroupRow>) -> BTreeMap<String, Vec<String>> {
    let mut played: BTreeMap<String, Vec<String>> = BTreeMap::new();
    loop {
        let turn = Vec::from_iter(next(&group).into_iter().cloned());
        if turn.is_empty() {
            return played;
        }
        let mut results = Vec::new();
        for row in &turn {
            let ends = if row.stack == fails { RunResult::Partial } else { RunResult::Deleted };
            let result = if group.needs_check(row) { RunResult::DryRun } else { ends };
            results.push(StackResult::new(row.n, group.step, result, ""));
        }
        group = group.start(turn.iter().map(|row| (row.n, Ok(()))).collect(), false);
        for (row, result) in group.stacks.iter().filter_map(|row| Some((row, results.iter().find(|result| result.n == row.n)?))) {
            let names = |rows: Vec<&GroupRow>| BTreeSet::from_iter(rows.iter().map(|row| row.stack.clone()));
            let after = names(group.stacks.iter().filter(|other| row.after.contains(&other.n)).collect());
            let with = names(group.going_with(row));
            played.entry(row.stack.clone()).or_default().push(format!("{} after {after:?} with {with:?}", result.result));
        }
        group = group.advance(&results, false);
    }
}

/// The stacks as `ebb destroy` learns of them: from a dry run of each with all others in `goesWith`.
async fn named_stack(fixture: &Fixture, stack: &str, all: [&str; 3]) -> NamedStack {
    let mut run = run(stack, "us-east-1", json!({"dryRun": true}));
    run.goes_with = all.iter().filter(|other| **other != stack).map(|other| (*other).to_owned()).collect();
    let mut output = json!({"result": "DryRun"});
    crate::stack_order::needed_by::add(Some(&mut output), crate::stack_order::needed_by::ties(&run, &fixture.deps))
        .await
        .unwrap();
    let needed_by = serde_json::from_value(output["neededBy"].clone()).unwrap_or_default();
    NamedStack { stack: stack.into(), region: run.region, needed_by }
}

/// Of three stacks, each is free of, needs or imports from each other one.
#[tokio::test(start_paused = true)]
async fn a_sweep_and_the_command_start_the_same_stacks_with_the_same_others() {
    const ALL: [&str; 3] = ["A", "B", "C"];
    let mut cycles = 0;
    for situation in (1..3_usize.pow(6)).step_by(5) {
        let mut ties = (0..6).map(|place| situation / 3_usize.pow(place) % 3);
        let fixture = Fixture::new();
        for stack in ALL {
            let (mut needs, mut imports) = (Vec::new(), Vec::new());
            for other in ALL.into_iter().filter(|other| *other != stack) {
                match ties.next() {
                    Some(1) => needs.push(topic(other)),
                    Some(2) => imports.push(json!({"sourceStack": other, "sourceRegion": "us-east-1", "exportName": "Url"})),
                    _ => {}
                }
            }
            let state = with(with(naming(stack, &needs.join(" ")), "imports", imports.into()), "outputs", json!({"Url": "x"}));
            fixture.put(&key(stack), &state.to_string());
        }
        let mut stacks = Vec::new();
        for stack in ALL {
            stacks.push(named_stack(&fixture, stack, ALL).await);
        }
        let (_, selection) = selection(&fixture, request(json!({"names": ["*"]}))).await;
        cycles += usize::from(selection.chosen.iter().any(|chosen| !chosen.goes_with.is_empty()));
        for fails in ["", "A", "B", "C"] {
            let groups = (0..selection.groups()).map(|group| Group::begin(&selection, group));
            let swept = BTreeMap::from_iter(groups.flat_map(|group| played(group, fails, |group| group.free(false))));
            for typed in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
                let group = named::group(&typed.map(|n| stacks[n].clone())).unwrap();
                assert_eq!(played(group, fails, Group::next_turn), swept, "{stacks:?}, typed {typed:?}, {fails} fails");
            }
        }
    }
    assert!(cycles > 20, "{cycles}");
}

#[tokio::test(start_paused = true)]
async fn the_refusal_of_a_stack_in_a_cycle_names_all_that_have_to_go_and_no_member_to_go_first() {
    let ring = [("A", "B"), ("B", "C"), ("C", "A"), ("Web", "B"), ("Tool", "Web")].map(|(by, on)| (by, naming(by, &topic(on))));
    let fixture = bucket(&[], &ring);
    for (stack, commands) in [
        ("A", vec!["ebb destroy Tool Web", "ebb destroy Tool Web B C A"]),
        ("Web", vec!["ebb destroy Tool", "ebb destroy Tool Web"]),
    ] {
        let asked = json!({"stack": stack, "dryRun": true});
        let output: RunOutput = serde_json::from_value(fixture.check(asked.clone()).await.output.unwrap()).unwrap();
        assert_eq!(output.message.contains("so none can be deleted first"), stack == "A", "{}", output.message);
        let printed = ebb_render::advice::requests::after(
            &Ebb { name: "ebb".into(), ..Ebb::default() },
            &Request::from_json(&asked),
            &RunOutput { choices: Vec::new(), ..output },
        );
        assert_eq!(Vec::from_iter(printed.iter().map(|next| next.command.split(" --").next().unwrap())), commands);
    }
}

#[tokio::test(start_paused = true)]
async fn stacks_that_import_from_each_other_are_advised_a_deployment_and_no_teardown() {
    let exporting = |stack| with(with(naming(stack, "y"), "outputs", json!({"Url": "x"})), "exportNames", json!(["Url"]));
    for (b, is_stuck) in [(importing(exporting("B"), "A"), true), (exporting("B"), false)] {
        let fixture = bucket(&[], &[("A", importing(exporting("A"), "B")), ("B", b)]);
        let asked = json!({"stack": "B", "dryRun": true});
        let output: RunOutput = serde_json::from_value(fixture.check(asked.clone()).await.output.unwrap()).unwrap();
        assert_eq!(output.message.ends_with("Deploy one of them without its import"), is_stuck, "{}", output.message);
        assert_eq!(output.next_step.as_ref().unwrap().contains("down first"), !is_stuck);
        let printed = ebb_render::advice::requests::after(&Ebb::default(), &Request::from_json(&asked), &output);
        assert_eq!(printed.is_empty(), is_stuck);
    }
}

#[tokio::test(start_paused = true)]
async fn a_plan_is_not_clean_if_what_stays_needs_a_stack_of_its_cycle() {
    const TRIGGER: &str = "arn:aws:lambda:us-east-1:123456789012:function:trigger";
    for is_used in [true, false] {
        let trigger = row("AWS::Lambda::Function", "trigger", json!({"Environment": {"Variables": {"TABLE": TABLE}}}));
        let prod = naming("Prod", if is_used { TRIGGER } else { "x" });
        let fixture = bucket(&[], &[("Data", data()), ("Auth", state(json!({"Trigger": trigger}))), ("Prod", prod)]);
        let mut run = run("Auth", "us-east-1", json!({"dryRun": true}));
        (run.goes_with, run.retain_resources) = (vec!["Data".into()], vec!["Trigger".into()]);
        let output = Segment::new(&fixture, run).plan_after_checks().await.output;
        let result = StackResult::read(&ReadResultRequest { n: 0, step: 0, output, error: None, cause: None });
        assert_eq!(result.is_clean_plan(), !is_used, "{result:?}");
        assert!(result.message.is_none_or(|why| why.starts_with("what Auth retains needs Data/Table")));
    }
}

#[tokio::test(start_paused = true)]
async fn a_plan_is_not_clean_if_only_a_mark_would_protect_the_key_of_another_member() {
    const KEY: &str = "11111111-1111-1111-1111-111111111111";
    let arn = format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}");
    let function = row("AWS::Lambda::Function", "trigger", json!({"KmsKeyArn": arn}));
    let topic = row("AWS::SNS::Topic", TOPIC, json!({"KmsMasterKeyId": arn}));
    let table = row("AWS::DynamoDB::Table", "orders", json!({"SSESpecification": {"KMSMasterKeyId": arn}}));
    for (user, user_policy, key_policy, is_clean) in [
        (&function, "Retain", "Delete", false),
        (&topic, "Retain", "Delete", false),
        (&function, "Delete", "Delete", true),
        (&function, "Retain", "Retain", true),
        (&table, "Retain", "Delete", true),
    ] {
        let keys = state(json!({"Key": with(row("AWS::KMS::Key", KEY, json!({})), "deletionPolicy", key_policy.into())}));
        let auth = state(json!({"User": with(user.clone(), "deletionPolicy", user_policy.into())}));
        let fixture = bucket(&[], &[("Keys", keys), ("Auth", auth)]);
        let mut run = run("Auth", "us-east-1", json!({"dryRun": true}));
        run.goes_with = vec!["Keys".into()];
        let output = Segment::new(&fixture, run).plan_after_checks().await.output;
        let result = StackResult::read(&ReadResultRequest { n: 0, step: 0, output, error: None, cause: None });
        assert_eq!(result.is_clean_plan(), is_clean, "{user} {user_policy} {key_policy}: {result:?}");
        assert!(result.message.is_none_or(|why| why.starts_with("what Auth retains needs Keys/Key")));
    }
}

fn parent(policy: &str) -> Value {
    state(json!({"Child": with(row("AWS::CloudFormation::Stack", "child", json!({})), "deletionPolicy", policy.into())}))
}

#[tokio::test(start_paused = true)]
async fn the_second_teardown_of_a_member_accepts_only_the_deployment_of_its_plan() {
    for (case, trimmed_from, child_at, has_plan, is_accepted) in [
        ("only trimmed", Some(OLD), OLD, true, true),
        ("deployed again", None, OLD, true, false),
        ("deployed again, and trimmed", Some(OLD + Duration::from_millis(1)), OLD, true, false),
        ("only the nested stack is deployed again", Some(OLD), OLD + Duration::from_millis(1), true, false),
        ("without a plan", Some(OLD), OLD, false, false),
    ] {
        let fixture = bucket(&[], &[("A~Child", with(naming("Child", "x"), "lastModified", child_at.as_millis().into()))]);
        let metadata = trimmed_from.map(|at| Deployment { at, ..Deployment::default() }.metadata()).unwrap_or_default();
        let root = Put { metadata, ..Put::json(with(parent("Delete"), "lastModified", T.as_millis().into()).to_string()) };
        fixture.bucket.put(&key("A"), root, When::Always).await.unwrap();
        let mut run = run("A", "us-east-1", json!({}));
        run.goes_with = vec!["B".into()];
        run.expected_last_modified = Some(OLD);
        run.plan = has_plan.then(|| run.run_id.clone());
        let at = fixture.deps.neighbourhood(&*fixture.bucket, &run);
        match crate::survey::tree(at, &fixture.deps.guardrails, true).await {
            Ok(survey) => assert!(is_accepted && survey.is_some(), "{case}"),
            Err(refusal) => assert!(!is_accepted && refusal.is(ebb_model::Refusal::DeployedAgain), "{case}: {refusal:?}"),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_second_teardown_of_a_member_accepts_a_nested_state_that_was_newer_at_its_plan() {
    for (trimmed_from, is_accepted) in [(OLD + Duration::from_millis(1), true), (OLD + Duration::from_millis(2), false)] {
        let child = with(naming("Child", "x"), "lastModified", (OLD + Duration::from_millis(1)).as_millis().into());
        let fixture = bucket(&[], &[("A", parent("Delete")), ("A~Child", child)]);
        let plan = run("A", "us-east-1", json!({"dryRun": true}));
        Segment::new(&fixture, plan.clone()).plan_after_checks().await;

        let metadata = Deployment { at: trimmed_from, ..Deployment::default() }.metadata();
        let root = Put { metadata, ..Put::json(with(parent("Delete"), "lastModified", T.as_millis().into()).to_string()) };
        fixture.bucket.put(&key("A"), root, When::Always).await.unwrap();
        let mut run = run("A", "us-east-1", json!({}));
        run.goes_with = vec!["B".into()];
        run.expected_last_modified = Some(OLD);
        run.plan = Some(plan.run_id);
        let survey =
            crate::survey::tree(fixture.deps.neighbourhood(&*fixture.bucket, &run), &fixture.deps.guardrails, true).await;
        assert_eq!(survey.is_ok(), is_accepted, "{trimmed_from:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_run_counts_on_a_nested_stack_that_outlasts_its_parent() {
    for (case, ping, child, is_counted_on) in [
        ("deleted", parent("Delete"), parent("Delete"), true),
        ("retained", parent("Delete"), parent("Retain"), false),
        ("inside a retained one", parent("Retain"), parent("Delete"), false),
        ("not listed", parent("Delete"), naming("Child", "x"), false),
    ] {
        let states = [("Pong", data()), ("Ping", ping), ("Ping~Child", child), ("Ping~Child~Child", naming("User", TABLE))];
        let fixture = bucket(&[], &states);
        let mut run = run("Pong", "us-east-1", json!({"dryRun": true}));
        run.goes_with = vec!["Ping".into()];
        let output = Segment::new(&fixture, run).plan_after_checks().await.output.unwrap();
        assert_eq!(output["plan"]["retained"], if is_counted_on { json!([]) } else { json!(["Pong/Table"]) }, "{case}");

        fixture.put(&key("Ping~Child~Child"), &naming("User", TOPIC).to_string());
        let asked = json!({"stack": "Pong", "confirm": "Pong", "goesWith": ["Ping"]});
        let refusal = fixture.check(asked.clone()).await.fail.error;
        assert_eq!(refusal.as_deref(), (!is_counted_on).then_some("ActiveImports"), "{case}");
        assert_eq!(fixture.check(with(asked, "retainResources", json!(["Topic"]))).await.fail.error, None, "{case}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_dry_run_with_lock_wait_says_whether_its_stack_is_locked() {
    for is_locked in [true, false] {
        let fixture = bucket(&[], &[("Data", data()), ("Api", api(Tied::Imports))]);
        if is_locked {
            let lock = json!({"owner": "maria@build-7:1", "operation": "deploy", "timestamp": T, "expiresAt": T + Duration::from_mins(30)});
            fixture.put("cdkd/Data/us-east-1/lock.json", &lock.to_string());
        }
        let asked = json!({"stack": "Data", "dryRun": true, "goesWith": ["Api"], "lockWait": 60});
        let output: RunOutput = serde_json::from_value(fixture.check(asked).await.output.unwrap()).unwrap();
        assert_eq!(output.result, RunResult::ActiveImports);
        assert_eq!(output.warning_kinds.contains_key(&ebb_model::WarningKind::Locked), is_locked);
    }
}

#[tokio::test(start_paused = true)]
async fn the_advice_for_a_locked_stack_with_an_importer_waits_for_the_lock() {
    for is_locked in [true, false] {
        let fixture = bucket(&[], &[("Data", data()), ("Api", api(Tied::Imports))]);
        if is_locked {
            let lock = json!({"owner": "maria@build-7:1", "operation": "deploy", "timestamp": T, "expiresAt": T + Duration::from_mins(30)});
            fixture.put("cdkd/Data/us-east-1/lock.json", &lock.to_string());
        }
        let asked = json!({"stack": "Data", "dryRun": true});
        let output: RunOutput = serde_json::from_value(fixture.check(asked.clone()).await.output.unwrap()).unwrap();
        assert_eq!(output.result, RunResult::ActiveImports);
        let ebb = ebb_render::command::Ebb::new("ebb", "us-east-1");
        let view = ebb_render::view::ResultView::in_brief(&output, &Request::from_json(&asked), "", &ebb);
        let command = &view.commands[0].command;
        assert!(command.contains("Api"), "{command}");
        assert_eq!(command.contains("--lock-wait"), is_locked, "{command}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_role_of_a_producer_that_the_sweep_deletes_too_raises_no_doubt() {
    let mut admitting = super::night::importing(data(), "Api");
    admitting["resources"]["Grant"] = api(Tied::Grants)["resources"]["Grant"].take();
    let fixture = bucket(&[], &[("Data", admitting), ("Api", state(json!({"Role": row("AWS::IAM::Role", "App", json!({}))})))]);
    let (sweep, _) = begun(&fixture).await;
    let mut answer = wave(&fixture, &sweep, 0, &[]).await;
    while answer.items[0].request["dryRun"] == true {
        let passed = StackResult::new(answer.items[0].n, answer.step, RunResult::DryRun, "");
        answer = wave(&fixture, &sweep, answer.step, &[StackResult { is_clean: Some(true), message: None, ..passed }]).await;
    }
    let request = &answer.items[0].request;
    assert!(request["confirm"] == "Data" && request["goesWith"].to_string().contains("Api"), "{request}");
}

#[tokio::test(start_paused = true)]
async fn the_grant_of_a_producer_counts_if_that_is_deployed_after_its_dry_run() {
    for is_deployed in [false, true] {
        let fixture = bucket(&[], &[("Data", super::night::importing(data(), "Api")), ("Api", api(Tied::Grants))]);
        let (sweep, _) = begun(&fixture).await;
        let passed = |answer: &WaveAnswer| {
            [StackResult {
                is_clean: Some(true),
                message: None,
                ..StackResult::new(answer.items[0].n, answer.step, RunResult::DryRun, "")
            }]
        };
        let first = wave(&fixture, &sweep, 0, &[]).await;
        let second = wave(&fixture, &sweep, first.step, &passed(&first)).await;
        assert_eq!(stacks(&second), ["Api"]);
        if is_deployed {
            fixture.put(&key("Api"), &with(api(Tied::Grants), "lastModified", json!(T)).to_string());
        }
        let request = &wave(&fixture, &sweep, second.step, &passed(&second)).await.items[0].request;
        assert_eq!((&request["confirm"], request["goesWith"].is_null()), (&json!("Data"), is_deployed), "{request}");
    }
}
