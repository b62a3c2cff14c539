//! Reads what the grants of a key are for. Many services make a grant for each resource that they encrypt, and name the resource
//! in its constraints. Some retire the grant long after the resource's delete, so Ebb asks for that resource where it can.
//!
//! The grant of any other resource retains the key until the service retires it, unless the grant names a resource of the run.
//! Grants for roles and users that name no resource block the delete instead, in `kms.rs`.
//!
//! A *check* below is one of <https://github.com/aws/aws-emulator-evaluation-suite> at 8105249, which is recorded against AWS.

use std::collections::BTreeMap;

use aws_sdk_kms::types::GrantListEntry;
use ebb_model::provider::blockers::Identity;
use ebb_model::provider::encrypted::{Encrypted, Evidence};

use super::claims::Claim;
use super::identity;
use crate::prelude::*;

/// The grantee that KMS shows for some services, as in the examples of
/// <https://docs.aws.amazon.com/healthimaging/latest/devguide/data-encryption.html>
const INTERNAL: &str = "AWS Internal";

/// A kind of resource that Ebb can recognise in a grant, and can ask for.
struct Kind {
    noun: &'static str,
    /// Ebb asks for the resource under the first of these types.
    types: &'static [&'static str],
    place: Place,
}

/// Where a grant names its resource.
enum Place {
    /// This key of the encryption context has the resource's ID or its ARN.
    Context(&'static str),
    /// The grant's name is this text, followed by the ID.
    NameAfter(&'static str),
}

const KINDS: &[Kind] = &[
    // The check `cmk_encrypted_table_holds_a_dynamodb_grant_scoped_to_the_table`.
    Kind {
        noun: "table",
        types: &["AWS::DynamoDB::Table", "AWS::DynamoDB::GlobalTable"],
        place: Place::Context("aws:dynamodb:tableName"),
    },
    // <https://docs.aws.amazon.com/AmazonECR/latest/userguide/logging-using-cloudtrail.html>
    Kind { noun: "ECR repository", types: &["AWS::ECR::Repository"], place: Place::Context("aws:ecr:arn") },
    // <https://docs.aws.amazon.com/efs/latest/ug/logging-using-cloudtrail.html>
    Kind {
        noun: "EFS file system",
        types: &["AWS::EFS::FileSystem"],
        place: Place::Context("aws:elasticfilesystem:filesystem:id"),
    },
    // The check `create_cluster_encryption_config_without_resources_defaults_to_secrets_and_grants_on_the_key`.
    Kind { noun: "EKS cluster", types: &["AWS::EKS::Cluster"], place: Place::NameAfter("eks-grant-") },
    // The check `update_function_configuration_kms_key_arn_applies_a_customer_key_to_an_existing_function`.
    Kind { noun: "function", types: &["AWS::Lambda::Function"], place: Place::Context("aws:lambda:FunctionArn") },
    // The check `xsvc_opensearch_3_cmk_domain_echoes_key_grants_and_serves_search`.
    Kind {
        noun: "OpenSearch domain",
        types: &["AWS::OpenSearchService::Domain", "AWS::Elasticsearch::Domain"],
        place: Place::Context("domainARN"),
    },
];

/// A grant that a service has, or that is for one resource.
pub(super) struct ServiceGrant {
    id: String,
    /// As its principal names it, such as `network-firewall`, or as the type of `resource` does.
    service: String,
    resource: Option<NamedResource>,
    /// The values in its constraints. Users can add their own, so Ebb shows only an ARN of the service.
    values: Vec<String>,
    /// The account of its resource, unless that is the run's.
    other_account: Option<String>,
}

struct NamedResource {
    kind: &'static Kind,
    id: String,
    /// Only an ARN has it.
    account: Option<String>,
}

/// Lists those grants of the key that services have, or that are for one resource.
pub(super) async fn read(key: &Resource, cx: &Cx<'_>) -> Result<Vec<ServiceGrant>> {
    let call = cx.aws.kms().list_grants().key_id(&key.physical_id).limit(100);
    let grants = call.into_paginator().items().send().try_collect().await?;
    Ok(grants.iter().filter_map(|grant| ServiceGrant::new(grant, &cx.run.account)).collect())
}

/// Says whether the grant is for one resource that Ebb can ask for, whoever its grantee is.
pub(crate) fn names_a_resource(grant: &GrantListEntry) -> bool {
    named_resource(grant).is_some()
}

/// Returns the type of a grantee that is a user, or a role that is not service-linked.
pub(crate) fn iam_type(grantee: &str) -> Option<&'static str> {
    if !grantee.contains(":iam::") || grantee.contains("/aws-service-role/") {
        None
    } else if grantee.contains(":role/") {
        Some("AWS::IAM::Role")
    } else {
        grantee.contains(":user/").then_some("AWS::IAM::User")
    }
}

impl ServiceGrant {
    /// Returns `None` for a grant that names no resource and that no service has.
    fn new(grant: &GrantListEntry, own_account: &str) -> Option<Self> {
        let resource = named_resource(grant);
        let service = match &resource {
            Some(resource) => service_of_type(resource.kind.types[0]),
            None => service_of_grant(grant)?,
        };
        let context = context(grant);
        // A service can be the issuer itself, and then names no account.
        let issuer = grant.issuing_account().and_then(Arn::parse).map(|arn| arn.account);
        let account = resource.as_ref().and_then(|resource| resource.account.as_deref());
        let account = account.or(context.get("aws:dynamodb:subscriberId").copied()).or(issuer);
        let source = grant.constraints().and_then(|constraints| constraints.source_arn());
        Some(ServiceGrant {
            id: grant.grant_id().unwrap_or_default().to_owned(),
            service: service.to_owned(),
            values: source.into_iter().chain(context.into_values()).map(str::to_owned).collect(),
            other_account: account.filter(|account| *account != own_account).map(str::to_owned),
            resource,
        })
    }

