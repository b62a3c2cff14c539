//! A dry run before the first teardown, as `ebb destroy` makes one. What its report promises is compared with what happens to the
//! simulated resources.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_model::StackKey;
use serde_json::{Value, json};

use super::aws::{Behaviour, Call};
use super::end::tear_down;
use super::invariants::Invariant;
use super::request::Asked;
use super::rng::Rng;
use super::world::Sim;

/// The faults that a dry run can foresee, or that change no result.
const HARMLESS: [&str; 3] = ["AWS: a resource cannot be deleted", "AWS: a resource behaves unusually", "AWS: throttled"];

/// How the first teardown of a scenario uses a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Planning {
    None,
    /// The teardown does not name the plan, so only the planner's rules make the two agree.
    Unbound,
    Bound,
    /// The plan sees other states than the teardown, which names it.
    Outdated(Change),
}

/// What happens between the plan and the teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// A deployment adds a resource.
    Added,
    /// A deployment replaces a resource.
    Replaced,
    /// A deployment no longer retains a resource.
    Released,
    /// Another stack that recorded a resource is torn down.
    NeighbourGone,
}

impl Planning {
    pub(super) fn draw(rng: &Rng) -> Planning {
        match rng.below(10) {
            0 | 1 => Planning::Unbound,
            2 => Planning::Bound,
            3 => Planning::Outdated(*rng.pick(&[Change::Added, Change::Replaced, Change::Released, Change::NeighbourGone])),
            _ => Planning::None,
        }
    }
}

/// What a dry run has promised.
#[derive(Debug)]
pub struct Promise {
    pub(super) id: String,
    report: Value,
    /// The resources that the teardown would delete, if nothing refuses it.
    deletes: BTreeSet<String>,
    is_refused: bool,
    /// Whether every resource behaves as a check can foresee.
    is_foreseeable: bool,
}

impl Promise {
    fn effect(&self, kind: &str, field: &str) -> BTreeSet<&str> {
        let groups = self.report["effects"].as_array().into_iter().flatten().filter(|group| group["kind"] == kind);
        groups.flat_map(|group| group["resources"].as_array()).flatten().filter_map(|one| one[field].as_str()).collect()
    }
}

/// Makes the plan, if the scenario has one.
pub(super) async fn make(sim: &Arc<Sim>) -> Option<()> {
    let scenario = &sim.scenario;
    if scenario.planning == Planning::None || scenario.request["dryRun"] == true {
        return None;
    }
    let earlier = match scenario.planning {
        Planning::Outdated(change) => earlier_state(sim, change),
        _ => None,
    };
    let later = earlier.as_ref().and_then(|earlier| sim.bucket.snapshot().get(&earlier.key).cloned());
    if let Some(earlier) = &earlier {
        sim.bucket.raw_put(&earlier.key, earlier.state.to_string());
    }
    let mut request = scenario.request.clone();
    request["dryRun"] = true.into();
    let output = tear_down(sim, "plan", request).await;
    match (&earlier, later) {
        (Some(earlier), Some(later)) => drop(sim.bucket.raw_put(&earlier.key, later)),
        (Some(earlier), None) => sim.bucket.raw_delete(&earlier.key),
        (None, _) => {}
    }
    let id = output?["plan"]["id"].as_str()?.to_owned();
    let key = StackKey::new("cdkd", &scenario.shape.stack, &scenario.shape.region).report_json(&id);
    let report: Value = serde_json::from_slice(sim.bucket.snapshot().get(&key)?).ok()?;
    let open = || report["resources"].as_array().into_iter().flatten().filter(|row| row.get("outcome").is_none());
    // A helper that waits for its target has a code, but no guard.
    let is_guarded = |row: &&Value| row["code"].as_str().is_some_and(|code| !["MaskedAddress", "Retained"].contains(&code));
    let mut deletes: BTreeSet<String> =
        open().filter(|row| !is_guarded(row)).filter_map(|row| row["id"].as_str().map(str::to_owned)).collect();
    // The plan has promised to delete another resource under this ID.
    if scenario.planning == Planning::Outdated(Change::Replaced)
        && let Some(earlier) = earlier
    {
        deletes.remove(&earlier.id);
    }
    let is_refused = open().any(|row| is_guarded(&row)) && scenario.request["skipGuarded"] != true;
    let is_seen = |behaviour| {
        use Behaviour::{AnswersAfter, Changed, CreatedAgain, HoldsData, Normal, Protected};
        matches!(behaviour, Normal | Protected | HoldsData | CreatedAgain | Changed | AnswersAfter(..))
    };
    let is_foreseeable = sim.aws.resources().values().all(|resource| is_seen(resource.behaviour));
    sim.promise.set(Promise { id, report, deletes, is_refused, is_foreseeable }).ok()
}

