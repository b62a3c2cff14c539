//! Whose the interfaces in a subnet are, in the check and in the delete.

use ebb_model::provider::blockers::{Action, Course, Identity};
use ebb_model::{Code, Preflight};
use serde_json::json;

use super::{Interface, LAMBDAS, in_progress, interfaces, list, next, wait};
use crate::testing::{Bench, Script};

const BALANCER: &str = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/web/5bd1";
const REFUSE: Option<Action> = Some(Action::Refuse(Code::NotEmpty));
const WARN: Option<Action> = Some(Action::Warn);
const UUID: &str = "30bb1fd5-e726-4d80-9ff2-52fd62cd548c";

fn minutes(minutes: u64) -> Option<Action> {
    Some(Action::Wait { seconds: minutes * 60 })
}

/// A subnet in a run with these other resources.
fn subnet(recorded: &[(&str, &str, Course)]) -> Bench {
    let mut bench = Bench::new("AWS::EC2::Subnet", "subnet-1", json!({"VpcId": "vpc-1"}));
    bench.inventory.add("AWS::EC2::Subnet", "subnet-1", Course::Goes);
    for &(resource_type, id, course) in recorded {
        bench.inventory.add(resource_type, id, course);
    }
    bench
}

fn lists(script: Script, description: &str, more: &str) -> Script {
    let found = Interface { id: "eni-1", description, status: "in-use", more, ..LAMBDAS };
    script.on(&["DescribeNetworkInterfaces"], 200, interfaces(&[found]))
}

fn has(description: &str, more: &str) -> Script {
    lists(Script::new(), description, more)
}

fn refused(description: &str, more: &str) -> Script {
    lists(Script::new().ec2_error(&["DeleteSubnet"], "DependencyViolation", "it has dependencies"), description, more)
}

/// What the check says about the only blocker. `None` if it is the stack's own.
#[track_caller]
fn checked(bench: &Bench, script: Script) -> Option<Action> {
    let checked = wait(bench.check(&script));
    script.assert_done();
    let action = checked.blockers.listed.first().map(|found| found.action);
    assert_eq!(checked.preflight != Preflight::Clear, action == REFUSE, "{checked:?}");
    action
}

fn balancer_exists(script: Script) -> Script {
    script.query(&["DescribeLoadBalancerAttributes", "5bd1"], "DescribeLoadBalancerAttributes", "")
}

fn instance(state: &str, tag: &str, value: &str) -> Script {
    let tags = format!("<tagSet><item><key>{tag}</key><value>{value}</value></item></tagSet>");
    let item = format!(
        "<instancesSet><item><instanceId>i-1</instanceId><instanceState><name>{state}</name></instanceState>{tags}</item></instancesSet>"
    );
    let script = has("", "<attachment><instanceId>i-1</instanceId></attachment>");
    script.on(&["DescribeInstances", "i-1"], 200, list("DescribeInstances", "reservationSet", &[item]))
}

#[test]
fn the_interfaces_of_the_stack_and_of_one_that_goes_with_it_need_no_further_call() {
    for course in [Course::Goes, Course::GoesWithOther, Course::Stays] {
        for (resource_type, id, description, more) in [
            ("AWS::ElasticLoadBalancingV2::LoadBalancer", BALANCER, "ELB app/web/5bd1", ""),
            ("AWS::EC2::NatGateway", "nat-1", "Interface for NAT Gateway nat-1", ""),
            ("AWS::EC2::VPCEndpoint", "vpce-1", "VPC Endpoint Interface vpce-1", ""),
            ("AWS::EC2::Instance", "i-1", "", "<attachment><instanceId>i-1</instanceId></attachment>"),
            ("AWS::EC2::NetworkInterface", "eni-1", "by the stack", ""),
            ("AWS::EFS::MountTarget", "fsmt-0a1b2c3d", "EFS mount target for fs-1 (fsmt-0a1b2c3d)", ""),
            ("AWS::RDS::DBInstance", "db", "RDSNetworkInterface", "<requesterManaged>true</requesterManaged>"),
            ("AWS::ECS::Service", "web", "arn:aws:ecs:us-east-1:123456789012:attachment/737f", ""),
        ] {
            assert_eq!(checked(&subnet(&[(resource_type, id, course)]), has(description, more)), None, "{resource_type}");
        }
    }
}

