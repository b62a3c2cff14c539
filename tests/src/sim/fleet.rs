//! Simulates a sweep of many stacks with the real state machines and functions, and checks its result. Some stacks stay locked,
//! some resources cannot be deleted, and some stacks are deployed again while they wait for their consumers.

mod explained;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ebb_engine::keeps::Kept;
use ebb_engine::{RunRecord, migrate};
use ebb_model::Instant;
use serde_json::{Value, json};

use super::executions::{ExecutionStatus, Kind};
use super::invariants::Invariant;
use super::log::Trace;
use super::neighbours::{HOME, put_deployment};
use super::promises::How;
use super::rng::Rng;
use super::scenario::{Rates, Scenario};
use super::seed::{Outcome, check_locks, check_reports, run_with, wait_until_idle};
use super::shapes::{self, ring_of};
use super::world::Sim;

/// A scenario with this number of stacks, without interventions. Some of the stacks are locked, and some outside are kept.
pub fn scenario(seed: u64, stacks: usize, with_faults: bool) -> Scenario {
    let rng = Rng::new(seed, "fleet");
    let mut shape = shapes::fleet(&rng, stacks);
    let held = r#"{"owner":"jo@host:1","timestamp":5,"expiresAt":99999999999999,"operation":"deploy"}"#;
    for stack in &shape.fleet {
        if rng.chance(40) {
            shape.other_objects.push((format!("cdkd/{stack}/{}/lock.json", shape.region), held.to_owned()));
        }
    }
    let outsiders = shape.promises.ties.iter().filter(|tie| !shape.is_ours(&tie.by) && rng.chance(600));
    let keep = json!(Kept::new(Instant::from_millis(99_999_999_999_999), "Ana", "demo", Instant::from_millis(5))).to_string();
    let keeps: Vec<_> = outsiders.map(|tie| (explained::kept_key(&shape, &tie.by), keep.clone())).collect();
    shape.other_objects.extend(keeps);
    let drawn = Scenario::draw(seed);
    let rates = if with_faults { drawn.rates.clone() } else { Rates::default() };
    Scenario { shape, rates, denials: Vec::new(), interventions: Vec::new(), skews: [0; 4], ..drawn }
}

/// Sweeps the stacks of a scenario and checks the result.
pub fn run(scenario: Scenario, trace: Trace) -> Outcome {
    run_with(scenario, trace, async |sim| simulate(&sim, false).await)
}

/// The same after a dry run of two thirds of the stacks, which the sweep names in `plan`.
pub fn run_bound(scenario: Scenario, trace: Trace) -> Outcome {
    run_with(scenario, trace, async |sim| simulate(&sim, true).await)
}

fn output_of(sim: &Sim, arn: &str) -> Value {
    let status = sim.executions.all().iter().find(|e| e.arn == arn).map(|e| e.status.clone());
    match status {
        Some(ExecutionStatus::Succeeded(output)) => output,
        Some(ExecutionStatus::Failed { cause, .. }) => serde_json::from_str(&cause).unwrap_or_default(),
        other => json!({"result": format!("{other:?}")}),
    }
}

fn report_of(sim: &Sim, output: &Value) -> Value {
    let key = format!("ebb/sweeps/cdkd/{}.0/report.json", output["sweepId"].as_str().unwrap_or_default());
    sim.bucket.snapshot().get(&key).and_then(|body| serde_json::from_slice(body).ok()).unwrap_or_default()
}

/// The report of a dry run of `request`. `None` if a fault has kept it from ending with one.
async fn plan(sim: &Arc<Sim>, mut request: Value) -> Option<Value> {
    (request["dryRun"], request["totalLimit"]) = (true.into(), (sim.scenario.shape.fleet.len() * 2 / 3).into());
    let arn = sim.executions.start(sim, HOME, Kind::Sweep, "plan", request, None).ok()?;
    wait_until_idle(sim).await.then(|| report_of(sim, &output_of(sim, &arn))).filter(Value::is_object)
}

