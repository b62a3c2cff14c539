//! What others do during a teardown: new and old versions of cdkd deploy the stack, people stop, redrive and start executions.

use std::sync::Arc;
use std::time::Duration;

use ebb_model::time::millis;
use ebb_model::{Bucket, Clock, Instant, Options, Put, Run, StackKey, When};
use ebb_store::lock::{acquire_all, release_all, renew_all};
use serde_json::{Value, json};

use super::bucket::SimBucket;
use super::executions::{ACCOUNT, ExecutionStatus, Kind};
use super::functions::{SkewedClock, ask_lock_keeper};
use super::scenario::{Intervention, Sabotage};
use super::world::{ACTOR, Actor, RunName, START, Sim};

/// The app's region.
pub const HOME: &str = "us-east-1";

/// Carries out an intervention.
pub async fn intervene(sim: Arc<Sim>, n: usize, intervention: Intervention) {
    sim.event(|| format!("intervention: {intervention:?}"));
    match intervention {
        Intervention::Stop { segment_too } => stop(&sim, Kind::Teardown, segment_too),
        Intervention::StopSegment => stop(&sim, Kind::Segment, true),
        Intervention::StopKeeper => stop(&sim, Kind::Keeper, true),
        Intervention::Redrive => redrive(&sim),
        Intervention::Restart => start(&sim, HOME, &format!("again-{n}")),
        Intervention::SameNameElsewhere => start(&sim, "eu-west-1", "first"),
        Intervention::Deploy => deploy(&sim, n, 5).await,
        Intervention::OldDeploy { minutes } => old_deploy(&sim, minutes).await,
        Intervention::WriteUnlocked => write_unlocked(&sim),
        Intervention::ForceUnlock => operator(&sim, n).await,
        Intervention::LateDelivery => sim.functions().deliver_again(&sim).await,
    }
}

/// Starts a teardown with the scenario's request.
pub fn start(sim: &Arc<Sim>, region: &str, name: &str) {
    let request = super::plan::request(sim);
    let started = sim.executions.start(sim, region, Kind::Teardown, name, request, None);
    sim.event(|| format!("start {name} in {region}: {started:?}"));
}

fn stop(sim: &Arc<Sim>, kind: Kind, children_too: bool) {
    let running: Vec<String> = sim
        .executions
        .all()
        .iter()
        .filter(|e| e.kind == kind && e.status == ExecutionStatus::Running)
        .map(|e| e.arn.clone())
        .collect();
    if running.is_empty() {
        return;
    }
    let which = sim.rng.neighbours.below(running.len());
    if sim.executions.stop(sim, &running[which], children_too) {
        sim.fault(match kind {
            Kind::Teardown => "teardown stopped",
            Kind::Segment => "segment stopped",
            Kind::Keeper => "keeper stopped",
            Kind::Sweep => "sweep stopped",
        });
    }
}

fn redrive(sim: &Arc<Sim>) {
    let failed: Vec<String> = sim
        .executions
        .all()
        .iter()
        .filter(|e| e.kind == Kind::Teardown && !matches!(e.status, ExecutionStatus::Running | ExecutionStatus::Succeeded(_)))
        .map(|e| e.arn.clone())
        .collect();
    if !failed.is_empty() && sim.executions.redrive(sim, &failed[sim.rng.neighbours.below(failed.len())]) {
        sim.fault("teardown redriven");
    }
}

/// Creates the state files and resources of a new deployment. Nothing else may work on the stack meanwhile.
pub fn put_deployment(sim: &Arc<Sim>, deployment: u64) {
    let shape = &sim.scenario.shape;
    sim.aws.deploy(sim, deployment);
    for file in &shape.files {
        let key = StackKey::new("cdkd", &file.stack, &shape.region);
        let mut state = file.state.clone();
        let legacy = file.legacy && deployment == 0;
        if file.legacy && !legacy {
            state["version"] = 2.into();
            sim.bucket.raw_delete(&key.legacy_state());
        }
        if sim.scenario.sabotage == Some(Sabotage::HiddenLinks) {
            hide_links(&mut state);
        }
        if deployment > 0 {
            state["simDeployment"] = deployment.into();
        }
        let at = if legacy { key.legacy_state() } else { key.state() };
        sim.bucket.raw_put(&at, serde_json::to_vec_pretty(&state).expect("a state"));
    }
    if deployment > 0 {
        sim.truth.states_replaced(sim);
    }
    sim.event(|| format!("deployment {deployment}"));
}

/// Removes the properties of all but the custom resources, which need them to be deleted at all.
fn hide_links(state: &mut Value) {
    let rows = state["resources"].as_object_mut().into_iter().flat_map(|rows| rows.values_mut());
    rows.filter(|row| row["properties"].get("ServiceToken").is_none()).for_each(|row| row["properties"] = json!({}));
}

/// A run of cdkd, to use Ebb's lock functions for it.
fn identity(sim: &Sim, owner: &str) -> Run {
    let shape = &sim.scenario.shape;
    Run {
        run_id: "cdkd".into(),
        execution: String::new(),
        owner: owner.to_owned(),
        timestamp: sim.now(),
        account: ACCOUNT.into(),
        bucket: sim.scenario.bucket.clone(),
        bucket_region: HOME.into(),
        prefix: "cdkd".into(),
        stack: shape.stack.clone(),
        region: shape.region.clone(),
        target: None,
        dry_run: false,
        expected_last_modified: None,
        options: Options::default(),
        ..Run::default()
    }
}

