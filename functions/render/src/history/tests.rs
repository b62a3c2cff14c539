use ebb_api::finished::Finished;
use ebb_api::history::{History, HistoryFilter, HistoryRun};
use ebb_engine::Guardrails;
use ebb_model::{End, Execution, Instant, RunResult};
use serde_json::{Value, json};

use crate::history::add_end;
use crate::mail::notification;

const HOME: &str = "123456789012";
const SWEEP_ID: &str = "20260815T093012123Z-1a2b3c4d";

/// An execution that began and ended at `at`. Without an output it is still running.
fn run(machine: &str, name: &str, at: Instant, input: Value, output: Value) -> HistoryRun {
    let guardrails = Guardrails::from_vars(|name| (name == "EBB_APP").then(|| "ebb".to_owned())).unwrap();
    let arn = format!("arn:aws:states:us-east-1:{HOME}:execution:ebb-{machine}:{name}");
    let end = output["result"].as_str().and_then(RunResult::from_name).map(|result| {
        let status = match result {
            RunResult::Interrupted => "ABORTED",
            _ if result.succeeds() => "SUCCEEDED",
            _ => "FAILED",
        };
        End { status: status.into(), output: Some(output.to_string()), error: None, cause: Some(output.to_string()) }
    });
    let execution = Execution { input: input.to_string(), started_at: at, running: end.is_none(), redriven: false, end };
    let mut run = HistoryRun::begun(&arn, &execution, &guardrails).unwrap();
    if let Some(finished) = Finished::from_execution(&arn, execution) {
        add_end(&mut run, &finished, &notification(&finished, "ebb").unwrap().detail, at, &guardrails);
    }
    run
}

fn request(more: Value) -> Value {
    let mut request = json!({"stack": "Shop", "confirm": "Shop", "region": "us-east-1"});
    more.as_object().into_iter().flatten().for_each(|(name, value)| request[name] = value.clone());
    request
}

fn teardown(at: Instant, result: &str, more: Value) -> HistoryRun {
    run("teardown", &format!("run-{}", at.as_millis()), at, request(more), json!({ "result": result }))
}

fn sweep(at: Instant, pattern: &str, output: Value) -> HistoryRun {
    run(
        "sweep",
        &format!("run-{}", at.as_millis()),
        at,
        json!({"name": "old", "confirm": "old", "select": {"names": [pattern]}}),
        output,
    )
}

fn partial(stacks: Value, counts: Value) -> Value {
    json!({"result": "Partial", "stacks": stacks, "counts": counts})
}

fn shown(runs: Vec<HistoryRun>, filter: &HistoryFilter) -> Vec<HistoryRun> {
    History { runs, ..History::default() }.shown(filter).runs
}

/// What has become of the earliest run.
fn fate(runs: Vec<HistoryRun>) -> Value {
    json!(shown(runs, &HistoryFilter::default()).pop().unwrap().attention)["is"].take()
}

#[test]
fn only_a_later_run_of_the_same_stack_closes_a_failure() {
    let other_account = json!({"target": {"roleArn": "arn:aws:iam::210987654321:role/r"}});
    for (first, then, more, expected) in [
        ("Partial", "Deleted", json!({}), "mended"),
        ("Interrupted", "NothingToDo", json!({"ifExists": true}), "mended"),
        ("Partial", "Partial", json!({}), "triedAgain"),
        ("Partial", "still running", json!({}), "triedAgain"),
        ("LockHeld", "Refused", json!({}), "triedAgain"),
        ("Partial", "LockHeld", json!({}), "open"),
        ("Partial", "DryRun", json!({"dryRun": true}), "open"),
        ("Partial", "LeftoversDeleted", json!({"onlyLeftovers": true}), "open"),
        ("Partial", "Deleted", json!({"region": "eu-west-1"}), "open"),
        ("Partial", "Deleted", json!({"prefix": "team"}), "open"),
        ("Partial", "Deleted", json!({"stack": "Web", "confirm": "Web"}), "open"),
        ("Partial", "Deleted", other_account, "open"),
    ] {
        assert_eq!(
            fate(vec![
                teardown(Instant::from_millis(1), first, json!({})),
                teardown(Instant::from_millis(2), then, more.clone())
            ]),
            expected,
            "{first} {then} {more}"
        );
    }
    let runs = shown(
        vec![teardown(Instant::from_millis(1), "Deleted", json!({})), teardown(Instant::from_millis(2), "Partial", json!({}))],
        &HistoryFilter::default(),
    );
    assert!(runs[0].is_open(), "an earlier success mends nothing");
}

