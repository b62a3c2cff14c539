//! After the faults: checks that the stack reaches an end. Either a person repairs its resources, or a program follows `nextInputs`.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};

use super::executions::{ExecutionStatus, Kind};
use super::invariants::Invariant;
use super::neighbours::HOME;
use super::promises::Tie;
use super::rng::Rng;
use super::seed::wait_until_idle;
use super::truth::may_be_lifted;
use super::world::Sim;

/// The results after which the stack has no state.
const ENDED: [&str; 4] = ["Deleted", "Empty", "NothingToDo", "StackNotFound"];
/// How many teardowns a program starts at most.
const MOST_STARTS: usize = 12;

pub(super) async fn check_end(sim: &Arc<Sim>) {
    let scenario = &sim.scenario;
    if scenario.is_denied_for_good() || scenario.has_large_skews() {
        return;
    }
    // In this time all locks expire and all late requests arrive.
    sim.sleep(Duration::from_secs(3_600)).await;
    let promises = &scenario.shape.promises;
    let is_held = scenario.shape.refused.is_some() || promises.holds_the_state() || promises.ties.iter().any(Tie::refuses);
    let is_followed = !is_held && has_state(sim) && Rng::new(scenario.seed, "end").chance(500);
    let is_over = if is_followed { follow(sim).await } else { repair(sim).await };
    if is_over.is_none() {
        return;
    }
    sim.truth.nothing_was_lost(sim);
    // An expired lock of a nested stack without a state may stay: it blocks no other run.
    let now = sim.now();
    let left: Vec<String> = sim.truth.locks().into_iter().filter(|(_, _, _, lease)| *lease > now).map(|(key, ..)| key).collect();
    sim.check(Invariant::Release, left.is_empty(), || format!("these locks are left at the end: {left:?}"));
}

/// Starts the scenario's request, and then each time the first of `nextInputs` that was not tried yet. Nothing is repaired.
async fn follow(sim: &Arc<Sim>) -> Option<()> {
    let (mut tried, mut results) = (vec![sim.scenario.request.clone()], Vec::new());
    loop {
        let output = tear_down(sim, &format!("followed-{}", tried.len()), tried[tried.len() - 1].clone()).await?;
        results.push(output["result"].clone());
        let offered: Vec<&Value> = output["nextInputs"].as_array().into_iter().flatten().map(|next| &next["input"]).collect();
        let is_blind = |input: &&Value| ["confirmResources", "deleteRetained"].iter().all(|option| input.get(option).is_none());
        sim.check(Invariant::Advice, offered.iter().all(is_blind), || {
            format!("no program may follow these blindly: {offered:?}")
        });
        let has_ended = ENDED.iter().any(|result| output["result"] == *result);
        match offered.into_iter().find(|input| !tried.contains(input)) {
            Some(next) if !has_ended && tried.len() < MOST_STARTS => tried.push(next.clone()),
            _ => {
                sim.check(Invariant::Advice, has_ended && !has_state(sim), || {
                    format!(
                        "following nextInputs gives {}, and at last {}: {}",
                        json!(results),
                        output["message"],
                        output["nextInputs"]
                    )
                });
                return Some(());
            }
        }
    }
}

/// Repairs all resources and checks that one more run deletes the stack. If retained resources hold others, a person deletes them
/// and starts again.
async fn repair(sim: &Arc<Sim>) -> Option<()> {
    sim.aws.fix();
    let shape = &sim.scenario.shape;
    let mut request = json!({
        "stack": shape.stack, "region": shape.region, "confirm": shape.stack, "removeProtection": true, "deleteData": true,
        "skipFinalSnapshot": true,
    });
    if shape.nested_by_itself {
        request["allowNestedChild"] = true.into();
    }
    // For each resource that no run can delete: whether a request may have retained it.
    let stuck = sim
        .aws
        .resources()
        .values()
        .filter(|resource| resource.row.masked || resource.row.broken)
        .map(|resource| resource.row.retained)
        .collect::<Vec<_>>();
    let refusing: Vec<&Tie> = shape.promises.ties.iter().filter(|tie| tie.refuses()).collect();
    let refused = shape.refused.or(refusing.iter().any(|tie| !may_be_lifted(sim, tie)).then_some("ActiveImports"));
    let expected: &[&str] = match (refused, has_state(sim)) {
        (Some(refused), _) => &[refused],
        (None, false) => &["StackNotFound"],
        // The last run has no way out of its own, but the state may have kept one.
        (None, true) if !refusing.is_empty() && shape.promises.holds_the_state() => {
            &["ActiveImports", "Deleted", "Empty", "Partial"]
        }
        (None, true) if !refusing.is_empty() => &["ActiveImports", "Deleted", "Empty"],
        (None, true) if shape.promises.holds_the_state() => &["Deleted", "Empty", "Partial"],
        (None, true) if stuck.is_empty() => &["Deleted", "Empty"],
        (None, true) if stuck.contains(&false) => &["Partial"],
        (None, true) => &["Deleted", "Partial"],
    };
    let mut output = tear_down(sim, "repaired", request.clone()).await?;
    if output["result"] == "Partial" && output["counts"]["retained"] != 0 && output["counts"]["blocked"] != 0 {
        sim.count("holders deleted by hand");
        sim.aws.delete_holders(sim.now());
        output = tear_down(sim, "repaired-again", request).await?;
    }
    sim.check(Invariant::Progress, expected.iter().any(|result| output["result"] == *result), || {
        format!("after the repair the run does not end with one of {expected:?}: {output}")
    });
    if !shape.promises.links.is_empty() && output["result"] != "ActiveImports" {
        sim.truth.nothing_else_stays(sim);
    }
    Some(())
}

/// The output or the Cause of a teardown. `None` if it does not end.
pub(super) async fn tear_down(sim: &Arc<Sim>, name: &str, input: Value) -> Option<Value> {
    let arn = sim.executions.start(sim, HOME, Kind::Teardown, name, input, None).ok()?;
    wait_until_idle(sim).await.then_some(())?;
    Some(match sim.executions.with(&arn, |execution| execution.status.clone())? {
        ExecutionStatus::Succeeded(output) => output,
        ExecutionStatus::Failed { error, cause } => {
            serde_json::from_str(&cause).unwrap_or(json!({"result": error, "message": cause}))
        }
        other => json!({"result": format!("{other:?}")}),
    })
}

fn has_state(sim: &Sim) -> bool {
    let (shape, objects) = (&sim.scenario.shape, sim.bucket.snapshot());
    let keys = [format!("cdkd/{}/{}/state.json", shape.stack, shape.region), format!("cdkd/{}/state.json", shape.stack)];
    keys.iter().any(|key| objects.contains_key(key))
}
