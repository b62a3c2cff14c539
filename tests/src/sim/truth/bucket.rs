//! What the simulation checks when an object of the bucket changes: locks, states and run records.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ebb_engine::{RunRecord, Status, migrate};
use ebb_model::{Instant, RunResult};
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::retained::allow_doubt_after_delay;
use super::whole::check_waits;
use super::{Lock, Truth};
use crate::sim::invariants::Invariant;
use crate::sim::lives::has_rows;
use crate::sim::promises::How;
use crate::sim::world::{Actor, SECRET, Sim};

/// The fields of a state that the invariants need.
#[derive(Deserialize, Default)]
#[serde(rename_all = "camelCase")]
struct Recorded {
    #[serde(default)]
    resources: BTreeMap<String, IgnoredAny>,
    #[serde(default)]
    sim_deployment: u64,
}

/// The fields of a run record that are checked at every write.
#[derive(Deserialize)]
struct RecordProgress {
    resources: BTreeMap<String, ResourceProgress>,
    #[serde(default)]
    ended: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct ResourceProgress {
    status: Status,
    #[serde(default)]
    message: Option<String>,
}

impl Truth {
    /// An object was read.
    pub fn bucket_read(&self, actor: &Actor, key: &str, body: Option<&[u8]>, served: Instant) {
        if actor.name == "worker" && key.ends_with("/lock.json") {
            self.facts().readings.insert((actor.invocation, key.to_owned()), (Lock::parse(body), served));
        }
    }

    /// An object was written or deleted.
    pub fn bucket_changed(&self, sim: &Arc<Sim>, actor: &Actor, key: &str, before: Option<&[u8]>, after: Option<&[u8]>) {
        sim.event(|| {
            let size = |body: Option<&[u8]>| {
                body.map_or("nothing".to_owned(), |b| {
                    if key.ends_with("/lock.json") {
                        String::from_utf8_lossy(b).into_owned()
                    } else {
                        format!("{} bytes", b.len())
                    }
                })
            };
            format!("#{} {} {key}: {} -> {}", actor.invocation, actor.name, size(before), size(after))
        });
        match sim.account.get() {
            // Stacks of any name come and go there.
            Some(account) => account.note_write(key, sim.now()),
            None if actor.is_ebb() => self.belongs(sim, actor, key),
            None => {}
        }
        if actor.is_ebb() {
            let leaks = !key.ends_with("state.json") && !has_rows(key) && after.is_some_and(|body| contains(body, SECRET));
            sim.check(Invariant::Secrets, !leaks, || format!("in {key}"));
        }
        if key.ends_with("/lock.json") {
            self.lock_changed(sim, actor, key, Lock::parse(before), Lock::parse(after));
        } else if key.ends_with("/state.json") && actor.is_ebb() {
            self.state_changed(sim, actor, key, before);
        } else if key.starts_with("ebb/runs/") && key.ends_with(".json") && !key.ends_with(".report.json") {
            self.run_record_changed(sim, key, after);
        }
    }

    /// Checks that a function may write to a key.
    fn belongs(&self, sim: &Sim, actor: &Actor, key: &str) {
        let shape = &sim.scenario.shape;
        let region = &shape.region;
        let own = |rest: &str| {
            let (owner, rest) = rest.split_once('/').unwrap_or((rest, ""));
            let here = rest.split_once('/').is_some_and(|(at, _)| at == region) || rest == "state.json" || rest == "lock.json";
            shape.is_ours(owner) && here
        };
        let run = |rest: &str| {
            rest.split_once('/').is_some_and(|(owner, rest)| shape.is_ours(owner) && rest.starts_with(&format!("{region}/")))
        };
        let list = |rest: &str| rest.strip_suffix(&format!("/{region}.json")).is_some_and(|owner| shape.is_ours(owner));
        // The end of a run for leftovers removes the holders whose data it has deleted.
        let changes_marks = actor.name == "planner" || actor.name == "finalizer" && sim.estate.get().is_some();
        let belongs = key.strip_prefix("cdkd/").is_some_and(own)
            || key.strip_prefix("ebb/runs/cdkd/").is_some_and(run)
            || (key.starts_with("ebb/sweeps/cdkd/") && actor.name == "planner" && !shape.fleet.is_empty())
            || key.starts_with("custom-resource-responses/cdkd-1")
            || key.strip_prefix("ebb/leftovers/cdkd/").is_some_and(list)
            || key.strip_prefix("ebb/rows/cdkd/").is_some_and(run)
            || key.strip_prefix("ebb/results/cdkd/").is_some_and(run)
            || (key == "ebb/index/cdkd/failures.json" && actor.name == "planner" && !shape.fleet.is_empty())
            || (key == "ebb/index/cdkd/states.json" && actor.name == "planner")
            || (key == "ebb/index/cdkd/leftovers.json" && actor.name == "planner")
            || (key == "ebb/index/cdkd/cleaned.json" && actor.name == "finalizer")
            || (["ebb/needed-keys/", "ebb/retained/"].iter().any(|prefix| key.starts_with(prefix)) && changes_marks)
            || key
                .strip_prefix(&format!("_cdkd-registry/{region}/"))
                .and_then(|name| name.strip_suffix(".json"))
                .is_some_and(|owner| shape.is_ours(owner))
            || key == format!("cdkd/_index/{region}/exports.json");
        sim.check(Invariant::Neighbour, belongs, || format!("{} writes {key}", actor.name));
    }

