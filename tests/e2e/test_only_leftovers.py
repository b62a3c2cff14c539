"""Teardowns with `onlyLeftovers`, judged by AWS's APIs."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator

import pytest

import shops
import stopped
from app import REGION, ROOT, App, outcome
from emulator import Emulator, seed, until
from outcomes import DELETED, DONE
from shops import in_aws

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard

ALL = {"onlyLeftovers": True, "deleteData": True, "deleteRetained": True}


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="Shop-*")


def ended(app, name):
    life = shops.deploy(app, name)
    assert outcome(app.tear_down(name)) == DELETED
    return life


def snapshot_of(life):
    (name,) = (entry["physicalId"] for entry in life.entries() if entry["kind"] == "finalSnapshot")
    return name


def test_the_command_lists_dismisses_and_deletes(app, ebb):
    before, life = in_aws(app), ended(app, "Shop-Cli")
    assert "hunter2" not in json.dumps(life.entries()) and "teardown-after" not in json.dumps(life.entries())

    def listed(*flags):
        return {one["physicalId"] for one in ebb("leftovers", *flags, "--json").json["leftovers"]}

    assert listed("Shop-C*") >= in_aws(app) - before and len(in_aws(app) - before) == 7
    assert listed("Shop-Cli", "--kind", "final-snapshot") == {snapshot_of(life)}
    assert listed("Shop-Cli", "--older-than", "1d") == listed("Other-*") == set()
    again = ebb("destroy", "Shop-Cli", "--yes")
    assert again.code == 1 and "table Orders" in ebb.shell(again.command("To delete its leftovers")).out, "the plan, before it asks"

    assert ebb("leftovers", "dismiss", "Shop-Cli", "--name", life.id("Orders")).code == 1, "it cannot ask"
    assert ebb("leftovers", "dismiss", "Shop-Cli", "--name", life.id("Orders"), "--yes", "--json").json["dismissed"] == 1
    assert life.id("Orders") not in listed("Shop-Cli")

    plain = ebb("leftovers", "delete", "Shop-Cli", "--yes")
    assert plain.code == 0 and "--delete-retained" in plain.out and len(in_aws(app) - before) == 7
    options = ["--delete-data", "--delete-retained"]
    assert ebb("leftovers", "delete", "Shop-Cli", *options, "--older-than", "1d", "--yes").code == 0
    unasked = ebb("leftovers", "delete", "Shop-Cli", *options)
    assert unasked.code == 1 and "Files" in unasked.out.partition("Lost for good")[2].partition("Stays in AWS")[0] and len(in_aws(app) - before) == 7
    done = ebb("leftovers", "delete", "Shop-Cli", *options, "--yes", "--json")
    assert (done.code, done.json["result"]) == (0, "LeftoversDeleted")
    assert in_aws(app) - before == {life.id("Orders")} and listed("Shop-Cli") == {life.id("Key")}


def test_what_someone_else_has_in_aws_stays_until_they_let_it_go():
    """With the app's own rights, and through the dashboard."""
    with Emulator(iam=True) as emulator:
        app, client = App.with_its_own_rights(emulator, AllowDeleteRetained="Shop-*"), emulator.client
        before, life = in_aws(app), ended(app, "Shop-1")
        snapshot, group = snapshot_of(life), life.id("WorkerLogGroup")
        client("rds").modify_db_snapshot_attribute(DBSnapshotIdentifier=snapshot, AttributeName="restore", ValuesToAdd=["210987654321"])
        client("s3").put_bucket_tagging(Bucket=life.id("Files"), Tagging={"TagSet": [{"Key": "ebb:protect", "Value": "true"}]})
        pool = life.rows["Users0A0EEA89"]["attributes"]["Arn"]
        client("cognito-idp").tag_resource(ResourceArn=pool, Tags={"ebb:protect": "true"})
        client("dynamodb").delete_table(TableName=life.id("Orders"))
        seed.table(seed.StackBuilder(emulator, "Shop-1"), "OrdersA9B65338")
        other = seed.StackBuilder(emulator, "Shop-1")
        seed.function(other, "ApiF70053CD", seed.role(other, "Role"))
        client("logs").delete_log_group(logGroupName=group)
        template = {"Resources": {"Logs": {"Type": "AWS::Logs::LogGroup", "Properties": {"LogGroupName": group}}}}
        client("cloudformation").create_stack(StackName="Moved", TemplateBody=json.dumps(template))
        client("cloudformation").get_waiter("stack_create_complete").wait(StackName="Moved", WaiterConfig={"Delay": 1})
        left = in_aws(app)

        found = app.tear_down("Shop-1", **ALL)
        assert outcome(found) == DONE and in_aws(app) == left
        why = {row["physicalId"]: row["message"] for row in app.record("Shop-1", found["executionArn"])["resources"].values()}
        for name, reason in {
            snapshot: "shared with 210987654321", life.id("Files"): "ebb:protect", life.id("Users"): "ebb:protect",
            life.id("Orders"): "another resource with the same name", life.id("ApiLogGroup"): "which exists",
            group: "CloudFormation stack Moved", life.id("Key"): life.id("Files"),
        }.items():
            assert reason in why[name], why

        client("rds").modify_db_snapshot_attribute(DBSnapshotIdentifier=snapshot, AttributeName="restore", ValuesToRemove=["210987654321"])
        client("s3").delete_bucket_tagging(Bucket=life.id("Files"))
        client("cognito-idp").untag_resource(ResourceArn=pool, TagKeys=["ebb:protect"])
        client("lambda").delete_function(FunctionName=life.id("Api"))
        dashboard = Dashboard(emulator, app.outputs["DashboardName"])
        plan = dashboard.press(dashboard.show("Leftovers"), "Delete")
        assert "Delete the leftovers of Shop-1?" in plan.text and snapshot in plan.text
        assert "has started" in dashboard.press(plan, "Delete leftovers", confirm="Shop-1").text
        executions = client("stepfunctions").list_executions(stateMachineArn=app.outputs["TeardownStateMachineArn"])["executions"]
        (execution,) = (one["executionArn"] for one in executions if one["name"].startswith("from-"))
        assert outcome(emulator.wait(execution)) == DONE
        assert in_aws(app) - before == {life.id("Orders"), group}