async fn simulate(sim: &Arc<Sim>, is_bound: bool) {
    put_deployment(sim, 0);
    for (key, body) in &sim.scenario.shape.other_objects {
        sim.bucket.raw_put(key, body.clone());
    }
    let mut before = sim.bucket.snapshot();
    let mut request = json!({
        "name": "fleet", "confirm": "fleet", "select": {"names": ["Fleet*"]}, "removeProtection": true, "deleteData": true,
        "skipFinalSnapshot": true,
    });
    let plan = if is_bound { plan(sim, request.clone()).await } else { None };
    match &plan {
        Some(plan) => request["plan"] = plan["sweepId"].clone(),
        None if is_bound => return,
        None => {}
    }
    let Ok(arn) = sim.executions.start(sim, HOME, Kind::Sweep, "sweep", request, None) else { return };
    let again = redeploy_some(sim, &before).await;
    if !wait_until_idle(sim).await {
        return;
    }
    check_locks(sim).await;
    check_reports(sim);
    sim.truth.nothing_was_lost(sim);
    let output = output_of(sim, &arn);
    // If the bucket could not be read, no teardown may start.
    if output["locations"][0]["error"].is_string() && output["counts"]["chosen"] == 0 {
        let begun = sim.executions.all().iter().filter(|e| e.kind == Kind::Teardown && e.input["dryRun"] != true).count();
        sim.check(Invariant::Truth, begun == 0, || format!("{begun} teardowns of a sweep that selected no stack"));
        return;
    }
    let report = report_of(sim, &output);
    sim.check(Invariant::Truth, report["stacks"].is_array(), || format!("the sweep ends with {output} and without a report"));
    before.extend(again.iter().map(|(stack, (_, body))| (state_key(sim, stack), body.clone())));
    check_order(sim);
    let mut decided: BTreeSet<&str> = again.keys().map(String::as_str).collect();
    check_report(sim, &output, &report, &before, &decided);
    check_redeployed(sim, &report, &again);
    explained::check_rings(sim, &before);
    if let Some(plan) = &plan {
        explained::check_within_plan(sim, plan, &before);
        let is_planned = |stack: &str| plan["stacks"].as_array().into_iter().flatten().any(|row| row["stack"] == stack);
        decided.extend(sim.scenario.shape.fleet.iter().map(String::as_str).filter(|stack| !is_planned(stack)));
    } else {
        check_only_needs_hold(sim, &report);
    }
    explained::check_green(sim, &output, decided);
}

fn state_key(sim: &Sim, stack: &str) -> String {
    format!("cdkd/{stack}/{}/state.json", sim.scenario.shape.region)
}

/// When the teardown of a stack started.
fn teardown_of(sim: &Sim, stack: &str) -> Option<Instant> {
    let all = sim.executions.all();
    all.iter().find(|e| e.kind == Kind::Teardown && e.input["stack"] == stack && e.input["dryRun"] != true).map(|e| e.started_at)
}

fn has_dry_run_before(sim: &Sim, stack: &str, at: Instant) -> bool {
    let all = sim.executions.all();
    all.iter().any(|e| e.kind == Kind::Teardown && e.input["stack"] == stack && e.input["dryRun"] == true && e.started_at <= at)
}

/// Deploys some selected stacks again, before their teardown starts. Returns the time and the new state of each.
async fn redeploy_some(sim: &Arc<Sim>, before: &BTreeMap<String, Bytes>) -> BTreeMap<String, (Instant, Bytes)> {
    let mut again = BTreeMap::new();
    for _ in 0..sim.scenario.shape.fleet.len() / 3 {
        sim.sleep(sim.rng.neighbours.millis(1_500, 15_000)).await;
        let now = sim.bucket.snapshot();
        if !now.keys().any(|key| key.ends_with("/selection.json")) {
            continue;
        }
        let stack = sim.rng.neighbours.pick(&sim.scenario.shape.fleet);
        let key = state_key(sim, stack);
        let Some(body) = now.get(&key).filter(|body| before.get(&key) == Some(*body)) else { continue };
        let Ok(mut state) = serde_json::from_slice::<Value>(body) else { continue };
        if teardown_of(sim, stack).is_some() {
            continue;
        }
        state["lastModified"] = sim.now().as_millis().into();
        let body = Bytes::from(state.to_string());
        sim.bucket.raw_put(&key, body.clone());
        sim.event(|| format!("{stack} is deployed again"));
        sim.count("stacks deployed again");
        again.insert(stack.clone(), (sim.now(), body));
    }
    again
}

