"""Each class of blocker, in a stack's network. The emulator refuses a subnet while an interface is in it."""

from __future__ import annotations

import re

import pytest

from app import REGION, App, error, message, outcome
from emulator import Emulator, seed
from emulator.rules.interfaces import KIND
from emulator.rules.managed import MANAGED
from in_bucket import leftovers
from outcomes import DELETED, PARTIAL, REFUSED
from type_cases import network


@pytest.fixture(scope="module")
def app():
    """The app on an emulator that evaluates policies, so that a missing right fails a test."""
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator)


@pytest.fixture
def stack(app, name):
    """A VPC with two subnets, and a queue that shows whether anything was deleted."""
    stack = seed.StackBuilder(app.emulator, name("Net"))
    network.subnets(stack)
    seed.queue(stack, "Queue")
    return stack


def subnets(stack):
    return {logical: row["physicalId"] for logical, row in stack.rows.items() if row["resourceType"] == "AWS::EC2::Subnet"}


def plan(app, stack, **options):
    """The actions for the blockers of each resource in a dry run, which must change nothing."""
    mark = app.emulator.mark()
    found = app.run({"stack": stack.name, "region": REGION, "dryRun": True, **options})
    assert outcome(found) == ("SUCCEEDED", "DryRun") and app.changes(mark) == []
    rows = app.record(stack.name, found["executionArn"])["resources"]
    return {id.partition("/")[2]: [one["action"] for one in row["blockers"]["listed"]] for id, row in rows.items() if "blockers" in row}


def balancer(stack, logical="Balancer"):
    found = stack.client("elbv2").create_load_balancer(Name=stack.named(logical)[-30:].strip("-"), Subnets=list(subnets(stack).values()))
    return found["LoadBalancers"][0]["LoadBalancerArn"]


def interface(stack, description, kind=None):
    """Puts an interface into the first subnet. With a `kind`, a service has attached it."""
    ec2 = stack.client("ec2")
    found = ec2.create_network_interface(SubnetId=stack.physical("Subnet"), Description=description)["NetworkInterface"]["NetworkInterfaceId"]
    if kind:
        ec2.create_tags(Resources=[found], Tags=[{"Key": KIND, "Value": kind}])
    return found


def test_the_stacks_own_load_balancer_holds_nothing(app, stack):
    own = balancer(stack)
    stack.add("Balancer", "AWS::ElasticLoadBalancingV2::LoadBalancer", own, {"Subnets": list(subnets(stack).values())}, needs=subnets(stack))
    stack.write()
    assert plan(app, stack) == {}
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_lambdas_detached_interface_is_removed(app, stack):
    left = interface(stack, "AWS Lambda VPC ENI-gone")
    stack.write()
    assert plan(app, stack) == {"Subnet": [{"remove": {"data": False}}]}
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
    assert left not in str(stack.client("ec2").describe_network_interfaces())


def test_the_delete_waits_until_aws_releases_an_interface(app, stack):
    kept = interface(stack, "", kind="agentic_ai")
    stack.write()
    assert plan(app, stack) == {"Subnet": [{"wait": {"seconds": 8 * 3600}}]}
    found = app.tear_down(stack.name, resourceTimeout=["AWS::EC2::Subnet=1s"])
    assert error(found) == PARTIAL and stack.survivors() == ["VPC", "Subnet"]
    held = app.record(stack.name, found["executionArn"])["resources"][f"{stack.name}/Subnet"]
    assert held["reason"] == {"ebb": "NotReleased"} and re.search(r"try again after \w{3}, \d+ \w{3} 20", held["message"]) and kept in held["message"]

    with app.emulator.hold(service="ec2", action="DeleteSubnet", skip=1) as second_try:
        run = app.start({"stack": stack.name, "confirm": stack.name, "region": REGION})
        second_try.wait()
        stack.client("ec2").delete_network_interface(NetworkInterfaceId=kept)
    assert outcome(app.emulator.wait(run)) == DELETED and stack.survivors() == []