def test_one_sweep_ends_three_lives_and_a_fourth_loses_nothing(app, ebb):
    before = in_aws(app)
    old = [ended(app, f"Shop-{n}") for n in (1, 2, 3)]
    for life in old:
        life.age(15)
    left, young = in_aws(app), ended(app, "Shop-4")
    young.age(13)
    of_young, fourth = in_aws(app) - left, shops.deploy(app, "Shop-1", table="OrdersAgain")
    assert len(left - before) == 21 and fourth.id("Files") == old[0].id("Files")
    state, flags = app.state("Shop-1"), ["Shop-?", "--only-leftovers", "--older-than", "14d", "--delete-retained", "--delete-data"]

    added = ebb("schedule", "add", "tidy", *flags, "--when", "cron(0 4 1 1 ? *)", "--yes")
    assert added.code == 0 and "the leftovers of" in added.out, added
    assert ebb("schedule", "remove", "tidy").code == 0
    assert ebb("keep", "Shop-2", "--for", "1d", "--why", "undo").code == 0
    assert [one["stack"] for one in ebb("sweep", *flags, "--dry-run", "--json").json["stacks"]] == ["Shop-1", "Shop-3"]
    assert ebb("release", "Shop-2", "--stack-region", REGION).code == 0

    swept = ebb("sweep", *flags, "--yes", "--json")
    assert (swept.code, swept.json["result"], swept.json["counts"]["deleted"]) == (0, "LeftoversDeleted", 3)
    # The adopted bucket has an object that the first life's key has encrypted.
    assert in_aws(app) - before == of_young | fourth.stores() | {old[0].id("Key")}
    assert app.emulator.client("s3").list_objects_v2(Bucket=fourth.id("Files"))["KeyCount"] == 2 and app.state("Shop-1") == state
    assert all({entry["kind"] for entry in life.entries()} == {"pendingDeletion"} and not life.adoptable() for life in old[1:])

    assert outcome(app.tear_down("Shop-1")) == DELETED
    assert ebb("sweep", *flags[:2], *flags[4:], "--yes").code == 0 and in_aws(app) == before


def test_a_stop_in_the_middle_loses_no_entry(app):
    before, life = in_aws(app), ended(app, "Shop-Stop")
    adoptable = life.adoptable()
    # The keeper of the first teardown has the same Wait state.
    with app.emulator.hold_wait(stopped.DRAIN, ":stopped-tidy") as drain:
        with app.emulator.hold(service="dynamodb", action="DeleteTable", match=life.id("Orders")) as delete:
            execution = app.start({"stack": "Shop-Stop", "confirm": "Shop-Stop", **ALL}, "stopped-tidy")
            delete.wait()
            assert life.id("Orders") in adoptable - life.adoptable(), "no deployment may adopt what is being deleted"
            app.emulator.stop(execution, "Interrupted", "stopped by hand")
            drain.wait()
        app.wait_for_segments(execution)
    record = until(lambda: (found := app.record("Shop-Stop", execution)).get("ended") and found)
    left = in_aws(app) - before
    assert record["ended"]["result"] == "Interrupted"
    assert {life.id("Key")} <= left <= {entry["physicalId"] for entry in life.entries()}
    assert adoptable & left <= life.adoptable(), record.get("warnings")
    until(lambda: app.lock("Shop-Stop") is None)
    assert outcome(app.tear_down("Shop-Stop", **ALL)) == DONE and in_aws(app) == before


def test_the_lists_of_0_1_0_give_up_their_snapshots_and_log_groups_only(app):
    before, life = in_aws(app), ended(app, "Shop-Old")
    fields = ("kind", "id", "type", "physicalId", "why", "unverified", "link", "owner", "leftAt", "runId")
    entries = [{name: entry[name] for name in fields if name in entry} for entry in life.entries()]
    (made,) = (entry["physicalId"] for entry in entries if entry["kind"] == "logGroup")
    app.emulator.client("logs").create_log_group(logGroupName=made)
    app.put(f"ebb/leftovers/cdkd/Shop-Old/{REGION}.json", {"version": 1, "entries": entries})
    assert outcome(app.tear_down("Shop-Old", **ALL)) == DONE
    assert in_aws(app) - before == life.stores() - {life.id("Db")} == {entry["physicalId"] for entry in life.entries()}
