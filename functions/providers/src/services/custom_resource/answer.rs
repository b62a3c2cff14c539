//! Reads a handler's answer from its payload or from its response object.

use crate::prelude::*;

#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Debug))]
pub(super) enum HandlerAnswer {
    Success,
    Failed {
        /// The handler's own text: untrusted.
        reason: String,
        passing: Option<Passing>,
    },
    /// The handler's function ended with an error.
    Incomplete,
}

/// A cause of a failure that passes by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Passing {
    NewPermissions,
    WakingFunction,
}

#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(test, derive(Debug))]
pub(super) enum Payload {
    Answered(HandlerAnswer),
    /// Nothing, `{}`, or a value that is no object: an asynchronous handler writes its answer to the response URL.
    Empty,
    /// An object that is not an answer. If the handler writes to the response URL, it has already done so.
    Other,
}

impl Payload {
    /// Reads what a handler's function has returned.
    /// An object with `PhysicalResourceId` or `Data` and no `Status` counts as success.
    pub(super) fn parse(bytes: &[u8]) -> Self {
        match serde_json::from_slice(bytes) {
            Ok(Value::Object(object)) if !object.is_empty() => match HandlerAnswer::from_object(&object) {
                Some(answer) => Payload::Answered(answer),
                None if object.contains_key("Status") => Payload::Other,
                None if object.contains_key("PhysicalResourceId") || object.contains_key("Data") => {
                    Payload::Answered(HandlerAnswer::Success)
                }
                None => Payload::Other,
            },
            _ => Payload::Empty,
        }
    }
}

impl HandlerAnswer {
    /// The answer in a response object. `None` if it contains no answer yet: it is empty, not JSON, or has no known status.
    pub(super) fn from_response(body: &[u8]) -> Option<Self> {
        HandlerAnswer::from_object(&serde_json::from_slice(body).ok()?)
    }

    /// Returns the answer in a JSON object, or `None` unless its `Status` is `SUCCESS` or `FAILED`.
    fn from_object(object: &Map<String, Value>) -> Option<Self> {
        match object.get("Status")?.as_str()? {
            "SUCCESS" => Some(HandlerAnswer::Success),
            "FAILED" => {
                let reason = object.get("Reason").and_then(Value::as_str).unwrap_or_default();
                Some(HandlerAnswer::Failed { passing: Passing::from_reason(reason), reason: reason.to_owned() })
            }
            _ => None,
        }
    }
}

/// Permissions may not be effective yet.
const DENIED: [&str; 5] = ["accessdenied", "access denied", "not authorized", "cannot assume", "cannot be assumed"];
/// The handler has invoked an idle function, which Lambda has to prepare again. `aws-errors.json` has the sources.
const WAKING: [&str; 2] = ["lambda is initializing your function", "currently in the following state: pending"];

impl Passing {
    /// Returns the passing cause that a handler's reason for a failure names, or `None` if it names none.
    fn from_reason(reason: &str) -> Option<Passing> {
        let reason = reason.to_lowercase();
        if WAKING.iter().any(|words| reason.contains(words)) {
            return Some(Passing::WakingFunction);
        }
        DENIED.iter().any(|words| reason.contains(words)).then_some(Passing::NewPermissions)
    }

    /// How long Ebb waits after so many `failures`. Lambda first creates the resources of an idle function again, such as its interfaces:
    /// <https://docs.aws.amazon.com/lambda/latest/dg/functions-states.html>
    pub(super) fn wait(self, failures: u32) -> Duration {
        match self {
            Passing::NewPermissions => Duration::from_secs(10 * u64::from(failures)),
            Passing::WakingFunction if failures == 1 => Duration::from_secs(30),
            Passing::WakingFunction => Duration::from_secs(240),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAILED: HandlerAnswer = HandlerAnswer::Failed { reason: String::new(), passing: None };

    #[test]
    fn a_payload_is_read_as_in_cdkd() {
        for (payload, read) in [
            ("", Payload::Empty),
            (" \n", Payload::Empty),
            ("null", Payload::Empty),
            (r#"{"Status":"SUCCESS"}"#, Payload::Answered(HandlerAnswer::Success)),
            (r#"{"Status":"FAILED"}"#, Payload::Answered(FAILED)),
            (r#"{"PhysicalResourceId":"x"}"#, Payload::Answered(HandlerAnswer::Success)),
            (r#"{"Data":{}}"#, Payload::Answered(HandlerAnswer::Success)),
            (r#"{"Status":"WAITING","Data":{}}"#, Payload::Other),
            (r#"{"Status":1,"Data":{}}"#, Payload::Other),
            (r#"{"started":true}"#, Payload::Other),
            ("{}", Payload::Empty),
            (r#""SUCCESS""#, Payload::Empty),
            ("not json", Payload::Empty),
        ] {
            assert_eq!(Payload::parse(payload.as_bytes()), read, "{payload}");
        }
    }

    #[test]
    fn only_the_status_of_a_response_object_counts() {
        for (body, read) in [
            ("", None),
            ("  ", None),
            ("not json", None),
            ("[]", None),
            ("{}", None),
            (r#"{"PhysicalResourceId":"x","Data":{}}"#, None),
            (r#"{"Status":"success"}"#, None),
            (r#"{"Status":"SUCCESS","PhysicalResourceId":"another"}"#, Some(HandlerAnswer::Success)),
            (r#"{"Status":"FAILED"}"#, Some(FAILED)),
        ] {
            assert_eq!(HandlerAnswer::from_response(body.as_bytes()), read, "{body}");
        }
    }

    #[test]
    fn only_missing_permissions_and_waking_functions_are_transient() {
        assert_eq!(
            Passing::from_reason("The function is currently in the following state: Pending"),
            Some(Passing::WakingFunction)
        );
        for reason in ["AccessDenied: x", "User is not authorized to perform y", "Access Denied", "The role cannot be assumed"] {
            assert_eq!(Passing::from_reason(reason), Some(Passing::NewPermissions), "{reason}");
        }
        for reason in ["", "bucket not empty", "Timeout", "error initializing the database"] {
            assert_eq!(Passing::from_reason(reason), None, "{reason}");
        }
    }
}
