//! What an error of an AWS call means for a delete: the type's own rules come first, then the rules for all services. Text
//! rules only match the service's own message, never a text that Ebb composed around a name.

pub(crate) mod remedy;

use std::time::Duration;

use ebb_catalog::{Match, Retry, THROTTLES, Type};
use ebb_model::{Code, DeleteError, ErrorKind, Reason};
pub(crate) use remedy::remedy;

use crate::call::CallError;

/// Ebb calls again after this time, even if a service asks for a longer wait.
const LONGEST_RETRY_AFTER: Duration = Duration::from_secs(300);

/// The service itself failed, whatever the HTTP status is.
const FAULTS: &[&str] = &[
    "DependencyTimeoutException",
    "InternalError",
    "InternalErrorException",
    "InternalException",
    "InternalFailureException",
    "InternalServerError",
    "InternalServerErrorException",
    "InternalServerException",
    "InternalServiceError",
    "InternalServiceException",
    "KMSInternalException",
    "ServerException",
    "ServiceException",
    "ServiceFailure",
    "ServiceUnavailableException",
    "WAFInternalErrorException",
];

const DENIALS: &[&str] = &[
    "AccessDenied",
    "AccessDeniedException",
    "AuthorizationError",
    "AuthorizationErrorException",
    "NotAuthorizedException",
    "UnauthorizedOperation",
];

/// The error is about Ebb's own credentials or clock, not about the resource.
const CREDENTIALS: &[&str] = &[
    "ExpiredToken",
    "ExpiredTokenException",
    "InvalidClientTokenId",
    "RequestExpired",
    "SignatureDoesNotMatch",
    "UnrecognizedClientException",
];

/// Final, whatever the HTTP status and the message are: a person must change a quota, a region or a route.
const FINAL: &[&str] = &[
    "ManagedRuleException",
    "OptInRequired",
    "ServiceQuotaExceededException",
    "SnapshotQuotaExceeded",
    "SnapshotQuotaExceededFault",
    "TypeNotFoundException",
    "UnmodifiableEntity",
    "UnsupportedActionException",
    "UnsupportedOperation",
];

/// Messages of errors that pass, with the wait and the time limit in seconds. Messages about a role, a principal or a policy
/// that is not visible yet belong to creates: for a delete they are real denials. "Does not exist" is no reason to wait, and
/// does not prove that the resource is deleted.
pub(crate) const PASSING_TEXTS: &[Retry] = &[
    ("currently in the following state: Pending", 2, 120),
    ("has dependencies and cannot be deleted", 5, 600),
    ("can't be deleted since it has", 5, 300),
    ("DependencyViolation", 5, 600),
    ("has some mapped public address", 10, 600),
    ("has a dependent object", 5, 1800),
    ("schema is currently being altered", 2, 120),
    ("conflicting conditional operation", 5, 120),
    ("concurrent update operation", 1, 60),
    ("because it is in use", 5, 120),
    ("rate exceeded", 2, 300),
    ("too many requests", 2, 300),
    ("is marked disabled for mutation", 15, 600),
    ("there is an operation running on the cluster", 15, 1200),
    ("unable to complete operation due to concurrent modification", 2, 120),
    ("still contains DB instances", 15, 1800),
    ("has associated services", 10, 330),
    ("replicated function", 1800, 43_200),
    ("composite alarm", 3, 120),
    ("already being deleted", 10, 3600),
];

/// The words, in lower case, with which services refuse to delete a protected resource.
pub(crate) const PROTECTION_TEXTS: &[&str] =
    &["delete protection", "deletion protection", "disableapitermination", "may not be terminated"];

/// Turns a failed call into the error of a delete, with the kind and the remedy that the rules of `known` and of all services
/// give. A retry waits at least as long as AWS asks, up to five minutes.
pub(crate) fn classify(call: &CallError, known: &Type) -> DeleteError {
    if call.fence_closed {
        return DeleteError::fence_closed(&call.message);
    }
    let reason = if call.code.is_empty() { Code::NoAnswer.into() } else { Reason::aws(&call.code) };
    let mut kind = kind(call, known);
    if let (ErrorKind::Retry { after, .. } | ErrorKind::InUse { after, .. }, Some(asked)) = (&mut kind, call.retry_after) {
        *after = (*after).max(asked.min(LONGEST_RETRY_AFTER));
    }
    let remedy = remedy(call, &kind, known, |rule| matches(call, rule));
    DeleteError { reason, kind, message: call.message.clone(), remedy }
}

