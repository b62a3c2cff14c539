//! Reads whether a resource that Ebb does not delete still exists: a retained one, a leftover, or one that has left its state. Only
//! an answer of AWS counts as a no. So the types that [`ebb_catalog::is_never_read`] names always exist.

use ebb_catalog::Method;
use ebb_model::Context;

use super::cloud_control;
use crate::classified;
use crate::prelude::*;

/// For these, the read that compares a resource with its record fails if the resource is gone.
const READ_BY_AGE: &[&str] = &[
    "AWS::DynamoDB::GlobalTable",
    "AWS::DynamoDB::Table",
    "AWS::ECR::Repository",
    "AWS::Glue::Job",
    "AWS::IAM::Group",
    "AWS::IAM::InstanceProfile",
    "AWS::IAM::ManagedPolicy",
    "AWS::IAM::Role",
    "AWS::IAM::User",
    "AWS::Kinesis::Stream",
    "AWS::S3Tables::TableBucket",
    "AWS::S3Vectors::VectorBucket",
    "AWS::SQS::Queue",
    "AWS::Scheduler::Schedule",
    "AWS::StepFunctions::Activity",
];

/// Asks the resource's service or Cloud Control whether it still exists. Any error but "not found" stays an error.
pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool, DeleteError> {
    // Their providers take a snapshot, and Cloud Control does the rest.
    let ends_in_cloud_control = matches!(&*r.resource_type, "AWS::ElastiCache::ReplicationGroup" | "AWS::Redshift::Cluster");
    #[cfg(feature = "all-services")]
    if r.resource_type == "AWS::AppConfig::HostedConfigurationVersion" {
        return super::app_config::versions::exists(r, cx).await.map_err(|error| classified(error, cx.known));
    }
    if super::ec2::route_propagation::has_made_up_id(r) {
        return super::ec2::route_propagation::exists(r, cx).await.map_err(|error| classified(error, cx.known));
    }
    let answer = if cx.known.method == Method::Provider && !ends_in_cloud_control {
        by_service(r, cx).await.map_err(|error| classified(error, cx.known))
    } else {
        by_cloud_control(r, cx).await.map_err(|error| classified(error, &cloud_control::ERRORS))
    };
    answer.or_else(|error| if error.kind == ErrorKind::AlreadyGone { Ok(false) } else { Err(error) })
}

/// Reads the resource through Cloud Control, and returns `true`. For a missing one, it returns the error of that read.
async fn by_cloud_control(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    same_region(&r.physical_id, cx)?;
    cloud_control::current::model(r, cx).await.map(|_| true)
}

