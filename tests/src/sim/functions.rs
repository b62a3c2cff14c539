//! The four functions, as Lambda runs them: in warm and cold containers, and with a timeout of 60 s. An invocation can be
//! refused, repeated, killed or without a reply. A function continues when the execution that called it is stopped.

use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::task::{Context, Poll};
use std::time::Duration;

use async_trait::async_trait;
use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::{
    Accounts, Bucket, Caller, Clock, Execution, Executions, Instant, Provider, Run, RunError, RunResult, StateBucket, Target,
};
use ebb_runtime::Failure;
use ebb_runtime::lambda::read;
use ebb_runtime::runs::parse_arn;
use ebb_testing::VirtualClock;
use ebb_worker::ProviderFactory;
use serde_json::Value;
use tokio::sync::oneshot;

use super::bucket::SimBucket;
use super::executions::{ACCOUNT, ExecutionStatus, Kind};
use super::invariants::Invariant;
use super::log::{brief, weigh};
use super::machine::Fault;
use super::provider::SimProvider;
use super::scenario::Intervention;
use super::world::{ACTOR, Actor, RunName, SECRET, Sim, actor};

/// The timeout of every function.
const TIME_OUT: Duration = Duration::from_secs(60);
/// How many containers of a function stay warm.
const WARM: usize = 3;

/// A clock that is ahead or behind.
pub struct SkewedClock {
    time: VirtualClock,
    by: i64,
}

impl SkewedClock {
    /// `time`, ahead by `by` milliseconds.
    pub fn new(time: VirtualClock, by: i64) -> Self {
        SkewedClock { time, by }
    }
}

#[async_trait]
impl Clock for SkewedClock {
    fn now(&self) -> Instant {
        Instant::from_millis(self.time.now().as_millis().saturating_add_signed(self.by))
    }

    async fn sleep(&self, duration: Duration) {
        self.time.sleep(duration).await;
    }
}

/// The simulated services that the functions use.
struct SimServices(Weak<Sim>);

impl SimServices {
    fn sim(&self) -> Result<Arc<Sim>, RunError> {
        self.0.upgrade().ok_or_else(|| RunResult::Error.because("the simulation ended"))
    }
}

#[async_trait]
impl Executions for SimServices {
    async fn describe(&self, execution_arn: &str) -> Result<Option<Execution>, RunError> {
        let sim = self.sim()?;
        let (rates, rng) = (&sim.scenario.rates, &sim.rng.machines);
        sim.sleep(rng.millis(10, 120)).await;
        if rng.chance(sim.fault_rate(rates.describe_error)) {
            sim.fault("DescribeExecution fails");
            return Err(RunResult::Error.because("ThrottlingException"));
        }
        if rng.chance(sim.fault_rate(rates.describe_unknown)) {
            sim.fault("DescribeExecution does not find it yet");
            return Ok(None);
        }
        let late = rng.chance(sim.fault_rate(rates.describe_stale));
        let now = sim.now();
        let all = sim.executions.all();
        let Some(found) = all.iter().find(|e| e.arn == execution_arn) else { return Ok(None) };
        let running = found.status == ExecutionStatus::Running;
        // Step Functions may still report an execution as running shortly after its end.
        let stale = late && found.ended_at.is_some_and(|at| now - at < Duration::from_secs(30));
        let answer = Execution {
            input: found.input.to_string(),
            started_at: found.started_at,
            running: running || stale,
            redriven: found.redrives > 0,
            end: None,
        };
        drop(all);
        if stale {
            sim.fault("DescribeExecution is stale");
        }
        Ok(Some(answer))
    }

