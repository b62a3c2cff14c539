"""The list of what teardowns leave, and `deleteLogs`."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable
from typing import Any

from app import REGION, ROOT, App, outcome
from emulator import Emulator, seed
from in_bucket import listed
from log_groups import groups, made_by_aws
from outcomes import DELETED

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard


def report(app: App, found: dict[str, Any]) -> dict[str, Any]:
    return json.loads(app.read(found["output"]["report"]["json"].split("/", 3)[3]))


def function_with_logs(stack: seed.StackBuilder, logical: str) -> str:
    """A function that has written logs; returns the name of its group."""
    if "Role" not in stack.rows:
        seed.role(stack, "Role")
    seed.function(stack, logical, "Role")
    return made_by_aws(stack, f"/aws/lambda/{stack.named(logical)}")


def record_group(stack: seed.StackBuilder, logical: str, name: str, **fields: Any) -> None:
    stack.add(logical, "AWS::Logs::LogGroup", name, {"LogGroupName": name}, **fields)


def project_with_logs(stack: seed.StackBuilder) -> str:
    name = stack.named("Build")
    stack.client("codebuild").create_project(
        name=name, source={"type": "NO_SOURCE", "buildspec": "{}"}, artifacts={"type": "NO_ARTIFACTS"}, serviceRole=stack.arn("Role"),
        environment={"type": "LINUX_CONTAINER", "image": "aws/codebuild/standard:7.0", "computeType": "BUILD_GENERAL1_SMALL"})
    stack.add("Build", "AWS::CodeBuild::Project", name, {"Name": name}, needs=["Role"])
    return made_by_aws(stack, f"/aws/codebuild/{name}")


def api_with_logs(stack: seed.StackBuilder) -> str:
    client = stack.client("apigateway")
    api = client.create_rest_api(name=stack.named("Api"))["id"]
    client.create_stage(restApiId=api, stageName="prod", deploymentId=client.create_deployment(restApiId=api)["id"])
    stack.add("Api", "AWS::ApiGateway::RestApi", api, {"Name": stack.named("Api")})
    settings = [{"HttpMethod": "*", "ResourcePath": "/*", "LoggingLevel": "INFO"}]
    stack.add("Stage", "AWS::ApiGateway::Stage", "prod", {"RestApiId": api, "StageName": "prod", "MethodSettings": settings}, needs=["Api"])
    return made_by_aws(stack, f"API-Gateway-Execution-Logs_{api}/prod")


def test_what_a_teardown_leaves_is_listed_until_an_operator_dismisses_it() -> None:
    """With the app's own rights."""
    with Emulator(iam=True) as emulator:
        app, stack = App.with_its_own_rights(emulator), seed.StackBuilder(emulator, "Shop")
        seed.table(stack, "Orders", deletionPolicy="Retain")
        stack.rows["Orders"]["properties"] |= {"Tags": [{"Key": "owner", "Value": "ana"}], "Note": "hunter2"}
        seed.parameter(stack, "Setting")
        seed.key(stack, "Key")
        database = {"DBInstanceIdentifier": "shop-db", "DBInstanceClass": "db.t3.micro", "Engine": "mysql", "MasterUserPassword": "hunter2-long"}
        stack.client("rds").create_db_instance(**database, MasterUsername="admin", AllocatedStorage=20)
        stack.add("Db", "AWS::RDS::DBInstance", "shop-db", database, deletionPolicy="Snapshot")
        group = function_with_logs(stack, "Api")
        stack.write()
        # `survivors` cannot look for a database.
        del stack.rows["Db"]

        dry = app.run({"stack": "Shop", "region": REGION, "dryRun": True})["output"]
        assert any("next deployment" in warning and "Orders" in warning for warning in dry["warnings"]), dry
        assert app.keys("ebb/leftovers/") == []

        found = app.tear_down("Shop", retainResources=["Setting"])
        assert outcome(found) == DELETED and app.state("Shop") is None
        assert any("next deployment" in warning for warning in report(app, found)["warnings"])
        assert group in {left.get("physicalId") for left in report(app, found)["leftovers"]}
        (snapshot,) = (one["DBSnapshotIdentifier"] for one in stack.client("rds").describe_db_snapshots()["DBSnapshots"])
        entries = listed(app, stack)
        assert {name: entry["kind"] for name, entry in entries.items()} == {
            "Shop-Orders": "retained", stack.physical("Setting"): "retained", snapshot: "finalSnapshot",
            stack.physical("Key"): "pendingDeletion", group: "logGroup"}
        assert {"Orders", "Setting"} <= set(stack.survivors()) and group in groups(stack)
        assert {entry["owner"] for entry in entries.values()} == {"ana"} and "hunter2" not in json.dumps(entries)

        operator, viewer = Dashboard(emulator, app.outputs["DashboardName"]), Dashboard(emulator, f"ebb-{REGION}")
        shown = operator.show("Leftovers", find="Shop-Orders")
        assert "owner ana" in shown.text and "#table?name=Shop-Orders" in shown.html
        assert "only shows" in viewer.press(shown, "Dismiss").text and "Shop-Orders" in viewer.show("Leftovers").text
        after = operator.press(shown, "Dismiss").text
        assert "Shop-Orders" not in after and snapshot in after
        assert "Shop-Orders" not in listed(app, stack) and "Orders" in stack.survivors()


