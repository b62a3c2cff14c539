//! Certificate Manager. A certificate for CloudFront is always in us-east-1, so Ebb calls the region in the certificate's ARN.

use crate::prelude::*;

pub(crate) async fn certificate(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = physical_id(r, "a certificate's ARN")?;
    let arn = Arn::parse(id).filter(|arn| !arn.region.is_empty() && arn.resource.starts_with("certificate/"));
    let arn = arn.ok_or_else(|| ProviderError::unreadable_id("a certificate's ARN"))?;
    let clients = cx.aws.in_region(arn.region);
    let answer = clients.acm().delete_certificate().certificate_arn(id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("the users of the certificate", used_by(&clients, id).await)).into())
}

async fn used_by(clients: &Clients, certificate: &str) -> Result<Vec<String>> {
    let answer = clients.acm().describe_certificate().certificate_arn(certificate).send().await?;
    Ok(answer.certificate.and_then(|c| c.in_use_by).unwrap_or_default())
}

#[cfg(test)]
mod tests;