/// Asks the resource's own service whether it exists. A missing one gives `false` or the service's error for that. The types
/// whose delete does not read first have a read of their own.
async fn by_service(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let id = unmasked_id(r)?;
    same_region(id, cx)?;
    match r.resource_type.as_str() {
        "AWS::ApiGateway::Account" if super::leftovers::is_leftover(r) => {
            Ok(poll(r, cx).await? && may_have_log_role(r, cx).await)
        }
        "AWS::EC2::EIP" => super::ec2::address::exists(r, cx).await,
        "AWS::EC2::InternetGateway" => found(cx.aws.ec2().describe_internet_gateways().internet_gateway_ids(id).send().await),
        "AWS::EC2::NetworkAcl" => found(cx.aws.ec2().describe_network_acls().network_acl_ids(id).send().await),
        "AWS::EC2::RouteTable" => found(cx.aws.ec2().describe_route_tables().route_table_ids(id).send().await),
        "AWS::EC2::SecurityGroup" if id.starts_with("sg-") => {
            found(cx.aws.ec2().describe_security_groups().group_ids(id).send().await)
        }
        "AWS::EC2::Subnet" => found(cx.aws.ec2().describe_subnets().subnet_ids(id).send().await),
        "AWS::EC2::VPC" => found(cx.aws.ec2().describe_vpcs().vpc_ids(id).send().await),
        "AWS::IAM::AccessKey" => {
            let keys = cx.aws.iam().list_access_keys().user_name(required(r, "UserName")?).send().await?;
            Ok(keys.is_truncated() || keys.access_key_metadata().iter().any(|key| key.access_key_id() == Some(id)))
        }
        "AWS::IAM::Policy" => Ok(!super::iam::current::policy(r, cx).await?.values.is_empty()),
        "AWS::KMS::Alias" => found(super::leftovers::current_alias(r, cx).await),
        "AWS::KMS::Key" => super::kms::exists(r, cx).await,
        "AWS::Lambda::Function" => found(cx.aws.lambda().get_function().function_name(id).send().await),
        "AWS::Logs::LogGroup" => Ok(super::logs::find(r, cx).await?.is_some()),
        "AWS::S3::Bucket" => {
            found(cx.aws.s3().list_object_versions().bucket(id).expected_bucket_owner(&cx.run.account).max_keys(1).send().await)
        }
        "AWS::S3Express::DirectoryBucket" => found(cx.aws.s3().list_objects_v2().bucket(id).max_keys(1).send().await),
        "AWS::SNS::Topic" => found(cx.aws.sns().get_topic_attributes().topic_arn(id).send().await),
        "AWS::SSM::Parameter" => super::ssm::exists(r, cx).await,
        "AWS::SecretsManager::Secret" => found(cx.aws.secrets().describe_secret().secret_id(id).send().await),
        #[cfg(feature = "all-services")]
        "AWS::ApiGateway::RestApi" => {
            found(cx.aws.apigateway().get_rest_api().rest_api_id(physical_id(r, "a REST API id")?).send().await)
        }
        #[cfg(feature = "all-services")]
        "AWS::ApiGatewayV2::Api" => found(cx.aws.apigatewayv2().get_api().api_id(physical_id(r, "an API id")?).send().await),
        #[cfg(feature = "all-services")]
        "AWS::AppSync::GraphQLApi" => {
            found(cx.aws.appsync().get_graphql_api().api_id(super::app_sync::api_id(r, cx)?).send().await)
        }
        #[cfg(feature = "all-services")]
        "AWS::Cognito::UserPool" => found(super::cognito::protection(r, cx).await),
        #[cfg(feature = "all-services")]
        "AWS::ECS::Cluster" => super::ecs::has_cluster(name_of(r, "cluster/", cx)?, cx).await,
        #[cfg(feature = "all-services")]
        "AWS::ElasticLoadBalancingV2::TargetGroup" => {
            found(cx.aws.elb().describe_target_groups().target_group_arns(id).send().await)
        }
        #[cfg(feature = "all-services")]
        "AWS::ElasticLoadBalancingV2::LoadBalancer" => super::elb::protection(r, cx).await.map(|_| true),
        #[cfg(feature = "all-services")]
        "AWS::Glue::Table" => super::glue::catalog::read_table(r, cx).await.map(|()| true),
        #[cfg(feature = "all-services")]
        "AWS::Route53::RecordSetGroup" => super::route53::record_set_group::exists(r, cx).await,
        #[cfg(feature = "all-services")]
        "AWS::S3Tables::Namespace" | "AWS::S3Tables::Table" => super::s3_tables::read(r, cx).await.map(|()| true),
        #[cfg(feature = "all-services")]
        name if name.ends_with("::DBCluster") || name.ends_with("::DBInstance") => super::rds::database::exists(r, cx).await,
        name if READ_BY_AGE.contains(&name) => match super::current(r, cx) {
            Some(current) => found(current.await),
            None => poll(r, cx).await,
        },
        _ => poll(r, cx).await,
    }
}

/// Says whether the recorded log role may still exist: only IAM's "not found" gives `false`.
/// Without its role, nothing is left of API Gateway's setting but an ARN.
async fn may_have_log_role(r: &Resource, cx: &Cx<'_>) -> bool {
    let arn = r.properties.get("CloudWatchRoleArn").and_then(Value::as_str).and_then(Arn::parse);
    let own = arn.filter(|arn| arn.account == cx.run.account);
    let Some((_, name)) = own.and_then(|arn| arn.resource.rsplit_once('/')) else { return true };
    let role = cx.aws.iam().get_role().role_name(name).send().await.ignore(&["NoSuchEntity"]);
    !matches!(role, Ok(None))
}

/// Turns any successful read into `true`, and passes an error on.
fn found<T>(answer: Result<T, impl Into<ProviderError>>) -> Result<bool> {
    answer.map(|_| true).map_err(Into::into)
}

/// Says whether the resource exists, by polling as if AWS had accepted a delete.
/// It fails unless the fence is closed: if the resource exists, that fence ends the call before it changes anything.
async fn poll(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    if cx.fence.is_open() {
        return Err(ProviderError::refuse(Code::Retained, "Ebb reads a retained resource only behind a closed fence"));
    }
    let requested = CallbackContext { requested_at: Some(cx.clock.now()), ..CallbackContext::default() };
    let ctx = Context { callback_context: &requested, ..*cx.ctx };
    let cx = Cx { ctx: &ctx, ..*cx };
    let Some(poll) = super::delete(r, &cx) else {
        return Err(ProviderError::refuse(Code::NoProvider, "this build of Ebb cannot read the type"));
    };
    match poll.await {
        Ok(progress) => Ok(!matches!(progress, Progress::AlreadyGone | Progress::Deleted { .. })),
        Err(ProviderError::Call(call)) if call.fence_closed => Ok(true),
        Err(ProviderError::Ours(error)) if matches!(error.kind, ErrorKind::FenceClosed | ErrorKind::Protected) => Ok(true),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests;
