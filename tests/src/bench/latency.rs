//! The time that AWS needs in addition to the deletes, in milliseconds.

use std::sync::LazyLock;

use ebb_model::Millis;
use serde::Deserialize;

use super::lock::Lock;

/// The benchmarks on the emulator read the same file, which also explains each time and names its source.
#[allow(clippy::expect_used, reason = "the file is part of the source, and every benchmark reads it")]
pub(super) static TIMES: LazyLock<Times> =
    LazyLock::new(|| serde_json::from_str(include_str!("../../aws-times.json")).expect("aws-times.json has every time"));

#[derive(Deserialize)]
pub(super) struct Times {
    pub(super) s3_read: Time,
    s3_write: Time,
    s3_list: Time,
    pub(super) call: Time,
    pub(super) task: Time,
    wait_state: Time,
    execution_end: Time,
    pub(super) cold_start: Time,
}

#[derive(Deserialize)]
pub(super) struct Time {
    pub(super) ms: Millis,
}

impl Times {
    /// The time of a request to S3, such as `GetObject`.
    pub(super) fn of_s3(&self, operation: &str) -> Millis {
        if operation.starts_with("List") {
            self.s3_list.ms
        } else if operation.starts_with("Get") || operation.starts_with("Head") {
            self.s3_read.ms
        } else {
            self.s3_write.ms
        }
    }
}

/// The times for which a run waits in addition to its deletes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Latencies {
    /// The first plan, which reads the whole stack.
    pub first_plan: Millis,
    /// Every other plan.
    pub plan: Millis,
    /// From a plan to the tasks of its wave.
    pub wave: Millis,
    /// The overhead of a wait.
    pub wait: Millis,
    /// The requests of a worker before its first call.
    pub task: Millis,
    /// The request with which a worker writes that its resource is deleted.
    pub result: Millis,
    /// The start of a new worker.
    pub cold_start: Millis,
    /// From the last plan to the end of the run.
    pub end: Millis,
}

impl Latencies {
    /// 150 ms for each wave and no other latency, to measure the planner's decisions only.
    pub const WAVES: Latencies =
        Latencies { first_plan: 150, plan: 150, wave: 0, wait: 0, task: 0, result: 0, cold_start: 0, end: 0 };

    /// The latencies of AWS, with the measured requests of the functions. Choice and Map states take no time.
    pub fn on_aws(requests: &Lock) -> Self {
        Latencies {
            first_plan: requests.first_plan_ms + TIMES.task.ms,
            plan: requests.wave_ms + TIMES.task.ms,
            wave: TIMES.task.ms,
            wait: TIMES.wait_state.ms,
            task: requests.task_ms - TIMES.s3_write.ms,
            result: TIMES.s3_write.ms,
            cold_start: TIMES.cold_start.ms,
            // The last plan ends the run, which takes longer than a wave. Then the teardown ends.
            end: TIMES.execution_end.ms + requests.finish_ms.saturating_sub(requests.wave_ms),
        }
    }
}
