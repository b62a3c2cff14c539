//! Certificate Manager. A certificate for CloudFront is always in us-east-1, so Ebb calls the region in the certificate's ARN.

use std::collections::BTreeSet;

use ebb_core::ports::blockers::{Course, Identity};

use crate::prelude::*;

/// The certificate's ARN and its region.
fn address(r: &Resource) -> Result<(&str, &str)> {
    let id = physical_id(r, "a certificate's ARN")?;
    let arn = Arn::parse(id).filter(|arn| !arn.region.is_empty() && arn.resource.starts_with("certificate/"));
    Ok((id, arn.ok_or_else(|| ProviderError::unreadable_id("a certificate's ARN"))?.region))
}

pub(crate) async fn certificate(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (id, region) = address(r)?;
    let clients = cx.aws.in_region(region);
    let answer = clients.acm().delete_certificate().certificate_arn(id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("the users of the certificate", used_by(&clients, id).await)).into())
}

async fn used_by(clients: &Clients, certificate: &str) -> Result<Vec<String>> {
    let answer = clients.acm().describe_certificate().certificate_arn(certificate).send().await?;
    Ok(answer.certificate.and_then(|c| c.in_use_by).unwrap_or_default())
}

/// The deployment writes a validation record into each hosted zone that the template names. The record stays, because all
/// certificates of the account for that domain need the same one for their renewal.
pub(crate) async fn left_behind<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut zones = Vec::new();
    for option in r.properties.get("DomainValidationOptions").and_then(Value::as_array).into_iter().flatten() {
        let (Some(domain), Some(zone)) = (option["DomainName"].as_str(), option["HostedZoneId"].as_str()) else { continue };
        let zone = zone.trim_start_matches("/hostedzone/");
        let identity = Identity { resource_type: "AWS::Route53::HostedZone".into(), physical_id: zone.into() };
        if !cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(&identity) && recorded.course != Course::Stays) {
            zones.push((domain, zone));
        }
    }
    if zones.is_empty() {
        return Ok(Vec::new());
    }
    let (id, region) = address(r)?;
    let answer = cx.aws.in_region(region).acm().describe_certificate().certificate_arn(id).send().await?;
    let validations = answer.certificate().into_iter().flat_map(|certificate| certificate.domain_validation_options());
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
