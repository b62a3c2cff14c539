//! Many teardowns at the same time that share a limit of their account.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Graph, Status, TaskOutcome, TaskResult, waves};
use ebb_model::{Code, Instant, Preflight, Reason, RunError, RunResult};
use serde_json::json;

use super::graphs::Template;
use super::latency::TIMES;
use super::makespan;

/// AWS deletes one REST API of an account in this time.
const REST_API: Duration = Duration::from_secs(30);
/// The concurrent functions of a new account.
const FUNCTIONS: usize = 10;

/// Of so many stacks with a REST API each: the APIs that are not deleted.
pub fn rest_apis_left(stacks: usize) -> Result<usize, RunError> {
    let mut next_delete = Instant::EPOCH;
    left(&stacks_of(stacks, "AWS::ApiGateway::RestApi", 1)?, |now| {
        if now < next_delete {
            return Some((Reason::aws("TooManyRequestsException"), Some(REST_API)));
        }
        next_delete = now + REST_API;
        None
    })
}

/// Of so many stacks of forty resources each, in an account that runs ten functions at the same time: the resources that are not
/// deleted.
pub fn left_when_capped(stacks: usize) -> Result<usize, RunError> {
    let mut running: Vec<Instant> = Vec::new();
    left(&stacks_of(stacks, "AWS::SQS::Queue", 40)?, |now| {
        running.retain(|ends| *ends > now);
        if running.len() == FUNCTIONS {
            return Some((Code::WorkerNotStarted.into(), None));
        }
        running.push(now + TIMES.call.takes);
        None
    })
}

fn stacks_of(stacks: usize, resource_type: &str, resources: usize) -> Result<Vec<Graph>, RunError> {
    let resource = |n: usize| (format!("R{n}"), json!({"t": resource_type, "d": []}));
    let all: serde_json::Map<String, serde_json::Value> = (0..resources).map(resource).collect();
    let stack = |n: usize| {
        let template: Result<Template, _> = serde_json::from_value(json!({"name": format!("Stack{n}"), "resources": all}));
        template.map_err(|error| RunResult::Error.because(error.to_string()))?.graph()
    };
    (0..stacks).map(stack).collect()
}

/// Tears all stacks down at the same time. `refuses` says why a call does not begin, and when the next try may come. Returns how
/// many resources are left.
fn left(graphs: &[Graph], mut refuses: impl FnMut(Instant) -> Option<(Reason, Option<Duration>)>) -> Result<usize, RunError> {
    let begin = |graph| waves::begin(makespan::run(), graph, Default::default(), Vec::new(), Instant::EPOCH);
    let paths: Vec<CriticalPath> = graphs.iter().map(CriticalPath::from_graph).collect();
    let mut runs: Vec<_> = graphs.iter().map(|graph| (begin(graph), Vec::new(), 1)).collect();
    let mut events: BinaryHeap<_> = (0..graphs.len()).map(|n| Reverse((Instant::EPOCH, n))).collect();
    let mut left = 0;
    while let Some(Reverse((now, n))) = events.pop() {
        let (record, results, segment) = &mut runs[n];
        let context = PlanContext { now, segment: *segment, paused: false };
        *record = waves::advance(record.clone(), &graphs[n], &paths[n], results, context);
        results.clear();
        match record.answer.next {
            PlanNext::Wave => {
                for task in waves::tasks(record, &graphs[n], &paths[n]) {
                    let result = |outcome| TaskResult::new(&task.id, task.step, outcome);
                    results.push(match refuses(now) {
                        Some((reason, callback_delay)) => {
                            TaskResult { callback_delay, ..result(TaskOutcome::InProgress).because(reason, "") }
                        }
                        None if task.is_preflight() => result(TaskOutcome::Checked(Preflight::Clear)),
                        None => result(TaskOutcome::Deleted),
                    });
                }
                events.push(Reverse((now + TIMES.call.takes, n)));
            }
            PlanNext::Wait => events.push(Reverse((now + Duration::from_secs(record.answer.seconds), n))),
            PlanNext::Again => {
                *segment += 1;
                events.push(Reverse((now, n)));
            }
            PlanNext::Finish | PlanNext::Stop => {
                left += record.resources.values().filter(|row| row.status != Status::Deleted).count();
            }
        }
    }
    Ok(left)
}
