//! Simulates a sweep of many stacks with the real state machines and functions, and checks its result. Some stacks stay locked,
//! some resources cannot be deleted, and some stacks are deployed again while they wait for their consumers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ebb_core::{Millis, RunRecord};
use serde_json::{Value, json};

use super::executions::{ExecutionStatus, Kind};
use super::invariants::Invariant;
use super::log::Trace;
use super::neighbours::{HOME, put_deployment};
use super::promises::How;
use super::rng::Rng;
use super::scenario::{Rates, Scenario};
use super::seed::{Outcome, check_locks, check_reports, run_with, wait_until_idle};
use super::shapes;
use super::world::Sim;

/// A scenario with this number of stacks, without interventions. Some of the stacks are locked.
pub fn scenario(seed: u64, stacks: usize, with_faults: bool) -> Scenario {
    let rng = Rng::new(seed, "fleet");
    let mut shape = shapes::fleet(&rng, stacks);
    let held = r#"{"owner":"jo@host:1","timestamp":5,"expiresAt":99999999999999,"operation":"deploy"}"#;
    for stack in shape.fleet.iter().filter(|_| rng.chance(40)) {
        shape.other_objects.push((format!("cdkd/{stack}/{}/lock.json", shape.region), held.to_owned()));
    }
    let drawn = Scenario::draw(seed);
    let rates = if with_faults { drawn.rates.clone() } else { Rates::default() };
    Scenario { shape, rates, denials: Vec::new(), interventions: Vec::new(), skews: [0; 4], ..drawn }
}

/// Sweeps the stacks of a scenario and checks the result.
pub fn run(scenario: Scenario, trace: Trace) -> Outcome {
    run_with(scenario, trace, async |sim| simulate(&sim).await)
}

async fn simulate(sim: &Arc<Sim>) {
    put_deployment(sim, 0);
    for (key, body) in &sim.scenario.shape.other_objects {
        sim.bucket.raw_put(key, body.clone());
    }
    let mut before = sim.bucket.snapshot();
    let request = json!({
        "name": "fleet", "confirm": "fleet", "select": {"names": ["Fleet*"]}, "removeProtection": true, "deleteData": true,
        "skipFinalSnapshot": true,
    });
    let Ok(arn) = sim.executions.start(sim, HOME, Kind::Sweep, "sweep", request, None) else { return };
    let again = redeploy_some(sim, &before).await;
    if !wait_until_idle(sim).await {
        return;
    }
    check_locks(sim).await;
    check_reports(sim);
    sim.truth.nothing_was_lost(sim);
    let status = sim.executions.all().iter().find(|e| e.arn == arn).map(|e| e.status.clone());
    let output = match status {
        Some(ExecutionStatus::Succeeded(output)) => output,
        Some(ExecutionStatus::Failed { cause, .. }) => serde_json::from_str(&cause).unwrap_or_default(),
        other => json!({"result": format!("{other:?}")}),
    };
    // If the bucket could not be read, no teardown may start.
    if output["locations"][0]["error"].is_string() && output["counts"]["chosen"] == 0 {
        let begun = sim.executions.all().iter().filter(|e| e.kind == Kind::Teardown).count();
        sim.check(Invariant::Truth, begun == 0, || format!("{begun} teardowns of a sweep that selected no stack"));
        return;
    }
    let report =
        sim.bucket.snapshot().into_iter().find(|(key, _)| key.starts_with("ebb/sweeps/") && key.ends_with("/report.json"));
    let report: Value = report.and_then(|(_, body)| serde_json::from_slice(&body).ok()).unwrap_or_default();
    sim.check(Invariant::Truth, report["stacks"].is_array(), || format!("the sweep ends with {output} and without a report"));
    before.extend(again.iter().map(|(stack, (_, body))| (state_key(sim, stack), body.clone())));
    check_order(sim);
    check_report(sim, &output, &report, &before);
    check_redeployed(sim, &report, &again);
    check_only_needs_hold(sim, &report);
}

