//! The IAM actions that Ebb's roles have only with the parameter `ExtendedRights`: those that govern an account, and wide ones
//! that only rare types need.

use crate::rights::handler_actions;
use crate::{Method, find};

/// Services that govern or audit an account or an organization. Their actions that only read are not extended.
const GOVERNING: &[&str] = &[
    "access-analyzer",
    "account",
    "assurance",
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
    // It ends the subscription of the whole account, with all users and dashboards.
    "quicksight:DeleteAccountSubscription",
    // It lifts the scoring standard of a whole organization.
    "resiliencehub:PutScoringConfiguration",
    // These let other roles act: a stack's service role, a function's role, an automation's role.
    "cloudformation:RollbackStack",
    "cloudformation:UpdateStack",
    "cloudformation:UpdateStackSet",
    "lambda:UpdateFunctionConfiguration",
    "ssm:StartAssociationsOnce",
    "ssm:StartAutomationExecution",
    // These grant rights, or read and write data.
    "lakeformation:PutDataLakeSettings",
    "lambda:PutResourcePolicy",
    "s3:GetObject",
    "s3:GetObjectVersion",
    "s3:PutBucketPolicy",
    "s3:PutObject",
    "ssm:GetParameter",
];

/// Types whose resources always have a part in a governing service: their schemas require an instance of Identity Center, an
/// identity in it, a connector of Config, or the definitions of stack sets.
const OF_ANOTHER_SERVICE: &[&str] = &[
    "AWS::AccountAccess::Application",
    "AWS::Deadline::Monitor",
    "AWS::EMR::StudioSessionMapping",
    "AWS::Glue::IdentityCenterConfiguration",
    "AWS::MPA::IdentitySource",
    "AWS::Redshift::QEV2IdcApplication",
    "AWS::Redshift::RedshiftIdcApplication",
    "AWS::SSM::CloudConnector",
    "AWS::SSMQuickSetup::ConfigurationManager",
    "AWS::Transfer::WebApp",
];

/// Says whether a role has this IAM action only with `ExtendedRights`: it changes something in a governing service, or is in
/// `WIDE`.
pub fn is_extended(action: &str) -> bool {
    let action = action.to_lowercase();
    let governs =
        |(service, name): (&str, &str)| GOVERNING.contains(&service) && !READING.iter().any(|verb| name.starts_with(verb));
    action.split_once(':').is_some_and(governs) || WIDE.iter().any(|wide| wide.eq_ignore_ascii_case(&action))
}

/// An extended action without which no resource of the type can be deleted, if there is one. A native delete needs none.
///
/// AWS lists every action that a handler may call. Those of other services are for optional features, such as the source maps of a
/// RUM monitor or a login through Identity Center. If a delete needs one after all, its denial says so.
pub fn needed_by(name: &str) -> Option<&'static str> {
    if find(name).method != Method::CloudControl {
        return None;
    }
    let actions = handler_actions(name)?;
    let (service, kind) = name.strip_prefix("AWS::")?.split_once("::")?;
    let own =
        |action: &'static str| action.split_once(':').filter(|(prefix, _)| plain(prefix) == plain(service)).map(|(_, call)| call);
    let has_plain_delete = actions
        .iter()
        .any(|&action| !is_extended(action) && own(action).is_some_and(|call| call.strip_prefix("Delete") == Some(kind)));
    let is_needed = |action: &'static str| OF_ANOTHER_SERVICE.contains(&name) || own(action).is_some() && !has_plain_delete;
    actions.iter().copied().find(|&action| is_extended(action) && is_needed(action))
}

/// The name of a service as both IAM and CloudFormation have it: `inspector2` is `InspectorV2`.
fn plain(service: &str) -> String {
    service.to_lowercase().replace('-', "").trim_end_matches("v2").trim_end_matches('2').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rights::policies;

    #[test]
    fn types_that_govern_an_account_need_them() {
        for (name, action) in [
            ("AWS::Organizations::Account", "organizations:CloseAccount"),
            ("AWS::CloudTrail::Trail", "cloudtrail:DeleteTrail"),
            ("AWS::ControlTower::EnabledControl", "controltower:DisableControl"),
            ("AWS::SSO::PermissionSet", "sso:DeletePermissionSet"),
            ("AWS::AccessAnalyzer::Analyzer", "access-analyzer:DeleteAnalyzer"),
            ("AWS::InspectorV2::Filter", "inspector2:DeleteFilter"),
            ("AWS::CloudFormation::TypeActivation", "cloudformation:DeactivateType"),
            ("AWS::Assurance::Environment", "assurance:DeleteEnvironment"),
            ("AWS::LakeFormation::DataLakeSettings", "lakeformation:PutDataLakeSettings"),
            ("AWS::QuickSight::Account", "quicksight:DeleteAccountSubscription"),
            ("AWS::Deadline::Monitor", "sso:DeleteApplication"),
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

    /// AWS lists an extended action for each of them, but only a feature that they may have needs it.
    #[test]
    fn an_action_for_an_optional_feature_refuses_nothing() {
        for name in [
            "AWS::Cognito::LogDeliveryConfiguration",
            "AWS::ECR::RegistryScanningConfiguration",
            "AWS::EMRServerless::Application",
            "AWS::ElasticBeanstalk::ConfigurationTemplate",
            "AWS::GlobalAccelerator::Accelerator",
            "AWS::Grafana::Workspace",
            "AWS::Lambda::ResourcePolicy",
            "AWS::OpenSearchServerless::SecurityConfig",
            "AWS::RUM::AppMonitor",
            "AWS::ServiceCatalog::CloudFormationProduct",
        ] {
            assert!(handler_actions(name).unwrap().into_iter().any(is_extended), "{name}");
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
