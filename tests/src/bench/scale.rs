//! Counts how often Ebb reads a bucket with a thousand stacks to select stacks and to find stacks that depend on them. It counts
//! every listing and every read of a state or the index, with a bucket in memory. [`super::lock`] counts the reads of records and
//! locks, which do not depend on the number of stacks.

use std::sync::Arc;
use std::time::Duration;

use ebb_api::payload::{OpenAnswer, PlanNext, PlanRequest, PlannerRequest};
use ebb_engine::sweep::payload::{AuthorizeAnswer, Selected, StackResult, SweepAnswer, WaveAnswer, WaveNext};
use ebb_engine::{Guardrails, TaskOutcome, TaskResult};
use ebb_model::aws::Services;
use ebb_model::{Execution, Instant, RunResult};
use ebb_runtime::Failure;
use ebb_runtime::lambda::read;
use ebb_service::deps::PlannerDeps;
use ebb_testing::{FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::lock::{RequestCounter, failure};

const T: Instant = Instant::from_millis(1_765_000_000_000);
const STACKS: usize = 1_000;
const SWEPT: usize = 10;
/// Resources of each stack, in chains of four.
const RESOURCES: usize = 8;

/// The number of reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Scale {
    /// For one teardown with an index.
    pub reads_one_of_1000: usize,
    /// The same if the stacks are under three prefixes.
    pub reads_one_of_1000_under_3_prefixes: usize,
    /// For a sweep of ten stacks without an index.
    pub reads_sweep_of_1000_cold: usize,
    /// For a sweep of ten stacks with an index.
    pub reads_sweep_of_1000_warm: usize,
}

/// Tears down one stack and sweeps ten, each time in a new bucket.
pub fn measure() -> Result<Scale, Box<dyn std::error::Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    runtime.block_on(async { all().await.map_err(|failure| format!("{failure:?}").into()) })
}

async fn all() -> Result<Scale, Failure> {
    let reads_one_of_1000 = one_teardown(&["cdkd"]).await?;
    let reads_one_of_1000_under_3_prefixes = one_teardown(&["cdkd", "team-b", "teams/c"]).await?;

    let cold = App::new(&["cdkd"])?;
    cold.sweep().await?;
    let warm = App::new(&["cdkd"])?;
    warm.open(&request(STACKS - 1, true), &warm.planner()).await?;
    warm.reads();
    warm.sweep().await?;
    Ok(Scale {
        reads_one_of_1000,
        reads_one_of_1000_under_3_prefixes,
        reads_sweep_of_1000_cold: cold.reads(),
        reads_sweep_of_1000_warm: warm.reads(),
    })
}

async fn one_teardown(prefixes: &[&str]) -> Result<usize, Failure> {
    let app = App::new(prefixes)?;
    // The check of a request writes the indexes.
    app.open(&request(0, true), &app.planner()).await?;
    app.reads();
    app.tear_down(&request(prefixes.len(), false)).await?;
    Ok(app.reads())
}

/// An app that runs each execution in new containers.
pub(super) struct App {
    pub(super) bucket: Arc<FaultyBucket<RequestCounter>>,
    account: Arc<SingleAccount>,
    pub(super) services: Services,
    pub(super) guardrails: Guardrails,
}

/// Every check and every delete succeeds, and every candidate is gone.
fn done(task: &ebb_engine::Task) -> TaskResult {
    if task.retained_check().is_some_and(|check| check.probe.is_some()) {
        return TaskResult {
            already: true,
            ..TaskResult::new(&task.id, task.step, TaskOutcome::Checked(ebb_model::Preflight::Clear))
        };
    }
    if matches!(task.mode, ebb_engine::TaskMode::Check | ebb_engine::TaskMode::CheckRetained(_)) {
        let key_use = task.asks_for_key_use.then(Box::default);
        return TaskResult { key_use, ..TaskResult::new(&task.id, task.step, TaskOutcome::Checked(ebb_model::Preflight::Clear)) };
    }
    TaskResult::new(&task.id, task.step, TaskOutcome::Deleted)
}

impl App {
    /// The prefixes get the stacks in turn.
    fn new(prefixes: &[&str]) -> Result<App, Failure> {
        let app = App::empty(&[], RequestCounter::default())?;
        for (n, prefix) in (0..STACKS).zip(prefixes.iter().cycle()) {
            app.bucket.memory.raw_put(&format!("{prefix}/{}/us-east-1/state.json", name(n)), state(n));
        }
        Ok(app)
    }

    /// With these environment variables in the functions.
    pub(super) fn empty(vars: &[(&str, &str)], rules: RequestCounter) -> Result<App, Failure> {
        App::starting_at(T, vars, rules)
    }

    pub(super) fn starting_at(now: Instant, vars: &[(&str, &str)], rules: RequestCounter) -> Result<App, Failure> {
        let clock = Arc::new(VirtualClock::starting_at(now));
        let memory = MemoryBucket::versioned("cdkd-state-123456789012", clock.clone());
        let bucket = Arc::new(FaultyBucket { memory, rules });
        let account = SingleAccount::new(bucket.clone());
        let services = account.services(clock);
        let var = |name: &str| [("EBB_APP", "ebb")].iter().chain(vars).find(|var| var.0 == name).map(|var| var.1.to_owned());
        let guardrails = Guardrails::from_vars(var).map_err(|error| failure(&error.to_string()))?;
        Ok(App { bucket, account, services, guardrails })
    }

