//! WAF. A resource has at most one web ACL, and the delete of an association removes whichever it has. Cloud Control's read only
//! repeats the identifier, so Ebb asks WAF itself, as cdkd does in `src/provisioning/cloud-control/parent-slot.ts`.

use crate::prelude::*;

/// Reads which web ACL the associated resource has now, for the comparison with the record.
pub(crate) async fn current_association(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let resource = match registry_fields(r, ["ResourceArn"])? {
        Some([resource]) => resource,
        None => required(r, "ResourceArn")?,
    };
    // If the resource is missing, Cloud Control's delete finds that out, too.
    let answer = cx.aws.waf().get_web_acl_for_resource().resource_arn(resource).send().await.ignore(cx.known.gone)?;
    Ok(Current::setting(answer.and_then(|answer| answer.web_acl).map(|acl| json!({ "WebACLArn": acl.arn() }))))
}

#[cfg(test)]
mod tests {
    use ebb_model::ProvisionedBy;

    use super::*;
    use crate::testing::{Bench, Script};

    const BALANCER: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/shared/1";
    const OWN: &str = "arn:aws:wafv2:us-east-1:123456789012:regional/webacl/preview/1";
    const READ: &[&str] = &["GetWebACLForResource", "loadbalancer/app/shared/1"];

    fn association() -> Bench {
        let properties = json!({"ResourceArn": BALANCER, "WebACLArn": OWN});
        let mut bench = Bench::new("AWS::WAFv2::WebACLAssociation", &format!("{BALANCER}|{OWN}"), properties);
        (bench.resource.provisioned_by, bench.parent_stays) = (ProvisionedBy::CloudControl, true);
        bench
    }

    fn has(acl: &str) -> Script {
        Script::new().json(READ, 200, json!({"WebACL": {"ARN": acl}}))
    }

    #[tokio::test]
    async fn the_web_acl_of_another_stack_stays_on_a_shared_resource() {
        let answer = association().next(has(&OWN.replace("preview", "platform"))).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{answer:?}");
    }

    #[tokio::test]
    async fn cloud_control_deletes_the_association_if_no_other_has_replaced_it() {
        let missing = Script::new().json_error(READ, "WAFNonexistentItemException", "no");
        for script in [has(OWN), Script::new().json(READ, 200, json!({})), missing] {
            assert_eq!(association().next(script.cloud_control_deletes()).await, Ok(Progress::DELETED));
        }
    }
}
