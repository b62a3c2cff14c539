"""Data that both cdkd's state and a CloudFormation stack have, as after a plain `cdkd import`. The functions have only their own rights."""

from __future__ import annotations

import json
import os
import sys

import pytest

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App, outcome
from emulator import Emulator, seed
from emulator.command import Command
from other_account import OTHER, STATE, TARGET, OtherStack, with_parameter
from outcomes import DELETED
from render import render

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

ORPHAN = "To leave the whole stack to CloudFormation"
RETAIN = "To leave that in AWS"
QUESTION = {"service": "cloudformation", "action": "DescribeStackResources"}


@pytest.fixture(scope="module")
def app():
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        yield App.with_its_own_rights(emulator, AllowedTargetRoles=TARGET["roleArn"])


@pytest.fixture
def ebb(app, tmp_path):
    return Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)


def in_cloudformation(stack, kind, properties):
    """Creates a CloudFormation stack of the same name, with one resource."""
    cloudformation = stack.client("cloudformation")
    template = {"Resources": {"Orders": {"Type": kind, "Properties": properties, "DeletionPolicy": "Retain"}}}
    cloudformation.create_stack(StackName=stack.name, TemplateBody=json.dumps(template))
    cloudformation.get_waiter("stack_create_complete").wait(StackName=stack.name, WaiterConfig={"Delay": 1})


def imported(stack):
    seed.table(stack, "Orders")
    stack.client("dynamodb").delete_table(TableName=stack.physical("Orders"))
    in_cloudformation(stack, "AWS::DynamoDB::Table", stack.rows["Orders"]["properties"])
    seed.parameter(stack, "Config")
    stack.write()
    return stack


def test_every_screen_tells_of_the_owner_and_the_command_that_retains_ends_the_stack(app, ebb):
    shop = imported(seed.StackBuilder(app.emulator, "Shop"))
    cause = "the CloudFormation stack Shop has it"
    orphan = f"cdkd state orphan Shop --stack-region {REGION} --state-bucket cdkd-state-{ACCOUNT} --state-prefix cdkd"
    for words in (["sweep", "Shop", "--dry-run"], ["sweep", "Shop", "--yes", "--skip-guarded"], ["list", "Shop"]):
        ran = ebb(*words)
        assert cause in " ".join(ran.out.split()) and "ebb plan Shop" in ran.out
        assert ran.code == 2 or "--yes" not in words
    beside = with_parameter(seed.StackBuilder(app.emulator, "Beside"))
    both = ebb("destroy", "Beside", "Shop", "--yes")
    assert both.code == 1 and cause in both.out and beside.survivors() == []
    dashboard = Dashboard(app.emulator, app.outputs["DashboardName"])
    page = dashboard.press(dashboard.show("Stacks"), "Tear down", "Shop").text
    assert cause in page and orphan in page
    for words in (["plan", "Shop"], ["destroy", "Shop", "--yes"]):
        ran = ebb(*words)
        assert (ran.code, ran.command(ORPHAN)) == (1, orphan) and cause in ran.out
    assert shop.survivors() == ["Orders", "Config"]
    assert ebb.shell(ran.command(RETAIN) + " --yes").code == 0
    assert shop.survivors() == ["Orders"] and app.state("Shop") is None


@pytest.mark.skipif("CDKD" not in os.environ, reason="it needs the command of a real cdkd in CDKD")
def test_the_command_of_cdkd_removes_only_the_state_in_that_region(app, ebb):
    tried, elsewhere = imported(seed.StackBuilder(app.emulator, "Tried")), seed.StackBuilder(app.emulator, "Tried", "eu-west-1")
    elsewhere.write()
    command = ebb("plan", "Tried", "--stack-region", REGION).command(ORPHAN)
    assert ebb.shell(command.replace("cdkd", os.environ["CDKD"], 1) + " --yes").code == 0
    assert [one["region"] for one in ebb("list", "Tried", "--json").json["stacks"]] == ["eu-west-1"]
    assert tried.survivors() == ["Orders", "Config"]


def test_a_throttle_is_no_answer_and_a_finished_migration_stops_nothing(app):
    stack = imported(seed.StackBuilder(app.emulator, "Moved"))
    app.emulator.add_faults({**QUESTION, "code": "Throttling", "status": 400, "times": 4})
    assert app.tear_down(stack.name)["cause"]["refusal"] == "InCloudFormation"
    stack.client("cloudformation").delete_stack(StackName=stack.name)
    stack.client("cloudformation").get_waiter("stack_delete_complete").wait(StackName=stack.name, WaiterConfig={"Delay": 1})
    assert stack.survivors() == ["Orders", "Config"]
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_a_namesake_and_data_that_is_gone_refuse_no_stack(app):
    namesake = seed.StackBuilder(app.emulator, "Namesake")
    in_cloudformation(namesake, "AWS::Logs::LogGroup", {"LogGroupName": namesake.physical(seed.table(namesake, "Orders"))})
    namesake.write()
    gone = imported(seed.StackBuilder(app.emulator, "Drifted"))
    gone.client("dynamodb").delete_table(TableName=gone.physical("Orders"))
    for stack, left in ((namesake, ["Orders"]), (gone, [])):
        assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == left


def test_the_target_role_asks_in_its_account_and_refuses_if_it_may_not(app, ebb):
    stack = OtherStack(app.emulator, "Theirs")
    stack.client("s3").create_bucket(Bucket=STATE)
    stack.client("s3").put_object(Bucket=STATE, Key="role.json", Body=json.dumps(render("target-role.yaml")).encode())
    stack.client("cloudformation").create_stack(
        StackName="ebb-target", TemplateURL=f"{app.emulator.endpoint}/{STATE}/role.json", Capabilities=["CAPABILITY_NAMED_IAM"],
        Parameters=[{"ParameterKey": "AppAccount", "ParameterValue": ACCOUNT}, {"ParameterKey": "AppRegion", "ParameterValue": REGION}])
    imported(stack)
    destroy = ("destroy", stack.name, "--account", OTHER, "--yes", "--json")
    orphan = ebb(*destroy).json["nextCommands"][0]
    assert f"signed in to account {OTHER}" in orphan["effect"] and f"--state-bucket {STATE}" in orphan["command"]
    assert stack.client("dynamodb").list_tables()["TableNames"] == [stack.physical("Orders")]

    denial = {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "cloudformation:DescribeStackResources", "Resource": "*"}]}
    stack.client("iam").put_role_policy(RoleName="ebb-target", PolicyName="denial", PolicyDocument=json.dumps(denial))
    ended = ebb(*destroy).json
    assert ended["result"] == "Refused" and "NotChecked" in ended["message"]
    assert ebb(*destroy, "--confirm-resource", "Orders").json["result"] == "Deleted"
    assert stack.client("dynamodb").list_tables()["TableNames"] == []