#[test]
fn a_load_balancer_refuses_only_if_it_exists_and_nothing_in_the_stack_can_have_made_it() {
    let found = || has("ELB app/web/5bd1", "");
    assert_eq!(checked(&subnet(&[]), balancer_exists(found())), REFUSE);
    let error = |code| found().query_error(&["DescribeLoadBalancerAttributes"], code, "no");
    assert_eq!(checked(&subnet(&[]), error("LoadBalancerNotFound")), minutes(20));
    assert_eq!(checked(&subnet(&[]), error("AccessDenied")), WARN);
    assert_eq!(checked(&subnet(&[("AWS::EKS::Cluster", "c", Course::Goes)]), balancer_exists(found())), WARN);
    assert_eq!(
        checked(&subnet(&[("AWS::ElasticLoadBalancingV2::LoadBalancer", BALANCER, Course::Deleted)]), found()),
        minutes(20)
    );
    let shared = interfaces(&[Interface { description: "ELB app/web/5bd1", ..LAMBDAS }]).replace("123456789012", "210987654321");
    assert_eq!(checked(&subnet(&[]), Script::new().on(&["DescribeNetworkInterfaces"], 200, shared)), WARN);
}

#[test]
fn the_delete_fails_as_soon_as_nothing_can_remove_the_load_balancer_any_more() {
    let script = || balancer_exists(refused("ELB app/web/5bd1", ""));
    for (course, fails) in [(Course::Goes, false), (Course::Deleted, true)] {
        let mut bench = subnet(&[("Custom::Chart", "c", course)]);
        bench.pass(599);
        assert_eq!(in_progress(next(&mut bench, script())).1, "in use by load balancer app/web/5bd1");
        bench.pass(1);
        assert_eq!(next(&mut bench, script()).is_err_and(|error| error.reason == Code::NotEmpty), fails);
    }
}

#[test]
fn an_instance_is_the_stacks_only_by_a_tag_of_aws() {
    const GROUP: &str = "aws:autoscaling:groupName";
    let fleet = subnet(&[("AWS::AutoScaling::AutoScalingGroup", "fleet", Course::Goes)]);
    assert_eq!(checked(&fleet, instance("running", GROUP, "fleet")), None);
    assert_eq!(checked(&fleet, instance("running", GROUP, "other")), WARN);
    let template = subnet(&[("AWS::EC2::LaunchTemplate", "lt-1", Course::Goes)]);
    assert_eq!(checked(&template, instance("stopped", "aws:ec2launchtemplate:id", "lt-1")), REFUSE);
    assert_eq!(checked(&template, instance("running", "Name", "lt-1")), REFUSE);
    assert_eq!(checked(&template, instance("shutting-down", "Name", "n")), minutes(20));
    let beanstalk = subnet(&[("AWS::ElasticBeanstalk::Environment", "env", Course::Goes)]);
    assert_eq!(checked(&beanstalk, instance("running", "aws:cloudformation:stack-name", "awseb-e-1-stack")), WARN);
}

/// The API reference has the shape, as `OperatorResponse`.
const MANAGED: &str = "<operator><managed>true</managed></operator>";
const ATTACHED: &str = "<attachment><instanceId>i-1</instanceId></attachment>";

fn managed_instance(script: Script) -> Script {
    let state = "<instanceState><name>running</name></instanceState>";
    let item = format!("<instancesSet><item><instanceId>i-1</instanceId>{state}{MANAGED}</item></instancesSet>");
    script.on(&["DescribeInstances", "i-1"], 200, list("DescribeInstances", "reservationSet", &[item]))
}

#[test]
fn a_managed_instance_refuses_only_a_stack_that_cannot_have_launched_it() {
    assert_eq!(checked(&subnet(&[]), managed_instance(has("", ATTACHED))), REFUSE);
    for maker in ["AWS::ECS::CapacityProvider", "AWS::EKS::Cluster", "AWS::Lambda::CapacityProvider"] {
        assert_eq!(checked(&subnet(&[(maker, "own", Course::Goes)]), managed_instance(has("", ATTACHED))), WARN, "{maker}");
        let mut bench = subnet(&[(maker, "own", Course::Deleted)]);
        bench.pass(600);
        assert_eq!(in_progress(next(&mut bench, managed_instance(refused("", ATTACHED)))).1, "in use by instance i-1");
    }
}

#[test]
fn the_stacks_task_on_the_instance_of_another_stack_is_its_own() {
    let task = || has("arn:aws:ecs:us-east-1:123456789012:attachment/737f", ATTACHED);
    assert_eq!(checked(&subnet(&[("AWS::ECS::Service", "web", Course::Goes)]), task()), None);
    assert_eq!(checked(&subnet(&[]), managed_instance(task())), REFUSE);
}

