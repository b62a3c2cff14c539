//! What GuardDuty puts into a VPC, and what only looks like it.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::json;

use super::{Interface, LAMBDAS, done, in_progress, interfaces, list, next};
use crate::testing::{Bench, Script};

const SERVICE: &str = "com.amazonaws.us-east-1.guardduty-data";
const GROUP: &str = "GuardDutyManagedSecurityGroup-vpc-1";
const TAG: &str = "<tagSet><item><key>GuardDutyManaged</key><value>true</value></item></tagSet>";
const DELETE_ENDPOINT: &[&str] = &["DeleteVpcEndpoints", "VpcEndpointId.1=vpce-gd"];
const DELETE_GROUP: &[&str] = &["DeleteSecurityGroup", "GroupId=sg-gd"];
const OF_ENDPOINT: Interface<'_> =
    Interface { id: "eni-gd", description: "VPC Endpoint Interface vpce-gd", status: "in-use", ..LAMBDAS };

fn endpoint(service: &str, state: &str, tags: &str) -> String {
    format!(
        "<vpcEndpointId>vpce-gd</vpcEndpointId><vpcId>vpc-1</vpcId><serviceName>{service}</serviceName><state>{state}</state>\
         <subnetIdSet><item>subnet-1</item></subnetIdSet><networkInterfaceIdSet><item>eni-gd</item></networkInterfaceIdSet>{tags}"
    )
}

fn managed(state: &str) -> String {
    endpoint(SERVICE, state, TAG)
}

fn group(name: &str, tags: &str) -> String {
    format!("<groupId>sg-gd</groupId><groupName>{name}</groupName><vpcId>vpc-1</vpcId>{tags}")
}