#[test]
fn a_stack_that_a_sweep_spares_has_not_failed() {
    let kept = |name: &str| {
        run("teardown", name, Instant::from_millis(1), request(json!({})), json!({"result": "Refused", "refusal": "Kept"}))
    };
    let failed = HistoryFilter { failed: true, ..HistoryFilter::default() };
    assert_eq!(shown(vec![kept(&format!("{SWEEP_ID}-0.0-Shop"))], &failed).len(), 0);
    let [by_hand] = &shown(vec![kept("by-hand")], &failed)[..] else { panic!() };
    assert_eq!((by_hand.is_open(), by_hand.summary.as_str()), (false, "not deleted (Kept)"));
}

#[test]
fn a_sweep_is_open_while_one_of_its_stacks_is() {
    let failure = teardown(Instant::from_millis(1), "Partial", json!({}));
    let shop = json!({"stack": "Shop", "region": "us-east-1", "account": HOME, "result": "Partial", "runId": failure.run_id});
    let fate_of_sweep = |output: Value, later: Vec<HistoryRun>| {
        let runs = shown(
            [vec![failure.clone(), sweep(Instant::from_millis(2), "S*", output)], later].concat(),
            &HistoryFilter::default(),
        );
        json!(runs[runs.len() - 2].attention)["is"].take()
    };
    let one = partial(json!([shop]), json!({"chosen": 1, "failed": 1}));
    let done = json!({"result": "Deleted", "counts": {"chosen": 1, "deleted": 1}});
    assert_eq!(fate_of_sweep(one.clone(), vec![]), "open");
    assert_eq!(fate_of_sweep(one.clone(), vec![teardown(Instant::from_millis(3), "Partial", json!({}))]), "open");
    assert_eq!(fate_of_sweep(one.clone(), vec![teardown(Instant::from_millis(3), "Deleted", json!({}))]), "settled");
    assert_eq!(fate_of_sweep(one.clone(), vec![sweep(Instant::from_millis(3), "S*", done.clone())]), "triedAgain");
    assert_eq!(
        fate_of_sweep(one.clone(), vec![sweep(Instant::from_millis(3), "Web*", done)]),
        "open",
        "the same name, and other stacks"
    );
    assert_eq!(fate_of_sweep(one, vec![sweep(Instant::from_millis(3), "S*", json!({"result": "Interrupted"}))]), "open");
    let cut = partial(json!([shop]), json!({"chosen": 9, "failed": 9}));
    assert_eq!(
        fate_of_sweep(cut, vec![teardown(Instant::from_millis(3), "Deleted", json!({}))]),
        "open",
        "the output lists only one of nine"
    );
}

#[test]
fn the_history_of_a_stack_has_the_sweeps_that_left_it_without_a_teardown() {
    let blocked = |stack: &str| json!({"stack": stack, "region": "us-east-1", "account": HOME, "result": "Blocked"});
    let runs = vec![sweep(
        Instant::from_millis(1),
        "*",
        partial(json!([blocked("Net"), blocked("Dns")]), json!({"chosen": 2, "blocked": 2})),
    )];
    let stacks = |name: &str| {
        let runs = shown(runs.clone(), &HistoryFilter { name: Some(name.into()), ..HistoryFilter::default() });
        Vec::from_iter(runs.into_iter().flat_map(|run| run.stacks).map(|left| left.stack.stack)).join(" ")
    };
    assert_eq!(["Net", "old", "Web"].map(stacks), ["Net", "Net Dns", ""]);
    assert_eq!(["net", "N*", "?ns", "W*"].map(stacks), ["Net", "Net", "Dns", ""]);
}