    pub(super) fn is_for_this_account(&self) -> bool {
        self.other_account.is_none()
    }

    /// Says whether the grant is of the `service`, by that service's name in CloudFormation's types.
    pub(super) fn is_of(&self, service: &str) -> bool {
        // Both have their grants for volumes, which EC2 lists.
        let is_for_volumes = matches!(self.service.as_str(), "autoscaling" | "ebs");
        self.service.replace('-', "").eq_ignore_ascii_case(service) || is_for_volumes && service == "EC2"
    }

    /// Says whether the grant is for the resource of this account that has these `types` and this `id`.
    pub(super) fn is_for(&self, types: &[&str], id: &str) -> bool {
        self.is_for_this_account() && self.resource.as_ref().is_some_and(|named| named.kind.types == types && named.id == id)
    }

    /// Describes what the grant is for, with the resources whose delete ends that need.
    pub(super) async fn claim(&self, cx: &Cx<'_>) -> Result<Claim> {
        let mut name = self.name();
        let mut deleted_with = Vec::new();
        let mut to_confirm = None;
        if let Some(account) = &self.other_account {
            name = format!("{name} of the account {account}");
        } else if let Some(NamedResource { kind, id, .. }) = &self.resource {
            deleted_with.extend(kind.types.iter().map(|resource_type| identity(resource_type, id)));
            to_confirm = deleted_with.first().cloned();
        } else {
            deleted_with = self.recorded_resources(cx).await?;
        }
        Ok(Claim { data: Encrypted { service: "KMS", name, deleted_with, evidence: Evidence::Grant }, to_confirm })
    }

    /// Names the grant's resource for people, or else its service and the ID by which `aws kms list-grants` finds it.
    fn name(&self) -> String {
        if let Some(resource) = &self.resource {
            return format!("the {} {}", resource.kind.noun, resource.id);
        }
        match self.values.iter().find(|value| Arn::parse(value).is_some_and(|arn| arn.service == self.service)) {
            Some(arn) => arn.clone(),
            None => format!("a resource of {} (grant {})", self.service, self.id),
        }
    }

