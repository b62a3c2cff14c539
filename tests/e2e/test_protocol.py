"""The protocol number stops a state machine or a command of another version, and a target role says which rights it has."""

import hashlib
import json
import re
import sys

import pytest

from app import ARTIFACTS, PROTOCOL, REGION, ROOT, App
from emulator import Emulator, seed, until
from emulator.clients import make_client

sys.path.insert(0, str(ROOT / "infra"))

import render

# The version of a target role's rights, and their digest.
RIGHTS = ("2", "96414f7c624a5e52")


def tasks(states):
    for state in states.values():
        yield state
        yield from tasks(state.get("ItemProcessor", {}).get("States", {}))


def test_each_call_of_a_function_has_the_number_of_its_state_machine():
    calls = []
    for path in (ROOT / "infra").glob("*.asl.json"):
        machine = json.loads(re.sub(r"(?<=: )(\$\{\w+\})", r'"\1"', path.read_text()))
        calls += [state for state in tasks(machine["States"]) if state.get("Resource", "").endswith("Arn}")]
    assert len(calls) > 20
    assert [state for state in calls if state["Parameters"].get("protocol") != "${Protocol}"] == []


def test_the_version_of_a_target_roles_rights_rises_with_them():
    resources = render.render("target-role.yaml")["Resources"]
    tags = {tag["Key"]: tag["Value"] for tag in resources["TargetRole"]["Properties"].pop("Tags")}
    digest = hashlib.sha256(json.dumps(resources, sort_keys=True).encode()).hexdigest()[:16]
    fix = "the role has changed: raise its tag and RIGHTS_VERSION, unless that was done since the last release, and then correct RIGHTS"
    assert (tags["ebb:rights-version"], digest) == RIGHTS, fix
    assert f"const RIGHTS_VERSION: u64 = {RIGHTS[0]};" in (ROOT / "functions/runtime/src/role_rights.rs").read_text()


@pytest.fixture(scope="module")
def own_app():
    """The tests change its state machines."""
    with Emulator(wait_scale=0.02) as emulator:
        seed.state_bucket(emulator)
        yield App(emulator, emulator.deploy(ROOT / "infra/template.yaml", {}, ARTIFACTS))


@pytest.fixture
def redefine(own_app):
    """Gives a state machine the definition that an execution of another version has, until the test ends."""
    sfn, before = make_client("stepfunctions", own_app.emulator.ministack, region=REGION), {}

    def define(arn, definition):
        sfn.update_state_machine(stateMachineArn=arn, definition=definition)
        own_app.emulator.mirror()

    def change(machine, pattern, replacement):
        arn = own_app.outputs[f"{machine}StateMachineArn"]
        before[arn] = sfn.describe_state_machine(stateMachineArn=arn)["definition"]
        changed, count = re.subn(pattern, replacement, before[arn])
        assert count
        define(arn, changed)

    yield change
    for arn, definition in before.items():
        define(arn, definition)


def with_queue(app, name):
    stack = seed.StackBuilder(app.emulator, name)
    seed.queue(stack, "Jobs")
    stack.write()
    return stack


@pytest.mark.parametrize("number", ["", f'"protocol": {PROTOCOL + 1},'], ids=["none", "another"])
def test_an_execution_of_another_protocol_deletes_nothing_and_its_input_cannot_change_that(own_app, redefine, number):
    stack = with_queue(own_app, f"Overtaken{len(number)}")
    for machine in ("Teardown", "Sweep"):
        redefine(machine, r'"protocol": ?\d+,', number)
    sweep = {"name": "night", "confirm": "night", "select": {"stacks": [stack.name]}}
    for found in (own_app.tear_down(stack.name), own_app.tear_down(stack.name, protocol=PROTOCOL), own_app.sweep(sweep)):
        assert (found["status"], found["cause"]["crash"]["Error"]) == ("FAILED", "OtherProtocol")
        assert "Start it again" in found["cause"]["crash"]["Cause"]
    assert (stack.survivors(), own_app.lock(stack.name)) == (["Jobs"], None)


def test_a_teardown_of_another_protocol_cannot_continue_in_a_new_segment_and_its_lock_is_released(own_app, redefine):
    stack = with_queue(own_app, "BetweenSegments")
    redefine("Teardown", r'"teardownProtocol": ?\d+,', "")
    # After a lost answer to its first call, a teardown continues in a segment.
    own_app.emulator.add_faults({"service": "lambda", "action": "Invoke", "match": ['"open"', "BetweenSegments"], "times": 1, "after": True,
                                 "status": 500, "code": "ServiceException"})
    found = own_app.emulator.wait(own_app.start({"stack": stack.name, "confirm": stack.name}, "BetweenSegments"))
    assert found["status"] == "FAILED" and "OtherProtocol" in json.dumps(found["cause"]["crash"])
    until(lambda: own_app.lock(stack.name) is None)
    assert stack.survivors() == ["Jobs"]


def test_the_same_stack_is_deleted_with_todays_definitions(own_app):
    stack = with_queue(own_app, "Control")
    assert (own_app.tear_down(stack.name)["status"], stack.survivors()) == ("SUCCEEDED", [])


def test_the_functions_refuse_a_command_of_another_protocol_and_the_documented_calls_need_none(own_app):
    for function in ("ebb-query", "ebb-operator"):
        reply = own_app.emulator.invoke(function, {"question": "installation", "protocol": PROTOCOL + 1, "version": "7.0.0"})
        assert "this command is Ebb 7.0.0, and the installation is Ebb " + own_app.outputs["EbbVersion"] in reply["error"]["message"]
    assert own_app.call("query", {"question": "installation"})["answer"]["account"]
    stack = with_queue(own_app, "Documented")
    assert own_app.emulator.invoke("ebb-lock-keeper", {"action": "force-unlock", "stack": stack.name})["exitCode"] == 0
    assert stack.name in json.dumps(own_app.emulator.invoke("ebb-planner", {"action": "protected"})["stacks"])
