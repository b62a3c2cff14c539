//! What the simulation checks when a call to AWS starts, takes effect and ends: the fence, the order and the snapshots.

use std::time::Duration;

use super::Truth;
use crate::sim::aws::{Behaviour, Call, Shown};
use crate::sim::invariants::Invariant;
use crate::sim::plan;
use crate::sim::request::Asked;
use crate::sim::shapes::Row;
use crate::sim::world::{Sim, actor};

impl Truth {
    /// A mutating call starts.
    pub fn call_starts(&self, sim: &Sim, id: &str, call: Call) {
        let (actor, now) = (actor(), sim.now());
        let Some(run) = actor.run.clone() else { return };
        sim.check(Invariant::Neighbour, !sim.is_dry(), || format!("{call:?} {id} in a dry run"));
        sim.check(Invariant::Neighbour, !sim.scenario.shape.shared.contains(id), || {
            format!("{call:?} {id}, which the state of another stack lists or uses")
        });
        self.check_retained(sim, &run, id, call);
        let key = lock_key(sim, id);
        let (reading, closed, known, held) = {
            let mut facts = self.facts();
            facts.calls.insert((actor.invocation, id.to_owned()), run.clone());
            (
                facts.readings.get(&(actor.invocation, key.clone())).cloned(),
                facts.closed.get(&(run.clone(), key.clone())).copied(),
                facts.deployments.get(&run).copied(),
                facts.locks.get(&key).is_some_and(|lock| lock.name() == run),
            )
        };
        // S3's `Date` has whole seconds, and the answer took some milliseconds.
        let fresh = match &reading {
            Some((Some(lock), served)) => {
                lock.name() == run
                    && lock.is_open()
                    && now - *served <= Duration::from_secs(10)
                    && lock.expires_at - now + Duration::from_millis(1_100) >= Duration::from_mins(1)
            }
            _ => false,
        };
        sim.check(Invariant::Fence, fresh, || format!("(a) {call:?} {id} starts after the worker read the lock as {reading:?}"));
        let open = if held && closed.is_none() { true } else { closed.is_some_and(|at| now - at <= Duration::from_secs(10)) };
        sim.check(Invariant::Fence, open, || {
            format!("(b) {call:?} {id} starts {:?} after its lock was closed", closed.map(|at| now - at))
        });
        let deployment = sim.aws.resources().get(id).map_or(0, |resource| resource.deployment);
        sim.check(Invariant::Neighbour, known.is_none_or(|known| deployment <= known), || {
            format!("{call:?} {id} of deployment {deployment} by a run of deployment {known:?}")
        });
    }

    /// A mutating call takes effect.
    pub fn call_reaches(&self, sim: &Sim, id: &str, call: Call, dependents: &[String]) {
        let (shown, behaviour) = sim.aws.show(id, sim.now());
        let is_own = shown != Shown::Exists || !matches!(behaviour, Behaviour::CreatedAgain | Behaviour::Changed);
        let asked = actor().run.map(|run| Asked::by(sim, &run)).unwrap_or_default();
        plan::check_call(sim, &asked, id, call);
        sim.check(Invariant::Neighbour, is_own || asked.confirms(id), || {
            format!("{call:?} {id}, which is not the recorded resource any more: {behaviour:?}")
        });
        match call {
            // A deleted custom resource has no dependencies.
            Call::InvokeHandler if !sim.aws.exists(id, sim.now()) => {}
            Call::Delete => {
                sim.check(Invariant::Order, dependents.is_empty(), || {
                    format!("{id} is deleted while these depend on it: {dependents:?}")
                });
                let resources = sim.aws.resources();
                let unsaved = resources.get(id).is_some_and(|resource| {
                    resource.row.snapshot && !resource.has_snapshot && !asked.has("skipFinalSnapshot") && resource.deployment == 0
                });
                drop(resources);
                sim.check(Invariant::Record, !unsaved, || format!("{id} is deleted before its snapshot was taken"));
            }
            Call::InvokeHandler => {
                let now = sim.now();
                let resources = sim.aws.resources();
                // Ebb does not wait for a helper that has failed once.
                let custom = resources.get(id).filter(|resource| resource.row.target.is_none());
                let needs = custom.map(|resource| resource.row.needs.clone()).unwrap_or_default();
                let deleted: Vec<String> = needs
                    .into_iter()
                    .filter(|need| {
                        resources
                            .get(need)
                            .is_some_and(|need| !need.exists(now) && !matches!(need.behaviour, Behaviour::Vanishes(_)))
                    })
                    .collect();
                drop(resources);
                sim.check(Invariant::Order, deleted.is_empty(), || {
                    format!("the handler of {id} is invoked after the delete of {deleted:?}")
                });
            }
            Call::Unprotect | Call::Protect | Call::Empty | Call::Snapshot => {}
        }
    }

