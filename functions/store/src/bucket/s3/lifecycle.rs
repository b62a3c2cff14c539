//! Reads a lifecycle rule of S3: <https://docs.aws.amazon.com/AmazonS3/latest/API/API_LifecycleRule.html>

use aws_sdk_s3::types::{ExpirationStatus, LifecycleRule};
use ebb_model::Instant;
use ebb_model::aws::{Expiry, ExpiryRule};
use ebb_model::time::days;

/// Returns the rule's prefix and expiry, or `None` if it deletes no current object, or only those with a tag. Ebb's objects have
/// none, and can have any size.
pub(super) fn expiry_rule(rule: &LifecycleRule) -> Option<ExpiryRule> {
    let (filter, expiration) = (rule.filter(), rule.expiration()?);
    let and = filter.and_then(|filter| filter.and());
    let needs_tag = filter.is_some_and(|filter| filter.tag().is_some()) || and.is_some_and(|and| !and.tags().is_empty());
    if *rule.status() != ExpirationStatus::Enabled || needs_tag {
        return None;
    }
    let expiry = match (expiration.days(), expiration.date()) {
        (Some(count @ 1..), _) => Expiry::After(days(count.unsigned_abs().into())),
        (_, Some(date)) => Expiry::At(Instant::from_secs(date.secs().unsigned_abs())),
        _ => return None,
    };
    #[expect(deprecated, reason = "S3 returns a rule in the form in which someone has written it")]
    let prefix = and.and_then(|and| and.prefix()).or(filter.and_then(|filter| filter.prefix())).or(rule.prefix());
    Some(ExpiryRule { id: rule.id().unwrap_or_default().to_owned(), prefix: prefix.unwrap_or_default().to_owned(), expiry })
}

#[cfg(test)]
mod tests {
    use aws_sdk_s3::types::{LifecycleExpiration, LifecycleRuleAndOperator, LifecycleRuleFilter, Tag};

    use super::*;

    #[test]
    fn only_an_enabled_rule_that_expires_untagged_objects_counts() {
        let week = LifecycleExpiration::builder().days(7).build();
        let markers = LifecycleExpiration::builder().expired_object_delete_marker(true).build();
        let tag = Tag::builder().key("temporary").value("true").build().unwrap();
        let sized = LifecycleRuleAndOperator::builder().prefix("ebb/").object_size_less_than(1000).build();
        let filter = LifecycleRuleFilter::builder;
        for (status, expiration, filter, prefix) in [
            (ExpirationStatus::Enabled, &week, filter(), Some("")),
            (ExpirationStatus::Enabled, &week, filter().prefix("ebb/kept/"), Some("ebb/kept/")),
            (ExpirationStatus::Enabled, &week, filter().and(sized), Some("ebb/")),
            (ExpirationStatus::Enabled, &week, filter().tag(tag), None),
            (ExpirationStatus::Enabled, &markers, filter(), None),
            (ExpirationStatus::Disabled, &week, filter(), None),
        ] {
            let rule = LifecycleRule::builder().status(status).expiration(expiration.clone()).filter(filter.build()).build();
            assert_eq!(expiry_rule(&rule.unwrap()).map(|rule| rule.prefix).as_deref(), prefix);
        }
    }
}
