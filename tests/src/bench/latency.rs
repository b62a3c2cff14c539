//! The time that AWS needs in addition to the deletes, in milliseconds.

use ebb_model::Millis;

use super::lock::Lock;

/// A request to S3. "The median latency is often in the tens of milliseconds range" for small objects:
/// <https://docs.aws.amazon.com/whitepapers/latest/s3-optimizing-performance-best-practices/timeouts-and-retries-for-latency-sensitive-applications.html>
pub const S3_REQUEST: Millis = 30;
/// A transition of a standard workflow. AWS publishes no number, so this is a rough estimate.
pub const TRANSITION: Millis = 40;
/// The start of a function's container. It takes "from under 100 ms to over 1 second", and a small Rust binary starts fast:
/// <https://docs.aws.amazon.com/lambda/latest/operatorguide/execution-environments.html>
pub const COLD_START: Millis = 250;
/// A call that describes or deletes a resource. AWS publishes no number, so this is a rough estimate.
pub const CALL: Millis = 100;

/// The number of state transitions for a plan, a wave and a wait, and from the last plan to the end of the execution.
const PLAN_STATES: Millis = 2;
const WAVE_STATES: Millis = 2;
const WAIT_STATES: Millis = 1;
const END_STATES: Millis = 3;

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

    /// The latencies of AWS, with the measured requests of the functions.
    pub fn on_aws(requests: &Lock) -> Self {
        Latencies {
            first_plan: requests.first_plan_ms + PLAN_STATES * TRANSITION,
            plan: requests.wave_ms + PLAN_STATES * TRANSITION,
            wave: WAVE_STATES * TRANSITION,
            wait: WAIT_STATES * TRANSITION,
            task: requests.task_ms - S3_REQUEST,
            result: S3_REQUEST,
            cold_start: COLD_START,
            // The last plan ends the run, which takes longer than a wave.
            end: END_STATES * TRANSITION + requests.finish_ms.saturating_sub(requests.wave_ms),
        }
    }
}