    fn lock_changed(&self, sim: &Sim, actor: &Actor, key: &str, before: Option<Lock>, after: Option<Lock>) {
        let now = sim.now();
        if actor.is_ebb() {
            let harmless = match (&before, &after) {
                (None, _) => true,
                // Renewed or closed.
                (Some(before), Some(after)) => before.name() == after.name(),
                // Released by its run, or taken over after its lease ended.
                (Some(before), None) => {
                    actor.run.as_ref() == Some(&before.name())
                        || (actor.name == "planner" && before.expires_at <= now + Duration::from_secs(1))
                }
            };
            sim.check(Invariant::Neighbour, harmless, || {
                format!("{} {:?} changes the lock {key} of {before:?} to {after:?}", actor.name, actor.run)
            });
        }
        let mut facts = self.facts();
        if let Some(before) = before.filter(Lock::is_open)
            && !after.as_ref().is_some_and(|after| after.is_open() && after.name() == before.name())
        {
            facts.closed.insert((before.name(), key.to_owned()), now);
        }
        match after {
            Some(after) => {
                if after.is_open() {
                    facts.closed.remove(&(after.name(), key.to_owned()));
                    let deployment = facts.deployment;
                    facts.deployments.entry(after.name()).or_insert(deployment);
                }
                facts.locks.insert(key.to_owned(), after);
            }
            None => drop(facts.locks.remove(key)),
        }
    }

    fn state_changed(&self, sim: &Sim, actor: &Actor, key: &str, before: Option<&[u8]>) {
        sim.check(Invariant::Neighbour, !sim.is_dry(), || format!("{} writes {key} in a dry run", actor.name));
        let before = before.and_then(|body| serde_json::from_slice::<Recorded>(body).ok());
        if let (Some(before), Some(run)) = (&before, &actor.run) {
            let known = self.facts().deployments.get(run).copied();
            sim.check(Invariant::Neighbour, known.is_none_or(|known| before.sim_deployment <= known), || {
                format!("{} of a run of deployment {known:?} changes {key} of deployment {}", actor.name, before.sim_deployment)
            });
        }
        if let Some(stack) = key.strip_prefix("cdkd/").and_then(|rest| rest.split('/').next()) {
            self.nothing_is_lost(sim, stack);
            check_waits(sim, stack);
        }
    }

    /// Checks that every existing resource is in the state. Without a state, only retained resources may exist.
    fn nothing_is_lost(&self, sim: &Sim, stack: &str) {
        let now = sim.now();
        let body = state_of(sim, stack);
        let has_state = body.is_some();
        let recorded: Recorded = body.and_then(|body| serde_json::from_slice(&body).ok()).unwrap_or_default();
        // With `deleteRetained`, a resource with `Retain` that a neighbour records is left to that neighbour, like any other.
        let is_handed_over = |id: &str| {
            let mut ties = sim.scenario.shape.promises.ties.iter();
            sim.scenario.request["deleteRetained"] == true && ties.any(|tie| tie.how == How::Records && tie.id == id)
        };
        let lost: Vec<String> = sim
            .aws
            .resources()
            .values()
            .filter(|resource| {
                resource.row.stack == stack && resource.exists(now) && !sim.scenario.shape.shared.contains(&resource.row.id)
            })
            .filter(|resource| has_state || !resource.row.retained)
            .filter(|resource| !is_handed_over(&resource.row.id))
            .map(|resource| resource.row.id.clone())
            .filter(|id| !recorded.resources.contains_key(id.split_once('/').map_or("", |(_, row)| row)))
            .collect();
        sim.check(Invariant::Record, lost.is_empty(), || format!("these exist but are not in the state: {lost:?}"));
    }