/// A state as it was before a change of the resource `id`.
struct Earlier {
    key: String,
    state: Value,
    id: String,
}

fn earlier_state(sim: &Sim, change: Change) -> Option<Earlier> {
    let (shape, rng) = (&sim.scenario.shape, Rng::new(sim.scenario.seed, "change"));
    let row = (!shape.rows().is_empty()).then(|| rng.pick(shape.rows()))?;
    let file = shape.files.iter().find(|file| file.stack == row.stack && !file.legacy)?;
    let (mut state, logical_id) = (file.state.clone(), row.id.split_once('/')?.1);
    let mut key = StackKey::new("cdkd", &file.stack, &shape.region).state();
    let recorded = state["resources"].get_mut(logical_id)?;
    match change {
        Change::Added => drop(state["resources"].as_object_mut()?.remove(logical_id)),
        Change::Replaced => recorded["physicalId"] = format!("{}-old", row.physical_id).into(),
        Change::Released => recorded["deletionPolicy"] = "Retain".into(),
        Change::NeighbourGone => {
            key = StackKey::new("cdkd", "Passing", &shape.region).state();
            state = json!({"version": 9, "stackName": "Passing", "region": shape.region, "resources": {"Copy": recorded}});
        }
    }
    Some(Earlier { key, state, id: row.id.clone() })
}

/// The scenario's request, with the plan if it is bound to one.
pub(super) fn request(sim: &Sim) -> Value {
    let mut request = sim.scenario.request.clone();
    if sim.scenario.planning != Planning::Unbound
        && let Some(promise) = sim.promise.get()
    {
        request["plan"] = promise.id.as_str().into();
    }
    request
}

/// A bound run makes no call that its plan does not show.
pub(super) fn check_call(sim: &Sim, asked: &Asked, id: &str, call: Call) {
    if asked.0.get("plan").is_none() {
        return;
    }
    let Some(promise) = sim.promise.get() else { return };
    sim.count("calls of bound runs");
    let has_effect = match call {
        Call::Unprotect => promise.effect("unprotected", "id").contains(id),
        Call::Empty => promise.effect("emptied", "id").contains(id),
        Call::Delete | Call::InvokeHandler | Call::Protect | Call::Snapshot => true,
    };
    sim.check(Invariant::Plan, promise.deletes.contains(id) && has_effect, || {
        format!("{call:?} {id}, which the plan does not show")
    });
}

pub(super) fn check_log_delete(sim: &Sim, asked: &Asked, name: &str) {
    if asked.0.get("plan").is_none() {
        return;
    }
    let Some(promise) = sim.promise.get() else { return };
    let is_shown = promise.effect("logGroupDeleted", "name").contains(name);
    sim.check(Invariant::Plan, is_shown, || format!("the log group {name} is deleted, which the plan does not show"));
}

/// If nothing has happened that a dry run cannot know, the teardown has done exactly what the plan says.
pub(super) fn check_agreement(sim: &Sim) {
    let scenario = &sim.scenario;
    let Some(promise) = sim.promise.get().filter(|promise| promise.is_foreseeable) else { return };
    let is_calm = sim.log.notes().faults.keys().all(|fault| HARMLESS.contains(fault));
    if !is_calm
        || !scenario.interventions.is_empty()
        || scenario.has_large_skews()
        || matches!(scenario.planning, Planning::Outdated(_))
    {
        return;
    }
    sim.count("plans compared with their runs");
    let (resources, snapshots) = (sim.aws.resources().clone(), promise.effect("finalSnapshot", "id"));
    for (id, resource) in &resources {
        let (goes, is_gone) = (promise.deletes.contains(id) && !promise.is_refused, !resource.exists(sim.now()));
        // A retained helper gets no call, but nothing of it outlives its bucket.
        let ends_with_target = resource.row.target.as_ref().is_some_and(|target| promise.deletes.contains(target));
        sim.check(Invariant::Plan, goes == is_gone || is_gone && ends_with_target, || {
            format!("the plan deletes {id}: {goes}; it is gone: {is_gone}")
        });
        let is_saved = goes && snapshots.contains(id.as_str());
        sim.check(Invariant::Plan, is_saved == resource.has_snapshot, || {
            format!("the plan takes a final snapshot of {id}: {is_saved}; it has one: {}", resource.has_snapshot)
        });
    }
}