    async fn start_keeper(&self, teardown_arn: &str, input: &Value) -> Result<(), RunError> {
        let (sim, teardown) = (self.sim()?, parse_arn(teardown_arn)?);
        let rng = &sim.rng.machines;
        let fails = rng.chance(sim.fault_rate(sim.scenario.rates.describe_error));
        let throttled = || RunResult::Error.because("ThrottlingException");
        sim.sleep(rng.millis(10, 120)).await;
        if fails && rng.chance(500) {
            sim.fault("StartExecution fails");
            return Err(throttled());
        }
        let started = sim.executions.start(&sim, teardown.region, Kind::Keeper, teardown.name, input.clone(), None);
        started.map_err(|_| RunResult::Error.because("ExecutionAlreadyExists"))?;
        if fails {
            sim.fault("the answer of StartExecution is lost");
            return Err(throttled());
        }
        Ok(())
    }
}

#[async_trait]
impl Accounts for SimServices {
    async fn role_tag(&self, _: &Target, _: &str, key: &str) -> Result<Option<String>, RunError> {
        Ok(ebb_testing::tag_of_current_role(key))
    }

    async fn account(&self, _: Option<&Target>, _: &str) -> Result<String, RunError> {
        Ok(ACCOUNT.to_owned())
    }

    async fn find_bucket(&self, _: Caller<'_>, name: Option<&str>, _: Option<&str>) -> Result<StateBucket, RunError> {
        let sim = self.sim()?;
        let name = name.unwrap_or(&sim.scenario.bucket).to_owned();
        Ok(StateBucket { name, region: "us-east-1".into(), warnings: Vec::new() })
    }

    async fn open_bucket(&self, _: Caller<'_>, _: &str, _: &str) -> Result<Arc<dyn Bucket>, RunError> {
        Ok(Arc::new(SimBucket::new(self.sim()?)))
    }
}

#[async_trait]
impl ProviderFactory for SimServices {
    async fn provider(&self, _: &Run, _: &str, bucket: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>, RunError> {
        let sim = self.sim()?;
        if sim.estate.get().is_some() {
            return Ok(Arc::new(super::estate::EstateProvider(sim)));
        }
        if sim.account.get().is_some() {
            return Ok(Arc::new(super::lives::AccountProvider(sim)));
        }
        Ok(Arc::new(SimProvider { sim, bucket }))
    }
}

/// One container of a function, with its state.
#[derive(Clone)]
enum Container {
    Planner(Arc<ebb_service::deps::PlannerDeps>),
    Worker(Arc<ebb_worker::Deps>),
    LockKeeper(Arc<ebb_service::deps::KeeperDeps>),
    Finalizer(Arc<ebb_service::deps::FinalizerDeps>),
}

impl Container {
    async fn handle(&self, payload: Value) -> Result<Value, Failure> {
        match self {
            Container::Planner(deps) => ebb_service::handlers::planner::handle(read(payload)?, deps).await,
            Container::Worker(deps) => ebb_worker::answer(read(payload)?, deps).await,
            Container::LockKeeper(deps) => ebb_service::handlers::lock_keeper::handle(read(payload)?, deps).await,
            Container::Finalizer(deps) => ebb_service::handlers::finalizer::handle(read(payload)?, deps).await,
        }
    }
}

/// All functions of the app.
pub struct Functions {
    sim_services: Arc<SimServices>,
    time: VirtualClock,
    pub(super) guardrails: Guardrails,
    warm: [Mutex<Vec<Container>>; 4],
    invocations: Mutex<u64>,
    /// Payloads that were sent, oldest first. Those of the lock-keeper are left out, because Lambda does not repeat them after
    /// minutes.
    sent: Mutex<Vec<(usize, Value)>>,
}

const NAMES: [&str; 4] = ["planner", "worker", "lock-keeper", "finalizer"];

/// What happens to one invocation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Delivery {
    Normal,
    /// Lambda does not start the function.
    Refused,
    /// The function runs, but the caller gets an error: after this time, or at the end.
    ReplyLost(Option<Duration>),
    /// Lambda invokes the function again after this time.
    Twice(Duration),
    /// The function is killed at this poll of its future.
    Killed(u32),
}