    /// A worker deletes something that no state records. That may only be the log group of a deleted resource, with `deleteLogs`.
    pub fn deletes_unrecorded(&self, sim: &Sim, name: &str) {
        sim.count("log groups deleted");
        let asked = actor().run.map(|run| Asked::by(sim, &run)).unwrap_or_default();
        plan::check_log_delete(sim, &asked, name);
        let rows = sim.scenario.shape.rows();
        let is_recorded = rows.iter().any(|row| row.resource_type == "AWS::Logs::LogGroup" && row.physical_id == name);
        let function = name.strip_prefix("/aws/lambda/");
        let writes_to_it = |row: &Row| row.resource_type == "AWS::Lambda::Function" && function == Some(&row.physical_id);
        let is_used = rows.iter().any(|row| writes_to_it(row) && sim.aws.exists(&row.id, sim.now()));
        sim.check(Invariant::Neighbour, asked.has("deleteLogs") && !is_recorded && !is_used, || {
            format!("{name} is deleted; a state records it: {is_recorded}, its function exists: {is_used}, input: {}", asked.0)
        });
    }

    /// A mutating call has ended.
    pub fn call_ends(&self, sim: &Sim, id: &str) {
        let (actor, now) = (actor(), sim.now());
        let key = lock_key(sim, id);
        let closed = {
            let mut facts = self.facts();
            let Some(run) = facts.calls.remove(&(actor.invocation, id.to_owned())) else { return };
            facts.closed.get(&(run, key)).copied()
        };
        sim.check(Invariant::Fence, closed.is_none_or(|at| now - at <= Duration::from_secs(75)), || {
            format!("(c) a call on {id} ends {:?} after its lock was closed", now - closed.unwrap_or(now))
        });
    }

    /// Whether the handler of a custom resource does not exist any more. Ebb must not have deleted it before the custom resource.
    pub fn handler_is_deleted(&self, sim: &Sim, id: &str) -> bool {
        let now = sim.now();
        let mut resources = sim.aws.resources();
        let Some(custom) = resources.get(id) else { return false };
        // A helper owns nothing, so it needs no handler.
        let exists = custom.exists(now) && custom.row.target.is_none();
        // One that a request retained holds nothing. A deployment can put it back into the state without its handler.
        let is_given_up = custom.row.retained && !custom.row.by_policy;
        let handler = custom
            .row
            .needs
            .iter()
            .filter_map(|need| resources.get(need))
            .find(|need| need.row.resource_type == "AWS::Lambda::Function");
        let Some(handler) = handler.filter(|handler| !handler.exists(now)) else { return false };
        let vanished = matches!(handler.behaviour, Behaviour::Vanishes(_));
        let handler = handler.row.id.clone();
        if let Some(custom) = resources.get_mut(id) {
            custom.mark_deleted(now);
        }
        drop(resources);
        sim.check(Invariant::Order, vanished || is_given_up || !exists, || format!("{handler} was deleted before {id}"));
        true
    }

    /// A handler is invoked.
    pub fn handler_invoked(&self, sim: &Sim, request: &str) {
        let times = {
            let mut facts = self.facts();
            let times = facts.asked.entry(request.to_owned()).or_default();
            *times += 1;
            *times
        };
        sim.check(Invariant::Once, times == 1, || format!("the handler was invoked {times} times for {request}"));
    }
}

fn lock_key(sim: &Sim, id: &str) -> String {
    let stack = id.split_once('/').map_or(id, |(stack, _)| stack);
    format!("cdkd/{stack}/{}/lock.json", sim.scenario.shape.region)
}
