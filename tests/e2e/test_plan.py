"""The plan shows every effect, and a teardown that names it deletes no more. AWS's APIs judge what has happened."""

from __future__ import annotations

import sys
from collections.abc import Iterator

import pytest

from app import REGION, ROOT, App, error, message, outcome
from emulator import Emulator, seed, until
from emulator.seed import defaults
from emulator.seed.builder import STATE_BUCKET, put_state
from emulator.seed.exists import exists
from outcomes import DELETED

sys.path.append(str(ROOT / "tests/console"))
from cloudwatch import Dashboard


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="Preview-*")


def section(text, heading):
    """The words between a heading and the next empty line."""
    assert heading in text, text
    return " ".join(text.split(heading, 1)[1].split("\n", 1)[1].split("\n\n", 1)[0].split())


def is_whole(stack):
    return stack.survivors() == list(stack.rows)


def test_the_terminal_shows_what_each_dangerous_flag_does(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Preview-1")
    seed.bucket(stack, "Photos4F2A", objects=2)
    stack.rows["Photos4F2A"]["constructPath"] = "Preview-1/Gallery/Photos/Resource"
    seed.table(stack, "Cache")
    seed.table(stack, "Ledger", protected=True)
    seed.table(stack, "Archive", deletionPolicy="Retain")
    seed.secret(stack, "Token")
    stack.write()
    shown = ebb("plan", stack.name, "--delete-data", "--remove-protection")
    assert shown.code == 0 and is_whole(stack)
    assert "Gallery/Photos" in section(shown.out, "Delete 4 resources")
    assert section(shown.out, "Lost for good") == (
        "Cache DynamoDB::Table, with its contents Ledger DynamoDB::Table, with its contents "
        "Gallery/Photos S3::Bucket, with its objects Token SecretsManager::Secret")
    assert section(shown.out, "The protection of these is switched off") == "Ledger DynamoDB::Table"
    assert section(shown.out, "Stays in AWS") == (
        "Archive DynamoDB::Table Retained by its DeletionPolicy; --delete-retained with --delete-data would delete it.")
    whole = ebb("plan", stack.name, "--delete-data", "--remove-protection", "--verbose").out
    assert section(whole, "These are emptied") == "Gallery/Photos (Photos4F2A) S3::Bucket"
    assert section(whole, "cannot be restored") == "Token SecretsManager::Secret"

    output = ebb("plan", stack.name, "--delete-data", "--remove-protection", "--json").json
    kinds = {group["kind"]: [one["id"].split("/")[1] for one in group["resources"]] for group in output["effects"]}
    assert kinds == {"dataLost": ["Cache", "Ledger"], "emptied": ["Photos4F2A"], "secretLost": ["Token"],
                     "unprotected": ["Ledger"], "retained": ["Archive"]}
    page = app.read(output["report"]["html"].split("/", 3)[3]).decode()
    assert "Emptied, and what is in them is lost" in page and "Preview-1/Gallery/Photos/Resource" in page

    kept = ebb("plan", stack.name, "--skip-guarded")
    assert section(kept.out, "Lost for good") == "Cache DynamoDB::Table, with its contents Token SecretsManager::Secret"
    assert "Delete 2 resources" in kept.out
    assert ebb("destroy", stack.name, "--delete-data", "--remove-protection", "--delete-retained", "--yes").code == 0
    assert stack.survivors() == []


def test_plan_and_result_name_the_final_snapshot(app, ebb):
    stack = seed.StackBuilder(app.emulator, "Orders")
    database = defaults.database_instance(stack)
    stack.write()
    skipping = ebb("plan", stack.name, "--skip-final-snapshot").out
    assert database in section(skipping, "Lost for good") and "Without a final snapshot" in skipping
    done = ebb("destroy", stack.name, "--yes")
    assert done.code == 0 and "with its contents" not in done.out
    assert database in section(done.out, "These are deleted after a final snapshot")
    [snapshot] = defaults.final_snapshots(stack)
    assert snapshot in section(done.out, "These final snapshots stay in AWS")


def test_the_plan_knows_which_masked_value_keeps_a_resource(app):
    stack = seed.StackBuilder(app.emulator, "Masked")
    seed.role(stack, "Role")
    seed.policy(stack, "Policy", "Role")
    seed.queue(stack, "Jobs")
    stack.rows["Policy"]["properties"]["Roles"] = ["***"]
    stack.rows["Jobs"]["properties"]["Tags"] = [{"Key": "token", "Value": "{{resolve:ssm:token}}"}]
    stack.write()
    plan = app.tear_down(stack.name, dryRun=True)["output"]["plan"]
    assert [(one["id"], one["code"]) for one in plan["left"]] == [("Masked/Policy", "MaskedAddress"), ("Masked/Role", "Blocked")]
    assert exists(app.emulator, stack.rows["Jobs"]), "the dry run has changed nothing"
    assert error(app.tear_down(stack.name, plan=plan["id"])) == ("FAILED", "Partial")
    assert sorted(app.state(stack.name)["resources"]) == ["Policy", "Role"] and not exists(app.emulator, stack.rows["Jobs"])


def test_a_neighbour_that_goes_during_the_question_does_not_free_the_table(app, ebb):
    stack, neighbour = seed.StackBuilder(app.emulator, "Asks"), seed.StackBuilder(app.emulator, "Goes")
    seed.table(stack, "Orders")
    seed.queue(stack, "Jobs")
    stack.write()
    neighbour.rows["Orders"] = stack.rows["Orders"]
    neighbour.write()
    with ebb.on_terminal("destroy", stack.name) as terminal:
        terminal.shows("type Asks: ")
        assert "Stays in AWS\n  Orders  DynamoDB::Table\n" in terminal.text
        assert outcome(app.tear_down(neighbour.name)) == DELETED
        terminal.type("Asks\n")
        ended = terminal.end()
    assert ended.code == 1 and "stays in the plan" in " ".join(ended.out.split()) and is_whole(stack)
    assert ebb("destroy", stack.name, "--yes").code == 0 and stack.survivors() == []


def test_a_table_that_a_nested_stack_gets_after_the_plan_refuses_the_teardown(app):
    parent, child = seed.StackBuilder(app.emulator, "Shop"), seed.StackBuilder(app.emulator, "Shop-Data")
    seed.queue(parent, "Jobs")
    parent.add("Data", "AWS::CloudFormation::Stack", "nested", {})
    seed.parameter(child, "Setting")

    def write_child():
        links = {"parentStack": parent.name, "parentLogicalId": "Data", "parentRegion": REGION}
        put_state(app.emulator, STATE_BUCKET, "cdkd", "Shop~Data", REGION, child.rows, **links)

    parent.write()
    write_child()
    plan = app.tear_down(parent.name, dryRun=True)["output"]["plan"]["id"]
    seed.table(child, "Orders")
    write_child()
    refused = app.tear_down(parent.name, plan=plan)
    assert error(refused) == ("FAILED", "Refused") and refused["cause"]["refusal"] == "BeyondPlan"
    assert "Shop~Data/Orders (Shop-Data/Orders/Resource) is new" in message(refused)
    assert "dry run" in refused["cause"]["nextStep"] and "nextInputs" not in refused["cause"]
    assert is_whole(child) and "Jobs" in app.state(parent.name)["resources"]
    assert exists(app.emulator, parent.rows["Jobs"]) and app.lock(parent.name) is None

    other = seed.StackBuilder(app.emulator, "Other")
    seed.queue(other, "Jobs")
    other.write()
    assert app.tear_down(other.name, plan=plan)["cause"]["refusal"] == "PlanNotValid" and is_whole(other)

    plan = app.tear_down(parent.name, dryRun=True)["output"]["plan"]["id"]
    assert outcome(app.tear_down(parent.name, plan=plan)) == DELETED and child.survivors() == []
    assert outcome(app.tear_down(parent.name, plan=plan, ifExists=True)) == ("SUCCEEDED", "NothingToDo")


def test_a_protection_that_is_switched_on_after_the_plan_stays_but_contents_are_not_bound(app):
    stack = seed.StackBuilder(app.emulator, "Late")
    seed.table(stack, "Orders")
    seed.bucket(stack, "Uploads")
    stack.write()
    options = {"removeProtection": True, "deleteData": True}
    plan = app.tear_down(stack.name, dryRun=True, **options)["output"]["plan"]["id"]
    stack.client("s3").put_object(Bucket=stack.physical("Uploads"), Key="late", Body=b"1")
    stack.client("dynamodb").update_table(TableName=stack.physical("Orders"), DeletionProtectionEnabled=True)
    assert "has got deletion protection" in message(app.tear_down(stack.name, plan=plan, **options)) and is_whole(stack)
    stack.client("dynamodb").update_table(TableName=stack.physical("Orders"), DeletionProtectionEnabled=False)
    assert outcome(app.tear_down(stack.name, plan=plan, **options)) == DELETED and stack.survivors() == []


def test_the_dashboard_shows_a_second_plan_before_it_empties_a_bucket(app):
    stack = seed.StackBuilder(app.emulator, "Full")
    seed.bucket(stack, "Uploads", objects=1)
    stack.write()
    dashboard = Dashboard(app.emulator, app.outputs["DashboardName"])
    first = dashboard.press(dashboard.show("Stacks", find=stack.name), "Tear down", stack.name)
    second = dashboard.press(first, "Tear down", confirm=stack.name, guarded="delete")
    assert "Emptied, and what is in them is lost Uploads" in " ".join(second.text.split()) and is_whole(stack)
    assert "has started" in dashboard.press(second, "Tear down", confirm=stack.name).text
    until(lambda: app.state(stack.name) is None)
    executions = app.emulator.executions(app.outputs["TeardownStateMachineArn"])
    [started] = [app.emulator.describe(one["executionArn"])["input"] for one in executions if one["name"].startswith("from-")]
    assert stack.survivors() == [] and started["deleteData"] and started["plan"]
