//! The error of a failed function or execution, as Step Functions reports it. Ebb shows the Cause only if Ebb's own code wrote
//! it: any other Cause can contain the input.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::text;

/// The error that Ebb's state machines raise for an answer that they do not know. They write its Cause themselves.
const NOT_UNDERSTOOD: &str = "NotUnderstood";

/// The error of every nested execution that fails. Its own error is in the Cause.
const NESTED_FAILED: &str = "States.TaskFailed";

/// The error output of a `Catch` in a state machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "PascalCase")]
pub struct Crash {
    /// The error's name: ours, Lambda's (`Sandbox.Timedout`, `Lambda.Unknown`) or Step Functions' (`States.Timeout`).
    pub error: String,
    /// Its Cause. For a failed function it is the JSON text `{"errorType", "errorMessage"}`.
    #[serde(default)]
    pub cause: Option<String>,
}

impl Crash {
    /// Returns the error's name, display-safe and cut to 64 bytes. For a nested execution, it is the name of the error inside.
    pub fn name(&self) -> String {
        self.nested_crash().map_or_else(|| text::cut(&text::ascii(&self.error), 64), |nested| nested.name())
    }

    /// Returns the function's message, display-safe and cut to 300 bytes, or `None` if the Cause has none that Ebb may show.
    pub fn message(&self) -> Option<String> {
        if let Some(nested) = self.nested_crash() {
            return nested.message();
        }
        let cause = self.cause.as_deref()?;
        let message = match serde_json::from_str::<Value>(cause) {
            Ok(cause) => text::display(cause["errorMessage"].as_str()?),
            Err(_) if self.error == NOT_UNDERSTOOD => text::display(cause),
            Err(_) => return None,
        };
        Some(text::shorten(&message, 300)).filter(|message| !message.is_empty())
    }

    /// The crash inside a nested execution, such as a segment. The Cause describes that execution, with `Error` and `Cause`.
    fn nested_crash(&self) -> Option<Crash> {
        if self.error != NESTED_FAILED {
            return None;
        }
        let description = self.cause.as_deref()?;
        serde_json::from_str::<Crash>(description).ok().filter(|nested| !nested.error.is_empty())
    }
}

impl fmt::Display for Crash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name())?;
        self.message().map_or(Ok(()), |message| write!(f, ": {message}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(error: &str, cause: Option<&str>) -> String {
        Crash { error: error.into(), cause: cause.map(str::to_owned) }.to_string()
    }

    #[test]
    fn shows_the_message_of_a_function_but_never_an_input() {
        let message =
            r#"{"errorType": "Sandbox.Timedout", "errorMessage": "RequestId: 7 Error: Task timed out\nafter 80 seconds"}"#;
        assert_eq!(
            shown("Sandbox.Timedout", Some(message)),
            "Sandbox.Timedout: RequestId: 7 Error: Task timed out after 80 seconds"
        );
        assert_eq!(shown("States.Timeout", None), "States.Timeout");
        assert_eq!(shown("States.Timeout", Some("")), "States.Timeout");
        assert_eq!(shown("States.Runtime", Some("no '$.x' in the input '{\"externalId\": \"hunter2\"}'")), "States.Runtime");
        assert_eq!(shown("States.TaskFailed", Some(r#"{"Status": "FAILED", "Input": "hunter2"}"#)), "States.TaskFailed");
        assert_eq!(shown("NotUnderstood", Some("deploy one version")), "NotUnderstood: deploy one version");
    }

    #[test]
    fn a_crash_in_a_nested_execution_has_its_own_name() {
        let failed = |error: &str, cause: Option<&str>| {
            let description = serde_json::json!({"Status": "FAILED", "Input": "hunter2", "Error": error, "Cause": cause});
            shown("States.TaskFailed", Some(&description.to_string()))
        };
        assert_eq!(failed("Sandbox.Timedout", Some(r#"{"errorMessage": "Task timed out"}"#)), "Sandbox.Timedout: Task timed out");
        assert_eq!(failed("States.Timeout", None), "States.Timeout");
        assert_eq!(failed("States.Runtime", Some("no '$.x' in the input 'hunter2'")), "States.Runtime");
    }
}