fn refused(call: &str, found: &[Interface<'_>], endpoints: &[String]) -> Script {
    Script::new()
        .ec2_error(&[call], "DependencyViolation", "it has dependencies")
        .on(&["DescribeNetworkInterfaces"], 200, interfaces(found))
        .on(&["DescribeVpcEndpoints", "vpc-1"], 200, list("DescribeVpcEndpoints", "vpcEndpointSet", endpoints))
}

fn subnet_with(endpoint: String) -> Script {
    refused("DeleteSubnet", &[OF_ENDPOINT], &[endpoint])
}

fn vpc_with(found: &[Interface<'_>], endpoints: &[String], groups: &[String]) -> Script {
    let groups = list("DescribeSecurityGroups", "securityGroupInfo", groups);
    refused("DeleteVpc&", found, endpoints).on(&["DescribeSecurityGroups"], 200, groups)
}

fn subnet(vpc_goes: bool) -> Bench {
    let mut bench = Bench::new("AWS::EC2::Subnet", "subnet-1", json!({"VpcId": "vpc-1"}));
    bench.whole_goes = vpc_goes;
    bench
}

fn vpc() -> Bench {
    Bench::new("AWS::EC2::VPC", "vpc-1", json!({}))
}

fn names_guard_duty(progress: &Progress) -> bool {
    matches!(progress, Progress::Deleted { note: Some(note), .. } if note.contains("GuardDuty"))
}

#[test]
fn a_subnet_of_a_vpc_that_goes_deletes_the_endpoint_once() {
    let mut bench = subnet(true);
    let deletes = subnet_with(managed("available")).on(DELETE_ENDPOINT, 200, done("DeleteVpcEndpoints"));
    assert_eq!(in_progress(next(&mut bench, deletes)).1, "removing GuardDuty's endpoint vpce-gd");
    let waits = in_progress(next(&mut bench, subnet_with(managed("deleting")))).1;
    assert_eq!(waits, "AWS can take 20 min to release GuardDuty's endpoint vpce-gd");
    assert!(names_guard_duty(&next(&mut bench, Script::new().on(&["DeleteSubnet"], 200, done("DeleteSubnet"))).unwrap()));
}

#[test]
fn a_vpc_that_stays_keeps_the_endpoint_and_its_subnet_does_not_wait() {
    let error = next(&mut subnet(false), subnet_with(managed("available"))).unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
    assert!(error.message.contains("vpce-gd") && error.message.contains("does not delete vpc-1"), "{}", error.message);
    // Someone else deletes it.
    in_progress(next(&mut subnet(false), subnet_with(managed("deleting"))));
}

#[test]
fn an_endpoint_that_only_looks_like_guard_dutys_stays() {
    let others = [
        endpoint(SERVICE, "available", ""),
        endpoint(SERVICE, "available", &TAG.replace("true", "false")),
        endpoint("com.amazonaws.us-east-1.ssm", "available", TAG),
    ];
    for other in others {
        for (mut bench, script) in [(subnet(true), subnet_with(other.clone())), (vpc(), vpc_with(&[], &[other], &[]))] {
            let error = next(&mut bench, script).unwrap_err();
            assert!(error.reason == Code::NotEmpty && error.message.contains("endpoint vpce-gd of com."), "{error}");
        }
    }
    let elsewhere = subnet_with(managed("available").replace("vpc-1", "vpc-2"));
    assert!(in_progress(next(&mut subnet(true), elsewhere)).1.ends_with("the deleted endpoint vpce-gd"));
}

#[test]
fn a_guardrail_or_another_state_keeps_the_endpoint() {
    let protected = TAG.replace("</tagSet>", "<item><key>ebb:protect</key><value>true</value></item></tagSet>");
    let error = next(&mut subnet(true), subnet_with(endpoint(SERVICE, "available", &protected))).unwrap_err();
    assert_eq!(error.message, "it is blocked by GuardDuty's endpoint vpce-gd that a guardrail covers, which Ebb does not remove");
    let mut bench = subnet(true);
    bench.inventory.other_stack_ids.push("vpce-gd".into());
    let error = next(&mut bench, subnet_with(managed("available"))).unwrap_err();
    assert_eq!(error.message, "it is blocked by GuardDuty's endpoint vpce-gd of the stack Other, which Ebb does not remove");
}

#[test]
fn a_role_that_may_not_delete_the_endpoint_does_not_wait() {
    let script = subnet_with(managed("available")).ec2_error(DELETE_ENDPOINT, "UnauthorizedOperation", "no");
    assert_eq!(next(&mut subnet(true), script).unwrap_err().reason, Code::Denied);
}

#[test]
fn a_vpc_deletes_the_endpoint_and_then_the_group_however_long_that_takes() {
    let (mut bench, groups) = (vpc(), [group(GROUP, TAG), group("default", "")]);
    let script = vpc_with(&[OF_ENDPOINT], &[managed("available")], &groups).on(DELETE_ENDPOINT, 200, done("DeleteVpcEndpoints"));
    in_progress(next(&mut bench, script));
    bench.pass(600);
    in_progress(next(&mut bench, vpc_with(&[OF_ENDPOINT], &[managed("deleting")], &groups)));
    let in_use = vpc_with(&[], &[], &groups).ec2_error(DELETE_GROUP, "DependencyViolation", "has a dependent object");
    in_progress(next(&mut bench, in_use));
    let script = vpc_with(&[], &[managed("deleted")], &groups).on(DELETE_GROUP, 200, done("DeleteSecurityGroup"));
    assert_eq!(in_progress(next(&mut bench, script)).1, "removing GuardDuty's security group sg-gd");
    assert!(names_guard_duty(&next(&mut bench, Script::new().on(&["DeleteVpc&"], 200, done("DeleteVpc"))).unwrap()));
}

#[test]
fn a_vpc_with_anything_else_in_it_keeps_what_guard_duty_made() {
    let instance = Interface { id: "eni-other", description: "an instance", ..OF_ENDPOINT };
    for script in [
        vpc_with(&[OF_ENDPOINT, instance], &[managed("available")], &[group(GROUP, TAG)]),
        vpc_with(&[], &[], &[group(GROUP, "")]),
        vpc_with(&[], &[], &[group("web", TAG)]),
        refused("DeleteVpc&", &[], &[managed("available")]).ec2_error(&["DescribeSecurityGroups"], "UnauthorizedOperation", "no"),
    ] {
        assert!(in_progress(next(&mut vpc(), script)).1.starts_with("in use by"));
    }
}

#[test]
fn a_fence_that_closes_after_the_refused_delete_stops_the_removal() {
    for (mut bench, script) in
        [(subnet(true), subnet_with(managed("available"))), (vpc(), vpc_with(&[], &[], &[group(GROUP, TAG)]))]
    {
        bench.close_after(0);
        assert_eq!(next(&mut bench, script).unwrap_err().kind, ErrorKind::FenceClosed);
    }
}