    /// Checks all stacks and the other objects at the end.
    pub fn nothing_was_lost(&self, sim: &Sim) {
        let shape = &sim.scenario.shape;
        for file in &shape.files {
            self.nothing_is_lost(sim, &file.stack);
        }
        let snapshot = sim.bucket.snapshot();
        for (key, body) in &shape.other_objects {
            let same = snapshot.get(key).is_some_and(|now| now == body);
            sim.check(Invariant::Neighbour, same, || format!("{key} was changed"));
        }
    }

    fn run_record_changed(&self, sim: &Arc<Sim>, key: &str, after: Option<&[u8]>) {
        if self.facts().ended.contains(key) {
            return;
        }
        let Some(progress) = after.and_then(|body| serde_json::from_slice::<RecordProgress>(body).ok()) else {
            sim.check(Invariant::Truth, false, || format!("{key} was removed or cannot be read"));
            return;
        };
        for (id, row) in progress.resources.iter().filter(|(_, row)| row.status == Status::Retained) {
            allow_doubt_after_delay(sim, id, row.message.as_deref().unwrap_or_default());
        }
        let now = sim.now();
        let existing: Vec<String> = {
            let resources = sim.aws.resources();
            let exists = |id: &&String| {
                resources.get(id.as_str()).is_some_and(|resource| resource.exists(now) && resource.deployment == 0)
            };
            progress
                .resources
                .iter()
                .filter(|(_, row)| row.status == Status::Deleted)
                .map(|(id, _)| id)
                .filter(exists)
                .cloned()
                .collect()
        };
        // A later deployment can create the same resources again, so this is only checked for the first one.
        sim.check(Invariant::Truth, existing.is_empty() || self.facts().deployment > 0, || {
            format!("these are recorded as deleted but exist: {existing:?}")
        });
        if progress.ended.is_some() {
            self.facts().ended.insert(key.to_owned());
        }
        if progress.ended.is_some()
            && let Some(record) = after.and_then(|body| migrate::run_record(body).ok())
        {
            self.run_ended(sim, &record);
        }
    }

    /// A run has written its result. It still has its lock.
    fn run_ended(&self, sim: &Arc<Sim>, record: &RunRecord) {
        let Some(ended) = &record.ended else { return };
        let counts = record.counts();
        let clean = matches!(ended.result, RunResult::Deleted | RunResult::Empty);
        sim.event(|| format!("{} ends {:?} {counts:?}", record.run.run_id, ended));
        if !clean {
            return;
        }
        self.check_released(sim, record);
        let now = sim.now();
        let left: Vec<String> = {
            let resources = sim.aws.resources();
            let in_run = |stack: &str| record.stacks.contains_key(stack);
            resources
                .values()
                .filter(|resource| in_run(&resource.row.stack) && !resource.row.retained && resource.exists(now))
                .filter(|resource| !sim.scenario.shape.shared.contains(&resource.row.id))
                .map(|resource| resource.row.id.clone())
                .collect()
        };
        sim.check(Invariant::Truth, left.is_empty(), || {
            format!("{} ends with {}, but these resources exist: {left:?}", record.run.run_id, ended.result)
        });
        let snapshot = sim.bucket.snapshot();
        let kept: Vec<String> = record
            .stacks
            .keys()
            .map(|stack| record.run.key().sibling(stack).state())
            .filter(|key| snapshot.contains_key(key))
            .collect();
        sim.check(Invariant::Truth, kept.is_empty(), || {
            format!("{} ends with {}, but these states exist: {kept:?}", record.run.run_id, ended.result)
        });
        sim.check(Invariant::Truth, counts.is_clean(), || {
            format!("{} ends with {}, but has {counts:?}", record.run.run_id, ended.result)
        });
    }
}

/// A stack's current state, in either layout.
fn state_of(sim: &Sim, stack: &str) -> Option<bytes::Bytes> {
    let snapshot = sim.bucket.snapshot();
    let regional = snapshot.get(&format!("cdkd/{stack}/{}/state.json", sim.scenario.shape.region));
    regional.or_else(|| snapshot.get(&format!("cdkd/{stack}/state.json"))).cloned()
}

fn contains(body: &[u8], text: &str) -> bool {
    String::from_utf8_lossy(body).contains(text)
}
