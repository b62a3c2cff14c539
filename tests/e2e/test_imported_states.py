"""States that `cdkd import` has written: they can have CloudFormation's IDs, and references in place of values."""

import json

import pytest

from app import error, outcome
from emulator import seed
from outcomes import DELETED


def allowing(action):
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": action, "Resource": "*"}]}


@pytest.fixture
def stack(fast_app, name):
    return seed.StackBuilder(fast_app.emulator, name("Imported"))


def with_imported_policy(stack, action_in_aws):
    """The stack grants something to a role that is not its own. Returns a function that lists the policies of that role."""
    iam, role = stack.client("iam"), stack.named("Deployer")
    iam.create_role(RoleName=role, AssumeRolePolicyDocument=json.dumps(allowing("sts:AssumeRole")))
    iam.put_role_policy(RoleName=role, PolicyName="DeployerPolicy1A2B3C4D", PolicyDocument=json.dumps(allowing(action_in_aws)))
    properties = {"PolicyName": "DeployerPolicy1A2B3C4D", "PolicyDocument": allowing("s3:PutObject"), "Roles": [role]}
    stack.add("Grant", "AWS::IAM::Policy", "Migra-Grant-1X2Y3Z4ABCDEF", properties)
    stack.write()
    return lambda: iam.list_role_policies(RoleName=role)["PolicyNames"]


def test_an_inline_policy_is_found_by_its_name(fast_app, stack):
    policies = with_imported_policy(stack, "s3:PutObject")
    assert outcome(fast_app.tear_down(stack.name)) == DELETED and policies() == []


def test_another_policy_with_that_name_stays_unless_it_is_confirmed(fast_app, stack):
    policies = with_imported_policy(stack, "sqs:SendMessage")
    found = fast_app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Partial") and policies() == ["DeployerPolicy1A2B3C4D"]
    assert [left["code"] for left in found["cause"]["left"]] == ["Changed"]
    assert outcome(fast_app.tear_down(stack.name, confirmResources=["Grant"])) == DELETED and policies() == []


def test_references_to_other_resources_of_the_state_are_resolved(fast_app, stack):
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.function(stack, "Api", "Role")
    seed.permission(stack, "Permission", "Api", "sns.amazonaws.com")
    seed.custom_resource(stack, "Thing", seed.handler(stack), mode="return")
    resolved = json.dumps(stack.rows)
    stack.rows["Policy"]["properties"]["Roles"] = [{"Ref": "Role"}]
    stack.rows["Permission"]["properties"]["FunctionName"] = {"Fn::GetAtt": ["Api", "Arn"]}
    stack.rows["Thing"]["properties"]["ServiceToken"] = {"Fn::GetAtt": ["Handler", "Arn"]}
    del stack.rows["Handler"]["attributes"]
    stack.write()
    stack.rows.update(json.loads(resolved))

    assert outcome(fast_app.tear_down(stack.name)) == DELETED and stack.survivors() == []
