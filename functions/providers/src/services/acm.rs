//! Certificate Manager. A certificate for CloudFront is always in us-east-1, so Ebb calls the region in the certificate's ARN.

use std::collections::BTreeSet;

use aws_sdk_acm::types::CertificateDetail;
use ebb_model::provider::blockers::{Course, Identity};

use super::{cloudfront, elb};
use crate::blockers;
use crate::blockers::holders::{Fit, deletes_one, holder};
use crate::prelude::*;

/// The certificate's ARN and its region.
fn address(r: &Resource) -> Result<(&str, &str)> {
    let id = physical_id(r, "a certificate's ARN")?;
    let arn = Arn::parse(id).filter(|arn| !arn.region.is_empty() && arn.resource.starts_with("certificate/"));
    Ok((id, arn.ok_or_else(|| ProviderError::unreadable_id("a certificate's ARN"))?.region))
}

/// Deletes a certificate in the region of its ARN. If it is in use, the error names its users.
pub(crate) async fn certificate(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (id, region) = address(r)?;
    let clients = cx.aws.in_region(region);
    let answer = clients.acm().delete_certificate().certificate_arn(id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// Returns the resources that use the certificate, and the validation records that its delete leaves behind.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    // Cloud Control may still delete it.
    let Ok((id, region)) = address(r) else { return Ok(Vec::new()) };
    let answer = cx.aws.in_region(region).acm().describe_certificate().certificate_arn(id).send().await?;
    let Some(certificate) = answer.certificate() else { return Ok(Vec::new()) };
    let mut found = left_behind(certificate, r, cx).await?;
    for user in certificate.in_use_by() {
        found.push(holder(user.clone(), class_of(user, id, cx), cx).await?);
    }
    Ok(found)
}

/// Returns the class of a resource that ACM lists as a user of the certificate.
/// ACM lists a user for a while after its delete, so only the user's own service can say that it lasts.
async fn class_of(user: &str, certificate: &str, cx: &Cx<'_>) -> Result<Class> {
    if let Some(arn) = Arn::parse(user).filter(|arn| arn.account == cx.run.account) {
        if let Some(id) = arn.resource.strip_prefix("distribution/") {
            return cloudfront::users::with_certificate(id, certificate, cx).await;
        }
        // The name of a Classic Load Balancer has no further parts.
        if arn.resource.strip_prefix("loadbalancer/").is_some_and(|name| name.contains('/')) {
            return elb::with_certificate(user, certificate, arn.region, cx).await;
        }
    }
    // For the domain of an API or a user pool, ACM lists distributions and load balancers in accounts of AWS.
    let by_any = deletes_one(|_| true, |properties| Fit::naming(properties, certificate), cx).await?;
    Ok(by_any.max(Fit::Unknown).class())
}

/// Returns the certificate's validation records in the hosted zones that stay.
/// The deployment writes a validation record into each hosted zone that the template names. The record stays, because all
/// certificates of the account for that domain need the same one for their renewal.
async fn left_behind<'a>(certificate: &CertificateDetail, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let mut zones = Vec::new();
    for option in r.properties.get("DomainValidationOptions").and_then(Value::as_array).into_iter().flatten() {
        let (Some(domain), Some(zone)) = (option["DomainName"].as_str(), option["HostedZoneId"].as_str()) else { continue };
        let zone = zone.trim_start_matches("/hostedzone/");
        let identity = Identity { resource_type: "AWS::Route53::HostedZone".into(), physical_id: zone.into() };
        if !cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(&identity) && recorded.course != Course::Stays) {
            zones.push((domain, zone));
        }
    }
    let validations = certificate.domain_validation_options().iter();
    let records = BTreeSet::from_iter(validations.filter_map(|validation| {
        let (_, zone) = zones.iter().find(|(domain, _)| domain.eq_ignore_ascii_case(validation.domain_name()))?;
        Some((validation.resource_record()?.name(), *zone))
    }));
    let found = |(name, zone): (&str, &str)| {
        FoundBlocker::new(Class::LeftBehind, format!("the validation record {name} in the hosted zone {zone}"))
            .resource("AWS::Route53::RecordSet", format!("{zone}|{name}|CNAME"))
    };
    Ok(records.into_iter().map(found).collect())
}

#[cfg(test)]
mod tests;
