//! The domains of a user pool: one with Cognito's suffix, and a custom one. AWS does not delete a pool that has one.

use aws_sdk_cognitoidentityprovider::types::DomainStatusType;

use crate::prelude::*;
use crate::unrecorded;

/// Behind a custom domain is a CloudFront distribution, which AWS deletes within minutes.
const RELEASED: Duration = Duration::from_secs(1200);

/// Returns the pool's domains as blockers that Ebb can remove, or waits for if they are already being deleted.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let pool = physical_id(r, "a user pool id")?;
    let described = super::describe(pool, cx).await?;
    let mut found = Vec::new();
    for domain in [described.domain, described.custom_domain].into_iter().flatten() {
        let class = if is_deleting(&domain, cx).await? { Class::Released(RELEASED) } else { unrecorded::added(cx).await? };
        let blocker = FoundBlocker::new(class, format!("the domain {domain}")).resource("AWS::Cognito::UserPoolDomain", &domain);
        found.push(blocker.removed_by(remove(pool, domain, cx)));
    }
    Ok(found)
}

/// Says whether the domain is being deleted.
/// The role of an older version may not read the status, but it may delete the domain. Then only Ebb's own call is known.
async fn is_deleting(domain: &str, cx: &Cx<'_>) -> Result<bool> {
    let answer = cx.aws.cognito().describe_user_pool_domain().domain(domain).send().await;
    Ok(match contents::unless_denied(unless_gone(answer.about_another_resource(), cx), cx)? {
        Some(found) => found.and_then(|found| found.domain_description?.status) == Some(DomainStatusType::Deleting),
        None => cx.callback_context.blockers.as_ref().is_some_and(|done| done.removed.is_some()),
    })
}

/// Deletes a domain of the pool. A missing one is no error.
async fn remove(pool: &str, domain: String, cx: &Cx<'_>) -> Result<()> {
    cx.aws.cognito().delete_user_pool_domain().user_pool_id(pool).domain(domain).send().await.ignore(cx.known.gone)?;
    Ok(())
}
