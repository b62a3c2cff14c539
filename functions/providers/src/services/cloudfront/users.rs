//! The distributions that use an origin access identity, an origin access control or a certificate.

use aws_sdk_cloudfront::types::{DistributionSummary, Origin};

use crate::blockers::holders::{class_of_existing, departs, holder};
use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

const DISTRIBUTION: &str = "AWS::CloudFront::Distribution";

/// Returns the distributions that use this origin access identity.
pub(crate) async fn identity_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let path = format!("origin-access-identity/cloudfront/{}", physical_id(r, "an origin access identity's id")?);
    with_origin(|origin| origin.s3_origin_config().is_some_and(|s3| s3.origin_access_identity() == path), cx).await
}

/// Returns the distributions that use this origin access control.
pub(crate) async fn control_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let id = physical_id(r, "an origin access control's id")?;
    with_origin(|origin| origin.origin_access_control_id() == Some(id), cx).await
}

/// Returns a blocker for each distribution with an origin for which `uses` is true.
async fn with_origin<'a>(uses: impl Fn(&Origin) -> bool + Send + Sync, cx: &Cx<'_>) -> Blockers<'a> {
    let mut found = Vec::new();
    for one in SharedReads::from_context(cx).once("the distributions".into(), distributions(cx)).await?.iter() {
        if one.origins().is_some_and(|origins| origins.items().iter().any(&uses)) {
            let class = class_of_existing(DISTRIBUTION, &one.id, is_being_disabled(one.enabled, &one.status), cx);
            found.push(holder(format!("{} (distribution)", one.id), class, cx).await?);
        }
    }
    Ok(found)
}

/// The distributions of the account, as far as the time of this call allows.
async fn distributions(cx: &Cx<'_>) -> Result<Vec<DistributionSummary>> {
    let mut found = Vec::new();
    let mut pages = cx.aws.cloudfront().list_distributions().into_paginator().items().send();
    while let Some(distribution) = pages.try_next().await? {
        found.push(distribution);
        if !cx.has_time() {
            break;
        }
    }
    Ok(found)
}

/// The class of a distribution of this account that ACM lists as a user of the certificate.
pub(crate) async fn with_certificate(id: &str, certificate: &str, cx: &Cx<'_>) -> Result<Class> {
    if departs(DISTRIBUTION, id, cx).await? {
        return Ok(Class::Own);
    }
    let found = cx.aws.cloudfront().get_distribution().id(id).send().await?.distribution;
    let lasts = found.is_some_and(|found| {
        found.distribution_config().is_some_and(|config| {
            let its_certificate = config.viewer_certificate().and_then(|viewer| viewer.acm_certificate_arn());
            its_certificate == Some(certificate) && !is_being_disabled(config.enabled, &found.status)
        })
    });
    Ok(if lasts { Class::Lasting } else { Class::Uncertain })
}

/// Says whether a distribution is disabled, but not yet at all edge locations. That is the first step of every delete.
fn is_being_disabled(is_enabled: bool, status: &str) -> bool {
    !is_enabled && status != "Deployed"
}
