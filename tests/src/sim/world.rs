//! `Sim` holds one simulation: time, state bucket, AWS, executions, functions and the log.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use ebb_model::time::days;
use ebb_model::{Clock, Instant};
use ebb_testing::{MemoryBucket, VirtualClock};

use super::aws::Aws;
use super::estate::Estate;
use super::executions::Executions;
use super::functions::Functions;
use super::invariants::Invariant;
use super::lives::Account;
use super::log::{Log, Trace};
use super::plan::Promise;
use super::rng::Rng;
use super::scenario::Scenario;
use super::truth::Truth;

/// When every simulation begins: 2026-08-15.
pub const START: Instant = Instant::from_millis(1_786_786_212_123);

/// All secret values contain this text. It must not appear anywhere else.
pub const SECRET: &str = "S3cretMarker";

/// Random numbers for each part.
#[derive(Debug)]
pub struct Streams {
    pub bucket: Rng,
    pub aws: Rng,
    pub functions: Rng,
    pub machines: Rng,
    pub neighbours: Rng,
}

/// Who makes a request. A task-local variable holds it, so that the bucket and AWS can read it.
#[derive(Clone, Debug)]
pub struct Actor {
    /// `planner`, `worker`, `lock-keeper`, `finalizer`, `cdkd`, `old cdkd`, `operator`, `handler`.
    pub name: &'static str,
    /// The number of the invocation.
    pub invocation: u64,
    /// The run in the payload, if there is one.
    pub run: Option<RunName>,
}

/// Identifies the locks of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RunName {
    pub owner: String,
    pub timestamp: Instant,
}

impl Actor {
    /// Whether it is a function of Ebb.
    pub fn is_ebb(&self) -> bool {
        matches!(self.name, "planner" | "worker" | "lock-keeper" | "finalizer")
    }
}

tokio::task_local! {
    /// Who makes the requests of this task.
    pub static ACTOR: Actor;
}

/// Who makes the current request.
pub fn actor() -> Actor {
    ACTOR.try_with(Clone::clone).unwrap_or(Actor { name: "simulation", invocation: 0, run: None })
}

/// The simulation of one seed.
pub struct Sim {
    pub scenario: Scenario,
    pub time: VirtualClock,
    pub rng: Streams,
    pub log: Log,
    pub bucket: MemoryBucket,
    pub aws: Aws,
    /// In the simulation of leftovers, it takes the place of `aws`.
    pub estate: OnceLock<Estate>,
    /// The same in the simulation of many lives.
    pub account: OnceLock<Account>,
    pub truth: Truth,
    pub executions: Executions,
    pub functions: OnceLock<Functions>,
    /// What the dry run before the first teardown has promised.
    pub promise: OnceLock<Promise>,
}

impl Sim {
    /// An empty simulation for a scenario.
    pub fn new(scenario: Scenario, trace: Trace) -> Arc<Sim> {
        let time = VirtualClock::starting_at(START);
        let seed = scenario.seed;
        let bucket = match scenario.versioned {
            true => MemoryBucket::versioned(&scenario.bucket, Arc::new(time)),
            false => MemoryBucket::plain(&scenario.bucket, Arc::new(time)),
        };
        // cdkd deployed the stack a day ago.
        bucket.written_at(START - days(1));
        let stream = |part| Rng::new(seed, part);
        let sim = Arc::new(Sim {
            scenario,
            time,
            rng: Streams {
                bucket: stream("bucket"),
                aws: stream("aws"),
                functions: stream("functions"),
                machines: stream("machines"),
                neighbours: stream("neighbours"),
            },
            log: Log::new(trace),
            bucket,
            aws: Aws::default(),
            estate: OnceLock::new(),
            account: OnceLock::new(),
            truth: Truth::default(),
            executions: Executions::default(),
            functions: OnceLock::new(),
            promise: OnceLock::new(),
        });
        let functions = Functions::new(&sim);
        assert!(sim.functions.set(functions).is_ok(), "the functions are set once");
        sim
    }

    /// The functions.
    pub fn functions(&self) -> &Functions {
        self.functions.get().expect("set by new")
    }

    /// The AWS of the simulation of leftovers.
    pub fn estate(&self) -> &Estate {
        self.estate.get().expect("set by leftovers::run")
    }

    /// The real time; the functions' clocks may differ.
    pub fn now(&self) -> Instant {
        self.time.now()
    }

    /// The time since the start.
    pub fn elapsed(&self) -> Duration {
        self.now() - START
    }

    /// Lets time pass.
    pub async fn sleep(&self, duration: Duration) {
        self.time.sleep(duration).await;
    }

    /// Whether new faults may happen.
    pub fn injects_faults(&self) -> bool {
        self.elapsed() < Duration::from_millis(self.scenario.faults_until)
    }

    /// `per_mille` while new faults may happen, then 0.
    pub fn fault_rate(&self, per_mille: u64) -> u64 {
        if self.injects_faults() { per_mille } else { 0 }
    }

    /// Logs an event.
    pub fn event(&self, text: impl FnOnce() -> String) {
        self.log.notes().event(self.elapsed(), text);
    }

    /// Logs and counts a fault.
    pub fn fault(&self, kind: &'static str) {
        let (at, now) = (self.elapsed(), self.now());
        let mut notes = self.log.notes();
        *notes.faults.entry(kind).or_default() += 1;
        notes.last_fault = now;
        notes.event(at, || format!("fault: {kind}"));
    }

    /// Checks an invariant.
    pub fn check(&self, invariant: Invariant, holds: bool, what: impl FnOnce() -> String) {
        self.log.notes().check(invariant, self.elapsed(), holds, what);
    }

    /// Adds one to the count of `what`.
    pub fn count(&self, what: &'static str) {
        self.log.notes().count(what);
    }
}
