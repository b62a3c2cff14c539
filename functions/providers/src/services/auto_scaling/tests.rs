use ebb_model::{Code, ErrorKind, Preflight, Progress, ProvisionedBy};
use serde_json::json;

use crate::testing::{Bench, Script, assert_not_addressed, assert_protection};

const DESCRIBE: &[&str] = &["Action=DescribeAutoScalingGroups&", "AutoScalingGroupNames.member.1=web"];
const FORCED: &[&str] = &["Action=DeleteAutoScalingGroup&", "AutoScalingGroupName=web", "ForceDelete=true"];
const UNFORCED: &[&str] = &["Action=DeleteAutoScalingGroup&", "AutoScalingGroupName=web", "ForceDelete=false"];
const PROTECTED: &str = "The group cannot be deleted while deletion protection is on";

fn done(action: &str) -> String {
    format!("<{action}Response><ResponseMetadata><RequestId>r</RequestId></ResponseMetadata></{action}Response>")
}

fn member(name: &str, protection: &str, instances: &[&str], status: &str) -> String {
    let instances: String = instances.iter().map(|id| format!("<member><InstanceId>{id}</InstanceId></member>")).collect();
    let status = if status.is_empty() { String::new() } else { format!("<Status>{status}</Status>") };
    format!(
        "<member><AutoScalingGroupName>{name}</AutoScalingGroupName><DeletionProtection>{protection}</DeletionProtection>\
         <Instances>{instances}</Instances>{status}</member>"
    )
}

fn groups(members: &[String]) -> String {
    format!(
        "<DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><AutoScalingGroups>{}</AutoScalingGroups>\
         </DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>",
        members.concat()
    )
}

/// Another group is listed too, because an endpoint may ignore the name in the request.
fn found(protection: &str, instances: &[&str]) -> String {
    groups(&[member("webs", "none", &["i-far"], ""), member("web", protection, instances, "")])
}

fn deleting() -> String {
    groups(&[member("web", "none", &["i-1"], "Delete in progress")])
}

fn none() -> String {
    groups(&[])
}

fn group() -> Bench {
    Bench::new("AWS::AutoScaling::AutoScalingGroup", "web", json!({}))
}

fn unprotecting() -> Bench {
    let mut bench = group();
    bench.run.options.remove_protection = true;
    bench
}

/// A group without protection is read twice: once for its protection and once for its delete.
fn unprotected(instances: &[&str]) -> Script {
    Script::new().on(DESCRIBE, 200, found("none", instances)).on(DESCRIBE, 200, found("none", instances))
}

fn release(id: &str) -> String {
    format!("InstanceId={id}")
}

trait Scaling: Sized {
    /// The call that switches off the termination protection of an instance.
    fn unprotects(self, id: &str) -> Self;

    /// The reads before the delete of a group with this protection and one instance without any.
    fn has_instance(self, protection: &str) -> Self;
}

impl Scaling for Script {
    fn has_instance(self, protection: &str) -> Self {
        let wants = ["Action=DescribeInstanceAttribute&", "InstanceId=i-1", "disableApiTermination"];
        self.on(DESCRIBE, 200, found(protection, &["i-1"])).on(&wants, 200, "<DescribeInstanceAttributeResponse/>")
    }

    fn unprotects(self, id: &str) -> Self {
        self.on(
            &["Action=ModifyInstanceAttribute&", &release(id), "DisableApiTermination.Value=false"],
            200,
            "<ModifyInstanceAttributeResponse><return>true</return></ModifyInstanceAttributeResponse>",
        )
    }
}

fn is_in_progress(progress: &Result<Progress, ebb_model::DeleteError>) -> bool {
    matches!(progress, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 15)
}