/// How long after the last check of its state a teardown may start. The check can take long, because replies can be lost.
const LONGEST_CHECK: Duration = Duration::from_secs(300);

/// Checks that no stack that was deployed again is torn down, unless its teardown was about to start.
fn check_redeployed(sim: &Sim, report: &Value, again: &BTreeMap<String, (Instant, Bytes)>) {
    let rows = report["stacks"].as_array().into_iter().flatten();
    for row in rows {
        let Some((at, _)) = row["stack"].as_str().and_then(|stack| again.get(stack)) else { continue };
        let (stack, result) = (row["stack"].as_str().unwrap_or_default(), row["result"].as_str().unwrap_or_default());
        let begun = teardown_of(sim, stack);
        let is_expected = match begun {
            Some(begun) => begun - *at <= LONGEST_CHECK,
            // A dry run takes no lock, so a deployment can change the state under it.
            None if result == "StateConflict" => has_dry_run_before(sim, stack, *at),
            None => matches!(result, "Refused" | "Blocked" | "NotStarted" | "Error" | "ResultUnknown"),
        };
        sim.check(Invariant::Truth, is_expected, || {
            format!("{stack} was deployed again at {at:?}, begun at {begun:?} and is reported as {result}: {row}")
        });
        if begun.is_none() && result == "Refused" {
            sim.count("stacks refused as deployed again");
        }
    }
}

/// Checks with the run records that each producer's run started after all its consumers were deleted. The simulated AWS checks
/// the order of the single deletes.
fn check_order(sim: &Sim) {
    let snapshot = sim.bucket.snapshot();
    let runs = snapshot.iter().filter(|(key, _)| key.starts_with("ebb/runs/") && !key.ends_with(".report.json"));
    let runs: BTreeMap<String, RunRecord> = runs
        .filter_map(|(_, body)| migrate::run_record(body).ok())
        .filter(|record| !record.run.dry_run)
        .map(|record| (record.run.stack.clone(), record))
        .collect();
    for file in &sim.scenario.shape.files {
        let consumer = file.stack.split('~').next().unwrap_or_default();
        let reads = [&file.state["imports"], &file.state["outputReads"]];
        for source in reads.into_iter().flat_map(|r| r.as_array().into_iter().flatten()).filter_map(|r| r["sourceStack"].as_str())
        {
            if source == consumer {
                continue;
            }
            let Some(producer) = runs.get(source) else { continue };
            let deleted = runs.get(consumer).and_then(|run| run.ended.as_ref()).filter(|ended| ended.result.succeeds());
            sim.check(Invariant::Order, deleted.is_some_and(|ended| ended.at <= producer.started_at), || {
                format!(
                    "the run of {source} started at {}, but its consumer {consumer} ended with {deleted:?}",
                    producer.started_at.as_millis()
                )
            });
        }
    }
}

/// Checks that no stack waits for one that only watches it or grants access to it. A fault can leave any stack.
fn check_only_needs_hold(sim: &Sim, report: &Value) {
    if !sim.log.notes().faults.is_empty() {
        return;
    }
    let (shape, snapshot) = (&sim.scenario.shape, sim.bucket.snapshot());
    let stays = |stack: &str| snapshot.contains_key(&state_key(sim, stack));
    for tie in shape.promises.ties.iter().filter(|tie| tie.how != How::Needs) {
        if tie.how == How::Grants && explained::is_kept(shape, &tie.by) {
            continue;
        }
        let is_needed =
            shape.promises.ties.iter().any(|other| other.how == How::Needs && other.stack() == tie.stack() && stays(&other.by));
        let reads =
            |state: &Value| state["outputReads"].as_array().into_iter().flatten().any(|read| read["sourceStack"] == tie.stack());
        if is_needed || shape.files.iter().any(|file| reads(&file.state) && stays(&file.stack)) {
            continue;
        }
        sim.count("stacks only watched or granted");
        let row = report["stacks"].as_array().into_iter().flatten().find(|row| row["stack"] == tie.stack());
        let is_free = row.is_some_and(|row| row["result"] != "Blocked" && row["result"] != "ActiveImports");
        sim.check(Invariant::Whole, is_free, || format!("{} waits, although no stack needs it: {tie:?}, {row:?}", tie.stack()));
    }
}