    /// Returns the resources of the run that the grant's constraints name. They must be of the grant's own service, because an
    /// equal name proves nothing, and a grant can also name the bucket in which a service stores its data.
    async fn recorded_resources(&self, cx: &Cx<'_>) -> Result<Vec<Identity>> {
        let mut named = Vec::new();
        for recorded in cx.inventory.recorded().await? {
            let is_of_service = self.is_of(service_of_type(&recorded.resource_type))
                || Arn::parse(&recorded.physical_id).is_some_and(|arn| arn.service == self.service);
            if is_of_service && self.values.iter().any(|value| recorded.is(&identity(&recorded.resource_type, value))) {
                named.push(identity(&recorded.resource_type, &recorded.physical_id));
            }
        }
        Ok(named)
    }
}

/// Returns the encryption context to which the grant is limited.
fn context(grant: &GrantListEntry) -> BTreeMap<&str, &str> {
    let Some(constraints) = grant.constraints() else { return BTreeMap::new() };
    let pairs = constraints.encryption_context_subset().into_iter().chain(constraints.encryption_context_equals()).flatten();
    pairs.map(|(key, value)| (key.as_str(), value.as_str())).collect()
}

/// Returns the resource that the grant names, if it is of one of the `KINDS`.
fn named_resource(grant: &GrantListEntry) -> Option<NamedResource> {
    let context = context(grant);
    for kind in KINDS {
        let value = match kind.place {
            Place::Context(key) => context.get(key).copied(),
            Place::NameAfter(start) => grant.name().and_then(|name| name.strip_prefix(start)),
        };
        let Some(value) = value else { continue };
        let Some(arn) = Arn::parse(value) else { return Some(NamedResource { kind, id: value.to_owned(), account: None }) };
        // The ARN ends like `repository/team/api`, or like `function:api:3` for a version.
        let (_, name) = arn.resource.split_once(['/', ':'])?;
        let id = name.split_once(':').map_or(name, |(id, _)| id);
        return Some(NamedResource { kind, id: id.to_owned(), account: Some(arn.account.to_owned()) });
    }
    None
}

/// Returns the service that has the grant, or `None` if it is for a role, a user or an account.
///
/// The grantee does not always say it. The grant of a volume is for a session of its instance, and only the retiring principal is
/// EC2: see the check `attaching_an_encrypted_volume_records_a_grant_scoped_to_that_volume`.
fn service_of_grant(grant: &GrantListEntry) -> Option<&str> {
    let grantee = grant.grantee_service_principal().or(grant.grantee_principal())?;
    if iam_type(grantee).is_some() {
        return None;
    }
    let retiring = grant.retiring_service_principal().or(grant.retiring_principal());
    let service = [Some(grantee), retiring, grant.issuing_account()].into_iter().flatten().find_map(service_of_principal);
    if service.is_some() || grantee != INTERNAL {
        return service;
    }
    // The keys that services put into an encryption context look like `aws:rds:db-id`.
    let by_context = context(grant).into_keys().find_map(|key| key.strip_prefix("aws:")?.split_once(':'));
    Some(by_context.map_or("AWS", |(service, _)| service))
}

/// Returns `dynamodb` for `dynamodb.us-west-2.amazonaws.com`, for `replication.dynamodb.amazonaws.com`, and for the ARN of a
/// service-linked role with such a name in its path.
fn service_of_principal(principal: &str) -> Option<&str> {
    let (before, _) = principal.split_once(".amazonaws.com")?;
    let is_region = |label: &str| label.rsplit_once('-').is_some_and(|(_, number)| number.parse::<u8>().is_ok());
    before.rsplit(['.', '/']).find(|label| !is_region(label))
}

/// Returns `EFS` for `AWS::EFS::FileSystem`.
fn service_of_type(resource_type: &str) -> &str {
    resource_type.split("::").nth(1).unwrap_or_default()
}