#[tokio::test]
async fn a_group_is_deleted_with_its_instances_and_polled_until_it_is_not_listed() {
    for id in ["web", "arn:aws:autoscaling:us-east-1:123456789012:autoScalingGroup:6a1f:autoScalingGroupName/web"] {
        let script = Script::new()
            .has_instance("none")
            .on(FORCED, 200, done("DeleteAutoScalingGroup"))
            .on(DESCRIBE, 200, deleting())
            .on(DESCRIBE, 200, none());
        let mut bench = Bench::new("AWS::AutoScaling::AutoScalingGroup", id, json!({}));
        assert!(is_in_progress(&bench.delete(&script).await));
        bench.pass(15);
        assert!(is_in_progress(&bench.delete(&script).await));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_group_counts_as_deleted() {
    for listed in [none(), groups(&[member("webs", "none", &["i-far"], "")])] {
        let script = Script::new().on(DESCRIBE, 200, listed);
        assert_eq!(group().delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
}

// A missing group gives a ValidationError like many other errors: only its message tells the difference.
#[tokio::test]
async fn only_the_message_of_a_validation_error_says_that_the_group_is_missing() {
    for (text, gone) in [
        ("AutoScalingGroup name not found - AutoScalingGroup 'web' not found", true),
        ("The group does not exist", true),
        ("Value at 'name' failed to satisfy constraint", false),
    ] {
        let script = Script::new().has_instance("none").query_error(FORCED, "ValidationError", text);
        let progress = group().delete(&script).await;
        assert_eq!(progress.clone().ok() == Some(Progress::AlreadyGone), gone, "{text}: {progress:?}");
        assert_eq!(progress.is_err(), !gone);
    }
}

#[tokio::test]
async fn a_delete_without_effect_is_sent_again() {
    let script = Script::new()
        .has_instance("none")
        .on(FORCED, 200, done("DeleteAutoScalingGroup"))
        .has_instance("none")
        .on(FORCED, 200, done("DeleteAutoScalingGroup"))
        .on(DESCRIBE, 200, none());
    let mut bench = group();
    assert!(is_in_progress(&bench.delete(&script).await));
    assert!(is_in_progress(&bench.delete(&script).await));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn other_errors_are_final() {
    let script = Script::new().has_instance("none").query_error(FORCED, "AccessDenied", "no");
    assert_eq!(group().delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
}

#[tokio::test]
async fn a_protected_group_is_kept_without_remove_protection() {
    for level in ["prevent-all-deletion", "prevent-force-deletion"] {
        let script = Script::new().has_instance(level).query_error(FORCED, "ValidationError", PROTECTED);
        let error = group().delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
        assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
        script.assert_done();
    }
}

// This level only protects a group that has instances.
#[tokio::test]
async fn an_empty_group_is_deleted_without_force_if_force_is_forbidden() {
    let script =
        Script::new().on(DESCRIBE, 200, found("prevent-force-deletion", &[])).on(UNFORCED, 200, done("DeleteAutoScalingGroup"));
    assert!(is_in_progress(&group().delete(&script).await));
    script.assert_done();
}

#[tokio::test]
async fn many_instances_are_unprotected_in_several_calls() {
    let ids = ["i-3", "i-1", "i-2"];
    let mut bench = unprotecting();
    bench.soft_budget = 0;
    for id in ["i-1", "i-2"] {
        let answer = bench.next(unprotected(&ids).unprotects(id)).await;
        assert!(matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.is_zero()), "{answer:?}");
    }
    let script = unprotected(&ids).unprotects("i-3");
    assert!(is_in_progress(&bench.next(script.on(FORCED, 200, done("DeleteAutoScalingGroup"))).await));
}

// A new instance is unprotected too, in any position of the sorted ids. Otherwise it would continue to run.
#[tokio::test]
async fn all_instances_are_unprotected_again_if_the_group_changed() {
    for ids in [&["i-0", "i-2", "i-3"][..], &["i-0", "i-1", "i-2", "i-3"], &["i-3"]] {
        let mut bench = unprotecting();
        bench.soft_budget = 0;
        let script = unprotected(&["i-1", "i-2", "i-3"]).unprotects("i-1");
        assert!(matches!(bench.next(script).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.is_zero()));
        bench.soft_budget = 10_000;
        let script = ids.iter().fold(unprotected(ids), |script, id| script.unprotects(id));
        assert!(is_in_progress(&bench.next(script.on(FORCED, 200, done("DeleteAutoScalingGroup"))).await), "{ids:?}");
    }
}

// Cloud Control can neither remove the protection nor force the delete.
#[tokio::test]
async fn with_remove_protection_the_provider_deletes_a_group_of_cloud_control() {
    let mut bench = unprotecting();
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    let script = Script::new().on(DESCRIBE, 200, none()).on(DESCRIBE, 200, none());
    assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();

    let mut bench = group();
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    let script = Script::new().otherwise(400, r#"{"__type":"AccessDeniedException","message":"no"}"#);
    assert!(bench.delete(&script).await.is_err());
    assert!(!script.seen().iter().any(|call| call.contains("DeleteAutoScalingGroup")), "{:?}", script.seen());
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    let with = |id: &str| Bench::new("AWS::AutoScaling::AutoScalingGroup", id, json!({}));
    let other_region = "arn:aws:autoscaling:eu-west-1:123456789012:autoScalingGroup:6a1f:autoScalingGroupName/web";
    assert_not_addressed(with(other_region), Code::WrongRegion).await;
    assert_not_addressed(with(""), Code::MalformedPhysicalId).await;
    assert_not_addressed(with("arn:aws:autoscaling:us-east-1:1:scalingPolicy:6a1f"), Code::MalformedPhysicalId).await;
    assert_not_addressed(with("***"), Code::MaskedAddress).await;
}

#[tokio::test]
async fn a_closed_fence_allows_only_reads() {
    let script = unprotected(&["i-1", "i-2"]).unprotects("i-1");
    let mut bench = unprotecting();
    bench.close_after(1);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    script.assert_done();
}

// A group gets its former level back. A forced delete would leave an instance with termination protection running.
#[tokio::test]
async fn the_protections_of_a_group_and_its_instances_are_switched() {
    for level in ["prevent-all-deletion", "prevent-force-deletion"] {
        let reads = |script: Script, on| script.on(DESCRIBE, 200, found(if on { level } else { "none" }, &["i-2", "i-1"]));
        let sets = |script: Script, on| {
            let to = format!("DeletionProtection={}", if on { level } else { "none" });
            script.on(&["Action=UpdateAutoScalingGroup&", &to], 200, done("UpdateAutoScalingGroup"))
        };
        let fails = |script: Script| {
            let released = reads(script, false).unprotects("i-1");
            let gone =
                released.ec2_error(&["Action=ModifyInstanceAttribute&", "InstanceId=i-2"], "InvalidInstanceID.NotFound", "no");
            gone.query_error(FORCED, "AccessDenied", "no")
        };
        assert_protection(group, &reads, &sets, &fails).await;
    }
    // An empty group needs no forced delete, so this level does not protect it.
    for (level, refuses) in [("prevent-all-deletion", true), ("prevent-force-deletion", false)] {
        let script = Script::new().otherwise(200, &found(level, &[]));
        assert_eq!(group().preflight(&script).await != Preflight::Clear, refuses, "{level}");
    }
}

#[tokio::test]
async fn a_bound_run_unprotects_an_instance_only_if_its_plan_shows_that() {
    for is_on in [true, false] {
        let attribute = format!("<disableApiTermination><value>{is_on}</value></disableApiTermination>");
        let answer = format!("<DescribeInstanceAttributeResponse>{attribute}</DescribeInstanceAttributeResponse>");
        let reads = || unprotected(&["i-1"]).on(&["Action=DescribeInstanceAttribute&"], 200, &answer);
        let mut plan = unprotecting();
        plan.run.dry_run = true;
        assert_eq!(plan.plans_to_unprotect(&reads().otherwise(200, "<DescribeVolumesResponse/>")).await, is_on);

        let mut bound = unprotecting();
        bound.protection_stays = true;
        if is_on {
            assert_eq!(bound.delete(&reads()).await.unwrap_err().reason, Code::NotInPlan);
        } else {
            assert!(is_in_progress(&bound.delete(&reads().on(FORCED, 200, done("DeleteAutoScalingGroup"))).await));
        }
    }
}
