//! Computes how long the teardown of one stack takes: with Ebb's waves, with cdkd's levels, and on the critical path. All three
//! use the same random durations of the deletes.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Graph, Status, Task, TaskOutcome, TaskResult, waves};
use ebb_model::time::millis;
use ebb_model::{Instant, Preflight, Run, RunError, RunResult};

use super::latency::{Latencies, TIMES};

/// Memory of worker and planner in gigabytes, as in the template.
const WORKER_MEMORY: f64 = 0.25;
const PLANNER_MEMORY: f64 = 1.0;
/// State transitions of the teardown after its waves. The call that opens the run counts as its first plan.
const TEARDOWN: u64 = 2;
/// State transitions at the keeper's end and for each renewal, and the time between two renewals.
const KEEPER_END: u64 = 6;
const KEEPER_TICK: u64 = 3;
const KEEPER_EVERY: Duration = Duration::from_mins(2);
/// A delete that takes at most this time has ended when the call returns.
const SHORT: Duration = Duration::from_secs(3);
/// How many workers run at the same time.
pub const CONCURRENCY: usize = 40;
/// The callback delay of most deletes.
const CALLBACK_DELAY: Duration = Duration::from_secs(10);
/// The shortest time between two polls of a worker.
const SHORTEST: Duration = Duration::from_millis(200);

/// Random durations of one stack's deletes, by node.
pub fn draw(graph: &Graph, random: &mut fastrand::Rng) -> Vec<Duration> {
    let drawn = graph.nodes().iter().map(|node| {
        let times = ebb_catalog::find(&node.row.resource_type).times;
        let (half, most) = (f64::from(times.p50).max(0.5), f64::from(times.p90).max(1.0));
        // Log-normal through p50 and p90.
        let sigma = (most / half).ln() / 1.2816;
        let (a, b) = (random.f64().max(f64::MIN_POSITIVE), random.f64());
        let normal = (-2.0 * a.ln()).sqrt() * (std::f64::consts::TAU * b).cos();
        // A longer delete would fail.
        let longest = f64::from(times.timeout) - 60.0;
        let seconds = (half * (sigma * normal).exp()).min(longest);
        Duration::from_millis((seconds * 1000.0) as u64)
    });
    drawn.collect()
}

/// The duration of the longest chain of deletes.
pub fn critical_path(graph: &Graph, takes: &[Duration]) -> Duration {
    let mut remaining = vec![Duration::ZERO; takes.len()];
    for &node in graph.in_order().iter().rev() {
        remaining[node] = takes[node] + graph.needs(node).iter().map(|&n| remaining[n]).max().unwrap_or_default();
    }
    remaining.into_iter().max().unwrap_or_default()
}

/// The duration with cdkd, which deletes level by level. Each level takes as long as its slowest delete.
pub fn levels(graph: &Graph, takes: &[Duration]) -> Duration {
    let (mut level, mut slowest) = (vec![0; takes.len()], vec![Duration::ZERO; takes.len()]);
    for &node in graph.in_order().iter().rev() {
        level[node] = graph.needs(node).iter().map(|&n| level[n] + 1).max().unwrap_or(0);
        slowest[level[node]] = takes[node].max(slowest[level[node]]);
    }
    slowest.iter().sum()
}

/// The price of a state transition and of a read of S3, in US dollars.
pub const TRANSITION: f64 = 0.000_025;
pub const S3_READ: f64 = 0.000_000_4;

/// The results of one teardown.
#[derive(Clone, Copy, Debug, Default)]
pub struct Teardown {
    /// From the first plan to the finish.
    pub makespan: Duration,
    pub waves: u64,
    /// State transitions of the segment and of the warm-up.
    pub transitions: u64,
    /// Estimated history events of the segment.
    pub events: u64,
    /// For how long waves waited for their slowest resource after the first one was ready.
    pub drag: Duration,
    /// Lambda time of the worker.
    pub worker_time: Duration,
    /// Calls of the worker, with the preflight checks.
    pub steps: u64,
    /// Results that the workers write into the bucket.
    pub deleted: u64,
    pub plans: u64,
    /// Lambda time of the planner.
    pub planner_time: Duration,
}

impl Teardown {
    /// State transitions of the whole run: segment, teardown and keeper.
    pub fn all_transitions(&self) -> u64 {
        self.transitions + TEARDOWN + KEEPER_END + KEEPER_TICK * (millis(self.makespan) / millis(KEEPER_EVERY) + 1)
    }

    /// The price of the run in US dollars, for transitions, Lambda and S3 requests. List prices of us-east-1, arm64.
    pub fn dollars(&self) -> f64 {
        const GB_SECOND: f64 = 0.000_013_333_4;
        const REQUEST: f64 = 0.000_000_2;
        const S3_WRITE: f64 = 0.000_005;
        let gb_seconds = |time: Duration, memory: f64| time.as_secs_f64() * memory;
        let lambda = (gb_seconds(self.worker_time, WORKER_MEMORY) + gb_seconds(self.planner_time, PLANNER_MEMORY)) * GB_SECOND;
        let requests = (self.steps + self.plans) as f64 * REQUEST;
        let s3 = (self.steps + self.plans) as f64 * 2.0 * S3_READ + (self.plans * 2 + self.deleted) as f64 * S3_WRITE;
        self.all_transitions() as f64 * TRANSITION + lambda + requests + s3
    }
}

