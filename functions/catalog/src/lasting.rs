//! The types that outlive the stack that made them: `deleteRetained` never deletes them.

use crate::registry;

/// Settings of an account or a region whose identifier does not show it.
const SETTINGS: &[&str] = &[
    "AWS::APIPortal::DiscoveryConfiguration",
    "AWS::APIPortal::DiscoveryEnablement",
    "AWS::APIPortal::OrganizationDiscoveryConfiguration",
    "AWS::ApiGateway::Account",
    "AWS::Athena::SystemTables",
    "AWS::CloudWatch::DomainForOrganization",
    "AWS::Config::ConfigurationRecorder",
    "AWS::Config::DeliveryChannel",
    "AWS::ControlTower::LandingZone",
    "AWS::Detective::Graph",
    "AWS::Glue::DataCatalogEncryptionSettings",
    "AWS::GuardDuty::Detector",
    "AWS::IAM::ServiceLinkedRole",
    "AWS::LakeFormation::DataLakeSettings",
    "AWS::Logs::AccountPolicy",
    "AWS::Logs::ResourcePolicy",
    "AWS::MGN::ReplicationConfigurationTemplate",
    "AWS::Organizations::Organization",
    "AWS::Organizations::ResourcePolicy",
    "AWS::ResourceExplorer2::DefaultViewAssociation",
    "AWS::ResourceExplorer2::Index",
    "AWS::S3::AccessGrantsInstance",
    "AWS::SES::VdmAttributes",
    "AWS::SSM::DefaultHostManagementConfiguration",
    "AWS::SSM::ServiceSetting",
    "AWS::SecurityHub::AggregatorV2",
    "AWS::SecurityHub::DelegatedAdmin",
    "AWS::SecurityHub::FindingAggregator",
    "AWS::SecurityHub::Hub",
    "AWS::SecurityHub::HubV2",
    "AWS::SecurityHub::OrganizationConfiguration",
    "AWS::SecurityHub::SecurityControl",
    "AWS::SecurityHub::Standard",
    "AWS::SecurityLake::DataLake",
    "AWS::SupportApp::AccountAlias",
    "AWS::XRay::ResourcePolicy",
];

/// Whether a resource without a `DeletionPolicy` has `Retain`, as in CloudFormation. The delete of an account closes it.
pub fn is_retained_by_default(name: &str) -> bool {
    name == "AWS::Organizations::Account"
}

/// Whether a resource of the type is a setting of a whole account or region, on which other stacks can rely without naming it.
pub fn is_account_setting(name: &str) -> bool {
    let names_location = |field: &&str| ["AccountId", "AwsAccountId", "Region", "RegistryId"].contains(field);
    let is_one_of_a_kind = |identifier: Vec<&str>| !identifier.is_empty() && identifier.iter().all(names_location);
    SETTINGS.contains(&name) || registry::find(name).is_some_and(|found| is_one_of_a_kind(found.identifier))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_known_by_its_name_or_by_its_identifier() {
        for name in SETTINGS {
            assert!(registry::find(name).is_some(), "{name} is misspelt");
        }
        for name in ["AWS::ApiGateway::Account", "AWS::ECR::RegistryPolicy", "AWS::EC2::VPCBlockPublicAccessOptions"] {
            assert!(is_account_setting(name), "{name}");
        }
        for name in ["AWS::S3::Bucket", "AWS::QuickSight::Dashboard", "Custom::Seed"] {
            assert!(!is_account_setting(name), "{name}");
        }
    }
}
