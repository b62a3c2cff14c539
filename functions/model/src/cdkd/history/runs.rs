//! One run of cdkd or Ebb, as its file of events tells it. The events are in
//! <https://github.com/go-to-k/cdkd/blob/00811d75/src/types/deployment-events.ts>

use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::CLOCKS_DIFFER;
use crate::aws::S3_ROUNDING;
use crate::{Instant, StackKey, json};

/// `cdkd rollback` deletes an empty state just after it has written its last event.
const AFTER_LAST_EVENT: Duration = Duration::from_mins(1);

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Line {
    timestamp: String,
    pub(super) event_type: String,
    pub(super) stack_name: String,
    pub(super) operation: String,
    pub(super) logical_id: String,
    pub(super) resource_type: String,
    pub(super) physical_id: Option<String>,
    pub(super) provisioned_by: String,
    pub(super) error: Value,
    command: String,
    cdkd_version: String,
    result: String,
}

impl Line {
    /// Returns the time of the event, or 0 if it has none.
    pub(super) fn at(&self) -> Instant {
        self.timestamp.parse().ok().and_then(Instant::from_timestamp).unwrap_or_default()
    }
}

/// The times of the first and the last event of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Period {
    from: Instant,
    to: Instant,
}

impl Period {
    /// Says whether `time`, by a clock of AWS, lies in the period, give or take five seconds. `false` if its start is unknown.
    pub fn has(self, time: Instant) -> bool {
        self.from.is_set() && self.from <= time + CLOCKS_DIFFER && time <= self.to + CLOCKS_DIFFER
    }
}

#[derive(Clone, Debug)]
pub struct PastRun {
    pub id: String,
    /// When its file was last written, by the clock of S3.
    pub written_at: Instant,
    pub(super) lines: Vec<Line>,
}

impl PastRun {
    /// Reads a run from its file of events. Like `cdkd events`, it skips a line that it cannot read.
    pub fn parse(id: &str, written_at: Instant, body: &[u8]) -> PastRun {
        let lines = body.split(|&byte| byte == b'\n').filter_map(|line| serde_json::from_slice(line).ok()).collect();
        PastRun { id: id.to_owned(), written_at, lines }
    }

    pub(super) fn is_destroy(&self) -> bool {
        self.lines.iter().any(|line| line.command == "destroy")
    }

    pub fn is_deployment(&self) -> bool {
        self.lines.iter().any(|line| line.command == "deploy")
    }

    pub(super) fn period(&self) -> Period {
        Period { from: self.lines.first().map_or(Instant::EPOCH, Line::at), to: self.last_event_at() }
    }

    /// Whether it is a teardown, which also has a run record.
    pub fn is_of_ebb(&self) -> bool {
        self.lines.iter().any(|line| is_ebb(&line.cdkd_version))
    }

    pub(super) fn has_succeeded(&self) -> bool {
        self.lines.iter().any(|line| line.event_type == "RUN_FINISHED" && line.result == "SUCCEEDED")
    }

    /// Whether it has a closing event, which a cancelled run lacks.
    pub(super) fn has_ended(&self) -> bool {
        self.lines.iter().any(|line| line.event_type == "RUN_FINISHED")
    }

    /// Whether it is a deployment that has ended in success since a state was `written_at`, by the clock of S3. cdkd writes its
    /// last event after its last state. Within one of S3's whole seconds, the state's own `last_modified` tells the order.
    pub fn has_deployed_since(&self, written_at: Instant, last_modified: Option<Instant>) -> bool {
        let is_later_in_that_second = self.written_at == written_at && last_modified.is_some_and(|at| at <= self.last_event_at());
        let is_later = written_at.is_set() && (self.written_at > written_at || is_later_in_that_second);
        is_later && self.is_deployment() && self.has_succeeded()
    }

    /// Whether it has begun a delete.
    pub fn has_deleted(&self) -> bool {
        self.lines.iter().any(|line| line.event_type == "RESOURCE_STARTED" && line.operation == "DELETE")
    }

    /// Says whether it is a successful destroy that has really deleted the stack. For one of cdkd, the state must be gone, too.
    pub fn ends_life(&self, state: StateNow) -> bool {
        self.is_destroy() && self.has_succeeded() && has_destroyed(self.is_of_ebb(), self.lines.len() as u64, state)
    }