#[test]
fn the_execution_shows_what_has_started_it() {
    let by = |name: &str, input: Value| json!(run("teardown", name, Instant::from_millis(1), input, Value::Null).started_by);
    let plain = || request(json!({}));
    assert_eq!(by(&format!("{SWEEP_ID}-0.7-Shop"), plain()), json!({"is": "sweep", "sweepId": SWEEP_ID}));
    assert_eq!(by("Shop-09aa6947d4", plain()), json!({"is": "command"}));
    assert_eq!(by("from-console-plan-0123", plain()), json!({"is": "dashboard"}));
    assert_eq!(
        by("x", json!({"requestedBy": "210987654321", "request": plain()})),
        json!({"is": "account", "account": "210987654321"})
    );
    assert_eq!(by("7e57d004-2b97-4e7a-b45f-5387367791cd", plain()), Value::Null);
}

#[test]
fn an_event_without_a_target_says_nothing_about_the_stack_at_home() {
    let input = json!({"requestedBy": "210987654321", "request": request(json!({}))});
    let refused = run("teardown", "x", Instant::from_millis(1), input, json!({"result": "Refused", "refusal": "TargetMissing"}));
    assert_eq!((refused.accounts.join(" "), refused.place()), ("210987654321".to_owned(), None));
}

#[test]
fn others_learn_neither_an_external_id_nor_an_input_that_is_not_valid() {
    let target = json!({"roleArn": "arn:aws:iam::210987654321:role/r", "externalId": "hunter2"});
    let left = json!([{"stack": "Net", "region": "us-east-1", "account": "210987654321", "result": "Blocked"}]);
    let input = json!({"name": "n", "confirm": "n", "target": target, "select": {"names": ["N*"]}});
    let sweep_json = run("sweep", "x", Instant::from_millis(1), input, partial(left, json!({"chosen": 1, "blocked": 1})));
    assert!(sweep_json.stacks[0].place.is_some());
    for run in [
        sweep_json,
        teardown(Instant::from_millis(1), "Partial", json!({ "target": target })),
        teardown(Instant::from_millis(1), "InvalidRequest", json!({"pin": "hunter2"})),
    ] {
        let run = run.without_external_ids();
        let text = json!(run).to_string();
        assert!(!text.contains("hunter2"), "{text}");
        assert_eq!(serde_json::from_str::<HistoryRun>(&text).unwrap(), run);
    }
}

#[test]
fn a_list_that_is_cut_says_so_and_has_every_running_one() {
    let mut runs = Vec::from_iter((1..=3).map(|at| teardown(Instant::from_millis(at), "Deleted", json!({}))));
    runs.push(teardown(Instant::EPOCH, "still running", json!({})));
    let result_for = |most| {
        let shown =
            History { runs: runs.clone(), ..History::default() }.shown(&HistoryFilter { most, ..HistoryFilter::default() });
        (Vec::from_iter(shown.runs.iter().map(|run| run.ended_at)), shown.more_until)
    };
    let at = |millis| Some(Instant::from_millis(millis));
    assert_eq!(result_for(Some(2)), (vec![None, at(3), at(2)], at(1)));
    assert_eq!(result_for(Some(3)).1, None);
}

#[test]
fn a_sweep_that_calls_for_leftovers_is_among_the_failures_whatever_the_next_one_says() {
    let left = json!({"stack": "Pr-1", "region": "us-east-1", "name": "orders", "id": "Orders@left-1a", "reason": ""});
    let calling = json!({"result": "NothingToDo", "counts": {"chosen": 0, "stuck": 1}, "stuck": [left]});
    let runs = vec![
        sweep(Instant::from_millis(1), "Pr-*", calling),
        sweep(Instant::from_millis(2), "Pr-*", json!({"result": "NothingToDo"})),
    ];
    assert_eq!(shown(runs, &HistoryFilter { failed: true, ..HistoryFilter::default() }).len(), 1);
}
