//! The tags of what stores data, from its own service. The tagging API may be behind, and answers the same for a resource that it
//! does not know as for one without tags.

use aws_sdk_route53::types::TagResourceType;
use ebb_model::cdkd::id_case::folded;
use ebb_model::provider::standing::Tags;

use super::{arn_in, by_arn, partition, tag};
use crate::prelude::*;
use crate::services::{app_config, ecr, glue, route53, s3_tables};

/// Reads the tags of a container of data, mostly from its own service. Returns `None` for every other type.
pub(super) async fn read(r: &Resource, cx: &Cx<'_>) -> Result<Option<Tags>> {
    let arn = |service: &str, kind: &str| name_of(r, kind, cx).map(|name| arn_in(cx, service, &format!("{kind}{name}")));
    Ok(Some(match r.resource_type.as_str() {
        "AWS::AppConfig::ConfigurationProfile" => {
            let (application, id) = app_config::ids(r)?;
            by_arn(&arn_in(cx, "appconfig", &format!("application/{application}/configurationprofile/{id}")), cx).await?
        }
        "AWS::Athena::WorkGroup" => {
            let list = cx.aws.athena().list_tags_for_resource().resource_arn(arn("athena", "workgroup/")?);
            let pages = list.into_paginator().send().try_collect().await?;
            pages.iter().flat_map(|page| page.tags()).map(|it| tag(it.key(), it.value())).collect()
        }
        "AWS::Backup::BackupVault" => {
            let list = cx.aws.backup().list_tags().resource_arn(arn("backup", "backup-vault:")?);
            let pages = list.into_paginator().send().try_collect().await?;
            pages.into_iter().filter_map(|page| page.tags).flatten().collect()
        }
        "AWS::CodeBuild::ReportGroup" => {
            let get = cx.aws.codebuild().batch_get_report_groups().report_group_arns(arn("codebuild", "report-group/")?);
            let found = get.send().await?;
            found.report_groups().iter().flat_map(|group| group.tags()).map(|it| tag(it.key(), it.value())).collect()
        }
        "AWS::ECR::Repository" => {
            let arn = arn_in(cx, "ecr", &format!("repository/{}", ecr::name(r, cx)?));
            let found = cx.aws.ecr().list_tags_for_resource().resource_arn(arn).send().await?;
            found.tags.into_iter().flatten().map(|it| (it.key, it.value)).collect()
        }
        "AWS::Glue::Database" => {
            let owner = glue::catalog::catalog(r, cx)?.unwrap_or_else(|| cx.run.account.clone());
            let name = folded(&r.resource_type, any_name_of(r, "database/", cx)?);
            read_from_glue(format!("arn:{}:glue:{}:{owner}:database/{name}", partition(cx), cx.aws.region()), cx).await?
        }
        "AWS::Glue::Registry" => read_from_glue(arn("glue", "registry/")?, cx).await?,
        "AWS::Route53::HostedZone" => {
            let list = cx.aws.route53().list_tags_for_resource().resource_type(TagResourceType::Hostedzone);
            let found = list.resource_id(route53::zone_id(r)?).send().await?;
            let tags = found.resource_tag_set.and_then(|set| set.tags).unwrap_or_default();
            tags.iter().map(|it| tag(it.key(), it.value())).collect()
        }
        // Only S3 Control has a call for these tags. IAM also denies a session of a bucket with the protect tag.
        "AWS::S3Express::DirectoryBucket" => by_arn(&arn("s3express", "bucket/")?, cx).await?,
        // A namespace has no tags. Its data is in its bucket.
        "AWS::S3Tables::Namespace" | "AWS::S3Tables::TableBucket" => {
            let [bucket] = s3_tables::parts(r, "a table bucket's ARN", cx)?;
            let found = cx.aws.s3tables().list_tags_for_resource().resource_arn(bucket).send().await?;
            found.tags.into_iter().flatten().collect()
        }
        "AWS::S3Vectors::VectorBucket" => {
            let found = cx.aws.s3vectors().list_tags_for_resource().resource_arn(arn("s3vectors", "bucket/")?).send().await?;
            found.tags.into_iter().collect()
        }
        "AWS::Scheduler::ScheduleGroup" => {
            let list = cx.aws.scheduler().list_tags_for_resource().resource_arn(arn("scheduler", "schedule-group/")?);
            list.send().await?.tags.into_iter().flatten().map(|it| (it.key, it.value)).collect()
        }
        _ => return Ok(None),
    }))
}

async fn read_from_glue(arn: String, cx: &Cx<'_>) -> Result<Tags> {
    Ok(cx.aws.glue().get_tags().resource_arn(arn).send().await?.tags.into_iter().flatten().collect())
}
