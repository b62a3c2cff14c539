//! Step Functions stores an execution for 90 days, so the history and `ebb watch` meet the outputs of older releases.

use ebb_api::finished::Finished;
use ebb_engine::migrate::testing::released;
use ebb_model::Instant;
use serde_json::{Value, json};

use super::parsed;
use crate::mail::notification;

#[test]
fn an_ended_execution_of_every_release_is_read_with_its_result() {
    for (file, body) in released("executions") {
        let execution = parsed(&body);
        // An objection from another account is no run, and has no result.
        if execution["input"]["request"]["objection"].is_object() {
            continue;
        }
        let finished = Finished {
            execution: execution["executionArn"].as_str().unwrap().to_owned(),
            status: execution["status"].as_str().unwrap().to_owned(),
            input: execution["input"].to_string(),
            output: execution.get("output").map(Value::to_string),
            error: execution["error"].as_str().map(str::to_owned),
            cause: execution.get("cause").map(Value::to_string),
            started_at: Instant::from_millis(1),
        };
        let then = execution.get("output").unwrap_or(&execution["cause"]);
        let today = notification(&finished, "ebb").unwrap().detail;
        assert_eq!(json!(today.result), then["result"], "{file}");
    }
}
