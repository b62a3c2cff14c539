//! The IAM actions that Ebb's roles have only with the parameter `ExtendedRights`: those that govern an account, and wide ones
//! that only rare types need.

use crate::rights::handler_actions;
use crate::{Method, find};

/// Services that govern or audit an account or an organization. Their actions that only read are not extended.
const GOVERNING: &[&str] = &[
    "access-analyzer",
    "account",
    "auditmanager",
    "cloudtrail",
    "config",
    "controltower",
    "detective",
    "fms",
    "guardduty",
    "identitystore",
    "inspector2",
    "macie2",
    "organizations",
    "securityhub",
    "securitylake",
    "sso",
];
const READING: &[&str] = &["batchget", "describe", "get", "list"];

const WIDE: &[&str] = &[
    // Hooks and stack sets govern accounts.
    "cloudformation:DeactivateType",
    "cloudformation:DeleteStackInstances",
    "cloudformation:DeleteStackSet",
    "cloudformation:EnableOrganizationsAccess",
    "cloudformation:SetTypeConfiguration",
    "cloudformation:StopStackSetOperation",
    // These let other roles act: a stack's service role, a function's role, an automation's role.
    "cloudformation:RollbackStack",
    "cloudformation:UpdateStack",
    "cloudformation:UpdateStackSet",
    "lambda:UpdateFunctionConfiguration",
    "ssm:StartAssociationsOnce",
    "ssm:StartAutomationExecution",
    // These grant rights, or read and write data.
    "lambda:PutResourcePolicy",
    "s3:GetObject",
    "s3:GetObjectVersion",
    "s3:PutBucketPolicy",
    "s3:PutObject",
    "ssm:GetParameter",
];

pub fn is_extended(action: &str) -> bool {
    let action = action.to_lowercase();
    let governs =
        |(service, name): (&str, &str)| GOVERNING.contains(&service) && !READING.iter().any(|verb| name.starts_with(verb));
    action.split_once(':').is_some_and(governs) || WIDE.iter().any(|wide| wide.eq_ignore_ascii_case(&action))
}

/// An extended action that the delete of a type needs, if there is one. A native delete needs none, although AWS lists
/// `s3:GetObject` for its own delete of an HTTP API.
pub fn needed_by(name: &str) -> Option<&'static str> {
    handler_actions(name).filter(|_| find(name).method == Method::CloudControl)?.into_iter().find(|action| is_extended(action))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rights::policies;

    #[test]
    fn types_that_govern_an_account_and_rare_types_with_wide_rights_need_them() {
        for (name, action) in [
            ("AWS::Organizations::Account", "organizations:CloseAccount"),
            ("AWS::CloudTrail::Trail", "cloudtrail:DeleteTrail"),
            ("AWS::ControlTower::EnabledControl", "controltower:DisableControl"),
            ("AWS::SSO::PermissionSet", "sso:DeletePermissionSet"),
            ("AWS::Lambda::ResourcePolicy", "lambda:PutResourcePolicy"),
            ("AWS::Cognito::LogDeliveryConfiguration", "s3:PutBucketPolicy"),
        ] {
            assert_eq!(needed_by(name), Some(action), "{name}");
        }
    }

    #[test]
    fn ordinary_types_need_none() {
        for name in [
            "AWS::ApiGatewayV2::Api",
            "AWS::Cognito::UserPoolClient",
            "AWS::Cognito::UserPoolDomain",
            "AWS::EKS::Cluster",
            "AWS::Lambda::EventSourceMapping",
            "AWS::Lambda::Function",
            "AWS::Pipes::Pipe",
            "AWS::S3::BucketPolicy",
            "AWS::WAFv2::WebACL",
            "Acme::Web::Site",
        ] {
            assert_eq!(needed_by(name), None, "{name}");
        }
    }

    /// No type is refused for an action of the worker, so each of its deletes has to work without the action.
    #[test]
    fn the_worker_loses_only_the_right_to_take_a_function_out_of_its_vpc() {
        let lost: Vec<&str> = policies().worker.into_iter().flatten().filter(|action| is_extended(action)).collect();
        assert_eq!(lost, ["lambda:UpdateFunctionConfiguration"]);
    }
}
