//! Counts the S3 requests for the lock and for a wave, with a bucket in memory.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use ebb_api::payload::{KeeperRequest, PlanAnswer, PlanNext, PlanRequest, PlannerRequest};
use ebb_engine::{Guardrails, TaskOutcome, TaskResult};
use ebb_model::aws::Services;
use ebb_model::{BucketError, Execution, Instant, Preflight, Run, RunResult, run_id};
use ebb_runtime::Failure;
use ebb_runtime::lambda::read;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde::Serialize;
use serde_json::json;

use super::latency::TIMES;
use super::row;

const T: Instant = Instant::from_millis(1_765_000_000_000);
const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:bench";
const STATE: &str = "cdkd-state-123456789012";
/// A stack without nested stacks.
const SAMPLE: &str = include_str!("../../states/02-v2-rest-api.json");

/// The number of S3 requests for each operation.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Lock {
    pub acquire: usize,
    pub renew: usize,
    /// The last plan, which ends the run: it writes state, record and reports, and releases the lock.
    pub finish: usize,
    /// The most requests for a wave, by a planner that planned the wave before, and by a new one.
    pub wave_warm: usize,
    pub wave_cold: usize,
    /// How long the S3 requests take for the first plan, the slowest other plan, a worker that deletes, and the last plan.
    /// Parallel requests count once.
    #[serde(rename = "first_plan_ms", with = "ebb_model::time::in_millis")]
    pub first_plan_time: Duration,
    #[serde(rename = "wave_ms", with = "ebb_model::time::in_millis")]
    pub wave_time: Duration,
    #[serde(rename = "task_ms", with = "ebb_model::time::in_millis")]
    pub task_time: Duration,
    #[serde(rename = "finish_ms", with = "ebb_model::time::in_millis")]
    pub finish_time: Duration,
    /// The writes, except for the record, of a wave that deleted nothing.
    pub idle_writes: usize,
    /// The number of listings between the first plan and the end.
    pub lists: usize,
    /// The bytes of a state with 10,000 resources, and the most that one call of the worker reads for it.
    pub state_bytes_10000: u64,
    pub worker_bytes_10000: u64,
    /// The requests of a warm planner for one wave, by kind.
    pub warm: BTreeMap<String, usize>,
}

/// Runs one teardown twice: with a warm planner, and with a new planner for every wave.
pub fn measure() -> Result<Lock, Box<dyn std::error::Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    runtime.block_on(async {
        let mut lock = Lock::default();
        tear_down(&mut lock, false).await.map_err(|failure| format!("{failure:?}"))?;
        tear_down(&mut lock, true).await.map_err(|failure| format!("{failure:?}"))?;
        let bytes = row::measure(10_000).await.map_err(|failure| format!("{failure:?}"))?;
        (lock.state_bytes_10000, lock.worker_bytes_10000, lock.task_time) = bytes;
        Ok(lock)
    })
}

async fn tear_down(lock: &mut Lock, cold: bool) -> Result<(), Failure> {
    let setup = Setup::with_state(sample())?;
    let (bucket, run, services, keeper) = (&setup.bucket, &setup.run, &setup.services, setup.keeper());

    setup.take_lock().await?;
    lock.acquire = bucket.rules.taken().len();
    ebb_service::handlers::lock_keeper::handle(
        KeeperRequest::Renew { execution: ARN.into(), run: Some(Box::new(run.clone())) },
        &keeper,
    )
    .await?;
    lock.renew = bucket.rules.taken().len();

    let mut warm = setup.planner();
    let (mut step, mut results, mut idle) = (0, Vec::new(), true);
    loop {
        if cold {
            warm = setup.planner();
        }
        let request = PlanRequest { run: run.clone(), segment: 1, step, errors_since: None, results };
        let began = services.clock.now();
        let answer: PlanAnswer =
            read(ebb_service::handlers::planner::handle(PlannerRequest::Plan(Box::new(request)), &warm).await?)?;
        let took = services.clock.now() - began;
        let calls = bucket.rules.taken();
        if answer.next == PlanNext::Finish {
            if !cold {
                (lock.finish, lock.finish_time) = (calls.len(), took);
            }
            return Ok(());
        }
        match step {
            0 => lock.first_plan_time = took,
            _ if !cold => lock.wave_time = lock.wave_time.max(took),
            _ => {}
        }
        // The first plan reads more, because it prepares the run.
        if step > 0 {
            lock.lists += calls.iter().filter(|call| call.starts_with("LIST") || call.starts_with("VERSIONS")).count();
            let most = if cold { &mut lock.wave_cold } else { &mut lock.wave_warm };
            if calls.len() > *most {
                *most = calls.len();
                if !cold {
                    lock.warm = by_kind(&calls);
                }
            }
            if idle {
                let state = |call: &&String| call.starts_with("PUT") && !call.contains("/runs/");
                lock.idle_writes = lock.idle_writes.max(calls.iter().filter(state).count());
            }
        }
        step = answer.step;
        // The preflight checks delete nothing.
        idle = answer.tasks.iter().all(|task| task.is_preflight());
        let outcome = |preflight| if preflight { TaskOutcome::Checked(Preflight::Clear) } else { TaskOutcome::Deleted };
        results = answer.tasks.iter().map(|task| TaskResult::new(&task.id, task.step, outcome(task.is_preflight()))).collect();
        match answer.next {
            PlanNext::Wave => {}
            PlanNext::Wait => services.clock.sleep(Duration::from_secs(answer.seconds.unwrap_or(1))).await,
            _ => return Err(failure(&format!("the segment ended: {answer:?}"))),
        }
    }
}