#[test]
fn a_detached_interface_that_a_service_manages_is_listed_and_only_warns() {
    let found = Interface { id: "eni-1", description: "", status: "available", more: MANAGED, ..LAMBDAS };
    let script = Script::new().on(&["DescribeNetworkInterfaces", "IncludeManagedResources=true"], 200, interfaces(&[found]));
    assert_eq!(checked(&subnet(&[]), script), WARN);
}

#[test]
fn a_subnet_fails_at_once_if_a_delete_has_left_a_file_system_in_it() {
    const MOUNT_TARGET: &str = "EFS mount target for fs-1 (fsmt-1)";
    assert_eq!(checked(&subnet(&[]), has(MOUNT_TARGET, "")), REFUSE);
    assert_eq!(checked(&subnet(&[("AWS::SageMaker::Domain", "d-1", Course::Goes)]), has(MOUNT_TARGET, "")), WARN);
    for (other, fails) in [("AWS::SQS::Queue", true), ("Custom::Cleanup", false)] {
        let mut bench = subnet(&[("AWS::SageMaker::Domain", "d-1", Course::Deleted), (other, "o", Course::Deleted)]);
        bench.inventory.left_behind.push(Identity { resource_type: "AWS::EFS::FileSystem".into(), physical_id: "fs-1".into() });
        let answer = next(&mut bench, refused(MOUNT_TARGET, ""));
        assert_eq!(answer.is_err_and(|error| error.reason == Code::NotEmpty && error.message.contains("fs-1")), fails, "{other}");
    }
}

#[test]
fn a_nat_gateway_refuses_unless_it_is_ending() {
    for (state, expected) in [("available", REFUSE), ("deleting", minutes(20))] {
        let gateway = format!("<natGatewayId>nat-1</natGatewayId><state>{state}</state>");
        let answer = list("DescribeNatGateways", "natGatewaySet", &[gateway]);
        let script = has("Interface for NAT Gateway nat-1", "").on(&["DescribeNatGateways"], 200, answer);
        assert_eq!(checked(&subnet(&[]), script), expected);
    }
}

#[test]
fn lambdas_interface_refuses_only_while_an_unrecorded_function_is_in_the_subnet() {
    let found = || has(&format!("AWS Lambda VPC ENI-orders-{UUID}"), "");
    let is_in = |subnet: &str| {
        found().json(&["/functions/orders"], 200, json!({"Configuration": {"VpcConfig": {"SubnetIds": [subnet]}}}))
    };
    assert_eq!(checked(&subnet(&[("AWS::Lambda::Function", "orders", Course::Goes)]), found()), minutes(45));
    assert_eq!(checked(&subnet(&[]), is_in("subnet-1")), REFUSE);
    assert_eq!(checked(&subnet(&[]), is_in("subnet-2")), minutes(45));
    assert_eq!(checked(&subnet(&[]), found().json_error(&["/functions/orders"], "ResourceNotFoundException", "no")), minutes(45));
}

#[test]
fn the_wait_for_agent_core_lasts_an_hour_or_the_resource_timeout() {
    const KIND: &str = "<interfaceType>agentic_ai</interfaceType>";
    let mut bench = subnet(&[]);
    assert_eq!(checked(&bench, has("", KIND)), minutes(8 * 60));
    bench.pass(3599);
    assert_eq!(
        in_progress(next(&mut bench, refused("", KIND))).1,
        "AWS can take 8 h to release AgentCore's network interface eni-1"
    );
    bench.pass(1);
    assert_eq!(next(&mut bench, refused("", KIND)).unwrap_err().reason, Code::NotReleased);
    bench.run.options = serde_json::from_value(json!({"resourceTimeout": ["9h"]})).unwrap();
    in_progress(next(&mut bench, refused("", KIND)));
}

#[test]
fn an_unknown_interface_warns_unless_cloudformation_or_another_state_has_it() {
    assert_eq!(checked(&subnet(&[]), has("by hand in subnet-1", "")), WARN);
    let tag = "<tagSet><item><key>aws:cloudformation:stack-name</key><value>Base</value></item></tagSet>";
    assert_eq!(checked(&subnet(&[]), has("", tag)), REFUSE);
    let mut bench = subnet(&[]);
    bench.inventory.other_stack_ids.push("eni-1".into());
    assert_eq!(checked(&bench, has("", "")), REFUSE);
}

#[test]
fn a_list_that_fails_is_only_a_warning() {
    for code in ["UnauthorizedOperation", "InvalidParameterValue"] {
        assert_eq!(checked(&subnet(&[]), Script::new().ec2_error(&["DescribeNetworkInterfaces"], code, "no")), WARN);
    }
}
