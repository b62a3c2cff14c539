//! Connects a function to the Lambda runtime: JSON requests, JSON answers, and errors with stable names that the state machines
//! match on. A function's `main` calls [`serve`].

use ebb_api::protocol;
use ebb_model::{RunError, RunResult, text};
use lambda_runtime::{Diagnostic, LambdaEvent, service_fn};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::telemetry;

/// A function's error. Lambda returns it as `errorType` and `errorMessage`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The stable name: that of a [`RunResult`], or of an error after which the state machine tries again.
    pub name: String,
    /// What happened. Safe to display.
    pub message: String,
}

impl Failure {
    /// A failure. Makes `message` safe to display.
    pub fn new(name: &str, message: &str) -> Self {
        Failure { name: name.to_owned(), message: text::display(message) }
    }

    fn invalid_request(problem: &str) -> Self {
        Failure::new(RunResult::InvalidRequest.name(), &format!("the payload {problem}"))
    }
}

impl<E: Into<RunError>> From<E> for Failure {
    fn from(error: E) -> Self {
        let run_error = error.into();
        Failure::new(run_error.run_result.name(), &run_error.message)
    }
}

impl From<Failure> for Diagnostic {
    fn from(failure: Failure) -> Self {
        Diagnostic { error_type: failure.name, error_message: failure.message }
    }
}

/// Returns the payload without its protocol number, or refuses one of another protocol, before anything is read or changed. An
/// execution keeps the definition with which it began, and that has the number, so this stops one that an update has overtaken.
pub fn verified(mut payload: Value) -> Result<Value, Failure> {
    match protocol::verify(&mut payload) {
        Ok(()) => Ok(payload),
        Err(other) => Err(Failure::new("OtherProtocol", &other.message_about_execution())),
    }
}

/// Parses a payload. The error `InvalidRequest` names the wrong field, but never shows a value.
pub fn read<T: DeserializeOwned>(payload: Value) -> Result<T, Failure> {
    T::deserialize(payload)
        .map_err(|error| Failure::invalid_request(&format!("cannot be read: {}", without_values(&error.to_string()))))
}

/// Converts a function's answer to JSON.
pub fn write(answer: &impl serde::Serialize) -> Result<Value, Failure> {
    serde_json::to_value(answer)
        .map_err(|error| Failure::new(RunResult::Error.name(), &format!("the answer cannot be written: {error}")))
}

/// Starts the log, and passes each invocation of the Lambda function to `handler`.
pub async fn serve(handler: impl AsyncFn(Value) -> Result<Value, Failure>) -> Result<(), lambda_runtime::Error> {
    telemetry::init();
    lambda_runtime::run(service_fn(|event: LambdaEvent<Payload>| respond(&handler, event.payload))).await
}

/// Passes the payload to `handler` if it is JSON. Logs a failure, and converts it for Lambda.
async fn respond(handler: &impl AsyncFn(Value) -> Result<Value, Failure>, payload: Payload) -> Result<Value, Diagnostic> {
    let answer = match payload.0 {
        Ok(payload) => handler(payload).await,
        Err(problem) => Err(Failure::invalid_request(&problem)),
    };
    answer.map_err(|failure| {
        tracing::error!(error = %failure.name, cause = %failure.message, "failed");
        failure.into()
    })
}

/// A payload, or why it is not JSON. Parsing it never fails, because the runtime would name the error after a Rust type.
struct Payload(Result<Value, String>);

impl<'de> Deserialize<'de> for Payload {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Payload(Value::deserialize(deserializer).map_err(|_| "is not JSON".to_owned())))
    }
}

/// Removes the values from an error message of serde, such as `invalid type: string "x", expected u64`.
fn without_values(message: &str) -> String {
    let (found, expected) = message.split_once(", expected ").map_or((message, None), |(found, rest)| (found, Some(rest)));
    let found = if let Some(kind) = found.strip_prefix("invalid type: ").or(found.strip_prefix("invalid value: ")) {
        let kind: Vec<&str> = kind.split(' ').take_while(|word| word.chars().all(char::is_alphabetic)).collect();
        format!("found {}", if kind.is_empty() { "another kind of value".to_owned() } else { kind.join(" ") })
    } else if found.starts_with("unknown variant ") {
        "unknown value".to_owned()
    } else if let Some(name) = found.strip_prefix("unknown field `").and_then(|name| name.strip_suffix('`')) {
        format!("unknown field `{}`", text::escaped(name))
    } else {
        found.to_owned()
    };
    expected.map_or(found.clone(), |expected| format!("{found}, expected {expected}"))
}

#[cfg(test)]
mod tests {
    use ebb_api::payload::PlannerRequest;
    use serde_json::json;

    use super::*;

    fn problem(payload: Value) -> String {
        let failure = read::<PlannerRequest>(payload).unwrap_err();
        assert_eq!(failure.name, "InvalidRequest");
        failure.message
    }

    #[test]
    fn the_error_for_an_invalid_payload_names_the_field_and_shows_no_value() {
        assert_eq!(problem(json!({})), "the payload cannot be read: missing field `action`");
        assert_eq!(problem(json!({"action": "open"})), "the payload cannot be read: missing field `execution`");
        let wrong = problem(json!({"action": "hunter2"}));
        assert!(wrong.contains("unknown value, expected one of `open`, `resume`, ") && !wrong.contains("hunter2"), "{wrong}");
        for payload in [json!({"action": "open", "execution": 4711}), json!("hunter2"), json!([4711])] {
            let message = problem(payload);
            assert!(!message.contains("4711") && !message.contains("hunter2"), "{message}");
            assert!(message.contains("expected"), "{message}");
        }
    }

    #[test]
    fn error_messages_contain_no_values() {
        for (message, shown) in [
            ("invalid type: string \"a, b\", expected u64", "found string, expected u64"),
            ("invalid type: integer `5`, expected a boolean", "found integer, expected a boolean"),
            ("invalid type: floating point `5.5`, expected u32", "found floating point, expected u32"),
            ("invalid type: null, expected struct Run", "found null, expected struct Run"),
            ("invalid value: integer `-5`, expected u64", "found integer, expected u64"),
            ("unknown field `x`, expected `y`", "unknown field `x`, expected `y`"),
            ("unknown field `stack\u{200b}`, expected `y`", "unknown field `stack\\u{200b}`, expected `y`"),
        ] {
            assert_eq!(without_values(message), shown);
        }
    }

    #[tokio::test]
    async fn an_answer_is_passed_on_and_a_failure_keeps_its_name() {
        let echo = |payload: Value| async move { Ok(json!({ "got": payload })) };
        assert_eq!(respond(&echo, Payload(Ok(json!(1)))).await.unwrap(), json!({"got": 1}));

        let refuse = |_| async { Err(RunResult::LockHeld.because("held by\nsomeone").into()) };
        let diagnostic = respond(&refuse, Payload(Ok(Value::Null))).await.unwrap_err();
        assert_eq!((diagnostic.error_type.as_str(), diagnostic.error_message.as_str()), ("LockHeld", "held by someone"));
    }

    #[tokio::test]
    async fn a_payload_that_is_not_json_is_refused_before_the_handler() {
        for text in ["{\"secret\": tru", ""] {
            let payload: Payload = Payload::deserialize(&mut serde_json::Deserializer::from_str(text)).unwrap();
            let never = |_| async { Err(Failure::new("Reached", "the handler was called")) };
            let diagnostic = respond(&never, payload).await.unwrap_err();
            assert_eq!(
                (diagnostic.error_type.as_str(), diagnostic.error_message.as_str()),
                ("InvalidRequest", "the payload is not JSON")
            );
        }
    }
}
