"""The check asks what the delete asks, so a teardown is refused before its first delete."""

from __future__ import annotations

import pytest

from app import error, message, outcome
from emulator import seed
from outcomes import DELETED, REFUSED
from type_cases import CASES


@pytest.fixture
def stack(fast_app, name):
    return seed.StackBuilder(fast_app.emulator, name("Asked"))


def test_a_protected_instance_keeps_its_group(fast_app, stack):
    group = stack.physical(CASES["AWS::AutoScaling::AutoScalingGroup"].make(stack))
    stack.write()

    def groups():
        return stack.client("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[group])["AutoScalingGroups"]

    instance = groups()[0]["Instances"][0]["InstanceId"]
    fast_app.emulator.client("ec2").modify_instance_attribute(InstanceId=instance, DisableApiTermination={"Value": True})
    mark = fast_app.emulator.mark()
    refused = fast_app.tear_down(stack.name)
    assert error(refused) == REFUSED and instance in message(refused) and "removeProtection" in message(refused)
    assert fast_app.changes(mark) == []
    assert outcome(fast_app.tear_down(stack.name, removeProtection=True)) == DELETED and groups() == []


def test_a_rule_in_place_of_the_stacks_own_keeps_the_bus(fast_app, stack):
    events, bus = stack.client("events"), stack.named("Bus")
    events.create_event_bus(Name=bus)
    stack.add("Bus", "AWS::Events::EventBus", bus, {"Name": bus})
    own, _ = (events.put_rule(Name=rule, EventBusName=bus, EventPattern='{"source": ["shop"]}')["RuleArn"] for rule in ("own", "theirs"))
    stack.add("Rule", "AWS::Events::Rule", own, {"EventBusName": bus})
    stack.write()
    events.delete_rule(Name="own", EventBusName=bus)
    refused = fast_app.tear_down(stack.name)
    assert error(refused) == REFUSED and "rules that do not belong to the stack: theirs" in message(refused)
    assert outcome(fast_app.tear_down(stack.name, deleteData=True)) == DELETED
    assert bus not in [found["Name"] for found in events.list_event_buses()["EventBuses"]]


def test_a_deployment_into_a_protected_bucket_elsewhere_refuses_its_stack(fast_app, stack, name):
    owner = seed.StackBuilder(fast_app.emulator, name("Site"))
    bucket = owner.physical(seed.bucket(owner, "Site"))
    owner.client("s3").put_bucket_tagging(Bucket=bucket, Tagging={"TagSet": [{"Key": "ebb:protect", "Value": "true"}]})
    seed.handler(stack)
    seed.custom_resource(stack, "Files", "Handler", "fail", "Custom::CDKBucketDeployment", [], DestinationBucketName=bucket, RetainOnDelete=False)
    stack.write()
    mark = fast_app.emulator.mark()
    refused = fast_app.tear_down(stack.name)
    assert error(refused) == REFUSED and "what it would empty has the tag" in message(refused) and fast_app.changes(mark) == []
