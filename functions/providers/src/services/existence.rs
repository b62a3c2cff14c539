//! Reads whether a retained resource still exists: one that blocks a network or needs a key, or one that is in a container. Only
//! an answer of AWS counts as a no.

use ebb_core::Context;
use ebb_types::Method;

use super::cloud_control;
use crate::classified;
use crate::prelude::*;

pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool, DeleteError> {
    // Their providers take a snapshot, and Cloud Control does the rest.
    let ends_in_cloud_control = matches!(&*r.resource_type, "AWS::ElastiCache::ReplicationGroup" | "AWS::Redshift::Cluster");
    #[cfg(feature = "all-services")]
    if r.resource_type == "AWS::AppConfig::HostedConfigurationVersion" {
        return super::app_config::versions::exists(r, cx).await.map_err(|error| classified(error, cx.known));
    }
    let answer = if cx.known.method == Method::Provider && !ends_in_cloud_control {
        by_service(r, cx).await.map_err(|error| classified(error, cx.known))
    } else {
        by_cloud_control(r, cx).await.map_err(|error| classified(error, &cloud_control::ERRORS))
    };
    answer.or_else(|error| if error.kind == ErrorKind::AlreadyGone { Ok(false) } else { Err(error) })
}

async fn by_cloud_control(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    same_region(&r.physical_id, cx)?;
    cloud_control::current::model(r, cx).await.map(|_| true)
}

/// The types whose delete does not read first have a read of their own.
async fn by_service(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let id = unmasked_id(r)?;
    same_region(id, cx)?;
    match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => super::dynamodb::current(r, cx).await.map(|_| true),
        "AWS::EC2::NetworkAcl" => found(cx.aws.ec2().describe_network_acls().network_acl_ids(id).send().await),
        "AWS::EC2::RouteTable" => found(cx.aws.ec2().describe_route_tables().route_table_ids(id).send().await),
        "AWS::EC2::SecurityGroup" if id.starts_with("sg-") => {
            found(cx.aws.ec2().describe_security_groups().group_ids(id).send().await)
        }
        "AWS::EC2::Subnet" => found(cx.aws.ec2().describe_subnets().subnet_ids(id).send().await),
        "AWS::IAM::AccessKey" => {
            let keys = cx.aws.iam().list_access_keys().user_name(required(r, "UserName")?).send().await?;
            Ok(keys.is_truncated() || keys.access_key_metadata().iter().any(|key| key.access_key_id() == Some(id)))
        }
        "AWS::IAM::Policy" => Ok(!super::iam::current::policy(r, cx).await?.values.is_empty()),
        "AWS::Lambda::Function" => found(cx.aws.lambda().get_function().function_name(id).send().await),
        "AWS::Logs::LogGroup" => Ok(super::logs::find(r, cx).await?.is_some()),
        "AWS::S3::Bucket" => {
            found(cx.aws.s3().list_object_versions().bucket(id).expected_bucket_owner(&cx.run.account).max_keys(1).send().await)
        }
        "AWS::SQS::Queue" => super::sqs::current(r, cx).await.map(|_| true),
        #[cfg(feature = "all-services")]
        "AWS::Kinesis::Stream" => super::kinesis::current(r, cx).await.map(|_| true),
        #[cfg(feature = "all-services")]
        "AWS::ElasticLoadBalancingV2::LoadBalancer" => super::elb::protection(r, cx).await.map(|_| true),
        #[cfg(feature = "all-services")]
        "AWS::Glue::Table" => super::glue::catalog::read_table(r, cx).await.map(|()| true),
        #[cfg(feature = "all-services")]
        "AWS::Route53::RecordSetGroup" => super::route53::record_set_group::exists(r, cx).await,
        #[cfg(feature = "all-services")]
        "AWS::S3Tables::Namespace" | "AWS::S3Tables::Table" => super::s3_tables::read(r, cx).await.map(|()| true),
        #[cfg(feature = "all-services")]
        "AWS::Scheduler::Schedule" => super::scheduler::current(r, cx).await.map(|_| true),
        _ => poll(r, cx).await,
    }
}

fn found<T>(answer: Result<T, impl Into<ProviderError>>) -> Result<bool> {
    answer.map(|_| true).map_err(Into::into)
}

/// Polls as if AWS had accepted a delete. If the resource exists, the closed fence ends the call before it changes anything.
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
