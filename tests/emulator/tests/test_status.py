"""No answer shows the status of an ended execution without its result. Each test pauses an engine between the two."""

import subprocess
import sys
from pathlib import Path

import pytest

# The programs change the engines, so each has a process of its own.
STRICT = """
import json, sys, threading
from emulator import strict
from emulator.status import in_strict
from moto.stepfunctions.parser.backend.execution import Execution
from moto.stepfunctions.responses import StepFunctionResponse

strict._run_executions()
if sys.argv[1] == "True":
    in_strict.apply()
has_status, is_described = threading.Event(), threading.Event()

def set_and_pause(self, name, value):
    object.__setattr__(self, name, value)
    if name == "exec_status" and value in ("SUCCEEDED", "FAILED"):
        has_status.set()
        # With the correction, the description waits for this thread.
        is_described.wait(0.5 if sys.argv[1] == "True" else None)

Execution.__setattr__ = set_and_pause
server = StepFunctionResponse()
server.current_account, server.region = strict.ACCOUNT, "us-east-1"
for state in ({"Type": "Succeed"}, {"Type": "Fail", "Error": "Refused"}):
    has_status, is_described = threading.Event(), threading.Event()
    definition = json.dumps({"StartAt": "One", "States": {"One": state}})
    machine = server.stepfunction_backend.create_state_machine(state["Type"], definition, f"arn:aws:iam::{strict.ACCOUNT}:role/any")
    server._get_param = {"executionArn": server.stepfunction_backend.start_execution(machine.arn, "one", "7").exec_arn}.get
    has_status.wait()
    found = server.describe_execution().result
    is_described.set()
    print(found["status"], found.get("output") or found.get("error"))
"""
MINISTACK = """
import json, sys
from emulator.status import in_ministack
from ministack.services import stepfunctions

if sys.argv[1] == "True":
    in_ministack.apply()

class DescribedAfterEachChange(dict):
    def __setitem__(self, name, value):
        super().__setitem__(name, value)
        found = json.loads(stepfunctions._describe_execution(self)[2])
        print(found["status"], found.get("error"), found.get("cause"))

names = dict.fromkeys(["executionArn", "stateMachineArn", "name", "startDate", "input"], "any")
execution = stepfunctions._executions["any"] = DescribedAfterEachChange(names, status="RUNNING", stopDate=None, output=None, events=[])
stepfunctions._emit_execution_status_event = lambda _: None
stepfunctions._fail_execution(execution, "Refused", "why")
"""


def shown(program, is_corrected):
    done = subprocess.run([sys.executable, "-B", "-c", program, str(is_corrected)], cwd=Path(__file__).parents[2], stdout=subprocess.PIPE,
                          text=True, check=True)
    return set(done.stdout.splitlines())


@pytest.mark.parametrize(("is_corrected", "answers"), [(True, {"SUCCEEDED 7", "FAILED Refused"}), (False, {"SUCCEEDED None", "FAILED None"})])
def test_the_strict_engine(is_corrected, answers):
    assert shown(STRICT, is_corrected) == answers


def test_ministacks_engine():
    assert shown(MINISTACK, True) == {"RUNNING None None", "FAILED Refused why"}
    assert "FAILED None None" in shown(MINISTACK, False)


def test_an_execution_can_be_stopped_right_after_its_start(emulator):
    definition = '{"StartAt": "Wait", "States": {"Wait": {"Type": "Wait", "Seconds": 3600, "End": true}}}'
    machine = emulator.client("stepfunctions").create_state_machine(name="waits", definition=definition, roleArn="arn:aws:iam::000000000000:role/any")
    execution = emulator.start(machine["stateMachineArn"])
    emulator.stop(execution)
    assert emulator.wait(execution)["status"] == "ABORTED"
