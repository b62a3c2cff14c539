use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::json;

use crate::testing::{Bench, Script, assert_not_addressed, assert_protection};

const LISTENER: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:listener/app/web/1/2";
const LOAD_BALANCER: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/web/1";
const TARGET_GROUP: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/3";

const DELETE: &[&str] = &["Action=DeleteLoadBalancer&", "loadbalancer%2Fapp%2Fweb%2F1"];
const READ: &[&str] = &["Action=DescribeLoadBalancerAttributes&", "loadbalancer%2Fapp%2Fweb%2F1"];
const OFF: &[&str] = &["Action=ModifyLoadBalancerAttributes&", "Key=deletion_protection.enabled", "Value=false"];
const ON: &[&str] = &["Action=ModifyLoadBalancerAttributes&", "Key=deletion_protection.enabled", "Value=true"];
const PROTECTED: &str = "Load balancer 'app/web/1' cannot be deleted because deletion protection is enabled";

fn done(action: &str) -> String {
    format!("<{action}Response><{action}Result/></{action}Response>")
}

fn attributes(protected: bool) -> String {
    format!(
        "<DescribeLoadBalancerAttributesResponse><DescribeLoadBalancerAttributesResult><Attributes>\
         <member><Key>access_logs.s3.enabled</Key><Value>true</Value></member>\
         <member><Key>deletion_protection.enabled</Key><Value>{protected}</Value></member>\
         </Attributes></DescribeLoadBalancerAttributesResult></DescribeLoadBalancerAttributesResponse>"
    )
}

fn load_balancer() -> Bench {
    Bench::new("AWS::ElasticLoadBalancingV2::LoadBalancer", LOAD_BALANCER, json!({}))
}

