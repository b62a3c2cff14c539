"""Leftovers are deleted from their saved rows, with the real providers. Judged by AWS's APIs."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from app import REGION, App, outcome
from emulator import Emulator, seed
from emulator.seed.builder import STATE_BUCKET, StackBuilder
from outcomes import DELETED, DONE

DATA = {"onlyLeftovers": True, "deleteData": True}
ALL = DATA | {"deleteRetained": True}
PASSWORD = "hunter2-long"


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="*")


def with_log_role(app, name, policy):
    """The account's setting and its role, as CDK makes them for a RestApi with `cloudWatchRole`."""
    stack = StackBuilder(app.emulator, name)
    seed.role(stack, "LogRole", service="apigateway.amazonaws.com")
    stack.rows["LogRole"]["deletionPolicy"], role = policy, stack.arn("LogRole")
    stack.client("apigateway").update_account(patchOperations=[{"op": "replace", "path": "/cloudwatchRoleArn", "value": role}])
    stack.add("Account", "AWS::ApiGateway::Account", "ApiGatewayAccount", {"CloudWatchRoleArn": role}, needs=["LogRole"], deletionPolicy=policy)
    stack.write()
    del stack.rows["Account"]
    return stack


def effects(app, stack):
    output = app.run({"stack": stack.name, "region": REGION, "dryRun": True})["output"]
    return {group["kind"]: group["resources"] for group in output.get("effects", [])}


def test_only_the_log_role_that_api_gateway_uses_stays(app):
    stacks = [with_log_role(app, f"Api-{n}", "Retain") for n in (1, 2, 3)]
    assert [outcome(app.tear_down(stack.name)) for stack in stacks] == [DELETED] * 3
    sweep = app.sweep({"name": "tidy", "confirm": "tidy", "select": {"names": ["Api-*"]}, **ALL})["output"]
    assert [stack.survivors() for stack in stacks] == [[], [], ["LogRole"]]
    assert stacks[2].client("apigateway").get_account()["cloudwatchRoleArn"] == stacks[2].arn("LogRole")
    assert (sweep["counts"]["deleted"], sweep["counts"]["unchanged"]) == (2, 1)

    def lists():
        return app.emulator.direct_client("s3").list_objects_v2(Bucket=STATE_BUCKET, Prefix="ebb/leftovers/cdkd/Api-").get("Contents", [])

    (left,) = lists()
    entries = json.load(app.emulator.direct_client("s3").get_object(Bucket=STATE_BUCKET, Key=left["Key"])["Body"])["entries"]
    assert [entry.get("stuck") for entry in entries] == [None, None]
    iam, role = stacks[2].client("iam"), stacks[2].physical("LogRole")
    for policy in iam.list_attached_role_policies(RoleName=role)["AttachedPolicies"]:
        iam.detach_role_policy(RoleName=role, PolicyArn=policy["PolicyArn"])
    iam.delete_role(RoleName=role)
    assert outcome(app.tear_down("Api-3", **ALL)) == DONE and lists() == []


def test_a_plan_shows_that_a_setting_in_force_is_removed(app):
    earlier, later = with_log_role(app, "Logs-1", "Delete"), with_log_role(app, "Logs-2", "Delete")
    assert "settingRemoved" not in effects(app, earlier)
    assert [one["id"] for one in effects(app, later)["settingRemoved"]] == ["Logs-2/Account"]


def test_the_log_setting_stays_with_its_role_while_another_api_exists(app):
    stack = with_log_role(app, "Logs-3", "Delete")
    apigateway = stack.client("apigateway")
    other = apigateway.create_rest_api(name="dev")["id"]
    assert {one["id"] for one in effects(app, stack)["retained"]} == {"Logs-3/Account", "Logs-3/LogRole"}
    assert outcome(app.tear_down(stack.name)) == DELETED
    app.tear_down(stack.name, **ALL)
    assert stack.survivors() == ["LogRole"] and apigateway.get_account()["cloudwatchRoleArn"] == stack.arn("LogRole")

    later = with_log_role(app, "Logs-4", "Delete")
    assert outcome(app.tear_down(stack.name, **ALL)) == DONE and stack.survivors() == []

    apigateway.delete_rest_api(restApiId=other)
    assert outcome(app.tear_down(later.name)) == DELETED
    assert later.survivors() == [] and not apigateway.get_account().get("cloudwatchRoleArn")


def test_a_plan_names_the_orphans(app):
    stack = StackBuilder(app.emulator, "Rolled")
    old = stack.rows.pop(seed.table(stack, "Old"))
    stack.write(version=9, orphans=[{"logicalId": "Old", "state": old}])
    assert [one["name"] for one in effects(app, stack)["orphan"]] == [old["physicalId"]]


def test_a_database_that_stayed_for_a_neighbour_gets_its_final_snapshot_and_its_row_goes_with_all_versions(app):
    data, user, rds = StackBuilder(app.emulator, "Data"), StackBuilder(app.emulator, "User"), app.emulator.client("rds")
    made = rds.create_db_instance(DBInstanceIdentifier="data-db5d02a0a9", DBInstanceClass="db.m5.large", Engine="mysql", MasterUsername="admin",
                                  MasterUserPassword=PASSWORD, AllocatedStorage=100)["DBInstance"]
    data.add("Db", "AWS::RDS::DBInstance", "data-db5d02a0a9", {"Engine": "mysql", "MasterUserPassword": PASSWORD},
             attributes={"DbiResourceId": made["DbiResourceId"]}, deletionPolicy="Snapshot")
    user.add("Where", "AWS::SSM::Parameter", "/user/db", {"Name": "/user/db", "Value": made["DBInstanceArn"]})
    data.write()
    user.write()
    assert [outcome(app.tear_down(name)) for name in ("Data", "User")] == [DELETED] * 2

    def with_password():
        s3 = app.emulator.direct_client("s3")
        objects = [(key, version) for key, version, is_marker in app.versions("ebb/") if not is_marker]
        return {key for key, version in objects if PASSWORD.encode() in s3.get_object(Bucket=STATE_BUCKET, Key=key, VersionId=version)["Body"].read()}

    assert [key.startswith("ebb/rows/cdkd/Data/") for key in with_password()] == [True]
    ended = app.tear_down("Data", **DATA)
    assert outcome(ended) == DONE and PASSWORD not in json.dumps(app.emulator.history(ended["executionArn"]), default=str)
    assert rds.describe_db_instances()["DBInstances"] == [] and len(rds.describe_db_snapshots()["DBSnapshots"]) == 1
    assert outcome(app.tear_down("Data", **ALL)) == DONE
    assert rds.describe_db_snapshots()["DBSnapshots"] == [] and with_password() == set()
