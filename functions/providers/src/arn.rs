//! Checks that a recorded ARN belongs to the region that Ebb calls. Several delete calls succeed for an
//! unknown name: in the wrong region, Ebb would drop the record of a resource that still exists.

use ebb_catalog::is_custom_resource;
use ebb_model::{Arn, Code, DeleteError, Resource, is_account};

use crate::Cx;
use crate::call::{ProviderError, Result};
use crate::ids::{check_id, fits_path, unmasked_id};

/// Refuses an ARN of another region than the one that Ebb calls. An id that is not an ARN passes.
pub(crate) fn same_region(id: &str, cx: &Cx<'_>) -> Result<()> {
    Arn::parse(id).filter(|arn| !arn.region.is_empty()).map_or(Ok(()), |arn| check_region(arn.region, cx.aws.region()))
}

/// Refuses with `WrongRegion` unless the region of an ARN is `region`.
pub(crate) fn check_region(arn_region: &str, region: &str) -> Result<()> {
    let message = || format!("the recorded ARN is in {arn_region}, but the resource is recorded in {region}: no delete issued");
    if arn_region == region { Ok(()) } else { Err(ProviderError::refuse(Code::WrongRegion, message())) }
}

/// Refuses an ARN, or a queue's URL, of another account. The ARN of a subscription names the account of its topic, and the id of
/// a custom resource can be any ARN. So can an id that begins with the principal to which the resource grants something.
pub(crate) fn same_account(resource: &Resource, account: &str) -> Result<(), DeleteError> {
    let id = resource.physical_id.as_str();
    let owner = Arn::parse(id).map(|arn| arn.account).or_else(|| queue_owner(id));
    let can_be_elsewhere = resource.resource_type == "AWS::SNS::Subscription" || is_custom_resource(&resource.resource_type);
    match owner.filter(|owner| is_account(owner) && *owner != account) {
        Some(owner) if !can_be_elsewhere && !begins_with_principal(&resource.resource_type) => {
            let message = format!("the recorded ID belongs to account {owner}: no delete issued");
            Err(DeleteError::fatal(Code::WrongAccount, message))
        }
        _ => Ok(()),
    }
}

/// Refuses a resource whose own ARN or URL, recorded in addition to its id, is elsewhere.
pub(crate) fn same_location(resource: &Resource, account: &str) -> Result<(), DeleteError> {
    for location in &resource.locations {
        location
            .check(&resource.resource_type, account, &resource.region)
            .map_err(|(code, why)| DeleteError::fatal(code, why))?;
    }
    Ok(())
}

/// Says whether the first field of the type's identifier in the registry is a principal.
fn begins_with_principal(resource_type: &str) -> bool {
    let registered = ebb_catalog::registry::find(resource_type).unwrap_or_default();
    registered.identifier.first().is_some_and(|field| field.starts_with("Principal"))
}

/// The account in `https://sqs.{region}.amazonaws.com/{account}/{name}`.
fn queue_owner(url: &str) -> Option<&str> {
    url.strip_prefix("https://sqs.").or_else(|| url.strip_prefix("http://sqs."))?.split('/').nth(1)
}

/// The name in a recorded id. The id is a name, or an ARN of this region with `kind` and the name (`project/web`).
pub(crate) fn any_name_of<'r>(r: &'r Resource, kind: &str, cx: &Cx<'_>) -> Result<&'r str> {
    let id = unmasked_id(r)?;
    same_region(id, cx)?;
    let name = Arn::parse(id).map_or(Some(id), |arn| named(arn.resource, kind));
    name.filter(|name| !name.is_empty()).ok_or_else(|| ProviderError::malformed_id(&format!("a name, or an ARN with {kind}")))
}

/// Returns the name in a recorded id like `any_name_of`, but rejects a name that looks like a dot segment or a broken ARN.
/// It is for the services whose names cannot look like that.
pub(crate) fn name_of<'r>(r: &'r Resource, kind: &str, cx: &Cx<'_>) -> Result<&'r str> {
    let name = any_name_of(r, kind, cx)?;
    check_id(fits_path(name) && !name.starts_with("arn:"), &format!("a name, or an ARN with {kind}")).map(|()| name)
}

/// The text after `kind` in an ARN's resource. Only a `kind` that begins with a colon can follow other parts.
fn named<'a>(resource: &'a str, kind: &str) -> Option<&'a str> {
    resource.split_once(kind).filter(|(before, _)| before.is_empty() || kind.starts_with(':')).map(|(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arn_is_split_into_its_parts() {
        let arn = Arn {
            partition: "aws",
            service: "logs",
            region: "us-east-1",
            account: "123456789012",
            resource: "log-group:/aws/x:*",
        };
        assert_eq!(Arn::parse("arn:aws:logs:us-east-1:123456789012:log-group:/aws/x:*"), Some(arn));
        assert_eq!(Arn::parse("arn:aws:s3:::assets").map(|a| a.resource), Some("assets"));
        for no_arn in ["orders", "a:b:c:d:e:f", "arn:aws:sns:us-east-1:123456789012", "arn:aws:sns:us-east-1:123456789012:"] {
            assert_eq!(Arn::parse(no_arn), None, "{no_arn}");
        }
    }

    #[test]
    fn the_name_is_the_text_after_the_kind() {
        assert_eq!(named("repository/team/repository/web", "repository/"), Some("team/repository/web"));
        assert_eq!(named("autoScalingGroup:6a1f:autoScalingGroupName/web", ":autoScalingGroupName/"), Some("web"));
        assert_eq!(named("snapshot:db:orders", "db:"), None);
        assert_eq!(named("fleet-project/web", "project/"), None);
        assert_eq!(named("project", "project/"), None);
    }
}