fn state_key(sim: &Sim, stack: &str) -> String {
    format!("cdkd/{stack}/{}/state.json", sim.scenario.shape.region)
}

/// When the teardown of a stack started.
fn teardown_of(sim: &Sim, stack: &str) -> Option<Millis> {
    let all = sim.executions.all();
    all.iter().find(|e| e.kind == Kind::Teardown && e.input["stack"] == stack).map(|e| e.started_at)
}

/// Deploys some selected stacks again, before their teardown starts. Returns the time and the new state of each.
async fn redeploy_some(sim: &Arc<Sim>, before: &BTreeMap<String, Bytes>) -> BTreeMap<String, (Millis, Bytes)> {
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
        state["lastModified"] = sim.now().into();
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
fn check_redeployed(sim: &Sim, report: &Value, again: &BTreeMap<String, (Millis, Bytes)>) {
    let rows = report["stacks"].as_array().into_iter().flatten();
    for row in rows {
        let Some((at, _)) = row["stack"].as_str().and_then(|stack| again.get(stack)) else { continue };
        let (stack, result) = (row["stack"].as_str().unwrap_or_default(), row["result"].as_str().unwrap_or_default());
        let begun = teardown_of(sim, stack);
        let is_expected = match begun {
            Some(begun) => begun.saturating_sub(*at) <= LONGEST_CHECK.as_millis() as u64,
            None => matches!(result, "Refused" | "Blocked" | "NotStarted" | "Error" | "ResultUnknown"),
        };
        sim.check(Invariant::Truth, is_expected, || {
            format!("{stack} was deployed again at {at}, begun at {begun:?} and is reported as {result}")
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
    let runs: BTreeMap<String, RunRecord> =
        runs.filter_map(|(_, body)| RunRecord::parse(body).ok()).map(|record| (record.run.stack.clone(), record)).collect();
    for file in &sim.scenario.shape.files {
        let consumer = file.stack.split('~').next().unwrap_or_default();
        let reads = [&file.state["imports"], &file.state["outputReads"]];
        for source in reads.into_iter().flat_map(|r| r.as_array().into_iter().flatten()).filter_map(|r| r["sourceStack"].as_str())
        {
            let Some(producer) = runs.get(source).filter(|_| source != consumer) else { continue };
            let deleted = runs.get(consumer).and_then(|run| run.ended.as_ref()).filter(|ended| ended.result.succeeds());
            sim.check(Invariant::Order, deleted.is_some_and(|ended| ended.at <= producer.started_at), || {
                format!(
                    "the run of {source} started at {}, but its consumer {consumer} ended with {deleted:?}",
                    producer.started_at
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
        let is_needed = shape.promises.ties.iter().any(|of| of.how == How::Needs && of.stack() == tie.stack() && stays(&of.by));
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
fn check_report(sim: &Sim, output: &Value, report: &Value, before: &BTreeMap<String, Bytes>) {
    let snapshot = sim.bucket.snapshot();
    let shape = &sim.scenario.shape;
    let reported: BTreeMap<&str, &Value> =
        report["stacks"].as_array().into_iter().flatten().filter_map(|row| Some((row["stack"].as_str()?, row))).collect();
    // If a state cannot be read, its stack and that stack's producers are left for another sweep.
    let left = report["left"].as_array().into_iter().flatten();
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
            "Blocked" => snapshot.get(&key) == before.get(&key) && row["after"].as_array().is_some_and(|after| !after.is_empty()),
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
    let is_stuck = shape.promises.ties.iter().any(|tie| tie.how == How::Needs && !shape.is_ours(&tie.by));
    let result = if is_stuck {
        "Partial"
    } else if reported.is_empty() {
        "NothingToDo"
    } else if deleted == reported.len() {
        "Deleted"
    } else {
        "Partial"
    };
    sim.check(Invariant::Truth, output["result"] == result, || {
        format!("{deleted} stacks are deleted, but the sweep's result is {}", output["result"])
    });
}
