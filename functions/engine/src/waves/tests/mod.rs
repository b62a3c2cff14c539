//! Tests of the planner.

mod blocked;
mod checked_again;
mod crashed_preflights;
mod crashes;
mod defaults;
mod disposition;
mod drain;
mod execution_roles;
mod first_record;
mod golden;
mod helpers;
mod holds;
mod kept;
mod kept_with;
mod key_uses;
mod last_call;
mod left_behind;
mod limits;
mod nested;
mod other_copies;
mod parts;
mod parts_in_use;
mod polling;
mod preflights;
mod props;
mod protection;
mod stale_uses;
mod survivors;
mod timeouts;
mod waiting;
mod whole;

use std::collections::BTreeMap;

use ebb_model::{Code, Instant, Preflight, Run};
use serde_json::{Value, json};

use super::{PlanContext, advance, begin, tasks};
use crate::critical_path::CriticalPath;
use crate::graph::testing;
use crate::stored::record::PlanNext;
use crate::task::OwnerQuestion;
use crate::{Graph, ResourceRecord, RunRecord, Status, Task, TaskOutcome, TaskResult};

const T: Instant = Instant::from_millis(1_765_000_000_000);
const API: &str = "AWS::ApiGateway::RestApi";
const NAT: &str = "AWS::EC2::NatGateway";
const QUEUE: &str = "AWS::SQS::Queue";
const TABLE: &str = "AWS::DynamoDB::Table";
/// A preflight check that found nothing.
const CLEAR: TaskOutcome = TaskOutcome::Checked(Preflight::Clear);
const TOKEN: &str = "arn:aws:lambda:us-east-1:123456789012:function:handler";

fn run(options: Value) -> Run {
    let mut run = json!({
        "runId": "20261130T154512123Z-1a2b3c4d", "execution": "arn:aws:states:us-east-1:123456789012:execution:m:n",
        "owner": "ebb@123456789012:us-east-1/m/n", "timestamp": T, "account": "123456789012", "bucket": "b",
        "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false, "options": {},
    });
    run["dryRun"] = json!(options["dryRun"] == json!(true));
    run["options"] = options;
    serde_json::from_value(run).unwrap()
}

/// A run with a clock that the test sets.
struct Bench {
    graph: Graph,
    critical_path: CriticalPath,
    record: RunRecord,
    now: Instant,
    segment: u32,
    paused: bool,
}

impl Bench {
    /// Before the first plan. The run is in the account and the region of the resources, which differ between the samples.
    fn from_graph(graph: Graph, mut run: Run) -> Self {
        let locations = || graph.nodes().iter().flat_map(|node| node.row.own_locations());
        run.account = locations().find_map(|location| location.account).unwrap_or(run.account);
        run.region = locations().find_map(|location| location.region).unwrap_or(run.region);
        let stacks: BTreeMap<String, String> = graph.nodes().iter().map(|n| (n.stack.clone(), "digest".to_owned())).collect();
        let record = begin(run, &graph, stacks, Vec::new(), T);
        let critical_path = CriticalPath::from_graph(&graph);
        Bench { graph, critical_path, record, now: T, segment: 1, paused: false }
    }

    /// A run for resources as in [`testing::rows`], without options.
    fn new(rows: Value) -> Self {
        Self::from_graph(testing::graph(rows), run(json!({})))
    }

    fn with(rows: Value, options: Value) -> Self {
        Self::from_graph(testing::graph(rows), run(options))
    }

    fn plan_once(&mut self, results: &[TaskResult]) -> PlanNext {
        let context = PlanContext { now: self.now, segment: self.segment, paused: self.paused };
        self.record = advance(self.record.clone(), &self.graph, &self.critical_path, results, context);
        self.record.answer.next
    }

    /// The next plan. If a wave only asks CloudFormation about the stack, that owns nothing, and this is the plan after it.
    fn plan(&mut self, results: &[TaskResult]) -> PlanNext {
        self.plan_once(results);
        if let [Task { stack_question: Some(_), owner: Some(OwnerQuestion::Only), .. }] = self.tasks()[..] {
            return self.plan(&self.all(CLEAR));
        }
        self.record.answer.next
    }

    /// The first plan with deletes. The checks before it find nothing.
    fn plan_after_checks(&mut self) -> PlanNext {
        let next = self.plan(&[]);
        if self.tasks().iter().any(Task::is_preflight) { self.plan(&self.all(CLEAR)) } else { next }
    }

    fn tasks(&self) -> Vec<Task> {
        tasks(&self.record, &self.graph, &self.critical_path)
    }

    /// Ids of the wave, without the stack's name when it is `S`.
    fn wave(&self) -> Vec<String> {
        self.tasks().into_iter().map(|task| task.id.strip_prefix("S/").unwrap_or(&task.id).to_owned()).collect()
    }

    /// A result for a resource of the current wave.
    fn result(&self, id: &str, outcome: TaskOutcome) -> TaskResult {
        TaskResult::new(&full(id), self.record.step, outcome)
    }

    /// The same outcome for the whole wave.
    fn all(&self, outcome: TaskOutcome) -> Vec<TaskResult> {
        self.tasks().iter().map(|task| TaskResult::new(&task.id, task.step, outcome.clone())).collect()
    }

    /// A preflight check that found something.
    fn refuses(&self, id: &str, reason: Code, message: &str) -> TaskResult {
        self.result(id, TaskOutcome::Checked(Preflight::Refuses { reason, message: message.into() }))
    }

    /// Deletes all resources of each wave, until a plan has no wave.
    fn delete_all(&mut self) -> PlanNext {
        loop {
            let results = self.all(TaskOutcome::Deleted);
            let next = self.plan(&results);
            if next != PlanNext::Wave {
                return next;
            }
        }
    }

    fn row(&self, id: &str) -> &ResourceRecord {
        &self.record.resources[&full(id)]
    }

    fn status(&self, id: &str) -> Status {
        self.row(id).status
    }

    fn code(&self, id: &str) -> Option<&str> {
        self.row(id).reason.as_ref().map(|reason| reason.name())
    }

    fn message(&self, id: &str) -> &str {
        self.row(id).message.as_deref().unwrap_or_default()
    }

    fn seconds(&self) -> u64 {
        self.record.answer.seconds
    }
}

fn full(id: &str) -> String {
    if id.contains('/') { id.to_owned() } else { format!("S/{id}") }
}

fn crashed(bench: &Bench, id: &str) -> TaskResult {
    bench.result(id, TaskOutcome::InProgress).because(Code::WorkerCrashed, "Lambda.Unknown")
}
