//! States that cdkd wrote for CDK's default constructs, and a way to plan their whole teardown.

use std::time::Duration;

use ebb_model::Layout;
use ebb_model::cdkd::state::samples::doc;
use serde_json::Value;

use super::{Bench, CLEAR, run};
use crate::graph::testing::nodes;
use crate::stored::record::PlanNext;
use crate::{Graph, Node, Status, Task, TaskOutcome, TaskResult};

pub(super) const API: &str = include_str!("../../../../../tests/states/defaults/api.json");
pub(super) const AURORA: &str = include_str!("../../../../../tests/states/defaults/aurora.json");
pub(super) const DATABASE: &str = include_str!("../../../../../tests/states/defaults/database.json");
pub(super) const KEY_AND_LOGS: &str = include_str!("../../../../../tests/states/defaults/key-and-logs.json");

/// The nodes of a state, as the stack `S`.
pub(super) fn sample(state: &str) -> Vec<Node> {
    nodes("S", &doc(state, Layout::Regional))
}

/// Gives these resources the policy `Retain`.
pub(super) fn retaining(mut nodes: Vec<Node>, logical_ids: &[&str]) -> Vec<Node> {
    for id in logical_ids {
        nodes.iter_mut().find(|node| node.row.logical_id == *id).expect(id).set_policy("Retain");
    }
    nodes
}

/// The result of a task for which nothing goes wrong.
pub(super) fn succeeds(task: &Task) -> TaskResult {
    TaskResult::new(&task.id, task.step, if task.is_preflight() { CLEAR } else { TaskOutcome::Deleted })
}

impl Bench {
    pub(super) fn from_nodes(nodes: Vec<Node>, options: Value) -> Self {
        Self::from_graph(Graph::build(nodes).unwrap(), run(options))
    }

    /// Plans until the run ends. `answer` is the worker.
    pub(super) fn finished(mut self, mut answer: impl FnMut(&Task) -> TaskResult) -> Self {
        for _ in 0..1_000 {
            let tasks = self.tasks();
            let results: Vec<TaskResult> = tasks.iter().map(&mut answer).collect();
            // A worker uses its time only for a delete that does not end.
            let waits = tasks.iter().zip(&results).filter(|(_, result)| result.outcome == TaskOutcome::InProgress);
            self.now += waits.map(|(task, _)| task.max_wait).max().unwrap_or(Duration::ZERO);
            if self.plan(&results) == PlanNext::Finish {
                assert_eq!(self.record.run_error, None);
                return self;
            }
            self.now += Duration::from_secs(self.seconds());
        }
        panic!("the run does not end");
    }

    /// The ids with this status, without the stack's name when it is `S`.
    pub(super) fn with_status(&self, status: Status) -> Vec<&str> {
        let rows = self.record.resources.iter().filter(|(_, row)| row.status == status);
        rows.map(|(id, _)| id.strip_prefix("S/").unwrap_or(id)).collect()
    }
}