/// Simulates a teardown with the planner's real code.
pub fn ebb(graph: &Graph, takes: &[Duration], latencies: &Latencies) -> Result<Teardown, RunError> {
    let critical_path = CriticalPath::from_graph(graph);
    let mut record = waves::begin(run(), graph, Default::default(), Vec::new(), Instant::EPOCH);
    let mut began: Vec<Option<Instant>> = vec![None; takes.len()];
    let index: std::collections::HashMap<&str, usize> =
        graph.nodes().iter().enumerate().map(|(n, node)| (node.id.as_str(), n)).collect();
    let (mut now, mut done, mut segment) = (Instant::EPOCH, Teardown::default(), 1);
    let mut results = Vec::new();
    // The keeper starts these while the teardown takes its lock and makes its first plan, which takes longer.
    let mut workers = waves::workers_to_warm_up(graph);
    done.transitions += 1 + workers as u64;
    loop {
        let plan_time = if done.plans == 0 { latencies.first_plan } else { latencies.plan };
        now += plan_time;
        done.planner_time += plan_time;
        record = waves::advance(record, graph, &critical_path, &results, PlanContext { now, segment, paused: false });
        results.clear();
        done.transitions += 2;
        done.plans += 1;
        match record.answer.next {
            PlanNext::Wave => {
                let tasks = waves::tasks(&record, graph, &critical_path);
                done.waves += 1;
                done.transitions += 1 + tasks.len() as u64;
                now += latencies.wave;
                let wanted = CONCURRENCY.min(tasks.len());
                let ready = |worker| if worker < workers { now } else { now + latencies.cold_start };
                let mut slots: Vec<Instant> = (0..wanted).map(ready).collect();
                workers = workers.max(wanted);
                let mut shortest = Duration::MAX;
                for task in &tasks {
                    let Some(slot) = slots.iter_mut().min() else { continue };
                    let node = index[task.id.as_str()];
                    let (took, result) = delete(&mut began[node], takes[node], *slot + latencies.task, task);
                    let took = latencies.task
                        + took
                        + if result.outcome == TaskOutcome::Deleted { latencies.result } else { Duration::ZERO };
                    shortest = shortest.min(took);
                    *slot += took;
                    done.worker_time += took;
                    done.steps += 1;
                    done.deleted += u64::from(result.outcome == TaskOutcome::Deleted);
                    results.push(result);
                }
                let end = slots.into_iter().max().unwrap_or(now);
                done.drag += (end - now).saturating_sub(shortest);
                now = end;
            }
            PlanNext::Wait => {
                done.transitions += 1;
                now += latencies.wait + Duration::from_secs(record.answer.seconds);
            }
            PlanNext::Again => segment += 1,
            PlanNext::Finish | PlanNext::Stop => {
                done.transitions += 1;
                break;
            }
        }
        done.events = done.events.max(record.events);
    }
    done.makespan = now - Instant::EPOCH + latencies.end;
    match (record.resources.values().all(|row| row.status == Status::Deleted), record.run_error) {
        (true, None) => Ok(done),
        (_, run_error) => {
            Err(run_error.unwrap_or(RunResult::Error.because("a teardown of the benchmark did not delete everything")))
        }
    }
}

/// A call of the worker: it starts the delete or polls it, for as long as the task allows.
fn delete(began: &mut Option<Instant>, takes: Duration, now: Instant, task: &Task) -> (Duration, TaskResult) {
    let answer = |took, outcome| (took, TaskResult::new(&task.id, task.step, outcome));
    if task.is_preflight() {
        return answer(TIMES.call.takes, TaskOutcome::Checked(Preflight::Clear));
    }
    let fresh = began.is_none();
    let ends = *began.get_or_insert(now) + takes;
    let left = ends - now;
    // A short delete has ended when the call returns. The others are polled.
    if fresh && left <= SHORT {
        return answer(left.max(TIMES.call.takes), TaskOutcome::Deleted);
    }
    let mut spent = TIMES.call.takes;
    while spent < left {
        let often =
            Duration::from_millis(millis(takes.saturating_sub(left) + spent) / 60).clamp(SHORTEST, Duration::from_secs(5));
        let max_wait = task.max_wait.saturating_sub(spent);
        let wait = if max_wait < SHORTEST { often } else { often.min(max_wait) };
        if spent + wait > task.max_wait {
            let (spent, result) = answer(spent, TaskOutcome::InProgress);
            return (spent, TaskResult { callback_delay: Some(CALLBACK_DELAY), ..result });
        }
        spent += wait + TIMES.call.takes;
    }
    answer(spent, TaskOutcome::Deleted)
}

/// The shortest possible duration with waves: the longest chain with the overhead of a wave for each delete, and the preflight
/// checks.
pub fn floor(graph: &Graph, takes: &[Duration]) -> Duration {
    let takes: Vec<Duration> = takes.iter().map(|t| TIMES.call.takes.max(*t) + Latencies::WAVES.plan).collect();
    let is_checked = |name: &str| ebb_catalog::has_preflight(name) || ebb_catalog::has_blockers(name);
    let has_preflight = graph.nodes().iter().any(|n| is_checked(&n.row.resource_type));
    critical_path(graph, &takes) + if has_preflight { TIMES.call.takes + Latencies::WAVES.plan } else { Duration::ZERO }
}

pub(super) fn run() -> Run {
    Run {
        run_id: String::new(),
        execution: String::new(),
        owner: String::new(),
        timestamp: Instant::EPOCH,
        account: String::new(),
        bucket: String::new(),
        bucket_region: String::new(),
        prefix: String::new(),
        stack: String::new(),
        region: String::new(),
        target: None,
        dry_run: false,
        expected_last_modified: None,
        ..Run::default()
    }
}
