//! Runs the simulation of one seed and checks the result.

use std::sync::Arc;
use std::time::Duration;

use ebb_engine::{RunRecord, migrate};
use serde_json::Value;
use tokio::runtime::Builder;

use super::end::check_end;
use super::executions::{ExecutionStatus, Kind};
use super::invariants::Invariant;
use super::log::{Notes, Trace, Violation};
use super::neighbours::{HOME, intervene, put_deployment, start};
use super::plan;
use super::scenario::Scenario;
use super::world::{START, Sim};

/// The result of one seed.
#[derive(Debug)]
pub struct Outcome {
    pub seed: u64,
    pub shape: String,
    /// Virtual milliseconds.
    pub took: Duration,
    pub notes: Notes,
}

impl Outcome {
    /// The broken invariants.
    pub fn violations(&self) -> &[Violation] {
        &self.notes.violations
    }
}

/// No run may take longer.
const LONGEST_RUN: Duration = ebb_model::time::days(3);

/// Runs the scenario of a seed.
pub fn run(seed: u64, trace: Trace) -> Outcome {
    run_scenario(Scenario::draw(seed), trace)
}

/// Runs a scenario.
pub fn run_scenario(scenario: Scenario, trace: Trace) -> Outcome {
    run_with(scenario, trace, async |sim| simulate(&sim).await)
}

/// Runs `body` with the simulation of a scenario, in a separate runtime.
pub(super) fn run_with(scenario: Scenario, trace: Trace, body: impl AsyncFnOnce(Arc<Sim>)) -> Outcome {
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().expect("a runtime");
    runtime.block_on(async {
        let seed = scenario.seed;
        let sim = Sim::new(scenario, trace);
        sim.event(|| format!("{:?}", Header(&sim.scenario)));
        body(sim.clone()).await;
        let took = sim.elapsed();
        let shape = sim.scenario.shape.name.clone();
        Outcome { seed, shape, took, notes: sim.log.take() }
    })
}

/// Prints a scenario without its stacks.
struct Header<'a>(&'a Scenario);

impl std::fmt::Debug for Header<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let s = self.0;
        write!(
            f,
            "seed {} shape {} ({} rows) request {} {:?} versioned {} faults until {} s\n\
            {:?}\n{:?} {:?} skews {:?} cdkd {} interventions {:?}",
            s.seed,
            s.shape.name,
            s.shape.rows().len(),
            s.request,
            s.planning,
            s.versioned,
            s.faults_until / 1000,
            s.rates,
            s.denials,
            s.event_delivery,
            s.skews,
            s.cdkd_skew,
            s.interventions
        )
    }
}

async fn simulate(sim: &Arc<Sim>) {
    put_deployment(sim, 0);
    for (key, body) in &sim.scenario.shape.other_objects {
        sim.bucket.raw_put(key, body.clone());
    }
    plan::make(sim).await;
    start(sim, HOME, "first");
    for (n, (at, intervention)) in sim.scenario.interventions.iter().enumerate() {
        let (task_sim, at, intervention) = (sim.clone(), *at, *intervention);
        sim.truth.pending(1);
        tokio::spawn(async move {
            task_sim.sleep(Duration::from_secs(at)).await;
            intervene(task_sim.clone(), n, intervention).await;
            task_sim.truth.pending(-1);
        });
    }
    if !wait_until_idle(sim).await {
        return;
    }
    check_locks(sim).await;
    check_reports(sim);
    plan::check_agreement(sim);
    sim.truth.nothing_was_lost(sim);
    check_end(sim).await;
}

/// Waits until no execution runs and no event is pending. Returns false if that takes too long.
pub(super) async fn wait_until_idle(sim: &Arc<Sim>) -> bool {
    loop {
        sim.sleep(Duration::from_secs(20)).await;
        if sim.truth.is_idle() && !sim.executions.any_running() {
            return true;
        }
        if sim.elapsed() > LONGEST_RUN {
            let running: Vec<String> =
                sim.executions.all().iter().filter(|e| e.status == ExecutionStatus::Running).map(|e| e.arn.clone()).collect();
            sim.check(Invariant::Progress, false, || format!("still running after three days: {running:?}"));
            return false;
        }
    }
}