/// Whether the run record of a stack says that it is deleted. The keeper of a failed teardown may complete it after the sweep has
/// recorded the failure.
fn is_completed(snapshot: &BTreeMap<String, Bytes>, stack: &str) -> bool {
    let folder = format!("ebb/runs/cdkd/{stack}/");
    let records = snapshot.range(folder.clone()..).take_while(|(key, _)| key.starts_with(&folder));
    let mut results = records.filter_map(|(_, body)| serde_json::from_slice::<Value>(body).ok());
    results.any(|record| record["ended"]["result"] == "Deleted")
}

/// Checks the report's result for each stack. A blocked stack must be unchanged and name the consumers that stayed.
fn check_report(sim: &Sim, output: &Value, report: &Value, before: &BTreeMap<String, Bytes>, again: &BTreeSet<&str>) {
    let snapshot = sim.bucket.snapshot();
    let shape = &sim.scenario.shape;
    let reported: BTreeMap<&str, &Value> =
        report["stacks"].as_array().into_iter().flatten().filter_map(|row| Some((row["stack"].as_str()?, row))).collect();
    // If a state cannot be read, its stack and that stack's producers are left for another sweep.
    let left = report["excluded"].as_array().into_iter().flatten();
    let left = left.filter(|row| row["stack"].as_str().is_some_and(|stack| stack.starts_with("Fleet"))).count();
    sim.check(Invariant::Truth, reported.len() + left == shape.fleet.len(), || {
        format!("{} and {left} stacks are reported", reported.len())
    });
    let mut deleted = 0;
    for (stack, row) in &reported {
        let (key, result) = (state_key(sim, stack), row["result"].as_str().unwrap_or_default());
        let is_true = match result {
            "Deleted" | "Empty" | "NothingToDo" | "StackNotFound" => {
                deleted += 1;
                !snapshot.contains_key(&key)
            }
            "Blocked" => snapshot.get(&key) == before.get(&key) && (row["after"].is_array() || ring_of(stack).is_some()),
            "Refused" => snapshot.get(&key) == before.get(&key),
            // The teardown may have continued after the sweep lost its result.
            "Error" | "ResultUnknown" => true,
            _ => snapshot.contains_key(&key) || is_completed(&snapshot, stack),
        };
        sim.check(Invariant::Truth, is_true, || format!("{stack} is wrongly reported as {result}"));
    }
    sim.check(Invariant::Truth, output["counts"]["deleted"] == deleted, || {
        format!("{deleted} stacks are deleted, but the counts are {}", output["counts"])
    });
    // This sweep can never choose that stack, which neither imports nor is kept.
    let is_never_chosen = |stack: &str| !shape.is_ours(stack) && !explained::is_kept(shape, stack);
    let is_stuck = shape.promises.ties.iter().any(|tie| tie.how == How::Needs && is_never_chosen(&tie.by));
    let is_unread = !sim.log.notes().faults.is_empty() && output["counts"]["problems"] != 0;
    // A stack that was deployed again may also be refused because the plan did not count it.
    let is_spared = |stack: &str, row: &Value| {
        again.contains(stack)
            && row["result"] == "Refused"
            && row["message"].as_str().is_some_and(|why| why.contains("deployed again"))
    };
    let explained = reported.iter().filter(|(stack, row)| row["result"] == "Blocked" || is_spared(stack, row)).count();
    let result = if is_stuck || is_unread || deleted + explained < reported.len() {
        "Partial"
    } else if deleted == 0 {
        "NothingToDo"
    } else {
        "Deleted"
    };
    sim.check(Invariant::Truth, output["result"] == result, || {
        format!("{deleted} stacks are deleted, but the sweep's result is {}", output["result"])
    });
}
