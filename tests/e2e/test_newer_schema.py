"""The day on which cdkd raises its schema: Ebb refuses such stacks and names the ways out, and one command lets it delete them."""

import json
import os

import pytest

import fleet
from app import ARTIFACTS, REGION, App, error, message, outcome
from aws_cli import aws_cli
from emulator import Emulator, seed, until
from emulator.command import Command
from in_bucket import reports
from shell import on, succeeded

WAYS_OUT = ("Update Ebb", "AcceptSchemaUpTo=20", "pin cdkd")
NOT_KNOWN = ("does not know cdkd's schema 20", "`pendingHooks`", "`resources.*.keepWarm`")
HOOKS = {"after": ["hunter2", 1.50]}


@pytest.fixture(scope="module")
def app():
    with aws_cli() as folder, pytest.MonkeyPatch.context() as patch, Emulator(wait_scale=0.02) as emulator:
        patch.setenv("PATH", folder, prepend=os.pathsep)
        # The tests may run under make, whose variables are not the user's.
        for name in ("MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES"):
            patch.delenv(name, raising=False)
        yield App.deployed(emulator, ResultTopicArn=emulator.client("sns").create_topic(Name="results")["TopicArn"])


def of_schema_20(app, name):
    """Three parameters, which are deleted from the last to the first."""
    stack = seed.StackBuilder(app.emulator, name)
    seed.parameter(stack, "First", keepWarm={"token": "hunter2"})
    seed.parameter(stack, "Second", needs=["First"])
    seed.parameter(stack, "Third", needs=["Second"])
    stack.write(version=20, pendingHooks=HOOKS)
    return stack


def lacking(words, text):
    return [word for word in words if word not in " ".join(text.split())]


def test_a_stack_of_schema_20_is_refused_until_the_administrator_accepts_it(app, tmp_path):
    stack, swept = of_schema_20(app, "Next"), of_schema_20(app, "NextSwept")
    night = {"name": "night", "confirm": "night", "select": {"stacks": [swept.name]}}
    refused = app.tear_down(stack.name)
    assert error(refused) == ("FAILED", "UnsupportedVersion") and lacking(WAYS_OUT, message(refused)) == []
    assert fleet.left(app.sweep(night))[swept.name] == "UnsupportedVersion"
    doctor = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)("doctor")
    assert doctor.code != 0 and lacking(WAYS_OUT, doctor.out) == []
    assert stack.survivors() == swept.survivors() == ["First", "Second", "Third"]

    succeeded(on(app.emulator)("infra/configure", "AcceptSchemaUpTo=20"))
    plan = app.run({"stack": stack.name, "dryRun": True})
    assert lacking(NOT_KNOWN, plan["output"]["warnings"][0]) == []

    # A teardown that is stopped writes the state back.
    before = app.state(stack.name)
    held = app.hold_delete(stack, "Second")
    execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})
    held.wait()
    app.emulator.stop(execution, "Interrupted", "stopped by hand")
    until(lambda: (app.lock(stack.name) or {}).get("operation") != "destroy")
    held.release()
    until(lambda: app.lock(stack.name) is None)
    after = app.state(stack.name)
    assert (after["version"], after["pendingHooks"], after["resources"]["First"]) == (20, HOOKS, before["resources"]["First"])
    assert "Third" not in after["resources"]

    found = app.tear_down(stack.name)
    assert outcome(found) == ("SUCCEEDED", "Deleted") and stack.survivors() == []
    report, _ = reports(app, found)
    assert lacking(NOT_KNOWN, report["warnings"][0]) == [] and "hunter2" not in json.dumps(report)
    in_sweep = app.sweep(night)
    assert outcome(in_sweep) == ("SUCCEEDED", "Deleted") and swept.survivors() == []
    for ended in (found, in_sweep):
        mail = json.dumps(app.notification(ended["executionArn"]))
        assert lacking(NOT_KNOWN, mail) == [] and "hunter2" not in mail
