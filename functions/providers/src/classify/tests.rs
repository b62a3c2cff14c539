//! The rules for all services: codes before status, status before message, and misleading messages.

use std::time::Duration;

use ebb_catalog::Type;
use ebb_model::ErrorKind;

use super::{FAULTS, PASSING_TEXTS, THROTTLES, classify};
use crate::call::CallError;

fn error(code: &str, message: &str, status: u16) -> CallError {
    CallError { status: Some(status), ..CallError::inside(code, message) }
}

fn general(code: &str, message: &str, status: u16) -> ErrorKind {
    classify(&error(code, message, status), &Type::new("")).kind
}

const THROTTLED: ErrorKind = ErrorKind::Retry { after: Duration::from_secs(4), give_up: None };

fn passes(after: u64, give_up: u64) -> ErrorKind {
    ErrorKind::Retry { after: Duration::from_secs(after), give_up: Some(Duration::from_secs(give_up)) }
}

#[test]
fn a_rate_limit_is_recognized_by_code_or_status() {
    assert_eq!(THROTTLES.len(), 14);
    for code in THROTTLES {
        assert_eq!(general(code, "", 400), THROTTLED, "{code}");
    }
    for status in [429, 503] {
        assert_eq!(general("Odd", "", status), THROTTLED, "{status}");
    }
    assert_eq!(general("LimitExceeded", "Cannot exceed quota", 409), ErrorKind::Fatal, "IAM's quota is no rate limit");
}

/// The message of a 500 is often empty, so the status comes first.
#[test]
fn a_server_fault_is_retried() {
    for status in [500, 502, 504] {
        let after = Duration::from_secs(3);
        assert_eq!(general("Odd", "", status), ErrorKind::Retry { after, give_up: None }, "{status}");
    }
    for code in FAULTS {
        assert!(matches!(general(code, "", 400), ErrorKind::Retry { give_up: None, .. }), "{code}");
    }
    assert_eq!(general("NotImplemented", "", 501), ErrorKind::Fatal);
    let no_answer = CallError { status: None, ..CallError::inside("", "connection reset") };
    assert!(matches!(classify(&no_answer, &Type::new("")).kind, ErrorKind::Retry { give_up: None, .. }));
}

/// Messages as the services write them, with the wait and the time limit.
#[test]
fn messages_of_passing_errors_are_retried() {
    let texts = [
        ("The function is currently in the following state: Pending", 2, 120),
        ("The vpc 'vpc-1' has dependencies and cannot be deleted.", 5, 600),
        ("The gateway can't be deleted since it has members", 5, 300),
        ("DependencyViolation: subnet-1", 5, 600),
        ("Network vpc-1 has some mapped public address(es). Please unmap", 10, 600),
        ("resource sg-1 has a dependent object", 5, 1800),
        ("Schema is currently being altered", 2, 120),
        ("A conflicting conditional operation is currently in progress", 5, 120),
        ("There is a concurrent update operation on it", 1, 60),
        ("Cannot delete the event source mapping because it is in use.", 5, 120),
        ("Rate exceeded", 2, 300),
        ("Too Many Requests", 2, 300),
        ("The zone is marked disabled for mutation", 15, 600),
        ("There is an operation running on the Cluster. Please try again", 15, 1200),
        ("Unable to complete operation due to concurrent modification. Please try again later.", 2, 120),
        ("Cluster cannot be deleted, it still contains DB instances in non-deleting state.", 15, 1800),
        ("The namespace has associated services", 10, 330),
        ("Lambda was unable to delete it because it is a replicated function", 1800, 43_200),
        ("It is used by a composite alarm", 3, 120),
        ("The instance is already being deleted", 10, 3600),
    ];
    assert_eq!(PASSING_TEXTS.len(), texts.len());
    for (message, after, give_up) in texts {
        assert_eq!(general("ValidationError", message, 400), passes(after, give_up), "{message}");
        assert_eq!(general("ValidationError", &message.to_uppercase(), 400), passes(after, give_up), "{message}");
    }
    assert_eq!(general("DependencyViolation", "", 400), passes(5, 600), "as a code too");
}

/// These messages belong to creates. For a delete, "does not exist" is no reason to wait, and a denial is a denial.
#[test]
fn messages_of_creates_are_final_for_a_delete() {
    for message in [
        "The table does not exist",
        "The secret is scheduled for deletion",
        "Could not deliver test message",
        "The role cannot be assumed",
        "Firehose is unable to assume role",
        "is not authorized to perform: sqs:DeleteQueue",
        "Invalid principal in policy",
        "The user with name x cannot be found",
        "KMS key is invalid for CreateGrant",
        "You must wait 60 seconds after deleting a queue",
        "cannot delete table while indexes are being created",
    ] {
        assert_eq!(general("ValidationException", message, 400), ErrorKind::Fatal, "{message}");
    }
}

#[test]
fn a_denial_is_final_even_if_it_says_not_found() {
    for code in ["AccessDenied", "AccessDeniedException", "UnauthorizedOperation", "AuthorizationError", "NotAuthorizedException"]
    {
        assert_eq!(general(code, "Role not found: does not exist", 403), ErrorKind::Denied, "{code}");
    }
}

