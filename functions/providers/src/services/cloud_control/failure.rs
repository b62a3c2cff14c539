//! What a failed request means: first by its error code, then by its message. Ebb retries a passing failure with a new client
//! token, up to the limit of the type's own rule or of the code.

use ebb_catalog::{Guard, MINUTE, Match, Type};
use ebb_model::Remedy;

use super::identifier::Identifier;
use super::request_state::{Failing, RequestState};
use crate::classify::{matches, remedy};
use crate::prelude::*;

#[derive(Clone, Copy)]
enum Until {
    /// After this number of failed requests.
    Times(u32),
    /// This number of seconds after the first failure.
    Seconds(u64),
    Deadline,
}

impl Until {
    /// Returns the time limit, or `None` if the retries end after a number of tries or at the deadline.
    fn time(self) -> Option<Duration> {
        if let Until::Seconds(seconds) = self { Some(Duration::from_secs(seconds)) } else { None }
    }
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
    ("ServiceInternalError", 5, 5, Until::Times(5)),
    ("ServiceTimeout", 10, 10, Until::Times(3)),
    ("Throttling", 4, 16, Until::Deadline),
];

/// How long Ebb retries a resource that is in use, unless its type has a longer limit.
const IN_USE: u32 = 10 * MINUTE;

/// Codes under which a handler passes on the error of its service.
const OF_THE_SERVICE: &[&str] = &["GeneralServiceException", "InvalidRequest", "InvalidRequestException", "ResourceConflict"];

/// The messages of general failures: the codes `InvalidRequest` and `GeneralServiceException` alone say nothing.
const TEXTS: Type = Type::new("")
    .in_use(&[
        ("~dependencyviolation", 10, IN_USE),
        ("~has dependencies", 10, IN_USE),
        ("~has a dependent object", 10, IN_USE),
        ("~cannot be deleted while", 10, IN_USE),
        ("~in use", 10, IN_USE),
    ])
    .protected(&["~deletion protection", "~deletionprotection", "~termination protection", "~may not be terminated"]);

/// The messages of a container that AWS does not delete with its contents.
const NOT_EMPTY: &[Match] = &["~is not empty", "~still contains images"];

/// Decides by its code and message what a failed request means: Ebb changes a property or sends a new request later, or the
/// delete fails. `not_found.rs` decides about the code `NotFound`.
pub(super) fn decide(code: &str, message: &str, r: &Resource, id: &Identifier, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    if let Some(answer) = super::change::after_failure(code, message, &state, cx) {
        return answer;
    }
    let call = CallError::inside(code, id.without_names(message));
    let denied_by = refused_by(message);
    let is_of_type = |rule: Match| denied_by.is_none() && is_passed_on(&call, rule);
    let retry = |(name, first, most, until): Passing, is_in_use: bool| {
        let (after, give_up) = (Duration::ZERO, until.time());
        let kind =
            if is_in_use { ErrorKind::InUse { after, give_up, by: Vec::new() } } else { ErrorKind::Retry { after, give_up } };
        let wait = |own| cx.run.options.resource_timeout.wait(&r.resource_type, own).as_secs();
        let until = give_up.map_or(until, |own| Until::Seconds(wait(own)));
        let failure =
            DeleteError { remedy: remedy(&call, &kind, cx.known, is_of_type), ..DeleteError::fatal(Reason::aws(code), message) };
        retry_or_fail(code, failure, &(name, first, most, until), state.clone(), cx)
    };
    if let Some(((_, wait, budget), is_in_use)) = cx.known.retries().find(|((rule, ..), _)| is_of_type(rule)) {
        return retry(for_seconds(wait.into(), budget.into()), is_in_use);
    }
    // A message without the service's code does not tell which of the type's rules it is.
    let in_use = cx.known.in_use.iter().filter(|(rule, ..)| !rule.contains('~')).map(|&(.., budget)| budget);
    let in_use = u64::from(in_use.fold(IN_USE, u32::max));
    let mut error = DeleteError { message: message.to_owned(), ..classify(&call, &TEXTS) };
    if code == "ResourceConflict" {
        return retry(("", 5, 10, Until::Seconds(in_use)), true);
    }
    if let Some(passing) = PASSING.iter().find(|(name, ..)| *name == code) {
        return retry(*passing, false);
    }
    if let Some(service) = denied_by {
        error.kind = ErrorKind::Denied;
        error.message =
            format!("{service} refused the call of Cloud Control's handler: the delete role lacks this permission ({message})");
    } else if cx.known.protected.iter().copied().any(is_of_type) {
        error.kind = ErrorKind::Protected;
    } else if cx.known.guard == Some(Guard::Data) && NOT_EMPTY.iter().copied().any(is_of_type) {
        error = DeleteError::fatal(Code::DataGuard, message);
    }
    match error.kind {
        ErrorKind::InUse { .. } => retry(for_seconds(10, in_use), true),
        ErrorKind::Retry { after, give_up } => {
            let budget = give_up.unwrap_or_default().as_secs().max(IN_USE.into());
            retry(for_seconds(after.as_secs().max(10), budget), false)
        }
        _ => Err(DeleteError { remedy: remedy(&call, &error.kind, cx.known, is_of_type), ..error }.into()),
    }
}

