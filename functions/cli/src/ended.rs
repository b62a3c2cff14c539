//! How an execution has ended. The command works with the typed output. Programs get the installation's own JSON with the
//! command's changes, because the installation can be of another version and have fields that the command does not know.

use ebb_api::finished::Finished;
use ebb_engine::RunOutput;
use ebb_model::{ExecutionArn, RunResult, text};
use ebb_render::mail::notification;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use crate::error::{Error, Result};

/// The output of a teardown or a sweep.
pub(crate) trait Output: Serialize + DeserializeOwned + Default {}

impl<T: Serialize + DeserializeOwned + Default> Output for T {}

#[derive(Clone, Debug)]
pub(crate) struct Ended<T = RunOutput> {
    /// A result that this version does not know reads as `Error`.
    pub(crate) output: T,
    /// Empty if no execution has run.
    pub(crate) execution: String,
    /// The output or the Cause, as the installation has written it.
    received: Value,
    /// What the command adds for programs.
    additions: Map<String, Value>,
}

impl<T: Output> Ended<T> {
    pub(crate) fn new(output: T, execution: &str) -> Self {
        Ended { received: json!(output), output, execution: execution.to_owned(), additions: Map::new() }
    }

    /// Reads the output from the installation's JSON, which it keeps for programs.
    pub(crate) fn from_json(received: Value, execution: &str) -> Self {
        Ended { output: read(&received), execution: execution.to_owned(), received, additions: Map::new() }
    }

    /// Reads the end from the execution's output or Cause, or else derives it from how the execution has ended.
    pub(crate) fn from_finished(end: &Finished, app: &str) -> Self {
        let said = end.output.as_ref().or(end.cause.as_ref()).and_then(|text| serde_json::from_str::<Value>(text).ok());
        // An execution that was stopped, timed out or crashed says nothing itself. Whoever stops one can write any Cause.
        let said = said.filter(|said| said["result"].is_string() && said["exitCode"].is_u64() && end.status != "ABORTED");
        let told = || notification(end, app).map(|notification| json!(notification.detail));
        let unknown = || json!(RunOutput::new(RunResult::Error, "the execution did not say how it ended"));
        Ended::from_json(said.or_else(told).unwrap_or_else(unknown), &end.execution)
    }

    /// The account of the installation. Empty if no execution has run.
    pub(crate) fn home(&self) -> &str {
        ExecutionArn::parse(&self.execution).map_or("", |arn| arn.account)
    }

    /// The name of the result, also if this version does not know it.
    pub(crate) fn result_name(&self) -> String {
        text::display_value(self.to_json().get("result"))
    }

    /// Refuses a dry run that has succeeded with a plan that this version cannot read. That would look like a plan with nothing
    /// to do.
    pub(crate) fn into_plan(self) -> Result<Self> {
        let is_readable = RunResult::from_name(&self.result_name()).is_some() && T::deserialize(&self.received).is_ok();
        if self.received["exitCode"] != 0 || is_readable {
            return Ok(self);
        }
        Err(Error::new("nothing was changed: the plan cannot be read, so install Ebb and this command of the same version"))
    }

    /// Adds a member to the JSON that no output has.
    pub(crate) fn add(&mut self, member: &str, value: impl Serialize) {
        self.additions.insert(member.to_owned(), json!(value));
    }

    /// Returns what the installation has written, with the members of `output` that the command has changed since.
    pub(crate) fn to_json(&self) -> Value {
        let (before, now) = (members(read::<T>(&self.received)), members(&self.output));
        let mut json = members(&self.received);
        json.retain(|name, _| now.contains_key(name) || !before.contains_key(name));
        if !self.execution.is_empty() {
            json.insert("execution".to_owned(), json!(self.execution));
        }
        json.extend(now.into_iter().filter(|(name, value)| before.get(name) != Some(value)));
        json.extend(self.additions.clone());
        json.into()
    }
}

impl Ended {
    /// Says whether the run has ended with this result.
    pub(crate) fn is(&self, result: RunResult) -> bool {
        self.output.result == result
    }
}

/// Reads the members that this version knows, or else only the result and the message.
fn read<T: Output>(json: &Value) -> T {
    let in_short = json!({"result": json["result"], "exitCode": json["exitCode"], "message": json["message"]});
    T::deserialize(json).or_else(|_| T::deserialize(in_short)).unwrap_or_default()
}

/// Returns the members of the value's JSON, or none if that is no object.
fn members(object: impl Serialize) -> Map<String, Value> {
    match json!(object) {
        Value::Object(members) => members,
        _ => Map::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_get_what_only_a_newer_installation_knows_with_the_changes_of_the_command() {
        let received = json!({
            "result": "Postponed", "exitCode": 1, "message": "later", "until": 7, "plan": {"resources": 1, "cost": 2},
            "nextInputs": [{"effect": "To continue", "input": {"stack": "Shop"}}],
        });
        let mut ended: Ended = Ended::from_json(received, "arn");
        assert_eq!((ended.output.result, ended.result_name().as_str()), (RunResult::Error, "Postponed"));
        ended.output.exit_code = 2;
        ended.output.next_inputs.clear();
        ended.add("view", "words");
        let changed = json!({
            "result": "Postponed", "exitCode": 2, "message": "later", "until": 7, "plan": {"resources": 1, "cost": 2},
            "execution": "arn", "view": "words",
        });
        assert_eq!(ended.to_json(), changed);
    }
}
