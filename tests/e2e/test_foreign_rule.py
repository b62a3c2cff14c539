"""A preview's security group, which a rule in the group of a shared database names. EC2's and DynamoDB's APIs judge."""

from collections.abc import Callable

import pytest

from app import REGION, App, error, outcome
from emulator import Emulator, seed
from emulator.command import Command
from in_bucket import leftovers
from outcomes import DELETED
from type_cases import network


@pytest.fixture(scope="module")
def app():
    """The app on an emulator that evaluates policies, so that a missing right fails a test."""
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator)


@pytest.fixture
def platform(app, name):
    stack = seed.StackBuilder(app.emulator, name("Platform"))
    network.security_group(stack)
    return stack


def preview(platform, name):
    """A table and a group in the platform's VPC. As after CDK's `allowFrom`, the stack has a rule in the platform's group."""
    stack, vpc = seed.StackBuilder(platform.emulator, name), platform.physical("VPC")
    seed.table(stack, "Orders")
    group = stack.client("ec2").create_security_group(GroupName=stack.named("Group"), Description="d", VpcId=vpc)["GroupId"]
    stack.add("Group", "AWS::EC2::SecurityGroup", group, {"GroupDescription": "d", "VpcId": vpc})
    shared = platform.physical("SecurityGroup")
    stack.client("ec2").authorize_security_group_ingress(**rule(platform, stack, 5432))
    stack.add("Rule", "AWS::EC2::SecurityGroupIngress", f"{shared}|tcp|5432|5432",
              {"GroupId": shared, "IpProtocol": "tcp", "FromPort": 5432, "ToPort": 5432, "SourceSecurityGroupId": group}, needs=["Group"])
    stack.write()
    return stack


def rule(platform, stack, port):
    pair = {"GroupId": stack.physical("Group")}
    permission = {"IpProtocol": "tcp", "FromPort": port, "ToPort": port, "UserIdGroupPairs": [pair]}
    return {"GroupId": platform.physical("SecurityGroup"), "IpPermissions": [permission]}


def open_ports(platform):
    (group,) = platform.client("ec2").describe_security_groups(GroupIds=[platform.physical("SecurityGroup")])["SecurityGroups"]
    return sorted(permission["FromPort"] for permission in group["IpPermissions"])


def test_a_rule_that_someone_has_added_refuses_the_stack_and_the_printed_way_out_works(app, ebb, platform, name):
    stack = preview(platform, name("Preview"))
    stack.client("ec2").authorize_security_group_ingress(**rule(platform, stack, 22))
    planned = ebb("plan", stack.name)
    assert platform.physical("SecurityGroup") in planned.out
    assert error(app.tear_down(stack.name, deleteData=True, removeProtection=True)) == ("FAILED", "Refused")
    assert (stack.survivors(), open_ports(platform)) == (["Orders", "Group", "Rule"], [22, 5432])

    assert ebb.shell(planned.command("To leave it in AWS") + " --yes").code == 0
    assert (stack.survivors(), open_ports(platform), app.state(stack.name)) == (["Group"], [22], None)
    assert leftovers(app, stack) == [stack.physical("Group")]


def test_skip_guarded_deletes_the_rest_and_the_stack_is_deleted_once_the_rule_is_gone(app, platform, name):
    stack = preview(platform, name("Preview"))
    stack.client("ec2").authorize_security_group_ingress(**rule(platform, stack, 22))
    app.tear_down(stack.name, skipGuarded=True)
    assert "Orders" not in stack.survivors() and "Group" in stack.survivors() and 22 in open_ports(platform)
    stack.client("ec2").revoke_security_group_ingress(**rule(platform, stack, 22))
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_a_rule_that_only_the_first_answer_has_is_no_obstacle(app: App, platform: seed.StackBuilder, name: Callable[[str], str]) -> None:
    stack = preview(platform, name("Preview"))
    stack.client("ec2").authorize_security_group_ingress(**rule(platform, stack, 22))
    with app.emulator.hold(service="ec2", action="DescribeSecurityGroups", match="=ip-permission.group-id", skip=1) as second_check:
        run = app.start({"stack": stack.name, "confirm": stack.name, "region": REGION})
        second_check.wait()
        assert stack.survivors() == list(stack.rows)
        stack.client("ec2").revoke_security_group_ingress(**rule(platform, stack, 22))
    assert outcome(app.emulator.wait(run)) == DELETED and stack.survivors() == []


def test_a_sweep_deletes_a_platform_whose_group_and_policy_its_previews_use(app, platform, name):
    seed.role(platform, "Role")
    seed.managed_policy(platform, "Policy", "Role")
    platform.write()
    shared, policy = platform.physical("SecurityGroup"), platform.physical("Policy")
    stacks = [preview(platform, name(title)) for title in ("PrA", "PrB")]
    for stack in stacks:
        inline = {"IpProtocol": "tcp", "FromPort": 443, "ToPort": 443}
        stack.client("ec2").authorize_security_group_ingress(
            GroupId=stack.physical("Group"), IpPermissions=[inline | {"UserIdGroupPairs": [{"GroupId": shared}]}])
        stack.rows["Group"]["properties"]["SecurityGroupIngress"] = [inline | {"SourceSecurityGroupId": shared}]
        seed.role(stack, "Role", managed=[policy])
        stack.write()
    everything = [platform, *stacks]
    request = {"name": "previews", "select": {"stacks": [stack.name for stack in everything]}}
    planned = app.sweep(request | {"dryRun": True})
    assert [row["result"] for row in planned["output"]["stacks"]] == ["DryRun"] * 3 and planned["output"]["counts"]["planned"] == 3, planned
    assert "blocked by" not in str(planned), planned
    assert outcome(app.sweep(request | {"confirm": "previews"})) == DELETED
    assert [stack.survivors() for stack in everything] == [[], [], []]


def test_the_plan_of_two_stacks_does_not_count_on_the_later_one(ebb: Command, platform: seed.StackBuilder, name: Callable[[str], str]) -> None:
    platform.write()
    stack = preview(platform, name("Preview"))
    stack.client("ec2").authorize_security_group_ingress(**rule(platform, stack, 22))
    assert ebb("plan", platform.name, stack.name).code == 2
    stack.client("ec2").revoke_security_group_ingress(**rule(platform, stack, 22))
    assert ebb("plan", platform.name, stack.name).code == 0
