//! Passes `ebb keep`, `ebb release`, `ebb unlock`, `ebb save`, `ebb leftovers dismiss` and the steps of a restore script on to
//! the lock-keeper. So an operator needs no right to call the lock-keeper, whose other actions are for state machines.

use ebb_api::payload::KeeperRequest;
use ebb_model::{Result, RunResult};
use ebb_service::overview::OverviewDeps;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

const ACTIONS: [&str; 8] =
    ["keep", "release", "force-unlock", "dismiss", "retain", "undo-retain", "save-for-restore", "end-restore"];

/// Sends a change to the lock-keeper, and returns its answer. Refuses it if the function only shows, or the action is not
/// allowed.
pub(crate) async fn pass_on(change: &Value, deps: &OverviewDeps) -> Result<Value> {
    if !deps.settings.operates {
        Err(ebb_model::Refusal::ShowsOnly.because("nothing was changed: this function only shows"))
    } else if !ACTIONS.iter().any(|action| change["action"] == *action) {
        Err(RunResult::InvalidRequest.because(format!("`request.action` must be one of {}", ACTIONS.join(", "))))
    } else {
        deps.machines.call_lock_keeper(change).await
    }
}

/// Sends a request to the lock-keeper and parses its answer, for a button that does what one of these commands does.
pub(crate) async fn ask<T: DeserializeOwned>(request: &KeeperRequest, deps: &OverviewDeps) -> Result<T> {
    let answer = deps.machines.call_lock_keeper(&json!(request)).await?;
    serde_json::from_value(answer).map_err(|_| RunResult::Error.because("the answer of the lock-keeper cannot be read"))
}