    fn reads(&self) -> usize {
        let is_read = |call: &&String| match call.split_once(' ') {
            Some(("GET", key)) => key.ends_with("/state.json") || key.starts_with("ebb/index/"),
            Some((operation, _)) => operation == "LIST",
            None => false,
        };
        self.bucket.rules.taken().iter().filter(is_read).count()
    }

    pub(super) fn executes(&self, input: &Value) {
        let (input, started_at) = (input.to_string(), self.services.clock.now());
        self.account.executes(Ok(Some(Execution { input, started_at, running: true, redriven: false, end: None })));
    }

    pub(super) fn planner(&self) -> PlannerDeps {
        PlannerDeps::new(self.services.clone(), self.guardrails.clone())
    }

    async fn open(&self, request: &Value, planner: &PlannerDeps) -> Result<OpenAnswer, Failure> {
        self.executes(request);
        self.account.keeps(None);
        let arn =
            format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{}", request["stack"].as_str().unwrap_or(""));
        ask(planner, json!({"action": "open", "execution": arn})).await
    }

    pub(super) async fn tear_down(&self, request: &Value) -> Result<(), Failure> {
        let planner = self.planner();
        let OpenAnswer { run, plan: mut answer, .. } = self.open(request, &planner).await?;
        let run = run.ok_or_else(|| failure(&format!("refused: {:?}", answer.fail.cause)))?;
        loop {
            match answer.next {
                PlanNext::Finish if answer.fail.error.is_none() => return Ok(()),
                PlanNext::Wave | PlanNext::Wait => {}
                _ => return Err(failure(&format!("the teardown ended: {answer:?}"))),
            }
            self.services.clock.sleep(Duration::from_secs(2)).await;
            let results = answer.tasks.iter().map(done).collect();
            let request = PlanRequest { step: answer.step, results, ..PlanRequest::first(run.clone()) };
            answer = read(ebb_service::handlers::planner::handle(PlannerRequest::Plan(Box::new(request)), &planner).await?)?;
        }
    }

    /// Does what the sweep's state machine does, one stack after the other.
    async fn sweep(&self) -> Result<(), Failure> {
        let stacks: Vec<String> = (0..SWEPT).map(name).collect();
        self.executes(&json!({"name": "old", "confirm": "old", "select": {"stacks": stacks}}));
        let planner = self.planner();
        let arn = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:old";
        let answer: SweepAnswer = ask(&planner, json!({"action": "sweep", "execution": arn})).await?;
        let selected: Selected = ask(&planner, json!({"action": "select", "sweep": answer.sweep, "location": 0})).await?;
        let answer: AuthorizeAnswer =
            ask(&planner, json!({"action": "authorize", "sweep": answer.sweep, "selected": [&selected]})).await?;
        if answer.groups.len() != SWEPT {
            return Err(failure(&format!("{selected:?}")));
        }
        for group in &answer.groups {
            let (mut step, mut results): (u64, Vec<StackResult>) = (0, Vec::new());
            loop {
                let wave = json!({
                    "action": "wave", "sweep": answer.sweep, "location": group.location, "group": group.group, "step": step, "results": results,
                });
                let wave: WaveAnswer = ask(&planner, wave).await?;
                if wave.next == WaveNext::Done {
                    break;
                }
                step = wave.step;
                results.clear();
                for item in wave.items {
                    self.tear_down(&item.request).await?;
                    results.push(StackResult::new(item.n, item.step, RunResult::Deleted, ""));
                }
            }
        }
        let _: Value = ask(&planner, json!({"action": "summarize", "sweep": answer.sweep, "selected": [selected]})).await?;
        Ok(())
    }
}

pub(super) async fn ask<T: DeserializeOwned>(planner: &PlannerDeps, request: Value) -> Result<T, Failure> {
    read(ebb_service::handlers::planner::handle(read(request)?, planner).await?)
}

fn name(n: usize) -> String {
    format!("Stack{n:04}")
}

fn request(n: usize, dry_run: bool) -> Value {
    match dry_run {
        true => json!({"stack": name(n), "region": "us-east-1", "dryRun": true}),
        false => json!({"stack": name(n), "region": "us-east-1", "confirm": name(n)}),
    }
}

/// A stack with an output that no other stack imports.
fn state(stack: usize) -> String {
    let resource = |n: usize| {
        let needs: Vec<String> = (!n.is_multiple_of(4)).then(|| format!("Topic{}", n - 1)).into_iter().collect();
        let id = format!("arn:aws:sns:us-east-1:123456789012:{}-{n}", name(stack));
        (
            format!("Topic{n}"),
            json!({"resourceType": "AWS::SNS::Topic", "physicalId": id, "properties": {}, "dependencies": needs}),
        )
    };
    let resources: serde_json::Map<String, Value> = (0..RESOURCES).map(resource).collect();
    let outputs = json!({"Topic": format!("arn:aws:sns:us-east-1:123456789012:{}-0", name(stack))});
    json!({"version": 11, "stackName": name(stack), "region": "us-east-1", "lastModified": T, "resources": resources, "outputs": outputs}).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// With an index, Ebb reads only the states that changed.
    #[test]
    #[ignore = "make test-slow runs it"]
    fn the_index_saves_reads_of_a_thousand_stacks() {
        let expected = Scale {
            reads_one_of_1000: 24,
            reads_one_of_1000_under_3_prefixes: 29,
            reads_sweep_of_1000_cold: 1_367,
            reads_sweep_of_1000_warm: 378,
        };
        assert_eq!(measure().unwrap(), expected);
    }
}