/// Sends a new request for three minutes, and then fails, after a "not found" for a resource that exists.
pub(super) fn after_false_not_found(state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    let message = "Cloud Control's delete has not found the resource, but its read has. Something may still use it";
    retry_or_fail("NotFound", DeleteError::fatal(Reason::aws("NotFound"), message), &for_seconds(10, 180), state, cx)
}

/// Whether a failure is the error that a type's rule names. The handler replaces the service's code by one of its own, so the
/// rule's text decides. A rule without a text needs its code in the message.
fn is_passed_on(call: &CallError, rule: Match) -> bool {
    let in_message = || match rule.split_once('~') {
        Some((_, text)) => call.message.to_lowercase().contains(&text.to_lowercase()),
        None => call.message.split(|c: char| !c.is_alphanumeric() && c != '.').any(|word| word.trim_end_matches('.') == rule),
    };
    matches(call, rule) || call.is(OF_THE_SERVICE) && in_message()
}

/// Returns a rule that retries every `wait` seconds, for `budget` seconds.
fn for_seconds(wait: u64, budget: u64) -> Passing {
    ("", wait, wait, Until::Seconds(budget))
}

/// Counts a failure and asks for a new request after a growing wait, or fails if `passing` allows no further try.
/// A failure with another code starts the count again.
fn retry_or_fail(code: &str, failure: DeleteError, passing: &Passing, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    let &(_, first, most, until) = passing;
    let message = &failure.message;
    let now = cx.clock.now();
    let failing = state.failing.clone().filter(|f| f.code == code);
    let failing = failing.unwrap_or(Failing { code: code.to_owned(), since: now, times: 0 });
    let failing = Failing { times: failing.times + 1, ..failing };
    let waited = (now - failing.since).as_secs();
    let ended = match until {
        Until::Times(times) => failing.times >= times,
        Until::Seconds(seconds) => waited >= seconds,
        Until::Deadline => false,
    };
    if ended {
        return Err(DeleteError { message: format!("{message} ({} times in {waited} s)", failing.times), ..failure }.into());
    }
    let wait = first.saturating_mul(u64::from(failing.times)).clamp(first, most);
    let ends_at = until.time().map(|time| failing.since + time);
    let state = RequestState { failing: Some(failing), ..state }.without_request();
    let progress = state.in_progress(Duration::from_secs(wait), format!("{message}: Ebb tries again"));
    Ok(progress.after_error(Reason::aws(code), now).at_most_until(ends_at).in_use(failure.remedy == Some(Remedy::EndUse)))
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
