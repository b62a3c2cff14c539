"""The app's template and state machines on the emulator, with fake functions."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from collections.abc import Iterator

import pytest

from emulator import Emulator, until

from stand_in import set_answers, write_functions

TEMPLATE = Path(__file__).resolve().parents[3] / "infra" / "template.yaml"
RUN = {"runId": "r1", "stack": "Shop", "region": "us-east-1", "account": "000000000000", "dryRun": False}
OPENED = {"run": RUN, "segment": 0, "plan": {"next": "again", "step": 0, "errorsSince": None}, "results": []}
SCRIPT: dict[str, Any] = {
    "open": OPENED,
    "plan": [
        {"next": "wave", "step": 1, "errorsSince": None, "tasks": [{"id": "A", "step": 1}, {"id": "B", "step": 1}]},
        {"next": "finish", "step": 2, "errorsSince": None, "output": {"result": "Deleted"}},
    ],
    "delete": {"outcome": "deleted"},
    "finish": {"next": "succeed", "output": {"result": "Deleted"}},
    "renew": {"next": "over", "run": RUN},
    "close": {"closed": [], "checks": []},
}


@pytest.fixture(scope="module")
def app(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Emulator, dict[str, str]]]:
    with Emulator(wait_scale=0.02) as emulator:
        yield emulator, emulator.deploy(TEMPLATE, {"StateBucket": "state"}, write_functions(tmp_path_factory.mktemp("functions")))


def test_a_teardown_runs_with_the_apps_state_machines(app: tuple[Emulator, dict[str, str]]) -> None:
    emulator, outputs = app
    set_answers(emulator, SCRIPT)
    execution = emulator.start(outputs["TeardownStateMachineArn"], {"stack": "Orders"}, "first")
    found = emulator.wait(execution)
    assert (found["status"], found["output"]) == ("SUCCEEDED", {"result": "Deleted"}), found
    [segment] = emulator.executions(outputs["SegmentStateMachineArn"])
    assert segment["name"] == "r1-1"


def test_a_condition_joins_a_list(app: tuple[Emulator, dict[str, str]]) -> None:
    """Without `AllowedTargetRoles`, CloudFormation leaves out the statement that names them."""
    iam = app[0].client("iam")
    [role] = [role["RoleName"] for role in iam.list_roles()["Roles"] if role["RoleName"].endswith("-planner")]
    names = iam.list_role_policies(RoleName=role)["PolicyNames"]
    policies = str([iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"] for name in names])
    assert "ListStateBucket" in policies and "WorkInTargetAccounts" not in policies


def test_a_refused_request_is_the_error_of_the_execution(app: tuple[Emulator, dict[str, str]]) -> None:
    emulator, outputs = app
    set_answers(emulator, {**SCRIPT, "open": {"plan": {"next": "finish", "error": "StackNotFound", "cause": '{"message": "no such stack"}'}}})
    found = emulator.wait(emulator.start(outputs["TeardownStateMachineArn"], {"stack": "Orders"}, "second"))
    assert (found["status"], found["error"], found["cause"]) == ("FAILED", "StackNotFound", {"message": "no such stack"})


def test_the_rule_starts_a_keeper_for_a_stopped_teardown(app: tuple[Emulator, dict[str, str]]) -> None:
    emulator, outputs = app
    set_answers(emulator, {**SCRIPT, "open": OPENED | {"lockWait": 3000}, "renew": {"next": "held"}})
    waiting = emulator.hold_wait("Wait for the lock", ":third")
    execution = emulator.start(outputs["TeardownStateMachineArn"], {"stack": "Orders"}, "third")
    waiting.wait()
    before = len(emulator.executions(outputs["KeeperStateMachineArn"]))
    emulator.stop(execution)
    waiting.release()
    set_answers(emulator, SCRIPT)
    found = until(lambda: len(found := emulator.executions(outputs["KeeperStateMachineArn"])) > before and found)
    assert emulator.describe(found[0]["executionArn"])["input"] == {"execution": execution, "run": None, "workers": []}
    assert {emulator.wait(e["executionArn"])["status"] for e in found} == {"SUCCEEDED"}
