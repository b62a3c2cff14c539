//! What a failed request means: first by its error code, then by its message. Ebb retries a passing failure with a new client
//! token, up to the limit of its code.

use ebb_types::{MINUTE, Type};

use super::identifier::Identifier;
use super::request_state::{Failing, RequestState};
use crate::classify::matches;
use crate::prelude::*;

#[derive(Clone, Copy)]
enum Until {
    /// After this number of failed requests.
    Times(u32),
    /// This number of seconds after the first failure.
    Seconds(u64),
    Deadline,
}

/// A passing failure: its code, the seconds until the first retry, the longest time between two retries, and when it is final.
type Passing = (&'static str, u64, u64, Until);

/// Handler error codes of a progress event, and exceptions that need a new client token.
const PASSING: &[Passing] = &[
    ("ClientTokenConflictException", 1, 1, Until::Times(2)),
    ("InternalFailure", 5, 5, Until::Times(3)),
    ("NetworkFailure", 5, 5, Until::Times(5)),
    ("NotStabilized", 15, 15, Until::Deadline),
    ("NotStabilizedException", 10, 10, Until::Times(3)),
    ("ResourceConflict", 5, 10, Until::Seconds(600)),
    ("ServiceInternalError", 5, 5, Until::Times(5)),
    ("ServiceTimeout", 10, 10, Until::Times(3)),
    ("Throttling", 4, 16, Until::Deadline),
];

/// A general failure whose message says that the resource is in use.
const IN_USE: Passing = ("", 10, 10, Until::Seconds(600));

/// The messages of general failures: the codes `InvalidRequest` and `GeneralServiceException` alone say nothing.
const TEXTS: Type = Type::new("")
    .retry(&[
        ("~dependencyviolation", 10, 10 * MINUTE),
        ("~has dependencies", 10, 10 * MINUTE),
        ("~has a dependent object", 10, 10 * MINUTE),
        ("~cannot be deleted while", 10, 10 * MINUTE),
        ("~in use", 10, 10 * MINUTE),
    ])
    .protected(&["~deletion protection", "~deletionprotection", "~termination protection", "~may not be terminated"]);

pub(super) fn decide(code: &str, message: &str, id: &Identifier, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    if code == "NotFound" {
        return Ok(Progress::AlreadyGone);
    }
    if let Some(passing) = PASSING.iter().find(|(name, ..)| *name == code) {
        return retry_or_fail(code, message, passing, state, cx);
    }
    let call = CallError::inside(code, id.without_names(message));
    if let Some(((error, wait, budget), _)) = cx.known.retries().find(|((error, ..), _)| matches(&call, error)) {
        return retry_or_fail(code, message, &(error, wait.into(), wait.into(), Until::Seconds(budget.into())), state, cx);
    }
    let mut error = classify(&call, &TEXTS);
    error.message = message.to_owned();
    if let Some(service) = refused_by(message) {
        error.kind = ErrorKind::Denied;
        error.message =
            format!("{service} refused the call of Cloud Control's handler: the delete role lacks this permission ({message})");
    }
    match error.kind {
        ErrorKind::Retry { .. } | ErrorKind::InUse { .. } => retry_or_fail(code, message, &IN_USE, state, cx),
        _ => Err(error.into()),
    }
}

fn retry_or_fail(code: &str, message: &str, passing: &Passing, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    let &(_, first, most, until) = passing;
    let now = cx.clock.now();
    let failing = state.failing.clone().filter(|f| f.code == code);
    let failing = failing.unwrap_or(Failing { code: code.to_owned(), since: now, times: 0 });
    let failing = Failing { times: failing.times + 1, ..failing };
    let waited = now.saturating_sub(failing.since) / 1000;
    let ended = match until {
        Until::Times(times) => failing.times >= times,
        Until::Seconds(seconds) => waited >= seconds,
        Until::Deadline => false,
    };
    if ended {
        return Err(ProviderError::fatal(code, format!("{message} ({} times in {waited} s)", failing.times)));
    }
    let wait = first.saturating_mul(u64::from(failing.times)).clamp(first, most);
    let state = RequestState { failing: Some(failing), ..state }.without_request();
    Ok(state.in_progress(Duration::from_secs(wait), format!("{message}: Ebb tries again")).after_error(Reason::aws(code), now))
}

/// The service that refused the handler's own call. Such a message ends with `(Service: X, Status Code: 403, …)`. A refusal
/// by Cloud Control itself does not count.
fn refused_by(message: &str) -> Option<&str> {
    let (_, tail) = message.rsplit_once("(Service: ")?;
    let (service, rest) = tail.split_once([',', ';'])?;
    let refused = rest.trim_start().starts_with("Status Code: 403");
    let ours = service.replace(' ', "").eq_ignore_ascii_case("cloudcontrol") || service.eq_ignore_ascii_case("CloudControlApi");
    (refused && !ours).then_some(service)
}

#[cfg(test)]
mod tests {
    use super::refused_by;

    #[test]
    fn the_service_that_refused_the_handler_is_found() {
        let text = |service: &str, status: u16| {
            format!("User: arn:aws:iam::1:role/w is not authorized (Service: {service}, Status Code: {status}, Request ID: r)")
        };
        assert_eq!(refused_by(&text("Athena", 403)), Some("Athena"));
        for not in [text("CloudControl", 403), text("Athena", 400), "not authorized".into(), "(Service: Athena".into()] {
            assert_eq!(refused_by(&not), None, "{not}");
        }
    }
}
