//! Counts what a teardown reads after 1, 25 and 250 deployments. The 25 are the history `control`, which the real cdkd has made.

use std::error::Error;
use std::time::Duration;

use ebb_runtime::Failure;
use ebb_testing::{RecordedHistory, RecordedVersion};
use serde::Serialize;
use serde_json::json;

use super::lock::RequestCounter;
use super::planner::{peak_bytes, reset_peak};
use super::scale::App;

const RECORDED: u64 = 25;

#[derive(Clone, Debug, Serialize)]
pub struct Deployments {
    pub costs: Vec<Cost>,
}

#[derive(Clone, Copy, Debug, Serialize)]
pub struct Cost {
    pub deployments: u64,
    pub versions: usize,
    /// The requests to S3 from the check to the first record. Only these depend on the history.
    pub requests_before_first_wave: usize,
    pub versions_read: usize,
    /// Of the whole teardown, without its workers.
    pub bytes_read: u64,
    /// Of this process, which also holds the bucket. 0 if it is unknown.
    pub peak_bytes: u64,
}

pub fn measure() -> Result<Deployments, Box<dyn Error>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build()?;
    let mut costs = Vec::new();
    for deployments in [1, RECORDED, 10 * RECORDED] {
        let history = with(deployments, RecordedHistory::read("control")?);
        costs.push(runtime.block_on(count(deployments, &history)).map_err(|failure| format!("{failure:?}"))?);
    }
    Ok(Deployments { costs })
}

fn is_state(version: &RecordedVersion) -> bool {
    version.key.ends_with("/state.json")
}

/// Cuts the history to its last state and run, or repeats its versions with other names. cdkd stores only the last 20 runs.
fn with(deployments: u64, mut history: RecordedHistory) -> RecordedHistory {
    if deployments == 1 {
        let last =
            |end: &str| history.versions.iter().rfind(|version| version.key.ends_with(end) && version.body.is_some()).cloned();
        history.versions = ["/state.json", ".jsonl", "/index.json"].into_iter().filter_map(last).collect();
    }
    let mut earlier = Vec::new();
    for round in (1..deployments / RECORDED).rev() {
        for version in history.versions.iter().filter(|version| is_state(version)) {
            let body = version.body.as_ref().map(|body| body.replace("Control-", &format!("Control{round}")));
            earlier.push(RecordedVersion { key: version.key.clone(), at: version.at - Duration::from_hours(round), body });
        }
    }
    history.versions.splice(0..0, earlier);
    history
}

async fn count(deployments: u64, history: &RecordedHistory) -> Result<Cost, Failure> {
    let app = App::empty(&[], RequestCounter::as_on_aws())?;
    history.write_to(&app.bucket.memory);
    let clock = &app.services.clock;
    clock.sleep(history.ended_at() + Duration::from_hours(1) - clock.now()).await;
    reset_peak();
    app.tear_down(&json!({"stack": history.stack, "region": "us-east-1", "confirm": history.stack})).await?;
    let requests = app.bucket.rules.taken();
    Ok(Cost {
        deployments,
        versions: history.versions.iter().filter(|version| is_state(version)).count(),
        requests_before_first_wave: requests.iter().take_while(|request| !request.starts_with("PUT ebb/runs/")).count(),
        versions_read: requests.iter().filter(|request| request.starts_with("GetObjectVersion")).count(),
        bytes_read: app.bucket.rules.bytes_taken(),
        peak_bytes: peak_bytes(),
    })
}
