//! One mail for a whole sweep: its teardowns then send only their events.

use ebb_model::request::input::STARTED_BY;
use ebb_model::{Execution, ExecutionArn, RunResult, run_id};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Finished;

/// The parameter `SweepMails`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SweepMails {
    /// A mail for the sweep, and one for each of its teardowns.
    #[default]
    Each,
    One,
}

impl Finished {
    /// The execution of the app's sweep that the input names as the one that started this teardown.
    pub fn started_by_sweep(&self, app: &str) -> Option<String> {
        let input: Value = serde_json::from_str(&self.input).ok()?;
        let sweep = input[STARTED_BY].as_str()?;
        (ExecutionArn::parse(sweep)?.machine == format!("{app}-sweep")).then(|| sweep.to_owned())
    }

    /// Whether the mail of that sweep has the result of this teardown. A sweep that was stopped or crashed lists no stacks, and
    /// a person who starts a teardown again in the console copies its input, but not its name.
    pub fn is_reported_by(&self, sweep_arn: &str, sweep: &Execution) -> bool {
        let sweep_id = run_id(sweep_arn, sweep.started_at);
        let is_its_own = ExecutionArn::parse(&self.execution).is_some_and(|arn| arn.name.starts_with(&sweep_id));
        let lists_stacks = sweep
            .end
            .as_ref()
            .is_none_or(|end| end.status == "SUCCEEDED" || end.error.as_deref() == Some(RunResult::Partial.name()));
        is_its_own && lists_stacks
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::{End, Instant};
    use serde_json::json;

    use super::*;

    const SWEEP: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:nightly";

    fn teardown(name: &str, input: &Value) -> Finished {
        let execution = format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}");
        let (status, input) = ("SUCCEEDED".to_owned(), input.to_string());
        Finished { execution, status, input, output: None, error: None, cause: None, started_at: Instant::from_millis(9) }
    }

    fn sweep(end: Option<(&str, Option<&str>)>) -> Execution {
        let end =
            end.map(|(status, error)| End { status: status.into(), output: None, error: error.map(Into::into), cause: None });
        Execution { input: String::new(), started_at: Instant::from_millis(7), running: end.is_none(), redriven: false, end }
    }

    #[test]
    fn only_the_apps_own_sweep_counts() {
        let started = teardown("a", &json!({STARTED_BY: SWEEP}));
        assert_eq!((started.started_by_sweep("ebb").as_deref(), started.started_by_sweep("other")), (Some(SWEEP), None));
        assert_eq!(teardown("a", &json!({"request": {STARTED_BY: SWEEP}})).started_by_sweep("ebb"), None);
    }

    #[test]
    fn a_teardown_that_no_sweep_reports_keeps_its_mail() {
        let own = teardown(&format!("{}-0.0-Web", run_id(SWEEP, Instant::from_millis(7))), &json!({}));
        let ends = [None, Some(("SUCCEEDED", None)), Some(("FAILED", Some("Partial")))];
        assert_eq!(ends.map(|end| own.is_reported_by(SWEEP, &sweep(end))), [true; 3]);
        let ends = [("ABORTED", None), ("TIMED_OUT", None), ("FAILED", Some("Error"))];
        assert_eq!(ends.map(|end| own.is_reported_by(SWEEP, &sweep(Some(end)))), [false; 3]);
        assert!(!teardown("by-hand", &json!({})).is_reported_by(SWEEP, &sweep(None)));
    }
}
