//! CloudFront: distributions, and what gives them access to buckets. Every change needs the ETag that was just read. A
//! distribution is deleted in three phases: Ebb disables it, CloudFront needs minutes to disable it at all edge locations,
//! and then Ebb deletes it.

pub(super) mod users;

use aws_sdk_cloudfront::types::DistributionConfig;

use crate::blockers;
use crate::prelude::*;

/// The time between two polls while CloudFront disables a distribution.
const CALLBACK_DELAY: Duration = Duration::from_secs(30);
/// How long after a change CloudFront may still return the old configuration.
const STALE_FOR: Duration = Duration::from_secs(60);
const DISABLING: &str = "CloudFront is disabling the distribution at its edge locations";

/// Returns the ETag of an answer, or fails with `InvalidResponse` if it has none.
fn etag(found: Option<String>) -> Result<String> {
    found.ok_or_else(|| ProviderError::invalid_response("CloudFront answered without an ETag"))
}

/// Takes the next step in the delete of a distribution: disables it, waits until that is deployed, or deletes it.
pub(crate) async fn distribution(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = name_of(r, "distribution/", cx)?;
    let cloudfront = cx.aws.cloudfront();
    let found = cloudfront.get_distribution_config().id(id).send().await?;
    let etag = etag(found.e_tag)?;
    let config = found
        .distribution_config
        .ok_or_else(|| ProviderError::invalid_response("CloudFront answered without a configuration"))?;
    if config.enabled {
        return switch_off(id, config, etag, cx).await;
    }
    // Someone else may have disabled it a moment ago, so CloudFront may not be finished yet.
    let deployed = cloudfront.get_distribution().id(id).send().await?.distribution;
    let is_off = deployed.is_some_and(|d| d.status == "Deployed" && d.distribution_config.is_some_and(|c| !c.enabled));
    if !is_off {
        return Ok(Progress::in_progress(CALLBACK_DELAY, DISABLING));
    }
    cx.fence.check().await?;
    cloudfront.delete_distribution().id(id).if_match(etag).send().await.deleted()
}

/// Disables the distribution, unless Ebb did so within the last minute.
/// `UpdateDistribution` replaces the whole configuration, so Ebb sends all other settings back unchanged.
async fn switch_off(id: &str, mut config: DistributionConfig, etag: String, cx: &Cx<'_>) -> DeleteResult {
    if cx.is_recent("switchedOffAt", STALE_FOR) {
        return Ok(Progress::in_progress(CALLBACK_DELAY, "Ebb disabled the distribution, but CloudFront does not show it yet"));
    }
    config.enabled = false;
    cx.fence.check().await?;
    cx.aws.cloudfront().update_distribution().id(id).if_match(etag).distribution_config(config).send().await?;
    Ok(Progress::in_progress_with(CALLBACK_DELAY, DISABLING, json!({ "switchedOffAt": cx.clock.now() })))
}

/// Deletes an origin access identity. If it is in use, the error names the distributions that use it.
pub(crate) async fn identity(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = physical_id(r, "an origin access identity's id")?;
    let cloudfront = cx.aws.cloudfront();
    let found = cloudfront.get_cloud_front_origin_access_identity().id(id).send().await?;
    let etag = etag(found.e_tag)?;
    let delete = cloudfront.delete_cloud_front_origin_access_identity().id(id).if_match(etag);
    let Some(call) = delete.send().await.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// Deletes an origin access control. If it is in use, the error names the distributions that use it.
pub(crate) async fn control(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = physical_id(r, "an origin access control's id")?;
    let cloudfront = cx.aws.cloudfront();
    let found = cloudfront.get_origin_access_control().id(id).send().await?;
    let etag = etag(found.e_tag)?;
    let answer = cloudfront.delete_origin_access_control().id(id).if_match(etag).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

#[cfg(test)]
mod tests;