    /// Whether it may have deleted the state at this time, because its rollback has left that empty.
    pub fn may_have_rolled_back_at(&self, time: Instant) -> bool {
        let is_rollback = self.lines.iter().any(|line| line.command == "rollback" || line.event_type == "ROLLBACK_STARTED");
        is_rollback && (self.began_at()..=self.written_at + AFTER_LAST_EVENT).contains(&time)
    }

    /// Estimates when the run began by the clock of S3: the time of its file, minus the span of its events and S3's rounding.
    pub fn began_at(&self) -> Instant {
        self.first_event_at() - S3_ROUNDING
    }

    /// Returns the time of its first event by the clock of S3, without a margin.
    pub(super) fn first_event_at(&self) -> Instant {
        let duration = self.last_event_at() - self.lines.first().map_or_default(Line::at);
        self.written_at - duration
    }

    /// Returns the time of its last event by the clock of the computer that ran it, or 0 if that is unknown.
    pub fn last_event_at(&self) -> Instant {
        self.lines.last().map_or(Instant::EPOCH, Line::at)
    }
}

fn is_ebb(version: &str) -> bool {
    version.starts_with("ebb/")
}

/// Whether the state that a destroy has worked on is known to be gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateNow {
    Gone,
    MayExist,
}

/// Says whether a destroy that has recorded success has really deleted the stack.
/// cdkd also records success if someone interrupts `cdkd destroy`, which leaves the state, or answers no to its question. The
/// latter run has only its start and its end.
fn has_destroyed(is_of_ebb: bool, events: u64, state: StateNow) -> bool {
    is_of_ebb || state == StateNow::Gone && events > 2
}

/// The ID of the last run in the index of events that [ends a life](PastRun::ends_life). No older file has to be read.
pub fn end_of_last_life(index: &[u8], state: StateNow) -> Option<String> {
    for run in json::member::<Vec<Value>>(index, "runs")? {
        let is_of_ebb = run["cdkdVersion"].as_str().is_some_and(is_ebb);
        let has_succeeded = run["command"] == "destroy" && run["result"] == "SUCCEEDED";
        if has_succeeded && has_destroyed(is_of_ebb, run["eventCount"].as_u64().unwrap_or(0), state) {
            return run["runId"].as_str().map(str::to_owned);
        }
    }
    None
}

/// Says whether the index of events has a destroy that is no teardown of Ebb.
pub fn has_destroy_of_cdkd(index: &[u8]) -> bool {
    let runs = json::member::<Vec<Value>>(index, "runs").unwrap_or_default();
    runs.iter().any(|run| run["command"] == "destroy" && !run["cdkdVersion"].as_str().is_some_and(is_ebb))
}

/// Returns the state of a stack whose first deployment has begun to create resources and has written none: no resources, and the
/// time of its last event. `None` for any other stack. `runs` are those of this life, the oldest first. Neither a teardown nor a
/// command that waits for the lock changes it.
pub fn empty_state(runs: &[PastRun], key: &StackKey) -> Option<String> {
    for run in runs.iter().rev() {
        // There was a state after it, so someone has removed that on purpose.
        if run.has_succeeded() && run.lines.iter().all(|line| line.command != "rollback") {
            return None;
        }
        if run.lines.iter().any(|line| line.operation == "CREATE") {
            let state = json!({
                "version": 2, "stackName": key.stack, "region": key.region, "resources": {}, "outputs": {},
                "lastModified": run.last_event_at(),
            });
            return Some(format!("{state:#}"));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_deployment_that_ends_after_the_write_of_a_state_has_deployed_it() {
        for (command, written_at, last_modified, expected) in [
            ("deploy", 4_000, None, true),
            ("deploy", 5_000, Some(5_400), true),
            ("deploy", 5_000, Some(5_600), false),
            ("deploy", 5_000, None, false),
            ("deploy", 6_000, Some(1), false),
            ("deploy", 0, Some(1), false),
            ("rollback", 4_000, None, false),
        ] {
            let start = json!({"eventType": "RUN_STARTED", "command": command});
            let end = json!({"eventType": "RUN_FINISHED", "result": "SUCCEEDED", "timestamp": "1970-01-01T00:00:05.500Z"});
            let run = PastRun::parse("", Instant::from_millis(5_000), format!("{start}\n{end}").as_bytes());
            assert_eq!(
                run.has_deployed_since(Instant::from_millis(written_at), last_modified.map(Instant::from_millis)),
                expected,
                "{command} {written_at} {last_modified:?}"
            );
        }
    }
}
