//! The tags that a container or a leftover has in AWS. Someone may have protected it since its state was written.

#[cfg(feature = "all-services")]
mod stores;
#[cfg(test)]
mod tests;

use ebb_catalog::registry;
use ebb_model::RequestOption;
use ebb_model::cdkd::id_case::folded;
use ebb_model::provider::standing::Tags;

use super::leftovers::is_leftover;
use crate::prelude::*;

const NO_ARN: &str = "no ARN of it is recorded, so Ebb cannot read its tags";

/// cdkd records no ARN for these types of EC2. Their ARNs have this word before the ID:
/// <https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html#amazonec2-resources-for-iam-policies>
const OF_EC2: [(&str, &str); 18] = [
    ("CustomerGateway", "customer-gateway"),
    ("DHCPOptions", "dhcp-options"),
    ("EgressOnlyInternetGateway", "egress-only-internet-gateway"),
    ("FlowLog", "vpc-flow-log"),
    ("Instance", "instance"),
    ("InternetGateway", "internet-gateway"),
    ("LaunchTemplate", "launch-template"),
    ("NatGateway", "natgateway"),
    ("NetworkAcl", "network-acl"),
    ("NetworkInterface", "network-interface"),
    ("RouteTable", "route-table"),
    ("SecurityGroup", "security-group"),
    ("Subnet", "subnet"),
    ("VPC", "vpc"),
    ("VPCEndpoint", "vpc-endpoint"),
    ("VPCPeeringConnection", "vpc-peering-connection"),
    ("VPNGateway", "vpn-gateway"),
    ("Volume", "volume"),
];

/// Reads the tags that the resource has in AWS.
/// A type without tags has none. If it needs an ARN and has none, it fails, except for a leftover that the request confirms.
pub(crate) async fn read(r: &Resource, cx: &Cx<'_>) -> Result<Tags> {
    let id = unmasked_id(r)?;
    #[cfg(feature = "all-services")]
    if let Some(tags) = stores::read(r, cx).await? {
        return Ok(tags);
    }
    let iam_tags =
        |tags: &[aws_sdk_iam::types::Tag]| -> Tags { tags.iter().map(|it| tag(Some(it.key()), Some(it.value()))).collect() };
    match r.resource_type.as_str() {
        "AWS::S3::Bucket" => {
            let name = Arn::parse(id).map_or(id, |arn| arn.resource);
            check_id(fits_path(name), "a bucket's name")?;
            let ask =
                |s3: &aws_sdk_s3::Client| s3.get_bucket_tagging().bucket(name).expected_bucket_owner(&cx.run.account).send();
            let mut answer = ask(cx.aws.s3()).await;
            // A handler can empty a bucket of another region. S3 names that region in its error.
            let region = answer.as_ref().err().and_then(|error| error.raw_response()?.headers().get("x-amz-bucket-region"));
            if let Some(region) = region.filter(|region| *region != cx.aws.region() && ebb_model::is_region(region)) {
                let there = cx.aws.in_region(region);
                answer = ask(there.s3()).await;
            }
            let found = answer.ignore(&["NoSuchTagSet"])?;
            Ok(found.iter().flat_map(|found| found.tag_set()).map(|it| tag(Some(it.key()), Some(it.value()))).collect())
        }
        "AWS::Events::EventBus" => {
            let arn = arn_in(cx, "events", &format!("event-bus/{}", any_name_of(r, "event-bus/", cx)?));
            let found = cx.aws.events().list_tags_for_resource().resource_arn(arn).send().await?;
            Ok(found.tags.into_iter().flatten().map(|it| (it.key, it.value)).collect())
        }
        "AWS::IAM::Role" => {
            Ok(cx.aws.iam().get_role().role_name(id).send().await?.role().map(|it| iam_tags(it.tags())).unwrap_or_default())
        }
        "AWS::IAM::User" => {
            Ok(cx.aws.iam().get_user().user_name(id).send().await?.user().map(|it| iam_tags(it.tags())).unwrap_or_default())
        }
        name if registry::is_untaggable(name) && name != "AWS::DynamoDB::GlobalTable" => Ok(Tags::new()),
        _ => match arn_of(r, cx) {
            Some(arn) => by_arn(&arn, cx).await,
            // Without this, nothing could ever delete such a leftover.
            None if is_leftover(r) && cx.run.confirms(r) => Ok(Tags::new()),
            None if is_leftover(r) => {
                let offer = cx.run.offer(
                    RequestOption::ConfirmResources.field(),
                    ". If it has no protect tag in AWS, name it in confirmResources",
                );
                Err(ProviderError::refuse(Code::MissingAddress, format!("{NO_ARN}{offer}")))
            }
            None => Err(ProviderError::refuse(Code::MissingAddress, NO_ARN)),
        },
    }
}