/// One run of one stack, and the services for its functions.
pub(super) struct Setup {
    pub(super) bucket: Arc<FaultyBucket<RequestCounter>>,
    pub(super) run: Run,
    pub(super) services: Services,
    pub(super) guardrails: Guardrails,
}

impl Setup {
    /// A run for the stack with this state.
    pub(super) fn with_state(state: impl Into<Bytes>) -> Result<Self, Failure> {
        let clock = Arc::new(VirtualClock::starting_at(T));
        let memory = MemoryBucket::versioned(STATE, clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules: RequestCounter::as_on_aws() });
        let run = run();
        bucket.memory.raw_put(&run.key().state(), state);
        let one = SingleAccount::new(bucket.clone());
        one.executes(Ok(Some(Execution {
            input: input().to_string(),
            started_at: T,
            running: true,
            redriven: false,
            end: None,
        })));
        one.keeps(Some(run.clone()));
        let services = one.services(clock);
        let vars = |name: &str| match name {
            "EBB_APP" => Some("ebb".to_owned()),
            "EBB_MAX_RESOURCES" => Some("20000".to_owned()),
            _ => None,
        };
        let guardrails = Guardrails::from_vars(vars).map_err(|error| failure(&error.to_string()))?;
        Ok(Setup { bucket, run, services, guardrails })
    }

    pub(super) async fn take_lock(&self) -> Result<(), Failure> {
        ebb_store::lock::acquire_all(&*self.bucket, &*self.services.clock, &self.run).await?;
        Ok(())
    }

    pub(super) fn keeper(&self) -> ebb_service::deps::KeeperDeps {
        ebb_service::deps::KeeperDeps { services: self.services.clone(), guardrails: self.guardrails.clone(), home_region: None }
    }

    /// A planner in a new container.
    pub(super) fn planner(&self) -> ebb_service::deps::PlannerDeps {
        ebb_service::deps::PlannerDeps::new(self.services.clone(), self.guardrails.clone())
    }
}

pub(super) fn failure(what: &str) -> Failure {
    Failure::new(RunResult::Error.name(), what)
}

/// The number of calls for each operation and last part of the key.
fn by_kind(calls: &[String]) -> BTreeMap<String, usize> {
    let mut kinds = BTreeMap::new();
    for call in calls {
        let (operation, key) = call.split_once(' ').unwrap_or((call, ""));
        let kind = if key.contains("/runs/") { "record" } else { key.rsplit('/').next().unwrap_or(key) };
        *kinds.entry(format!("{operation} {kind}")).or_default() += 1;
    }
    kinds
}

/// Its schema records no policy. Without one, Ebb would retain the log group, and write a list of leftovers.
fn sample() -> String {
    SAMPLE.replace(
        r#""resourceType": "AWS::Logs::LogGroup","#,
        r#""resourceType": "AWS::Logs::LogGroup", "deletionPolicy": "Delete","#,
    )
}

fn input() -> serde_json::Value {
    json!({"stack": "OrdersApi", "region": "us-west-2", "confirm": "OrdersApi", "deleteData": true, "removeProtection": true})
}

fn run() -> Run {
    let mut run = crate::bench::makespan::run();
    (run.options.delete_data, run.options.remove_protection) = (true, true);
    Run {
        run_id: run_id(ARN, T),
        execution: ARN.into(),
        owner: "ebb@123456789012:us-east-1/ebb-teardown/bench".into(),
        timestamp: T,
        account: "123456789012".into(),
        bucket: STATE.into(),
        bucket_region: "us-east-1".into(),
        prefix: "cdkd".into(),
        stack: "OrdersApi".into(),
        region: "us-west-2".into(),
        ..run
    }
}

/// Records the requests and counts the bytes that are read.
#[derive(Default)]
pub(super) struct RequestCounter {
    calls: Mutex<Vec<String>>,
    bytes: AtomicU64,
    /// Whether a request takes as long as on AWS. Otherwise it takes no time.
    takes_time: AtomicBool,
}

impl RequestCounter {
    pub(super) fn as_on_aws() -> Self {
        RequestCounter { takes_time: true.into(), ..RequestCounter::default() }
    }

    pub(super) fn set_takes_time(&self, takes_time: bool) {
        self.takes_time.store(takes_time, Ordering::Relaxed);
    }

    fn calls(&self) -> MutexGuard<'_, Vec<String>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn taken(&self) -> Vec<String> {
        std::mem::take(&mut *self.calls())
    }

    /// The bytes that were read since the last call of this function.
    pub(super) fn bytes_taken(&self) -> u64 {
        self.bytes.swap(0, Ordering::Relaxed)
    }
}

impl FaultRules for RequestCounter {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        self.calls().push(call.to_string());
        let takes = if self.takes_time.load(Ordering::Relaxed) { TIMES.of_s3(call.operation) } else { Duration::ZERO };
        #[allow(clippy::disallowed_methods, reason = "the runtime's time is paused")]
        tokio::time::sleep(takes).await;
        request.await
    }

    fn gives(&self, _key: &str, bytes: usize) {
        self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }
}