impl Functions {
    /// The functions of `sim`.
    pub fn new(sim: &Arc<Sim>) -> Self {
        let var = |name: &str| match name {
            "EBB_APP" => Some("ebb".to_owned()),
            "EBB_ALLOW_DELETE_RETAINED" => Some("*".to_owned()),
            "EBB_MAX_STACKS" => Some("500".to_owned()),
            "EBB_IGNORE_PREFIXES" => Some(super::shapes::IGNORED_PREFIX.to_owned()),
            _ => None,
        };
        let own = |name: &str| {
            sim.scenario.variables.iter().find(|(variable, _)| *variable == name).map(|(_, value)| (*value).to_owned())
        };
        let guardrails = Guardrails::from_vars(|name| own(name).or_else(|| var(name))).expect("the guardrails of the simulation");
        Functions {
            sim_services: Arc::new(SimServices(Arc::downgrade(sim))),
            time: sim.time,
            guardrails,
            warm: Default::default(),
            invocations: Mutex::new(0),
            sent: Mutex::default(),
        }
    }

    pub(super) fn services(&self, sim: &Sim, function: usize) -> Services {
        let by = sim.scenario.skews[function];
        Services {
            clock: Arc::new(SkewedClock::new(self.time, by)),
            executions: self.sim_services.clone(),
            accounts: self.sim_services.clone(),
            defaults: None,
        }
    }

    fn container(&self, sim: &Sim, function: usize) -> Container {
        let mut warm = self.warm[function].lock().unwrap_or_else(PoisonError::into_inner);
        let cold = warm.is_empty() || sim.rng.functions.chance(sim.fault_rate(100));
        if !cold {
            let at = sim.rng.functions.below(warm.len());
            return warm.swap_remove(at);
        }
        let (services, guardrails) = (self.services(sim, function), self.guardrails.clone());
        match function {
            0 => Container::Planner(Arc::new(ebb_service::deps::PlannerDeps::new(services, guardrails))),
            1 => Container::Worker(Arc::new(ebb_worker::Deps { services, providers: self.sim_services.clone(), guardrails })),
            2 => Container::LockKeeper(Arc::new(ebb_service::deps::KeeperDeps {
                services,
                guardrails,
                home_region: Some("us-east-1".into()),
            })),
            _ => Container::Finalizer(Arc::new(ebb_service::deps::FinalizerDeps {
                services,
                app: "ebb".into(),
                history_days: 365,
                guardrails: None,
            })),
        }
    }

    /// Invokes a function for a state machine. The function runs even if the caller does not wait for the answer.
    pub fn invoke(&self, sim: &Arc<Sim>, name: &str, payload: Value) -> Result<oneshot::Receiver<Result<Value, Fault>>, Fault> {
        let function =
            NAMES.iter().position(|known| *known == name).ok_or_else(|| Fault::Runtime(format!("no function {name}")))?;
        let (_, secret) = weigh(&payload, SECRET);
        sim.check(Invariant::Secrets, !secret, || format!("in a payload of {name}"));
        if sim.scenario.interventions.iter().any(|(_, intervention)| *intervention == Intervention::LateDelivery)
            && NAMES[function] != "lock-keeper"
        {
            self.sent.lock().unwrap_or_else(PoisonError::into_inner).push((function, payload.clone()));
        }
        let (answer, receiver) = oneshot::channel();
        let delivery = if needs_segment(sim, &payload) { Delivery::ReplyLost(None) } else { self.delivery(sim) };
        let sim = sim.clone();
        tokio::spawn(async move {
            let result = match delivery {
                Delivery::Refused => {
                    sim.fault("function: refused by Lambda");
                    sim.sleep(sim.rng.functions.millis(20, 3_000)).await;
                    Err(Fault::error("Lambda.TooManyRequestsException", "Rate Exceeded."))
                }
                Delivery::ReplyLost(early) => {
                    sim.fault(if early.is_some() { "function: caller gave up while it ran" } else { "function: reply lost" });
                    let first = tokio::spawn(deliver(sim.clone(), function, payload, None));
                    match early {
                        Some(early) => sim.sleep(early).await,
                        None => drop(first.await),
                    }
                    let names = ["Lambda.SdkClientException", "Lambda.ServiceException", "Lambda.AWSLambdaException"];
                    Err(Fault::error(names[sim.rng.functions.below(names.len())], "in the simulation"))
                }
                Delivery::Twice(after) => {
                    sim.fault("function: delivered twice");
                    let (again, twice) = (sim.clone(), payload.clone());
                    tokio::spawn(async move {
                        again.sleep(after).await;
                        drop(deliver(again, function, twice, None).await);
                    });
                    deliver(sim.clone(), function, payload, None).await
                }
                Delivery::Killed(polls) => deliver(sim.clone(), function, payload, Some(polls)).await,
                Delivery::Normal => deliver(sim.clone(), function, payload, None).await,
            };
            let _ = answer.send(result);
        });
        Ok(receiver)
    }

