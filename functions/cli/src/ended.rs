//! How an execution ended. The command passes the installation's JSON on as it is: by event, that can be of another version.

use ebb_api::finished::Finished;
use ebb_engine::RunOutput;
use ebb_engine::leftovers::Tally;
use ebb_model::json::items;
use ebb_model::{ExecutionArn, Refusal, RunResult, text};
use ebb_render::advice::Advice;
use ebb_render::mail::notification;
use ebb_render::view::ResultView;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::error::{Error, ExitCode, Result};
use crate::request::set;

#[derive(Clone, Debug)]
pub(crate) struct Ended {
    /// The output or the Cause, with `execution`. Always an object.
    pub(crate) json: Value,
}

impl Ended {
    pub(crate) fn from_finished(end: &Finished, app: &str) -> Ended {
        let said = end.output.as_ref().or(end.cause.as_ref()).and_then(|text| serde_json::from_str::<Value>(text).ok());
        // An execution that was stopped, timed out or crashed says nothing itself. Whoever stops one can write any Cause.
        let said = said.filter(|said| said["result"].is_string() && said["exitCode"].is_u64() && end.status != "ABORTED");
        let told = || notification(end, app).map(|notification| json!(notification.detail));
        let unknown = || json!(RunOutput::new(RunResult::Error, "the execution did not say how it ended"));
        Ended::new(said.or_else(told).unwrap_or_else(unknown), &end.execution)
    }

    pub(crate) fn new(mut json: Value, execution: &str) -> Ended {
        json["execution"] = execution.into();
        Ended { json }
    }

    /// Empty if no execution has run.
    pub(crate) fn execution(&self) -> &str {
        self.json["execution"].as_str().unwrap_or_default()
    }

    /// The account of the installation. Empty if no execution has run.
    pub(crate) fn home(&self) -> &str {
        ExecutionArn::parse(self.execution()).map_or("", |arn| arn.account)
    }

    pub(crate) fn exit_code(&self) -> ExitCode {
        self.json["exitCode"].as_u64().and_then(|code| code.try_into().ok()).unwrap_or(1)
    }

    pub(crate) fn result(&self) -> String {
        text::display_value(self.json.get("result"))
    }

    pub(crate) fn is(&self, result: RunResult) -> bool {
        self.json["result"] == result.name()
    }

    pub(crate) fn set_exit_code(&mut self, code: ExitCode) {
        self.json["exitCode"] = code.into();
    }

    pub(crate) fn set_next_step(&mut self, step: &str) {
        self.json["nextStep"] = step.into();
    }

    pub(crate) fn set_still_in_aws(&mut self, left: &Tally) {
        set(&mut self.json, "stillInAws", left);
    }

    pub(crate) fn copy_saving(&mut self, other: &Ended) {
        set(&mut self.json, "saving", &other.json["saving"]);
    }

    /// An empty list is copied, too: it says that the stack shares nothing.
    pub(crate) fn copy_shares_with(&mut self, other: &Ended) {
        if let Some(stacks) = other.json.get("sharesWith") {
            self.json["sharesWith"] = stacks.clone();
        }
    }

    /// The warning comes last, so that the others keep their kinds.
    pub(crate) fn add_warning(&mut self, warning: &str) {
        self.json["warnings"] = [items(&self.json["warnings"]), &[json!(warning)]].concat().into();
    }

    pub(crate) fn add_first_warning(&mut self, warning: &str) {
        self.json["warnings"] = [&[json!(warning)], items(&self.json["warnings"])].concat().into();
    }

    /// Turns a dry run into the refusal that its guarded resources would cause.
    pub(crate) fn into_refusal(mut self) -> Ended {
        if let Value::Object(refusal) = Error::from_result(RunResult::Refused, self.read::<RunOutput>().message).json() {
            for (name, value) in refusal {
                self.json[name] = value;
            }
            self.json["refusal"] = json!(Refusal::Guarded);
        }
        self
    }

    /// Gives a program the advice and the view. The installation has made its step and its next inputs for the stack alone.
    pub(crate) fn add_advice(&mut self, advice: Advice, view: &ResultView) {
        let output: RunOutput = self.read();
        if !advice.is_alone {
            if let Some(fields) = self.json.as_object_mut() {
                fields.shift_remove("nextInputs");
            }
        } else if advice.next_inputs != output.next_inputs {
            self.json["nextInputs"] = json!(advice.next_inputs);
        }
        if let Some(step) = advice.corrected_step {
            self.set_next_step(step);
        }
        set(&mut self.json, "nextCommands", advice.commands);
        self.json["view"] = json!(view);
        if self.json.get("stack").is_none() {
            self.json["stack"] = json!(view.name);
        }
    }

    /// The end of a dry run, unless it has succeeded with a plan that this version cannot read. That would look like a plan with
    /// nothing to do.
    pub(crate) fn into_plan<T: DeserializeOwned>(self) -> Result<Ended> {
        if self.exit_code() != 0 || RunResult::from_name(&self.result()).is_some() && self.whole::<T>().is_some() {
            return Ok(self);
        }
        Err(Error::new("nothing was changed: the plan cannot be read, so install Ebb and this command of the same version"))
    }

    /// The members that this version knows. A result that it does not know reads as `Error`.
    pub(crate) fn read<T: DeserializeOwned + Default>(&self) -> T {
        let json = &self.json;
        let in_short = || json!({"result": json["result"], "exitCode": json["exitCode"], "message": json["message"]});
        self.whole().or_else(|| serde_json::from_value(in_short()).ok()).unwrap_or_default()
    }

    fn whole<T: DeserializeOwned>(&self) -> Option<T> {
        T::deserialize(&self.json).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ended(status: &str, cause: &str) -> Ended {
        let end = Finished {
            execution: "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:x".into(),
            status: status.into(),
            input: r#"{"stack": "Shop"}"#.into(),
            output: None,
            error: Some("Any".into()),
            cause: Some(cause.into()),
            started_at: 1,
        };
        Ended::from_finished(&end, "ebb")
    }

    #[test]
    fn the_result_of_a_newer_app_keeps_its_name_exit_code_and_message() {
        let newer = ended("FAILED", r#"{"result": "Novel", "exitCode": 2, "message": "why", "left": 7}"#);
        assert_eq!((newer.result().as_str(), newer.exit_code()), ("Novel", 2));
        assert_eq!(newer.read::<RunOutput>().message, "why");
    }

    #[test]
    fn a_plan_that_cannot_be_read_is_no_success() {
        let plan = |json: Value| Ended::new(json, "e").into_plan::<RunOutput>().map(|plan| plan.exit_code()).ok();
        assert_eq!(plan(json!({"result": "DryRun", "exitCode": 0, "plan": {"resources": 1}, "novel": 7})), Some(0));
        assert_eq!(plan(json!({"result": "Novel", "exitCode": 2, "left": 7})), Some(2));
        assert_eq!(plan(json!({"result": "DryRun", "exitCode": 0, "plan": {"guarded": 1}})), None);
        assert_eq!(plan(json!({"result": "Novel", "exitCode": 0})), None);
    }

    #[test]
    fn an_execution_without_an_output_is_no_success() {
        let stopped = ended("ABORTED", "by hand");
        assert_eq!((stopped.result().as_str(), stopped.exit_code()), ("Interrupted", 130));
        for (status, cause) in [("FAILED", "States.Runtime"), ("FAILED", "[]"), ("TIMED_OUT", "")] {
            assert_ne!(ended(status, cause).exit_code(), 0, "{status} {cause}");
        }
    }
}
