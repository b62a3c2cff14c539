//! Records what really happens in a simulation, and checks the invariants. It sees each change when it takes effect, even if the
//! function that made it gets another answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use ebb_model::Instant;
use serde::Deserialize;
use serde_json::Value;

use super::executions::ExecutionStatus;
use super::invariants::Invariant;
use super::world::{RunName, START, Sim};

mod bucket;
mod calls;
mod retained;
mod whole;

pub(super) use whole::may_be_lifted;

/// A lock's body.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Lock {
    owner: String,
    timestamp: Instant,
    expires_at: Instant,
    #[serde(default)]
    operation: String,
}

impl Lock {
    fn parse(body: Option<&[u8]>) -> Option<Lock> {
        body.and_then(|body| serde_json::from_slice(body).ok())
    }

    fn name(&self) -> RunName {
        RunName { owner: self.owner.clone(), timestamp: self.timestamp }
    }

    fn is_open(&self) -> bool {
        self.operation == "destroy"
    }
}

#[derive(Default)]
struct Facts {
    /// Lock key → the lock.
    locks: BTreeMap<String, Lock>,
    /// Run and lock key → when the run's open lock was closed or removed.
    closed: BTreeMap<(RunName, String), Instant>,
    /// Invocation and lock key → the lock that the invocation last read, and when.
    readings: BTreeMap<(u64, String), (Option<Lock>, Instant)>,
    /// Run → the number of the deployment when the run took the lock.
    deployments: BTreeMap<RunName, u64>,
    /// The number of deployments.
    deployment: u64,
    /// Running calls: invocation and resource → run.
    calls: BTreeMap<(u64, String), RunName>,
    /// How often a handler was invoked, by request id.
    asked: BTreeMap<String, u32>,
    /// Interventions and events that are still to come.
    pending: i64,
    /// Keys of the run records that have a result.
    ended: BTreeSet<String>,
    /// What a request has retained since the states were last replaced, and what any request has.
    retained_in_state: BTreeSet<String>,
    ever_retained: BTreeSet<String>,
    /// When someone else than Ebb last wrote the states. 0 if only the first deployment has.
    replaced_at: Instant,
    /// When teardowns ended.
    teardown_ends: Vec<Instant>,
}

/// What really happened.
#[derive(Default)]
pub struct Truth(Mutex<Facts>);

impl Truth {
    fn facts(&self) -> MutexGuard<'_, Facts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes the number of pending interventions and events.
    pub fn pending(&self, more: i64) {
        self.facts().pending += more;
    }

    /// Whether no intervention and no event is pending.
    pub fn is_idle(&self) -> bool {
        self.facts().pending == 0
    }

    /// When the last teardown ended.
    pub fn last_teardown_end(&self) -> Instant {
        self.facts().teardown_ends.iter().copied().max().unwrap_or(START)
    }

    /// The number of the next deployment.
    pub fn next_deployment(&self) -> u64 {
        let mut facts = self.facts();
        facts.deployment += 1;
        facts.deployment
    }

    /// An invocation has ended.
    pub fn invocation_over(&self, invocation: u64) {
        self.facts().readings.retain(|(reader, _), _| *reader != invocation);
    }

    /// The execution of a teardown has ended.
    pub fn teardown_ended(&self, sim: &Sim, arn: &str, status: &ExecutionStatus) {
        let name = match status {
            ExecutionStatus::Running => "running".to_owned(),
            ExecutionStatus::Succeeded(output) => output["result"].as_str().unwrap_or("?").to_owned(),
            ExecutionStatus::Failed { error, .. } => error.clone(),
            ExecutionStatus::TimedOut => "(timed out)".to_owned(),
            ExecutionStatus::Aborted => "(stopped)".to_owned(),
        };
        if let ExecutionStatus::Failed { error, cause } = status {
            let result = serde_json::from_str::<Value>(cause).ok().and_then(|cause| cause["result"].as_str().map(str::to_owned));
            sim.check(Invariant::Truth, result.as_deref() == Some(error.as_str()), || {
                format!("{arn} fails with {error}, but its cause has the result {result:?}: {cause}")
            });
        }
        *sim.log.notes().run_results.entry(name).or_default() += 1;
        self.facts().teardown_ends.push(sim.now());
    }

    /// The existing locks: key, run, whether open, end of the lease.
    pub fn locks(&self) -> Vec<(String, RunName, bool, Instant)> {
        self.facts().locks.iter().map(|(key, lock)| (key.clone(), lock.name(), lock.is_open(), lock.expires_at)).collect()
    }
}

impl Sim {
    /// Whether all runs so far are dry runs.
    fn is_dry(&self) -> bool {
        self.scenario.request["dryRun"] == true && self.is_first_request()
    }

    /// Whether all runs so far have the scenario's request.
    pub fn is_first_request(&self) -> bool {
        !self
            .executions
            .all()
            .iter()
            .any(|execution| ["repaired", "followed"].iter().any(|name| execution.name.starts_with(name)))
    }
}
