//! Lambda's interfaces in a subnet or a security group. The endpoint in these tests ignores every filter.

use ebb_model::ErrorKind;
use serde_json::{Value, json};

use super::{Interface, LAMBDAS, done, in_progress, interfaces, list, next, seconds};
use crate::testing::{Bench, Script};

/// A type, its id, the call that AWS refuses, and the filter for its interfaces.
fn cases() -> [(&'static str, &'static str, &'static str, &'static str); 2] {
    [
        ("AWS::EC2::Subnet", "subnet-1", "DeleteSubnet", "Name=subnet-id"),
        ("AWS::EC2::SecurityGroup", "sg-1", "DeleteSecurityGroup", "Name=group-id"),
    ]
}

/// Interfaces of other subnets and groups. Some of them are detached interfaces of Lambda.
fn other_resources() -> Vec<Interface<'static>> {
    vec![
        Interface { id: "eni-far", vpc: "vpc-2", subnet: "subnet-2", group: "sg-2", ..LAMBDAS },
        Interface { id: "eni-near", subnet: "subnet-10", group: "sg-10", ..LAMBDAS },
        Interface { id: "eni-elsewhere", description: "ELB app/web/1", subnet: "subnet-2", group: "sg-2", ..LAMBDAS },
    ]
}

fn refused(action: &str, filter: &str, found: Vec<Interface<'_>>) -> Script {
    let all: Vec<Interface<'_>> = other_resources().into_iter().chain(found).collect();
    let script = Script::new()
        .ec2_error(&[&format!("Action={action}&")], "DependencyViolation", "has dependencies and cannot be deleted")
        .on(&["DescribeNetworkInterfaces", filter], 200, interfaces(&all));
    let no_rules = |script: Script| script.on(&["DescribeSecurityGroups"], 200, groups(json!([])));
    if action == "DeleteSecurityGroup" { no_rules(no_rules(script)) } else { script }
}

fn no_function(script: Script) -> Script {
    script.json_error(&["GET", "/functions/fn-0f3c"], "ResourceNotFoundException", "no")
}

#[test]
fn only_detached_interfaces_of_lambda_are_deleted() {
    for (name, id, action, filter) in cases() {
        let attached = Interface { id: "eni-busy", status: "in-use", ..LAMBDAS };
        let by_hand = Interface { id: "eni-mine", description: "made by hand", ..LAMBDAS };
        let script = no_function(refused(action, filter, vec![LAMBDAS, attached, by_hand])).on(
            &["DeleteNetworkInterface&", "NetworkInterfaceId=eni-free"],
            200,
            done("DeleteNetworkInterface"),
        );
        let mut bench = Bench::new(name, id, json!({}));
        let (callback_delay, note) = in_progress(next(&mut bench, script));
        assert_eq!((callback_delay, note.as_str()), (seconds(3), "removing Lambda's network interface eni-free"), "{name}");
    }
}

#[test]
fn the_delete_waits_for_attached_interfaces_of_lambda() {
    for (name, id, action, filter) in cases() {
        let attached = Interface { id: "eni-busy", status: "in-use", ..LAMBDAS };
        let mut bench = Bench::new(name, id, json!({}));
        let (callback_delay, note) = in_progress(next(&mut bench, no_function(refused(action, filter, vec![attached]))));
        assert_eq!(callback_delay, seconds(15));
        assert!(bench.callback_context.error.is_some(), "the worker waits for the whole delay");
        assert_eq!(note, "AWS can take 45 min to release Lambda's network interface eni-busy");

        let script = Script::new().on(&[&format!("Action={action}&")], 200, done(action));
        assert_eq!(
            next(&mut bench, script),
            Ok(ebb_model::Progress::DELETED),
            "the delete succeeds after the interfaces are detached"
        );
    }
}

/// The interface may have been attached a moment ago, or only Lambda may delete it. That is no reason to fail.
#[test]
fn the_message_names_an_interface_that_cannot_be_deleted() {
    let (name, id, action, filter) = cases()[0];
    for (code, left) in
        [("InvalidNetworkInterface.InUse", true), ("OperationNotPermitted", true), ("InvalidNetworkInterfaceID.NotFound", false)]
    {
        let script = refused(action, filter, vec![LAMBDAS]).ec2_error(&["DeleteNetworkInterface&", "eni-free"], code, "m");
        let (callback_delay, note) = in_progress(next(&mut Bench::new(name, id, json!({})), script));
        assert_eq!(callback_delay, if left { seconds(15) } else { seconds(3) }, "{code}");
        assert_eq!(note.contains(code), left, "{note}");
    }
}