#[test]
fn a_protection_is_recognized_under_any_code() {
    for (code, message) in [
        ("OperationNotPermitted", "no"),
        ("OperationNotPermittedException", "no"),
        ("ValidationError", "Cannot delete while deletion protection is enabled"),
        ("InvalidParameterException", "LogGroup has delete protection enabled."),
        ("GeneralServiceException", "prevent-table-deletion is on"),
        ("ValidationError", "The instance may not be terminated"),
        ("ValidationError", "Modify its 'disableApiTermination' attribute"),
    ] {
        assert_eq!(general(code, message, 400), ErrorKind::Protected, "{code} {message}");
    }
}

#[test]
fn errors_that_need_a_person_are_final() {
    for code in [
        "OptInRequired",
        "ServiceQuotaExceededException",
        "SnapshotQuotaExceeded",
        "UnsupportedActionException",
        "TypeNotFoundException",
        "UnmodifiableEntity",
    ] {
        assert_eq!(general(code, "Rate exceeded", 429), ErrorKind::Fatal, "{code}");
    }
    for code in ["ValidationException", "InvalidParameterValue", "InvalidInputException", "MalformedInput", "BucketNotEmpty"] {
        assert_eq!(general(code, "no", 400), ErrorKind::Fatal, "{code}");
    }
}

/// Such a message may be about a role, a table or a parent.
#[test]
fn a_not_found_message_alone_does_not_mean_deleted() {
    for message in ["does not exist", "not found", "NoSuchEntity", "NotFoundException", "InvalidNetworkInterfaceID.NotFound"] {
        for code in ["", "ValidationError", "InvalidParameterException", "ClientException"] {
            assert_ne!(general(code, message, 400), ErrorKind::AlreadyGone, "{code} {message}");
        }
    }
}

/// A resource may have the name `PageNotFound` or `MyDependencyViolationSub`.
#[test]
fn a_chosen_name_does_not_change_the_classification() {
    for name in ["HandleNotFoundException", "MyDependencyViolationSub", "my-DependencyViolation", "NoSuchEntity-queue"] {
        let message = format!("Invalid name {name}");
        assert_eq!(general("ValidationException", &message, 400), ErrorKind::Fatal, "{name}");
    }
}

/// Expired credentials say nothing about the resource. They are renewed within two minutes or not at all.
#[test]
fn expired_credentials_are_retried() {
    for code in ["ExpiredToken", "ExpiredTokenException", "InvalidClientTokenId", "UnrecognizedClientException", "RequestExpired"]
    {
        assert_eq!(general(code, "not found", 403), passes(10, 120), "{code}");
    }
}

/// First "already gone", then "protected", "final" and "retry". The rules for all services come last.
#[test]
fn a_types_own_rules_come_first() {
    let known = Type::new("")
        .gone(&["A~gone"])
        .retry(&[("A", 7, 70), ("ThrottlingException", 2, 60)])
        .fatal(&["A~never", "Throttling"])
        .protected(&["A~protected"]);
    for (code, message, kind) in [
        ("A", "gone, protected, never", ErrorKind::AlreadyGone),
        ("A", "protected, never", ErrorKind::Protected),
        ("A", "never", ErrorKind::Fatal),
        ("A", "busy", passes(7, 70)),
        ("ThrottlingException", "", passes(2, 60)),
        ("Throttling", "", ErrorKind::Fatal),
    ] {
        assert_eq!(classify(&error(code, message, 400), &known).kind, kind, "{code} {message}");
    }
    let other = CallError { is_about_another_resource: true, ..error("A", "gone", 400) };
    assert_eq!(classify(&other, &known).kind, passes(7, 70), "not found, but another resource");
}

/// Errors that look as if the resource did not exist, by type.
#[test]
fn misleading_errors_do_not_mean_deleted() {
    for (resource_type, code, message) in [
        ("AWS::Route53::RecordSet", "InvalidChangeBatch", "the values provided do not match the current values"),
        ("AWS::ECS::Service", "ClientException", "rate limit"),
        ("AWS::ECS::Service", "InvalidParameterException", "bad"),
        ("AWS::ECS::Service", "ServiceNotActiveException", "Service was not ACTIVE"),
        ("AWS::Cognito::UserPool", "InvalidParameterException", "bad"),
        ("AWS::AutoScaling::AutoScalingGroup", "ValidationError", "bad"),
        ("AWS::EC2::EIP", "InvalidParameterValue", "bad"),
        ("AWS::EC2::EIP", "AuthFailure", "in use"),
        ("AWS::SNS::TopicPolicy", "InvalidParameter", "empty policy"),
        ("AWS::S3::Bucket", "PermanentRedirect", "elsewhere"),
        ("AWS::S3::Bucket", "AuthorizationHeaderMalformed", "the region is wrong"),
        ("AWS::S3::Bucket", "AccessDenied", "no"),
        ("AWS::Lambda::Function", "AccessDeniedException", "not found"),
    ] {
        let kind = classify(&error(code, message, 400), ebb_catalog::find(resource_type)).kind;
        assert_ne!(kind, ErrorKind::AlreadyGone, "{resource_type} {code}");
    }
}

/// The codes are those of botocore's models.
#[test]
fn in_every_type_a_missing_other_resource_means_that_ebb_asks_again() {
    let codes = ["ExecutionDoesNotExist", "InvalidSecurityGroupRuleId.NotFound", "NoSuchVersion", "ResourceNotFoundException"];
    for (known, code) in ebb_catalog::all().flat_map(|known| codes.map(|code| (known, code))) {
        let kind = classify(&CallError::inside(code, "no").about_another_resource(), known).kind;
        assert!(matches!(kind, ErrorKind::Retry { give_up: Some(_), .. }), "{} {code}: {kind:?}", known.name);
    }
}