    /// Invokes a function again with an old payload.
    pub async fn deliver_again(&self, sim: &Arc<Sim>) {
        let old = {
            let sent = self.sent.lock().unwrap_or_else(PoisonError::into_inner);
            // Prefer the finalizer, because it removes objects.
            let finishes: Vec<_> = sent.iter().filter(|(function, _)| NAMES[*function] == "finalizer").collect();
            match (finishes.len(), sent.len()) {
                (0, 0) => return,
                (some, _) if some > 0 && sim.rng.neighbours.chance(600) => finishes[sim.rng.neighbours.below(some)].clone(),
                (_, all) => sent[sim.rng.neighbours.below(all)].clone(),
            }
        };
        sim.fault("function: delivered again, late");
        drop(deliver(sim.clone(), old.0, old.1, None).await);
    }

    fn delivery(&self, sim: &Sim) -> Delivery {
        let (rates, rng) = (&sim.scenario.rates, &sim.rng.functions);
        if rng.chance(sim.fault_rate(rates.function_refused)) {
            Delivery::Refused
        } else if rng.chance(sim.fault_rate(rates.function_reply_lost)) {
            Delivery::ReplyLost(rng.chance(500).then(|| rng.millis(0, 4_000)))
        } else if rng.chance(sim.fault_rate(rates.function_twice)) {
            // The second invocation starts during the first one, right after it or much later.
            let latest = *rng.pick(&[300, 3_000, 60_000]);
            Delivery::Twice(rng.millis(0, latest))
        } else if rng.chance(sim.fault_rate(rates.function_killed)) {
            Delivery::Killed(rng.between(1, 30) as u32)
        } else {
            Delivery::Normal
        }
    }
}

/// Whether it is the first call of a teardown whose scenario is about its segment. A small teardown has a segment only if the answer
/// to that call is lost.
fn needs_segment(sim: &Sim, payload: &Value) -> bool {
    let is_about_segment = |(_, intervention): &(u64, Intervention)| {
        matches!(intervention, Intervention::StopSegment | Intervention::Stop { segment_too: false })
    };
    payload["action"] == "open" && payload["retry"] == 0 && sim.scenario.interventions.iter().any(is_about_segment)
}

/// The run for which a function is called. The calls that open a run name only its execution.
fn run_of(sim: &Sim, payload: &Value) -> Option<RunName> {
    if matches!(payload["action"].as_str(), Some("open" | "resume")) {
        let arn = payload["execution"].as_str()?;
        let timestamp = sim.executions.with(arn, |execution| execution.started_at)?;
        return Some(RunName { owner: parse_arn(arn).ok()?.owner(), timestamp });
    }
    let run = payload.get("run")?;
    Some(RunName { owner: run.get("owner")?.as_str()?.to_owned(), timestamp: Instant::from_json(run.get("timestamp")?)? })
}