/// Reads the tags of an ARN from the tagging API, which has none for an unknown one.
/// The answer leaves out a resource without tags.
pub(super) async fn by_arn(arn: &str, cx: &Cx<'_>) -> Result<Tags> {
    let found = cx.aws.tagging().get_resources().resource_arn_list(arn).send().await.about_another_resource()?;
    let tags = found.resource_tag_mapping_list().iter().flat_map(|resource| resource.tags());
    Ok(tags.map(|it| tag(Some(it.key()), Some(it.value()))).collect())
}

/// Returns the resource's ARN: from its ID, from the form that ARNs of its type have, or from its recorded attributes.
/// `None` if none of these gives one.
pub(super) fn arn_of(r: &Resource, cx: &Cx<'_>) -> Option<String> {
    let id = r.physical_id.trim_end_matches(":*");
    let made = |service: &str, kind: &str| Some(arn_in(cx, service, &format!("{kind}{}", folded(&r.resource_type, id))));
    if Arn::parse(id).is_some() {
        return Some(id.to_owned());
    }
    // The ID of a security group can also be its name.
    let ec2_type = OF_EC2.iter().find(|(name, _)| r.resource_type.strip_prefix("AWS::EC2::") == Some(name));
    if let Some((_, kind)) = ec2_type.filter(|(name, _)| *name != "SecurityGroup" || id.starts_with("sg-")) {
        return made("ec2", &format!("{kind}/"));
    }
    match r.resource_type.as_str() {
        "AWS::Cognito::UserPool" => made("cognito-idp", "userpool/"),
        "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" | "AWS::RDS::DBCluster" => made("rds", "cluster:"),
        "AWS::DocDB::DBInstance" | "AWS::Neptune::DBInstance" | "AWS::RDS::DBInstance" => made("rds", "db:"),
        "AWS::DocDB::DBSubnetGroup" | "AWS::Neptune::DBSubnetGroup" | "AWS::RDS::DBSubnetGroup" => made("rds", "subgrp:"),
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => made("dynamodb", "table/"),
        "AWS::ECS::Cluster" => made("ecs", "cluster/"),
        "AWS::EFS::FileSystem" => made("elasticfilesystem", "file-system/"),
        "AWS::KMS::Key" | "AWS::KMS::ReplicaKey" => made("kms", "key/"),
        "AWS::Logs::LogGroup" => made("logs", "log-group:"),
        "AWS::ServiceDiscovery::HttpNamespace"
        | "AWS::ServiceDiscovery::PrivateDnsNamespace"
        | "AWS::ServiceDiscovery::PublicDnsNamespace" => made("servicediscovery", "namespace/"),
        "AWS::ServiceDiscovery::Service" => made("servicediscovery", "service/"),
        // The ID of a queue is its URL, which ends with its name.
        "AWS::SQS::Queue" if id.contains("://") => Some(arn_in(cx, "sqs", id.rsplit('/').next()?)),
        "AWS::StepFunctions::StateMachine" => made("states", "stateMachine:"),
        _ => {
            let arns = r.attributes.get("Arn").into_iter().chain(r.attributes.values()).filter_map(Value::as_str);
            arns.into_iter().find(|arn| Arn::parse(arn).is_some()).map(str::to_owned)
        }
    }
}

/// The ARN of `resource` in the account and the region that Ebb calls.
fn arn_in(cx: &Cx<'_>, service: &str, resource: &str) -> String {
    format!("arn:{}:{service}:{}:{}:{resource}", partition(cx), cx.aws.region(), cx.run.account)
}

/// Returns the partition of the run's execution, or `aws` if that is no ARN.
pub(super) fn partition<'a>(cx: &'a Cx<'_>) -> &'a str {
    Arn::parse(&cx.run.execution).map_or("aws", |arn| arn.partition)
}

/// Returns a tag as a pair, with an empty text for a missing key or value.
pub(super) fn tag(key: Option<&str>, value: Option<&str>) -> (String, String) {
    (key.unwrap_or_default().to_owned(), value.unwrap_or_default().to_owned())
}
