//! CloudWatch Logs: log groups, metric filters, subscription filters.

use aws_sdk_cloudwatchlogs::types::LogGroup;
use ebb_model::Instant;

use crate::prelude::*;

/// The name in a recorded id that is a name, or an ARN with or without `:*`.
fn group_name<'r>(r: &'r Resource, cx: &Cx<'_>) -> Result<&'r str> {
    any_name_of(r, "log-group:", cx).map(|name| name.strip_suffix(":*").unwrap_or(name))
}

/// Deletes a log group with its events.
pub(crate) async fn log_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.logs().delete_log_group().log_group_name(group_name(r, cx)?).send().await.deleted()
}

/// Reads the log group, or returns `None` if it does not exist. The call lists all groups whose name starts with this one.
pub(super) async fn find(r: &Resource, cx: &Cx<'_>) -> Result<Option<LogGroup>> {
    let group = group_name(r, cx)?;
    let mut pages = cx.aws.logs().describe_log_groups().log_group_name_prefix(group).into_paginator().items().send();
    while let Some(found) = pages.try_next().await? {
        if found.log_group_name() == Some(group) {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// Reads the group's creation time and identity, but nothing for a group under `/aws/`, unless it is a leftover.
/// AWS services create their groups again when someone has deleted them. A leftover has no resource that could do that.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    if group_name(r, cx)?.starts_with("/aws/") && !super::leftovers::is_leftover(r) {
        return Ok(Current::default());
    }
    let Some(group) = find(r, cx).await? else { return Ok(Current::default()) };
    let created_at = group.creation_time().and_then(|at| at.try_into().ok()).map(Instant::from_millis);
    let arn = group.log_group_arn().or(group.arn().map(|arn| arn.trim_end_matches(":*")));
    let id = arn.zip(created_at).map(|(arn, at)| format!("{arn}@{}", at.as_millis()));
    Ok(Current::identified(r, created_at, id.as_deref()))
}

/// Returns `"on"` if the group has deletion protection, or `None` if it has none or is missing.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    Ok(on(find(r, cx).await?.is_some_and(|group| group.deletion_protection_enabled() == Some(true))))
}

/// Switches the group's deletion protection on, or off for `None`.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let call = cx.aws.logs().put_log_group_deletion_protection().log_group_identifier(group_name(r, cx)?);
    call.deletion_protection_enabled(to.is_some()).send().await?;
    Ok(())
}

/// The group and the filter, from Cloud Control's id, from an id `group|filter`, or from a filter name and the recorded group.
fn filter(r: &Resource) -> Result<(&str, &str)> {
    if let Some([group, filter]) = registry_fields(r, ["LogGroupName", "FilterName"])? {
        return Ok((group, filter));
    }
    match r.physical_id.split_once('|') {
        Some((group, filter)) if !group.is_empty() && !filter.is_empty() => Ok((group, filter)),
        None if !r.physical_id.is_empty() => Ok((required(r, "LogGroupName")?, &r.physical_id)),
        _ => Err(ProviderError::malformed_id("logGroup|filter")),
    }
}

/// Deletes a metric filter. The error code is the same whether the filter or its group is missing.
pub(crate) async fn metric_filter(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (group, filter) = filter(r)?;
    cx.aws.logs().delete_metric_filter().log_group_name(group).filter_name(filter).send().await.deleted()
}

/// Deletes a subscription filter.
pub(crate) async fn subscription_filter(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (group, filter) = filter(r)?;
    cx.aws.logs().delete_subscription_filter().log_group_name(group).filter_name(filter).send().await.deleted()
}

#[cfg(test)]
mod tests;
