"""Functions in a VPC, throttled handlers and refused checks, with the rights and the limits of a first installation."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from app import ARTIFACTS, REGION, ROOT, STATE_BUCKET, App, error, message, outcome
from emulator import seed
from emulator.command import Command
from outcomes import DELETED
from paused_teardown import RIGHTS, Teardown
from type_cases import network

PLACES = ["Subnet", "SecurityGroup"]


@pytest.fixture
def app(first_app: App) -> App:
    return first_app


@pytest.fixture
def stack(app: App, name: Callable[[str], str]) -> seed.StackBuilder:
    return seed.StackBuilder(app.emulator, name("First"))


def with_function_in_vpc(stack: seed.StackBuilder) -> None:
    subnet, group = stack.physical(network.subnet(stack)), stack.physical(network.security_group(stack))
    seed.role(stack, "Role")
    seed.policy(stack, "Interfaces", "Role", actions=["ec2:DeleteNetworkInterface"])
    seed.policy(stack, "Grants", "Role", actions=["sqs:SendMessage"])
    seed.function(stack, "Api", "Role", vpc={"SubnetIds": [subnet], "SecurityGroupIds": [group]}, needs=[*PLACES, "Interfaces", "Grants"])
    stack.write()


def test_a_function_goes_if_lambda_needs_most_of_an_hour_and_its_role_goes_last(app: App, stack: seed.StackBuilder) -> None:
    with_function_in_vpc(stack)
    mark = app.emulator.mark()
    with app.emulator.lambda_keeps_interfaces():
        teardown = Teardown(app, stack).stands_still()
        teardown.let_pass(50)
        assert sorted(stack.survivors()) == sorted(["VPC", *PLACES, *RIGHTS])
    assert outcome(teardown.end_after(3)) == DELETED and stack.survivors() == []
    assert [call for call in app.changes(mark) if call["action"] == "DeleteNetworkInterface"] == [], "Lambda could delete them itself"


def test_after_an_hour_the_role_goes_and_the_next_teardown_deletes_the_interface(app: App, stack: seed.StackBuilder) -> None:
    with_function_in_vpc(stack)
    with app.emulator.lambda_keeps_interfaces():
        found = Teardown(app, stack).stands_still().end_after(61)
    assert error(found) == ("FAILED", "Partial") and sorted(stack.survivors()) == sorted(["VPC", *PLACES])
    assert {left["code"] for left in found["cause"]["left"]} == {"NotReleased"}
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_the_plan_says_how_long_the_interfaces_take_and_what_is_faster(app: App, stack: seed.StackBuilder, tmp_path: Path) -> None:
    with_function_in_vpc(stack)
    output = app.run({"stack": stack.name, "region": REGION, "dryRun": True})["output"]
    (late,) = [group for group in output["effects"] if group["kind"] == "lateInterfaces"]
    assert [one["id"] for one in late["resources"]] == [f"{stack.name}/Api"]
    assert output["plan"]["longestPathSeconds"] >= 20 * 60
    reports = [app.read(output["report"][form].removeprefix(f"s3://{STATE_BUCKET}/")) or b"" for form in ("json", "html")]
    terminal = " ".join(Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)("plan", stack.name).out.split())
    for shown in (late["resources"][0]["why"], terminal, *(report.decode() for report in reports)):
        assert all(part in shown for part in ("can take 45 min", "up to 1 h", "ExtendedRights=true")), shown


def test_with_extended_rights_the_function_leaves_its_vpc_and_nothing_waits(fast_app: App, name: Callable[[str], str]) -> None:
    stack = seed.StackBuilder(fast_app.emulator, name("Extended"))
    with_function_in_vpc(stack)
    output = fast_app.run({"stack": stack.name, "region": REGION, "dryRun": True})["output"]
    assert "lateInterfaces" not in [group["kind"] for group in output["effects"]]
    with fast_app.emulator.lambda_keeps_interfaces():
        assert outcome(fast_app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_a_handler_waits_while_the_account_has_no_place_for_it(app: App, stack: seed.StackBuilder) -> None:
    seed.custom_resource(stack, "Thing", seed.handler(stack), mode="return")
    stack.write()
    worker = app.emulator.hold(action="GetFunction", match=stack.physical("Handler"), agent="rust")
    teardown = Teardown(app, stack)
    worker.wait()
    # The worker has the last place.
    with app.emulator.concurrent_functions(10, taken=9):
        worker.release()
        teardown.stands_still()
        for _ in range(2):
            teardown.let_pass(20)
        assert stack.survivors() == list(stack.rows)
    assert outcome(teardown.end_after(10)) == DELETED and stack.survivors() == []


@pytest.mark.parametrize(("code", "status"), [("AccessDeniedException", 403), ("ValidationException", 400)])
def test_a_check_that_aws_refuses_is_not_repeated(app: App, stack: seed.StackBuilder, code: str, status: int) -> None:
    table = stack.physical(seed.table(stack, "Carts"))
    stack.write()
    (fault,) = app.emulator.add_faults({"action": "DescribeTable", "match": table, "agent": "rust", "code": code, "status": status, "times": 2})
    found = app.tear_down(stack.name)
    assert error(found) == ("FAILED", "Refused") and "NotChecked" in message(found) and code in message(found)
    assert [one["id"] for one in app.emulator.fired()].count(fault) == 1 and stack.survivors() == ["Carts"]
    app.emulator.remove_faults()
    assert outcome(app.tear_down(stack.name)) == DELETED and stack.survivors() == []


def test_cdks_rum_monitor_is_not_refused_for_the_rights_of_an_optional_feature(app: App, stack: seed.StackBuilder) -> None:
    rows = json.loads((ROOT / "tests/states/real/life-rum/Prum.json").read_text())["resources"]
    stack.rows.update({logical: row for logical, row in rows.items() if row["resourceType"] == "AWS::RUM::AppMonitor"})
    assert stack.rows
    stack.write()
    assert outcome(app.run({"stack": stack.name, "region": REGION, "dryRun": True})) == ("SUCCEEDED", "DryRun")