/// The message names each interface with its purpose, its requester and its status. After half an hour the error has the same
/// text.
#[test]
fn the_message_names_interfaces_that_are_not_lambdas() {
    for (name, id, action, filter) in cases() {
        let run = |bench: &mut Bench| {
            let balancer = Interface {
                id: "eni-lb",
                description: "ELB classic",
                status: "in-use",
                more: "<requesterId>amazon-elb</requesterId>",
                ..LAMBDAS
            };
            next(bench, refused(action, filter, vec![balancer]))
        };
        let mut bench = Bench::new(name, id, json!({}));
        let (callback_delay, note) = in_progress(run(&mut bench));
        assert_eq!(callback_delay, seconds(5));
        assert_eq!(note, "in use by eni-lb (ELB classic; owner amazon-elb; in-use)", "{name}");
        bench.pass(1800);
        let error = run(&mut bench).unwrap_err();
        assert_eq!(error.kind, ErrorKind::Fatal);
        assert!(error.message.starts_with("in use by eni-lb"), "{}", error.message);
    }
}

fn groups(all: Value) -> String {
    let items: Vec<String> = all
        .as_array()
        .unwrap()
        .iter()
        .map(|g| {
            let permission = |names: &Value| {
                let names = names.as_str().unwrap_or("sg-none");
                format!("<item><ipProtocol>tcp</ipProtocol><groups><item><groupId>{names}</groupId></item></groups></item>")
            };
            format!(
                "<groupId>{}</groupId><groupName>g</groupName><ipPermissions>{}</ipPermissions><ipPermissionsEgress>{}</ipPermissionsEgress>",
                g["id"].as_str().unwrap(),
                permission(&g["ingress"]),
                permission(&g["egress"])
            )
        })
        .collect();
    list("DescribeSecurityGroups", "securityGroupInfo", &items)
}

/// The delete function does not know whether the stack owns another group, so Ebb never revokes its rules. It revokes the group's own
/// rules, which may block that other group.
#[test]
fn the_message_names_groups_with_rules_for_the_group() {
    let all = json!([
        { "id": "sg-1", "ingress": "sg-1", "egress": "sg-1" },
        { "id": "sg-2", "ingress": "sg-1" },
        { "id": "sg-3", "egress": "sg-1" },
        { "id": "sg-4", "ingress": "sg-10" },
    ]);
    let rule = |id: &str, other: &str| {
        let referenced = format!("<referencedGroupInfo><groupId>{other}</groupId></referencedGroupInfo>");
        format!("<securityGroupRuleId>{id}</securityGroupRuleId><groupId>sg-1</groupId><isEgress>false</isEgress>{referenced}")
    };
    let rules = list("DescribeSecurityGroupRules", "securityGroupRuleSet", &[rule("sgr-1", "sg-1"), rule("sgr-2", "sg-2")]);
    let (name, id, action, filter) = cases()[1];
    for code in ["DependencyViolation", "InvalidGroup.InUse"] {
        let script = Script::new()
            .ec2_error(&[&format!("Action={action}&")], code, "m")
            .on(&["DescribeNetworkInterfaces", filter], 200, interfaces(&other_resources()))
            .on(&["DescribeSecurityGroups", "Name=ip-permission.group-id", "Value.1=sg-1"], 200, groups(all.clone()))
            .on(&["DescribeSecurityGroups", "Name=egress.ip-permission.group-id"], 200, groups(all.clone()))
            .on(&["DescribeSecurityGroupRules", "Name=group-id", "Value.1=sg-1"], 200, rules.clone())
            .on(
                &["RevokeSecurityGroupIngress", "GroupId=sg-1", "SecurityGroupRuleId.1=sgr-2"],
                200,
                "<RevokeSecurityGroupIngressResponse/>",
            );
        let (_, note) = in_progress(next(&mut Bench::new(name, id, json!({})), script));
        let expected = "in use by sg-2 (its ingress rules name this group), sg-3 (its egress rules name this group)";
        assert_eq!(note, expected);
    }
}

#[test]
fn a_closed_fence_keeps_every_interface() {
    let (name, id, ..) = cases()[0];
    let mut bench = Bench::new(name, id, json!({}));
    bench.fence(false);
    let error = next(&mut bench, Script::new()).unwrap_err();
    assert_eq!(error.kind, ErrorKind::FenceClosed);
}

/// A denied read must not mean that the subnet does not exist.
#[test]
fn a_failed_list_of_interfaces_leaves_the_subnet_in_use() {
    let (name, id, action, _) = cases()[0];
    let script = Script::new().ec2_error(&[&format!("Action={action}&")], "DependencyViolation", "m").ec2_error(
        &["DescribeNetworkInterfaces"],
        "InvalidSubnetID.NotFound",
        "an odd answer",
    );
    let (_, note) = in_progress(next(&mut Bench::new(name, id, json!({})), script));
    assert_eq!(note, "in use by something that could not be listed (InvalidSubnetID.NotFound)");
}
