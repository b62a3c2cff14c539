//! What helps if a delete fails with an error: the type's own rule says it, or else the kind of the rule that knows the error.

use ebb_catalog::{MINUTE, Match, Type, WayOut};
use ebb_model::{ErrorKind, Remedy};

use super::{FINAL, is_fault, is_throttle, says};
use crate::call::CallError;

/// How long to wait after a throttle or a fault of AWS.
const USUAL_WAIT: u32 = 5 * MINUTE;

/// The way out of these errors is the same for all types.
pub(crate) const OF_ALL_TYPES: &[(&str, WayOut)] = &[
    ("DependencyViolation", WayOut::EndUse),
    ("ManagedRuleException", WayOut::Retain),
    // Cloud Control's handlers give this code to whatever their service refuses for the sake of another resource.
    ("ResourceConflict", WayOut::EndUse),
    ("SnapshotQuotaExceeded", WayOut::SkipFinalSnapshot),
    ("SnapshotQuotaExceededFault", WayOut::SkipFinalSnapshot),
    ("UnmodifiableEntity", WayOut::Retain),
    ("already being deleted", WayOut::Wait(USUAL_WAIT)),
    ("active stages pointing to this deployment", WayOut::EndUse),
    ("because it is in use", WayOut::EndUse),
    ("can't be deleted since it has", WayOut::EndUse),
    ("composite alarm", WayOut::EndUse),
    ("has a dependent object", WayOut::EndUse),
    ("has associated services", WayOut::EndUse),
    ("has dependencies and cannot be deleted", WayOut::EndUse),
    ("rate exceeded", WayOut::Wait(USUAL_WAIT)),
    ("replicated function", WayOut::Wait(60 * MINUTE)),
    ("too many requests", WayOut::Wait(USUAL_WAIT)),
];

/// Cloud Control's codes for a fault of a handler or of its service.
const FAULTS_OF_HANDLERS: &[&str] = &[
    "HandlerInternalFailureException",
    "InternalFailure",
    "NetworkFailure",
    "NetworkFailureException",
    "ServiceInternalError",
    "ServiceInternalErrorException",
    "ServiceTimeout",
];

/// Returns what helps if a delete fails with this error. `is` tells whether the error is that of a rule. Returns `None` for a
/// missing resource, a denial, a protection and a closed fence, and if no rule knows the error: it may pass, so nothing is given
/// up for it.
pub(crate) fn remedy(call: &CallError, kind: &ErrorKind, known: &Type, is: impl Fn(Match) -> bool) -> Option<Remedy> {
    let by_kind = match kind {
        ErrorKind::AlreadyGone | ErrorKind::Denied | ErrorKind::FenceClosed | ErrorKind::Protected => return None,
        ErrorKind::InUse { .. } => Some(Remedy::EndUse),
        ErrorKind::Retry { .. } if is_throttle(call) || is_fault(call) || call.is(FAULTS_OF_HANDLERS) => {
            Some(Remedy::Wait(USUAL_WAIT))
        }
        // That Ebb retries an error does not show that it passes: CloudFront answers in the same way for a stale ETag and for a
        // pricing plan that a person must cancel.
        ErrorKind::Retry { .. } => Some(Remedy::Lasted),
        ErrorKind::Fatal => (call.is(FINAL) || known.fatal.iter().any(|rule| is(rule))).then_some(Remedy::Change),
    };
    let text = call.message.to_lowercase();
    let type_rule = known.ways_out.iter().find(|(rule, _)| is(rule));
    let rule = type_rule.or_else(|| OF_ALL_TYPES.iter().find(|(fragment, _)| says(call, &text, fragment)));
    rule.map(|(_, way_out)| Remedy::from(*way_out)).or(by_kind)
}

#[cfg(test)]
mod tests {
    use super::super::classify;
    use super::*;

    #[test]
    fn an_error_has_the_way_out_of_its_rule() {
        for (resource_type, code, message, expected) in [
            ("AWS::EC2::Subnet", "DependencyViolation", "", Some(Remedy::EndUse)),
            ("AWS::IAM::Role", "DeleteConflict", "", Some(Remedy::EndUse)),
            ("AWS::IAM::Role", "LimitExceeded", "", Some(Remedy::Change)),
            ("AWS::IAM::Role", "UnmodifiableEntity", "", Some(Remedy::Retain)),
            ("AWS::Kinesis::Stream", "Throttling", "", Some(Remedy::Wait(300))),
            ("AWS::KinesisFirehose::DeliveryStream", "ResourceInUseException", "", Some(Remedy::Lasted)),
            ("AWS::CloudFront::Distribution", "PreconditionFailed", "it is subscribed to a pricing plan", Some(Remedy::Lasted)),
            ("AWS::SQS::Queue", "InternalError", "", Some(Remedy::Wait(300))),
            ("AWS::SQS::Queue", "BadRequest", "Rate exceeded", Some(Remedy::Wait(300))),
            ("AWS::SQS::Queue", "ExpiredToken", "", Some(Remedy::Lasted)),
            ("AWS::Lambda::Function", "InvalidParameterValueException", "it is a replicated function", Some(Remedy::Wait(3600))),
            ("AWS::RDS::DBInstance", "SnapshotQuotaExceeded", "", Some(Remedy::SkipFinalSnapshot)),
            ("AWS::Cognito::UserPool", "InvalidParameterException", "It has a domain configured", Some(Remedy::DeleteData)),
            ("AWS::SQS::Queue", "NeverSeen", "of MyDependencyViolationQueue", None),
            ("AWS::SQS::Queue", "AccessDenied", "", None),
        ] {
            let error = classify(&CallError::inside(code, message), ebb_catalog::find(resource_type));
            assert_eq!(error.remedy, expected, "{resource_type} {code}");
        }
    }
}
