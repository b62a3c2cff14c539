//! IoT. AWS does not delete a policy that is attached to a certificate, a thing group or an identity (API reference, DeletePolicy).
//! Devices get theirs when they are provisioned, so no state has these attachments.

use crate::prelude::*;
use crate::unrecorded;

/// Returns the first 100 attachments of a policy as blockers that Ebb can remove. The delete asks again until there are none.
pub(crate) async fn attachments<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let policy = name_of(r, "policy/", cx)?;
    let page = cx.aws.iot().list_targets_for_policy().policy_name(policy).page_size(100).send().await?;
    let mut found = Vec::new();
    for target in page.targets.unwrap_or_default() {
        let short = Arn::parse(&target).map_or(target.as_str(), |arn| arn.resource);
        let blocker = FoundBlocker::new(unrecorded::added(cx).await?, format!("its attachment to {short}"));
        let blocker = blocker.resource("AWS::IoT::PolicyPrincipalAttachment", format!("{policy}|{target}"));
        found.push(blocker.removed_by(async move {
            cx.aws.iot().detach_policy().policy_name(policy).target(target).send().await.ignore(cx.known.gone)?;
            Ok(())
        }));
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Course;

    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    const CERTIFICATE: &str = "arn:aws:iot:us-east-1:123456789012:cert/6a1f";

    fn attached(targets: &[&str]) -> Script {
        Script::new().json(&["POST", "/policy-targets/devices"], 200, json!({"targets": targets}))
    }

    fn policy() -> Bench {
        Bench::new("AWS::IoT::Policy", "devices", json!({}))
    }

    #[tokio::test]
    async fn only_an_attachment_that_the_stack_does_not_record_is_refused() {
        let mut bench = policy();
        let Preflight::Refuses { reason, message } = bench.preflight(&attached(&[CERTIFICATE])).await else { panic!() };
        assert!(reason == Code::DataGuard && message.contains("cert/6a1f"), "{message}");
        bench.inventory.add("AWS::IoT::PolicyPrincipalAttachment", &format!("devices|{CERTIFICATE}"), Course::Goes);
        assert_eq!(bench.preflight(&attached(&[CERTIFICATE])).await, Preflight::Clear);
    }

    #[tokio::test]
    async fn delete_data_detaches_the_policy_before_its_delete() {
        let mut bench = policy();
        bench.run.options.delete_data = true;
        in_progress(bench.next(attached(&[CERTIFICATE]).on(&["POST", "/target-policies/devices", CERTIFICATE], 200, "")).await);
        assert!(matches!(bench.next(attached(&[]).cloud_control_deletes()).await, Ok(Progress::Deleted { .. })));
    }

    #[tokio::test]
    async fn a_role_that_may_not_ask_leaves_the_decision_to_aws() {
        let script = Script::new().json_error(&["/policy-targets/"], "AccessDeniedException", "no").cloud_control_deletes();
        assert_eq!(policy().next(script).await, Ok(Progress::DELETED));
    }
}