def test_a_load_balancer_from_outside_is_named_before_the_first_delete(app, stack):
    foreign = balancer(stack)
    stack.write()
    assert plan(app, stack) == {logical: [{"refuse": "NotEmpty"}] for logical in subnets(stack)}
    found = app.tear_down(stack.name, deleteData=True, removeProtection=True)
    assert error(found) == REFUSED and foreign.partition("loadbalancer/")[2] in message(found)
    assert stack.survivors() == list(stack.rows)
    stack.client("elbv2").delete_load_balancer(LoadBalancerArn=foreign)
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []
    assert leftovers(app, stack) == []


def test_a_managed_instance_that_ec2_hides_refuses_the_stack(app: App, stack: seed.StackBuilder) -> None:
    ec2, subnet = stack.client("ec2"), stack.physical("Subnet")
    instance = ec2.run_instances(ImageId="ami-12345678", MinCount=1, MaxCount=1, SubnetId=subnet)["Instances"][0]["InstanceId"]
    ec2.create_tags(Resources=[instance], Tags=[{"Key": MANAGED, "Value": "true"}])
    for is_included in (False, True):
        listed = ec2.describe_network_interfaces(Filters=[{"Name": "subnet-id", "Values": [subnet]}], IncludeManagedResources=is_included)
        assert bool(listed["NetworkInterfaces"]) == is_included
    stack.write()
    assert plan(app, stack) == {"Subnet": [{"refuse": "NotEmpty"}]}
    ec2.terminate_instances(InstanceIds=[instance])
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_a_load_balancer_that_stays_with_the_network_is_a_leftover(app, stack):
    foreign, kept = balancer(stack), ["VPC", *subnets(stack)]
    stack.write()
    assert outcome(app.tear_down(stack.name, retainResources=kept)) == DELETED and stack.survivors() == kept
    assert leftovers(app, stack).count(foreign) == 1


def test_a_detached_interface_refuses_the_stack(app, stack):
    left = interface(stack, "made by hand")
    stack.write()
    assert plan(app, stack) == {"Subnet": [{"refuse": "NotEmpty"}]}
    assert outcome(app.tear_down(stack.name, retainResources=["VPC", "Subnet"])) == DELETED and stack.survivors() == ["VPC", "Subnet"]
    assert left not in leftovers(app, stack)


def test_an_interface_that_comes_after_the_check_fails_the_delete_once_another_state_has_it(app, stack, name):
    stack.write()
    with app.emulator.hold(service="ec2", action="DeleteSubnet", match=stack.physical("Subnet")) as first_try:
        run = app.start({"stack": stack.name, "confirm": stack.name, "region": REGION})
        first_try.wait()
        unknown = interface(stack, "made by hand")
        other = seed.StackBuilder(app.emulator, name("Other"))
        other.add("Interface", "AWS::EC2::NetworkInterface", unknown, {})
        other.write()
    assert error(app.emulator.wait(run)) == PARTIAL and stack.survivors() == ["VPC", "Subnet"]
    held = app.record(stack.name, run)["resources"][f"{stack.name}/Subnet"]
    assert held["reason"] == {"ebb": "NotEmpty"} and f"of the stack {other.name}" in held["message"]


def test_a_role_that_may_not_ask_gets_a_warning(app, stack):
    stack.write()
    app.emulator.add_faults({"service": "ec2", "action": "DescribeNetworkInterfaces", "agent": "rust", "forever": True,
                             "code": "UnauthorizedOperation", "status": 403})
    assert plan(app, stack) == {logical: ["warn"] for logical in ["VPC", *subnets(stack)]}
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_a_dry_run_checks_a_container_in_which_a_stack_that_goes_too_has_something(app, stack, name):
    events, bus = stack.client("events"), stack.named("Bus")
    events.create_event_bus(Name=bus)
    stack.add("Bus", "AWS::Events::EventBus", bus, {"Name": bus})
    other = seed.StackBuilder(app.emulator, name("Other"))
    rule = events.put_rule(Name="others", EventBusName=bus, EventPattern='{"source": ["shop"]}')["RuleArn"]
    other.add("Rule", "AWS::Events::Rule", rule, {"Name": "others", "EventBusName": bus})
    stack.write()
    other.write()
    assert plan(app, stack, goesWith=[other.name]) == {}
    events.put_rule(Name="by-hand", EventBusName=bus, EventPattern='{"source": ["shop"]}')
    assert plan(app, stack, goesWith=[other.name]) == {"Bus": [{"refuse": "DataGuard"}]}