def test_delete_logs_deletes_only_the_groups_that_aws_made_for_deleted_resources(app: App, name: Callable[[str], str]) -> None:
    stack, neighbour = seed.StackBuilder(app.emulator, name("Logs")), seed.StackBuilder(app.emulator, name("Neighbour"))
    gone = {function_with_logs(stack, "Plain"), project_with_logs(stack), api_with_logs(stack)}
    seed.function(stack, "NeverRan", "Role")

    recorded, retained, theirs, nested, of_retained = (
        function_with_logs(stack, logical) for logical in ("Recorded", "Retention", "Theirs", "Nested", "Stays"))
    record_group(stack, "RecordedLogs", recorded, deletionPolicy="Retain")
    seed.custom_resource(stack, "LogRetention", seed.handler(stack, "Handler"), kind="Custom::LogRetention", needs=["Retention"],
                         LogGroupName=retained, RetentionInDays=7)
    record_group(neighbour, "Logs", theirs)
    child = seed.StackBuilder(app.emulator, f"{stack.name}~Child")
    record_group(child, "Logs", nested, deletionPolicy="Retain")
    stack.add("Child", "AWS::CloudFormation::Stack", "child", {})
    stack.rows["Stays"]["deletionPolicy"] = "Retain"
    seed.function(stack, "Custom", "Role")
    custom = made_by_aws(stack, f"/team/{stack.name}")
    stack.rows["Custom"]["properties"]["LoggingConfig"] = {"LogGroup": custom}
    similar = made_by_aws(stack, f"/aws/lambda/{stack.named('Plain')}-2")
    child.write(parentStack=stack.name, parentLogicalId="Child")
    neighbour.write()
    stack.write()

    dry = app.run({"stack": stack.name, "region": REGION, "dryRun": True, "deleteLogs": True})
    planned = {row["physicalId"] for row in report(app, dry)["logGroups"]}
    assert gone <= planned and gone <= groups(stack)

    mark = app.emulator.mark()
    found = app.tear_down(stack.name, deleteLogs=True)
    assert outcome(found) == DELETED and "3 log groups deleted" in found["output"]["message"]
    assert not gone & groups(stack)
    assert {recorded, retained, theirs, nested, of_retained, custom, similar} <= groups(stack)
    assert {row["physicalId"]: row["outcome"] for row in report(app, found)["logGroups"]} == dict.fromkeys(planned, "deleted")
    may_come_back = gone | {f"/aws/lambda/{stack.named(function)}" for function in ("NeverRan", "Handler")}
    assert set(listed(app, stack)) == {recorded, retained, nested, custom, stack.physical("Stays"), *may_come_back}

    deletes = [call for call in app.changes(mark) if call["action"].startswith("Delete")]
    assert {call["parameters"].get("logGroupName") for call in deletes[-len(planned):]} == planned, "they are deleted last"


def test_a_group_that_cannot_be_deleted_stays_in_the_list_until_a_later_teardown_deletes_it(app: App, name: Callable[[str], str]) -> None:
    title = name("Denied")

    def deployed() -> tuple[seed.StackBuilder, str]:
        stack = seed.StackBuilder(app.emulator, title)
        group = function_with_logs(stack, "Api")
        stack.write()
        return stack, group

    stack, group = deployed()
    app.emulator.add_faults({"action": "DeleteLogGroup", "agent": "rust", "forever": True, "code": "AccessDeniedException",
                             "message": "An explicit deny in a service control policy"})
    found = app.tear_down(title, deleteLogs=True)
    assert outcome(found) == DELETED and stack.survivors() == [] and app.lock(title) is None
    assert group in groups(stack) and group in found["output"]["warnings"][0]
    assert "explicit deny" in listed(app, stack)[group]["why"]

    app.emulator.remove_faults()
    deployed()
    swept = app.sweep({"name": "logs", "confirm": "logs", "select": {"names": [title]}, "deleteLogs": True})
    assert outcome(swept) == DELETED
    assert group not in groups(stack) and "late log line" in listed(app, stack)[group]["why"]
