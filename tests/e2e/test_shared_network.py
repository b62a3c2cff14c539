"""A function in the network of another stack, and things that a delete leaves behind, with the rights of a first installation."""

import pytest

from app import outcome
from emulator import seed
from in_bucket import leftovers
from outcomes import DELETED
from paused_teardown import RIGHTS, Teardown
from type_cases import network


@pytest.fixture
def app(first_app):
    return first_app


@pytest.fixture
def shared(app, name):
    stack = seed.StackBuilder(app.emulator, name("Network"))
    network.subnet(stack)
    network.security_group(stack)
    return stack


@pytest.fixture
def stack(app, name, shared):
    stack = seed.StackBuilder(app.emulator, name("Preview"))
    with_function(stack, shared)
    return stack


def with_function(stack, shared):
    seed.role(stack, "Role")
    seed.policy(stack, "Interfaces", "Role", actions=["ec2:DeleteNetworkInterface"])
    vpc = {"SubnetIds": [shared.physical("Subnet")], "SecurityGroupIds": [shared.physical("SecurityGroup")]}
    seed.function(stack, "Api", "Role", vpc=vpc, needs=["Interfaces"])
    stack.write()


def interfaces(shared):
    in_subnet = {"Name": "subnet-id", "Values": [shared.physical("Subnet")]}
    return shared.client("ec2").describe_network_interfaces(Filters=[in_subnet])["NetworkInterfaces"]


def test_the_role_stays_until_lambda_has_deleted_the_interface(app, stack, shared):
    with app.emulator.lambda_keeps_interfaces():
        teardown = Teardown(app, stack).stands_still()
        teardown.let_pass(40)
        assert stack.survivors() == RIGHTS
    assert outcome(teardown.end_after(1)) == DELETED and stack.survivors() == [] and interfaces(shared) == []


def test_the_teardown_goes_on_if_lambda_takes_too_long(app, stack):
    with app.emulator.lambda_keeps_interfaces():
        teardown = Teardown(app, stack).stands_still()
        found = teardown.end_after(46)
    assert outcome(found) == DELETED and stack.survivors() == []
    assert "may stay" in app.record(stack.name, teardown.execution)["resources"][f"{stack.name}/Api"]["message"]


def test_nothing_waits_for_an_interface_that_another_function_uses(app, stack, shared):
    with_function(shared, shared)
    with app.emulator.lambda_keeps_interfaces():
        assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_the_validation_record_of_a_certificate_is_a_leftover(app, name):
    stack = seed.StackBuilder(app.emulator, name("Site"))
    acm = stack.client("acm")
    arn = acm.request_certificate(DomainName="pr-7.example.com", ValidationMethod="DNS")["CertificateArn"]
    (validation,) = acm.describe_certificate(CertificateArn=arn)["Certificate"]["DomainValidationOptions"]
    options = [{"DomainName": "pr-7.example.com", "HostedZoneId": "Z0SHARED"}]
    stack.add("Certificate", "AWS::CertificateManager::Certificate", arn, {"DomainValidationOptions": options})
    stack.write()
    assert outcome(app.tear_down(stack.name)) == DELETED
    assert leftovers(app, stack) == [f"Z0SHARED|{validation['ResourceRecord']['Name']}|CNAME"]