/// A deployment by the current cdkd: it takes the lock, renews it, deploys, and releases only its own lock.
async fn deploy(sim: &Arc<Sim>, n: usize, tries: u32) {
    let run = identity(sim, &format!("jo@laptop:{n}"));
    let name = RunName { owner: run.owner.clone(), timestamp: run.timestamp };
    let actor = Actor { name: "cdkd", invocation: 0, run: Some(name) };
    let clock = SkewedClock::new(sim.time, sim.scenario.cdkd_skew);
    let bucket = SimBucket::reliable(sim.clone());
    ACTOR
        .scope(actor, async {
            for _ in 0..tries {
                if acquire_all(&bucket, &clock, &run).await.is_err() {
                    sim.sleep(sim.rng.neighbours.millis(30_000, 300_000)).await;
                    continue;
                }
                sim.fault("neighbour: cdkd deploys");
                for _ in 0..sim.rng.neighbours.between(1, 4) {
                    sim.sleep(sim.rng.neighbours.millis(5_000, 100_000)).await;
                    let _ = renew_all(&bucket, &clock, &run).await;
                }
                if still_holds(sim, &run) {
                    put_deployment(sim, sim.truth.next_deployment());
                }
                sim.sleep(sim.rng.neighbours.millis(1_000, 30_000)).await;
                let _ = release_all(&bucket, &clock, &run).await;
                return;
            }
        })
        .await;
}

fn still_holds(sim: &Sim, run: &Run) -> bool {
    let key = run.key().lock();
    sim.truth.locks().iter().any(|(at, name, ..)| *at == key && name.owner == run.owner && name.timestamp == run.timestamp)
}

/// A deployment by an old cdkd, which does not renew its lock. At the end it writes the state and deletes the lock, even if the
/// lock belongs to another process by then.
async fn old_deploy(sim: &Arc<Sim>, minutes: u64) {
    let run = identity(sim, "old@laptop:1");
    let name = RunName { owner: run.owner.clone(), timestamp: run.timestamp };
    let bucket = SimBucket::reliable(sim.clone());
    let key = run.key().lock();
    let body = |now: Instant| {
        json!({"owner": run.owner, "timestamp": run.timestamp, "expiresAt": now + Duration::from_mins(30), "operation": "deploy"})
            .to_string()
    };
    ACTOR
        .scope(Actor { name: "old cdkd", invocation: 0, run: Some(name) }, async {
            let clock = SkewedClock::new(sim.time, sim.scenario.cdkd_skew);
            if bucket.put(&key, Put::json(body(clock.now())), When::Absent).await.is_err() {
                let held = bucket.get(&key).await.ok().flatten();
                let lease = held
                    .and_then(|object| serde_json::from_slice::<Value>(&object.body).ok())
                    .and_then(|lock| Instant::from_json(&lock["expiresAt"]));
                if lease.is_none_or(|lease| lease > clock.now().min(sim.now())) {
                    return;
                }
                let _ = bucket.delete(&key, When::Always).await;
                if bucket.put(&key, Put::json(body(clock.now())), When::Absent).await.is_err() {
                    return;
                }
            }
            sim.fault("neighbour: old cdkd deploys");
            sim.sleep(Duration::from_secs(minutes * 60)).await;
            if still_holds(sim, &run) && minutes < 29 {
                put_deployment(sim, sim.truth.next_deployment());
            } else {
                // It writes an old state, whose resources do not exist any more.
                let shape = &sim.scenario.shape;
                let root = &shape.files[0];
                let mut state = root.state.clone();
                state["lastModified"] = millis(sim.now() - START).into();
                if !root.legacy {
                    let state = serde_json::to_vec_pretty(&state).expect("a state");
                    let _ = bucket.put(&run.key().state(), Put::json(state), When::Always).await;
                    sim.truth.states_replaced(sim);
                }
            }
            let _ = bucket.delete(&key, When::Always).await;
        })
        .await;
}

/// Writes an old state, which lists deleted resources, without taking the lock. A run must stop then.
fn write_unlocked(sim: &Arc<Sim>) {
    let shape = &sim.scenario.shape;
    let Some(file) = shape.files.first().filter(|file| !file.legacy) else { return };
    let key = StackKey::new("cdkd", &file.stack, &shape.region).state();
    let current = sim.bucket.snapshot().get(&key).cloned();
    let deployment =
        current.and_then(|body| serde_json::from_slice::<Value>(&body).ok()).map(|state| state["simDeployment"].clone());
    // Only if the stack still has a state.
    let Some(deployment) = deployment else { return };
    let mut state = file.state.clone();
    state["lastModified"] = millis(sim.now() - START).into();
    if !deployment.is_null() {
        state["simDeployment"] = deployment;
    }
    sim.fault("state written without a lock");
    sim.truth.states_replaced(sim);
    sim.bucket.raw_put(&key, serde_json::to_vec_pretty(&state).expect("a state"));
}

/// An operator removes the lock with `force-unlock`, waits as the runbook says, and deploys.
async fn operator(sim: &Arc<Sim>, n: usize) {
    let shape = &sim.scenario.shape;
    sim.fault("operator removes the lock");
    for file in &shape.files {
        let _ = ask_lock_keeper(sim, json!({"action": "force-unlock", "stack": file.stack, "region": shape.region})).await;
    }
    sim.sleep(Duration::from_secs(31) + sim.rng.neighbours.millis(0, 60_000)).await;
    deploy(sim, 100 + n, 1).await;
}