/// Decides whether a failed call means gone, protected, in use, denied, passing or final.
/// The type's own rules come first, and an error that no rule knows is final.
fn kind(call: &CallError, known: &Type) -> ErrorKind {
    let is_one_of = |errors: &[Match]| errors.iter().any(|error| matches(call, error));
    let retry = |wait, budget: Option<u32>| ErrorKind::Retry { after: seconds(wait), give_up: budget.map(seconds) };
    let text = call.message.to_lowercase();
    match known.retries().find(|((error, ..), _)| matches(call, error)) {
        _ if !call.is_about_another_resource && is_one_of(known.gone) => ErrorKind::AlreadyGone,
        _ if is_one_of(known.protected) => ErrorKind::Protected,
        _ if is_one_of(known.fatal) => ErrorKind::Fatal,
        Some(((_, wait, budget), true)) => {
            ErrorKind::InUse { after: seconds(wait), give_up: Some(seconds(budget)), by: call.in_use_by.clone() }
        }
        Some(((_, wait, budget), false)) => retry(wait, Some(budget)),
        None if call.is(DENIALS) => ErrorKind::Denied,
        None if call.is(FINAL) => ErrorKind::Fatal,
        // Something that a list has named was deleted before the next call. The next list will not name it.
        None if call.is_about_another_resource && (is_one_of(known.gone) || is_not_found(&call.code)) => retry(1, Some(60)),
        None if is_throttle(call) => retry(4, None),
        None if call.is(CREDENTIALS) => retry(10, Some(120)),
        None if is_fault(call) => retry(3, None),
        None if is_protection(&call.code, &text) => ErrorKind::Protected,
        None => {
            let passing = PASSING_TEXTS.iter().find(|(fragment, ..)| says(call, &text, fragment));
            passing.map_or(ErrorKind::Fatal, |&(_, wait, budget)| retry(wait, Some(budget)))
        }
    }
}

pub(crate) fn is_throttle(call: &CallError) -> bool {
    call.is(THROTTLES) || matches!(call.status, Some(429 | 503))
}

/// Whether the service has failed, or has not answered at all.
fn is_fault(call: &CallError) -> bool {
    call.code.is_empty() && call.status.is_none() || matches!(call.status, Some(500 | 502 | 504)) || call.is(FAULTS)
}

/// Whether the code or the message contains `fragment`. A name that people chose may contain it too
/// (`MyDependencyViolationSub`), so only whole words count.
fn says(call: &CallError, text: &str, fragment: &str) -> bool {
    let fragment = fragment.to_lowercase();
    let stands_alone = |at: usize| {
        let letter = |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() || matches!(c, '-' | '_'));
        let before = text.get(..at).and_then(|before| before.chars().next_back());
        let after = text.get(at + fragment.len()..).and_then(|after| after.chars().next());
        !letter(before) && (fragment.contains(' ') || !letter(after))
    };
    call.code.eq_ignore_ascii_case(&fragment) || text.match_indices(&fragment).any(|(at, _)| stands_alone(at))
}

/// Whether the code says that something does not exist, in any of the ways in which AWS's services spell that.
fn is_not_found(code: &str) -> bool {
    ["DoesNotExist", "NonExistent", "NoSuch", "NotFound"].iter().any(|words| code.contains(words))
}

/// Says whether an error's code or message names a deletion protection. `text` must be in lower case.
fn is_protection(code: &str, text: &str) -> bool {
    let prevents = text.split_once("prevent-").is_some_and(|(_, rest)| rest.contains("deletion"));
    code.starts_with("OperationNotPermitted") || prevents || PROTECTION_TEXTS.iter().any(|t| text.contains(t))
}

/// Says whether the error fits a rule of the form `CODE`, `CODE~words` or `~words`. The message may have the words in any case.
pub(crate) fn matches(call: &CallError, rule: Match) -> bool {
    let Some((code, text)) = rule.split_once('~') else { return call.code == rule };
    (code.is_empty() || call.code == code) && call.message.to_lowercase().contains(&text.to_lowercase())
}

/// Whether the error means that other resources use this one: the provider then finds out which.
pub(crate) fn is_in_use(call: &CallError, known: &Type) -> bool {
    matches!(classify(call, known).kind, ErrorKind::InUse { .. })
}

fn seconds(seconds: u32) -> Duration {
    Duration::from_secs(seconds.into())
}

#[cfg(test)]
mod tests;