/// Runs a function once.
async fn deliver(sim: Arc<Sim>, function: usize, payload: Value, killed: Option<u32>) -> Result<Value, Fault> {
    let (functions, name) = (sim.functions(), NAMES[function]);
    let invocation = {
        let mut invocations = functions.invocations.lock().unwrap_or_else(PoisonError::into_inner);
        *invocations += 1;
        *invocations
    };
    let run = run_of(&sim, &payload);
    sim.count(match payload["action"].as_str() {
        Some("open") => "openings",
        Some("plan") => "plans",
        Some("delete") => "worker calls",
        Some("resume") => "resumptions",
        Some("renew") => "renewals",
        Some("close") => "closes",
        Some("finish") => "finishes",
        _ => "other invocations",
    });
    sim.event(|| format!("#{invocation} {name} {}", shown(&payload)));
    let container = functions.container(&sim, function);
    let actor = Actor { name, invocation, run };
    let rng = &sim.rng.functions;
    let work = ACTOR.scope(actor.clone(), async {
        sim.sleep(rng.millis(5, 60)).await;
        if rng.chance(sim.fault_rate(sim.scenario.rates.function_slow)) {
            sim.fault("function: slow");
            sim.sleep(rng.millis(1_000, 58_000)).await;
        }
        container.handle(payload).await
    });
    let outcome = tokio::time::timeout(TIME_OUT, Killable { work: Some(Box::pin(work)), left: killed }).await;
    sim.truth.invocation_over(invocation);
    let result = match outcome {
        Ok(Some(Ok(answer))) => {
            let mut warm = functions.warm[function].lock().unwrap_or_else(PoisonError::into_inner);
            if warm.len() < WARM {
                warm.push(container);
            }
            Ok(answer)
        }
        Ok(Some(Err(failure))) => Err(Fault::error(&failure.name, failure.message)),
        Ok(None) => {
            sim.fault("function: killed");
            Err(Fault::error("Runtime.ExitError", "killed in the simulation"))
        }
        Err(_) => {
            sim.fault("function: timed out");
            Err(Fault::error("Sandbox.Timedout", "Task timed out after 60.00 seconds"))
        }
    };
    let secret = match &result {
        Ok(answer) => weigh(answer, SECRET).1,
        Err(fault) => format!("{fault:?}").contains(SECRET),
    };
    sim.check(Invariant::Secrets, !secret, || format!("in an answer of {name}"));
    sim.event(|| match &result {
        Ok(answer) => format!("#{invocation} {name} -> {}", shown(answer)),
        Err(fault) => format!("#{invocation} {name} -> {fault:?}"),
    });
    result
}

/// A payload for the log, without the run, which is always the same.
fn shown(payload: &Value) -> String {
    let mut payload = payload.clone();
    if let Some(members) = payload.as_object_mut() {
        members.remove("run");
    }
    brief(&payload)
}

/// A future that can be killed: it is dropped at its n-th poll, which is between two requests.
struct Killable<F> {
    work: Option<Pin<Box<F>>>,
    left: Option<u32>,
}

impl<F: Future> Future for Killable<F> {
    type Output = Option<F::Output>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match &mut self.left {
            Some(0) => {
                self.work = None;
                return Poll::Ready(None);
            }
            Some(left) => *left -= 1,
            None => {}
        }
        match &mut self.work {
            Some(work) => work.as_mut().poll(context).map(Some),
            None => Poll::Ready(None),
        }
    }
}

/// An operator invokes the lock-keeper, for example with `force-unlock`.
pub async fn ask_lock_keeper(sim: &Arc<Sim>, payload: Value) -> Result<Value, Fault> {
    assert!(actor().name != "lock-keeper");
    let container = sim.functions().container(sim, 2);
    let work = container.handle(payload);
    let actor = Actor { name: "operator", invocation: 0, run: None };
    ACTOR.scope(actor, work).await.map_err(|failure| Fault::error(&failure.name, failure.message))
}