/// Checks that five minutes after the last end of a teardown and the last fault, no lock of Ebb is left.
pub(super) async fn check_locks(sim: &Arc<Sim>) {
    let last = sim.truth.last_teardown_end().max(sim.log.notes().last_fault).max(START);
    let until = last + Duration::from_mins(5);
    if sim.now() < until {
        sim.sleep(until - sim.now()).await;
    }
    let scenario = &sim.scenario;
    if scenario.has_large_skews() || scenario.is_denied_for_good() {
        return;
    }
    let now = sim.now();
    let keepers_failed =
        sim.executions.all().iter().any(|e| e.kind == Kind::Keeper && !matches!(e.status, ExecutionStatus::Succeeded(_)));
    for (key, name, open, lease) in sim.truth.locks() {
        if !name.owner.starts_with("ebb@") {
            continue;
        }
        // Without its keeper, a lock stays until it expires: an open one until its lease ends, a closed one for five minutes.
        // Where S3 denies the delete, an expired lock may stay.
        let expired_and_denied = lease <= now && !scenario.denials.is_empty();
        let allowed = expired_and_denied || (keepers_failed && lease <= now + Duration::from_mins(30));
        sim.check(Invariant::Release, allowed, || {
            format!("{key} of {} is still there, open {open}, {} s of lease left", name.owner, (lease - now).as_secs())
        });
    }
    sim.check(Invariant::Release, true, String::new);
}

/// Checks that the output, the report and the events of each run agree with its record.
pub(super) fn check_reports(sim: &Arc<Sim>) {
    let snapshot = sim.bucket.snapshot();
    let records: Vec<RunRecord> = snapshot
        .iter()
        .filter(|(key, _)| key.starts_with("ebb/runs/") && key.ends_with(".json") && !key.ends_with(".report.json"))
        .filter_map(|(_, body)| migrate::run_record(body).ok())
        .collect();
    let without_faults = sim.log.notes().faults.is_empty();
    for execution in sim.executions.all().iter().filter(|e| e.kind == Kind::Teardown && e.redrives == 0) {
        let output = match &execution.status {
            ExecutionStatus::Succeeded(output) => output.clone(),
            ExecutionStatus::Failed { cause, .. } => serde_json::from_str(cause).unwrap_or_default(),
            _ => continue,
        };
        let Some(record) = records.iter().find(|record| record.run.execution == execution.arn) else { continue };
        // If the teardown crashed, its segment or its keeper may have ended the run.
        let crashed = output.get("counts").is_none();
        if !crashed && let Some(ended) = record.ended.as_ref() {
            sim.check(Invariant::Truth, output["result"] == ended.result.name(), || {
                format!("the output of {} has the result {}, its record has {}", execution.name, output["result"], ended.result)
            });
            let counts = serde_json::to_value(record.counts()).unwrap_or_default();
            if !record.run.dry_run {
                sim.check(Invariant::Truth, output["counts"] == counts, || {
                    format!("the output of {} has the counts {}, its record has {counts}", execution.name, output["counts"])
                });
            }
            let events =
                snapshot.get(&record.run.key().events(&record.run.run_id)).map(|body| String::from_utf8_lossy(body).into_owned());
            check_events(sim, record, events.as_deref(), without_faults);
            let report = snapshot.get(&record.run.key().report_json(&record.run.run_id));
            let report = report.and_then(|body| serde_json::from_slice::<Value>(body).ok());
            if let Some(report) = &report {
                sim.check(Invariant::Truth, report["result"] == ended.result.name(), || {
                    format!("the report has the result {}", report["result"])
                });
            }
            sim.check(Invariant::Truth, report.is_some() || !without_faults, || "there is no report".to_owned());
        }
    }
}

fn check_events(sim: &Sim, record: &RunRecord, stream: Option<&str>, without_faults: bool) {
    let (Some(ended), false) = (&record.ended, record.run.dry_run) else { return };
    if record.run.options.only_leftovers.is_some() {
        return sim.check(Invariant::Neighbour, stream.is_none(), || "a run for leftovers has written events".to_owned());
    }
    let purged = record.run.options.purge_events && ended.result.succeeds();
    let Some(stream) = stream else {
        sim.check(Invariant::Truth, purged || !without_faults, || "there is no event stream".to_owned());
        return;
    };
    let lines: Vec<Value> = stream.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let finished = lines.iter().filter(|line| line["eventType"] == "RUN_FINISHED").count();
    let last = lines.last().cloned().unwrap_or_default();
    let expected = if ended.result.succeeds() { "SUCCEEDED" } else { "FAILED" };
    let deleted = record.in_stack(&record.run.stack).filter(|(_, row)| row.status == ebb_engine::Status::Deleted).count();
    sim.check(Invariant::Truth, finished == 1 && last["result"] == expected && last["counts"]["deleted"] == deleted, || {
        format!("the events end with {last}, the record with {} and {deleted} deleted", ended.result)
    });
}