/// A type: its bench, its delete call, and the codes which mean that it is already deleted.
type Case = (fn() -> Bench, &'static str, &'static [&'static str]);

fn cases() -> [Case; 3] {
    [
        (
            || Bench::new("AWS::ElasticLoadBalancingV2::Listener", LISTENER, json!({})),
            "DeleteListener",
            &["ListenerNotFound", "ListenerNotFoundException", "LoadBalancerNotFound"],
        ),
        (load_balancer, "DeleteLoadBalancer", &["LoadBalancerNotFound", "LoadBalancerNotFoundException"]),
        (
            || Bench::new("AWS::ElasticLoadBalancingV2::TargetGroup", TARGET_GROUP, json!({})),
            "DeleteTargetGroup",
            &["TargetGroupNotFound", "TargetGroupNotFoundException"],
        ),
    ]
}

// The subnets wait for the network interfaces that AWS deletes later.
#[tokio::test]
async fn one_call_deletes_each() {
    for (new_bench, action, gone) in cases() {
        let call = format!("Action={action}&");
        let script = Script::new().on(&[&call, "Arn=arn%3Aaws%3Aelasticloadbalancing"], 200, done(action));
        assert_eq!(new_bench().delete(&script).await, Ok(Progress::DELETED), "{action}");
        script.assert_done();
        for code in gone {
            let script = Script::new().query_error(&[&call], code, "no");
            assert_eq!(new_bench().delete(&script).await, Ok(Progress::AlreadyGone), "{action} {code}");
        }
        for (code, kind) in [("AccessDenied", ErrorKind::Denied), ("ValidationError", ErrorKind::Fatal)] {
            let script = Script::new().query_error(&[&call], code, "no");
            assert_eq!(new_bench().delete(&script).await.map_err(|e| e.kind), Err(kind), "{action}");
        }
    }
}

// The delete of an unknown target group succeeds too, so its ARN must be of this region and kind.
#[tokio::test]
async fn an_arn_of_another_kind_or_region_makes_no_call() {
    for (new_bench, ..) in cases() {
        let with = |id: &str| {
            let mut bench = new_bench();
            bench.resource.physical_id = id.into();
            bench
        };
        for id in ["web", "", "arn:aws:elasticloadbalancing:us-east-1:1:rule/web", "arn:aws:elasticloadbalancing:us-east-1:1:"] {
            assert_not_addressed(with(id), Code::MalformedPhysicalId).await;
        }
        assert_not_addressed(with("***"), Code::MaskedAddress).await;
        assert_not_addressed(with(&new_bench().resource.physical_id.replace("us-east-1", "eu-west-1")), Code::WrongRegion).await;
    }
}

#[tokio::test]
async fn the_message_names_the_load_balancers_of_a_target_group() {
    let group = |arn: &str, by: &str| {
        format!(
            "<member><TargetGroupArn>{arn}</TargetGroupArn><LoadBalancerArns><member>{by}</member></LoadBalancerArns></member>"
        )
    };
    let other = LOAD_BALANCER.replace("web", "other");
    let groups = format!(
        "<DescribeTargetGroupsResponse><DescribeTargetGroupsResult><TargetGroups>{}{}</TargetGroups></DescribeTargetGroupsResult>\
         </DescribeTargetGroupsResponse>",
        group(&TARGET_GROUP.replace("web", "other"), &other),
        group(TARGET_GROUP, LOAD_BALANCER)
    );
    let failing = || {
        Script::new().query_error(&["Action=DeleteTargetGroup&"], "ResourceInUse", "in use").on(
            &["Action=DescribeTargetGroups&", "targetgroup%2Fweb%2F3"],
            200,
            groups.clone(),
        )
    };
    let [.., (target_group, ..)] = cases();
    let progress = target_group().delete(&failing()).await;
    let named = "in use by app/web/1 (load balancer)";
    assert!(matches!(&progress, Ok(Progress::InProgress { message: note, .. }) if *note == named), "{progress:?}");
}

#[tokio::test]
async fn a_protected_load_balancer_is_kept_without_remove_protection() {
    let script = Script::new().query_error(DELETE, "OperationNotPermitted", PROTECTED);
    let error = load_balancer().delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
    assert!(error.message.starts_with("deletion protection is on") && error.message.contains(PROTECTED), "{}", error.message);
    script.assert_done();
}

#[tokio::test]
async fn the_protection_of_a_load_balancer_is_switched() {
    let reads = |script: Script, on| script.on(READ, 200, attributes(on));
    let sets = |script: Script, on| script.on(if on { ON } else { OFF }, 200, done("ModifyLoadBalancerAttributes"));
    assert_protection(load_balancer, &reads, &sets, &|script| script.query_error(DELETE, "AccessDenied", "no")).await;
    let missing = Script::new().query_error(READ, "LoadBalancerNotFound", "no");
    assert_eq!(load_balancer().preflight(&missing).await, Preflight::Clear);
}

/// The record has the form that cdkd 0.390.2 writes for `listener.addCertificates`.
fn added_certificates(region: &str, certificates: &[&str]) -> Bench {
    let listener = format!("arn:aws:elasticloadbalancing:{region}:123456789012:listener/app/shared/1/2");
    let certificates = Vec::from_iter(certificates.iter().map(|arn| json!({"CertificateArn": arn})));
    let properties = json!({"ListenerArn": listener, "Certificates": certificates});
    Bench::new("AWS::ElasticLoadBalancingV2::ListenerCertificate", "Second-1961cfb9326e", properties)
}

#[tokio::test]
async fn each_recorded_certificate_is_removed_from_the_listener() {
    const REMOVE: &str = "RemoveListenerCertificates";
    let script = Script::new().query(&[REMOVE, "shared%2F1%2F2", "CertificateArn=shop"], REMOVE, "");
    let script = script.query(&[REMOVE, "shared%2F1%2F2", "CertificateArn=admin"], REMOVE, "");
    assert_eq!(added_certificates("us-east-1", &["shop", "admin"]).next(script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_masked_certificate_or_a_listener_of_another_region_gets_no_call() {
    let answer = added_certificates("us-east-1", &["shop", "***"]).next(Script::new()).await;
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MissingAddress, .. })), "{answer:?}");
    assert_eq!(added_certificates("eu-west-1", &["shop"]).next(Script::new()).await.unwrap_err().reason, Code::WrongRegion);
}
