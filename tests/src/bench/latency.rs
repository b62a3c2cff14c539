//! The time that AWS needs in addition to the deletes, in milliseconds.

use std::sync::LazyLock;
use std::time::Duration;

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
    #[serde(rename = "ms", with = "ebb_model::time::in_millis")]
    pub(super) takes: Duration,
}

impl Times {
    /// The time of a request to S3, such as `GetObject`.
    pub(super) fn of_s3(&self, operation: &str) -> Duration {
        if operation.starts_with("List") {
            self.s3_list.takes
        } else if operation.starts_with("Get") || operation.starts_with("Head") {
            self.s3_read.takes
        } else {
            self.s3_write.takes
        }
    }
}

/// The times for which a run waits in addition to its deletes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Latencies {
    /// The first plan, which reads the whole stack.
    pub first_plan: Duration,
    /// Every other plan.
    pub plan: Duration,
    /// From a plan to the tasks of its wave.
    pub wave: Duration,
    /// The overhead of a wait.
    pub wait: Duration,
    /// The requests of a worker before its first call.
    pub task: Duration,
    /// The request with which a worker writes that its resource is deleted.
    pub result: Duration,
    /// The start of a new worker.
    pub cold_start: Duration,
    /// From the last plan to the end of the run.
    pub end: Duration,
}

impl Latencies {
    /// 150 ms for each wave and no other latency, to measure the planner's decisions only.
    pub const WAVES: Latencies = Latencies {
        first_plan: Duration::from_millis(150),
        plan: Duration::from_millis(150),
        wave: Duration::ZERO,
        wait: Duration::ZERO,
        task: Duration::ZERO,
        result: Duration::ZERO,
        cold_start: Duration::ZERO,
        end: Duration::ZERO,
    };

    /// The latencies of AWS, with the measured requests of the functions. Choice and Map states take no time.
    pub fn on_aws(requests: &Lock) -> Self {
        Latencies {
            first_plan: requests.first_plan_time + TIMES.task.takes,
            plan: requests.wave_time + TIMES.task.takes,
            wave: TIMES.task.takes,
            wait: TIMES.wait_state.takes,
            task: requests.task_time - TIMES.s3_write.takes,
            result: TIMES.s3_write.takes,
            cold_start: TIMES.cold_start.takes,
            // The last plan ends the run, which takes longer than a wave. Then the teardown ends.
            end: TIMES.execution_end.takes + requests.finish_time.saturating_sub(requests.wave_time),
        }
    }
}
